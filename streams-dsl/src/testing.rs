//! Helpers for short topology tests: [`run`] a topology, [`pipe`](Run::pipe) records in and assert what it
//! [`gives`](Run::gives).
//!
//! ```
//! use streams_dsl::{prelude::*, testing::*};
//!
//! run(|b| b.stream::<String, i64>("clicks").group_by_key().count("counts").to_stream().to("totals"))
//!     .pipe("clicks", [("ann", 7, at(0))])
//!     .restart()
//!     .pipe("clicks", [("ann", 9, at(1_000))])
//!     .gives("totals", [("ann", 1, at(0)), ("ann", 2, at(1_000))]);
//! ```
//!
//! A record is `(key, value, at(event_time_ms))`. Keys and values are `&str`, `i64`, an `Option` of those for nulls, a
//! pair, a `Vec`, a [`window`], a [`session`] or another type that implements [`Sample`]. For headers, stores and
//! settings, use [`TopologyTestDriver`].
//!
//! # Error handlers
//!
//! This test skips an unreadable record, and finds it in the dead-letter topic:
//!
//! ```
//! use std::sync::Arc;
//!
//! use streams_dsl::prelude::*;
//! use streams_dsl::{ErrorHandlers, LogAndContinue};
//!
//! let builder = StreamsBuilder::new();
//! builder.stream::<String, i64>("in").to("out");
//!
//! let mut handlers = ErrorHandlers::default();
//! handlers.deserialization = Arc::new(LogAndContinue);
//! handlers.dead_letter_topic = Some("dead-letters".into());
//! let options = DriverOptions {
//!     handlers: Arc::new(handlers),
//!     partitions: [("dead-letters".to_owned(), 1)].into(),
//!     ..DriverOptions::default()
//! };
//! let mut driver = TopologyTestDriver::new(&builder.build()?, options)?;
//!
//! // Three bytes are not a valid i64.
//! driver.pipe("in", Some(b"a"), Some(b"???"), 0, Headers::empty())?;
//! driver.pipe("in", Some(b"a"), Some(&7_i64.to_be_bytes()), 1, Headers::empty())?;
//! assert_eq!(TestOutput::<String, i64>::of("out").read_value(&mut driver)?, Some(7));
//! let dead = driver.read_record("dead-letters").ok_or("nothing")?;
//! assert_eq!(dead.value.as_deref(), Some(&b"???"[..]));
//! # Ok::<(), BoxError>(())
//! ```
//!
//! # Backlogs
//!
//! `App::test_driver` uses the service's settings. This test passes them without `App`:
//!
//! ```
//! use streams_dsl::prelude::*;
//! let builder = StreamsBuilder::new();
//! builder.stream::<String, i64>("usage").select_key(|_, _| "all".to_owned()).repartition().to("sorted");
//! let config = StreamsConfig::new("billing", "localhost:9092").processing_order(ProcessingOrder::EventTime);
//! let options = DriverOptions { partitions: [("usage".to_owned(), 4)].into(), ..DriverOptions::of(&config) };
//! let mut driver = TopologyTestDriver::new(&builder.build()?, options)?;
//!
//! let usage = TestInput::<String, i64>::of("usage");
//! driver.with_backlog(|driver| {
//!     usage.pipe(driver, "a", 2, 2_000)?;
//!     usage.pipe(driver, "c", 1, 1_000)
//! })?;
//! assert_eq!(TestOutput::<String, i64>::of("sorted").read_values_to_list(&mut driver)?, [1, 2]);
//! # Ok::<(), BoxError>(())
//! ```
//!
//! # Panics
//!
//! The helpers panic if the topology is invalid, processing fails or an assertion does not hold.
#![allow(clippy::panic, reason = "test assertions")]

use std::fmt::Debug;

use crate::prelude::*;

/// An event time, milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct At(i64);

/// Returns the event time `timestamp_ms`, in milliseconds since the Unix epoch.
#[must_use]
pub fn at(timestamp_ms: i64) -> At {
    At(timestamp_ms)
}

/// A literal that stands for a key or value in a test, such as `&str` for `String`.
pub trait Sample {
    /// The type of the key or value in the stream.
    type Typed: DefaultSerde + Debug;
    /// Converts the literal.
    fn typed(self) -> Self::Typed;
}

impl Sample for &str {
    type Typed = String;
    fn typed(self) -> String {
        self.to_owned()
    }
}

impl Sample for i64 {
    type Typed = i64;
    fn typed(self) -> i64 {
        self
    }
}

impl<S: Sample> Sample for Option<S> {
    type Typed = Option<S::Typed>;
    fn typed(self) -> Self::Typed {
        self.map(Sample::typed)
    }
}

impl<A: Sample, B: Sample> Sample for (A, B) {
    type Typed = (A::Typed, B::Typed);
    fn typed(self) -> Self::Typed {
        (self.0.typed(), self.1.typed())
    }
}

impl<S: Sample> Sample for Vec<S> {
    type Typed = Vec<S::Typed>;
    fn typed(self) -> Self::Typed {
        self.into_iter().map(Sample::typed).collect()
    }
}

impl<S: Sample> Sample for Windowed<S> {
    type Typed = Windowed<S::Typed>;
    fn typed(self) -> Self::Typed {
        Windowed::new(self.key.typed(), self.window)
    }
}

/// Returns the key of a window that starts at `start_ms`; the end is not written to topics.
pub fn window<K>(key: K, start_ms: i64) -> Windowed<K> {
    Windowed::new(key, Window::of_size(start_ms, i64::MAX))
}

/// Returns the key of a session between two event times, both included.
pub fn session<K>(key: K, start_ms: i64, end_ms: i64) -> InSession<K> {
    InSession(key, Window::new(start_ms, end_ms))
}

/// A session key, which is serialized with its start and end.
#[derive(Debug)]
pub struct InSession<K>(K, Window);

impl<K: DefaultSerde> DefaultSerde for InSession<K> {
    type Serde = SessionKeySerde<K::Serde>;
}

/// The serde of [`InSession`]; it writes the same bytes as the DSL.
#[derive(Default)]
pub struct SessionKeySerde<S>(streams_core::serde::SessionWindowed<S>);

impl<K: DefaultSerde> Serde<InSession<K>> for SessionKeySerde<K::Serde> {
    fn serialize(&self, topic: &str, value: &InSession<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let present = K::Serde::default().serialize(topic, &value.0, out)?;
        out.extend_from_slice(&value.1.end_ms.to_be_bytes());
        out.extend_from_slice(&value.1.start_ms.to_be_bytes());
        Ok(present)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<InSession<K>, SerdeError> {
        let Windowed { key, window }: Windowed<K> = self.0.deserialize(topic, bytes)?;
        Ok(InSession(key, window))
    }
}

impl<S: Sample> Sample for InSession<S> {
    type Typed = InSession<S::Typed>;
    fn typed(self) -> Self::Typed {
        InSession(self.0.typed(), self.1)
    }
}

/// A topology running on the test driver.
pub struct Run {
    driver: TopologyTestDriver,
}

/// Builds a topology and starts it on the test driver, without a record cache.
pub fn run<R>(build: impl FnOnce(&StreamsBuilder) -> R) -> Run {
    let builder = StreamsBuilder::new();
    build(&builder);
    let topology = builder.build().unwrap_or_else(|error| panic!("{error}"));
    let driver = TopologyTestDriver::new(&topology, DriverOptions::default()).unwrap_or_else(|error| panic!("{error}"));
    Run { driver }
}

impl Run {
    /// Pipes records in, one by one.
    #[must_use]
    pub fn pipe<K: Sample, V: Sample>(mut self, topic: &str, records: impl IntoIterator<Item = (K, V, At)>) -> Self {
        for (key, value, At(time)) in records {
            let (key, value) = (bytes(topic, &key.typed()), bytes(topic, &value.typed()));
            let piped = self
                .driver
                .pipe(topic, key.as_deref(), value.as_deref(), time, Headers::empty());
            piped.unwrap_or_else(|error| panic!("{error}"));
        }
        self
    }

    /// Asserts that `topic` has received exactly the records `expected`, in order, since it was last checked.
    pub fn gives<K: Sample, V: Sample>(mut self, topic: &str, expected: impl IntoIterator<Item = (K, V, At)>) -> Self {
        for (key, value, At(time)) in expected {
            let (key, value) = (key.typed(), value.typed());
            let Some(record) = self.driver.read_record(topic) else {
                panic!("{topic}: expected {key:?}: {value:?} at {time}, but found no more records")
            };
            let same =
                record.key == bytes(topic, &key) && record.value == bytes(topic, &value) && record.timestamp_ms == time;
            assert!(
                same,
                "{topic}: expected {key:?}: {value:?} at {time}, but found {:?}: {:?} at {}",
                typed::<K::Typed>(topic, record.key.as_deref()),
                typed::<V::Typed>(topic, record.value.as_deref()),
                record.timestamp_ms
            );
        }
        if let Some(more) = self.driver.read_record(topic) {
            panic!(
                "{topic}: unexpected extra record {:?}: {:?} at {}",
                typed::<K::Typed>(topic, more.key.as_deref()),
                typed::<V::Typed>(topic, more.value.as_deref()),
                more.timestamp_ms
            );
        }
        self
    }

    /// Simulates a crash and restart; state is restored from the changelogs.
    #[must_use]
    pub fn restart(mut self) -> Self {
        self.driver.restart().unwrap_or_else(|error| panic!("{error}"));
        self
    }

    /// Advances the wall clock by `by_ms` milliseconds.
    #[must_use]
    pub fn advance(mut self, by_ms: i64) -> Self {
        let advanced = self.driver.advance_wall_clock_ms(by_ms);
        advanced.unwrap_or_else(|error| panic!("{error}"));
        self
    }

    /// Asserts the number of dropped records.
    pub fn dropped(self, expected: u64) -> Self {
        assert_eq!(self.driver.dropped_records(), expected, "dropped records");
        self
    }
}

fn bytes<T: DefaultSerde>(topic: &str, value: &T) -> Option<Vec<u8>> {
    let mut out = Vec::new();
    let present = T::Serde::default()
        .serialize(topic, value, &mut out)
        .unwrap_or_else(|error| panic!("{error}"));
    present.then_some(out)
}

fn typed<T: DefaultSerde>(topic: &str, bytes: Option<&[u8]>) -> Result<T, streams_core::SerdeError> {
    T::Serde::default().deserialize(topic, bytes)
}
