# Copy this file to .github/workflows/load-test.yml. The manual's ci.md says which variables it needs.
name: load test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
    inputs:
      new-baseline:
        description: Make this run the baseline, without a comparison
        type: boolean

permissions:
  contents: read

# Two tests at once would measure each other.
concurrency: load-test

defaults:
  run:
    shell: bash

jobs:
  load-test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env:
      PROGRAM_URL: ${{ vars.PROGRAM_URL }}
      PROGRAM_SHA256: ${{ vars.PROGRAM_SHA256 }}
      TARGET_URL: ${{ vars.TARGET_URL }}
      NEW_BASELINE: ${{ inputs.new-baseline }}
    steps:
      - uses: actions/checkout@v5
      - name: Install hyperscale
        run: |
          curl --fail --silent --show-error --location --output hyperscale.tar.gz "$PROGRAM_URL"
          echo "$PROGRAM_SHA256  hyperscale.tar.gz" | sha256sum --check
          mkdir .hyperscale
          tar -xzf hyperscale.tar.gz -C .hyperscale --strip-components 1
      - uses: actions/cache/restore@v5
        id: baseline
        with:
          path: baseline
          key: baseline-${{ hashFiles('load-test.yaml') }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: baseline-${{ hashFiles('load-test.yaml') }}-
      - name: Run the load test
        run: |
          if [ "$NEW_BASELINE" = true ]; then rm -rf baseline; fi
          mkdir -p baseline reports
          if [ -f baseline/report.json ]; then
            set -- --baseline baseline/report.json --tolerance 20%
          else
            echo "::warning::There is no baseline, so only the thresholds judge this run."
          fi
          .hyperscale/hyperscale run load-test.yaml --target "$TARGET_URL" "$@" --out reports \
            --report reports/report.html --report reports/junit.xml --report reports/summary.md
          if [ ! -f baseline/report.json ]; then cp reports/report.json baseline; fi
      - uses: actions/cache/save@v5
        if: github.ref == 'refs/heads/main'
        with:
          path: baseline
          key: ${{ steps.baseline.outputs.cache-primary-key }}
      - name: Show the summary
        if: ${{ !cancelled() }}
        run: if [ -f reports/summary.md ]; then cat reports/summary.md >> "$GITHUB_STEP_SUMMARY"; fi
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: load-test-${{ github.run_attempt }}
          path: reports
