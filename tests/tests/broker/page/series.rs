//! The Prometheus recorder under real instances. It is this binary's only recorder, so other tests' series are in it too.

use std::collections::BTreeSet;
use std::time::Duration;

use streams_http::{PrometheusOptions, PrometheusRecorder};

use super::*;

#[test]
fn transaction_metrics_are_published_and_series_expire_with_their_owner() {
    let options = PrometheusOptions::default().linger(Duration::ZERO);
    let recorder = PrometheusRecorder::new(options).install().unwrap();
    let app = Local::new("series", &[("in", 2), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("counts").to_stream().to(names.of("out"));
    });
    let app = app
        .with("streams.heartbeat.max.ms", "500")
        .with("metrics.recording.level", "DEBUG")
        .with("producer.statistics.interval.ms", "200")
        .with("producer.queue.buffering.max.messages", "1");
    let first = app.start_running();
    let thread = format!("thread_id=\"{}\"", first.threads()[0].name);
    let wait = |what: &str, is: &dyn Fn(&[&str]) -> bool| {
        let came = wait_until(what, LIMIT, || {
            let text = recorder.render();
            Ok(is(&text
                .lines()
                .filter(|line| line.contains(&thread))
                .collect::<Vec<_>>()))
        });
        assert!(came.is_ok(), "{came:?}\n{}", recorder.render());
    };

    wait("a wait for the buffer", &|lines| {
        app.produce("in", &[("key", Some("v"), 1); 3]);
        sum(lines, "bufferpool_wait_time_ns_total", "") > 0.0
    });
    wait("the sizes of transactions", &|lines| {
        // Each input makes an output and a changelog record, of 3 + 8 bytes. Each transaction also copies its offsets.
        let mut copies = app.kafka().collect(&format!("{}-committed-offsets", app.id)).unwrap();
        copies.retain(|copy| !copy.key.as_ref().unwrap().starts_with(b"manifest"));
        let copied = copies.iter().flat_map(|copy| [&copy.key, &copy.value]).flatten();
        let copied_bytes = copied.map(Vec::len).sum::<usize>() as f64;
        let records = sum(lines, "transaction_records_sum", "") - copies.len() as f64;
        // Results are written to three partitions. Each task may first commit only the copy of its starting offset.
        let without_results = sum(lines, "transaction_partitions_bucket", "le=\"1\"");
        let with_results = sum(lines, "transaction_partitions_count", "") - without_results;
        let starts = sum(lines, "transaction_partitions_sum", "") - with_results * 3.0;
        records > 0.0
            && sum(lines, "transaction_bytes_sum", "") == records * 11.0 + copied_bytes
            && [0.0, 1.0, 2.0].contains(&starts)
            && sum(lines, "outgoing_byte_total", "producer") > records * 11.0
            && sum(lines, "waiting_threads", "") == 0.0
    });

    wait("both tasks", &|lines| tasks(lines) == 2);
    let state = tempfile::tempdir().unwrap();
    let second = app.instance_at(state.path());
    second.start().unwrap();
    wait("no series of the task that has moved", &|lines| tasks(lines) == 1);
    stop(&second);
    wait("the task back", &|lines| tasks(lines) == 2);
    stop(&first);
    wait("no series of the thread", &|lines| lines.is_empty());
}

fn sum(lines: &[&str], name: &str, label: &str) -> f64 {
    let name = format!("kafka_streams_thread_{name}{{");
    let lines = lines
        .iter()
        .filter(|line| line.starts_with(&name) && line.contains(label));
    lines
        .map(|line| line.rsplit(' ').next().unwrap().parse::<f64>().unwrap())
        .sum()
}

fn tasks(lines: &[&str]) -> usize {
    let ids = lines
        .iter()
        .filter_map(|line| line.split_once("task_id=\"")?.1.split('"').next());
    ids.collect::<BTreeSet<_>>().len()
}
