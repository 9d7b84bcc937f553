//! Tables, joins with them, global tables.

use super::*;

use streams_core::topology::repartition_topic_names;

#[test]
fn a_tables_closures_are_not_called_for_deletes() {
    run(|b| {
        let table = b.table::<String, i64>("in");
        let kept = table.filter(|_, value| *value > 0).map_values(|_, value| 10 / value);
        kept.to_stream().to("out");
    })
    .pipe(
        "in",
        [("a", Some(5), at(0)), ("a", None, at(1)), ("b", Some(-1), at(2))],
    )
    .gives("out", [("a", Some(2), at(0)), ("a", None, at(1)), ("b", None, at(2))]);
}

#[test]
fn regrouped_row_is_subtracted_first_and_unmoved_row_updates_once() {
    run(|b| {
        let table = b.table::<String, String>("in");
        let grouped = table.group_by(|_, group| (group.clone(), 1));
        let counts = grouped.reduce(|_, new: &i64, all| all + new, |_, old, all| all - old, "counts");
        counts.to_stream().to("out");
    })
    .pipe(
        "in",
        [
            ("a", Some("x"), at(1)),
            ("a", Some("x"), at(2)),
            ("a", Some("y"), at(3)),
            ("a", None, at(4)),
        ],
    )
    .gives(
        "out",
        [
            ("x", Some(1), at(1)),
            ("x", Some(1), at(2)),
            ("x", Some(0), at(3)),
            ("y", Some(1), at(3)),
            ("y", Some(0), at(4)),
        ],
    );
}

#[test]
fn regrouped_aggregate_timestamp_never_decreases() {
    run(|b| {
        let grouped = b
            .table::<String, i64>("in")
            .group_by(|_, value| ("all".to_owned(), *value));
        let sums = grouped.reduce(|_, new, all| all + new, |_, old, all| all - old, "sums");
        sums.to_stream().to("out");
    })
    .pipe("in", [("a", Some(1), at(9)), ("b", Some(2), at(3))])
    .gives("out", [("all", Some(1), at(9)), ("all", Some(3), at(9))]);
}

#[test]
fn stream_side_triggers_table_join_and_supplies_timestamp_and_headers() {
    let mut driver = driver(|b| {
        let table = b.table::<String, i64>("table");
        b.stream::<String, i64>("in")
            .join_table(&table, |_, left, right| left + right)
            .to("out");
    });
    pipe_with(&mut driver, "table", &1_i64.to_be_bytes(), 50, "t");
    assert_eq!(marks(&mut driver, "out"), []);
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 40, "s");
    assert_eq!(marks(&mut driver, "out"), [(40, "s".to_owned())]);
}

#[test]
fn table_join_drops_nulls_but_left_join_keeps_null_keys() {
    let records = [
        (None::<&str>, Some("v"), at(1)),
        (Some("a"), None, at(2)),
        (Some("a"), Some("w"), at(3)),
    ];
    let shown = |left: &Text, right: Option<&i64>| format!("{}{right:?}", left.clone().unwrap_or_default());
    let build = |left_join: bool| {
        run(move |b| {
            let table = b.table::<Text, i64>("table");
            let stream = b.stream::<Text, Text>("in");
            match left_join {
                true => stream.left_join_table(&table, move |_, left, right| shown(left, right)),
                false => stream.join_table(&table, move |_, left, right| shown(left, Some(right))),
            }
            .to("out");
        })
        .pipe("in", records)
    };
    let none: [(Option<&str>, &str, streams_dsl::testing::At); 0] = [];
    build(false).gives("out", none).dropped(2);
    let kept = [(None, "vNone", at(1)), (Some("a"), "wNone", at(3))];
    build(true).gives("out", kept).dropped(1);
}

#[test]
fn table_join_has_the_later_timestamp_and_the_update_headers() {
    let mut driver = driver(|b| {
        let (left, right) = (b.table::<String, i64>("l"), b.table::<String, i64>("r"));
        left.join(&right, |_, l, r| l + r).to_stream().to("out");
    });
    pipe_with(&mut driver, "l", &1_i64.to_be_bytes(), 50, "l");
    pipe_with(&mut driver, "r", &1_i64.to_be_bytes(), 40, "r");
    pipe_with(&mut driver, "l", &2_i64.to_be_bytes(), 60, "m");
    assert_eq!(marks(&mut driver, "out"), [(50, "r".to_owned()), (60, "m".to_owned())]);
}

#[test]
fn table_joins_drop_null_keys_and_may_emit_redundant_tombstones() {
    run(|b| {
        let (left, right) = (b.table::<Text, i64>("l"), b.table::<Text, i64>("r"));
        left.join(&right, |_, l, r| l + r).to_stream().to("inner");
        left.left_join(&right, |_, l, r| l + r.unwrap_or(&0))
            .to_stream()
            .to("left");
        left.outer_join(&right, |_, l, r| l.unwrap_or(&0) + r.unwrap_or(&0))
            .to_stream()
            .to("outer");
    })
    .pipe("l", [(None::<&str>, Some(1), at(0))])
    .pipe("r", [(Some("a"), Some(1), at(1))])
    .pipe("l", [(Some("a"), None::<i64>, at(2))])
    .gives("inner", [(Some("a"), None::<i64>, at(2))])
    .gives("left", [(Some("a"), None::<i64>, at(2))])
    .gives("outer", [(Some("a"), Some(1), at(1)), (Some("a"), Some(1), at(2))]);
}

#[test]
fn a_null_key_passes_a_repartition_before_a_global_left_join() {
    streams_dsl::testing::run(|b| {
        let names = b.global_table::<Text, String>("names");
        let orders = b.stream::<Text, Text>("orders").repartition();
        let joined = orders.left_join_global(&names, |_, order| order.clone(), |_, order, _| order.clone());
        joined.to("out");
    })
    .pipe("orders", [(None::<&str>, Some("tea"), streams_dsl::testing::at(0))])
    .gives("out", [(None::<&str>, Some("tea"), streams_dsl::testing::at(0))]);
}

#[test]
fn global_join_keeps_the_stream_key_and_needs_no_repartition() {
    let builder = StreamsBuilder::new();
    let names = builder.global_table::<Text, String>("names");
    let orders = builder.stream::<Text, Text>("orders").select_key(|key, _| key.clone());
    let name_of = |left: &Text, name: Option<&String>| {
        format!(
            "{}:{}",
            left.clone().unwrap_or_default(),
            name.cloned().unwrap_or_default()
        )
    };
    let customer = |_: &Text, order: &Text| order.clone().filter(|customer| customer != "nobody");
    orders
        .join_global(&names, customer, move |_, left, name| name_of(left, Some(name)))
        .to("inner");
    orders
        .left_join_global(&names, customer, move |_, left, name| name_of(left, name))
        .to("left");
    let topology = builder.build().unwrap();
    assert_eq!(repartition_topic_names(&topology).count(), 0);
    let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
    let pipe = |driver: &mut TopologyTestDriver, topic: &str, key: Option<&str>, value: &str| {
        let key = key.map(str::as_bytes);
        driver
            .pipe(topic, key, Some(value.as_bytes()), 7, Headers::empty())
            .unwrap();
    };
    pipe(&mut driver, "names", Some("c1"), "Ada");
    pipe(&mut driver, "orders", Some("o1"), "c1");
    pipe(&mut driver, "orders", None, "c1");
    pipe(&mut driver, "orders", Some("o3"), "c2");
    pipe(&mut driver, "orders", Some("o4"), "nobody");
    let read = |driver: &mut TopologyTestDriver, topic: &str| {
        TestOutput::<Text, String>::of(topic)
            .read_key_values_to_list(driver)
            .unwrap()
    };
    let own = |rows: &[(Option<&str>, &str)]| -> Vec<(Text, String)> {
        rows.iter()
            .map(|(key, value)| (key.map(str::to_owned), (*value).to_owned()))
            .collect()
    };
    let inner = [(Some("o1"), "c1:Ada"), (None, "c1:Ada")];
    assert_eq!(read(&mut driver, "inner"), own(&inner));
    let left = [inner[0], inner[1], (Some("o3"), "c2:"), (Some("o4"), "nobody:")];
    assert_eq!(read(&mut driver, "left"), own(&left));
    assert_eq!(driver.dropped_records(), 1);
}
