//! What is known about the end of one transaction.

use std::fmt;

use super::logs::Decision;
use crate::TopicPartition;
use crate::codec::{Manifest, OutputRange};
use crate::membership::codec::fetch::{BatchHead, BatchKind};

/// The most partitions that a message lists for one outcome.
const LISTED: usize = 8;

/// How a transaction has ended in one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// No marker was found yet.
    Open,
    /// Its records are visible.
    Committed,
    /// Its records are discarded.
    Aborted,
    /// Nothing shows the outcome.
    Unknown(Unknown),
}

/// The reason why an outcome is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unknown {
    #[error("retention or compaction has removed the evidence")]
    Deleted,
    #[error("the evidence cannot be read")]
    Unreadable,
    #[error("the topic was truncated, or deleted and created again")]
    OtherLog,
    #[error("the copy of the offsets no longer shows its producer")]
    NoProducer,
    #[error("later offsets have replaced its own")]
    Overwritten,
    #[error("the group has no offset for its input")]
    NoOffset,
    #[error("it may have been committed without a manifest")]
    NoManifest,
    #[error("none of its other parts shows an outcome")]
    NoMarker,
    #[error("some of the records are committed and others aborted")]
    Mixed,
}

/// A producer between two of its restarts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Producer {
    pub(super) id: i64,
    pub(super) epoch: i16,
}

impl Producer {
    pub(super) fn of(batch: &BatchHead) -> Self {
        Producer {
            id: batch.producer_id,
            epoch: batch.producer_epoch,
        }
    }

    /// Returns whether a batch has records of one of its transactions.
    pub(super) fn has_written(self, batch: &BatchHead) -> bool {
        batch.kind == BatchKind::Transactional && Producer::of(batch) == self
    }
}

/// What is known about a transaction in one of its outputs.
#[derive(Clone, Copy, Debug)]
pub(super) struct Part {
    pub(super) end: End,
    /// The offset of the record whose outcome stands for all.
    pub(super) probed: i64,
    /// The offset up to which a marker was searched for.
    pub(super) searched_to: i64,
}

impl Part {
    pub(super) fn at(offset: i64) -> Self {
        Part {
            end: End::Open,
            probed: offset,
            searched_to: offset,
        }
    }
}

/// Where the markers of a transaction are searched for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Search {
    /// Below the last stable offset, which takes one small fetch.
    Stable,
    WholeLog,
}

/// What is known about a transaction's offsets.
#[derive(Clone, Copy, Debug)]
enum OffsetsEnd {
    /// What the group's offsets showed when they were last read.
    Seen(End),
    /// A later commit has built on the one before it, which proves that they were aborted.
    Skipped,
}

/// A transaction that was about to commit.
#[derive(Clone, Debug)]
pub struct Commit {
    /// What it has read and written.
    pub(super) manifest: Manifest,
    /// The offset of that manifest, if it was read from the copy.
    pub(super) manifest_offset: Option<i64>,
    /// Its producer, once its batch in the copy was read.
    pub(super) producer: Option<Producer>,
    /// The result that the coordinator has reported to that producer.
    pub(super) reported: Option<Decision>,
    offsets: OffsetsEnd,
    /// One for each of the manifest's outputs.
    pub(super) parts: Vec<Part>,
    pub(super) search: Search,
}

impl Commit {
    pub(super) fn new(manifest: Manifest) -> Self {
        Commit {
            parts: manifest.outputs.iter().map(|output| Part::at(output.run_end)).collect(),
            manifest,
            manifest_offset: None,
            producer: None,
            reported: None,
            offsets: OffsetsEnd::Seen(End::Unknown(Unknown::Overwritten)),
            search: Search::Stable,
        }
    }

    /// Returns the offset in the copy that identifies it.
    #[must_use]
    pub fn position(&self) -> i64 {
        self.manifest.position
    }

    /// Returns the id of its producer, if the copy still shows it.
    #[must_use]
    pub fn producer_id(&self) -> Option<i64> {
        self.producer.map(|producer| producer.id)
    }

    pub(super) fn offsets(&self) -> End {
        match self.offsets {
            OffsetsEnd::Seen(end) => end,
            OffsetsEnd::Skipped => End::Aborted,
        }
    }

    pub(super) fn set_offsets(&mut self, end: End) {
        if let OffsetsEnd::Seen(seen) = &mut self.offsets {
            *seen = end;
        }
    }

    /// Takes what a check has found out about a clone of this commit.
    pub(super) fn take_results(&mut self, probed: Commit) {
        self.set_offsets(probed.offsets());
        (self.parts, self.producer) = (probed.parts, probed.producer);
    }

    /// Returns its end in each partition that it wrote to.
    pub(super) fn outputs(&self) -> impl Iterator<Item = (&OutputRange, End)> {
        self.manifest.outputs.iter().zip(self.parts.iter().map(|part| part.end))
    }

    pub(super) fn end_in(&self, at: &TopicPartition) -> Option<End> {
        self.outputs().find(|(output, _)| output.at == *at).map(|(_, end)| end)
    }

    /// Returns the partitions in which it has ended this way.
    pub fn partitions(&self, wanted: End) -> impl Iterator<Item = &TopicPartition> {
        let found = self.outputs().filter(move |(_, end)| *end == wanted);
        found.map(|(output, _)| &output.at)
    }

    /// Notes a later transaction that has succeeded.
    pub(super) fn compare_with(&mut self, later: &Manifest) {
        let position = self.manifest.position;
        if self.has_succeeded() || later.position <= position {
            return;
        }
        for input in &later.inputs {
            if input.previous.is_some_and(|previous| previous < position) && self.manifest.input(&input.at).is_some() {
                self.offsets = OffsetsEnd::Skipped;
            }
        }
    }

    fn has(&self, end: End) -> bool {
        self.offsets() == end || self.partitions(end).next().is_some()
    }

    pub(super) fn has_succeeded(&self) -> bool {
        self.reported == Some(Decision::Commit)
    }

    /// Returns whether anyone can have seen it committed.
    pub(super) fn is_committed(&self) -> bool {
        self.has_succeeded() || self.has(End::Committed)
    }

    /// Returns whether a partition still lacks its marker.
    pub(super) fn is_open(&self) -> bool {
        self.has(End::Open)
    }

    pub(super) fn is_torn(&self) -> bool {
        self.is_committed() && self.has(End::Aborted)
    }

    /// Returns the outcome that its open parts must get.
    pub(super) fn outcome(&self) -> Result<Decision, Unknown> {
        if self.is_committed() {
            Ok(Decision::Commit)
        } else if self.reported == Some(Decision::Abort) || self.has(End::Aborted) {
            Ok(Decision::Abort)
        } else {
            Err(Unknown::NoMarker)
        }
    }

    /// Returns those of these commits that are torn, and that none of the others has repaired.
    pub(super) fn torn(commits: &[Commit]) -> impl Iterator<Item = &Commit> {
        let repairs = commits.iter().filter(|commit| commit.is_committed());
        let repaired = Vec::from_iter(repairs.flat_map(|repair| &repair.manifest.repairs));
        let torn = commits.iter().filter(|commit| commit.is_torn());
        torn.filter(move |commit| !repaired.contains(&&commit.manifest.position))
    }

    /// Returns a sentence to append to a remedy, if restored offsets would look the same as this torn commit.
    #[must_use]
    pub fn rewind_advice(&self) -> &'static str {
        if self.partitions(End::Aborted).next().is_some() {
            return "";
        }
        ". If you have restored earlier offsets on purpose, the repair would undo that; set them again without their metadata"
    }
}

impl fmt::Display for Commit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (position, id) = (self.manifest.position, &self.manifest.transactional_id);
        write!(f, "transaction {position} of {} is", crate::text::Printable(id))?;
        let mut separator = "";
        if self.has_succeeded() && !self.has(End::Committed) {
            f.write_str(" reported as committed")?;
            separator = ";";
        }
        for (end, state) in [
            (End::Committed, "committed"),
            (End::Aborted, "aborted"),
            (End::Open, "open"),
        ] {
            let offsets = (self.offsets() == end).then(|| "the group's offsets".to_owned());
            let mut names = Vec::from_iter(offsets.into_iter().chain(self.partitions(end).map(ToString::to_string)));
            if names.len() > LISTED {
                let more = format!("and {} more", names.len() - LISTED);
                names.splice(LISTED.., [more]);
            }
            if !names.is_empty() {
                write!(
                    f,
                    "{separator} {state} in {}",
                    crate::text::Printable(&names.join(", "))
                )?;
                separator = ";";
            }
        }
        Ok(())
    }
}
