//! The crate `streams-serdes`.

mod apicurio;
mod as_json;
mod avro;
mod avro_release;
mod debezium;
mod event_types;
mod formats;
mod headers;
mod json;
mod layouts;
mod outages;
mod registry;
mod round_trip;
mod shapes;
mod versions;

use std::fmt::Debug;
use std::time::Duration;

use streams_dsl::{Serde, SerdeError};
use streams_serdes::registry::{HttpRegistry, SchemaRegistry};

fn written<T>(serde: &impl Serde<T>, value: &T) -> Vec<u8> {
    let mut out = b"before".to_vec();
    assert!(serde.serialize("t", value, &mut out).unwrap());
    out.strip_prefix(b"before").unwrap().to_vec()
}

fn read<T>(serde: &impl Serde<T>, bytes: &[u8]) -> Result<T, SerdeError> {
    serde.deserialize("t", Some(bytes))
}

/// The text of an error that is the record's fault.
#[track_caller]
fn bad<T: Debug>(result: Result<T, SerdeError>) -> String {
    match result {
        Err(SerdeError::Convert { message, .. }) => message,
        other => panic!("{other:?}"),
    }
}

/// The text of an error that is not.
#[track_caller]
fn unavailable<T: Debug>(result: Result<T, SerdeError>) -> String {
    match result {
        Err(SerdeError::Unavailable { message }) => message,
        other => panic!("{other:?}"),
    }
}

fn without_retries(url: &str) -> SchemaRegistry {
    SchemaRegistry::new(HttpRegistry::new(url).unwrap())
        .unwrap()
        .retry_for(Duration::ZERO)
}

fn from_hex(hex: &str) -> Vec<u8> {
    let byte = |at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
    (0..hex.len()).step_by(2).map(byte).collect()
}

/// Prefixes a value with the id of its schema.
fn framed(id: u32, value: &[u8]) -> Vec<u8> {
    [&[0][..], &id.to_be_bytes(), value].concat()
}

/// The Avro schema of a record.
fn record(name: &str, fields: &str) -> String {
    format!(r#"{{"type":"record","name":"{name}","fields":[{fields}]}}"#)
}
