//! Calendar windows with a time zone per key.

use streams_dsl::prelude::*;
use streams_dsl::serdes::{Serde, Utf8};
use streams_dsl::testing::{Run, at, run};
use streams_dsl::{KGroupedStream, Zoned, ZonedWindows};

const HOUR_MS: i64 = 3_600_000;
/// Midnight on 30 March 2025 in both Lagos and Berlin. The day has 24 hours in Lagos and 23 in Berlin.
const SPRING_MS: i64 = 1_743_289_200_000;
const BERLIN: &str = "Europe/Berlin";
const LAGOS: &str = "Africa/Lagos";

fn hour(hours: i64) -> i64 {
    SPRING_MS + hours * HOUR_MS
}

/// Groups a stream whose keys are the names of zones.
fn grouped(builder: &StreamsBuilder) -> KGroupedStream<Zoned<String>, i64> {
    let stream = builder.stream::<String, i64>("in");
    stream.group_by(|zone, _| Zoned::new("customer".to_owned(), zone.parse().unwrap()))
}

/// Returns the zone and the window's bounds, in minutes from [`SPRING_MS`].
fn describe(key: &Windowed<Zoned<String>>) -> String {
    let [start, end] = [key.window.start_ms, key.window.end_ms].map(|ms| (ms - SPRING_MS) / 60_000);
    format!("{} {start}..{end}", key.key.zone)
}

/// Checks that each day closes at midnight in its own zone, not in the order of the starts.
fn check_finals(test: Run) {
    let none: [(&str, i64, _); 0] = [];
    test.pipe(
        "in",
        [
            (LAGOS, 1, at(hour(0))),
            (BERLIN, 2, at(hour(0))),
            ("+00:30", 4, at(hour(1))),
        ],
    )
    .pipe("in", [(BERLIN, 8, at(hour(23) - 1))])
    .gives("out", none)
    .restart()
    .pipe("in", [(LAGOS, 16, at(hour(23)))])
    .gives("out", [("Europe/Berlin 0..1380", 10, at(hour(23) - 1))])
    .restart()
    .pipe("in", [(BERLIN, 32, at(hour(22))), (BERLIN, 64, at(hour(25)))])
    .gives(
        "out",
        [
            ("Africa/Lagos 0..1440", 17, at(hour(23))),
            ("+00:30 30..1470", 4, at(hour(1))),
        ],
    )
    .dropped(1);
}

#[test]
fn each_window_is_emitted_once_when_its_own_day_ends() {
    check_finals(run(|b| {
        let days = grouped(b)
            .windowed_by(ZonedWindows::days().grace(Duration::ZERO))
            .emit_strategy(EmitStrategy::OnWindowClose);
        let sums = days.reduce(|_, value, sum| sum + value, "sums");
        sums.to_stream().select_key(|key, _| describe(key)).to("out")
    }));
}

#[test]
fn suppression_keeps_the_end_of_each_window() {
    check_finals(run(|b| {
        let sums = grouped(b)
            .windowed_by(ZonedWindows::days().grace(Duration::ZERO))
            .reduce(|_, value, sum| sum + value, "sums");
        let finals = sums.suppress(Suppressed::until_window_closes());
        finals.to_stream().select_key(|key, _| describe(key)).to("out")
    }));
}

#[test]
fn the_key_serde_restores_the_end_and_rejects_an_unknown_zone() {
    let (months, zone) = (ZonedWindows::months().grace(Duration::ZERO), "+05:30".parse().unwrap());
    let window = months.window_of(&zone, SPRING_MS);
    assert_eq!((window.start_ms, window.end_ms), (1_740_767_400_000, 1_743_445_800_000));
    let (key, mut bytes) = (Windowed::new(Zoned::new("a".to_owned(), zone), window), Vec::new());
    let serde = months.key_serde(Utf8);
    serde.serialize("t", &key, &mut bytes).unwrap();
    assert_eq!(bytes, [&b"+05:30\0a"[..], &window.start_ms.to_be_bytes()].concat());
    assert_eq!(serde.deserialize("t", Some(&bytes)).ok(), Some(key));
    bytes[0] = b'x';
    assert!(Serde::<Windowed<Zoned<String>>>::deserialize(&serde, "t", Some(&bytes)).is_err());
}

#[test]
fn spellings_of_a_zone_give_the_same_key() {
    for (given, name) in [
        ("europe/berlin", BERLIN),
        ("+0530", "+05:30"),
        ("-01", "-01:00"),
        ("+00:00", "UTC"),
    ] {
        assert_eq!(given.parse::<streams_dsl::Zone>().unwrap().name(), name);
    }
}
