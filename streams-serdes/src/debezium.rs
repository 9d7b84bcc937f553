//! Change events in the format of Debezium's connectors.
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
//!
//! # Mirroring a table
//!
//! ```
//! use serde::{Deserialize, Serialize};
//! use streams_dsl::prelude::*;
//! use streams_dsl::serdes::OptionSerde;
//! use streams_serdes::debezium::{ConnectJsonWithSchema, Envelope};
//!
//! #[derive(Clone, Serialize, Deserialize)]
//! struct Customer { name: String }
//! impl DefaultSerde for Customer { type Serde = Json<Self>; }
//!
//! let builder = StreamsBuilder::new();
//! let changes = Consumed::with(String::shared(), OptionSerde(ConnectJsonWithSchema));
//! let customers: KTable<String, Customer> = builder
//!     .stream_with::<String, Option<Envelope<Customer>>>("shop.public.customers", changes)
//!     .flat_map_values(|_key, change| match change {
//!         Some(change) => change.row().map(|row| row.cloned()),
//!         None => Some(None), // the tombstone that follows a delete event
//!     })
//!     .to_table("customers");
//! # builder.build()?;
//! # Ok::<(), BoxError>(())
//! ```
//!
//! Here the key is the connector's JSON as a string; `ConnectJson` can deserialize it. A truncate event has no key and
//! deletes no rows.
//!
//! # Large columns
//!
//! If an update leaves a large PostgreSQL value unchanged (from about 2 KB), Debezium sends `__debezium_unavailable_value`
//! instead. Reading that into a field is a deserialization error that identifies the column. Omit the field, give the table
//! `REPLICA IDENTITY FULL`, or declare the field as a [`Column`]. Its documentation shows how to keep the previous value.

mod column;
mod decimals;

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Deserializer, Serialize};
use streams_core::serde::{DefaultSerde, Json};
use streams_core::text::without_byte_order_mark;
use streams_core::{Serde, SerdeError};

pub use self::column::Column;
pub use self::decimals::Base64Decimal;
use crate::errors::{append, convert, not_null};

/// A change event for a row of type `T`. Connectors send a tombstone after each deletion, so read the topic as
/// `Option<Envelope<T>>`.
///
/// `Before` defaults to [`Unread`], because a database may send only the key of a deleted row. That would not
/// deserialize as `T`, and the deletion would be lost as a bad record. Set `Origin` to read connector-specific fields,
/// such as the log position.
///
/// An update may carry a placeholder in place of a large column that did not change. Reading it fails, unless `T` omits
/// that column or declares it as a [`Column`].
///
/// Java counterpart: `io.debezium.data.Envelope`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound(deserialize = "T: Deserialize<'de>, Before: Deserialize<'de>, Origin: Deserialize<'de>"))]
pub struct Envelope<T, Before = Unread, Origin = Source> {
    /// The kind of change.
    pub op: Operation,
    /// The row before the change, as far as the database provides it.
    pub before: Option<Before>,
    /// The row after the change, if any.
    #[serde(default = "Option::default", deserialize_with = "column::without_placeholders")]
    pub after: Option<T>,
    /// The origin and time of the change.
    pub source: Origin,
    /// When the connector processed the change, in milliseconds since the Unix epoch.
    pub ts_ms: Option<i64>,
    /// The database transaction, if `provide.transaction.metadata` is enabled.
    pub transaction: Option<Transaction>,
}

impl<T, Before, Origin> Envelope<T, Before, Origin> {
    /// Returns the change as a table update: the new row, or `Some(None)` for a deletion. Returns `None` if it does not
    /// concern a single row, as for a truncation.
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
    /// A row was read by a snapshot.
    #[serde(rename = "r")]
    Read,
    /// A row was updated.
    #[serde(rename = "u")]
    Update,
    /// A row was deleted.
    #[serde(rename = "d")]
    Delete,
    /// All rows of the table were deleted. The record has no key.
    #[serde(rename = "t")]
    Truncate,
    /// A message was written to the database's log.
    #[serde(rename = "m")]
    Message,
}

/// The source metadata that all connectors provide.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Source {
    /// The connector type, such as `postgresql` or `mysql`.
    pub connector: String,
    /// The connector's `topic.prefix`.
    pub name: String,
    /// The event time: when the database made the change, in milliseconds since the Unix epoch.
    pub ts_ms: i64,
    /// The database.
    #[serde(default, deserialize_with = "text_or_null")]
    pub db: Option<String>,
    /// The schema, if the database has schemas.
    #[serde(default, deserialize_with = "text_or_null")]
    pub schema: Option<String>,
    /// The table.
    #[serde(default, deserialize_with = "text_or_null")]
    pub table: Option<String>,
}

/// Connectors differ in the types of these fields.
fn text_or_null<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    Ok(serde_json::Value::deserialize(from)?.as_str().map(str::to_owned))
}

/// The position of a change in its transaction.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Transaction {
    /// The transaction id.
    pub id: String,
    /// The position among all changes of the transaction, from 1.
    pub total_order: i64,
    /// The position among its changes to this table, from 1.
    pub data_collection_order: i64,
}

/// A placeholder that accepts and ignores any value. It serializes as an empty object.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Unread {}

impl<'de> Deserialize<'de> for Unread {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        IgnoredAny::deserialize(from).map(|_| Unread {})
    }
}

/// A serde for keys and values from Kafka Connect's `JsonConverter`, with or without `schemas.enable`.
///
/// Without a schema, nothing marks a decimal, and a `String` field receives its base64 text. Prefer
/// [`ConnectJsonWithSchema`], which rejects such records.
///
/// If an object has exactly the fields `schema` and `payload`, the payload is read, and its decimals become strings
/// such as `"1234.50"`, which a `BigDecimal` reads. Null is rejected.
///
/// It writes plain JSON, and adds an envelope only around a value that looks like one. A rewritten key may therefore
/// have different bytes, and a different partition, than the connector's.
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
struct WithSchema<T, S = Unread> {
    schema: S,
    payload: T,
}

/// Returns whether the message is an envelope whose schema is an `S`.
fn has_schema<S: DeserializeOwned>(bytes: &[u8]) -> bool {
    let text = without_byte_order_mark(bytes).trim_ascii_start();
    // serde would also accept a two-element array as the struct.
    text.starts_with(b"{") && serde_json::from_slice::<WithSchema<Unread, S>>(text).is_ok()
}

fn read_payload<T: Serialize + DeserializeOwned + 'static>(topic: &str, message: &[u8]) -> Result<T, SerdeError> {
    decimals::read_payload(message)
        .unwrap_or_else(|| Ok(Json::<WithSchema<T>>::new().deserialize(topic, Some(message))?.payload))
}

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for ConnectJson {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        append(out, |out| {
            let start = out.len();
            Json::new().serialize(topic, value, out)?;
            let written = out.get(start..).unwrap_or_default();
            let may_be_envelope = written.starts_with(br#"{"schema":"#) || written.starts_with(br#"{"payload":"#);
            if may_be_envelope && has_schema::<Unread>(written) {
                // Without an envelope around it, only the value's own field `payload` would be read back.
                out.splice(start..start, *br#"{"schema":null,"payload":"#);
                out.push(b'}');
                Serde::<T>::deserialize(self, topic, out.get(start..))?;
            }
            Ok(true)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        let text = not_null::<T>(bytes)?;
        match has_schema::<Unread>(text) {
            true => read_payload(topic, text),
            false => Json::new().deserialize(topic, bytes),
        }
    }

    fn format(&self) -> String {
        "json".to_owned()
    }
}

/// A serde like [`ConnectJson`] that requires `schemas.enable=true`, Kafka Connect's default.
///
/// Only the schema shows that `"AeI6"` is the decimal 1234.50 and not a name. This serde therefore rejects a record
/// without one, so that an encoded decimal never passes for text. It writes an envelope with an empty schema, which
/// is meant for stores and repartition topics.
///
/// ```
/// use streams_dsl::Serde;
/// use streams_serdes::debezium::ConnectJsonWithSchema;
/// let schema = r#"{"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}}"#;
/// let read = |json: &str| Serde::<String>::deserialize(&ConnectJsonWithSchema, "credits", Some(json.as_bytes()));
/// assert_eq!(read(&format!(r#"{{"schema":{schema},"payload":"AeI6"}}"#))?, "1234.50");
/// assert!(read(r#""AeI6""#).is_err());
/// # Ok::<(), streams_dsl::SerdeError>(())
/// ```
#[derive(Clone, Copy, Debug, Default)]
pub struct ConnectJsonWithSchema;

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for ConnectJsonWithSchema {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        append(out, |out| {
            let start = out.len();
            out.extend_from_slice(br#"{"schema":{},"payload":"#);
            Json::new().serialize(topic, value, out)?;
            out.push(b'}');
            // The envelope adds a level of nesting.
            Serde::<T>::deserialize(self, topic, out.get(start..)).map(|_| true)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        #[derive(Deserialize)]
        struct Object {}
        let text = not_null::<T>(bytes)?;
        if has_schema::<Object>(text) {
            return read_payload(topic, text);
        }
        Json::<Unread>::new()
            .deserialize(topic, bytes)
            .map_err(|error| match error {
                SerdeError::Convert { message, .. } => convert::<T>(message),
                other => other,
            })?;
        Err(convert::<T>(
            "the record has no schema, so decimals cannot be distinguished from text; set `schemas.enable=true` on the \
             converter, or use `ConnectJson` and declare decimal columns as `Base64Decimal`",
        ))
    }

    fn format(&self) -> String {
        "connect-json".to_owned()
    }
}
