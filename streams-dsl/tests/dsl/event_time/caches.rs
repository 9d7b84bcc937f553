//! Caches in front of operators whose results depend on the order of their input.

use streams_dsl::prelude::*;

use super::{pipe, read};

/// Returns the output and the number of records in the changelog of the store "s".
fn run(cache_bytes: usize, build: fn(&KStream<String, i64>)) -> (Vec<String>, usize) {
    let builder = StreamsBuilder::new();
    build(&builder.stream("in"));
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    let topology = builder.build().unwrap().with_time_settings(&config);
    let mut options = DriverOptions {
        commit_each: false,
        now_ms: super::NOW_MS,
        ..DriverOptions::default()
    };
    options.settings.cache_bytes = cache_bytes;
    let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
    let record = |n: i64| {
        (
            ["a", "b", "c"][usize::try_from(n * n % 7 % 3).unwrap()],
            n,
            n * 100 + n / 40 * 5_000,
        )
    };
    for batch in Vec::from_iter((0..200).map(record)).chunks(50) {
        driver.with_backlog(|driver| pipe(driver, batch)).unwrap();
    }
    (read(&mut driver), driver.read_all("app-s-changelog").len())
}

fn regrouped_sums(stream: &KStream<String, i64>) {
    let sums = stream.group_by_key().reduce(|_, value, sum| sum + value, "s");
    let by_parity = sums.group_by(|_, sum| ((sum % 2).to_string(), *sum));
    let counts = by_parity.count(Materialized::named("counts").caching(false));
    counts.to_stream().map_values(|_, count| count.unwrap_or(-1)).to("out");
}

fn final_sessions(stream: &KStream<String, i64>) {
    let sessions = stream
        .group_by_key()
        .windowed_by(SessionWindows::of(SECOND).grace(Duration::ZERO))
        .count("s");
    let finals = sessions.suppress(Suppressed::until_window_closes()).to_stream();
    finals
        .map(|key, count| (key.key.clone(), count.unwrap_or(-1)))
        .to("out");
}

#[test]
fn a_cache_shortens_the_changelog_and_changes_no_result() {
    for build in [regrouped_sums, final_sessions] {
        let (expected, logged) = run(0, build);
        assert!(expected.len() > 10 && logged >= 200, "{expected:?}, {logged}");
        assert_eq!(run(500, build).0, expected);
        let (output, logged_with_cache) = run(1 << 20, build);
        assert_eq!(output, expected);
        assert!(
            (1..logged / 4).contains(&logged_with_cache),
            "{logged_with_cache} of {logged}"
        );
    }
}
