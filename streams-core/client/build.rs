//! Stops a build for Windows with one clear message, before the C libraries fail with theirs.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_WINDOWS").is_some() {
        println!(
            "cargo::error=the feature `kafka` does not support Windows; build in WSL 2, or set `default-features = false` to \
             use only the test driver and --events"
        );
    }
}
