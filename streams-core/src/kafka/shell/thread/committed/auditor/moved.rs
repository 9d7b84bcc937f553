//! The part of the audit that concerns an application which was mirrored or restored.

use super::Auditor;
use crate::TaskId;
use crate::error::{Error, ProcessResult};
use crate::kafka::group::offsets_so_far;
use crate::kafka::mirrored::Mirrored;
use crate::kafka::upgrade::Clients;
use crate::record::GroupOffset;
use crate::runtime::{CallFailure, mirror_error};

impl Auditor {
    /// Moves the local state aside if it is older than a restore. Call it before any state is opened.
    pub(crate) fn check_local_state(&self) -> ProcessResult<Result<(), CallFailure>> {
        self.history.restores.check_once(&self.target)
    }

    /// Fails if the offsets and the state belong to different clusters, or to different restores.
    pub(super) fn check_origin(&self, task: TaskId, offsets: &[GroupOffset]) -> ProcessResult {
        self.history.restores.check_again(offsets)?;
        let mut changelogs = self.plan.subtopologies.iter().flat_map(|sub| &sub.changelogs);
        // The check of the changelogs' ids decides whether those overrides are used up.
        if changelogs.all(|log| log.source_topic || self.settings.accepted.stores.number_of(&log.store) > 0) {
            return Ok(());
        }
        let cluster_id = self.ids.cluster_id.as_deref().unwrap_or_default();
        let id_of = |topic: &str| self.topics.get(topic).map(|topic| topic.id);
        match Mirrored::in_offsets(&self.config.application_id, cluster_id, offsets, id_of) {
            Some(mirrored) => Err(self.error_of(task, &mirrored)),
            None => Ok(()),
        }
    }

    /// Fails if the internal topics are mirrored. Call it when a start-up check has not passed, because those checks mistake
    /// such topics for lost markers or offsets.
    pub(crate) fn blame_mirror(&mut self, task: TaskId) -> ProcessResult {
        if self.has_passed || self.has_own_copy {
            return Ok(());
        }
        let Ok(offsets) = offsets_so_far(&self.target) else {
            return Ok(());
        };
        match Clients::new(&self.config, "audit").and_then(|clients| Mirrored::in_copy(&clients, &offsets)) {
            Ok(Some(mirrored)) => {
                // The inputs have other ids because they are mirrored too.
                self.recreated.clear();
                return Err(self.error_of(task, &mirrored));
            }
            Ok(None) => self.has_own_copy = true,
            Err(error) => tracing::debug!(%error, "failed to check whether the internal topics are mirrored"),
        }
        Ok(())
    }

    fn error_of(&self, task: TaskId, mirrored: &Mirrored) -> Box<Error> {
        let reason = format!("{}. First {}", mirrored.reason(), mirrored.first_step());
        mirror_error(&self.settings, &self.plan, task, &reason)
    }
}
