//! Keeps an instance from using local state from before the restore of a savepoint.
//!
//! A restore needs an empty group, so one check before the first state is opened covers active tasks, standbys and warm-ups.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};

use streams_state::{LastRestore, StateDirectory};

use crate::TopicPartition;
use crate::codec::{CommitMetadata, MetadataKind, RestoreMarks};
use crate::config::StreamsConfig;
use crate::error::{Error, ProcessResult};
use crate::kafka::group::{GroupTarget, offsets_so_far};
use crate::kafka::mirrored::copied_offsets;
use crate::kafka::shell::sync::lock;
use crate::membership::MembershipError;
use crate::record::GroupOffset;
use crate::runtime::{CallFailure, FailureClass};
use crate::topology::is_repartition_name;

/// The restores of an instance's application.
pub(crate) struct Restores {
    config: StreamsConfig,
    directory: Arc<StateDirectory>,
    /// Held while the state is moved.
    moving: Mutex<()>,
    /// The restore that the state directory follows, once that is checked.
    last: OnceLock<Option<LastRestore>>,
}

impl Restores {
    pub(super) fn new(config: &StreamsConfig, directory: &Arc<StateDirectory>) -> Self {
        Restores {
            config: config.clone(),
            directory: Arc::clone(directory),
            moving: Mutex::new(()),
            last: OnceLock::new(),
        }
    }

    /// Moves the local state aside if the group has a newer restore. The inner error means that there is no verdict yet.
    pub(crate) fn check_once(&self, target: &GroupTarget) -> ProcessResult<Result<(), CallFailure>> {
        if self.last.get().is_some() {
            return Ok(Ok(()));
        }
        let mut offsets = match offsets_so_far(target) {
            Err(error @ MembershipError::Unreachable { .. }) => {
                return Ok(Err(CallFailure {
                    class: FailureClass::Retriable,
                    code: "START_UP_AUDIT".to_owned(),
                    message: error.to_string(),
                }));
            }
            // The audit reports offsets that cannot be listed.
            found => found.unwrap_or_default(),
        };
        let is_manual = |offset: &GroupOffset| MetadataKind::of(&offset.metadata) == MetadataKind::Absent;
        if offsets.iter().any(is_manual) || self.config.allow_input_replay.is_some() {
            match copied_offsets(&self.config) {
                Ok(copies) => offsets.extend(copies),
                Err(error) => tracing::debug!(%error, "failed to read the restore marks in the copy of the offsets"),
            }
        }
        let _moving = lock(&self.moving);
        if self.last.get().is_none() {
            let mut last = LastRestore::of(&self.directory);
            if let Some(newer) = self.newer_than(last.as_ref(), &offsets) {
                let task = "this process".to_owned();
                let moved = newer.replace_state(&self.directory);
                if let Some(path) = moved.map_err(|source| Error::State { task, source })? {
                    tracing::warn!(
                        path = %path.display(),
                        "moved aside the local state from before the restore of a savepoint; delete it when it is no longer needed"
                    );
                }
                last = Some(newer);
            }
            let _ = self.last.set(last);
        }
        Ok(Ok(()))
    }

    /// Fails if there was a restore after the first check, while the instance was cut off from its group.
    pub(crate) fn check_again(&self, offsets: &[GroupOffset]) -> ProcessResult {
        if self.newer_than(self.last(), offsets).is_none() {
            return Ok(());
        }
        let message =
            "a savepoint was restored while this instance was running, so its state is outdated; restart the instance";
        Err(Box::new(Error::Topics {
            message: message.to_owned(),
        }))
    }

    fn last(&self) -> Option<&LastRestore> {
        self.last.get()?.as_ref()
    }

    /// Returns the marks of the external inputs.
    pub(crate) fn marks(&self) -> BTreeMap<TopicPartition, RestoreMarks> {
        let mut all = BTreeMap::new();
        let Some(last) = self.last() else { return all };
        for (topic, generations) in &last.generations {
            for (partition, generation) in generations {
                let marks = RestoreMarks {
                    restored_ms: last.restored_ms,
                    saved_ms: last.saved_ms,
                    generation: *generation,
                };
                all.insert(TopicPartition::new(&**topic, *partition), marks);
            }
        }
        all
    }

    /// Returns the last finished restore in the offsets, if it is newer than `known`.
    fn newer_than(&self, known: Option<&LastRestore>, offsets: &[GroupOffset]) -> Option<LastRestore> {
        let mut marked = Vec::new();
        for offset in offsets {
            let metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
            if metadata.successor().is_some() {
                return None;
            }
            marked.extend(RestoreMarks::of(&metadata).map(|marks| (offset, marks)));
        }
        marked.sort_by_key(|(_, marks)| marks.restored_ms);
        let (_, newest) = marked.last()?;
        let mut last = LastRestore::new(newest.restored_ms, newest.saved_ms);
        for (offset, marks) in marked {
            if !is_repartition_name(&self.config.application_id, &offset.topic) {
                let generations = last.generations.entry(offset.topic.clone()).or_default();
                generations.insert(offset.partition, marks.generation);
            }
        }
        known
            .is_none_or(|known| known.restored_ms < last.restored_ms)
            .then_some(last)
    }
}
