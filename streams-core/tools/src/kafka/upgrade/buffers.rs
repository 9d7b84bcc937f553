//! Reads the stores that a new version removes, and moves the records that still owe a result to the dropped records.

use std::collections::BTreeMap;

use super::{Clients, Copier, UpgradeError};
use crate::dead_letters::{DropReason, FailedRecord};
use crate::kafka::clock::Clock;
use crate::topology::{OwedRecords, OwingStore, TopologyLock};
use crate::upgrade::GroupOffset;
use crate::{Headers, TopicPartition};

/// Follows the changelogs of removed stores. A second look reads only what was written since the first.
pub(super) struct RemovedBuffers<'a> {
    clients: &'a Clients,
    owed: OwedRecords,
    next_offsets: BTreeMap<TopicPartition, i64>,
}

impl<'a> RemovedBuffers<'a> {
    /// Returns `None` if `new` removes no store that can owe results.
    pub(super) fn of(clients: &'a Clients, new: &TopologyLock, old: &TopologyLock) -> Option<Self> {
        let owed = OwedRecords::of(new, old, &clients.config.application_id);
        (!owed.changelogs().is_empty()).then(|| RemovedBuffers {
            clients,
            owed,
            next_offsets: BTreeMap::new(),
        })
    }

    /// Returns the stores that owe results now. `offsets` are the group's, from before this call.
    pub(super) fn owing(&mut self, offsets: &[GroupOffset]) -> Result<Vec<OwingStore>, UpgradeError> {
        for offset in offsets {
            self.owed.add_offset(offset.partition, &offset.metadata);
        }
        let changelogs = self.owed.changelogs();
        let mut starts = self
            .clients
            .behind(&Vec::from_iter(changelogs.iter().map(|topic| &**topic)), &[])?;
        for (at, start) in &mut starts {
            *start = self.next_offsets.get(at).copied().unwrap_or(0).max(*start);
        }
        self.clients.read(&starts, |at, row| {
            self.owed
                .add_row(at, row.offset, row.timestamp_ms, row.key.unwrap_or_default(), row.value);
            self.next_offsets.insert(at.clone(), row.offset + 1);
            Ok(())
        })?;
        Ok(self.owed.owing())
    }
}

impl Clients {
    /// Removes the records that an earlier, perhaps interrupted, upgrade has already written to the dropped records.
    pub(super) fn without_dropped(&self, mut owing: Vec<OwingStore>) -> Result<Vec<OwingStore>, UpgradeError> {
        if owing.is_empty() {
            return Ok(owing);
        }
        let mut written: BTreeMap<(TopicPartition, i64), usize> = BTreeMap::new();
        let starts = self.behind(&[&self.config.effective_dead_letter_topic()], &[])?;
        self.read(&starts, |_, record| {
            let mut headers = Headers::default();
            for (name, value) in record.headers {
                headers.add(name, value);
            }
            if let Some(letter) = FailedRecord::of(None, None, record.timestamp_ms, &headers)
                && letter
                    .details()
                    .is_some_and(|details| details.reason == Some(DropReason::Removed))
            {
                *written.entry((letter.place, letter.offset)).or_default() += 1;
            }
            Ok(())
        })?;
        for store in &mut owing {
            store
                .records
                .retain(|record| match written.get_mut(&(record.place.clone(), record.offset)) {
                    Some(count @ 1..) => {
                        *count -= 1;
                        false
                    }
                    _ => true,
                });
        }
        owing.retain(|store| !store.records.is_empty());
        Ok(owing)
    }

    /// Writes a store's records to the dropped records, and returns their number.
    pub(super) fn drop_records(&self, owing: &OwingStore) -> Result<u64, UpgradeError> {
        let (topic, now_ms) = (self.config.effective_dead_letter_topic(), Clock::new().now_ms());
        let mut copier = Copier::new(self, &owing.changelog, &topic)?;
        for record in &owing.records {
            let letter = record.dropped(&owing.store, &topic, now_ms);
            let headers = letter
                .headers
                .iter()
                .map(|header| (&*header.key, header.value.as_deref()));
            copier.push(
                0,
                letter.timestamp_ms,
                letter.key.as_deref(),
                letter.value.as_deref(),
                headers,
            )?;
        }
        copier.finish()
    }
}
