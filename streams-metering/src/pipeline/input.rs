//! Reads the two input topics. A record that cannot be read becomes a reject and advances no clock.

use std::cell::Cell;
use std::sync::{Arc, OnceLock};

use streams_core::processor::report_own_bad_records;
use streams_dsl::prelude::*;
use streams_dsl::serdes::{Bytes, OptionSerde};
use streams_dsl::{SharedSerde, TaskContext};

use super::naming::{Role, Tag, sender};
use super::wire::{COMMAND_HEADER, Entry, GENERATION_HEADER, Received};
use super::{Metering, counter, dedupe, now, step};
use crate::error::check_name;
use crate::event::Details;
use crate::import::{ImportMarker, written};
use crate::issued::APPROVAL_HEADER;
use crate::{AccountCommand, Message, Origin, Reject, RejectReason, Time, UsageEvent};

const EXCERPT_BYTES: usize = 4 * 1024;

type Raw = Option<Vec<u8>>;
/// When a record says that it was written, and its content. `None` is a record that the pipeline skips.
type Written<T> = Option<(Time, T)>;

/// A value and the timestamp extractor's decoded result, so that it is decoded only once.
struct Decoded<V, T> {
    value: V,
    result: Cell<Option<T>>,
}

struct DecodedSerde<V>(SharedSerde<V>);

impl<V: 'static, T: 'static> Serde<Decoded<V, T>> for DecodedSerde<V> {
    fn serialize(&self, topic: &str, decoded: &Decoded<V, T>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.0.serialize(topic, &decoded.value, out)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Decoded<V, T>, SerdeError> {
        let (value, result) = (self.0.deserialize(topic, bytes)?, Cell::new(None));
        Ok(Decoded { value, result })
    }

    fn format(&self) -> String {
        self.0.format()
    }
}

/// Returns the records of the usage topic, keyed by the hash of their id.
pub(super) fn usage<E: UsageEvent>(
    builder: &StreamsBuilder,
    topic: &str,
    settings: &Arc<Metering>,
) -> KStream<Vec<u8>, Received> {
    let (own, settings, shared) = (settings, Arc::clone(settings), Arc::clone(settings));
    let decode = move |record: &Record<'_, Raw, E>| {
        let written = written(record.headers, Time(record.timestamp_ms));
        let rules = settings.rules_at(written);
        let decoded = record.value.decode(record.headers, written, rules)?;
        decoded.check(&settings.meters, rules)?;
        Ok((
            decoded.message.time(),
            Some((written, (decoded.message, decoded.details))),
        ))
    };
    // The application installs its recorder after it has built the topology.
    let received = OnceLock::new();
    let accept = move |(mut message, details): (Message, Details),
                       written: Time,
                       origin: &Origin,
                       headers: &mut Headers,
                       last: Option<(Vec<u8>, Received)>| {
        received.get_or_init(|| counter("received")).increment(1);
        let (key, rules) = (dedupe::key_of(message.event()), shared.rules_at(written));
        let (mut key_bytes, spare) = match last {
            Some((bytes, Received::Measured(measured))) => (bytes, Some(measured)),
            _ => (Vec::new(), None),
        };
        key.as_slice().clone_into(&mut key_bytes);
        let measured = dedupe::measured(&shared, key, &mut message, origin, &details, rules, spare);
        let detailed = || {
            rules.mark(headers);
            Received::Detailed(Box::new(message), origin.clone(), details)
        };
        (key_bytes, measured.map_or_else(detailed, Received::Measured))
    };
    let reject = |mut reject: Reject, record: &Record<'_, Raw, Raw>, headers: &mut Headers| {
        let (value, timestamp) = (record.value.as_deref(), Time(record.timestamp_ms));
        if let Some((customer, id)) = sender::<E>(&reject.origin.topic, value, record.headers, timestamp) {
            reject.customer = customer;
            *headers = Tag::new(id, &reject.origin, Role::Listed).to_headers();
        }
        counter("received").increment(1);
        (reject.origin.partition.to_be_bytes().to_vec(), Received::Reject(reject))
    };
    read(builder, ("usage", topic), own, decode, accept, reject)
}

/// Returns the records of the accounts topic, keyed by customer.
pub(super) fn commands(builder: &StreamsBuilder, topic: &str, settings: &Arc<Metering>) -> KStream<String, Entry> {
    let (own, settings) = (settings, Arc::clone(settings));
    let decode = move |record: &Record<'_, Raw, Vec<u8>>| {
        // The service reads approvals and markers when it starts. They must not advance event time.
        if record.headers.last(APPROVAL_HEADER).is_some() {
            return Ok((Time(0), None));
        }
        let written = written(record.headers, Time(record.timestamp_ms));
        let command = match AccountCommand::parse_by(record.value, settings.rules_at(written)) {
            Err(_) if ImportMarker::is_marker(record.value) => return Ok((Time(0), None)),
            parsed => parsed?,
        };
        command.check(&settings.meters)?;
        Ok((
            command.processing_time(written),
            Some((written, (command.customer, record.value.clone()))),
        ))
    };
    let accept = |(customer, json), written: Time, origin: &Origin, _: &mut Headers, _: Option<(String, Entry)>| {
        (customer, Entry::WrittenCommand(json, origin.clone(), written))
    };
    let reject = |mut reject: Reject, record: &Record<'_, Raw, Raw>, headers: &mut Headers| {
        let [customer, id] = AccountCommand::names_in(record.value.as_deref().unwrap_or_default());
        if customer.is_some() {
            headers.add(COMMAND_HEADER, id.as_deref().map(str::as_bytes));
        }
        // Commands are keyed by customer.
        let key = record.key.clone().and_then(|key| String::from_utf8(key).ok());
        reject.customer = customer
            .or(key.filter(|key| check_name("", key).is_ok()))
            .unwrap_or_default();
        (reject.customer.clone(), Entry::Reject(reject, None))
    };
    read(builder, ("accounts", topic), own, decode, accept, reject)
}

fn read<V: DefaultSerde, T: 'static, K2: 'static, V2: 'static>(
    builder: &StreamsBuilder,
    (name, topic): (&str, &str),
    settings: &Arc<Metering>,
    decode: impl Fn(&Record<'_, Raw, V>) -> Result<(Time, Written<T>), BoxError> + Send + Sync + 'static,
    accept: impl Fn(T, Time, &Origin, &mut Headers, Option<(K2, V2)>) -> (K2, V2) + Clone + Send + Sync + 'static,
    reject: impl Fn(Reject, &Record<'_, Raw, Raw>, &mut Headers) -> (K2, V2) + Copy + Send + Sync + 'static,
) -> KStream<K2, V2> {
    let consumed = Consumed::<Raw, Decoded<V, Written<T>>>::with(OptionSerde(Bytes), DecodedSerde(V::shared()))
        .with_name(&format!("metering-{name}"))
        .try_timestamps_by_record(move |record| {
            let (time, result) = decode(&record.with_value(&record.value.value))?;
            record.value.result.set(Some(result));
            Ok::<_, BoxError>(time.0)
        });
    let source = builder.stream_with(topic, consumed);
    let shared = Arc::clone(settings);
    let good = source.process_with(
        move || Accept {
            accept: accept.clone(),
            settings: Arc::clone(&shared),
            origin: None,
            last: None,
        },
        step(&format!("read-{name}")),
    );
    let (bad, settings) = (source.bad_records(), Arc::clone(settings));
    good.merge(&bad.process_with(
        move || RejectUnreadable(reject, Arc::clone(&settings)),
        step(&format!("reject-{name}")),
    ))
}

fn origin(cx: &TaskContext) -> Origin {
    let record = cx.record_context();
    Origin {
        topic: record.topic.to_string(),
        partition: record.partition,
        offset: record.offset,
    }
}

/// Returns the headers for the current record's entry. Only commands are identified by their offsets.
fn headers(cx: &TaskContext, settings: &Metering) -> Headers {
    let (record, mut headers) = (cx.record_context(), Headers::default());
    if record.generation() != 0 && *record.topic == *settings.accounts_topic {
        headers.add(GENERATION_HEADER, Some(&record.generation().to_be_bytes()));
    }
    headers
}

struct Accept<F, K2, V2> {
    accept: F,
    settings: Arc<Metering>,
    /// The last record's origin. It is reused, so that the topic's name is copied once.
    origin: Option<Origin>,
    /// The last output, whose buffers `accept` can reuse.
    last: Option<(K2, V2)>,
}

impl<V, T, K2: 'static, V2: 'static, F: Fn(T, Time, &Origin, &mut Headers, Option<(K2, V2)>) -> (K2, V2) + 'static>
    Processor<Raw, Decoded<V, Written<T>>, K2, V2> for Accept<F, K2, V2>
{
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, K2, V2>,
        record: Record<'_, Raw, Decoded<V, Written<T>>>,
    ) -> Result<(), BoxError> {
        let Some((stated, result)) = record.value.result.take().ok_or("the record was not decoded")? else {
            return Ok(());
        };
        let context = cx.record_context();
        self.origin.take_if(|last| *context.topic != *last.topic);
        let origin = self.origin.get_or_insert_with(|| origin(cx));
        origin.partition = context.partition;
        origin.offset = context.offset;
        let written = self.settings.written_at(stated, cx.log_time_ms().map(Time));
        let mut headers = headers(cx, &self.settings);
        let output = (self.accept)(result, written, origin, &mut headers, self.last.take());
        let (key, value) = &*self.last.insert(output);
        // In log-time order, only the times inside the value matter.
        let time_ms = cx.log_time_ms().unwrap_or(record.timestamp_ms);
        Ok(cx.forward(Record::new(key, value, time_ms).with_headers(&headers))?)
    }
}

struct RejectUnreadable<F>(F, Arc<Metering>);

impl<K2, V2, F> Processor<Raw, Raw, K2, V2> for RejectUnreadable<F>
where
    F: Fn(Reject, &Record<'_, Raw, Raw>, &mut Headers) -> (K2, V2) + 'static,
{
    fn init(&mut self, cx: &mut ProcessorContext<'_, K2, V2>) -> Result<(), BoxError> {
        // An unreadable line of a file also sets the exit code, as a dropped record.
        if !self.1.readers.reads_files() {
            report_own_bad_records(cx);
        }
        Ok(())
    }

    fn process(&mut self, cx: &mut ProcessorContext<'_, K2, V2>, record: Record<'_, Raw, Raw>) -> Result<(), BoxError> {
        let excerpt = |bytes: &[u8]| String::from_utf8_lossy(bytes.get(..EXCERPT_BYTES).unwrap_or(bytes)).into_owned();
        let message = record.headers.last("__streams.errors.message");
        let message = message.and_then(|header| header.value.as_deref()).unwrap_or_default();
        let reject = Reject {
            excerpt: record.value.as_deref().map(excerpt),
            ..Reject::new(RejectReason::Invalid, excerpt(message), "", &origin(cx))
        };
        let mut headers = headers(cx, &self.1);
        let (key, value) = self.0(reject, &record, &mut headers);
        // The record's own timestamp may be in the future, where it would expire ids downstream.
        Ok(cx.forward(Record::new(&key, &value, now(cx).0).with_headers(&headers))?)
    }
}
