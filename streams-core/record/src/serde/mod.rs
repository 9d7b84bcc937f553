//! Serdes convert keys and values to and from bytes. The format is a public contract, so each type declares its own.

mod change;
pub(crate) mod defaults;
mod format;
mod heap_size;
mod json;
mod json_value;
mod list;
mod option;
mod parts;
mod primitives;
#[doc(hidden)]
pub mod round_trip;
mod shared;
#[doc(hidden)]
pub mod store_read;
#[cfg(test)]
mod tests;
mod windowed;

use std::sync::Arc;

pub use change::ChangeSerde;
pub use format::{Format, short_type_name};
#[doc(hidden)]
pub use heap_size::heap_size;
pub use json::Json;
pub use list::List;
pub use option::OptionSerde;
pub use parts::{Part, PartOfKey, PartOfValue, Parts, PartsList};
pub use primitives::{Boolean, Bytes, Double, Float, Integer, Long, Short, Utf8, UuidText, Void};
pub use windowed::{SessionWindowed, TimeWindowed};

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

    /// Estimates the heap memory that a value owns, for the limit of the caches. Without an estimate, a cache assumes four
    /// times the serialized length.
    fn heap_bytes(&self, _value: &T) -> Option<usize> {
        None
    }

    /// Returns the format's name. Serdes with the same name must be able to read each other's bytes. A lockfile
    /// (`TopologyLock`) compares it between versions of an application.
    ///
    /// The default is the serde's type name. A serde with a schema adds a fingerprint (`avro 7f3a`), so that schema
    /// changes are detected too. [`Json`] does not, because it cannot see the fields.
    fn format(&self) -> String {
        short_type_name::<Self>()
    }

    /// Returns the names of earlier formats that this serde reads but no longer writes. A lockfile treats a change from
    /// one of them as compatible, and warns when one is removed.
    fn older_formats(&self) -> Vec<String> {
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
