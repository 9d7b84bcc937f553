//! Runs a case on the test driver, and reads what it has committed.

use std::collections::BTreeMap;

use streams_core::test_driver::{Deploy, LogRecord, deploy, restart_on_lasting_disk};
use streams_dsl::DropReason;
use streams_dsl::prelude::*;

use super::build::{self, TOTAL, side_topic};
use super::case::{Action, Case, IDS, KEYS, Operator, START_MS, TICK_MS, Version};

/// The number of times that the end of a case advances time. Each can pass one operator that holds records, but behind count
/// windows only every third does.
const CLOSING_ROUNDS: usize = 30;

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) enum DeployOutcome {
    #[default]
    Refused,
    Applied,
    /// It was applied after some records were moved to the dropped records.
    GaveUp,
}

#[derive(Debug)]
pub(super) struct Output {
    /// The index of the version that wrote it.
    pub(super) version: usize,
    pub(super) key: String,
    pub(super) window: (i64, i64),
    pub(super) units: String,
}

#[derive(Debug)]
pub(super) struct Dropped {
    pub(super) reason: DropReason,
    pub(super) operator: String,
    pub(super) has_several_windows: bool,
    pub(super) units: String,
}

impl Dropped {
    /// Returns whether it is an update that waited behind the last store, which still has its row.
    pub(super) fn is_update_of_total(&self) -> bool {
        self.reason == DropReason::Removed && self.operator.starts_with(TOTAL) && self.operator.ends_with("-store")
    }
}

#[derive(Debug, Default)]
pub(super) struct Outcome {
    pub(super) deploy: DeployOutcome,
    pub(super) outputs: Vec<Output>,
    pub(super) dropped: Vec<Dropped>,
    /// The rows of the grouped table.
    pub(super) groups: BTreeMap<String, String>,
}

impl Outcome {
    /// Returns the index of the version that runs.
    pub(super) fn version(&self) -> usize {
        usize::from(self.deploy != DeployOutcome::Refused)
    }

    pub(super) fn record(&mut self, case: &Case) -> Result<(), BoxError> {
        let config = StreamsConfig::new("app", "").processing_order(case.order);
        let topics = (0..IDS).map(side_topic).chain(["in".to_owned()]);
        let mut options = DriverOptions {
            partitions: topics.map(|topic| (topic, case.partitions)).collect(),
            now_ms: START_MS,
            commit_each: false,
            ..DriverOptions::of(&config)
        };
        options.settings.cache_bytes = case.cache_bytes;
        let mut driver = TopologyTestDriver::new(&build::topology(&case.versions[0])?, options)?;
        if case.keeps_disk {
            restart_on_lasting_disk(&mut driver)?;
        }
        for action in &case.script {
            match *action {
                Action::Send { key, unit, event_ms } => {
                    send(&mut driver, "in", KEYS[key], format!("{unit}@{event_ms}"))?
                }
                Action::Wait(pause_ms) => wait(&mut driver, pause_ms)?,
                Action::Restart => driver.restart()?,
                Action::CrashAfter(records) => driver.crash_after(records),
                Action::Deploy(on_owed) => {
                    self.read(&mut driver)?;
                    if let Deploy::Applied(letters) = deploy(&mut driver, build::topology(&case.versions[1])?, on_owed)?
                    {
                        self.deploy = if letters.is_empty() {
                            DeployOutcome::Applied
                        } else {
                            DeployOutcome::GaveUp
                        };
                        for letter in letters {
                            self.add_dropped(FailedRecord::of(letter.key, letter.value, 0, &letter.headers))?;
                        }
                    }
                }
            }
        }
        let mut complete_rounds = 0;
        for _ in 0..CLOSING_ROUNDS {
            advance_time(&mut driver, &case.versions[self.version()])?;
            self.read(&mut driver)?;
            // One more round shows a result that is emitted again.
            complete_rounds += usize::from(super::oracle::check(case, self).is_ok());
            if complete_rounds == 2 {
                break;
            }
        }
        Ok(())
    }

    fn read(&mut self, driver: &mut TopologyTestDriver) -> Result<(), BoxError> {
        while let Some(LogRecord { key, value, .. }) = driver.read_record("out") {
            let line = text(value)?;
            let fields = Vec::from_iter(line.split(' '));
            self.outputs.push(Output {
                version: self.version(),
                key: text(key)?,
                window: (fields[0].parse()?, fields[1].parse()?),
                units: fields[2].to_owned(),
            });
        }
        while let Some(LogRecord { key, value, .. }) = driver.read_record("groups") {
            self.groups.insert(text(key)?, text(value)?);
        }
        while let Some(record) = driver.read_record("app-dropped-records") {
            self.add_dropped(FailedRecord::of(record.key, record.value, 0, &record.headers))?;
        }
        Ok(())
    }

    fn add_dropped(&mut self, record: Option<FailedRecord>) -> Result<(), BoxError> {
        let record = record.ok_or("a dropped record has no place")?;
        let details = record.details().ok_or("a dropped record has no reason")?;
        let units = match record.value {
            Some(value) => text(Some(value))?.split('@').next().unwrap().to_owned(),
            // A timer has its record in the key, between the record's key and time.
            None if record.place.topic.contains(TOTAL) => String::new(),
            None => text(record.key)?.split(' ').nth(1).unwrap_or_default().to_owned(),
        };
        if !units.bytes().all(|unit| unit.is_ascii_lowercase()) {
            return Err(format!("a dropped record holds {units:?}, which was never sent").into());
        }
        if !units.is_empty() {
            self.dropped.push(Dropped {
                reason: details.reason.ok_or("a dropped record has an unknown reason")?,
                operator: details.operator.unwrap_or_default(),
                has_several_windows: details.last_window.is_some(),
                units,
            });
        }
        Ok(())
    }
}

fn send(driver: &mut TopologyTestDriver, topic: &str, key: &str, value: String) -> Result<(), BoxError> {
    let now_ms = driver.now_ms();
    Ok(TestInput::<String, String>::of(topic).pipe(driver, key, value, now_ms)?)
}

/// Lets time pass. Each retry happens when it is due, and not only at the end.
fn wait(driver: &mut TopologyTestDriver, pause_ms: i64) -> Result<(), BoxError> {
    let end_ms = driver.now_ms() + pause_ms;
    for _ in 0..3 {
        driver.advance_wall_clock_ms(60_000.min(end_ms - driver.now_ms()))?;
    }
    Ok(driver.advance_wall_clock_ms(end_ms - driver.now_ms())?)
}

/// Sends a record without units for each key, long after the others.
fn advance_time(driver: &mut TopologyTestDriver, version: &Version) -> Result<(), BoxError> {
    wait(driver, 100 * TICK_MS)?;
    let value = format!("@{}", driver.now_ms());
    for key in KEYS {
        send(driver, "in", key, value.clone())?;
    }
    for step in version
        .steps
        .iter()
        .filter(|step| matches!(step.operator, Operator::StreamJoin { .. }))
    {
        send(driver, &side_topic(step.id), "none", value.clone())?;
    }
    Ok(())
}

fn text(bytes: Option<Vec<u8>>) -> Result<String, BoxError> {
    Ok(String::from_utf8(bytes.unwrap_or_default())?)
}
