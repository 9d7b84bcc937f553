//! Builds nothing. Cargo warns of a build dependency without a build script, and `syn2` is needed for its features.

#[cfg(feature = "rocksdb")]
use syn2 as _;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
