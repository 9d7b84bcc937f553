//! The topology: read, repartition by id, deduplicate, repartition by customer, book.

mod dedupe;
mod horizon;
mod input;
pub(crate) mod naming;
pub(crate) mod revisions;
pub(crate) mod wire;

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once, OnceLock, PoisonError, RwLock};
use std::time::Duration;

use streams_core::codec::MetadataKey;
use streams_core::topology::ReservedKey;
use streams_dsl::internal::{DefaultOrder, WhenUnread, attach, load_history_first, side_output_with};
use streams_dsl::prelude::*;
use streams_dsl::{Problem, TaskContext};

pub(crate) use self::dedupe::key_of;
#[cfg(feature = "fuzzing")]
pub(crate) use self::dedupe::measured;
use self::dedupe::{CONFLICTS, Dedupe, IDS_STORE, Seen};
use crate::digest::digest;
use crate::error::ensure;
use crate::inspect::{Pipeline, RejectObserver};
use crate::issued::Issued;
use crate::ledger::{self, Ledger};
use crate::{Alert, Conflict, CountedUsage, Error, Meter, Origin, Reject, Statement, Time, UsageEvent, problems};

/// The store of [`Account`](crate::Account)s by customer: current usage, credit balance and counts.
pub const ACCOUNTS_STORE: &str = "metering-accounts";
/// The store of final [`Period`](crate::Period)s by `CUSTOMER/START`, as in the ids of statements.
pub const PERIODS_STORE: &str = "metering-periods";
/// The store of the [`LinePage`](crate::output::LinePage)s of large statements, by the statement's id, a slash and the page's number
/// in six digits, from `000001`. A page is kept for two horizons.
pub const LINES_STORE: &str = "metering-lines";

/// The definition of a metering pipeline. Run it with `processing.order=log_time` and exactly-once, as `App` does.
///
#[doc = include_str!("../../docs/pipeline.md")]
///
#[doc = include_str!("../../docs/history.md")]
#[derive(Clone)]
pub struct Metering {
    pub(crate) meters: Vec<Meter>,
    pub(crate) horizon_ms: i64,
    pub(crate) grace_ms: i64,
    /// The limits on backdating, by the times from which they apply.
    pub(crate) backdating_ms: BTreeMap<Time, i64>,
    pub(crate) new_rules_from: Option<Time>,
    pub(crate) limits: Vec<String>,
    /// The intervals over which closing is spread, by the times after which they apply.
    spreads_ms: BTreeMap<Time, i64>,
    pub(crate) slice_facts: u32,
    pub(crate) usage_topic: String,
    pub(crate) accounts_topic: String,
    pub(crate) readers: Arc<Readers>,
    warning: Arc<Once>,
}

/// How a pipeline is run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RunMode {
    /// As a plain topology.
    #[default]
    Topology,
    /// As a billing service.
    Service {
        /// The generation of the accounts topic's offsets.
        generation: i64,
    },
    /// On files.
    Files {
        /// The time at which they end, once that is known. Periods that start later are not billed.
        end: Option<Time>,
    },
    /// As a replay that explains a statement. Expired periods keep their rows.
    Explanation,
}

/// The optional readers of a pipeline, and its mode. They are set after it was attached, and before it runs.
#[derive(Default)]
pub(crate) struct Readers {
    usage: AtomicBool,
    pub(crate) rejects: OnceLock<RejectObserver>,
    pub(crate) unpriced: OnceLock<crate::ledger::UnpricedObserver>,
    mode: RwLock<RunMode>,
    /// Set if the ledger may be behind the topic of statements.
    pub(crate) issued: OnceLock<Arc<Issued>>,
}

impl Readers {
    pub(crate) fn mode(&self) -> RunMode {
        *self.mode.read().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn set_mode(&self, mode: RunMode) {
        *self.mode.write().unwrap_or_else(PoisonError::into_inner) = mode;
    }

    pub(crate) fn reads_files(&self) -> bool {
        matches!(self.mode(), RunMode::Files { .. })
    }
}

/// The outputs of a metering pipeline, keyed by customer. Write each of them to a topic. If you do not, rejects and
/// conflicts are dropped records.
#[must_use]
#[non_exhaustive]
pub struct Metered {
    /// Drafts, final statements, corrections and previews.
    pub statements: KStream<String, Statement>,
    /// Thresholds that were reached.
    pub alerts: KStream<String, Alert>,
    /// Events and commands that had no effect, except duplicates and conflicts.
    pub rejects: KStream<String, Reject>,
    /// Events that reuse an id with different content.
    pub conflicts: KStream<String, Conflict>,
    ledger: KStream<String, Statement>,
    readers: Arc<Readers>,
}

impl Metered {
    /// Returns each billed reading and each reversal. Only a pipeline for which this was called stores the ids of events.
    #[must_use]
    pub fn usage(&self) -> KStream<String, CountedUsage> {
        self.readers.usage.store(true, Ordering::Relaxed);
        side_output_with(&self.ledger, &ledger::USAGE, WhenUnread::Discard)
    }
}

/// Returns the rule for an output whose events would otherwise be in no bill and in no topic.
fn keep_unread<V: DefaultSerde>() -> WhenUnread<String, V> {
    WhenUnread::Drop(String::shared(), V::shared())
}

impl Default for Metering {
    fn default() -> Self {
        Metering {
            meters: Vec::new(),
            horizon_ms: millis(35 * DAY),
            grace_ms: millis(HOUR),
            backdating_ms: BTreeMap::new(),
            new_rules_from: None,
            limits: Vec::new(),
            spreads_ms: BTreeMap::new(),
            slice_facts: 32_768,
            usage_topic: String::new(),
            accounts_topic: String::new(),
            readers: Arc::default(),
            warning: Arc::new(Once::new()),
        }
    }
}

impl Metering {
    /// Creates a pipeline without meters, with a horizon of 35 days and a grace period of one hour.
    #[must_use]
    pub fn new() -> Self {
        Metering::default()
    }

    /// Adds a meter.
    #[must_use]
    pub fn meter(mut self, meter: Meter) -> Self {
        self.meters.push(meter);
        self
    }

    /// Declares the name of a limit that clients can ask for: a [`Threshold`](crate::Threshold) with a fixed level. Asking for
    /// another name is an error. A customer whose plan has no such threshold is not limited.
    #[must_use]
    pub fn limit(mut self, name: &str) -> Self {
        self.limits.push(name.to_owned());
        self
    }

    /// Sets how long ids are remembered and events can arrive, be corrected or wait for a subscription.
    #[must_use]
    pub fn horizon(mut self, horizon: Duration) -> Self {
        self.horizon_ms = millis(horizon);
        self
    }

    /// Sets the time between a period's end and its final statement. Later events produce corrections.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = millis(grace);
        self
    }

    /// Delays each customer's drafts and final statements by a fixed share of `interval`, which follows from the customer's name.
    /// Many customers whose periods end at one instant then do not hold up the alerts of others. Periods and the sums of their
    /// statements do not change.
    ///
    /// It applies to the periods that end after `from`, so that a replay of earlier ones does not change. For a new application,
    /// pass `Time(0)`. To change the interval, keep this call and add another. Its `from` must be no earlier than the end of any
    /// period that is running at the rollout, because those have their timers already.
    #[must_use]
    pub fn spread_closing(mut self, interval: Duration, from: Time) -> Self {
        self.spreads_ms.insert(from, millis(interval));
        self
    }

    /// Sets how long before it was written a command can take effect. The default is two horizons, which rejects a mistyped
    /// year. History and `rerate` are exempt.
    ///
    /// It applies to the commands that are written from `from` on, so that a replay of earlier ones does not change. For a new
    /// application, pass `Time(0)`. To change the limit, keep this call and add another with a time after the rollout.
    #[must_use]
    pub fn max_backdating(mut self, limit: Duration, from: Time) -> Self {
        self.backdating_ms.insert(from, millis(limit));
        self
    }

    /// Sets when the current rules begin, for a service that has run on release 0.1.5 or earlier. Pass a time after the rollout,
    /// and never change it. A new service does not call this.
    ///
    #[doc = include_str!("../../docs/rules.md")]
    #[must_use]
    pub fn new_rules_from(mut self, time: Time) -> Self {
        self.new_rules_from = Some(time);
        self
    }

    /// Adds the pipeline to `builder`. It reads events of type `E` from `usage_topic` and
    /// [`AccountCommand`](crate::AccountCommand)s from `accounts_topic`; both may have any keys and any number of partitions.
    /// A topology can have one pipeline.
    ///
    /// # Errors
    /// Fails if there is no meter, if two meters have the same name, or if the horizon is not longer than the grace
    /// period and the spread of closing together.
    pub fn attach<E: UsageEvent>(
        mut self,
        builder: &StreamsBuilder,
        usage_topic: &str,
        accounts_topic: &str,
    ) -> Result<Metered, Error> {
        Meter::check_all(&self.meters)?;
        let (horizon_ms, grace_ms) = (self.horizon_ms, self.grace_ms);
        ensure!(
            grace_ms < horizon_ms && horizon_ms <= millis(3_660 * DAY),
            "the horizon is {horizon_ms} ms; make it longer than the grace period ({grace_ms} ms) and at most ten years"
        );
        let spread_ms = self.max_spread_ms();
        ensure!(
            spread_ms < horizon_ms - grace_ms,
            "closing is spread over {spread_ms} ms; make that shorter than the horizon minus the grace period ({} ms)",
            horizon_ms - grace_ms
        );
        let ids = Stores::ttl::<Vec<u8>, Seen>(IDS_STORE, Duration::from_millis(horizon_ms.unsigned_abs()));
        builder.add_state_store(ids.partitioned_by(dedupe::event_key));
        builder.require_history(accounts_topic);
        load_history_first(builder, accounts_topic);
        usage_topic.clone_into(&mut self.usage_topic);
        accounts_topic.clone_into(&mut self.accounts_topic);
        // Levels and credits depend on all usage.
        attach(builder, streams_core::topology::cumulative_input(usage_topic));
        // A service of an earlier release keeps that release's default, also where no offsets show its order.
        let order = match self.new_rules_from {
            None | Some(Time(0)) => ProcessingOrder::LogTime,
            Some(_) => ProcessingOrder::EventTime,
        };
        attach(builder, Arc::new(DefaultOrder(order)));
        self.readers = Arc::default();
        let (readers, settings) = (Arc::clone(&self.readers), Arc::new(self));
        attach(builder, Arc::new(Pipeline::new::<E>(&settings)));
        reserve_keys(builder);
        for problem in problems::ALL {
            builder.add_problem(problem);
        }
        let (ledger_stores, shared) = (ledger::add_stores(builder, &settings), Arc::clone(&settings));
        let deduplicated = input::usage::<E>(builder, usage_topic, &settings)
            .repartition_with(Repartitioned::named("metering-by-id"))
            .process_with(move || Dedupe::new(&shared), step("dedupe").store(IDS_STORE));
        let booked = deduplicated
            .merge(&input::commands(builder, accounts_topic, &settings))
            .repartition_with(Repartitioned::named("metering-by-customer"))
            .process_with(
                move || Ledger::new(&settings),
                ledger_stores.into_iter().fold(step("ledger"), Connect::store),
            );
        Ok(Metered {
            alerts: side_output_with(&booked, &ledger::ALERTS, WhenUnread::Discard),
            rejects: side_output_with(&booked, &ledger::REJECTS, keep_unread()),
            conflicts: side_output_with(&deduplicated, &CONFLICTS, keep_unread()),
            statements: booked.clone(),
            ledger: booked,
            readers,
        })
    }

    pub(crate) fn emits_usage(&self) -> bool {
        self.readers.usage.load(Ordering::Relaxed)
    }

    /// Returns the facts that later releases of an application must keep. They can add to them.
    pub(crate) fn definitions(&self) -> Vec<(String, String)> {
        let spreads = self.spreads_ms.iter();
        let spreads =
            spreads.map(|(from, interval_ms)| (format!("spread-closing.{from}"), format!("{interval_ms} ms")));
        // The ledger records the time itself.
        let rules = self
            .new_rules_from
            .map(|_| ("rules.upgraded".to_owned(), true.to_string()));
        let meters = self.meters.iter().flat_map(Meter::definitions);
        meters.chain(spreads).chain(rules).collect()
    }

    pub(crate) fn max_spread_ms(&self) -> i64 {
        self.spreads_ms.values().copied().max().unwrap_or(0)
    }

    /// Returns how long the statements of a customer's period that ends at `end` wait.
    pub(crate) fn closing_delay_ms(&self, customer: &str, end: Time) -> i64 {
        self.spreads_ms.range(..end).next_back().map_or(0, |(_, interval_ms)| {
            let share = u16::from_be_bytes(digest([customer]));
            (interval_ms * i64::from(share)) >> u16::BITS
        })
    }

    /// Returns whether the current record is history: from before the cut-over, or from a file that is not read in log time.
    pub(crate) fn is_history(&self, cx: &TaskContext) -> bool {
        let has_history = cx.processing_order() == ProcessingOrder::LogTime || self.readers.reads_files();
        has_history && cx.log_time_ms().is_none()
    }

    /// Reports a record that has no effect.
    pub(crate) fn report(&self, cx: &mut TaskContext, problem: &Problem, origin: &Origin, message: &str) {
        cx.count_problem(problem, 1);
        if let Some(observe) = self.readers.rejects.get() {
            observe(origin, message);
        }
    }

    /// Returns until when the rows of a period that ends at `end` are kept. It is a horizon later than the last moment at which
    /// deduplication lets a change pass, because that step has its own clock.
    pub(crate) fn expiry(&self, end: Time) -> Time {
        end.plus(2 * self.horizon_ms)
    }

    /// Returns the latest end of a period whose [`expiry`](Self::expiry) has come by `now`.
    pub(crate) fn expired_until(&self, now: Time) -> Time {
        now.plus(-2 * self.horizon_ms)
    }

    /// Logs the likely mistakes in the definition, once.
    pub(crate) fn warn(&self, order: ProcessingOrder) {
        self.warning.call_once(|| {
            if order == ProcessingOrder::EventTime {
                tracing::warn!(
                    "metering runs with processing.order=event_time, in which late senders make a replay differ and no period \
                     closes without input; set processing.order=log_time (docs/guide, \"Time and order\")"
                );
            }
            Meter::warnings(&self.meters).for_each(|warning| tracing::warn!("{warning}"));
        });
    }
}

/// Sets how many facts fill a slice of the ledger, so that a test can split slices with few events.
#[must_use]
pub fn slice_facts(mut metering: Metering, facts: u16) -> Metering {
    metering.slice_facts = facts.max(1).into();
    metering
}

/// Declares the entries that the steps keep in the offset metadata, so that a store's clock cannot share one unnoticed.
fn reserve_keys(builder: &StreamsBuilder) {
    let reserve = |step: &str, key: String, only_in: Option<ProcessingOrder>| {
        let node = format!("metering-{step}");
        attach(builder, Arc::new(ReservedKey { node, key, only_in }));
    };
    for name in horizon::NAMES {
        // No store's name has a `+`.
        reserve("dedupe", name.with("-"), None);
    }
    for key in [
        MetadataKey::MeteringCompared,
        MetadataKey::MeteringHorizonSet,
        MetadataKey::MeteringGraceSet,
        MetadataKey::MeteringRuleSet,
        MetadataKey::MeteringRulesFrom,
    ] {
        reserve("ledger", key.with(""), None);
    }
    reserve(
        "ledger",
        MetadataKey::MeteringUsage.with(""),
        Some(ProcessingOrder::Arrival),
    );
}

/// Names a processor that does not hold back the watermark.
fn step(name: &str) -> Connect {
    Connect::named(&format!("metering-{name}")).with_max_delay(Duration::ZERO)
}

fn millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

/// Returns the log time, or else the event time that a processor has reached.
pub(crate) fn now<K, V>(cx: &ProcessorContext<'_, K, V>) -> Time {
    let reached = || cx.watermark_ms().unwrap_or_default().max(cx.stream_time_ms());
    Time(cx.log_time_ms().unwrap_or_else(reached))
}

/// Returns the series of `metering-events-total` for one outcome.
pub(crate) fn counter(outcome: &'static str) -> metrics::Counter {
    metrics::counter!("metering-events-total", "outcome" => outcome)
}
