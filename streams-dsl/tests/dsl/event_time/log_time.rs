//! Log-time order. A record's value is its event time, and the driver's clock is the time at which it is written.

mod broker_clock;

use std::time::{Duration, UNIX_EPOCH};

use super::*;

use streams_core::test_driver::core_of;

type Stream = KStream<String, i64>;
type Operator = fn(&Stream);

/// The start of a window of each size that is used here.
const T: i64 = 1_800_000_000_000;

fn events(b: &StreamsBuilder, topic: &str) -> Stream {
    b.stream_with(topic, by_value())
}

fn by_value() -> Consumed<String, i64> {
    Consumed::default().timestamps_by(|_, value: &i64, _| *value)
}

fn topology(cutover_ms: Option<i64>, build: impl FnOnce(&StreamsBuilder)) -> Topology {
    let mut config = StreamsConfig::new("app", "").processing_order(ProcessingOrder::LogTime);
    if let Some(time_ms) = cutover_ms {
        config = config.log_time_cutover(UNIX_EPOCH + Duration::from_millis(time_ms.unsigned_abs()));
    }
    crate::common::built(build).with_time_settings(&config)
}

fn start(cutover_ms: Option<i64>, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    let options = DriverOptions {
        now_ms: T,
        ..DriverOptions::default()
    };
    TopologyTestDriver::new(&topology(cutover_ms, build), options).unwrap()
}

fn of(operator: Operator) -> TopologyTestDriver {
    start(None, |b| operator(&events(b, "in")))
}

fn wait_until(driver: &mut TopologyTestDriver, time_ms: i64) {
    driver.advance_wall_clock_ms(time_ms - driver.now_ms()).unwrap();
}

fn write_to(driver: &mut TopologyTestDriver, topic: &str, key: &str, event_ms: i64, written_ms: i64) {
    wait_until(driver, written_ms);
    crate::common::pipe(driver, topic, key, event_ms, written_ms);
}

fn write(driver: &mut TopologyTestDriver, key: &str, event_ms: i64, written_ms: i64) {
    write_to(driver, "in", key, event_ms, written_ms);
}

/// Returns the number of dropped records, including those that a join reports as late.
fn lost(driver: &TopologyTestDriver) -> u64 {
    let tasks = core_of(driver).status().tasks;
    tasks.iter().flat_map(|task| task.counters.dropped_by).sum()
}

fn send(counts: &KTable<Windowed<String>, i64>) {
    let counts = counts.to_stream();
    counts.map(|key, count| (key.key.clone(), count.unwrap_or(0))).to("out");
}

fn tumbling(stream: &Stream) {
    let windows = stream.group_by_key().windowed_by(TimeWindows::of(MINUTE).grace(SECOND));
    send(&windows.emit_strategy(EmitStrategy::OnWindowClose).count("n"));
}

fn suppressed(stream: &Stream) {
    let windows = stream.group_by_key().windowed_by(TimeWindows::of(MINUTE).grace(SECOND));
    send(&windows.count("n").suppress(Suppressed::until_window_closes()));
}

fn sessions(stream: &Stream) {
    let windows = stream
        .group_by_key()
        .windowed_by(SessionWindows::of(MINUTE).grace(SECOND));
    send(&windows.emit_strategy(EmitStrategy::OnWindowClose).count("n"));
}

fn sliding(stream: &Stream) {
    let windows = stream
        .group_by_key()
        .windowed_by(SlidingWindows::of(MINUTE).grace(SECOND));
    send(&windows.emit_strategy(EmitStrategy::OnWindowClose).count("n"));
}

fn left_join(stream: &Stream) {
    let windows = JoinWindows::of(MINUTE).grace(SECOND);
    stream
        .left_join(&stream.filter(|_, _| false), |_, _, _| 1_i64, windows)
        .to("out");
}

fn inner_join(stream: &Stream) {
    let windows = JoinWindows::of(MINUTE).grace(SECOND);
    stream
        .join(&stream.filter(|_, _| false), |_, _, _| 1_i64, windows)
        .to("out");
}

fn deduplicated(stream: &Stream) {
    stream.drop_duplicates(MINUTE, "ids").to("out");
}

/// Each operator, and how long after `T` an event of that time is late. Only tumbling windows exclude their end.
const LATE_AFTER: [(&str, Operator, i64); 7] = [
    ("tumbling", tumbling, 61_000),
    ("suppressed", suppressed, 61_000),
    ("sessions", sessions, 61_001),
    ("sliding", sliding, 1_001),
    ("left join", left_join, 61_001),
    ("inner join", inner_join, 61_001),
    ("deduplication", deduplicated, 60_001),
];

#[test]
fn a_record_is_late_exactly_when_written_after_the_grace_period() {
    for (name, operator, late_ms) in LATE_AFTER {
        let dropped = [late_ms - 1, late_ms].map(|after_ms| {
            let mut driver = of(operator);
            write(&mut driver, "a", T, T + after_ms);
            lost(&driver)
        });
        assert_eq!(dropped, [0, 1], "{name}");
    }
}

#[test]
fn future_record_makes_no_other_record_late() {
    for (name, operator, _) in LATE_AFTER {
        let mut driver = of(operator);
        write(&mut driver, "fast", T + 240_000, T);
        write(&mut driver, "a", T, T + 1);
        assert_eq!((lost(&driver), driver.out_of_order_records()), (0, 0), "{name}");
    }
}

#[test]
fn windows_close_on_time_in_silence_and_despite_a_future_record() {
    let closing: [(&str, Operator, i64); 5] = [
        ("tumbling", tumbling, 61_000),
        ("suppressed", suppressed, 61_000),
        ("sessions", sessions, 61_001),
        ("sliding", sliding, 1_001),
        ("left join", left_join, 61_001),
    ];
    for (name, operator, due_ms) in closing {
        let mut driver = start(None, |b| operator(&events(b, "in").repartition()));
        write(&mut driver, "a", T, T);
        write(&mut driver, "fast", T + 240_000, T + 1);
        wait_until(&mut driver, T + due_ms - 1);
        driver.restart().unwrap();
        assert_eq!(read(&mut driver), [""; 0], "{name}");
        wait_until(&mut driver, T + due_ms);
        assert_eq!(read(&mut driver), ["a 1"], "{name}");
    }
}

#[test]
fn a_future_record_is_judged_against_its_own_log_time() {
    let mut driver = start(None, |b| {
        events(b, "in").to("out");
    });
    wait_until(&mut driver, T + 3_600_000);
    // The last event's time is that of the reader's clock.
    let backlog = [("a", T + 300_000, T), ("b", T + 300_001, T), ("c", T + 3_600_000, T)];
    pipe(&mut driver, &backlog).unwrap();
    assert_eq!(read(&mut driver), [format!("a {}", T + 300_000)]);
}

#[test]
fn a_leader_with_a_slower_clock_puts_no_record_out_of_order() {
    let mut driver = of(tumbling);
    write(&mut driver, "a", T, T + 10);
    pipe(&mut driver, &[("a", T, T + 5)]).unwrap();
    assert_eq!(driver.out_of_order_records(), 0);
}

#[test]
fn a_join_sees_the_rows_that_were_written_before_its_record() {
    let mut driver = start(None, |b| {
        let prices = b.table_with("prices", by_value(), "prices");
        events(b, "in").join_table(&prices, |_, _, price| price - T).to("out");
    });
    wait_until(&mut driver, T + 10);
    let backlog = |driver: &mut TopologyTestDriver| {
        crate::common::pipe(driver, "prices", "a", T + 9_000, T);
        crate::common::pipe(driver, "prices", "a", T - 9_000, T + 2);
        pipe(driver, &[("a", T, T + 1), ("a", T - 20_000, T + 3)])
    };
    driver.with_backlog(backlog).unwrap();
    assert_eq!(read(&mut driver), ["a 9000", "a -9000"]);
}

#[test]
fn future_version_expires_no_other_version() {
    let mut driver = start(None, |b| {
        let prices = b.table_with("prices", by_value(), Materialized::named("prices").versioned(MINUTE));
        events(b, "in").join_table(&prices, |_, _, price| price - T).to("out");
    });
    write_to(&mut driver, "prices", "a", T - 5, T);
    write_to(&mut driver, "prices", "a", T + 240_000, T + 1);
    for written_ms in [T + 2, T + 3] {
        write(&mut driver, "a", T, written_ms);
        assert_eq!(read(&mut driver), ["a -5"]);
        driver.restart().unwrap();
    }
}

#[test]
fn a_suppression_limit_counts_from_the_log_time() {
    for event_ms in [T - 3_600_000, T + 240_000] {
        let mut driver = of(|stream| {
            let counts = stream.group_by_key().count("n");
            let counts = counts.suppress(Suppressed::until_time_limit(MINUTE)).to_stream();
            counts.map_values(|_, count| count.unwrap_or(0)).to("out");
        });
        write(&mut driver, "a", event_ms, T);
        wait_until(&mut driver, T + 59_999);
        assert_eq!(read(&mut driver), [""; 0]);
        wait_until(&mut driver, T + 60_000);
        assert_eq!(read(&mut driver), ["a 1"]);
    }
}

#[test]
fn suppress_releases_many_keys_over_several_commits() {
    let keys = Vec::from_iter((100..200).map(|key| key.to_string()));
    for crash_after in 1..9 {
        let mut driver = of(|stream| {
            suppressed(stream);
            let windows = stream.group_by_key().windowed_by(TimeWindows::of(MINUTE).grace(SECOND));
            send(&windows.emit_strategy(EmitStrategy::OnWindowClose).count("other"));
        });
        keys.iter().for_each(|key| write(&mut driver, key, T, T));
        driver.crash_after(crash_after);
        wait_until(&mut driver, T + 61_000);
        assert_eq!(driver.crashes(), usize::from(crash_after <= 7), "{crash_after}");
        let mut results = read(&mut driver);
        results.sort();
        let expected = keys.iter().flat_map(|key| [format!("{key} 1"), format!("{key} 1")]);
        assert_eq!(results, Vec::from_iter(expected));
    }
}

/// Forwards the records whose key has no row, and gives it one for a minute.
struct First;

impl Processor<String, i64, String, i64> for First {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        let seen = cx.ttl_store::<String, i64>("seen")?;
        if seen.get(cx, record.key)?.is_none() {
            seen.put(cx, record.key, Some(record.value), record)?;
            cx.forward(record.with_value(&0))?;
        }
        Ok(())
    }
}

fn firsts(b: &StreamsBuilder, stream: &Stream) {
    b.add_state_store(Stores::ttl::<String, i64>("seen", MINUTE));
    stream.process_with(|| First, Connect::stores(["seen"])).to("out");
}

#[test]
fn rows_expire_by_log_time() {
    for event_ms in [T - 3_600_000, T + 240_000] {
        let mut driver = start(None, |b| firsts(b, &events(b, "in")));
        let forwarded = [0, 59_999, 60_000].map(|after_ms| {
            write(&mut driver, "a", event_ms, T + after_ms);
            driver.restart().unwrap();
            read(&mut driver).len()
        });
        assert_eq!(forwarded, [1, 0, 1]);
    }
}

#[test]
fn a_foreign_key_response_expires_no_rows_in_event_time_order() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let (orders, prices) = (b.table::<String, i64>("in"), b.table::<String, i64>("prices"));
        let priced = orders.join_foreign_key(&prices, |_, _| Some("tea".to_owned()), |_, _, price| *price);
        priced.to_stream().to("priced");
        firsts(b, &orders.to_stream().map_values(|_, amount| amount.unwrap_or(0)));
    });
    pipe(&mut driver, &[("a", 1, 0)]).unwrap();
    // The response has the price's time, which the orders have not reached.
    crate::common::pipe(&mut driver, "prices", "tea", 5, 100_000);
    pipe(&mut driver, &[("a", 2, 1)]).unwrap();
    assert_eq!(driver.read_all("priced").len(), 2);
    assert_eq!(read(&mut driver), ["a 0"]);
}

#[test]
fn history_is_ordered_by_event_time_and_waits_for_the_cutover() {
    let mut driver = start(Some(T + 600_000), |b| tumbling(&events(b, "in")));
    for (key, event_ms) in [("a", T - 3_600_000), ("b", T - 60_000), ("late", T - 3_600_000)] {
        write(&mut driver, key, event_ms, T);
    }
    wait_until(&mut driver, T + 599_999);
    assert_eq!((read(&mut driver), lost(&driver)), (vec!["a 1".to_owned()], 1));
    wait_until(&mut driver, T + 600_000);
    assert_eq!(read(&mut driver), ["b 1"]);
    write(&mut driver, "late", T + 1, T + 600_000);
    assert_eq!((lost(&driver), driver.out_of_order_records()), (2, 0));
}

#[test]
fn history_does_not_reach_past_the_cutover() {
    for (name, operator, _) in LATE_AFTER {
        let mut driver = start(Some(T + 1), |b| operator(&events(b, "in")));
        write(&mut driver, "fast", T + 240_000, T);
        write(&mut driver, "a", T, T + 1);
        assert_eq!((lost(&driver), driver.out_of_order_records()), (0, 0), "{name}");
    }
}

#[test]
fn history_that_is_loaded_first_advances_no_clock() {
    let mut driver = start(Some(T + 1), |b| {
        streams_dsl::internal::load_history_first(b, "first");
        let merged = events(b, "in").merge(&events(b, "first")).repartition();
        merged.map_values(|_, _| 0_i64).to("order");
        firsts(b, &merged);
    });
    let backlog = |driver: &mut TopologyTestDriver| {
        crate::common::pipe(driver, "first", "b", T, T);
        pipe(driver, &[("a", T - 3_600_000, T), ("a", T - 3_599_000, T)])
    };
    driver.with_backlog(backlog).unwrap();
    assert_eq!(driver.read_all("order")[0].key.as_deref(), Some(&b"b"[..]));
    assert_eq!(read(&mut driver), ["b 0", "a 0"]);
}

#[test]
fn only_an_output_with_new_keys_gets_a_warning() {
    let warning = |order, write: Operator| {
        let config = StreamsConfig::new("app", "").processing_order(order);
        let topology = crate::common::built(|b| write(&events(b, "in"))).with_time_settings(&config);
        streams_core::topology::unordered_output_warning(&topology)
    };
    fn rekeyed(stream: &Stream) -> Stream {
        stream.select_key(|_, value| value.to_string())
    }
    let direct: Operator = |stream| drop(rekeyed(stream).filter(|_, _| true).to("mid"));
    for order in [ProcessingOrder::EventTime, ProcessingOrder::LogTime] {
        let text = warning(order, direct).unwrap();
        assert!(
            text.contains("written to mid,") && text.contains("`repartition()`"),
            "{text}"
        );
        assert_eq!(
            warning(order, |stream| drop(rekeyed(stream).repartition().to("mid"))),
            None
        );
        assert_eq!(
            warning(order, |stream| drop(stream.filter(|_, _| true).to("mid"))),
            None
        );
    }
    assert_eq!(warning(ProcessingOrder::Arrival, direct), None);
}
