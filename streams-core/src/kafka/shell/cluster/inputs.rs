//! Keeps an instance's plan in step with the topics that match its patterns.
//!
//! Each instance lists the topics in the background, and its members start a rebalance when they have changed. The leader and each
//! stream thread list them again in a rebalance, so a thread knows at least the topics that its assignment is based on.
//!
//! An unknown topic can have records from the last listing on. Ordered tasks therefore hold back the records after that time, as
//! they do for a quiet partition.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use super::REQUEST_TIMEOUT_MS;
use crate::config::StreamsConfig;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::admin::AdminClient;
use crate::kafka::errors::ClientError;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::sync::lock;
use crate::membership::classic::MatchedTopics;
use crate::topology::{
    InternalTopicDefaults, Topology, TopologyError, TopologyPlan, check_pattern_counts, is_reserved, matches_pattern,
    plan_of, unmatched_patterns,
};

/// The most of `max.input.delay.ms` that is granted to a new topic's first record, in milliseconds. A very long delay keeps
/// partitions from becoming idle, but must not stop all tasks.
const MAX_DELAY_MS: i64 = 1_000;

/// The start of the status that a leader reports while a pattern has no topic.
pub(crate) const NO_MATCH: &str = "no topic matches the pattern";
/// The start of the status that it reports for matching topics that the topology cannot read.
pub(crate) const UNREADABLE: &str = "cannot read the topics that match";

/// The topology and its plan for one set of matching topics.
pub(crate) struct Inputs {
    pub(crate) topology: Arc<Topology>,
    pub(crate) plan: Arc<TopologyPlan>,
    pub(crate) matched: MatchedTopics,
    /// The matching topics that have appeared while the instance was running.
    pub(crate) new_topics: BTreeSet<String>,
}

impl Inputs {
    /// Returns the message about the patterns without topics, if there are any.
    pub(crate) fn unmatched(&self) -> Option<String> {
        let patterns = unmatched_patterns(&self.topology);
        (!patterns.is_empty()).then(|| format!("{NO_MATCH} `{}`", patterns.join("` or `")))
    }
}

/// The inputs of an instance. They change only if the topology has a pattern without topics.
pub(crate) struct InputTopics {
    /// As the application has built it.
    topology: Arc<Topology>,
    config: StreamsConfig,
    defaults: InternalTopicDefaults,
    has_patterns: bool,
    state: Mutex<State>,
}

struct State {
    current: Arc<Inputs>,
    /// The dead-letter topic of the error handlers.
    dead_letters: Option<Arc<str>>,
    is_fixed: bool,
    /// The numbers of the last listing that was started, and of the last that was applied.
    started: u64,
    applied: u64,
    /// The wall clock when the applied listing was started.
    listed_ms: i64,
    /// Ends the background thread when it is dropped.
    watch: Option<Sender<()>>,
}

impl InputTopics {
    pub(crate) fn new(
        topology: &Arc<Topology>,
        plan: &Arc<TopologyPlan>,
        config: &StreamsConfig,
        defaults: InternalTopicDefaults,
    ) -> Self {
        let current = Inputs {
            topology: Arc::clone(topology),
            plan: Arc::clone(plan),
            matched: MatchedTopics::default(),
            new_topics: BTreeSet::new(),
        };
        let has_patterns = current.unmatched().is_some();
        InputTopics {
            topology: Arc::clone(topology),
            config: config.clone(),
            defaults,
            has_patterns,
            state: Mutex::new(State {
                current: Arc::new(current),
                dead_letters: None,
                is_fixed: !has_patterns,
                started: 0,
                applied: 0,
                listed_ms: i64::MIN,
                watch: None,
            }),
        }
    }

    pub(crate) fn current(&self) -> Arc<Inputs> {
        Arc::clone(&lock(&self.state).current)
    }

    pub(crate) fn matched(&self) -> MatchedTopics {
        self.current().matched.clone()
    }

    /// Returns the source time from which the ordered tasks of `plan` could miss the records of a new topic.
    pub(crate) fn hold_ms(&self, plan: &Arc<TopologyPlan>) -> Option<i64> {
        let state = self
            .has_patterns
            .then(|| lock(&self.state))
            .filter(|state| !state.is_fixed)?;
        let delay_ms = self.config.max_input_delay_ms.clamp(0, MAX_DELAY_MS);
        Some(match Arc::ptr_eq(plan, &state.current.plan) {
            true => state.listed_ms.saturating_sub(delay_ms),
            false => i64::MIN,
        })
    }

    /// Lists the topics now, and then on a thread with this name until [`stop_watching`](Self::stop_watching).
    pub(crate) fn watch(self: &Arc<Self>, name: String, admin: &AdminClient) -> ProcessResult {
        if lock(&self.state).is_fixed {
            return Ok(());
        }
        let listed = self.refresh(admin, REQUEST_TIMEOUT_MS);
        // The thread repeats a failed request.
        drop(listed.map_err(|message| Error::Topics { message })?);
        let ((alive, stopped), topics, admin) = (channel::<()>(), Arc::clone(self), admin.clone());
        lock(&self.state).watch = Some(alive);
        let pause = Duration::from_millis(self.config.pattern_refresh_interval_ms.unsigned_abs());
        let watch = move || {
            let mut was_failing = false;
            while stopped.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                // The leader's next check stops the application if it cannot read the topics.
                let error = topics.refresh(&admin, REQUEST_TIMEOUT_MS).ok().and_then(Result::err);
                let is_new = !std::mem::replace(&mut was_failing, error.is_some());
                if let Some(error) = error.filter(|_| is_new && lock(&topics.state).watch.is_some()) {
                    tracing::warn!(%error, "failed to list the topics that match a pattern; ordered tasks wait until that succeeds");
                }
            }
        };
        let started = std::thread::Builder::new().name(name).spawn(watch);
        started.map_err(|error| bug(format!("failed to start the thread that lists the topics: {error}")))?;
        Ok(())
    }

    pub(crate) fn stop_watching(&self) {
        lock(&self.state).watch = None;
    }

    pub(crate) fn set_dead_letter_topic(&self, topic: Option<Arc<str>>) {
        lock(&self.state).dead_letters = topic;
    }

    /// Returns the plan for the topics that a leader has assigned, which this instance may not have listed yet.
    pub(crate) fn plan_for<'t>(&self, topics: impl Iterator<Item = &'t str>) -> Arc<TopologyPlan> {
        let current = self.current();
        let external = topics.filter(|topic| !current.plan.reads_repartition(topic));
        let planned = self.has_patterns.then(|| self.plan(external).ok()).flatten();
        planned.map_or_else(|| Arc::clone(&current.plan), |(_, plan)| Arc::new(plan))
    }

    fn plan<'t>(&self, topics: impl Iterator<Item = &'t str>) -> Result<(Topology, TopologyPlan), TopologyError> {
        let topology = self.topology.with_topics(topics);
        let plan = plan_of(&topology, &self.config.application_id, &self.defaults)?;
        Ok((topology, plan))
    }

    /// Lists the topics for the last time, because a bounded run has no end offsets for later ones.
    pub(crate) fn fix(&self, admin: impl FnOnce() -> ProcessResult<AdminClient>) -> ProcessResult<Arc<Inputs>> {
        if !self.has_patterns {
            return Ok(self.current());
        }
        let failed = |message| Box::new(Error::Topics { message });
        let listed = self.refresh(&admin()?, REQUEST_TIMEOUT_MS).map_err(failed)?;
        let inputs = listed.map_err(|error| failed(error.to_string()))?;
        if let Some(message) = inputs.unmatched() {
            return Err(failed(format!("{message}, so a bounded run has no input")));
        }
        lock(&self.state).is_fixed = true;
        Ok(inputs)
    }

    /// Lists the topics and returns the inputs. The outer error is the reason why the topology cannot read them; the inner one is a
    /// failed request.
    pub(crate) fn refresh(
        &self,
        admin: &AdminClient,
        timeout_ms: u64,
    ) -> Result<Result<Arc<Inputs>, ClientError>, String> {
        let (number, started_ms) = {
            let mut state = lock(&self.state);
            if state.is_fixed {
                return Ok(Ok(Arc::clone(&state.current)));
            }
            state.started += 1;
            (state.started, Clock::new().now_ms())
        };
        match admin.list_topics(timeout_ms) {
            Ok(listed) => {
                (self.apply(number, started_ms, listed).map(Ok)).map_err(|error| format!("{UNREADABLE}: {error}"))
            }
            Err(error) => Ok(Err(error)),
        }
    }

    fn apply(&self, number: u64, started_ms: i64, listed: Vec<(String, i32)>) -> Result<Arc<Inputs>, TopologyError> {
        let mut state = lock(&self.state);
        let current = Arc::clone(&state.current);
        if number < state.applied {
            return Ok(current);
        }
        let listed = listed
            .into_iter()
            .filter(|(topic, _)| matches_pattern(&self.topology, topic));
        let (skipped, counts): (BTreeMap<_, _>, BTreeMap<_, _>) = listed.partition(|(topic, _)| {
            is_reserved(&self.topology, &self.config, topic) || state.dead_letters.as_deref() == Some(topic)
        });
        let count = |topic: &str| counts.get(topic).copied();
        if state.applied > 0 && counts.keys().eq(&current.matched.names) {
            check_pattern_counts(&current.topology, &current.plan, count)?;
            (state.applied, state.listed_ms) = (number, started_ms);
            return Ok(current);
        }
        let (topology, plan) = self.plan(counts.keys().map(String::as_str))?;
        check_pattern_counts(&topology, &plan, count)?;
        let matched = Vec::from_iter(counts.into_keys());
        tracing::info!(topics = ?matched, own_topics = ?skipped.keys(), "reading the topics that match, except the application's own");
        for topic in (current.matched.names.iter()).filter(|topic| matched.binary_search(topic).is_err()) {
            tracing::warn!(
                topic,
                "a matching topic was deleted or may no longer be described; it is not read any more"
            );
        }
        let is_new = |topic: &&String| {
            current.new_topics.contains(*topic) || current.matched.names.binary_search(topic).is_err()
        };
        let new_topics = matched
            .iter()
            .filter(|_| state.applied > 0)
            .filter(is_new)
            .cloned()
            .collect();
        (state.applied, state.listed_ms) = (number, started_ms);
        state.current = Arc::new(Inputs {
            topology: Arc::new(topology),
            plan: Arc::new(plan),
            matched: MatchedTopics {
                version: current.matched.version + 1,
                names: matched,
            },
            new_topics,
        });
        Ok(Arc::clone(&state.current))
    }
}
