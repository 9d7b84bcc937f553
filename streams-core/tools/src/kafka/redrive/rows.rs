//! Keeps a copy from replacing a later record with its key: in a table, or in a compacted topic.
//!
//! A task cannot always tell. A table may have no store or have deleted the key, and compaction and restores ignore routes.

use std::collections::{BTreeMap, BTreeSet};

use crate::TopicPartition;
use crate::dead_letters::{FailedRecord, LaterRecord, RedriveObstacle, RedrivenCopy, is_copy};
use crate::fetch::FetchedRecord;
use crate::kafka::admin::OffsetSpec;
use crate::kafka::upgrade::{Clients, UpgradeError};

/// The last records of the keys that a redrive would send.
#[derive(Default)]
pub(super) struct LastRows {
    compacted: BTreeSet<String>,
    partitions: BTreeMap<TopicPartition, Rows>,
}

#[derive(Default)]
struct Rows {
    /// The offsets of the lost records.
    lost: BTreeSet<i64>,
    by_key: BTreeMap<Vec<u8>, LastRow>,
}

/// The last record of a key.
struct LastRow {
    offset: i64,
    value: Option<Vec<u8>>,
    /// The offset of the key's last tombstone.
    deleted_at: Option<i64>,
}

impl LastRows {
    /// Finds out which of the topics are compacted.
    pub(super) fn of(clients: &Clients, topics: &BTreeSet<String>) -> Result<Self, UpgradeError> {
        let (mut rows, topics) = (LastRows::default(), Vec::from_iter(topics.iter().map(String::as_str)));
        for (topic, settings) in clients.admin.describe_configs_of(&topics, clients.timeout_ms)? {
            let settings = settings.inspect_err(|error| {
                tracing::warn!(topic, %error, "cannot check whether the topic is compacted; if so, a redriven record replaces a later one with its key");
            });
            let policy = settings.ok().and_then(|mut it| it.remove("cleanup.policy")?.value);
            if policy.is_some_and(|it| it.contains("compact")) {
                rows.compacted.insert(topic);
            }
        }
        Ok(rows)
    }

    /// Returns why a copy must not be sent if its key has a later record.
    fn obstacle_for(&self, letter: &FailedRecord, copy: &RedrivenCopy) -> Option<RedriveObstacle> {
        if copy.is_row {
            return Some(RedriveObstacle::Outdated);
        }
        self.compacted
            .contains(&*letter.place.topic)
            .then_some(RedriveObstacle::NewerRow)
    }

    /// Adds a copy that would be sent.
    pub(super) fn add(&mut self, letter: &FailedRecord, copy: RedrivenCopy) {
        let can_replace = copy.fills_table || self.obstacle_for(letter, &copy).is_some();
        if let Some(key) = copy.key.filter(|_| can_replace) {
            let rows = self.partitions.entry(letter.place.clone()).or_default();
            rows.lost.insert(letter.offset);
            let row = LastRow {
                offset: letter.offset,
                value: copy.value,
                deleted_at: None,
            };
            rows.by_key.insert(key, row);
        }
    }

    /// Reads the last values of the added keys.
    pub(super) fn read(&mut self, clients: &Clients) -> Result<(), UpgradeError> {
        if self.partitions.is_empty() {
            return Ok(());
        }
        let partitions = Vec::from_iter(self.partitions.keys().cloned());
        let (mut starts, ends) = (
            clients.offsets(&partitions, OffsetSpec::Earliest)?,
            BTreeMap::from_iter(clients.offsets(&partitions, OffsetSpec::Latest)?),
        );
        for (at, start) in &mut starts {
            // An offset from before a move can be beyond the end.
            let first = self.partitions.get(at).and_then(|rows| rows.lost.first().copied());
            *start = first
                .filter(|first| Some(first) < ends.get(at))
                .unwrap_or(0)
                .max(*start);
        }
        clients.read(&starts, |at, record| {
            self.note(at, &record);
            Ok(())
        })
    }

    /// Takes the next record of a partition.
    fn note(&mut self, at: &TopicPartition, record: &FetchedRecord<'_>) {
        let Some(rows) = self.partitions.get_mut(at) else {
            return;
        };
        let Some(row) = record.key.and_then(|key| rows.by_key.get_mut(key)) else {
            return;
        };
        // An earlier redrive's copy is as old as its original, unless compaction can have removed that.
        if is_copy(record.headers.clone())
            && !rows.lost.contains(&record.offset)
            && !self.compacted.contains(&*at.topic)
        {
            return;
        }
        (row.offset, row.value) = (record.offset, record.value.map(<[u8]>::to_vec));
        if record.value.is_none() {
            row.deleted_at = Some(record.offset);
        }
    }

    /// Returns the copy to send. If its key now has another value, it is marked or held back.
    pub(super) fn check(&self, letter: &FailedRecord, mut copy: RedrivenCopy) -> Result<RedrivenCopy, RedriveObstacle> {
        let rows = self.partitions.get(&letter.place);
        let last = rows.and_then(|rows| rows.by_key.get(copy.key.as_ref()?));
        // A handler can have changed the value of the lost record itself.
        let Some(last) = last.filter(|last| last.offset != letter.offset && last.value != copy.value) else {
            return Ok(copy);
        };
        if let Some(obstacle) = self.obstacle_for(letter, &copy) {
            return Err(obstacle);
        }
        if copy.fills_table {
            copy.mark_outdated(match last.deleted_at > Some(letter.offset) {
                true => LaterRecord::Tombstone,
                false => LaterRecord::Value,
            });
        }
        Ok(copy)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Headers;
    use crate::dead_letters::COPY_HEADER;
    use crate::dead_letters::DEAD_LETTER_HEADERS;
    use crate::fetch::PartitionBatch;

    const TICKET: &str = r#"{"application":"app","pass":1,"number":0,"offset":5,"route":{}}"#;

    /// Checks the copy of offset 5, whose value `gol` a handler has repaired, and returns its mark. `later` has the key's next
    /// values, of which `copy` is from an earlier redrive.
    fn check(is_row: bool, later: &[Option<&str>]) -> Result<serde_json::Value, RedriveObstacle> {
        let values = ["Error", "unreadable", "", "plans", "0", "5"].map(|text| Some(text.as_bytes()));
        let headers = Headers::from_iter(DEAD_LETTER_HEADERS.into_iter().zip(values));
        let letter = FailedRecord::of(Some(b"acme".to_vec()), Some(b"gold".to_vec()), 0, &headers).unwrap();
        let header = (COPY_HEADER, Some(TICKET.as_bytes()));
        let copy = RedrivenCopy {
            key: letter.key.clone(),
            value: letter.value.clone(),
            headers: Headers::from_iter([header]),
            scope: String::new(),
            is_row,
            fills_table: true,
        };
        let mut rows = LastRows::default();
        rows.add(&letter, copy.clone());
        for (offset, value) in (5..).zip([Some("gol")].iter().chain(later)) {
            let mut batch = PartitionBatch::new(crate::fetch::PartitionId(0), 0);
            let (key, headers) = (Some(&b"acme"[..]), (*value == Some("copy")).then_some(header));
            assert!(batch.push(offset, 0, -1, key, value.map(str::as_bytes), headers));
            rows.note(&letter.place, &batch.get(0).unwrap());
        }
        let sent = rows.check(&letter, copy)?;
        assert_eq!(sent.value, letter.value);
        let ticket = sent.headers.last(COPY_HEADER).unwrap().value.as_deref().unwrap();
        Ok(serde_json::from_slice::<serde_json::Value>(ticket).unwrap()["later"].clone())
    }

    #[test]
    fn a_last_row_whose_value_a_handler_has_repaired_is_sent() {
        for is_row in [true, false] {
            assert_eq!(check(is_row, &[]), Ok(serde_json::Value::Null));
        }
        assert_eq!(check(true, &[Some("silver")]), Err(RedriveObstacle::Outdated));
    }

    /// This is the fixture of the mark.
    #[test]
    fn a_copy_that_other_branches_need_names_the_later_record() {
        assert_eq!(check(false, &[Some("silver")]), Ok("value".into()));
        assert_eq!(check(false, &[None]), Ok("tombstone".into()));
        assert_eq!(check(false, &[None, Some("silver")]), Ok("tombstone".into()));
    }

    #[test]
    fn an_earlier_redrives_copy_is_no_later_record() {
        assert_eq!(check(false, &[Some("copy")]), Ok(serde_json::Value::Null));
        assert_eq!(check(true, &[None, Some("copy")]), Err(RedriveObstacle::Outdated));
    }
}
