//! Deletes processed records of internal topics on a separate thread. A broker responds only when every live replica has
//! deleted them, which a stream thread must not wait for.

use std::collections::{BTreeMap, VecDeque};
use std::sync::mpsc::{self, Receiver, TryRecvError};
use std::time::Duration;

use crate::TopicPartition;
use crate::config::{ProcessingGuarantee, StreamsConfig};
use crate::kafka::admin::AdminClient;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;
use crate::topology::is_repartition_name;

/// How long a stopping stream thread waits for a request in flight.
const LAST_WAIT: Duration = Duration::from_secs(1);

/// For how many purge intervals processed repartition records are kept. A commit that a crash has torn is found only when its tasks
/// start again, and its repair needs the aborted records.
const KEPT_INTERVALS: i64 = 10;

/// Offsets below which records can be deleted.
type Offsets = Vec<(TopicPartition, i64)>;

/// Sends one request at a time.
pub(crate) struct Purger {
    application_id: String,
    /// How long processed repartition records are kept, in milliseconds.
    keep_ms: i64,
    /// The offsets of those records, with the time when they may be deleted.
    kept: VecDeque<(i64, (TopicPartition, i64))>,
    /// The offsets for the next request.
    pending: BTreeMap<TopicPartition, i64>,
    /// The end of the request in flight.
    running: Option<Receiver<()>>,
}

impl Purger {
    pub(crate) fn new(config: &StreamsConfig) -> Self {
        let has_transactions = config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2;
        Purger {
            application_id: config.application_id.clone(),
            keep_ms: (config.repartition_purge_interval_ms)
                .saturating_mul(KEPT_INTERVALS * i64::from(has_transactions)),
            kept: VecDeque::new(),
            pending: BTreeMap::new(),
            running: None,
        }
    }

    /// Deletes the repartition records that were kept long enough.
    pub(super) fn purge_kept(&mut self, admin: &AdminClient, now_ms: i64) {
        if self.kept.front().is_some_and(|(due_ms, _)| *due_ms <= now_ms) || !self.pending.is_empty() {
            self.purge(admin, Vec::new(), now_ms);
        }
    }

    /// Starts a request, or keeps the offsets for the next purge if one is still in flight.
    pub(super) fn purge(&mut self, admin: &AdminClient, before: Offsets, now_ms: i64) {
        for (at, offset) in before {
            match is_repartition_name(&self.application_id, &at.topic) {
                true => self.kept.push_back((now_ms.saturating_add(self.keep_ms), (at, offset))),
                false => drop(self.pending.insert(at, offset)),
            }
        }
        let due = self.kept.partition_point(|(due_ms, _)| *due_ms <= now_ms);
        self.pending.extend(self.kept.drain(..due).map(|(_, offset)| offset));
        if self.pending.is_empty()
            || self
                .running
                .as_ref()
                .is_some_and(|running| running.try_recv() == Err(TryRecvError::Empty))
        {
            return;
        }
        let (admin, before): (_, Offsets) = (admin.clone(), std::mem::take(&mut self.pending).into_iter().collect());
        let (done, running) = mpsc::channel();
        let span = tracing::Span::current();
        let work = move || {
            span.in_scope(|| delete(&admin, &before));
            drop(admin);
            let _ = done.send(());
        };
        self.running = Some(running);
        if let Err(error) = std::thread::Builder::new().name("kafka-purge".to_owned()).spawn(work) {
            tracing::warn!(
                %error,
                "failed to start the purge thread; processed repartition records remain until the next purge"
            );
        }
    }
}

impl Drop for Purger {
    fn drop(&mut self) {
        if let Some(running) = &self.running {
            let _ = running.recv_timeout(LAST_WAIT);
        }
    }
}

fn delete(admin: &AdminClient, before: &[(TopicPartition, i64)]) {
    let errors = match admin.delete_records(before, REQUEST_TIMEOUT_MS) {
        Ok(results) => results.into_iter().filter_map(|(_, result)| result.err()).collect(),
        Err(error) => vec![error],
    };
    if let Some(error) = errors.first() {
        tracing::warn!(%error, errors = errors.len(), "failed to delete processed repartition records; will retry");
    }
}
