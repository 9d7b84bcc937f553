//! Serdes beyond the Java primitives and JSON that `streams-dsl` provides.
//!
//! | feature | provides |
//! |---|---|
//! | always | [`Versioned`] values with upcasters; the [`debezium`] envelope |
//! | `avro` | `Avro` |
//! | `protobuf` | `Protobuf` |
//! | `messagepack`, `cbor`, `postcard` | `MessagePack`, `Cbor`, `Postcard` |
//! | `registry` | the `registry` module: Schema Registry wire format and client |
//!
//! All serdes here reject null (use `Option<T>` for nullable data) and trailing bytes. Their errors never quote data.
//! No input can make them overflow the stack or allocate more than a megabyte or two for a false length. They reject
//! a value that they could not read back. See the guide's chapter "Formats and versions".
//!
//! Input that is truncated, has trailing bytes, declares a wrong length or is nested too deeply causes a
//! deserialization error. The message never quotes the data, but points out bytes that look like Schema Registry
//! framing.
//!
//! # Round-trip checks
//!
//! The binary serdes read back each new shape of a value, such as a new variant. They read back every value of a type with a
//! newtype struct, `flatten` or a custom deserializer, and Avro values that need a conversion or another field order. They
//! preserve all floats exactly, and reject:
//!
//! - `Some(None)`, `Some(())` and `Some(Value::Null)`. Only postcard accepts these.
//! - A field that `skip_serializing_if` omits, unless it has a default or is an `Option`. Postcard always rejects it.
//! - A flattened map's key that equals a field name.
//! - A 128-bit integer in a flattened struct, or in an untagged or internally tagged enum.
//! - More than 128 levels of nesting, or 100 in Protobuf. Avro counts records, arrays and maps.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

#[cfg(feature = "avro")]
mod avro;
#[cfg(any(
    feature = "cbor",
    feature = "messagepack",
    feature = "postcard",
    feature = "protobuf"
))]
mod binary;
pub mod debezium;
mod decimal;
mod errors;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
#[cfg(feature = "protobuf")]
mod protobuf_json;
#[cfg(feature = "registry")]
pub mod registry;
mod versioned;
#[cfg(any(feature = "avro", feature = "protobuf"))]
#[cfg_attr(
    not(any(feature = "avro", feature = "registry")),
    allow(dead_code, reason = "Protobuf alone reads only plain varints")
)]
mod zigzag;

#[cfg(feature = "avro")]
pub use avro::{Avro, AvroSchemaError};
/// The decimal type of Avro's and Debezium's decimals.
pub use bigdecimal::BigDecimal;
#[cfg(any(
    feature = "cbor",
    feature = "messagepack",
    feature = "postcard",
    feature = "protobuf"
))]
pub use binary::*;
pub use versioned::{HasVersions, Versioned};

/// The Rust blocks of the guide's chapter, as doctests.
#[cfg(all(doctest, feature = "avro", feature = "cbor", feature = "registry"))]
#[doc = include_str!("../.docs/guide/src/formats.md")]
pub struct Guide;
