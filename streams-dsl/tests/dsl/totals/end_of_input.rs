//! At the end of its files, a run closes every window and buffer, and nothing else.

use streams_core::test_driver::{LeftOut, close_windows, left_out};

use super::*;
use crate::common::pipe;

fn sum(_: &String, units: &i64, sum: i64) -> i64 {
    sum + units
}

/// It is passed a silent stream for its other side, and then its input.
type Step = fn(&Stream, &Stream) -> Stream;

/// Each passes every unit on once, when it closes.
const STEPS: [Step; 8] = [
    |_, s| finals(hours(s, 1)),
    |_, s| {
        units(
            &hours(s, 0)
                .reduce(sum, unnamed())
                .suppress(Suppressed::until_window_closes()),
        )
    },
    |_, s| {
        let sessions = s.group_by_key().windowed_by(SessionWindows::of(HOUR).grace(MINUTE));
        units(
            &sessions
                .emit_strategy(EmitStrategy::OnWindowClose)
                .reduce(sum, unnamed()),
        )
    },
    |_, s| {
        let months = CalendarWindows::of(Calendar::months("Europe/Berlin")).grace(DAY);
        finals(s.group_by_key().windowed_by(months))
    },
    |_, s| {
        let sums = hours(s, 0).collect(|_, values| values.sum::<i64>(), unnamed());
        sums.select_key(|hour, _| hour.key.clone())
    },
    |other, s| s.left_join(other, |_, units, _| *units, JoinWindows::of(HOUR).grace(HOUR)),
    |other, s| {
        let rows = other.map_values(|_, price| Some(*price));
        let prices = rows.to_table(unnamed().versioned(100 * DAY));
        s.left_join_table_with(&prices, |_, units, _| *units, Joined::default().grace(HOUR))
    },
    |other, s| {
        let both = s.group_by_key().cogroup(sum).cogroup(&other.group_by_key(), sum);
        let sums = both
            .windowed_by(TimeWindows::of(HOUR).grace(HOUR))
            .aggregate(|| 0, unnamed());
        units(&sums.suppress(Suppressed::until_window_closes()))
    },
];

fn unnamed() -> Materialized<String, i64> {
    Materialized::unnamed()
}

fn finals(windows: TimeWindowedKStream<String, i64>) -> Stream {
    units(
        &windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .reduce(sum, unnamed()),
    )
}

#[test]
fn any_two_steps_emit_every_unit() {
    for (config, partitions) in [(defaults(), 2), (arrival(), 1)] {
        for (first, second) in (0..STEPS.len()).flat_map(|first| (0..STEPS.len()).map(move |second| (first, second))) {
            let build = |b: &StreamsBuilder| {
                let results = STEPS[first](&b.stream("other"), &b.stream("in"));
                STEPS[second](&b.stream("prices"), &results).to("out");
            };
            let mut driver = try_start(&config, partitions, build).unwrap();
            let [one, other] = keys_of_two_partitions();
            pipe(&mut driver, "in", one, 1, time(10, 10));
            pipe(&mut driver, "in", other, 20, time(10, 20));
            pipe(&mut driver, "in", one, 300, time(11, 10));
            close_windows(&mut driver).unwrap();
            let case = format!("steps {first} and {second} on {partitions} partitions");
            let dropped: i64 = dropped_units(&driver).iter().map(|(_, units)| units).sum();
            assert_eq!(results(&driver).iter().sum::<i64>() + dropped, 321, "{case}");
            // In arrival order, one key's result can make that of another late in the next window.
            assert!(
                dropped == 0 || config.processing_order == ProcessingOrder::Arrival,
                "{case}"
            );
            assert_eq!(driver.out_of_order_records(), 0, "{case}");
        }
    }
}

/// Forwards 100 units a day after each record.
struct Reminder;

impl Processor<String, i64, String, i64> for Reminder {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let timers = cx.timers::<String>("timers")?;
        timers.set(
            cx,
            record.key,
            Timer::event_time(record.timestamp_ms + 24 * 60 * MINUTE_MS),
        )
    }

    fn on_timer(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        timer: Record<'_, String, Timer>,
    ) -> Result<(), BoxError> {
        Ok(cx.forward(timer.with_value(&100))?)
    }
}

#[test]
fn no_timer_fires_and_no_row_expires() {
    let mut driver = start(&defaults(), |b| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let usage = b.stream::<String, i64>("in");
        usage.process_with(|| Reminder, Connect::stores(["timers"])).to("out");
        units(&final_sums(hours(&usage, 0), "sums")).to("out");
    });
    pipe(&mut driver, "in", "acme", 7, time(10, 10));
    close_windows(&mut driver).unwrap();
    assert_eq!(results(&driver), [7]);
    let row = driver.window_value::<String, i64>("sums", &"acme".to_owned(), time(10, 0));
    assert!(row.unwrap().is_some());
}

#[test]
fn the_records_without_a_result_are_counted_once_even_after_a_crash() {
    let mut driver = start(&defaults(), |b| {
        let usage = b.stream::<String, i64>("in");
        let (prices, names) = (b.table::<String, i64>("prices"), b.global_table::<String, i64>("other"));
        usage.join_table(&prices, |_, a, b| a * b).to("out");
        usage.left_join_table(&prices, |_, units, _| *units).to("out");
        usage
            .join_global(&names, |key, _| key.clone(), |_, a, b| a * b)
            .to("out");
        usage.split().branch("large", |_, units| *units > 10).to("out");
        usage.late(&usage.drop_duplicates(MINUTE, "seen")).to("late");
        drop(hours(&usage, 0).count("counts"));
    });
    driver.crash_after(2);
    pipe(&mut driver, "in", "acme", 7, time(20, 0));
    pipe(&mut driver, "in", "acme", 100, time(10, 0));
    assert_eq!(driver.crashes(), 1);
    let expected = LeftOut {
        dropped: 1,
        unmatched: 4,
        unbranched: 1,
    };
    assert_eq!(left_out(&driver), expected);
}

#[test]
fn an_inner_join_of_streams_counts_the_records_that_never_found_a_match() {
    let mut driver = start(&defaults(), |b| {
        let (left, right) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("other"));
        left.join(&right, |_, a, b| a + b, JoinWindows::of(HOUR).grace(HOUR))
            .to("out");
    });
    streams_core::test_driver::count_unmatched(&mut driver);
    pipe(&mut driver, "in", "acme", 1, time(10, 0));
    pipe(&mut driver, "in", "acme", 2, time(10, 0));
    pipe(&mut driver, "in", "zeta", 4, time(10, 5));
    assert_eq!(left_out(&driver).unmatched, 3);
    pipe(&mut driver, "other", "acme", 10, time(10, 30));
    pipe(&mut driver, "other", "acme", 20, time(10, 40));
    pipe(&mut driver, "other", "zeta", 40, time(20, 0));
    assert_eq!(results(&driver), [11, 12, 21, 22]);
    assert_eq!(left_out(&driver).unmatched, 2);
}
