//! Panics everywhere that application code runs, and checks the record's outcome, the counters and the log.

use std::sync::Arc;

use streams_core::dead_letters::ERROR_STAGES;
use streams_core::processor::{
    DeserializationHandler, ErrorContext, ErrorHandlers, HandlerResponse, LogAndContinue, ProcessingHandler,
};
use streams_core::test_driver::core_of;
use streams_dsl::prelude::*;
use streams_dsl::{ErrorStage, SerdeError};

use super::logged;

/// Reads and writes numbers, and panics at one of the two.
struct Panics {
    reading: bool,
}

impl Serde<i64> for Panics {
    fn serialize(&self, _: &str, value: &i64, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        assert!(self.reading || *value != 13, "unlucky");
        out.extend(value.to_be_bytes());
        Ok(true)
    }
    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<i64, SerdeError> {
        let value = <i64 as DefaultSerde>::Serde::default().deserialize(topic, bytes)?;
        assert!(!self.reading || value != 13, "unlucky");
        Ok(value)
    }
}

fn unlucky(value: i64) -> i64 {
    assert!(value != 13, "unlucky");
    value
}

struct UnluckyProcessor {
    in_punctuation: bool,
}

impl Processor<String, i64, String, i64> for UnluckyProcessor {
    fn init(&mut self, cx: &mut ProcessorContext<'_, String, i64>) -> Result<(), BoxError> {
        if self.in_punctuation {
            cx.schedule_every(SECOND, PunctuationType::StreamTime);
        }
        Ok(())
    }
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        record: Record<'_, String, i64>,
    ) -> Result<(), BoxError> {
        if !self.in_punctuation {
            unlucky(*record.value);
        }
        Ok(cx.forward(record)?)
    }
    fn punctuate(
        &mut self,
        cx: &mut ProcessorContext<'_, String, i64>,
        _: PunctuatorId,
        time_ms: i64,
    ) -> Result<(), BoxError> {
        assert!(cx.record_context().partition < 0);
        // The record that 13 makes due.
        unlucky(if (13_000..14_000).contains(&time_ms) { 13 } else { 0 });
        Ok(())
    }
}

struct Stage {
    name: &'static str,
    stage: ErrorStage,
    build: fn(&StreamsBuilder),
    /// The number of records in `out` after 1, 13 and 14, if the handlers continue.
    out: usize,
}

const ALL_BUT_IT: usize = 2;
const EVERYTHING: usize = 3;

const STAGES: &[Stage] = &[
    Stage {
        name: "deserializer",
        stage: ErrorStage::Deserialization,
        build: |b| {
            let consumed = Consumed::with(streams_dsl::serdes::Utf8, Panics { reading: true });
            b.stream_with::<String, i64>("in", consumed).to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "timestamp extractor",
        stage: ErrorStage::Processing,
        build: |b| {
            let consumed = Consumed::default().timestamps_by(|_: &String, value: &i64, _| unlucky(*value));
            b.stream_with("in", consumed).to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "closure",
        stage: ErrorStage::Processing,
        build: |b| {
            drop(
                b.stream::<String, i64>("in")
                    .map_values(|_, value| unlucky(*value))
                    .to("out"),
            )
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "processor",
        stage: ErrorStage::Processing,
        build: |b| {
            drop(
                b.stream::<String, i64>("in")
                    .process(|| UnluckyProcessor { in_punctuation: false })
                    .to("out"),
            )
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "punctuation",
        stage: ErrorStage::Processing,
        build: |b| {
            drop(
                b.stream::<String, i64>("in")
                    .process(|| UnluckyProcessor { in_punctuation: true })
                    .to("out"),
            )
        },
        out: EVERYTHING,
    },
    Stage {
        name: "aggregator",
        stage: ErrorStage::Processing,
        build: |b| {
            let grouped = b.stream::<String, i64>("in").group_by_key();
            grouped
                .aggregate(|| 0_i64, |_, value, sum| sum + unlucky(*value), "sums")
                .to_stream()
                .to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "aggregator in windows",
        stage: ErrorStage::Processing,
        build: |b| {
            let windows = b
                .stream::<String, i64>("in")
                .group_by_key()
                .windowed_by(TimeWindows::of(HOUR).grace(Duration::ZERO));
            windows
                .aggregate(|| 0_i64, |_, value, sum| sum + unlucky(*value), "sums")
                .to_stream()
                .to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "joiner",
        stage: ErrorStage::Processing,
        build: |b| {
            let table = b.table::<String, i64>("table");
            let joined = b
                .stream::<String, i64>("in")
                .left_join_table(&table, |_, value, _| unlucky(*value));
            joined.to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "serializer",
        stage: ErrorStage::Production,
        build: |b| {
            let produced = Produced::with(streams_dsl::serdes::Utf8, Panics { reading: false });
            b.stream::<String, i64>("in").to_with("out", produced);
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "serializer of keys",
        stage: ErrorStage::Production,
        build: |b| {
            let produced = Produced::with(Panics { reading: false }, Panics { reading: true });
            let by_value = b.stream::<String, i64>("in").select_key(|_, value| *value);
            by_value.to_with("out", produced);
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "closure in the flush of a cache",
        stage: ErrorStage::Processing,
        build: |b| {
            let grouped = b.stream::<String, i64>("in").group_by_key();
            let last = grouped.reduce(|_, value, _| *value, "last").to_stream();
            last.map_values(|_, value| value.map(unlucky)).to("out");
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "partitioner",
        stage: ErrorStage::Processing,
        build: |b| {
            let produced = Produced::default().partitioned_by(|_, _, value: &i64, _| {
                unlucky(*value);
                Partitions::Default
            });
            b.stream::<String, i64>("in").to_with("out", produced);
        },
        out: ALL_BUT_IT,
    },
    Stage {
        name: "topic chooser",
        stage: ErrorStage::Processing,
        build: |b| {
            let choose = |_: &String, value: &i64, _: &RecordContext| {
                unlucky(*value);
                "out".to_owned()
            };
            b.stream::<String, i64>("in").to_dynamic(choose);
        },
        out: ALL_BUT_IT,
    },
];

fn driver(stage: &Stage, handlers: ErrorHandlers) -> TopologyTestDriver {
    let builder = StreamsBuilder::new();
    (stage.build)(&builder);
    let mut options = DriverOptions {
        handlers: Arc::new(handlers),
        partitions: [("out".to_owned(), 1)].into(),
        ..DriverOptions::default()
    };
    if stage.name.ends_with("cache") {
        options.settings.cache_bytes = 1 << 20;
    }
    TopologyTestDriver::new(&builder.build().unwrap(), options).unwrap()
}

pub(super) fn pipe(driver: &mut TopologyTestDriver, value: i64) -> Result<(), Box<streams_dsl::Error>> {
    driver.pipe(
        "in",
        Some(b"a"),
        Some(&value.to_be_bytes()),
        value * 1_000,
        &Headers::default(),
    )
}

pub(super) fn going_on() -> ErrorHandlers {
    ErrorHandlers {
        deserialization: Arc::new(LogAndContinue),
        processing: Arc::new(LogAndContinue),
        production: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    }
}

#[test]
fn skipped_panic_is_counted_logged_and_dead_lettered() {
    // A punctuation has no record to keep, so it cannot be skipped.
    for stage in STAGES.iter().filter(|stage| stage.name != "punctuation") {
        let log = logged(|| {
            let mut driver = driver(stage, going_on());
            for value in [1, 13, 14] {
                pipe(&mut driver, value).unwrap_or_else(|error| panic!("{}: {error}", stage.name));
            }
            assert_eq!(driver.read_all("out").len(), stage.out, "{}", stage.name);
            assert_eq!(driver.dropped_records(), 1, "{}", stage.name);
            let counters = core_of(&driver).status().counters;
            let mut errors = [0; ERROR_STAGES.len()];
            errors[stage.stage as usize] = 1;
            assert_eq!(
                (counters.record_errors, counters.dead_letters),
                (errors, 1),
                "{}",
                stage.name
            );
            assert_eq!(driver.read_all("dead").len(), 1, "{}", stage.name);
        });
        let failed = log.lines(" failed");
        assert!(
            failed.iter().any(|line| line.contains("unlucky")),
            "{}: {:?}",
            stage.name,
            log.lines("WARN")
        );
        assert_eq!(log.lines("records were dropped").len(), 1, "{}", stage.name);
    }
}

#[test]
fn fatal_error_identifies_the_record_and_exposes_no_output() {
    for stage in STAGES {
        let mut driver = driver(stage, ErrorHandlers::default());
        pipe(&mut driver, 1).unwrap();
        let error = pipe(&mut driver, 13).unwrap_err().to_string();
        assert!(error.contains("unlucky"), "{}: {error}", stage.name);
        let at = match stage.name {
            "punctuation" => "punctuation",
            _ => "in-0 at offset 1",
        };
        assert!(error.contains(at), "{}: {error}", stage.name);
        assert!(
            stage.stage != ErrorStage::Production || error.contains("topic out"),
            "{error}"
        );
        assert_eq!(driver.read_all("out").len(), 1, "{}", stage.name);
    }
}

/// Handlers that fail themselves.
struct Broken;

impl DeserializationHandler for Broken {
    fn handle(&self, _: &ErrorContext, _: &'static str, _: &SerdeError) -> HandlerResponse {
        panic!("the handler is broken")
    }
}

impl ProcessingHandler for Broken {
    fn handle(&self, _: &ErrorContext, _: &(dyn std::error::Error + Send + Sync + 'static)) -> HandlerResponse {
        panic!("the handler is broken")
    }
}

#[test]
fn panicking_handler_fails_with_the_original_error() {
    for stage in STAGES.iter().filter(|stage| stage.stage != ErrorStage::Production) {
        let log = logged(|| {
            let broken = ErrorHandlers {
                deserialization: Arc::new(Broken),
                processing: Arc::new(Broken),
                ..going_on()
            };
            let mut driver = driver(stage, broken);
            pipe(&mut driver, 1).unwrap();
            let error = pipe(&mut driver, 13).unwrap_err().to_string();
            assert!(
                error.contains("unlucky"),
                "the first failure is the one that counts: {error}"
            );
        });
        assert_eq!(log.lines("an error handler panicked").len(), 1, "{}", stage.name);
    }
}

#[test]
fn event_id_appears_in_the_log_and_the_dead_letter() {
    let log = logged(|| {
        let named = ErrorHandlers {
            event_id: Some(Arc::new(|record| {
                let value = record.source_value.as_deref()?.first_chunk::<8>()?;
                Some(format!("order-{}", i64::from_be_bytes(*value)))
            })),
            ..going_on()
        };
        let mut driver = driver(&STAGES[2], named);
        pipe(&mut driver, 13).unwrap();
        let letter = driver.read_record("dead").unwrap();
        let failed = FailedRecord::of(letter.key, letter.value, letter.timestamp_ms, &letter.headers).unwrap();
        assert_eq!(failed.event_id.as_deref(), Some("order-13"));
        assert_eq!(
            (failed.origin().to_string(), failed.stage),
            ("in-0@0".to_owned(), Some(ErrorStage::Processing))
        );
    });
    assert_eq!(log.lines("event_id=\"order-13\"").len(), 1, "{:?}", log.lines("WARN"));
}

#[test]
fn record_content_in_an_error_cannot_forge_a_log_line() {
    let stage = Stage {
        build: |b| {
            b.stream::<String, i64>("in")
                .filter(|_, _| panic!("no account \u{1b}[2J\nERROR forged"))
                .to("out");
        },
        ..STAGES[2]
    };
    let log = logged(|| {
        let error = pipe(&mut driver(&stage, ErrorHandlers::default()), 1).unwrap_err();
        assert!(error.to_string().ends_with(r"\u001b[2J\nERROR forged"), "{error}");
    });
    assert_eq!(
        log.lines(r"\u001b[2J\nERROR forged").len(),
        1,
        "{:?}",
        log.lines("WARN")
    );
}
