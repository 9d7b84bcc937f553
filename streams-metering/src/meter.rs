//! Meters: what to read from events, and how to aggregate it.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::error::{MAX_NAME_BYTES, check_name, ensure, quoted};
use crate::rules::Rules;
use crate::{Charge, Decimal, Error, Event, Time};

/// The values of a meter's dimensions, by name. A dimension that the event lacks is absent.
pub type Group = BTreeMap<String, String>;

/// Aggregates a property of events over each billing period.
///
/// An event with a negative value is rejected, unless the meter is a [level](Self::level) or
/// [allows](Self::allowing_negative) that.
///
/// An application refuses to start if a meter was changed or removed. Instead, [retire](Self::retired_at) it and add another,
/// with a [start](Self::starting_at).
///
/// ```
/// use streams_metering::Meter;
/// let tokens = Meter::sum("input_tokens", "usage.input_tokens")
///     .of_type("completion")
///     .filter(|event| event.data.get("status").is_some_and(|status| status == "ok"))
///     .group_by(["model"]);
/// ```
#[derive(Clone)]
pub struct Meter {
    name: String,
    aggregation: Aggregation,
    property: String,
    types: Vec<String>,
    filters: Vec<Arc<dyn Fn(&Event) -> bool + Send + Sync>>,
    dimensions: Vec<String>,
    pub(crate) starts: Option<Time>,
    retires: Option<Time>,
    is_optional: bool,
    allows_negative: bool,
    rejects_negative_from: Option<Time>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Aggregation {
    Count,
    Sum,
    Min,
    Max,
    Mean,
    Latest,
    Distinct,
    Level,
}

impl Aggregation {
    /// Returns the name of the meter's constructor. Stored keys and definitions contain it.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Count => "count",
            Self::Sum => "sum",
            Self::Min => "min",
            Self::Max => "max",
            Self::Mean => "mean",
            Self::Latest => "latest",
            Self::Distinct => "distinct",
            Self::Level => "level",
        }
    }

    /// Returns whether each event changes the quantity by its own value.
    pub(crate) fn adds_up(self) -> bool {
        matches!(self, Self::Count | Self::Sum | Self::Level)
    }

    /// Returns whether the quantity is the value of one event.
    pub(crate) fn is_extreme(self) -> bool {
        matches!(self, Self::Min | Self::Max | Self::Latest)
    }
}

/// What one meter read from one event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Reading<Text: Ord = String, Number = Decimal> {
    pub(crate) meter: Text,
    pub(crate) group: BTreeMap<Text, Text>,
    pub(crate) aggregation: Aggregation,
    /// 1 for counts and distinct counts.
    pub(crate) value: Number,
    /// The value that a distinct count counts.
    pub(crate) member: Text,
}

/// A reading that borrows from its meter and its event. It serializes as a [`Reading`] does.
pub(crate) type ReadingRef<'a> = Reading<&'a str, Cow<'a, str>>;

impl Meter {
    /// Counts events.
    #[must_use]
    pub fn count(name: &str) -> Self {
        Meter::new(name, Aggregation::Count, "")
    }

    /// Adds up a property.
    #[must_use]
    pub fn sum(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Sum, property)
    }

    /// Takes the lowest value of a property.
    #[must_use]
    pub fn min(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Min, property)
    }

    /// Takes the highest value of a property.
    #[must_use]
    pub fn max(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Max, property)
    }

    /// Takes the mean of a property, to 12 decimal places.
    #[must_use]
    pub fn mean(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Mean, property)
    }

    /// Takes the property of the event with the latest time. Of events with equal times, the highest value counts.
    #[must_use]
    pub fn latest(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Latest, property)
    }

    /// Counts the distinct values of a property exactly. Each value has its own row in a store.
    #[must_use]
    pub fn distinct(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Distinct, property)
    }

    /// Takes the time-weighted mean of a level, to 12 decimal places. The property is the change of the level, which
    /// starts at zero and carries over between periods. In a period that is cut short, the price of the mean is prorated.
    #[must_use]
    pub fn level(name: &str, property: &str) -> Self {
        Meter::new(name, Aggregation::Level, property)
    }

    fn new(name: &str, aggregation: Aggregation, property: &str) -> Self {
        Meter {
            name: name.to_owned(),
            aggregation,
            property: property.to_owned(),
            types: Vec::new(),
            filters: Vec::new(),
            dimensions: Vec::new(),
            starts: None,
            retires: None,
            is_optional: false,
            allows_negative: false,
            rejects_negative_from: None,
        }
    }

    /// Reads only events of this type. Call it again to read further types.
    #[must_use]
    pub fn of_type(mut self, kind: &str) -> Self {
        self.types.push(kind.to_owned());
        self
    }

    /// Reads only events that pass `keep`. It must depend on nothing but the event.
    #[must_use]
    pub fn filter(mut self, keep: impl Fn(&Event) -> bool + Send + Sync + 'static) -> Self {
        self.filters.push(Arc::new(keep));
        self
    }

    /// Keeps a separate total, and a separate line, for each combination of these properties.
    #[must_use]
    pub fn group_by<'a>(mut self, dimensions: impl IntoIterator<Item = &'a str>) -> Self {
        self.dimensions.extend(dimensions.into_iter().map(str::to_owned));
        self
    }

    /// Reads only events from this time on. A meter that is added to a running application needs a time after the rollout, so
    /// that a replay counts the same events.
    #[must_use]
    pub fn starting_at(mut self, time: Time) -> Self {
        self.starts = Some(time);
        self
    }

    /// Reads only events before this time. Plans can still name the meter.
    #[must_use]
    pub fn retired_at(mut self, time: Time) -> Self {
        self.retires = Some(time);
        self
    }

    /// Skips the events that lack the property, instead of rejecting them for all meters.
    #[must_use]
    pub fn optional(mut self) -> Self {
        self.is_optional = true;
        self
    }

    /// Accepts negative values, such as refunds or temperatures. Otherwise an event with one is rejected for all meters.
    #[must_use]
    pub fn allowing_negative(mut self) -> Self {
        self.allows_negative = true;
        self
    }

    /// Rejects the events from this time on that have a negative value, also in records that precede the
    /// [new rules](crate::Metering::new_rules_from). Only a service that has already billed with this call needs it, for its replays.
    #[must_use]
    pub fn rejecting_negative_from(mut self, time: Time) -> Self {
        self.rejects_negative_from = Some(time);
        self
    }

    /// Returns the name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    pub(crate) fn aggregation(&self) -> Aggregation {
        self.aggregation
    }

    /// Returns the facts that later releases of an application must keep. They can add to them.
    pub(crate) fn definitions(&self) -> Vec<(String, String)> {
        let mut text = format!("{}({:?})", self.aggregation.name(), self.property);
        for (method, texts) in [("of_type", &self.types), ("group_by", &self.dimensions)] {
            let texts = Vec::from_iter(std::collections::BTreeSet::from_iter(texts));
            text.extend((!texts.is_empty()).then(|| format!(".{method}({texts:?})")));
        }
        text.extend((!self.filters.is_empty()).then_some(".filter(..)"));
        text.extend(self.starts.map(|time| format!(".starting_at({time})")));
        let facts = [
            ("meter", Some(text)),
            ("retired", self.retires.map(|time| time.to_string())),
            (
                "rejects-negative",
                self.rejects_negative_from.map(|time| time.to_string()),
            ),
            ("rules.allows-negative", self.allows_negative.then(|| true.to_string())),
            ("optional", self.is_optional.then(|| true.to_string())),
        ];
        let named = |(kind, text): (&str, Option<String>)| Some((format!("{kind}.{}", self.name), text?));
        facts.into_iter().filter_map(named).collect()
    }

    pub(crate) fn check_all(meters: &[Meter]) -> Result<(), Error> {
        ensure!(!meters.is_empty(), "there is no meter; add one with `Metering::meter`");
        for Meter { name, .. } in meters {
            check_name("a meter's name", name)?;
            let namesakes = meters.iter().filter(|other| other.name == *name);
            ensure!(namesakes.count() == 1, "two meters are named {name:?}; rename one");
        }
        Ok(())
    }

    /// Describes the definitions that are valid, but probably bill less than they should.
    pub(crate) fn warnings(meters: &[Meter]) -> impl Iterator<Item = String> {
        let is_level = |meter: &Meter| meter.aggregation == Aggregation::Level;
        meters.iter().filter_map(move |meter @ Meter { name, .. }| {
            let start = meter.starts.filter(|_| is_level(meter))?;
            let old = meters.iter().find(|old| old.name != *name && is_level(old) && old.retires.is_some())?;
            Some(format!(
                "the level {name:?} starts at 0 and does not continue {:?}; for each customer, send an event with the current \
                 level at {start} (docs/guide, \"Changing a meter\")",
                old.name
            ))
        })
    }

    pub(crate) fn check_charge(&self, charge: &Charge) -> Result<(), Error> {
        let Meter { name, dimensions, .. } = self;
        for dimension in charge.when.keys() {
            ensure!(
                dimensions.contains(dimension),
                "the meter {name:?} is not grouped by {}; use one of {dimensions:?} in `when`",
                quoted(dimension)
            );
        }
        ensure!(
            charge.price.per_event().is_none() || self.aggregation == Aggregation::Sum,
            "a percentage with bounds per event needs a sum, which the meter {name:?} is not"
        );
        Ok(())
    }

    /// Returns the readings of the meters that select `event` at its time.
    pub(crate) fn read_all<'a>(
        meters: &'a [Meter],
        event: &'a Event,
        rules: Rules,
    ) -> Result<Vec<ReadingRef<'a>>, Error> {
        let time = Some(event.time);
        let is_active = |meter: &&Meter| meter.starts <= time && (meter.retires.is_none() || time < meter.retires);
        let selected = meters
            .iter()
            .filter(is_active)
            .filter(|meter| meter.selects(event, rules));
        let read = |meter: &'a Meter| {
            let reading = meter.read(event)?;
            ensure!(
                !reading.value.starts_with('-') || meter.accepts_negative(event.time, rules),
                "{:?} is {}, and the meter {:?} takes no negative values; void or amend the event that this should correct, \
                 or use a meter with `allowing_negative`",
                meter.property,
                reading.value,
                meter.name
            );
            Ok(reading)
        };
        selected.map(read).collect()
    }

    /// Returns the readings that the meters may have taken from `event` in an earlier release of the application.
    pub(crate) fn read_possible<'a>(meters: &'a [Meter], event: &'a Event) -> Vec<ReadingRef<'a>> {
        // The current rules select every event that the earlier ones select.
        let selected = meters.iter().filter(|meter| meter.selects(event, Rules::Current));
        selected.filter_map(|meter| meter.read(event).ok()).collect()
    }

    fn accepts_negative(&self, time: Time, rules: Rules) -> bool {
        let is_allowed = self.allows_negative || self.aggregation == Aggregation::Level || rules == Rules::Earlier;
        is_allowed && self.rejects_negative_from.is_none_or(|from| time < from)
    }

    fn selects(&self, event: &Event, rules: Rules) -> bool {
        let has_type = match rules {
            Rules::Earlier => self.types.iter().all(|kind| *kind == event.kind),
            Rules::Current => self.types.is_empty() || self.types.contains(&event.kind),
        };
        has_type
            && self.filters.iter().all(|keep| keep(event))
            && !(self.is_optional && self.aggregation != Aggregation::Count && !event.data.contains_key(&self.property))
    }

    fn read<'a>(&'a self, event: &'a Event) -> Result<ReadingRef<'a>, Error> {
        let property = &self.property;
        let text = || {
            let missing = || {
                Error(format!(
                    "the meter {:?} needs {property:?} in `data`; add it",
                    self.name
                ))
            };
            event.data.get(property).ok_or_else(missing)
        };
        let (value, member) = match self.aggregation {
            Aggregation::Count => ("1".into(), ""),
            Aggregation::Distinct => ("1".into(), short(property, text()?)?),
            _ => {
                let value = Decimal::reformat(text()?).map_err(|error| Error(format!("{property:?}: {error}")));
                (value?, "")
            }
        };
        let mut group = BTreeMap::new();
        for (name, value) in self.dimensions.iter().filter_map(|name| event.data.get_key_value(name)) {
            group.insert(&**name, short(name, value)?);
        }
        Ok(Reading {
            meter: &self.name,
            group,
            aggregation: self.aggregation,
            value,
            member,
        })
    }
}

fn short<'a>(property: &str, value: &'a str) -> Result<&'a str, Error> {
    ensure!(
        value.len() <= MAX_NAME_BYTES,
        "{property:?} has {} bytes; use at most {MAX_NAME_BYTES}",
        value.len()
    );
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn warnings(meters: &[Meter]) -> String {
        Meter::warnings(meters).collect()
    }

    #[test]
    fn a_replaced_level_causes_a_warning() {
        let [old, new] = ["seats", "users"].map(|name| Meter::level(name, "n"));
        let new = new.starting_at(Time(5));
        assert_eq!(warnings(&[old.clone(), new.clone()]), "");
        assert!(warnings(&[old.retired_at(Time(5)), new]).contains("\"users\" starts at 0"));
    }
}
