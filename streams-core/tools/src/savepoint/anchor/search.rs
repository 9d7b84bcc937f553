//! Finds an anchor in the records of a copy. It never guesses: without proof, it returns the reason.

use std::collections::VecDeque;
use std::ops::Range;

use super::{Anchor, Digest};

/// How far the clock of the saving host may be ahead of the brokers', in milliseconds.
const CLOCK_SKEW_MS: i64 = 60_000;
/// How many possible offsets an error lists.
const LISTED: usize = 5;

/// What is known about the copy of a partition.
#[derive(Clone, Debug)]
pub(in crate::savepoint) struct Target {
    /// Its start and end offsets.
    pub(in crate::savepoint) log: Range<i64>,
    /// The offset from which it is read.
    pub(in crate::savepoint) from: i64,
    /// Whether it or the original is compacted.
    pub(in crate::savepoint) is_compacted: bool,
    /// Whether the brokers have set the original's timestamps, so that they follow the order of the log.
    pub(in crate::savepoint) has_append_time: bool,
    /// The time of the savepoint.
    pub(in crate::savepoint) saved_ms: i64,
    /// The latest time of a processed record. A sender's clock can put it after the savepoint.
    pub(in crate::savepoint) partition_time_ms: Option<i64>,
    /// Retention may have removed the records before this time, from the copy or from the original.
    pub(in crate::savepoint) expired_ms: i64,
}

/// The reason why a position was not found.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(in crate::savepoint) enum Miss {
    #[error(
        "the mirror is behind: it lacks records from before the savepoint. Wait for it or, if they are lost, restore an older \
         savepoint"
    )]
    Behind,
    #[error("the position is ambiguous: it could be offset {0:?}. A mirror that has repeated records causes that")]
    Ambiguous(Vec<i64>),
    #[error(
        "the copy has lost the records' timestamps. Copy the input again, into a topic with message.timestamp.type=CreateTime"
    )]
    Restamped,
    #[error(
        "the records differ from the original's. Copy the input again, with isolation.level=read_committed and without duplicates"
    )]
    Differs,
    #[error(
        "the topic has only later records, so some that followed the savepoint may be gone. Restore a newer savepoint, or copy \
         more of the input"
    )]
    Gone,
}

/// The state of one search.
pub(in crate::savepoint) struct Search<'a> {
    anchor: &'a Anchor,
    target: Target,
    /// No processed record that the anchor knows of is later.
    processed_ms: i64,
    /// The last records, as many as the anchor has.
    window: VecDeque<Digest>,
    first: Option<Digest>,
    /// The positions after the anchor's records, or after as many of them as the log's start leaves.
    whole_matches: Vec<i64>,
    partial_matches: Vec<i64>,
    /// The position after the latest occurrence of the anchor's last record.
    after_last: Option<i64>,
    /// The offsets of the anchor's next record.
    next_matches: Vec<i64>,
    is_restamped: bool,
    survivors: Survivors,
    /// The first record after `processed_ms`, and the latest timestamp of the others.
    first_later: Option<i64>,
    earlier_ms: Option<i64>,
}

/// What compaction has left of the anchor's records.
#[derive(Default)]
struct Survivors {
    /// How many of the anchor's records are passed.
    passed: usize,
    /// The position after the last one that was found.
    position: Option<i64>,
    /// The position after one that was found out of order.
    repeated: Option<i64>,
    /// Whether a later record has the key of the anchor's last one.
    is_last_replaced: bool,
}

impl<'a> Search<'a> {
    pub(in crate::savepoint) fn new(anchor: &'a Anchor, target: Target) -> Self {
        let latest_ms = anchor.before.iter().map(|record| record.timestamp_ms).max();
        let bound_ms = target.saved_ms.max(target.partition_time_ms.unwrap_or(i64::MIN));
        Search {
            anchor,
            processed_ms: latest_ms.unwrap_or(bound_ms),
            target,
            window: VecDeque::new(),
            first: None,
            whole_matches: Vec::new(),
            partial_matches: Vec::new(),
            after_last: None,
            next_matches: Vec::new(),
            is_restamped: false,
            survivors: Survivors::default(),
            first_later: None,
            earlier_ms: None,
        }
    }

    /// Takes the next committed record of the copy.
    pub(in crate::savepoint) fn push(&mut self, offset: i64, record: Digest) {
        let before = &self.anchor.before;
        self.first.get_or_insert(record);
        if record.timestamp_ms > self.processed_ms {
            self.first_later.get_or_insert(offset);
        } else {
            self.earlier_ms = self.earlier_ms.max(Some(record.timestamp_ms));
        }
        if self.anchor.next == Some(record) {
            note(&mut self.next_matches, offset);
        }
        let Some(last) = before.back() else { return };
        if self.window.len() == before.len() {
            self.window.pop_front();
        }
        self.window.push_back(record);
        let is_full = self.window.len() == before.len();
        let mut pairs = self.window.iter().zip(before.range(before.len() - self.window.len()..));
        if record == *last {
            self.after_last = Some(offset + 1);
            match pairs.all(|(found, saved)| found == saved) {
                true if is_full => note(&mut self.whole_matches, offset + 1),
                true if self.reads_whole_log() => note(&mut self.partial_matches, offset + 1),
                _ => {}
            }
        } else if is_full && self.earlier_ms.is_none() && !self.is_restamped {
            self.is_restamped = pairs.all(|(found, saved)| (found.key, found.value) == (saved.key, saved.value));
        }
        if self.target.is_compacted {
            self.note_survivor(offset, record);
        }
    }

    fn note_survivor(&mut self, offset: i64, record: Digest) {
        let (before, survivors) = (&self.anchor.before, &mut self.survivors);
        if record.timestamp_ms > self.processed_ms {
            survivors.is_last_replaced |= before.back().is_some_and(|last| last.key == record.key);
        } else if let Some(skipped) = before.range(survivors.passed..).position(|saved| *saved == record) {
            survivors.passed += skipped + 1;
            survivors.position = Some(offset + 1);
        } else if before.contains(&record) {
            survivors.repeated = Some(offset + 1);
        }
    }

    fn reads_whole_log(&self) -> bool {
        self.target.from <= self.target.log.start
    }

    /// Returns the offset of the first record that was not processed.
    pub(in crate::savepoint) fn finish(self) -> Result<i64, Miss> {
        let Some(last) = self.anchor.before.back() else {
            return self.without_processed_records();
        };
        if !self.whole_matches.is_empty() {
            return self.unless_repeated(only(&self.whole_matches)?, last);
        }
        if self.is_restamped {
            return Err(Miss::Restamped);
        }
        if self.target.is_compacted && (self.after_last.is_some() || self.survivors.is_last_replaced) {
            return self.after_compaction();
        }
        // Among records with one timestamp, a part of the anchor could match anywhere.
        let is_boundary = self
            .anchor
            .next
            .is_none_or(|next| next.timestamp_ms != last.timestamp_ms);
        let spans_times = self.first.is_some_and(|first| first.timestamp_ms != last.timestamp_ms);
        if !self.partial_matches.is_empty() && (is_boundary || spans_times) {
            return self.unless_repeated(only(&self.partial_matches)?, last);
        }
        if self.reads_whole_log() && self.after_last.is_none() {
            // Retention has removed the processed records, and no others.
            let starts_with_next =
                self.first.is_some() && self.first == self.anchor.next && !self.anchor.is_next_repeated;
            let was_quiet = self.anchor.next.is_none() && self.processed_ms < self.target.expired_ms;
            if starts_with_next || (was_quiet && self.earlier_ms.is_none() && self.is_recent()) {
                return Ok(self.target.log.start);
            }
        }
        Err(match (self.first_later, self.earlier_ms) {
            (Some(_), None) => Miss::Gone,
            (Some(_), Some(_)) => Miss::Differs,
            (None, _) if self.after_last.is_some() => Miss::Differs,
            (None, _) => Miss::Behind,
        })
    }

    /// The last processed record can occur again only among others with its timestamp.
    fn unless_repeated(&self, position: i64, last: &Digest) -> Result<i64, Miss> {
        let may_recur = self
            .anchor
            .next
            .is_some_and(|next| next.timestamp_ms == last.timestamp_ms);
        match self.after_last {
            Some(later) if later > position && !may_recur => Err(Miss::Ambiguous(vec![position, later])),
            _ => Ok(position),
        }
    }

    fn after_compaction(&self) -> Result<i64, Miss> {
        match (self.survivors.position, self.survivors.repeated) {
            (Some(position), None) => Ok(position),
            (Some(position), Some(other)) => Err(Miss::Ambiguous(vec![position, other])),
            _ if !self.is_recent() => Err(Miss::Gone),
            _ if self.target.has_append_time && self.earlier_ms < Some(self.processed_ms) => Ok(self.by_time()),
            _ => Err(Miss::Ambiguous(vec![self.by_time()])),
        }
    }

    /// The original had no record below the offset: either it never had one, or retention had removed them.
    fn without_processed_records(&self) -> Result<i64, Miss> {
        let (anchor, target) = (self.anchor, &self.target);
        if let Some(next) = anchor.next {
            return match self.first {
                Some(first) if !anchor.is_trimmed && (first == next || target.is_compacted) => Ok(target.log.start),
                _ if anchor.is_trimmed && !self.next_matches.is_empty() => only(&self.next_matches),
                Some(first) if (first.key, first.value) == (next.key, next.value) => Err(Miss::Restamped),
                Some(first) if first.timestamp_ms >= next.timestamp_ms => Err(Miss::Gone),
                _ => Err(Miss::Behind),
            };
        }
        match self.earlier_ms {
            _ if target.log.start > 0 && !(anchor.is_trimmed && self.is_recent()) => Err(Miss::Gone),
            _ if !anchor.is_trimmed => Ok(target.log.start),
            None => Ok(target.log.start),
            Some(time_ms) if target.has_append_time && time_ms < target.saved_ms - CLOCK_SKEW_MS => Ok(self.by_time()),
            Some(_) => Err(Miss::Ambiguous(vec![target.log.start, self.by_time()])),
        }
    }

    fn by_time(&self) -> i64 {
        self.first_later.unwrap_or(self.target.log.end)
    }

    /// Returns whether no record from after the savepoint can have expired.
    fn is_recent(&self) -> bool {
        self.target.expired_ms < self.target.saved_ms
    }
}

fn note(positions: &mut Vec<i64>, position: i64) {
    if positions.len() < LISTED {
        positions.push(position);
    }
}

fn only(positions: &[i64]) -> Result<i64, Miss> {
    match positions {
        [position] => Ok(*position),
        _ => Err(Miss::Ambiguous(positions.to_vec())),
    }
}
