name: Synod nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      # Let the other shards finish when one finds a violation.
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Restore saved failures. Synod replays them before it starts new runs.
      - uses: actions/cache/restore@v6
        with:
          path: traces/
          key: synod-nightly-traces-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: synod-nightly-traces-
      # Stop before the deadline: a job that GitHub kills saves no results.
      # --unsearched skips the configurations that `synod check` searches, unless there are no others.
      # Each configuration runs for --time, so lower that, or name some, if you have more than 15.
      # The run number is a seed that all shards share, and that changes every night.
      - run: >-
          timeout 170m node_modules/.bin/synod simulate --time 10m --unsearched --save
          --seed ${{ github.run_number }} --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      # Upload the results even if the simulation failed or timed out.
      # Keep reports/traces/: only the shard that finds a failure writes its HTML page.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: |
            reports/simulate-shard-*.json
            reports/traces/
            traces/
          overwrite: true

  report:
    needs: simulate
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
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
      # Only this step decides whether the runs were vacuous.
      # Annotate violated properties, and write a job summary with the verdicts and a diagram of each failure.
      - run: npx --no-install synod merge reports/simulate-shard-*.json --reporter text,github,junit
      # Save one cache for all shards. If each saved its own, the next run would restore only the last one.
      - uses: actions/cache/save@v6
        if: ${{ always() && hashFiles('traces/**') != '' }}
        with:
          path: traces/
          key: synod-nightly-traces-${{ github.run_id }}-${{ github.run_attempt }}
      # Upload the JUnit report, and the HTML page and replayable trace of each failure.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: reports
          path: reports/
          overwrite: true
