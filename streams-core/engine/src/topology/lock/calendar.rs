//! Reads the calendar of a window store from its key format in a lockfile.

use crate::Window;
use crate::stores::calendar::{Unit, find_zone};

#[derive(Clone)]
pub(super) struct LockedCalendar {
    unit: Unit,
    /// `None` if each key starts with its zone and a zero byte.
    zone: Option<String>,
}

impl LockedCalendar {
    /// Parses a format such as `string by Days of Europe/Berlin` or `zoned string by ZonePerKey(Day)`.
    pub(super) fn of(key_format: &str) -> Option<Self> {
        let (_, rule) = key_format.rsplit_once("by ")?;
        for unit in [Unit::Day, Unit::Week, Unit::Month, Unit::Year] {
            if rule == format!("ZonePerKey({unit:?})") {
                return Some(LockedCalendar { unit, zone: None });
            }
            if let Some(zone) = rule.strip_prefix(&format!("{unit:?}s of ")) {
                let zone = Some(zone.to_owned());
                return Some(LockedCalendar { unit, zone });
            }
        }
        None
    }

    /// Returns the window of a serialized key, unless its zone is unknown.
    pub(super) fn window(&self, key: &[u8], start_ms: i64) -> Option<Window> {
        let zone = match &self.zone {
            Some(zone) => zone,
            None => str::from_utf8(key.split(|byte| *byte == 0).next()?).ok()?,
        };
        Some(self.unit.window_of(&find_zone(zone)?, start_ms.max(0)))
    }
}
