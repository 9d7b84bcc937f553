//! Determines whether a difference can have another cause than a wrong live result. Such a difference is not a correction.

use std::collections::BTreeMap;

/// Why a difference is not verified.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Doubt {
    Input,
    Dropped,
    Unsettled,
    Lagging,
    Removed,
}

impl Doubt {
    /// Returns the cause and the remedy.
    pub(super) fn explanation(self) -> &'static str {
        match self {
            Doubt::Input => {
                "the input lacks records or has them twice; see the warnings, and start after those records"
            }
            Doubt::Dropped => {
                "records were late, dropped or failed in the run that the live application may have counted; find them \
                 with a run without --compare, in its dead-letter topic or its `late` streams"
            }
            Doubt::Unsettled => {
                "the application changed them during the run; pass an earlier --until, or stop the application once it \
                 has no lag"
            }
            Doubt::Lagging => "the live application has not processed all of the input; compare again once it has",
            Doubt::Removed => {
                "retention or compaction may have removed their live records; check them in the system that received them"
            }
        }
    }
}

/// The circumstances in which an output is compared.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Doubts {
    /// Whether the run has read other input than the live application.
    pub(super) has_other_input: bool,
    /// The earliest event time of a record that only the run has lost.
    pub(super) dropped_ms: Option<i64>,
    /// Whether the live application can still write results of the recomputed input.
    pub(super) is_lagging: bool,
    /// Whether a later record can replace a result, as an update or a revision does.
    pub(super) is_replaceable: bool,
    /// The time up to which live results may have been removed.
    pub(super) removed_ms: Option<i64>,
    /// The same for their revisions.
    pub(super) revisions_removed_ms: Option<i64>,
}

/// What is known of the differences of one key and window.
#[derive(Clone, Copy)]
pub(super) struct Evidence {
    /// The first and the last event time of the window, or else of the records.
    pub(super) first_ms: i64,
    pub(super) last_ms: i64,
    /// Whether the run has more records than the live output.
    pub(super) lacks_live: bool,
    /// Whether the application wrote one of the differing records during the comparison.
    pub(super) is_new: bool,
}

impl Doubts {
    pub(super) fn about(&self, evidence: Evidence) -> Option<Doubt> {
        let is_removed = |until_ms: Option<i64>| until_ms.is_some_and(|until_ms| evidence.first_ms <= until_ms);
        if self.has_other_input {
            Some(Doubt::Input)
        } else if self.dropped_ms.is_some_and(|dropped_ms| dropped_ms <= evidence.last_ms) {
            // A record can change its key, or be a row that others look up, so any later result can depend on it.
            Some(Doubt::Dropped)
        } else if evidence.is_new {
            Some(Doubt::Unsettled)
        } else if self.is_lagging && (evidence.lacks_live || self.is_replaceable) {
            Some(Doubt::Lagging)
        } else if (evidence.lacks_live && is_removed(self.removed_ms)) || is_removed(self.revisions_removed_ms) {
            Some(Doubt::Removed)
        } else {
            None
        }
    }
}

/// The run's lost records that no loss of the live application matches. They are identified by key and event time, because
/// the offsets of a repartition topic differ between runs, and a fix can change the value.
#[derive(Default)]
pub(super) struct Losses(BTreeMap<(i64, Option<Vec<u8>>), u64>);

impl Losses {
    pub(super) fn add_recomputed(&mut self, time_ms: i64, key: Option<Vec<u8>>) {
        *self.0.entry((time_ms, key)).or_default() += 1;
    }

    /// Call it after all losses of the run were added. A late record that a `late` stream has taken has no key.
    pub(super) fn remove_live(&mut self, time_ms: i64, key: Option<Vec<u8>>) {
        for key in [key, None] {
            if let Some(count) = self.0.get_mut(&(time_ms, key)).filter(|count| **count > 0) {
                *count -= 1;
                return;
            }
        }
    }

    pub(super) fn earliest_ms(&self) -> Option<i64> {
        let earliest = self.0.iter().find(|(_, count)| **count > 0);
        earliest.map(|((time_ms, _), _)| *time_ms)
    }
}

/// Returns the time up to which a topic's results may have been deleted. `oldest` has the timestamp of the first remaining
/// record of each partition that has lost records. `expired_ms` is the limit of its retention, if that goes only by time.
pub(super) fn deleted_until_ms(oldest: &[Option<i64>], expired_ms: Option<i64>) -> Option<i64> {
    // Event times are not in the order of the offsets, so only retention by time bounds those of the deleted records. The
    // oldest record is later than that bound if the retention was raised, or if records were deleted on request.
    let oldest_ms = oldest.iter().map(|time_ms| time_ms.unwrap_or(i64::MAX)).max()?;
    Some(oldest_ms.max(expired_ms.unwrap_or(i64::MAX)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_retention_by_time_bounds_the_deleted_results() {
        assert_eq!(deleted_until_ms(&[], None), None);
        assert_eq!(deleted_until_ms(&[Some(3), Some(5)], Some(7)), Some(7));
        assert_eq!(deleted_until_ms(&[Some(3), Some(9)], Some(7)), Some(9));
        assert_eq!(deleted_until_ms(&[Some(3), None], Some(7)), Some(i64::MAX));
        assert_eq!(deleted_until_ms(&[Some(3)], None), Some(i64::MAX));
    }
}
