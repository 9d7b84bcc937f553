//! Creates the topic for the [copy of the offsets](crate::codec::offset_copy).

use super::logs::retry;
use crate::codec::offset_copy::topic_name;
use crate::config;
use crate::config::StreamsConfig;
use crate::kafka::admin::{AdminClient, TopicOperation, TopicSpec};
use crate::kafka::errors::{ClientError, ClientErrorKind};
use crate::kafka::shell::cluster::{REQUEST_TIMEOUT_MS, failure_of};
use crate::runtime::{CallFailure, FailureClass};

const TIMESTAMP_TYPE: &str = "message.timestamp.type";

/// Returns the id of the topic, which is created if it is missing. The inner error explains why the application must
/// run without it.
pub(super) fn prepare(admin: &AdminClient, config: &StreamsConfig) -> Result<Result<[u8; 16], String>, CallFailure> {
    let name = topic_name(&config.application_id);
    match find_or_create(admin, config, &name) {
        Ok(Some(id)) => match admin.forbidden(TopicOperation::Write, &[&name], REQUEST_TIMEOUT_MS) {
            Ok(forbidden) if forbidden.is_empty() => Ok(Ok(id)),
            Ok(_) => Ok(Err(format!("grant Write on topic {name}"))),
            Err(error) => classify(&error),
        },
        Ok(None) => Err(retry(format!("{name} is not in the metadata yet"))),
        Err(error) => classify(&error),
    }
}

fn classify<T>(error: &ClientError) -> Result<Result<T, String>, CallFailure> {
    let failure = failure_of(error);
    match failure.class {
        FailureClass::Retriable => Err(failure),
        _ => Ok(Err(failure.message)),
    }
}

fn find_or_create(admin: &AdminClient, config: &StreamsConfig, name: &str) -> Result<Option<[u8; 16]>, ClientError> {
    let find = || match admin.describe_topics(&[name], REQUEST_TIMEOUT_MS)?.pop() {
        Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => Err(error),
        found => Ok(found.and_then(|(_, topic)| Some(topic.ok()?.topic_id))),
    };
    if let Some(id) = find()? {
        return Ok(Some(id));
    }
    let mut configs = config::topic_configs(config).clone();
    // Its delivery reports then show the brokers' clock.
    if !configs.get(TIMESTAMP_TYPE).is_some_and(String::is_empty) {
        configs.insert(TIMESTAMP_TYPE.to_owned(), "LogAppendTime".to_owned());
    }
    configs.insert("cleanup.policy".to_owned(), "compact".to_owned());
    let spec = TopicSpec {
        name: name.to_owned(),
        partitions: 1,
        replication_factor: config.replication_factor,
        configs: configs.into_iter().collect(),
    };
    // Compaction removes aborted manifests, which the next owner of their tasks must still find.
    let lag = [("min.compaction.lag.ms", "600000")];
    match admin.create_short_log(&spec, &lag, REQUEST_TIMEOUT_MS) {
        Err(error) if error.kind != ClientErrorKind::TopicExists => Err(error),
        _ => find(),
    }
}
