//! Aggregations of streams, sessions, suppressed tables.

use super::*;

fn counts(windows: impl FnOnce(&KGroupedStream<Text, Text>) -> KStream<String, i64>) -> Run {
    run(|b| {
        windows(&b.stream::<Text, Text>("in").group_by_key()).to("out");
    })
}

#[test]
fn null_values_are_dropped_by_sliding_windows_and_counted_by_sessions() {
    let records = [(Some("a"), None::<&str>, at(100)), (None, Some("v"), at(101))];
    let one =
        |key: &Windowed<Text>, count: &Option<i64>| (key.key.clone().unwrap_or_default(), count.unwrap_or_default());
    counts(|grouped| {
        let sliding = grouped.windowed_by(SlidingWindows::of(ms(10)).grace(std::time::Duration::ZERO));
        sliding.count("c").to_stream().map(one)
    })
    .pipe("in", records)
    .gives("out", NOTHING)
    .dropped(2);
    counts(|grouped| {
        let sessions = grouped.windowed_by(SessionWindows::of(ms(10)).grace(std::time::Duration::ZERO));
        sessions.count("c").to_stream().map(one)
    })
    .pipe("in", records)
    .gives("out", [("a", 1, at(100))])
    .dropped(1);
}

#[test]
fn window_and_session_results_have_expected_timestamps_and_headers() {
    let mut driver = driver(|b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        let windows = TimeWindows::of(ms(100)).grace(ms(100));
        grouped.windowed_by(windows).count("w").to_stream().to("windows");
        let sessions = SessionWindows::of(ms(100)).grace(ms(100));
        grouped.windowed_by(sessions).count("s").to_stream().to("sessions");
    });
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 50, "a");
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 40, "b");
    let own = |marks: &[(i64, &str)]| -> Vec<(i64, String)> {
        marks.iter().map(|(time, names)| (*time, (*names).to_owned())).collect()
    };
    assert_eq!(marks(&mut driver, "windows"), own(&[(50, "a"), (50, "b")]));
    // The second record makes a longer session: the first one is deleted.
    assert_eq!(marks(&mut driver, "sessions"), own(&[(50, ""), (50, ""), (50, "")]));
}

#[test]
fn each_input_of_cogrouped_windows_has_a_stream_time_of_its_own() {
    use crate::common::{driver_with, in_arrival_order, longs, pipe};
    let build = |b: &StreamsBuilder| {
        let of = |topic: &str| b.stream::<String, i64>(topic).group_by_key();
        let cogrouped = of("a")
            .cogroup(|_, value, sum: i64| sum + value)
            .cogroup(&of("b"), |_, value, sum| sum + value);
        let windows = cogrouped.windowed_by(TimeWindows::of(ms(10)).grace(std::time::Duration::ZERO));
        let sums = windows.aggregate(|| 0, "sums").to_stream();
        sums.select_key(|it, _| format!("{}@{}", it.key, it.window.start_ms))
            .to("out");
    };
    let mut driver = driver_with(build, in_arrival_order());
    for (topic, value, time_ms) in [("a", 1, 5), ("a", 2, 30), ("a", 4, 6), ("b", 8, 7)] {
        pipe(&mut driver, topic, "k", value, time_ms);
    }
    let sums = [("k@0", 1, 5), ("k@30", 2, 30), ("k@0", 9, 7)];
    let sums = sums.map(|(window, sum, time_ms)| (window.to_owned(), Some(sum), time_ms));
    assert_eq!(longs(&driver, "out"), sums);
    assert_eq!(driver.dropped_records(), 1);
}

#[test]
fn null_aggregate_deletes_its_row_and_emits_a_tombstone() {
    run(|b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        let keep = |_: &String, value: &i64, sum: Option<i64>| (*value != 0).then(|| sum.unwrap_or(0) + value);
        grouped.aggregate_opt(keep, "sums").to_stream().to("out");
    })
    .pipe("in", [("a", 3, at(0)), ("a", 0, at(1)), ("a", 4, at(2))])
    .gives(
        "out",
        [("a", Some(3), at(0)), ("a", None, at(1)), ("a", Some(4), at(2))],
    );
}

#[test]
fn suppress_follows_its_own_stream_time_and_emits_tombstones() {
    run(|b| {
        let table = b.table::<String, i64>("in");
        table
            .suppress(Suppressed::until_time_limit(ms(10)))
            .to_stream()
            .to("out");
    })
    .pipe("in", [("a", Some(1), at(0)), ("a", None, at(9)), ("b", Some(2), at(9))])
    .gives("out", NOTHING)
    .pipe("in", [("c", Some(3), at(10))])
    .gives("out", [("a", None::<i64>, at(9))]);
}

#[test]
fn records_of_one_key_join_sessions_within_the_gap_on_either_side() {
    run(|b| {
        let grouped = b.stream::<String, i64>("in").group_by_key();
        let sessions = grouped.windowed_by(SessionWindows::of(ms(10)).grace(ms(50)));
        sessions.count("counts").to_stream().to("out");
    })
    .pipe(
        "in",
        [("a", 1, at(0)), ("a", 1, at(20)), ("a", 1, at(10)), ("a", 1, at(31))],
    )
    .gives(
        "out",
        [
            (session("a", 0, 0), Some(1), at(0)),
            (session("a", 20, 20), Some(1), at(20)),
            (session("a", 0, 0), None, at(0)),
            (session("a", 20, 20), None, at(20)),
            (session("a", 0, 20), Some(3), at(20)),
            (session("a", 31, 31), Some(1), at(31)),
        ],
    );
}
