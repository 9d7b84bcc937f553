//! Reads the cut-over to log time from an application's offsets, and checks its inputs.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::{DoctorOptions, Facts, Finding, InspectError, Inspector, Severity};
use crate::config::ProcessingOrder;
use crate::inspect::doctor::{InputNeeds, Role};
use crate::kafka::group::offsets_so_far;
use crate::runtime::GroupOffsets;
use crate::topology::{InternalTopicDefaults, plan_of};

impl Inspector {
    /// Returns the cut-over that the application has stored, or `None` if it has not run in log-time order.
    pub fn stored_cutover(&self) -> Result<Option<SystemTime>, InspectError> {
        let cutover_ms = GroupOffsets::new(&offsets_so_far(&self.clients.target)?).cutover_ms();
        Ok(cutover_ms.and_then(|ms| UNIX_EPOCH.checked_add(Duration::from_millis(ms.max(0).unsigned_abs()))))
    }

    /// Returns the findings about the cut-over, and about inputs that lack `LogAppendTime` or lose their history. The inputs
    /// whose settings are unknown are described in `skipped`.
    pub fn examine_inputs(&self, options: &DoctorOptions, facts: &Facts, skipped: &mut Vec<String>) -> Vec<Finding> {
        let config = &self.clients.config;
        // Other rules report offsets that cannot be read.
        let offsets = GroupOffsets::new(&offsets_so_far(&self.clients.target).unwrap_or_default());
        let is_log_time = config.processing_order == ProcessingOrder::LogTime || offsets.cutover_ms().is_some();
        let id = &config.application_id;
        let planned = options.topology.as_ref().and_then(|topology| {
            let plan = plan_of(topology, id, &InternalTopicDefaults::default()).ok()?;
            Some(InputNeeds::of(topology, &plan, is_log_time))
        });
        let inputs = planned.unwrap_or_else(|| {
            // The offsets of a classic group do not show which topics are internal.
            let is_internal = |name: &str| crate::topology::is_repartition_name(id, name);
            let inputs = (facts.topics.iter())
                .filter(|topic| is_log_time && topic.role == Role::Input && !is_internal(&topic.name));
            inputs.map(|topic| InputNeeds::in_log_time(&topic.name)).collect()
        });
        let mut findings = Vec::from_iter(offsets.check_cutover(config).err().map(|reason| Finding {
            rule: "cutover",
            severity: Severity::Error,
            subject: "log.time.cutover".to_owned(),
            reason,
            remedy: "correct the setting; until then the application does not start".to_owned(),
            link: "event-time.md#history-and-the-cut-over",
        }));
        for input in inputs {
            let topic = facts
                .topics
                .iter()
                .find(|topic| topic.name == input.topic && topic.partitions > 0);
            match topic.map(|topic| &topic.configs) {
                Some(configs) if configs.is_empty() => {
                    skipped.push(format!(
                        "the timestamps and retention (needs DescribeConfigs): {}",
                        input.topic
                    ));
                }
                Some(configs) => findings.extend(input.findings(|key| configs.get(key).map(String::as_str))),
                None => {}
            }
        }
        findings
    }
}
