//! The command line. xtask includes this file, to print help and reject mistakes before it builds the benchmarks.

use std::path::PathBuf;

use clap::{Parser, ValueEnum};

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Suite {
    /// Each operator and the metering pipeline against Kafka Streams, with defaults and tuned
    Java,
    /// Nexmark and the metering pipeline against Flink, and the recovery from SIGKILL
    Flink,
    /// Every operator and store at N and 10 N records against Kafka Streams, and the row serdes
    Operators,
    /// 500 partitions against 50
    Partitions,
    /// State of several times memory.max.bytes (256 MiB, or the bytes in MEMORY), against Kafka Streams and Flink
    Growth,
    /// Two stream threads against one
    Threads,
    /// Exactly-once against at-least-once
    Guarantees,
    /// Event-time order against arrival order
    Order,
    /// Log-time order against event-time order
    LogTime,
    /// Final windows with revisions for a tenth of the records, against a grace period that waits for them
    Revisions,
    /// Sums with a TTL, and a join whose versioned table gets late rows
    Tables,
    /// From a usage event to its quota alert in log-time order, for several values of max.input.delay.ms
    Alerts,
    /// The CPU time and the alerts' latency of metering at 1,000 events per second
    Live,
    /// The latency of the billing API's allowance under ingestion
    Allowance,
    /// The events per second that the billing API acknowledges and bills
    Ingest,
    /// Exactly-once with the copy of the offsets and the checks of commits, against neither
    OffsetCopy,
    /// The metering rows without a competitor, for a profile or a comparison with --baseline
    Metering,
    /// Metering's CPU time and the bytes of its internal topics, with and without zstd
    Compression,
    /// Metering with ids that expire against ids that do not
    Expiry,
    /// Metering with 5 and 50 million ids in the deduplication store
    Ids,
    /// Metering's disk space, many lines, a million customers, a month's end, and a backdated command for 10 million events
    Ledger,
    /// A restore of 10 million keys into an empty directory
    Restore,
    /// Savepoints of 1 and 10 million keys against a restore from the changelog, and the wait for alerts meanwhile
    Savepoint,
    /// A billing service's `verify` of its twelfth period, from a savepoint, against that of its first
    Verify,
    /// Latency at 5,000 records per second
    Latency,
    /// Bounded runs, with and without ordering
    Backfill,
    /// Backlog rate, latency and requests with a round trip of 2 and 20 ms, against Kafka Streams
    Network,
    /// The longest wait for an alert while instances join or restart
    Handover,
}

/// Where the growth suite's state is.
#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
pub(crate) enum Disk {
    /// All files are in the page cache
    PageCache,
    /// Each read takes 1 ms
    #[value(name = "1ms")]
    Network,
    /// Each read takes 1 ms, and at most 3,000 start in a second
    #[value(name = "3000iops")]
    Capped,
    /// Each read takes 10 ms
    #[value(name = "10ms")]
    Slow,
}

/// Runs benchmarks on a dedicated broker. Nothing else should run on the machine.
#[derive(Parser)]
#[command(name = "cargo xtask bench")]
pub(crate) struct Options {
    #[arg(value_enum, default_values = ["java", "flink"])]
    pub(crate) suites: Vec<Suite>,
    /// Measured rounds
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) rounds: u32,
    /// Size of the input or duration, in percent of the standard
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) scale: u64,
    /// Only these rows, separated by commas
    #[arg(long, value_delimiter = ',')]
    pub(crate) only: Vec<String>,
    /// Only these entries of each row in a table of results, such as Rust,baseline
    #[arg(long, value_delimiter = ',')]
    pub(crate) entries: Vec<String>,
    /// Adds another build of the `peer` program to the java, operators, metering, compression, partitions, growth, live,
    /// network and handover suites, to flink's metering rows, and to the ledger's row disk
    #[arg(long, value_name = "PROGRAM")]
    pub(crate) baseline: Option<PathBuf>,
    /// The disks of the growth suite, separated by commas
    #[arg(long, value_enum, value_delimiter = ',', default_values = ["page-cache", "1ms", "3000iops"])]
    pub(crate) disks: Vec<Disk>,
    /// Runs the entries of a row at the same time, so that a change of the machine's speed affects all alike. This
    /// resolves small differences in CPU time, but not in the rate
    #[arg(long)]
    pub(crate) together: bool,
    /// Keeps the CPUs from sleeping during the latency suite
    #[arg(long)]
    pub(crate) awake: bool,
}

impl Options {
    pub(crate) fn scaled(&self, standard: u64) -> u64 {
        (standard * self.scale / 100).max(1)
    }

    pub(crate) fn includes(&self, row: &str) -> bool {
        self.only.is_empty() || self.only.iter().any(|only| only == row)
    }

    pub(crate) fn includes_entry(&self, name: &str) -> bool {
        self.entries.is_empty() || self.entries.iter().any(|entry| entry == name)
    }
}
