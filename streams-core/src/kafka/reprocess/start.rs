//! Starts a reprocessing run from a savepoint.

use std::collections::BTreeMap;

use streams_core_client::target::group_target;

use super::ReprocessWarning;
use crate::TopicPartition;
use crate::codec::{CommitMetadata, RestoreMarks};
use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::group::offsets_so_far;
use crate::kafka::savepoint::{Progress, Restore, RiskKind, SavepointError, Savepoints};
use crate::record::GroupOffset;
use crate::topology::Topology;

type Offsets = BTreeMap<TopicPartition, i64>;

#[derive(Clone)]
pub(super) struct Start {
    pub(super) savepoints: Savepoints,
    pub(super) name: String,
}

pub(super) fn committed(config: &StreamsConfig) -> ProcessResult<Vec<GroupOffset>> {
    let offsets = offsets_so_far(&group_target(config, &ClientIds::new(config, "reprocess"), 1)?);
    Ok(offsets.map_err(|error| Error::Membership {
        message: error.to_string(),
    })?)
}

fn failed(error: impl ToString) -> Error {
    Error::Config {
        message: error.to_string(),
    }
}

impl Start {
    /// Returns the offsets from which the run would continue, and a warning if its state would lack redriven records.
    pub(super) fn plan(
        &self,
        topology: &Topology,
        config: &StreamsConfig,
    ) -> ProcessResult<(Offsets, Option<ReprocessWarning>)> {
        if let Some(offsets) = self.restored(config)? {
            return Ok((offsets, None));
        }
        let planned = self.restore(topology, config).plan(|_| {});
        let planned = planned.map_err(|error| self.refused(&error, config))?;
        let offsets = planned
            .offsets
            .into_iter()
            .map(|it| (TopicPartition::new(it.topic, it.partition), it.to));
        let undone = planned
            .risks
            .into_iter()
            .find(|risk| risk.kind == RiskKind::UndoneRedrive);
        Ok((
            offsets.collect(),
            undone.map(|risk| ReprocessWarning::RedriveUndone {
                problem: risk.description,
            }),
        ))
    }

    /// Restores the savepoint, unless an earlier attempt has.
    pub(super) fn apply(
        &self,
        topology: &Topology,
        config: &StreamsConfig,
        progress: impl FnMut(&Progress),
    ) -> ProcessResult {
        if self.restored(config)?.is_none() {
            let applied = self.restore(topology, config).apply(progress);
            for risk in applied.map_err(|error| self.refused(&error, config))?.risks {
                if matches!(risk.kind, RiskKind::CompactedInput | RiskKind::ChangedGlobalTable) {
                    tracing::warn!(%risk, "the results can differ from the original ones");
                }
            }
        }
        Ok(())
    }

    /// A refusal names flags that only the restore command has.
    fn refused(&self, error: &SavepointError, config: &StreamsConfig) -> Error {
        if !matches!(error, SavepointError::Refused(_)) {
            return failed(error);
        }
        failed(format!(
            "{error}\nTo pass such a flag, add it to `streams savepoint restore {} --as {} --copy-complete --apply`. Then repeat \
             this command",
            self.name, config.application_id
        ))
    }

    fn restore(&self, topology: &Topology, config: &StreamsConfig) -> Restore {
        // A bounded run reads what the inputs have now, and warns of redriven records itself.
        Restore::new(&self.savepoints, &self.name, topology, config)
            .copy_complete()
            .accept(RiskKind::Redriven)
            .accept(RiskKind::CompactedInput)
            .accept(RiskKind::ChangedGlobalTable)
    }

    /// Returns the run's offsets if it has already restored this savepoint.
    fn restored(&self, config: &StreamsConfig) -> ProcessResult<Option<Offsets>> {
        let all = self.savepoints.list().map_err(failed)?;
        let info = all.iter().find(|info| info.name == self.name);
        let info = info.ok_or_else(|| failed(SavepointError::NotFound(self.name.clone())))?;
        let (mut offsets, mut saved_ms) = (Offsets::new(), None);
        for offset in committed(config)? {
            let metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
            if metadata.successor().is_some() {
                return Ok(None);
            }
            saved_ms = saved_ms.or(RestoreMarks::of(&metadata).map(|marks| marks.saved_ms));
            offsets.insert(TopicPartition::new(offset.topic, offset.partition), offset.offset);
        }
        if !offsets.is_empty() && saved_ms != Some(info.time_ms) {
            let (id, name) = (&config.application_id, &self.name);
            return Err(failed(format!(
                "{id} has already run from another start than {name}; choose another application id"
            ))
            .into());
        }
        Ok(saved_ms.map(|_| offsets))
    }
}
