//! Decodes the rows of stores and changelogs for display.

use serde_json::{Value, json};
use streams_core::StoredRow;
use streams_core::topology::{LockedStore, locked_stores};
use streams_dsl::StreamsConfig;
use streams_dsl::lock::TopologyLock;

use crate::application::{Application, lockfile};
use crate::decode::{Column, Columns, WantedKey};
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
        // A lockfile that is given can be that of another version.
        let topology = application.filter(|_| self.lock.is_none()).map(Application::topology);
        let columns = known
            .as_ref()
            .map(|known| Columns::of_store(topology, &config.application_id, known));
        let columns = columns.unwrap_or_default();
        Ok(Reading {
            key: self.key_format.map_or(columns.key, Column::from),
            value: self.value_format.map_or(columns.value, Column::from),
            has_time: !self.plain && known.as_ref().is_none_or(|store| store.has_time),
            store: known,
        })
    }
}

/// A row, decoded.
pub(crate) struct Shown {
    pub(crate) key: String,
    pub(crate) window: String,
    pub(crate) time: String,
    pub(crate) value: String,
}

impl Reading {
    /// Returns the format of this store's changelog, where a value's timestamp is the record's timestamp.
    pub(crate) fn in_changelog(mut self) -> Self {
        self.has_time = false;
        self
    }

    /// Parses a key entered by the user.
    pub(crate) fn key(&self, text: &str) -> Result<WantedKey, Failure> {
        self.key.wanted(text).map_err(Failure::of)
    }

    pub(crate) fn show(&self, row: &StoredRow<'_>) -> Shown {
        let (time_ms, value) = self.time_and_value(row);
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
        }
    }

    pub(crate) fn json(&self, row: &StoredRow<'_>) -> Value {
        let (time_ms, value) = self.time_and_value(row);
        json!({
            "key": self.key.json(Some(row.key)),
            "from_ms": row.from_ms,
            "to_ms": row.to_ms,
            "timestamp_ms": time_ms,
            "value": self.value.json(value),
        })
    }

    fn time_and_value<'r>(&self, row: &StoredRow<'r>) -> (Option<i64>, Option<&'r [u8]>) {
        match row.value.and_then(|value| value.split_first_chunk::<8>()) {
            Some((time, value)) if self.has_time => (Some(i64::from_be_bytes(*time)), Some(value)),
            _ => (None, row.value),
        }
    }
}
