//! Avro schema evolution with writer schemas from the registry.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::{Serde, SerdeError};

use super::datum::{Datum, Value};
use super::mapping::{Layout, Mapping, Matches};
use super::schema::{Kind, Schema};
use super::variants::Rules;
use super::{Avro, de, resolve, wire};
use crate::errors::convert;
use crate::registry::{self, Cache, Reference, Registered, SchemaRegistry, SchemaType};
use crate::zigzag;

impl SchemaRegistry {
    /// Returns an Avro serde in the registry's wire format.
    ///
    /// Each record is decoded with its writer schema and resolved to the schema of `avro` by Avro's rules: defaults,
    /// field aliases and promotions. The [module](crate::registry) shows the wire format, and the guide has an example.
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
    /// Java counterpart: `GenericAvroDeserializer`.
    #[must_use]
    pub fn avro_as_written<T: DeserializeOwned + 'static>(&self) -> Registered<T> {
        self.avro_reader(None)
    }

    fn avro_reader<T: DeserializeOwned + 'static>(&self, own: Option<Avro<T>>) -> Registered<T> {
        // By topic, because an id is unique only within a context.
        let (registry, topics) = (self.clone(), Cache::<String, Arc<Cache<u32, Arc<Writer>>>>::default());
        Registered::reading(self, "avro", move |topic, subject, id, bytes| {
            let schemas = topics.get_or(topic, || Ok::<_, SerdeError>(Arc::default()))?;
            let writer = schemas.get_or(&id, || {
                let schema = registry.writer_schema::<T>(id, &subject.of(topic))?;
                Ok::<_, SerdeError>(Arc::new(Writer {
                    is_reordered: own
                        .as_ref()
                        .is_some_and(|own| own.definition.schema.moves_branches_of(&schema)),
                    matches: Matches::default(),
                    schema,
                }))
            })?;
            let layout = match &own {
                Some(own) => own.layout(topic),
                None => Layout::Known(if super::is_internal(topic) {
                    Rules::Legacy
                } else {
                    Rules::Own
                }),
            };
            let datum = decode::<T>(&writer.schema, layout, topic, bytes)?;
            let value = match &own {
                Some(own) => {
                    // Resolution moves a branch by its name, which says nothing about a variant stored by position.
                    let is_unknown =
                        writer.is_reordered && own.legacy_layout.is_none() && own.rules(topic) == Rules::Legacy;
                    let mapping = own.mapping(if is_unknown { Layout::Unknown } else { layout });
                    resolve::resolve(datum, mapping.schema.root(), mapping.schema)
                        .and_then(|datum| de::from_datum(&datum, mapping))
                }
                None => de::from_datum(
                    &datum,
                    Mapping::new(&writer.schema, &writer.matches, Layout::Known(Rules::Writer)),
                ),
            };
            value.map_err(|error| convert::<T>(format!("from schema {id}: {error}")))
        })
    }

    fn writer_schema<T>(&self, id: u32, subject: &str) -> Result<Schema, SerdeError> {
        let Some(schema) = self.find_schema(id, Some(subject))? else {
            return Err(convert::<T>(format!("the registry has no schema {id}")));
        };
        if schema.schema_type != SchemaType::Avro {
            return Err(convert::<T>(format!(
                "schema {id} is {:?}, not Avro",
                schema.schema_type
            )));
        }
        let referenced = self.referenced_by(&schema)?;
        // The registry accepted this schema, so a failure to use it is not the record's fault.
        Schema::parse(&schema.text, referenced.iter().map(|used| &*used.text)).map_err(|error| {
            SerdeError::Unavailable {
                message: format!("cannot use schema {id} of the registry: {}", error.escape_debug()),
            }
        })
    }
}

/// A writer's schema from the registry.
struct Writer {
    schema: Schema,
    /// Used if there is no reader schema.
    matches: Matches,
    /// Whether the reader schema has its union branches in other positions.
    is_reordered: bool,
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
                "a stored row of `{topic}` with the Avro schema \"bytes\" may or may not start with its length; call \
                 `Avro::legacy_layout(true)` if the first release of this library wrote the data, and pass `false` otherwise"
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
}
