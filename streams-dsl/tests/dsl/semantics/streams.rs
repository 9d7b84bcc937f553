//! Sources, sinks, steps without state, and the order of records.

use super::*;

use streams_core::test_driver::core_of;

#[test]
fn equal_topic_sets_share_a_source_and_overlaps_are_rejected() {
    let builder = StreamsBuilder::new();
    builder
        .stream_of::<String, i64>(["a", "b"], Consumed::default())
        .to("x");
    builder
        .stream_of::<String, i64>(["b", "a"], Consumed::default())
        .to("y");
    let described = builder.build().unwrap().describe();
    assert_eq!(described.matches("Source: ").count(), 1, "{described}");
    builder.stream::<String, i64>("a").to("z");
    let error = builder.build().err().unwrap().to_string();
    assert!(error.contains("topic `a` is read by"), "{error}");
}

#[test]
fn table_keeps_the_last_record_and_forwards_all_tombstones() {
    run(|b| {
        let table = b.table_with::<Text, i64>("in", Consumed::default(), "rows");
        table.to_stream().to("out");
    })
    .pipe(
        "in",
        [
            (Some("a"), Some(1), at(10)),
            (Some("a"), Some(2), at(5)),
            (Some("b"), None, at(6)),
        ],
    )
    .pipe("in", [(None::<&str>, Some(3), at(11))])
    .gives(
        "out",
        [
            (Some("a"), Some(1), at(10)),
            (Some("a"), Some(2), at(5)),
            (Some("b"), None, at(6)),
        ],
    )
    .dropped(1);
}

#[test]
fn a_dynamic_sink_sees_the_records_time_and_headers() {
    let mut driver = driver(|b| {
        b.stream::<String, i64>("in").to_dynamic(|_, _, context| {
            let late = context.timestamp_ms < 10;
            match context.headers.last("urgent").is_some() {
                true => "urgent".to_owned(),
                false if late => "late".to_owned(),
                false => "usual".to_owned(),
            }
        });
        for topic in ["urgent", "late", "usual"] {
            b.stream::<String, i64>(topic).for_each(|_, _| ());
        }
    });
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 5, "urgent");
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 6, "x");
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 10, "x");
    for (topic, time) in [("urgent", 5), ("late", 6), ("usual", 10)] {
        assert_eq!(marks(&mut driver, topic).len(), 1, "{topic} at {time}");
    }
}

#[test]
fn repartition_drops_null_keys_and_counts_them_separately() {
    let mut driver = driver(|b| {
        let stream = b.stream::<Text, i64>("in").select_key(|key, _| key.clone());
        stream.repartition().to("out");
    });
    for key in [None, Some(&b"a"[..])] {
        let value = 1_i64.to_be_bytes();
        driver.pipe("in", key, Some(&value), 1, Headers::empty()).unwrap();
    }
    assert_eq!(marks(&mut driver, "out").len(), 1);
    let status = core_of(&driver).status();
    let left_out: u64 = status
        .tasks
        .iter()
        .map(|task| task.counters.unpartitioned_records)
        .sum();
    // `dropped-records-total` means what it means in Java, which does not count these at all.
    assert_eq!((left_out, driver.dropped_records()), (1, 0));
}

#[test]
fn stateless_operators_drop_no_null() {
    let records = [
        (None::<&str>, None::<&str>, at(1)),
        (Some("k"), None, at(2)),
        (None, Some("v"), at(3)),
    ];
    run(|b| {
        let stream = b.stream::<Text, Text>("in");
        let filtered = stream.filter(|_, _| true).filter_not(|_, _| false);
        let mapped = filtered
            .map_values(|_, value| value.clone())
            .map(|key, value| (key.clone(), value.clone()));
        let more = mapped.flat_map(|key, value| [(key.clone(), value.clone())]);
        let more = more.flat_map_values(|_, value| [value.clone()]).peek(|_, _| ());
        more.merge(&stream.filter(|_, _| false))
            .select_key(|key, _| key.clone())
            .to("out");
    })
    .pipe("in", records)
    .gives("out", records)
    .dropped(0);
}

#[test]
fn record_goes_only_to_the_first_matching_branch() {
    run(|b| {
        let split = b.stream::<String, i64>("in").split();
        split.branch("large", |_, value| *value > 10).to("large");
        split.branch("medium", |_, value| *value > 5).to("medium");
    })
    .pipe("in", [("a", 20, at(0)), ("a", 7, at(1)), ("a", 1, at(2))])
    .gives("large", [("a", 20, at(0))])
    .gives("medium", [("a", 7, at(1))])
    .dropped(0);
}

#[test]
fn records_are_forwarded_depth_first() {
    run(|b| {
        let stream = b.stream::<String, i64>("in");
        stream
            .map_values(|_, value| value * 10)
            .map_values(|_, value| value + 1)
            .to("out");
        stream.map_values(|_, value| value * 100).to("out");
    })
    .pipe("in", [("a", 1, at(0)), ("a", 2, at(1))])
    .gives(
        "out",
        [("a", 11, at(0)), ("a", 100, at(0)), ("a", 21, at(1)), ("a", 200, at(1))],
    );
}

#[test]
fn headers_pass_stateless_operators_and_changes_affect_only_downstream_nodes() {
    let mut driver = driver(|b| {
        let stream = b.stream::<String, i64>("in");
        stream
            .update_meta(|_, meta| meta.headers.add("more", None))
            .to("changed");
        let kept = stream
            .filter(|_, _| true)
            .map_values(|_, value| value + 1)
            .flat_map_values(|_, value| [*value]);
        kept.map(|key, value| (key.clone(), *value)).repartition().to("kept");
    });
    pipe_with(&mut driver, "in", &1_i64.to_be_bytes(), 5, "h");
    assert_eq!(marks(&mut driver, "changed"), [(5, "hmore".to_owned())]);
    // In Java the sibling would see `more` as well: one headers object goes to all.
    assert_eq!(marks(&mut driver, "kept"), [(5, "h".to_owned())]);
}

#[test]
fn task_takes_the_buffered_record_with_the_smallest_timestamp() {
    let mut driver = driver(|b| {
        b.stream::<String, i64>("a").merge(&b.stream("b")).to("out");
    });
    let value = 1_i64.to_be_bytes();
    let records = |times: &[i64]| -> Vec<(Option<&[u8]>, Option<&[u8]>, i64)> {
        times.iter().map(|time| (Some(&b"k"[..]), None, *time)).collect()
    };
    let with_value = |times: &[i64]| {
        records(times)
            .into_iter()
            .map(|(key, _, time)| (key, Some(&value[..]), time))
            .collect::<Vec<_>>()
    };
    driver.pipe_all("a", with_value(&[10, 30, 5])).unwrap();
    driver.pipe_all("b", with_value(&[20])).unwrap();
    let times: Vec<i64> = marks(&mut driver, "out").into_iter().map(|(time, _)| time).collect();
    // Records queued after 30 are not considered before it.
    assert_eq!(times, [10, 30, 5, 20]);
}
