//! The doctor's findings about offsets that an application cannot start from, and about what a savepoint can recover.

use std::collections::BTreeSet;

use super::{DoctorOptions, Facts, Finding, Inspector, Severity};
use crate::codec::{HistoryMark, MetadataKind, UNFINISHED_RESTORE};
use crate::inspect::doctor::{Role, TopicFacts};
use crate::kafka::group::offsets_so_far;
use crate::kafka::mirrored::{Mirrored, metadata_of};
use crate::kafka::newest_savepoint::NewestSavepoint;
use crate::kafka::savepoint::inspect::restore_risks;
use crate::runtime::retired_reason;
use crate::savepoint::Savepoints;
use crate::topology::{InternalTopicDefaults, cumulative_inputs, is_repartition_name, plan_of};
use crate::upgrade::GroupOffset;

const HOUR_MS: i64 = 3_600_000;
const RISKS: &str = "the risks of restoring the newest savepoint";

/// Returns those findings, and adds what cannot be checked to `skipped`.
pub fn examine_recovery(
    inspector: &Inspector,
    options: &DoctorOptions,
    facts: &Facts,
    savepoints: Option<&Savepoints>,
    skipped: &mut Vec<String>,
) -> Vec<Finding> {
    let (clients, id) = (&inspector.clients, &facts.application_id);
    // Other rules report offsets and internal topics that cannot be read.
    let offsets = offsets_so_far(&clients.target).unwrap_or_default();
    let mut findings = unusable_offsets(id, &offsets);
    let topology = options.topology.as_ref();
    let plan = topology.and_then(|topology| plan_of(topology, id, &InternalTopicDefaults::default()).ok());
    if let Ok(Some(mirrored)) = Mirrored::find(clients, &offsets) {
        let has_changelogs = plan.as_ref().map(|plan| {
            plan.subtopologies
                .iter()
                .flat_map(|sub| &sub.changelogs)
                .any(|log| !log.source_topic)
        });
        findings.extend(of_mirror(id, &mirrored, has_changelogs));
    }
    let marked = offsets
        .iter()
        .filter(|offset| HistoryMark::of(&metadata_of(offset)).is_some());
    let cumulative: BTreeSet<&str> = match topology {
        Some(topology) => cumulative_inputs(topology).collect(),
        None => marked.map(|offset| &*offset.topic).collect(),
    };
    if let Some((savepoints, topology)) = savepoints.zip(topology) {
        match restore_risks(clients, savepoints, topology) {
            Ok(notes) => findings.extend(notes),
            Err(error) => skipped.push(format!("{RISKS}: {error}")),
        }
    }
    let mut newest = NewestSavepoint::default();
    if let Err(error) = newest.refresh(&clients.admin, &clients.config, clients.timeout_ms) {
        skipped.push(format!("the age of the newest savepoint: {error}"));
        return findings;
    }
    let age_ms = newest.time_ms.map(|time_ms| facts.now_ms - time_ms);
    if age_ms.is_some() && savepoints.and(topology).is_none() {
        skipped.push(format!("{RISKS}. Pass --location to the application's own binary"));
    }
    for topic in &facts.topics {
        let is_global = plan
            .iter()
            .flat_map(|plan| &plan.global)
            .any(|global| *global.topic == *topic.name);
        let is_input = topic.role == Role::Input && !is_global && !is_repartition_name(id, &topic.name);
        // An application that has not run yet has nothing to save.
        let needs_savepoint = cumulative.contains(&*topic.name) && !offsets.is_empty();
        if is_input && (age_ms.is_some() || needs_savepoint) {
            findings.extend(of_retention(topic, age_ms));
        }
    }
    findings
}

fn unusable_offsets(application_id: &str, offsets: &[GroupOffset]) -> Vec<Finding> {
    let mut findings = Vec::new();
    for offset in offsets
        .iter()
        .filter(|offset| MetadataKind::of(&offset.metadata) == MetadataKind::Damaged)
    {
        findings.push(Finding {
            rule: "damaged-metadata",
            severity: Severity::Error,
            subject: format!("{}-{}", offset.topic, offset.partition),
            reason: "the committed offset has damaged metadata, so the application does not start".to_owned(),
            remedy: "stop all instances and run `streams restore-offsets --apply`".to_owned(),
            link: "changes.md#start-up-guards",
        });
    }
    if offsets
        .iter()
        .any(|offset| metadata_of(offset).successor() == Some(UNFINISHED_RESTORE))
    {
        findings.push(Finding {
            rule: "unfinished-restore",
            severity: Severity::Error,
            subject: application_id.to_owned(),
            reason: retired_reason(application_id, UNFINISHED_RESTORE),
            remedy: "finish the restore; until then the application does not start".to_owned(),
            link: "savepoints.md#restore",
        });
    }
    findings
}

/// `has_changelogs` is `None` without the topology.
fn of_mirror(application_id: &str, mirrored: &Mirrored, has_changelogs: Option<bool>) -> Option<Finding> {
    let (severity, exception) = match (mirrored, has_changelogs) {
        (Mirrored::Offset(_), Some(false)) => return None,
        (Mirrored::Offset(_), None) => (Severity::Warning, ". An application without stores needs neither"),
        _ => (Severity::Error, ""),
    };
    Some(Finding {
        rule: "mirrored",
        severity,
        subject: application_id.to_owned(),
        reason: mirrored.reason(),
        remedy: format!(
            "{}, and run `streams savepoint restore --replace --apply`{exception}",
            mirrored.first_step()
        ),
        link: "savepoints.md#move-to-another-cluster",
    })
}

/// Compares an input's retention with the age of the newest savepoint, if there is one.
fn of_retention(topic: &TopicFacts, age_ms: Option<i64>) -> Option<Finding> {
    if !topic.configs.get("cleanup.policy")?.contains("delete") {
        return None;
    }
    let limit = |key: &str| topic.configs.get(key)?.parse::<i64>().ok().filter(|limit| *limit >= 0);
    let (severity, reason) = match (age_ms, limit("retention.ms"), limit("retention.bytes")) {
        (_, None, None) => return None,
        (None, ..) => (
            Severity::Warning,
            "the state depends on all records of this input, but its retention is finite and there is no savepoint, so lost \
             state could not be computed again"
                .to_owned(),
        ),
        (Some(age_ms), Some(retention_ms), _) if age_ms > retention_ms / 2 => (
            if age_ms > retention_ms { Severity::Error } else { Severity::Warning },
            format!(
                "the newest savepoint is {} h old, and this input keeps records for {} h; a restore needs every record since \
                 its savepoint",
                age_ms / HOUR_MS,
                retention_ms / HOUR_MS
            ),
        ),
        (Some(_), _, Some(bytes)) => (
            Severity::Note,
            format!("retention.bytes={bytes} can delete records that a restore of the newest savepoint needs"),
        ),
        (Some(_), _, None) => return None,
    };
    Some(Finding {
        rule: "savepoint",
        severity,
        subject: topic.name.clone(),
        reason,
        remedy: "run `streams savepoint create` at least twice within the retention, or increase the retention"
            .to_owned(),
        link: "savepoints.md#back-up",
    })
}
