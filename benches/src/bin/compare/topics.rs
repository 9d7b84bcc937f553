//! The bytes that an application adds to its internal topics, as the broker stores them.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, ensure};

use crate::bench::Bench;
use crate::files;
use crate::run::Run;

/// Processes one more backlog, and describes how much each topic's log segments have grown per record.
pub(crate) fn bytes_per_record(bench: &Bench, run: &mut Run<'_>, records: u64) -> Result<String> {
    let data = bench.work.join("broker/data");
    let before = files::lengths(&data, "log");
    run.measure(records)?;
    let after = files::lengths(&data, "log");
    for (path, length) in &before {
        ensure!(
            internal_topic(path, &run.id).is_none() || after.get(path) >= Some(length),
            "{} was purged or compacted; use a smaller --scale",
            path.display()
        );
    }
    let mut topics = BTreeMap::<&str, f64>::new();
    for (path, length) in &after {
        if let Some(topic) = internal_topic(path, &run.id) {
            let added = length - before.get(path).copied().unwrap_or(0);
            *topics.entry(topic).or_default() += added as f64 / records as f64;
        }
    }
    let total: f64 = topics.values().sum();
    ensure!(total > 0.0, "no internal topic in {} has grown", data.display());
    let each = Vec::from_iter(topics.iter().map(|(topic, bytes)| format!("{topic} {bytes:.1}")));
    Ok(format!(
        "{total:.0} bytes per event in internal topics: {}",
        each.join(", ")
    ))
}

/// Returns `TOPIC` for a segment in the directory `ID-TOPIC-PARTITION`.
fn internal_topic<'a>(segment: &'a Path, id: &str) -> Option<&'a str> {
    let directory = segment.parent()?.file_name()?.to_str()?;
    let (topic, _) = directory.strip_prefix(id)?.strip_prefix('-')?.rsplit_once('-')?;
    Some(topic)
}
