//! The dates and times of the crate `chrono`.

use chrono::{DateTime, Datelike, NaiveDate, NaiveDateTime, NaiveTime, Timelike, Utc};
use jiff::civil;

use super::{IsoText, Temporal, UtcDateTime};
use crate::serde::DefaultSerde;

impl Temporal for NaiveDate {
    type Iso = civil::Date;

    fn to_iso(&self) -> Option<Self::Iso> {
        civil::Date::new(self.year().try_into().ok()?, self.month() as i8, self.day() as i8).ok()
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        Self::from_ymd_opt(iso.year().into(), iso.month() as u32, iso.day() as u32)
    }
}

impl DefaultSerde for NaiveDate {
    type Serde = IsoText;
}

impl Temporal for NaiveTime {
    type Iso = civil::Time;

    fn to_iso(&self) -> Option<Self::Iso> {
        let nanos = self.nanosecond() as i32;
        civil::Time::new(self.hour() as i8, self.minute() as i8, self.second() as i8, nanos).ok()
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        let nanos = iso.subsec_nanosecond() as u32;
        Self::from_hms_nano_opt(iso.hour() as u32, iso.minute() as u32, iso.second() as u32, nanos)
    }
}

impl DefaultSerde for NaiveTime {
    type Serde = IsoText;
}

impl Temporal for NaiveDateTime {
    type Iso = civil::DateTime;

    fn to_iso(&self) -> Option<Self::Iso> {
        Some(self.date().to_iso()?.to_datetime(self.time().to_iso()?))
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        Some(NaiveDate::from_iso(iso.date())?.and_time(NaiveTime::from_iso(iso.time())?))
    }
}

impl DefaultSerde for NaiveDateTime {
    type Serde = IsoText;
}

impl Temporal for DateTime<Utc> {
    type Iso = UtcDateTime;

    fn to_iso(&self) -> Option<Self::Iso> {
        self.naive_utc().to_iso().map(UtcDateTime)
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        Some(NaiveDateTime::from_iso(iso.0)?.and_utc())
    }
}

impl DefaultSerde for DateTime<Utc> {
    type Serde = IsoText;
}
