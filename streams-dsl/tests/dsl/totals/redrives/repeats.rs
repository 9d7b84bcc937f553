//! A reprocessing run repeats a redrive although its task restarts or makes calls, or else it stops.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_core::topology::replay_options;

use super::super::formats::entry;
use super::*;

/// Whether the usage passes a call before its price is looked up.
#[derive(Clone)]
enum Call {
    None,
    /// It fails for 100 units while this is set.
    FailsIf(Arc<AtomicBool>),
}

fn topology(call: &Call, notes: &RedriveNotes) -> Topology {
    let mut topology = built(|b| {
        let usage = b.stream::<String, i64>("in").select_key(|key, _| key.to_uppercase());
        let usage = match call.clone() {
            Call::None => usage.repartition_with(Repartitioned::named("usage")),
            Call::FailsIf(is_down) => usage.map_async("usage", move |_, units, _| {
                let fails = units == 100 && is_down.load(Ordering::Relaxed);
                std::future::ready(if fails { Err("down") } else { Ok(units) })
            }),
        };
        let price = |_: &String, units: &i64, price: Option<&i64>| match (units, price) {
            (100, None) => Err(BoxError::from("no price")),
            _ => Ok(*units),
        };
        usage
            .try_left_join_table(&b.table::<String, i64>("prices"), price)
            .to("out");
    });
    replay_options(&mut topology).redrives = notes.clone().into();
    topology
}

/// Loses 100 units, and bills 7.
fn begin(config: &StreamsConfig, call: &Call, notes: &RedriveNotes) -> Service {
    let options = DriverOptions::of(&with_dead_letters(config.clone()));
    let driver = TopologyTestDriver::new(&topology(call, notes), options).unwrap();
    let sent = RedriveNotes::default();
    let mut service = Service { driver, sent };
    service.send(100, time(10, 0));
    service.send(7, time(10, 1));
    service
}

/// Adds the price, and returns the total.
fn finish(service: &mut Service) -> Result<i64, BoxError> {
    let mut send = |topic, key: &str, value: i64, time_ms| {
        let (key, value) = (Some(key.as_bytes()), value.to_be_bytes());
        service.driver.pipe(topic, key, Some(&value), time_ms, Headers::empty())
    };
    send("prices", "ACME", 1, time(10, 5))?;
    send("in", "acme", 0, time(10, 5))?;
    Ok(service.values("out").iter().sum())
}

fn live_notes(config: &StreamsConfig, call: &Call) -> RedriveNotes {
    let mut live = begin(config, call, &RedriveNotes::default());
    assert_eq!(finish(&mut live).unwrap(), 7);
    assert_eq!(live.redrive(), [SENT]);
    assert_eq!(live.values("out"), [7, 100]);
    live.letters();
    live.sent
}

#[test]
fn a_waiting_copy_outlasts_restarts_of_its_task() {
    for config in [defaults(), arrival()] {
        let mut run = begin(&config, &Call::None, &live_notes(&config, &Call::None));
        // This is the fixture of the entries.
        let entries =
            |run: &Service| ["repeat-time:", "repeats:"].map(|key| entry(&run.driver, "app-usage-repartition", key));
        assert!(matches!(entries(&run), [Some(time_ms), Some(_)] if time_ms == time(10, 5)));
        for _ in 0..6 {
            run.driver.restart().unwrap();
        }
        assert_eq!(finish(&mut run).unwrap(), 107);
        run.driver.restart().unwrap();
        run.send(0, time(11, 0));
        assert_eq!((run.values("out"), entries(&run)), (vec![7, 100], [None; 2]));
    }
}

#[test]
fn another_process_stops_where_it_needs_the_copy() {
    for config in [defaults(), arrival()] {
        let notes = live_notes(&config, &Call::None);
        let mut run = begin(&config, &Call::None, &notes);
        run.driver.restart_with(topology(&Call::None, &notes)).unwrap();
        let error = finish(&mut run).unwrap_err().to_string();
        assert!(error.contains("the process that held the record"), "{error}");
    }
}

#[test]
fn a_run_that_continues_as_an_application_redrives_the_record_itself() {
    let mut run = begin(&defaults(), &Call::None, &live_notes(&defaults(), &Call::None));
    let ordinary = topology(&Call::None, &RedriveNotes::default());
    run.driver.restart_with(ordinary).unwrap();
    assert_eq!(finish(&mut run).unwrap(), 7);
    assert_eq!(run.redrive(), [SENT]);
    assert_eq!(run.values("out"), [7, 100]);
}

#[test]
fn a_copy_gets_the_result_of_its_originals_call_or_stops_the_run() {
    for config in [defaults(), arrival()] {
        let is_down = Arc::new(AtomicBool::new(false));
        let call = Call::FailsIf(Arc::clone(&is_down));
        let notes = live_notes(&config, &call);
        assert_eq!(finish(&mut begin(&config, &call, &notes)).unwrap(), 107);

        is_down.store(true, Ordering::Relaxed);
        let error = finish(&mut begin(&config, &call, &notes)).unwrap_err().to_string();
        assert!(error.contains("has failed in this run"), "{error}");
    }
}
