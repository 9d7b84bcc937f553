//! Renders the metrics table as a documentation page.

use std::fmt::Write;

use super::{Group, Kind, METRICS, Metric, Origin, Unit};

const HEAD: &str = "# Metrics

This page is generated from the table in `streams-core/engine/src/metrics/`. One test compares the page with the table,
and another compares the table with the metrics of a running application.

The library publishes through the [`metrics`](https://docs.rs/metrics) facade and installs no recorder.
`App` installs one if it serves HTTP. Otherwise, install one **before** `KafkaStreams::start`.
Stream threads publish their metrics every 100 ms and the instance once a
second, never per record. Values from librdkafka's statistics (lags, requests) are updated every 5 seconds
(`statistics.interval.ms`; 0 disables them).

A name consists of `kafka_streams_`, Java's group without `stream-` and `-metrics`, and Java's metric name, with
underscores for hyphens. Counters end in `_total`. Java's pair `x-avg` and `x-max` is one histogram `x`. Compute Java's
`x-rate` from the counter `x_total` in your query. Per-record values (end-to-end latency and the DEBUG timings) are
sampled: each 100 ms interval keeps up to 64 values, evenly spaced if there are more, and always the maximum.

`metrics.recording.level` sets the level of detail. `INFO` (the default) does not read the clock per record; `DEBUG`
times every record and store access. A metric's level differs from Java's where it costs nothing to record here.

`streams-http` provides a Prometheus recorder and serves it at `/metrics` ([the guide](guide/src/watching.md#metrics)).
It removes the series of a task or thread one minute after that task or thread closes. It holds at most 50,000 series,
and `kafka_streams_series_refused_total` appears if more are registered. No label contains a key, an offset or a
message.

Other recorders keep the series of closed tasks, because the facade cannot unregister a series. A task's gauges are set
to 0 when it closes, and those of running tasks are written even if unchanged, so an idle timeout is safe for counters
and gauges. It is not safe for histograms, because a running task may record no sample for a long time.

`ops/` contains a dashboard and alerts for these metrics, tested against a real Prometheus.

RocksDB's statistics (`bytes-written-total`, `memtable-hit-ratio`, …) are per task and have no store label, because a
task's stores share one database. There is no `idempotent-update-skip` metric, because an update that changes nothing
is still forwarded. Java does the same, and no class in Kafka Streams 4.3 records that sensor.

";

/// Renders `docs/metrics.md`, which lists every metric.
#[must_use]
pub fn render_documentation() -> String {
    let mut page = HEAD.to_owned();
    for group in Group::ALL {
        let labels: Vec<String> = group.labels().iter().map(|label| format!("`{label}`")).collect();
        // Writing to a string cannot fail.
        let _ = write!(
            page,
            "## `{}`\n\nLabels: {}.\n\n| Name | Kind | Unit | Level | In Java | |\n|---|---|---|---|---|---|\n",
            group.java(),
            labels.join(", ")
        );
        for metric in METRICS.iter().filter(|metric| metric.group == group) {
            let _ = writeln!(page, "{}", row(metric));
        }
        page.push('\n');
    }
    page.truncate(page.trim_end().len());
    page.push('\n');
    page
}

fn row(metric: &Metric) -> String {
    let kind = match metric.kind {
        Kind::Counter => "counter",
        Kind::Gauge => "gauge",
        Kind::Histogram => "histogram",
    };
    let unit = match metric.unit {
        Unit::Count => "count",
        Unit::Records => "records",
        Unit::Seconds => "s",
        Unit::Milliseconds => "ms",
        Unit::Nanoseconds => "ns",
        Unit::Bytes => "bytes",
        Unit::Ratio => "0 to 1",
        Unit::State => "number of a state",
    };
    let java = match (metric.origin, metric.kind) {
        (Origin::Ours, _) => "no".to_owned(),
        (Origin::Java, Kind::Histogram) => format!("`{0}-avg`, `{0}-max`", metric.name),
        (Origin::Java, _) => format!("`{}`", metric.name),
    };
    let label = if metric.label.is_empty() {
        String::new()
    } else {
        format!(" Label `{}`.", metric.label)
    };
    format!(
        "| `{}` | {kind} | {unit} | {} | {java} | {}{label} |",
        metric.published_name(),
        metric.level.name(),
        metric.help
    )
}
