//! Sorts the records of files, so that all of them are billed.

use streams_app::Event;
use streams_app::internal::Files;
use streams_core::config;
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig};
use streams_metering::Time;
use streams_metering::inspect::{
    CommandOrder, FileRecord, Pipeline, Placement, SortedCommands, UsageOrder, UsagePlace,
};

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

/// Messages about commands, each with its file and line.
#[derive(Default)]
pub(crate) struct Warnings {
    /// One for each subscription that a cancellation withdraws implicitly.
    pub(crate) withdrawn: Vec<String>,
    /// One for each effect of an order that may not be the intended one.
    pub(crate) ambiguous: Vec<String>,
}

/// Locates the warnings. The commands must still be in the order of their files.
pub(crate) fn warnings(files: &Files, topic: &str, sorted: &SortedCommands) -> Result<Warnings, BoxError> {
    if sorted.warnings.is_empty() {
        return Ok(Warnings::default());
    }
    let (mut messages, mut position) = (Warnings::default(), 0);
    files.visit(topic, |_, event| {
        for warning in sorted.warnings.get(&position).into_iter().flatten() {
            let message = format!("{}: {warning}", event.origin.as_deref().unwrap_or(topic));
            if warning.is_withdrawal() {
                messages.withdrawn.push(message);
            } else {
                messages.ambiguous.push(message);
            }
        }
        position += 1;
        Ok(())
    })?;
    Ok(messages)
}

/// Sorts each topic whose order would change a bill. Any other order stays, because it decides which statements are corrections.
pub(crate) fn repair(files: &mut Files, pipeline: &Pipeline, config: &StreamsConfig) -> Result<Warnings, BoxError> {
    let [_, accounts] = pipeline.topics();
    let mut commands = CommandOrder::new(pipeline, Some(Time(files.now_ms)));
    // The pipeline reports the records that cannot be read.
    files.visit(accounts, |_, event| commands.note(record(&event)).or(Ok(())))?;
    let sorted = commands.sort();
    let warnings = warnings(files, accounts, &sorted)?;
    if files.is_log_time {
        return Ok(warnings);
    }
    // In log-time order, history's commands precede all usage, so none is late.
    if sorted.is_needed || (sorted.has_late_command && config.processing_order == ProcessingOrder::EventTime) {
        sort_commands(files, accounts, sorted.placements)?;
    }
    repair_usage(files, pipeline, config)?;
    Ok(warnings)
}

fn repair_usage(files: &mut Files, pipeline: &Pipeline, config: &StreamsConfig) -> Result<(), BoxError> {
    let ([usage, _], now) = (pipeline.topics(), Time(files.now_ms));
    let latest = Time(now.0.saturating_add(config::effective_max_time_ahead_ms(config)));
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
