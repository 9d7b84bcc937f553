//! Tests shared results and the cache.

use super::*;

use streams_core::test_driver::core_of;

/// Looks up a record's key, treating `n` as null. An empty response means no row.
fn joining(lookups: Lookups, is_left: bool) -> App {
    App::new(with_dead_letters(), |b, service| {
        let (service, stream) = (service.clone(), b.stream::<String, String>("in"));
        let key = |key: &String, _: &String| (key != "n").then(|| key.clone());
        let fetch = move |key: Option<String>| {
            let call = service.call(key.unwrap());
            async { call.await.map(|row| Some(row).filter(|row| !row.is_empty())) }
        };
        let joined = match is_left {
            true => stream.left_lookup_join(lookups, key, fetch, |_, value, row| format!("{value} {row:?}")),
            false => stream.lookup_join(lookups, key, fetch, |_, value, row| format!("{value} {row}")),
        };
        joined.to("out")
    })
}

#[test]
fn uncached_lookup_serves_only_records_that_preceded_its_call() {
    let mut app = joining("rows".into(), false);
    app.pipe("in", &["a0", "a1"]);
    app.pipe("in", &["a2"]);
    app.end("a", Ok("old".into())).unwrap();
    app.end("a", Ok("new".into())).unwrap();
    assert_eq!(app.read("out"), ["a0 old", "a1 old", "a2 new"]);
    assert_eq!(core_of(&app.driver).status().counters.lookup_hits, 1);
}

#[test]
fn lookup_cache_evicts_by_recency_and_time_to_live() {
    let mut app = joining(Lookups::from("rows").cache(2, SECOND), false);
    app.pipe("in", &["a0", "b1"]);
    app.wait_ms(999);
    app.respond(&["a", "b"]);
    app.pipe("in", &["a2", "c3"]);
    app.respond(&["c"]);
    app.pipe("in", &["a4", "c5", "b6"]);
    assert_eq!(app.open(), ["b"]);
    assert_eq!(app.read("out"), ["a0 A", "b1 B", "a2 A", "c3 C", "a4 A", "c5 C"]);
    app.wait_ms(1);
    app.pipe("in", &["a7", "c8"]);
    assert_eq!(app.open(), ["b", "a"]);
}

#[test]
fn lookup_caches_missing_rows_but_not_errors_and_skips_nulls() {
    for (is_left, out, dropped) in [(true, &["a1 None", "a2 None", "n3 None"][..], 1), (false, &[], 2)] {
        let mut app = joining(Lookups::from("rows").cache(9, MINUTE), is_left);
        app.pipe("in", &["a0", "a1"]);
        app.end("a", Err("down".into())).unwrap();
        app.end("a", Ok(String::new())).unwrap();
        app.pipe("in", &["a2", "n3"]);
        assert_eq!(app.read("dead"), ["a0", "n3"][..usize::try_from(dropped).unwrap()]);
        assert_eq!(app.read("out"), out);
        assert_eq!((app.committed(), app.driver.dropped_records()), (4, dropped));
    }
}
