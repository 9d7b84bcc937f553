//! Runs the decoders of the crates above the core in the core's harness.

#[path = "../../../streams-core/tests/decoders/harness.rs"]
mod harness;

use harness::fuzz_folder;
use streams_core::fuzzing::Target;

fn targets() -> impl Iterator<Item = &'static Target> {
    let crates = [
        streams_billing::fuzzing::FUZZ_TARGETS,
        streams_http::fuzzing::TARGETS,
        streams_metering::fuzzing::TARGETS,
        streams_serdes::fuzzing::TARGETS,
        streams_snapshots::fuzzing::TARGETS,
    ];
    crates.into_iter().flatten()
}

/// The nightly fuzz stage takes its list of decoders from these directories. Duplicate names fail here too.
#[test]
fn decoders_and_corpus_directories_match_one_to_one() {
    let decoders = streams_core::fuzzing::targets().chain(targets());
    let mut decoders: Vec<_> = decoders.map(|target| target.name).collect();
    let entries = std::fs::read_dir(fuzz_folder().join("corpus")).unwrap();
    let mut directories: Vec<_> = entries.map(|entry| entry.unwrap().file_name()).collect();
    decoders.sort_unstable();
    directories.sort_unstable();
    assert_eq!(directories, decoders);
}
