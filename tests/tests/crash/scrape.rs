//! A billing process that serves is scraped as Prometheus would, over plain HTTP.

use std::collections::BTreeSet;
use std::net::TcpStream;
use std::path::Path;
use std::time::Duration;

use streams_core::metrics::{
    ALL_LATENCY, ALL_TOTAL, FINAL_EMIT_LATENCY, FINAL_EMIT_TOTAL, ITERATOR_DURATION, METRICS, Metric, NUM_KEYS,
    PREFIX_SCAN_LATENCY, PREFIX_SCAN_TOTAL, PROBLEMS, PUNCTUATE_LATENCY, RANGE_LATENCY, RANGE_TOTAL, STANDBY_LAG,
    STORE_RESTORE_LATENCY, SUPPRESSION_BUFFER_COUNT, SUPPRESSION_BUFFER_SIZE, SUPPRESSION_EMIT_TOTAL,
    TASK_PUNCTUATE_LATENCY, UPDATE_TOTAL, WARM_UP_LEFT, WARM_UP_REMAINING, WARM_UP_RESTORED,
};
use streams_testkit::{ChildApp, Exit, Kafka, NewRecord, RunningApp, wait_until};
use streams_tests::prometheus::get;
use streams_tests::{broker, unique};
use usage_billing::data::DataDir;
use usage_billing::feed::Feed;
use usage_billing::sample_dir;
use usage_billing::topics::Names;

use crate::billing::APP;

const READY_LIMIT: Duration = Duration::from_secs(60);
const BILLED_LIMIT: Duration = Duration::from_secs(120);
const STOP_LIMIT: Duration = Duration::from_secs(60);

/// Features that a billing run without initial state never uses: punctuations, restores, standbys, iterators, in-memory
/// stores, suppression and problems of its own.
const NOT_HERE: [Metric; 22] = [
    PROBLEMS,
    PUNCTUATE_LATENCY,
    TASK_PUNCTUATE_LATENCY,
    STORE_RESTORE_LATENCY,
    RANGE_LATENCY,
    RANGE_TOTAL,
    ALL_LATENCY,
    ALL_TOTAL,
    PREFIX_SCAN_LATENCY,
    PREFIX_SCAN_TOTAL,
    ITERATOR_DURATION,
    NUM_KEYS,
    SUPPRESSION_EMIT_TOTAL,
    SUPPRESSION_BUFFER_SIZE,
    SUPPRESSION_BUFFER_COUNT,
    FINAL_EMIT_TOTAL,
    FINAL_EMIT_LATENCY,
    STANDBY_LAG,
    UPDATE_TOTAL,
    WARM_UP_RESTORED,
    WARM_UP_REMAINING,
    WARM_UP_LEFT,
];

#[test]
fn a_serving_process_shows_every_metric_and_stops_gracefully() {
    let kafka = broker();
    let (prefix, names, feed) = fed(kafka, "scrape");
    let state = tempfile::tempdir().unwrap();
    let app = ChildApp::this_test(APP)
        .unwrap()
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap())
        .env("STREAMS_METRICS_RECORDING_LEVEL", "DEBUG");
    let orders = serve(&prefix, state.path());
    let mut running = app.clone().env("BILLING", orders).start().unwrap();
    let address = address(&mut running);
    let departures = feed.departures.len();
    let raw = format!("topic=\"{}\"", names.raw());
    let mut page = String::new();
    let billed = wait_until("every departure in the metrics", BILLED_LIMIT, || {
        page = scrape(&address);
        Ok(missing(&page).is_empty()
            && of(&page, "kafka_streams_topic_records_consumed_total", &raw) >= departures as f64
            && sum(&page, "kafka_streams_thread_commit_latency_count") > 0.0
            && sum(&page, "kafka_streams_state_estimate_num_keys") > 0.0
            && sum(&page, "kafka_streams_state_bytes_written_total") > 0.0)
    });
    billed.unwrap_or_else(|error| panic!("{error}; not shown: {:?}\n{}", missing(&page), without_buckets(&page)));
    assert_only_known_metrics(&page);
    let age = sum(&page, "kafka_streams_savepoint_age_seconds");
    assert!((3_600.0..3_900.0).contains(&age), "{age}");
    let written = kafka.topics().end_offsets(&names.raw()).unwrap().values().sum::<i64>();
    let consumed = of(&page, "kafka_streams_topic_records_consumed_total", &raw);
    assert!(
        (consumed - written as f64).abs() < 0.5,
        "{consumed} of {written} records are counted"
    );
    assert_eq!(
        running.terminate(STOP_LIMIT).unwrap(),
        Exit::Code(0),
        "{}",
        running.lines().join("\n")
    );
    let refused = TcpStream::connect(&address);
    assert!(refused.is_err(), "the page outlived the process");
    restore_shows(&app, &prefix, &names);
}

/// Without its state the application restores it, in spans below the thread's, and the restore is measured.
fn restore_shows(app: &ChildApp, prefix: &str, names: &Names) {
    let state = tempfile::tempdir().unwrap();
    let mut running = app
        .clone()
        .env("BILLING", serve(prefix, state.path()))
        .env("BILLING_SPANS", "streams_core=info")
        .start()
        .unwrap();
    let address = address(&mut running);
    let thread = format!(
        "stream_thread{{application_id=\"{0}\" thread=1 transactional_id=\"{0}-",
        names.application_id()
    );
    let changelog = format!("topic=\"{}-planes-changelog\"", names.application_id());
    let is_restore = |line: &str| {
        line.contains(&thread)
            && line.contains("}:task{task_id=")
            && line.contains(":restore{store=\"planes\"")
            && line.contains(&changelog)
            && line.contains("partition=")
    };
    running.wait_for_line(READY_LIMIT, is_restore).unwrap();
    let mut page = String::new();
    let restored = wait_until("the restore in the metrics", READY_LIMIT, || {
        page = scrape(&address);
        Ok(of(
            &page,
            "kafka_streams_state_restore_latency_count",
            "rocksdb_state_id=\"planes\"",
        ) > 0.0
            && sum(&page, "kafka_streams_task_restore_total") > 0.0)
    });
    restored.unwrap_or_else(|error| panic!("{error}\n{}", without_buckets(&page)));
    assert_eq!(running.terminate(STOP_LIMIT).unwrap(), Exit::Code(0));
}

/// Separate topics with every tenth departure of the sample, which is enough to exercise every metric.
pub(crate) fn fed(kafka: &Kafka, name: &str) -> (String, Names, Feed) {
    let prefix = format!("{}.", unique(name));
    let names = Names::with_prefix(&prefix);
    let feed = Feed::read(&DataDir::new(sample_dir()), |row| row % 10 == 0).unwrap();
    names.create(kafka).unwrap();
    feed.write_tables(kafka, &names).unwrap();
    feed.write_departures(kafka, &names).unwrap();
    // A savepoint is an hour old.
    let savepoints = streams_core::topology::savepoints_topic(&names.application_id());
    let now_ms = i64::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap();
    kafka.create_topic(&savepoints, 1, &[]).unwrap();
    kafka
        .produce(&savepoints, [NewRecord::new("newest", "name").at(now_ms - 3_600_000)])
        .unwrap();
    (prefix, names, feed)
}

/// The settings of a billing process that keeps running after billing and serves its metrics.
pub(crate) fn serve(prefix: &str, folder: &Path) -> String {
    [prefix, folder.join("state").to_str().unwrap(), "serve"].join("\n")
}

pub(crate) fn address(running: &mut RunningApp) -> String {
    let line = running
        .wait_for_line(READY_LIMIT, |line| line.contains("METRICS http://"))
        .unwrap();
    let (_, rest) = line.split_once("http://").unwrap();
    let (address, _) = rest.split_once("/metrics").unwrap();
    assert!(address.starts_with("127.0.0.1:"), "{line}");
    address.to_owned()
}

/// Returns the table's metrics and the expected labels that the page lacks. They appear one by one as they are first
/// sampled, so a single scrape may find any of them absent.
fn missing(page: &str) -> Vec<String> {
    let labels = [
        "kafka_streams_thread_commit_total{thread_id=\"",
        "kafka_streams_task_process_total{thread_id=\"",
        "kafka_streams_processor_node_join_misses_total{",
        "kafka_streams_state_fetch_total{",
        "kafka_streams_task_records_lag{",
        "kafka_streams_under_min_isr_partitions{",
        "task_id=\"0_0\"",
        "kafka_streams_client_state{client_id=\"",
        "part=\"overlays\"",
        "phase=\"first-record\"",
        "step=\"send-offsets\"",
        "rocksdb_window_state_id=\"",
        "record_cache_id=\"",
    ];
    METRICS
        .iter()
        .filter(|metric| !NOT_HERE.contains(metric))
        .map(|metric| format!("# HELP {} ", metric.published_name()))
        .chain(labels.map(str::to_owned))
        .filter(|text| !page.contains(text))
        .collect()
}

fn assert_only_known_metrics(page: &str) {
    let table: BTreeSet<String> = METRICS.iter().map(Metric::published_name).collect();
    let unknown: Vec<_> = page
        .lines()
        .filter_map(|line| line.strip_prefix("# TYPE "))
        .filter_map(|rest| rest.split(' ').next())
        .filter(|name| !table.contains(*name))
        .collect();
    assert!(unknown.is_empty(), "not in the table: {unknown:?}");
}

fn without_buckets(page: &str) -> String {
    let lines: Vec<&str> = page.lines().filter(|line| !line.contains("_bucket{")).collect();
    lines.join("\n")
}

fn scrape(address: &str) -> String {
    let (head, page) = get(address, "/metrics");
    assert!(head.starts_with("HTTP/1.0 200 OK"), "{head}");
    page
}

/// The values of a name over all its labels.
fn sum(page: &str, name: &str) -> f64 {
    of(page, name, "")
}

/// The values of a name whose labels contain `labels`.
fn of(page: &str, name: &str, labels: &str) -> f64 {
    let value = |line: &str| {
        let rest = line.strip_prefix(name)?;
        (rest.starts_with(['{', ' ']) && rest.contains(labels)).then_some(())?;
        rest.rsplit(' ').next()?.parse::<f64>().ok()
    };
    page.lines().filter_map(value).sum()
}
