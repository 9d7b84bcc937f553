//! Reads the ids of events from the usage topic, because the ledger stores only their digests.

use std::collections::BTreeMap;

use streams_core::config;
use streams_core::kafka::inspect::ReadRecord;
use streams_dsl::{BoxError, Headers};
use streams_metering::Time;
use streams_metering::inspect::{ExplainedEvent, ExplainedUsage};

use super::{announce_scan, seek};
use crate::committed::Committed;
use crate::service::Service;

fn unknown(usage: &mut [ExplainedUsage]) -> impl Iterator<Item = &mut ExplainedEvent> {
    usage
        .iter_mut()
        .flat_map(|it| &mut it.events)
        .filter(|event| event.id.is_none())
}

fn headers(record: &ReadRecord) -> Headers {
    record
        .headers
        .iter()
        .map(|(name, value)| (&**name, value.as_deref()))
        .collect()
}

pub(super) fn identify(service: &Service<'_>, usage: &mut [ExplainedUsage]) -> Result<(), BoxError> {
    let ([topic, _], mut wanted) = (service.pipeline.topics(), BTreeMap::<_, Vec<_>>::new());
    for event in unknown(usage) {
        wanted.entry((event.partition, event.offset)).or_default().push(event);
    }
    let mut offsets = BTreeMap::<i32, Vec<i64>>::new();
    for (partition, offset) in wanted.keys() {
        offsets.entry(*partition).or_default().push(*offset);
    }
    seek::read_at(service, topic, offsets, |partition, record| {
        let headers: Headers = record.headers.collect();
        for event in wanted.remove(&(partition, record.offset)).unwrap_or_default() {
            service
                .pipeline
                .identify(event, record.value, &headers, Time(record.timestamp_ms));
        }
    })?;
    if unknown(usage).next().is_some() && Committed::read(service.config)?.generation(topic) != 0 {
        announce_scan("the usage topic", "a restore has changed its offsets");
        search(service, usage)?;
    }
    Ok(())
}

/// Finds the events whose offsets are those of another cluster.
fn search(service: &Service<'_>, usage: &mut [ExplainedUsage]) -> Result<(), BoxError> {
    let (mut wanted, mut first_ms) = (BTreeMap::<_, Vec<_>>::new(), i64::MAX);
    for event in unknown(usage) {
        first_ms = first_ms.min(
            event
                .time
                .0
                .saturating_sub(config::effective_max_time_ahead_ms(service.config)),
        );
        wanted.entry(event.key).or_default().push(event);
    }
    let visit = |_, record: ReadRecord| {
        if record.timestamp_ms < first_ms || wanted.is_empty() {
            return;
        }
        let (value, headers, time) = (record.value.as_deref(), headers(&record), Time(record.timestamp_ms));
        let events = service
            .pipeline
            .event_key(value, &headers, time)
            .and_then(|key| wanted.remove(&key));
        for event in events.unwrap_or_default() {
            service.pipeline.identify(event, value, &headers, time);
        }
    };
    Ok(service
        .inspector
        .scan(service.pipeline.topics()[0], |_, all| all, visit)?)
}
