//! Runs a case on the test driver, and reads what it has committed.

use std::collections::BTreeMap;

use streams_core::topology::nodes_of;
use streams_dsl::prelude::*;
use streams_dsl::{DropReason, OnError};

use super::super::trace::ticks;
use super::build::{self, topic};
use super::case::{Action, Case, KEYS, Operator, START_MS};

/// A record in the output of a stage.
#[derive(Debug)]
pub(super) struct Output {
    pub(super) stage: usize,
    pub(super) step: usize,
    pub(super) key: usize,
    pub(super) window: (i64, i64),
    /// Empty for a deletion.
    pub(super) units: String,
    pub(super) price: String,
    pub(super) time_ms: i64,
}

#[derive(Debug)]
pub(super) struct Dropped {
    pub(super) stage: usize,
    pub(super) step: usize,
    pub(super) reason: DropReason,
    pub(super) window: Option<(i64, i64)>,
    /// The start of the last window that it has missed, if there are several.
    pub(super) last_start_ms: Option<i64>,
    /// Units or a price.
    pub(super) value: String,
}

#[derive(Default)]
pub(super) struct Outcome {
    pub(super) outputs: Vec<Output>,
    pub(super) dropped: Vec<Dropped>,
    /// The rows of the grouped table.
    pub(super) totals: BTreeMap<String, String>,
    pub(super) crashes: usize,
    /// The number of changelog records that compaction has removed.
    pub(super) compacted: usize,
}

impl Outcome {
    pub(super) fn record(&mut self, case: &Case) -> Result<(), BoxError> {
        let mut config = StreamsConfig::new("app", "").processing_order(case.order);
        if case
            .stages
            .iter()
            .any(|stage| matches!(stage.operator, Operator::Fail(_)))
        {
            config = config
                .errors_dead_letter_queue_topic_name("dead")
                .processing_exception_handler(OnError::Continue);
        }
        let mut options = DriverOptions {
            partitions: (0..case.stages.len()).map(|at| (topic(at), case.partitions)).collect(),
            now_ms: START_MS,
            commit_each: case.commits_each,
            ..DriverOptions::of(&config)
        };
        options.settings.cache_bytes = case.cache_bytes;
        let topology = build::topology(case, 0)?.with_time_settings(&config);
        let mut driver = TopologyTestDriver::new(&topology, options)?;
        if case.has_slow_disk {
            streams_core::test_driver::restart_on_slow_disk(&mut driver)?;
        }
        for (step, (action, now_ms)) in case.steps.iter().enumerate() {
            match *action {
                Action::Write => driver.with_backlog(|driver| {
                    for sent in case.sent.iter().filter(|sent| sent.step == step) {
                        let (input, value) = (topic(sent.stage), format!("{}@{}", sent.value, sent.event_ms));
                        TestInput::<String, String>::of(&input).pipe(driver, KEYS[sent.key], value, sent.written_ms)?;
                    }
                    driver.advance_wall_clock_ms(now_ms - driver.now_ms())
                })?,
                Action::Restart { compacts } => {
                    self.compacted += if compacts {
                        streams_core::test_driver::compact_changelogs(&mut driver)
                    } else {
                        0
                    };
                    driver.restart()?;
                }
                Action::Redeploy => driver.restart_with(build::topology(case, 1)?.with_time_settings(&config))?,
                Action::CrashAfter(records) => driver.crash_after(records),
            }
            self.read_outputs(&mut driver, step)?;
            self.read_dropped(&mut driver, &topology, step)?;
        }
        for record in driver.read_all("totals") {
            self.totals.insert(text(record.key)?, text(record.value)?);
        }
        self.crashes = driver.crashes();
        Ok(())
    }

    fn read_outputs(&mut self, driver: &mut TopologyTestDriver, step: usize) -> Result<(), BoxError> {
        while let Some(record) = driver.read_record("trace") {
            let (key, line) = (text(record.key)?, text(record.value)?);
            let fields = Vec::from_iter(line.split(' '));
            self.outputs.push(Output {
                stage: fields[0].parse()?,
                step,
                key: KEYS.iter().position(|it| *it == key).unwrap(),
                window: (fields[1].parse()?, fields[2].parse()?),
                units: fields[3].to_owned(),
                price: fields[4].to_owned(),
                time_ms: record.timestamp_ms,
            });
        }
        Ok(())
    }

    fn read_dropped(
        &mut self,
        driver: &mut TopologyTestDriver,
        topology: &Topology,
        step: usize,
    ) -> Result<(), BoxError> {
        while let Some(record) = driver
            .read_record("dead")
            .or_else(|| driver.read_record("app-dropped-records"))
        {
            let failed = FailedRecord::of(record.key, record.value, record.timestamp_ms, &record.headers);
            let failed = failed.ok_or("a dropped record has no place")?;
            let details = failed.details().ok_or("a dropped record has no reason")?;
            let operator = details.operator.ok_or("a dropped record names no operator")?;
            let nodes = nodes_of(topology).iter().filter(|node| *node.name == operator);
            // A source has neither a name nor a store of its stage.
            let names = nodes
                .flat_map(|node| &node.stores)
                .map(|name| &**name)
                .chain([&*operator, &*failed.place.topic]);
            let stage = names.filter_map(|name| name.split_once('-')?.0.parse().ok()).next();
            let value = text(Some(failed.value.ok_or("a dropped record has no value")?))?;
            self.dropped.push(Dropped {
                stage: stage.ok_or(format!("{operator} has dropped {value}"))?,
                step,
                reason: details.reason.ok_or("a dropped record has an unknown reason")?,
                window: details.window.map(|window| (window.start_ms, window.end_ms)),
                last_start_ms: details.last_window.map(|window| window.start_ms),
                value: value.split('@').next().unwrap().to_owned(),
            });
        }
        Ok(())
    }

    pub(super) fn outputs_of(&self, stage: usize) -> impl Iterator<Item = &Output> + Clone {
        self.outputs.iter().filter(move |output| output.stage == stage)
    }

    pub(super) fn print(&self, case: &Case) {
        println!("{} partitions, a cache of {} bytes", case.partitions, case.cache_bytes);
        for (at, stage) in case.stages.iter().enumerate() {
            println!("stage {at}: {:?} of {:?}", stage.operator, stage.inputs);
        }
        let span = |(start_ms, end_ms)| {
            if end_ms > 0 {
                format!(" in {}..{}", ticks(start_ms), ticks(end_ms))
            } else {
                String::new()
            }
        };
        for (step, (action, now_ms)) in case.steps.iter().enumerate() {
            println!("step {step} at {}: {action:?}", ticks(*now_ms));
            for it in case.sent.iter().filter(|it| it.step == step) {
                println!("  to {}: {}={} at {}", it.stage, it.key, it.value, ticks(it.event_ms));
            }
            for it in self.outputs.iter().filter(|it| it.step == step) {
                let (time, window) = (ticks(it.time_ms), span(it.window));
                println!(
                    "    from {}: {}={}{} at {time}{window}",
                    it.stage, it.key, it.units, it.price
                );
            }
            for it in self.dropped.iter().filter(|it| it.step == step) {
                println!(
                    "    {} drops {} as {}{}",
                    it.stage,
                    it.value,
                    it.reason,
                    span(it.window.unwrap_or_default())
                );
            }
        }
    }
}

fn text(bytes: Option<Vec<u8>>) -> Result<String, BoxError> {
    Ok(String::from_utf8(bytes.unwrap_or_default())?)
}
