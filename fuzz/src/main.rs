//! Fuzzes the decoder that the environment variable `DECODER` selects. Without cargo-fuzz, checks one input from stdin.

#![cfg_attr(fuzzing, no_main)]
#![allow(clippy::panic, reason = "libFuzzer detects a failure by its panic")]

use std::sync::LazyLock;

use streams_core::fuzzing::Target;

static DECODER: LazyLock<&Target> = LazyLock::new(|| {
    let name = std::env::var("DECODER").unwrap_or_default();
    streams_core::fuzzing::targets()
        .chain(streams_billing::fuzzing::FUZZ_TARGETS)
        .chain(streams_http::fuzzing::TARGETS)
        .chain(streams_metering::fuzzing::TARGETS)
        .chain(streams_serdes::fuzzing::TARGETS)
        .chain(streams_snapshots::fuzzing::TARGETS)
        .find(|target| target.name == name)
        .unwrap_or_else(|| panic!("unknown decoder `{name}`; set DECODER to the name of a directory in fuzz/corpus"))
});

fn check(input: &[u8]) {
    if let Err(invariant) = (DECODER.check)(input) {
        panic!("{}: invariant violated: {invariant}", DECODER.name);
    }
}

#[cfg(fuzzing)]
libfuzzer_sys::fuzz_target!(|input: &[u8]| check(input));

#[cfg(not(fuzzing))]
fn main() -> std::io::Result<()> {
    let mut input = Vec::new();
    std::io::Read::read_to_end(&mut std::io::stdin(), &mut input)?;
    check(&input);
    Ok(())
}
