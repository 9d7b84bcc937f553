//! Decides what a redrive does with each dead-letter record.

use std::collections::BTreeMap;

use super::generation::place_in_generation;
use super::{FailedRecord, LetterFilter, Redriven};
use crate::dead_letters::filter_takes;
use crate::murmur2::partition_for_key;
use crate::output::ANY_PARTITION;

/// What a redrive does with a dead-letter record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RedriveDecision {
    /// The record is sent back to its topic.
    Send {
        /// Its original partition, or its key's partition if the original no longer exists.
        partition: i32,
    },
    /// The record was already redriven, in an earlier run or through another dead-letter record.
    Sent,
    /// The filter excludes it, or it is a [drop](FailedRecord::is_drop) that was not asked for.
    LeftOut,
    /// There is no record to send: the failure was in a punctuation, or in a cached, buffered or closed-window result.
    NoRecord,
    /// Its topic does not exist.
    NoTopic,
}

/// A planner that decides on each dead-letter record and tracks those that are sent.
#[derive(Clone, Debug)]
pub struct RedrivePlanner<'f> {
    filter: &'f LetterFilter,
    sent: Redriven,
    /// Partition counts of the topics that exist.
    topics: BTreeMap<String, i32>,
}

impl<'f> RedrivePlanner<'f> {
    /// Creates a planner. `sent` lists the records already redriven, and `topics` has the existing partition counts.
    #[must_use]
    pub fn new(filter: &'f LetterFilter, sent: Redriven, topics: BTreeMap<String, i32>) -> Self {
        RedrivePlanner { filter, sent, topics }
    }

    /// Decides on the next dead-letter record. If it is to be sent, it counts as sent from then on.
    pub fn sort(&mut self, letter: &FailedRecord) -> RedriveDecision {
        if !letter.has_input_bytes() {
            return RedriveDecision::NoRecord;
        }
        if self.sent.holds_letter(letter) {
            return RedriveDecision::Sent;
        }
        if !filter_takes(self.filter, letter) || (letter.is_drop() && !self.filter.redrives_drops) {
            return RedriveDecision::LeftOut;
        }
        let Some(count) = self.topics.get(&*letter.place.topic).copied() else {
            return RedriveDecision::NoTopic;
        };
        self.sent.insert(&place_in_generation(letter), letter.offset);
        let partition = match (letter.place.partition, &letter.key) {
            (partition, _) if (0..count).contains(&partition) => partition,
            (_, Some(key)) => partition_for_key(key, count),
            (_, None) => ANY_PARTITION,
        };
        RedriveDecision::Send { partition }
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::letter;
    use super::*;

    #[test]
    fn a_record_goes_back_once_however_many_letters_it_has() {
        let filter = LetterFilter::default().error("timed out");
        let topics = [("in".to_owned(), 2)].into();
        let mut before = Redriven::default();
        before.insert(&letter("in", 0, 1, "").place, 1);
        let mut sorter = RedrivePlanner::new(&filter, before, topics);
        assert_eq!(sorter.sort(&letter("in", 0, 1, "timed out")), RedriveDecision::Sent);
        assert_eq!(sorter.sort(&letter("in", 1, 1, "no account")), RedriveDecision::LeftOut);
        assert_eq!(
            sorter.sort(&letter("in", 1, 1, "timed out")),
            RedriveDecision::Send { partition: 1 }
        );
        assert_eq!(
            sorter.sort(&letter("in", 1, 1, "timed out again")),
            RedriveDecision::Sent
        );
        assert_eq!(
            sorter.sort(&letter("gone", 1, 1, "timed out")),
            RedriveDecision::NoTopic
        );
    }

    #[test]
    fn a_topic_with_fewer_partitions_gets_a_record_by_its_key() {
        let (filter, topics) = (LetterFilter::default(), [("in".to_owned(), 2)].into());
        let mut sorter = RedrivePlanner::new(&filter, Redriven::default(), topics);
        let mut moved = letter("in", 7, 1, "");
        assert_eq!(
            sorter.sort(&moved),
            RedriveDecision::Send {
                partition: ANY_PARTITION
            }
        );
        (moved.offset, moved.key) = (2, Some(b"ann".to_vec()));
        let partition = partition_for_key(b"ann", 2);
        assert_eq!(sorter.sort(&moved), RedriveDecision::Send { partition });
    }

    #[test]
    fn what_failed_without_a_record_is_no_tombstone() {
        let (filter, topics) = (LetterFilter::default(), [("in".to_owned(), 2)].into());
        let mut sorter = RedrivePlanner::new(&filter, Redriven::default(), topics);
        let mut without = letter("in", 0, 1, "");
        without.value = None;
        assert_eq!(sorter.sort(&without), RedriveDecision::NoRecord);
        assert_eq!(sorter.sort(&letter("", -1, -1, "")), RedriveDecision::NoRecord);
    }
}
