//! The workloads, and the state that each starts with. A customer's row is a function of its number.

use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::path::Path;

use anyhow::Result;
use fastrand::Rng;
use streams_core::codec::{SessionKey, WindowKey};
use streams_core::murmur2::partition_for_key;

use crate::ids;
use crate::input::{HOUR_MS, METERING_START_MS, uuid_name};
use crate::run::Run;
use crate::suites::PARTITIONS;

/// The size of a window, and the gap of a session. No generated row expires during a run.
pub(super) const WINDOW_MS: i64 = 4 * HOUR_MS;
/// Keeps the previous window open during the rounds.
pub(super) const GRACE_MS: i64 = 3 * HOUR_MS;
/// How long the current window has been open when the input starts.
const WINDOW_AGE_MS: i64 = HOUR_MS / 2;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Workload {
    Sum,
    Final,
    Session,
    Join,
    Metering,
}

/// A customer's sum, with the times of its first and last record.
#[derive(Clone, Copy)]
pub(super) struct Aggregate {
    pub(super) sum: i64,
    pub(super) first_ms: i64,
    pub(super) last_ms: i64,
}

#[derive(Clone, Copy)]
pub(super) struct State {
    pub(super) workload: Workload,
    /// One for each customer or, in metering, for each id.
    pub(super) rows: u64,
    pub(super) customers: u64,
    /// The start of the window that has the generated rows.
    pub(super) window_ms: i64,
}

impl State {
    /// Returns the first event time of the input. All generated aggregates are older.
    pub(super) fn start_ms(&self) -> i64 {
        match self.workload {
            Workload::Metering => METERING_START_MS + 1,
            _ => self.window_ms + WINDOW_AGE_MS,
        }
    }

    pub(super) fn aggregate(&self, customer: u64) -> Aggregate {
        let mut random = Rng::with_seed(!customer);
        let max_age_ms = match self.workload {
            Workload::Final => WINDOW_AGE_MS,
            _ => WINDOW_MS / 2,
        };
        let last_ms = self.start_ms() - random.i64(1..max_age_ms);
        Aggregate {
            sum: random.i64(1..1_000_000),
            first_ms: last_ms - random.i64(0..HOUR_MS),
            last_ms,
        }
    }

    /// Returns the customer's row in the table of the join.
    pub(super) fn plan(&self, customer: u64) -> String {
        let subscription = uuid_name("sub", self.customers + customer);
        format!(r#"{{"subscription":"{subscription}","plan":"p{}"}}"#, customer % 7)
    }

    pub(super) fn window_key(&self, key: &[u8]) -> Vec<u8> {
        let window = WindowKey {
            key,
            start_ms: self.window_ms,
            sequence: 0,
        };
        window.to_changelog_key()
    }

    /// Appends the rows to the changelog of a stopped application. Java's operators have the same formats.
    pub(super) fn write_changelog(&self, run: &mut Run<'_>) -> Result<()> {
        let store = match self.workload {
            Workload::Sum => "sums",
            Workload::Final => "wsums",
            Workload::Session => "ssums",
            Workload::Join => "plans",
            Workload::Metering => return ids::generate(run, self.rows),
        };
        let changelog = run.uncleaned_changelog(store)?;
        run.writer.transaction(|writer| {
            for customer in 0..self.rows {
                let (name, row) = (uuid_name("cus", customer).into_bytes(), self.aggregate(customer));
                let partition = partition_for_key(&name, PARTITIONS);
                let key = match self.workload {
                    Workload::Final => self.window_key(&name),
                    Workload::Session => {
                        let session = SessionKey {
                            key: &name,
                            start_ms: row.first_ms,
                            end_ms: row.last_ms,
                        };
                        session.to_changelog_key()
                    }
                    _ => name,
                };
                let value = match self.workload {
                    Workload::Join => self.plan(customer).into_bytes(),
                    _ => row.sum.to_be_bytes().to_vec(),
                };
                writer.send((&changelog, partition), Some(&key), &value, row.last_ms)?;
            }
            Ok(())
        })
    }

    /// Writes the file that Flink's `Sum.java` loads.
    pub(super) fn write_sums(&self, path: &Path) -> Result<()> {
        let mut file = BufWriter::new(File::create(path)?);
        file.write_all(&self.rows.to_be_bytes())?;
        for customer in 0..self.rows {
            let name = uuid_name("cus", customer);
            file.write_all(&u16::try_from(name.len())?.to_be_bytes())?;
            file.write_all(name.as_bytes())?;
            file.write_all(&self.aggregate(customer).sum.to_be_bytes())?;
        }
        Ok(file.flush()?)
    }
}
