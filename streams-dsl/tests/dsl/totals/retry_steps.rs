//! Windows after a retry step wait for its delays, and no longer.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::*;
use crate::common::pipe;

/// Bills by the hour, without a grace period, after a step that fails `failures` times for 100 units.
fn billing(failures: usize) -> impl FnOnce(&StreamsBuilder) {
    move |b| {
        let failed = AtomicUsize::new(0);
        let check = move |_: &String, units: &i64, _: &Attempt| {
            if *units == 100 && failed.fetch_add(1, Ordering::Relaxed) < failures {
                return Err("unavailable");
            }
            Ok(*units)
        };
        let retries = Retries::named("check", [MINUTE, 10 * MINUTE]);
        let checked = b.stream::<String, i64>("in").map_values_with_retries(retries, check);
        units(&final_sums(hours(&checked, 0), "sums")).to("out");
    }
}

#[test]
fn another_partition_closes_the_window() {
    let [quiet, busy] = keys_of_two_partitions();
    let mut driver = try_start(&defaults(), 2, billing(0)).unwrap();
    pipe(&mut driver, "in", quiet, 7, time(10, 10));
    pipe(&mut driver, "in", busy, 0, time(11, 10));
    assert_eq!(results(&driver), [0; 0]);
    pipe(&mut driver, "in", busy, 0, time(11, 11));
    assert_eq!(results(&driver), [7]);
}

#[test]
fn log_time_closes_the_window_after_the_last_retry() {
    for failures in 0..=2 {
        let mut driver = start(&log_time(), billing(failures));
        wait_until(&mut driver, time(72, 10));
        pipe(&mut driver, "in", "acme", 7, time(72, 10));
        wait_until(&mut driver, time(72, 59));
        pipe(&mut driver, "in", "acme", 100, time(72, 59));
        for minute in 0..15 {
            wait_until(&mut driver, time(73, minute));
            pipe(&mut driver, "in", "acme", 0, time(73, minute));
        }
        assert_eq!(results(&driver), [107], "{failures} failures");
        assert_eq!(dropped_units(&driver), [], "{failures} failures");
    }
}

#[test]
fn log_time_closes_the_window_without_input() {
    let mut driver = start(&log_time(), billing(0));
    pipe(&mut driver, "in", "acme", 7, time(72, 0));
    wait_until(&mut driver, time(73, 12));
    assert_eq!(results(&driver), [7]);
}

#[test]
fn a_final_result_is_retried() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let sums = units(&final_sums(hours(&b.stream("in"), 0), "sums"));
        let charge = |_: &String, units: &i64, attempt: &Attempt| match attempt.number {
            1 => Err("unavailable"),
            _ => Ok(*units),
        };
        sums.map_values_with_retries(Retries::named("charge", [MINUTE]), charge)
            .to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "in", "acme", 0, time(11, 10));
    wait_until(&mut driver, time(72, 2));
    assert_eq!((results(&driver), dropped_units(&driver)), (vec![7], vec![]));
}
