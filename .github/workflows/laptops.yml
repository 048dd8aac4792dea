# Tries the README's two commands. Start it by hand.
name: windows and macos

on: workflow_dispatch

permissions:
  contents: read

jobs:
  readme:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-26]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
        env:
          # In its usual folder, a newer SDK of the runner would win.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - run: .ci/run readme
        shell: bash
