//! Which period a slice's readings belong to, and whether a charge prices them.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::book::Book;
use super::slices::{Coverage, Slice};
use super::window::period_id;
use super::{Fallible, Output};
use crate::binary::encode;
use crate::meter::Reading;
use crate::plan::is_selected;
use crate::rating::{Contract, Fact};
use crate::rules::Rules;
use crate::{Group, Line, LineKind, Origin, RejectReason, Statement, StatementKind, Time};

/// The most sets of charges that a task remembers. Customers with the same plan share one.
const MAX_KNOWN_SELECTORS: usize = 1_000;

/// The meter and the `when` of each charge.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Selectors(Vec<(String, Group)>);

/// The ids of the periods that cover a time, each with its charges, in the order of precedence.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Assignment(Vec<(String, Selectors)>);

/// Selectors by their checksum; `None` if they price all usage.
#[derive(Default)]
pub(super) struct KnownSelectors(RefCell<BTreeMap<[u8; 4], Option<Selectors>>>);

/// A reading that no charge prices.
pub struct UnpricedReading<'a> {
    /// The record of its event, or of the first of several.
    pub origin: Origin,
    /// Its meter.
    pub meter: &'a str,
    /// Its group.
    pub group: Group,
}

/// Gets the unpriced readings. After an abort, it gets them again.
pub type UnpricedObserver = Box<dyn Fn(UnpricedReading<'_>) + Send + Sync>;

impl Selectors {
    fn price<T: Ord + Borrow<str>>(&self, meter: &str, group: &BTreeMap<T, T>) -> bool {
        self.0
            .iter()
            .any(|(own, when)| own == meter && is_selected(group, when))
    }

    /// Returns the charges that are in force at `time`.
    fn at(contract: &Contract, time: Time) -> Self {
        let charges = charges_at(contract, time).into_iter();
        Selectors(charges.map(|(meter, when)| (meter.clone(), when.clone())).collect())
    }
}

/// Returns what [`Selectors::at`] copies.
fn charges_at(contract: &Contract, time: Time) -> Vec<(&String, &Group)> {
    let spans = contract.by_precedence(time);
    let charges = spans.iter().flat_map(|span| &span.plan_at(time).plan.charges);
    charges.map(|charge| (&charge.meter, &charge.when)).collect()
}

/// Returns the range around `time` in which no period, plan or grant changes, and what covers it.
pub(super) fn coverage(contract: &Contract, time: Time) -> Fallible<(Range<Time>, Coverage)> {
    let (segment, is_covered) = contract.segment(time);
    let charges = crc32fast::hash(&encode(&charges_at(contract, time))?).to_be_bytes();
    Ok((segment, Coverage { is_covered, charges }))
}

impl Assignment {
    pub(super) fn at(contract: &Contract, customer: &str, time: Time) -> Self {
        let periods = contract.by_precedence(time).into_iter().map(|span| {
            let charges = span.plan_at(time).plan.charges.iter();
            let charges = charges.map(|charge| (charge.meter.clone(), charge.when.clone()));
            let id = period_id(customer, span.range.start, span.subscription);
            (id, Selectors(charges.collect()))
        });
        Assignment(periods.collect())
    }

    /// Leaves out the charges of the last period, which takes all readings that no other one prices.
    pub(super) fn abridged(mut self) -> Self {
        self.0.last_mut().into_iter().for_each(|(_, charges)| charges.0.clear());
        self
    }

    /// Returns the id of the period that bills a reading.
    pub(super) fn period_of(&self, meter: &str, group: &Group) -> Option<&str> {
        let owner = self.0.iter().find(|(_, charges)| charges.price(meter, group));
        owner.or(self.0.last()).map(|(id, _)| &**id)
    }
}

fn is_unpriced(line: &Line) -> bool {
    line.kind == LineKind::Unpriced && line.quantity.is_positive()
}

/// Returns the first unpriced line of each meter that the line's plan charges for other groups. Any other meter is meant to be free.
fn lines_without_a_match<'s>(statement: &'s Statement, contract: &Contract) -> Vec<&'s Line> {
    let (spans, mut found) = (contract.spans(statement.start, statement.start), BTreeMap::new());
    for (_, priced) in spans.iter().flat_map(|span| &span.parts) {
        let plan = &priced.plan;
        for line in statement.lines.iter().filter(|line| is_unpriced(line)) {
            let is_own = line.plan == plan.name && line.plan_version == plan.version;
            let mut charges = plan.charges.iter();
            if is_own && charges.any(|it| it.meter == line.meter) && plan.charge(&line.meter, &line.group).is_none() {
                found.entry(&line.meter).or_insert(line);
            }
        }
    }
    found.into_values().collect()
}

impl Book<'_> {
    /// Reports a new event of the current slice if no charge prices one of its readings. Most plans need not read them.
    pub(super) fn check_prices<T: Ord + Borrow<str>, N, F: Borrow<Fact<Reading<T, N>>>>(
        &mut self,
        known: &KnownSelectors,
        fact: impl FnOnce() -> Fallible<F>,
    ) -> Fallible {
        let Some(slice) = self.head.slices.slice().filter(|slice| slice.is_covered()) else {
            return Ok(());
        };
        let (checksum, time, mut known) = (slice.coverage().charges, slice.start(), known.0.borrow_mut());
        if !known.contains_key(&checksum) {
            if known.len() >= MAX_KNOWN_SELECTORS {
                known.clear();
            }
            let (charges, mut meters) = (Selectors::at(&*self.contract()?, time), self.settings.meters.iter());
            let is_partial = meters.any(|meter| !charges.price(meter.name(), &Group::new()));
            known.insert(checksum, is_partial.then_some(charges));
        }
        if let Some(Some(charges)) = known.get(&checksum) {
            let fact = fact()?;
            let fact = fact.borrow();
            let mut is_unpriced = false;
            for reading in fact
                .readings
                .iter()
                .filter(|it| !charges.price(it.meter.borrow(), &it.group))
            {
                is_unpriced = true;
                self.observe_unpriced(reading.meter.borrow(), &reading.group, fact.partition, fact.offset);
            }
            self.output.extend(is_unpriced.then_some(Output::Unpriced(1)));
        }
        Ok(())
    }

    fn observe_unpriced<T: Borrow<str>>(&self, meter: &str, group: &BTreeMap<T, T>, partition: i32, offset: i64) {
        let Some(observe) = self.settings.readers.unpriced.get() else {
            return;
        };
        let topic = self.settings.usage_topic.clone();
        let text = |text: &T| text.borrow().to_owned();
        observe(UnpricedReading {
            origin: Origin {
                topic,
                partition,
                offset,
            },
            meter,
            group: group.iter().map(|(name, value)| (text(name), text(value))).collect(),
        });
    }

    /// Adds a reject for each meter that a new final statement or correction bills only in part.
    pub(super) fn reject_unpriced(&mut self) -> Fallible {
        let mut unpriced = Vec::new();
        for output in &self.output {
            if let Output::Statement(statement) = output
                && matches!(statement.kind, StatementKind::Final | StatementKind::Correction)
                && statement.lines.iter().any(is_unpriced)
                && self.settings.rules_at(self.now()) == Rules::Current
            {
                unpriced.push(statement.clone());
            }
        }
        for statement in &unpriced {
            for line in lines_without_a_match(statement, &*self.contract()?) {
                let first = line.offsets.first();
                let origin = Origin {
                    topic: self.settings.usage_topic.clone(),
                    partition: first.map_or(-1, |range| range.partition),
                    offset: first.map_or(-1, |range| range.first),
                };
                let message = format!(
                    "the statement {:?} does not bill some usage of the meter {:?}, such as {} of the group {:?}, because no \
                     charge matches it; `rerate` the period with a plan that has a charge for it",
                    statement.id, line.meter, line.quantity, line.group
                );
                self.reject(RejectReason::Unpriced, message, &origin);
            }
        }
        Ok(())
    }

    /// Reports the events of a slice whose plans have changed, if some of them are unpriced.
    pub(super) fn check_slice_prices(&mut self, slice: &Slice, contract: &Contract) -> Fallible {
        let charges = Selectors::at(contract, slice.start());
        let mut events = BTreeMap::<String, i64>::new();
        for (line, tally) in self.slices().tallies(slice, contract)? {
            if !charges.price(&line.meter, &line.group) {
                if let Some(first) = tally.offsets.first().filter(|_| tally.events() > 0) {
                    self.observe_unpriced(&line.meter, &line.group, first.partition, first.first);
                }
                *events.entry(line.meter).or_default() += tally.events();
            }
        }
        let most = events.into_values().max().filter(|events| *events > 0);
        self.output
            .extend(most.map(|events| Output::Unpriced(events.unsigned_abs())));
        Ok(())
    }
}
