//! Records that go missing from a result are written in the same transaction, and no others are.

use std::sync::Arc;

use streams_core::codec::CommitMetadata;
use streams_core::codec::reports::drop_keys;
use streams_core::processor::{Decision, ErrorContext, HandlerResponse, ProcessingHandler};
use streams_core::test_driver::{broker_of, planned_topology};
use streams_core::{TaskId, TopicPartition};

use super::*;
use crate::common::pipe;

fn hourly(b: &StreamsBuilder) {
    units(&final_sums(hours(&b.stream("in"), 0), "sums")).to("out");
}

/// Sends 7 units on time, and 100 after their hour has closed.
fn send_late(driver: &mut TopologyTestDriver) {
    pipe(driver, "in", "acme", 7, time(10, 10));
    pipe(driver, "in", "acme", 0, time(11, 10));
    pipe(driver, "in", "acme", 100, time(10, 30));
}

/// This is the fixture of the format.
#[test]
fn a_late_record_keeps_its_format() {
    let mut driver = start(&defaults(), hourly);
    send_late(&mut driver);
    assert_eq!(results(&driver), [7]);
    let [record] = &driver.read_all("app-dropped-records")[..] else {
        panic!("not one record")
    };
    assert_eq!(record.key.as_deref(), Some(&b"acme"[..]));
    assert_eq!(record.value.as_deref(), Some(&100_i64.to_be_bytes()[..]));
    assert_eq!(record.timestamp_ms, driver.now_ms());
    let mut text = String::new();
    for header in &record.headers {
        let value = String::from_utf8_lossy(header.value.as_deref().unwrap());
        text += &format!("{}: {value}\n", header.key);
    }
    expect_test::expect![[r#"
        __streams.errors.exception: DroppedRecord
        __streams.errors.message: late: sums dropped the record, because its window is closed
        __streams.errors.stacktrace: in-0 at offset 2
        __streams.errors.topic: in
        __streams.errors.partition: 0
        __streams.errors.offset: 2
        __streams.errors.operator: sums
        __streams.errors.reason: late
        __streams.errors.window: 1800093600000..1800097200000
        __streams.errors.timestamp: 1800095400000
        __streams.errors.route: {"application":"app","pass":163692094741173,"number":0,"offset":2,"route":{"ends":[{"at":{"label":"store sums","nth":0,"of":1},"via":2324731497,"path":0}],"shape":3075264737,"windows":[[1800093600000,1800097200000],[1800093600000,1800097200000]],"late":"sums"}}
    "#]]
    .assert_eq(&text);
    let failed = &dropped(&driver)[0];
    assert_eq!(failed.timestamp_ms, time(10, 30));
    let window = failed.details().unwrap().window;
    assert_eq!(window, Some(Window::new(time(10, 0), time(11, 0))));
}

/// This is the fixture of the header `last.window`.
#[test]
fn a_record_that_is_late_for_many_windows_is_written_once() {
    let mut driver = start(&defaults(), |b| {
        let windows = TimeWindows::of(HOUR).advance_by(MINUTE).grace(MINUTE);
        let grouped = b.stream::<String, i64>("in").group_by_key();
        drop(grouped.windowed_by(windows).count("counts"));
    });
    send_late(&mut driver);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
    let headers = &dropped(&driver)[0].headers;
    let text = |name: &str| String::from_utf8_lossy(headers.last(name).unwrap().value.as_deref().unwrap());
    let (first, last) = (text("__streams.errors.window"), text("__streams.errors.last.window"));
    assert_eq!(first, format!("{}..{}", time(9, 31), time(10, 31)));
    assert_eq!(last, format!("{}..{}", time(10, 9), time(11, 9)));
    assert_eq!(driver.dropped_records(), 39, "the metric counts as Java does");
}

#[test]
fn a_sliding_window_that_is_missed_in_two_roles_is_named_once() {
    let mut driver = start(&defaults(), |b| {
        let windows = streams_dsl::SlidingWindows::of(HOUR).grace(std::time::Duration::ZERO);
        let grouped = b.stream::<String, i64>("in").group_by_key();
        drop(grouped.windowed_by(windows).count("counts"));
    });
    pipe(&mut driver, "in", "acme", 1, time(9, 55));
    pipe(&mut driver, "in", "acme", 1, time(10, 0));
    pipe(&mut driver, "in", "other", 1, time(11, 0) + 2);
    // The window that ends with this record is also the one that starts after the previous record.
    pipe(&mut driver, "in", "acme", 100, time(11, 0) + 1);
    assert_eq!(driver.dropped_records(), 2, "the metric counts as Java does");
    let details = dropped(&driver)[0].details().unwrap();
    assert_eq!(details.window, Some(Window::new(time(10, 0) + 1, time(11, 0) + 1)));
    assert_eq!(details.last_window, None);
}

#[test]
fn the_committed_totals_count_what_no_stream_has_handled() {
    let cases: [(Build, bool); 4] = [
        (|_, s| drop(hours(s, 0).count("counts")), true),
        (
            |_, s| drop(s.late(&s.drop_duplicates(MINUTE, "seen")).to("late")),
            false,
        ),
        (
            |_, s| {
                let windows = hours(s, 0);
                windows.late(&windows.count("counts")).to("late");
            },
            false,
        ),
        (
            |_, s| {
                let same = s.filter(|_, _| false);
                let pairs = s.join(&same, |_, a, b| a + b, JoinWindows::of(MINUTE).grace(SECOND));
                s.late(&pairs).to("late");
            },
            false,
        ),
    ];
    for (at, (build, is_counted)) in cases.into_iter().enumerate() {
        let mut driver = start(&defaults(), |b| build(b, &b.stream("in")));
        send_late(&mut driver);
        let (_, metadata) = broker_of(&driver).committed(&TopicPartition::new("in", 0)).unwrap();
        let entries = CommitMetadata::decode(metadata).unwrap().entries;
        let has_total = |reason: &&str| entries.contains_key(&*drop_keys(TaskId::new(0, 0), reason)[0]);
        assert_eq!(["late", "expired"].iter().any(has_total), is_counted, "case {at}");
    }
}

#[test]
fn drops_go_to_the_dead_letter_topic_if_there_is_one() {
    let mut driver = start(&with_dead_letters(defaults()), hourly);
    send_late(&mut driver);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
    assert_eq!(driver.dropped_records(), 1);
    assert_eq!(driver.read_all("app-dropped-records"), []);
}

#[test]
fn a_crash_neither_loses_nor_repeats_a_drop() {
    for records in 1..=3 {
        let mut driver = start(&defaults(), hourly);
        driver.crash_after(records);
        let send = |driver: &mut TopologyTestDriver| {
            send_late(driver);
            Ok(())
        };
        driver.with_backlog(send).unwrap();
        assert_eq!(driver.crashes(), 1);
        assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
    }
}

type Build = fn(&StreamsBuilder, &Stream);

/// Sends 7 units at 20:00 to both inputs, and then 100 of 10:00 to `in`. Returns what was dropped.
fn drops_of(build: Build) -> Vec<(DropReason, i64)> {
    let mut driver = start(&defaults(), |b| {
        b.stream::<String, i64>("prices").for_each(|_, _| {});
        build(b, &b.stream("in"));
    });
    if planned_topology(&driver)
        .subtopologies
        .iter()
        .any(|sub| sub.source_topics.contains_key("other"))
    {
        pipe(&mut driver, "other", "acme", 7, time(20, 0));
    }
    pipe(&mut driver, "in", "acme", 7, time(20, 0));
    pipe(&mut driver, "in", "acme", 100, time(10, 0));
    dropped_units(&driver)
}

fn versions(b: &StreamsBuilder) -> KTable<String, i64> {
    b.table_with(
        "other",
        Consumed::default(),
        Materialized::named("versions").versioned(HOUR),
    )
}

fn without_key(stream: &Stream) -> KStream<Option<String>, i64> {
    stream.select_key(|key, units| (*units < 100).then(|| key.clone()))
}

#[test]
fn every_operator_writes_what_it_drops() {
    let cases: [(DropReason, Build); 13] = [
        (DropReason::Late, |_, s| {
            drop(
                s.group_by_key()
                    .windowed_by(SessionWindows::of(MINUTE).grace(Duration::ZERO))
                    .count("sessions"),
            );
        }),
        (DropReason::Late, |_, s| {
            drop(
                s.group_by_key()
                    .windowed_by(SlidingWindows::of(MINUTE).grace(Duration::ZERO))
                    .count("sliding"),
            );
        }),
        (DropReason::Late, |_, s| drop(s.drop_duplicates(MINUTE, "seen"))),
        (DropReason::Late, |b, s| {
            drop(s.join(
                &b.stream::<String, i64>("other"),
                |_, a, b| a + b,
                JoinWindows::of(MINUTE).grace(Duration::ZERO),
            ));
        }),
        (DropReason::Late, |b, s| {
            drop(s.join_table(&versions(b), |_, a, b| a * b))
        }),
        (DropReason::Expired, |_, s| {
            let rows = s.map_values(|_, units| Some(*units));
            drop(rows.to_table(Materialized::<String, i64>::named("rows").versioned(HOUR)));
        }),
        (DropReason::NullKey, |_, s| {
            drop(without_key(s).group_by_key().count("counts"))
        }),
        (DropReason::NullKey, |_, s| drop(without_key(s).drop_null_keys())),
        (DropReason::NullValue, |_, s| {
            let values = s.map_values(|_, units| (*units < 100).then_some(*units));
            drop(values.group_by_key().count("counts"));
        }),
        (DropReason::NullValue, |b, s| {
            let values = s.map_values(|_, units| (*units < 100).then_some(*units));
            drop(values.join_table(&b.table::<String, i64>("other"), |_, _, price| *price));
        }),
        (DropReason::InvalidTimestamp, |_, s| {
            let windows = UnlimitedWindows::from_ms(time(15, 0));
            drop(s.group_by_key().windowed_by(windows).count("counts"));
        }),
        (DropReason::NoPartition, |_, s| {
            let choose =
                |_: &str, _: &String, units: &i64, _| Partitions::Each(Vec::from_iter((*units < 100).then_some(0)));
            s.to_with("out", Produced::default().partitioned_by(choose));
        }),
        (DropReason::Failed, |_, s| drop(s.process_values(|| DropLarge))),
    ];
    for (at, (reason, build)) in cases.into_iter().enumerate() {
        assert_eq!(drops_of(build), [(reason, 100)], "case {at}");
    }
}

struct DropLarge;

impl FixedKeyProcessor<String, i64, i64> for DropLarge {
    fn process(
        &mut self,
        cx: &mut FixedKeyContext<'_, String, i64>,
        record: FixedKeyRecord<'_, String, i64>,
    ) -> Result<(), BoxError> {
        if *record.value() >= 100 {
            cx.drop_record(DropReason::Failed);
        }
        Ok(())
    }
}

#[test]
fn what_a_result_or_a_late_stream_has_is_no_drop() {
    let cases: [Build; 7] = [
        |_, s| drop(s.filter(|_, units| *units < 100).to("out")),
        |_, s| drop(s.drop_duplicates(DAY, "seen")),
        |b, s| drop(s.join_table(&b.table::<String, i64>("other").filter(|_, _| false), |_, a, b| a * b)),
        |_, s| {
            let windows = hours(s, 0);
            windows.late(&windows.count("counts")).to("late");
        },
        |_, s| drop(s.late(&s.drop_duplicates(MINUTE, "seen")).to("late")),
        |_, s| {
            let rows = s.map_values(|_, units| Some(*units));
            rows.to_table(Materialized::<String, i64>::named("rows").versioned(HOUR))
                .late()
                .to("late");
        },
        // An outdated update.
        |_, s| {
            let rows = s.map_values(|_, units| Some(*units));
            let table = rows.to_table(Materialized::<String, i64>::named("rows").versioned(DAY));
            drop(table.group_by(|key, units| (key.clone(), *units)).count("counts"));
        },
    ];
    for (at, build) in cases.into_iter().enumerate() {
        assert_eq!(drops_of(build), [], "case {at}");
    }
}

#[test]
fn a_record_from_the_future_is_kept_without_a_dead_letter_topic() {
    let mut driver = start(&defaults(), hourly);
    pipe(&mut driver, "in", "acme", 100, time(99, 0));
    assert_eq!(dropped_units(&driver), [(DropReason::InvalidTimestamp, 100)]);
}

#[test]
fn a_handler_cannot_discard_a_record() {
    struct Silent;
    impl ProcessingHandler for Silent {
        fn handle(&self, _: &ErrorContext, _: &(dyn std::error::Error + Send + Sync + 'static)) -> HandlerResponse {
            HandlerResponse {
                decision: Decision::Resume,
                dead_letters: Some(Vec::new()),
            }
        }
    }
    let mut options = DriverOptions::default();
    Arc::make_mut(&mut options.handlers).processing = Arc::new(Silent);
    let topology = built(|b| {
        let failing = b
            .stream::<String, i64>("in")
            .try_map_values(|_, _| Err::<i64, _>(BoxError::from("no price")));
        failing.to("out");
    });
    let mut driver = TopologyTestDriver::new(&topology.with_time_settings(&defaults()), options).unwrap();
    pipe(&mut driver, "in", "acme", 12, 0);
    assert_eq!(dropped_units(&driver), [(DropReason::Failed, 12)]);
}

#[test]
fn a_late_record_is_kept_under_at_least_once() {
    let mut driver = start(
        &defaults().processing_guarantee(streams_core::config::ProcessingGuarantee::AtLeastOnce),
        hourly,
    );
    send_late(&mut driver);
    assert_eq!(dropped_units(&driver), [(DropReason::Late, 100)]);
}

#[test]
fn a_global_table_only_counts_its_drops() {
    let mut driver = start(&with_dead_letters(defaults()), |b| {
        drop(b.global_table::<String, i64>("prices"));
        hourly(b);
    });
    let prices = TestInput::<String, String>::of("prices");
    prices.pipe(&mut driver, "acme", "no number".to_owned(), T).unwrap();
    assert_eq!((driver.dropped_records(), dropped(&driver)), (1, vec![]));
}
