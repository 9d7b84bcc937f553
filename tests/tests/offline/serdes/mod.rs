//! The crate `streams-serdes`.

mod debezium;
mod formats;
mod json;
mod outages;
mod registry;
mod round_trip;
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

fn asking_once(url: &str) -> SchemaRegistry {
    SchemaRegistry::new(HttpRegistry::new(url).unwrap())
        .unwrap()
        .retry_for(Duration::ZERO)
}

/// The Avro schema of a record.
fn record(name: &str, fields: &str) -> String {
    format!(r#"{{"type":"record","name":"{name}","fields":[{fields}]}}"#)
}
