//! `dead_letters`: the dead-letter topic as a stream.

use streams_core::dead_letters::{FailedRecord, is_note};
use streams_core::processor::{Downstream, RawBytes, TaskContext, operator};
use streams_core::{BoxError, ProcessResult, Record};

use super::StreamsBuilder;
use crate::config::Consumed;
use crate::kstream::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl StreamsBuilder {
    /// Reads a dead-letter topic (KIP-1034) written by any Rust or Java application.
    ///
    /// Each value describes a failed record, its origin and its error. Keys and event times are those of the failed
    /// records. The markers that a redrive writes are skipped, and any other
    /// record that is not a dead letter goes to the processing handler.
    ///
    /// An application that reads its own dead-letter topic must stop when one of these records fails, or it writes new
    /// dead letters indefinitely.
    ///
    /// ```
    /// use std::sync::Arc;
    /// use streams_dsl::prelude::*;
    /// use streams_dsl::{ErrorHandlers, LogAndContinue};
    ///
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("orders").map_values(|_customer, cents| 10_000 / cents).to("shares");
    /// let failures = builder.dead_letters("orders-dlq");
    /// failures.map(|_key, failed| (failed.place.topic.to_string(), failed.message.clone())).to("alarms");
    ///
    /// let mut handlers = ErrorHandlers { dead_letter_topic: Some("orders-dlq".into()), ..ErrorHandlers::default() };
    /// handlers.processing = Arc::new(LogAndContinue);
    /// let options = DriverOptions { handlers: Arc::new(handlers), ..DriverOptions::default() };
    /// let mut driver = TopologyTestDriver::new(&builder.build()?, options)?;
    /// TestInput::<String, i64>::of("orders").pipe(&mut driver, "ann", 0, 1_000)?;
    /// let alarms = TestOutput::<String, String>::of("alarms").read_key_value(&mut driver)?;
    /// assert_eq!(alarms, Some(("orders".into(), "panicked: attempt to divide by zero".into())));
    /// # Ok::<(), BoxError>(())
    /// ```
    ///
    /// Not in Java, where the headers must be parsed manually.
    #[must_use]
    pub fn dead_letters(&self, topic: &str) -> KStream<RawBytes, FailedRecord> {
        let letters = self.stream_with::<RawBytes, RawBytes>(topic, Consumed::default());
        let factory = factory::<RawBytes, RawBytes, RawBytes, FailedRecord, _>(ReadDeadLetters);
        letters.step(NameKind::MapValues, factory, Keys::Kept(letters.key.clone()), None)
    }
}

struct ReadDeadLetters(Parts<RawBytes, FailedRecord>);

impl Downstream<RawBytes, RawBytes> for ReadDeadLetters {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, RawBytes, RawBytes>) -> ProcessResult {
        if is_note(record.headers) {
            return Ok(());
        }
        let letter = operator::try_user(cx, &self.0.name, || {
            let (key, value) = (record.key.clone(), record.value.clone());
            FailedRecord::of(key, value, record.timestamp_ms, record.headers).ok_or_else(|| {
                BoxError::from(
                    "the record is not a dead letter: it lacks the KIP-1034 headers that identify the failed record",
                )
            })
        })?;
        match letter {
            Some(letter) => self.0.children.forward(cx, record.with_value(&letter)),
            None => Ok(()),
        }
    }
}
