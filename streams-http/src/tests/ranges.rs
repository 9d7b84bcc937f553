//! `from` and `to` in `GET /stores/NAME`.

use super::*;

/// Serves the counts of these keys, also by window and by session.
fn counted<K: DefaultSerde + Clone>(keys: &[K]) -> (RunningServer, TopologyTestDriver) {
    let builder = StreamsBuilder::new();
    let grouped = builder.stream::<K, i64>("in").group_by_key();
    grouped.count("counts");
    grouped
        .windowed_by(TimeWindows::of(MINUTE).grace(HOUR))
        .count("minutes");
    grouped
        .windowed_by(SessionWindows::of(MINUTE).grace(HOUR))
        .count("sessions");
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
    for key in keys {
        TestInput::<K, i64>::of("in")
            .pipe(&mut driver, key.clone(), 1, 60_000)
            .unwrap();
    }
    (serve(local_stores(&driver), &Security::default()), driver)
}

/// Returns the keys of each page.
fn pages(server: &RunningServer, path: &str) -> Value {
    let path = path.replace('"', "%22");
    let (mut pages, mut after) = (Vec::new(), String::new());
    loop {
        let (status, answer) = get(server, &format!("{path}{after}"));
        assert_eq!(status, 200, "{answer}");
        let rows = answer["rows"].as_array().unwrap();
        pages.push(Value::from_iter(rows.iter().map(|row| row["key"].clone())));
        match answer["next"].as_str() {
            Some(next) => after = format!("&after={next}"),
            None => return pages.into(),
        }
    }
}

#[test]
fn a_range_has_the_keys_between_its_bounds() {
    let (server, _driver) = counted(&Vec::from_iter([-7_i64, -2, 0, 3].into_iter().chain(9..40)));
    for store in ["counts", "minutes", "sessions"] {
        let keys = |query: &str| pages(&server, &format!("/stores/{store}?{query}"));
        assert_eq!(keys("from=-5&to=5"), json!([[-2, 0, 3]]), "{store}");
        assert_eq!(keys("to=0"), json!([[-7, -2, 0]]), "{store}");
        assert_eq!(keys("from=38"), json!([[38, 39]]), "{store}");
        assert_eq!(keys("from=5&to=-5"), json!([[]]), "{store}");
        assert_eq!(keys("from=-7&to=0&limit=2"), json!([[-7, 0], [-2]]), "{store}");
    }
}

#[test]
fn tuples_compare_field_by_field() {
    let keys = [("acme", -1_i64), ("acme", 1), ("bo", 1), ("cargo", 1), ("zeta", 1)];
    let (server, _driver) = counted(&keys.map(|(name, number)| (name.to_owned(), number)));
    assert_eq!(
        pages(&server, r#"/stores/counts?from=["acme",0]&to=["cargo",5]"#),
        json!([[["acme", 1], ["bo", 1], ["cargo", 1]]])
    );
}

#[test]
fn a_range_without_an_order_is_an_error() {
    let (server, _driver) = counted(&[vec![1_i64]]);
    let (status, answer) = get(&server, "/stores/counts?from=[1]");
    assert!(
        status == 400 && answer.to_string().contains("have no order"),
        "{answer}"
    );
    assert_eq!(get(&server, "/stores/counts?key=[1]&to=[1]").0, 400);
}

#[test]
fn a_start_selects_the_windows_of_all_keys() {
    let (server, _driver) = counted(&[1_i64, 2]);
    assert_eq!(pages(&server, "/stores/minutes?start_ms=60000"), json!([[1, 2]]));
    assert_eq!(pages(&server, "/stores/minutes?start_ms=0"), json!([[]]));
}
