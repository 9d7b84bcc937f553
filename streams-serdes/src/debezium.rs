//! Changes of a database's rows, as Debezium's connectors write them.
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use streams_dsl::DefaultSerde;
//! use streams_serdes::debezium::{Envelope, Operation};
//! #[derive(Serialize, Deserialize, PartialEq, Debug)]
//! struct Customer { name: String }
//!
//! let json = br#"{"op":"c","before":null,"after":{"name":"Ann"},"source":{"connector":"postgresql","name":"shop","ts_ms":7}}"#;
//! let change = Envelope::<Customer>::shared().deserialize("shop.public.customers", Some(json))?;
//! assert_eq!((change.op, change.source.ts_ms), (Operation::Create, 7));
//! assert_eq!(change.row(), Some(Some(&Customer { name: "Ann".into() })));
//! # Ok::<(), streams_dsl::SerdeError>(())
//! ```

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer, Serialize};
use streams_core::serde::{DefaultSerde, Json};
use streams_core::{Serde, SerdeError};

use crate::errors::{append, not_null};

/// One change of a row `T`. A connector follows each deletion with a null, so read its topic as `Option<Envelope<T>>`.
///
/// `Before` is [`Unread`] unless it is named: of a deleted row a database may give the key alone, which is no `T`, and the deletion would be
/// lost as a bad record. `Origin` can be a type with the fields of one connector, such as the position in its log.
///
/// Java counterpart: `io.debezium.data.Envelope`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Envelope<T, Before = Unread, Origin = Source> {
    /// What happened.
    pub op: Operation,
    /// The row before, as far as the database tells.
    pub before: Option<Before>,
    /// The row afterwards; `None` = there is none.
    pub after: Option<T>,
    /// Where and when it happened.
    pub source: Origin,
    /// When the connector saw it, milliseconds since the Unix epoch.
    pub ts_ms: Option<i64>,
    /// The database's transaction, with `provide.transaction.metadata`.
    pub transaction: Option<Transaction>,
}

impl<T, Before, Origin> Envelope<T, Before, Origin> {
    /// The update of a table: the new row, or `Some(None)` for a deletion. `None` = it tells of no single row, as a truncation.
    #[must_use]
    pub fn row(&self) -> Option<Option<&T>> {
        match self.op {
            Operation::Create | Operation::Read | Operation::Update => self.after.as_ref().map(Some),
            Operation::Delete => Some(None),
            Operation::Truncate | Operation::Message => None,
        }
    }
}

impl<T, Before, Origin> DefaultSerde for Envelope<T, Before, Origin>
where
    Self: Serialize + DeserializeOwned + 'static,
{
    type Serde = ConnectJson;
}

/// The kind of a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Operation {
    /// A row was inserted.
    #[serde(rename = "c")]
    Create,
    /// A row was found by a snapshot.
    #[serde(rename = "r")]
    Read,
    /// A row was changed.
    #[serde(rename = "u")]
    Update,
    /// A row was deleted.
    #[serde(rename = "d")]
    Delete,
    /// All rows of the table were deleted. The record has no key.
    #[serde(rename = "t")]
    Truncate,
    /// Somebody wrote a message to the database's log.
    #[serde(rename = "m")]
    Message,
}

/// What all connectors tell of a change's origin.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    /// The kind of connector: `postgresql`, `mysql`.
    pub connector: String,
    /// Its `topic.prefix`.
    pub name: String,
    /// When the database made the change, milliseconds since the Unix epoch: the event time.
    pub ts_ms: i64,
    /// The database.
    #[serde(default, deserialize_with = "text_or_null")]
    pub db: Option<String>,
    /// The schema, where the database has schemas.
    #[serde(default, deserialize_with = "text_or_null")]
    pub schema: Option<String>,
    /// The table.
    #[serde(default, deserialize_with = "text_or_null")]
    pub table: Option<String>,
}

/// Avro reads an `Option` only from a union, and connectors differ in which of their fields are unions.
fn text_or_null<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    Ok(serde_json::Value::deserialize(from)?.as_str().map(str::to_owned))
}

/// The place of a change in its transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transaction {
    /// The transaction.
    pub id: String,
    /// Among all its changes, from 1.
    pub total_order: i64,
    /// Among those of this table, from 1.
    pub data_collection_order: i64,
}

/// Anything, not looked at. It is written as an empty object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Unread {}

impl<'de> Deserialize<'de> for Unread {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(from).map(|_| Unread {})
    }
}

/// Keys and values of Kafka Connect's `JsonConverter`, with `schemas.enable` or without: of an object with exactly the fields `schema` and
/// `payload` the payload is read. A null is refused.
///
/// It writes plain JSON, with an envelope only around a value that looks like one. A key that is written again may so have other bytes, and another partition, than the connector gave it.
///
/// ```
/// use streams_dsl::Serde;
/// let json = br#"{"schema":{"type":"int64"},"payload":7}"#;
/// let id: i64 = streams_serdes::debezium::ConnectJson.deserialize("ids", Some(json))?;
/// assert_eq!(id, 7);
/// # Ok::<(), streams_dsl::SerdeError>(())
/// ```
///
/// Java counterpart: `DebeziumSerdes.payloadJson`.
#[derive(Clone, Copy, Debug, Default)]
pub struct ConnectJson;

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct WithSchema<T> {
    schema: Unread,
    payload: T,
}

fn has_schema(bytes: &[u8]) -> bool {
    let text = bytes
        .strip_prefix("\u{feff}".as_bytes())
        .unwrap_or(bytes)
        .trim_ascii_start();
    // serde would take an array of two for the struct as well.
    text.starts_with(b"{") && serde_json::from_slice::<WithSchema<Unread>>(text).is_ok()
}

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for ConnectJson {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        append(out, |out| {
            let start = out.len();
            Json::new().serialize(topic, value, out)?;
            let written = out.get(start..).unwrap_or_default();
            let may_be_envelope = written.starts_with(br#"{"schema":"#) || written.starts_with(br#"{"payload":"#);
            if may_be_envelope && has_schema(written) {
                // Without an envelope around it, only the value's own field `payload` would be read back.
                out.splice(start..start, *br#"{"schema":null,"payload":"#);
                out.push(b'}');
                Serde::<T>::deserialize(self, topic, out.get(start..))?;
            }
            Ok(true)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        if has_schema(not_null::<T>(bytes)?) {
            return Ok(Json::<WithSchema<T>>::new().deserialize(topic, bytes)?.payload);
        }
        Json::new().deserialize(topic, bytes)
    }

    fn format(&self) -> String {
        "json".to_owned()
    }
}
