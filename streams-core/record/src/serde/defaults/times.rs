//! Dates and times as ISO 8601 text. The types of every crate are converted to jiff's, so that they have the same bytes.

#[cfg(feature = "chrono")]
mod of_chrono;
#[cfg(feature = "time")]
mod of_time;

use std::fmt::{self, Display, Formatter};
use std::io::Write;
use std::str::FromStr;

use jiff::civil::{Date, DateTime, Time};
use jiff::tz::Offset;
use jiff::{SignedDuration, Timestamp};

use crate::serde::primitives::{convert_error, utf8};
use crate::serde::{DefaultSerde, Serde, SerdeError};
use crate::text::with_nanoseconds;

/// ISO 8601 text. Times have nine fractional digits, so that their bytes sort in time order.
#[derive(Clone, Copy, Debug, Default)]
pub struct IsoText;

/// A type that defines a format.
pub trait Iso: Display + FromStr {
    /// The format's name.
    const FORMAT: &str;
    /// A valid text, for error messages.
    const EXAMPLE: &str;
}

macro_rules! formats {
    ($($type:ty, $format:literal, $example:literal;)*) => {$(
        impl Iso for $type {
            const FORMAT: &str = $format;
            const EXAMPLE: &str = $example;
        }
    )*};
}

formats! {
    UtcDateTime, "instant", "2027-01-31T10:30:00Z";
    DateTime, "date-time", "2027-01-31T10:30:00";
    Date, "date", "2027-01-31";
    Time, "time", "10:30:00";
    SignedDuration, "duration", "PT1H30M";
}

/// An instant. Unlike a [`Timestamp`], it can be on 9999-12-31, which often stands for "no end".
pub struct UtcDateTime(DateTime);

impl Display for UtcDateTime {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{:.9}Z", self.0)
    }
}

impl FromStr for UtcDateTime {
    type Err = jiff::Error;

    fn from_str(text: &str) -> Result<Self, jiff::Error> {
        match (text.parse(), text.strip_suffix('Z')) {
            (Ok(timestamp), _) => Ok(UtcDateTime(Offset::UTC.to_datetime(timestamp))),
            (Err(_), Some(in_utc)) => in_utc.parse().map(UtcDateTime),
            (Err(error), None) => Err(error),
        }
    }
}

/// A type that is written as an [`Iso`] type. The conversions return `None` for a value that the other type cannot hold.
pub trait Temporal: Sized {
    /// The type that is written.
    type Iso: Iso;
    /// Converts a value for writing.
    fn to_iso(&self) -> Option<Self::Iso>;
    /// Converts a value that was read.
    fn from_iso(iso: Self::Iso) -> Option<Self>;
}

impl<T: Temporal> Serde<T> for IsoText {
    fn serialize(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let Some(iso) = value.to_iso() else {
            return Err(convert_error::<T>(
                "the value is a leap second, or outside the years -9999 to 9999",
            ));
        };
        write!(out, "{iso:.9}").map_err(convert_error::<T>)?;
        Ok(true)
    }

    fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        // The parser's error would quote the data.
        let text = utf8::<T>(bytes)?;
        let Ok(iso) = text.parse().or_else(|_| with_nanoseconds(text).parse()) else {
            return Err(convert_error::<T>(format!(
                "expected ISO 8601 text such as {}",
                T::Iso::EXAMPLE
            )));
        };
        T::from_iso(iso).ok_or_else(|| convert_error::<T>("the value is outside the range of this type"))
    }

    fn format(&self) -> String {
        T::Iso::FORMAT.to_owned()
    }
}

impl Temporal for Timestamp {
    type Iso = UtcDateTime;

    fn to_iso(&self) -> Option<UtcDateTime> {
        Some(UtcDateTime(Offset::UTC.to_datetime(*self)))
    }

    fn from_iso(iso: UtcDateTime) -> Option<Self> {
        Offset::UTC.to_timestamp(iso.0).ok()
    }
}

impl DefaultSerde for Timestamp {
    type Serde = IsoText;
}

macro_rules! unconverted {
    ($($type:ty),*) => {$(
        impl Temporal for $type {
            type Iso = Self;

            fn to_iso(&self) -> Option<Self> {
                Some(*self)
            }

            fn from_iso(iso: Self) -> Option<Self> {
                Some(iso)
            }
        }

        impl DefaultSerde for $type {
            type Serde = IsoText;
        }
    )*};
}

unconverted!(DateTime, Date, Time, SignedDuration);
