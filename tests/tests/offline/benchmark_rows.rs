//! The topologies of the benchmark suite `operators`.

use streams_dsl::Headers;

/// The harness is a program, so its rows are read from its source.
const ROWS: &str = include_str!("../../../benches/src/bin/compare/operators/rows.rs");

#[test]
fn every_row_starts_and_writes_results_without_dead_letters() {
    let rows = Vec::from_iter(ROWS.lines().filter_map(|line| line.trim().strip_prefix("row(\"")));
    assert!(rows.len() > 50);
    for row in rows {
        let (name, settings) = row.split_once('"').unwrap();
        let app = benches::peer::operators::app(name, "bench", "usage", "out", "plans").unwrap();
        let mut driver = app.test_driver().unwrap_or_else(|error| panic!("{name}: {error}"));
        let mut pipe = |topic: &str, value: &str, time_ms: i64| {
            let piped = driver.pipe(topic, Some(b"a"), Some(value.as_bytes()), time_ms, Headers::empty());
            piped.unwrap_or_else(|error| panic!("{name}: {error}"));
        };
        if settings.contains(".plans()") {
            pipe("plans", r#"{"name":"p","price":2}"#, 0);
        }
        // The last record closes the windows of the others.
        for (amount, time_ms) in (1..=12).map(|n| (n, 60_000 + n * 1_000)).chain([(13, 3_600_000)]) {
            let usage =
                format!(r#"{{"id":"{amount}","customer":"a","user":"u","project":"a","amount":{amount},"time":0}}"#);
            pipe("usage", &usage, time_ms);
        }
        assert!(!driver.read_all("out").is_empty(), "{name} has no output");
        assert!(driver.read_all("bench.dead").is_empty(), "{name} has dead letters");
    }
}
