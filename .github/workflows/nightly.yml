name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Every test, including the large searches and the deliberate faults.
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        suite: [full, release]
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
      - run: npm run test:${{ matrix.suite }} -- --shard=${{ matrix.shard }}/4

  # The differential tests with a new seed. The log ends with the command that repeats a failure.
  fuzz:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
          cache: npm
      - run: npm ci
      - run: npm run fuzz -- --time 1h
      # The failing case is a new file here.
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: fixed-cases
          path: test/differential/cases/

  # Random runs of the protocols, with drawn bounds and a new seed.
  simulate:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
          cache: npm
      - run: npm ci
      - run: npm run simulate -- paxos/drawn paxos/long raft/drawn replicated-log/drawn --time 20m
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: traces
          path: reports/traces/
