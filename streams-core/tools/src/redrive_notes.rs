//! Reads the notes that a redrive leaves in partition 0 of the dead-letter topic.
//!
//! A redriven record is in its topic twice. A replay skips the copy, unless a release before 0.2.0 has sent it.

use std::fmt;
use std::ops::{Range, RangeInclusive};

use crate::codec::pack::Address;
use crate::dead_letters::{DELIVERY_HEADER, REDRIVEN_HEADER, RedrivenRuns, SCOPE_HEADER, is_note};
use crate::fetch::FetchedRecord;
use crate::{Headers, TopicPartition};

/// How many runs of offsets a message names.
const NAMED_RUNS: usize = 10;
pub(crate) const ALL_OFFSETS: Range<i64> = 0..i64::MAX;

/// The originals that one transaction has redriven to a partition.
pub(crate) struct Note {
    pub(crate) at: TopicPartition,
    /// The generation of their offsets.
    pub(crate) generation: i64,
    /// Whether the copies have routes, by which a replay recognizes them.
    pub(crate) is_routed: bool,
    /// Whether a task has written it for a copy, which the redrive's own note lists too.
    is_delivery: bool,
    runs: Vec<RangeInclusive<i64>>,
}

impl Note {
    /// Parses a record of a dead-letter topic, if it is a note.
    pub(crate) fn of(record: &FetchedRecord<'_>) -> Option<Self> {
        let (_, value) = record.headers.clone().find(|(name, _)| *name == REDRIVEN_HEADER)?;
        let RedrivenRuns { place, runs } = RedrivenRuns::parse(value?)?;
        let (topic, generation) = place.topic.split_once('@').unwrap_or((&place.topic, "0"));
        Some(Note {
            at: TopicPartition::new(topic, place.partition),
            generation: generation.parse().ok()?,
            is_routed: record.headers.clone().any(|(name, _)| name == SCOPE_HEADER),
            is_delivery: record.headers.clone().any(|(name, _)| name == DELIVERY_HEADER),
            runs,
        })
    }

    /// Keeps the runs that start before this offset of a repartition topic, whose records can be packed.
    pub(crate) fn retain_before(&mut self, offset: i64) {
        self.runs.retain(|run| Address::of(*run.start()).offset < offset);
    }

    /// Returns whether a record is the malformed note of copies that a replay would not recognize.
    pub(crate) fn hides_copies(record: &FetchedRecord<'_>) -> bool {
        let headers: Headers = record.headers.clone().collect();
        is_note(&headers) && headers.last(SCOPE_HEADER).is_none() && Self::of(record).is_none()
    }
}

/// A list of redriven records for a message, such as `orders-3@17-19, orders-3@25`.
#[derive(Default)]
pub(crate) struct Originals {
    named: Vec<String>,
    more: u64,
}

impl Originals {
    /// Adds those records of a note that have these offsets.
    pub(crate) fn add(&mut self, note: &Note, offsets: &Range<i64>) {
        for run in note.runs.iter().filter(|_| !note.is_delivery) {
            let (at, first, end) = (
                &note.at,
                offsets.start.max(*run.start()),
                offsets.end.min(run.end().saturating_add(1)),
            );
            match end.abs_diff(first) {
                _ if end <= first => {}
                count if self.named.len() == NAMED_RUNS => self.more = self.more.saturating_add(count),
                1 => self.named.push(format!("{at}@{first}")),
                _ => self.named.push(format!("{at}@{first}-{}", end - 1)),
            }
        }
    }

    /// Adds the unknown records of a malformed note.
    pub(crate) fn add_unknown(&mut self, note_offset: i64) {
        if self.named.len() < NAMED_RUNS {
            self.named
                .push(format!("those of the malformed note at offset {note_offset}"));
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.named.is_empty()
    }
}

impl fmt::Display for Originals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.named.join(", "))?;
        if self.more > 0 {
            write!(f, " and {} more", self.more)?;
        }
        Ok(())
    }
}
