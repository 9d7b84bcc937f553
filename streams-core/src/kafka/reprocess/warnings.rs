//! Detects topic settings that would spoil a reprocessing run.

use std::collections::{BTreeMap, BTreeSet};

use super::{InputPart, Reprocess, ReprocessWarning};
use crate::TopicPartition;
use crate::codec::{CommitMetadata, HistoryMark, RestoreMarks};
use crate::config::{ProcessingOrder, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicConfig};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::mirrored::Mirrored;
use crate::kafka::redrive::redriven_in;
use crate::kafka::upgrade::Clients;
use crate::topics::retention::retention_ms;
use crate::topology::inputs_of_state;
use streams_core_client::clock::Clock;

/// The timeout of each request, in milliseconds.
const REQUEST_TIMEOUT_MS: u64 = 30_000;

type Configs = BTreeMap<String, TopicConfig>;

pub(super) fn of(
    run: &Reprocess,
    admin: &AdminClient,
    inputs: &BTreeMap<TopicPartition, InputPart>,
    outputs: &BTreeSet<String>,
) -> ProcessResult<Vec<ReprocessWarning>> {
    let mut warnings = Vec::new();
    let read: BTreeSet<&str> = inputs.keys().map(|partition| &*partition.topic).collect();
    for (topic, configs) in configs_of(admin, read.into_iter())? {
        if configs.is_some_and(|configs| is_compacted(&configs)) {
            warnings.push(ReprocessWarning::InputCompacted { topic });
        }
    }
    let is_compacted = |topic: &str| {
        let of_topic = |warning: &ReprocessWarning| matches!(warning, ReprocessWarning::InputCompacted { topic: of } if of == topic);
        warnings.iter().any(of_topic)
    };
    let gone = inputs.iter().filter(|(partition, part)| {
        let from_there = part.oldest > 0 && part.begin == part.oldest;
        from_there && run.until.begin.is_some() && !is_compacted(&partition.topic)
    });
    let gone: Vec<ReprocessWarning> = gone
        .map(|(partition, part)| ReprocessWarning::InputGone {
            partition: partition.clone(),
            oldest: part.oldest,
        })
        .collect();
    warnings.extend(gone);
    warnings.extend(replaced_inputs(run, &run.live, inputs));
    let ranges = inputs
        .iter()
        .map(|(at, part)| (at.clone(), part.begin..part.end))
        .collect();
    warnings.extend(redriven_in(&run.live, &ranges).map(|records| ReprocessWarning::InputRedriven { records }));
    let renamed = run.renamed();
    let age_ms = run.until.oldest_ms().map(|oldest_ms| Clock::new().now_ms() - oldest_ms);
    for (topic, configs) in configs_of(admin, outputs.iter().map(String::as_str))? {
        let is_own = renamed.values().any(|new| *new == topic);
        let Some(configs) = configs else {
            // A redirected output is created by the run.
            if !is_own {
                warnings.push(ReprocessWarning::OutputMissing { topic });
            }
            continue;
        };
        if let (Some(retention_ms), Some(age_ms)) = (retention_ms(|key| value(&configs, key)), age_ms)
            && retention_ms < age_ms
        {
            let topic = topic.clone();
            warnings.push(ReprocessWarning::OutputDeleted { topic, retention_ms });
        }
        if !is_own {
            warnings.push(ReprocessWarning::OutputShared { topic });
        }
    }
    warnings.extend(run.needs_one_thread.then_some(ReprocessWarning::OneProcess));
    if run.config.processing_order != ProcessingOrder::LogTime && matches!(run.live_cutover(), Ok(Some(_))) {
        warnings.push(ReprocessWarning::OtherOrder);
    }
    Ok(warnings)
}

fn replaced_inputs(
    run: &Reprocess,
    live: &StreamsConfig,
    inputs: &BTreeMap<TopicPartition, InputPart>,
) -> Vec<ReprocessWarning> {
    let (needed, mut warnings) = (inputs_of_state(&run.topology), Vec::new());
    if needed.is_empty() || run.start.is_some() {
        return warnings;
    }
    // A run needs no permission on the live application's group and topics.
    let offsets = super::start::committed(live).unwrap_or_default();
    if let Ok(Some(_)) = Clients::new(live, "reprocess").and_then(|clients| Mirrored::find(&clients, &offsets)) {
        let copies = inputs.keys().filter(|at| needed.contains(&*at.topic)).cloned();
        return copies
            .map(|partition| ReprocessWarning::InputReplaced { partition })
            .collect();
    }
    for offset in offsets {
        let metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
        let has_moved = RestoreMarks::of(&metadata).is_some_and(|marks| marks.generation != 0);
        if needed.contains(&*offset.topic)
            && (has_moved || HistoryMark::of(&metadata) == Some(HistoryMark::EarlierTopic))
        {
            let partition = TopicPartition::new(offset.topic, offset.partition);
            warnings.push(ReprocessWarning::InputReplaced { partition });
        }
    }
    warnings
}

fn value<'c>(configs: &'c Configs, key: &str) -> Option<&'c str> {
    configs.get(key)?.value.as_deref()
}

pub(in crate::kafka) fn is_compacted(configs: &Configs) -> bool {
    value(configs, "cleanup.policy").is_some_and(|policy| policy.contains("compact"))
}

/// Returns each topic's configs, or `None` for a topic that does not exist.
pub(in crate::kafka) fn configs_of<'t>(
    admin: &AdminClient,
    topics: impl Iterator<Item = &'t str>,
) -> ProcessResult<Vec<(String, Option<Configs>)>> {
    let topics: Vec<&str> = topics.collect();
    let failed = |error: ClientError| Error::Topics {
        message: format!("failed to describe the topic configs: {error}"),
    };
    let mut found = Vec::new();
    for (topic, configs) in admin.describe_configs_of(&topics, REQUEST_TIMEOUT_MS).map_err(failed)? {
        match configs {
            Ok(configs) => found.push((topic, Some(configs))),
            Err(error) if error.kind == ClientErrorKind::UnknownTopic => found.push((topic, None)),
            Err(error) => return Err(Box::new(failed(error))),
        }
    }
    Ok(found)
}
