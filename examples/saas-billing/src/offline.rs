//! Runs the topology on the test driver, without a broker.

use std::collections::BTreeMap;
use std::fmt;

use anyhow::Result;
use streams_dsl::prelude::*;
use streams_metering::{Alert, Conflict, Decimal, Line, Reject, Statement, StatementKind, Time};

use crate::Input;

/// Everything that the topology emitted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The statements, by id.
    pub statements: Vec<Statement>,
    /// The alerts, by id.
    pub alerts: Vec<Alert>,
    /// The rejects.
    pub rejects: Vec<Reject>,
    /// The conflicts.
    pub conflicts: Vec<Conflict>,
}

/// Returns settings under which all input is history, which is ordered by its event times.
///
/// # Errors
/// Fails if a setting is invalid.
pub fn config() -> Result<StreamsConfig> {
    let config = StreamsConfig::new("saas-billing", "unused:9092").processing_order(ProcessingOrder::LogTime);
    Ok(config.property("log.time.cutover", "9999-01-01T00:00:00Z")?)
}

/// Processes `inputs` as they are written, in topics with `partitions` partitions. The wall clock starts at `now` and follows
/// later Kafka timestamps.
///
/// # Errors
/// Fails if the topology stops.
pub fn run(inputs: &[Input], partitions: i32, now: Time) -> Result<Report> {
    let config = config()?.property("statestore.cache.max.bytes", "16777216")?;
    let options = DriverOptions {
        partitions: ["usage", "accounts"].map(|topic| (topic.to_owned(), partitions)).into(),
        now_ms: now.0,
        commit_each: false,
        ..DriverOptions::of(&config)
    };
    let driver = &mut TopologyTestDriver::new(&crate::topology("")?.with_time_settings(&config), options)?;
    for batch in inputs.chunk_by(|a, b| (a.topic, a.timestamp_ms) == (b.topic, b.timestamp_ms)) {
        let Some(&Input {
            topic, timestamp_ms, ..
        }) = batch.first()
        else {
            continue;
        };
        if timestamp_ms > driver.now_ms() {
            driver.advance_wall_clock_ms(timestamp_ms - driver.now_ms())?;
        }
        let records = batch
            .iter()
            .map(|input| (Some(input.key.as_bytes()), Some(input.json.as_bytes()), timestamp_ms));
        driver.pipe_all(topic, records)?;
    }
    Report::read(driver)
}

impl Report {
    /// Reads the driver's output topics.
    ///
    /// # Errors
    /// Fails if a record cannot be deserialized.
    pub fn read(driver: &mut TopologyTestDriver) -> Result<Self> {
        let mut report = Report {
            statements: TestOutput::<String, _>::of("statements").read_values_to_list(driver)?,
            alerts: TestOutput::<String, _>::of("alerts").read_values_to_list(driver)?,
            rejects: TestOutput::<String, _>::of("rejects").read_values_to_list(driver)?,
            conflicts: TestOutput::<String, _>::of("conflicts").read_values_to_list(driver)?,
        };
        report.statements.sort_by(|a, b| a.id.cmp(&b.id));
        report.alerts.sort_by(|a, b| a.id.cmp(&b.id));
        Ok(report)
    }
}

impl fmt::Display for Report {
    /// Writes one line for each final statement, correction and alert, then the totals.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut bills: Vec<_> = self
            .statements
            .iter()
            .filter(|statement| statement.kind != StatementKind::Draft)
            .collect();
        bills.sort_by_key(|bill| {
            (
                &bill.customer,
                bill.start,
                bill.kind != StatementKind::Final,
                bill.id.len(),
            )
        });
        let mut meters = BTreeMap::<&str, Decimal>::new();
        for Statement {
            id,
            total,
            credits,
            due,
            lines,
            ..
        } in &bills
        {
            let id = id.escape_debug().to_string();
            writeln!(f, "{id:<52} total {total:>8}  credits {credits:>6}  due {due:>8}")?;
            for Line { meter, quantity, .. } in lines.iter().filter(|line| !line.meter.is_empty()) {
                *meters.entry(meter).or_default() += quantity;
            }
        }
        for Alert { id, value, .. } in &self.alerts {
            writeln!(f, "alert {} at {value}", id.escape_debug())?;
        }
        for (meter, quantity) in meters {
            writeln!(f, "{meter}: {}", quantity.normalized())?;
        }
        let total: Decimal = bills.iter().map(|bill| &bill.total).sum();
        writeln!(f, "total: {total} USD in {} statements", bills.len())
    }
}
