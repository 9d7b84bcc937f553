//! Decodes the rows of stores and changelogs for display.

use serde_json::{Value, json};
use streams_core::StoredRow;
use streams_core::serde::JsonForm;
use streams_core::topology::{LockedStore, locked_stores};
use streams_dsl::StreamsConfig;
use streams_dsl::lock::TopologyLock;

use crate::application::{Application, lockfile};
use crate::format::Format;
use crate::report::Failure;
use crate::time::moment;

/// The arguments that specify a store's row format.
#[derive(Debug, clap::Args)]
pub(crate) struct Rows {
    /// The application's lockfile (topology.lock), which records the store's formats; not needed in its own binary
    #[arg(long, value_name = "FILE")]
    lock: Option<std::path::PathBuf>,
    /// Format of the keys [default: from the lockfile]
    #[arg(long, value_enum, value_name = "FORMAT")]
    key_format: Option<Format>,
    /// Format of the values [default: from the lockfile]
    #[arg(long, value_enum, value_name = "FORMAT")]
    value_format: Option<Format>,
    /// Values have no timestamp prefix, as in manually created stores
    #[arg(long)]
    plain: bool,
}

/// The row format of one store.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    pub(crate) store: Option<LockedStore>,
    key: Column,
    value: Column,
    has_time: bool,
}

impl Rows {
    fn known(&self, application: Option<&Application>) -> Result<Option<TopologyLock>, Failure> {
        match (&self.lock, application) {
            (Some(file), _) => lockfile(file).map(Some),
            (None, Some(application)) => application.lock().map(Some),
            (None, None) => Ok(None),
        }
    }

    /// Returns the row format of a store.
    pub(crate) fn of(
        &self,
        store: &str,
        config: &StreamsConfig,
        application: Option<&Application>,
    ) -> Result<Reading, Failure> {
        let stores = self
            .known(application)?
            .map(|lock| locked_stores(&lock, &config.application_id));
        let names = |stores: &[LockedStore]| {
            stores
                .iter()
                .map(|known| known.name.clone())
                .collect::<Vec<_>>()
                .join(", ")
        };
        let known = match stores {
            None => None,
            Some(stores) => match stores.iter().find(|known| known.name == store) {
                Some(known) => Some(known.clone()),
                None => {
                    let names = names(&stores);
                    return Err(Failure::of(format!(
                        "unknown store {store}; the topology's stores are {names}"
                    )));
                }
            },
        };
        let of = |given: Option<Format>, form: fn(&LockedStore) -> &str| {
            given.map_or_else(|| Column::named(known.as_ref().map_or("", form)), Column::Plain)
        };
        Ok(Reading {
            key: of(self.key_format, LockedStore::key_format),
            value: of(self.value_format, |store| &store.value),
            has_time: !self.plain && known.as_ref().is_none_or(|store| store.has_time),
            store: known,
        })
    }
}

/// The format of a store's keys or values.
#[derive(Clone, Debug)]
enum Column {
    Plain(Format),
    /// A binary format that is shown and entered as JSON.
    Converted(JsonForm),
}

impl Column {
    /// Takes a name of [`Serde::format`](streams_dsl::Serde::format).
    fn named(format: &str) -> Self {
        match format {
            "string" => Column::Plain(Format::String),
            "json" => Column::Plain(Format::Json),
            "integer" => Column::Plain(Format::I32),
            "long" => Column::Plain(Format::I64),
            "double" => Column::Plain(Format::F64),
            _ => JsonForm::of(format).map_or(Column::Plain(Format::Auto), Column::Converted),
        }
    }

    fn show<T>(&self, bytes: Option<&[u8]>, show: fn(Format, Option<&[u8]>) -> T) -> T {
        match self {
            Column::Plain(format) => show(*format, bytes),
            Column::Converted(form) => match bytes.and_then(|bytes| form.to_json(bytes)) {
                Some(json) => show(Format::Json, Some(json.as_bytes())),
                None => show(Format::Auto, bytes),
            },
        }
    }

    fn text(&self, bytes: Option<&[u8]>) -> String {
        self.show(bytes, Format::text)
    }

    fn json(&self, bytes: Option<&[u8]>) -> Value {
        self.show(bytes, Format::json)
    }

    fn bytes(&self, text: &str) -> Result<Vec<u8>, String> {
        match self {
            Column::Plain(format) => format.bytes(text),
            Column::Converted(form) => form
                .to_bytes(text)
                .ok_or_else(|| format!("`{text}` is not a key of this store; write it as JSON, as its rows are shown")),
        }
    }
}

/// A row, decoded.
pub(crate) struct Shown {
    pub(crate) key: String,
    pub(crate) window: String,
    pub(crate) time: String,
    pub(crate) value: String,
    pub(crate) json: Value,
}

/// Decodes bytes in a format named by [`Serde::format`](streams_dsl::Serde::format). Windowed keys include the window
/// start.
pub(crate) fn formatted(format: &str, bytes: Option<&[u8]>) -> String {
    let windowed = format
        .strip_prefix("time-windowed(")
        .and_then(|inner| inner.strip_suffix(')'));
    match (windowed, bytes.and_then(|bytes| bytes.split_last_chunk::<8>())) {
        (Some(inner), Some((key, start))) => {
            let start = moment(i64::from_be_bytes(*start));
            format!("{}@{start}", formatted(inner, Some(key)))
        }
        _ => Column::named(format).text(bytes),
    }
}

impl Reading {
    /// Returns the format of this store's changelog, where a value's timestamp is the record's timestamp.
    pub(crate) fn in_changelog(mut self) -> Self {
        self.has_time = false;
        self
    }

    /// Encodes a key entered by the user.
    pub(crate) fn key(&self, text: &str) -> Result<Vec<u8>, Failure> {
        self.key.bytes(text).map_err(Failure::of)
    }

    pub(crate) fn show(&self, row: &StoredRow<'_>) -> Shown {
        let (time_ms, value) = match row.value.and_then(|value| value.split_first_chunk::<8>()) {
            Some((time, value)) if self.has_time => (Some(i64::from_be_bytes(*time)), Some(value)),
            _ => (None, row.value),
        };
        let ends = [row.from_ms, row.to_ms].map(|time_ms| time_ms.map(moment).unwrap_or_default());
        let window = match (row.from_ms, row.to_ms) {
            (None, None) => String::new(),
            _ => ends.join(" .. "),
        };
        Shown {
            key: self.key.text(Some(row.key)),
            window: window.trim_end_matches(" .. ").to_owned(),
            time: time_ms.map(moment).unwrap_or_default(),
            value: self.value.text(value),
            json: json!({
                "key": self.key.json(Some(row.key)),
                "from_ms": row.from_ms,
                "to_ms": row.to_ms,
                "timestamp_ms": time_ms,
                "value": self.value.json(value),
            }),
        }
    }
}
