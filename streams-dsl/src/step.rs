//! Terminal steps.

use crate::graph::{NodeId, Shared};

/// A terminal step, such as `to` or `for_each`. It has no output stream but can be named.
///
/// End such a call with a semicolon, also in an arm of a `match`. Otherwise the compiler may report "expected `Step`,
/// found `()`".
pub struct Step {
    pub(crate) builder: Shared,
    pub(crate) node: NodeId,
}

impl Step {
    /// Names the node. Java: `Named.as`, `Produced.as`.
    pub fn named(self, name: &str) -> Self {
        self.builder.with(|graph| graph.rename(self.node, name));
        self
    }
}
