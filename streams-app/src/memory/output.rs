//! Prints the committed output of a run in memory, as JSON Lines.

use std::collections::BTreeMap;
use std::io::{self, Write as _};

use serde_json::json;
use streams_core::test_driver::{LogRecord, broker_of};
use streams_core::text::Printable;
use streams_core::topology::{NodeKind, SinkTopic, nodes_of};
use streams_dsl::{BoxError, TopicPartition, Topology};

use super::EventsRun;
use super::formats::{decode, of_input, time};

/// Topics with the formats of their keys and values.
pub(super) type Topics<'a> = BTreeMap<&'a str, (String, String)>;

/// Returns the output topics, including those of `dynamic` that are not inputs.
pub(super) fn topics<'a>(topology: &'a Topology, dynamic: &'a [(String, i32)]) -> Topics<'a> {
    let mut outputs = Topics::new();
    for node in nodes_of(topology) {
        let NodeKind::Sink { topic, factory } = &node.kind else {
            continue;
        };
        let formats = factory.written().map(|(key, value)| (key.format, value.format));
        let formats = formats.unwrap_or_default();
        let names = match topic {
            SinkTopic::Static(topic) if topic.internal => Vec::new(),
            SinkTopic::Static(topic) => vec![&*topic.name],
            SinkTopic::Dynamic(_) => {
                let names = dynamic.iter().map(|(name, _)| &**name);
                names.filter(|name| of_input(topology, name).is_none()).collect()
            }
        };
        for name in names {
            let known = outputs.entry(name).or_insert_with(|| formats.clone());
            // If sinks disagree, the format of a record is unknown.
            if *known != formats {
                *known = Default::default();
            }
        }
    }
    outputs
}

/// Prints each topic in turn.
pub(super) fn print(run: &EventsRun, topics: &Topics<'_>) -> Result<(), BoxError> {
    match write(run, topics) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(format!("cannot write the output: {error}").into())
        }
        _ => Ok(()),
    }
}

fn write(run: &EventsRun, topics: &Topics<'_>) -> io::Result<()> {
    let (mut out, broker) = (io::BufWriter::new(io::stdout().lock()), broker_of(&run.driver));
    for (topic, (key_format, value_format)) in topics {
        let mut write = |record: &LogRecord| {
            let (topic, timestamp) = (json!(topic), time(record.timestamp_ms));
            let key = decode(key_format, record.key.as_deref());
            let value = decode(value_format, record.value.as_deref());
            let line = format!(r#"{{"topic":{topic},"key":{key},"value":{value},"timestamp":{timestamp}}}"#);
            // JSON allows DEL, C1 controls and bidirectional marks inside strings, but terminals interpret them.
            writeln!(out, "{}", Printable(line))
        };
        for partition in 0..broker.partitions(topic).unwrap_or(0) {
            let (at, mut offset) = (TopicPartition::new(*topic, partition), 0);
            while let records @ [_, ..] = &*run.output.read(&at, offset).map_err(io::Error::other)? {
                records.iter().try_for_each(|(record, _)| write(record))?;
                offset += records.len() as i64;
            }
            let rest = broker.log(&at).map(|log| log.read_committed(0, usize::MAX).0);
            rest.iter().flatten().try_for_each(&mut write)?;
        }
    }
    out.flush()
}
