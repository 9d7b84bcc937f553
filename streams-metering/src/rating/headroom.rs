//! How much usage can be added before an alert may be due.
//!
//! An event subtracts an upper bound of its effect, in constant time. Only when no room is left is the account rated, which raises
//! the alerts and computes the room again. So an alert is raised by exactly the event that reaches its level.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, Serialize};

use super::measure::MEAN;
use super::segments::Segments;
use super::{Rated, Span};
use crate::meter::{Aggregation, Reading};
use crate::{Decimal, Meter, Price, Rounding, RoundingMode, Time};

/// A key of `prices` that is no meter's name. The headroom of 0.1.2 lacks it.
const FOLDED: &str = "";
/// Another such key. It marks that the price of a peak or a distinct count changes within a period.
const CHANGED: &str = "\0";
/// Segments are kept only if fewer events than this could use up the room without them.
const FEW_EVENTS: i64 = 1_000;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Headroom {
    spend: Option<Decimal>,
    /// By meter.
    quantities: BTreeMap<String, Decimal>,
    /// By priced meter: the most that a unit and an event can cost, or `None` if that has no bound.
    prices: BTreeMap<String, Option<(Decimal, Decimal)>>,
    has_volume_price: bool,
    /// A timer rates the account as its levels accrue.
    pub(crate) accrues: bool,
    /// By meter. 0.1.2 ignores these bytes, and drops them when it changes the account.
    #[serde(deserialize_with = "if_present", skip_serializing_if = "BTreeMap::is_empty")]
    segments: BTreeMap<String, Segments>,
}

/// Without segments, events only cause more ratings.
#[allow(clippy::unnecessary_wraps, reason = "serde requires the signature")]
fn if_present<'de, D: Deserializer<'de>>(rest: D) -> Result<BTreeMap<String, Segments>, D::Error> {
    Ok(BTreeMap::deserialize(rest).unwrap_or_default())
}

impl Headroom {
    pub(crate) fn is_unlimited(&self) -> bool {
        self.spend.is_none() && self.quantities.is_empty()
    }

    /// Estimates the heap memory, which is mostly the nodes of the maps.
    pub(crate) fn heap_bytes(&self) -> usize {
        let nodes = |entries: usize| entries.div_ceil(8);
        let segments: usize = self.segments.values().map(Segments::heap_bytes).sum();
        1_000 * nodes(self.quantities.len() + self.segments.len()) + 1_500 * nodes(self.prices.len()) + segments
    }

    /// Returns whether a meter's usage can reach a limit.
    pub(crate) fn watches(&self, meter: &str) -> bool {
        self.quantities.contains_key(meter) || self.prices.contains_key(meter)
    }

    /// Notes that the stored tallies had all facts when the room was computed, so that they can bound an event's effect.
    pub(crate) fn mark_folded(&mut self) {
        self.prices.insert(FOLDED.to_owned(), None);
    }

    /// Limits the growth of a meter's quantity, or of the spend.
    pub(crate) fn limit(&mut self, meter: Option<&String>, room: Decimal) {
        let known = match meter {
            Some(meter) => self.quantities.entry(meter.clone()).or_insert_with(|| room.clone()),
            None => self.spend.get_or_insert_with(|| room.clone()),
        };
        *known = room.min(known.clone());
    }

    /// Notes the prices of these periods, if the spend is limited.
    pub(crate) fn note_prices(&mut self, spans: &[Span<'_>], meters: &[Meter]) {
        for span @ Span { parts, .. } in spans.iter().filter(|_| self.spend.is_some()) {
            for (plan, charge) in parts
                .iter()
                .flat_map(|(_, plan)| plan.plan.charges.iter().map(move |charge| (plan, charge)))
            {
                self.has_volume_price |= matches!(charge.price, Price::Volume(_));
                // A line is rounded in each part of the period.
                let rounding = &Decimal::unit(plan.plan.rounding) * &(parts.len() as u64).into();
                let own = bounds(&charge.price).map(|(per_unit, per_event)| (per_unit, &per_event + &rounding));
                // A fee per event grows even while such a meter's quantity does not.
                let has_event_fee = matches!(&charge.price, Price::Percentage(it) if it.per_event.is_positive());
                let is_apart = |meter: &Meter| meter.name() == charge.meter && !meter.aggregation().adds_up();
                let gauge = meters.iter().find(|meter| is_apart(meter)).map(Meter::aggregation);
                let mut own = own.filter(|_| !(has_event_fee && gauge.is_some()));
                if gauge.is_some() && span.changes_charges(&charge.meter) {
                    // An event can decide which usage each price sees. Seeing less must not cost more.
                    let only_grows = matches!(gauge, Some(Aggregation::Max | Aggregation::Distinct));
                    own = own.filter(|_| only_grows && !matches!(charge.price, Price::Volume(_)));
                    self.prices.insert(CHANGED.to_owned(), None);
                }
                let known = self.prices.entry(charge.meter.clone()).or_insert_with(|| own.clone());
                *known = known.take().zip(own).map(|(a, b)| (a.0.max(b.0), a.1.max(b.1)));
            }
        }
    }

    /// Notes the segments of the running periods, after their prices. Any one period's are enough for a meter, because they
    /// cover only the lines that it owns.
    pub(crate) fn note_segments(&mut self, running: Vec<Rated>) {
        let is_near = |meter: &String| match (&self.spend, self.prices.get(meter)) {
            (Some(room), Some(Some((_, per_event)))) => *room < per_event * &FEW_EVENTS.into(),
            (_, bounds) => bounds.is_some(),
        };
        let all = running.into_iter().flat_map(|period| period.segments);
        self.segments = all
            .filter(|(meter, segments)| is_near(meter) && !segments.is_empty())
            .collect();
    }

    /// Subtracts the most that new usage can add, given the most that it adds to its quantity. Returns `false` if that has no bound.
    pub(crate) fn take(&mut self, reading: &Reading, time: Time, growth: Option<&Decimal>) -> bool {
        let is_bounded = match reading.aggregation {
            Aggregation::Count | Aggregation::Sum | Aggregation::Distinct | Aggregation::Max => true,
            Aggregation::Level => self.accrues,
            Aggregation::Min | Aggregation::Mean | Aggregation::Latest => !self.has_volume_price,
        };
        let is_bounded = is_bounded && (reading.aggregation.adds_up() || self.prices.contains_key(FOLDED));
        // Less usage can cost more, under a volume price.
        if !is_bounded || (reading.value.is_negative() && self.has_volume_price) {
            return false;
        }
        if let Some((room, growth)) = self.quantities.get_mut(&reading.meter).zip(growth) {
            *room -= growth;
        }
        if let Some((room, segments)) = self.spend.as_mut().zip(self.segments.get_mut(&reading.meter)) {
            if let Some(cost) = segments.advance(reading, time, growth) {
                *room -= &cost;
                return true;
            }
            self.segments.remove(&reading.meter);
        }
        match (&mut self.spend, self.prices.get(&reading.meter), growth) {
            (Some(_), Some(None), _) => return false,
            (Some(room), Some(Some((per_unit, per_event))), Some(growth)) => {
                *room -= &(&(per_unit * growth) + per_event)
            }
            _ => {}
        }
        true
    }

    /// Returns whether a reading's effect has a bound even if it precedes a change of plan. It can make the next price take over
    /// all earlier usage.
    pub(crate) fn bounds_delayed(&self, reading: &Reading) -> bool {
        reading.aggregation.adds_up() || !self.prices.contains_key(CHANGED)
    }

    pub(crate) fn has_room(&self) -> bool {
        self.spend
            .iter()
            .chain(self.quantities.values())
            .all(Decimal::is_positive)
    }
}

/// Returns the most that a unit adds to a price, and the most that an event adds besides.
fn bounds(price: &Price) -> Option<(Decimal, Decimal)> {
    let per_unit = |price: &Decimal, size| price.divide(size, Rounding::new(RoundingMode::Ceil, MEAN.places)).ok();
    Some(match price {
        Price::PerUnit(price) => (price.clone(), Decimal::default()),
        Price::Graduated(tiers) | Price::Volume(tiers) => {
            let highest = tiers.iter().map(|tier| &tier.unit).max()?.clone();
            // A volume price can rise for all units at once.
            let rises = tiers
                .iter()
                .zip(tiers.iter().skip(1))
                .any(|(tier, next)| next.unit > tier.unit);
            (!rises || matches!(price, Price::Graduated(_))).then_some(())?;
            (highest, tiers.iter().map(|tier| &tier.flat).sum())
        }
        Price::Package { size, price, .. } => (per_unit(price, size)?, price.clone()),
        Price::GraduatedBlocks(tiers) => {
            let highest = tiers.iter().map(|tier| per_unit(&tier.price, &tier.size)).max()??;
            (highest, tiers.iter().map(|tier| &tier.price).sum())
        }
        Price::VolumeBlocks(_) => return None,
        Price::Percentage(percentage) => {
            let least = percentage.min.clone().unwrap_or_default();
            (
                Decimal::from(1).percent(&percentage.percent),
                least.max(percentage.per_event.clone()),
            )
        }
    })
}

#[cfg(test)]
mod tests {
    use super::super::segments::Segment;
    use super::*;

    #[test]
    fn segments_only_append_to_the_stored_bytes() -> crate::binary::Result<()> {
        let (mut headroom, mut segments) = (Headroom::default(), Segments::new(Time(1)..Time(2)));
        let without = postcard::to_vec(&headroom)?;
        let (left, per_unit, rounding) = (Some(7.into()), 2.into(), 1.into());
        segments.add(
            Segment {
                left,
                per_unit,
                rounding,
            },
            [&crate::Group::new()].into_iter(),
        );
        headroom.segments.insert("m".to_owned(), segments);
        let appended =
            b"\x01\x01m\x02\x04\x01\xe3\xb0\xc4\x42\x98\xfc\x1c\x14\x9a\xfb\xf4\xc8\x00\x01\x01\x017\x012\x011";
        let with = [&without[..], appended].concat();
        assert_eq!(postcard::to_vec(&headroom)?, with);
        assert!(postcard::from_bytes::<Headroom>(&with)? == headroom);
        assert!(postcard::from_bytes::<Headroom>(&without)? == Headroom::default());
        Ok(())
    }
}
