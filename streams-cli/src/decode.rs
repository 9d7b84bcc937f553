//! Decodes keys and values for display: with the application's serdes if they are known, and otherwise by their format's name.

use serde_json::{Value, json};
use streams_core::StoredRow;
use streams_core::serde::JsonForm;
use streams_core::serde::round_trip::json_value;
use streams_core::stores::StoreSerdes;
use streams_core::text::Printable;
use streams_core::topology::{
    LockedStore, NodeKind, SinkTopic, SourceTopic, Topology, find_store, locked_stores, nodes_of,
};
use streams_dsl::StreamsConfig;

use crate::application::Application;
use crate::format::Format;
use crate::time::moment;

/// The formats of a topic's or store's keys and values.
#[derive(Clone, Debug, Default)]
pub(crate) struct Columns {
    pub(crate) key: Column,
    pub(crate) value: Column,
}

impl Columns {
    /// Returns the formats of a topic that the application reads or writes, and [`Format::Auto`] for any other.
    pub(crate) fn of_topic(application: Option<&Application>, config: &StreamsConfig, topic: &str) -> Self {
        let Some(application) = application else {
            return Columns::default();
        };
        let (topology, id) = (application.topology(), &config.application_id);
        if let Some(serdes) = serdes_of(topology, id, topic) {
            return Columns::of_serdes(&serdes, topic);
        }
        let stores = application.lock().map(|lock| locked_stores(&lock, id));
        let stores = stores.unwrap_or_default();
        let Some(store) = stores.iter().find(|store| store.changelog.as_deref() == Some(topic)) else {
            return Columns::default();
        };
        let mut columns = Columns::of_store(Some(topology), id, store);
        if matches!(&*store.kind, "window" | "join-window" | "session") {
            columns.key.window = KeyWindow::InChangelog(store.kind.clone());
        }
        columns
    }

    /// Returns the formats of a store's rows, without their windows.
    pub(crate) fn of_store(topology: Option<&Topology>, application_id: &str, store: &LockedStore) -> Self {
        let definition = topology.and_then(|topology| find_store(topology, &store.name));
        let Some(serdes) = definition.and_then(|definition| definition.factory.serdes()) else {
            return Columns {
                key: Column::named(store.key_format()),
                value: Column::named(&store.value),
            };
        };
        let unlogged = || format!("{application_id}-{}-changelog", store.name);
        Columns::of_serdes(&serdes, &store.changelog.clone().unwrap_or_else(unlogged))
    }

    fn of_serdes(serdes: &StoreSerdes, topic: &str) -> Self {
        let column = |format: &str, part| Column {
            serde: Some(OwnSerde {
                serdes: serdes.clone(),
                part,
                topic: topic.to_owned(),
            }),
            ..Column::named(format)
        };
        let [key, value] = serdes.formats();
        Columns {
            key: column(&key.format, Part::Key),
            value: column(&value.format, Part::Value),
        }
    }
}

/// Returns the serdes of the source that reads a topic, or else of the sinks that write it, if they agree.
pub(crate) fn serdes_of(topology: &Topology, application_id: &str, topic: &str) -> Option<StoreSerdes> {
    let own_name = topic
        .strip_prefix(application_id)
        .and_then(|name| name.strip_prefix('-'));
    let is_named = |it: &SourceTopic| Some(&*it.name) == if it.internal { own_name } else { Some(topic) };
    let (mut matching, mut written) = (None, Vec::new());
    for node in nodes_of(topology) {
        match &node.kind {
            NodeKind::Source { topics, factory, .. } if topics.iter().any(is_named) => {
                return factory.serdes();
            }
            NodeKind::Source {
                pattern: Some(pattern),
                factory,
                ..
            } if pattern.matches(topic) && !topic.ends_with("-changelog") => matching = factory.serdes(),
            NodeKind::Sink {
                topic: SinkTopic::Static(name),
                factory,
            } if is_named(name) => written.extend(factory.serdes()),
            _ => {}
        }
    }
    let formats = |serdes: &StoreSerdes| serdes.formats().map(|format| (format.format, format.fields));
    match written.split_first() {
        Some((first, rest)) => rest
            .iter()
            .all(|other| formats(other) == formats(first))
            .then(|| first.clone()),
        None => matching,
    }
}

/// The format of keys or of values.
#[derive(Clone, Debug, Default)]
pub(crate) struct Column {
    /// The format for bytes that no serde converts.
    format: Format,
    /// A binary format that is shown and entered as JSON.
    form: Option<JsonForm>,
    serde: Option<OwnSerde>,
    window: KeyWindow,
}

#[derive(Clone, Debug)]
struct OwnSerde {
    serdes: StoreSerdes,
    part: Part,
    topic: String,
}

#[derive(Clone, Copy, Debug)]
enum Part {
    Key,
    Value,
}

/// Whether a key ends with a window.
#[derive(Clone, Debug, Default)]
enum KeyWindow {
    #[default]
    None,
    /// The serde writes it.
    Time,
    Session,
    /// It follows the serde's bytes in the changelog of a store of this kind.
    InChangelog(String),
}

/// A key, apart from its window.
pub(crate) struct DecodedKey {
    pub(crate) key: Value,
    pub(crate) start_ms: Option<i64>,
    pub(crate) end_ms: Option<i64>,
}

impl From<Format> for Column {
    fn from(format: Format) -> Self {
        Column {
            format,
            ..Column::default()
        }
    }
}

impl Column {
    /// Takes a name of [`Serde::format`](streams_dsl::Serde::format).
    fn named(name: &str) -> Self {
        let format = match name {
            "string" => Format::String,
            "json" => Format::Json,
            "integer" => Format::I32,
            "long" => Format::I64,
            "double" => Format::F64,
            _ => Format::Auto,
        };
        let window = match name.split_once('(') {
            Some(("time-windowed", _)) => KeyWindow::Time,
            Some(("session-windowed", _)) => KeyWindow::Session,
            _ => KeyWindow::None,
        };
        Column {
            format,
            form: JsonForm::of(name),
            serde: None,
            window,
        }
    }

    /// Converts bytes to JSON. A windowed key is an object with `key`, `start_ms` and `end_ms`.
    pub(crate) fn json(&self, bytes: Option<&[u8]>) -> Value {
        let DecodedKey { key, start_ms, end_ms } = self.key(bytes);
        match start_ms {
            Some(start_ms) => json!({ "key": key, "start_ms": start_ms, "end_ms": end_ms }),
            None => key,
        }
    }

    /// Converts bytes to one line of display text. A windowed key is followed by the start of its window.
    pub(crate) fn text(&self, bytes: Option<&[u8]>) -> String {
        let DecodedKey { key, start_ms, .. } = self.key(bytes);
        match start_ms {
            Some(start_ms) => format!("{}@{}", text_of(&key), moment(start_ms)),
            None => text_of(&key),
        }
    }

    /// Returns whether the keys include a window.
    pub(crate) fn is_windowed(&self) -> bool {
        !matches!(self.window, KeyWindow::None)
    }

    pub(crate) fn key(&self, bytes: Option<&[u8]>) -> DecodedKey {
        let unwindowed = |key| DecodedKey {
            key,
            start_ms: None,
            end_ms: None,
        };
        let Some(bytes) = bytes else {
            return unwindowed(Value::Null);
        };
        let kind = match &self.window {
            KeyWindow::None => return unwindowed(self.content(bytes)),
            KeyWindow::InChangelog(kind) => {
                let row = StoredRow::of_changelog(kind, bytes, None);
                return DecodedKey {
                    key: self.content(row.key),
                    start_ms: row.from_ms,
                    end_ms: row.to_ms,
                };
            }
            kind => kind,
        };
        if let Some(whole) = self.converted(bytes) {
            let time = |name: &str| whole.get(name).and_then(Value::as_i64);
            return DecodedKey {
                key: whole.get("key").cloned().unwrap_or_default(),
                start_ms: time("start_ms"),
                end_ms: time("end_ms"),
            };
        }
        // The key has no JSON form, but its window is known.
        let Some((rest, start)) = bytes.split_last_chunk() else {
            return unwindowed(self.content(bytes));
        };
        let session = rest.split_last_chunk().filter(|_| matches!(kind, KeyWindow::Session));
        DecodedKey {
            key: Format::Auto.json(Some(session.map_or(rest, |(key, _)| key))),
            start_ms: Some(i64::from_be_bytes(*start)),
            end_ms: session.map(|(_, end)| i64::from_be_bytes(*end)),
        }
    }

    fn content(&self, bytes: &[u8]) -> Value {
        self.converted(bytes).unwrap_or_else(|| self.format.json(Some(bytes)))
    }

    fn converted(&self, bytes: &[u8]) -> Option<Value> {
        let text = match &self.serde {
            Some(OwnSerde { serdes, part, topic }) => match part {
                Part::Key => serdes.key_json(topic, bytes),
                Part::Value => serdes.value_json(topic, bytes),
            },
            None => self.form.as_ref()?.to_json(bytes),
        };
        json_value(text?.as_bytes())
    }

    /// Returns the test for a key that the user has entered.
    pub(crate) fn wanted(&self, text: &str) -> Result<WantedKey, String> {
        let bytes = match &self.form {
            Some(form) => form.to_bytes(text).ok_or_else(|| {
                format!("`{text}` is not a key of this store; write it as JSON, as its rows are shown")
            })?,
            None => self.format.bytes(text)?,
        };
        // A serde cannot write a key from its JSON, so the rows are decoded instead.
        let needs_serde =
            self.serde.is_some() && self.form.is_none() && matches!(self.format, Format::Auto | Format::Json);
        Ok(WantedKey {
            bytes,
            shown_by: needs_serde.then(|| self.clone()),
            json: json_value(text.as_bytes()),
        })
    }
}

/// A key that the user has entered.
pub(crate) struct WantedKey {
    bytes: Vec<u8>,
    shown_by: Option<Column>,
    json: Option<Value>,
}

impl WantedKey {
    pub(crate) fn is(&self, key: &[u8]) -> bool {
        let is_shown_so = |column: &Column| {
            self.json.as_ref() == Some(&column.json(Some(key))) || column.text(Some(key)).as_bytes() == self.bytes
        };
        key == self.bytes || self.shown_by.as_ref().is_some_and(is_shown_so)
    }
}

/// Returns a string without quotes, and any other value as JSON.
pub(crate) fn text_of(value: &Value) -> String {
    match value {
        Value::String(text) => Printable(text).to_string(),
        other => Printable(other).to_string(),
    }
}
