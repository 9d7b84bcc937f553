//! What is known about the end of one transaction.

use std::fmt;

use streams_core_record::__private::{Manifest, OutputRange};

use crate::TopicPartition;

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
    /// Its records are deleted or may not be read, or later offsets have replaced its own.
    Unknown,
}

/// A transaction that was about to commit.
#[derive(Clone, Debug)]
pub struct Commit {
    /// What it has read and written.
    pub manifest: Manifest,
    /// The id of its producer, once its batch in the copy was read.
    pub producer_id: Option<i64>,
    /// Whether its producer was told that it is committed, and has built on that.
    pub has_succeeded: bool,
    /// The end of its offsets.
    pub offsets: End,
    /// Whether a later commit has built on the one before it, which proves that its offsets were aborted.
    pub(super) is_replaced: bool,
    /// Its end in each of the manifest's outputs, with the offset up to which a marker was searched for.
    pub(super) ends: Vec<(End, i64)>,
    /// Whether a marker beyond the last stable offset is worth searching for.
    pub(super) is_urgent: bool,
}

impl Commit {
    pub(super) fn new(manifest: Manifest) -> Self {
        let ends = manifest.outputs.iter().map(|output| (End::Open, output.run_end));
        Commit {
            ends: ends.collect(),
            manifest,
            producer_id: None,
            has_succeeded: false,
            offsets: End::Unknown,
            is_replaced: false,
            is_urgent: false,
        }
    }

    /// Returns its end in each partition that it wrote to.
    pub fn outputs(&self) -> impl Iterator<Item = (&OutputRange, End)> {
        (self.manifest.outputs.iter()).zip(self.ends.iter().map(|(end, _)| *end))
    }

    /// Returns the partitions in which it has ended this way.
    pub fn partitions(&self, wanted: End) -> impl Iterator<Item = &TopicPartition> {
        let found = self.outputs().filter(move |(_, end)| *end == wanted);
        found.map(|(output, _)| &output.at)
    }

    /// Notes a later transaction that has succeeded.
    pub(super) fn compare_with(&mut self, later: &Manifest) {
        let position = self.manifest.position;
        let mut skipping = later
            .inputs
            .iter()
            .filter(|input| (0..position).contains(&input.previous));
        if position < later.position && skipping.any(|input| self.manifest.inputs.iter().any(|own| own.at == input.at))
        {
            (self.is_replaced, self.offsets) = (true, End::Aborted);
        }
    }

    fn has(&self, end: End) -> bool {
        self.offsets == end || self.partitions(end).next().is_some()
    }

    /// Returns whether anyone can have seen it committed.
    #[must_use]
    pub fn is_committed(&self) -> bool {
        self.has_succeeded || self.has(End::Committed)
    }

    /// Returns whether a partition still lacks its marker.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.has(End::Open)
    }

    /// Returns those of these commits that are torn, and that none of the others has repaired.
    pub fn torn(commits: &[Commit]) -> impl Iterator<Item = &Commit> {
        let repairs = commits.iter().filter(|commit| commit.is_committed());
        let repaired = Vec::from_iter(repairs.flat_map(|repair| &repair.manifest.repairs));
        commits.iter().filter(move |commit| {
            commit.is_committed() && commit.has(End::Aborted) && !repaired.contains(&&commit.manifest.position)
        })
    }
}

impl fmt::Display for Commit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (position, id) = (self.manifest.position, &self.manifest.transactional_id);
        write!(f, "transaction {position} of {} is", crate::text::Printable(id))?;
        let mut separator = "";
        if self.has_succeeded && !self.has(End::Committed) {
            f.write_str(" reported as committed")?;
            separator = ";";
        }
        for (end, state) in [
            (End::Committed, "committed"),
            (End::Aborted, "aborted"),
            (End::Open, "open"),
        ] {
            let offsets = (self.offsets == end).then(|| "the group's offsets".to_owned());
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
