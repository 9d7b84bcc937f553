//! The decoders of the crates above the core, in the core's harness; and that `fuzz/` has those of all crates.

#[path = "../../../streams-core/tests/decoders/harness.rs"]
mod harness;

use std::collections::BTreeSet;
use std::path::Path;

use harness::fuzz_folder;
use streams_core::fuzzing::Target;

fn targets() -> impl Iterator<Item = &'static Target> {
    let crates = [
        streams_http::fuzzing::TARGETS,
        streams_serdes::fuzzing::TARGETS,
        streams_snapshots::fuzzing::TARGETS,
    ];
    crates.into_iter().flatten()
}

fn all_targets() -> impl Iterator<Item = &'static Target> {
    streams_core::fuzzing::targets().chain(targets())
}

#[test]
fn every_decoder_has_a_fuzz_target_and_stands_in_the_list_of_them() {
    let fuzz = fuzz_folder();
    let programs: BTreeSet<String> = names(&fuzz.join("fuzz_targets"))
        .iter()
        .map(|file| file.trim_end_matches(".rs").to_owned())
        .collect();
    assert_eq!(programs, target_names());
    assert_eq!(names(&fuzz.join("corpus")), target_names());
    let manifest = std::fs::read_to_string(fuzz.join("Cargo.toml")).unwrap();
    let contributing = std::fs::read_to_string(fuzz.parent().unwrap().join("CONTRIBUTING.md")).unwrap();
    for name in target_names() {
        let program = std::fs::read_to_string(fuzz.join("fuzz_targets").join(format!("{name}.rs"))).unwrap();
        assert!(program.contains(&format!("decoder!(\"{name}\")")), "{name}.rs");
        assert!(
            manifest.contains(&format!("name = \"{name}\"")),
            "{name} in fuzz/Cargo.toml"
        );
        assert!(contributing.contains(&format!("`{name}`")), "{name} in CONTRIBUTING.md");
    }
}

#[test]
fn no_two_decoders_have_one_name() {
    assert_eq!(target_names().len(), all_targets().count());
}

fn target_names() -> BTreeSet<String> {
    all_targets().map(|target| target.name.to_owned()).collect()
}

fn names(folder: &Path) -> BTreeSet<String> {
    let entries = std::fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    entries
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect()
}
