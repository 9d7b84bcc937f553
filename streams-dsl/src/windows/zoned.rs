//! Calendar windows with a time zone per key.

use std::fmt;
use std::time::Duration;

use streams_core::Window;
use streams_core::serde::{DefaultSerde, Serde, SerdeError, TimeWindowed, with_window_ends};
use streams_core::stores::calendar::{LAST_MS, LockedCalendar, Unit, split_zone};
use streams_core::stores::{WindowEnds, WindowRule};

use super::{Closing, Zone, millis};
use crate::internal::zone_rules;

/// A key and the time zone of its [`ZonedWindows`].
///
/// Its default serde writes the zone's name, a zero byte and the key's bytes. A key that moves to another zone is a new
/// key with new windows, so each record is counted once, in the zone that it had.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Zoned<K> {
    /// The key.
    pub key: K,
    /// The key's time zone.
    pub zone: Zone,
}

impl<K> Zoned<K> {
    /// Creates a key with a zone.
    #[must_use]
    pub fn new(key: K, zone: Zone) -> Self {
        Zoned { key, zone }
    }
}

/// The serde of [`Zoned`], given the serde of the key.
#[derive(Clone, Copy, Debug, Default)]
pub struct ZonedSerde<S>(pub S);

impl<K: DefaultSerde> DefaultSerde for Zoned<K> {
    type Serde = ZonedSerde<K::Serde>;
}

/// Splits a serialized [`Zoned`] into its zone and the key's bytes.
fn split(bytes: &[u8]) -> Option<(Zone, &[u8])> {
    let (zone, key) = split_zone(bytes)?;
    Some((zone.parse().ok()?, key))
}

impl<K, S: Serde<K>> Serde<Zoned<K>> for ZonedSerde<S> {
    fn serialize(&self, topic: &str, zoned: &Zoned<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        if self.is_null(zoned) {
            return Ok(false);
        }
        out.extend_from_slice(zoned.zone.name().as_bytes());
        out.push(0);
        self.0.serialize(topic, &zoned.key, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Zoned<K>, SerdeError> {
        let (zone, key) = bytes.and_then(split).ok_or_else(|| SerdeError::Convert {
            type_name: std::any::type_name::<Zoned<K>>(),
            message: "the key does not start with a known time zone and a zero byte".to_owned(),
        })?;
        Ok(Zoned::new(self.0.deserialize(topic, Some(key))?, zone))
    }

    fn is_null(&self, zoned: &Zoned<K>) -> bool {
        self.0.is_null(&zoned.key)
    }

    fn field_names(&self) -> Vec<String> {
        self.0.field_names()
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let (zone, key) = split(bytes)?;
        let (key, zone) = (self.0.to_json(topic, key)?, serde_json::Value::from(zone.name()));
        Some(format!(r#"{{"key":{key},"zone":{zone}}}"#))
    }

    fn format(&self) -> String {
        format!("{ZONED}{}", self.0.format())
    }
}

/// The start of the format name of [`ZonedSerde`].
const ZONED: &str = "zoned ";

/// Calendar windows in each key's own time zone, for a stream whose keys are [`Zoned`].
///
/// They work like [`CalendarWindows`](crate::CalendarWindows). The zone usually comes from a join with a table of
/// customers. The keys must use [`ZonedSerde`], which is their default.
///
/// A row with an unknown zone is a bad record for the error handlers. A customer who moves to another zone gets a new
/// key, and so two windows for that month. With `OnWindowClose`, the keys of the open windows are kept in memory, as
/// for sessions.
///
/// A serialized key consists of the zone's name, a zero byte, the key and the window start. `ZonedWindows::key_serde`
/// recovers the window end.
///
/// ```
/// use streams_dsl::{Zone, Zoned, ZonedWindows, prelude::*, testing::*};
/// let (india, utc): (Zone, Zone) = ("+05:30".parse()?, "UTC".parse()?);
/// run(move |b| {
///     let (india, utc) = (india.clone(), utc.clone());
///     let zone_of = move |customer: &str| if customer == "in" { india.clone() } else { utc.clone() };
///     b.stream::<String, i64>("usage")
///         .group_by(move |customer, _| Zoned::new(customer.clone(), zone_of(customer)))
///         .windowed_by(ZonedWindows::days().grace(Duration::ZERO))
///         .count("daily")
///         .to_stream()
///         .select_key(|day, _| format!("{} until {}", day.key.key, day.window.end_ms))
///         .to("daily")
/// })
/// .pipe("usage", [("in", 1, at(0)), ("uk", 1, at(0))])
/// .gives("daily", [("in until 66600000", 1, at(0)), ("uk until 86400000", 1, at(0))]);
/// # Ok::<(), streams_dsl::UnknownZone>(())
/// ```
///
/// Not in Java.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ZonedWindows {
    rule: &'static ZonePerKey,
    /// `None` until the program states it.
    grace_ms: Option<i64>,
}

/// Derives a window's end from its start and the zone in its key.
#[derive(PartialEq, Eq)]
struct ZonePerKey(Unit);

impl fmt::Debug for ZonePerKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Lockfiles hold this text.
        f.write_str(&LockedCalendar::name(self.0, None))
    }
}

impl ZonedWindows {
    /// Creates daily windows. Also state a [`grace`](Self::grace) period, or the start is refused.
    #[must_use]
    pub fn days() -> Self {
        Self::of(&ZonePerKey(Unit::Day))
    }

    /// Creates weekly windows, which start on Monday.
    #[must_use]
    pub fn weeks() -> Self {
        Self::of(&ZonePerKey(Unit::Week))
    }

    /// Creates monthly windows.
    #[must_use]
    pub fn months() -> Self {
        Self::of(&ZonePerKey(Unit::Month))
    }

    /// Creates yearly windows.
    #[must_use]
    pub fn years() -> Self {
        Self::of(&ZonePerKey(Unit::Year))
    }

    fn of(rule: &'static ZonePerKey) -> Self {
        ZonedWindows { rule, grace_ms: None }
    }

    /// Sets how long, in event time, a window accepts records after its end.
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace_ms = Some(millis(grace));
        self
    }

    /// Returns the window in `zone` that contains an event time (ms since the Unix epoch).
    #[must_use]
    pub fn window_of(&self, zone: &Zone, timestamp_ms: i64) -> Window {
        self.rule.0.window_of(zone_rules(zone), timestamp_ms.max(0))
    }

    /// Returns a serde for windowed keys that restores each window's end.
    pub fn key_serde<S>(&self, key: S) -> TimeWindowed<ZonedSerde<S>> {
        with_window_ends(ZonedSerde(key), self.ends())
    }

    /// Returns an error message unless the keys are written by [`ZonedSerde`], in which stores find the zone.
    pub(crate) fn problem_with<K: 'static>(key: &dyn Serde<K>) -> Option<&'static str> {
        (!key.format().starts_with(ZONED)).then_some(
            "`ZonedWindows` cannot read the zone from this key serde; wrap the serde of the key in `ZonedSerde`",
        )
    }

    /// Returns whether the program has yet to state how late a record may be.
    pub(crate) fn lacks_grace(&self) -> bool {
        self.grace_ms.is_none()
    }

    pub(crate) fn ends(&self) -> WindowEnds {
        WindowEnds::Rule(self.rule)
    }

    pub(crate) fn closing(&self) -> Closing {
        Closing {
            lag_ms: self.grace_ms.unwrap_or(0),
            end_is_inside: false,
            calendar: None,
        }
    }

    /// The latest timestamp that has a window.
    pub(crate) const LATEST_MS: i64 = LAST_MS - 1;
}

impl WindowRule for ZonePerKey {
    fn end_ms(&self, start_ms: i64) -> i64 {
        start_ms.saturating_add(self.longest_ms())
    }

    fn end_of_key_ms(&self, key: &[u8], start_ms: i64) -> i64 {
        let window = split(key).map(|(zone, _)| self.0.window_of(zone_rules(&zone), start_ms.max(0)));
        window.map_or_else(|| self.end_ms(start_ms), |window| window.end_ms)
    }

    fn longest_ms(&self) -> i64 {
        self.0.longest_ms()
    }
}
