//! The expected result of a run: the outputs and changelogs of a fault-free run, and stores that equal their
//! changelogs.

use std::collections::{BTreeMap, BTreeSet};

use streams_core::TopicPartition;
use streams_core::codec::BufferedValue;
use streams_core::codec::row_pack;
use streams_core::fetch::{FetchedRecord, PartitionId};
use streams_core::processor::DropReason;
use streams_core::test_driver::{LogRecord, batch_of};
use streams_core::topology::{find_store, store_spec};
use streams_state::{Cleanup, StoreKind, StoreSpec};

use super::scenario::{Compare, InputRecord, Scenario};
use super::world::World;

mod difference;
mod inexact;
mod offset_copy;
mod standby;
mod stores;
mod windows;

use difference::{first_difference, first_in_lists};
pub(super) use offset_copy::copy_differs;
pub(super) use standby::{Passed, standby_differs};
pub(super) use stores::stores_differ;
use windows::LoggedWindows;

type Bytes = Option<Vec<u8>>;

/// The records that a run has written, by topic.
#[derive(Debug, Default)]
pub(crate) struct Written {
    outputs: BTreeMap<String, Vec<(i32, LogRecord)>>,
    /// The last value of each key.
    changelogs: BTreeMap<String, BTreeMap<Bytes, Bytes>>,
    /// The changelogs from whose history a marker fault has removed expired rows.
    with_gaps: BTreeSet<String>,
    /// For the changelogs of windowed aggregations.
    windows: BTreeMap<String, LoggedWindows>,
    /// The headers of each deleted key's last tombstone, which compaction may have removed.
    deletions: BTreeMap<String, BTreeMap<String, String>>,
    /// Records that were dropped as late, as far as the threads that are left know.
    pub(super) late: u64,
}

impl Written {
    pub(super) fn of(world: &World<'_>) -> Self {
        let scenario = world.scenario;
        let outputs = scenario
            .outputs
            .iter()
            .map(|topic| (topic.to_string(), history(world, topic)));
        let changelogs = changelogs(scenario).map(|(_, store, topic)| {
            let mut records = Vec::from_iter(history(world, &topic).into_iter().flat_map(unpacked));
            let mut logs = scenario.changelogs.iter();
            if logs.any(|log| log.topic == topic && log.cleanup == Cleanup::Delete)
                && store_spec(&scenario.topology, &store).is_some_and(is_numbered)
            {
                separate_reused_numbers(&mut records);
            }
            let mut latest = latest(&records);
            latest
                .values_mut()
                .flatten()
                .for_each(|value| without_offset(scenario, value));
            if store.ends_with("-subscription-store") {
                latest
                    .values_mut()
                    .flatten()
                    .for_each(|value| without_instruction(value));
            }
            let numbered = find_store(&scenario.topology, &store).is_some_and(|store| is_numbered(&store.spec));
            (topic, if numbered { without_numbers(latest) } else { latest })
        });
        let deletions = self::changelogs(scenario).map(|(_, _, topic)| {
            let deletions = deletions(&history(world, &topic));
            (topic, deletions)
        });
        let threads = world.instances.iter().flat_map(|instance| &instance.threads).flatten();
        let dropped = threads.map(|thread| thread.core.status().counters.dropped_by);
        let late = dropped.filter_map(|by_reason| by_reason.get(DropReason::Late as usize).copied());
        Written {
            late: late.sum(),
            outputs: outputs.collect(),
            changelogs: changelogs.collect(),
            with_gaps: world.markers.with_gaps.clone(),
            windows: windows::of(world),
            deletions: deletions.collect(),
        }
    }

    /// Creates the result of a run of which only the outputs are known.
    #[cfg(feature = "kafka")]
    pub(crate) fn of_outputs(outputs: BTreeMap<String, Vec<(i32, LogRecord)>>) -> Self {
        Written {
            outputs,
            ..Written::default()
        }
    }

    /// Returns the number of output records.
    pub(super) fn records(&self) -> usize {
        self.outputs.values().map(Vec::len).sum()
    }

    /// Returns the first difference between the outputs and a model of the application.
    pub(super) fn differs_from_model(
        &self,
        model: &[InputRecord],
        scenario: &Scenario,
        compare: impl Fn(&str) -> Compare,
    ) -> Option<String> {
        let mut topics: BTreeMap<&str, Vec<(i32, LogRecord)>> = BTreeMap::new();
        for record in model {
            let count = scenario.topics.partitions(&record.topic).unwrap_or(1);
            let key = record.key.as_deref();
            let partition = key.map_or(0, |key| streams_core::murmur2::partition_for_key(key, count));
            let log_record = LogRecord {
                offset: 0,
                timestamp_ms: record.timestamp_ms,
                key: record.key.clone(),
                value: record.value.clone(),
                headers: streams_core::Headers::default(),
            };
            topics.entry(&record.topic).or_default().push((partition, log_record));
        }
        topics.into_iter().find_map(|(topic, records)| {
            differ(self.of_topic(topic), &records, compare(topic))
                .map(|what| format!("{topic} (compared by {:?}): {what}", compare(topic)))
        })
    }

    /// Returns the first difference from the expected records. `compare` returns each topic's comparison mode.
    pub(crate) fn difference(&self, expected: &Written, compare: impl Fn(&str) -> Compare) -> Option<String> {
        for (topic, records) in &expected.outputs {
            let (found, compare) = (self.of_topic(topic), compare(topic));
            if let Some(what) = differ(found, records, compare) {
                return Some(format!("{topic} (compared by {compare:?}): {what}"));
            }
        }
        self.changelogs_differ(expected, compare)
    }

    fn of_topic(&self, topic: &str) -> &[(i32, LogRecord)] {
        self.outputs.get(topic).map(Vec::as_slice).unwrap_or_default()
    }

    /// Returns a changelog's rows, except for the windows that `other` has rightly skipped.
    fn comparable_rows(&self, topic: &str, other: &Written) -> BTreeMap<Bytes, Bytes> {
        let mut rows = self.changelogs.get(topic).cloned().unwrap_or_default();
        if let (Some(own), Some(other)) = (self.windows.get(topic), other.windows.get(topic)) {
            rows.retain(|key, _| !own.is_skipped_by(other, key));
        }
        rows
    }

    fn changelogs_differ(&self, expected: &Written, compare: impl Fn(&str) -> Compare) -> Option<String> {
        for topic in expected
            .changelogs
            .keys()
            .filter(|topic| compare(topic) != Compare::ByLaw && !self.with_gaps.contains(*topic))
        {
            let (found, expected) = (
                self.comparable_rows(topic, expected),
                expected.comparable_rows(topic, self),
            );
            if let Some(what) = first_difference(&shown(&found), &shown(&expected)) {
                return Some(format!("{topic}: {what}"));
            }
        }
        for (topic, expected) in expected
            .deletions
            .iter()
            .filter(|(topic, _)| compare(topic) != Compare::ByLaw)
        {
            let found = self.deletions.get(topic);
            let other = expected.iter().find_map(|(key, headers)| {
                let found = found?.get(key)?;
                (found != headers).then(|| format!("{topic}: {key} was deleted with {found} instead of {headers}"))
            });
            if other.is_some() {
                return other;
            }
        }
        None
    }
}

fn changelogs(scenario: &Scenario) -> impl Iterator<Item = (u32, String, String)> {
    let each = scenario.changelogs.iter();
    each.map(|changelog| (changelog.subtopology, changelog.store.clone(), changelog.topic.clone()))
}

/// Reduces a dropped record to its content and reason. The time of the drop, and the offsets that aborted transactions have
/// shifted, differ between runs.
pub(crate) fn without_circumstances(record: &mut LogRecord) {
    let mut headers = streams_core::Headers::default();
    if let Some(reason) = record.headers.last("__streams.errors.reason") {
        headers.add("__streams.errors.reason", reason.value.as_deref());
    }
    record.headers = headers;
    record.timestamp_ms = 0;
}

/// Returns all committed records of a topic, including those that retention deleted.
pub(super) fn history(world: &World<'_>, topic: &str) -> Vec<(i32, LogRecord)> {
    let is_dead_letters = world.scenario.handlers.dead_letter_topic.as_deref() == Some(topic);
    let partitions = 0..world.broker.partitions(topic).unwrap_or(0);
    let each = partitions.filter_map(|partition| {
        let at = TopicPartition::new(topic, partition);
        let mut records = world.trimmed_rows.get(&at).cloned().unwrap_or_default();
        records.extend(world.broker.log(&at)?.with_history().read_committed(0, usize::MAX).0);
        if world.scenario.outputs.contains(topic) {
            world.repairs.restore_order(&at, &mut records);
            for record in &mut records {
                record.headers.remove(streams_core::dead_letters::RESTORE_HEADER);
                record.headers.remove(streams_core::dead_letters::ROUTE_HEADER);
                if is_dead_letters {
                    without_circumstances(record);
                }
            }
        }
        if world
            .scenario
            .changelogs
            .iter()
            .any(|changelog| changelog.topic == topic)
        {
            for record in &mut records {
                record.headers.remove("__streams.repaired");
            }
        }
        Some(records.into_iter().map(move |record| (partition, record)))
    });
    each.flatten().collect()
}

/// Returns the rows of a pack, or the record itself. Which rows share a pack, and so its tombstone, depends on the commits.
fn unpacked((partition, record): (i32, LogRecord)) -> Vec<(i32, LogRecord)> {
    let batch = batch_of(PartitionId(0), 0, std::slice::from_ref(&record));
    let Some(rows) = batch.get(0).and_then(|record| row_pack::as_records(&record)) else {
        return vec![(partition, record)];
    };
    let of = |row: FetchedRecord<'_>| LogRecord {
        key: row.key.map(<[u8]>::to_vec),
        value: row.value.map(<[u8]>::to_vec),
        ..record.clone()
    };
    rows.iter().map(|row| (partition, of(row))).collect()
}

/// Returns the last value of each key, omitting deleted keys.
fn latest(records: &[(i32, LogRecord)]) -> BTreeMap<Bytes, Bytes> {
    let all: BTreeMap<Bytes, Bytes> = records
        .iter()
        .map(|(_, record)| (record.key.clone(), record.value.clone()))
        .collect();
    all.into_iter().filter(|(_, value)| value.is_some()).collect()
}

fn deletions(records: &[(i32, LogRecord)]) -> BTreeMap<String, String> {
    let all: BTreeMap<String, Option<String>> = records
        .iter()
        .map(|(_, record)| {
            let deletes = record.value.is_none();
            let headers = format!("[{}]", headers(record));
            (text(record.key.as_deref()), deletes.then_some(headers))
        })
        .collect();
    all.into_iter()
        .filter_map(|(key, headers)| Some((key, headers?)))
        .collect()
}

/// Returns the last value of each key of an output, with its headers.
fn last_values(records: &[(i32, LogRecord)]) -> BTreeMap<String, String> {
    let each = records.iter().map(|(_, record)| {
        let value = record.value.is_some().then(|| value_of(record));
        (text(record.key.as_deref()), value)
    });
    let all: BTreeMap<String, Option<String>> = each.collect();
    all.into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
}

fn headers(record: &LogRecord) -> String {
    let each = record.headers.iter();
    let each = each.map(|header| format!("{}={}", header.key, text(header.value.as_deref())));
    each.collect::<Vec<_>>().join(" ")
}

/// Formats the value, with the headers if there are any.
fn value_of(record: &LogRecord) -> String {
    let value = text(record.value.as_deref());
    if record.headers.is_empty() {
        return value;
    }
    format!("{value} [{}]", headers(record))
}

/// Returns whether keys end with a sequence number that distinguishes duplicates. A row's number depends on the store's
/// contents when the task started.
fn is_numbered(spec: &StoreSpec) -> bool {
    let with_duplicates = matches!(
        spec.kind,
        StoreKind::Window {
            retain_duplicates: true,
            ..
        }
    );
    // The grace buffer of a join with a versioned table.
    with_duplicates || spec.name.ends_with("-Buffer")
}

/// Removes the input offset and its generation from a buffered value. They depend on the input's transactions, and on restores.
fn without_offset(scenario: &Scenario, value: &mut Vec<u8>) {
    let Ok(buffered) = BufferedValue::decode_grace(value) else {
        return;
    };
    let stored = buffered.context.topic.clone();
    let topic = stored.split('@').next().unwrap_or_default();
    if scenario.sources.contains(topic) {
        // After the timestamp come the offset, the topic's length and the topic.
        value.splice(8..20 + stored.len(), topic.bytes());
    }
}

/// Clears the instruction in a foreign-key subscription. It depends on whether an earlier response was still pending, and only
/// the subscription's first response uses it.
fn without_instruction(value: &mut [u8]) {
    value.iter_mut().skip(1).take(1).for_each(|byte| *byte = 0);
}

/// Keeps the rows of a join store apart. It stores a row that has only just expired, which can get the sequence number of another
/// expired row that a restore has left out. No join sees either.
fn separate_reused_numbers(records: &mut [(i32, LogRecord)]) {
    for (_, record) in records {
        let hash = streams_core::murmur2::murmur2(record.value.as_deref().unwrap_or_default());
        if let Some(number) = record.key.as_mut().and_then(|key| key.last_chunk_mut()) {
            *number = (i32::from_be_bytes(*number) ^ hash).to_be_bytes();
        }
    }
}

/// Merges rows whose keys differ only in their sequence number, keeping all values in order.
fn without_numbers(rows: BTreeMap<Bytes, Bytes>) -> BTreeMap<Bytes, Bytes> {
    let mut all: BTreeMap<Bytes, Vec<Vec<u8>>> = BTreeMap::new();
    for (key, value) in rows {
        let key = key.map(|mut key| {
            key.truncate(key.len().saturating_sub(4));
            key
        });
        all.entry(key).or_default().extend(value);
    }
    let joined = all.into_iter().map(|(key, mut values)| {
        values.sort_unstable();
        (key, Some(values.join(&b", "[..])))
    });
    joined.collect()
}

fn shown(rows: &BTreeMap<Bytes, Bytes>) -> BTreeMap<String, String> {
    rows.iter()
        .map(|(key, value)| (text(key.as_deref()), text(value.as_deref())))
        .collect()
}

fn differ(found: &[(i32, LogRecord)], expected: &[(i32, LogRecord)], compare: Compare) -> Option<String> {
    let by_key = |records: &[(i32, LogRecord)], times: bool| {
        let mut keys: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (partition, record) in records {
            let key = format!("{}/{partition}", text(record.key.as_deref()));
            let value = value_of(record);
            let value = if times {
                format!("{value} at {}", record.timestamp_ms)
            } else {
                value
            };
            keys.entry(key).or_default().push(value);
        }
        keys
    };
    match compare {
        Compare::Exact => first_in_lists(&by_key(found, true), &by_key(expected, true)),
        Compare::Values => first_in_lists(&by_key(found, false), &by_key(expected, false)),
        Compare::AnyOrder => {
            let sorted = |records| {
                let mut keys = by_key(records, true);
                keys.values_mut().for_each(|values| values.sort_unstable());
                keys
            };
            first_in_lists(&sorted(found), &sorted(expected))
        }
        Compare::Latest => first_difference(&last_values(found), &last_values(expected)),
        Compare::ByLaw => None,
    }
}

/// Formats bytes as text if possible, otherwise as a number, a window key (`key@start`) or hex.
pub(super) fn text(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "null".to_owned() };
    let readable = |bytes| {
        std::str::from_utf8(bytes)
            .ok()
            .filter(|text| !text.contains(char::is_control))
    };
    let with_number = bytes.split_last_chunk::<8>();
    let with_number = with_number.and_then(|(front, number)| Some((readable(front)?, i64::from_be_bytes(*number))));
    match (readable(bytes), with_number) {
        (Some(text), _) => text.to_owned(),
        (None, Some(("", number))) => number.to_string(),
        (None, Some((key, start_ms))) => format!("{key}@{start_ms}"),
        (None, None) => bytes.iter().map(|byte| format!("{byte:02x}")).collect(),
    }
}
