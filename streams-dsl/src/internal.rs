//! The declarations that `streams-metering` and this workspace's tests need.
//!
//! **This module is internal, and may change in any release.**

use streams_core::query::ComputedValues;
use streams_core::topology::Attachment;

pub use crate::kstream::side_output::WhenUnread;
pub use crate::windows::zone::zone_rules;
use crate::{KStream, ProcessingOrder, SideOutput, StateStore, StreamsBuilder};

/// An [attachment](attach) with the order in which an `App` runs the topology, unless it has run in another or its settings choose one.
#[derive(Clone, Copy, Debug)]
pub struct DefaultOrder(pub ProcessingOrder);

/// Adds a value to the topology; see [`streams_core::topology::attach`].
pub fn attach(builder: &StreamsBuilder, value: Attachment) {
    builder.shared.with(|graph| graph.attachments.push(value));
}

/// See [`streams_core::topology::load_history_first`].
pub fn load_history_first(builder: &StreamsBuilder, topic: &str) {
    builder.shared.with(|graph| graph.history_first.push(topic.to_owned()));
}

/// Makes queries of a key-value store return computed values instead of the stored ones.
pub fn set_computed_values<K, V>(store: &mut StateStore<K, V>, values: ComputedValues) {
    store.computed = Some(values);
}

/// Sets the store's [definitions](streams_core::stores::StoreFactory::definitions), which the lockfile records.
pub fn set_definitions<K, V>(store: &mut StateStore<K, V>, definitions: Vec<(String, String)>) {
    store.definitions = definitions;
}

/// Like [`KStream::side_output`], with a rule for the case that nothing reads the returned stream.
pub fn side_output_with<K: 'static, V: 'static, KS: 'static, VS: 'static>(
    stream: &KStream<K, V>,
    output: &SideOutput<KS, VS>,
    when_unread: WhenUnread<KS, VS>,
) -> KStream<KS, VS> {
    stream.side_output_with(output, when_unread)
}

/// Lets a topology start although it has one of the traps that Java accepts, for the comparison with Java.
pub fn accept_traps(builder: &StreamsBuilder) {
    builder.shared.with(|graph| graph.refusals.clear());
}
