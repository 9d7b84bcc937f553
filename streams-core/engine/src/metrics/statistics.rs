//! The parts of librdkafka's statistics (`statistics.interval.ms`) that the metrics need.

use std::collections::BTreeMap;

use serde::Deserialize;

use crate::TopicPartition;

/// An input's end offsets, as of the last fetch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogEnds {
    /// The offset after the last readable record: the last stable offset under `read_committed`.
    pub readable: i64,
    /// The log end offset.
    pub end: i64,
}

/// The statistics that a client reported.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ClientReport {
    /// librdkafka's name for it, which no other client of the process has.
    pub(crate) client: String,
    /// The ends of the partitions that it reads.
    pub ends: BTreeMap<TopicPartition, LogEnds>,
    /// The mean latency of recent requests to the slowest broker, in milliseconds. `None` if there were none.
    pub(crate) request_ms: Option<f64>,
    /// The number of requests that timed out since the client was created.
    pub(crate) timeouts: u64,
    /// Counted since the client was created, like the next five fields.
    pub(crate) requests: u64,
    pub(crate) retries: u64,
    pub(crate) network_errors: u64,
    pub(crate) connection_attempts: u64,
    pub(crate) outgoing_bytes: u64,
    pub(crate) incoming_bytes: u64,
    /// The longest quota throttle time since the last report.
    pub(crate) throttle_ms: i64,
    /// The bytes that a producer currently buffers.
    pub(crate) buffered_bytes: u64,
}

/// STATISTICS.md of librdkafka lists every field.
#[derive(Deserialize)]
struct Statistics {
    #[serde(default)]
    name: String,
    #[serde(default)]
    msg_size: u64,
    #[serde(default)]
    brokers: BTreeMap<String, Broker>,
    #[serde(default)]
    topics: BTreeMap<String, Topic>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Broker {
    req_timeouts: u64,
    tx: u64,
    txretries: u64,
    txerrs: u64,
    rxerrs: u64,
    connects: u64,
    txbytes: u64,
    rxbytes: u64,
    /// Microseconds.
    rtt: Window,
    /// Milliseconds.
    throttle: Window,
}

/// Times of the last interval.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Window {
    avg: i64,
    max: i64,
    cnt: i64,
}

#[derive(Deserialize)]
struct Topic {
    #[serde(default)]
    partitions: BTreeMap<i32, Partition>,
}

#[derive(Deserialize)]
struct Partition {
    #[serde(default = "unknown")]
    hi_offset: i64,
    #[serde(default = "unknown")]
    ls_offset: i64,
}

/// Returns `RD_KAFKA_OFFSET_INVALID`, which means that nothing has been fetched yet.
fn unknown() -> i64 {
    -1_001
}

/// Parses a client's statistics. Returns `None` if they are not in librdkafka 2's format.
pub fn read(json: &str) -> Option<ClientReport> {
    let statistics: Statistics = match serde_json::from_str(json) {
        Ok(statistics) => statistics,
        Err(error) => {
            tracing::debug!(%error, "failed to parse client statistics");
            return None;
        }
    };
    let mut report = ClientReport {
        client: statistics.name,
        buffered_bytes: statistics.msg_size,
        ..ClientReport::default()
    };
    for broker in statistics.brokers.values() {
        for (total, more) in [
            (&mut report.timeouts, broker.req_timeouts),
            (&mut report.requests, broker.tx),
            (&mut report.retries, broker.txretries),
            (&mut report.network_errors, broker.txerrs.saturating_add(broker.rxerrs)),
            (&mut report.connection_attempts, broker.connects),
            (&mut report.outgoing_bytes, broker.txbytes),
            (&mut report.incoming_bytes, broker.rxbytes),
        ] {
            *total = total.saturating_add(more);
        }
        report.throttle_ms = report.throttle_ms.max(broker.throttle.max);
        if broker.rtt.cnt > 0 {
            let mean_ms = f64::from(i32::try_from(broker.rtt.avg).unwrap_or(i32::MAX)) / 1_000.0;
            report.request_ms = Some(report.request_ms.unwrap_or(0.0).max(mean_ms));
        }
    }
    for (name, topic) in &statistics.topics {
        for (number, partition) in &topic.partitions {
            let (readable, end) = (partition.ls_offset, partition.hi_offset);
            // Partition -1 holds a producer's records that have not been assigned a partition yet.
            if *number >= 0 && readable >= 0 && end >= 0 {
                let at = TopicPartition::new(&**name, *number);
                report.ends.insert(at, LogEnds { readable, end });
            }
        }
    }
    Some(report)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn statistics_yield_known_end_offsets_and_the_slowest_broker() {
        let json = r#"{"name": "x", "brokers": {
                "a:9092/1": {"nodeid": 1, "req_timeouts": 2, "rtt": {"min": 1, "avg": 1500, "cnt": 7}},
                "b:9092/2": {"nodeid": 2, "txretries": 4, "throttle": {"max": 70}, "req_timeouts": 1, "rtt": {"avg": 900, "cnt": 3}},
                "c:9092/bootstrap": {"nodeid": -1, "req_timeouts": 0, "rtt": {"avg": 9000000, "cnt": 0}}},
            "topics": {"in": {"topic": "in", "partitions": {
                "0": {"partition": 0, "hi_offset": 120, "ls_offset": 100},
                "1": {"partition": 1, "hi_offset": -1001, "ls_offset": -1001},
                "-1": {"partition": -1, "hi_offset": 5, "ls_offset": 5}}}}}"#;
        let report = read(json).unwrap();
        assert_eq!((report.request_ms, report.timeouts), (Some(1.5), 3));
        assert_eq!((report.retries, report.throttle_ms), (4, 70));
        let ends = LogEnds {
            readable: 100,
            end: 120,
        };
        assert_eq!(report.ends, [(TopicPartition::new("in", 0), ends)].into());
        assert_eq!(read("{}"), Some(ClientReport::default()));
        assert_eq!(read("no json"), None);
    }
}
