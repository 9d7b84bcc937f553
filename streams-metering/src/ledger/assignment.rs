//! Which period a slice's readings belong to, and whether a charge prices them.

use std::cell::RefCell;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::rows::{Book, Table};
use super::slices::Slice;
use super::window::{PeriodRow, Window, period_id, period_key};
use super::{Fallible, Output};
use crate::meter::Reading;
use crate::pipeline::wire::encode;
use crate::rating::{Contract, Fact, FactKind};
use crate::{Group, Statement, Time};

/// The most sets of charges that a task remembers. Customers with the same plan share one.
const MAX_KNOWN_CHARGES: usize = 1_000;

/// The meter and the `when` of each charge.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Charges(Vec<(String, Group)>);

/// The ids of the periods that cover a time, each with its charges, in the order of precedence.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Assignment(Vec<(String, Charges)>);

/// The readings that a period takes: none that a period with precedence prices, and those that it prices itself. The last
/// period has no charges here, because it takes all the rest.
#[derive(Default, PartialEq, Serialize, Deserialize)]
struct Share {
    others: Charges,
    own: Option<Charges>,
}

/// A period's shares of the usage, each from its time on. A withdrawn period has none.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct Shares(Vec<(Time, Share)>);

/// Charges by their checksum; `None` if they price all usage.
#[derive(Default)]
pub(super) struct KnownCharges(RefCell<BTreeMap<[u8; 4], Option<Charges>>>);

impl Charges {
    fn price<T: Ord + std::borrow::Borrow<str>>(&self, meter: &str, group: &BTreeMap<T, T>) -> bool {
        let has = |(name, value): (&String, &String)| group.get(&**name).is_some_and(|own| own.borrow() == value);
        self.0.iter().any(|(own, when)| own == meter && when.iter().all(has))
    }

    /// Returns the charges that are in force at `time`.
    pub(super) fn at(contract: &Contract, time: Time) -> Self {
        let periods = Assignment::at(contract, "", time).0.into_iter();
        Charges(periods.flat_map(|(_, charges)| charges.0).collect())
    }

    pub(super) fn checksum(&self) -> Fallible<[u8; 4]> {
        Ok(crc32fast::hash(&encode(self)?).to_be_bytes())
    }
}

impl Assignment {
    pub(super) fn at(contract: &Contract, customer: &str, time: Time) -> Self {
        let periods = contract.by_precedence(time).into_iter().map(|span| {
            let charges = span.plan_at(time).plan.charges.iter();
            let charges = charges.map(|charge| (charge.meter.clone(), charge.when.clone()));
            let id = period_id(customer, span.range.start, span.subscription);
            (id, Charges(charges.collect()))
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

impl Shares {
    /// Returns whether the period has billed a reading of `time`.
    pub(super) fn contain(&self, time: Time, meter: &str, group: &Group) -> bool {
        let share = self.0.iter().rfind(|(from, _)| *from <= time);
        share.is_some_and(|(_, Share { others, own })| {
            !others.price(meter, group) && own.as_ref().is_none_or(|own| own.price(meter, group))
        })
    }
}

impl Book<'_> {
    /// Returns the shares of a period, unless it takes all usage of its time.
    pub(super) fn shares(&self, contract: &Contract, row: &PeriodRow, window: &Window) -> Option<Shares> {
        let slices = window.slices.iter().filter(|_| contract.subscriptions.len() > 1);
        let (id, mut shares) = (row.id(""), Vec::new());
        for slice in slices.filter(|slice| (row.start..row.end).contains(&slice.start())) {
            let periods = Assignment::at(contract, "", slice.start()).0;
            let at = periods.iter().position(|(other, _)| *other == id)?;
            let (is_last, mut charges) = (at + 1 == periods.len(), periods.into_iter().map(|(_, it)| it));
            let others = Charges(charges.by_ref().take(at).flat_map(|it| it.0).collect());
            let own = charges.next().filter(|_| !is_last);
            shares.push((slice.range.start, Share { others, own }));
        }
        shares.dedup_by(|(_, later), (_, earlier)| later == earlier);
        let is_shared = shares.iter().any(|(_, share)| *share != Share::default());
        is_shared.then_some(Shares(shares))
    }

    /// Keeps the shares under which the statement `name` of a period was issued, because later commands can change them.
    pub(super) fn keep_shares(&mut self, row: &PeriodRow, name: &str, shares: Option<&Shares>) -> Fallible {
        let key = || self.key(Table::Shares, &[&row.key(), name.as_bytes()]);
        shares
            .map(|it| (key(), it))
            .map_or(Ok(()), |(key, it)| self.put(&key, it))
    }

    pub(super) fn shares_of(&mut self, statement: &Statement) -> Fallible<Option<Shares>> {
        let period = period_key(statement.start, statement.subscription.as_deref().unwrap_or_default());
        let name = statement.id.rsplit('/').next().unwrap_or_default();
        self.get(&self.key(Table::Shares, &[&period, name.as_bytes()]))
    }

    /// Reports an encoded fact of the head's slice if no charge prices one of its readings.
    pub(super) fn check_prices(&mut self, known: &KnownCharges, fact: &[u8]) -> Fallible {
        let Some(slice) = self.head.slice.as_ref().filter(|slice| slice.is_covered) else {
            return Ok(());
        };
        let (checksum, time, mut known) = (slice.charges, slice.start(), known.0.borrow_mut());
        if !known.contains_key(&checksum) {
            if known.len() >= MAX_KNOWN_CHARGES {
                known.clear();
            }
            let (charges, mut meters) = (Charges::at(&self.contract()?, time), self.settings.meters.iter());
            let is_partial = meters.any(|meter| !charges.price(meter.name(), &Group::new()));
            known.insert(checksum, is_partial.then_some(charges));
        }
        if let Some(Some(charges)) = known.get(&checksum) {
            let fact: Fact<Reading<&str, &str>> = postcard::from_bytes(fact)?;
            let is_priced = fact.readings.iter().all(|it| charges.price(it.meter, &it.group));
            if fact.kind == FactKind::Added && !is_priced {
                self.output.push(Output::Unpriced(1));
            }
        }
        Ok(())
    }

    /// Reports the events of a slice whose plans have changed to these `charges`, if some of them are unpriced.
    pub(super) fn check_slice_prices(&mut self, slice: &Slice, contract: &Contract, charges: &Charges) -> Fallible {
        let mut events = BTreeMap::<String, i64>::new();
        for (line, tally) in self.tallies(slice, contract)? {
            if !charges.price(&line.meter, &line.group) {
                *events.entry(line.meter).or_default() += tally.events();
            }
        }
        let most = events.into_values().max().filter(|events| *events > 0);
        self.output
            .extend(most.map(|events| Output::Unpriced(events.unsigned_abs())));
        Ok(())
    }
}
