//! The value types of settings, with their parsing and formatting.

use std::path::PathBuf;
use std::time::Duration;

use jiff::fmt::temporal::{SpanParser, SpanPrinter};
use jiff::{SpanRelativeTo, Timestamp};

use super::{DslStore, DslStoreFormat, Optimization};
use crate::config::parse_optimization;
use crate::metrics::RecordingLevel;

/// The guarantee for outputs and state after a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum ProcessingGuarantee {
    /// Each record affects state and outputs once, as seen by `read_committed` consumers.
    #[default]
    ExactlyOnceV2,
    /// A crash loses no record but may repeat those since the last commit. Outputs are visible immediately.
    AtLeastOnce,
    /// A crash repeats no record, but outputs and state may lose the most recently claimed records. Each hop through a
    /// repartition topic may lose some. Not in Java.
    AtMostOnce,
}

/// The order in which a task processes the records of its inputs.
///
/// The guide's chapter "Time and order" explains how to choose one. The sections below have the edge cases.
///
/// # Requirements
///
/// Event-time and log-time order do not start with `at_most_once` or `group.protocol=consumer`. Nor do they start if a
/// window, `suppress` or a stream join is downstream of a cycle other than retry topics.
///
/// Log-time order has three requirements. If one is not met, `out-of-order-records-total` counts the affected records.
///
/// - The brokers' clocks must agree within `max.input.delay.ms`.
/// - An instance that cannot read the brokers' clock uses its own, which must not be ahead by more than the delay.
/// - The brokers must report records that are written but not yet replicated, so that tasks wait for them. If a hosted
///   service does not, the delay must also cover replication.
///
/// # Loading history
///
/// In log-time order, the cut-over is stored with the committed offsets. `reset`, `reshard`, `upgrade` and
/// `restore-offsets` keep it. You can move it until it has passed, but not to a time before input that was already
/// processed. `--events` treats its files as history, unless you pass `--log-time`.
///
/// In event-time order, a task assumes that a partition's next record is recent only after that partition has been
/// quiet for `max.input.delay.ms`. Write historical data before you start the application, which then does not wait the
/// whole delay. To load it while the application runs, set the delay to 9223372036854775807 and write to every input
/// partition regularly.
///
/// An output topic with the default retention would delete the results of old history at once, so the application
/// stops instead (`stop.on.expired.output`).
///
/// # Inputs that close a window
///
/// In event-time order, a window is closed only by the topics whose records flow into it. Suppose that hourly usage is
/// joined with prices. The usage stops at 07:09, and a price changes at 10:50. The hour from 07:00 stays open, so the
/// sender can still catch up.
///
/// - Inputs that flow into one window or stream join close all of each other's windows. With `web.merge(&mobile)`, a
///   web record of 10:50 closes the hour from 07:00 if `mobile` is quiet.
/// - So do inputs that meet its final results in a store, a processor or a repartition topic. Orders that look up a
///   suppressed table also release that table's rows.
/// - Timers and `watermark_ms` follow all inputs of the task. The price of 10:50 fires a timer of 09:00. A record that
///   the timer forwards closes windows like any other.
/// - They follow the window's inputs instead if the processor receives final results, or feeds the window's repartition
///   topic. A timer of 09:00 that adds up hours waits for the hour from 07:00.
///
/// A final result still finds a table as it was when the result was due. **An update of that table therefore waits
/// while an earlier window is open.** The price of 10:50 waits for the hour from 07:00, and so do the later records and
/// timers of its task. The output of a processor that follows the window's inputs counts as a final result in these
/// rules. To avoid the wait, use a versioned table. With 30 days of history, an update waits only if it is backdated,
/// or if the usage has been quiet for about 30 days.
///
/// No update waits for a quiet input in a bounded run, or in a topology with `close_when_idle` or
/// `close_by_wall_clock`. If that can change a result, `out-of-order-records-total` counts it.
///
/// # Timestamps from the future
///
/// A record is rejected if its event time is more than `max.time.ahead.ms` (5 minutes) ahead of its Kafka timestamp. A
/// timestamp that a sender has set ahead of the present counts as the present. In arrival order, this check is off
/// unless you set the limit.
///
/// It is dropped as `invalid-timestamp`, or goes to the `bad_records` stream if you have one. A table whose source
/// topic is also its changelog keeps it instead, with a corrected timestamp.
///
/// A versioned table accepts such a row, which then advances no clock. The documentation of `scheduled_table` lists two exceptions.
///
/// # Timers and watermarks
///
/// In arrival order, event-time timers follow the task's stream time, so they need a later record in the same
/// partition.
///
/// `cx.watermark_ms()` returns the processor's watermark. An operator that buffers records, such as a window with final
/// results, holds back the watermarks downstream by its longest delay. A processor declares its delay. Downstream of an
/// unknown or unbounded delay, `watermark_ms` returns `None`.
///
/// # Outputs that another application reads
///
/// If the key changes before an output, a backlog reaches that topic out of order. Call `repartition()` before `to`.
/// The application warns at its start if `select_key`, `map` or `flat_map` leads to an output without a repartition.
/// Ignore the warning if no application reads that output by time. There is no warning if a processor changes the key,
/// or if the output has another number of partitions than the input.
///
/// # Costs
///
/// - Each repartition topic adds to the latency, so `commit.interval.ms` defaults to 100 even under at-least-once.
/// - Repartition records get a header of about 35 bytes, unless they are packed.
/// - A store emits every update if a repartition topic, a window, a join or a processor is downstream of it. The cache
///   still merges the writes to RocksDB and the changelog. An aggregation with `OnWindowClose`, or one that only feeds
///   a `suppress`, keeps the full benefit of its cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
#[non_exhaustive]
pub enum ProcessingOrder {
    /// As in Java: each partition in offset order. Downstream of a repartition topic, results depend on the speed of the tasks.
    #[default]
    Arrival,
    /// In event-time order across repartition topics, threads and instances, so that results depend only on the input.
    EventTime,
    /// In the order in which records were written to the input topics, by their Kafka timestamps. Results then do not depend on
    /// the senders' clocks or delays either, and windows close while the input is silent.
    LogTime,
}

impl ProcessingOrder {
    /// Returns its value in a settings file.
    #[must_use]
    pub fn name(self) -> String {
        self.to_text()
    }
}

/// Returns whether tasks sort their records by source time.
#[must_use]
pub fn is_ordered(order: ProcessingOrder) -> bool {
    order != ProcessingOrder::Arrival
}

#[allow(clippy::disallowed_types, reason = "the value of a setting, and no clock")]
pub(super) type PointInTime = std::time::SystemTime;

/// Accepts RFC 3339, such as `2026-03-01T00:00:00Z`, and milliseconds since the Unix epoch.
impl Setting for PointInTime {
    fn from_text(text: &str) -> Result<Self, String> {
        let time = match text.parse() {
            Ok(ms) => Timestamp::from_millisecond(ms),
            Err(_) => text.parse(),
        };
        let time = time.ok().filter(|time| *time >= Timestamp::UNIX_EPOCH);
        time.and_then(|time| PointInTime::try_from(time).ok())
            .ok_or_else(|| format!("`{text}` is not an instant since 1970; write it like 2026-03-01T00:00:00Z"))
    }

    fn to_text(&self) -> String {
        Timestamp::try_from(*self).unwrap_or(Timestamp::MAX).to_string()
    }
}

/// The protocol that assigns tasks to an application's members.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum GroupProtocol {
    /// The best protocol that both the broker and this library support.
    #[default]
    Auto,
    /// Streams groups (KIP-1071).
    Streams,
    /// Classic consumer groups.
    Classic,
    /// Consumer groups of KIP-848.
    Consumer,
}

/// What to do with a failing record, unless a handler is set in code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum OnError {
    /// Stop at the record (Java: `LogAndFail…`).
    #[default]
    Fail,
    /// Skip the record, count it and continue (Java: `LogAndContinue…`).
    Continue,
}

/// Where to start in an input partition without a committed offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub enum OffsetReset {
    /// At the oldest record.
    #[default]
    Earliest,
    /// After the newest record.
    Latest,
    /// At the first record whose timestamp is at most this old by the wall clock, or after the newest if all are older.
    /// Written with an ISO 8601 duration, as in `by_duration:PT1H` (KIP-1106).
    ByDuration(Duration),
    /// Stop with an error.
    None,
}

/// A value that converts to and from a string.
pub(super) trait Setting: Sized {
    fn from_text(text: &str) -> Result<Self, String>;
    fn to_text(&self) -> String;
}

macro_rules! parsed {
    ($($type:ty: $what:literal),*) => {$(
        impl Setting for $type {
            fn from_text(text: &str) -> Result<Self, String> {
                text.parse().map_err(|_| format!("`{text}` is not {}", $what))
            }

            fn to_text(&self) -> String {
                self.to_string()
            }
        }
    )*};
}

parsed!(i32: "a 32-bit integer", i64: "a 64-bit integer", String: "text");

impl Setting for bool {
    fn from_text(text: &str) -> Result<Self, String> {
        one_of(text, &[("true", true), ("false", false)])
    }

    fn to_text(&self) -> String {
        self.to_string()
    }
}

impl Setting for PathBuf {
    fn from_text(text: &str) -> Result<Self, String> {
        if text.is_empty() {
            Err("the path must not be empty".to_owned())
        } else {
            Ok(PathBuf::from(text))
        }
    }

    fn to_text(&self) -> String {
        self.display().to_string()
    }
}

impl<T: Setting> Setting for Option<T> {
    fn from_text(text: &str) -> Result<Self, String> {
        if text.is_empty() || text == "null" {
            Ok(None)
        } else {
            T::from_text(text).map(Some)
        }
    }

    fn to_text(&self) -> String {
        self.as_ref().map_or_else(|| "null".to_owned(), T::to_text)
    }
}

/// Returns the value with this name, ignoring case.
fn one_of<T: Copy>(text: &str, choices: &[(&str, T)]) -> Result<T, String> {
    choices
        .iter()
        .find(|(name, _)| name.eq_ignore_ascii_case(text))
        .map(|(_, value)| *value)
        .ok_or_else(|| {
            let names: Vec<_> = choices.iter().map(|(name, _)| *name).collect();
            format!("`{text}` is not one of {}", names.join(", "))
        })
}

fn name_of<T: PartialEq>(value: &T, choices: &[(&str, T)]) -> String {
    choices
        .iter()
        .find(|(_, choice)| choice == value)
        .map(|(name, _)| (*name).to_owned())
        .unwrap_or_default()
}

macro_rules! named {
    ($($type:ty: [$(($name:literal, $value:expr)),* $(,)?];)*) => {$(
        impl Setting for $type {
            fn from_text(text: &str) -> Result<Self, String> {
                one_of(text, &[$(($name, $value)),*])
            }

            fn to_text(&self) -> String {
                name_of(self, &[$(($name, $value)),*])
            }
        }
    )*};
}

named! {
    RecordingLevel: [
        ("INFO", RecordingLevel::Info),
        ("DEBUG", RecordingLevel::Debug),
        ("TRACE", RecordingLevel::Trace),
    ];
    ProcessingGuarantee: [
        ("exactly_once_v2", ProcessingGuarantee::ExactlyOnceV2),
        ("at_least_once", ProcessingGuarantee::AtLeastOnce),
        ("at_most_once", ProcessingGuarantee::AtMostOnce),
    ];
    ProcessingOrder: [
        ("arrival", ProcessingOrder::Arrival),
        ("event_time", ProcessingOrder::EventTime),
        ("log_time", ProcessingOrder::LogTime),
    ];
    GroupProtocol: [
        ("auto", GroupProtocol::Auto),
        ("streams", GroupProtocol::Streams),
        ("classic", GroupProtocol::Classic),
        ("consumer", GroupProtocol::Consumer),
    ];
    DslStoreFormat: [("DEFAULT", DslStoreFormat::Default), ("HEADERS", DslStoreFormat::Headers)];
}

impl OffsetReset {
    const NAMED: [(&str, Self); 3] = [
        ("earliest", Self::Earliest),
        ("latest", Self::Latest),
        ("none", Self::None),
    ];
}

impl Setting for OffsetReset {
    fn from_text(text: &str) -> Result<Self, String> {
        let Some(duration) = text.strip_prefix("by_duration:") else {
            return one_of(text, &Self::NAMED)
                .map_err(|message| message + ", by_duration:PT1H (any ISO 8601 duration)");
        };
        // Months and years have no fixed length and are rejected.
        SpanParser::new()
            .parse_span(duration)
            .and_then(|span| span.to_duration(SpanRelativeTo::days_are_24_hours()))
            .and_then(Duration::try_from)
            .map(Self::ByDuration)
            .map_err(|_| format!("invalid duration `{duration}`; expected a non-negative ISO 8601 duration in days, hours, minutes and seconds, such as PT30M or P7D"))
    }

    fn to_text(&self) -> String {
        match self {
            Self::ByDuration(duration) => format!(
                "by_duration:{}",
                SpanPrinter::new().unsigned_duration_to_string(duration)
            ),
            named => name_of(named, &Self::NAMED),
        }
    }
}

impl Setting for Optimization {
    fn from_text(text: &str) -> Result<Self, String> {
        parse_optimization(text).map_err(|error| error.to_string())
    }

    fn to_text(&self) -> String {
        self.to_string()
    }
}

/// Java identifies suppliers by class name, and `default.dsl.store` by keyword.
impl Setting for DslStore {
    fn from_text(text: &str) -> Result<Self, String> {
        match text.rsplit(['.', '$']).next().unwrap_or(text) {
            "RocksDBDslStoreSuppliers" | "rocksDB" => Ok(DslStore::RocksDb),
            "InMemoryDslStoreSuppliers" | "in_memory" => Ok(DslStore::InMemory),
            _ => Err(format!(
                "unsupported store type `{text}`; use rocksDB, in_memory or the Java class name of either, or set a \
                 custom store in code with `Stores::custom`"
            )),
        }
    }

    fn to_text(&self) -> String {
        match self {
            DslStore::RocksDb => "BuiltInDslStoreSuppliers$RocksDBDslStoreSuppliers",
            DslStore::InMemory => "BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers",
        }
        .to_owned()
    }
}

/// Java identifies handlers by class name. Its built-in handlers are recognized by their suffix.
impl Setting for OnError {
    fn from_text(text: &str) -> Result<Self, String> {
        let class = text.rsplit(['.', '$']).next().unwrap_or(text);
        match class {
            "LogAndFailExceptionHandler"
            | "LogAndFailProcessingExceptionHandler"
            | "DefaultProductionExceptionHandler" => Ok(OnError::Fail),
            "LogAndContinueExceptionHandler" | "LogAndContinueProcessingExceptionHandler" => Ok(OnError::Continue),
            _ => Err(format!(
                "unknown handler `{text}`; use LogAndFailExceptionHandler or LogAndContinueExceptionHandler, or set a \
                 custom handler in code"
            )),
        }
    }

    fn to_text(&self) -> String {
        match self {
            OnError::Fail => "LogAndFailExceptionHandler",
            OnError::Continue => "LogAndContinueExceptionHandler",
        }
        .to_owned()
    }
}
