//! Prints the committed output of a run in memory, as JSON Lines.

use std::collections::BTreeMap;
use std::io::{self, Write as _};

use serde_json::json;
use streams_core::text::Printable;
use streams_core::topology::{NodeKind, SinkTopic};
use streams_dsl::{BoxError, Topology, TopologyTestDriver};

use super::formats::{decode, of_input, time};

/// Prints each output topic in turn, including those of `dynamic` that are not inputs.
pub(super) fn print(
    driver: &TopologyTestDriver,
    topology: &Topology,
    dynamic: &[(String, i32)],
) -> Result<(), BoxError> {
    match write(driver, topology, dynamic) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(format!("cannot write the output: {error}").into())
        }
        _ => Ok(()),
    }
}

fn write(driver: &TopologyTestDriver, topology: &Topology, dynamic: &[(String, i32)]) -> io::Result<()> {
    let mut outputs = BTreeMap::<&str, (String, String)>::new();
    for node in topology.nodes() {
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
    let mut out = io::BufWriter::new(io::stdout().lock());
    for (topic, (key_format, value_format)) in outputs {
        for record in driver.read_all(topic) {
            let (topic, timestamp) = (json!(topic), time(record.timestamp_ms));
            let key = decode(&key_format, record.key.as_deref());
            let value = decode(&value_format, record.value.as_deref());
            let line = format!(r#"{{"topic":{topic},"key":{key},"value":{value},"timestamp":{timestamp}}}"#);
            // JSON allows DEL, C1 controls and bidirectional marks inside strings, but terminals interpret them.
            writeln!(out, "{}", Printable(line))?;
        }
    }
    out.flush()
}
