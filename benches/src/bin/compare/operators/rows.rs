//! The rows of the suite `operators`. `benches::peer::operators` has their topologies.

use crate::digest::Output::{self, Stream, Table};
use crate::input::{Shape, Source};
use crate::suites::PARTITIONS;

#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) name: &'static str,
    pub(super) output: Output,
    /// N, which takes about 50 ms of CPU time on a fast machine.
    pub(super) records: u64,
    pub(super) shape: Shape,
    pub(super) is_in_java: bool,
}

const fn row(name: &'static str, output: Output, records: u64) -> Row {
    let shape = Shape {
        source: Source::Structs,
        partitions: PARTITIONS,
        keys: 10_000,
        step_ms: 1,
    };
    Row {
        name,
        output,
        records,
        shape,
        is_in_java: false,
    }
}

impl Row {
    const fn java(mut self) -> Self {
        self.is_in_java = true;
        self
    }

    /// Fewer keys bring a row whose values fill up into its steady state during the warm-up.
    const fn keys(mut self, keys: u64) -> Self {
        self.shape.keys = keys;
        self
    }

    const fn step_ms(mut self, step_ms: i64) -> Self {
        self.shape.step_ms = step_ms;
        self
    }

    const fn plans(mut self) -> Self {
        self.shape.source = Source::StructsAndPlans;
        self
    }
}

/// These warm up the JVM, with each kind of store.
pub(super) const JAVA_WARM_UP: [&str; 3] = ["sum", "session", "inner-join"];

pub(super) const ROWS: &[Row] = &[
    row("stateless", Stream, 25_000).java(),
    row("repartition", Stream, 15_000).java(),
    row("async", Stream, 10_000),
    row("lookup-join", Stream, 15_000),
    row("retries", Stream, 20_000),
    row("drop-duplicates", Stream, 10_000),
    row("sum", Table, 25_000).java(),
    row("sum-in-memory", Table, 25_000).java(),
    row("sum-ttl", Table, 15_000),
    row("suppress-time", Table, 15_000).java(),
    row("count", Table, 15_000).java(),
    row("reduce", Table, 20_000).java(),
    row("cogroup", Table, 20_000).java(),
    row("spread", Table, 10_000).keys(10),
    row("count-windows", Stream, 20_000).keys(100),
    row("count-distinct", Table, 15_000).keys(100),
    row("top", Table, 15_000).keys(100),
    row("set", Table, 15_000).keys(10).java(),
    row("set-no-dead-letters", Table, 15_000).keys(10),
    row("set-repartition", Table, 15_000).keys(10).java(),
    row("set-window", Table, 15_000).keys(10).java(),
    row("set-join", Table, 15_000).keys(10).plans().java(),
    row("tumbling", Table, 15_000).java(),
    row("tumbling-final", Stream, 15_000).java(),
    row("suppress", Stream, 15_000).java(),
    row("hopping", Table, 3_000).java(),
    row("hopping-final", Stream, 3_000).java(),
    row("sliding", Table, 6_000).java(),
    row("sliding-dense", Table, 1_000).keys(10).step_ms(10).java(),
    row("session", Table, 10_000).java(),
    row("session-final", Stream, 10_000).java(),
    row("calendar", Table, 20_000),
    row("zoned", Table, 10_000),
    row("revisions", Table, 15_000),
    row("collect", Stream, 10_000),
    row("collect-hopping", Stream, 3_000),
    row("collect-session", Stream, 5_000),
    row("table", Table, 15_000).java(),
    row("grouped-table", Table, 10_000).java(),
    row("table-top", Table, 5_000),
    row("table-table-join", Table, 12_000).plans().java(),
    row("foreign-key-join", Table, 5_000).plans().java(),
    row("stream-table-join", Stream, 20_000).plans().java(),
    row("versioned-join", Stream, 20_000).plans().java(),
    row("grace-join", Stream, 10_000).plans().java(),
    row("scheduled-join", Stream, 15_000).plans(),
    row("global-join", Stream, 20_000).plans().java(),
    row("as-of-join", Stream, 10_000).keys(1_000),
    row("inner-join", Stream, 10_000).java(),
    row("left-join", Stream, 10_000).java(),
    row("outer-join", Stream, 10_000).java(),
    row("key-value-store", Stream, 15_000).java(),
    row("queue-store", Stream, 5_000).keys(100).java(),
    row("lru-store", Stream, 15_000).java(),
    row("window-store", Stream, 8_000).java(),
    row("session-store", Stream, 8_000).java(),
    row("versioned-store", Stream, 8_000).java(),
    row("ttl-store", Stream, 10_000),
    row("timers", Stream, 10_000),
];
