//! Creates the output topics of a reprocessing run.

use std::collections::BTreeMap;

use super::warnings::configs_of;
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, TopicSpec, own_settings};
use crate::kafka::errors::{ClientError, ClientErrorKind};

/// The timeout of each request, in milliseconds.
const REQUEST_TIMEOUT_MS: u64 = 30_000;

/// Creates each missing output with the settings of the topic that it replaces, but with unlimited retention, because
/// brokers delete by event time and these records are old.
pub(super) fn make(admin: &AdminClient, renamed: &BTreeMap<String, String>) -> ProcessResult {
    let failed = |error: ClientError| Error::Topics {
        message: format!("failed to create the output topics: {error}"),
    };
    let olds: Vec<&str> = renamed.keys().map(String::as_str).collect();
    let mut configs: BTreeMap<String, _> = configs_of(admin, olds.iter().copied())?.into_iter().collect();
    let mut specs = Vec::new();
    for (old, described) in admin.describe_topics(&olds, REQUEST_TIMEOUT_MS).map_err(failed)? {
        let described = match described {
            Ok(described) => described,
            // The original topic has not been written to yet. Brokers may create topics automatically.
            Err(error) if error.kind == ClientErrorKind::UnknownTopic => continue,
            Err(error) => return Err(Box::new(failed(error))),
        };
        let (Some(new), Some(Some(configs))) = (renamed.get(&old), configs.remove(&old)) else {
            continue;
        };
        let set = own_settings(configs).filter(|(name, _)| name != "retention.ms");
        specs.push(TopicSpec {
            name: new.clone(),
            partitions: described.partitions,
            replication_factor: described
                .replicas
                .first()
                .map_or(-1, |replicas| i32::try_from(replicas.assigned).unwrap_or(-1)),
            configs: set.chain([("retention.ms".to_owned(), "-1".to_owned())]).collect(),
        });
    }
    for (topic, made) in admin.create_topics(&specs, REQUEST_TIMEOUT_MS).map_err(failed)? {
        match made {
            Ok(()) => tracing::info!(topic, "created an output topic"),
            Err(error) if error.kind == ClientErrorKind::TopicExists => {}
            Err(error) => return Err(Box::new(failed(error))),
        }
    }
    Ok(())
}
