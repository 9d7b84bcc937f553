//! The facts of usage, and their aggregates. The order of the facts does not matter.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use serde::{Deserialize, Serialize};

use crate::meter::{Aggregation, Reading};
use crate::pipeline::wire::EventKey;
use crate::price::percentage_fee;
use crate::{Decimal, Group, OffsetRange, Percentage, Rounding, RoundingMode, Time};

/// Something that the ledger has learned about a customer's usage.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Fact<R = Reading> {
    pub(crate) kind: FactKind,
    pub(crate) key: EventKey,
    pub(crate) time: Time,
    /// The part of the time below a millisecond, which decides between two `latest` readings.
    pub(crate) nanos: u32,
    /// The position of its record in the usage topic.
    pub(crate) partition: i32,
    pub(crate) offset: i64,
    /// The event's source and id, if the stream of counted usage is used.
    pub(crate) id: Option<Box<(String, String)>>,
    pub(crate) readings: Vec<R>,
    /// The number of statements that the account had when it arrived. A page has this before each fact.
    #[serde(skip)]
    pub(crate) statements: u32,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum FactKind {
    Added,
    /// Takes back an earlier fact with the same time and readings.
    Voided,
    /// Changes of levels whose event is not billed.
    Unbilled,
    /// One reading that stands for several events which an earlier release has added up.
    Opening {
        events: i64,
        /// What they cost under a percentage with bounds per event.
        fees: Option<Decimal>,
        offsets: Vec<OffsetRange>,
    },
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct LineKey {
    pub(crate) meter: String,
    pub(crate) group: Group,
    pub(crate) aggregation: Aggregation,
}

/// The aggregate of one line's facts in a stretch of time.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Tally {
    pub(super) events: i64,
    pub(super) sum: Decimal,
    /// For a level, the sum of each change times its time.
    pub(super) moment: Decimal,
    /// The minimum, the maximum or the latest value. Only the latest has its time, in milliseconds and nanoseconds.
    pub(super) extreme: Option<(Time, u32, Decimal)>,
    /// What the events cost under percentages with bounds per event. Rating gets only the one that is in force.
    pub(crate) fees: Vec<(Percentage, Decimal)>,
    pub(crate) offsets: Vec<OffsetRange>,
    /// How often each distinct value occurs. Each has a row of its own.
    #[serde(skip)]
    pub(crate) members: BTreeMap<String, i64>,
    /// The times and values of voids whose events were not among the facts.
    #[serde(skip)]
    unmatched: Vec<(Time, Decimal)>,
}

pub(crate) type Tallies = BTreeMap<LineKey, Tally>;

/// A line's usage from some time on.
#[derive(Default)]
pub(crate) struct LineUsage {
    /// Tallies in the order of their starts. None straddles a change of period, plan or grant.
    pub(crate) tallies: Vec<(Time, Tally)>,
    /// For a level, its value after all changes.
    pub(crate) level: Decimal,
}

pub(crate) type UsageByLine = BTreeMap<LineKey, LineUsage>;

impl Fact {
    /// Returns its changes of levels.
    pub(crate) fn levels(&self) -> impl Iterator<Item = &Reading> {
        self.readings
            .iter()
            .filter(|reading| reading.aggregation == Aggregation::Level)
    }
}

/// Leaves out the voids among facts in the order of their arrival, and what they take back. The result is sorted by time.
pub(crate) fn without_voided<'f>(facts: impl IntoIterator<Item = &'f Fact>) -> Vec<&'f Fact> {
    let mut left = BTreeMap::<_, Vec<&Fact>>::new();
    for fact in facts {
        let equal = left.entry((fact.time, fact.key)).or_default();
        match fact.kind {
            FactKind::Voided => drop(equal.pop()),
            _ => equal.push(fact),
        }
    }
    left.into_values().flatten().collect()
}

impl LineKey {
    pub(crate) fn of<T: Ord + AsRef<str>>(reading: &Reading<T>) -> Self {
        let text = |text: &T| text.as_ref().to_owned();
        LineKey {
            meter: text(&reading.meter),
            group: reading
                .group
                .iter()
                .map(|(name, value)| (text(name), text(value)))
                .collect(),
            aggregation: reading.aggregation,
        }
    }
}

/// The events that could be a line's extreme, by time and value.
type Candidates = BTreeMap<(Time, Decimal), Vec<(u32, EventKey)>>;

impl Tally {
    /// Aggregates facts by line. `bounds` gives the percentage by which a line's events are priced one by one.
    pub(crate) fn all<'f, 'p, T: Ord + AsRef<str> + 'f>(
        facts: impl IntoIterator<Item = &'f Fact<Reading<T>>>,
        bounds: impl Fn(&LineKey) -> Option<&'p Percentage>,
    ) -> Tallies {
        let mut lines = BTreeMap::new();
        for (fact, reading) in facts
            .into_iter()
            .flat_map(|fact| fact.readings.iter().map(move |reading| (fact, reading)))
        {
            let line = lines.entry((&reading.meter, &reading.group, reading.aggregation));
            let (_, tally, candidates) = line.or_insert_with(|| {
                let key = LineKey::of(reading);
                let fees = Vec::from_iter(bounds(&key).map(|bounds| (bounds.clone(), Decimal::default())));
                (
                    key,
                    Tally {
                        fees,
                        ..Tally::default()
                    },
                    Candidates::new(),
                )
            });
            tally.add(fact, reading, candidates);
        }
        let finish = |(key, mut tally, candidates): (LineKey, Tally, Candidates)| {
            let events = candidates.iter();
            let events = events.filter_map(|((time, value), events)| Some((*time, events.iter().max()?.0, value)));
            let extreme = if key.aggregation == Aggregation::Min {
                events.min()
            } else {
                events.max()
            };
            tally.extreme = extreme.map(|(time, nanos, value)| (time, nanos, value.clone()));
            (key, tally)
        };
        lines.into_values().map(finish).collect()
    }

    fn add<T: Ord + AsRef<str>>(&mut self, fact: &Fact<Reading<T>>, reading: &Reading<T>, candidates: &mut Candidates) {
        let (partition, first, last) = (fact.partition, fact.offset, fact.offset);
        let own = [OffsetRange { partition, first, last }];
        let (events, offsets) = match &fact.kind {
            FactKind::Added => (1, &own[..]),
            FactKind::Voided => (-1, &own[..]),
            FactKind::Unbilled => (0, &[][..]),
            FactKind::Opening { events, offsets, .. } => (*events, &offsets[..]),
        };
        let is_void = fact.kind == FactKind::Voided;
        let signed = |value: &Decimal| if is_void { -value } else { value.clone() };
        self.events += events;
        if is_void {
            self.sum += &-&reading.value;
        } else {
            self.sum += &reading.value;
        }
        OffsetRange::merge(&mut self.offsets, offsets);
        for (bounds, sum) in &mut self.fees {
            *sum += &match &fact.kind {
                FactKind::Opening { fees, .. } => fees.clone().unwrap_or_default(),
                _ => signed(&percentage_fee(bounds, &reading.value)),
            };
        }
        match reading.aggregation {
            Aggregation::Count | Aggregation::Sum | Aggregation::Mean => {}
            Aggregation::Level => self.moment += &(&signed(&reading.value) * &fact.time.0.into()),
            Aggregation::Distinct => *self.members.entry(reading.member.as_ref().to_owned()).or_default() += events,
            Aggregation::Min | Aggregation::Max | Aggregation::Latest => {
                let is_latest = reading.aggregation == Aggregation::Latest;
                let (time, nanos) = if is_latest {
                    (fact.time, fact.nanos)
                } else {
                    (Time(0), 0)
                };
                let equal = candidates.entry((time, reading.value.clone())).or_default();
                if !is_void {
                    equal.extend((0..events).map(|_| (nanos, fact.key)));
                } else if equal.is_empty() {
                    self.unmatched.push((time, reading.value.clone()));
                } else {
                    // An opening fact has no key.
                    equal.swap_remove(equal.iter().rposition(|(_, key)| *key == fact.key).unwrap_or(0));
                }
            }
        }
    }

    pub(crate) fn events(&self) -> i64 {
        self.events
    }

    /// Returns the quantity of these facts alone. For a level, that is the sum of its changes.
    pub(crate) fn quantity(&self, aggregation: Aggregation) -> Decimal {
        let quantity = match aggregation {
            Aggregation::Count | Aggregation::Sum | Aggregation::Level => Some(self.sum.clone()),
            Aggregation::Mean => self.sum.divide(&self.events.into(), super::measure::MEAN).ok(),
            Aggregation::Distinct => Some((self.members.values().filter(|count| **count > 0).count() as u64).into()),
            Aggregation::Min | Aggregation::Max | Aggregation::Latest => self.extreme.clone().map(|(.., value)| value),
        };
        quantity.unwrap_or_default().normalized()
    }

    /// Returns the most that another reading adds to an extreme or a mean that includes these facts, or `None` if it cannot raise
    /// an extreme.
    pub(crate) fn max_growth(&self, reading: &Reading) -> Option<Decimal> {
        let known = self.quantity(reading.aggregation);
        match reading.aggregation {
            Aggregation::Min => None,
            Aggregation::Mean => {
                let up = Rounding::new(RoundingMode::Ceil, super::measure::MEAN.places);
                let growth = (&reading.value - &known.min(Decimal::default())).divide(&(self.events + 1).into(), up);
                // The mean itself is rounded too.
                Some(&growth.unwrap_or_default().max(Decimal::default()) + &Decimal::unit(up))
            }
            _ => Some(&reading.value - &known).filter(Decimal::is_positive),
        }
    }

    /// Returns whether it knows what its events cost under a percentage with bounds per event, if there is one.
    pub(crate) fn has_fees(&self, wanted: Option<&Percentage>) -> bool {
        wanted.is_none_or(|wanted| self.fees.iter().any(|(bounds, _)| bounds == wanted))
    }

    /// Adds it to the tally of earlier facts, if there is one. It must not void their extreme.
    pub(crate) fn add_to<K: Ord>(self, aggregation: Aggregation, earlier: Entry<'_, K, Tally>) {
        match earlier {
            Entry::Occupied(mut known) => drop(known.get_mut().merge(self, aggregation)),
            Entry::Vacant(empty) => drop(empty.insert(self)),
        }
    }

    /// Adds the tally of later facts. Returns `false` if they void the extreme, which only all facts can then give.
    pub(crate) fn merge(&mut self, later: Tally, aggregation: Aggregation) -> bool {
        let is_voided = |(time, _, value): &(Time, u32, Decimal)| {
            later.unmatched.iter().any(|void| (void.0, &void.1) == (*time, value))
        };
        let is_complete = !self.extreme.as_ref().is_some_and(is_voided);
        self.events += later.events;
        self.sum += &later.sum;
        self.moment += &later.moment;
        self.extreme = best(self.extreme.take(), later.extreme, aggregation);
        self.fees.retain_mut(|(bounds, sum)| {
            let later = later.fees.iter().find(|(other, _)| other == bounds);
            later.inspect(|(_, fees)| *sum += fees).is_some()
        });
        OffsetRange::merge(&mut self.offsets, &later.offsets);
        for (member, count) in later.members {
            *self.members.entry(member).or_default() += count;
        }
        is_complete
    }
}

/// Returns the extreme of two.
pub(super) fn best<T: Ord>(a: Option<T>, b: Option<T>, aggregation: Aggregation) -> Option<T> {
    let both = a.into_iter().chain(b);
    if aggregation == Aggregation::Min {
        both.min()
    } else {
        both.max()
    }
}
