//! JSON in the registry's wire format. As in Confluent's clients, the `title` of a schema is the name of its type.

use serde::Serialize;
use serde::de::DeserializeOwned;
use streams_core::Serde;
use streams_core::serde::Json;

use super::{Decoded, Likeness, Registered, Schema, SchemaRegistry, SchemaType, Writers};

impl SchemaRegistry {
    /// Returns a JSON serde in the registry's wire format. Values are not validated against the schema.
    ///
    /// If `schema` has a `title`, a record whose own schema has another title is a deserialization error. Only letters and
    /// digits are compared, without their case. Without a title, reading needs no registry and decodes every record as `T`.
    ///
    /// Java counterpart: `KafkaJsonSchemaSerde`.
    #[must_use]
    pub fn json<T: Serialize + DeserializeOwned + 'static>(&self, schema: Schema) -> Registered<T> {
        let (own, writers) = (Title::of(&schema), Writers::new(self, SchemaType::Json));
        let reading = Registered::reading(self, "json", move |frame| {
            let is_checked = own.is_some() || frame.tolerance < Likeness::Unknown;
            if is_checked && !frame.is_own_row() {
                let writer = writers.get::<T>(frame, |_, schema| Ok(Title::of(&schema)))?;
                let likeness = match (&own, &*writer) {
                    (Some(own), Some(written)) if own.letters == written.letters => Likeness::Same,
                    (Some(_), Some(_)) => Likeness::Other,
                    _ => Likeness::Unknown,
                };
                if !frame.accepts(likeness) {
                    let name = writer.as_ref().as_ref().map_or("(untitled)", |title| &title.text);
                    return Ok(Decoded::Other(name.to_owned()));
                }
            }
            Json::new()
                .deserialize(frame.topic, Some(frame.bytes))
                .map(Decoded::Value)
        });
        reading.writing(schema, Vec::new(), Json::new())
    }
}

struct Title {
    text: String,
    /// Generators write the class `UsageEvent` as `Usage Event`.
    letters: String,
}

impl Title {
    fn of(schema: &Schema) -> Option<Title> {
        let json: serde_json::Value = serde_json::from_str(&schema.text).ok()?;
        let text = json.get("title")?.as_str()?;
        Some(Title {
            text: text.to_owned(),
            letters: text.replace(|c: char| !c.is_alphanumeric(), "").to_lowercase(),
        })
    }
}
