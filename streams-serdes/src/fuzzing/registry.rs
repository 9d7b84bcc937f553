//! Fuzz targets for Schema Registry responses, and an in-memory registry for the serdes.

use async_trait::async_trait;
use streams_core::fuzzing::{Target, read_back, valid};

use super::ORDER;
use crate::avro::schema::Schema as AvroSchema;
use crate::registry::http::{Config, Id, parse_response};
use crate::registry::proto_file::ProtoFile;
use crate::registry::{RegistryClient, RegistryError, Schema, SchemaRegistry, SchemaType};

pub(super) const RESPONSE: Target = Target {
    name: "registry_answer",
    check: |bytes| {
        let _ = is_response(bytes);
        read_back(schema_of(bytes), |schema| schema_of(&serde_json::to_vec(schema).ok()?))
    },
    seeds: || valid(&RESPONSES, is_response),
};

pub(super) const AVRO_SCHEMA: Target = Target {
    name: "registry_avro_schema",
    check: |bytes| {
        let _ = is_avro(bytes);
        Ok(())
    },
    seeds: || valid(&[ORDER, OLD_ORDER, WITH_REFERENCE], is_avro),
};

pub(super) const PROTOBUF_SCHEMA: Target = Target {
    name: "registry_protobuf_schema",
    check: |bytes| {
        let _ = is_protobuf(bytes);
        Ok(())
    },
    seeds: || valid(&[NAMES, OLD_NAMES, NAMES_DESCRIPTOR], is_protobuf),
};

/// Schema 1 in Protobuf.
pub(super) const NAMES: &str = r#"package shop.v1; option go_package = "a{\""; // {
message Id {} /* } */ message Person { message A {} enum E { X = 0; } message B {} message Name { string text = 1; } }"#;
/// Schema 2, which has the same message at other indexes.
const OLD_NAMES: &str = "message Person { message Name { string text = 1; } }";
/// The descriptor of a file with the message `a.B.C`.
const NAMES_DESCRIPTOR: &str = "EgFhIggKAUIaAwoBQw==";

const RESPONSES: [&str; 5] = [
    r#"{"schemaType":"AVRO","schema":"[\"null\",\"Id\"]","references":[{"name":"Id","subject":"ids","version":1}]}"#,
    r#"{"id":7}"#,
    r#"{"compatibilityLevel":"BACKWARD"}"#,
    r#"["orders-value","ids"]"#,
    r#"{"error_code":40403,"message":"Schema not found"}"#,
];
const WITH_REFERENCE: &str = r#"["null","shop.Id"]|{"type":"fixed","name":"Id","namespace":"shop","size":16}"#;

/// Schema 2. It resolves to [`ORDER`] by an alias, promotions and defaults, and has fields that are left out.
const OLD_ORDER: &str = r#"{"type":"record","name":"Order","fields":[
{"name":"text","type":"string"},{"name":"weight","type":"float"},{"name":"counts","type":{"type":"map","values":"int"}},
{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2}},
{"name":"tax","type":{"type":"bytes","logicalType":"big-decimal"}},
{"name":"code","type":{"type":"fixed","name":"Code","size":2}}]}"#;
pub(super) const OLD_RECORD: &[u8] = b"\0\0\0\0\x02\x04hi\0\0\0\x3f\x02\x02a\x0e\0\x04\x01\x2c\x06\x02\x07\x02ab";

fn schema_of(body: &[u8]) -> Option<Schema> {
    parse_response("url", 200, body).ok()?.ok()
}

/// Parses a body as the response to each request, and as an error.
fn is_response(body: &[u8]) -> bool {
    let read = [
        schema_of(body).is_some(),
        parse_response::<Id>("url", 200, body).is_ok(),
        parse_response::<Config>("url", 200, body).is_ok(),
        parse_response::<Vec<String>>("url", 200, body).is_ok(),
        parse_response::<Id>("url", 404, body).is_ok(),
    ];
    read.contains(&true)
}

/// Parses a schema and its references, separated by `|`.
fn is_avro(bytes: &[u8]) -> bool {
    let texts = String::from_utf8_lossy(bytes);
    let mut texts = texts.split('|');
    texts.next().is_some_and(|text| AvroSchema::parse(text, texts).is_ok())
}

fn is_protobuf(bytes: &[u8]) -> bool {
    ProtoFile::parse(&String::from_utf8_lossy(bytes)).has_messages()
}

/// Returns a registry with schemas 1 and 2 of this type, which assigns id 1 to every written schema.
pub(super) fn fixed(schema_type: SchemaType) -> Result<SchemaRegistry, RegistryError> {
    SchemaRegistry::new(Fixed(schema_type))
}

struct Fixed(SchemaType);

#[async_trait]
impl RegistryClient for Fixed {
    async fn schema_by_id(&self, id: u32) -> Result<Option<Schema>, RegistryError> {
        Ok(Some(match (self.0, id) {
            (SchemaType::Avro, 1) => Schema::new(self.0, ORDER),
            (SchemaType::Avro, 2) => Schema::new(self.0, OLD_ORDER),
            (SchemaType::Protobuf, 1) => Schema::new(self.0, NAMES),
            (SchemaType::Protobuf, 2) => Schema::new(self.0, OLD_NAMES),
            // `None` would make the serde wait and retry.
            _ => Schema::new(SchemaType::Json, "{}"),
        }))
    }

    async fn schema_by_version(&self, _subject: &str, _version: i32) -> Result<Option<Schema>, RegistryError> {
        Ok(None)
    }

    async fn look_up(&self, _subject: &str, _schema: &Schema) -> Result<Option<u32>, RegistryError> {
        Ok(Some(1))
    }

    async fn register(&self, _subject: &str, _schema: &Schema) -> Result<u32, RegistryError> {
        Ok(1)
    }

    async fn subjects(&self) -> Result<Vec<String>, RegistryError> {
        Ok(Vec::new())
    }
}
