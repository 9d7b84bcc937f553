//! Sorts the records of files, so that all of them are billed.

use streams_app::__private::Files;
use streams_app::Event;
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig};
use streams_metering::__private::{CommandOrder, FileRecord, Placement, SortedCommands, UsageOrder, UsagePlace};
use streams_metering::Time;
use streams_metering::inspect::Pipeline;

pub(crate) fn record(event: &Event) -> FileRecord<'_> {
    FileRecord {
        value: event.value.as_deref(),
        headers: &event.headers,
        timestamp: event.timestamp_ms.map(Time),
    }
}

/// Moves a record of usage to its place, and returns its key for sorting.
pub(crate) fn usage_key(event: &mut Event, place: &UsagePlace) -> i64 {
    event.timestamp_ms = place.timestamp.map(|time| time.0).or(event.timestamp_ms);
    place
        .time
        .map_or(i64::MAX, |time| 2 * time.0 + i64::from(place.is_correction))
}

fn sort_commands(files: &mut Files, topic: &str, placements: Vec<Placement>) -> Result<(), BoxError> {
    let mut placements = placements.into_iter();
    files.sort(topic, |event| {
        let placement = placements.next().unwrap_or_default();
        event.timestamp_ms = placement.timestamp.map(|time| time.0).or(event.timestamp_ms);
        Ok(i64::try_from(placement.rank)?)
    })
}

/// Returns a message with a file and a line for each subscription that a cancellation withdraws implicitly. The commands must
/// still be in the order of their files.
pub(crate) fn withdrawals(files: &Files, topic: &str, sorted: &SortedCommands) -> Result<Vec<String>, BoxError> {
    let (mut messages, mut position) = (Vec::new(), 0);
    files.visit(topic, |_, event| {
        for start in sorted.withdrawals.get(&position).into_iter().flatten() {
            messages.push(format!(
                "{}: the cancellation also withdraws the subscription from {start}; if that is meant, set `replace_scheduled`",
                event.origin.as_deref().unwrap_or(topic)
            ));
        }
        position += 1;
        Ok(())
    })?;
    Ok(messages)
}

/// Sorts each topic whose order would change a bill. Any other order stays, because it decides which statements are corrections.
/// Returns the [`withdrawals`].
pub(crate) fn repair(files: &mut Files, pipeline: &Pipeline, config: &StreamsConfig) -> Result<Vec<String>, BoxError> {
    let [_, accounts] = pipeline.topics();
    let mut commands = CommandOrder::new(pipeline, Some(Time(files.now_ms)));
    // The pipeline reports the records that cannot be read.
    files.visit(accounts, |_, event| commands.note(record(&event)).or(Ok(())))?;
    let sorted = commands.sort();
    let withdrawn = withdrawals(files, accounts, &sorted)?;
    if files.is_log_time {
        return Ok(withdrawn);
    }
    // In log-time order, history's commands precede all usage, so none is late.
    if sorted.is_needed || (sorted.has_late_command && config.processing_order == ProcessingOrder::EventTime) {
        sort_commands(files, accounts, sorted.placements)?;
    }
    repair_usage(files, pipeline, config)?;
    Ok(withdrawn)
}

fn repair_usage(files: &mut Files, pipeline: &Pipeline, config: &StreamsConfig) -> Result<(), BoxError> {
    let ([usage, _], now) = (pipeline.topics(), Time(files.now_ms));
    let latest = Time(now.0.saturating_add(config.effective_max_time_ahead_ms()));
    let (mut order, mut positions) = (UsageOrder::new(pipeline, latest), 0..);
    files.visit(usage, |partition, event| {
        order.note((partition, positions.next().unwrap_or(0)), record(&event), now);
        Ok(())
    })?;
    let (mut is_unsorted, mut positions) = (order.has_old_record(), 0..);
    if !is_unsorted && order.has_corrections() {
        files.visit(usage, |_, event| {
            is_unsorted |= order.is_corrected_early(positions.next().unwrap_or(0), record(&event));
            Ok(())
        })?;
    }
    if is_unsorted {
        files.sort(usage, |event| {
            Ok(order.place(record(event)).map_or(-1, |place| usage_key(event, &place)))
        })?;
    }
    Ok(())
}
