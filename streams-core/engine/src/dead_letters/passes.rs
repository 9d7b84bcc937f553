//! The passes over an input partition from which an application's state stems.
//!
//! A first start, a reset and a restore each start a pass. A dead letter names its pass and has a number in it, and every commit
//! has the count. So the offset metadata, including that of a savepoint, tells which losses its state has. The copy of any other
//! record is skipped, because its original was processed again.
//!
//! The dead letters of a release before 0.2.0 have no numbers. Their offsets serve as those, and their passes have negative ids.

use std::collections::BTreeMap;

use super::route::Ticket;
use crate::codec::{CommitMetadata, MetadataKey, RestoreMarks};
use crate::murmur3::hash128;

// The suffixes of `MetadataKey::Pass`, besides the ids.
const CURRENT: &str = "now";
const RESTORE: &str = "restore";
const FIRST_OFFSET: &str = "from";
/// The task remembers losses, for which it would accept the copy from another pass.
const PENDING: &str = "pending";

#[derive(Clone, Debug)]
pub(crate) struct Passes {
    current: i64,
    /// The number of dead letters of each pass that has any.
    losses: BTreeMap<i64, i64>,
    /// The time of the restore that started the current pass, or 0.
    restored_ms: i64,
    /// No pass has read the records below this offset.
    first_offset: i64,
}

/// Returns the id of the pass that an application starts at this time. It has 48 bits, which JSON keeps exact.
pub(crate) fn pass_id(application_id: &str, time_ms: i64) -> i64 {
    let hash = hash128(format!("{application_id}/{time_ms}").as_bytes());
    i64::try_from(u128::from_be_bytes(hash) >> 80).unwrap_or(0)
}

/// Returns the id of the pass in which a release before 0.2.0 wrote dead letters, after the restore at this time or 0.
pub(super) fn released_pass(application_id: &str, restored_ms: i64) -> i64 {
    -pass_id(application_id, restored_ms)
}

/// Returns the pass of a commit that [predates passes](predates_passes), and its count.
fn released_losses(metadata: &CommitMetadata, application_id: &str, offset: i64) -> (i64, i64) {
    let restored_ms = RestoreMarks::of(metadata).map_or(0, |marks| marks.restored_ms);
    let read_to = metadata.cursor(offset).map_or(offset, |cursor| cursor.read_to);
    (released_pass(application_id, restored_ms), read_to)
}

/// Adds to the metadata of a saved `offset` which dead letters its state lacks, if a release before 0.2.0 has committed it.
///
/// A restore must call this before it replaces the time of the last restore, or the application id. Both identify those letters.
pub fn keep_released_losses(saved: &mut CommitMetadata, application_id: &str, offset: i64) {
    if predates_passes(saved) {
        let (pass, count) = released_losses(saved, application_id, offset);
        saved.set_if_they_fit(&[(&MetadataKey::Pass.with(&pass.to_string()), count)]);
    }
}

fn entry(metadata: &CommitMetadata, suffix: &str) -> Option<i64> {
    metadata.entries.get(&*MetadataKey::Pass.with(suffix)).copied()
}

/// Returns whether a release that routes copies has committed this metadata.
pub(crate) fn has_passes(metadata: &CommitMetadata) -> bool {
    entry(metadata, CURRENT).is_some()
}

/// Returns whether an earlier release or Java has processed records up to this commit.
pub(crate) fn predates_passes(metadata: &CommitMetadata) -> bool {
    !has_passes(metadata) && (metadata.partition_time_ms.is_some() || metadata.drop_counts().next().is_some())
}

/// Returns whether the task may still make up for one of its losses with the copy from another pass.
pub(crate) fn awaits_copies(metadata: &CommitMetadata) -> bool {
    entry(metadata, PENDING).is_some()
}

impl Passes {
    /// Returns the passes of a task that starts at `offset` with this committed metadata.
    pub(crate) fn open(metadata: &CommitMetadata, application_id: &str, offset: i64, now_ms: i64) -> Self {
        let marks = RestoreMarks::of(metadata);
        let restored_ms = marks.map_or(0, |marks| marks.restored_ms);
        let mut passes = Passes {
            current: pass_id(application_id, restored_ms),
            losses: BTreeMap::new(),
            restored_ms,
            first_offset: 0,
        };
        for (key, count) in &metadata.entries {
            let id = MetadataKey::Pass.suffix_of(key).and_then(|id| id.parse::<i64>().ok());
            passes.losses.extend(id.map(|id| (id, *count)));
        }
        if let Some(current) = entry(metadata, CURRENT) {
            if entry(metadata, RESTORE).unwrap_or(0) == restored_ms {
                passes.current = current;
            }
            passes.first_offset = entry(metadata, FIRST_OFFSET).unwrap_or(0);
        } else if predates_passes(metadata) {
            let (pass, count) = released_losses(metadata, application_id, offset);
            passes.losses.insert(pass, count);
        } else {
            // No restore has a negative time.
            (passes.current, passes.first_offset) = (pass_id(application_id, -1 - now_ms.max(0)), offset);
        }
        if marks.is_some_and(|marks| marks.generation != 0) {
            passes.first_offset = 0;
        }
        passes
    }

    pub(crate) fn current(&self) -> i64 {
        self.current
    }

    /// Counts a dead letter, and returns its number.
    pub(crate) fn count_loss(&mut self) -> i64 {
        let count = self.losses.entry(self.current).or_default();
        *count = count.saturating_add(1);
        *count - 1
    }

    pub(super) fn count_of(&self, pass: i64) -> i64 {
        self.losses.get(&pass).copied().unwrap_or(0)
    }

    /// Returns whether the count includes this dead letter.
    pub(crate) fn has_counted(&self, ticket: &Ticket) -> bool {
        (0..self.count_of(ticket.pass)).contains(&ticket.number)
    }

    /// Returns whether one of the passes has lost this record. Without transactions, the current count can be behind.
    pub(crate) fn has_lost(&self, ticket: &Ticket) -> bool {
        ticket.pass == self.current || self.has_counted(ticket)
    }

    /// Returns whether this application lost a record of an input topic, and its offset was then moved past that record. Only
    /// its first copy makes up for that.
    pub(crate) fn has_skipped(&self, ticket: &Ticket, application_id: &str) -> bool {
        ticket.application == application_id
            && ticket.generation == 0
            && ticket.offset < self.first_offset
            && !ticket.is_second_copy
    }

    /// Adds the entries, unless they do not fit. A redrive then holds the partition's records back.
    pub(crate) fn save(&self, awaits_copies: bool, metadata: &mut CommitMetadata) {
        let mut entries = vec![(MetadataKey::Pass.with(CURRENT), self.current)];
        for (suffix, value) in [
            (RESTORE, self.restored_ms),
            (FIRST_OFFSET, self.first_offset),
            (PENDING, i64::from(awaits_copies)),
        ] {
            if value != 0 {
                entries.push((MetadataKey::Pass.with(suffix), value));
            }
        }
        for (id, count) in &self.losses {
            entries.push((MetadataKey::Pass.with(&id.to_string()), *count));
        }
        metadata.set_if_they_fit(&Vec::from_iter(entries.iter().map(|(key, value)| (&**key, *value))));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lose(passes: &mut Passes, offset: i64) -> Ticket {
        Ticket {
            application: "app".to_owned(),
            pass: passes.current(),
            number: passes.count_loss(),
            offset,
            ..Ticket::default()
        }
    }

    fn commit(passes: &Passes) -> CommitMetadata {
        let mut metadata = CommitMetadata::default();
        passes.save(false, &mut metadata);
        metadata
    }

    fn restore(savepoint: &CommitMetadata, restored_ms: i64) -> Passes {
        let (mut metadata, saved_ms, generation) = (savepoint.clone(), 0, 0);
        let marks = RestoreMarks {
            restored_ms,
            saved_ms,
            generation,
        };
        marks.add_to(&mut metadata);
        Passes::open(&metadata, "app", 0, 0)
    }

    #[test]
    fn a_restore_has_the_losses_before_its_savepoint_through_further_restores() {
        let mut first = Passes::open(&CommitMetadata::default(), "app", 0, 1);
        let before = lose(&mut first, 3);
        let savepoint = commit(&first);
        let after = lose(&mut first, 7);
        assert!(Passes::open(&commit(&first), "app", 8, 2).has_lost(&after));

        let mut second = restore(&savepoint, 10);
        let again = lose(&mut second, 7);
        let savepoint = commit(&second);
        let last = lose(&mut second, 9);
        let third = restore(&savepoint, 20);
        let lost = [before, after, again, last].map(|ticket| third.has_lost(&ticket));
        assert_eq!(lost, [true, false, true, false]);
    }

    #[test]
    fn a_moved_offset_keeps_only_the_applications_own_losses_below_it() {
        let mut first = Passes::open(&CommitMetadata::default(), "app", 0, 1);
        let (below, above) = (lose(&mut first, 3), lose(&mut first, 7));
        let moved = Passes::open(&CommitMetadata::default(), "app", 5, 2);
        assert!(!moved.has_lost(&below) && !moved.has_lost(&above));
        assert!(moved.has_skipped(&below, "app"));
        assert!(!moved.has_skipped(&above, "app") && !moved.has_skipped(&below, "other"));
        let is_second_copy = true;
        assert!(!moved.has_skipped(
            &Ticket {
                is_second_copy,
                ..below
            },
            "app"
        ));
    }

    /// This is the fixture of the format.
    #[test]
    fn the_entries_keep_their_keys() {
        let earlier = CommitMetadata {
            partition_time_ms: Some(5),
            ..CommitMetadata::default()
        };
        let mut passes = restore(&commit(&Passes::open(&earlier, "app", 3, 1)), 10);
        passes.first_offset = 4;
        let mut metadata = CommitMetadata::default();
        passes.save(true, &mut metadata);
        expect_test::expect![[r#"{"pass:-155941722770332": 3, "pass:from": 4, "pass:now": 145753014810892, "pass:pending": 1, "pass:restore": 10}"#]].assert_eq(&format!("{:?}", metadata.entries));
    }
}
