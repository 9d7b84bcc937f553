//! The report and errors of resharding.

use std::fmt;

use super::{Counts, ReshardBlocker};
use crate::codec::CodecError;
use crate::kafka::errors::ClientError;
use crate::kafka::redrive::RedriveError;
use crate::kafka::upgrade::UpgradeError;
use crate::reshard::Plan;
use crate::topology::TopologyError;

/// The actual or predicted outcome of resharding.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ReshardReport {
    /// The new `application.id`.
    pub application_id: String,
    /// Whether the new application may be started now.
    pub applied: bool,
    /// The stores whose rows can all be placed.
    pub stores: Vec<ReshardedStore>,
    /// Warnings that do not block resharding.
    pub warnings: Vec<String>,
    /// The problems that must be resolved first.
    pub obstacles: Vec<ReshardBlocker>,
}

/// A store's changelog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReshardedStore {
    /// The store.
    pub store: String,
    /// Its partitions.
    pub partitions: Counts,
    /// The number of records read, including tombstones.
    pub records: u64,
}

/// A resharding error. The old application is unchanged, except that a failure in the last step leaves it retired.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ReshardError {
    /// Blockers must be resolved first.
    #[error(
        "cannot reshard the application:{}", .0.iter().map(|obstacle| format!("\n- {obstacle}")).collect::<String>())]
    Obstacles(Vec<ReshardBlocker>),
    /// This application ran, or this topic was written, while rows were copied.
    #[error("{0} was in use during the reshard; keep all instances stopped and run this command again with --replace")]
    Disturbed(String),
    /// The topology does not fit the topics.
    #[error(transparent)]
    Topology(#[from] TopologyError),
    /// A task's clocks do not fit in the offset metadata.
    #[error(transparent)]
    Clocks(#[from] CodecError),
    /// A group has members, or records cannot be read or written.
    #[error(transparent)]
    Cluster(#[from] UpgradeError),
    /// The dead-letter topic cannot be read.
    #[error(transparent)]
    DeadLetters(#[from] RedriveError),
    /// A request about topics failed.
    #[error(transparent)]
    Topics(#[from] ClientError),
}

impl ReshardReport {
    pub(super) fn of(application_id: &str, plan: &Plan) -> Self {
        let unlogged = plan.unlogged.iter();
        let mut warnings: Vec<String> = unlogged
            .map(|store| format!("store {store} has no changelog and will start empty"))
            .collect();
        if plan.clocks_apart_ms > 0 {
            warnings.push(format!(
                "merged tasks have stream times {} ms apart and will continue from the latest; records more than the \
                 grace period behind it will be late",
                plan.clocks_apart_ms
            ));
        }
        if plan
            .moves
            .iter()
            .any(|moving| moving.counts.old == 1 && moving.counts.differ())
        {
            warnings.push(
                "the partitioner cannot be verified with a single partition; records must be partitioned by the \
                 murmur2 hash of their keys"
                    .to_owned(),
            );
        }
        ReshardReport {
            application_id: application_id.to_owned(),
            applied: false,
            stores: Vec::new(),
            warnings,
            obstacles: plan.obstacles.clone(),
        }
    }
}

impl fmt::Display for ReshardedStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Counts { old, new } = self.partitions;
        write!(
            f,
            "{}: {} records, from {old} to {new} partitions",
            self.store, self.records
        )
    }
}

impl fmt::Display for ReshardReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.stores.iter().try_for_each(|store| writeln!(f, "{store}"))?;
        self.warnings
            .iter()
            .try_for_each(|warning| writeln!(f, "Warning: {warning}."))?;
        self.obstacles
            .iter()
            .try_for_each(|obstacle| writeln!(f, "Blocker: {obstacle}."))?;
        match self.applied {
            true => write!(
                f,
                "Done. Start the application with application.id={}. The old id is retired. Run `streams savepoint create` \
                 with the new id, because earlier savepoints have the old partition count.",
                self.application_id
            ),
            false if self.obstacles.is_empty() => f.write_str(
                "No blockers found, and nothing was changed. Add the partitions to the inputs, then run again with \
                 --apply. Kafka cannot remove partitions; to use fewer, specify another topic with --input.",
            ),
            false => f.write_str("Nothing was changed."),
        }
    }
}
