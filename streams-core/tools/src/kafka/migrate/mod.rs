//! Rewrites store rows in the newest value format while the application is stopped.
//!
//! Only changelogs are written. Local state, standby replicas and snapshots then lag behind their changelogs, and catch
//! up during a normal start.

mod report;
mod writer;

use std::collections::HashMap;

use streams_state::StoreKind;

use super::admin::{Isolation, OffsetSpec};
use super::upgrade::Clients;
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::fetch::FetchedRecord;
use crate::query::StoreSerdes;
use crate::topology::{StoreDefinition, Topology, TopologyLock, locked_changelogs, stores_of};
use writer::Writer;

pub use report::{LeftStore, MigrateError, MigrateReport, MigratedStore};

/// A tool that rewrites rows with an [older format](crate::Serde::older_formats), so that the code for that format can
/// be removed. Stop all instances first. Keys, event times, headers and deletes are kept, and nothing is emitted.
///
/// It can be interrupted and rerun at any time. It holds the keys of one partition's old rows in memory.
///
/// # Example
/// ```no_run
/// use streams_core::config::StreamsConfig;
/// use streams_core::kafka::migrate::{Migrate, MigrateError};
/// # fn run(topology: streams_core::topology::Topology) -> Result<(), MigrateError> {
/// let migrate = Migrate::new(topology, StreamsConfig::new("billing", "localhost:9092"));
/// println!("{}", migrate.preview()?); // tries the upcasters on every old row, and writes none
/// println!("{}", migrate.run()?);
/// # Ok(()) }
/// ```
///
/// Not in Java.
#[derive(Clone)]
pub struct Migrate {
    topology: Topology,
    config: StreamsConfig,
    transaction_bytes: usize,
}

impl Migrate {
    /// Creates a migration for `topology`, whose serdes must read the old formats and write the new one.
    #[must_use]
    pub fn new(topology: Topology, config: StreamsConfig) -> Self {
        Migrate {
            topology,
            config,
            transaction_bytes: 8 << 20,
        }
    }

    /// Sets the transaction size, which must reach the brokers within `transaction.timeout.ms`. Default: 8 MiB.
    #[must_use]
    pub fn transaction_bytes(mut self, bytes: usize) -> Self {
        self.transaction_bytes = bytes;
        self
    }

    /// Counts and converts the old rows without writing them. The application may be running.
    ///
    /// # Errors
    /// Fails if a row cannot be converted, a changelog is missing or a broker request fails.
    pub fn preview(&self) -> Result<MigrateReport, MigrateError> {
        self.stores(&Clients::new(&self.config, "migrate")?, None)
    }

    /// Runs the migration.
    ///
    /// # Errors
    /// As [`preview`](Self::preview); also if the group has members or another producer writes to a changelog. Every
    /// row then still has its value, in the old or the new format.
    pub fn run(&self) -> Result<MigrateReport, MigrateError> {
        let clients = Clients::new(&self.config, "migrate")?;
        // Rejects a group with members, and waits for the transactions of departed members.
        clients.whole_group()?;
        clients.check_commits()?;
        self.stores(&clients, Some(Writer::new(&clients, self.transaction_bytes)?))
    }

    fn stores(&self, clients: &Clients, mut writer: Option<Writer<'_>>) -> Result<MigrateReport, MigrateError> {
        let lock = TopologyLock::of(&self.topology)?;
        let mut report = MigrateReport {
            applied: writer.is_some(),
            ..MigrateReport::default()
        };
        for definition in stores_of(&self.topology) {
            if definition
                .factory
                .formats()
                .is_none_or(|formats| formats.value.older.is_empty())
            {
                continue;
            }
            let store = definition.spec.name.to_string();
            let (topic, serdes) = match rewritable(definition, &lock) {
                Ok((topic, serdes)) => (format!("{}-{topic}", self.config.application_id), serdes),
                Err(reason) => {
                    report.left.push(LeftStore { store, reason });
                    continue;
                }
            };
            let partitions = clients.partitions_of(std::iter::once(&*topic))?;
            if partitions.is_empty() {
                return Err(MigrateError::MissingTopic(topic));
            }
            let mut old_rows = 0;
            for (partition, start) in clients.offsets(&partitions, OffsetSpec::Earliest)? {
                let changelog = Changelog {
                    clients,
                    partition,
                    serdes: &serdes,
                };
                old_rows += changelog.migrate(start, writer.as_mut())?;
            }
            report.stores.push(MigratedStore { store, old_rows });
        }
        Ok(report)
    }
}

/// Returns a store's changelog name (without the application id) and its serdes, or the reason that its rows cannot be
/// rewritten.
fn rewritable(store: &StoreDefinition, lock: &TopologyLock) -> Result<(String, StoreSerdes), &'static str> {
    const WAITING: &str = "it is a buffer, whose records are removed when they expire";
    let own = locked_changelogs(lock)
        .into_iter()
        .find(|log| *log.store == *store.spec.name);
    let own = own.ok_or("it has no dedicated changelog")?;
    match store.spec.kind {
        // Compaction keeps a key's last record, which would no longer be its newest version.
        StoreKind::Versioned { .. } => Err("it is a versioned store, whose changelog order must not change"),
        StoreKind::Window {
            retain_duplicates: true,
            ..
        } => Err(WAITING),
        _ => Ok((own.topic, store.factory.serdes().ok_or(WAITING)?)),
    }
}

/// One partition of a changelog.
struct Changelog<'a> {
    clients: &'a Clients,
    partition: TopicPartition,
    serdes: &'a StoreSerdes,
}

impl Changelog<'_> {
    /// Migrates the partition. Returns the number of rows in an older format.
    fn migrate(&self, start: i64, mut writer: Option<&mut Writer<'_>>) -> Result<u64, MigrateError> {
        let (old, end) = self.old_rows(start)?;
        let (mut count, mut expected_end) = (0, end);
        self.read(old.first().copied().unwrap_or(end), end, |record| {
            let Some(value) = record.value.filter(|_| old.binary_search(&record.offset).is_ok()) else {
                return Ok(());
            };
            let new = self.serdes.rewritten(&self.partition.topic, value);
            let new = new.map_err(|source| MigrateError::Row {
                changelog: self.partition.clone(),
                offset: record.offset,
                source,
            })?;
            if new.as_deref() == Some(value) {
                return Ok(());
            }
            count += 1;
            match &mut writer {
                Some(writer) => writer.add(&self.partition, record, new.as_deref(), &mut expected_end),
                None => Ok(()),
            }
        })?;
        if let Some(writer) = writer {
            writer.commit(&self.partition, &mut expected_end)?;
        }
        Ok(count)
    }

    /// Returns the sorted offsets of the records that are the latest of their key and may be in an older format, and
    /// the end offset up to which that holds.
    fn old_rows(&self, start: i64) -> Result<(Vec<i64>, i64), MigrateError> {
        let mut old: HashMap<Vec<u8>, i64> = HashMap::new();
        let mut read_to = start;
        // Read twice. The first pass waits for open transactions, whose markers are then after the end offset that it
        // used.
        for _ in 0..2 {
            let end = end_of(self.clients, &self.partition)?;
            self.read(read_to, end, |record| {
                let key = record.key.unwrap_or_default();
                match record.value {
                    // Only metering's ids are packed, and they have one format.
                    Some(_) if crate::codec::row_pack::is_pack(record.headers.clone()) => None,
                    Some(value) if !self.serdes.is_current(value) => old.insert(key.to_vec(), record.offset),
                    _ => old.remove(key),
                };
                Ok(())
            })?;
            read_to = end;
        }
        let mut offsets: Vec<i64> = old.into_values().collect();
        offsets.sort_unstable();
        Ok((offsets, read_to))
    }

    fn read(
        &self,
        from: i64,
        to: i64,
        mut visit: impl FnMut(&FetchedRecord<'_>) -> Result<(), MigrateError>,
    ) -> Result<(), MigrateError> {
        let (from, mut visited) = ([(self.partition.clone(), from)], Ok(()));
        self.clients
            .read_between(&from, &[to], Isolation::ReadCommitted, |_, record| {
                visited = visit(&record);
                Ok(visited.is_ok())
            })?;
        visited
    }
}

/// Returns the offset that the next record will get.
fn end_of(clients: &Clients, partition: &TopicPartition) -> Result<i64, MigrateError> {
    let ends = clients.offsets(std::slice::from_ref(partition), OffsetSpec::Latest)?;
    let end = ends.first().map(|(_, end)| *end);
    end.ok_or_else(|| MigrateError::MissingTopic(partition.topic.to_string()))
}
