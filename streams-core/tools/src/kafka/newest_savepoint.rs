//! Reads the time of an application's newest savepoint from `<application.id>-savepoints`.

use super::admin::{AdminClient, Isolation, OffsetSpec, TopicOperation};
use super::errors::ClientErrorKind;
use super::upgrade::{Clients, UpgradeError};
use crate::TopicPartition;
use crate::config::StreamsConfig;
use crate::topology::savepoints_topic;

/// The number of offsets before the end that are read. The last ones can be transaction markers or aborted records.
const TAIL: i64 = 16;

/// A reader that fetches from the topic only after it has changed.
#[derive(Debug, Default)]
pub struct NewestSavepoint {
    /// The id and the end offset of the topic at the last read.
    read_at: Option<([u8; 16], i64)>,
    /// The time of the newest savepoint, in milliseconds since the Unix epoch.
    pub time_ms: Option<i64>,
}

impl NewestSavepoint {
    /// Updates the time.
    ///
    /// # Errors
    /// Fails if a broker request fails or the topic may not be read.
    pub fn refresh(
        &mut self,
        admin: &AdminClient,
        config: &StreamsConfig,
        timeout_ms: u64,
    ) -> Result<(), UpgradeError> {
        let topic = savepoints_topic(&config.application_id);
        let id = match admin.describe_topics(&[&topic], timeout_ms)?.pop() {
            Some((_, Ok(found))) => found.topic_id,
            Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => return Err(error.into()),
            _ => return Ok(()),
        };
        let at = TopicPartition::new(&*topic, 0);
        let offset = |which| {
            let listed = admin.list_offsets(std::slice::from_ref(&at), which, Isolation::ReadCommitted, timeout_ms);
            listed.map(|listed| listed.first().map_or(0, |(_, found)| found.offset))
        };
        let end = offset(OffsetSpec::Latest)?;
        if self.read_at == Some((id, end)) {
            return Ok(());
        }
        // A consumer would log the denial.
        if !admin.forbidden(TopicOperation::Read, &[&topic], timeout_ms)?.is_empty() {
            let reason = "Read is not granted".to_owned();
            return Err(UpgradeError::Read { topic, reason });
        }
        let start = offset(OffsetSpec::Earliest)?.max(end - TAIL);
        Clients::new(config, "savepoint-age")?.read_between(
            &[(at, start)],
            &[end],
            Isolation::ReadCommitted,
            |_, record| {
                self.time_ms = Some(record.timestamp_ms);
                Ok(true)
            },
        )?;
        self.read_at = Some((id, end));
        Ok(())
    }
}
