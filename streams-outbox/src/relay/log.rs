//! The relay's Kafka side: one transaction per batch, which includes the receipt.

use std::collections::BTreeSet;

use streams_core::TopicPartition;
use streams_core::fetch::{Fetched, PartitionId};
use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec, TopicOperation, TopicSpec};
use streams_core::kafka::consumer::{AssignedPartition, BatchConsumer};
use streams_core::kafka::errors::{ClientError, ClientErrorKind};
use streams_core::kafka::producer::{DeliveryFailure, TransactionalProducer};
use streams_core::kafka::properties::ClientProperties;
use streams_core::output::{ANY_PARTITION, OutputBuffer};

use super::choose::Refusal;
use super::rows::MAX_RELAYS;
use super::source::ClaimedEvent;
use super::steps::{Outcome, Receipt, Slot};
use crate::error::OutboxError;

/// The header that contains the event id.
pub const EVENT_ID_HEADER: &str = "event-id";

/// How long reading the receipts may stall before reaching their end, in milliseconds.
const RECEIPTS_LIMIT_MS: u64 = 30_000;
const FETCH_MS: u64 = 500;
/// The maximum length of a topic name (`Topic.MAX_NAME_LENGTH`).
const TOPIC_BYTES: usize = 249;

/// The producer defaults that a user may override.
const DEFAULTS: [(&str, &str); 2] = [("transaction.timeout.ms", "30000"), ("linger.ms", "5")];

/// Errors caused by one record, which a retry would repeat. Codes are from `org.apache.kafka.common.protocol.Errors`;
/// negative ones are the client's. `true` means that only that record fails; otherwise its entire request does.
const REFUSALS: [(i32, bool); 10] = [
    (3, true),    // UNKNOWN_TOPIC_OR_PARTITION
    (10, false),  // MESSAGE_TOO_LARGE
    (17, true),   // INVALID_TOPIC_EXCEPTION
    (18, false),  // RECORD_LIST_TOO_LARGE
    (29, true),   // TOPIC_AUTHORIZATION_FAILED
    (32, false),  // INVALID_TIMESTAMP
    (44, true),   // POLICY_VIOLATION
    (87, false),  // INVALID_RECORD
    (-188, true), // _UNKNOWN_TOPIC
    (-190, true), // _UNKNOWN_PARTITION
];

fn refusal_kind(code: i32) -> Option<bool> {
    REFUSALS
        .iter()
        .find(|(known, _)| *known == code)
        .map(|(_, is_exact)| *is_exact)
}

/// The producer of the current slot.
#[derive(Debug)]
pub(crate) struct Log {
    properties: ClientProperties,
    outbox: String,
    /// The timeout of a client call, in milliseconds.
    call_ms: u64,
    producer: Option<TransactionalProducer>,
    epoch: u32,
    records: OutputBuffer,
}

fn kafka<E: std::fmt::Display>(doing: &'static str) -> impl Fn(E) -> OutboxError {
    move |error| OutboxError::Kafka {
        doing,
        reason: error.to_string(),
    }
}

impl Log {
    pub(crate) fn new(properties: ClientProperties, outbox: &str, call_ms: u64) -> Self {
        Log {
            call_ms,
            properties,
            outbox: outbox.to_owned(),
            producer: None,
            epoch: 0,
            records: OutputBuffer::default(),
        }
    }

    /// Returns the receipts topic, which has one partition per slot.
    fn receipts(&self) -> String {
        format!("{}-outbox-receipts", self.outbox)
    }

    fn with(&self, more: &[(&str, String)]) -> ClientProperties {
        let defaults = DEFAULTS
            .iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let more = more.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
        self.properties
            .with(defaults.chain(self.properties.iter().cloned()).chain(more).collect())
    }

    /// Drops the producer and its uncommitted records.
    pub(crate) fn close(&mut self) {
        self.producer = None;
    }

    /// Opens a new producer. On return, the transactions of the slot's older producers are committed or aborted.
    pub(crate) fn open(&mut self, slot: Slot) -> Result<Outcome, OutboxError> {
        const OPENING: &str = "creating the outbox producer";
        self.close();
        let id = format!("{}-outbox-{}", self.outbox, slot.number);
        let producer = TransactionalProducer::new(self.with(&[("transactional.id", id)])).map_err(kafka(OPENING))?;
        producer.init_transactions(self.call_ms).map_err(kafka(OPENING))?;
        self.producer = Some(producer);
        Ok(Outcome::Done)
    }

    /// Reads the slot's last receipt. Call this after [`open`](Self::open), so that the slot has no open transaction.
    pub(crate) fn receipt(&self, slot: Slot) -> Result<Outcome, OutboxError> {
        const READING: &str = "reading the outbox receipts";
        let topic = self.receipts();
        let lost = |known: Receipt| OutboxError::ReceiptsLost {
            slot: slot.number,
            topic: topic.clone(),
            batch: known.batch,
            offset: known.offset,
        };
        let group = format!("{}-outbox", self.outbox);
        let given = self.properties.iter().filter(|(name, _)| !is_producers(name)).cloned();
        let own = [("group.id", &*group), ("isolation.level", "read_committed")];
        let own = own.map(|(name, value)| (name.to_owned(), value.to_owned()));
        let mut consumer =
            BatchConsumer::new(self.properties.with(given.chain(own).collect())).map_err(kafka(READING))?;
        if !self.has_receipts(&consumer, &topic)? {
            return match slot.receipt {
                Some(known) => Err(lost(known)),
                None => self.make_receipts(&topic).map(|()| Outcome::Receipt(None)),
            };
        }
        let partition = [TopicPartition::new(topic.as_str(), slot.number)];
        let offset = |spec| -> Result<i64, OutboxError> {
            let listed = consumer.list_offsets(&partition, spec, Isolation::ReadUncommitted, self.call_ms);
            let listed = listed.map_err(kafka(READING))?;
            Ok(listed.first().map_or(0, |(_, listed)| listed.offset))
        };
        let (first, end) = (offset(OffsetSpec::Earliest)?, offset(OffsetSpec::Latest)?);
        let start = slot.receipt.map_or(first, |known| known.offset.max(first));
        let last = match start < end {
            true => last_receipt(&mut consumer, &topic, slot, start, end)?,
            false => None,
        };
        match (slot.receipt, last) {
            // The newest receipt of a slot is never compacted away.
            (Some(known), last) if last.is_none_or(|last| last.batch < known.batch) => Err(lost(known)),
            (_, last) => Ok(Outcome::Receipt(last)),
        }
    }

    fn has_receipts(&self, consumer: &BatchConsumer, topic: &str) -> Result<bool, OutboxError> {
        let failed = kafka::<ClientError>("describing the outbox receipts topic");
        let described = consumer.metadata(&[topic], self.call_ms).map_err(&failed)?;
        match described.into_iter().next() {
            Some((_, Ok(_))) => Ok(true),
            Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => Err(failed(error)),
            _ => Ok(false),
        }
    }

    fn admin(&self) -> Result<AdminClient, ClientError> {
        let given = self.properties.iter().filter(|(name, _)| !is_producers(name)).cloned();
        AdminClient::new(self.properties.with(given.collect()))
    }

    fn make_receipts(&self, topic: &str) -> Result<(), OutboxError> {
        const MAKING: &str = "creating the outbox receipts topic";
        let admin = self.admin().map_err(kafka(MAKING))?;
        // Use broker timestamps: a receipt has its last event's time, which may be outside the accepted range.
        let configs = [
            ("cleanup.policy", "compact"),
            ("message.timestamp.type", "LogAppendTime"),
        ];
        let spec = TopicSpec {
            name: topic.to_owned(),
            partitions: MAX_RELAYS,
            replication_factor: -1,
            configs: configs
                .map(|(name, value)| (name.to_owned(), value.to_owned()))
                .to_vec(),
        };
        // "Already exists" is also a failure that restarts the relay: the queried broker is behind, and there may be
        // receipts to read.
        admin.create_short_log(&spec, &[], self.call_ms).map_err(kafka(MAKING))
    }

    /// Sends the events and the receipt and waits for delivery, without committing.
    pub(crate) fn send(&mut self, slot: Slot, batch: i64, events: &[ClaimedEvent]) -> Result<Outcome, OutboxError> {
        const SENDING: &str = "sending outbox events";
        let (receipts, call_ms) = (self.receipts(), self.call_ms);
        let Some(producer) = &mut self.producer else {
            return Err(kafka(SENDING)("the producer is not open"));
        };
        self.records.clear();
        for (event, number) in events.iter().zip(1..) {
            if let Err(error) = push(&mut self.records, event, number) {
                return Ok(Outcome::Refused(vec![refusal(event, error, true)]));
            }
        }
        let topic = self.records.topic(&receipts);
        let (key, value) = (slot.number.to_string(), batch.to_string());
        let number = u32::try_from(events.len()).unwrap_or(u32::MAX).saturating_add(1);
        let timestamp_ms = events.last().map_or(1, |event| event.timestamp_ms);
        let pushed = self.records.push(
            topic,
            slot.number,
            timestamp_ms,
            Some(key.as_bytes()),
            Some(value.as_bytes()),
            [],
            number,
        );
        pushed.map_err(kafka(SENDING))?;
        self.epoch = producer.begin().map_err(kafka(SENDING))?;
        let sent = producer.send_all(&self.records);
        if let Err(error) = &sent
            && let (Some(event), Some(_)) = (events.get(error.index), refusal_kind(error.code))
        {
            return Ok(Outcome::Refused(vec![refusal(event, error.to_string(), true)]));
        }
        // Flush even if not all were enqueued: an earlier record's rejection ends the transaction.
        let flushed = producer.flush(call_ms);
        let reports = producer.reports(self.epoch);
        let refused = reports.failed.iter().filter_map(|failure| refused(events, failure));
        let refused: Vec<Refusal> = refused.collect();
        if !refused.is_empty() {
            return Ok(Outcome::Refused(refused));
        }
        flushed.map_err(kafka(SENDING))?;
        if let Some(failure) = reports.failed.first() {
            return Err(kafka(SENDING)(failure));
        }
        let reason = match (sent, producer.unreported(&reports)) {
            (Ok(_), 0) => return Ok(Outcome::Done),
            (Ok(_), missing) => format!("{missing} records were not delivered"),
            (Err(error), _) => error.to_string(),
        };
        match self.forbidden(events) {
            Ok(refused) if !refused.is_empty() => Ok(Outcome::Refused(refused)),
            _ => Err(kafka(SENDING)(reason)),
        }
    }

    /// Returns the events for unauthorized topics. That error occurs when a partition is added to the transaction, so
    /// no delivery report has it.
    fn forbidden(&self, events: &[ClaimedEvent]) -> Result<Vec<Refusal>, ClientError> {
        let topics = Vec::from_iter(events.iter().map(|event| &*event.topic).collect::<BTreeSet<_>>());
        let forbidden = self.admin()?.forbidden(TopicOperation::Write, &topics, self.call_ms)?;
        let events = events.iter().filter(|event| forbidden.contains(&event.topic));
        let reason = |topic| format!("missing Write permission on topic {topic} (TOPIC_AUTHORIZATION_FAILED)");
        Ok(events.map(|event| refusal(event, reason(&event.topic), true)).collect())
    }

    /// Commits the open transaction.
    pub(crate) fn commit(&mut self, events: usize) -> Result<Outcome, OutboxError> {
        const COMMITTING: &str = "committing outbox events";
        let Some(producer) = &self.producer else {
            return Err(kafka(COMMITTING)("the producer is not open"));
        };
        producer.commit(self.call_ms).map_err(kafka(COMMITTING))?;
        let number = u32::try_from(events).unwrap_or(u32::MAX).saturating_add(1);
        Ok(Outcome::Committed(producer.reports(self.epoch).highest(number)))
    }
}

/// Returns whether a property applies only to producers.
fn is_producers(name: &str) -> bool {
    [
        "transaction",
        "linger",
        "batch",
        "queue.buffering",
        "message.timeout",
        "delivery",
        "compression",
        "acks",
        "partitioner",
    ]
    .iter()
    .any(|start| name.starts_with(start))
}

fn last_receipt(
    consumer: &mut BatchConsumer,
    topic: &str,
    slot: Slot,
    start: i64,
    end: i64,
) -> Result<Option<Receipt>, OutboxError> {
    let failed = |reason: String| OutboxError::Kafka {
        doing: "reading the outbox receipts",
        reason,
    };
    let assigned = AssignedPartition {
        topic: topic.to_owned(),
        partition: slot.number,
        start_offset: start,
        id: PartitionId(0),
        incarnation: 0,
    };
    consumer
        .assign(&[assigned])
        .map_err(|error| failed(error.to_string()))?;
    let (mut last, mut fetched) = (None, Vec::new());
    let mut silent_ms = 0;
    while silent_ms < RECEIPTS_LIMIT_MS {
        let count = consumer.fetch(1_000, FETCH_MS, &mut fetched);
        if count.map_err(|error| failed(error.to_string()))? == 0 {
            silent_ms += FETCH_MS;
        }
        for fetched in fetched.drain(..) {
            match fetched {
                Fetched::Records(batch) => {
                    for record in batch.iter() {
                        let text = record.value.and_then(|value| std::str::from_utf8(value).ok());
                        let batch = text.and_then(|text| text.parse().ok()).ok_or_else(|| {
                            failed(format!(
                                "the record at offset {} of {topic}-{} is not a receipt",
                                record.offset, slot.number
                            ))
                        })?;
                        let offset = record.offset;
                        last = Some(Receipt { batch, offset });
                    }
                }
                Fetched::Eof { offset, .. } if offset >= end => return Ok(last),
                Fetched::Eof { .. } => {}
                Fetched::Error(error) => return Err(failed(error.to_string())),
            }
        }
    }
    Err(failed(format!(
        "received no records for {RECEIPTS_LIMIT_MS} ms before reaching offset {end}"
    )))
}

fn push(records: &mut OutputBuffer, event: &ClaimedEvent, number: u32) -> Result<(), String> {
    // The client would reject this entire batch and every later one, because `records` keeps its topic names.
    if !(1..=TOPIC_BYTES).contains(&event.topic.len()) || event.topic.contains('\0') {
        return Err(format!(
            "invalid topic name: expected 1 to {TOPIC_BYTES} characters from a-z A-Z 0-9 . _ -"
        ));
    }
    let topic = records.topic(&event.topic);
    let headers = event
        .headers
        .iter()
        .map(|(name, value)| (name.as_str(), value.as_deref()));
    let id = std::iter::once((EVENT_ID_HEADER, Some(event.event_id.as_bytes())));
    let partition = event.partition.unwrap_or(ANY_PARTITION);
    let (key, value) = (event.key.as_deref(), event.value.as_deref());
    records
        .push(
            topic,
            partition,
            event.timestamp_ms,
            key,
            value,
            headers.chain(id),
            number,
        )
        .map_err(|error| error.to_string())
}

fn refusal(event: &ClaimedEvent, reason: String, is_exact: bool) -> Refusal {
    Refusal {
        seq: event.seq,
        reason,
        is_exact,
    }
}

/// Returns the rejection in a delivery report, or `None` if the failure is Kafka's rather than the event's.
fn refused(events: &[ClaimedEvent], failure: &DeliveryFailure) -> Option<Refusal> {
    let is_exact = refusal_kind(failure.code)?;
    let event = events.get(usize::try_from(failure.slot).ok()?.checked_sub(1)?)?;
    Some(refusal(event, failure.to_string(), is_exact))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failure(code: i32, slot: u32) -> DeliveryFailure {
        DeliveryFailure {
            topic: "t".into(),
            partition: 0,
            code,
            name: String::new(),
            message: String::new(),
            slot,
        }
    }

    #[test]
    fn only_record_rejections_are_attributed_to_an_event() {
        let event = |seq| ClaimedEvent {
            seq,
            event_id: String::new(),
            topic: "t".into(),
            partition: None,
            key: None,
            value: None,
            headers: Vec::new(),
            timestamp_ms: 1,
        };
        let events = [event(70), event(71)];
        assert_eq!(refused(&events, &failure(10, 2)).map(|refusal| refusal.seq), Some(71));
        for (code, slot) in [(-192, 1), (7, 1), (-195, 2), (10, 3), (10, 0)] {
            assert_eq!(
                refused(&events, &failure(code, slot)),
                None,
                "code {code}, record {slot}"
            );
        }
    }
}
