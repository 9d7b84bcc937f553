//! Decides what a command does to a contract. This is a pure function.

use super::notices;
use crate::error::ensure;
use crate::rating::{Contract, Credit, Cycle, Terms, Timeline};
use crate::rules::Rules;
use crate::{AccountAction, AccountCommand, Error, GrantTerms, PricePlan, Time};

/// Each past period gets its statements in the command's transaction. In history, the past ends at the history's own time.
const MAX_PAST_PERIODS: i64 = 10_000;

/// What a decision depends on, besides the command.
pub(super) struct Situation<'a> {
    pub(super) contract: &'a Contract,
    /// The terms of the grant with the command's id, if that is no longer in the contract.
    pub(super) past_grant: Option<GrantTerms>,
    /// What happened earlier can no longer be changed.
    pub(super) kept_from: Time,
    pub(super) now: Time,
    /// The timestamp of the command's record.
    pub(super) written: Time,
    /// A command for an earlier time is backdated too far.
    pub(super) earliest: Option<Time>,
    pub(super) rules: Rules,
    /// Whether it is a cancellation without an id that was accepted before.
    pub(super) is_repetition: bool,
}

pub(super) enum Decision {
    /// It has a notice if the sender may have expected an effect.
    NoEffect { notice: Option<String> },
    /// Show what `contract` would change in one period.
    Preview {
        contract: Contract,
        start: Time,
        subscription: String,
    },
    Change {
        contract: Contract,
        /// The first time at which the contract differs.
        from: Time,
        /// What the sender may not expect.
        notices: Vec<String>,
    },
}

/// A command that is being applied to a contract.
struct Change<'a> {
    contract: &'a mut Contract,
    subscription: String,
    id: String,
    /// The time that the command asks for.
    asked: Time,
    /// That time, or the earliest one at which the account can still change.
    at: Time,
    /// The timestamp of the command's record.
    written: Time,
    replaces_scheduled: bool,
    rules: Rules,
    notices: Vec<String>,
}

/// The time from which a command has changed the contract, if it has.
type Changed = Result<Option<Time>, Error>;

/// Returns the effect of a command, or why it is refused.
pub(super) fn decide(command: AccountCommand, situation: Situation<'_>) -> Result<Decision, Error> {
    let Situation {
        contract: old,
        past_grant,
        kept_from,
        now,
        written,
        earliest,
        rules,
        is_repetition,
    } = situation;
    let (mut contract, asked) = (old.clone(), command.action.time().unwrap_or(written));
    // A period that straddles the start of what is kept must still end after it.
    let is_straddled = old.first_start(kept_from) < kept_from;
    let first_change = kept_from.plus(is_straddled.into()).max(old.legacy.first_cut());
    let at = asked.max(first_change);
    let mut notice = (at > asked).then(|| {
        format!("the account cannot change before {at}, so the command takes effect then instead of at {asked}")
    });
    let mut change = Change {
        contract: &mut contract,
        subscription: command.subscription.unwrap_or_default(),
        id: command.id.unwrap_or_default(),
        asked,
        at,
        written,
        replaces_scheduled: command.action.replaces_scheduled(),
        rules,
        notices: Vec::new(),
    };
    let is_too_late = change.differs_before_at(&command.action, past_grant.as_ref());
    let mut is_preview = false;
    let from = match command.action {
        AccountAction::Subscribe {
            schedule,
            plan,
            keep_period,
            ..
        } => {
            ensure!(
                (now.0 - at.0) / schedule.typical_ms() <= MAX_PAST_PERIODS,
                "{at} is more than {MAX_PAST_PERIODS} periods ago; start the subscription later"
            );
            change.subscribe(Terms {
                cycle: Cycle::Schedule(schedule),
                plan,
                keeps_period: keep_period,
            })?
        }
        AccountAction::Cancel { .. } => {
            change.check_repetition(is_repetition)?;
            change.cancel(now, first_change)?
        }
        AccountAction::Withdraw { at: stated } => {
            notice = None;
            change.withdraw(stated.unwrap_or(written.just_after()))?
        }
        AccountAction::Grant(terms) => change.grant(terms, past_grant)?,
        AccountAction::Revoke { .. } if past_grant.is_some() => None,
        AccountAction::Revoke { .. } => change.revoke()?,
        AccountAction::Rerate { plan, apply, .. } => {
            (is_preview, notice) = (!apply, None);
            change.rerate(plan, kept_from, now)?
        }
    };
    if let Some(earliest) = earliest.filter(|earliest| from.is_some() && asked < *earliest) {
        return Err(Error(format!(
            "the command is backdated to {asked}, and the limit is {earliest}; correct its time, or raise the limit with `Metering::max_backdating`"
        )));
    }
    let Change {
        subscription,
        mut notices,
        ..
    } = change;
    Ok(match from {
        None if is_too_late => Decision::NoEffect {
            notice: Some(format!(
                "the account cannot change before {at}, and the command changes nothing after that; settle the time \
                 from {asked} in your invoicing system if it was billed wrongly"
            )),
        },
        None => Decision::NoEffect { notice: notices.pop() },
        Some(start) if is_preview => Decision::Preview {
            contract,
            start,
            subscription,
        },
        Some(from) => Decision::Change {
            notices: notice
                .into_iter()
                .chain(notices)
                .chain(notices::idle_grants(old, &contract))
                .chain(notices::cut_grants(old, &contract))
                .collect(),
            contract,
            from,
        },
    })
}

impl Change<'_> {
    /// Returns whether the command was moved past a change of its target, which then may not have been as asked until `at`.
    fn differs_before_at(&self, action: &AccountAction, past_grant: Option<&GrantTerms>) -> bool {
        let changed = match action {
            AccountAction::Subscribe { .. } | AccountAction::Cancel { .. } => {
                let timeline = self.contract.subscriptions.get(&self.subscription);
                timeline.and_then(|timeline| timeline.last_change(self.at))
            }
            AccountAction::Revoke { .. } => match past_grant {
                // The time at which it was spent or revoked is no longer known.
                Some(terms) => Some(terms.expires.unwrap_or(Time::MAX)),
                None => self.contract.grants.get(&self.id).map(|credit| credit.valid().end),
            },
            _ => None,
        };
        changed.is_some_and(|time| self.asked < time.min(self.at))
    }

    /// Returns the start of the first terms that a cancellation withdraws, unless it only takes back a subscription at its start.
    fn first_withdrawn(&self) -> Option<Time> {
        let timeline = self.contract.subscriptions.get(&self.subscription)?;
        let starts_here = timeline.at(self.at.just_before()).is_none();
        let from = if starts_here { self.at.just_after() } else { self.at };
        timeline
            .terms
            .range(from..)
            .find(|(_, terms)| terms.is_some())
            .map(|(start, _)| *start)
    }

    /// Returns the subscription's timeline, which the command needs for `purpose`.
    fn timeline(&mut self, purpose: &str) -> Result<&mut Timeline, Error> {
        let timeline = self.contract.subscriptions.get_mut(&self.subscription);
        timeline
            .filter(|timeline| !timeline.terms.is_empty())
            .ok_or_else(|| match &*self.subscription {
                "" => Error(format!("the customer has no subscription {purpose}")),
                name => Error(format!("the customer has no subscription {name:?} {purpose}")),
            })
    }

    /// Adds a notice, unless the command may be a retry. One with an id gets here only once.
    fn report(&mut self, changed: Option<Time>, notice: Option<String>) {
        if changed.is_some() || !self.id.is_empty() {
            self.notices.extend(notice);
        }
    }

    fn subscribe(&mut self, terms: Terms) -> Changed {
        let obsolete = self.obsolete_cancellation(&terms);
        let (at, mut changed) = (self.at, self.set_terms(Some(terms))?);
        let may_be_retry = changed.is_none() && self.id.is_empty();
        let (written, replaces) = (self.written, self.replaces_scheduled);
        let timeline = self.timeline("to change")?;
        let notice = if let Some(end) = obsolete.filter(|_| !may_be_retry) {
            timeline.withdraw(end);
            changed.get_or_insert(end);
            Some(format!(
                "the command has withdrawn the cancellation at {end}; cancel again if the subscription should still end"
            ))
        } else if replaces {
            notices::earlier_entry(timeline, at, written)
        } else {
            notices::ending_entry(timeline, at)
        };
        self.report(changed, notice);
        Ok(changed)
    }

    /// Returns the scheduled end that a `subscribe` withdraws. One for the running plan can only mean that the customer stays.
    /// A change of plan keeps the end, as for a fixed term or a new price list.
    fn obsolete_cancellation(&self, terms: &Terms) -> Option<Time> {
        let timeline = self.contract.subscriptions.get(&self.subscription)?;
        let is_running = Terms::is_same(timeline.at(self.at), Some(terms));
        let mut later = timeline.terms.range(self.at.just_after()..);
        let (end, _) = later.clone().next()?;
        let is_scheduled_end = *end > self.written && later.all(|(_, terms)| terms.is_none());
        (self.rules == Rules::Current && !self.replaces_scheduled && is_running && is_scheduled_end).then_some(*end)
    }

    /// Refuses a cancellation without an id that may be a retry, and would end a subscription that was sent since.
    fn check_repetition(&self, is_remembered: bool) -> Result<(), Error> {
        let is_plain = self.rules == Rules::Current && self.id.is_empty() && !self.replaces_scheduled;
        let Some(timeline) = self.contract.subscriptions.get(&self.subscription).filter(|_| is_plain) else {
            return Ok(());
        };
        // Of a cancellation under the earlier rules, only its entry remains.
        let has_entry = timeline.at(self.at).is_none() && timeline.last_change(self.at) == Some(self.asked);
        let later = timeline.terms.range(self.at..).find(|(_, terms)| terms.is_some());
        match later.filter(|_| is_remembered || has_entry) {
            Some((start, _)) => Err(Error(format!(
                "the cancellation repeats an earlier one, and would withdraw the subscription from {start}; if it is not a \
                 retry, send it with an `id`"
            ))),
            None => Ok(()),
        }
    }

    fn cancel(&mut self, now: Time, first_change: Time) -> Changed {
        let (at, written, replaces) = (self.at, self.written, self.replaces_scheduled);
        let started = self
            .first_withdrawn()
            .filter(|start| !replaces && *start < now.max(written));
        let timeline = self.timeline("to cancel")?;
        if replaces
            && let Some(earlier) = timeline.cancelled_before(at)
            && earlier >= written.max(first_change)
            && timeline.can_withdraw(earlier)
        {
            timeline.withdraw(earlier);
            timeline.change(at, None);
            return Ok(Some(earlier));
        }
        let notice = match started {
            Some(start) => Some(format!(
                "the cancellation has also withdrawn the subscription that started at {start}; subscribe again if that was not meant"
            )),
            // During a pause, it ends the subscription that would follow.
            None if timeline.plans_during(at..Time::MAX).next().is_some() => None,
            None => notices::earlier_cancellation(timeline, at, written),
        };
        let changed = self.set_terms(None)?;
        self.report(changed, notice);
        Ok(changed)
    }

    fn withdraw(&mut self, from: Time) -> Changed {
        let (at, timeline) = (self.at, self.timeline("whose changes could be withdrawn")?);
        let mut times = timeline.terms.keys().copied();
        let Some(first) = times.find(|time| timeline.last_change(*time) >= Some(from)) else {
            let notice =
                format!("nothing is scheduled from {from} on; to withdraw an earlier change, give its time as `at`");
            self.notices.push(notice);
            return Ok(None);
        };
        ensure!(
            first >= at && timeline.can_withdraw(first),
            "the change at {} is too old to be withdrawn; send a `subscribe` with \"replace_scheduled\": true instead",
            timeline.last_change(first).unwrap_or(first)
        );
        timeline.withdraw(first);
        Ok(Some(first))
    }

    fn set_terms(&mut self, terms: Option<Terms>) -> Changed {
        let at = self.at;
        let timeline = self
            .contract
            .subscriptions
            .entry(self.subscription.clone())
            .or_default();
        let is_shifted = self.asked < at;
        let is_retry = match is_shifted {
            true => Terms::is_same(timeline.at(at), terms.as_ref()),
            false => timeline.terms.get(&at) == Some(&terms),
        };
        let withdraws =
            (terms.is_none() || self.replaces_scheduled) && timeline.terms.range(at.just_after()..).next().is_some();
        if is_retry && !withdraws {
            return Ok(None);
        }
        ensure!(
            !is_shifted || timeline.last_change(at) <= Some(self.asked),
            "the subscription has changed again since {}, and cannot change before {at}; use that time or a later one",
            self.asked
        );
        timeline.change(at, terms);
        if withdraws {
            timeline.withdraw(at.just_after());
        }
        Ok(Some(at))
    }

    fn grant(&mut self, terms: GrantTerms, past: Option<GrantTerms>) -> Changed {
        let (id, at) = (&self.id, self.at);
        if let Some(known) = past
            .as_ref()
            .or(self.contract.grants.get(id).map(|credit| &credit.terms))
        {
            ensure!(*known == terms, "another grant has the id {id:?}; use a new id");
            return Ok(None);
        }
        let expires = terms.expires.unwrap_or(Time::MAX);
        ensure!(
            self.asked < expires,
            "the grant {id:?} expires before it starts; correct its times"
        );
        ensure!(
            at < expires,
            "the account cannot change before {at}, when the grant {id:?} has expired; let it expire later"
        );
        let mut credit = Credit::new(terms, self.subscription.clone(), at);
        credit.pays_whole_units = self.rules == Rules::Current;
        if let Some(payable) = credit.cut_amount(self.contract) {
            return Err(Error(format!(
                "the grant {id:?} is for {}, of which its currency can pay only {payable}; round the amount",
                credit.terms.amount
            )));
        }
        self.contract.grants.insert(id.clone(), credit);
        Ok(Some(at))
    }

    fn revoke(&mut self) -> Changed {
        let credit = self.contract.grants.get_mut(&self.id);
        let credit = credit.ok_or_else(|| Error(format!("the customer has no grant {:?} to revoke", self.id)))?;
        let at = self.at.max(credit.starts);
        Ok((at < credit.valid().end).then(|| *credit.revoked.insert(at)))
    }

    /// Returns the start of the period.
    fn rerate(&mut self, plan: PricePlan, kept_from: Time, now: Time) -> Changed {
        let spans = self.contract.spans(self.asked.max(kept_from), self.asked.min(now));
        let span = spans.iter().find(|span| span.subscription == self.subscription);
        let span = span.ok_or_else(|| Error("no period that is still kept contains this time".to_owned()))?;
        let (old, range) = (&span.plan_at(span.range.start).plan, span.range.clone());
        ensure!(
            plan.plan.currency == old.currency,
            "the period is billed in {:?}; re-rate it in the same currency",
            old.currency
        );
        self.contract.legacy.check_rerating(&range, old, &plan.plan)?;
        let timeline = self
            .contract
            .subscriptions
            .entry(self.subscription.clone())
            .or_default();
        timeline.rerate(&range, plan);
        Ok(Some(range.start))
    }
}
