//! What a registry can be asked.

use async_trait::async_trait;
use serde::{Deserialize, Serialize};
use streams_core::SerdeError;

/// The language of a schema.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum SchemaType {
    /// Avro, which a registry means when it names none.
    #[default]
    Avro,
    /// A `.proto` file.
    Protobuf,
    /// JSON Schema.
    Json,
}

/// A schema as the registry keeps it. Java counterpart: `SchemaString`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schema {
    /// Its language.
    #[serde(rename = "schemaType", default)]
    pub schema_type: SchemaType,
    /// Its source text.
    #[serde(rename = "schema")]
    pub text: String,
    /// Other schemas that it uses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<Reference>,
}

impl Schema {
    /// One that uses no others.
    #[must_use]
    pub fn new(schema_type: SchemaType, text: impl Into<String>) -> Self {
        Schema {
            schema_type,
            text: text.into(),
            references: Vec::new(),
        }
    }
}

/// A schema that another one uses. Java counterpart: `SchemaReference`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reference {
    /// What the other one calls it: an Avro type, or the file of an `import`.
    pub name: String,
    /// Where it is registered.
    pub subject: String,
    /// Its version there; -1 = the latest.
    pub version: i32,
}

/// Why a registry gave no answer. None of these is the fault of a record, so each becomes [`SerdeError::Unavailable`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum RegistryError {
    /// No connection, no answer in time, a failure of the server, or an answer that is not a registry's. Asking again may help.
    #[error("the schema registry does not answer: {0}")]
    Unreachable(String),
    /// It does not accept the login, the request or the schema.
    #[error("the schema registry refuses: {0}")]
    Refused(String),
    /// The schema breaks the compatibility rule of its subject.
    #[error("the schema is not compatible with those of the subject `{subject}`: {reasons}. {}", advice(.level.as_deref()))]
    Incompatible {
        /// The subject.
        subject: String,
        /// Its rule, such as `BACKWARD`; `None` = the registry did not tell.
        level: Option<String>,
        /// What the registry found.
        reasons: String,
    },
    /// The client can't be made.
    #[error("no client for the schema registry: {0}")]
    Setup(String),
}

fn advice(level: Option<&str>) -> String {
    let level = level.unwrap_or("not known");
    let rule = match level.trim_end_matches("_TRANSITIVE") {
        "BACKWARD" => "the new schema has to read old records, so give each new field a default and only widen types",
        "FORWARD" => {
            "old schemas have to read new records, so remove only fields that have a default and widen no type"
        }
        _ => "add and remove only fields that have a default, and change no type",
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

/// A way to a schema registry. Each call is one attempt, without a cache; it may be dropped at any point.
///
/// `None` is only for a registry that says itself that it has no such thing: a record may become a dead letter on that word. Every doubt is
/// an error.
///
/// Java counterpart: `SchemaRegistryClient`.
#[async_trait]
pub trait RegistryClient: Send + Sync + 'static {
    /// The schema that records with this id were written by.
    async fn schema_by_id(&self, id: u32) -> Result<Option<Schema>, RegistryError>;

    /// A version of a subject, from 1; -1 = the latest.
    async fn schema_by_version(&self, subject: &str, version: i32) -> Result<Option<Schema>, RegistryError>;

    /// The id of a schema, if it is a version of the subject.
    async fn look_up(&self, subject: &str, schema: &Schema) -> Result<Option<u32>, RegistryError>;

    /// Makes a schema the next version of the subject, unless it is one already, and answers its id.
    async fn register(&self, subject: &str, schema: &Schema) -> Result<u32, RegistryError>;

    /// The names of all subjects.
    async fn subjects(&self) -> Result<Vec<String>, RegistryError>;
}
