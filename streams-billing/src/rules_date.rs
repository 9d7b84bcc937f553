//! Compares the code's `new_rules_from` with the service's past, so that every record keeps the rules under which it was billed.

use std::collections::BTreeSet;

use streams_app::{AppError, Exit};
use streams_core::kafka::inspect::Inspector;
use streams_core::kafka::upgrade::{Clients, UpgradeError};
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::Time;
use streams_metering::inspect::Pipeline;

use crate::committed::{Committed, Standing};
use crate::issued::{RawStatement, scan_records};
use crate::service::{Service, now};

const DAY_MS: i64 = 86_400_000;
/// How many of a partition's last processed offsets are read. Transaction markers take some of them.
const TAIL_OFFSETS: i64 = 1_000;

/// What a service's state and statements show about its rules.
#[derive(Default)]
pub(crate) struct Past {
    /// The dates with which this release has run. That of a service which began under the new rules is 0.
    dates: BTreeSet<Time>,
    /// Up to when the earlier rules have applied, if they have.
    earlier_until: Option<Time>,
}

impl Past {
    pub(crate) fn of_state(
        config: &StreamsConfig,
        pipeline: &Pipeline,
        committed: &Committed,
        inspector: &Inspector,
    ) -> Result<Self, BoxError> {
        let dates = committed.rules_dates();
        let Some(mut until) = committed.ledger_time().filter(|_| dates.is_empty()) else {
            return Ok(Past {
                dates,
                earlier_until: None,
            });
        };
        if pipeline.new_rules_from().is_some_and(|date| date <= now()) {
            until = until.max(processed_until(config, pipeline, committed, inspector)?);
        }
        Ok(Past {
            dates,
            earlier_until: Some(until),
        })
    }

    pub(crate) fn add(&mut self, statement: &RawStatement) {
        match statement.rules_from {
            Some(date) => drop(self.dates.insert(date)),
            None => self.earlier_until = self.earlier_until.max(Some(statement.time)),
        }
    }

    pub(crate) fn check(&self, pipeline: &Pipeline) -> Result<(), AppError> {
        let Some(mut problem) = self.problem(pipeline.new_rules_from(), now()) else {
            return Ok(());
        };
        // Nothing else would show this step of the upgrade before clients are refused.
        if self.dates.is_empty() && pipeline.limits().next().is_none() {
            problem.push_str(". If clients call `/allowance?limit=NAME`, also add `.limit(\"NAME\")`");
        }
        let message = format!("{problem} (docs/guide, \"Run a billing service\")");
        Err(AppError::new(Exit::Invalid, message))
    }

    fn problem(&self, given: Option<Time>, now: Time) -> Option<String> {
        let call = |date: Time| format!("`.new_rules_from(\"{date}\".parse()?)`");
        if self.dates.contains(&given.unwrap_or_default()) {
            return None;
        }
        // No record has had the new rules yet, so a mistyped date can be corrected.
        if given.is_some_and(|date| date > now) && self.dates.first().is_some_and(|date| *date > now) {
            return None;
        }
        match self.dates.last() {
            Some(Time(0)) => {
                return Some(
                    "this service began under the new billing rules, and a replay must apply them to all its records; remove \
                     `new_rules_from` from its code"
                        .to_owned(),
                );
            }
            Some(date) => {
                return Some(format!(
                    "this service has recorded that the new billing rules begin at {date}, and another time could change its \
                     statements; write {} after `Metering::new()`",
                    call(*date)
                ));
            }
            None => {}
        }
        let until = self.earlier_until?;
        let next_week = call(Time((until.max(now).0 / DAY_MS + 8) * DAY_MS));
        match given {
            Some(date) if date > until => None,
            Some(date) => Some(format!(
                "the new billing rules cannot begin at {date}, because an earlier release has billed records up to {until}, and a \
                 replay would change their statements; choose a time after the end of the rollout, such as {next_week}"
            )),
            None => Some(format!(
                "this service has state or statements from release 0.1.5 or earlier, so its code must say when the new billing \
                 rules begin; add {next_week} after `Metering::new()`, with a time after the end of the rollout, and keep that line"
            )),
        }
    }
}

/// Fails unless the service could start with this code. A replay with another date would give other bills.
pub(crate) fn check_replay(service: &Service<'_>) -> Result<(), BoxError> {
    let (committed, inspector) = (Committed::read(service.config)?, &service.inspector);
    let mut past = Past::of_state(service.config, service.pipeline, &committed, inspector)?;
    if committed.tasks(inspector)?.standing() != Standing::Current {
        scan_records(inspector, &service.statements, |record| {
            if let Ok(raw) = RawStatement::read(record.value, Time(record.timestamp_ms)) {
                past.add(&raw);
            }
            Ok(())
        })?;
    }
    Ok(past.check(service.pipeline)?)
}

/// Returns the timestamp of the last processed input, or the present if the previous release still runs. The timestamp decides a
/// record's rules, and in history it is far ahead of the ledger.
pub(crate) fn processed_until(
    config: &StreamsConfig,
    pipeline: &Pipeline,
    committed: &Committed,
    inspector: &Inspector,
) -> Result<Time, BoxError> {
    let mut last = Time(0);
    for topic in pipeline.topics() {
        let tail = |partition, _| {
            let end = committed.offset(topic, partition).unwrap_or(0);
            end - TAIL_OFFSETS..end
        };
        inspector.scan(topic, tail, |_, record| last = last.max(Time(record.timestamp_ms)))?;
    }
    // The instances of a restored service are this release's.
    if committed.tasks(inspector)?.standing() != Standing::Behind && is_running(config)? {
        last = last.max(now());
    }
    Ok(last)
}

fn is_running(config: &StreamsConfig) -> Result<bool, BoxError> {
    match Clients::new(config, "billing")?.group_now() {
        Err(UpgradeError::Live { .. }) => Ok(true),
        group => Ok(group.map(|_| false)?),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_future_date_can_be_corrected_to_a_future_date() {
        let now = Time(100);
        for (recorded, given, is_accepted) in [
            (&[200][..], Some(300), true),
            (&[200], Some(101), true),
            // Some tasks have committed an earlier correction.
            (&[200, 300], Some(400), true),
            (&[200], Some(100), false),
            (&[200], None, false),
            (&[100], Some(300), false),
            (&[50, 200], Some(300), false),
            (&[0], Some(300), false),
        ] {
            let past = Past {
                dates: recorded.iter().copied().map(Time).collect(),
                earlier_until: Some(Time(10)),
            };
            let problem = past.problem(given.map(Time), now);
            assert_eq!(problem.is_none(), is_accepted, "{recorded:?} to {given:?}: {problem:?}");
        }
    }
}
