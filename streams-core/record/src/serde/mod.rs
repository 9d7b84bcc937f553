//! Serdes convert keys and values to and from bytes. The format is a public contract, so each type declares its own.

mod change;
pub(crate) mod defaults;
mod field_names;
mod format;
mod heap_size;
mod json;
mod json_value;
mod list;
mod option;
mod parts;
mod primitives;
pub mod round_trip;
mod shared;
pub mod store_read;
#[cfg(test)]
mod tests;
mod windowed;

use std::sync::Arc;

pub use change::ChangeSerde;
pub use defaults::as_json::{JsonForm, nullable_json};
pub use defaults::order::{ByteSpan, ByteSpans, KeyOrder, Rank};
pub use field_names::{field_names, fields_inside};
pub use format::{Format, short_type_name};
pub use heap_size::heap_size;
pub use json::Json;
pub use list::List;
pub use option::OptionSerde;
pub use parts::{Part, PartOfKey, PartOfValue, Parts, PartsList};
pub use primitives::{Boolean, Bytes, Double, Float, Integer, Long, Short, Utf8, UuidText, Void};
pub use windowed::{SessionWindowed, TimeWindowed, with_window_ends};

/// A serialization or deserialization error.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SerdeError {
    /// A null was read as a type that cannot be null.
    #[error(
        "the {what} is null, but `{type_name}` cannot be null: read it as `Option<{type_name}>`, or let the deserialization handler skip it"
    )]
    Null {
        /// `key` or `value`, filled in by the caller where it is known.
        what: &'static str,
        /// The target Rust type.
        type_name: &'static str,
    },
    /// The bytes have the wrong length for the type.
    #[error("{type_name} requires {expected} bytes, got {actual}")]
    Length {
        /// The target Rust type.
        type_name: &'static str,
        /// The expected number of bytes.
        expected: usize,
        /// The actual number of bytes.
        actual: usize,
    },
    /// The bytes do not decode, or the value does not encode.
    #[error("cannot convert {type_name}: {message}")]
    Convert {
        /// The Rust type being converted.
        type_name: &'static str,
        /// The format's error message.
        message: String,
    },
    /// The serde cannot work, although the record may be valid: for example, a schema registry does not respond, or the
    /// bytes have an unknown version. No handler is called, so the record is neither skipped nor dead-lettered. The
    /// thread stops with `Error::SerdeUnavailable`.
    #[error("{message}")]
    Unavailable {
        /// The cause and its remedy.
        message: String,
    },
}

/// A serializer and deserializer for `T`. It must behave as if stateless, and is shared by all threads.
///
/// Java counterpart: `org.apache.kafka.common.serialization.Serde`.
pub trait Serde<T>: Send + Sync + 'static {
    /// Appends the serialized `value` to `out` and returns `true`. For a null, appends nothing and returns `false`.
    ///
    /// # Errors
    /// Fails if the value cannot be serialized so that [`deserialize`](Self::deserialize) reads it back.
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError>;

    /// Serializes a value for an output topic. The application need not read it back, so a serde may accept more than
    /// in [`serialize`](Self::serialize), which is the default.
    ///
    /// # Errors
    /// Fails if the value cannot be serialized.
    fn serialize_output(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        self.serialize(topic, value, out)
    }

    /// Deserializes a value from borrowed bytes. `None` is Kafka's null.
    ///
    /// # Errors
    /// Fails if the bytes are not a `T`, or are null and `T` is not nullable.
    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError>;

    /// Like [`deserialize`](Self::deserialize), but overwrites `into` and may reuse its memory. A source reads every
    /// record into the same key and value, so strings and bytes need no allocation per record. After an error, `into`
    /// holds an unspecified `T` and is discarded.
    ///
    /// # Errors
    /// As [`deserialize`](Self::deserialize).
    fn deserialize_into(&self, topic: &str, bytes: Option<&[u8]>, into: &mut T) -> Result<(), SerdeError> {
        *into = self.deserialize(topic, bytes)?;
        Ok(())
    }

    /// Returns `true` if the value serializes to null. Stream aggregations drop such values, as in Java.
    fn is_null(&self, _value: &T) -> bool {
        false
    }

    /// Returns the bytes that decide the partition: the inner key of a windowed key (Java:
    /// `WindowedStreamPartitioner`), otherwise the entire key.
    fn partition_bytes<'b>(&self, serialized: &'b [u8]) -> &'b [u8] {
        serialized
    }

    /// Returns the serialized size in bytes, if it is fixed. Lists of such elements are packed. Java recognizes them by
    /// class: short, integer, long, float, double and UUID.
    fn list_element_size(&self) -> Option<usize> {
        None
    }

    /// Returns `true` if the bytes of keys sort as the keys do. A store's `range` then reads only the rows between its bounds.
    /// Without this, it reads all keys of your own serde and compares them with `PartialOrd`.
    fn sorts_by_bytes(&self) -> bool {
        false
    }

    /// Estimates the heap memory that a value owns, for the limit of the caches. Without an estimate, a cache assumes four
    /// times the serialized length.
    fn heap_bytes(&self, _value: &T) -> Option<usize> {
        None
    }

    /// Converts serialized bytes to JSON text, which the `streams` commands show and compare. Returns `None` if that is not
    /// possible, and the commands then show text or hexadecimal digits.
    ///
    /// The default knows the [formats](Self::format) of the default serdes. Implement it for a binary format of your own.
    fn to_json(&self, _topic: &str, bytes: &[u8]) -> Option<String> {
        defaults::as_json::json_by_format(&self.format(), bytes)
    }

    /// Returns the format's name. Serdes with the same name must be able to read each other's bytes. A lockfile
    /// (`TopologyLock`) compares it between versions of an application.
    ///
    /// The default is the serde's type name. A serde with a schema adds a fingerprint (`avro 7f3a`), so that schema
    /// changes are detected too. [`Json`] has [`field_names`](Self::field_names) instead.
    fn format(&self) -> String {
        short_type_name::<Self>()
    }

    /// Returns the names of earlier formats that this serde reads but no longer writes. A lockfile treats a change from
    /// one of them as compatible, and warns when one is removed.
    fn older_formats(&self) -> Vec<String> {
        Vec::new()
    }

    /// Returns the paths of the fields that are stored by name, such as `lines.amount`. A lockfile uses them to find a renamed
    /// field, whose stored values would be lost. The default is none.
    ///
    /// An Avro serde lists its layout and the branches of its variants here. A serde that wraps another must pass its entries on.
    fn field_names(&self) -> Vec<String> {
        Vec::new()
    }

    /// Returns `true` if the bytes are known to be in the current format without deserializing them. A store migration
    /// skips such rows. It deserializes the others and rewrites those whose bytes change.
    fn is_current(&self, _bytes: &[u8]) -> bool {
        false
    }
}

/// A reference-counted serde, as held by nodes.
pub type SharedSerde<T> = Arc<dyn Serde<T>>;

/// The serde that a type uses unless another one is passed.
///
/// # Types that have one
///
/// These types work as keys, values and aggregates without a declaration. Each is listed with its bytes.
///
/// - `String`, `Vec<u8>`, `bool`, `i16`, `i32`, `i64`, `f32`, `f64`, `Uuid`: Those of Java's `Serdes`.
/// - The other integers, except `u8`: Big-endian. `usize` and `isize` have 8 bytes.
/// - `Option<T>`: Those of `T`, or null.
/// - Tuples of up to 12 fields: For each field, its length in 4 bytes (-1 for null), then its bytes.
/// - `Vec<T>`, `VecDeque<T>`, `[T; N]`, `BTreeSet<T>`: The layout of Java's `ListSerde`.
/// - `BTreeMap<K, V>`: A list of the tuples `(K, V)`, in key order.
/// - `HashSet<T>`, `HashMap<K, V>`: Like the ordered ones, but sorted by the bytes of the keys.
/// - `serde_json::Value`: JSON, with the fields of each object sorted by name.
/// - `Decimal`, `BigDecimal`: Text without an exponent or trailing zeros: 1.50 is `1.5`.
///
/// The decimals need the feature `rust_decimal` or `bigdecimal` of `streams-app` or `streams-dsl`. They are never
/// rounded.
///
/// Each field or element is written by its own default serde. So with decimals, `("ann", 1.0)` and `("ann", 1.00)` are
/// the same key.
///
/// `--events`, HTTP queries and the commands that show stores convert tuples and collections to and from JSON, such as
/// `["ann","eu"]`. HTTP queries and `streams read` show integers wider than 64 bits as strings.
///
/// A vector of untyped integers, such as `vec![1, 2]`, is a `Vec<u8>` and so plain bytes. For a list, write
/// `vec![1_i64, 2]`.
///
/// # Dates and times
///
/// These are written as ISO 8601 text:
///
/// | jiff | chrono | time | Bytes |
/// |---|---|---|---|
/// | `Timestamp` | `DateTime<Utc>` | `OffsetDateTime` | `2027-01-31T10:30:05.250000000Z` |
/// | `civil::DateTime` | `NaiveDateTime` | `PrimitiveDateTime` | `2027-01-31T10:30:05.250000000` |
/// | `civil::Date` | `NaiveDate` | `Date` | `2027-01-31` |
/// | `civil::Time` | `NaiveTime` | `Time` | `10:30:05.250000000` |
/// | `SignedDuration` | | | `PT1H30M` |
///
/// The types of chrono and time need the feature `chrono` or `time` of `streams-app` or `streams-dsl`. The types in one
/// row have the same bytes, so you can switch between them. From the year 0 on, the bytes of dates and times sort in
/// time order.
///
/// Reading also accepts other ISO 8601 spellings, such as `2027-01-31T11:30:05+01:00`. An `OffsetDateTime` is written
/// in UTC, and loses its offset. A leap second cannot be written, and neither can a year outside -9999 to 9999.
#[diagnostic::on_unimplemented(
    message = "`{Self}` has no default serde",
    label = "this type cannot be written to a topic",
    note = "for your own type, derive `Serialize`, `Deserialize` and `DefaultSerde` (from `streams_app` or `streams_dsl`)",
    note = "`String`, `bool`, floats, integers except `u8`, `Vec<u8>`, `Uuid`, `serde_json::Value` and jiff's dates and times have a default serde, as do tuples, arrays, `Option`, `Vec`, `VecDeque`, sets and maps of types that have one",
    note = "the types of `rust_decimal`, `bigdecimal`, `chrono` and `time` need the feature of that name; convert any other type, or pass a serde such as `Json::new()` to a `…_with` method"
)]
pub trait DefaultSerde: Sized + 'static {
    /// The serde.
    type Serde: Serde<Self> + Default;

    /// Returns the default serde as a shared pointer.
    fn shared() -> SharedSerde<Self> {
        Arc::new(Self::Serde::default())
    }
}
