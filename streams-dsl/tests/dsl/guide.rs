//! Checks that the timelines of the user guide (`docs/guide`) match the test driver, and that every chapter is tested.
//! `UPDATE_EXPECT=1` rewrites the result columns of the timelines.

mod timelines;

use std::collections::BTreeSet;
use std::path::PathBuf;

use streams_dsl::{DriverOptions, Headers, StreamsBuilder, TopologyTestDriver};

fn folder() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("../docs/guide/src")
}

fn chapter(file: &str) -> String {
    std::fs::read_to_string(folder().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

fn chapters() -> BTreeSet<String> {
    let files = std::fs::read_dir(folder()).unwrap();
    let names = files.map(|file| file.unwrap().file_name().to_string_lossy().into_owned());
    names
        .filter(|name| name.ends_with(".md") && name != "SUMMARY.md")
        .collect()
}

#[test]
fn every_chapter_is_in_the_summary_and_its_examples_are_tests() {
    let doctests = include_str!("../../src/guide.rs");
    let mut tested: BTreeSet<String> = doctests
        .split('"')
        .filter(|part| part.ends_with(".md") && !part.contains('/'))
        .map(str::to_owned)
        .collect();
    // The chapters about crates above this one are tested there.
    for chapter in chapters().into_iter().filter(|name| name.starts_with("metering")) {
        assert!(include_str!("../../../streams-metering/src/lib.rs").contains(&format!("/guide/src/{chapter}\")]")));
        tested.insert(chapter);
    }
    assert!(include_str!("../../../streams-serdes/src/lib.rs").contains("/guide/src/formats.md\")]"));
    tested.insert("formats.md".to_owned());
    for chapter in ["app.md", "embedding.md", "testing.md"] {
        assert!(include_str!("../../../tests/src/lib.rs").contains(&format!("/guide/src/{chapter}\")]")));
        tested.insert(chapter.to_owned());
    }
    assert!(include_str!("../../../tests/tests/crash/tutorial.rs").contains("/guide/src/tutorial.md"));
    assert!(include_str!("../../../tests/tests/crash/tutorial/dsl.rs").contains("/guide/src/dsl-tutorial.md"));
    tested.extend(["tutorial.md", "dsl-tutorial.md"].map(str::to_owned));
    assert_eq!(tested, chapters());
    let summary = chapter("SUMMARY.md");
    let listed = summary.split("](").skip(1).filter_map(|rest| rest.split(')').next());
    assert_eq!(listed.map(str::to_owned).collect::<BTreeSet<_>>(), chapters());
}

#[test]
fn every_block_says_what_it_is_so_that_no_example_goes_untested() {
    for file in chapters() {
        let text = chapter(&file);
        let fences: Vec<&str> = text.lines().filter(|line| line.starts_with("```")).collect();
        for (at, fence) in fences.iter().enumerate() {
            let expected: &[&str] = if at % 2 == 0 {
                &["```rust", "```text", "```sh", "```properties"]
            } else {
                &["```"]
            };
            assert!(
                expected.contains(fence),
                "{file}: a block begins or ends with `{fence}`"
            );
        }
    }
}

#[test]
fn no_example_hides_an_import_or_a_definition() {
    let mut files: Vec<PathBuf> = chapters().iter().map(|file| folder().join(file)).collect();
    crate::java_operators::files(&PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("src"), &mut files);
    for file in files {
        for line in std::fs::read_to_string(&file).unwrap().lines() {
            let hidden = line.trim_start_matches([' ', '/', '!']).strip_prefix("# ");
            let words: Vec<&str> = hidden.unwrap_or_default().split(' ').collect();
            let is_needed = matches!(words[..], ["use" | "fn" | "let" | "struct" | "impl", name, ..] if name != "_");
            assert!(
                !is_needed,
                "{}: a copy would not compile without `{line}`",
                file.display()
            );
        }
    }
}

/// Returns a crate's documentation as rendered, without comment markers and hidden lines.
fn documentation(crate_root: &str) -> String {
    let path = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("..").join(crate_root);
    let source = std::fs::read_to_string(path).unwrap();
    let lines = source.lines().filter_map(|line| line.strip_prefix("//!"));
    let shown = lines.map(|line| line.strip_prefix(' ').unwrap_or(line));
    let shown = shown.filter(|line| !line.starts_with("# "));
    shown.map(|line| format!("{line}\n")).collect()
}

#[test]
fn programs_with_crates_above_this_one_are_the_tested_examples_of_those() {
    let documentation = ["streams-http/src/lib.rs", "streams-snapshots/src/lib.rs"]
        .map(documentation)
        .concat();
    let mut found = 0;
    for file in chapters() {
        let text = chapter(&file);
        let blocks = text
            .split("```text\n")
            .skip(1)
            .filter_map(|rest| rest.split("```").next());
        for block in blocks.filter(|block| block.starts_with("use ")) {
            assert!(
                documentation.contains(block),
                "{file}: no crate documents and tests\n{block}"
            );
            found += 1;
        }
    }
    assert_eq!(found, 1, "programs with other crates");
}

/// A table of a chapter, below a comment with its name.
struct Timeline {
    name: String,
    /// The line of the chapter at which the rows start.
    first_line: usize,
    head: Vec<String>,
    rows: Vec<Vec<String>>,
}

fn cells(line: &str) -> Vec<String> {
    let inside = line.trim().trim_start_matches('|').trim_end_matches('|');
    inside.split('|').map(|cell| cell.trim().to_owned()).collect()
}

fn timelines_of(text: &str) -> Vec<Timeline> {
    let lines: Vec<&str> = text.lines().collect();
    let mut found = Vec::new();
    for (at, line) in lines.iter().enumerate() {
        let Some(name) = line.strip_prefix("<!-- timeline: ") else {
            continue;
        };
        let table = lines.iter().skip(at + 1).take_while(|line| line.starts_with('|'));
        let mut rows: Vec<Vec<String>> = table.map(|line| cells(line)).collect();
        assert!(rows.len() > 2, "{name} has no rows");
        let head = rows.remove(0);
        rows.remove(0);
        found.push(Timeline {
            name: name.trim_end_matches(" -->").to_owned(),
            first_line: at + 3,
            head,
            rows,
        });
    }
    found
}

/// Parses a time such as `12 s` into milliseconds.
fn millis(cell: &str) -> i64 {
    let seconds: i64 = cell
        .strip_suffix(" s")
        .and_then(|count| count.parse().ok())
        .expect("a time in seconds");
    seconds * 1_000
}

/// Parses `value` or `key: value`.
fn record(cell: &str) -> (&str, Option<&str>) {
    let (key, value) = cell.split_once(": ").unwrap_or(("k", cell));
    (key, (value != "null").then_some(value))
}

impl Timeline {
    fn is_input(&self, column: usize) -> bool {
        (1..=timelines::inputs(&self.name)).contains(&column)
    }

    /// Returns the output of a column's topology for each row.
    fn run(&self, column: &str) -> Vec<String> {
        let builder = StreamsBuilder::new();
        timelines::build(&self.name, column.trim_matches('`'), &builder);
        let topology = builder.build().unwrap();
        let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
        let mut made = Vec::new();
        for row in &self.rows {
            let time = millis(&row[0]);
            for (at, cell) in row
                .iter()
                .enumerate()
                .filter(|(at, cell)| self.is_input(*at) && !cell.is_empty())
            {
                let (key, value) = record(cell);
                let (key, value) = (Some(key.as_bytes()), value.map(str::as_bytes));
                driver.pipe(&self.head[at], key, value, time, Headers::empty()).unwrap();
            }
            made.push(output(&mut driver));
        }
        made
    }
}

/// Returns all new records of the topic `out`, formatted as a table cell.
fn output(driver: &mut TopologyTestDriver) -> String {
    let text =
        |bytes: Option<Vec<u8>>| bytes.map_or_else(|| "null".to_owned(), |bytes| String::from_utf8(bytes).unwrap());
    let mut shown = Vec::new();
    while let Some(record) = driver.read_record("out") {
        let (key, value) = (
            text(record.key.map(|key| key.to_vec())),
            text(record.value.map(|value| value.to_vec())),
        );
        shown.push(if key == "k" { value } else { format!("{key}: {value}") });
    }
    shown.join("; ")
}

#[test]
fn the_timelines_are_what_the_test_driver_does() {
    let mut run = BTreeSet::new();
    for file in chapters() {
        let text = chapter(&file);
        let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
        for timeline in timelines_of(&text) {
            run.insert(timeline.name.clone());
            let mut rows = timeline.rows.clone();
            for (at, column) in timeline
                .head
                .iter()
                .enumerate()
                .skip(1)
                .filter(|(at, _)| !timeline.is_input(*at))
            {
                for (row, made) in rows.iter_mut().zip(timeline.run(column)) {
                    row[at] = made;
                }
            }
            for (at, row) in rows.iter().enumerate() {
                lines[timeline.first_line + at] = format!("| {} |", row.join(" | "))
                    .replace("|  |", "| |")
                    .replace("|  |", "| |");
            }
        }
        expect_test::expect_file![folder().join(&file)].assert_eq(&(lines.join("\n") + "\n"));
    }
    assert_eq!(run, timelines::NAMES.map(str::to_owned).into());
}
