//! Tests for client statistics, failed records, rebalances and open transactions.

use super::*;
use crate::TopicPartition;

#[test]
fn records_that_failed_are_counted_by_their_stage() {
    let seen = published(|metrics| {
        let mut status = status(9, 0, TaskPhase::Running);
        publish(metrics, &status);
        status.tasks[0].counters.record_errors = [2, 0, 1];
        publish(metrics, &status);
    });
    for (stage, errors) in [("deserialization", 2), ("processing", 0), ("production", 1)] {
        let name = format!("kafka_streams_task_record_errors_total{{thread_id=t-1,task_id=0_1,stage={stage}}}");
        assert_eq!(seen.counter(&name), errors, "{stage}");
    }
}

/// Returns a consumer report with a last stable offset of 100 and a log end offset of 130.
fn reported(timeouts: u64) -> ClientReport {
    let ends = LogEnds {
        readable: 100,
        end: 130,
    };
    ClientReport {
        ends: [(TopicPartition::new("in", 1), ends)].into(),
        request_ms: Some(1.5),
        timeouts,
        ..ClientReport::default()
    }
}

#[test]
fn task_reports_lag_per_input_until_revoked() {
    let seen = Seen::default();
    let lags = || {
        let of = |name: &str| {
            seen.gauge(&format!(
                "kafka_streams_task_{name}{{thread_id=t-1,task_id=0_1,topic=in}}"
            ))
        };
        [of("records_lag"), of("last_stable_offset_lag")].map(|lag| lag as i64)
    };
    ::metrics::with_local_recorder(&seen, || {
        let mut metrics = ThreadMetrics::new(RecordingLevel::Info, "t-1", 0, 0);
        let input = TopicPartition::new("in", 1);
        let other = TopicPartition::new("never-fetched", 1);
        publish(&mut metrics, &status(0, 0, TaskPhase::Running));
        metrics.publish_consumer(&reported(0), [(TASK, &input, 40), (TASK, &other, 0)].into_iter());
        assert_eq!(lags(), [60, 30]);
        assert_eq!(seen.gauge("kafka_streams_thread_records_lag_max{thread_id=t-1}"), 60.0);
        // Processing is ahead of the last known log end offset.
        metrics.publish_consumer(&reported(0), [(TASK, &input, 120)].into_iter());
        assert_eq!(lags(), [0, 30]);
        let left = CoreStatus {
            tasks: Vec::new(),
            ..status(0, 0, TaskPhase::Running)
        };
        publish(&mut metrics, &left);
        assert_eq!(lags(), [0, 0], "its new owner tells");
        metrics.publish_consumer(&reported(0), [].into_iter());
        assert_eq!(lags(), [0, 0]);
    });
    let names: Vec<String> = seen.numbers.lock().unwrap().keys().cloned().collect();
    assert!(names.iter().all(|name| !name.contains("never-fetched")), "{names:?}");
}

#[test]
fn request_timeouts_accumulate_across_producers() {
    let seen = published(|metrics| {
        for (client, timeouts) in [("first", 3), ("first", 5), ("first", 4), ("second", 1)] {
            let client = client.to_owned();
            metrics.publish_producer(&ClientReport {
                client,
                ..reported(timeouts)
            });
        }
    });
    let producer = "{thread_id=t-1,client=producer}";
    assert_eq!(
        seen.counter(&format!("kafka_streams_thread_request_timeouts_total{producer}")),
        6
    );
    assert!((seen.gauge(&format!("kafka_streams_thread_request_latency{producer}")) - 1.5).abs() < 1e-9);
}

#[test]
fn rebalances_are_counted_and_their_age_grows() {
    let seen = Seen::default();
    let ago = || seen.gauge("kafka_streams_thread_last_rebalance_seconds_ago{thread_id=t-1}");
    ::metrics::with_local_recorder(&seen, || {
        let mut metrics = ThreadMetrics::new(RecordingLevel::Info, "t-1", 0, 0);
        let mut status = status(0, 0, TaskPhase::Running);
        publish(&mut metrics, &status);
        assert!((ago() + 1.0).abs() < 1e-9, "none yet");
        (status.totals.rebalances, status.totals.memberships_lost) = (2, 1);
        for seconds in [0.0, 1.0, 2.0] {
            publish(&mut metrics, &status);
            assert!((ago() - seconds).abs() < 1e-9, "{}", ago());
        }
    });
    assert_eq!(seen.counter("kafka_streams_thread_rebalance_total{thread_id=t-1}"), 2);
    assert_eq!(
        seen.counter("kafka_streams_thread_failed_rebalance_total{thread_id=t-1}"),
        1
    );
}

#[test]
fn transaction_age_is_zero_unless_a_transaction_is_open() {
    let seen = Seen::default();
    let age = || seen.gauge("kafka_streams_thread_transaction_open_age{thread_id=t-1}");
    ::metrics::with_local_recorder(&seen, || {
        let metrics = ThreadMetrics::new(RecordingLevel::Info, "t-1", 0, 0);
        let mut status = status(0, 0, TaskPhase::Running);
        status.transaction_began_ms = Some(1_000);
        metrics.publish_transaction(&status, 1_250);
        assert!((age() - 250.0).abs() < 1e-9);
        status.transaction_began_ms = None;
        metrics.publish_transaction(&status, 9_000);
        assert!(age().abs() < 1e-9);
    });
}
