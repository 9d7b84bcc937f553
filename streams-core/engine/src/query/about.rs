//! Metadata about stores and the instances that host them.

use streams_state::StoreKind;

use super::local::Place;
use super::{HostInfo, KeyQueryMetadata, LocalStores, QueryError};
use crate::TaskId;
use crate::topology::{StoreDefinition, Topology, stores_of};

/// A description of a store, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreInfo {
    /// Its name.
    pub name: String,
    /// `key-value`, `window`, `session`, `versioned` or `ttl`.
    pub kind: &'static str,
    /// The key and value formats ([`Serde::format`](crate::Serde::format)), if known.
    pub formats: Option<(String, String)>,
    /// The partition count; `None` if unknown or the store is global.
    pub partitions: Option<i32>,
    /// Whether it is a global store.
    pub global: bool,
}

pub(super) fn kind_name(kind: StoreKind) -> &'static str {
    match kind {
        StoreKind::Window { .. } => "window",
        StoreKind::Session { .. } => "session",
        StoreKind::Versioned { .. } => "versioned",
        StoreKind::Expiring { .. } => "ttl",
        _ => "key-value",
    }
}

impl LocalStores {
    /// Returns the topology that defines the stores.
    #[must_use]
    pub fn topology(&self) -> &Topology {
        &self.topology
    }

    /// Returns all stores of the topology, sorted by name.
    #[must_use]
    pub fn infos(&self) -> Vec<StoreInfo> {
        let info =
            |definition: &StoreDefinition| Self::info_of(definition, self.known_partitions(&definition.spec.name));
        stores_of(&self.topology).map(info).collect()
    }

    /// Returns a store's description, including its partition count.
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`]; [`QueryError::Moving`] while the number of partitions is not known.
    pub fn info(&self, store: &str) -> Result<StoreInfo, QueryError> {
        let place = self.place(store)?;
        let partitions = place.sub.map(|_| self.partitions(store)).transpose()?;
        Ok(Self::info_of(place.definition, partitions))
    }

    fn info_of(definition: &StoreDefinition, partitions: Option<i32>) -> StoreInfo {
        let mut formats = definition.factory.formats();
        if let Some((formats, computed)) = formats.as_mut().zip(definition.factory.computed_values()) {
            formats.value = computed.format.clone();
        }
        // The factory's key format also names the rule of calendar windows, which is not part of a key.
        if let Some((formats, serdes)) = formats.as_mut().zip(definition.factory.serdes()) {
            let [key, _] = serdes.formats();
            formats.key = key;
        }
        StoreInfo {
            name: definition.spec.name.clone(),
            kind: kind_name(definition.spec.kind),
            formats: formats.map(|formats| (formats.key.format, formats.value.format)),
            partitions,
            global: definition.global,
        }
    }

    /// Returns this instance's `application.server`.
    #[must_use]
    pub fn own_host(&self) -> Option<HostInfo> {
        self.board.own_host()
    }

    /// Returns the partition and hosts of a key. Java: `queryMetadataForKey`.
    ///
    /// # Errors
    /// As [`partition_of`](Self::partition_of).
    pub fn metadata_of_key(&self, store: &str, key: &[u8]) -> Result<KeyQueryMetadata, QueryError> {
        let partition = self.partition_of(store, key)?;
        self.metadata_of_partition(store, partition)
    }

    /// Returns the hosts of a store partition. For a global store, the active host is this instance.
    ///
    /// # Errors
    /// [`QueryError::NoSuchStore`].
    pub fn metadata_of_partition(&self, store: &str, partition: i32) -> Result<KeyQueryMetadata, QueryError> {
        let (hosts, sub) = (self.board.hosts(), self.place(store)?.sub);
        let task = sub.map(|sub| TaskId::new(sub.id, partition));
        Ok(KeyQueryMetadata {
            partition,
            active_host: match task {
                Some(task) => hosts.active(task).cloned(),
                None => self.board.own_host(),
            },
            standby_hosts: task.map_or_else(Vec::new, |task| hosts.standbys(task).cloned().collect()),
        })
    }

    /// Returns whether `partitions` covers all partitions of the store.
    pub(super) fn are_all(&self, store: &str, partitions: usize) -> bool {
        let Ok(Place { sub: Some(sub), .. }) = self.place(store) else {
            return true;
        };
        self.board
            .tasks_of(sub.id)
            .is_some_and(|count| usize::try_from(count) == Ok(partitions))
    }

    /// Returns the topic name that is passed to serdes: the changelog's.
    pub(super) fn topic_of(&self, place: Place<'_>) -> String {
        let name = &place.definition.spec.name;
        match &place.definition.changelog {
            Some(changelog) => match &changelog.source_topic {
                Some(topic) => topic.to_string(),
                None => format!("{}-{name}-changelog", self.plan.application_id),
            },
            None => name.clone(),
        }
    }
}
