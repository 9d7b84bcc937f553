//! Decides what a command does to a contract. This is a pure function.

use crate::error::ensure;
use crate::rating::{Contract, Credit, Cycle, Terms};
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
}

pub(super) enum Decision {
    /// It has a notice if the command concerns only time that can no longer change.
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
    } = situation;
    let (mut contract, asked) = (old.clone(), command.action.time().unwrap_or(written));
    // A period that straddles the start of what is kept must still end after it.
    let is_straddled = old.first_start(kept_from) < kept_from;
    let at = asked
        .max(kept_from.plus(is_straddled.into()))
        .max(old.legacy.first_cut());
    let mut notice = (at > asked).then(|| {
        format!("the account cannot change before {at}, so the command takes effect then instead of at {asked}")
    });
    let mut change = Change {
        contract: &mut contract,
        subscription: command.subscription.unwrap_or_default(),
        id: command.id.unwrap_or_default(),
        asked,
        at,
    };
    let is_too_late = change.differs_before_at(&command.action, past_grant.as_ref());
    let (mut is_preview, mut withdrawn) = (false, None);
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
            change.set_terms(Some(Terms {
                cycle: Cycle::Schedule(schedule),
                plan,
                keeps_period: keep_period,
            }))?
        }
        AccountAction::Cancel { .. } => {
            withdrawn = change.first_withdrawn().filter(|start| *start < now.max(written));
            change.set_terms(None)?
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
            "the command is backdated to {asked}, and the limit is {earliest}; correct its time, or raise `max_backdating`"
        )));
    }
    let withdrawn = withdrawn.map(|start| {
        format!("the cancellation has also withdrawn the subscription that started at {start}; subscribe again if that was not meant")
    });
    let (subscription, notices) = (change.subscription, notice.into_iter().chain(withdrawn).collect());
    Ok(match from {
        None => Decision::NoEffect {
            notice: is_too_late.then(|| {
                format!(
                    "the account cannot change before {at}, and the command changes nothing after that; settle the time \
                     from {asked} in your invoicing system if it was billed wrongly"
                )
            }),
        },
        Some(start) if is_preview => Decision::Preview {
            contract,
            start,
            subscription,
        },
        Some(from) => Decision::Change {
            contract,
            from,
            notices,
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
        let from = self.at.plus(timeline.at(self.at.plus(-1)).is_none().into());
        timeline
            .terms
            .range(from..)
            .find(|(_, terms)| terms.is_some())
            .map(|(start, _)| *start)
    }

    fn set_terms(&mut self, terms: Option<Terms>) -> Changed {
        let (name, at) = (&self.subscription, self.at);
        let timeline = self.contract.subscriptions.entry(name.clone()).or_default();
        ensure!(
            terms.is_some() || !timeline.terms.is_empty(),
            "the customer has no subscription{} to cancel",
            if name.is_empty() {
                String::new()
            } else {
                format!(" {name:?}")
            }
        );
        let is_shifted = self.asked < at;
        let is_retry = match is_shifted {
            true => Terms::is_same(timeline.at(at), terms.as_ref()),
            false => timeline.terms.get(&at) == Some(&terms),
        };
        let withdraws = terms.is_none() && timeline.terms.range(at.plus(1)..).next().is_some();
        if is_retry && !withdraws {
            return Ok(None);
        }
        ensure!(
            !is_shifted || timeline.last_change(at) <= Some(self.asked),
            "the subscription has changed again since {}, and cannot change before {at}; use that time or a later one",
            self.asked
        );
        timeline.change(at, terms);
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
        let credit = Credit::new(terms, self.subscription.clone(), at);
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
