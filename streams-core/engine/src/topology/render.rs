//! Diagrams of a topology, with the same sub-topologies, nodes, topics, stores and links as `describe()`.

mod dot;
mod drawing;
mod json;
mod mermaid;

use super::Topology;
use drawing::Drawing;

impl Topology {
    /// Returns the topology as a Mermaid flowchart, which GitHub, GitLab and mdBook render in a `mermaid` code block.
    ///
    /// Topics are rounded; repartition topics have double sides and omit the application id. Stores are cylinders
    /// labelled with their kind, and each sub-topology has a frame. A dashed line is a global store lookup. The output
    /// is deterministic, and names may contain any characters.
    ///
    /// ```
    /// # use streams_core::topology::Topology;
    /// assert_eq!(Topology::new().to_mermaid(), "flowchart TB\n");
    /// ```
    ///
    /// Not in Java, where third-party tools draw the output of `describe()`.
    #[must_use]
    pub fn to_mermaid(&self) -> String {
        mermaid::text(&Drawing::of(self))
    }

    /// Returns the diagram of [`to_mermaid`](Self::to_mermaid) as a Graphviz graph. Render it with `dot -Tsvg`.
    ///
    /// ```
    /// # use streams_core::topology::Topology;
    /// assert!(Topology::new().to_dot().starts_with("digraph topology {\n"));
    /// ```
    #[must_use]
    pub fn to_dot(&self) -> String {
        dot::text(&Drawing::of(self))
    }
}

/// Returns the diagram of [`to_mermaid`](Topology::to_mermaid) as JSON: `topics`, `frames` (the sub-topologies, with
/// their nodes and stores as `shapes`), and `lines` between their ids.
///
/// ```
/// # use streams_core::topology::Topology;
/// assert_eq!(streams_core::topology::json_graph(&Topology::new())["frames"].to_string(), "[]");
/// ```
#[must_use]
pub fn json_graph(topology: &Topology) -> serde_json::Value {
    json::value(&Drawing::of(topology))
}

#[cfg(test)]
mod tests;
