//! Checks how far the live outputs can be relied on: the application's progress, its lost records, and retention.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use streams_core::dead_letters::{FailedRecord, RedriveNotes, dropped_records_topic};
use streams_core::kafka::inspect::{InspectError, Inspector, PartitionPart, ReadFrom, ReadPart, ReadRecord};
use streams_dsl::{BoxError, TopicPartition};

use super::doubts::{Losses, deleted_until_ms};
use super::outputs::{Output, Reader, offsets_of};
use crate::commands::temporary::poll;

/// How long the live application gets for each step of its topology, in addition to two commit intervals.
const CATCH_UP_MS: i64 = 20_000;
/// A lag of up to this many offsets is read, because it can consist of transaction markers and aborted records.
const SMALL_LAG: i64 = 1_000;

type Ends = BTreeMap<TopicPartition, i64>;

/// Waits until all live results of the input before `ends` are readable. Returns `false` if they are not in time.
pub(super) fn catches_up(reader: &Reader<'_>, ends: &Ends) -> Result<bool, BoxError> {
    let inspector = reader.inspector;
    if !wait_until(reader, || has_processed(inspector, ends))? {
        return Ok(false);
    }
    // The records can still be in a repartition topic. Each round follows them through one more.
    let prefix = format!("{}-", reader.config.application_id);
    for round in 0.. {
        let mut internal = Ends::new();
        for it in inspector.lag()?.partitions {
            let partition = TopicPartition::new(&*it.topic, it.partition);
            if it.topic.starts_with(&prefix) && !ends.contains_key(&partition) {
                internal.insert(partition, it.ends.high_watermark);
            }
        }
        if round >= BTreeSet::from_iter(internal.keys().map(|it| &it.topic)).len() {
            break;
        }
        if !wait_until(reader, || has_processed(inspector, &internal))? {
            return Ok(false);
        }
    }
    // An open transaction hides the committed results after it.
    for topic in reader.temporary.outputs.keys() {
        let written = first_records(inspector, topic, 0)?;
        let is_readable = || {
            let mut both = first_records(inspector, topic, 0)?.into_iter().zip(&written);
            Ok(both.all(|(now, then)| now.ends.last_stable_offset >= then.ends.high_watermark))
        };
        if !wait_until(reader, is_readable)? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn wait_until(reader: &Reader<'_>, is_done: impl Fn() -> Result<bool, BoxError>) -> Result<bool, BoxError> {
    let commits_ms = reader.config.effective_commit_interval_ms().saturating_mul(2);
    let limit = Duration::from_millis(CATCH_UP_MS.saturating_add(commits_ms).unsigned_abs());
    poll(limit, || reader.temporary.check_signals().and_then(|()| is_done()))
}

fn has_processed(inspector: &Inspector, ends: &Ends) -> Result<bool, BoxError> {
    let mut committed = Ends::new();
    for it in inspector.lag()?.partitions {
        let next = it.committed.unwrap_or(0).max(it.ends.start);
        committed.insert(TopicPartition::new(&*it.topic, it.partition), next);
    }
    for (at, end) in ends {
        let next = committed.get(at).copied().unwrap_or(0);
        if next >= *end {
            continue;
        }
        if end - next > SMALL_LAG {
            return Ok(false);
        }
        let (mut is_hidden, mut has_records) = (false, false);
        let left = |partition, stable: std::ops::Range<i64>| {
            if partition != at.partition {
                return 0..0;
            }
            is_hidden = stable.end < *end;
            next..*end
        };
        inspector.scan(&at.topic, left, |_, _| has_records = true)?;
        if is_hidden || has_records {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns the offsets and the first `limit` records of each partition. A missing topic has no partitions.
fn first_records(inspector: &Inspector, topic: &str, limit: usize) -> Result<Vec<PartitionPart>, BoxError> {
    let read = inspector.read(&ReadPart {
        topic: topic.to_owned(),
        partitions: Vec::new(),
        from: ReadFrom::Beginning,
        limit,
        uncommitted: false,
    });
    match read {
        Err(InspectError::NoTopic(_)) => Ok(Vec::new()),
        read => Ok(read?),
    }
}

/// Returns the time up to which the results of a live output may have been removed. Compaction removes none if
/// `has_key_per_result`.
pub(super) fn removed_ms(reader: &Reader<'_>, topic: &str, has_key_per_result: bool) -> Result<Option<i64>, BoxError> {
    let setting = |name| reader.temporary.setting(topic, name);
    let Some(policy) = setting("cleanup.policy") else {
        return Ok(Some(i64::MAX));
    };
    if policy.contains("compact") && !has_key_per_result {
        return Ok(Some(i64::MAX));
    }
    if policy == "compact" {
        return Ok(None);
    }
    let mut oldest = Vec::new();
    for part in first_records(reader.inspector, topic, 1)? {
        if part.ends.start > 0 {
            oldest.push(part.records.first().map(|record| record.timestamp_ms));
        }
    }
    let limit = |name| setting(name)?.parse::<i64>().ok().filter(|limit| *limit >= 0);
    let retention_ms = limit("retention.ms").filter(|_| limit("retention.bytes").is_none());
    let expired_ms = retention_ms.map(|retention_ms| jiff::Timestamp::now().as_millisecond() - retention_ms);
    Ok(deleted_until_ms(&oldest, expired_ms))
}

/// Returns the earliest event time of a record that was late, dropped or failed in the run, unless the live results lack it too.
pub(super) fn dropped_ms(reader: &Reader<'_>, outputs: &[Output]) -> Result<Option<i64>, BoxError> {
    let live = reader.config.effective_dead_letter_topic();
    let own = reader.temporary.outputs.get(&live).cloned();
    let own = own.unwrap_or_else(|| dropped_records_topic(&reader.temporary.id));
    let late = outputs.iter().filter(|output| output.results.are_dropped);
    let late = Vec::from_iter(
        late.filter_map(|output| reader.temporary.outputs.get_key_value(&output.topic))
            .map(|(live, own)| (&**live, &**own)),
    );
    earliest_loss_ms(&live, &own, &late, |topic, visit| {
        reader.temporary.check_signals()?;
        if !offsets_of(reader.inspector, topic)?.is_empty() {
            reader.inspector.scan(topic, |_, all| all, |_, record| visit(record))?;
        }
        Ok(())
    })
}

/// Compares two dead-letter topics. `late` has the live and the own output of each `late` stream, and `scan` visits the records of a topic.
fn earliest_loss_ms(
    live: &str,
    own: &str,
    late: &[(&str, &str)],
    scan: impl Fn(&str, &mut dyn FnMut(ReadRecord)) -> Result<(), BoxError>,
) -> Result<Option<i64>, BoxError> {
    let each_loss = |topic: &str, visit: &mut dyn FnMut(FailedRecord)| {
        // A redriven record was counted after all. Its note follows it, in any partition.
        let mut redriven = RedriveNotes::default();
        scan(topic, &mut |record| {
            redriven.read(&record.to_headers());
        })?;
        scan(topic, &mut |record| {
            let headers = record.to_headers();
            let letter = FailedRecord::of(record.key, None, record.timestamp_ms, &headers);
            if let Some(letter) = letter.filter(|letter| !redriven.covers(letter)) {
                visit(letter);
            }
        })
    };
    let mut losses = Losses::default();
    each_loss(own, &mut |letter| {
        losses.add_recomputed(letter.timestamp_ms, letter.key)
    })?;
    if losses.earliest_ms().is_some() {
        each_loss(live, &mut |letter| losses.remove_live(letter.timestamp_ms, letter.key))?;
        for (live, own) in late {
            // The stream has a record for each missed window, so its timestamps alone could stand for another key's.
            scan(own, &mut |record| {
                losses.add_recomputed(record.timestamp_ms, record.key)
            })?;
            scan(live, &mut |record| {
                losses.remove_live(record.timestamp_ms, record.key);
                losses.remove_live(record.timestamp_ms, None);
            })?;
        }
    }
    Ok(losses.earliest_ms())
}

#[cfg(test)]
mod tests {
    use streams_core::dead_letters::{DEAD_LETTER_HEADERS, REDRIVEN_HEADER, ROUTE_HEADER, SCOPE_HEADER};
    use streams_core::kafka::inspect::RecordState;

    use super::*;

    fn record(key: Option<&str>, timestamp_ms: i64, headers: &[(&str, &str)]) -> ReadRecord {
        let header = |(name, value): &(&str, &str)| ((*name).to_owned(), Some(value.as_bytes().to_vec()));
        ReadRecord {
            offset: 0,
            timestamp_ms,
            key: key.map(Vec::from),
            value: None,
            headers: headers.iter().map(header).collect(),
            state: RecordState::Committed,
            producer_id: None,
        }
    }

    fn letter(topic: &str, offset: &str, time_ms: i64) -> ReadRecord {
        let values = ["ProcessingException", "failed", "", topic, "0", offset];
        let headers = Vec::from_iter(DEAD_LETTER_HEADERS.into_iter().zip(values));
        record(Some("ann"), time_ms, &headers)
    }

    fn note(sent: &str) -> ReadRecord {
        record(None, 99, &[(REDRIVEN_HEADER, sent)])
    }

    fn earliest(live: &[ReadRecord], own: &[ReadRecord]) -> Option<i64> {
        let found = earliest_loss_ms("live", "own", &[], |topic, visit| {
            let records = if topic == "live" { live } else { own };
            records.iter().cloned().for_each(visit);
            Ok(())
        });
        found.unwrap()
    }

    #[test]
    fn the_missed_windows_of_one_key_hide_no_late_record_of_another() {
        let earliest = |live: &[&str], own: &[&str]| {
            let found = earliest_loss_ms("live", "own", &[("late", "own-late")], |topic, visit| {
                for key in if topic.starts_with("own") { own } else { live } {
                    match topic {
                        "own" => visit(ReadRecord {
                            key: None,
                            ..letter("in", "7", 15)
                        }),
                        "live" => {}
                        _ => (0..2).for_each(|_| visit(record(Some(key), 15, &[]))),
                    }
                }
                Ok(())
            });
            found.unwrap()
        };
        assert_eq!(earliest(&["ann"], &["ann"]), None);
        assert_eq!(earliest(&["ann"], &["ann", "bob"]), Some(15));
        assert_eq!(earliest(&["ann"], &["bob"]), Some(15));
    }

    #[test]
    fn a_note_covers_only_its_own_loss_of_a_record() {
        let loss = |index: u32| {
            let route =
                format!(r#"{{"application":"a","pass":1,"number":{index},"offset":7,"index":{index},"route":{{}}}}"#);
            let mut letter = letter("in", "7", 15);
            letter.headers.push((ROUTE_HEADER.to_owned(), Some(route.into())));
            letter
        };
        let sent = |scope| record(None, 99, &[(REDRIVEN_HEADER, "in-0@7"), (SCOPE_HEADER, scope)]);
        assert_eq!(earliest(&[], &[loss(0), loss(1), sent("1/0/a")]), Some(15));
        assert_eq!(earliest(&[], &[loss(0), loss(1), sent("1/0/a"), sent("1/1/a")]), None);
        assert_eq!(earliest(&[loss(0), loss(1), sent("1/0/a")], &[loss(1)]), None);
    }

    #[test]
    fn a_loss_of_the_run_counts_unless_the_live_results_lack_the_record_too() {
        let (live, own) = (|| letter("live-by", "4", 15), || letter("own-by", "7", 15));
        assert_eq!(earliest(&[], &[own()]), Some(15));
        assert_eq!(earliest(&[live()], &[own()]), None);
        assert_eq!(earliest(&[live()], &[own(), letter("own-by", "8", 15)]), Some(15));
        assert_eq!(earliest(&[live()], &[own(), letter("own-by", "8", 17)]), Some(17));
        assert_eq!(earliest(&[live(), note("live-by-0@4")], &[own()]), Some(15));
        assert_eq!(earliest(&[], &[own(), note("own-by-0@7")]), None);
    }
}
