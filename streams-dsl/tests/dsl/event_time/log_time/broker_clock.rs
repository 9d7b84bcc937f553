//! An instance whose clock differs from the brokers'. The test driver has only one clock, so these tests drive a core.

use std::sync::Arc;

use streams_core::codec::{CommitMetadata, offset_copy};
use streams_core::fetch::Fetched;
use streams_core::runtime::{CoreParts, Effect, GroupIdentity, RuntimeSettings, StreamThreadCore};
use streams_core::test_driver::{LogRecord, MemoryBroker, MemoryShell};
use streams_core::topics::Topics;
use streams_core::topology::{InternalTopicDefaults, plan_of};
use streams_core::{TaskId, TopicPartition};
use streams_state::TaskState;

use super::*;

const AHEAD_MS: i64 = 20_000;
/// Too little to abort the transaction that measures it.
const SLIGHTLY_AHEAD_MS: i64 = 900;
const MAX_INPUT_DELAY_MS: i64 = 1_000;
const STEP_MS: i64 = 50;

struct Instance {
    core: StreamThreadCore,
    shell: MemoryShell,
    broker: MemoryBroker,
    broker_ms: i64,
    /// How far the instance's clock is ahead.
    ahead_ms: i64,
    /// Until the input is committed, how long a commit takes before its records are appended, and afterwards.
    delays_ms: (i64, i64),
    /// Whether commits measure the brokers' clock.
    has_copy: bool,
    /// Whether the inputs have `LogAppendTime`.
    has_broker_times: bool,
    /// No flush ends before this time.
    stalled_until_ms: i64,
    stalled_flush: Option<Effect>,
}

impl Instance {
    fn new(cutover_ms: Option<i64>, delays_ms: (i64, i64)) -> Self {
        let topology = topology(cutover_ms, |b| tumbling(&events(b, "in")));
        Instance {
            delays_ms,
            ..Self::of(topology, AHEAD_MS)
        }
    }

    fn in_order(order: ProcessingOrder, ahead_ms: i64, build: impl FnOnce(&StreamsBuilder)) -> Self {
        let config = StreamsConfig::new("app", "").processing_order(order);
        Self::of(crate::common::built(build).with_time_settings(&config), ahead_ms)
    }

    fn of(topology: Topology, ahead_ms: i64) -> Self {
        let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
        let (mut broker, mut topics) = (MemoryBroker::default(), Topics::new("app"));
        let copy = offset_copy::topic_name("app");
        for topic in ["in", "other", "out", "app-n-changelog", "app-dropped-records", &copy] {
            broker.create_topic(topic, 1);
            topics.set_partitions(topic, 1);
        }
        let parts = CoreParts {
            settings: RuntimeSettings::default(),
            topology: Arc::new(topology),
            plan: Arc::new(plan),
            topics: Arc::new(topics),
            handlers: Arc::default(),
            globals: Arc::default(),
            opener: Box::new(|task: TaskId, specs| TaskState::in_memory(&task.to_string(), specs)),
            kept: Arc::default(),
            queries: Arc::default(),
        };
        let mut core = StreamThreadCore::new(parts, T + ahead_ms);
        core.set_offset_copy(Some([1; 16]), &Default::default());
        let member = GroupIdentity {
            member_id: "member".to_owned(),
            member_epoch: 1,
        };
        core.on_assigned(member, [TaskId::new(0, 0)]);
        Instance {
            core,
            shell: MemoryShell::new("app-1"),
            broker,
            broker_ms: T,
            ahead_ms,
            delays_ms: (0, 0),
            has_copy: true,
            has_broker_times: false,
            stalled_until_ms: 0,
            stalled_flush: None,
        }
    }

    fn write(&mut self, event_ms: i64) {
        self.write_to("in", event_ms);
    }

    fn write_to(&mut self, topic: &str, event_ms: i64) {
        let record = LogRecord {
            offset: 0,
            timestamp_ms: self.broker_ms,
            key: Some(b"a".to_vec()),
            value: Some(event_ms.to_be_bytes().to_vec()),
            headers: Headers::default(),
        };
        let log = self.broker.log_mut(&TopicPartition::new(topic, 0));
        log.unwrap().append(record, None);
    }

    fn run_until(&mut self, broker_ms: i64) {
        while self.broker_ms < broker_ms {
            self.step();
        }
    }

    fn counts(&self) -> Vec<i64> {
        let values = self.broker.read_committed("out").into_iter();
        let values = values.filter_map(|(_, record)| record.value?.try_into().ok());
        values.map(i64::from_be_bytes).collect()
    }

    fn step(&mut self) {
        self.broker_ms += STEP_MS;
        let (core, now_ms) = (&mut self.core, self.broker_ms + self.ahead_ms);
        let mut fetched = self.shell.fetch(&self.broker, 100);
        for fetched in &mut fetched {
            if let Fetched::Records(batch) = fetched {
                batch.has_broker_times = self.has_broker_times;
            }
        }
        core.accept(&mut fetched).unwrap();
        if let Some(request) = core.progress_request(now_ms) {
            core.on_progress(Some(self.broker.progress(&request)), now_ms).unwrap();
        }
        core.process(now_ms, usize::MAX).unwrap();
        loop {
            let next = || core.next_effect(self.broker_ms + self.ahead_ms).unwrap();
            let Some(effect) = self.stalled_flush.take().or_else(next) else {
                return;
            };
            if matches!(effect, Effect::Flush { .. }) && self.broker_ms < self.stalled_until_ms {
                self.stalled_flush = Some(effect);
                return;
            }
            if matches!(effect, Effect::Flush { .. }) && self.has_copy {
                let committed = self.broker.committed(&TopicPartition::new("in", 0));
                let is_slow = committed.is_none_or(|(offset, _)| *offset == 0);
                let (before_ms, after_ms) = if is_slow { self.delays_ms } else { (0, 0) };
                self.broker_ms += before_ms + after_ms;
                core.on_broker_time(self.broker_ms - after_ms, self.broker_ms + self.ahead_ms);
            }
            let now_ms = self.broker_ms + self.ahead_ms;
            self.shell.perform(effect, core, &mut self.broker, now_ms).unwrap();
        }
    }
}

#[test]
fn a_window_closes_by_the_brokers_clock_even_after_a_slow_commit() {
    // The window's end, its grace period and `max.input.delay.ms`.
    let due_ms = T + 62_000;
    for delays_ms in [(0, 0), (200, 0), (0, 5_000), (5_000, 0)] {
        let mut instance = Instance::new(None, delays_ms);
        instance.write(T);
        while instance.broker.read_committed("out").is_empty() && instance.broker_ms < due_ms + AHEAD_MS {
            instance.step();
        }
        let late_ms = instance.broker_ms - due_ms;
        assert!((0..=2 * STEP_MS).contains(&late_ms), "{delays_ms:?}: {late_ms}");
    }
}

#[test]
fn no_window_closes_before_the_brokers_clock_is_measured() {
    let mut instance = Instance::new(None, (0, 0));
    instance.write(T);
    (instance.ahead_ms, instance.broker_ms, instance.stalled_until_ms) = (SLIGHTLY_AHEAD_MS, T + 61_200, T + 61_700);
    instance.run_until(T + 61_950);
    assert_eq!(instance.counts(), [0; 0]);
    instance.run_until(T + 63_000);
    assert_eq!(instance.counts(), [1]);
}

#[test]
fn a_watermark_before_the_cutover_stays_behind_the_brokers_clock() {
    for ahead_ms in [AHEAD_MS, SLIGHTLY_AHEAD_MS] {
        let topology = topology(Some(T + 40_000), |b| tumbling(&events(b, "in")));
        let (mut instance, mut watermark_ms) = (Instance::of(topology, ahead_ms), -1);
        while instance.broker_ms < T + 30_000 {
            // A task that drops all its input commits the time up to which that input is complete.
            instance.write(-1);
            instance.step();
            let committed = instance.broker.committed(&TopicPartition::new("in", 0));
            let progress = committed.and_then(|(_, text)| CommitMetadata::decode(text).unwrap().progress());
            watermark_ms = progress.map_or(watermark_ms, |progress| progress.watermark_ms.max(watermark_ms));
        }
        assert!(
            (T..=T + 30_000 - MAX_INPUT_DELAY_MS).contains(&watermark_ms),
            "{}",
            watermark_ms - T
        );
    }
}

#[test]
fn a_slow_clock_trusts_the_brokers_timestamps() {
    let mut instance = Instance::in_order(ProcessingOrder::LogTime, -600_000, |b| tumbling(&events(b, "in")));
    (instance.has_copy, instance.has_broker_times) = (false, true);
    instance.write(T);
    instance.run_until(T + 70_000);
    instance.write(T + 70_000);
    instance.run_until(T + 75_000);
    assert_eq!(instance.counts(), [1]);
}

#[test]
fn a_slow_clock_rejects_only_records_from_the_future() {
    for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
        let mut instance = Instance::in_order(order, -600_000, |b| tumbling(&events(b, "in")));
        instance.write(T);
        instance.write(T + 600_000);
        instance.run_until(T + 1_000);
        instance.write(T + 1_000);
        instance.run_until(T + 70_000);
        instance.write(T + 70_000);
        instance.run_until(T + 75_000);
        assert_eq!(instance.counts(), [2], "{order:?}");
    }
}

#[test]
fn a_corrected_system_clock_counts_without_the_brokers_clock() {
    let mut instance = Instance::in_order(ProcessingOrder::EventTime, -600_000, |b| tumbling(&events(b, "in")));
    instance.has_copy = false;
    instance.run_until(T + 1_000);
    streams_core::runtime::on_system_clock(&mut instance.core, 600_000);
    instance.write(T + 1_000);
    instance.write(T + 70_000);
    instance.run_until(T + 75_000);
    assert_eq!(instance.counts(), [1]);
}

#[test]
fn a_fast_clock_does_not_pass_a_quiet_partition_early() {
    let build = |b: &StreamsBuilder| tumbling(&events(b, "in").merge(&events(b, "other")));
    let mut instance = Instance::in_order(ProcessingOrder::EventTime, 600_000, build);
    instance.write(T);
    instance.write(T + 120_000);
    instance.run_until(T + 10_000);
    instance.write_to("other", T + 10_000);
    instance.run_until(T + 130_000);
    assert_eq!(instance.counts(), [2]);
}

#[test]
fn a_fast_clock_does_not_close_a_window_early() {
    let build = |b: &StreamsBuilder| {
        let windows = events(b, "in")
            .group_by_key()
            .windowed_by(TimeWindows::of(MINUTE).grace(SECOND));
        let windows = windows.emit_strategy(EmitStrategy::OnWindowClose);
        send(&windows.close_by_wall_clock(SECOND).count("n"));
    };
    for order in [ProcessingOrder::Arrival, ProcessingOrder::EventTime] {
        let mut instance = Instance::in_order(order, 600_000, build);
        instance.write(T);
        instance.run_until(T + 10_000);
        instance.write(T + 10_000);
        instance.run_until(T + 70_000);
        assert_eq!(instance.counts(), [2], "{order:?}");
    }
}
