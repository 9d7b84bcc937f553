//! Checks and sorts the records of an import, and gives them their keys and headers. Nothing is written before that is done.

use sha2::{Digest as _, Sha256};
use streams_app::__private::Files;
use streams_app::{Event, ProgressBar};
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::__private::{CommandOrder, UsageOrder, WRITTEN_HEADER};
use streams_metering::Time;
use streams_metering::inspect::Pipeline;

use crate::order::{record, usage_key};

/// The sorted records of one topic.
pub(super) struct Prepared<'a> {
    pub(super) name: &'a str,
    pub(super) records: u64,
    /// Identifies them, so that a repeated import recognizes them.
    pub(super) digest: String,
    /// For usage, its earliest time.
    pub(super) first_time: Option<Time>,
}

fn located(event: &Event, error: impl ToString) -> BoxError {
    // The JSON parser sees one line at a time.
    let error = error.to_string().replace(" at line 1 column", " at column");
    format!(
        "{}: {error}; nothing was written",
        event.origin.as_deref().unwrap_or(&event.topic)
    )
    .into()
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

fn sort_commands(files: &mut Files, topic: &str, pipeline: &Pipeline) -> Result<(), BoxError> {
    let mut order = CommandOrder::new(pipeline, None);
    files.visit(topic, |_, event| {
        order.note(record(&event)).map_err(|error| located(&event, error))
    })?;
    let mut placements = order.sort().into_iter();
    files.sort(topic, |event| {
        let (placement, customer) = (
            placements.next().unwrap_or_default(),
            CommandOrder::customer(record(event))?,
        );
        address(event, customer, placement.timestamp.or(event.timestamp_ms.map(Time)));
        Ok(i64::try_from(placement.rank)?)
    })
}

/// Returns the earliest time.
fn sort_usage(files: &mut Files, topic: &str, pipeline: &Pipeline, latest: Time) -> Result<Option<Time>, BoxError> {
    let (mut order, mut first) = (UsageOrder::new(pipeline, latest), None::<Time>);
    let (mut bar, mut done, total) = (ProgressBar::new(&format!("sorting {topic}")), 0, count(files, topic));
    files.sort(topic, |event| {
        let place = order.place(record(event)).map_err(|error| located(event, error))?;
        let time = place
            .time
            .ok_or_else(|| located(event, "the event has no time; add one, or give its record a timestamp"))?;
        if time > latest {
            return Err(located(event, format!("{time} is in the future; correct it")));
        }
        (first, done) = (Some(first.map_or(time, |first| first.min(time))), done + 1);
        bar.set(done, total);
        let key = usage_key(event, &place);
        address(event, place.customer, place.timestamp);
        Ok(key)
    })?;
    Ok(first)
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

/// Returns the topics that have records, in the order in which to write them.
pub(super) fn sort<'p>(
    files: &mut Files,
    pipeline: &'p Pipeline,
    config: &StreamsConfig,
) -> Result<Vec<Prepared<'p>>, BoxError> {
    let [usage, accounts] = pipeline.topics();
    if let Some((other, _)) = files.sizes().find(|(at, _)| ![usage, accounts].contains(&&*at.topic)) {
        return Err(format!(
            "{} is not an input of metering; import only {usage} and {accounts}",
            other.topic
        )
        .into());
    }
    sort_commands(files, accounts, pipeline)?;
    let latest = Time(files.now_ms.saturating_add(config.effective_max_time_ahead_ms()));
    let first_time = sort_usage(files, usage, pipeline, latest)?;
    let topics = [(accounts, None), (usage, first_time)].into_iter();
    let prepared = |(name, first_time)| {
        let (records, digest) = (count(files, name), digest(files, name)?);
        Ok(Prepared {
            name,
            records,
            digest,
            first_time,
        })
    };
    topics
        .filter(|(name, _)| count(files, name) > 0)
        .map(prepared)
        .collect()
}
