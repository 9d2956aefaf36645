name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The long random series, the large searches and every deliberate fault.
  full:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          # The rolling upgrades build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 20
          cache: npm
      # The runner has Chrome, PostgreSQL and gcc.
      - run: sudo apt-get update && sudo apt-get install -y redis-server spin
      - run: npm ci
      - run: npm run test:full -- --shard=${{ matrix.shard }}/${{ strategy.job-total }}
