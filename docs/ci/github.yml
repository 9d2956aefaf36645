name: Synod

on:
  push:
    branches: [main]
  pull_request:
  merge_group:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      # Let the other shards finish when one finds a violation.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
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
      # Restore saved failures. Synod replays them before it searches. To drop them, rename synod-traces in every key.
      - uses: actions/cache/restore@v6
        with:
          path: traces/
          key: synod-traces-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: synod-traces-
      # Stop before the deadline: a job that GitHub kills saves no results.
      - run: >-
          timeout 50m node_modules/.bin/synod check --time 20m --no-statistics --save
          --shard ${{ matrix.shard }}/${{ strategy.job-total }} --costs costs.json
      # Upload the results even if the check failed or timed out.
      # Keep reports/traces/: only the shard that finds a failure writes its HTML page.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: |
            reports/shard-*.json
            reports/traces/
            traces/
          overwrite: true

  report:
    needs: check
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
        with:
          # A pull request checks out its merge, but is annotated on the lines of the merged branch.
          fetch-depth: 2
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          merge-multiple: true
          # The project's directory. An artifact's file names are relative to it.
          path: ./
      # Annotate the failures, and write a job summary with the verdicts and a diagram of each failure.
      - run: npx --no-install synod merge reports/shard-*.json --reporter text,github,junit
      - run: npx --no-install tsc --noEmit
        if: ${{ !cancelled() }}
      # Save one cache for all shards. If each saved its own, the next run would restore only the last one.
      - uses: actions/cache/save@v6
        if: ${{ always() && hashFiles('traces/**') != '' }}
        with:
          path: traces/
          key: synod-traces-${{ github.run_id }}-${{ github.run_attempt }}
      # Upload the JUnit report, and the HTML page and replayable trace of each failure.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports
          path: reports/
          overwrite: true
