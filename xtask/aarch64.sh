#!/bin/sh
# Builds the DSL tutorial for aarch64 Linux on an x86-64 Debian host, with librdkafka and RocksDB. Then runs it under QEMU
# against a real broker, through a kill and a lost disk.
#
# Usage: xtask/aarch64.sh [build]
# It needs micromamba, and Debian's qemu-user and g++-aarch64-linux-gnu. With `build`, it only builds.
set -eu
library=$(cd "$(dirname "$0")/.." && pwd)
work=${XDG_CACHE_HOME:-$HOME/.cache}/kafka-streams-rust/aarch64
target=aarch64-unknown-linux-gnu
system=/usr/aarch64-linux-gnu
openssl=$work/openssl

if [ ! -f "$openssl/lib/libssl.so" ]; then
    micromamba create --yes --quiet --override-channels --channel conda-forge --platform linux-aarch64 --prefix "$openssl" openssl=3
fi

mkdir -p "$work/invoices/src"
cp "$library/Cargo.lock" "$work/invoices"
cp "$library/examples/invoices/src/lib.rs" "$work/invoices/src"
cp "$library/tests/src/bin/dsl-tutorial.rs" "$work/invoices/src/main.rs"
cat >"$work/invoices/Cargo.toml" <<EOF
[package]
name = "invoices"
edition = "2024"

[dependencies]
streams-app = { path = "$library/streams-app", features = ["rocksdb"] }
jiff = "1"
serde = { version = "1", features = ["derive"] }

[profile.dev]
debug = 0
EOF

(
    cd "$work/invoices"
    export CARGO_TARGET_DIR="$work/target" CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER=aarch64-linux-gnu-gcc
    export OPENSSL_DIR="$openssl" BINDGEN_EXTRA_CLANG_ARGS="-I$system/include"
    # librdkafka's `configure` reads only the variables without a target in their names.
    export CC=aarch64-linux-gnu-gcc CXX=aarch64-linux-gnu-g++ HOST_CC=cc HOST_CXX=c++
    export CXX_aarch64_unknown_linux_gnu="$library/xtask/unity/c++" XTASK_REAL_CXX=aarch64-linux-gnu-g++
    cargo build --target $target
)
if [ "${1:-}" = build ]; then exit; fi

cd "$library"
TUTORIAL_PROGRAM="qemu-aarch64 -L $system -E LD_LIBRARY_PATH=$openssl/lib $work/target/$target/debug/invoices" \
    cargo xtask test --test crash tutorial::dsl::slow_the_totals_survive -- --ignored
