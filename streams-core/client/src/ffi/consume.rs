//! Reading queues in batches.
//!
//! Each assigned partition has its own librdkafka queue, which is not forwarded to the common one. A partition whose
//! task is full is simply not read. Pausing it in librdkafka would discard the fetched records and fetch them again.

use std::ffi::{CStr, c_void};
use std::ptr::{self, NonNull};
use std::sync::Arc;

use super::client::Client;
use super::error::{self, NativeError, code};
use super::list::c_string;
use super::signal::Signal;
use super::sys::{self, b};

/// A librdkafka queue that raises a [`Signal`] when it becomes non-empty.
pub(crate) struct SignalledQueue {
    queue: NonNull<b::rd_kafka_queue_t>,
    signal: Arc<Signal>,
    _client: Arc<Client>,
}

// SAFETY: queues are thread-safe handles, as clients are.
unsafe impl Send for SignalledQueue {}

impl SignalledQueue {
    /// Returns one partition's queue, detached from the common consumer queue. Call this before the partition is
    /// assigned, or records could still reach the common queue.
    pub(crate) fn of_partition(
        client: &Arc<Client>,
        topic: &str,
        partition: i32,
        signal: Signal,
    ) -> Result<Self, NativeError> {
        let name = c_string(topic)?;
        // SAFETY: the handle is alive and the name is copied; a null queue is rejected below.
        let queue = unsafe { b::rd_kafka_queue_get_partition(client.as_ptr(), name.as_ptr(), partition) };
        let queue = Self::new(client, queue, signal)?;
        // SAFETY: the queue is alive; a null destination ends forwarding.
        unsafe { b::rd_kafka_queue_forward(queue.queue.as_ptr(), ptr::null_mut()) };
        Ok(queue)
    }

    /// Returns the common consumer queue, which receives statistics and errors that concern no partition.
    pub(crate) fn of_consumer(client: &Arc<Client>, signal: Signal) -> Result<Self, NativeError> {
        // SAFETY: the handle is alive; a null queue is rejected below.
        let queue = unsafe { b::rd_kafka_queue_get_consumer(client.as_ptr()) };
        Self::new(client, queue, signal)
    }

    fn new(client: &Arc<Client>, queue: *mut b::rd_kafka_queue_t, signal: Signal) -> Result<Self, NativeError> {
        let queue = NonNull::new(queue).ok_or_else(|| NativeError::from_code(code::UNKNOWN_PARTITION))?;
        let signal = Arc::new(signal);
        // SAFETY: the signal lives until `drop` has unregistered the callback.
        unsafe {
            let opaque = Arc::as_ptr(&signal).cast_mut().cast::<c_void>();
            b::rd_kafka_queue_cb_event_enable(queue.as_ptr(), Some(on_queue_event), opaque);
        }
        Ok(SignalledQueue {
            queue,
            signal,
            _client: Arc::clone(client),
        })
    }

    pub(crate) fn signal(&self) -> &Signal {
        &self.signal
    }

    /// Takes up to `max` messages without waiting, and serves the client's callbacks. librdkafka drops the records of
    /// an outdated assignment here.
    pub(crate) fn take<'b>(&'b self, buffer: &'b mut MessageBuffer, max: usize) -> Messages<'b> {
        let max = max.min(buffer.0.len());
        // SAFETY: the queue is alive and the buffer has room for `max` pointers; messages put there are ours.
        let count =
            unsafe { b::rd_kafka_consume_batch_queue(self.queue.as_ptr(), 0, buffer.0.as_mut_ptr().cast(), max) };
        let count = usize::try_from(count).unwrap_or(0).min(max);
        Messages(buffer.0.get(..count).unwrap_or_default())
    }
}

impl Drop for SignalledQueue {
    fn drop(&mut self) {
        // SAFETY: librdkafka holds the queue's lock both to invoke the callback and to change it, so the signal is
        // unused afterwards. This is the only owner of the handle.
        unsafe {
            b::rd_kafka_queue_cb_event_enable(self.queue.as_ptr(), None, ptr::null_mut());
            b::rd_kafka_queue_destroy(self.queue.as_ptr());
        }
    }
}

unsafe extern "C" fn on_queue_event(_rk: *mut b::rd_kafka_t, opaque: *mut c_void) {
    // SAFETY: the opaque is the signal of a live `SignalledQueue`.
    unsafe { (*opaque.cast::<Signal>()).raise() }
}

/// A reusable buffer for the message pointers of one batch.
pub(crate) struct MessageBuffer(Vec<*mut sys::Message>);

// SAFETY: between calls the buffer holds no live message, only stale pointers that are never read.
unsafe impl Send for MessageBuffer {}

impl MessageBuffer {
    pub(crate) fn new(capacity: usize) -> Self {
        MessageBuffer(vec![ptr::null_mut(); capacity])
    }
}

/// Messages taken from a queue and destroyed on drop. They refer to the client, so they borrow the queue.
pub(crate) struct Messages<'b>(&'b [*mut sys::Message]);

impl Messages<'_> {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = MessageRef<'_>> {
        // SAFETY: librdkafka filled in valid messages, alive until `drop`.
        self.0.iter().map(|message| unsafe { MessageRef::new(*message) })
    }
}

impl Drop for Messages<'_> {
    fn drop(&mut self) {
        for message in self.0 {
            // SAFETY: each message is ours and freed once.
            unsafe { b::rd_kafka_message_destroy(message.cast()) }
        }
    }
}

/// One message: a fetched record, an end-of-partition mark, an error, or the record of a delivery report.
///
/// The second field is librdkafka's own pointer. Its functions reach past the public fields, which a pointer derived
/// from the reference may not.
pub(crate) struct MessageRef<'m>(pub(super) &'m sys::Message, *const b::rd_kafka_message_t);

impl<'m> MessageRef<'m> {
    /// # Safety
    /// `message` must be a message of librdkafka that is neither freed nor changed during `'m`.
    pub(super) unsafe fn new(message: *const sys::Message) -> Self {
        // SAFETY: the caller vouches for the message.
        MessageRef(unsafe { &*message }, message.cast())
    }

    pub(crate) fn code(&self) -> i32 {
        self.0.err
    }

    pub(crate) fn offset(&self) -> i64 {
        self.0.offset
    }

    /// Returns librdkafka's description of an error message.
    pub(crate) fn error_text(&self) -> String {
        // An error's payload is its description. `rd_kafka_message_errstr` returns the same pointer without a length.
        let described = String::from_utf8_lossy(self.value().unwrap_or_default()).into_owned();
        if described.is_empty() {
            error::describe(self.0.err)
        } else {
            described
        }
    }

    pub(crate) fn key(&self) -> Option<&'m [u8]> {
        // SAFETY: the message owns the bytes, or holds a reference to the fetch buffer that does, for `'m`.
        unsafe { bytes(self.0.key, self.0.key_len) }
    }

    pub(crate) fn value(&self) -> Option<&'m [u8]> {
        // SAFETY: the message owns the bytes, or holds a reference to the fetch buffer that does, for `'m`.
        unsafe { bytes(self.0.payload, self.0.len) }
    }

    /// Returns the timestamp in milliseconds since the Unix epoch, or -1 if the broker sent none, and whether it is the
    /// broker's append time.
    pub(crate) fn timestamp(&self) -> (i64, bool) {
        use b::rd_kafka_timestamp_type_t as T;
        let mut kind = T::RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
        // SAFETY: the message is alive, and librdkafka writes one of the three values of the enum.
        let timestamp_ms = unsafe { b::rd_kafka_message_timestamp(self.as_ptr(), &raw mut kind) };
        (timestamp_ms, kind == T::RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME)
    }

    pub(crate) fn leader_epoch(&self) -> i32 {
        // SAFETY: the message is alive.
        unsafe { b::rd_kafka_message_leader_epoch(self.as_ptr()) }
    }

    /// Returns the headers in order. Invalid UTF-8 in a name is replaced, as in Java.
    pub(crate) fn headers(&self) -> Headers<'m> {
        let mut headers = ptr::null_mut();
        // SAFETY: the message is alive. It parses its headers once and frees them with itself. Any error means that
        // there are none to read.
        let result = unsafe { sys::rd_kafka_message_headers(self.as_ptr(), &raw mut headers) };
        let headers = if result == code::NO_ERROR {
            headers
        } else {
            ptr::null_mut()
        };
        Headers {
            headers,
            next: 0,
            message: std::marker::PhantomData,
        }
    }

    fn as_ptr(&self) -> *const b::rd_kafka_message_t {
        self.1
    }
}

/// Returns the bytes of a key or value. A null pointer is Kafka's null.
///
/// # Safety
/// `ptr` must be null or point to `len` bytes that live for `'m`.
unsafe fn bytes<'m>(ptr: *const c_void, len: usize) -> Option<&'m [u8]> {
    // SAFETY: the caller vouches for the range.
    (!ptr.is_null()).then(|| unsafe { std::slice::from_raw_parts(ptr.cast::<u8>(), len) })
}

pub(crate) struct Headers<'m> {
    headers: *mut b::rd_kafka_headers_t,
    next: usize,
    message: std::marker::PhantomData<&'m sys::Message>,
}

impl<'m> Iterator for Headers<'m> {
    type Item = (std::borrow::Cow<'m, str>, Option<&'m [u8]>);

    fn next(&mut self) -> Option<Self::Item> {
        if self.headers.is_null() {
            return None;
        }
        let (mut name, mut value, mut size) = (ptr::null(), ptr::null(), 0);
        // SAFETY: the headers live as long as their message (`'m`); on success name and value belong to them.
        unsafe {
            let result =
                sys::rd_kafka_header_get_all(self.headers, self.next, &raw mut name, &raw mut value, &raw mut size);
            if result != code::NO_ERROR {
                return None;
            }
            self.next += 1;
            Some((CStr::from_ptr(name).to_string_lossy(), bytes(value, size)))
        }
    }
}
