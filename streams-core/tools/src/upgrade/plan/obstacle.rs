//! Problems that block an upgrade, and their remedies.

use std::fmt;

use crate::topology::LockFinding;

/// A problem that must be resolved before an upgrade.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum UpgradeBlocker {
    /// The new version cannot use the existing data.
    Unusable(LockFinding),
    /// A generated name is ambiguous.
    Unsure {
        /// The store or repartition topic.
        name: String,
        /// The other candidate.
        like: String,
    },
    /// The old version left unprocessed records in a repartition topic that the new version does not read.
    Unread {
        /// The repartition topic.
        topic: String,
        /// The number of records.
        records: u64,
        /// Whether the new version is known. If not, it may read the topic.
        known: bool,
    },
    /// A removed store has records that still owe a result. The text names it, and the remedy.
    Owed(String),
    /// The new changelog of a renamed store already holds records.
    Taken {
        /// The changelog under the old name.
        from: String,
        /// The one under the new name.
        to: String,
    },
    /// An existing topic has a different partition count than the new version needs.
    Partitions {
        /// The topic.
        topic: String,
        /// Its partition count.
        there: i32,
        /// The required count.
        wanted: i32,
    },
    /// Stores have generated names, and the lockfile of the new version is missing.
    GeneratedNames {
        /// Their changelogs.
        changelogs: Vec<String>,
    },
    /// Some stores were removed and others added, and the old version's lockfile is missing.
    Unpaired {
        /// The changelogs that the new version does not use.
        dropped: Vec<String>,
        /// The empty changelogs of the new version.
        added: Vec<String>,
    },
    /// In event-time and log-time order, records above a committed offset are already processed.
    ProcessedAhead {
        /// The repartition topic.
        topic: String,
    },
}

impl fmt::Display for UpgradeBlocker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unusable(finding) => write!(f, "{}: {}", finding.what, finding.advice),
            Self::Unsure { name, like } => write!(
                f,
                "`{name}` and `{like}` have generated names and the same structure, so it is unclear which one owns \
                 the existing rows. In the new version, give the existing operator its old name explicitly"
            ),
            Self::Unread { topic, records, known } => {
                let reader = if *known {
                    "the new version does not read"
                } else {
                    "the new version may not read"
                };
                write!(
                    f,
                    "{records} unprocessed records in {topic}, which {reader}, would be lost, because only the old \
                     topology can process them. Keep the operator's name in the new version. Or stop the producers of \
                     the application's inputs, run the old version until this topic is drained, stop it, and upgrade \
                     again. To discard the records, pass --give-up {topic} (`Upgrade::give_up`)"
                )?;
                if !known {
                    f.write_str(". If the new version does read the topic, pass its lockfile with --to")?;
                }
                Ok(())
            }
            Self::Owed(problem) => f.write_str(problem),
            Self::Taken { from, to } => write!(
                f,
                "cannot copy {from} to {to}, which holds records of another store or of an earlier version. If this \
                 upgrade already finished, they belong to the new version and no action is needed. Otherwise give the \
                 store its old name, or delete topic {to} first if its records are not needed"
            ),
            Self::GeneratedNames { changelogs } => write!(
                f,
                "the stores of {} have generated names, which change when an operator is inserted or removed, and the new version \
                 would then start without their rows. Pass the lockfiles of both versions: `--from topology.lock.before --to \
                 topology.lock`. If the new version has no lockfile and keeps these names, pass `--anyway`",
                changelogs.join(", ")
            ),
            Self::Unpaired { dropped, added } => write!(
                f,
                "the new version does not use {} and starts {} empty, so a store may have been renamed. Pass the lockfile of the \
                 old version too: `--from topology.lock.before`. To continue without the rows, pass `--give-up {}`",
                dropped.join(", "),
                added.join(", "),
                dropped.join(" --give-up ")
            ),
            Self::ProcessedAhead { topic } => write!(
                f,
                "{topic} was read in event-time or log-time order, and records above its committed offsets are already processed. \
                 The new version would process them again. If it keeps that setting and that topic, pass the setting to this \
                 command too. Otherwise run the old version with `run_until(RunUntil::now())` first, which drains the topic"
            ),
            Self::Partitions { topic, there, wanted } => write!(
                f,
                "{topic} has {there} partitions, but the new version needs {wanted} to match its upstream topics, so \
                 keys would be looked up in the wrong partitions. Restore the inputs' original partition count (with a \
                 new topic, if partitions were added), or start over with another application.id"
            ),
        }
    }
}
