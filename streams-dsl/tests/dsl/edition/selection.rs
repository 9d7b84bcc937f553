//! What selecting the edition changes, and the warning without it.

use streams_core::__private::edition_warning;

use super::*;
use crate::common::pipe;

fn sums_by_project(b: &StreamsBuilder) {
    let by_project = b.stream::<String, i64>("in").select_key(|_, _| "project".to_owned());
    units(&final_sums(hours(&by_project, 0), "sums")).to("out");
}

/// Writes 600 records to each of two partitions, a minute apart, and then closes their windows.
fn backlog(driver: &mut TopologyTestDriver, from_hour: i64) {
    let write = |driver: &mut TopologyTestDriver| {
        for (at, key) in keys_of_two_partitions().into_iter().enumerate() {
            for minute in 0..600 {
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
    assert_eq!(total(edition()), 1_200);
    assert!(total(StreamsConfig::new("app", "")) < 1_200);
}

#[test]
fn open_windows_survive_the_adoption() {
    let mut driver = try_start(&released(), 2, sums_by_project).unwrap();
    backlog(&mut driver, 0);
    pipe(&mut driver, "in", "a", 7, time(11, 30));
    driver
        .restart_with(built(sums_by_project).with_time_settings(&edition()))
        .unwrap();
    backlog(&mut driver, 12);
    assert_eq!(results(&driver).iter().sum::<i64>(), 2_407);
}

#[test]
fn a_shared_metadata_entry_stops_the_start() {
    let build = |b: &StreamsBuilder| drop(final_sums(hours(&b.stream("in"), 0), "standing"));
    assert!(try_start(&released(), 1, build).is_ok());
    let error = try_start(&edition(), 1, build).err().unwrap().to_string();
    assert!(error.contains("rename the store"), "{error}");
}

fn warning(config: &StreamsConfig, build: impl FnOnce(&StreamsBuilder)) -> Option<String> {
    let topology = built(build).with_time_settings(config);
    edition_warning(&topology, &topology.plan("app", &Default::default()).unwrap(), config)
}

#[test]
fn only_a_topology_that_can_lose_records_gets_the_warning() {
    let copy = |b: &StreamsBuilder| drop(b.stream::<String, i64>("in").to("out"));
    let with_late = |b: &StreamsBuilder| {
        let windows = hours(&b.stream("in"), 0);
        windows.late(&windows.count("counts")).to("late");
    };
    assert_eq!(warning(&released(), copy), None);
    assert_eq!(warning(&released(), with_late), None);
    assert_eq!(warning(&edition(), sums_by_project), None);
    let text = warning(&released(), sums_by_project).unwrap();
    assert!(text.contains("too late") && text.contains("Edition::V2027"), "{text}");
    let skipping = released().processing_exception_handler(OnError::Continue);
    assert!(warning(&skipping, copy).unwrap().contains("skipped"));
}

#[test]
fn a_table_that_can_close_windows_gets_the_warning() {
    let priced = |b: &StreamsBuilder| {
        let usage = b.stream::<String, i64>("in");
        let priced = usage.join_table(&b.table::<String, i64>("prices"), |_, units, price| units * price);
        let windows = hours(&priced, 0);
        windows.late(&windows.count("counts")).to("late");
    };
    assert!(warning(&released(), priced).unwrap().contains("another input"));
    assert_eq!(warning(&released().windows_follow_own_inputs(true), priced), None);
}
