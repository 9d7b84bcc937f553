//! The registry client trait and its types.

use async_trait::async_trait;
use serde::{Deserialize, Serialize};
use streams_core::SerdeError;

/// The language of a schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum SchemaType {
    /// Avro, the default if the registry specifies no type.
    #[default]
    Avro,
    /// A `.proto` file.
    Protobuf,
    /// JSON Schema.
    Json,
}

/// A schema as stored in the registry. Java counterpart: `SchemaString`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schema {
    /// The schema language.
    #[serde(rename = "schemaType", default)]
    pub schema_type: SchemaType,
    /// The source text.
    #[serde(rename = "schema")]
    pub text: String,
    /// The schemas that this one references.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<Reference>,
}

impl Schema {
    /// Creates a schema without references.
    #[must_use]
    pub fn new(schema_type: SchemaType, text: impl Into<String>) -> Self {
        Schema {
            schema_type,
            text: text.into(),
            references: Vec::new(),
        }
    }
}

/// A reference from one schema to another. Java counterpart: `SchemaReference`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reference {
    /// The name used in the referring schema: an Avro type or the file of an `import`.
    pub name: String,
    /// The subject of the referenced schema.
    pub subject: String,
    /// Its version, or -1 for the latest.
    pub version: i32,
}

/// A failed registry request. It is never a record's fault, so it converts to [`SerdeError::Unavailable`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RegistryError {
    /// A connection failure, a timeout, a server error or a response that is not from a registry. Retrying may help.
    #[error("the schema registry is unavailable: {0}")]
    Unreachable(String),
    /// The registry rejected the credentials, the request or the schema.
    #[error("the schema registry rejected the request: {0}")]
    Refused(String),
    /// The schema violates its subject's compatibility level.
    #[error("the schema is not compatible with the subject `{subject}`: {reasons}. {}", advice(.level.as_deref()))]
    Incompatible {
        /// The subject.
        subject: String,
        /// The compatibility level, such as `BACKWARD`, if the registry reported it.
        level: Option<String>,
        /// The incompatibilities that the registry reported.
        reasons: String,
    },
    /// The client could not be created.
    #[error("cannot create the schema registry client: {0}")]
    Setup(String),
}

fn advice(level: Option<&str>) -> String {
    let level = level.unwrap_or("unknown");
    let rule = match level.trim_end_matches("_TRANSITIVE") {
        "BACKWARD" => "the new schema must read old records, so give each new field a default and only widen types",
        "FORWARD" => {
            "old schemas must read new records, so remove only fields that have a default and do not widen types"
        }
        _ => "add and remove only fields that have a default, and do not change types",
    };
    format!("Its compatibility level is {level}: {rule}; or write to a new topic")
}

impl From<RegistryError> for SerdeError {
    fn from(error: RegistryError) -> Self {
        SerdeError::Unavailable {
            message: error.to_string(),
        }
    }
}

/// An asynchronous Schema Registry client. Each call is a single uncached attempt and may be cancelled at any point.
///
/// Return `None` only if the registry itself reports that the item does not exist, because a record may be
/// dead-lettered as a result. In any doubt, return an error.
///
/// Java counterpart: `SchemaRegistryClient`.
#[async_trait]
pub trait RegistryClient: Send + Sync + 'static {
    /// Returns the schema with this id.
    async fn schema_by_id(&self, id: u32) -> Result<Option<Schema>, RegistryError>;

    /// Returns the schema with this id for a record of `subject`, which selects the context that the id belongs to.
    /// Defaults to [`schema_by_id`](Self::schema_by_id).
    async fn schema_by_subject_and_id(&self, _subject: &str, id: u32) -> Result<Option<Schema>, RegistryError> {
        self.schema_by_id(id).await
    }

    /// Returns a version of a subject. Versions start at 1; -1 is the latest.
    async fn schema_by_version(&self, subject: &str, version: i32) -> Result<Option<Schema>, RegistryError>;

    /// Returns a schema's id if it is registered under the subject.
    async fn look_up(&self, subject: &str, schema: &Schema) -> Result<Option<u32>, RegistryError>;

    /// Registers a schema under the subject, unless it already is, and returns its id.
    async fn register(&self, subject: &str, schema: &Schema) -> Result<u32, RegistryError>;

    /// Returns the names of all subjects.
    async fn subjects(&self) -> Result<Vec<String>, RegistryError>;
}
