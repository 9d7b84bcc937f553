//! Reads the live and the recomputed records of an output, and identifies each by its key and window.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::Value;
use streams_core::inspect::{Lineage, ResultKind, Results};
use streams_core::kafka::inspect::{InspectError, Inspector, ReadRecord};
use streams_core::topology::outputs_of;
use streams_dsl::{BoxError, StreamsConfig};

use super::differences::{Entry, Origin, Selection, Slot, Span};
use super::spool::Spool;
use super::temporary::Temporary;
use crate::application::Application;
use crate::decode::{Columns, serdes_of};

/// The number of offsets per partition between two checks for a signal.
const OFFSETS_PER_SCAN: i64 = 100_000;

/// An output whose results are compared.
pub(super) struct Output {
    pub(super) topic: String,
    /// The topic whose records are the revisions of these results.
    pub(super) revisions: Option<String>,
    pub(super) results: Results,
}

/// The offsets of each partition of a topic.
pub(super) type Offsets = BTreeMap<i32, Range<i64>>;

/// Returns the offsets that a topic has now. A missing topic has no partitions.
pub(super) fn offsets_of(inspector: &Inspector, topic: &str) -> Result<Offsets, BoxError> {
    let mut offsets = Offsets::new();
    let note = |partition, all| {
        offsets.insert(partition, all);
        0..0
    };
    match inspector.scan(topic, note, |_, _| {}) {
        Ok(()) | Err(InspectError::NoTopic(_)) => Ok(offsets),
        Err(error) => Err(error.into()),
    }
}

/// What all outputs are read with.
pub(super) struct Reader<'a> {
    pub(super) application: &'a Application,
    pub(super) config: &'a StreamsConfig,
    pub(super) inspector: &'a Inspector,
    pub(super) temporary: &'a Temporary,
    /// The offsets of the live outputs before the run.
    pub(super) before: &'a BTreeMap<String, Offsets>,
}

/// Whether an output's timestamps are event times.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Timestamps {
    EventTime,
    LogTime,
}

impl Output {
    /// Returns the outputs. A topic of revisions is part of the output that it revises: a record that was late for the live
    /// application need not be late in a replay, so only the revised results can be compared.
    pub(super) fn all(lineage: &Lineage<'_>, config: &StreamsConfig) -> Vec<Output> {
        let (topology, id) = (lineage.topology, &config.application_id);
        let mut outputs = Vec::from_iter(outputs_of(topology).iter().map(|topic| Output {
            topic: topic.to_string(),
            revisions: None,
            results: lineage.results_in(topic),
        }));
        for topic in outputs_of(topology) {
            let (Some(serdes), Some(store)) = (serdes_of(topology, id, &topic), lineage.results_in(&topic).store)
            else {
                continue;
            };
            let [key, value] = serdes.formats();
            let Some(revised) = inside("Revision", &value.type_name) else {
                continue;
            };
            let is_revised = |output: &&mut Output| {
                let formats = serdes_of(topology, id, &output.topic).map(|serdes| serdes.formats());
                let has_types = formats.is_some_and(|[own_key, own]| {
                    own_key.format == key.format
                        && (own.type_name == revised || inside("Option", &own.type_name) == Some(revised))
                });
                has_types && output.results.store.as_ref() == Some(&store) && output.revisions.is_none()
            };
            if let [output] = Vec::from_iter(outputs.iter_mut().filter(is_revised)).as_mut_slice() {
                output.revisions = Some(topic.to_string());
            }
        }
        let merged = Vec::from_iter(outputs.iter().filter_map(|output| output.revisions.clone()));
        // Dead letters hold the positions and times of their own run.
        outputs
            .retain(|output| !merged.contains(&output.topic) && output.topic != config.effective_dead_letter_topic());
        outputs
    }

    pub(super) fn name(&self) -> String {
        match &self.revisions {
            Some(revisions) => format!("{} with {revisions}", self.topic),
            None => self.topic.clone(),
        }
    }

    /// Writes the records of both sides that can be in the range to a spool.
    pub(super) fn read(
        &self,
        reader: &Reader<'_>,
        selection: &Selection,
        timestamps: Timestamps,
        mut progress: impl FnMut(u64, u64),
    ) -> Result<Spool, BoxError> {
        let mut topics = Vec::new();
        for live in std::iter::once(&self.topic).chain(&self.revisions) {
            for topic in std::iter::once(live).chain(reader.temporary.outputs.get(live)) {
                topics.push((live, topic, offsets_of(reader.inspector, topic)?));
            }
        }
        let length = |range: &Range<i64>| u64::try_from(range.end - range.start).unwrap_or(0);
        let total = topics
            .iter()
            .flat_map(|(.., offsets)| offsets.values())
            .map(length)
            .sum();
        let (mut spool, mut done) = (Spool::new(&reader.temporary.directory, total)?, 0);
        for (live, topic, mut left) in topics {
            let columns = Columns::of_topic(Some(reader.application), reader.config, live);
            let origin = |partition, offset| {
                let before = reader.before.get(live).and_then(|before| before.get(&partition));
                match before {
                    _ if topic != live => Origin::Recomputed,
                    Some(before) if offset < before.end => Origin::Live,
                    _ => Origin::LiveAndNew,
                }
            };
            while left.values().any(|range| !range.is_empty()) {
                reader.temporary.check_signals()?;
                let next = |partition, _| {
                    let Some(left) = left.get_mut(&partition) else {
                        return 0..0;
                    };
                    let next = left.start..left.end.min(left.start + OFFSETS_PER_SCAN);
                    (left.start, done) = (next.end, done + length(&next));
                    next
                };
                let mut pushed = Ok(());
                reader.inspector.scan(topic, next, |partition, mut record| {
                    if timestamps == Timestamps::LogTime {
                        record.timestamp_ms = 0;
                    }
                    let slot = self.slot_of(&columns, &record, timestamps);
                    if pushed.is_ok() && selection.may_include(&slot) {
                        let value = columns.value.json(record.value.as_deref());
                        let is_revision = *live != self.topic;
                        let value = if is_revision {
                            value.pointer("/new/value").cloned().unwrap_or_default()
                        } else {
                            value
                        };
                        let is_update = is_revision || self.results.kind == ResultKind::Updates;
                        pushed = spool.push(&Entry {
                            slot,
                            origin: origin(partition, record.offset),
                            time_ms: record.timestamp_ms,
                            value: (!is_update || !value.is_null()).then(|| canonical(value)),
                            is_update,
                        });
                    }
                })?;
                pushed.map_err(|error| {
                    format!(
                        "cannot write to {}: {error}; set TMPDIR",
                        reader.temporary.directory.display()
                    )
                })?;
                progress(done, total);
            }
        }
        Ok(spool)
    }

    /// The window comes from the key, or else from the timestamp, because keys are often text or lack it.
    fn slot_of(&self, columns: &Columns, record: &ReadRecord, timestamps: Timestamps) -> Slot {
        let (key, windows) = (columns.key.key(record.key.as_deref()), self.results.windows);
        let window = match key.start_ms {
            Some(start_ms) => {
                let ends = windows.and_then(|windows| windows.ends);
                let end_ms = key.end_ms.or(ends.map(|ends| ends.window(start_ms).end_ms));
                Some(Span { start_ms, end_ms })
            }
            None if timestamps == Timestamps::LogTime => None,
            None => windows
                .and_then(|windows| windows.at(record.timestamp_ms))
                .map(|window| Span {
                    start_ms: window.start_ms,
                    end_ms: Some(window.end_ms),
                }),
        };
        let is_event = window.is_none() && windows.is_none() && self.results.kind == ResultKind::Events;
        Slot {
            window,
            key: canonical(key.key),
            time_ms: is_event.then_some(record.timestamp_ms),
        }
    }
}

/// Returns `T` of the type name `outer<T>`.
fn inside<'n>(outer: &str, name: &'n str) -> Option<&'n str> {
    name.strip_prefix(outer)?.strip_prefix('<')?.strip_suffix('>')
}

/// Returns the same text for equal values, although a `HashMap` writes its fields in any order.
fn canonical(mut value: Value) -> String {
    value.sort_all_objects();
    value.to_string()
}
