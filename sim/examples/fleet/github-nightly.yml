# Copy this file to .github/workflows/. For more machines, add numbers to `shard`.
name: nightly simulation

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  # Seeds of each profile, in all shards together.
  SEEDS: 8000

defaults:
  run:
    # Sets pipefail, so that tee does not hide a failure.
    shell: bash

jobs:
  seeds:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3, 4, 5, 6, 7]
    steps:
      - uses: actions/checkout@v5
        with:
          # The profiles upgrade and rollback compile earlier releases.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet publish sim --output .artifacts/fleet
      - name: Run this shard
        env:
          SHARD: ${{ matrix.shard }}
          SHARDS: ${{ strategy.job-total }}
        # A shard that is run again keeps the run's number, and so its seeds.
        run: >-
          .artifacts/fleet/hyperscale-sim nightly --night "$GITHUB_RUN_NUMBER" --seeds "$SEEDS"
          --shard "$SHARD" --shards "$SHARDS" --results "results/$SHARD.json"
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: results-${{ matrix.shard }}
          path: results
          overwrite: true

  merge:
    needs: seeds
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet publish sim --output .artifacts/fleet
      - uses: actions/download-artifact@v7
        with:
          pattern: results-*
          path: results
          merge-multiple: true
      - name: Merge the results
        run: >-
          .artifacts/fleet/hyperscale-sim merge results/*.json
          | sed 's/^/    /' | tee -a "$GITHUB_STEP_SUMMARY"
