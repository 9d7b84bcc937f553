#!/bin/sh
# Cargo calls this in place of rustc for the crates of the workspace (`cargo xtask nightly sanitizer`). As RUSTFLAGS, or with
# RUSTC_BOOTSTRAP in cargo's own environment, the same would compile RocksDB again.
# The compiler cannot load an instrumented procedural macro.
case " $* " in *" proc-macro "*) exec "$@" ;; esac
RUSTC_BOOTSTRAP=1 exec "$@" -Zsanitizer=address
