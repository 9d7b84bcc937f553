//! Budgets for the commits and polls of metering under steady traffic, in virtual time.

use std::sync::Arc;

use serde_json::json;
use streams_core::runtime::{CoreParts, Effect, GroupIdentity, RuntimeSettings, StreamThreadCore};
use streams_core::test_driver::{LogRecord, MemoryBroker, MemoryShell, broker_of};
use streams_core::topics::Topics;
use streams_core::topology::{InternalTopicDefaults, plan_of};
use streams_core::{TaskId, TopicPartition};
use streams_dsl::prelude::*;
use streams_dsl::{DriverOptions, TopologyTestDriver};
use streams_metering::Time;
use streams_state::TaskState;

const START_MS: i64 = 1_767_225_600_000;
const DELAY_MS: i64 = 1_000;
const COMMIT_MS: i64 = 15;
const WARM_UP_MS: i64 = 2_000;
const SECONDS: i64 = 3;

fn start() -> (StreamThreadCore, MemoryBroker) {
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::LogTime);
    let topology = benches::peer::topology("metering", "usage", "out", "accounts").unwrap();
    let topology = topology.with_time_settings(&config);
    let (mut broker, mut topics) = (MemoryBroker::default(), Topics::new("app"));
    let driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
    for topic in broker_of(&driver).topic_names() {
        broker.create_topic(topic, 1);
        topics.set_partitions(topic, 1);
    }
    let plan = plan_of(&topology, "app", &InternalTopicDefaults::default()).unwrap();
    let parts = CoreParts {
        settings: RuntimeSettings {
            commit_adaptive: true,
            ..RuntimeSettings::default()
        },
        topology: Arc::new(topology),
        plan: Arc::new(plan),
        topics: Arc::new(topics),
        handlers: Arc::default(),
        globals: Arc::default(),
        opener: Box::new(|task: TaskId, specs| TaskState::in_memory(&task.to_string(), specs)),
        kept: Arc::default(),
        queries: Arc::default(),
    };
    let mut core = StreamThreadCore::new(parts, START_MS);
    let group = GroupIdentity {
        member_id: "member".to_owned(),
        member_epoch: 1,
    };
    core.on_assigned(group, (0..3).map(|subtopology| TaskId::new(subtopology, 0)));
    (core, broker)
}

fn write(broker: &mut MemoryBroker, topic: &str, timestamp_ms: i64, value: &serde_json::Value) {
    let record = LogRecord {
        offset: 0,
        timestamp_ms,
        key: None,
        value: Some(value.to_string().into_bytes()),
        headers: Headers::default(),
    };
    let log = broker.log_mut(&TopicPartition::new(topic, 0));
    log.unwrap().append(record, None);
}

#[test]
fn steady_usage_causes_few_commits_and_prompt_alerts() {
    let ((mut core, mut broker), mut shell) = (start(), MemoryShell::new("producer"));
    let plan = json!({
        "name": "requests", "version": 1, "currency": "USD", "charges": [],
        "thresholds": [{"name": "quota", "meter": "requests", "at": {"levels": [51], "then_every": 51}}],
    });
    let schedule = json!({"anchor": "2026-01-01", "zone": "UTC", "unit": "month"});
    let command =
        json!({"customer": "a", "action": "subscribe", "at": Time(START_MS), "schedule": schedule, "plan": plan});
    write(&mut broker, "accounts", START_MS, &command);

    let (mut commits, mut polls, mut committing, mut delays_ms) = (0, 0, None, Vec::new());
    for now_ms in START_MS..START_MS + WARM_UP_MS + SECONDS * 1_000 {
        let counts = i64::from(now_ms >= START_MS + WARM_UP_MS);
        if now_ms % 10 == 9 {
            let data = json!({"input_tokens": 1, "output_tokens": 1});
            let event = json!({"specversion": "1.0", "type": "a", "source": "a", "subject": "a", "id": now_ms.to_string(), "data": data});
            write(&mut broker, "usage", now_ms, &event);
        }
        if let Some((effect, _)) = committing.take_if(|(_, done_ms)| now_ms >= *done_ms) {
            shell.perform(effect, &mut core, &mut broker, now_ms).unwrap();
            commits += counts;
        }
        while let Some(effect) = core.next_effect(now_ms).unwrap() {
            match effect {
                Effect::CommitTransaction { .. } => committing = Some((effect, now_ms + COMMIT_MS)),
                _ => shell.perform(effect, &mut core, &mut broker, now_ms).unwrap(),
            }
        }
        core.accept(&mut shell.fetch(&broker, 100)).unwrap();
        if let Some(request) = core.progress_request(now_ms) {
            assert!(counts == 0 || request.committed.is_empty(), "{request:?}");
            core.on_progress(Some(broker.progress(&request)), now_ms).unwrap();
            polls += counts;
        }
        core.process(now_ms, 100).unwrap();
        for alert in delays_ms.len()..broker.read_committed("out").len() {
            delays_ms.push(now_ms - (START_MS - 1 + 510 * (i64::try_from(alert).unwrap() + 1)) - DELAY_MS);
        }
    }
    // A step of 80 ms takes one commit and two polls, and an alert one more commit.
    assert!(
        commits <= 16 * SECONDS && polls <= 27 * SECONDS,
        "{commits} commits, {polls} polls"
    );
    let is_prompt = delays_ms
        .iter()
        .all(|delay_ms| (0..=90 + 2 * COMMIT_MS).contains(delay_ms));
    assert!(delays_ms.len() == 7 && is_prompt, "{delays_ms:?}");
}
