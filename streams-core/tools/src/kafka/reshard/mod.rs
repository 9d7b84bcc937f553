//! Changes a stateful application's partition count by executing the plan of [`crate::reshard`].

mod cluster_state;
mod copy;
mod report;

use std::collections::BTreeMap;

use crate::config::StreamsConfig;
use crate::topology::Topology;
use cluster_state::ClusterState;

pub use crate::reshard::{Counts, ReshardBlocker};
pub use report::{ReshardError, ReshardReport, ReshardedStore};

/// A tool that changes an application's partition count and keeps its state. It repartitions the changelog rows by
/// murmur2 into the changelogs of a new `application.id`, which resumes where the old one stopped, with its open
/// windows and stream time. Stop all instances first.
///
/// The new counts are those that the topology needs now, because of inputs with added partitions,
/// [replacement inputs](Self::input), or a `repartition` with an explicit count. The old id keeps its topics and
/// offsets and is marked as retired, so it cannot start again. Offsets are committed last: start the new id only after
/// [`run`](Self::run) succeeds.
///
/// Memory use is bounded, but a versioned store's records are all held unless the new count is a multiple of the old.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::reshard::{Reshard, ReshardError};
/// # fn run(topology: streams_core::topology::Topology) -> Result<(), ReshardError> {
/// let reshard = Reshard::new(topology, StreamsConfig::new("billing", "localhost:9092"), "billing-24");
/// println!("{}", reshard.preview(Some(24))?); // before partitions are added, which cannot be undone
/// // kafka-topics.sh --alter --topic usage --partitions 24
/// println!("{}", reshard.run(|store| eprintln!("{store}"))?);
/// # Ok(()) }
/// ```
///
/// Not in Java, where the application must be reset.
#[derive(Clone)]
pub struct Reshard {
    topology: Topology,
    config: StreamsConfig,
    new_id: String,
    instead_of: BTreeMap<String, String>,
    replace: bool,
    overlap_ms: i64,
    leave_dead_letters: bool,
}

impl Reshard {
    /// Creates a reshard from the old application's `config` to the `application.id` `new_id`.
    #[must_use]
    pub fn new(topology: Topology, config: StreamsConfig, new_id: impl Into<String>) -> Self {
        Reshard {
            topology,
            config,
            new_id: new_id.into(),
            instead_of: BTreeMap::new(),
            replace: false,
            overlap_ms: 0,
            leave_dead_letters: false,
        }
    }

    /// Replaces the input `old`, which the old application must have read to its end, with `new`, which is read from
    /// its beginning. Use this to reduce the partition count.
    #[must_use]
    pub fn input(mut self, old: impl Into<String>, new: impl Into<String>) -> Self {
        self.instead_of.insert(new.into(), old.into());
        self
    }

    /// Sets how much older than the old input's latest record the records of a [replacement input](Self::input) may be,
    /// in milliseconds. Keep it within the shortest grace period. Default: 0.
    #[must_use]
    pub fn overlap_ms(mut self, overlap_ms: i64) -> Self {
        self.overlap_ms = overlap_ms;
        self
    }

    /// Proceeds despite dead-letter records that were not redriven. Never redrive them: they refer to old partitions.
    #[must_use]
    pub fn leave_dead_letters(mut self) -> Self {
        self.leave_dead_letters = true;
        self
    }

    /// Deletes the new id's internal topics left by an interrupted attempt. Never applies to an id that has offsets.
    #[must_use]
    pub fn replace(mut self) -> Self {
        self.replace = true;
        self
    }

    /// Reads and checks every row without changing anything. `partitions` simulates that count for every input; a
    /// warning names each input that must in fact get it.
    ///
    /// # Errors
    /// Fails if the group has members, an input is missing or a broker request fails. Blockers are in the report.
    pub fn preview(&self, partitions: Option<i32>) -> Result<ReshardReport, ReshardError> {
        let ClusterState {
            old, plan, conditions, ..
        } = ClusterState::at(self, partitions)?;
        let mut report = ReshardReport::of(&self.new_id, &plan);
        report.warnings.extend(conditions);
        for moving in &plan.moves {
            match copy::check(&old, moving) {
                Err(ReshardError::Obstacles(found)) => report.obstacles.extend(found),
                checked => report.stores.push(checked?),
            }
        }
        Ok(report)
    }

    /// Reshards the application. Calls `tell` with a store's progress after every million records and at its end.
    ///
    /// # Errors
    /// As [`preview`](Self::preview); also on blockers, or if an application ran concurrently. Do not start the new id.
    pub fn run(&self, mut tell: impl FnMut(&ReshardedStore)) -> Result<ReshardReport, ReshardError> {
        let look = ClusterState::at(self, None)?;
        if !look.plan.obstacles.is_empty() {
            return Err(ReshardError::Obstacles(look.plan.obstacles));
        }
        let mut report = ReshardReport::of(&self.new_id, &look.plan);
        for (topic, (before, counts)) in &look.plan.topics {
            look.new.make_like(before, topic, counts.new)?;
        }
        for moving in &look.plan.moves {
            report.stores.push(copy::write(&look.old, moving, &mut tell)?);
        }
        let offsets = look.first_offsets()?;
        look.is_undisturbed()?;
        // In this order, there is no moment at which both ids can start.
        look.retire_old_id()?;
        look.new.commit(&offsets)?;
        report.applied = true;
        Ok(report)
    }
}
