//! Event-time order, timers, side outputs and implausible timestamps, on the test driver.

mod caches;
mod log_time;
mod own_inputs;
mod sources;

use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;
use streams_dsl::{Calendar, DropReason};

const NOW_MS: i64 = 1_700_000_000_000;
const BOTH: [ProcessingOrder; 2] = [ProcessingOrder::Arrival, ProcessingOrder::EventTime];

type Cx<'a> = ProcessorContext<'a, String, i64>;

fn try_driver(
    order: ProcessingOrder,
    partitions: i32,
    build: impl FnOnce(&StreamsBuilder),
) -> Result<TopologyTestDriver, BoxError> {
    let builder = StreamsBuilder::new();
    build(&builder);
    let topology = builder
        .build()?
        .with_time_settings(&StreamsConfig::new("app", "").processing_order(order));
    let options = DriverOptions {
        partitions: [("in".to_owned(), partitions)].into(),
        now_ms: NOW_MS,
        ..DriverOptions::default()
    };
    Ok(TopologyTestDriver::new(&topology, options)?)
}

fn driver(order: ProcessingOrder, partitions: i32, build: impl FnOnce(&StreamsBuilder)) -> TopologyTestDriver {
    try_driver(order, partitions, build).unwrap()
}

fn pipe(driver: &mut TopologyTestDriver, records: &[(&str, i64, i64)]) -> streams_dsl::ProcessResult {
    let input = TestInput::<String, i64>::of("in");
    records
        .iter()
        .try_for_each(|(key, value, time_ms)| input.pipe(driver, *key, *value, *time_ms))
}

/// Returns the unread records of `out` as `key value`.
fn read(driver: &mut TopologyTestDriver) -> Vec<String> {
    let records = TestOutput::<String, i64>::of("out")
        .read_key_values_to_list(driver)
        .unwrap();
    records.iter().map(|(key, value)| format!("{key} {value}")).collect()
}

fn final_sums(stream: &KStream<String, i64>, windows: TimeWindows) {
    let windows = stream
        .group_by_key()
        .windowed_by(windows)
        .emit_strategy(EmitStrategy::OnWindowClose);
    let sums = windows.reduce(|_, value, sum| sum + value, "sums").to_stream();
    sums.map(|key, sum| (key.key.clone(), sum.unwrap_or(0))).to("out");
}

#[test]
fn a_backlog_behind_a_repartition_loses_records_only_in_arrival_order() {
    let dropped = BOTH.map(|order| {
        let mut driver = driver(order, 4, |b| {
            final_sums(
                &b.stream::<String, i64>("in").select_key(|_, _| "all".to_owned()),
                TimeWindows::of(SECOND).grace(Duration::ZERO),
            );
        });
        // Partitions of different densities advance at different speeds.
        let key = |n: i64| if n % 10 == 0 { "a" } else { "c" };
        let records = Vec::from_iter((0..=300).map(|n| (key(n), 1, n * 100)));
        driver.with_backlog(|driver| pipe(driver, &records)).unwrap();
        assert_eq!(read(&mut driver) == ["all 10"; 30], order == ProcessingOrder::EventTime);
        assert_eq!(driver.out_of_order_records(), 0);
        driver.dropped_records() > 0
    });
    assert_eq!(dropped, [true, false]);
}

#[test]
fn fast_sender_clock_makes_no_other_records_late() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        let usage = b.stream::<String, i64>("in");
        final_sums(&usage, TimeWindows::of(MINUTE).grace(Duration::ZERO));
        usage.bad_records().to("bad");
    });
    let start_ms = NOW_MS - NOW_MS % 60_000 - 60_000;
    pipe(
        &mut driver,
        &[
            ("a", 1, start_ms),
            ("fast", 1, NOW_MS + 20 * 60_000),
            ("a", 2, start_ms + 1),
            ("a", 0, NOW_MS),
        ],
    )
    .unwrap();
    assert_eq!(read(&mut driver), ["a 3"]);
    let bad = driver.read_all("bad");
    assert_eq!(
        Vec::from_iter(bad.iter().map(|record| record.key.as_deref())),
        [Some(&b"fast"[..])]
    );
}

#[test]
fn a_timestamp_whose_window_would_overflow_is_dropped_and_moves_no_clock() {
    type Operator = fn(&KStream<String, i64>);
    let operators: [(Operator, i64); 5] = [
        (
            |s| {
                drop(
                    s.group_by_key()
                        .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                        .count("n"),
                )
            },
            i64::MAX - 5,
        ),
        (
            |s| {
                drop(
                    s.group_by_key()
                        .windowed_by(SlidingWindows::of(HOUR).grace(Duration::ZERO))
                        .count("n"),
                )
            },
            i64::MAX - 5,
        ),
        (
            |s| {
                drop(
                    s.group_by_key()
                        .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
                        .count("n"),
                )
            },
            i64::MAX - 5,
        ),
        (
            |s| {
                drop(
                    s.group_by_key()
                        .windowed_by(CalendarWindows::of(Calendar::days("UTC")).grace(Duration::ZERO))
                        .count("n"),
                )
            },
            1 << 50,
        ),
        (
            |s| {
                drop(s.join(
                    &s.filter(|_, _| false),
                    |_, a, b| a + b,
                    JoinWindows::of(HOUR).grace(Duration::ZERO),
                ))
            },
            i64::MAX,
        ),
    ];
    for (order, (operator, time_ms)) in BOTH
        .into_iter()
        .flat_map(|order| operators.map(|operator| (order, operator)))
    {
        let mut driver = driver(order, 1, |b| operator(&b.stream("in")));
        pipe(&mut driver, &[("a", 1, 5), ("a", 1, time_ms), ("a", 1, 6)]).unwrap();
        let task = core_of(&driver).status().tasks.remove(0);
        let dropped = (
            task.counters.dropped_records,
            task.counters.dropped_for(DropReason::InvalidTimestamp),
        );
        assert_eq!((dropped, task.stream_time_ms), ((1, 1), 6), "{order:?} {time_ms}");
    }
}

/// Sets a timer for the record's value: in event time if it is below `NOW_MS`, else by the wall clock. A negative value cancels.
struct Alarms;

impl Processor<String, i64, String, i64> for Alarms {
    fn process(&mut self, cx: &mut Cx<'_>, record: Record<'_, String, i64>) -> Result<(), BoxError> {
        let timers = cx.timers("timers")?;
        match *record.value {
            ..0 => timers.cancel(cx, record.key, 0),
            at_ms @ 0..NOW_MS => timers.set(cx, record.key, Timer::event_time(at_ms)),
            at_ms => timers.set(cx, record.key, Timer::wall_clock(at_ms).with_id(1)),
        }
    }

    fn on_timer(&mut self, cx: &mut Cx<'_>, timer: Record<'_, String, Timer>) -> Result<(), BoxError> {
        let timers = cx.timers("timers")?;
        assert_eq!(timers.get(cx, timer.key, timer.value.id)?, None);
        if timer.key == "again" {
            timers.set(cx, timer.key, *timer.value)?;
        }
        Ok(cx.forward(timer.with_value(&timer.timestamp_ms))?)
    }
}

fn alarms(b: &StreamsBuilder) {
    b.add_state_store(Stores::timers::<String>("timers"));
    b.stream::<String, i64>("in")
        .process_with(|| Alarms, Connect::stores(["timers"]))
        .to("out");
}

#[test]
fn timers_are_replaced_cancelled_and_restored_and_fire_once_in_order() {
    for order in BOTH {
        let mut driver = driver(order, 1, alarms);
        let set = [
            ("late", 30, 0),
            ("early", 20, 0),
            ("moved", 10, 0),
            ("moved", 25, 1),
            ("gone", 15, 1),
            ("gone", -1, 2),
        ];
        pipe(&mut driver, &set).unwrap();
        pipe(&mut driver, &[("late", NOW_MS + 1_000, 19)]).unwrap();
        assert_eq!(read(&mut driver), [""; 0]);
        driver.restart().unwrap();
        pipe(&mut driver, &[("", -1, 29)]).unwrap();
        assert_eq!(read(&mut driver), ["early 20", "moved 25"]);
        driver.restart().unwrap();
        driver.advance_wall_clock_time(SECOND).unwrap();
        assert_eq!(read(&mut driver), [format!("late {}", NOW_MS + 1_000)]);
        pipe(&mut driver, &[("passed", 3, 29), ("", -1, 1_000)]).unwrap();
        assert_eq!(read(&mut driver), ["passed 3", "late 30"]);
    }
}

#[test]
fn a_timer_fires_in_a_silent_partition_only_in_event_time_order() {
    let fired = BOTH.map(|order| {
        let mut driver = driver(order, 4, alarms);
        pipe(&mut driver, &[("a", 100, 0), ("c", -1, 99)]).unwrap();
        assert_eq!(read(&mut driver), [""; 0]);
        pipe(&mut driver, &[("c", -1, 100)]).unwrap();
        read(&mut driver).len()
    });
    assert_eq!(fired, [0, 1]);
}

#[test]
fn a_timer_waits_for_the_results_that_a_window_upstream_holds_back() {
    let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let windows = b
            .stream::<String, i64>("in")
            .group_by_key()
            .windowed_by(TimeWindows::of(SECOND).grace(Duration::ZERO));
        let last = windows
            .emit_strategy(EmitStrategy::OnWindowClose)
            .reduce(|_, value, _| *value, "last")
            .to_stream();
        let last = last.map(|key, value| (key.key.clone(), value.unwrap_or(0)));
        last.process_with(|| Alarms, Connect::stores(["timers"])).to("out");
    });
    // The second window cancels the timer at 1,400, and is emitted only at 2,000.
    pipe(
        &mut driver,
        &[
            ("a", 1_500, 0),
            ("b", 1_500, 0),
            ("a", -1, 1_400),
            ("", -1, 1_900),
            ("", -1, 2_500),
        ],
    )
    .unwrap();
    assert_eq!(read(&mut driver), ["b 1500"]);
}

#[test]
fn timers_that_could_not_work_are_errors() {
    let failure = |build: fn(&StreamsBuilder), key| {
        let piped = try_driver(ProcessingOrder::Arrival, 1, build)
            .and_then(|mut driver| Ok(pipe(&mut driver, &[(key, 1, 1)])?));
        piped.unwrap_err().to_string()
    };
    assert!(failure(alarms, "again").contains("would fire forever"));
    let shared = |b: &StreamsBuilder| {
        b.add_state_store(Stores::timers::<String>("timers"));
        let (input, connect) = (b.stream::<String, i64>("in"), Connect::stores(["timers"]));
        let _ = input
            .process_with(|| Alarms, connect.clone())
            .process_with(|| Alarms, connect);
    };
    assert!(failure(shared, "a").contains("use a separate timer store"));
}

const SIDE: SideOutput<String, i64> = SideOutput::new("side");

struct Aside;

impl FixedKeyProcessor<String, i64, i64> for Aside {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        // Ignoring the error must not hide the loss.
        let _ = cx.forward_side(&SIDE, record.as_record());
        Ok(cx.forward(record.with_value(&0))?)
    }
}

#[test]
fn side_output_stays_separate_and_must_be_consumed() {
    let run = |reads: bool| {
        let mut driver = driver(ProcessingOrder::Arrival, 1, |b| {
            let main = b.stream::<String, i64>("in").process_values(|| Aside);
            reads.then(|| main.side_output(&SIDE).map_values(|_, value| -value).to("out"));
            main.to("out");
        });
        pipe(&mut driver, &[("a", 5, 0)]).map(|()| read(&mut driver))
    };
    assert_eq!(run(true).unwrap(), ["a -5", "a 0"]);
    assert!(
        run(false)
            .unwrap_err()
            .to_string()
            .contains("the side output `side` of")
    );
    let misplaced = try_driver(ProcessingOrder::Arrival, 1, |b| {
        drop(b.stream::<String, i64>("in").side_output(&SIDE))
    });
    assert!(
        misplaced
            .err()
            .unwrap()
            .to_string()
            .contains("must be read from the stream that `process`")
    );
}

#[test]
fn a_declared_delay_lets_windows_behind_a_processor_close_without_records() {
    let results = [std::time::Duration::MAX, SECOND].map(|delay| {
        let connect = Connect::default().with_max_delay(delay);
        let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
            let main = b
                .stream::<String, i64>("in")
                .filter(|key, _| key == "a")
                .process_values_with(|| Aside, connect);
            main.side_output(&SIDE).to("side");
            final_sums(&main, TimeWindows::of(SECOND).grace(Duration::ZERO));
        });
        pipe(&mut driver, &[("a", 5, 0), ("other", 0, 1_999)]).unwrap();
        assert_eq!(read(&mut driver), [""; 0]);
        pipe(&mut driver, &[("other", 0, 2_000)]).unwrap();
        read(&mut driver).len()
    });
    assert_eq!(results, [0, 1]);
}

#[test]
fn a_final_result_behind_a_processor_is_joined_or_reported() {
    let connects = [
        Connect::default().with_max_delay(std::time::Duration::MAX),
        // `process_values` without stores has no delay.
        Connect::default(),
        Connect::default().with_max_delay(std::time::Duration::ZERO),
    ];
    let results = connects.map(|connect| {
        let mut driver = driver(ProcessingOrder::EventTime, 1, |b| {
            let events = b.stream::<String, i64>("in");
            let minutes = events
                .filter(|key, _| key == "a")
                .group_by_key()
                .windowed_by(TimeWindows::of(MINUTE).grace(Duration::ZERO));
            let counts = minutes
                .emit_strategy(EmitStrategy::OnWindowClose)
                .count("counts")
                .values();
            let main = counts
                .select_key(|key, _| key.key.clone())
                .process_values_with(|| Aside, connect);
            main.side_output(&SIDE).to("side");
            let joined = main.join(
                &events.repartition(),
                |_, _, value| *value,
                JoinWindows::of(SECOND).grace(Duration::ZERO),
            );
            joined.to("out");
            main.late(&joined).to("late");
        });
        pipe(
            &mut driver,
            &[("a", 5, 0), ("b", 0, 30_000), ("b", 0, 60_000), ("b", 0, 200_000)],
        )
        .unwrap();
        (read(&mut driver).len(), driver.read_all("late").len())
    });
    assert_eq!(results, [(0, 1), (1, 0), (1, 0)]);
}

#[test]
fn event_time_order_rejects_windows_after_foreign_key_joins() {
    let started = BOTH.map(|order| {
        try_driver(order, 1, |b| {
            let (orders, prices) = (b.table::<String, i64>("in"), b.table::<String, i64>("prices"));
            let priced = orders.join_foreign_key(&prices, |_, id| Some(id.to_string()), |_, _, price| *price);
            final_sums(
                &priced.to_stream().map_values(|_, price| price.unwrap_or(0)),
                TimeWindows::of(SECOND).grace(Duration::ZERO),
            );
        })
        .map(drop)
        .map_err(|error| error.to_string().contains("cannot order the input"))
    });
    assert_eq!(started, [Ok(()), Err(true)]);
}

#[test]
fn a_pack_that_cannot_be_read_is_never_skipped() {
    let pack = [10, 12, 2, 4, 2, b'k', 2, b'v', 0];
    for (order, value, cause) in [
        (ProcessingOrder::Arrival, &pack[..], "cannot be read in arrival order"),
        (ProcessingOrder::EventTime, &pack[..8], "is truncated"),
    ] {
        let (builder, config) = (
            StreamsBuilder::new(),
            StreamsConfig::new("app", "").processing_order(order),
        );
        builder
            .stream::<String, String>("in")
            .repartition_with(Repartitioned::named("r"))
            .to("out");
        let topology = builder.build().unwrap().with_time_settings(&config);
        let mut driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap();
        let headers = Headers::from_iter([streams_core::codec::pack::HEADER]);
        let error = driver
            .pipe("app-r-repartition", None, Some(value), 0, &headers)
            .unwrap_err();
        assert!(error.to_string().contains(cause), "{error}");
    }
}
