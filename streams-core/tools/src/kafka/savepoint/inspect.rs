//! Compares existing savepoints with a cluster, for the commands that only read.

use std::collections::BTreeSet;

use streams_core_client::target::group_target;

use super::cluster::KafkaCluster;
use super::{Restore, SavepointError, Savepoints};
use crate::config::{ClientIds, StreamsConfig};
use crate::inspect::doctor::{Finding, Severity};
use crate::kafka::clock::Clock;
use crate::kafka::group::cluster_metadata;
use crate::kafka::upgrade::Clients;
use crate::savepoint::{RestorePlan, expired};
use crate::topology::Topology;

type Result<T> = std::result::Result<T, SavepointError>;

pub(super) fn cluster_id(config: &StreamsConfig) -> Result<Option<String>> {
    let target = group_target(config, &ClientIds::new(config, "savepoint"), 1).map_err(SavepointError::cluster)?;
    let metadata = cluster_metadata(&target, &[], false).map_err(SavepointError::cluster)?;
    Ok(metadata.cluster_id.filter(|id| !id.is_empty()))
}

/// Like [`on_cluster`](Savepoints::on_cluster), with the id that the brokers of `config` report.
///
/// # Errors
/// Fails if they cannot be reached.
pub fn on_cluster_of(savepoints: &Savepoints, config: &StreamsConfig) -> Result<Savepoints> {
    let Some(id) = cluster_id(config)? else {
        return Ok(savepoints.clone());
    };
    let (mut selected, topics) = (savepoints.on_cluster(id), savepoints.topics_without_cluster()?);
    if !topics.is_empty() {
        let (clients, names) = (
            Clients::new(config, "savepoint")?,
            Vec::from_iter(topics.iter().map(String::as_str)),
        );
        for (_, found) in clients.admin.describe_topics(&names, clients.timeout_ms)? {
            selected.topic_ids.extend(found.map(|found| found.topic_id));
        }
    }
    Ok(selected)
}

/// Returns the savepoints that the inputs' retention has passed. Without `config`, it judges by their age.
///
/// # Errors
/// Fails if a request fails.
pub fn expired_savepoints(savepoints: &Savepoints, config: Option<&StreamsConfig>) -> Result<BTreeSet<String>> {
    let now_ms = Clock::new().now_ms();
    let Some(config) = config else {
        return expired(savepoints, None, now_ms);
    };
    let clients = Clients::new(config, "savepoint")?;
    expired(savepoints, Some(&mut KafkaCluster::new(&clients)), now_ms)
}

/// Returns a note for each risk of restoring the newest savepoint, and for anything that would prevent it.
pub(in crate::kafka) fn restore_risks(
    clients: &Clients,
    savepoints: &Savepoints,
    topology: &Topology,
) -> Result<Vec<Finding>> {
    let name = on_cluster_of(savepoints, &clients.config)?.newest()?.name;
    let options = Restore::new(savepoints, &name, topology, &clients.config)
        .copy_complete()
        .options;
    let mut cluster = KafkaCluster::new(clients);
    let layout = cluster.layout(topology)?;
    let plan = RestorePlan::examine(&mut cluster, savepoints, &name, &layout, &options, &mut |_| {})?;
    let note = |reason| Finding {
        rule: "restore-risk",
        severity: Severity::Note,
        subject: name.clone(),
        reason,
        remedy: "`streams savepoint restore` without --apply tests the whole restore".to_owned(),
        link: "savepoints.md#risks",
    };
    let risks = plan.risks().into_iter().map(|risk| risk.to_string());
    Ok(plan.blockers().iter().cloned().chain(risks).map(note).collect())
}
