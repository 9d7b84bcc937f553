//! The global thread: restores the global stores to the end of their topics, then keeps them up to date.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;

use streams_state::ChangelogFacts;

use super::logs::check_logs;
use crate::TopicPartition;
use crate::error::{Error, ProcessResult, bug, catch_user};
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::consumer::{AssignedPartition, BatchConsumer};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::properties::ClientProperties;
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::cluster::Cluster;
use crate::kafka::shell::controls::Controlled;
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::shell::uncaught::Uncaught;
use crate::metrics::drops::ReportedDrops;
use crate::restore::LogCheck;
use crate::runtime::{CoreParts, GlobalCore, GlobalState};
use crate::topology::TopologyPlan;
use streams_core_engine::publish::GlobalMetrics;

/// Records applied in one batch.
const BATCH_RECORDS: usize = 10_000;
/// The longest wait for records before the thread checks whether to stop, in milliseconds.
const WAIT_MS: u64 = 100;

/// The running global thread.
pub(crate) struct GlobalThread {
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Drop for GlobalThread {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

fn client(error: ClientError) -> Box<Error> {
    Box::new(Error::Kafka {
        what: "reading global tables".to_owned(),
        code: error.name.clone(),
        message: error.to_string(),
    })
}

/// Starts the global thread and waits until its stores have caught up with their topics, for at most `timeout_ms`
/// without progress. Calls `failed` if the thread fails later.
pub(crate) fn start(
    (parts, controlled, uncaught): (CoreParts, Arc<Controlled>, Arc<Uncaught>),
    mut state: GlobalState,
    cluster: &mut Cluster,
    consumer: ClientProperties,
    name: String,
    timeout_ms: i64,
    failed: impl FnOnce(Box<Error>) + Send + 'static,
) -> ProcessResult<GlobalThread> {
    let (logs, facts) = logs(&parts.plan, cluster)?;
    state.compare(&parts.plan, &facts, Clock::new().now_ms())?;
    let stop = Arc::new(AtomicBool::new(false));
    let (ready, readiness) = std::sync::mpsc::channel();
    let stopped = Arc::clone(&stop);
    let (mut metrics, mut reported) = (GlobalMetrics::new(&name), ReportedDrops::default());
    let mut publish = move |core: &GlobalCore, now_ms| {
        let counters = &core.counters();
        metrics.publish(counters);
        metrics.publish_reads(core);
        uncaught.recent.count_dropped(&mut reported, counters, 0, now_ms);
    };
    let worker = move || {
        let result = catch_user(|| {
            run(
                (&parts, &controlled),
                state,
                &logs,
                &consumer,
                &stopped,
                (&ready, &mut publish),
            )
        });
        let result = result.unwrap_or_else(|panic| Err(bug(format!("the global thread panicked: {panic}"))));
        if let Err(error) = result {
            tracing::error!(error = %crate::text::Abridged(&error), "the global thread failed and is stopping");
            // Report the error to the caller of `start` if it is still waiting.
            if let Err(unheard) = ready.send(Progress::Failed(error)) {
                if let Progress::Failed(error) = unheard.0 {
                    failed(error);
                }
            }
        }
    };
    let thread = std::thread::Builder::new().name(name).spawn(worker);
    let thread = thread.map_err(|error| Error::Bug {
        what: format!("failed to start the global thread: {error}"),
    })?;
    let running = GlobalThread {
        stop,
        thread: Some(thread),
    };
    let bound = std::time::Duration::from_millis(u64::try_from(timeout_ms).unwrap_or(0));
    loop {
        match readiness.recv_timeout(bound) {
            Ok(Progress::Ready) => return Ok(running),
            Ok(Progress::Applied(remaining)) => tracing::info!(remaining, "restoring the global stores"),
            Ok(Progress::Failed(error)) => return Err(error),
            Err(_) => {
                return Err(Box::new(Error::Timeout {
                    what: "restoring the global stores".to_owned(),
                    waited_ms: timeout_ms,
                    setting: "task.timeout.ms",
                }));
            }
        }
    }
}

enum Progress {
    Applied(i64),
    Ready,
    Failed(Box<Error>),
}

/// A partition with its start offset and committed end offset.
type Log = (TopicPartition, i64, i64);

fn logs(
    plan: &TopologyPlan,
    cluster: &mut Cluster,
) -> ProcessResult<(Vec<Log>, Vec<(TopicPartition, ChangelogFacts)>)> {
    let topics = cluster.topics(plan).map_err(client)?;
    let mut partitions = Vec::new();
    for global in &plan.global {
        let count = topics.partitions(&global.topic);
        let count = count.ok_or_else(|| Error::Topics {
            message: format!(
                "source topic {} of a global table does not exist; create it",
                global.topic
            ),
        })?;
        partitions.extend((0..count).map(|partition| TopicPartition::new(&*global.topic, partition)));
    }
    let starts = cluster
        .offsets(&partitions, OffsetSpec::Earliest, Isolation::ReadUncommitted)
        .map_err(client)?;
    let facts = match cluster.changelogs(&partitions) {
        Ok(facts) => facts,
        // Permission to read a table's topic does not imply permission to read its configs.
        Err(error) if matches!(error.kind, ClientErrorKind::Denied(_)) => {
            cluster
                .conditions()
                .safeguard_fails(Safeguard::GlobalStores, &plan.application_id, error);
            Vec::new()
        }
        Err(error) => return Err(client(error)),
    };
    let ends = cluster
        .offsets(&partitions, OffsetSpec::Latest, Isolation::ReadCommitted)
        .map_err(client)?;
    let of = |map: &BTreeMap<TopicPartition, i64>, at: &TopicPartition| map.get(at).copied().unwrap_or(0);
    let log = |at: TopicPartition| {
        let (start, end) = (of(&starts, &at), of(&ends, &at));
        (at, start, end)
    };
    Ok((partitions.into_iter().map(log).collect(), facts))
}

fn run(
    (parts, controlled): (&CoreParts, &Controlled),
    state: GlobalState,
    logs: &[(TopicPartition, i64, i64)],
    config: &ClientProperties,
    stop: &AtomicBool,
    (progress, publish): (&std::sync::mpsc::Sender<Progress>, &mut impl FnMut(&GlobalCore, i64)),
) -> ProcessResult {
    let clock = Clock::new();
    let mut core = GlobalCore::new(parts, state, logs, clock.now_ms())?;
    let mut consumer = BatchConsumer::new(config).map_err(client)?;
    let assigned = core.assignments().iter().map(|a| AssignedPartition {
        topic: a.topic_partition.topic.to_string(),
        partition: a.topic_partition.partition,
        start_offset: a.start_offset,
        id: a.id,
        incarnation: a.incarnation,
    });
    consumer.assign(&assigned.collect::<Vec<_>>()).map_err(client)?;
    let mut fetched = Vec::new();
    let mut waited_for = true;
    let mut logins = crate::runtime::LoginWatch::default();
    // Stores with nothing to restore were just checked against their topics.
    let is_current = core.is_restored();
    while !stop.load(Ordering::Relaxed) {
        look(&mut core, &consumer, |core| core.logs_wanted(clock.now_ms()))?;
        // Never join a record with rows that may come from two incarnations of a topic.
        if waited_for && core.is_restored() && (is_current || look(&mut core, &consumer, |core| core.logs())?) {
            waited_for = false;
            let _ = progress.send(Progress::Ready);
        }
        consumer.fetch(BATCH_RECORDS, WAIT_MS, &mut fetched).map_err(client)?;
        let failure = consumer.logins().lasting_failure();
        logins.observe(failure.as_deref(), clock.now_ms(), parts.settings.task_timeout_ms)?;
        if let Some(handlers) = controlled.handlers() {
            core.set_handlers(&handlers);
        }
        // Records after the initial end offsets are not startup progress, so the wait for the check above stays
        // bounded.
        let is_filling = waited_for && !core.is_restored();
        let applied = core.apply(&mut fetched, clock.now_ms())?;
        publish(&core, clock.now_ms());
        if is_filling && applied > 0 {
            let _ = progress.send(Progress::Applied(core.remaining()));
        }
    }
    Ok(())
}

/// Sends the core's log checks to the brokers and passes it the results. Returns whether all were answered.
fn look(
    core: &mut GlobalCore,
    consumer: &BatchConsumer,
    ask: impl FnOnce(&mut GlobalCore) -> Vec<LogCheck>,
) -> ProcessResult<bool> {
    let questions = ask(core);
    let logs = check_logs(consumer, &questions);
    core.logs_known(&logs)?;
    Ok(logs.len() == questions.len())
}
