//! Checks and sorts the records of an import, and gives them their keys and headers. Nothing is written before that is done.

use sha2::{Digest as _, Sha256};
use streams_app::Event;
use streams_app::internal::Files;
use streams_core::config;
use streams_core::progress_bar::ProgressBar;
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::Time;
use streams_metering::inspect::{CommandOrder, Coverage, NewEvent, Pipeline, UsageOrder, UsagePlace, WRITTEN_HEADER};

use super::invalid::InvalidLines;
use crate::order::{Warnings, record, usage_key, warnings};

/// The sorted records of one topic.
pub(super) struct Prepared<'a> {
    pub(super) name: &'a str,
    pub(super) records: u64,
    /// Identifies them, so that a repeated import recognizes them.
    pub(super) digest: String,
    /// For usage, its earliest time.
    pub(super) first_time: Option<Time>,
}

/// What an import writes.
pub(super) struct History<'a> {
    /// The topics that have records, in the order in which to write them.
    pub(super) topics: Vec<Prepared<'a>>,
    pub(super) warnings: Warnings,
}

fn origin(event: &Event) -> &str {
    event.origin.as_deref().unwrap_or(&event.topic)
}

/// The customer as the key keeps related records in order. The header keeps a timestamp that the topic would replace.
fn address(event: &mut Event, customer: String, timestamp: Option<Time>) {
    event.key = Some(customer.into_bytes());
    event.headers.remove(super::HEADER);
    if let Some(time) = timestamp.filter(|_| event.headers.last(WRITTEN_HEADER).is_none()) {
        event.headers.add(WRITTEN_HEADER, Some(time.to_string().as_bytes()));
    }
}

fn count(files: &Files, topic: &str) -> u64 {
    let own = files.sizes().filter(|(at, _)| *at.topic == *topic);
    own.map(|(_, records)| records.unsigned_abs()).sum()
}

fn sort_commands(
    files: &mut Files,
    pipeline: &Pipeline,
    coverage: &mut Coverage,
    invalid: &InvalidLines,
) -> Result<Warnings, BoxError> {
    let ([_, topic], mut order) = (pipeline.topics(), CommandOrder::new(pipeline, None));
    files.visit(topic, |_, event| {
        if let Err(error) = order.note(record(&event)) {
            invalid.add(origin(&event), &error.to_string());
        }
        Ok(())
    })?;
    let sorted = order.sort();
    let warnings = warnings(files, topic, &sorted)?;
    coverage.extend(sorted.coverage);
    let mut placements = sorted.placements.into_iter();
    files.filter_and_sort(topic, |event| {
        let Some(placement) = placements.next().filter(|placement| placement.rank > 0) else {
            return Ok(None);
        };
        let customer = CommandOrder::customer(record(event))?;
        address(event, customer, placement.timestamp.or(event.timestamp_ms.map(Time)));
        Ok(Some(i64::try_from(placement.rank)?))
    })?;
    Ok(warnings)
}

/// Returns the place of a record of usage, unless it cannot be billed.
fn checked_place(order: &mut UsageOrder<'_>, event: &Event, latest: Time) -> Result<UsagePlace, BoxError> {
    let place = order.place_billable(record(event))?;
    let time = place
        .time
        .ok_or("the event has no time; add one, or give its record a timestamp")?;
    if time > latest {
        return Err(format!("{time} is in the future; correct it").into());
    }
    Ok(place)
}

/// Returns the earliest time.
fn sort_usage(
    files: &mut Files,
    pipeline: &Pipeline,
    latest: Time,
    coverage: &Coverage,
    expired_until: Time,
    invalid: &InvalidLines,
) -> Result<Option<Time>, BoxError> {
    let [topic, _] = pipeline.topics();
    let (mut order, mut first) = (UsageOrder::new(pipeline, latest), None::<Time>);
    let (mut bar, mut done, total) = (ProgressBar::new(&format!("sorting {topic}")), 0, count(files, topic));
    let mut has_unsubscribed = false;
    files.filter_and_sort(topic, |event| {
        done += 1;
        bar.set(done, total);
        let place = match checked_place(&mut order, event, latest) {
            Ok(place) => place,
            Err(error) => {
                invalid.add(origin(event), &error.to_string());
                return Ok(None);
            }
        };
        first = first.into_iter().chain(place.time).min();
        has_unsubscribed |= unsubscribed(&place, coverage).is_some();
        let key = usage_key(event, &place);
        address(event, place.customer, place.timestamp);
        Ok(Some(key))
    })?;
    if has_unsubscribed {
        name_unsubscribed(files, topic, order, coverage, expired_until, invalid)?;
    }
    Ok(first)
}

fn unsubscribed<'p>(place: &'p UsagePlace, coverage: &Coverage) -> Option<&'p NewEvent> {
    place
        .added
        .as_ref()
        .filter(|event| !coverage.covers(&event.customer, event.time))
}

/// Names the sorted usage that no subscription covers. It stays, because what a repeated import writes must not depend on the clock.
fn name_unsubscribed(
    files: &Files,
    topic: &str,
    mut order: UsageOrder<'_>,
    coverage: &Coverage,
    expired_until: Time,
    invalid: &InvalidLines,
) -> Result<(), BoxError> {
    files.visit(topic, |_, event| {
        let place = order.place(record(&event))?;
        if let Some(NewEvent { customer, time }) = unsubscribed(&place, coverage)
            && !order.is_corrected(record(&event))
        {
            let cause = format!("no subscription of {customer:?} covers {time}");
            let has_no_effect = *time <= expired_until && !place.is_correction && !order.changes_level(record(&event));
            if has_no_effect && !invalid.are_skipped {
                invalid.add(
                    origin(&event),
                    &format!("{cause}; correct the customer, or add a `subscribe`"),
                );
            } else {
                invalid.add_pending(origin(&event), &cause);
            }
        }
        Ok(())
    })
}

fn digest(files: &Files, topic: &str) -> Result<String, BoxError> {
    let mut hasher = Sha256::new();
    files.visit(topic, |_, event| {
        let headers = event.headers.iter().map(|header| header.value.as_deref());
        for field in headers.chain([event.value.as_deref()]).flatten() {
            hasher.update((field.len() as u64).to_be_bytes());
            hasher.update(field);
        }
        Ok(())
    })?;
    Ok(hasher
        .finalize()
        .iter()
        .take(8)
        .map(|byte| format!("{byte:02x}"))
        .collect())
}

/// Sorts the valid records, and removes the others. `coverage` has the subscriptions that the accounts topic already has.
pub(super) fn sort<'p>(
    files: &mut Files,
    pipeline: &'p Pipeline,
    config: &StreamsConfig,
    mut coverage: Coverage,
    invalid: &InvalidLines,
) -> Result<History<'p>, BoxError> {
    let [usage, accounts] = pipeline.topics();
    if let Some((other, _)) = files.sizes().find(|(at, _)| ![usage, accounts].contains(&&*at.topic)) {
        return Err(format!(
            "{} is not an input of metering; import only {usage} and {accounts}",
            other.topic
        )
        .into());
    }
    let warnings = sort_commands(files, pipeline, &mut coverage, invalid)?;
    let latest = Time(files.now_ms.saturating_add(config::effective_max_time_ahead_ms(config)));
    let expired_until = Time(files.now_ms - pipeline.horizon_ms());
    let first_time = sort_usage(files, pipeline, latest, &coverage, expired_until, invalid)?;
    let mut topics = Vec::new();
    for (name, first_time) in [(accounts, None), (usage, first_time)] {
        let (records, digest) = (count(files, name), digest(files, name)?);
        if records > 0 {
            topics.push(Prepared {
                name,
                records,
                digest,
                first_time,
            });
        }
    }
    Ok(History { topics, warnings })
}
