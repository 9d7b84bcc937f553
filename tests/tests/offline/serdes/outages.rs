//! A serde that is unavailable loses no record, wherever it is called and whatever the handlers would let pass.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use streams_core::Error;
use streams_core::processor::{ErrorHandlers, LogAndContinue};
use streams_core::serde::{Long, OptionSerde, Utf8};
use streams_dsl::prelude::*;

/// Fails once, after so many calls.
#[derive(Clone)]
struct Failing(Arc<AtomicI64>);

impl Failing {
    fn call(&self) -> Result<(), SerdeError> {
        match self.0.fetch_sub(1, Ordering::Relaxed) {
            0 => Err(SerdeError::Unavailable {
                message: "away".to_owned(),
            }),
            _ => Ok(()),
        }
    }
}

impl Serde<i64> for Failing {
    fn serialize(&self, topic: &str, value: &i64, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.call().and_then(|()| Long.serialize(topic, value, out))
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<i64, SerdeError> {
        self.call().and_then(|()| Long.deserialize(topic, bytes))
    }
}

/// Sources, sinks, stores, the buffers of joins, a table that is restored from its topic, and a stream of bad records.
fn topology(serde: &Failing) -> Topology {
    let (builder, serde) = (StreamsBuilder::new(), || serde.clone());
    let stored = |name| Materialized::with(Utf8, serde()).with_name(name);
    let left = builder.stream_with::<String, i64>("left", Consumed::with(Utf8, serde()));
    let right = builder.stream_with::<String, i64>("right", Consumed::with(Utf8, serde()));
    let table = builder.table_with("table", Consumed::with(Utf8, serde()), stored("table"));
    right.bad_records().to("dead");
    let sums = left.group_by_key().reduce(|_, one, sum| one + sum, stored("sums"));
    sums.to_stream()
        .to_with("out", Produced::with(Utf8, OptionSerde(serde())));
    let add = |_: &String, one: &i64, other: Option<&i64>| one + other.unwrap_or(&0);
    left.left_join_with(
        &right,
        add,
        JoinWindows::of(SECOND).grace(Duration::ZERO),
        StreamJoined::with(Utf8, serde(), serde()),
    )
    .to("out");
    left.left_join_as_of(&right, add, AsOf::stored_in("history", HOUR).grace(SECOND))
        .to("out");
    left.left_join_table_with(&table, add, Joined::default()).to("out");
    builder
        .build_with(&TopologyConfig {
            optimization: Optimization::ALL,
            ..TopologyConfig::default()
        })
        .unwrap()
}

/// The output, the error that ended a life, and how often the serde was called.
fn run(fails_after: i64) -> (Vec<i64>, Option<Box<Error>>, i64) {
    let handlers = Arc::new(ErrorHandlers {
        deserialization: Arc::new(LogAndContinue),
        processing: Arc::new(LogAndContinue),
        production: Arc::new(LogAndContinue),
        dead_letter_topic: Some("dead".into()),
        ..ErrorHandlers::default()
    });
    let serde = Failing(Arc::new(fails_after.into()));
    let topology = topology(&serde);
    let mut driver = TopologyTestDriver::new(
        &topology,
        DriverOptions {
            handlers,
            ..DriverOptions::default()
        },
    )
    .unwrap();
    let mut failure = None;
    for (topic, value, time_ms) in [
        ("table", 1, 1),
        ("left", 20, 2),
        ("right", 300, 5_000),
        ("left", 4_000, 5_001),
    ] {
        let piped = TestInput::<String, i64>::of(topic).pipe(&mut driver, "k", value, time_ms);
        if let Err(error) = piped.and_then(|()| driver.restart()) {
            failure = Some(error);
            driver.restart().unwrap();
        }
    }
    assert!(driver.read_all("dead").is_empty(), "call {fails_after}");
    (
        TestOutput::<String, i64>::of("out")
            .read_values_to_list(&mut driver)
            .unwrap(),
        failure,
        fails_after - serde.0.load(Ordering::Relaxed),
    )
}

#[test]
fn serde_outage_at_any_call_stops_thread_and_loses_nothing() {
    let (expected, _, calls) = run(i64::MAX);
    assert_eq!(expected.len(), 7, "{expected:?}");
    for call in 0..calls {
        let (output, failure, _) = run(call);
        assert_eq!(output, expected, "call {call}: {failure:?}");
        assert!(
            matches!(failure.as_deref(), Some(Error::SerdeUnavailable { .. })),
            "call {call}: {failure:?}"
        );
    }
}
