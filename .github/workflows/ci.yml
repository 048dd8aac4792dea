name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  check:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [tests, coyote, seeds, journeys]
    steps:
      - uses: actions/checkout@v5
        with:
          # Some checks compile earlier releases.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
        env:
          # In its usual folder, a newer SDK of the runner would win.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - run: .ci/run ${{ matrix.part }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: failures-${{ matrix.part }}
          path: .artifacts/failures
          include-hidden-files: true
          overwrite: true
