//! No record disappears without a counter and a log line: every place of the guide's table, walked.

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_core::dead_letters::DROP_REASONS;
use streams_core::processor::{ErrorHandlers, LogAndContinue};
use streams_core::test_driver::core_of;
use streams_dsl::SerdeError;
use streams_dsl::prelude::*;

use super::logged;

type Text = Option<String>;

/// A record as a case pipes it in: topic, key, value, event time.
type Piped = (&'static str, Option<&'static [u8]>, Option<&'static [u8]>, i64);

/// A row of the table: the place, the reason, and how a record gets lost there.
struct Case {
    place: &'static str,
    reason: &'static str,
    build: fn(&StreamsBuilder),
    records: &'static [Piped],
}

/// The cases that other tests cover.
const ELSEWHERE: [(&str, &str); 3] = [
    // `totals/unread.rs`
    ("a side output that nothing reads", "unread"),
    // `streams-core/engine/src/runtime/tests/sizes.rs`
    ("a sink, when the record exceeds its topic's size limit", "too-large"),
    // `streams-dsl/src/ktable/foreign/tests.rs`
    ("a foreign-key join, for a response to an outdated row", "outdated"),
];

struct Refuses;

impl Serde<i64> for Refuses {
    fn serialize(&self, _: &str, _: &i64, _: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let (type_name, message) = ("i64", "it is refused".to_owned());
        Err(SerdeError::Convert { type_name, message })
    }
    fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<i64, SerdeError> {
        Ok(0)
    }
}

const A: Option<&[u8]> = Some(b"a");
const HOUR_MS: i64 = 3_600_000;

fn streams(b: &StreamsBuilder) -> (KStream<Text, Text>, KStream<Text, Text>) {
    (b.stream("in"), b.stream("other"))
}

const CASES: &[Case] = &[
    Case {
        place: "a source, when deserialization fails",
        reason: "unreadable",
        build: |b| drop(b.stream::<String, i64>("in").to("out")),
        records: &[("in", A, Some(b"five"), 0)],
    },
    Case {
        place: "a source, for a record without a usable event time",
        reason: "invalid-timestamp",
        build: |b| {
            let consumed = Consumed::<Text, Text>::default().timestamps(Timestamps::SkipInvalid);
            b.stream_with("in", consumed).to("out");
        },
        records: &[("in", A, A, -1)],
    },
    Case {
        place: "a source, for a record without a usable event time",
        reason: "invalid-timestamp",
        build: |b| {
            let consumed = Consumed::<Text, Text>::default().timestamps_by(|_, _, _| -7);
            b.stream_with("in", consumed).to("out");
        },
        records: &[("in", A, A, 5)],
    },
    Case {
        place: "any operator, when user code fails",
        reason: "failed",
        build: |b| {
            drop(
                b.stream::<Text, Text>("in")
                    .map_values(|_, _| -> i64 { panic!("no") })
                    .to("out"),
            )
        },
        records: &[("in", A, A, 0)],
    },
    Case {
        place: "any operator, when user code fails",
        reason: "failed",
        build: |b| {
            let consumed = Consumed::<Text, Text>::default().timestamps_by(|_, _, _| panic!("no"));
            b.stream_with("in", consumed).to("out");
        },
        records: &[("in", A, A, 0)],
    },
    Case {
        place: "a sink, when serialization fails",
        reason: "unwritable",
        build: |b| {
            drop(
                b.stream::<Text, i64>("in")
                    .to_with("out", Produced::with(serdes::text(), Refuses)),
            )
        },
        records: &[("in", A, Some(&[0; 8]), 0)],
    },
    Case {
        place: "a sink, when its partitioner returns no partition",
        reason: "no-partition",
        build: |b| {
            let nowhere = Produced::default().partitioned_by(|_, _, _, _| Partitions::Each(Vec::new()));
            b.stream::<Text, Text>("in").to_with("out", nowhere);
        },
        records: &[("in", A, A, 0)],
    },
    Case {
        place: "`count`, `reduce` and `aggregate`, windowed or not",
        reason: "null-key",
        build: |b| drop(b.stream::<Text, Text>("in").group_by_key().count("counts")),
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`count`, `reduce` and `aggregate`, windowed or not",
        reason: "null-key",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`count`, `reduce` and `aggregate`, windowed or not",
        reason: "null-key",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`count`, `reduce` and `aggregate` without windows or in sliding windows",
        reason: "null-value",
        build: |b| drop(b.stream::<Text, Text>("in").group_by_key().count("counts")),
        records: &[("in", A, None, 0)],
    },
    Case {
        place: "`count`, `reduce` and `aggregate` without windows or in sliding windows",
        reason: "null-value",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(SlidingWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", A, None, 0)],
    },
    Case {
        place: "a windowed aggregation, for a record whose windows have closed",
        reason: "late",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", A, A, 5 * HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "a windowed aggregation, for a record whose windows have closed",
        reason: "late",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(SessionWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", A, A, 5 * HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "a windowed aggregation, for a record whose windows have closed",
        reason: "late",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .windowed_by(SlidingWindows::of(HOUR).grace(Duration::ZERO))
                    .count("counts"),
            )
        },
        records: &[("in", A, A, 5 * HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "`count_windowed`",
        reason: "null-value",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .count_windowed(3)
                    .reduce(|_, new, _| new.clone(), "threes")
                    .to("out"),
            )
        },
        records: &[("in", A, None, 0)],
    },
    Case {
        place: "`count_windowed`",
        reason: "null-key",
        build: |b| {
            drop(
                streams(b)
                    .0
                    .group_by_key()
                    .count_windowed(3)
                    .reduce(|_, new, _| new.clone(), "threes")
                    .to("out"),
            )
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`spread_over`",
        reason: "null-key",
        build: |b| drop(streams(b).0.group_by_key().spread_over(2).count("counts")),
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`drop_duplicates`",
        reason: "null-key",
        build: |b| drop(streams(b).0.drop_duplicates(MINUTE, "seen").to("out")),
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "`drop_duplicates`",
        reason: "late",
        build: |b| drop(streams(b).0.drop_duplicates(MINUTE, "seen").to("out")),
        records: &[("in", A, A, HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "`drop_null_keys`",
        reason: "null-key",
        build: |b| drop(b.stream::<Text, Text>("in").drop_null_keys().to("out")),
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a stream-stream join",
        reason: "null-key",
        build: |b| {
            let (left, right) = streams(b);
            left.join(&right, |_, _, _| 1_i64, JoinWindows::of(MINUTE).grace(Duration::ZERO))
                .to("out");
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a stream-stream join",
        reason: "null-value",
        build: |b| {
            let (left, right) = streams(b);
            left.join(&right, |_, _, _| 1_i64, JoinWindows::of(MINUTE).grace(Duration::ZERO))
                .to("out");
        },
        records: &[("other", A, None, 0)],
    },
    Case {
        place: "a stream-stream join, for a record that could miss a match",
        reason: "late",
        build: |b| {
            let (left, right) = streams(b);
            left.join(&right, |_, _, _| 1_i64, JoinWindows::of(MINUTE).grace(Duration::ZERO))
                .to("out");
        },
        records: &[("in", A, A, 5 * HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "a stream-table join",
        reason: "null-key",
        build: |b| {
            let table = b.table::<Text, Text>("table");
            streams(b).0.join_table(&table, |_, _, _: &Text| 1_i64).to("out");
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a stream-table join",
        reason: "null-value",
        build: |b| {
            let table = b.table::<Text, Text>("table");
            streams(b).0.join_table(&table, |_, _, _: &Text| 1_i64).to("out");
        },
        records: &[("in", A, None, 0)],
    },
    Case {
        place: "a global table join",
        reason: "null-key",
        build: |b| {
            let table = b.global_table::<Text, Text>("table");
            streams(b)
                .0
                .join_global(&table, |key, _| key.clone(), |_, _, _: &Text| 1_i64)
                .to("out");
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a global table join",
        reason: "null-value",
        build: |b| {
            let table = b.global_table::<Text, Text>("table");
            streams(b)
                .0
                .join_global(&table, |key, _| key.clone(), |_, _, _: &Text| 1_i64)
                .to("out");
        },
        records: &[("in", A, None, 0)],
    },
    Case {
        place: "a table or global table",
        reason: "null-key",
        build: |b| drop(b.table_with::<Text, Text>("in", Consumed::default(), "rows")),
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a table or global table",
        reason: "null-key",
        build: |b| {
            let table = b.global_table::<Text, Text>("in");
            let other = b.stream::<Text, Text>("other");
            other
                .join_global(&table, |key, _| key.clone(), |_, _, _: &Text| 1_i64)
                .to("out");
        },
        records: &[("in", None, A, 0)],
    },
    Case {
        place: "a versioned table, for a record older than its history",
        reason: "expired",
        build: |b| {
            drop(b.table_with::<Text, Text>("in", Consumed::default(), Materialized::named("rows").versioned(MINUTE)))
        },
        records: &[("in", A, A, 5 * HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "a table-table join, for an update older than the row's latest version",
        reason: "outdated",
        build: |b| {
            let versioned = Materialized::named("rows").versioned(DAY);
            let table = b.table_with::<Text, Text>("in", Consumed::default(), versioned);
            let other = b.table::<Text, Text>("other");
            table.join(&other, |_, _, _| 1_i64).to_stream().to("out");
        },
        records: &[("in", A, A, HOUR_MS), ("in", A, A, 0)],
    },
    Case {
        place: "a foreign-key join, for a row without a foreign key",
        reason: "null-key",
        build: |b| {
            let (rows, other) = (b.table::<String, String>("in"), b.table::<String, String>("other"));
            rows.join_foreign_key(&other, |_, _| None, |_, _, _| 1_i64)
                .to_stream()
                .to("out");
        },
        records: &[("in", A, A, 0)],
    },
];

/// Returns the guide's rows as place and reason.
fn rows_of_the_guide() -> BTreeSet<(String, String)> {
    let page = include_str!("../../../../docs/internals.md");
    let table = page
        .lines()
        .skip_while(|line| !line.contains("| Reasons in `dropped-records-total` |"));
    let rows = table.skip(2).take_while(|line| !line.is_empty());
    rows.flat_map(|row| {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        let (place, reasons) = (cells[1], cells[2].split(", "));
        reasons.map(move |reason| (place.to_owned(), reason.trim_matches('`').to_owned()))
    })
    .collect()
}

#[test]
fn guide_lists_every_drop_site_and_reason() {
    let mut known: BTreeSet<(String, String)> = CASES
        .iter()
        .map(|case| (case.place.to_owned(), case.reason.to_owned()))
        .collect();
    known.extend(ELSEWHERE.map(|(place, reason)| (place.to_owned(), reason.to_owned())));
    assert_eq!(known, rows_of_the_guide());
    for reason in DROP_REASONS {
        assert!(
            known.iter().any(|(_, name)| name == reason.name()),
            "{reason} has no place"
        );
    }
}

#[test]
fn a_record_without_a_foreign_key_is_not_said_to_lack_its_key() {
    let builder = StreamsBuilder::new();
    let (rows, other) = (
        builder.table::<String, String>("in"),
        builder.table::<String, String>("other"),
    );
    rows.join_foreign_key(&other, |_, _| None, |_, _, _| 1_i64)
        .to_stream()
        .to("out");
    let handlers = ErrorHandlers {
        dead_letter_topic: Some("dropped".into()),
        ..ErrorHandlers::default()
    };
    let options = DriverOptions {
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    };
    let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
    driver.pipe("in", A, A, 0, &Headers::default()).unwrap();
    let record = driver.read_record("dropped").unwrap();
    let message = FailedRecord::of(None, None, 0, &record.headers).unwrap().message;
    assert!(message.ends_with("because it has no foreign key"), "{message}");
}

#[test]
fn every_drop_site_counts_and_logs_the_record_once() {
    for case in CASES {
        let mut counted = (0, Vec::new());
        let log = logged(|| {
            let builder = StreamsBuilder::new();
            (case.build)(&builder);
            let handlers = ErrorHandlers {
                deserialization: Arc::new(LogAndContinue),
                processing: Arc::new(LogAndContinue),
                production: Arc::new(LogAndContinue),
                ..ErrorHandlers::default()
            };
            let options = DriverOptions {
                handlers: Arc::new(handlers),
                ..DriverOptions::default()
            };
            let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap();
            for (topic, key, value, time) in case.records {
                driver.pipe(topic, *key, *value, *time, &Headers::default()).unwrap();
            }
            let status = core_of(&driver).status();
            let by_reason = status
                .tasks
                .iter()
                .flat_map(|task| DROP_REASONS.into_iter().zip(task.counters.dropped_by));
            let reasons = by_reason
                .filter(|(_, count)| *count > 0)
                .map(|(reason, _)| reason.name());
            counted = (driver.dropped_records(), reasons.collect());
        });
        let at = format!("{} ({})", case.place, case.reason);
        assert_eq!(counted.0, 1, "{at}: {:?}", log.lines(""));
        // The driver's status has no global task.
        assert!(
            counted.1.iter().all(|reason| *reason == case.reason),
            "{at}: {:?}",
            counted.1
        );
        let told = log.lines("records were dropped");
        assert_eq!(told.len(), 1, "{at}: {:?}", log.lines("WARN"));
        assert!(
            told[0].starts_with("WARN") && told[0].contains(&format!("reason=\"{}\"", case.reason)),
            "{at}: {told:?}"
        );
        let last = case.records.last().map_or("", |(topic, ..)| topic);
        assert!(told[0].contains(&format!("topic=\"{last}\"")), "{at}: {told:?}");
    }
}

#[test]
fn unpartitioned_record_has_its_own_counter_and_log_line() {
    let log = logged(|| {
        let builder = StreamsBuilder::new();
        builder.stream::<Text, Text>("in").repartition().to("out");
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
        driver.pipe("in", None, A, 0, &Headers::default()).unwrap();
        let tasks = core_of(&driver).status().tasks;
        assert_eq!(
            tasks
                .iter()
                .map(|task| task.counters.unpartitioned_records)
                .sum::<u64>(),
            1
        );
    });
    assert_eq!(log.lines("reason=\"unpartitioned\"").len(), 1);
}

#[test]
fn drops_are_logged_once_a_minute_with_complete_counts() {
    let log = logged(|| {
        let builder = StreamsBuilder::new();
        streams(&builder).0.group_by_key().count("counts");
        let mut driver = TopologyTestDriver::new(&builder.build().unwrap(), DriverOptions::default()).unwrap();
        for second in 0..150 {
            driver.pipe("in", None, A, second, &Headers::default()).unwrap();
            driver.advance_wall_clock_ms(1_000).unwrap();
        }
        driver.close().unwrap();
    });
    let told = log.lines("records were dropped");
    let records = told.iter().map(|line| {
        let number = line.split("records=").nth(1).and_then(|rest| rest.split(' ').next());
        number.unwrap().parse::<u64>().unwrap()
    });
    assert_eq!(records.sum::<u64>(), 150, "{told:?}");
    assert_eq!(told.len(), 4, "{told:?}");
}

mod serdes {
    use streams_dsl::serdes::{OptionSerde, Utf8};

    pub(super) fn text() -> OptionSerde<Utf8> {
        OptionSerde::default()
    }
}
