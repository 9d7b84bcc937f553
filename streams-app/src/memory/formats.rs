//! Converts between JSON and the bytes of keys and values, by the format names of their serdes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde_json::json;
use serde_json::value::RawValue;
use streams_core::serde::JsonForm;
use streams_core::topology::{NodeDefinition, NodeKind, Topology, nodes_of, source_patterns};

/// Returns the names of the external input topics.
pub(super) fn inputs(topology: &Topology) -> Vec<&str> {
    let topics = nodes_of(topology).iter().flat_map(|node| match &node.kind {
        NodeKind::Source { topics, .. } => topics.as_slice(),
        _ => &[],
    });
    let external = topics.filter(|topic| !topic.internal);
    external.map(|topic| &*topic.name).collect()
}

/// Returns the node that reads an input topic.
pub(super) fn source_of<'t>(topology: &'t Topology, name: &str) -> Option<&'t NodeDefinition> {
    nodes_of(topology).iter().find(|node| match &node.kind {
        NodeKind::Source { topics, pattern, .. } => {
            topics.iter().any(|topic| !topic.internal && &*topic.name == name)
                || pattern.as_ref().is_some_and(|pattern| pattern.matches(name))
        }
        _ => false,
    })
}

/// Returns the key and value formats of an input topic, or `None` if the topology does not read it.
pub(super) fn of_input(topology: &Topology, name: &str) -> Option<(String, String)> {
    let NodeKind::Source { factory, .. } = &source_of(topology, name)?.kind else {
        return None;
    };
    let formats = factory.formats().map(|(key, value)| (key.format, value.format));
    Some(formats.unwrap_or_default())
}

pub(super) fn not_an_input(topology: &Topology, topic: &str) -> String {
    let patterns = source_patterns(topology).map(|(_, pattern)| pattern.as_str());
    let all: Vec<&str> = inputs(topology).into_iter().chain(patterns).collect();
    format!(
        "`{topic}` is not an input topic; the topology reads: {}",
        all.join(", ")
    )
}

/// Returns the contents of a JSON string, or the text of any other JSON value. Numbers keep all their digits.
pub(super) fn unquoted(json: &RawValue) -> Cow<'_, str> {
    serde_json::from_str(json.get()).map_or(Cow::Borrowed(json.get()), Cow::Owned)
}

/// Serializes a JSON value for a topic. `null` is Kafka's null, and `{"hex": "…"}` gives the bytes of a binary format.
pub(super) fn encode(format: &str, json: &RawValue) -> Result<Option<Vec<u8>>, String> {
    let hex = || {
        let fields: BTreeMap<&str, &str> = serde_json::from_str(json.get()).ok()?;
        fields.get("hex").copied().filter(|_| fields.len() == 1)
    };
    match (json.get(), format) {
        ("null", _) => Ok(None),
        (text, "json") => Ok(Some(text.into())),
        _ => match hex() {
            Some(digits) => from_hex(digits).map(Some),
            None => encode_text(format, &unquoted(json)).map(Some),
        },
    }
}

/// Serializes text for a topic: a number or Boolean as Java's serdes do, a tuple or collection from its JSON,
/// anything else as UTF-8.
pub(super) fn encode_text(format: &str, text: &str) -> Result<Vec<u8>, String> {
    let trimmed = text.trim();
    let bytes = match format {
        "short" => trimmed.parse().ok().map(|it| i16::to_be_bytes(it).into()),
        "integer" => trimmed.parse().ok().map(|it| i32::to_be_bytes(it).into()),
        "long" => trimmed.parse().ok().map(|it| i64::to_be_bytes(it).into()),
        "float" => trimmed.parse().ok().map(|it| f32::to_be_bytes(it).into()),
        "double" => trimmed.parse().ok().map(|it| f64::to_be_bytes(it).into()),
        "boolean" => trimmed.parse::<bool>().ok().map(|it| vec![it.into()]),
        _ => JsonForm::of(format).map_or_else(|| Some(text.into()), |form| form.to_bytes(text)),
    };
    bytes.ok_or_else(|| format!("`{trimmed:.40}` is not a valid {format}"))
}

fn from_hex(digits: &str) -> Result<Vec<u8>, String> {
    let digit = |byte: u8| u8::try_from(char::from(byte).to_digit(16)?).ok();
    let (pairs, rest) = digits.as_bytes().as_chunks();
    let bytes: Option<Vec<u8>> = pairs.iter().map(|&[a, b]| Some(digit(a)? << 4 | digit(b)?)).collect();
    let bytes = bytes.filter(|_| rest.is_empty());
    bytes.ok_or_else(|| "\"hex\" needs two hexadecimal digits per byte".to_owned())
}

/// Returns the bytes of a key or value as JSON text.
pub(super) fn decode(format: &str, bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "null".to_owned() };
    decode_known(format, bytes).unwrap_or_else(|| {
        let digits: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        json!({ "hex": digits }).to_string()
    })
}

fn decode_known(format: &str, bytes: &[u8]) -> Option<String> {
    let inside = |outer: &str| format.strip_prefix(outer)?.strip_prefix('(')?.strip_suffix(')');
    if let Some(inner) = inside("time-windowed") {
        let (key, start) = bytes.split_last_chunk()?;
        let (key, start) = (decode(inner, Some(key)), time(i64::from_be_bytes(*start)));
        return Some(format!(r#"{{"key":{key},"start":{start}}}"#));
    }
    if let Some(inner) = inside("session-windowed") {
        let (rest, start) = bytes.split_last_chunk()?;
        let (key, end) = rest.split_last_chunk()?;
        let [start, end] = [start, end].map(|ms| time(i64::from_be_bytes(*ms)));
        let key = decode(inner, Some(key));
        return Some(format!(r#"{{"key":{key},"start":{start},"end":{end}}}"#));
    }
    if let Some(form) = JsonForm::of(format) {
        return form.to_json(bytes);
    }
    // JSON has no NaN or infinity.
    let float = |text: String, is_finite| if is_finite { text } else { json!(text).to_string() };
    Some(match format {
        "short" => i16::from_be_bytes(bytes.try_into().ok()?).to_string(),
        "integer" => i32::from_be_bytes(bytes.try_into().ok()?).to_string(),
        "long" => i64::from_be_bytes(bytes.try_into().ok()?).to_string(),
        "float" => bytes
            .try_into()
            .ok()
            .map(f32::from_be_bytes)
            .map(|it| float(format!("{it:?}"), it.is_finite()))?,
        "double" => bytes
            .try_into()
            .ok()
            .map(f64::from_be_bytes)
            .map(|it| float(format!("{it:?}"), it.is_finite()))?,
        "boolean" => (bytes == [1]).to_string(),
        _ => {
            let text = std::str::from_utf8(bytes).ok()?;
            let may_be_json = format == "json" || (format != "string" && text.starts_with(['{', '[']));
            match may_be_json && serde_json::from_str::<&RawValue>(text).is_ok() {
                true => text.replace(['\n', '\r', '\t'], " "),
                false if format != "string" && text.contains('\0') => return None,
                false => json!(text).to_string(),
            }
        }
    })
}

/// Returns a time as JSON: an RFC 3339 string, or milliseconds if it is out of range.
pub(super) fn time(ms: i64) -> String {
    jiff::Timestamp::from_millisecond(ms).map_or_else(|_| ms.to_string(), |time| format!("\"{time}\""))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]

    use clap::Parser as _;

    use crate::AppArgs;
    use crate::prelude::*;

    type Key = (String, u32);

    /// Multiplies the units by the sum of all prices.
    struct Rate;

    impl Processor<Key, u64, Key, f64> for Rate {
        fn process(
            &mut self,
            cx: &mut ProcessorContext<'_, Key, f64>,
            record: Record<'_, Key, u64>,
        ) -> Result<(), BoxError> {
            let mut cost = 0.0;
            for row in cx.global_table::<String, f64>("prices")?.all(cx)? {
                cost += row?.1.value * *record.value as f64;
            }
            Ok(cx.forward(record.with_value(&cost))?)
        }
    }

    #[test]
    fn events_reach_tuple_keys_and_global_scans() {
        let builder = StreamsBuilder::new();
        builder.global_table_with("prices", Consumed::with(String::shared(), Json::<f64>::new()), "prices");
        builder.stream::<Key, u64>("usage").process(|| Rate).to("costs");
        let file = tempfile::NamedTempFile::new().unwrap();
        let events = r#"{"topic":"prices","key":"a","value":0.5,"timestamp":"2026-01-05T10:00:00Z"}
            {"topic":"prices","key":"b","value":0.25,"timestamp":"2026-01-05T10:00:00Z"}
            {"topic":"usage","key":["ann",7],"value":4,"timestamp":"2026-01-05T10:01:00Z"}"#;
        std::fs::write(&file, events).unwrap();
        let args = AppArgs::parse_from(["app", "--events", file.path().to_str().unwrap()]);
        let (sender, costs) = std::sync::mpsc::channel();
        let app = App::new("app", builder.build().unwrap()).args(args);
        let _ = app
            .report(move |driver| Ok(sender.send(driver.read_record("costs"))?))
            .try_run()
            .unwrap();
        let cost = costs.try_recv().unwrap().unwrap();
        assert_eq!(
            super::decode("tuple(string+uint32)", cost.key.as_deref()),
            r#"["ann",7]"#
        );
        assert_eq!(super::decode("double", cost.value.as_deref()), "3.0");
    }
}
