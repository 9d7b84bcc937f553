//! Runs a case on the test driver, and reads the committed trace.

use std::fmt;

use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;

use super::Item;
use super::build::{self, Key};
use super::case::{Action, Case, Order, START_MS};
use super::operator::TICK_MS;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Role {
    Input,
    /// The right input of a stream join.
    Right,
    Result,
    Late,
}

/// A record that has passed an operator.
pub(super) struct Entry {
    /// The position in the trace, which has the order of processing within each task.
    pub(super) index: usize,
    pub(super) step: usize,
    pub(super) operator: usize,
    pub(super) role: Role,
    pub(super) key: usize,
    pub(super) window: Window,
    /// Empty for a deletion.
    pub(super) value: String,
    pub(super) time_ms: i64,
}

#[derive(Default)]
pub(super) struct Trace {
    pub(super) entries: Vec<Entry>,
    /// `dropped-records-total`, unless a crash has reset it.
    pub(super) dropped: Option<u64>,
}

impl Trace {
    pub(super) fn record(&mut self, case: &Case) -> Result<(), BoxError> {
        let (mut driver, mut dropped) = (start(case)?, 0);
        for (at, step) in case.steps.iter().enumerate() {
            match step.action {
                Action::Write | Action::Pause => driver.with_backlog(|driver| {
                    for unit in case.units.iter().filter(|unit| unit.step == at) {
                        let input = TestInput::<Key, String>::of(&build::topic(unit.input));
                        input.pipe(driver, build::key(unit.key), unit.letter.into(), unit.written_ms)?;
                    }
                    driver.advance_wall_clock_ms(step.now_ms - driver.now_ms())
                })?,
                Action::Restart => {
                    dropped += dropped_by(&driver);
                    driver.restart()?;
                }
                Action::CrashAfter(records) => driver.crash_after(records.into()),
            }
            while let Some(record) = driver.read_record("trace") {
                let text = String::from_utf8(record.value.unwrap())?;
                let fields = Vec::from_iter(text.split(' '));
                self.entries.push(Entry {
                    index: self.entries.len(),
                    step: at,
                    operator: fields[0].parse()?,
                    role: [Role::Input, Role::Right, Role::Result, Role::Late][fields[1].parse::<usize>()?],
                    key: fields[2].parse()?,
                    window: Window::new(fields[3].parse()?, fields[4].parse()?),
                    value: fields[5].to_owned(),
                    time_ms: record.timestamp_ms,
                });
            }
        }
        self.dropped = (driver.crashes() == 0).then(|| dropped + dropped_by(&driver));
        Ok(())
    }

    pub(super) fn of(&self, operator: usize, role: Role) -> impl Iterator<Item = &Entry> {
        self.entries
            .iter()
            .filter(move |entry| entry.operator == operator && entry.role == role)
    }

    pub(super) fn print(&self, case: &Case) {
        println!("{:?}", case.settings);
        for (at, operator) in case.operators.iter().enumerate() {
            println!("operator {at}: {operator:?}");
        }
        for (at, step) in case.steps.iter().enumerate() {
            println!("step {at} at {}: {:?}", ticks(step.now_ms), step.action);
            for unit in case.units.iter().filter(|unit| unit.step == at) {
                println!(
                    "  input {}: {}={} at {}",
                    unit.input,
                    unit.key,
                    unit.letter,
                    ticks(unit.event_ms)
                );
            }
            for entry in self.entries.iter().filter(|entry| entry.step == at) {
                println!("    {} {:?} {entry}", entry.operator, entry.role);
            }
        }
    }
}

fn start(case: &Case) -> Result<TopologyTestDriver, BoxError> {
    let order = match case.order {
        Order::Arrival => ProcessingOrder::Arrival,
        Order::EventTime => ProcessingOrder::EventTime,
        Order::LogTime => ProcessingOrder::LogTime,
    };
    let config = StreamsConfig::new("app", "")
        .processing_order(order)
        .repartition_packing(case.settings.packing);
    let inputs = 0..=case.operators.len();
    let mut options = DriverOptions {
        partitions: inputs
            .map(|input| (build::topic(input), case.settings.partitions.into()))
            .collect(),
        now_ms: START_MS,
        commit_each: false,
        ..DriverOptions::default()
    };
    options.settings.cache_bytes = case.settings.cache_bytes;
    Ok(TopologyTestDriver::new(
        &build::topology(case)?.with_time_settings(&config),
        options,
    )?)
}

fn dropped_by(driver: &TopologyTestDriver) -> u64 {
    let tasks = core_of(driver).status().tasks;
    tasks.iter().flat_map(|task| task.counters.dropped_by).sum()
}

/// Formats a time as ticks and milliseconds, such as `103-1`.
pub(super) fn ticks(time_ms: i64) -> String {
    let ticks = time_ms.saturating_add(TICK_MS / 2) / TICK_MS;
    match time_ms - ticks * TICK_MS {
        0 => ticks.to_string(),
        rest_ms => format!("{ticks}{rest_ms:+}"),
    }
}

impl Entry {
    pub(super) fn item(&self) -> Item {
        Item {
            key: self.key,
            value: self.value.clone(),
            time_ms: self.time_ms,
        }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={} at {}", self.key, self.value, ticks(self.time_ms))?;
        if self.window.end_ms > 0 {
            write!(f, " in {}..{}", ticks(self.window.start_ms), ticks(self.window.end_ms))?;
        }
        Ok(())
    }
}
