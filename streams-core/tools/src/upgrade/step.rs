//! Derives the next upgrade step from the saved file and the brokers' state. The same logic serves the first run and a
//! rerun after a crash at any point.

use std::collections::BTreeMap;
use std::fmt;

use super::{GroupOffset, SavedGroup};
use crate::codec::CommitMetadata;

/// The type of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GroupType {
    /// The group does not exist.
    Absent,
    /// A streams group, which stores its topology ([`outline`](super::outline)).
    Streams {
        /// The topology; empty while the brokers don't show it, because a source topic is missing.
        topology: Vec<String>,
    },
    /// A classic group. It has no topology, and becomes a streams group when a streams member joins.
    Classic,
    /// A consumer group (KIP-848), which never becomes a streams group.
    Consumer,
}

/// A group without members.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupNow {
    /// Its type.
    pub kind: GroupType,
    /// Its committed offsets.
    pub offsets: Vec<GroupOffset>,
}

/// The next step of an upgrade.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Write the group's offsets to the file.
    Save,
    /// Delete the group; its offsets are in the file.
    Delete,
    /// Commit these offsets of the file, which the group does not have.
    Commit(Vec<GroupOffset>),
    /// The upgrade is finished.
    Done(Outcome),
}

impl Step {
    /// Returns a machine-readable label: `save`, `delete`, `commit` or `done`.
    #[must_use]
    pub fn word(&self) -> &'static str {
        match self {
            Self::Save => "save",
            Self::Delete => "delete",
            Self::Commit(_) => "commit",
            Self::Done(_) => "done",
        }
    }
}

/// The outcome of an upgrade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// There was no group. The new version creates one.
    NoGroup,
    /// The group has no topology and adopts the new version's automatically.
    TakesAnyTopology,
    /// The group has the topology of the new version.
    SameTopology,
    /// The offsets are committed for a group without topology.
    Restored,
    /// Another version has already taken over, at or after the saved offsets.
    TakenOver,
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoGroup => "The application has no group yet; the new version will create it.",
            Self::TakesAnyTopology => "The group stores no topology, so it accepts the new one. Start the new version.",
            Self::SameTopology => "The group already has the new topology. Start the new version.",
            Self::Restored => {
                "The offsets are committed, and the group will adopt the topology of the next member that joins. Start \
                 the new version."
            }
            Self::TakenOver => {
                "The upgrade is already complete: the group has a new topology and all the saved offsets."
            }
        })
    }
}

/// A conflict in which the group's offsets are lower than the saved ones, or some are missing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Disagreement {
    /// The partitions: topic, partition, saved offset, committed offset (`None` = none).
    pub partitions: Vec<(String, i32, i64, Option<i64>)>,
}

impl fmt::Display for Disagreement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let each = self.partitions.iter().map(|(topic, partition, saved, committed)| {
            let committed = committed.map_or_else(|| "none".to_owned(), |offset| offset.to_string());
            format!("{topic}-{partition}: saved {saved}, committed {committed}")
        });
        f.write_str(&each.collect::<Vec<_>>().join("; "))
    }
}

impl std::error::Error for Disagreement {}

/// Returns the next step for a group without members. `wanted` is the new version's [`outline`](super::outline), if
/// known. A group that already has it is left unchanged.
///
/// # Errors
/// [`Disagreement`] if an instance ran without its offsets after the group was deleted. An operator must decide which
/// offsets are right.
///
/// # Example
/// ```
/// use streams_core::upgrade::{GroupNow, GroupType, Outcome, Step, next_step};
/// let group = GroupNow { kind: GroupType::Classic, offsets: Vec::new() };
/// assert_eq!(next_step(None, &group, None)?, Step::Done(Outcome::TakesAnyTopology));
/// # Ok::<(), streams_core::upgrade::Disagreement>(())
/// ```
pub fn next_step(saved: Option<&SavedGroup>, now: &GroupNow, wanted: Option<&[String]>) -> Result<Step, Disagreement> {
    let has_wanted = matches!(&now.kind, GroupType::Streams { topology } if Some(&**topology) == wanted);
    let Some(saved) = saved else {
        return Ok(match now.kind {
            _ if has_wanted => Step::Done(Outcome::SameTopology),
            GroupType::Absent => Step::Done(Outcome::NoGroup),
            GroupType::Classic => Step::Done(Outcome::TakesAnyTopology),
            GroupType::Streams { .. } | GroupType::Consumer => Step::Save,
        });
    };
    let as_saved = match &now.kind {
        // A topology that is not shown may be the old one. Starting over is harmless, whereas stopping would leave it
        // in place.
        GroupType::Streams { topology } => *topology == saved.topology || topology.is_empty(),
        GroupType::Consumer => saved.topology.is_empty(),
        GroupType::Classic => saved.classic_is_old,
        GroupType::Absent => false,
    };
    // The old version does not need offsets for the new version's topics.
    let begins = if as_saved { &[][..] } else { &saved.begins };
    let stays = |offset: &&GroupOffset| {
        begins
            .iter()
            .all(|begin| (&begin.topic, begin.partition) != (&offset.topic, offset.partition))
    };
    let found = Comparison::of(saved.offsets.iter().filter(stays).chain(begins), now);
    if found.missing.is_empty() && found.behind.is_empty() {
        return Ok(match now.kind {
            _ if has_wanted && as_saved => Step::Done(Outcome::SameTopology),
            // It has run since, or was never touched.
            _ if as_saved && found.moved => Step::Save,
            _ if as_saved => Step::Delete,
            GroupType::Streams { .. } => Step::Done(Outcome::TakenOver),
            _ => Step::Done(Outcome::Restored),
        });
    }
    if found.behind.is_empty() && !found.moved {
        return Ok(Step::Commit(found.missing));
    }
    let missing = found.missing.into_iter();
    let missing = missing.map(|saved| (saved.topic, saved.partition, saved.offset, None));
    Err(Disagreement {
        partitions: found.behind.into_iter().chain(missing).collect(),
    })
}

/// A comparison of the group's offsets with the saved ones.
#[derive(Default)]
struct Comparison {
    missing: Vec<GroupOffset>,
    behind: Vec<(String, i32, i64, Option<i64>)>,
    /// Whether the group has an offset that is newer than the saved one, or that was not saved.
    moved: bool,
}

impl Comparison {
    fn of<'a>(saved: impl Iterator<Item = &'a GroupOffset>, now: &GroupNow) -> Self {
        let key = |offset: &GroupOffset| (offset.topic.clone(), offset.partition);
        let mut committed: BTreeMap<_, _> = now.offsets.iter().map(|offset| (key(offset), offset)).collect();
        let mut found = Self::default();
        for saved in saved {
            match committed.remove(&key(saved)) {
                None => found.missing.push(saved.clone()),
                Some(now) if now.offset < saved.offset => {
                    let (topic, partition) = key(saved);
                    found.behind.push((topic, partition, saved.offset, Some(now.offset)));
                }
                Some(now) => found.moved |= now.offset > saved.offset || !has_same_clocks(now, saved),
            }
        }
        found.moved |= !committed.is_empty();
        found
    }
}

/// Compares only the values of the clocks. The saved offsets have the new names of renamed stores, and lack the marks of
/// those and of dropped ones. That difference is not progress.
fn has_same_clocks(one: &GroupOffset, other: &GroupOffset) -> bool {
    let clocks = |offset: &GroupOffset| {
        let metadata = CommitMetadata::decode(&offset.metadata).ok()?.without_marks();
        let mut values = Vec::from_iter(metadata.entries.into_values());
        values.sort_unstable();
        Some((metadata.partition_time_ms, values))
    };
    one.metadata == other.metadata || matches!((clocks(one), clocks(other)), (Some(one), Some(other)) if one == other)
}

#[cfg(test)]
mod tests;
