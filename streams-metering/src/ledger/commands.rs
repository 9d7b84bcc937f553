//! Carries out commands, in order and in steps.

use streams_dsl::Direction;

use super::book::Book;
use super::command_ids::{CommandId, Use};
use super::decision::{Decision, Situation, decide};
use super::outcomes::{Outcome, Preview, Report};
use super::rows::{Table, time_key};
use super::settle::Emit;
use super::window::PeriodRow;
use super::{Fallible, STEP_INTERVAL_MS};
use crate::binary;
use crate::credits::drawn_credits;
use crate::rating::Contract;
use crate::rules::Rules;
use crate::{AccountAction, AccountCommand, Error, GrantTerms, Origin, RejectReason, StatementKind, Time, lines};

/// The JSON of a command that waits, with its record's position and timestamp.
pub(super) type Deferred = (Vec<u8>, Origin, Time);

/// Precedes a generation in the key of a deferred command, and so sorts it after those of generation 0.
const LATER_GENERATION: u8 = 0x80;

/// Returns the key of a deferred command, without its table.
fn deferred_key(written: Time, origin: &Origin, generation: i64) -> Vec<u8> {
    let mut key = [&time_key(written)[..], &origin.partition.to_be_bytes()].concat();
    if generation != 0 {
        key.push(LATER_GENERATION);
        key.extend(generation.to_be_bytes());
    }
    key.extend(origin.offset.to_be_bytes());
    key
}

fn generation_of(key: &[u8]) -> i64 {
    match key.get(size_of::<Time>() + size_of::<i32>()..) {
        Some([LATER_GENERATION, rest @ ..]) => rest.first_chunk().map_or(0, |bytes| i64::from_be_bytes(*bytes)),
        _ => 0,
    }
}

impl Book<'_> {
    /// Applies a command, or defers it. A customer's commands keep their order.
    pub(super) fn execute(&mut self, json: &[u8], origin: &Origin, written: Time, is_history: bool) -> Fallible {
        let (command, now) = (AccountCommand::parse(json)?, self.now());
        let id = command.id.clone();
        let arrived = if self.can_wait { now } else { written };
        let earliest = self.settings.earliest_change(arrived, self.settings.rules_at(written));
        let is_limited = !is_history && !matches!(command.action, AccountAction::Rerate { .. });
        if is_limited && earliest > Some(command.action.time().unwrap_or(written)) {
            // It is a retry, or will be refused.
            return self.apply(command, origin, written, earliest).map(drop);
        }
        let is_behind = self.progress()?.deferred_at.is_some()
            && (written > now || self.first_deferred()?.is_some_and(|(_, (.., first))| first <= written));
        // A replay loads the commands first, when the period to re-rate does not exist yet.
        let due = if is_behind || (written > now && matches!(command.action, AccountAction::Rerate { .. })) {
            written.max(now)
        } else if self.apply(command, origin, written, None)? {
            return Ok(());
        } else {
            now.plus(STEP_INTERVAL_MS)
        };
        self.keep_outcome(id.as_deref(), origin, written, Report::new(Outcome::Pending, ""))?;
        let key = self
            .tables
            .key(Table::Deferred, &[&deferred_key(written, origin, self.generation)]);
        self.tables.put(&key, &(json, origin, written))?;
        let deferred_at = &mut self.progress()?.deferred_at;
        *deferred_at = Some(deferred_at.map_or(due, |known| known.min(due)));
        Ok(())
    }

    /// Returns `false` if the command needs another step before it can take effect.
    fn apply(
        &mut self,
        command: AccountCommand,
        origin: &Origin,
        written: Time,
        earliest: Option<Time>,
    ) -> Fallible<bool> {
        let id = command.id.clone();
        self.start_command(&command, origin);
        let report = self.attempt(command, origin, written, earliest)?;
        if report.outcome == Outcome::Pending {
            return Ok(false);
        }
        self.keep_outcome(id.as_deref(), origin, written, report)?;
        Ok(true)
    }

    /// Returns the outcome of a command.
    fn attempt(
        &mut self,
        command: AccountCommand,
        origin: &Origin,
        written: Time,
        earliest: Option<Time>,
    ) -> Fallible<Report> {
        let cancellation = self.plain_cancellation(&command, written)?;
        let id = CommandId::of(&command)?;
        let content = id.as_ref().map(|id| id.content).unwrap_or_default();
        let decision = match id.as_ref().map_or(Ok(Use::First), |id| id.look_up(&mut self.tables))? {
            Use::First => self.decide(command, written, earliest)?,
            Use::Retry if command.id.is_none() => self.decide_repetition(command, written)?,
            Use::Retry => return self.report_retry(&command.id.unwrap_or_default(), content),
            Use::Conflict => Err(Error(format!(
                "another command has the id {:?}; send this one with a new id",
                command.id.unwrap_or_default()
            ))),
        };
        let report = match decision {
            Err(error) => {
                self.reject(RejectReason::Refused, &error, origin);
                return Ok(Report::new(Outcome::Rejected, &error.0));
            }
            Ok(Decision::NoEffect { notice }) => {
                if let Some(text) = &notice {
                    self.reject(RejectReason::Adjusted, text, origin);
                }
                Report::new(Outcome::Repeated, &notice.unwrap_or_default())
            }
            Ok(Decision::Preview {
                contract,
                start,
                subscription,
            }) => {
                if !self.prepare(&contract, start)? {
                    return Ok(Report::new(Outcome::Pending, ""));
                }
                let preview = self.preview(&contract, (start, &subscription), origin)?;
                let message = format!(
                    "nothing has changed; the preview takes the total from {} to {} {}",
                    preview.total_before, preview.total_after, preview.currency
                );
                let mut report = Report::new(Outcome::Applied, &message);
                report.preview = Some((content, preview));
                report
            }
            Ok(Decision::Change {
                contract,
                from,
                notices,
            }) => {
                if !self.prepare(&contract, from)? {
                    return Ok(Report::new(Outcome::Pending, ""));
                }
                notices
                    .iter()
                    .for_each(|text| self.reject(RejectReason::Adjusted, text, origin));
                self.change_contract(contract, from)?;
                Report::new(Outcome::Applied, &notices.join("; "))
            }
        };
        id.or(cancellation).map_or(Ok(()), |id| id.store(&mut self.tables))?;
        Ok(report)
    }

    /// Returns what a cancellation without an id is remembered by. The earlier rules did not remember it.
    fn plain_cancellation(&self, command: &AccountCommand, written: Time) -> Fallible<Option<CommandId>> {
        match self.settings.rules_at(written) {
            Rules::Earlier => Ok(None),
            Rules::Current => CommandId::of_plain_cancellation(command),
        }
    }

    fn decide(
        &mut self,
        command: AccountCommand,
        written: Time,
        earliest: Option<Time>,
    ) -> Fallible<Result<Decision, Error>> {
        let is_repetition = match self.plain_cancellation(&command, written)? {
            Some(id) => matches!(id.look_up(&mut self.tables)?, Use::Retry),
            None => false,
        };
        let situation = Situation {
            contract: &*self.contract()?,
            past_grant: self.past_grant(&command)?,
            kept_from: self.progress()?.kept_from,
            now: self.now(),
            written,
            earliest,
            rules: self.settings.rules_at(written),
            is_repetition,
        };
        Ok(decide(command, situation))
    }

    /// Without an id, a retry cannot be told from a new wish. It never takes effect, and is reported if it would.
    fn decide_repetition(&mut self, command: AccountCommand, written: Time) -> Fallible<Result<Decision, Error>> {
        let stored = self.contract()?;
        Ok(match self.decide(command, written, None)? {
            Ok(Decision::Change { contract, .. }) if contract != *stored => Err(Error(
                "the command repeats an earlier one, and would undo those sent since; if it is not a retry, send it with an `id`".to_owned(),
            )),
            Ok(_) => Ok(Decision::NoEffect { notice: None }),
            Err(error) => Err(error),
        })
    }

    /// Returns the terms of the grant that a command names, if that is spent or has expired.
    fn past_grant(&mut self, command: &AccountCommand) -> Fallible<Option<GrantTerms>> {
        let Some(id) = command.id.as_ref().filter(|_| command.action.is_of_grant()) else {
            return Ok(None);
        };
        let json = self
            .tables
            .get_bytes(&self.tables.key(Table::PastGrants, &[id.as_bytes()]))?;
        Ok(json.map(|json| serde_json::from_slice(&json)).transpose()?)
    }

    /// Replaces the contract by one that differs from `from` on, and for which the slices are prepared.
    fn change_contract(&mut self, contract: Contract, from: Time) -> Fallible {
        let (now, horizon_ms) = (self.now(), self.settings.horizon_ms);
        if from.plus(horizon_ms) < now {
            // More of an imported history is likely to follow.
            let progress = self.progress()?;
            progress.expires_at = progress.expires_at.max(Some(now.plus(horizon_ms)));
        }
        // The period that ends there can grow, and periods of the old contract may be gone.
        let affected_from = self.contract()?.uncut_before(from.just_before(), Time(0));
        self.set_contract(contract)?;
        self.align(from)?;
        self.note_change(affected_from);
        self.settle(Emit::Everything)
    }

    fn first_deferred(&mut self) -> Fallible<Option<(Vec<u8>, Deferred)>> {
        let mut first = None;
        self.tables
            .scan(Table::Deferred, (&[], &[]), Direction::Forward, |key, row| {
                first = Some((key.to_vec(), binary::decode(row)?));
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
            self.generation = generation_of(&key);
            if !self.apply(AccountCommand::parse(&json)?, &origin, written, None)? {
                break Some(self.now().plus(STEP_INTERVAL_MS));
            }
            self.tables
                .put_bytes(&self.tables.key(Table::Deferred, &[&key]), None)?;
        };
        self.progress()?.deferred_at = next;
        Ok(())
    }

    /// Emits the difference that a contract would make in one period.
    fn preview(
        &mut self,
        contract: &Contract,
        (start, subscription): (Time, &str),
        origin: &Origin,
    ) -> Fallible<Preview> {
        // The draws of all earlier periods that are not final count too.
        let from = start.min(self.progress()?.open_from);
        let [old, new] = [&*self.contract()?, contract].map(|contract| -> Fallible<_> {
            let window = self.window(contract, from)?;
            let mut periods = self.rate(contract, &window, true)?.0.into_iter();
            let period = periods.find(|period| (period.range.start, &*period.subscription) == (start, subscription));
            Ok(period.ok_or("the period to preview is not rated")?)
        });
        let (old, new) = (old?, new?);
        let name = match self.generation {
            0 => format!("preview-{}-{}", origin.partition, origin.offset),
            generation => format!("preview-{}-{}-{generation}", origin.partition, origin.offset),
        };
        let (lines, credits) = (
            lines::difference(&old.lines, &new.lines),
            &drawn_credits(&new.drawn) - &drawn_credits(&old.drawn),
        );
        let (row, kind) = (PeriodRow::new(&old), (StatementKind::Preview, &*name));
        self.emit(&row, kind, &lines, &credits)?;
        let change = self.statement_of(&row, kind, &lines, &credits);
        let total_before = self
            .statement_of(&row, kind, &old.lines, &drawn_credits(&old.drawn))
            .total;
        Ok(Preview {
            statement: change.id,
            currency: change.currency,
            total_after: &total_before + &change.total,
            total_before,
            total: change.total,
            credits: change.credits,
            due: change.due,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn deferred_commands_sort_by_generation_first() {
        let key = |generation, offset| {
            deferred_key(
                Time(1),
                &Origin {
                    offset,
                    ..Origin::default()
                },
                generation,
            )
        };
        let keys = [key(0, 9), key(7, 2), key(7, 9), key(8, 0)];
        assert!(keys.is_sorted_by(|a, b| a < b));
        assert_eq!(keys.each_ref().map(|key| generation_of(key)), [0, 7, 7, 8]);
        assert_eq!(keys[1][12..], *b"\x80\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\x02");
    }
}
