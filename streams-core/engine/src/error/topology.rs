//! Topology errors. Building reports all problems together.

/// An error in building or instantiating a topology.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum TopologyError {
    /// A name is invalid. It must have 1 to 249 characters from `[a-zA-Z0-9._-]` and must not be `.` or `..`.
    #[error("invalid name `{name}`; use 1 to 249 characters from a-z A-Z 0-9 . _ -")]
    InvalidName {
        /// The name.
        name: String,
    },
    /// Two nodes or two stores have the same name.
    #[error("there are two {what}s named `{name}`; rename one of them")]
    Duplicate {
        /// `node` or `store`.
        what: &'static str,
        /// The name.
        name: String,
    },
    /// A node or store that does not exist.
    #[error("`{node}` refers to {what} `{name}`, which does not exist: add it first")]
    Unknown {
        /// The node or store that refers to it.
        node: String,
        /// The kind of the missing item, such as `parent` or `store`.
        what: &'static str,
        /// The name.
        name: String,
    },
    /// One topic read by two sources.
    #[error("topic `{topic}` is read by both `{first}` and `{second}`; read it once and reuse the stream")]
    TopicReadTwice {
        /// The topic.
        topic: String,
        /// The first source.
        first: String,
        /// The second source.
        second: String,
    },
    /// A parent's output types differ from its child's input types.
    #[error("`{parent}` outputs {gives}, but its child `{child}` expects {takes}")]
    Types {
        /// The parent.
        parent: String,
        /// The child.
        child: String,
        /// The parent's output types.
        gives: &'static str,
        /// The child's input types.
        takes: &'static str,
    },
    /// A node uses a store that it is not connected to.
    #[error("`{node}` uses store `{store}` without being connected to it; list the store when adding the processor")]
    StoreNotConnected {
        /// The node.
        node: String,
        /// The store.
        store: String,
    },
    /// A store is requested as the wrong type.
    #[error(
        "`{node}` uses store `{store}` as {wanted}, but the store has a different type or does not exist in this task"
    )]
    StoreType {
        /// The node.
        node: String,
        /// The store.
        store: String,
        /// The requested type.
        wanted: &'static str,
    },
    /// Topics that are joined have different partition counts.
    #[error("joined topics must have equal partition counts: {counts}")]
    CoPartitioning {
        /// `topic: count, …`.
        counts: String,
    },
    /// Source topics that do not exist.
    #[error("missing source topics: {}; create them before starting the application", .topics.join(", "))]
    MissingTopics {
        /// All missing topics, by full name.
        topics: Vec<String>,
    },
    /// An existing internal topic has a different partition count than the topology needs.
    #[error(
        "internal topic `{topic}` has {actual} partitions, but the topology needs {needed}: the partition count of an \
         upstream topic or of a repartition has changed; revert that change, move the state with `streams reshard`, \
         or reset the application"
    )]
    PartitionCount {
        /// The full name.
        topic: String,
        /// The count it has.
        actual: i32,
        /// The count it needs.
        needed: i32,
    },
    /// A node's clocks, or those of all nodes of its sub-topology, do not fit into the metadata of an offset commit.
    #[error(
        "the operator clocks in the sub-topology of `{node}` need {characters} characters of offset commit metadata, \
         but brokers accept {limit}; shorten its store names, or split it with a repartition"
    )]
    OperatorClocks {
        /// The sub-topology's first node.
        node: String,
        /// The worst-case size, in base64 characters.
        characters: usize,
        /// The maximum size.
        limit: usize,
    },
    /// Any other problem, with a message.
    #[error("{0}")]
    Invalid(String),
    /// Several problems.
    #[error("{} problems:\n{}", .0.len(), .0.iter().map(|e| format!("- {e}")).collect::<Vec<_>>().join("\n"))]
    Several(Vec<TopologyError>),
}

impl TopologyError {
    /// Combines findings: none is `Ok`, one is returned as it is, and more become [`TopologyError::Several`].
    ///
    /// # Errors
    /// Fails if there is a finding.
    pub(crate) fn all(mut findings: Vec<TopologyError>) -> Result<(), TopologyError> {
        match findings.len() {
            0 => Ok(()),
            1 => findings.pop().map_or(Ok(()), Err),
            _ => Err(TopologyError::Several(findings)),
        }
    }
}
