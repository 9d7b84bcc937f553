//! Time zones.

use std::fmt;
use std::str::FromStr;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};
use streams_core::serde::{DefaultSerde, Json};
use streams_core::stores::calendar::find_zone;

/// A time zone: an IANA name such as `Europe/Berlin`, or an offset such as `+05:30`. Serde writes it as a string.
///
/// The time zone database is compiled in, so all instances of one build compute the same windows.
///
/// ```
/// use streams_dsl::Zone;
/// assert_eq!("+05:30".parse::<Zone>()?.name(), "+05:30");
/// assert!("Europe/Atlantis".parse::<Zone>().is_err());
/// # Ok::<(), streams_dsl::UnknownZone>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Zone {
    name: String,
    rules: TimeZone,
}

/// The error for a name that is not a time zone.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown time zone {0:?}; use an IANA name such as Europe/Berlin, or an offset such as +05:30")]
pub struct UnknownZone(String);

impl Zone {
    /// Returns the name in its standard spelling, so that `europe/berlin` and `Europe/Berlin` give the same key.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }
}

/// Returns the zone for calculations with the `jiff` crate.
#[must_use]
pub fn zone_rules(zone: &Zone) -> &TimeZone {
    &zone.rules
}

impl FromStr for Zone {
    type Err = UnknownZone;

    fn from_str(name: &str) -> Result<Self, UnknownZone> {
        let rules = find_zone(name).ok_or_else(|| UnknownZone(name.chars().take(64).collect()))?;
        let offset = || {
            Timestamp::UNIX_EPOCH
                .to_zoned_datetime(rules.clone())
                .strftime("%:z")
                .to_string()
        };
        let name = rules.iana_name().map_or_else(offset, str::to_owned);
        Ok(Zone { name, rules })
    }
}

impl DefaultSerde for Zone {
    type Serde = Json<Self>;
}

impl TryFrom<String> for Zone {
    type Error = UnknownZone;

    fn try_from(name: String) -> Result<Self, UnknownZone> {
        name.parse()
    }
}

impl From<Zone> for String {
    fn from(zone: Zone) -> String {
        zone.name
    }
}

impl fmt::Display for Zone {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}
