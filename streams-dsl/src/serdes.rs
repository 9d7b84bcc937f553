//! Serdes for keys and values, byte-compatible with Java's `Serdes` and `WindowedSerdes`.
//!
//! A type declares its default serde in one line: `impl DefaultSerde for Usage { type Serde = Json<Self>; }`.
//! Numbers, strings, tuples, ordered collections and `serde_json::Value` already have one, which `T::shared()` returns.
//! Use the serdes in this module with the `…_with` methods or to build custom serdes.
//!
//! ```
//! use streams_dsl::serdes::{Long, Utf8};
//! use streams_dsl::{Consumed, Produced, StreamsBuilder};
//!
//! let builder = StreamsBuilder::new();
//! let lengths = builder.stream_with::<String, String>("words", Consumed::with(Utf8, Utf8)).map_values(|_, word| word.len() as i64);
//! lengths.to_with("lengths", Produced::with(Utf8, Long));
//! # builder.build()?;
//! # Ok::<(), streams_dsl::TopologyError>(())
//! ```
//!
//! The module is not called `serde`, because `use streams_dsl::*` would then shadow that crate.

use std::sync::Arc;

pub use streams_core::serde::{
    Boolean, Bytes, DefaultSerde, Double, Float, Integer, Json, List, Long, OptionSerde, Serde, SerdeError,
    SessionWindowed, SharedSerde, Short, TimeWindowed, Utf8, UuidText, Void,
};

// A step uses its explicit serde, or else the stream's, or else the type's default.

/// A serde in a config struct.
pub(crate) enum Chosen<T> {
    /// Set by the user.
    Given(SharedSerde<T>),
    /// The type's default, used if the stream has no serde.
    Default(SharedSerde<T>),
}

impl<T> Clone for Chosen<T> {
    fn clone(&self) -> Self {
        match self {
            Chosen::Given(serde) => Chosen::Given(Arc::clone(serde)),
            Chosen::Default(serde) => Chosen::Default(Arc::clone(serde)),
        }
    }
}

impl<T: 'static> Chosen<T> {
    pub(crate) fn given(serde: impl Serde<T>) -> Self {
        Chosen::Given(Arc::new(serde))
    }

    pub(crate) fn default() -> Self
    where
        T: DefaultSerde,
    {
        Chosen::Default(T::shared())
    }

    pub(crate) fn resolve(&self, upstream: Option<&SharedSerde<T>>) -> SharedSerde<T> {
        match self {
            Chosen::Given(serde) => Arc::clone(serde),
            Chosen::Default(serde) => Arc::clone(upstream.unwrap_or(serde)),
        }
    }
}
