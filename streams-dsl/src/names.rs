//! Generated names and the allocation of their indexes.
//!
//! A builder has one counter for nodes and stores. Indexes appear in changelog and repartition topic names, so the same
//! calls in the same order must allocate the same indexes as Java's `StreamsBuilder` (`InternalStreamsBuilder`,
//! `NamedInternal`, `MaterializedInternal`).

/// A kind of node with a generated name. A named step allocates an index too, unless its variant states otherwise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NameKind {
    /// `stream`, and the source part of `table` and `global_table`.
    Source,
    /// The table part of `table` and `global_table`.
    TableSource,
    Filter,
    SelectKey,
    Map,
    MapValues,
    FlatMap,
    FlatMapValues,
    Peek,
    ForEach,
    /// Allocates no index if named in the call.
    Process,
    /// Allocates no index if named in the call.
    ProcessValues,
    Merge,
    /// `split`, and again for each branch.
    Branch,
    Sink,
    /// Allocates no index if named.
    Repartition,
    ToTable,
    /// `count` and `aggregate`, windowed or not.
    Aggregate,
    Reduce,
    /// A cogroup: the store, then each input.
    CogroupAggregate,
    CogroupMerge,
    /// The two windowing nodes of a stream-stream join.
    Windowed,
    JoinThis,
    /// This side of an outer join.
    OuterThis,
    JoinOther,
    /// The other side of a left or outer join.
    OuterOther,
    /// A stream-table inner join.
    Join,
    /// A stream-table left join, or either join with a global table.
    LeftJoin,
    TableFilter,
    TableMapValues,
    TransformValues,
    /// Allocates no index for the node or its store if named in the call.
    Suppress,
    ToStream,
    /// A table's `group_by`.
    TableSelect,
    /// `count` and `aggregate` of a grouped table. Also the prefix of the store of `reduce`.
    TableAggregate,
    TableReduce,
    /// A table-table join: the result, then the two sides.
    TableMerge,
    TableJoinThis,
    TableJoinOther,
    /// A foreign-key join's registration topic and the node that writes it.
    ForeignRegistration,
    ForeignStore,
    /// Three nodes: receive, join with the foreign table, the foreign table's own side.
    ForeignProcessor,
    ForeignResponse,
    ForeignResolver,
    ForeignOutput,
    TableSink,
    /// A foreign-key join's source. It has the same prefix as `TableSource`.
    ForeignSource,
    // Not in Java. These prefixes collide with none of Java's.
    DropDuplicates,
    Late,
    BadRecords,
    SideOutput,
    CountWindow,
    Distinct,
}

impl NameKind {
    pub(crate) const fn prefix(self) -> &'static str {
        match self {
            NameKind::Source => "KSTREAM-SOURCE-",
            NameKind::TableSource => "KTABLE-SOURCE-",
            NameKind::Filter => "KSTREAM-FILTER-",
            NameKind::SelectKey => "KSTREAM-KEY-SELECT-",
            NameKind::Map => "KSTREAM-MAP-",
            NameKind::MapValues => "KSTREAM-MAPVALUES-",
            NameKind::FlatMap => "KSTREAM-FLATMAP-",
            NameKind::FlatMapValues => "KSTREAM-FLATMAPVALUES-",
            NameKind::Peek => "KSTREAM-PEEK-",
            NameKind::ForEach => "KSTREAM-FOREACH-",
            NameKind::Process => "KSTREAM-PROCESSOR-",
            NameKind::ProcessValues => "KSTREAM-PROCESSVALUES-",
            NameKind::Merge => "KSTREAM-MERGE-",
            NameKind::Branch => "KSTREAM-BRANCH-",
            NameKind::Sink => "KSTREAM-SINK-",
            NameKind::Repartition => "KSTREAM-REPARTITION-",
            NameKind::ToTable => "KSTREAM-TOTABLE-",
            NameKind::Aggregate => "KSTREAM-AGGREGATE-",
            NameKind::Reduce => "KSTREAM-REDUCE-",
            NameKind::CogroupAggregate => "COGROUPKSTREAM-AGGREGATE-",
            NameKind::CogroupMerge => "COGROUPKSTREAM-MERGE-",
            NameKind::Windowed => "KSTREAM-WINDOWED-",
            NameKind::JoinThis => "KSTREAM-JOINTHIS-",
            NameKind::OuterThis => "KSTREAM-OUTERTHIS-",
            NameKind::JoinOther => "KSTREAM-JOINOTHER-",
            NameKind::OuterOther => "KSTREAM-OUTEROTHER-",
            NameKind::Join => "KSTREAM-JOIN-",
            NameKind::LeftJoin => "KSTREAM-LEFTJOIN-",
            NameKind::TableFilter => "KTABLE-FILTER-",
            NameKind::TableMapValues => "KTABLE-MAPVALUES-",
            NameKind::TransformValues => "KTABLE-TRANSFORMVALUES-",
            NameKind::Suppress => "KTABLE-SUPPRESS-",
            NameKind::ToStream => "KTABLE-TOSTREAM-",
            NameKind::TableSelect => "KTABLE-SELECT-",
            NameKind::TableAggregate => "KTABLE-AGGREGATE-",
            NameKind::TableReduce => "KTABLE-REDUCE-",
            NameKind::TableMerge => "KTABLE-MERGE-",
            NameKind::TableJoinThis => "KTABLE-JOINTHIS-",
            NameKind::TableJoinOther => "KTABLE-JOINOTHER-",
            NameKind::ForeignRegistration => "KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-",
            NameKind::ForeignStore => "KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-",
            NameKind::ForeignProcessor => "KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-",
            NameKind::ForeignResponse => "KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-",
            NameKind::ForeignResolver => "KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR-",
            NameKind::ForeignOutput => "KTABLE-FK-JOIN-OUTPUT-",
            NameKind::TableSink => "KTABLE-SINK-",
            NameKind::ForeignSource => "KTABLE-SOURCE-",
            NameKind::SideOutput => "KSTREAM-SIDEOUTPUT-",
            NameKind::DropDuplicates => "KSTREAM-DROPDUPLICATES-",
            NameKind::Late => "KSTREAM-LATE-",
            NameKind::BadRecords => "KSTREAM-BADRECORDS-",
            NameKind::CountWindow => "KSTREAM-COUNTWINDOW-",
            NameKind::Distinct => "KSTREAM-DISTINCT-",
        }
    }
}

/// The four names of a repartition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RepartitionNames {
    pub(crate) topic: String,
    pub(crate) sink: String,
    pub(crate) filter: String,
    pub(crate) source: String,
}

/// The names of a foreign-key join, in allocation order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ForeignNames {
    pub(crate) registration_topic: String,
    pub(crate) send: String,
    pub(crate) registration_sink: String,
    pub(crate) registration_source: String,
    pub(crate) store: String,
    pub(crate) receive: String,
    pub(crate) join_foreign: String,
    pub(crate) foreign_join: String,
    pub(crate) response_topic: String,
    pub(crate) response_sink: String,
    pub(crate) response_source: String,
    pub(crate) resolve: String,
    pub(crate) result: String,
}

/// The index counter.
#[derive(Clone, Debug, Default)]
pub(crate) struct Names {
    next: u32,
}

impl Names {
    fn draw(&mut self) -> u32 {
        let number = self.next;
        self.next += 1;
        number
    }

    /// Returns the given node name, or else a generated one. Allocates an index in both cases.
    pub(crate) fn node(&mut self, step: NameKind, given: Option<&str>) -> String {
        let number = self.draw();
        given.map_or_else(|| format!("{}{number:010}", step.prefix()), str::to_owned)
    }

    /// Names a node like [`node`](Self::node), but a given name allocates no index (`process`, `process_values`,
    /// `repartition`).
    pub(crate) fn node_unless_given(&mut self, step: NameKind, given: Option<&str>) -> String {
        given.map_or_else(|| self.node(step, None), str::to_owned)
    }

    /// Returns the given store name, or else allocates an index and generates one.
    pub(crate) fn store(&mut self, prefix: &str, given: Option<&str>) -> String {
        given.map_or_else(|| format!("{prefix}STATE-STORE-{:010}", self.draw()), str::to_owned)
    }

    /// Skips an index, as Java does for an unnamed `Materialized` in `count` and in a table's `filter` and
    /// `map_values`.
    pub(crate) fn burn(&mut self) {
        self.draw();
    }

    /// Names a foreign-key join. Allocates thirteen indexes, even if it is named (`KTableImpl.doJoinOnForeignKey`).
    pub(crate) fn foreign_join(&mut self, given: Option<&str>) -> ForeignNames {
        let mut name = |step, suffix: &str| {
            let given = given.map(|name| format!("{name}-{suffix}"));
            self.node(step, given.as_deref())
        };
        let topic = |name: String| format!("{name}-topic");
        ForeignNames {
            registration_topic: topic(name(NameKind::ForeignRegistration, "subscription-registration")),
            send: name(NameKind::ForeignRegistration, "subscription-registration-processor"),
            registration_sink: name(NameKind::TableSink, "subscription-registration-sink"),
            registration_source: name(NameKind::ForeignSource, "subscription-registration-source"),
            store: name(NameKind::ForeignStore, "subscription-store"),
            receive: name(NameKind::ForeignProcessor, "subscription-receive"),
            join_foreign: name(NameKind::ForeignProcessor, "subscription-join-foreign"),
            foreign_join: name(NameKind::ForeignProcessor, "foreign-join-subscription"),
            response_topic: topic(name(NameKind::ForeignResponse, "subscription-response")),
            response_sink: name(NameKind::TableSink, "subscription-response-sink"),
            response_source: name(NameKind::ForeignSource, "subscription-response-source"),
            resolve: name(NameKind::ForeignResolver, "subscription-response-resolver"),
            result: name(NameKind::ForeignOutput, "result"),
        }
    }

    /// Names a repartition after `prefix` and allocates three indexes. Node names are generated only if the prefix
    /// looks generated (`BaseRepartitionNode`, `KStreamImpl.createRepartitionedSource`).
    pub(crate) fn repartition(&mut self, prefix: &str) -> RepartitionNames {
        let [sink, filter, source] =
            [NameKind::Sink, NameKind::Filter, NameKind::Source].map(|step| self.node(step, None));
        let topic = if prefix.ends_with("-repartition") {
            prefix.to_owned()
        } else {
            format!("{prefix}-repartition")
        };
        if is_generated(topic.trim_end_matches("-repartition")) {
            return RepartitionNames {
                topic,
                sink,
                filter,
                source,
            };
        }
        let [sink, filter, source] = ["sink", "filter", "source"].map(|part| format!("{topic}-{part}"));
        RepartitionNames {
            topic,
            sink,
            filter,
            source,
        }
    }
}

/// Java's `KSTREAM.*-[0-9]{10}`, matched against the whole topic name without `-repartition`.
fn is_generated(prefix: &str) -> bool {
    let digits = prefix.rsplit_once('-').map(|(_, digits)| digits);
    prefix.starts_with("KSTREAM")
        && digits.is_some_and(|digits| digits.len() == 10 && digits.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn explicit_name_consumes_an_index_for_nodes_but_not_stores() {
        let mut names = Names::default();
        assert_eq!(names.node(NameKind::Source, Some("src")), "src");
        assert_eq!(names.store("KSTREAM-AGGREGATE-", Some("counts")), "counts");
        assert_eq!(
            names.store("KSTREAM-AGGREGATE-", None),
            "KSTREAM-AGGREGATE-STATE-STORE-0000000001"
        );
        assert_eq!(names.node_unless_given(NameKind::Process, Some("mine")), "mine");
        assert_eq!(names.node(NameKind::Aggregate, None), "KSTREAM-AGGREGATE-0000000002");
    }

    #[test]
    fn only_a_generated_prefix_gives_generated_repartition_nodes() {
        let mut names = Names::default();
        let generated = names.repartition("KSTREAM-AGGREGATE-STATE-STORE-0000000003");
        assert_eq!(generated.topic, "KSTREAM-AGGREGATE-STATE-STORE-0000000003-repartition");
        assert_eq!(generated.filter, "KSTREAM-FILTER-0000000001");
        let named = names.repartition("counts");
        assert_eq!(named.source, "counts-repartition-source");
        assert_eq!(names.repartition("rp-repartition").topic, "rp-repartition");
        assert_eq!(names.node(NameKind::Sink, None), "KSTREAM-SINK-0000000009");
        assert!(!is_generated("COGROUPKSTREAM-AGGREGATE-STATE-STORE-0000000003"));
    }
}
