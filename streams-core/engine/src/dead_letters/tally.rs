//! Checks whether the dead letters of a release before 0.2.0 can all be an application's own.
//!
//! They name neither their application nor their run. But each task commits how many records it has dropped, and a reset starts
//! that count again. If its partitions have more dead letters, some belong to records that the state has.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use super::passes::Passes;
use super::route::{ROUTE_HEADER, Ticket};
use super::sort::restored_ms_of;
use super::{CommittedInput, DropReason, ErrorStage, FailedRecord};
use crate::TopicPartition;
use crate::codec::MetadataKey;
use crate::codec::pack::Address;
use crate::metrics::drops::UNPARTITIONED;

/// A partition and the name of a reason.
type Bucket = (TopicPartition, &'static str);

/// The lost records of each partition and reason.
#[derive(Clone, Debug, Default)]
pub struct LossTally {
    lost: BTreeMap<Bucket, Lost>,
    /// The result for each bucket and pass, so that it is counted once.
    verdicts: RefCell<BTreeMap<(Bucket, i64), bool>>,
}

#[derive(Clone, Debug, Default)]
struct Lost {
    /// The offsets of those whose dead letters have no route, by the time of the restore before them.
    unrouted: BTreeMap<i64, BTreeSet<i64>>,
    /// The numbers of the other dead letters, by their pass.
    routed: BTreeMap<i64, BTreeSet<i64>>,
}

fn reason_of(letter: &FailedRecord) -> DropReason {
    let reason = letter.details().and_then(|details| details.reason);
    reason.unwrap_or(match letter.stage {
        Some(ErrorStage::Deserialization) => DropReason::Unreadable,
        Some(ErrorStage::Production) => DropReason::Unwritable,
        _ => DropReason::Failed,
    })
}

impl LossTally {
    /// Adds a dead letter.
    pub fn add(&mut self, letter: &FailedRecord) {
        let lost = self
            .lost
            .entry((letter.place.clone(), reason_of(letter).name()))
            .or_default();
        match Ticket::of(&letter.headers, ROUTE_HEADER) {
            None if letter.has_input_bytes() => {
                lost.unrouted
                    .entry(restored_ms_of(letter))
                    .or_default()
                    .insert(letter.offset);
            }
            Some(Ok(ticket)) => lost.routed.entry(ticket.pass).or_default().extend([ticket.number]),
            _ => {}
        }
    }

    /// Returns whether the task's committed count of drops is high enough for all dead letters like this one.
    pub(super) fn is_accounted_for(
        &self,
        letter: &FailedRecord,
        ticket: &Ticket,
        committed: &BTreeMap<TopicPartition, CommittedInput>,
    ) -> bool {
        let reason = reason_of(letter);
        let is_counted = |name: &str| name == reason.name() || (reason == DropReason::NullKey && name == UNPARTITIONED);
        let count = || {
            let task = committed.get(&letter.place).and_then(task_of);
            let (mut letters, mut drops) = (0, 0);
            for (at, input) in committed.iter().filter(|(_, input)| task_of(input) == task) {
                let counts = input.metadata.drop_counts().filter(|(name, ..)| is_counted(name));
                drops = counts.map(|(_, records, _)| records).sum::<u64>().max(drops);
                let Some(lost) = self.lost.get(&(at.clone(), reason.name())) else {
                    continue;
                };
                // The offsets can be older than some dead letters, as those of a savepoint are.
                let passes = Passes::open(&input.metadata, &ticket.application, input.offset, 0);
                let offsets = lost.unrouted.get(&restored_ms_of(letter)).into_iter().flatten();
                letters += offsets
                    .filter(|it| Address::of(**it).offset < passes.count_of(ticket.pass))
                    .count();
                let numbers = lost.routed.get(&passes.current()).into_iter().flatten();
                letters += numbers.filter(|it| **it < passes.count_of(passes.current())).count();
            }
            letters as u64 <= drops
        };
        let key = ((letter.place.clone(), reason.name()), ticket.pass);
        *self.verdicts.borrow_mut().entry(key).or_insert_with(count)
    }
}

/// Returns the task that reads an input, if it has dropped a record.
fn task_of(input: &CommittedInput) -> Option<&str> {
    let mut keys = input.metadata.entries.keys();
    keys.find_map(|key| MetadataKey::Dropped.suffix_of(key)?.split('/').next())
}
