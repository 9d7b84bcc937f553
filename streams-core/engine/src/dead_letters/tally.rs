//! Checks whether the dead letters of a release before 0.2.0 can all be an application's own.
//!
//! They name neither their application nor their run. But each task commits how many records it has dropped, and a reset starts
//! that count again. If a partition has more dead letters, some belong to records that the state has.

use std::collections::{BTreeMap, BTreeSet};

use super::passes::Passes;
use super::route::{ROUTE_HEADER, Ticket};
use super::sort::restored_ms_of;
use super::{DropReason, ErrorStage, FailedRecord};
use crate::TopicPartition;
use crate::codec::CommitMetadata;
use crate::codec::pack::Address;
use crate::metrics::drops::UNPARTITIONED;

/// The lost records of each partition and reason.
#[derive(Clone, Debug, Default)]
pub struct LossTally(BTreeMap<(TopicPartition, &'static str), Lost>);

#[derive(Clone, Debug, Default)]
struct Lost {
    /// The offsets of those whose dead letters have no route, by the time of the restore before them.
    unrouted: BTreeMap<i64, BTreeSet<i64>>,
    /// The number of the other dead letters, by their pass.
    routed: BTreeMap<i64, u64>,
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
            .0
            .entry((letter.place.clone(), reason_of(letter).name()))
            .or_default();
        match Ticket::of(&letter.headers, ROUTE_HEADER) {
            None if letter.has_input_bytes() => {
                lost.unrouted
                    .entry(restored_ms_of(letter))
                    .or_default()
                    .insert(letter.offset);
            }
            Some(Ok(ticket)) => *lost.routed.entry(ticket.pass).or_default() += 1,
            _ => {}
        }
    }

    /// Returns whether the committed count of drops is high enough for all dead letters like this one.
    pub(super) fn is_accounted_for(
        &self,
        letter: &FailedRecord,
        pass: i64,
        metadata: &CommitMetadata,
        passes: &Passes,
    ) -> bool {
        let reason = reason_of(letter);
        let Some(lost) = self.0.get(&(letter.place.clone(), reason.name())) else {
            return true;
        };
        let is_counted = |name: &str| name == reason.name() || (reason == DropReason::NullKey && name == UNPARTITIONED);
        let counts = metadata.drop_counts().filter(|(name, ..)| is_counted(name));
        let since_upgrade = lost.routed.get(&passes.current()).copied().unwrap_or(0);
        let offsets = lost.unrouted.get(&restored_ms_of(letter)).into_iter().flatten();
        // A savepoint has not counted the later ones.
        let before_upgrade = offsets
            .filter(|offset| Address::of(**offset).offset < passes.count_of(pass))
            .count();
        before_upgrade as u64 + since_upgrade <= counts.map(|(_, records, _)| records).sum()
    }
}
