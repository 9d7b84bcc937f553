//! Tracks redriven records. The list is written to the dead-letter topic in the transaction that sends them, so each
//! record is redriven once, however often the tool is interrupted or rerun.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use super::FailedRecord;
use super::generation::place_in_generation;
use crate::{Headers, TopicPartition};

/// The header of a note in a dead-letter topic that lists redriven records as `<topic>-<partition>@<offsets>`, such as
/// `orders-3@17-19,25`. A note has no key or value, and readers of the topic should skip it. A
/// [generation](crate::EventId::generation) other than 0 follows the topic: `orders@77-3@17`.
pub const REDRIVEN_HEADER: &str = "__streams.redriven";

/// A note is a record and must fit in its topic. This many runs take at most 40 kB.
const RUNS_PER_NOTE: usize = 1_000;

/// A set of record positions. A run of consecutive offsets takes as much space as one offset.
///
/// ```
/// use streams_core::dead_letters::Redriven;
/// use streams_core::TopicPartition;
/// let mut sent = Redriven::default();
/// for offset in [17, 19, 18, 25] {
///     assert!(sent.insert(&TopicPartition::new("orders", 3), offset));
/// }
/// assert!(!sent.insert(&TopicPartition::new("orders", 3), 18));
/// assert_eq!(sent.notes().collect::<Vec<_>>(), ["orders-3@17-19,25"]);
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Redriven {
    /// First offset → last offset of each run.
    runs: BTreeMap<TopicPartition, BTreeMap<i64, i64>>,
    has_malformed: bool,
}

/// The value of one [`REDRIVEN_HEADER`].
#[derive(Debug)]
pub struct RedrivenRuns {
    /// The partition. After a move, its topic ends in `@` and the generation.
    pub place: TopicPartition,
    /// The offsets of the originals.
    pub runs: Vec<std::ops::RangeInclusive<i64>>,
}

impl RedrivenRuns {
    /// Returns `None` if the value is malformed.
    #[must_use]
    pub fn parse(value: &[u8]) -> Option<Self> {
        let (place, offsets) = str::from_utf8(value).ok()?.rsplit_once('@')?;
        let (topic, partition) = place.rsplit_once('-')?;
        let place = TopicPartition::new(topic, partition.parse().ok()?);
        let mut runs = Vec::new();
        for run in offsets.split(',') {
            let (first, last) = run.split_once('-').unwrap_or((run, run));
            let (first, last): (i64, i64) = (first.parse().ok()?, last.parse().ok()?);
            if first < 0 || last < first {
                return None;
            }
            runs.push(first..=last);
        }
        Some(RedrivenRuns { place, runs })
    }
}

impl Redriven {
    /// Adds a record. Returns `false` if it was already present.
    pub fn insert(&mut self, place: &TopicPartition, offset: i64) -> bool {
        if self.holds(place, offset) {
            return false;
        }
        self.insert_run(place, offset, offset);
        true
    }

    /// Returns `true` if the set contains the record.
    #[must_use]
    pub fn holds(&self, place: &TopicPartition, offset: i64) -> bool {
        let run = self.runs.get(place).and_then(|runs| runs.range(..=offset).next_back());
        run.is_some_and(|(_, last)| offset <= *last)
    }

    /// Returns `true` if the set contains the original record of `letter`.
    #[must_use]
    pub fn holds_letter(&self, letter: &FailedRecord) -> bool {
        self.holds(&place_in_generation(letter), letter.offset)
    }

    /// Returns `true` if the set is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.runs.is_empty()
    }

    /// Returns the [`REDRIVEN_HEADER`] values, one per note. Each partition gets one, or several if it would be long.
    pub fn notes(&self) -> impl Iterator<Item = String> {
        self.runs.iter().flat_map(|(place, runs)| {
            let mut runs = runs.iter().peekable();
            std::iter::from_fn(move || {
                runs.peek()?;
                let mut note = format!("{}-{}@", place.topic, place.partition);
                for (at, (first, last)) in runs.by_ref().take(RUNS_PER_NOTE).enumerate() {
                    let comma = if at == 0 { "" } else { "," };
                    let _ = match first == last {
                        true => write!(note, "{comma}{first}"),
                        false => write!(note, "{comma}{first}-{last}"),
                    };
                }
                Some(note)
            })
        })
    }

    /// Adds the records listed in these headers of a dead-letter topic record. Returns `true` if it was a note.
    pub fn read(&mut self, headers: &Headers) -> bool {
        let notes = headers.iter().filter(|header| &*header.key == REDRIVEN_HEADER);
        let mut is_note = false;
        for header in notes {
            is_note = true;
            let Some(note) = header.value.as_deref().and_then(RedrivenRuns::parse) else {
                self.has_malformed = true;
                continue;
            };
            for run in note.runs {
                self.insert_run(&note.place, *run.start(), *run.end());
            }
        }
        is_note
    }

    /// Returns whether a note could not be read, so that the set may lack records.
    pub(super) fn has_malformed(&self) -> bool {
        self.has_malformed
    }

    /// Adds a run, which may overlap others.
    fn insert_run(&mut self, place: &TopicPartition, first: i64, last: i64) {
        let runs = self.runs.entry(place.clone()).or_default();
        let (mut first, mut last) = (first, last);
        // Merge all adjacent or overlapping runs into the new one.
        while let Some((other_first, other_last)) = runs
            .range(..=last.saturating_add(1))
            .next_back()
            .map(|(first, last)| (*first, *last))
            .filter(|(_, other_last)| other_last.saturating_add(1) >= first)
        {
            runs.remove(&other_first);
            (first, last) = (first.min(other_first), last.max(other_last));
        }
        runs.insert(first, last);
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::collections::BTreeSet;

    use super::*;

    fn header(note: &str) -> Headers {
        [(REDRIVEN_HEADER, Some(note.as_bytes()))].into_iter().collect()
    }

    #[test]
    fn runs_hold_what_a_plain_set_holds_in_any_order_of_offsets() {
        let place = TopicPartition::new("a-b", 0);
        let (mut runs, mut set) = (Redriven::default(), BTreeSet::new());
        let mut seed = 7_u64;
        for round in 0..2_000 {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let offset = i64::try_from((seed >> 33) % 300).unwrap();
            if round % 5 == 0 {
                let last = offset + i64::try_from((seed >> 50) % 6).unwrap();
                assert!(runs.read(&header(&format!("a-b-0@{offset}-{last}"))));
                set.extend(offset..=last);
            } else {
                assert_eq!(runs.insert(&place, offset), set.insert(offset), "{offset}");
            }
            assert!((0..310).all(|offset| runs.holds(&place, offset) == set.contains(&offset)));
        }
        let mut again = Redriven::default();
        assert!(runs.notes().all(|note| again.read(&header(&note))));
        assert_eq!(again, runs);
    }

    #[test]
    fn notes_about_many_scattered_records_are_small_enough_for_any_topic() {
        let (place, mut sent) = (TopicPartition::new("orders", 0), Redriven::default());
        for at in 0..100_000 {
            sent.insert(&place, 5_000_000_000 + 2 * at);
        }
        let mut again = Redriven::default();
        for note in sent.notes() {
            assert!(note.len() < 50_000, "{} bytes", note.len());
            assert!(again.read(&header(&note)));
        }
        assert!(again == sent);
    }

    #[test]
    fn a_malformed_note_is_a_note_and_is_reported() {
        for note in ["", "a", "a-0@", "a-0@x", "a-0@5-3", "a-0@1,-2", "a-x@1"] {
            let mut read = Redriven::default();
            assert!(read.read(&header(note)), "{note}");
            assert!(read.is_empty() && read.has_malformed(), "{note}");
        }
        assert!(!Redriven::default().read(Headers::empty()));
    }
}
