//! The parameters of a request's query string.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::str::FromStr;

use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use streams_app::http::internal::ViewError;
use streams_metering::inspect::period_boundary;
use streams_metering::{Schedule, Time, Unit};

use super::ViewResult;

pub(super) const INVALID_AFTER: &str = "invalid `after`: pass the `next` value of the previous response";
/// 1970 to 8999.
const TIMES: std::ops::Range<Time> = Time(0)..Time(221_845_392_000_000);

/// The parameters that have not been taken yet.
pub(super) struct Parameters(pub(super) BTreeMap<String, String>);

pub(super) fn invalid(message: impl Into<String>) -> ViewError {
    ViewError::Status(400, message.into())
}

/// Returns the text of a position, for `after`.
pub(super) fn cursor(bytes: Vec<u8>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

impl Parameters {
    pub(super) fn take<T: FromStr<Err: Display>>(&mut self, name: &str) -> ViewResult<Option<T>> {
        let parsed = self.0.remove(name).map(|text| text.parse()).transpose();
        parsed.map_err(|error| invalid(format!("invalid `{name}`: {error}")))
    }

    /// Takes an RFC 3339 time, or a date or time in `zone`.
    pub(super) fn time(&mut self, name: &str, zone: &str) -> ViewResult<Option<Time>> {
        let Some(text) = self.0.remove(name) else {
            return Ok(None);
        };
        let local = || Some(period_boundary(&Schedule::new(&text, zone, 1, Unit::Day).ok()?, 0));
        // An unescaped plus sign of an offset arrives as a space.
        let time = text.replace(' ', "+").parse().ok().or_else(local);
        let wrong =
            || format!("invalid `{name}`: use a date such as 2026-01-31, or a time such as 2026-01-31T12:00:00Z");
        time.filter(|time| TIMES.contains(time))
            .map(Some)
            .ok_or_else(|| invalid(wrong()))
    }

    pub(super) fn after(&mut self) -> ViewResult<Option<Vec<u8>>> {
        let bytes = self.0.remove("after").map(|text| BASE64_URL_SAFE_NO_PAD.decode(text));
        bytes.transpose().map_err(|_| invalid(INVALID_AFTER))
    }

    pub(super) fn limit(&mut self, usual: usize, most: usize) -> ViewResult<usize> {
        match self.take("limit") {
            Ok(None) => Ok(usual),
            Ok(Some(limit)) if (1..=most).contains(&limit) => Ok(limit),
            _ => Err(invalid(format!("invalid `limit`: use a number from 1 to {most}"))),
        }
    }

    /// Fails if a parameter was not taken.
    pub(super) fn finish(&self) -> ViewResult<()> {
        let unknown = |name| invalid(format!("unknown parameter {name:.40?}; see /billing/openapi.json"));
        self.0.keys().next().map_or(Ok(()), |name| Err(unknown(name)))
    }
}
