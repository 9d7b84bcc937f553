//! The value types of settings, with their parsing and formatting.

use std::path::PathBuf;
use std::time::Duration;

use jiff::fmt::temporal::{SpanParser, SpanPrinter};
use jiff::{SpanRelativeTo, Timestamp};

use super::Edition;
use crate::metrics::RecordingLevel;
use crate::topology::{DslStore, DslStoreFormat, Optimization};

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
    /// Returns whether tasks sort their records by source time.
    #[must_use]
    #[doc(hidden)]
    pub fn is_ordered(self) -> bool {
        self != ProcessingOrder::Arrival
    }

    /// Returns its value in a settings file.
    #[must_use]
    #[doc(hidden)]
    pub fn name(self) -> String {
        self.to_text()
    }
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
        time.map(PointInTime::from)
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
    Edition: [("2027", Edition::V2027)];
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
        Optimization::parse(text).map_err(|error| error.to_string())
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
