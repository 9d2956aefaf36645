name: Synod

on:
  # Other branches are checked by their pull requests, so that a failure is not reported twice.
  push:
    branches: [main, master]
  pull_request:
  merge_group:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          # A failure is compared with the base of the pull request or push, to find the changed line that causes it.
          fetch-depth: 50
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Make the searches and the declared random runs. Failures appear as annotations, on the changed line if
      # possible, and in the job summary. The time limit leaves enough time to save the results.
      - run: timeout 20m node_modules/.bin/synod check --time 10m --no-statistics --reporter text,github,junit
      - run: npx --no-install vitest run
        if: ${{ !cancelled() }}
      - run: npx --no-install tsc --noEmit
        if: ${{ !cancelled() }}
      # Upload the failing traces, so that you can replay them locally with: npx synod replay reports/traces/…
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports
          path: reports/
          if-no-files-found: ignore
