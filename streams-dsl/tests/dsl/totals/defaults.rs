//! A program that sets nothing gets the right total.

use super::*;
use crate::common::pipe;

fn sums_by_project(b: &StreamsBuilder) {
    let by_project = b.stream::<String, i64>("in").select_key(|_, _| "project".to_owned());
    units(&final_sums(hours(&by_project, 0), "sums")).to("out");
}

/// Writes 60 units to each of two partitions, ten minutes apart, and then closes their windows.
fn backlog(driver: &mut TopologyTestDriver, from_hour: i64) {
    let write = |driver: &mut TopologyTestDriver| {
        for (at, key) in keys_of_two_partitions().into_iter().enumerate() {
            for minute in (0..600).step_by(10) {
                pipe(driver, "in", key, 1, time(from_hour, minute));
                // The second partition has more records, and so advances more slowly.
                for _ in 0..3 * at {
                    pipe(driver, "in", key, 0, time(from_hour, minute));
                }
            }
            pipe(driver, "in", key, 0, time(from_hour + 11, 0));
        }
        Ok(())
    };
    driver.with_backlog(write).unwrap();
}

#[test]
fn a_backlog_is_billed_completely() {
    let total = |config: StreamsConfig| {
        let mut driver = try_start(&config, 2, sums_by_project).unwrap();
        backlog(&mut driver, 0);
        results(&driver).iter().sum::<i64>()
    };
    assert_eq!(total(defaults()), 120);
    assert!(total(arrival()) < 120);
}

#[test]
fn a_shared_metadata_entry_stops_the_start() {
    let build = |b: &StreamsBuilder| drop(final_sums(hours(&b.stream("in"), 0), "standing"));
    let error = try_start(&defaults(), 1, build).err().unwrap().to_string();
    assert!(error.contains("rename the store"), "{error}");
}

/// The options of a test have the order of production, whether or not they come from a configuration.
#[test]
fn every_way_to_start_a_driver_has_the_order_of_its_settings() {
    let total = |topology: Topology, mut options: DriverOptions| {
        options.partitions.insert("in".to_owned(), 2);
        let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
        backlog(&mut driver, 0);
        results(&driver).iter().sum::<i64>()
    };
    let topology = built(sums_by_project);
    assert_eq!(total(topology.clone(), DriverOptions::default()), 120);
    assert_eq!(total(topology.clone(), DriverOptions::of(&defaults())), 120);
    let in_arrival_order = total(topology.clone(), DriverOptions::of(&arrival()));
    assert!(in_arrival_order < 120);
    let configured = topology.with_time_settings(&arrival());
    assert_eq!(total(configured, DriverOptions::default()), in_arrival_order);
}

#[test]
fn at_most_once_runs_only_in_arrival_order() {
    let guarantee = streams_dsl::ProcessingGuarantee::AtMostOnce;
    let copy = built(|b| drop(b.stream::<String, i64>("in").repartition().to("out")));
    let mut unconfigured = DriverOptions::default();
    unconfigured.settings.guarantee = guarantee;
    let configured = DriverOptions::of(&arrival().processing_guarantee(guarantee));
    for options in [unconfigured.clone(), configured] {
        let mut driver = TopologyTestDriver::new(&copy, options).unwrap();
        pipe(&mut driver, "in", "acme", 7, 0);
        assert_eq!(results(&driver), [7]);
    }
    for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
        let config = defaults().processing_order(order).processing_guarantee(guarantee);
        for started in [
            TopologyTestDriver::new(&copy, DriverOptions::of(&config)),
            TopologyTestDriver::new(&copy.clone().with_time_settings(&config), unconfigured.clone()),
        ] {
            let error = started.err().unwrap().to_string();
            assert!(error.contains("`processing.order=arrival`"), "{error}");
        }
    }
}

#[test]
fn a_removed_setting_is_an_error_that_says_to_delete_it() {
    for (key, value) in [
        ("edition", "2027"),
        ("state.compact.rows", "false"),
        ("windows.follow.own.inputs", "true"),
    ] {
        let error = defaults().property(key, value).unwrap_err().to_string();
        assert!(error.contains(key) && error.contains("delete the setting"), "{error}");
    }
}
