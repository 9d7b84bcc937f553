//! Checks that the log lines in the runbooks exist in the code. `crash/runbooks.rs` runs their commands.

use std::path::Path;

use streams_tests::project_file;
use streams_tests::runbooks::{PAGES, blocks, log_lines};

/// Returns all strings of the libraries, without line breaks and with `…` for format arguments.
fn texts(folder: &Path, all: &mut String) {
    let entries = std::fs::read_dir(folder).unwrap();
    for path in entries.map(|entry| entry.unwrap().path()) {
        if path.is_dir() {
            texts(&path, all);
        } else if path.extension().is_some_and(|ending| ending == "rs") {
            let text = std::fs::read_to_string(&path).unwrap();
            let mut joined = String::new();
            for line in text.lines() {
                // A backslash continues a string on the next line.
                joined.push_str(line.trim().trim_end_matches('\\'));
                if !line.ends_with('\\') {
                    joined.push('\n');
                }
            }
            let is_place = |inside: &str| inside.chars().all(|c| c.is_ascii_alphanumeric() || "_.:?".contains(c));
            for part in joined.split('{') {
                match part.split_once('}') {
                    Some((inside, rest)) if is_place(inside) => all.extend(["…", rest]),
                    _ => all.push_str(part),
                }
            }
        }
    }
}

#[test]
fn quoted_log_lines_are_what_the_libraries_log() {
    let mut all = String::new();
    for library in ["streams-core", "streams-state/src", "streams-outbox/src"] {
        texts(&project_file(library), &mut all);
    }
    let mut quoted = 0;
    for page in PAGES {
        for line in log_lines(page) {
            assert!(all.contains(&line), "{page} quotes `{line}`, which nobody logs");
            quoted += 1;
        }
    }
    assert!(quoted > 10, "{quoted}");
}

#[test]
fn every_command_block_has_expected_output_or_a_skip_reason() {
    let all: Vec<_> = PAGES.into_iter().flat_map(blocks).collect();
    let run = all.iter().filter(|block| block.shows.is_some()).count();
    assert!(run > 20 && run * 4 > all.len() * 3, "{run} of {} are run", all.len());
}
