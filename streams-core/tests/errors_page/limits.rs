//! `docs/limits.md` and `docs/internal-limits.md` list every limit of the code with its value.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::project_file;

/// Limits of formats and of tools that end, which nobody meets in a running application.
const OTHERS: [&str; 21] = [
    "streams-state/src/rocks/options.rs MAX_SHARDS",
    "streams-core/src/kafka/shell/cluster/inputs.rs MAX_DELAY_MS",
    "streams-core/record/src/serde/heap_size.rs MAX_DEPTH",
    "streams-state/src/buckets.rs MAX_BUCKETS",
    "streams-core/record/src/codec/pack.rs MAX_RECORDS",
    "streams-core/record/src/codec/record_size.rs MAX_OVERHEAD",
    "streams-core/record/src/codec/commit_metadata.rs MAX_CHARACTERS",
    "streams-core/group/src/membership/classic/leader.rs MAX_CHECK_TIMEOUT_MS",
    "streams-core/tools/src/kafka/upgrade/group.rs UNDECIDED_LIMIT_MS",
    "streams-core/tools/src/kafka/upgrade/mod.rs WRITE_LIMIT_MS",
    "streams-core/tools/src/kafka/upgrade/mod.rs MAX_STEPS",
    "streams-http/src/operations.rs MAX_NAME_LENGTH",
    "streams-core/group/src/membership/codec/scram.rs MAX_ITERATIONS",
    "streams-core/engine/src/topology/validate.rs MAX_NAME_CHARACTERS",
    "streams-state/src/codec/window_key.rs MAX_SEQUENCE",
    "streams-state/src/overlay/arena.rs MAX_CHUNK",
    "streams-state/src/directory/files.rs MAX_BYTES",
    "streams-state/src/memory_disk.rs KEPT_WRITES",
    "streams-http/src/client.rs MAX_PAUSE",
    "streams-outbox/src/relay/rows.rs MAX_REASON_CHARACTERS",
    "streams-outbox/src/outbox.rs MAX_STUCK_NAMED",
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().to_owned()
}

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_string_lossy().into_owned();
        if path.is_dir() && !["tests", "conformance", "fuzzing"].contains(&&*name) {
            sources(&path, found);
        } else if name.ends_with(".rs") && !name.contains("test") {
            found.push(path);
        }
    }
}

/// `const NAME: TYPE = VALUE;` of a line.
fn constant(line: &str) -> Option<(&str, &str)> {
    let (visibility, declared) = line.trim().split_once("const ")?;
    (visibility.is_empty() || visibility.starts_with("pub")).then_some(())?;
    let (name, rest) = declared.split_once(": ")?;
    Some((name, rest.split_once(" = ")?.1.strip_suffix(';')?))
}

fn is_limit(name: &str) -> bool {
    let words = ["MOST", "MAX", "LARGEST", "LONGEST", "KEPT", "HELD"];
    name.split('_').next().is_some_and(|word| words.contains(&word))
        || name.contains("LIMIT") && !name.contains("EVERY")
}

/// `32 << 20`, `64 * 1024`, `1_000`.
fn value(text: &str) -> u64 {
    let number = |text: &str| -> u64 {
        text.trim()
            .replace('_', "")
            .parse()
            .unwrap_or_else(|_| panic!("{text}"))
    };
    match (text.split_once("<<"), text.contains('*')) {
        (Some((number_of, shift)), _) => number(number_of) << number(shift),
        (None, true) => text.split('*').map(number).product(),
        _ => number(text),
    }
}

/// The last cells of the rows about constants: file and name; and the limits beside them.
fn listed(page: &str) -> Vec<(String, u64)> {
    let rows = page
        .lines()
        .filter(|line| line.starts_with("| ") && line.contains(".rs` `"));
    rows.map(|row| {
        let cells: Vec<&str> = row.trim_matches('|').split('|').map(str::trim).collect();
        let place = cells[3].replace('`', "");
        (place, cells[1].parse().unwrap_or_else(|_| panic!("{row}")))
    })
    .collect()
}

#[test]
fn limits_page_lists_every_limit_with_its_value() {
    let page = project_file("docs/limits.md") + &project_file("docs/internal-limits.md");
    let rows = listed(&page);
    for (place, limit) in &rows {
        let (file, name) = place.split_once(' ').unwrap();
        let source = project_file(file);
        let mut declared = source.lines().filter_map(constant).filter(|(known, _)| *known == name);
        let (_, text) = declared.next().unwrap_or_else(|| panic!("{place} is not there"));
        assert_eq!(value(text), *limit, "{place}");
    }
    let known: BTreeSet<&str> = rows.iter().map(|(place, _)| &**place).chain(OTHERS).collect();
    let mut files = Vec::new();
    for folder in [
        "streams-core",
        "streams-state/src",
        "streams-http/src",
        "streams-outbox/src",
        "streams-serdes/src",
        "streams-snapshots/src",
    ] {
        sources(&root().join(folder), &mut files);
    }
    let mut missing = Vec::new();
    for file in files {
        let source = std::fs::read_to_string(&file).unwrap();
        let name = file.strip_prefix(root()).unwrap().display().to_string();
        let code = source.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
        let limits = code.lines().filter_map(constant).filter(|(name, _)| is_limit(name));
        let places = limits.map(|(limit, _)| format!("{name} {limit}"));
        missing.extend(places.filter(|place| !known.contains(&**place)));
    }
    assert!(missing.is_empty(), "not on the page: {missing:#?}");
}

#[test]
fn limits_page_has_correct_defaults_and_existing_metrics() {
    let (page, settings, metrics) = (
        project_file("docs/limits.md"),
        project_file("docs/configuration.md"),
        project_file("docs/metrics.md"),
    );
    let part = page
        .split("## Settings that are limits")
        .nth(1)
        .unwrap()
        .split("\n## ")
        .next()
        .unwrap();
    let rows: Vec<&str> = part.lines().filter(|line| line.starts_with("| `")).collect();
    assert!(rows.len() > 3);
    for row in rows {
        let cells: Vec<&str> = row.trim_matches('|').split('|').map(str::trim).collect();
        let setting = settings
            .lines()
            .find(|line| line.starts_with(&format!("| {} |", cells[0])));
        let setting = setting.unwrap_or_else(|| panic!("{} is no setting", cells[0]));
        assert!(setting.contains(&format!("| `{}` |", cells[1])), "{row}\n{setting}");
        let metric = cells[3].trim_matches('`').replace('-', "_");
        assert!(metrics.contains(&format!("_{metric}`")), "{metric} is no metric");
    }
}
