# The checks that need no servers. The whole gate, .ci/run, needs root on Debian 12: see CONTRIBUTING.md.
name: check

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  make:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        targets: [lint console-check, run test program-test, race-test]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the formatter compares with an earlier commit
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq lzop strace
      - run: make ${{ matrix.targets }}
