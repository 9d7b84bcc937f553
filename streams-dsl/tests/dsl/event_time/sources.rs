//! Where event time comes from: the wall clock, scheduled rows, derived tables, delayed results and cycles.

use streams_dsl::{DuplicatesWithin, Timestamps, TopologyConfig};

use super::*;

#[test]
fn wall_clock_timestamps_are_not_compared_with_the_age_of_a_backlog() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let consumed = Consumed::default().timestamps(Timestamps::WallClock);
        b.stream_with::<String, i64>("in", consumed).to("out");
    });
    pipe(&mut driver, &[("a", 1, NOW_MS - 3_600_000)]).unwrap();
    assert_eq!(read(&mut driver), ["a 1"]);
}

fn from_value() -> Consumed<String, i64> {
    Consumed::default().timestamps_by(|_, value: &i64, _| *value)
}

#[test]
fn a_scheduled_row_leaves_its_table_with_a_timestamp_that_brokers_accept() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let prices = b.scheduled_table("in", from_value(), Materialized::named("prices").versioned(HOUR));
        prices.to_stream().to("out");
    });
    pipe(&mut driver, &[("a", 2 * NOW_MS, NOW_MS)]).unwrap();
    assert_eq!(driver.read_all("out")[0].timestamp_ms, NOW_MS);
}

#[test]
fn future_row_keeps_its_timestamp_after_a_source_topic_restore() {
    let builder = StreamsBuilder::new();
    let _ = builder.table_with("in", from_value(), "rows");
    let config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::EventTime);
    let config = config.property("topology.optimization", "all").unwrap();
    let options = DriverOptions {
        now_ms: NOW_MS,
        ..DriverOptions::default()
    };
    let topology = builder.build_with(&TopologyConfig::of(&config)).unwrap();
    let mut driver = TopologyTestDriver::new(&topology.with_time_settings(&config), options).unwrap();
    pipe(&mut driver, &[("a", 2 * NOW_MS, NOW_MS)]).unwrap();
    for _ in 0..2 {
        let rows = driver.key_values::<String, i64>("rows").unwrap();
        assert_eq!(rows[0].1.timestamp_ms, NOW_MS);
        driver.restart().unwrap();
    }
}

#[test]
fn a_derived_table_goes_before_a_stream_at_the_same_time() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let usage = b.stream::<String, i64>("in");
        let counts = b.stream::<String, i64>("visits").group_by_key().count("counts");
        usage.join_table(&counts, |_, _, count| *count).to("out");
    });
    let both = |driver: &mut TopologyTestDriver| {
        pipe(driver, &[("a", 0, 5)])?;
        TestInput::<String, i64>::of("visits").pipe(driver, "a", 0, 5)
    };
    driver.with_backlog(both).unwrap();
    assert_eq!(read(&mut driver), ["a 1"]);
}

/// Replaces each value with the key's count.
struct LookUp;

impl Processor<String, i64, String, i64> for LookUp {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        let counts = cx.key_value_store::<String, i64>("counts")?;
        let count = counts.get(cx, record.key)?.map_or(0, |row| row.value);
        Ok(cx.forward(record.with_value(&count))?)
    }
}

#[test]
fn a_derived_table_goes_before_a_processor_whatever_other_stores_that_has() {
    for stores in [vec!["counts"], vec!["counts", "seen"]] {
        let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
            let usage = b.stream::<String, i64>("in");
            let _ = b.stream::<String, i64>("visits").group_by_key().count("counts");
            if stores.contains(&"seen") {
                b.add_state_store(Stores::window::<String, i64>("seen", HOUR, MINUTE));
            }
            usage.process_with(|| LookUp, Connect::stores(stores.clone())).to("out");
        });
        let both = |driver: &mut TopologyTestDriver| {
            pipe(driver, &[("a", 0, 5)])?;
            TestInput::<String, i64>::of("visits").pipe(driver, "a", 0, 5)
        };
        driver.with_backlog(both).unwrap();
        assert_eq!(read(&mut driver), ["a 1"], "with {stores:?}");
    }
}

#[test]
fn a_stream_that_fills_a_store_still_goes_after_its_own_tables() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let (usage, other) = (b.stream::<String, i64>("in"), b.stream::<String, i64>("a-other"));
        let priced = usage.join_table(&b.table::<String, i64>("prices"), |_, _, price| *price);
        usage
            .outer_join(&other, |_, _, _| 0, JoinWindows::of(SECOND).grace(Duration::ZERO))
            .to("pairs");
        let sums = priced.group_by_key().reduce(|_, price, sum| sum + price, "sums");
        other.join_table(&sums, |_, _, sum| *sum).to("out");
    });
    let all = |driver: &mut TopologyTestDriver| {
        let mut topics = ["a-other", "in", "prices"].into_iter();
        topics.try_for_each(|topic| TestInput::<String, i64>::of(topic).pipe(driver, "a", 7, 5))
    };
    driver.with_backlog(all).unwrap();
    assert_eq!(read(&mut driver), ["a 7"]);
}

#[test]
fn delayed_join_result_is_not_late_downstream() {
    type Operator = fn(KStream<String, i64>) -> KStream<String, i64>;
    let operators: [Operator; 3] = [
        |joined| joined,
        |joined| joined.drop_duplicates(DuplicatesWithin::of(SECOND), "ids"),
        |joined| {
            joined.join(
                &joined,
                |_, value, _| *value,
                JoinWindows::of(SECOND).grace(Duration::ZERO),
            )
        },
    ];
    for operator in operators {
        let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
            let input = b.stream::<String, i64>("in");
            let (orders, payments) = (input.filter(|_, n| *n > 0), input.filter(|_, n| *n < 0));
            let joined = orders.left_join(
                &payments,
                |_, order, _| *order,
                JoinWindows::of(MINUTE).grace(Duration::ZERO),
            );
            final_sums(&operator(joined), TimeWindows::of(SECOND).grace(Duration::ZERO));
        });
        // The unpaid order is emitted a minute after its timestamp, and so after the paid one.
        let records = [
            ("unpaid", 1, 0),
            ("paid", -1, 30_000),
            ("paid", 2, 30_000),
            ("", 0, 200_000),
        ];
        pipe(&mut driver, &records).unwrap();
        assert_eq!(read(&mut driver), ["unpaid 1", "paid 2"]);
    }
}

#[test]
fn timers_fire_in_a_task_whose_only_input_is_on_a_cycle() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let input = b.stream::<String, i64>("in");
        let fired = input.repartition().process_with(|| Alarms, Connect::stores(["timers"]));
        fired.repartition().merge(&input.filter(|_, _| false)).to("out");
    });
    pipe(&mut driver, &[("a", 10, 0), ("", -1, 9)]).unwrap();
    assert_eq!(read(&mut driver), [""; 0]);
    pipe(&mut driver, &[("", -1, 10)]).unwrap();
    assert_eq!(read(&mut driver), ["a 10"]);
}

#[test]
fn the_changelog_records_of_timers_and_scheduled_rows_have_fixed_bytes() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        alarms(b);
        let _ = b.scheduled_table("plans", from_value(), Materialized::named("rows").versioned(HOUR));
    });
    pipe(&mut driver, &[("a", 0x0102, 0)]).unwrap();
    let (id, due) = ([0; 8], [1, 0, 0, 0, 0, 0, 0, 1, 2]);
    let timers = driver.read_all("app-timers-changelog").into_iter();
    assert_eq!(
        Vec::from_iter(timers.map(|record| (record.key.unwrap(), record.value.unwrap()))),
        [
            ([&due[..], &id, b"a"].concat(), vec![1]),
            ([&[0], &id[..], b"a"].concat(), due.to_vec())
        ]
    );
    TestInput::<String, i64>::of("plans")
        .pipe(&mut driver, "a", 0x0102, 5)
        .unwrap();
    let row = driver.read_all("app-rows-changelog").remove(0);
    let headers = Vec::from_iter(row.headers.iter().map(|header| (&*header.key, header.value.as_deref())));
    assert_eq!((row.timestamp_ms, headers), (5, vec![("valid-from", Some(&due[1..]))]));
}
