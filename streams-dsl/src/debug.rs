//! `Debug` for the builders and their handles, whatever their key and value types are.

use std::fmt::{Debug, Formatter, Result};

use streams_core::serde::short_type_name;

use crate::graph::{NodeId, Shared};
use crate::{
    BranchedKStream, CogroupedKStream, CountWindowedKStream, GlobalKTable, KGroupedStream, KGroupedTable, KStream,
    KTable, SessionWindowedCogroupedKStream, SessionWindowedKStream, SpreadKGroupedStream, StateStore, Step,
    StreamsBuilder, TimeWindowedCogroupedKStream, TimeWindowedKStream, TopologyBuilder,
};

/// Writes a handle's type and the name of its node.
fn with_node<T>(f: &mut Formatter<'_>, builder: &Shared, node: NodeId) -> Result {
    let name = builder.with(|graph| graph.name(node));
    f.debug_struct(&short_type_name::<T>())
        .field("node", &name)
        .finish_non_exhaustive()
}

macro_rules! debug_with_node {
    ($($type:ident $(<$($parameter:ident),*>)? $(.$field:ident)?;)*) => {$(
        impl$(<$($parameter),*>)? Debug for $type$(<$($parameter),*>)? {
            fn fmt(&self, f: &mut Formatter<'_>) -> Result {
                with_node::<Self>(f, &self$(.$field)?.builder, self$(.$field)?.node)
            }
        }
    )*};
}

debug_with_node! {
    KStream<K, V>;
    KTable<K, V>;
    KGroupedStream<K, V>.stream;
    KGroupedTable<K, V>;
    Step;
}

macro_rules! debug_as_type {
    ($($type:ident $(<$($parameter:ident),*>)?;)*) => {$(
        impl$(<$($parameter),*>)? Debug for $type$(<$($parameter),*>)? {
            fn fmt(&self, f: &mut Formatter<'_>) -> Result {
                f.debug_struct(&short_type_name::<Self>()).finish_non_exhaustive()
            }
        }
    )*};
}

debug_as_type! {
    StreamsBuilder;
    TopologyBuilder;
    GlobalKTable<K, V>;
    StateStore<K, V>;
    BranchedKStream<K, V>;
    TimeWindowedKStream<K, V>;
    SessionWindowedKStream<K, V>;
    CountWindowedKStream<K, V>;
    SpreadKGroupedStream<K, V>;
    CogroupedKStream<K, A>;
    TimeWindowedCogroupedKStream<K, A>;
    SessionWindowedCogroupedKStream<K, A>;
}
