//! Reads everything that the plan of a repair depends on.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use super::super::commit::{Commit, End, Unknown};
use super::super::logs::{LogCopy, Missing, Reach, fetch_one, walk};
use super::super::probe::{is_aborted, is_emptied, marker_end};
use super::super::survey::Survey;
use super::rewrite::Rows;
use super::{PAUSE_MS, RepairClient, RepairError};
use crate::TopicPartition;
use crate::codec::{Manifest, OutputRange};
use crate::fetch::FetchedRecord;
use crate::log_record::LogRecord;
use crate::membership::codec::fetch::BatchKind;
use crate::topology::is_repartition_name;

/// How long the repair waits for another producer's transaction that is older than a torn commit, in milliseconds.
const OLDER_WAIT_MS: i64 = 5_000;
/// The same for a newer one. A busy partition always has one, which may just have begun.
const NEWER_WAIT_MS: i64 = 90_000;

pub(super) struct Evidence<'s> {
    pub(super) survey: &'s Survey,
    pub(super) copy: &'s LogCopy,
    /// In the order of the copy.
    pub(super) torn: Vec<TornCommit<'s>>,
    /// The partitions with aborted records, except that of the copy.
    pub(super) tails: BTreeMap<TopicPartition, Tail>,
    /// The committed records of the copy, without the manifests.
    pub(super) copied: Vec<LogRecord>,
}

pub(super) struct TornCommit<'s> {
    pub(super) commit: &'s Commit,
    pub(super) parts: BTreeMap<TopicPartition, Result<Aborted, Unknown>>,
}

/// The records of one commit that readers of one partition have not got.
#[derive(Default)]
pub(super) struct Aborted {
    pub(super) records: Vec<LogRecord>,
    /// The number of others that are proven to be deleted, and that may have been aborted.
    pub(super) deleted: i64,
}

/// How the readers of a topic use its records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Changelog,
    Repartition,
    /// An output that the application's own tasks read.
    Input,
    Output,
}

/// What was committed in a partition after its first aborted record.
pub(super) struct Tail {
    pub(super) role: Role,
    /// Whether a key's last record replaces its others. Internal topics have rules of their own.
    pub(super) is_compacted: Result<bool, Missing>,
    /// Whether a record like an aborted one was written without a transaction, as by a run under at-least-once.
    pub(super) has_plain_twin: bool,
    /// The records that concern the same keys or rows as aborted ones.
    pub(super) related: Vec<LogRecord>,
    /// The offset of the last record of any key.
    pub(super) last: Option<i64>,
}

impl<'s> Evidence<'s> {
    pub(super) fn read(
        application_id: &str,
        copy: &'s LogCopy,
        survey: &'s Survey,
        client: &mut dyn RepairClient,
    ) -> Result<Self, RepairError> {
        let mut torn = Vec::new();
        for commit in survey.torn() {
            let mut parts = BTreeMap::new();
            for output in &commit.manifest.outputs {
                parts.insert(output.at.clone(), read_part(commit, output, client)?);
            }
            torn.push(TornCommit { commit, parts });
        }
        let mut aborted = BTreeMap::<_, Vec<_>>::new();
        for (at, part) in torn.iter().flat_map(|torn| &torn.parts) {
            for record in part.iter().flat_map(|part| &part.records) {
                aborted.entry(at).or_default().push(record);
            }
        }
        aborted.remove(&copy.at);
        let mut tails = BTreeMap::new();
        for (at, records) in aborted {
            let role = role_of(application_id, at, survey);
            tails.insert(at.clone(), read_tail(at, role, &records, client)?);
        }
        let mut copied = Vec::new();
        read_committed(&copy.at, 0, client, &mut |record| {
            if matches!(Manifest::of_record(record), Ok(None)) {
                copied.push(owned(record));
            }
        })?;
        Ok(Evidence {
            survey,
            copy,
            torn,
            tails,
            copied,
        })
    }
}

fn owned(record: &FetchedRecord<'_>) -> LogRecord {
    LogRecord {
        offset: record.offset,
        timestamp_ms: record.timestamp_ms,
        key: record.key.map(<[u8]>::to_vec),
        value: record.value.map(<[u8]>::to_vec),
        headers: record.headers.clone().collect(),
    }
}

fn role_of(application_id: &str, at: &TopicPartition, survey: &Survey) -> Role {
    if is_repartition_name(application_id, &at.topic) {
        Role::Repartition
    } else if survey.offsets.known.keys().any(|input| input.topic == at.topic) {
        Role::Input
    } else if at.topic.starts_with(&format!("{application_id}-")) && at.topic.ends_with("-changelog") {
        Role::Changelog
    } else {
        Role::Output
    }
}

fn read_part(
    commit: &Commit,
    output: &OutputRange,
    client: &mut dyn RepairClient,
) -> Result<Result<Aborted, Unknown>, RepairError> {
    let all_deleted = Aborted {
        records: Vec::new(),
        deleted: output.records,
    };
    match commit.end_in(&output.at) {
        Some(End::Unknown(reason @ Unknown::OtherLog)) => Ok(Err(reason)),
        _ if commit.producer.is_none() => Ok(Err(Unknown::NoProducer)),
        _ => match read_aborted(commit, output, client) {
            Err(RepairError::Unread(Missing::Deleted)) => Ok(Ok(all_deleted)),
            Err(RepairError::Unread(Missing::Refused(_))) => Ok(Err(Unknown::Unreadable)),
            aborted => aborted.map(Ok),
        },
    }
}

/// Reads a commit's aborted records in one partition. A marker in the middle of a transaction aborts only some.
fn read_aborted(commit: &Commit, output: &OutputRange, client: &mut dyn RepairClient) -> Result<Aborted, RepairError> {
    let stable_end = await_stable(&output.at, output.last + 1, OLDER_WAIT_MS, client)?;
    let logs = client.logs();
    let (mut ranges, mut committed, mut is_last_committed) = (Vec::<RangeInclusive<i64>>::new(), 0, false);
    // If compaction has removed all the records, the marker directly after them may still show their outcome.
    let with_marker = output.first..stable_end.min(output.last + 2);
    walk(logs, &output.at, with_marker, Reach::Stable, |slice, batch| {
        let Some(producer) = commit.producer.filter(|producer| producer.id == batch.producer_id) else {
            return;
        };
        if batch.first_offset > output.last {
            is_last_committed |= marker_end(slice, batch) == Some(End::Committed);
        } else if producer.has_written(batch) && is_aborted(slice, producer.id, batch.last_offset) {
            ranges.push(batch.first_offset..=batch.last_offset);
        } else if producer.has_written(batch) && !is_emptied(batch) {
            committed += batch.last_offset - batch.first_offset + 1;
            is_last_committed |= batch.last_offset == output.last;
        }
    })?;
    let mut records = Vec::new();
    if let Some((first, last)) = ranges.first().zip(ranges.last()) {
        logs.read(&output.at, *first.start()..last.end() + 1, Reach::All, &mut |record| {
            if is_within(&ranges, record.offset) {
                records.push(owned(record));
            }
        })?;
    }
    // No marker fits between consecutive offsets, so such records share one outcome.
    if output.run_end == output.last && (is_last_committed || committed > 0) {
        return Ok(Aborted::default());
    }
    let deleted = output.records - committed - i64::try_from(records.len()).unwrap_or(0);
    Ok(Aborted { records, deleted })
}

fn read_tail(
    at: &TopicPartition,
    role: Role,
    aborted: &[&LogRecord],
    client: &mut dyn RepairClient,
) -> Result<Tail, RepairError> {
    let mut rows = Rows::default();
    for record in aborted {
        rows.add(record);
    }
    let (mut related, mut last) = (Vec::new(), None);
    let first = aborted.iter().map(|record| record.offset).min().unwrap_or(0);
    let (end, mut plain, mut has_plain_twin) = (client.logs().end_of(at)?, Vec::new(), false);
    walk(client.logs(), at, first..end, Reach::All, |_, batch| {
        if batch.kind == BatchKind::Plain {
            plain.push(batch.first_offset..=batch.last_offset);
        }
    })?;
    let keyless = BTreeSet::from_iter(
        aborted
            .iter()
            .filter(|record| record.key.is_none())
            .map(|record| &record.value),
    );
    read_committed(at, first, client, &mut |record| {
        let record = owned(record);
        has_plain_twin |=
            is_within(&plain, record.offset) && (rows.overlap(&record) || keyless.contains(&record.value));
        last = Some(record.offset);
        if rows.overlap(&record) {
            // A pack that is written again also replaces its other rows.
            rows.add(&record);
            related.push(record);
        }
    })?;
    let is_compacted = match role {
        Role::Changelog | Role::Repartition => Ok(false),
        Role::Input | Role::Output => client.is_compacted(&at.topic),
    };
    Ok(Tail {
        role,
        is_compacted,
        has_plain_twin,
        related,
        last,
    })
}

/// Returns whether an offset is in one of these ascending ranges.
fn is_within(ranges: &[RangeInclusive<i64>], offset: i64) -> bool {
    let next = ranges.partition_point(|range| *range.end() < offset);
    ranges.get(next).is_some_and(|range| range.contains(&offset))
}

/// Reads the committed records of a partition from an offset to its end.
fn read_committed(
    at: &TopicPartition,
    from: i64,
    client: &mut dyn RepairClient,
    visit: &mut dyn FnMut(&FetchedRecord<'_>),
) -> Result<(), RepairError> {
    let end = client.logs().end_of(at)?;
    await_stable(at, end, NEWER_WAIT_MS, client)?;
    Ok(client.logs().read(at, from..end, Reach::Stable, visit)?)
}

/// Waits until no transaction is open below `end`, and returns the last stable offset.
fn await_stable(
    at: &TopicPartition,
    end: i64,
    wait_ms: i64,
    client: &mut dyn RepairClient,
) -> Result<i64, RepairError> {
    let logs = client.logs();
    let deadline_ms = logs.now_ms() + wait_ms;
    let offset = loop {
        let high_watermark = logs.end_of(at)?;
        let stable_end = fetch_one(logs, at, high_watermark, Reach::Stable)?
            .log
            .last_stable_offset;
        if stable_end >= end.min(high_watermark) {
            return Ok(stable_end);
        }
        if logs.now_ms() >= deadline_ms {
            break stable_end;
        }
        logs.pause(PAUSE_MS);
    };
    let producers = logs
        .producers(std::slice::from_ref(at))
        .into_values()
        .flatten()
        .flatten();
    let open = producers.filter(|producer| producer.txn_start_offset >= 0);
    let owner = match open.min_by_key(|producer| producer.txn_start_offset) {
        Some(oldest) => match client.transactional_id_of(oldest.producer_id) {
            Some(id) => crate::text::Printable(&id).to_string(),
            None => format!("producer {}", oldest.producer_id),
        },
        None => "another producer".to_owned(),
    };
    Err(RepairError::Blocked {
        owner,
        at: at.clone(),
        offset,
    })
}
