//! Ends a run of `--events` with what has become of its events.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};

use streams_app::App;
use streams_app::internal::{EventsRun, after_events, arrange_events};
use streams_core::test_driver::{pass_time_to, read_tasks};
use streams_dsl::{BoxError, Direction, TopicPartition};
use streams_metering::inspect::{
    ACCOUNTS_STORE, AccountReader, CORRECTION_DELAY_MS, Outcomes, Pipeline, RunMode, UNPRICED, UnpricedReading,
};
use streams_metering::{Origin, Time};

use crate::order::{Warnings, repair};

/// The most records of each kind that are named.
const MAX_NAMED: usize = 20;

/// A simulated crash repeats rejects, so they are collected by their records.
#[derive(Default)]
struct Rejects {
    records: BTreeMap<TopicPartition, BTreeSet<i64>>,
    first: BTreeMap<(TopicPartition, i64), String>,
}

/// The first record of each meter and group that no charge prices.
#[derive(Default)]
struct Unpriced {
    first: BTreeMap<String, (TopicPartition, i64)>,
}

fn collect_unpriced(pipeline: &Pipeline, unpriced: Arc<Mutex<Unpriced>>) {
    let observer = move |reading: UnpricedReading<'_>| {
        let mut unpriced = unpriced.lock().unwrap_or_else(PoisonError::into_inner);
        if unpriced.first.len() < MAX_NAMED {
            let group = String::from_iter(reading.group.iter().map(|(name, value)| format!(" {name}={value:?}")));
            let message = format!(
                "no charge prices {}{group}; add one, with a price of 0 if that usage is free",
                reading.meter
            );
            unpriced.first.entry(message).or_insert_with(|| place(&reading.origin));
        }
    };
    pipeline.observe_unpriced(Box::new(observer));
}

fn place(origin: &Origin) -> (TopicPartition, i64) {
    (TopicPartition::new(&*origin.topic, origin.partition), origin.offset)
}

pub(crate) fn add(app: App, pipeline: Pipeline, closes: bool) -> App {
    let rejects = Arc::new(Mutex::new(Rejects::default()));
    let (observed, observer) = (Arc::clone(&rejects), pipeline.clone());
    let is_log_time = Rc::new(Cell::new(false));
    let is_dump = Rc::clone(&is_log_time);
    let warnings = Rc::new(Cell::new(Warnings::default()));
    let found = Rc::clone(&warnings);
    let unpriced_lines = Arc::new(Mutex::new(Unpriced::default()));
    let collected = Arc::clone(&unpriced_lines);
    let app = arrange_events(app, move |files, config| {
        collect_unpriced(&observer, collected);
        is_dump.set(files.is_log_time);
        observer.run_as(RunMode::Files { end: None });
        observer.observe_rejects(Box::new(move |origin, message| {
            let (mut rejects, (at, offset)) = (observed.lock().unwrap_or_else(PoisonError::into_inner), place(origin));
            rejects.records.entry(at.clone()).or_default().insert(offset);
            rejects.first.insert((at, offset), message.to_owned());
            if rejects.first.len() > MAX_NAMED {
                rejects.first.pop_last();
            }
        }));
        found.set(repair(files, &observer, config)?);
        Ok(())
    });
    after_events(app, move |run| {
        if is_log_time.get() {
            // The last late events are waiting for their correction.
            let end_ms = run.driver().now_ms();
            pass_time_to(run.driver(), end_ms + CORRECTION_DELAY_MS)?;
        }
        let mut problems = run.driver().problems().into_iter();
        let unpriced = problems
            .find(|problem| problem.name == UNPRICED)
            .map_or(0, |problem| problem.count);
        let mut all = outcomes(run, &pipeline)?;
        let spread_ms = pipeline.max_spread_ms();
        if closes && (all.closed_at.is_some() || spread_ms > 0) {
            let mut end = Time(0);
            each_account(run, &pipeline, |account| {
                end = end.max(account.last_time()?);
                Ok(())
            })?;
            pipeline.run_as(RunMode::Files { end: Some(end) });
            // A dump's last records may have reached no account.
            let reached = if is_log_time.get() {
                Time(run.driver().now_ms())
            } else {
                end
            };
            // Another customer's period that ends at the same time may have a longer delay.
            pass_time_to(run.driver(), all.closed_at.unwrap_or(reached).0 + spread_ms)?;
            all = outcomes(run, &pipeline)?;
        }
        let rejects = rejects.lock().unwrap_or_else(PoisonError::into_inner);
        let rejected = rejects.records.values().map(BTreeSet::len).sum::<usize>() as u64;
        let (counts, open) = (all.counts, all.open_periods);
        let named = rejects.first.iter().map(|(at, message)| (at.clone(), &**message));
        name(run, "rejected", named, rejected);
        let message = "no subscription covers its customer and time";
        let named = all.pending.iter().map(|origin| (place(origin), message));
        name(run, "pending", named, counts.pending);
        let message = "it waits for the time of a `rerate`; give that record a timestamp within the file's time";
        let (named, waiting) = (all.deferred.iter().take(MAX_NAMED), all.deferred.len() as u64);
        name(
            run,
            "not applied",
            named.map(|origin| (place(origin), message)),
            waiting,
        );
        let lines = unpriced_lines.lock().unwrap_or_else(PoisonError::into_inner);
        let named = lines.first.iter().map(|(message, at)| (at.clone(), &**message));
        name(run, "unpriced", named, 0);
        if unpriced > 0 {
            run.note(format!(
                "unpriced: {unpriced} billed event(s) have a reading that no charge prices"
            ));
        }
        let warnings = warnings.take();
        note_first(run, "withdrawn", &warnings.withdrawn);
        note_first(run, "ambiguous", &warnings.ambiguous);
        let withdrawn = warnings.withdrawn.len();
        let also = match withdrawn {
            0 => String::new(),
            _ => format!("; subscriptions withdrawn: {withdrawn}"),
        };
        let hint = match (open, closes) {
            (0, _) => "",
            (_, false) => "; --close bills them",
            (_, true) => "; --close needs event-time or log-time order",
        };
        run.note(format!(
            "billed {}, duplicate {}, voided {}, rejected {rejected}, pending {}{also}; periods still open: {open}{hint}",
            counts.billed, counts.duplicate, counts.voided, counts.pending
        ));
        if let unbilled @ 1.. = rejected + counts.pending + waiting {
            run.fail(format!("{unbilled} record(s) were rejected or are pending"));
        } else if withdrawn > 0 {
            run.fail(format!("{withdrawn} subscription(s) were withdrawn implicitly"));
        } else if unpriced > 0 {
            run.fail(format!("{unpriced} event(s) are unpriced"));
        } else if closes && open > 0 {
            run.fail(format!("{open} period(s) could not be closed"));
        }
        Ok(())
    })
}

/// Notes the first messages, and the number of the others.
fn note_first(run: &mut EventsRun, label: &str, messages: &[String]) {
    for message in messages.iter().take(MAX_NAMED) {
        run.note(format!("{label}: {message}"));
    }
    if messages.len() > MAX_NAMED {
        run.note(format!("{label}: {} more", messages.len() - MAX_NAMED));
    }
}

/// Notes the file and line of some of `total` records.
fn name<'a>(
    run: &mut EventsRun,
    what: &str,
    records: impl Iterator<Item = ((TopicPartition, i64), &'a str)>,
    total: u64,
) {
    let mut left = total;
    for ((at, offset), message) in records {
        let origin = run.origin(&at, offset);
        let origin = origin.unwrap_or_else(|| format!("{at}, offset {offset}"));
        // The JSON parser sees one line at a time.
        run.note(format!(
            "{what}: {origin}: {}",
            message.replace(" at line 1 column", " at column")
        ));
        left = left.saturating_sub(1);
    }
    if left > 0 {
        run.note(format!("{what}: {left} more"));
    }
}

/// Adds up all accounts.
fn outcomes(run: &mut EventsRun, pipeline: &Pipeline) -> Result<Outcomes, BoxError> {
    let mut all = Outcomes::default();
    each_account(run, pipeline, |account| {
        all.add(account.outcomes(MAX_NAMED - all.pending.len())?);
        Ok(())
    })?;
    Ok(all)
}

fn each_account(
    run: &mut EventsRun,
    pipeline: &Pipeline,
    mut visit: impl FnMut(&mut AccountReader<'_>) -> Result<(), BoxError>,
) -> Result<(), BoxError> {
    const PAGE: usize = 1_000;
    read_tasks(run.driver(), ACCOUNTS_STORE, |task| {
        let mut from = Some(Vec::new());
        while let Some(first) = from.take() {
            let mut rows = Vec::new();
            // No text has this byte.
            task.scan(
                ACCOUNTS_STORE,
                (first..=vec![u8::MAX], Direction::Forward),
                &mut |key, row| {
                    match rows.len() {
                        ..PAGE => rows.push((String::from_utf8(key.to_vec())?, row.to_vec())),
                        _ => from = Some(key.to_vec()),
                    }
                    Ok(from.is_none())
                },
            )?;
            for (customer, row) in &rows {
                visit(&mut pipeline.read(customer, row, task)?)?;
            }
        }
        Ok(())
    })?;
    Ok(())
}
