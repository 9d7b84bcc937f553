//! Applies commands to a contract.

use streams_dsl::Direction;

use super::book::Book;
use super::rows::{Table, time_key};
use super::settle::Emit;
use super::window::PeriodRow;
use super::{Fallible, STEP_INTERVAL_MS};
use crate::error::ensure;
use crate::pipeline::wire::digest;
use crate::rating::{Contract, Credit, Cycle, Terms};
use crate::{
    AccountAction, AccountCommand, Error, GrantTerms, Origin, PricePlan, RejectReason, StatementKind, Time, lines,
};

/// Each past period gets its statements in the command's transaction.
const MAX_PAST_PERIODS: i64 = 10_000;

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

/// The JSON of a command that waits, with its record's position and timestamp.
pub(super) type Deferred = (Vec<u8>, Origin, Time);

impl Book<'_> {
    /// Applies a command, or defers it. A customer's commands keep their order.
    pub(super) fn execute(&mut self, json: &[u8], origin: &Origin, written: Time) -> Fallible {
        let (command, now) = (AccountCommand::parse(json)?, self.now());
        let is_behind = self.progress()?.deferred_at.is_some()
            && (written > now || self.first_deferred()?.is_some_and(|(_, (.., first))| first <= written));
        // A replay loads the commands first, when the period to re-rate does not exist yet.
        let due = if is_behind || (written > now && matches!(command.action, AccountAction::Rerate { .. })) {
            written.max(now)
        } else if self.apply(command, origin, written)? {
            return Ok(());
        } else {
            now.plus(STEP_INTERVAL_MS)
        };
        let position = [&origin.partition.to_be_bytes()[..], &origin.offset.to_be_bytes()].concat();
        let key = self.tables.key(Table::Deferred, &[&time_key(written), &position]);
        self.tables.put(&key, &(json, origin, written))?;
        let deferred_at = &mut self.progress()?.deferred_at;
        *deferred_at = Some(deferred_at.map_or(due, |known| known.min(due)));
        Ok(())
    }

    /// Returns `false` if the command needs another step before it can take effect.
    fn apply(&mut self, command: AccountCommand, origin: &Origin, written: Time) -> Fallible<bool> {
        let (progress, now) = (self.progress()?.clone(), self.now());
        let is_rerate = matches!(command.action, AccountAction::Rerate { .. });
        let id = command.id.unwrap_or_default();
        let is_of_grant = matches!(command.action, AccountAction::Grant(_) | AccountAction::Revoke { .. });
        let id_key =
            (!is_of_grant && !id.is_empty()).then(|| self.tables.key(Table::CommandIds, &[&digest::<12>([&*id])]));
        if id_key
            .as_ref()
            .map_or(Ok(None), |key| self.tables.get_bytes(key))?
            .is_some()
        {
            return Ok(true);
        }
        let past_grant = if is_of_grant {
            self.tables
                .get_bytes(&self.tables.key(Table::PastGrants, &[id.as_bytes()]))?
        } else {
            None
        };
        let past_grant: Option<GrantTerms> = past_grant.map(|json| serde_json::from_slice(&json)).transpose()?;

        let stored = self.contract()?;
        let (mut contract, asked) = (Contract::clone(&stored), command.action.time().unwrap_or(written));
        // A period that straddles the start of what is kept must still end after it.
        let is_straddled = stored.first_start(progress.kept_from) < progress.kept_from;
        let at = asked
            .max(progress.kept_from.plus(is_straddled.into()))
            .max(stored.migrated_until);
        let mut change = Change {
            contract: &mut contract,
            subscription: command.subscription.unwrap_or_default(),
            id,
            asked,
            at,
        };
        let mut is_preview = false;
        let changed = match command.action {
            AccountAction::Subscribe {
                schedule,
                plan,
                keep_period,
                ..
            } => {
                let is_recent = (now.max(written).0 - at.0) / schedule.typical_ms() <= MAX_PAST_PERIODS;
                let terms = Terms {
                    cycle: Cycle::Schedule(schedule),
                    plan,
                    keeps_period: keep_period,
                };
                match is_recent {
                    true => change.set_terms(Some(terms)),
                    false => Err(Error(format!(
                        "{at} is more than {MAX_PAST_PERIODS} periods ago; start the subscription later"
                    ))),
                }
            }
            AccountAction::Cancel { .. } => change.set_terms(None),
            AccountAction::Grant(terms) => change.grant(terms, past_grant),
            AccountAction::Revoke { .. } if past_grant.is_some() => Ok(None),
            AccountAction::Revoke { .. } => change.revoke(),
            AccountAction::Rerate { plan, apply, .. } => {
                is_preview = !apply;
                change.rerate(plan, progress.kept_from, now)
            }
        };
        let subscription = change.subscription;
        let from = match changed {
            Ok(from) => from,
            Err(error) => {
                self.reject(RejectReason::Refused, error, origin);
                return Ok(true);
            }
        };
        if !from.map_or(Ok(true), |from| self.prepare(&contract, from))? {
            return Ok(false);
        }
        id_key.map_or(Ok(()), |key| self.tables.put(&key, &true))?;
        let Some(from) = from else { return Ok(true) };
        if is_preview {
            self.preview([&stored, &contract], (from, &subscription), origin)?;
            return Ok(true);
        }
        if at > asked && !is_rerate {
            let message = format!(
                "the account cannot change before {at}, so the command takes effect then instead of at {asked}"
            );
            self.reject(RejectReason::Adjusted, message, origin);
        }
        if from.plus(self.settings.horizon_ms) < now {
            // More of an imported history is likely to follow.
            self.progress()?.expires_at = progress.expires_at.max(Some(now.plus(self.settings.horizon_ms)));
        }
        self.set_contract(contract)?;
        self.align(from)?;
        // The period that ends there can grow, and periods of the old contract may be gone.
        self.note_change(stored.uncut_before(from.plus(-1), Time(0)));
        self.settle(Emit::Everything)?;
        Ok(true)
    }

    fn first_deferred(&mut self) -> Fallible<Option<(Vec<u8>, Deferred)>> {
        let mut first = None;
        self.tables
            .scan(Table::Deferred, (&[], &[]), Direction::Forward, |key, row| {
                first = Some((key.to_vec(), postcard::from_bytes(row)?));
                Ok(false)
            })?;
        Ok(first)
    }

    /// Executes the deferred commands that are due.
    pub(super) fn execute_deferred(&mut self) -> Fallible {
        let next = loop {
            let Some((key, (json, origin, written))) = self.first_deferred()? else {
                break None;
            };
            if written > self.now() {
                break Some(written);
            }
            if !self.apply(AccountCommand::parse(&json)?, &origin, written)? {
                break Some(self.now().plus(STEP_INTERVAL_MS));
            }
            self.tables
                .put_bytes(&self.tables.key(Table::Deferred, &[&key]), None)?;
        };
        self.progress()?.deferred_at = next;
        Ok(())
    }

    /// Emits the difference between two contracts in one period.
    fn preview(&mut self, contracts: [&Contract; 2], (start, subscription): (Time, &str), origin: &Origin) -> Fallible {
        // The draws of all earlier periods that are not final count too.
        let from = start.min(self.progress()?.open_from);
        let [old, new] = contracts.map(|contract| -> Fallible<_> {
            let window = self.window(contract, from)?;
            let mut periods = self.rate(contract, &window, true)?.0.into_iter();
            let period = periods.find(|period| (period.range.start, &*period.subscription) == (start, subscription));
            Ok(period.ok_or("the period to preview is not rated")?)
        });
        let (old, new) = (old?, new?);
        let name = format!("preview-{}-{}", origin.partition, origin.offset);
        let (lines, credits) = (
            lines::difference(&old.lines, &new.lines),
            &new.drawn.credits() - &old.drawn.credits(),
        );
        self.emit(&PeriodRow::new(&old), (StatementKind::Preview, &name), &lines, &credits)
    }
}

impl Change<'_> {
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
        let with_bounds = |plan: &crate::Plan, meter: &str| {
            let charges = plan.charges.iter().filter(|charge| charge.meter == meter);
            Vec::from_iter(charges.map(|charge| (charge.when.clone(), charge.price.per_event().cloned())))
        };
        for charge in plan
            .plan
            .charges
            .iter()
            .filter(|charge| charge.price.per_event().is_some())
        {
            ensure!(
                range.start >= self.contract.migrated_until
                    || with_bounds(old, &charge.meter) == with_bounds(&plan.plan, &charge.meter),
                "the price of {:?} has new bounds per event, and this period has totals of an earlier release; reprocess the input",
                charge.meter
            );
        }
        let timeline = self
            .contract
            .subscriptions
            .entry(self.subscription.clone())
            .or_default();
        timeline.rerated.retain(|start, _| !range.contains(start));
        timeline.rerated.insert(range.start, (range.end, plan));
        Ok(Some(range.start))
    }
}
