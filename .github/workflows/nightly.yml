# The parts of .ci/nightly that need no Debian. For more seeds, add numbers to `shard` and raise SEEDS.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  # Of each profile, in all shards together.
  SEEDS: 2000
  # Each part has a runner of its own, so they can search deeper than on one machine.
  NIGHTLY_BOUNDED: 100000
  NIGHTLY_SCHEDULES: 3000
  PROPERTY_TIMES: 30

jobs:
  check:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [coyote, long, upgrade, properties, portable, judges, mutants]
    steps:
      - uses: actions/checkout@v5
        with:
          # Upgrades start from earlier releases.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
        env:
          # In its usual folder, a newer SDK of the runner would win.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - uses: mamba-org/setup-micromamba@v3
      - uses: actions/checkout@v5
        with:
          repository: abarth/http-state
          path: .artifacts/cookies
      - uses: actions/checkout@v5
        with:
          repository: jsonpath-standard/jsonpath-compliance-test-suite
          ref: 7be7c1fc28057c91e8eefaf197060fba7ed43acd
          path: .artifacts/jsonpath
      # Root installs the tools of the tests, and makes their network namespaces.
      # The sudo of later Ubuntus keeps only the variables that are named.
      - run: >-
          sudo --preserve-env=CI,COOKIE_SUITE,DOTNET_ROOT,GITHUB_STEP_SUMMARY,JSONPATH_SUITE
          --preserve-env=NIGHTLY_BOUNDED,NIGHTLY_SCHEDULES,PROPERTY_TIMES
          env "PATH=$PATH" .ci/nightly ${{ matrix.part }}
        env:
          COOKIE_SUITE: ${{ github.workspace }}/.artifacts/cookies/tests/data/parser.json
          JSONPATH_SUITE: ${{ github.workspace }}/.artifacts/jsonpath/cts.json
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: failures-${{ matrix.part }}
          path: .artifacts/failures
          include-hidden-files: true
          overwrite: true

  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [0, 1, 2, 3, 4, 5, 6, 7]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
        env:
          # In its usual folder, a newer SDK of the runner would win.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      # A shard that is run again keeps the run's number, and so its seeds.
      - run: >-
          .ci/nightly seeds --night "$GITHUB_RUN_NUMBER" --seeds "$SEEDS" --shards ${{ strategy.job-total }}
          --shard ${{ matrix.shard }} --results results/${{ matrix.shard }}.json
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: results-${{ matrix.shard }}
          path: results
          overwrite: true

  merge:
    needs: seeds
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
        env:
          # In its usual folder, a newer SDK of the runner would win.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - uses: actions/download-artifact@v7
        with:
          pattern: results-*
          path: results
          merge-multiple: true
      - run: .ci/nightly merge results/*.json
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: failures-seeds
          path: .artifacts/failures
          include-hidden-files: true
          overwrite: true
