//! Migrates an account from format 1, in which it was one row of running totals. Those become opening facts.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use streams_dsl::TaskContext;
use streams_dsl::prelude::*;

use super::Fallible;
use super::book::{Book, Progress};
use super::settle::Emit;
use super::window::PeriodRow;
use crate::account::{Detail, LineTotal, RunningState};
use crate::digest::digest;
use crate::meter::{Aggregation, Reading};
use crate::pipeline::wire::{Usage, binary_by_default};
use crate::rating::{Contract, Credit, Cycle, Fact, FactKind, Legacy, LevelTiers, LineKey, Opening, Terms, Timeline};
use crate::{Counts, Credits, Decimal, GrantTerms, Group, Period, PeriodState, Plan, Schedule, Time};

/// Usage that waits for a subscription, by customer, time and event key.
pub(super) const PENDING_STORE: &str = "metering-pending";
/// The multisets behind minimum, maximum, latest and distinct meters, and the keys of rejected events.
pub(super) const MEMBERS_STORE: &str = "metering-members";

/// How often a value occurs in a multiset.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Member {
    count: i64,
    value: Decimal,
}
binary_by_default!(1: Member);

#[derive(Deserialize)]
struct Row {
    as_of: Time,
    periods: Vec<Period>,
    credits: Credits,
    outside_periods: Counts,
    terms: Vec<(Time, Option<Subscription>)>,
    /// All periods before this time have been opened.
    opened_until: Time,
    /// All metered usage and all drafts are before this time.
    locked_until: Time,
    levels: Vec<(String, Group, Decimal)>,
}

#[derive(Deserialize)]
struct Subscription {
    schedule: Schedule,
    plan: Plan,
}

/// An account with its final periods, multisets and pending usage.
pub(super) struct OldAccount {
    row: Row,
    /// By the digest of the period's id, the meter and the group. Each has the rest of its key.
    members: BTreeMap<[u8; 16], Vec<(String, Member)>>,
    pending: Vec<Fact>,
}

pub(super) struct OldStores {
    pub(super) members: Rc<TtlStore<Vec<u8>, Member>>,
    pub(super) pending: Rc<KeyValueStore<Vec<u8>, Usage>>,
}

impl OldStores {
    /// Reads an account, and deletes its pending usage. Its multisets expire by themselves.
    pub(super) fn take(
        &self,
        cx: &mut TaskContext,
        periods: &TtlStore<String, Period>,
        (customer, json): (&str, &[u8]),
    ) -> Fallible<OldAccount> {
        let (mut row, mut members, mut pending) = (serde_json::from_slice::<Row>(json)?, BTreeMap::new(), Vec::new());
        let [from, to] = [Time(0), Time::MAX].map(|start| format!("{customer}/{start}"));
        for period in periods.range(cx, Some(&from), Some(&to), Direction::Forward)? {
            // Another customer's name may start with this one's and a slash.
            let (id, period) = period?;
            row.periods.extend((id.len() == to.len()).then_some(period.value));
        }
        row.periods.sort_by_key(|period| period.start);

        let [from, to] = [b"\0m", b"\0n"].map(|kind| [customer.as_bytes(), kind].concat());
        for member in self.members.range(cx, Some(&from), Some(&to), Direction::Forward)? {
            let (key, member) = member?;
            let parts = key.get(from.len()..).and_then(<[u8]>::split_first_chunk);
            let (line, text) = parts.ok_or("a member's key is too short")?;
            let known: &mut Vec<_> = members.entry(*line).or_default();
            known.push((String::from_utf8(text.to_vec())?, member.value));
        }
        for usage in self.pending.prefix_scan(cx, &[customer.as_bytes(), &[0]].concat())? {
            let (key, usage) = usage?;
            self.pending.put(cx, &key, None, Record::new(&(), &(), row.as_of.0))?;
            pending.push(usage.value.into_fact(FactKind::Added));
        }
        Ok(OldAccount { row, members, pending })
    }

    /// Returns whether format 1 has rejected the event that `void` takes back, and forgets that.
    pub(super) fn take_rejected(&self, cx: &mut TaskContext, customer: &str, void: &Fact) -> Fallible<bool> {
        let key = [customer.as_bytes(), b"\0r", &void.time.0.to_be_bytes(), &void.key].concat();
        let is_rejected = self.members.get(cx, &key)?.is_some();
        if is_rejected {
            self.members.put(cx, &key, None, Record::new(&(), &(), void.time.0))?;
        }
        Ok(is_rejected)
    }
}

impl Row {
    fn contract(&self) -> Contract {
        let mut timeline = Timeline::default();
        // Only the terms since the last usage are known. They start no earlier than the first of their periods that is kept.
        let first = self.terms.first().map_or(Time(0), |(from, _)| *from);
        let kept = self.periods.iter().find(|period| period.end > first);
        let since = match self.terms.first() {
            Some((_, Some(_))) => kept.map_or(first.max(self.opened_until), |period| period.start),
            _ => first,
        };
        let terms = |cycle, plan: &Plan| Terms {
            cycle,
            plan: plan.clone().into(),
            keeps_period: false,
        };
        for period in self.periods.iter().filter(|period| period.start < since) {
            timeline.terms.insert(
                period.start,
                Some(terms(Cycle::Once(period.whole.clone(), period.start), &period.plan)),
            );
            timeline.terms.insert(period.end, None);
        }
        for (index, (from, subscription)) in self.terms.iter().enumerate() {
            let is_over = index == 0 && self.terms.get(1).is_some_and(|(next, _)| *next <= since);
            let terms = subscription
                .as_ref()
                .map(|old| terms(Cycle::Schedule(old.schedule.clone()), &old.plan));
            timeline
                .terms
                .extend((!is_over).then_some((if index == 0 { since } else { *from }, terms)));
        }
        timeline.moved = Some((since, first));
        for period in &self.periods {
            if timeline
                .at(period.start)
                .is_some_and(|terms| terms.plan.plan != period.plan)
            {
                timeline
                    .rerated
                    .insert(period.start, (period.end, period.plan.clone().into()));
            }
        }

        let mut contract = Contract {
            subscriptions: BTreeMap::from_iter((!self.terms.is_empty()).then(|| (String::new(), timeline))),
            grants: BTreeMap::new(),
            legacy: Legacy::until(self.locked_until),
        };
        for (grant, left) in self.credits.iter() {
            let mut credit = Credit::new(GrantTerms::of(grant), String::new(), grant.starts);
            credit.used.insert(grant.id.clone(), &grant.amount - left);
            contract.grants.insert(grant.id.clone(), credit);
        }
        // Only final statements count as used.
        for period in &self.periods {
            let sign = if period.state == PeriodState::Final { 0 } else { -1 };
            contract.note_draws(&period.drawn, period.end, sign);
        }
        contract
    }
}

fn opening(time: Time, line: &LineKey, value: Decimal, member: &str, events: i64) -> Fact {
    Fact {
        id: None,
        kind: FactKind::Opening {
            events,
            fees: None,
            offsets: Vec::new(),
        },
        key: Default::default(),
        time,
        nanos: 0,
        partition: 0,
        offset: 0,
        statements: 0,
        readings: vec![Reading {
            meter: line.meter.clone(),
            group: line.group.clone(),
            aggregation: line.aggregation,
            value,
            member: member.to_owned(),
        }],
    }
}

fn level_line(meter: &str, group: &Group) -> LineKey {
    LineKey {
        meter: meter.to_owned(),
        group: group.clone(),
        aggregation: Aggregation::Level,
    }
}

type LevelValues = BTreeMap<LineKey, Decimal>;

impl Book<'_> {
    pub(super) fn migrate(&mut self, OldAccount { row, members, pending }: OldAccount) -> Fallible {
        let (contract, now) = (row.contract(), self.now().max(row.as_of));
        self.head.as_of = now;
        self.set_contract(contract)?;
        self.output.push(super::Output::Pending(-i64::try_from(pending.len())?));
        let (mut levels, mut outside, mut pending) =
            (LevelValues::new(), row.outside_periods, pending.into_iter().peekable());
        outside.received = outside.received.saturating_sub(std::mem::take(&mut outside.pending));

        for period in &row.periods {
            while let Some(fact) = pending.next_if(|fact| fact.time < period.start) {
                self.add_old_fact(&fact, &mut levels)?;
            }
            let mut unlisted = levels.clone();
            for total in &period.usage {
                unlisted.remove(&level_line(&total.meter, &total.group));
                for fact in self.opening_facts(period, total, &members, &levels)? {
                    self.add_old_fact(&fact, &mut levels)?;
                }
            }
            for (line, level) in unlisted.into_iter().filter(|(_, level)| !level.is_zero()) {
                self.add_old_fact(&opening(period.start, &line, -&level, "", 0), &mut levels)?;
            }
            if self.slice_at(period.start)?.is_some() {
                self.head.slices.count(&period.counts);
            }
            self.migrate_period(period, row.locked_until)?;
        }
        pending.try_for_each(|fact| self.add_old_fact(&fact, &mut levels))?;
        // The rest are the changes of rejected events and of periods that are gone.
        let mut rest: LevelValues = levels.iter().map(|(line, level)| (line.clone(), -level)).collect();
        for (meter, group, level) in &row.levels {
            *rest.entry(level_line(meter, group)).or_default() += level;
        }
        let first = row.periods.first().map_or(row.opened_until, |period| period.start);
        let kept_from = first
            .min(row.locked_until)
            .min(self.settings.expired_until(now))
            .max(Time(0));
        let time = row.periods.last().map_or(kept_from, |period| period.end);
        for (line, change) in rest.into_iter().filter(|(_, change)| !change.is_zero()) {
            self.add_old_fact(&opening(time, &line, change, "", 0), &mut levels)?;
        }

        let open = row.periods.iter().find(|period| period.state != PeriodState::Final);
        *self.progress()? = Progress {
            open_from: open.map_or(row.opened_until, |period| period.start),
            kept_from,
            outside,
            pending_at: (row.outside_periods.pending > 0).then_some(now),
            expires_at: Some(self.settings.expiry(now)),
            ..self.progress()?.clone()
        };
        self.settle(Emit::Everything)
    }

    /// Draws the cost of a late fact in a migrated period as format 1 does: at once, from the grants that are valid at its time.
    pub(super) fn draw_as_before(&mut self, time: Time) -> Fallible {
        let contract = self.contract()?;
        let mut window = self.window(&contract, time)?;
        let is_ended = |row: &PeriodRow| row.opening.as_ref().is_some_and(|opening| opening.until == row.end);
        let mut rows = window.rows.values_mut();
        let Some(row) = rows.find(|row| (row.start..row.end).contains(&time) && is_ended(row)) else {
            return Ok(());
        };
        row.opening.iter_mut().for_each(|opening| opening.changed = Some(time));
        let mut row = row.clone();
        let (periods, _) = self.rate(&contract, &window, false)?;
        let period = periods.into_iter().find(|period| period.range == (row.start..row.end));
        if let Some((opening, period)) = row.opening.as_mut().zip(period) {
            (opening.total, opening.payments, opening.changed) = (period.spend, period.payments, None);
            self.put_period_row(&row)?;
        }
        Ok(())
    }

    fn add_old_fact(&mut self, fact: &Fact, levels: &mut LevelValues) -> Fallible {
        for reading in fact.levels() {
            *levels.entry(LineKey::of(reading)).or_default() += &reading.value;
        }
        self.slice_at(fact.time)?;
        self.add_fact(fact)?;
        // Pending usage has waited since its own time.
        self.head.slices.wait_from(Time(0));
        Ok(())
    }

    /// Returns facts that add up to a total, given the levels before its period.
    fn opening_facts(
        &self,
        period: &Period,
        total: &LineTotal,
        members: &BTreeMap<[u8; 16], Vec<(String, Member)>>,
        levels: &LevelValues,
    ) -> Fallible<Vec<Fact>> {
        let group = total.group.iter().flat_map(|(name, value)| [name.as_str(), value]);
        let members = members.get(&digest([&*period.id, &total.meter].into_iter().chain(group)));
        let meter = self.settings.meters.iter().find(|meter| meter.name() == total.meter);
        // The meter may have been changed or removed, which nothing prevented.
        let aggregation = match (&total.state, meter.map(|meter| meter.aggregation())) {
            (Some(RunningState::Sum(_)), _) => Aggregation::Mean,
            (Some(RunningState::Level(_)), _) => Aggregation::Level,
            (Some(RunningState::Extreme(_)), known) => {
                known.filter(|known| known.is_extreme()).unwrap_or(Aggregation::Max)
            }
            (None, _) if members.is_some() => Aggregation::Distinct,
            (None, Some(Aggregation::Count)) => Aggregation::Count,
            (None, _) => Aggregation::Sum,
        };
        let line = LineKey {
            aggregation,
            ..level_line(&total.meter, &total.group)
        };
        let (start, events) = (period.start, total.quantity.events);
        let mut facts = Vec::new();
        match (&total.state, members) {
            (Some(RunningState::Sum(sum)), _) => facts.push(opening(start, &line, sum.clone(), "", events)),
            (Some(RunningState::Level(level)), _) => {
                // A change that is one millisecond after the start has its own amount as its moment.
                let change = &level.last - &levels.get(&line).cloned().unwrap_or_default();
                facts.push(opening(start, &line, &change - &level.moment, "", events));
                facts.extend(
                    (!level.moment.is_zero()).then(|| opening(start.just_after(), &line, level.moment.clone(), "", 0)),
                );
            }
            (_, Some(members)) => {
                for (text, Member { count, value }) in members {
                    let time = text
                        .find('Z')
                        .and_then(|end| text.get(..=end))
                        .filter(|_| aggregation == Aggregation::Latest);
                    let member = if aggregation == Aggregation::Distinct {
                        &**text
                    } else {
                        ""
                    };
                    facts.push(opening(
                        time.map_or(Ok(start), str::parse)?,
                        &line,
                        value.clone(),
                        member,
                        *count,
                    ));
                }
            }
            (_, None) => facts.push(opening(start, &line, total.quantity.units.clone(), "", events)),
        }
        if let Some(FactKind::Opening { fees, offsets, .. }) = facts.first_mut().map(|fact| &mut fact.kind) {
            offsets.clone_from(&total.offsets);
            *fees = Some(total.quantity.event_fees.clone()).filter(|fees| !fees.is_zero());
        }
        Ok(facts)
    }

    fn migrate_period(&mut self, period: &Period, migrated_until: Time) -> Fallible {
        let Detail::Totals { peaks, billed, .. } = &period.detail else {
            return Err(format!("the period {} is newer than its account", period.id).into());
        };
        let is_final = period.state == PeriodState::Final;
        let grants = period
            .drawn
            .grants
            .iter()
            .map(|(id, amount)| (Some(id.clone()), amount.clone()));
        let opening = Opening {
            until: migrated_until.min(period.end),
            changed: None,
            total: period.total.clone(),
            payments: grants.chain([(None, period.drawn.overage.clone())]).collect(),
            // A period with a statement keeps the rule of the release that issued it.
            level_tiers: match period.state {
                PeriodState::Open => LevelTiers::Mean,
                _ => LevelTiers::ProratedMean,
            },
        };
        let row = PeriodRow {
            start: period.start,
            subscription: String::new(),
            end: period.end,
            currency: period.plan.currency.clone(),
            rounding: period.plan.rounding,
            state: period.state,
            corrections: period.corrections,
            peaks: peaks.clone(),
            drawn: if is_final {
                period.drawn.clone()
            } else {
                Default::default()
            },
            opening: (period.start < migrated_until).then_some(opening),
            published: is_final.then_some([0; 8]),
        };
        if is_final {
            self.head.final_until = self.head.final_until.max(period.end);
            self.put_issued(&row, &[], &billed.0)?;
        }
        self.put_period_row(&row)
    }
}
