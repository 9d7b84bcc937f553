//! Raises the compaction lag of the changelogs of versioned stores, so that the log cleaner removes no version.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::topic_limits::Described;
use super::{Cluster, REQUEST_TIMEOUT_MS};
use crate::kafka::admin::{AdminClient, TopicSpec};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::shell::safeguards::Safeguard;
use crate::kafka::shell::sync::lock;
use crate::topics::alter_command;
use crate::topology::raised_compaction_lag;
use streams_core_client::deadline::Deadline;

/// Raises the lag of a changelog that is about to be created, which needs no AlterConfigs permission. It stays if the brokers
/// would reject that, for example because of their `max.compaction.lag.ms`.
pub(super) fn raise_before_creation(admin: &AdminClient, spec: &mut TopicSpec, deadline: Deadline) {
    let declared = |name: &str| Some(&*spec.configs.iter().find(|(key, _)| key == name)?.1);
    let Some(lag) = raised_compaction_lag(declared) else {
        return;
    };
    let mut raised = spec.clone();
    raised.configs.retain(|(key, _)| *key != lag.0);
    raised.configs.push(lag);
    let results = admin.validate_topics(std::slice::from_ref(&raised), deadline.remaining_ms() / 2 + 1);
    if let Ok([(_, Ok(()))]) = results.as_deref() {
        *spec = raised;
    }
}

impl Cluster {
    /// Raises the lag of existing `changelogs`. A change that the brokers deny is reported with its command. The error is a
    /// request to repeat.
    pub(super) fn raise_compaction_lags(
        &self,
        described: &Described,
        changelogs: &BTreeSet<Arc<str>>,
    ) -> Result<(), ClientError> {
        let mut denied = lock(&self.keeps_compaction_lag);
        for (topic, configs) in described {
            let Ok(configs) = configs else { continue };
            if !changelogs.contains(&**topic) {
                continue;
            }
            let Some((name, lag_ms)) = raised_compaction_lag(|name| configs.get(name)?.value.as_deref()) else {
                self.conditions().safeguard_works(Safeguard::CompactionLag, topic);
                continue;
            };
            if denied.contains(topic) {
                continue;
            }
            let setting = [(name.clone(), lag_ms.clone())];
            match self.admin.set_configs(topic, &setting, REQUEST_TIMEOUT_MS) {
                Ok(()) => tracing::info!(
                    topic,
                    lag_ms,
                    "raised the compaction lag of a versioned store's changelog"
                ),
                Err(error) if error.kind.is_transient() || error.kind == ClientErrorKind::UnknownTopic => {
                    return Err(error);
                }
                Err(error) => {
                    let remedy = alter_command(topic, &[(&name, &lag_ms)]);
                    let cause = format!("{error}; run {remedy}");
                    self.conditions()
                        .safeguard_fails(Safeguard::CompactionLag, topic, cause);
                    denied.insert(topic.clone());
                }
            }
        }
        Ok(())
    }
}
