name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    strategy:
      fail-fast: false
      matrix:
        host: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.host }}
    timeout-minutes: 90
    container:
      # The compiler whose messages tests/compile-errors pins.
      image: rust:1.100.1-trixie
      # Tests leave killed processes to be reaped, and run PostgreSQL as another user with root's read access.
      options: --init --cap-add DAC_READ_SEARCH
    steps:
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/kafka-streams-rust
            /usr/local/cargo/registry
          key: rust-1.100.1-${{ runner.arch }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: rust-1.100.1-${{ runner.arch }}-
      - run: bash .ci/run

  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: cargo xtask test core

  windows:
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - run: cargo run -p invoices
      - run: cargo run -p saas-billing
