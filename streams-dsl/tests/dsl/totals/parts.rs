//! When one record becomes several and some of them fail, the others are in no dead letter.

use streams_core::dead_letters::RedriveNotes;

use super::*;
use crate::common::pipe;

fn reject_large(units: i64) -> Result<i64, BoxError> {
    if units >= 10 { Err("no price".into()) } else { Ok(units) }
}

/// Returns the tens and the ones of a number, or two halves from 100 on.
fn split(units: i64) -> [i64; 2] {
    if units >= 100 {
        [units / 2; 2]
    } else {
        [units - units % 10, units % 10]
    }
}

const SPLITS: [fn(&Stream) -> Stream; 2] = [
    |s| s.flat_map(|key, units| split(*units).map(|part| (key.clone(), part))),
    |s| s.flat_map_values(|_, units| split(*units)),
];

fn run(units: i64, build: impl FnOnce(&Stream) -> Stream) -> TopologyTestDriver {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        build(&b.stream("in")).to("out");
    });
    pipe(&mut driver, "in", "acme", units, time(10, 0));
    driver
}

fn is_redriven(driver: &TopologyTestDriver) -> bool {
    redrives::plan(driver, &mut RedriveNotes::default(), &dropped(driver)[0]).is_ok()
}

#[test]
fn the_dead_letter_has_only_the_part_that_failed() {
    for split in SPLITS {
        let driver = run(47, |s| split(s).try_map_values(|_, units| reject_large(*units)));
        assert_eq!(results(&driver), [7]);
        assert_eq!(dropped_units(&driver), [(DropReason::Failed, 40)]);
    }
}

#[test]
fn a_record_whose_parts_all_fail_is_one_dead_letter() {
    for split in SPLITS {
        let driver = run(100, |s| split(s).try_map_values(|_, units| reject_large(*units)));
        assert_eq!(dropped_units(&driver), [(DropReason::Failed, 100)]);
        assert!(is_redriven(&driver));
    }
}

#[test]
fn a_part_without_a_serde_keeps_its_record_which_is_not_redriven() {
    struct Line(i64);
    let driver = run(47, |s| {
        let lines = s.flat_map_values(|_, units| split(*units).map(Line));
        lines.try_map_values(|_, line| reject_large(line.0))
    });
    assert_eq!(results(&driver), [7]);
    assert_eq!(dropped_units(&driver), [(DropReason::Failed, 47)]);
    assert!(!is_redriven(&driver));
}

#[test]
fn a_part_of_a_final_result_is_kept_without_the_others() {
    let mut driver = run(47, |s| {
        let sums = units(&final_sums(hours(s, 0), "sums"));
        SPLITS[1](&sums).try_map_values(|_, units| reject_large(*units))
    });
    pipe(&mut driver, "in", "acme", 0, time(20, 0));
    assert_eq!(results(&driver), [7]);
    assert_eq!(dropped_units(&driver), [(DropReason::Failed, 40)]);
}

#[test]
fn the_dead_letter_of_one_pair_is_marked_as_a_part() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        let (usage, other) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
        let pairs = usage.join(&other, |_, a, b| a + b, JoinWindows::of(HOUR).grace(MINUTE));
        pairs.try_map_values(|_, sum| reject_large(*sum)).to("out");
    });
    pipe(&mut driver, "other", "acme", 40, time(10, 0));
    pipe(&mut driver, "other", "acme", 2, time(10, 1));
    pipe(&mut driver, "in", "acme", 5, time(10, 2));
    assert_eq!(results(&driver), [7]);
    let [letter] = &dropped(&driver)[..] else {
        panic!("not one record")
    };
    assert!(letter.details().unwrap().released_by.is_some());
}

/// Forwards 40 units a minute after each record.
struct Ticker;

impl Processor<String, i64, String, i64> for Ticker {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let timers = cx.timers::<String>("timers")?;
        timers.set(cx, record.key, Timer::event_time(record.timestamp_ms + MINUTE_MS))
    }

    fn on_timer(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        timer: Record<'_, String, Timer>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(timer.with_value(&40))?)
    }
}

#[test]
fn the_output_of_a_timer_can_be_a_dead_letter() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let ticks = b
            .stream::<String, i64>("in")
            .process_with(|| Ticker, Connect::stores(["timers"]));
        ticks.try_map_values(|_, units| reject_large(*units)).to("out");
    });
    pipe(&mut driver, "in", "acme", 1, time(10, 0));
    pipe(&mut driver, "in", "zeta", 1, time(10, 5));
    assert_eq!(dropped_units(&driver), [(DropReason::Failed, 40)]);
}
