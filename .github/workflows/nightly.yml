name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        # Every stage except billing-year, prebuilt-rocksdb and s3, which need data or programs that the image lacks.
        stages:
          - properties features docs platforms advisories sbom fuzz
          - simulator seeds seeds-classic seeds-savepoints differential
          - ledger topologies
          - mutants
          - chaos log-time release-upgrade
          - soak memory
          - example-guarantees examples-dsl examples-beyond browser slow static-binary
          - crash-loop crash-matrix guarantees scale million-keys billing-kills metering-kills
          - kafka-eos kafka-smoke kafka-smoke-java kafka-relational java-moves java-mixed
          - coordinators broker-3.9.1 crash-3.9.1 broker-4.0.1 crash-4.0.1 permissions sanitizer valgrind
    container:
      image: rust:1.100.1-trixie
      # The chaos rounds mount the disks that they fill.
      options: --init --privileged
    env:
      CARGO_INCREMENTAL: "0"
      STAGES: ${{ matrix.stages }}
    steps:
      - uses: actions/checkout@v4
        with:
          # release-upgrade builds the released commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache/restore@v4
        with:
          path: |
            ~/.cache/kafka-streams-rust
            /usr/local/cargo/registry
          key: rust-1.100.1-${{ runner.arch }}-${{ hashFiles('Cargo.lock') }}
          restore-keys: rust-1.100.1-${{ runner.arch }}-
      - if: contains(matrix.stages, 'browser')
        run: apt-get update -q && apt-get install -y -q --no-install-recommends chromium chromium-driver
      # Debian's Maven is too old.
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Run the stages
        shell: bash
        run: |
          export CARGO_TARGET_DIR="$HOME/.cache/kafka-streams-rust/target"
          read -ra stages <<<"$STAGES"
          cargo xtask nightly "${stages[@]}"

  macos:
    runs-on: macos-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - run: brew install openjdk@25 maven llvm openssl@3 pkgconf
      - run: env -u JAVA_HOME cargo xtask demo
      - run: cargo xtask new billing --dir ../billing
      - name: Test the generated service
        working-directory: ../billing
        run: JAVA_HOME="$(brew --prefix openjdk@25)/libexec/openjdk.jdk/Contents/Home" cargo test

  alpine:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: rust:1.100.1-alpine
      options: --init
    env:
      # The build loads libclang, which a static program cannot do.
      RUSTFLAGS: -C target-feature=-crt-static
    steps:
      - run: apk add bash build-base clang-dev git linux-headers maven openjdk25 openssl-dev pkgconf
      - uses: actions/checkout@v4
      - run: cargo xtask new billing --dir ../billing
      - name: Test the generated service
        working-directory: ../billing
        run: cargo test
