//! Deletes processed records of internal topics on a separate thread. A broker responds only when every live replica has
//! deleted them, which a stream thread must not wait for.

use std::collections::BTreeMap;
use std::sync::mpsc::{self, Receiver, TryRecvError};
use std::time::Duration;

use crate::TopicPartition;
use crate::kafka::admin::AdminClient;
use crate::kafka::shell::cluster::REQUEST_TIMEOUT_MS;

/// How long a stopping stream thread waits for a request in flight.
const LAST_WAIT: Duration = Duration::from_secs(1);

/// Offsets below which records can be deleted.
type Offsets = Vec<(TopicPartition, i64)>;

/// Sends one request at a time.
#[derive(Default)]
pub(crate) struct Purger {
    /// The offsets for the next request.
    pending: BTreeMap<TopicPartition, i64>,
    /// The end of the request in flight.
    running: Option<Receiver<()>>,
}

impl Purger {
    pub(super) fn purge(&mut self, admin: &AdminClient, before: Offsets) {
        self.pending.extend(before);
        self.send_pending(admin);
    }

    /// Starts a request for the pending offsets, unless one is still in flight.
    pub(super) fn send_pending(&mut self, admin: &AdminClient) {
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
