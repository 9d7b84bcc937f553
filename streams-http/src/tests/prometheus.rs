//! Tests the recorder's output, the lifetime of its series and its size limit.

use metrics::{counter, describe_gauge, gauge, histogram, with_local_recorder};
use tokio::time::Instant;

use super::*;
use crate::{PrometheusOptions, PrometheusRecorder};

fn of_task(task: usize) -> metrics::Counter {
    counter!("kafka_streams_task_process_total", "thread_id" => "t", "task_id" => task.to_string())
}

#[test]
fn metrics_are_escaped_and_require_the_token() {
    let recorder = PrometheusRecorder::new(PrometheusOptions::default().buckets("size", &[5.0, 1.0, f64::INFINITY]));
    with_local_recorder(&recorder, || {
        describe_gauge!("1st.gauge", "two\nlines");
        gauge!("1st.gauge", "a-b" => "\"x\\\n").set(f64::NEG_INFINITY);
        counter!("twice").increment(3);
        gauge!("twice").set(4.0);
        for value in [1.0, 2.5, 9.0, f64::NAN] {
            histogram!("size", "k" => "v").record(value);
        }
    });
    let expected = r#"# HELP _1st_gauge two\nlines
# TYPE _1st_gauge gauge
_1st_gauge{a_b="\"x\\\n"} -Inf
# TYPE size histogram
size_bucket{k="v",le="1"} 1
size_bucket{k="v",le="5"} 2
size_bucket{k="v",le="+Inf"} 3
size_sum{k="v"} 12.5
size_count{k="v"} 3
# TYPE twice counter
twice 3
"#;
    let server = StateServer::new()
        .metrics(recorder)
        .security(Security::default().bearer_token("secret"));
    let server = server.listen_on_loopback(0).unwrap();
    assert_eq!(request(server.address(), "/metrics", "").0, 401);
    let answer = request(server.address(), "/metrics", "Authorization: Bearer secret\r\n");
    assert_eq!(answer, (200, expected.to_owned()));
}

#[test]
fn only_series_of_revoked_tasks_expire_after_a_minute() {
    let (recorder, start) = (PrometheusRecorder::default(), Instant::now());
    let shown_at = |seconds| {
        let text = recorder.render_at(start + Duration::from_secs(seconds));
        ["\"0\"} 0", "\"1\"} 7", "\"2\"}", "own_total"].map(|part| text.contains(part))
    };
    with_local_recorder(&recorder, || {
        let _idle = of_task(0);
        of_task(1).increment(7);
        of_task(2).increment(1);
        counter!("own_total", "thread_id" => "t").increment(1);
        assert_eq!(shown_at(1_000), [true; 4], "last counts wait for a scrape");
        // Back for a moment between two scrapes.
        of_task(2).increment(1);
        assert_eq!(shown_at(1_059), [true; 4]);
        assert_eq!(shown_at(1_060), [true, false, true, true]);
        assert_eq!(shown_at(9_000), [true, false, false, true]);
    });
}

#[test]
fn full_recorder_rejects_new_series_until_tasks_are_revoked() {
    let recorder = PrometheusRecorder::new(PrometheusOptions::default().max_series(10).linger(Duration::ZERO));
    let series = || recorder.render().matches("task_id").count();
    with_local_recorder(&recorder, || {
        for round in 0..3 {
            let held: Vec<_> = (0..100).map(|task| of_task(round * 100 + task)).collect();
            of_task(round * 100).increment(5);
            assert!(recorder.render().contains("} 5\n"), "a known series is still found");
            drop(held);
            assert_eq!([series(), series()], [10, 0]);
        }
    });
    assert!(recorder.render().ends_with("kafka_streams_series_refused_total 270\n"));
}
