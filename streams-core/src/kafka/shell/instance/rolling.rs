//! Applies a changed topology during a rolling deploy.
//!
//! The first new instance checks the change, warms up, and appends its topology to a history topic. The other instances
//! see that, commit and remove their stream threads. Three rules keep them from processing again:
//!
//! * A classic group gives tasks only to members with the leader's topology, and only after all others have released
//!   theirs.
//! * A leader assigns tasks only if, after the members have joined, the history still ends with its topology.
//! * An instance that restarts with a superseded topology starts no stream threads.
//!
//! With `deploy.switch.at.half`, several new instances divide the warm-up before one of them appends the topology.

mod drain;
mod hosts;
mod share;
mod warm_up;

use std::io::Write;
use std::path::PathBuf;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use streams_state::StateDirectory;

use super::inner::Inner;
use super::launch::Launcher;
use super::replicas::END_WAIT;
use super::stale_members::remove_one_member;
use super::streams::KafkaStreams;
use crate::config;
use crate::config::{ClientIds, GroupProtocol, StreamsConfig};
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::app_defaults::DeployCheck;
use crate::kafka::group::{InternalTopicManager, MembershipConfig, describe_group};
use crate::kafka::shell::cluster::internal_topics::InternalTopics;
use crate::kafka::shell::cluster::{Cluster, REQUEST_TIMEOUT_MS};
use crate::kafka::shell::controls::Hold;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::group_target;
use crate::kafka::upgrade::{Admission, Replacement, RollingDeploy, UpgradeError};
use crate::membership::classic::{MatchedTopics, TopicsReport};
use crate::membership::{Status, StatusCode, TopicInfo};
use crate::topology::TopologyLock;
use streams_core_client::deadline::Deadline;
pub(super) use warm_up::WarmUp;

/// The interval between checks of the history.
const CHECK_EVERY: Duration = Duration::from_secs(1);

impl KafkaStreams {
    /// Lets a rolling deploy change the topology. Call it before [`start`](Self::start), in every version of the
    /// application. The application then uses the classic group protocol, and records its topologies in the topic
    /// `<application.id>-topology-history`.
    ///
    /// `start` compares the topology with the deployed one. If the change is safe, this instance restores the state of
    /// all tasks in the background, while the old instances keep processing. They then commit and stop, and the new ones
    /// take all tasks. The old instances stay ready until they are replaced. If the change
    /// is unsafe, `start` fails with the differences and the old instances keep running. A rollback that removes a
    /// repartition topic first waits until they have drained it; also see
    /// [`drain_for_rollback`](Self::drain_for_rollback). It has no effect on a
    /// [bounded run](Self::start_until).
    ///
    /// With `deploy.switch.at.half` and four or more instances, each new instance restores only a share of the state, and
    /// the new version takes over when half of the instances have it.
    ///
    /// ```no_run
    /// # fn run(streams: streams_core::kafka::KafkaStreams) -> Result<(), Box<streams_core::Error>> {
    /// streams.enable_rolling_deploys()?;
    /// streams.start()?;
    /// # Ok(()) }
    /// ```
    ///
    /// Not in Java.
    ///
    /// # Errors
    /// [`Error::Config`] if the instance has already started, or `group.protocol` is neither `auto` nor `classic`.
    ///
    /// # Which changes are applied
    ///
    /// - Change only the code, not the lockfile: An ordinary rolling restart.
    /// - Add a store, a repartition topic, an input or a value version; remove a store; change a retention; switch from
    ///   event-time to log-time order: Applied.
    /// - Any change with the verdict "rename" or "needs reset": Rejected.
    /// - Change `processing.order` in another way, or turn off a changelog: Rejected.
    /// - Reorder sources so that one writer of a repartition topic gets another's sub-topology number: Rejected; add
    ///   new sources after the existing ones.
    /// - Remove a repartition topic: Applied in a rollback, or if the group is empty and the topic is drained;
    ///   otherwise rejected.
    /// - Remove a buffer, or an aggregation that emits on close: Applied if none of its records owes a result after the
    ///   deployed version's last commit; otherwise rejected, and that version resumes.
    /// - Remove one store and add another, which may be a rename: Rejected, unless `allow.lost.stores` lists the old
    ///   store.
    /// - Add a store whose changelog has rows from an earlier deploy: Rejected, unless `allow.lost.stores` lists that
    ///   store.
    /// - An input is missing, a partition count does not fit, or an internal topic has an unsafe setting: Rejected.
    ///
    /// # Switching at half
    ///
    /// With `deploy.switch.at.half`, a new instance prefers the tasks whose state is on its disk. The remaining old
    /// instances run all tasks until the switch. Before it:
    ///
    /// - The rollout stalls or is undone: The old version keeps processing, without a time limit.
    /// - A new instance dies: It resumes its share when it restarts. If it does not, a later instance takes the share.
    /// - All old instances stop: The new ones take over after 10 s, and restore the state that they lack.
    ///
    /// A new instance that is replaced under another identity counts twice, which can postpone the switch beyond half.
    /// An old instance that is down is not counted, so start a deploy only while all instances run. With three of four,
    /// the first new one takes all tasks.
    ///
    /// Old instances without the setting do not report cold standbys. The deploy still switches at half, but a task may
    /// wait for a restore when the next old instance stops.
    ///
    /// A task moves only to a warm copy. If the standbys do not allow an even split when an instance stops, another one
    /// exceeds its share until a warm-up has finished. Have more tasks than instances to make that unlikely. A new
    /// instance restores as fast as it can; `standby.update.max.bytes.per.second` does not apply before the switch.
    ///
    /// # The pause at the switch
    ///
    /// If the group becomes empty, the brokers' `group.initial.rebalance.delay.ms` adds 3 s by default. An old instance
    /// that dies and does not restart delays the switch by the session timeout. A new one that dies just before the
    /// switch delays it by 10 s, and its tasks wait for a restore.
    ///
    /// # Rolling back
    ///
    /// A rollback switches at half of the instances that are processing. If those are fewer than four, the first one
    /// warms up all tasks. If none is left, it switches immediately.
    ///
    /// If the new version has added a repartition topic, it must first drain it, because the old version cannot:
    ///
    /// - **New instances are still running.** The old version requests the drain when it starts. They hold back their
    ///   input, process the remaining records and leave the group. If that takes more than 60 s, they resume, and the
    ///   old version exits with code 2.
    /// - **The last new instance stops.** `App` drains the topic on SIGTERM, for up to half of `--stop-timeout`.
    ///   Without `App`, call `KafkaStreams::drain_for_rollback` before `close`.
    /// - **The last new instance has crashed.** The rollback is rejected if records remain. Start the new version again
    ///   first, or discard them with `streams upgrade --give-up TOPIC`.
    pub fn enable_rolling_deploys(&self) -> ProcessResult {
        self.check_not_started()?;
        if !matches!(
            self.config().group_protocol,
            GroupProtocol::Auto | GroupProtocol::Classic
        ) {
            let message = "rolling deploys need the classic group protocol; set group.protocol to auto or classic";
            return Err(refused(message.to_owned()));
        }
        self.inner.rolling_deploys.store(true, Ordering::Relaxed);
        Ok(())
    }

    pub(crate) fn set_deploy_check(&self, check: DeployCheck) {
        self.inner.deploy_check.get_or_init(|| check);
    }
}

/// An instance's part in rolling deploys.
pub(super) struct Rollout {
    deploy: RollingDeploy,
    config: StreamsConfig,
    ids: ClientIds,
    topics: Arc<InternalTopics>,
    file: PathBuf,
    last_run: Option<String>,
    /// Whether another topology was the active one at the start, and this one may replace it.
    replaces: bool,
    process_id: String,
    /// Set from a switch at half until the warm instances have joined the group.
    peers: Mutex<Option<share::Peers>>,
}

impl Rollout {
    /// Checks the topology before any store is opened. Returns `None` if rolling deploys are off.
    pub(super) fn prepare(
        inner: &Inner,
        directory: &StateDirectory,
        ids: &ClientIds,
        cluster: &Cluster,
        topics: &Arc<InternalTopics>,
    ) -> ProcessResult<Option<Arc<Self>>> {
        // A superseded bounded run would never end.
        let is_enabled = inner.rolling_deploys.load(Ordering::Relaxed) && inner.ends.get().is_none();
        if !is_enabled || is_live_streams_group(&inner.config, ids)? {
            if inner.rolling_deploys.swap(false, Ordering::Relaxed) && !is_enabled {
                check_bounded_run(inner)?;
            }
            return Ok(None);
        }
        let file = directory.folder().join(streams_state::DEPLOYED_TOPOLOGY);
        let last_run = match std::fs::read_to_string(&file) {
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => None,
            text => Some(text.map_err(|error| inaccessible(&file, &error))?),
        };
        let topology = TopologyLock::of(&inner.topology).map_err(Error::from)?;
        let deploy = RollingDeploy::new(&inner.config, topology).map_err(failed)?;
        let replaces = match deploy.admission(last_run.as_deref()).map_err(failed)? {
            Admission::Refused(message) => return Err(refused(message)),
            Admission::Replaces(replacement) => {
                check_replacement(inner, &replacement)?;
                if let Some(message) = deploy.refusal_for_buffers().map_err(failed)? {
                    return Err(refused(message));
                }
                check_topics(inner, cluster, topics)?;
                tracing::info!(changes = replacement.changes, "the topology change is compatible");
                true
            }
            Admission::Active | Admission::First | Admission::Superseded => false,
        };
        if inner.config.deploy_switch_at_half {
            inner.moves.inventory.prepare_for_deploys();
        }
        let mut config = inner.config.clone();
        config.group_protocol = GroupProtocol::Classic;
        Ok(Some(Arc::new(Rollout {
            deploy,
            config,
            ids: ids.clone(),
            topics: Arc::clone(topics),
            file,
            last_run,
            replaces,
            process_id: directory.identity().process_id.clone(),
            peers: Mutex::default(),
        })))
    }

    /// Makes the topology the active one, after a warm-up. Returns `false` if it is superseded or the instance was closed.
    pub(super) fn activate(
        &self,
        launcher: &Launcher,
        warm_up: Option<WarmUp<'_>>,
        threads: usize,
    ) -> ProcessResult<bool> {
        let has_changed = match &self.last_run {
            Some(last_run) => last_run != self.deploy.version(),
            None => config::group_instance_id(&self.config).is_some(),
        };
        // The old version takes over their tasks meanwhile, and a rollback may wait for the group to be empty.
        if has_changed {
            self.release_members(threads);
        }
        let record = || match launcher.inner.is_open() {
            true => self.deploy.activate(self.last_run.as_deref()).map(Some).map_err(failed),
            false => Ok(None),
        };
        let admission = match warm_up {
            Some(warm_up) => self.after_warm_up(launcher, warm_up, threads, record)?,
            None => record()?,
        };
        let is_active = match admission {
            Some(Admission::Refused(message)) => return Err(refused(message)),
            Some(admission) => admission == Admission::Active,
            None => return Ok(false),
        };
        if !has_changed && !is_active {
            self.release_members(threads);
        }
        if is_active && self.replaces {
            tracing::info!("the new topology is recorded; this version takes over");
        }
        match is_active {
            true => self.remember()?,
            false => warn_superseded(),
        }
        Ok(is_active)
    }

    /// Stores the topology in the state directory.
    fn remember(&self) -> ProcessResult {
        let temporary = self.file.with_extension("tmp");
        let written = std::fs::File::create(&temporary).and_then(|mut file| {
            file.write_all(self.deploy.version().as_bytes())?;
            file.sync_all()?;
            std::fs::rename(&temporary, &self.file)
        });
        written.map_err(|error| inaccessible(&self.file, &error))
    }

    /// Aborts the transactions of this instance's earlier stream threads and removes them from the group, so that the
    /// new version does not wait for their timeouts.
    fn release_members(&self, threads: usize) {
        for thread in 1..=threads {
            if let Err(error) = remove_one_member(&self.config, &self.ids, thread, "") {
                tracing::warn!(
                    thread,
                    error,
                    "failed to remove a member of the previous topology; the group waits for its session timeout"
                );
            }
        }
    }

    /// Adapts a stream thread's membership.
    pub(super) fn configure(self: &Arc<Self>, membership: &mut MembershipConfig) {
        membership.protocol = GroupProtocol::Classic;
        if let Some(classic) = &mut membership.classic {
            classic.topics = Arc::clone(self) as Arc<dyn InternalTopicManager>;
        }
        // Members compare a hash of their topics' names. This entry makes it cover the entire lockfile.
        if let Some(first) = membership.topology.subtopologies.first_mut() {
            first.state_changelog_topics.push(TopicInfo {
                name: self.deploy.version().to_owned(),
                ..TopicInfo::default()
            });
        }
    }

    /// Removes the stream threads when the topology is superseded, and adds them again after a rollback to it.
    /// `parked` is the number of threads to add then.
    fn follow(&self, inner: &Inner, parked: &mut Option<usize>) -> ProcessResult {
        let own = Some(self.deploy.version());
        // A running instance records its topology again if the history was deleted.
        let admission = match parked {
            None => self.deploy.activate(own),
            Some(_) => self.deploy.admission(own),
        };
        match (admission.map_err(failed)?, *parked) {
            (Admission::Superseded, None) => {
                warn_superseded();
                let threads = inner.live_threads();
                *parked = Some(threads);
                for _ in 0..threads {
                    // The threads stop concurrently, so each call times out.
                    let _ = inner.remove_thread(Duration::ZERO);
                }
                // A thread that is stuck in user code leaves the group after `max.poll.interval.ms`.
                while inner.is_open() && !lock(&inner.running).threads.is_empty() {
                    std::thread::park_timeout(Duration::from_millis(20));
                }
                if inner.is_open() && config::group_instance_id(&self.config).is_some() {
                    self.release_members(threads);
                }
            }
            (Admission::Active, Some(threads)) => {
                tracing::info!("this topology is active again; the instance resumes processing");
                self.remember()?;
                while inner.live_threads() < threads && inner.add_thread()?.is_some() {}
                *parked = None;
            }
            _ => {}
        }
        Ok(())
    }
}

impl std::fmt::Debug for Rollout {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Rollout").finish_non_exhaustive()
    }
}

impl InternalTopicManager for Rollout {
    fn look(&self, timeout_ms: u64) -> TopicsReport {
        let deadline = Deadline::after_ms(timeout_ms);
        let detail = if self.awaits_peers(timeout_ms / 4) {
            "the leader waits for the other instances that have warmed up the new topology"
        } else if self.deploy.is_still_active(timeout_ms / 2) {
            return self.topics.look(deadline.remaining_ms().max(timeout_ms / 2));
        } else {
            "the leader's topology is not confirmed as the active one"
        };
        // Members keep the tasks that they hold and get no others.
        TopicsReport::NotReady(vec![Status {
            code: StatusCode::StaleTopology,
            detail: detail.to_owned(),
        }])
    }

    fn group_standbys(&self, timeout_ms: u64) -> Option<u32> {
        self.topics.group_standbys(timeout_ms)
    }

    fn short_session_ms(&self) -> Option<i32> {
        self.topics.short_session_ms()
    }

    fn on_processes(&self, processes: std::collections::BTreeSet<String>) {
        self.topics.on_processes(processes);
    }

    fn matched_topics(&self) -> MatchedTopics {
        self.topics.matched_topics()
    }
}

/// The thread that follows the history.
pub(super) struct HistoryWatch {
    rollout: Weak<Rollout>,
    alive: Sender<()>,
    ended: Receiver<()>,
}

impl HistoryWatch {
    pub(super) fn start(inner: Weak<Inner>, rollout: Arc<Rollout>, mut parked: Option<usize>) -> ProcessResult<Self> {
        let ((alive, gone), (ending, ended)) = (channel::<()>(), channel::<()>());
        let thread = std::thread::Builder::new().name(format!("{}-deploys", rollout.ids.client_id()));
        let weak = Arc::downgrade(&rollout);
        let watch = move || {
            let (mut seen, mut is_holding) = (None, false);
            let pause = |is_holding| if is_holding { drain::CHECK_EVERY } else { CHECK_EVERY };
            while gone.recv_timeout(pause(is_holding)) == Err(RecvTimeoutError::Timeout) {
                let end = rollout.deploy.history_end(REQUEST_TIMEOUT_MS);
                let Some(inner) = inner.upgrade().filter(|inner| inner.is_open()) else {
                    break;
                };
                if end.is_none() || end != seen {
                    match rollout.follow(&inner, &mut parked) {
                        Ok(()) => seen = end,
                        Err(error) => tracing::warn!(%error, "failed to read the topology history; retrying"),
                    }
                }
                if parked.is_some() {
                    rollout.refresh_hosts(&inner);
                }
                if let Some(topics) = rollout.deploy.requested_drain() {
                    if !std::mem::replace(&mut is_holding, true) {
                        tracing::info!(
                            ?topics,
                            "holding back the input, because the next version removes a topic or a buffer"
                        );
                    }
                    if let Err(error) = rollout.hold(&inner, &topics) {
                        tracing::warn!(%error, "failed to hold back the input; retrying");
                    }
                } else if std::mem::take(&mut is_holding) {
                    inner.controlled.change(|wanted| wanted.hold = Hold::default());
                    // If the request has expired, this topology is active again.
                    seen = None;
                }
            }
            drop((rollout, ending));
        };
        let started = thread.spawn(watch);
        started.map_err(|error| bug(format!("failed to start the thread that watches for deploys: {error}")))?;
        Ok(HistoryWatch {
            rollout: weak,
            alive,
            ended,
        })
    }

    /// Stops the thread and waits for its clients to close, because the process may exit next.
    pub(super) fn end(self) {
        drop(self.alive);
        let _ = self.ended.recv_timeout(END_WAIT);
    }
}

/// Returns whether the instance has to join a running streams group, which cannot change its protocol.
fn is_live_streams_group(config: &StreamsConfig, ids: &ClientIds) -> ProcessResult<bool> {
    use crate::membership::MembershipError::{NotAStreamsGroup, StreamsGroupsUnsupported};
    if config.group_protocol != GroupProtocol::Auto {
        return Ok(false);
    }
    let is_live = match describe_group(&group_target(config, ids, 1)?) {
        Ok(group) => !group.members.is_empty(),
        Err(NotAStreamsGroup { .. } | StreamsGroupsUnsupported { .. }) => false,
        Err(error) => {
            let message = error.to_string();
            return Err(Box::new(Error::Topics { message }));
        }
    };
    if is_live {
        tracing::warn!(
            "the application runs as a streams group, which rejects topology changes; stop all instances once to enable rolling deploys"
        );
    }
    Ok(is_live)
}

fn check_replacement(inner: &Inner, replacement: &Replacement) -> ProcessResult {
    match inner.deploy_check.get().map(|check| check(replacement)) {
        None | Some(Ok(None)) => Ok(()),
        Some(Ok(Some(reason))) => Err(refused(reason)),
        Some(Err(error)) => Err(Box::new(Error::Topics {
            message: error.to_string(),
        })),
    }
}

/// A bounded run records no topology, but continues the state of the recorded one.
fn check_bounded_run(inner: &Inner) -> ProcessResult {
    if inner.deploy_check.get().is_none() {
        return Ok(());
    }
    let topology = TopologyLock::of(&inner.topology).map_err(Error::from)?;
    let deploy = RollingDeploy::new(&inner.config, topology).map_err(failed)?;
    match deploy.admission(None) {
        Ok(Admission::Replaces(replacement)) => check_replacement(inner, &replacement),
        _ => Ok(()),
    }
}

/// Creates the new internal topics and checks all topics, while the old version is still running.
fn check_topics(inner: &Inner, cluster: &Cluster, topics: &InternalTopics) -> ProcessResult {
    let problem = match topics.look(REQUEST_TIMEOUT_MS) {
        TopicsReport::Ready(_) => match cluster.wait_for_checked_topics(&inner.topology, &inner.plan) {
            Ok(Ok(_)) => return Ok(()),
            Ok(Err(error)) => error.to_string(),
            Err(error) => error.to_string(),
        },
        TopicsReport::NotReady(statuses) => statuses.into_iter().map(|status| status.detail).collect(),
        TopicsReport::Unknown(cause) => cause,
    };
    let message = format!("the new topology cannot use its topics, and the deployed version is unaffected: {problem}");
    Err(Box::new(Error::Topics { message }))
}

fn warn_superseded() {
    tracing::warn!(
        "a later deploy has replaced this topology; the instance processes nothing until it is replaced too"
    );
}

fn refused(message: String) -> Box<Error> {
    Box::new(Error::Config { message })
}

/// Unlike a refusal, this can pass, so a supervisor should start the process again.
fn inaccessible(file: &std::path::Path, error: &std::io::Error) -> Box<Error> {
    let message = format!(
        "failed to access {}: {error}; check the disk of state.dir",
        file.display()
    );
    Box::new(Error::Topics { message })
}

fn failed(error: UpgradeError) -> Box<Error> {
    let message = format!("failed to access the topology history: {error}");
    Box::new(Error::Topics { message })
}
