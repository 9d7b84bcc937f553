//! `merge`.

use super::KStream;
use crate::graph::{Forwards, Processor};
use crate::names::NameKind;
use crate::node::{PassThrough, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Merges two streams, with no ordering guarantee between them.
    ///
    /// The sources' serdes are not inherited: downstream steps use the types' default serdes unless given others.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (eu, us) = (b.stream::<String, i64>("eu"), b.stream::<String, i64>("us"));
    ///     eu.merge(&us).to("all")
    /// })
    /// .pipe("eu", [("a", 1, at(0))])
    /// .pipe("us", [("b", 2, at(1))])
    /// .gives("all", [("a", 1, at(0)), ("b", 2, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.merge`.
    #[must_use]
    pub fn merge(&self, other: &KStream<K, V>) -> KStream<K, V> {
        let factory = factory::<K, V, K, V, _>(PassThrough);
        let same_builder = self.builder.same_as(&other.builder);
        let node = self.builder.with(|graph| {
            if !same_builder {
                graph.found("cannot merge streams from different builders");
            }
            let name = graph.names.node(NameKind::Merge, None);
            let parents: &[_] = if same_builder {
                &[self.node, other.node]
            } else {
                &[self.node]
            };
            let node = graph.add(name, parents, Processor::forwarding(factory, Forwards::All));
            if let Some(added) = graph.node_mut(node) {
                added.flags.merge = true;
            }
            node
        });
        let mut sources = self.sources.clone();
        sources.extend(other.sources.iter().filter(|source| !self.sources.contains(source)));
        let key_changed = self.key_changed || other.key_changed;
        KStream {
            builder: self.builder.clone(),
            node,
            key: None,
            value: None,
            sources,
            key_changed,
        }
    }
}
