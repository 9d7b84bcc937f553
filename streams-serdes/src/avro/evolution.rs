//! Avro schema evolution with writer schemas from the registry.

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::serde::round_trip::json_of;
use streams_core::{Serde, SerdeError};

use super::datum::{Datum, Value};
use super::layout::{Choice, Framing};
use super::mapping::{Layout, Mapping, Matches};
use super::schema::{Kind, Schema, Type};
use super::variants::Rules;
use super::{Avro, de, resolve, siblings, wire};
use crate::errors::convert;
use crate::registry::{self, Decoded, Frame, Likeness, Reference, Registered, SchemaRegistry, SchemaType, Writers};
use crate::zigzag;

impl SchemaRegistry {
    /// Returns an Avro serde in the registry's wire format.
    ///
    /// Each record is decoded with its writer schema and resolved to the schema of `avro` by Avro's rules: defaults,
    /// aliases and promotions. A record of another name is a deserialization error, unless that name is an alias of yours.
    /// The [module](crate::registry) shows the wire format, and the guide has an example.
    ///
    /// Java counterpart: `SpecificAvroSerde`.
    #[must_use]
    pub fn avro<T: Serialize + DeserializeOwned + 'static>(&self, avro: Avro<T>) -> Registered<T> {
        self.avro_with_references(avro, Vec::new())
    }

    /// Returns an Avro serde like [`avro`](Self::avro), for a schema from [`Avro::schema_with`]. `references` specifies
    /// where the types that it refers to are registered.
    #[must_use]
    pub fn avro_with_references<T: Serialize + DeserializeOwned + 'static>(
        &self,
        avro: Avro<T>,
        references: Vec<Reference>,
    ) -> Registered<T> {
        let schema = registry::Schema {
            references,
            ..registry::Schema::new(SchemaType::Avro, &avro.definition.text)
        };
        self.avro_reader(Some(avro.clone()))
            .writing(schema, Vec::new(), ConfluentDatum(avro))
    }

    /// Returns a read-only Avro serde without a reader schema, for inputs with generated schemas such as Debezium's.
    ///
    /// `T` receives the fields that it declares. A field must be an `Option` if the writer has a union with null.
    /// Specify another serde wherever these values are stored or repartitioned.
    ///
    /// For a topic with several types, use an enum whose variants are named after the records. A struct reads a record of
    /// any name, unless the registry also has one of the struct's name: in the topic's subject, or as a subject of the
    /// record's namespace.
    ///
    /// Java counterpart: `GenericAvroDeserializer`.
    #[must_use]
    pub fn avro_as_written<T: DeserializeOwned + 'static>(&self) -> Registered<T> {
        self.avro_reader(None).shown_by(self.avro_reader(None))
    }

    fn avro_reader<T: DeserializeOwned + 'static>(&self, own: Option<Avro<T>>) -> Registered<T> {
        let writers = Writers::new(self, SchemaType::Avro);
        Registered::reading(self, "avro", move |frame| {
            let writer = writers.get::<T>(frame, |registry, schema| {
                Writer::new(registry, frame, &schema, own.as_ref())
            })?;
            let written = writer.type_of(frame.bytes);
            let likeness = match &own {
                Some(own) => resolve::likeness(written, own.definition.schema.root()),
                None => writer.likeness,
            };
            if !frame.accepts(likeness) {
                let name = if written.is_named() {
                    &written.name
                } else {
                    written.label()
                };
                return Ok(Decoded::Other(name.to_owned()));
            }
            writer.read(frame, own.as_ref()).map(Decoded::Value)
        })
    }
}

/// A writer's schema from the registry.
struct Writer {
    schema: Schema,
    /// Used if there is no reader schema.
    matches: Matches,
    /// How well the Rust type matches, if there is no reader schema.
    likeness: Likeness,
    /// Whether the reader schema has its union branches in other positions.
    is_reordered: bool,
}

impl Writer {
    fn new<T: DeserializeOwned>(
        registry: &SchemaRegistry,
        frame: &Frame<'_>,
        registered: &registry::Schema,
        own: Option<&Avro<T>>,
    ) -> Result<Self, SerdeError> {
        let referenced = registry.referenced_by(registered)?;
        let schema = Schema::parse(&registered.text, referenced.iter().map(|used| &*used.text));
        // The registry accepted this schema, so a failure to use it is not the record's fault.
        let schema = schema.map_err(|error| SerdeError::Unavailable {
            message: format!(
                "cannot use schema {} of the registry: {}",
                frame.id,
                error.escape_debug()
            ),
        })?;
        Ok(Writer {
            matches: Matches::default(),
            likeness: match own {
                Some(_) => Likeness::Unknown,
                None => siblings::likeness::<T>(registry, frame, schema.root())?,
            },
            is_reordered: own.is_some_and(|own| own.definition.schema.moves_branches_of(&schema)),
            schema,
        })
    }

    /// Returns the schema's root, or the branch that `bytes` have if that is a union.
    fn type_of(&self, mut bytes: &[u8]) -> &Type {
        let root = self.schema.root();
        if !matches!(root.kind, Kind::Union(_)) {
            return root;
        }
        let index = zigzag::read(&mut bytes).and_then(|index| usize::try_from(index).ok());
        index
            .and_then(|index| self.schema.branches(root).nth(index))
            .unwrap_or(root)
    }

    fn read<T: DeserializeOwned>(&self, frame: &Frame<'_>, own: Option<&Avro<T>>) -> Result<T, SerdeError> {
        let layout = own.map_or(Layout::Known(Rules::Writer), |own| own.layout(frame.topic));
        let datum = decode::<T>(&self.schema, layout, frame.topic, frame.bytes)?;
        let value = match own {
            Some(own) => {
                // Resolution moves a branch by its name, which says nothing about a variant stored by position.
                let is_unknown = self.is_reordered
                    && own.choice == Choice::LegacyInInternalTopics
                    && layout == Layout::Known(Rules::Legacy);
                let mapping = own.mapping(if is_unknown { Layout::Unknown } else { layout });
                let resolved = resolve::resolve(datum, mapping.schema.root(), mapping.schema);
                resolved.and_then(|datum| de::from_datum(&datum, mapping))
            }
            None => de::from_datum(&datum, Mapping::new(&self.schema, &self.matches, layout)),
        };
        value.map_err(|error| convert::<T>(format!("from schema {}: {error}", frame.id)))
    }
}

/// Returns whether the schema is just `bytes`, which Confluent's serializers write without a length.
fn omits_length(schema: &Schema, layout: Layout) -> bool {
    matches!(schema.root().kind, Kind::Bytes) && layout != Layout::Known(Rules::Legacy)
}

fn decode<'a, T>(schema: &'a Schema, layout: Layout, topic: &str, bytes: &'a [u8]) -> Result<Datum<'a>, SerdeError> {
    if !omits_length(schema, layout) {
        return wire::decode(schema, bytes).map_err(convert::<T>);
    }
    if layout == Layout::Unknown && wire::decode(schema, bytes).is_ok() {
        return Err(SerdeError::Unavailable {
            message: format!(
                "a value of `{topic}` with the Avro schema \"bytes\" may or may not start with its length. Call \
                 `Avro::legacy_layout(false)` for new data, `Avro::legacy_internal_layout()` for the data of versions 0.1.1 to \
                 0.1.5, or `Avro::legacy_layout(true)` for that of 0.1.0"
            ),
        });
    }
    Ok(Datum {
        of: schema.root(),
        value: Value::Bytes(bytes.into()),
    })
}

/// The encoding of a datum that follows the schema id.
struct ConfluentDatum<T>(Avro<T>);

impl<T: Serialize + DeserializeOwned + 'static> Serde<T> for ConfluentDatum<T> {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        if !omits_length(&self.0.definition.schema, self.0.layout(topic)) {
            return self.0.serialize(topic, value, out);
        }
        let mut written = Vec::new();
        self.0.serialize(topic, value, &mut written)?;
        let mut content = written.as_slice();
        zigzag::read(&mut content);
        out.extend_from_slice(content);
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        let Some(content) = bytes.filter(|_| omits_length(&self.0.definition.schema, self.0.layout(topic))) else {
            return self.0.deserialize(topic, bytes);
        };
        let mut with_length = Vec::new();
        wire::encode_bytes(content, &mut with_length);
        self.0.deserialize(topic, Some(&with_length))
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        json_of(&self.deserialize(topic, Some(bytes)).ok()?)
    }

    fn field_names(&self) -> Vec<String> {
        self.0.describe_layout(match self.0.definition.schema.root().kind {
            Kind::Bytes => Framing::RegisteredBytes,
            _ => Framing::Bare,
        })
    }
}
