//! The Rust blocks of the user guide (`docs/guide`) as doctests. `tests/dsl/guide.rs` checks that no chapter is missing here.

macro_rules! chapters {
    ($($name:ident: $file:literal;)*) => {$(
        #[doc = include_str!(concat!("../.docs/guide/src/", $file))]
        pub struct $name;
    )*};
}

chapters! {
    Introduction: "introduction.md";
    Stateless: "stateless.md";
    Aggregations: "aggregations.md";
    Windows: "windows.md";
    EventTime: "event-time.md";
    Joins: "joins.md";
    Tables: "tables.md";
    Calls: "calls.md";
    Processors: "processors.md";
    Stores: "stores.md";
    Snapshots: "snapshots.md";
    Queries: "queries.md";
    Upgrades: "upgrades.md";
    Moving: "moving.md";
    Groups: "groups.md";
    Services: "services.md";
    Scaling: "scaling.md";
    Sizing: "sizing.md";
    ErrorHandling: "errors.md";
    Guarantees: "guarantees.md";
    Transactions: "transactions.md";
    Security: "security.md";
    Logs: "logs.md";
    Commands: "commands.md";
    BeyondTheLog: "beyond-the-log.md";
    Watching: "watching.md";
    Shipping: "shipping.md";
    Production: "production.md";
    Runbooks: "runbooks.md";
    Changes: "changes.md";
    Recovery: "recovery.md";
    Reprocess: "reprocess.md";
    Reshard: "reshard.md";
    Savepoints: "savepoints.md";
    Comparison: "comparison.md";
    Configuration: "configuration.md";
    Metrics: "metrics.md";
    ErrorReference: "error-reference.md";
    Limits: "limits.md";
    Glossary: "glossary.md";
    JavaDifferences: "java-differences.md";
    Compatibility: "compatibility.md";
    Performance: "performance.md";
}
