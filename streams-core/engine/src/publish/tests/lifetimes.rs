//! Tests a task's metrics as it is assigned, restored and revoked.

use super::*;

#[test]
fn restore_reports_remaining_time_once_its_rate_is_known() {
    for (remaining, left_ms, seconds) in [(60, None, -1.0), (60, Some(2_500), 2.5), (0, None, 0.0)] {
        let progress = RestoreProgress {
            remaining,
            left_ms,
            ..RestoreProgress::default()
        };
        let (status, restores) = (status(0, 0, TaskPhase::Restoring), [(TASK, progress)].into());
        let seen = published(|metrics| metrics.publish(&status, [].into_iter(), &restores, |_| status.counters, 1));
        let name = "kafka_streams_task_restore_remaining_seconds{thread_id=t-1,task_id=0_1}";
        assert_eq!(seen.gauge(name), seconds);
    }
}

#[test]
fn task_releases_its_series_when_revoked_and_reacquires_them() {
    let seen = Seen::default();
    let held = || {
        let (numbers, samples) = (seen.numbers.lock().unwrap(), seen.samples.lock().unwrap());
        let counts = numbers
            .values()
            .map(Arc::strong_count)
            .chain(samples.values().map(Arc::strong_count));
        counts.filter(|count| *count > 1).count()
    };
    ::metrics::with_local_recorder(&seen, || {
        let mut metrics = ThreadMetrics::new(RecordingLevel::Debug, "t-1", 0, 0);
        let of_the_thread = held();
        let meters = meters(RecordingLevel::Debug);
        let store = meters.store("daily", "rocksdb-window");
        store.buffered(1, 1);
        meters.node("SOURCE").finals_ns.note(1);
        let [here, away, still_away, back] = [true, false, false, true].map(|here| {
            let mut status = status(4, 0, TaskPhase::Running);
            status.tasks.retain(|_| here);
            store.lookups.set(store.lookups.get() + 1);
            publish(&mut metrics, &status);
            metrics.publish_meters([(TASK, &*meters, None)].into_iter(), SECOND_NS, true);
            held() - of_the_thread
        });
        assert!(here > 30, "{here}");
        assert_eq!([away, still_away, back], [0, 0, here]);
    });
    assert_eq!(
        seen.counter("kafka_streams_task_process_total{thread_id=t-1,task_id=0_1}"),
        4
    );
}
