//! Reads `--events` files: one record per line.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;
use serde_json::value::RawValue;
use streams_core::progress_bar::ProgressBar;
use streams_core::text::{INVALID_TEXT, without_byte_order_mark};
use streams_dsl::{BoxError, Headers, Topology};

use super::files::Files;
use super::lines::Lines;
use super::run::LARGE_BYTES;
use super::timestamps::Timestamps;
use super::{Event, formats};

/// A line of a file that is given without a topic.
#[derive(Deserialize)]
#[serde(deny_unknown_fields, expecting = "an object")]
struct Line<'a> {
    topic: Option<String>,
    #[serde(borrow)]
    key: Option<&'a RawValue>,
    value: &'a RawValue,
    timestamp: Option<&'a RawValue>,
    #[serde(default)]
    headers: BTreeMap<String, Option<String>>,
}

pub(super) struct Reader<'a> {
    pub(super) topology: &'a Topology,
    pub(super) key_field: Option<&'a str>,
    pub(super) time_field: Option<&'a str>,
    pub(super) timestamps: Timestamps,
}

impl Reader<'_> {
    /// Reads `FILE`, whose lines are whole records, or `TOPIC=FILE`, whose lines are values.
    pub(super) fn read(&self, argument: &Path, input: &mut Files) -> Result<(), BoxError> {
        let split = argument.to_str().and_then(|text| text.split_once('='));
        let (topic, path) = match split.filter(|(topic, _)| !topic.contains('/') && !argument.exists()) {
            Some((topic, path)) => (Some(topic), Path::new(path)),
            None => (None, argument),
        };
        let name = match path.to_str() {
            Some("-") => "standard input".to_owned(),
            _ => path.display().to_string(),
        };
        if topic.is_none() && (self.key_field.is_some() || self.time_field.is_some()) {
            return Err(format!("--key-field and --time-field need a topic: --events TOPIC={name}").into());
        }
        // A mistyped topic is not the fault of a line, so it cannot be skipped.
        if let Some(topic) = topic
            && input.on_unreadable.is_some()
            && formats::of_input(self.topology, topic).is_none()
        {
            return Err(format!("{name}: {}", formats::not_an_input(self.topology, topic)).into());
        }
        let unreadable = |error| format!("cannot read {name}: {error}");
        let (mut lines, mut number, mut is_empty) = (Lines::open(path).map_err(unreadable)?, 0, true);
        let array_advice = format!("{name} is a JSON array; write one event per line, as `jq -c '.[]'` does");
        let mut bar = (lines.progress.1 > LARGE_BYTES).then(|| ProgressBar::new(&format!("reading {name}")));
        while let Some(line) = lines.next().map_err(unreadable)? {
            bar.iter_mut()
                .for_each(|bar| bar.set(lines.progress.0, lines.progress.1));
            number += 1;
            let origin = format!("{name}, line {number}");
            // Concatenated files have a byte order mark on later lines too.
            let event = match lines.encoding.valid_text(without_byte_order_mark(&line)) {
                Some(line) if line.trim().is_empty() => continue,
                Some(line) => {
                    let event = topic.map_or_else(|| self.record(line), |topic| self.value(topic, line));
                    input
                        .array_advice
                        .take_if(|advice| !is_empty && *advice == array_advice);
                    if is_empty && self.starts_array(topic, line) {
                        if event.is_err() || serde_json::from_str::<&RawValue>(line).is_err() {
                            return Err(array_advice.into());
                        }
                        input.array_advice = Some(array_advice.clone());
                    }
                    event
                }
                None => Err(format!("{INVALID_TEXT}, or unpack the file")),
            };
            match (event, &input.on_unreadable) {
                (Ok(mut event), _) => {
                    event.origin = Some(origin);
                    input.push(event)?;
                }
                (Err(error), Some(report)) => report(&origin, &error),
                (Err(error), None) => return Err(format!("{origin}: {error}").into()),
            }
            is_empty = false;
        }
        match is_empty {
            true => Err(format!("{name} has no events").into()),
            false => Ok(()),
        }
    }

    fn record(&self, line: &str) -> Result<Event, String> {
        let parsed = match line.trim_start().starts_with('{') {
            true => serde_json::from_str::<Line<'_>>(line).map_err(|error| json_error(&error)),
            false => Err("not a JSON object".to_owned()),
        };
        let line = parsed.map_err(|error| {
            format!(
                r#"{error}; write {{"topic": …, "key": …, "value": …, "timestamp": …}} on each line, or pass a file of values as --events TOPIC=FILE"#
            )
        })?;
        let topic = match (line.topic, formats::inputs(self.topology).as_slice()) {
            (Some(topic), _) => topic,
            (None, [only]) => (*only).to_owned(),
            (None, all) => return Err(format!("\"topic\" is missing; set it to one of: {}", all.join(", "))),
        };
        let mut event = self.event(topic, line.key, line.timestamp, |format| {
            formats::encode(format, line.value)
        })?;
        for (name, value) in &line.headers {
            event.headers.add(name, value.as_deref().map(str::as_bytes));
        }
        Ok(event)
    }

    fn value(&self, topic: &str, line: &str) -> Result<Event, String> {
        let field = |name: Option<&str>| name.map(|name| field(line, name)).transpose();
        let (key, time) = (field(self.key_field)?, field(self.time_field)?);
        let value = |format: &str| formats::encode_text(format, line).map(Some);
        self.event(topic.to_owned(), key, time, value)
    }

    fn event(
        &self,
        topic: String,
        key: Option<&RawValue>,
        time: Option<&RawValue>,
        value: impl FnOnce(&str) -> Result<Option<Vec<u8>>, String>,
    ) -> Result<Event, String> {
        let (key_format, value_format) =
            formats::of_input(self.topology, &topic).ok_or_else(|| formats::not_an_input(self.topology, &topic))?;
        let key = key.map(|key| formats::encode(&key_format, key)).transpose();
        Ok(Event {
            key: key.map_err(|error| format!("invalid key: {error}"))?.flatten(),
            value: value(&value_format).map_err(|error| format!("invalid value: {error}"))?,
            timestamp_ms: time.map(|time| self.timestamps.read(time)).transpose()?,
            topic,
            headers: Headers::default(),
            origin: None,
        })
    }

    /// Returns whether a file's first line starts a JSON array of events.
    fn starts_array(&self, topic: Option<&str>, line: &str) -> bool {
        let formats = topic.and_then(|topic| formats::of_input(self.topology, topic));
        let is_text = formats.is_some_and(|(_, value)| matches!(&*value, "string" | "bytes"));
        let elements = line.trim_start().strip_prefix('[').map(str::trim_start);
        !is_text && elements.is_some_and(|rest| rest.is_empty() || rest.starts_with('{'))
    }
}

/// Returns a field of a JSON object. A dot selects a field of a nested object.
fn field<'a>(json: &'a str, name: &str) -> Result<&'a RawValue, String> {
    let fields: BTreeMap<String, &RawValue> = serde_json::from_str(json).map_err(|error| json_error(&error))?;
    let nested = || {
        let (outer, inner) = name.split_once('.')?;
        field(fields.get(outer)?.get(), inner).ok()
    };
    let found = fields.get(name).copied().or_else(nested);
    found.ok_or_else(|| format!("the field \"{name}\" is missing"))
}

/// Omits serde's line number, which is always 1.
fn json_error(error: &serde_json::Error) -> String {
    error.to_string().replace(" at line 1 column", " at column")
}
