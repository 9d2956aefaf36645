name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      # The runner has Chrome and PostgreSQL. .ci/run installs programs only when it runs as root.
      - run: sudo apt-get update && sudo apt-get install -y redis-server
      - run: .ci/run
      # A failed check leaves its trace here, even if the job timed out.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports
          path: reports/
          if-no-files-found: ignore

  # The first commands of a new user, on the systems where the test suite does not run.
  starter:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: mkdir ../project && npm pack --pack-destination ../project
      - name: Run init and check in a new project
        run: |
          cd ../project
          npm init -y
          npm install --save-dev ./synod-*.tgz
          npx --no-install synod init
          npm install
          npx --no-install synod check
