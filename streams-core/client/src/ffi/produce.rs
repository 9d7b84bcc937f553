//! Sending records, delivery reports and transactional calls.

use std::ffi::c_void;
use std::marker::PhantomData;
use std::mem::MaybeUninit;
use std::ptr::{self, NonNull};
use std::sync::Arc;

use super::client::Client;
use super::consume::MessageRef;
use super::error::{self, NativeError, check, code};
use super::list::{PartitionList, c_string};
use super::sys::{self, b};
use crate::output::{HeaderIter, OutRecord};

// The opaque pointer of a record carries 64 bits (epoch and slot) through librdkafka and back in its delivery report.
const _: () = assert!(
    usize::BITS == 64,
    "64-bit pointers are required: a record's opaque pointer carries its epoch and slot"
);

/// A topic handle for producing, cached because looking a topic up by name costs a lock and a search per record.
#[derive(Debug)]
pub(crate) struct Topic {
    topic: NonNull<b::rd_kafka_topic_t>,
    client: Arc<Client>,
}

// SAFETY: topic handles are thread-safe, as clients are.
unsafe impl Send for Topic {}

impl Topic {
    pub(crate) fn new(client: &Arc<Client>, name: &str) -> Result<Self, NativeError> {
        let name = c_string(name)?;
        // SAFETY: the handle is alive and the name is copied; without a configuration the client's default is used.
        let topic = unsafe { b::rd_kafka_topic_new(client.as_ptr(), name.as_ptr(), ptr::null_mut()) };
        match NonNull::new(topic) {
            Some(topic) => Ok(Topic {
                topic,
                client: Arc::clone(client),
            }),
            // SAFETY: reads a thread-local number.
            None => Err(NativeError::from_code(unsafe { sys::rd_kafka_last_error() })),
        }
    }

    /// Enqueues a copy of one record. `opaque` is returned in its delivery report.
    ///
    /// A timestamp of 0 means "now" in librdkafka's interface, so the first millisecond of 1970 is sent as 1.
    pub(crate) fn produce(&self, record: &OutRecord<'_>, opaque: u64) -> Result<(), NativeError> {
        use b::rd_kafka_vtype_t as T;
        let mut values = Values::new();
        values.push(
            T::RD_KAFKA_VTYPE_RKT,
            Union {
                rkt: self.topic.as_ptr(),
            },
        );
        values.push(T::RD_KAFKA_VTYPE_PARTITION, Union { i32_: record.partition });
        values.push(
            T::RD_KAFKA_VTYPE_MSGFLAGS,
            Union {
                i: b::RD_KAFKA_MSG_F_COPY,
            },
        );
        let timestamp_ms = if record.timestamp_ms == 0 {
            1
        } else {
            record.timestamp_ms
        };
        values.push(T::RD_KAFKA_VTYPE_TIMESTAMP, Union { i64_: timestamp_ms });
        values.push(
            T::RD_KAFKA_VTYPE_OPAQUE,
            Union {
                ptr: ptr::without_provenance_mut(opaque as usize),
            },
        );
        if let Some(key) = record.key {
            values.push(T::RD_KAFKA_VTYPE_KEY, Union { mem: memory(key) });
        }
        if let Some(value) = record.value {
            values.push(T::RD_KAFKA_VTYPE_VALUE, Union { mem: memory(value) });
        }
        let headers = NativeHeaders::new(&record.headers)?;
        if let Some(headers) = &headers {
            values.push(
                T::RD_KAFKA_VTYPE_HEADERS,
                Union {
                    headers: headers.0.as_ptr(),
                },
            );
        }
        // SAFETY: client and topic are alive, `values` has `len` initialized elements whose pointers live during the
        // call; F_COPY makes librdkafka copy key and value.
        let sent = unsafe {
            error::take(b::rd_kafka_produceva(
                self.client.as_ptr(),
                values.values.as_ptr().cast(),
                values.len,
            ))
        };
        if sent.is_ok() {
            std::mem::forget(headers); // the record owns them now; after a failure they are still ours
        }
        sent
    }

    /// Fetches the topic's metadata, which updates the partitions that this handle accepts.
    pub(crate) fn refresh_metadata(&self, timeout_ms: i32) -> Result<(), NativeError> {
        let (client, mut metadata) = (self.client.as_ptr(), ptr::null());
        // SAFETY: client and topic are alive. On success `metadata` is our own copy.
        unsafe {
            check(sys::rd_kafka_metadata(
                client,
                0,
                self.topic.as_ptr(),
                &raw mut metadata,
                timeout_ms.max(0),
            ))?;
            b::rd_kafka_metadata_destroy(metadata);
        }
        Ok(())
    }
}

impl Drop for Topic {
    fn drop(&mut self) {
        // SAFETY: this is the only owner of the handle, and the client is dropped after it.
        unsafe { b::rd_kafka_topic_destroy(self.topic.as_ptr()) }
    }
}

use b::rd_kafka_vu_s__bindgen_ty_1 as Union;

/// The arguments of one `produceva` call, on the stack and mostly left uninitialized: each is 72 bytes.
struct Values {
    values: [MaybeUninit<b::rd_kafka_vu_t>; 8],
    len: usize,
}

impl Values {
    fn new() -> Self {
        Values {
            values: [const { MaybeUninit::uninit() }; 8],
            len: 0,
        }
    }

    fn push(&mut self, vtype: b::rd_kafka_vtype_t, u: Union) {
        if let Some(value) = self.values.get_mut(self.len) {
            value.write(b::rd_kafka_vu_t { vtype, u });
            self.len += 1;
        }
    }
}

fn memory(bytes: &[u8]) -> b::rd_kafka_vu_s__bindgen_ty_1__bindgen_ty_1 {
    b::rd_kafka_vu_s__bindgen_ty_1__bindgen_ty_1 {
        ptr: bytes.as_ptr().cast_mut().cast(),
        size: bytes.len(),
    }
}

struct NativeHeaders(NonNull<b::rd_kafka_headers_t>);

impl NativeHeaders {
    fn new(headers: &HeaderIter<'_>) -> Result<Option<Self>, NativeError> {
        if headers.is_empty() {
            return Ok(None);
        }
        // SAFETY: a plain allocation; null is checked.
        let made = unsafe { b::rd_kafka_headers_new(8) };
        let made = NonNull::new(made)
            .map(NativeHeaders)
            .ok_or_else(|| NativeError::from_code(code::FAIL))?;
        for (name, value) in headers.clone() {
            let value_ptr = value.map_or(ptr::null(), <[u8]>::as_ptr).cast::<c_void>();
            let (name_len, value_len) = (name.len() as isize, value.unwrap_or_default().len() as isize);
            // SAFETY: the headers are alive; name and value are copied with the lengths given, and a null value with
            // length 0 is Kafka's null.
            check(unsafe {
                sys::rd_kafka_header_add(made.0.as_ptr(), name.as_ptr().cast(), name_len, value_ptr, value_len)
            })?;
        }
        Ok(Some(made))
    }
}

impl Drop for NativeHeaders {
    fn drop(&mut self) {
        // SAFETY: this is the only owner; headers handed to a record were forgotten.
        unsafe { b::rd_kafka_headers_destroy(self.0.as_ptr()) }
    }
}

/// One delivery report.
///
/// It has no message from the broker. `rd_kafka_message_produce_errstr` must not be called: in librdkafka 2.16 it
/// returns a string that `rd_kafka_handle_Produce` has freed before the report is read.
pub(crate) struct Delivery<'e> {
    pub(crate) opaque: u64,
    pub(crate) code: i32,
    pub(crate) offset: i64,
    pub(crate) partition: i32,
    pub(crate) batch: Batch,
    pub(crate) record: MessageRef<'e>,
    /// The timestamp of a record that failed; -1 for a delivered one.
    pub(crate) failed_timestamp_ms: i64,
}

/// The outcome of the batch that a record was sent in.
#[derive(Clone, Copy)]
pub(crate) struct Batch {
    pub(crate) code: i32,
    pub(crate) records: usize,
    /// Whether the records' codes distinguish invalid from valid records. librdkafka does that only if the broker
    /// reports at least two invalid records; with one, every record gets the code of the batch.
    pub(crate) has_own_codes: bool,
}

impl Delivery<'_> {
    /// Returns the size of the key and value in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.record.0.key_len + self.record.0.len) as u64
    }

    /// Returns a key that identifies the partition within one producer, without copying the topic name. This works
    /// because a producer keeps one handle per topic.
    pub(crate) fn partition_key(&self) -> (usize, i32) {
        (self.record.0.rkt.addr(), self.partition)
    }

    pub(crate) fn topic(&self) -> String {
        // SAFETY: the message holds a reference to its topic, which owns the name, until the event is destroyed.
        unsafe { error::text(b::rd_kafka_topic_name(self.record.0.rkt)) }
    }
}

/// A producer's main queue. Polling it returns delivery reports as events and serves callbacks.
#[derive(Debug)]
pub(crate) struct EventQueue {
    queue: NonNull<b::rd_kafka_queue_t>,
    client: Arc<Client>,
}

// SAFETY: queues are thread-safe handles.
unsafe impl Send for EventQueue {}
// SAFETY: see above.
unsafe impl Sync for EventQueue {}

impl EventQueue {
    pub(crate) fn of_producer(client: &Arc<Client>) -> Result<Self, NativeError> {
        // SAFETY: the handle is alive; null is checked.
        let queue = unsafe { b::rd_kafka_queue_get_main(client.as_ptr()) };
        let queue = NonNull::new(queue).ok_or_else(|| NativeError::from_code(code::FAIL))?;
        Ok(EventQueue {
            queue,
            client: Arc::clone(client),
        })
    }

    /// Waits up to `timeout_ms` for a delivery event. Returns `None` on timeout, or after only callbacks,
    /// statistics and errors.
    pub(crate) fn poll(&self, timeout_ms: i32) -> Option<DeliveryEvent<'_>> {
        // SAFETY: the queue is alive; the event is ours.
        let event = NonNull::new(unsafe { b::rd_kafka_queue_poll(self.queue.as_ptr(), timeout_ms) });
        let event = event.map(|event| DeliveryEvent(event, PhantomData))?;
        // SAFETY: the event is alive and owns its strings, which are copied. No callback runs for an event.
        unsafe {
            if b::rd_kafka_event_type(event.0.as_ptr()) == b::RD_KAFKA_EVENT_STATS {
                self.client
                    .keep_statistics(error::text(b::rd_kafka_event_stats(event.0.as_ptr())));
                return None;
            }
            if b::rd_kafka_event_type(event.0.as_ptr()) == b::RD_KAFKA_EVENT_ERROR {
                let reason = error::text(b::rd_kafka_event_error_string(event.0.as_ptr()));
                self.client
                    .note_error(sys::rd_kafka_event_error(event.0.as_ptr()), &reason);
                return None;
            }
        }
        Some(event)
    }

    /// Interrupts a `poll` that is waiting in another thread.
    pub(crate) fn interrupt(&self) {
        // SAFETY: the queue is alive.
        unsafe { b::rd_kafka_queue_yield(self.queue.as_ptr()) }
    }
}

impl Drop for EventQueue {
    fn drop(&mut self) {
        // SAFETY: this is the only owner of the handle.
        unsafe { b::rd_kafka_queue_destroy(self.queue.as_ptr()) }
    }
}

/// An event with delivery reports. librdkafka counts its records as outstanding until it is dropped, so a flush returns
/// only after the reports have been handled.
pub(crate) struct DeliveryEvent<'q>(NonNull<b::rd_kafka_event_t>, PhantomData<&'q EventQueue>);

impl DeliveryEvent<'_> {
    /// Calls `on_delivery` for every report of this event.
    pub(crate) fn for_each(&mut self, mut on_delivery: impl FnMut(&Delivery<'_>)) {
        let event = self.0.as_ptr();
        // SAFETY: the event is alive. For an event without messages the count is 0.
        let (code, records) = unsafe { (sys::rd_kafka_event_error(event), b::rd_kafka_event_message_count(event)) };
        let mut messages = vec![ptr::null::<sys::Message>(); records];
        // SAFETY: the array has room for `records` pointers. The messages move to a second list of the event, which
        // frees them when it is destroyed.
        let count = unsafe { b::rd_kafka_event_message_array(event, messages.as_mut_ptr().cast(), records) };
        messages.truncate(count);
        // SAFETY: the messages live as long as the event.
        let differs = |message: &*const sys::Message| unsafe { (**message).err } != code;
        let batch = Batch {
            code,
            records,
            has_own_codes: code != code::NO_ERROR && messages.iter().any(differs),
        };
        for message in messages {
            // SAFETY: the message lives as long as the event, which only this thread has, and which `&mut self`
            // borrows.
            let (failed_timestamp_ms, record) =
                unsafe { (failed_timestamp(message.cast_mut()), MessageRef::new(message)) };
            on_delivery(&Delivery {
                // `_private` is the opaque given to produce.
                opaque: record.0.private.addr() as u64,
                code: record.code(),
                offset: record.offset(),
                partition: record.0.partition,
                batch,
                record,
                failed_timestamp_ms,
            });
        }
    }
}

/// Returns the timestamp of a failed message, and -1 for a delivered one. librdkafka returns a timestamp only while the
/// public field `err` is 0, so the field is cleared for the call.
///
/// # Safety
/// `message` must be a message of librdkafka to which there is no reference and no other thread has access.
unsafe fn failed_timestamp(message: *mut sys::Message) -> i64 {
    // SAFETY: the caller vouches for the message, which is heap memory.
    unsafe {
        let code = (*message).err;
        if code == code::NO_ERROR {
            return -1;
        }
        (*message).err = code::NO_ERROR;
        let timestamp_ms = b::rd_kafka_message_timestamp(message.cast(), ptr::null_mut());
        (*message).err = code;
        timestamp_ms
    }
}

impl Drop for DeliveryEvent<'_> {
    fn drop(&mut self) {
        // SAFETY: the event is ours and destroyed once.
        unsafe { b::rd_kafka_event_destroy(self.0.as_ptr()) }
    }
}

/// The group and member that commit offsets, as of the last applied membership event.
pub(crate) struct GroupMetadata(NonNull<b::rd_kafka_consumer_group_metadata_t>);

impl GroupMetadata {
    pub(crate) fn new(
        group_id: &str,
        member_epoch: i32,
        member_id: &str,
        instance_id: Option<&str>,
    ) -> Result<Self, NativeError> {
        let (group_id, member_id) = (c_string(group_id)?, c_string(member_id)?);
        let instance_id = instance_id.map(c_string).transpose()?;
        let instance_ptr = instance_id.as_ref().map_or(ptr::null(), |id| id.as_ptr());
        // SAFETY: all strings are alive during the call, which copies them; a null instance id is "none".
        let made = unsafe {
            b::rd_kafka_consumer_group_metadata_new_with_genid(
                group_id.as_ptr(),
                member_epoch,
                member_id.as_ptr(),
                instance_ptr,
            )
        };
        NonNull::new(made)
            .map(GroupMetadata)
            .ok_or_else(|| NativeError::from_code(code::FAIL))
    }
}

impl Drop for GroupMetadata {
    fn drop(&mut self) {
        // SAFETY: this is the only owner.
        unsafe { b::rd_kafka_consumer_group_metadata_destroy(self.0.as_ptr()) }
    }
}

// Transactional calls block inside librdkafka and need another thread to serve the event queue. Each is bounded by its
// timeout; -1 (no timeout) is never passed.
impl Client {
    pub(crate) fn init_transactions(&self, timeout_ms: i32) -> Result<(), NativeError> {
        // SAFETY: the handle is alive; the error is ours.
        unsafe { error::take(b::rd_kafka_init_transactions(self.as_ptr(), timeout_ms.max(0))) }
    }

    pub(crate) fn begin_transaction(&self) -> Result<(), NativeError> {
        // SAFETY: as above.
        unsafe { error::take(b::rd_kafka_begin_transaction(self.as_ptr())) }
    }

    pub(crate) fn send_offsets(
        &self,
        offsets: &PartitionList,
        group: &GroupMetadata,
        timeout_ms: i32,
    ) -> Result<(), NativeError> {
        // SAFETY: handle, list and metadata are alive and copied.
        unsafe {
            error::take(b::rd_kafka_send_offsets_to_transaction(
                self.as_ptr(),
                offsets.as_ptr(),
                group.0.as_ptr(),
                timeout_ms.max(0),
            ))
        }
    }

    pub(crate) fn commit_transaction(&self, timeout_ms: i32) -> Result<(), NativeError> {
        // SAFETY: as above.
        unsafe { error::take(b::rd_kafka_commit_transaction(self.as_ptr(), timeout_ms.max(0))) }
    }

    pub(crate) fn abort_transaction(&self, timeout_ms: i32) -> Result<(), NativeError> {
        // SAFETY: as above.
        unsafe { error::take(b::rd_kafka_abort_transaction(self.as_ptr(), timeout_ms.max(0))) }
    }

    /// Waits until every record was delivered or failed and its report was served.
    pub(crate) fn flush(&self, timeout_ms: i32) -> Result<(), NativeError> {
        // SAFETY: the handle is alive.
        check(unsafe { sys::rd_kafka_flush(self.as_ptr(), timeout_ms.max(0)) })
    }

    /// Discards every queued or in-flight record without waiting.
    pub(crate) fn purge(&self) -> Result<(), NativeError> {
        let flags = b::RD_KAFKA_PURGE_F_QUEUE | b::RD_KAFKA_PURGE_F_INFLIGHT | b::RD_KAFKA_PURGE_F_NON_BLOCKING;
        // SAFETY: the handle is alive.
        check(unsafe { sys::rd_kafka_purge(self.as_ptr(), flags) })
    }

    /// Returns the number of records and requests in flight.
    pub(crate) fn outstanding(&self) -> usize {
        // SAFETY: the handle is alive.
        usize::try_from(unsafe { b::rd_kafka_outq_len(self.as_ptr()) }).unwrap_or(0)
    }
}
