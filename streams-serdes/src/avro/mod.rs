//! Apache Avro's binary encoding.
//!
//! `apache_avro` validates the application's schema and computes its fingerprint. It does not convert the data, because
//! it matches unions with enums by position, drops the scale of decimals, and rejects registered schemas that Confluent's
//! clients accept.

mod datum;
mod de;
#[cfg(feature = "registry")]
mod evolution;
mod layout;
mod logical;
mod mapping;
mod probe;
#[cfg(feature = "registry")]
mod resolve;
pub(crate) mod schema;
mod ser;
#[cfg(feature = "registry")]
mod siblings;
mod survey;
mod variants;
mod wire;

use std::any::TypeId;
use std::cell::RefCell;
use std::marker::PhantomData;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apache_avro::rabin::Rabin;
use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::serde::round_trip::{Encoding, json_of, reader_id, with_frame_hint, write_checked};
use streams_core::{BoxError, Serde, SerdeError};

use self::layout::{Choice, Described, Framing};
use self::mapping::{Layout, Mapping, Matches};
use self::schema::Schema;
use crate::errors::{convert, not_null};

/// The name of a Rust type, variant or field.
type Name = &'static str;

/// The error for an invalid Avro schema.
#[derive(Debug, thiserror::Error)]
#[error("invalid Avro schema: {0}")]
pub struct AvroSchemaError(String);

/// A serde for bare Avro data with a fixed schema, for any type that implements `Serialize` and `Deserialize`. Fields
/// and union branches are matched by name, and null is rejected.
///
/// The bytes do not identify their schema, so the lockfile records its fingerprint. To evolve the schema, pass this
/// serde to `SchemaRegistry::avro` or wrap it in [`Versioned`](crate::Versioned).
///
/// ```
/// use serde::{Deserialize, Serialize};
/// use streams_dsl::Serde;
/// #[derive(Serialize, Deserialize, PartialEq, Debug)]
/// struct Usage { bytes: i64 }
///
/// let avro = streams_serdes::Avro::<Usage>::schema(r#"{"type":"record","name":"Usage","fields":[{"name":"bytes","type":"long"}]}"#)?;
/// assert_eq!(avro.deserialize("usage", Some(&[14]))?, Usage { bytes: 7 });
/// # Ok::<(), streams_dsl::BoxError>(())
/// ```
///
/// Java counterpart: a `DatumWriter` and a `DatumReader` over the binary encoding.
///
/// # The Rust type for each Avro type
///
/// - `record`: A struct. Fields match by name; missing ones are written with their defaults.
/// - `enum`: An enum with unit variants, or `String`. The variant `InUse` matches the symbol `IN_USE`.
/// - A union with `null`: `Option<T>`, which also reads a type that is not a union.
/// - Any other union: An enum with one variant per branch; `Option<Enum>` if a branch is `null`.
/// - `bytes`, `fixed`: `Vec<u8>`, or a type that serializes as bytes.
/// - `decimal`, `big-decimal`: `streams_serdes::BigDecimal` or `String`; an integer if the scale is 0. Floats are
///   rejected.
/// - `uuid`: `Uuid` or `String`.
/// - Dates, times, timestamps: `i32` or `i64`, in the schema's unit.
///
/// A number that its Avro type cannot hold exactly is rejected, never rounded. That includes a decimal that exceeds its
/// schema's precision or scale.
///
/// **Name each variant after its branch**: `Refund` for the record `shop.Refund`, `Long` for `long`. Case and
/// underscores are ignored, and `#[serde(rename)]` applies. A branch that no variant is named after takes the variant
/// whose struct is named after it, or else the variant at its position. `avro_as_written` fails instead of choosing
/// between similar records by position. Do not use `#[serde(untagged)]` for records with the same fields: `serde` takes
/// the first variant that fits.
///
/// The lockfile records the branch of each stored variant, and rejects an edit that changes it. A serde of your own that wraps
/// this one must pass on [`Serde::field_names`] for that.
pub struct Avro<T> {
    definition: Arc<Definition>,
    matches: Arc<Matches>,
    choice: Choice,
    described: Arc<Described>,
    of: PhantomData<fn() -> T>,
}

struct Definition {
    text: String,
    schema: Schema,
    fingerprint: String,
    /// Unique in this process: only its own read of a union tells a serde the branches to write.
    id: u64,
}

impl<T> Avro<T> {
    /// Creates a serde from a JSON schema that defines all the types it refers to.
    ///
    /// # Errors
    /// Fails if the schema is invalid or incomplete.
    pub fn schema(json: &str) -> Result<Self, AvroSchemaError> {
        Self::schema_with(json, &[])
    }

    /// Creates a serde from a JSON schema that refers to the types that the schemas in `referenced` define.
    ///
    /// # Errors
    /// Fails if a schema is invalid or a type is not defined.
    pub fn schema_with(json: &str, referenced: &[&str]) -> Result<Self, AvroSchemaError> {
        let definition = Definition::parse(json, referenced).map_err(|error| AvroSchemaError(error.to_string()))?;
        Ok(Avro {
            definition: Arc::new(definition),
            matches: Arc::default(),
            choice: Choice::None,
            described: Arc::default(),
            of: PhantomData,
        })
    }

    /// States the layout of all topics and stores. A new application has the standard one, and need not call this.
    ///
    /// | | standard (`false`) | legacy (`true`) |
    /// |---|---|---|
    /// | An enum variant that is named after one union branch, but fits the branch at its position | by name | by position |
    /// | The schema `"bytes"` after a schema id | no length | a length |
    ///
    /// The layouts are otherwise equal. If they differ for `T` and existing data may have the legacy one, the application
    /// does not start until you call this or [`legacy_internal_layout`](Self::legacy_internal_layout). Pass `true` for
    /// topics that version 0.1.0 wrote. Changing the layout changes the meaning of existing data.
    #[must_use]
    pub fn legacy_layout(self, is_legacy: bool) -> Self {
        let choice = if is_legacy { Choice::Legacy } else { Choice::Standard };
        Avro { choice, ..self }
    }

    /// Keeps the [legacy layout](Self::legacy_layout) in changelogs, their stores and repartition topics, and uses the
    /// standard one elsewhere. That was the default from version 0.1.1 to 0.1.5.
    #[must_use]
    pub fn legacy_internal_layout(self) -> Self {
        Avro {
            choice: Choice::LegacyInInternalTopics,
            ..self
        }
    }

    fn mapping(&self, layout: Layout) -> Mapping<'_> {
        Mapping::new(&self.definition.schema, &self.matches, layout)
    }
}

impl Definition {
    fn parse(text: &str, referenced: &[&str]) -> Result<Self, BoxError> {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        let schema = Schema::parse(text, referenced.iter().copied())?;
        for used in referenced {
            // `apache_avro` stores such a schema under the inner name, looks it up under the outer one, and panics.
            if serde_json::from_str::<serde_json::Value>(used)?
                .pointer("/type/name")
                .is_some()
            {
                return Err("a referenced schema has a named type in place of its `type`".into());
            }
        }
        let (mut validated, others) = apache_avro::Schema::parse_str_with_list(text, referenced)?;
        if !others.is_empty() {
            validated.denormalize(&others)?;
        }
        apache_avro::schema::ResolvedSchema::new(&validated)?;
        Ok(Definition {
            id: NEXT_ID.fetch_add(1, Ordering::Relaxed),
            text: text.to_owned(),
            schema,
            fingerprint: validated.fingerprint::<Rabin>().to_string(),
        })
    }
}

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for Avro<T> {
    fn heap_bytes(&self, value: &T) -> Option<usize> {
        streams_core::serde::heap_size(value)
    }

    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        loop {
            let (known_unions, written) = (self.matches.len(), RefCell::new(Vec::new()));
            let mapping = Mapping {
                written: Some(&written),
                ..self.mapping(self.layout(topic))
            };
            let reader = reader_id((TypeId::of::<Self>(), self.definition.id, mapping.layout));
            let result = write_checked(
                value,
                out,
                Encoding::Named(reader),
                |value, out| {
                    let start = out.len();
                    if ser::write_directly(value, &mapping, out).is_ok() {
                        return Ok(());
                    }
                    out.truncate(start);
                    written.borrow_mut().clear();
                    value.require_read_back();
                    let datum = ser::to_datum(value, &mapping);
                    datum.and_then(|datum| wire::encode(&datum, out)).map_err(convert::<T>)
                },
                |bytes| read(bytes, mapping),
            );
            // Reading back may have matched a union for which the wrong branch was written.
            if result.is_ok() || self.matches.len() == known_unions {
                return result.map(|()| true);
            }
        }
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        let bytes = not_null::<T>(bytes)?;
        read(bytes, self.mapping(self.layout(topic))).map_err(|error| with_frame_hint(error, bytes))
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        json_of(&self.deserialize(topic, Some(bytes)).ok()?)
    }

    fn format(&self) -> String {
        format!("avro {}", self.definition.fingerprint)
    }

    fn field_names(&self) -> Vec<String> {
        self.describe_layout(Framing::Bare)
    }
}

fn read<T: DeserializeOwned>(bytes: &[u8], mapping: Mapping<'_>) -> Result<T, SerdeError> {
    let datum = wire::decode(mapping.schema, bytes);
    datum
        .and_then(|datum| de::from_datum(&datum, mapping))
        .map_err(convert::<T>)
}

/// Returns `apache_avro`'s process-wide setting, which is off unless the application has changed it.
fn is_human_readable() -> bool {
    apache_avro::util::set_serde_human_readable(false)
}

impl<T> Clone for Avro<T> {
    fn clone(&self) -> Self {
        Avro {
            definition: Arc::clone(&self.definition),
            matches: Arc::clone(&self.matches),
            choice: self.choice,
            described: Arc::clone(&self.described),
            of: PhantomData,
        }
    }
}

impl<T> std::fmt::Debug for Avro<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Avro({})", self.definition.text)
    }
}
