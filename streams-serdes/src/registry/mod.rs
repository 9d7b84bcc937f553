//! Schema Registry support: serdes that prefix records with a schema id, and a client that resolves the ids.
//!
//! A [`RegistryClient`] makes single asynchronous requests; [`HttpRegistry`] implements it over the REST API. A
//! [`SchemaRegistry`] wraps a client with blocking calls and retries, and creates the serdes, which cache its
//! responses.
//!
//! ```
//! use streams_dsl::Serde;
//! use streams_serdes::registry::{HttpRegistry, Schema, SchemaRegistry, SchemaType};
//! let registry = SchemaRegistry::new(HttpRegistry::new("http://localhost:8081")?)?;
//! let counts = registry.json::<u64>(Schema::new(SchemaType::Json, r#"{"type":"integer"}"#));
//! // A zero, the id 7 in four bytes, the value.
//! assert_eq!(counts.deserialize("counts", Some(b"\0\0\0\0\x0742"))?, 42);
//! # Ok::<(), streams_dsl::BoxError>(())
//! ```

mod blocking;
mod cache;
mod client;
mod framed;
pub(crate) mod http;
mod json;
mod one_of;
#[cfg(feature = "protobuf")]
pub(crate) mod proto_file;
#[cfg(feature = "protobuf")]
mod protobuf;
mod writers;

pub use blocking::SchemaRegistry;
use cache::Cache;
pub use client::{Reference, RegistryClient, RegistryError, Schema, SchemaType};
pub use framed::{Registered, SubjectNameStrategy};
pub use http::HttpRegistry;
pub use one_of::OneOf;
pub(crate) use writers::{Decoded, Frame, Likeness, Writers};
