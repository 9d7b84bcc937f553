//! Detects that the entire application has finished a bounded run, then closes this instance.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::config::ClientIds;
use crate::error::{Error, ProcessResult, bug};
use crate::kafka::admin::{Isolation, OffsetSpec};
use crate::kafka::consumer::BatchConsumer;
use crate::kafka::errors::ClientError;
use crate::kafka::shell::instance::inner::Inner;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::target::with_tokens;
use crate::processor::TaskCounters;
use crate::runtime::{EndingInputs, offsets_left, timers_due_by};
use crate::{TopicPartition, config};
use streams_core_client::deadline::Deadline;

/// The pause between checks.
const PAUSE: Duration = Duration::from_millis(50);
/// The timeout of each request, in milliseconds.
const REQUEST_TIMEOUT_MS: u64 = 10_000;

struct Watch {
    inner: Arc<Inner>,
    consumer: BatchConsumer,
    ends: Arc<BTreeMap<TopicPartition, i64>>,
    /// The topics that must be drained.
    drained: Vec<String>,
    stall_limit: Duration,
}

/// Offsets that no instance has committed yet.
#[derive(Clone, Copy)]
struct Left {
    given: u64,
    /// Those of the application's own topics, where every abort adds some, plus one for each timer that is due.
    own: u64,
}

/// Tracks failing threads. Their replacements rebalance and reprocess, which looks like progress, so only commits
/// count.
#[derive(Default)]
struct Failing {
    seen: u64,
    /// The remaining offsets at the first failure since the last progress, and the deadline for further progress.
    since: Option<(Left, Deadline)>,
}

/// Starts watching on a dedicated thread, which exits with the instance.
pub(super) fn start(
    inner: &Arc<Inner>,
    inputs: EndingInputs,
    ends: Arc<BTreeMap<TopicPartition, i64>>,
    stall_limit: Duration,
) -> ProcessResult {
    let ids = ClientIds::new(&inner.config, "until");
    let mut properties = config::main_consumer_properties(&inner.config, &ids, 1);
    // Wait for offsets that a transaction is about to commit.
    properties.push(("isolation.level".to_owned(), "read_committed".to_owned()));
    let consumer = BatchConsumer::new(with_tokens(&inner.config, properties)).map_err(|error| Error::Kafka {
        what: "creating the consumer that monitors the bounded run".to_owned(),
        code: error.name.clone(),
        message: error.to_string(),
    })?;
    let watch = Watch {
        inner: Arc::clone(inner),
        consumer,
        ends,
        drained: inputs.drained.iter().map(|topic| topic.to_string()).collect(),
        stall_limit,
    };
    let thread = std::thread::Builder::new().name(format!("{}-until", ids.client_id()));
    let (ending, ended) = std::sync::mpsc::channel();
    lock(&inner.running).end_watch = Some(ended);
    let thread = thread.spawn(move || {
        watch.run();
        drop(ending);
    });
    thread.map(drop).map_err(|error| {
        bug(format!(
            "failed to start the thread that monitors the bounded run: {error}"
        ))
    })
}

impl Watch {
    fn run(self) {
        let limit_ms = u64::try_from(self.stall_limit.as_millis()).unwrap_or(u64::MAX);
        let (mut left_before, mut deadline) = (u64::MAX, Deadline::after_ms(limit_ms));
        let mut failing = Failing::default();
        while self.inner.is_open() {
            std::thread::park_timeout(PAUSE);
            if self.keeps_failing(&mut failing, limit_ms) {
                return self.give_up("threads kept failing without committing; see the log", limit_ms);
            }
            if *self.inner.state.borrow() != State::Running || self.inner.is_paused() {
                // Restores and rebalances do not count as a stall.
                deadline = Deadline::after_ms(limit_ms);
                continue;
            }
            if !self.inner.is_drained() {
                let records = self.inner.counters().processed_records;
                // Slow user code is not a stall as long as it makes progress.
                if records != left_before {
                    (left_before, deadline) = (records, Deadline::after_ms(limit_ms));
                }
            } else {
                match self.left().map(|left| left.given + left.own) {
                    Ok(0) => return self.finish(),
                    Ok(left) if left != left_before => (left_before, deadline) = (left, Deadline::after_ms(limit_ms)),
                    Ok(_) => {}
                    Err(error) if error.kind.is_transient() => {
                        tracing::debug!(%error, "failed to check whether the bounded run is complete; retrying");
                    }
                    Err(error) => tracing::warn!(
                        %error,
                        "failed to check whether the bounded run is complete; retrying"
                    ),
                }
            }
            if deadline.has_passed() {
                return self.give_up("no further offsets were committed", limit_ms);
            }
        }
    }

    /// Returns whether another thread has failed with no commit since a failure more than `limit_ms` ago.
    fn keeps_failing(&self, failing: &mut Failing, limit_ms: u64) -> bool {
        let replacements = self.inner.uncaught.replacements();
        if std::mem::replace(&mut failing.seen, replacements) == replacements {
            return false;
        }
        let left = self.left().unwrap_or(Left {
            given: u64::MAX,
            own: u64::MAX,
        });
        match failing.since {
            Some((before, deadline)) if (left.given, left.own) >= (before.given, before.own) => deadline.has_passed(),
            _ => {
                failing.since = Some((left, Deadline::after_ms(limit_ms)));
                false
            }
        }
    }

    fn give_up(&self, why: &str, limit_ms: u64) {
        self.inner.fail(Error::Timeout {
            what: format!("the bounded run ({why})"),
            waited_ms: i64::try_from(limit_ms).unwrap_or(i64::MAX),
            setting: "RunUntil::stall_limit",
        });
    }

    /// Returns the offsets that no instance has committed yet. Reads the committed offsets first; see [`offsets_left`].
    fn left(&self) -> Result<Left, ClientError> {
        let names: Vec<&str> = self.drained.iter().map(String::as_str).collect();
        let mut own = Vec::new();
        for (name, described) in self.consumer.metadata(&names, REQUEST_TIMEOUT_MS)? {
            own.extend((0..described?.partitions).map(|partition| TopicPartition::new(&*name, partition)));
        }
        let asked: Vec<TopicPartition> = self.ends.keys().cloned().chain(own.iter().cloned()).collect();
        let committed = self.consumer.committed(&asked, REQUEST_TIMEOUT_MS)?;
        let metadata = committed
            .iter()
            .filter_map(|(partition, committed)| Some((&*partition.topic, &*committed.as_ref()?.metadata)));
        let end_ms = self.inner.end_time_ms.get().copied();
        let inputs = self.inner.inputs.current();
        let timers = timers_due_by(&inputs.topology, &inputs.plan, metadata, end_ms) as u64;
        let committed = committed
            .into_iter()
            .filter_map(|(partition, committed)| Some((partition, committed?.offset)))
            .collect();
        let written =
            self.consumer
                .list_offsets(&own, OffsetSpec::Latest, Isolation::ReadUncommitted, REQUEST_TIMEOUT_MS)?;
        let given = self.ends.iter().map(|(partition, end)| (partition.clone(), *end));
        let own = written
            .into_iter()
            .map(|(partition, listed)| (partition, listed.offset));
        Ok(Left {
            given: offsets_left(given, &committed),
            own: offsets_left(own, &committed) + timers,
        })
    }

    fn finish(&self) {
        let counters = self.inner.counters();
        tracing::info!(
            records = counters.processed_records,
            dropped = counters.dropped_records,
            "all inputs are processed and committed up to their end offsets; closing"
        );
        *lock(&self.inner.finished) = Some(counters);
        self.inner.become_state(State::PendingShutdown);
        self.inner.stop_threads();
    }
}

impl Inner {
    /// Returns whether no thread of this instance holds a record.
    fn is_drained(&self) -> bool {
        self.statuses()
            .all(|status| status.settled && status.tasks.iter().all(|task| task.buffered == 0))
    }

    /// Returns the summed counters of the running threads.
    fn counters(&self) -> TaskCounters {
        let mut all = TaskCounters::default();
        self.statuses().for_each(|status| all.add(status.counters));
        all
    }

    fn statuses(&self) -> impl Iterator<Item = crate::runtime::CoreStatus> {
        let running = lock(&self.running);
        let statuses: Vec<_> = running.threads.values().map(|thread| thread.shared.status()).collect();
        statuses.into_iter().flatten()
    }
}
