//! The delay of a processor upstream of a window.

use std::time::Duration;

use super::*;
use crate::common::pipe;

struct Forward;

impl FixedKeyProcessor<String, i64, i64> for Forward {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(record)?)
    }
}

fn hourly_then_daily(stream: &Stream) {
    let hourly = units(&final_sums(hours(stream, 0), "hours")).select_key(|_, _| "all".to_owned());
    units(&final_sums(
        hourly
            .group_by_key()
            .windowed_by(TimeWindows::of(DAY).grace(Duration::ZERO)),
        "days",
    ))
    .to("out");
}

pub(super) fn with_store(b: &StreamsBuilder, connect: Connect) -> Stream {
    b.add_state_store(Stores::key_value::<String, i64>("notes"));
    b.stream("in").process_values_with(|| Forward, connect.store("notes"))
}

/// One customer sends 7 units and pauses, while another continues in its own partition.
fn total(build: impl FnOnce(&StreamsBuilder)) -> Result<i64, BoxError> {
    let mut driver = try_start(&defaults(), 2, build)?;
    let [quiet, busy] = keys_of_two_partitions();
    pipe(&mut driver, "in", quiet, 7, time(0, 10));
    for hour in 0..52 {
        pipe(&mut driver, "in", busy, 0, time(hour, 20));
    }
    pipe(&mut driver, "in", quiet, 0, time(52, 0));
    Ok(results(&driver).iter().sum())
}

#[test]
fn a_processor_without_stores_has_no_delay() {
    let build = |b: &StreamsBuilder| hourly_then_daily(&b.stream("in").process_values(|| Forward));
    assert_eq!(total(build).unwrap(), 7);
}

#[test]
fn another_processor_before_a_window_must_declare_its_delay() {
    let error = total(|b| hourly_then_daily(&with_store(b, Connect::named("enrich")).repartition()));
    let error = error.unwrap_err().to_string();
    assert!(error.contains("enrich") && error.contains("with_max_delay"), "{error}");
    let declared = Connect::default().with_max_delay(Duration::ZERO);
    assert_eq!(total(|b| hourly_then_daily(&with_store(b, declared))).unwrap(), 7);
}

#[test]
fn a_processor_that_no_window_follows_declares_nothing() {
    assert_eq!(total(|b| drop(with_store(b, Connect::default()).to("out"))).unwrap(), 7);
}

#[test]
fn a_join_waits_for_results_that_pass_a_processor() {
    let mut driver = start(&defaults(), |b| {
        let sums = units(&final_sums(hours(&b.stream("in"), 9), "hours")).process_values(|| Forward);
        let other = b.stream::<String, i64>("other");
        sums.join(&other, |_, a, b| a + b, JoinWindows::of(MINUTE).grace(Duration::ZERO))
            .to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    pipe(&mut driver, "other", "acme", 100, time(10, 10));
    for hour in 11..22 {
        pipe(&mut driver, "other", "zeta", 0, time(hour, 0));
    }
    assert_eq!(results(&driver), [107]);
}

/// A missing entry would be taken from the disk, and each start would lengthen the wait again.
#[test]
fn a_delay_that_falls_to_zero_stays_committed() {
    let topology =
        |delay| move |b: &StreamsBuilder| hourly_then_daily(&with_store(b, Connect::default().with_max_delay(delay)));
    let mut driver = start(&defaults(), topology(2 * HOUR));
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    driver.restart_with(built(topology(Duration::ZERO))).unwrap();
    driver.restart().unwrap();
    pipe(&mut driver, "in", "acme", 7, time(10, 20));
    let entries = ["delay~notes", "extra~hours"].map(|key| formats::entry(&driver, "in", key));
    assert_eq!(entries, [Some(0), Some(120 * MINUTE_MS)]);
}
