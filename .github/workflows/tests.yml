# Runs the gate for each change, and the slow tiers once a day. tests/stages.ini defines them, and tests/setup installs their packages.
name: tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The tests use Debian 12's brokers. They create namespaces and trace their own children, which an ordinary container forbids.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git curl bzip2
      - run: git config --system --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # lint and the compatibility tests read earlier releases
      - uses: ./.github/actions/toolchain
      - run: .ci/run
        env:
          CHANGES_SINCE: ${{ github.event.pull_request.base.sha || (!github.event.created && !github.event.forced && github.event.before) || '' }}

  slow:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        stage: [lint-release, mutants, browser, install, long, full-size, web, san, threads, programs, brokers,
                theory, horizon, durability, table-shortcuts, packages, aarch64, musl, compilers, conda, debian-13, fuzz, analyser,
                fingerprints, plans, more-brokers, more-programs]
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make curl bzip2
      - run: git config --system --add safe.directory '*'
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/toolchain
      - run: make stage-${{ matrix.stage }} WERROR=1 HANG_SECONDS=5400
