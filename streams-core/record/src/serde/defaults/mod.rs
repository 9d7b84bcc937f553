//! The default serdes of the types that Java has no serde for. Applications get them through `DefaultSerde`, not by name.
//!
//! A tuple or collection writes each element with that element's default serde. Equal keys thus have equal bytes at any
//! depth, which JSON would not give them for a decimal or a `Value`.

pub(crate) mod as_json;
mod collections;
#[cfg(any(feature = "rust_decimal", feature = "bigdecimal"))]
mod decimals;
mod hashed;
mod integers;
pub(crate) mod order;
mod times;
mod tuples;
mod value;
mod vectors;
