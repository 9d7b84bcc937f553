//! Resets an application, so that it restarts without any of its state.

mod retained_input;

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_state::{InputHistory, StateDirectory, StateDirectoryConfig};

use self::retained_input::{NeededInputs, Past};
use super::admin::OffsetSpec;
use super::at_time::offsets_at;
use super::group::{BOUNDED_RUN_SUFFIX, EmptyGroupOutcome, delete_group, set_offsets};
use super::redrive::replay::redriven_after_reset;
use super::upgrade::{Clients, Topics as _, UpgradeError};
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::topology::{Topology, TopologyLock, outline_of};
use crate::upgrade::{GroupOffset, GroupType};

pub use self::retained_input::first_offsets;
pub use crate::inspect::{MovedOffset, OwnTopics, ResetPlan};

/// Where an application starts after a reset.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ResetTo {
    /// At the oldest retained records.
    #[default]
    Earliest,
    /// At the end, skipping the existing records.
    Latest,
    /// At the first record of this event time or later, milliseconds since the Unix epoch.
    Time(i64),
}

/// A tool that resets an application: it moves the input offsets, deletes the internal topics and removes the state on
/// this host. Stop all instances first. Existing output is kept, so reprocessing writes it again.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::reset::{Reset, ResetTo};
/// # fn run() -> Result<(), streams_core::kafka::reset::ResetError> {
/// let reset = Reset::new(StreamsConfig::new("billing", "localhost:9092")).to(ResetTo::Earliest);
/// println!("{:?}", reset.plan()?); // changes nothing
/// reset.apply()?;
/// # Ok(()) }
/// ```
///
/// Java: `kafka-streams-application-reset.sh` and `KafkaStreams.cleanUp()`.
#[derive(Clone, Debug)]
pub struct Reset {
    config: StreamsConfig,
    to: ResetTo,
    lock: Option<TopologyLock>,
    own: BTreeSet<String>,
    /// The inputs that the state depends on, if the topology is known.
    needed_inputs: Option<NeededInputs>,
    accepts_missing_history: bool,
}

/// A reset error.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ResetError {
    /// A broker request failed, or instances are running.
    #[error(transparent)]
    Brokers(#[from] UpgradeError),
    /// The state on this host cannot be removed.
    #[error(transparent)]
    State(#[from] streams_state::StateError),
    /// The state depends on input records that may no longer exist.
    #[error(
        "the state was computed from the records of its inputs, but {0}. A reset could delete the only correct state, so nothing was \
         changed. To go back to a savepoint, run `streams savepoint restore --replace --apply` with the application's binary. To \
         compute the state from the remaining records only, add `--accept-missing-history`"
    )]
    MissingHistory(String),
    /// The reset stopped partway.
    #[error("the reset did not finish; run it again before starting any instance. Cause: {0}")]
    Unfinished(Box<ResetError>),
}

impl Reset {
    /// Creates a reset for the application with these settings. `state.dir` refers to this host.
    #[must_use]
    pub fn new(config: StreamsConfig) -> Self {
        Reset {
            config,
            to: ResetTo::default(),
            lock: None,
            own: BTreeSet::new(),
            needed_inputs: None,
            accepts_missing_history: false,
        }
    }

    /// Sets where the application starts after the reset.
    #[must_use]
    pub fn to(mut self, to: ResetTo) -> Self {
        self.to = to;
        self
    }

    /// Sets the lockfile that identifies the internal topics. Without it, they are known only for a streams group, and from
    /// the topology history of rolling deploys.
    #[must_use]
    pub fn lock(mut self, lock: TopologyLock) -> Self {
        self.lock = Some(lock);
        self
    }

    /// Sets the topology, which shows the inputs that the state depends on. Without it, all inputs of an application with a
    /// changelog count.
    #[must_use]
    pub fn topology(mut self, topology: &Topology) -> Self {
        self.needed_inputs = Some(NeededInputs::of(topology, &self.config.application_id));
        self
    }

    /// Resets the application even if its state cannot be computed again; see [`ResetError::MissingHistory`].
    #[must_use]
    pub fn accept_missing_history(mut self) -> Self {
        self.accepts_missing_history = true;
        self
    }

    /// Declares `topic` an internal topic, so that it is deleted.
    #[must_use]
    pub fn own(mut self, topic: impl Into<String>) -> Self {
        self.own.insert(topic.into());
        self
    }

    /// Returns what [`apply`](Self::apply) would do, without changing anything.
    ///
    /// # Errors
    /// Fails if instances are running, the application has moved, a broker request fails or the state cannot be read;
    /// also with [`ResetError::MissingHistory`].
    pub fn plan(&self) -> Result<ResetPlan, ResetError> {
        Ok(self.checked_plan(&Clients::new(&self.config, "reset")?)?.0)
    }

    fn checked_plan(&self, clients: &Clients) -> Result<(ResetPlan, Past), ResetError> {
        let (plan, offsets) = self.plan_with(clients)?;
        clients.refuse_moved(&offsets)?;
        let past = Past::read(clients, offsets)?;
        if self.accepts_missing_history {
            return Ok((plan, past));
        }
        let needed = self.needed_inputs.as_ref();
        if let Some(cause) = past.missing_history(clients, &plan, needed.map(|needed| &needed.declared))? {
            return Err(ResetError::MissingHistory(cause));
        }
        // A reset to the end asks for none of the old records.
        if self.to != ResetTo::Latest
            && let Some(cause) = past.cut_input(clients, &plan, needed.and_then(|needed| needed.feeding.as_ref()))?
        {
            return Err(ResetError::MissingHistory(cause));
        }
        Ok((plan, past))
    }

    /// Also returns the group's offsets.
    fn plan_with(&self, clients: &Clients) -> Result<(ResetPlan, Vec<GroupOffset>), ResetError> {
        let application_id = &self.config.application_id;
        let group = clients.group_now()?;
        let outline = match (&self.lock, &group.kind) {
            (Some(lock), _) => outline_of(lock, application_id),
            (None, GroupType::Streams { topology }) => topology.clone(),
            (None, _) => (clients.deployed_lock()?).map_or_else(Vec::new, |lock| outline_of(&lock, application_id)),
        };
        let listed = clients
            .admin
            .list_topics(clients.timeout_ms)
            .map_err(UpgradeError::from)?;
        let existing = listed.into_iter().map(|(name, _)| name).collect();
        let mut topics = OwnTopics::of(application_id, &outline, &group.offsets, &existing, &self.own);
        let state = self.state()?;
        // Without a topology and without offsets, only the state directory knows the inputs.
        if let Some(history) = state.as_ref().and_then(|state| state.input_history())
            && outline.is_empty()
        {
            let is_input = |topic: &&str| !topics.own.contains(*topic) && !topics.doubtful.contains(*topic);
            let inputs: Vec<String> = history.topics().filter(is_input).map(str::to_owned).collect();
            topics.inputs.extend(inputs);
        }
        let partitions = clients.partitions_of(topics.inputs.iter().map(String::as_str))?;
        let list = |which| clients.offsets(&partitions, which);
        let found = match self.to {
            ResetTo::Earliest => list(OffsetSpec::Earliest)?,
            ResetTo::Latest => list(OffsetSpec::Latest)?,
            ResetTo::Time(time_ms) => offsets_at(time_ms, list(OffsetSpec::Latest)?, list)?,
        };
        let to = found
            .into_iter()
            .map(|(at, offset)| (at.topic.to_string(), at.partition, offset));
        let to: Vec<(String, i32, i64)> = to.collect();
        let plan = ResetPlan {
            application_id: application_id.clone(),
            offsets: ResetPlan::moves(&group.offsets, &to),
            deleted_topics: topics.own,
            doubtful_topics: topics.doubtful,
            local_tasks: state.map_or_else(|| Ok(Vec::new()), |state| tasks(&state))?,
        };
        Ok((plan, group.offsets))
    }

    /// Resets the application and returns the changes.
    ///
    /// # Errors
    /// As [`plan`](Self::plan); [`ResetError::Unfinished`] if the reset may be partly applied.
    pub fn apply(&self) -> Result<ResetPlan, ResetError> {
        let clients = Clients::new(&self.config, "reset")?;
        let (plan, past) = self.checked_plan(&clients)?;
        if !matches!(self.to, ResetTo::Latest)
            && let Some(records) = redriven_after_reset(&self.config, &plan)
        {
            tracing::warn!(
                records,
                "these records were redriven, so the replay can process both them and their copies"
            );
        }
        let done = self.execute(&clients, &plan, &past);
        done.map_err(|error| ResetError::Unfinished(Box::new(error)))?;
        Ok(plan)
    }

    /// Deletes the application's own topics and groups, for example after it has reprocessed the input of another one.
    ///
    /// # Errors
    /// As [`apply`](Self::apply).
    pub fn delete(&self) -> Result<(), ResetError> {
        let clients = Clients::new(&self.config, "reset")?;
        let (plan, _) = self.plan_with(&clients)?;
        let mut topics = plan.deleted_topics.iter();
        topics.try_for_each(|topic| clients.delete_everywhere(topic))?;
        clients.delete_saved_offsets()?;
        for suffix in ["", BOUNDED_RUN_SUFFIX] {
            let mut target = clients.target.clone();
            target.group_id.push_str(suffix);
            delete_group(&target).map_err(UpgradeError::from)?;
        }
        Ok(())
    }

    /// Applies the plan, changelogs first. Local state left by a crash then does not match the new changelogs, so an
    /// instance that starts too early stops with an error.
    fn execute(&self, clients: &Clients, plan: &ResetPlan, past: &Past) -> Result<(), ResetError> {
        for topic in &plan.deleted_topics {
            clients.delete_everywhere(topic)?;
        }
        clients.clear_history()?;
        clients.delete_saved_offsets()?;
        // A streams group keeps its topology and the offsets of its internal topics.
        let live = || UpgradeError::Live {
            group: plan.application_id.clone(),
            members: vec!["a member that just joined".to_owned()],
        };
        if delete_group(&clients.target).map_err(UpgradeError::from)? == EmptyGroupOutcome::HasMembers {
            return Err(live().into());
        }
        let offset =
            |moved: &MovedOffset| past.offset_after(&TopicPartition::new(&*moved.topic, moved.partition), moved.to);
        let offsets: Vec<GroupOffset> = plan.offsets.iter().map(offset).collect();
        if set_offsets(&clients.target, &offsets).map_err(UpgradeError::from)? == EmptyGroupOutcome::HasMembers {
            return Err(live().into());
        }
        if let Some(state) = self.state()? {
            // No task is open, because this process holds the directory lock.
            state.clean_up(i64::MAX, 0)?;
            state.store_input_history(&InputHistory::default())?;
        }
        Ok(())
    }

    /// Locks and returns the application's state directory on this host, if it has one, so that no instance can use it.
    fn state(&self) -> Result<Option<Arc<StateDirectory>>, ResetError> {
        let config = StateDirectoryConfig::new(&self.config.state_dir, &self.config.application_id);
        match StateDirectory::exists(&config) {
            true => Ok(Some(StateDirectory::open(config)?)),
            false => Ok(None),
        }
    }
}

fn tasks(state: &Arc<StateDirectory>) -> Result<Vec<String>, ResetError> {
    let folders = state.task_directories()?;
    Ok(folders.into_iter().map(|folder| folder.task).collect())
}
