//! The consumer: explicit assignments, batches grouped by partition, offsets of groups and logs.
//!
//! It never subscribes, stores offsets or commits: membership and positions belong to the runtime.

mod offsets;
mod slot;

use std::fmt;
use std::sync::Arc;

use super::client_log;
use super::deadline::Deadline;
use super::defaults;
use super::errors::{ClientError, fetch_error_kind};
use super::ffi::client::{Client, Kind};
use super::ffi::consume::{MessageBuffer, SignalledQueue};
use super::ffi::error::{NativeError, code};
use super::ffi::list::PartitionList;
use super::ffi::produce::Topic;
use super::ffi::signal::{Signal, Waker, Woken};
use super::properties::ClientProperties;
use crate::fetch::{FetchError, Fetched, PartitionId};
use streams_core_engine::publish::ClientReport;

pub use offsets::CommittedOffset;
use slot::{Slot, fetch_error};

/// The maximum records per queue read, and so per [`PartitionBatch`](crate::fetch::PartitionBatch).
pub const MAX_BATCH_RECORDS: usize = 4096;

/// A partition to read, from an offset given explicitly.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AssignedPartition {
    /// The topic.
    pub topic: String,
    /// The partition number.
    pub partition: i32,
    /// The first offset to read, ≥ 0. The caller decides how to reset a missing or rejected offset.
    pub start_offset: i64,
    /// The id that labels this partition's records, marks and errors.
    pub id: PartitionId,
    /// The incarnation that accompanies that id.
    pub incarnation: u64,
}

/// A consumer that reads assigned partitions in batches.
///
/// A partition's records arrive in log order, and an end-of-partition mark follows the records before it. Records
/// fetched under a replaced assignment are never returned.
///
/// Java counterpart: the consumer of `org.apache.kafka.streams.processor.internals.StreamThread`.
pub struct BatchConsumer {
    pub(crate) client: Arc<Client>,
    events: SignalledQueue,
    slots: Vec<Slot>,
    next: usize,
    waker: Arc<Waker>,
    buffer: MessageBuffer,
    group_id: String,
    /// Handles of the topics whose metadata was prefetched, by name.
    known: Vec<(String, Topic)>,
}

impl fmt::Debug for BatchConsumer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BatchConsumer")
            .field("group_id", &self.group_id)
            .field("assigned", &self.slots.len())
            .finish_non_exhaustive()
    }
}

impl BatchConsumer {
    /// Creates a consumer from librdkafka properties; see [`defaults`] for the others. `group.id` is required even if
    /// no group offsets are read, because librdkafka assigns no partitions without it.
    ///
    /// # Errors
    /// Fails if `group.id` is missing or librdkafka rejects a property.
    pub fn new(config: impl Into<ClientProperties>) -> Result<Self, ClientError> {
        let config = config.into();
        const MAKING: &str = "creating a consumer";
        let group_id = config
            .iter()
            .rev()
            .find(|(name, _)| name == "group.id")
            .map(|(_, value)| value.clone());
        let group_id = group_id.ok_or_else(|| ClientError::invalid(MAKING, "", "group.id is not set"))?;
        let failed = |error| ClientError::new(MAKING, &group_id, error);
        let merged = defaults::merge(defaults::CONSUMER, &config, defaults::CONSUMER_MANDATORY);
        let client = Arc::new(Client::new(Kind::Consumer, &config.with(merged)).map_err(failed)?);
        client.poll_set_consumer().map_err(failed)?;
        let waker = Arc::new(Waker::default());
        let events = SignalledQueue::of_consumer(&client, Signal::new(Arc::clone(&waker))).map_err(failed)?;
        let buffer = MessageBuffer::new(MAX_BATCH_RECORDS);
        Ok(BatchConsumer {
            client,
            events,
            slots: Vec::new(),
            next: 0,
            waker,
            buffer,
            group_id,
            known: Vec::new(),
        })
    }

    /// Prefetches the metadata of topics that will be assigned. librdkafka looks up a known topic's leaders as soon as
    /// it connects, but otherwise up to a second after the assignment. A missing topic is not an error; its lookup is
    /// retried.
    pub fn know<'t>(&mut self, topics: impl IntoIterator<Item = &'t str>) {
        for name in topics {
            if self.known.iter().any(|(known, _)| known == name) {
                continue;
            }
            match Topic::new(&self.client, name) {
                Ok(topic) => self.known.push((name.to_owned(), topic)),
                Err(error) => tracing::debug!(
                    topic = name,
                    ?error,
                    "failed to prefetch the topic's partition leaders; will look them up later"
                ),
            }
        }
    }

    /// Replaces the entire assignment and resumes paused partitions. All fetched records are dropped, so partitions
    /// that stay assigned are read again from their new start offset.
    ///
    /// # Errors
    /// Fails on a negative start offset or if librdkafka rejects the assignment. The new partitions are not assigned.
    pub fn assign(&mut self, partitions: &[AssignedPartition]) -> Result<(), ClientError> {
        let list = start_list(partitions)?;
        self.client.assign(None).map_err(|error| assign_error("", error))?;
        self.discard_slots(|_| true);
        let slots = self.new_slots(partitions)?;
        self.client
            .assign(Some(&list))
            .map_err(|error| assign_error("", error))?;
        self.slots = slots;
        Ok(())
    }

    /// Adds partitions to the assignment without affecting the others.
    ///
    /// # Errors
    /// Fails without adding any on a negative start offset, an already assigned partition or a librdkafka error.
    pub fn incremental_assign(&mut self, partitions: &[AssignedPartition]) -> Result<(), ClientError> {
        if partitions.is_empty() {
            return Ok(());
        }
        let known = |new: &AssignedPartition| {
            self.slots.iter().any(|slot| {
                slot.partition.id == new.id
                    || (slot.partition.partition == new.partition && slot.partition.topic == new.topic)
            })
        };
        if let Some(twice) = partitions.iter().find(|new| known(new)) {
            let subject = format!("{}-{}", twice.topic, twice.partition);
            return Err(ClientError::invalid(
                ASSIGNING,
                subject,
                "the partition or its id is already assigned",
            ));
        }
        let list = start_list(partitions)?;
        let slots = self.new_slots(partitions)?;
        self.client
            .incremental_assign(&list)
            .map_err(|error| assign_error("", error))?;
        self.slots.extend(slots);
        Ok(())
    }

    /// Unassigns partitions and drops their fetched records. Unknown ids are ignored.
    ///
    /// # Errors
    /// Fails if librdkafka rejects the change.
    pub fn incremental_unassign(&mut self, ids: &[PartitionId]) -> Result<(), ClientError> {
        let leaving = |slot: &Slot| ids.contains(&slot.partition.id);
        let gone: Vec<_> = self
            .slots
            .iter()
            .filter(|slot| leaving(slot))
            .map(|slot| slot.partition.clone())
            .collect();
        if gone.is_empty() {
            return Ok(());
        }
        let list = start_list(&gone)?;
        self.client
            .incremental_unassign(&list)
            .map_err(|error| assign_error("", error))?;
        self.discard_slots(leaving);
        Ok(())
    }

    /// Stops returning records of these partitions. Fetched records are kept, up to the limits of the partition's
    /// queue, so pausing costs nothing.
    pub fn pause(&mut self, ids: &[PartitionId]) {
        self.set_paused(ids, true);
    }

    /// Resumes returning records of these partitions.
    pub fn resume(&mut self, ids: &[PartitionId]) {
        self.set_paused(ids, false);
    }

    /// Omits the headers from these partitions' records. librdkafka allocates a buffer to read a record's headers, even
    /// if it has none.
    pub fn leave_out_headers(&mut self, ids: &[PartitionId]) {
        for slot in self.slots.iter_mut().filter(|slot| ids.contains(&slot.partition.id)) {
            slot.with_headers = false;
        }
    }

    fn set_paused(&mut self, ids: &[PartitionId], paused: bool) {
        for slot in self.slots.iter_mut().filter(|slot| ids.contains(&slot.partition.id)) {
            slot.paused = paused;
        }
    }

    /// Appends up to `max` records to `out`, waiting up to `timeout_ms` if nothing is available. Returns the number of
    /// records. End-of-partition marks and errors are appended too, so `out` may grow when the result is 0.
    ///
    /// # Errors
    /// Fails only on a fatal client error. Partition errors are elements of `out`.
    pub fn fetch(&mut self, max: usize, timeout_ms: u64, out: &mut Vec<Fetched>) -> Result<usize, ClientError> {
        self.client.keep_a_broker();
        let before = out.len();
        let deadline = Deadline::after_ms(timeout_ms);
        loop {
            self.serve_events(out);
            let records = self.sweep(max, out);
            let remaining_ms = deadline.remaining_ms();
            if out.len() > before || remaining_ms == 0 {
                return match self.client.fatal_error() {
                    Some((code, message)) if out.len() == before => {
                        let error = NativeError {
                            fatal: true,
                            ..NativeError::new(code, message)
                        };
                        Err(ClientError::new("fetching", "", error))
                    }
                    _ => Ok(records),
                };
            }
            if self.waker.wait(remaining_ms) == Woken::Interrupt {
                return Ok(records);
            }
        }
    }

    /// Returns a handle with which another thread can interrupt a waiting [`fetch`](Self::fetch) at any time.
    #[must_use]
    pub fn wake_handle(&self) -> WakeHandle {
        WakeHandle(Arc::clone(&self.waker))
    }

    /// Takes the latest statistics as JSON. Requires `statistics.interval.ms` and calls to [`fetch`](Self::fetch).
    #[must_use]
    pub fn take_statistics(&self) -> Option<String> {
        self.client.take_statistics()
    }

    /// Takes the metric values from the latest [statistics](Self::take_statistics).
    pub fn take_report(&self) -> Option<ClientReport> {
        crate::metrics::statistics::read(&self.take_statistics()?)
    }

    /// Returns the client's failed logins.
    #[must_use]
    pub fn logins(&self) -> &crate::logins::Logins {
        self.client.logins()
    }

    fn new_slots(&self, partitions: &[AssignedPartition]) -> Result<Vec<Slot>, ClientError> {
        let slot = |partition: &AssignedPartition| {
            let signal = Signal::new(Arc::clone(&self.waker));
            let queue = SignalledQueue::of_partition(&self.client, &partition.topic, partition.partition, signal)
                .map_err(|error| assign_error(&partition.topic, error))?;
            Ok(Slot {
                partition: partition.clone(),
                queue,
                paused: false,
                with_headers: true,
            })
        };
        partitions.iter().map(slot).collect()
    }

    /// Drops the slots of partitions that were just unassigned. Their queues are read to discard the outdated records,
    /// which would otherwise stay in memory and count against the queue's limits.
    fn discard_slots(&mut self, leaving: impl Fn(&Slot) -> bool) {
        let (gone, kept): (Vec<_>, Vec<_>) = std::mem::take(&mut self.slots)
            .into_iter()
            .partition(|slot| leaving(slot));
        self.slots = kept;
        for slot in gone {
            while slot.queue.take(&mut self.buffer, MAX_BATCH_RECORDS).len() == MAX_BATCH_RECORDS {}
        }
    }

    /// Logs and appends the errors that concern no partition, and serves statistics and log callbacks.
    fn serve_events(&mut self, out: &mut Vec<Fetched>) {
        if !self.events.signal().take() {
            return;
        }
        let before = out.len();
        let messages = self.events.take(&mut self.buffer, MAX_BATCH_RECORDS);
        if messages.len() == MAX_BATCH_RECORDS {
            self.events.signal().keep();
        }
        for message in messages.iter().filter(|message| message.code() != code::NO_ERROR) {
            out.push(Fetched::Error(fetch_error(None, &message)));
        }
        drop(messages);
        self.take_errors(None, out);
        for fetched in out.iter().skip(before) {
            if let Fetched::Error(error) = fetched {
                client_log::error(&self.client.name(), error.kind, &error.message);
            }
        }
    }

    /// Appends the errors raised while a queue was read, attributing them to that queue's partition.
    fn take_errors(&self, partition: Option<(PartitionId, u64)>, out: &mut Vec<Fetched>) {
        for error in self.client.take_errors() {
            let kind = fetch_error_kind(error.code, -1);
            out.push(Fetched::Error(FetchError {
                partition,
                kind,
                message: error.message,
            }));
        }
    }

    /// Reads every partition that has messages. Each call starts with the next partition, so that none is starved.
    fn sweep(&mut self, max: usize, out: &mut Vec<Fetched>) -> usize {
        let mut records = 0;
        let count = self.slots.len();
        let first = self.next;
        self.next = if first + 1 < count { first + 1 } else { 0 };
        for index in (first..count).chain(0..first.min(count)) {
            let Some(slot) = self.slots.get(index).filter(|slot| !slot.paused) else {
                continue;
            };
            if records >= max {
                break;
            }
            if slot.queue.signal().take() {
                records += slot.read(&mut self.buffer, max - records, out);
                self.take_errors(Some((slot.partition.id, slot.partition.incarnation)), out);
            }
        }
        records
    }

    /// Returns how many metadata responses this consumer has received. Each is counted before the consumer acts on it.
    pub fn metadata_responses(&self) -> u64 {
        self.client.metadata_responses()
    }
}

/// A handle that interrupts a waiting [`BatchConsumer::fetch`] from another thread.
#[derive(Clone, Debug)]
pub struct WakeHandle(Arc<Waker>);

impl WakeHandle {
    /// Makes the current `fetch`, or else the next one that would wait, return immediately.
    pub fn wake(&self) {
        self.0.interrupt();
    }
}

const ASSIGNING: &str = "assigning";

fn assign_error(subject: &str, error: NativeError) -> ClientError {
    ClientError::new(ASSIGNING, subject, error)
}

fn start_list(partitions: &[AssignedPartition]) -> Result<PartitionList, ClientError> {
    let mut list = PartitionList::with_capacity(partitions.len()).map_err(|error| assign_error("", error))?;
    for partition in partitions {
        let subject = format!("{}-{}", partition.topic, partition.partition);
        if partition.start_offset < 0 {
            let message = format!(
                "start offset {} is a logical offset; resolve it to an absolute offset first",
                partition.start_offset
            );
            return Err(ClientError::invalid(ASSIGNING, subject, message));
        }
        list.add(&partition.topic, partition.partition, partition.start_offset, -1)
            .map_err(|error| assign_error(&subject, error))?;
    }
    Ok(list)
}
