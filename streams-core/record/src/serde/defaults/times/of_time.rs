//! The dates and times of the crate `time`.

use jiff::civil;
use time::{Date, Month, OffsetDateTime, PrimitiveDateTime, Time, UtcOffset};

use super::{IsoText, Temporal, UtcDateTime};
use crate::serde::DefaultSerde;

impl Temporal for Date {
    type Iso = civil::Date;

    fn to_iso(&self) -> Option<Self::Iso> {
        civil::Date::new(self.year().try_into().ok()?, self.month() as i8, self.day() as i8).ok()
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        let month = Month::try_from(iso.month() as u8).ok()?;
        Self::from_calendar_date(iso.year().into(), month, iso.day() as u8).ok()
    }
}

impl DefaultSerde for Date {
    type Serde = IsoText;
}

impl Temporal for Time {
    type Iso = civil::Time;

    fn to_iso(&self) -> Option<Self::Iso> {
        let nanos = self.nanosecond() as i32;
        civil::Time::new(self.hour() as i8, self.minute() as i8, self.second() as i8, nanos).ok()
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        let nanos = iso.subsec_nanosecond() as u32;
        Self::from_hms_nano(iso.hour() as u8, iso.minute() as u8, iso.second() as u8, nanos).ok()
    }
}

impl DefaultSerde for Time {
    type Serde = IsoText;
}

impl Temporal for PrimitiveDateTime {
    type Iso = civil::DateTime;

    fn to_iso(&self) -> Option<Self::Iso> {
        Some(self.date().to_iso()?.to_datetime(self.time().to_iso()?))
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        Some(Date::from_iso(iso.date())?.with_time(Time::from_iso(iso.time())?))
    }
}

impl DefaultSerde for PrimitiveDateTime {
    type Serde = IsoText;
}

impl Temporal for OffsetDateTime {
    type Iso = UtcDateTime;

    fn to_iso(&self) -> Option<Self::Iso> {
        // Values that differ only in their offsets are equal, so they must have the same bytes.
        let utc = self.checked_to_offset(UtcOffset::UTC)?;
        utc.date().with_time(utc.time()).to_iso().map(UtcDateTime)
    }

    fn from_iso(iso: Self::Iso) -> Option<Self> {
        Some(PrimitiveDateTime::from_iso(iso.0)?.assume_utc())
    }
}

impl DefaultSerde for OffsetDateTime {
    type Serde = IsoText;
}
