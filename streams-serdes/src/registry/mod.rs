//! The Schema Registry: records that begin with the id of their schema, and the client that knows the ids.
//!
//! A [`RegistryClient`] asks, once and asynchronously; [`HttpRegistry`] does so by the REST API. A [`SchemaRegistry`] asks a client again and
//! again on behalf of threads that block, and makes the serdes, which remember its answers.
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

pub use blocking::SchemaRegistry;
pub(crate) use cache::Cache;
pub use client::{Reference, RegistryClient, RegistryError, Schema, SchemaType};
pub use framed::{Registered, SubjectNameStrategy};
pub use http::HttpRegistry;
