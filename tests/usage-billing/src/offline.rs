//! The same topology on the test driver: no broker, no Java, no threads.

use std::sync::Arc;

use anyhow::Result;
use clap::Parser as _;
use streams_app::{App, AppArgs, Event};
use streams_dsl::{DriverOptions, ErrorHandlers, LogAndContinue, StreamsConfig, TopologyTestDriver};

use crate::data::DataDir;
use crate::feed::{Feed, FeedRecord};
use crate::plain;
use crate::report::{KeyValue, Results, verdict};
use crate::topics::Names;
use crate::topology::{self, OnDeparture};

/// Runs all input through the test driver and returns the contents of the output topics.
///
/// # Errors
/// Fails if the topology fails.
pub fn run(feed: &Feed, names: &Names, on_departure: OnDeparture) -> Result<Results> {
    let config = StreamsConfig::new("", "");
    let topology = topology::build(names, on_departure)?.with_time_settings(&config);
    let handlers = ErrorHandlers {
        deserialization: Arc::new(LogAndContinue),
        dead_letter_topic: Some(names.dead_letters().into()),
        ..ErrorHandlers::default()
    };
    let options = DriverOptions {
        application_id: names.application_id(),
        handlers: Arc::new(handlers),
        partitions: names
            .all()
            .into_iter()
            .map(|(topic, _, partitions)| (topic, partitions))
            .collect(),
        commit_each: false,
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&topology, options)?;
    pipe(&mut driver, &names.planes(), &feed.planes)?;
    pipe(&mut driver, &names.airlines(), &feed.airlines)?;
    pipe(&mut driver, &names.raw(), &feed.departures)?;
    results(&driver, names)
}

/// Bills `data` in memory, prints the invoices and checks them against an independent recomputation.
///
/// # Errors
/// Fails if the files cannot be read or a result is wrong.
pub fn bill(data: &DataDir, crash: bool) -> Result<()> {
    let (feed, expected) = (Feed::read(data, |_| true)?, plain::compute(data, |_| true)?);
    let names = Names::default();
    let mut events = Vec::new();
    for (topic, records) in [
        (names.planes(), &feed.planes),
        (names.airlines(), &feed.airlines),
        (names.raw(), &feed.departures),
    ] {
        events.extend(records.iter().map(|record| {
            let mut event = Event::new(&topic, &*record.key, "").at(record.timestamp_ms);
            event.value.clone_from(&record.value);
            event
        }));
    }
    let mut flags = vec!["usage-billing".to_owned()];
    flags.extend(
        names
            .all()
            .iter()
            .map(|(topic, _, count)| format!("--topic={topic}:{count}")),
    );
    flags.extend(crash.then(|| "--crash".to_owned()));
    let app = App::new(
        "usage-billing",
        topology::build(&names, topology::counting(Arc::default())),
    );
    let app = app;
    let app = app.dead_letters(&names.dead_letters()).sample(|| Ok(events));
    let app = app.report(move |driver| {
        let results = results(driver, &names)?;
        println!("\n{}", results.invoice_table());
        let (cancelled, dead_letters) = (results.cancelled, results.dead_letters.len());
        println!("cancelled, not billed: {cancelled}; dead letters: {dead_letters}");
        Ok(verdict(&results, &expected, &feed)?)
    });
    let _ = app.args(AppArgs::try_parse_from(flags)?).try_run()?;
    Ok(())
}

fn results(driver: &TopologyTestDriver, names: &Names) -> Result<Results> {
    Results::from_topics(names, |topic| {
        Ok(driver
            .read_all(topic)
            .into_iter()
            .map(|record| -> KeyValue { (record.key, record.value) })
            .collect())
    })
}

fn pipe(driver: &mut TopologyTestDriver, topic: &str, records: &[FeedRecord]) -> Result<()> {
    let records = records.iter();
    let records = records.map(|record| {
        (
            Some(record.key.as_bytes()),
            record.value.as_deref(),
            record.timestamp_ms,
        )
    });
    Ok(driver.pipe_all(topic, records)?)
}
