//! Owned handles of admin requests, their arguments and responses.

use std::marker::PhantomData;
use std::ptr::NonNull;

use super::{TopicSpec, outcome};
use crate::deadline::Deadline;
use crate::ffi::client::{Client, ErrStr};
use crate::ffi::error::{NativeError, check, code, text};
use crate::ffi::list::c_string;
use crate::ffi::sys::{self, b};

/// Extra time to wait beyond the request's timeout, because librdkafka reports that timeout as an event.
const EVENT_MARGIN_MS: i32 = 500;
/// How often a waiting request checks whether its instance is closing, in milliseconds.
const SLICE_MS: i32 = 100;

/// The options and response queue of one request.
pub(super) struct Request<'c> {
    client: &'c Client,
    options: NonNull<b::rd_kafka_AdminOptions_t>,
    queue: NonNull<b::rd_kafka_queue_t>,
    timeout_ms: i32,
}

impl<'c> Request<'c> {
    pub(super) fn new(
        client: &'c Client,
        operation: b::rd_kafka_admin_op_t,
        timeout_ms: i32,
    ) -> Result<Self, NativeError> {
        client.check_open()?;
        // SAFETY: the handle is alive; null is checked; the first object is freed if creating the second fails.
        unsafe {
            let options = b::rd_kafka_AdminOptions_new(client.as_ptr(), operation);
            let options = NonNull::new(options).ok_or_else(|| NativeError::from_code(code::FAIL))?;
            let Some(queue) = NonNull::new(b::rd_kafka_queue_new(client.as_ptr())) else {
                b::rd_kafka_AdminOptions_destroy(options.as_ptr());
                return Err(NativeError::from_code(code::FAIL));
            };
            let request = Request {
                client,
                options,
                queue,
                timeout_ms,
            };
            let mut errstr = ErrStr::new();
            let (buffer, size) = (errstr.as_mut_ptr(), errstr.len());
            check(sys::rd_kafka_AdminOptions_set_request_timeout(
                request.options(),
                timeout_ms,
                buffer,
                size,
            ))?;
            Ok(request)
        }
    }

    pub(super) fn set_operation_timeout(&self, timeout_ms: i32) -> Result<(), NativeError> {
        let mut errstr = ErrStr::new();
        let (buffer, size) = (errstr.as_mut_ptr(), errstr.len());
        // SAFETY: the options are alive and the buffer has the length given.
        check(unsafe { sys::rd_kafka_AdminOptions_set_operation_timeout(self.options(), timeout_ms, buffer, size) })
    }

    pub(super) fn set_validate_only(&self, validate_only: bool) -> Result<(), NativeError> {
        let mut errstr = ErrStr::new();
        let (buffer, size, value) = (errstr.as_mut_ptr(), errstr.len(), validate_only.into());
        // SAFETY: the options are alive and the buffer has the length given.
        check(unsafe { sys::rd_kafka_AdminOptions_set_validate_only(self.options(), value, buffer, size) })
    }

    pub(super) fn options(&self) -> *mut b::rd_kafka_AdminOptions_t {
        self.options.as_ptr()
    }

    pub(super) fn queue(&self) -> *mut b::rd_kafka_queue_t {
        self.queue.as_ptr()
    }

    /// Waits for the response. Fails if the entire request failed.
    pub(super) fn wait(&self) -> Result<Event<'c>, NativeError> {
        self.wait_for_result().inspect_err(|error| {
            if error.code == code::TIMED_OUT {
                self.client.refresh_metadata();
            }
        })
    }

    fn wait_for_result(&self) -> Result<Event<'c>, NativeError> {
        let deadline = Deadline::after_ms(self.timeout_ms.saturating_add(EVENT_MARGIN_MS).unsigned_abs().into());
        let event = loop {
            // SAFETY: the queue is alive; the event is ours.
            match NonNull::new(unsafe { b::rd_kafka_queue_poll(self.queue(), deadline.slice_ms(SLICE_MS)) }) {
                Some(event) => break Event(event, PhantomData),
                None if deadline.has_passed() => return Err(NativeError::from_code(code::TIMED_OUT)),
                None => self.client.check_open()?,
            }
        };
        // SAFETY: the string belongs to the event or is that of `rd_kafka_err2str`; it is copied while the event is
        // alive.
        let (code, said) = unsafe {
            (
                sys::rd_kafka_event_error(event.0.as_ptr()),
                text(b::rd_kafka_event_error_string(event.0.as_ptr())),
            )
        };
        outcome(code, said).map(|()| event)
    }
}

impl Drop for Request<'_> {
    fn drop(&mut self) {
        // SAFETY: this is the only owner; librdkafka keeps the queue alive while a response is pending.
        unsafe {
            b::rd_kafka_AdminOptions_destroy(self.options());
            b::rd_kafka_queue_destroy(self.queue());
        }
    }
}

/// The response to a request. It owns every result, list and string that is read from it, and must be destroyed before
/// its client.
pub(super) struct Event<'c>(pub(super) NonNull<b::rd_kafka_event_t>, PhantomData<&'c Client>);

impl Drop for Event<'_> {
    fn drop(&mut self) {
        // SAFETY: this is the only owner.
        unsafe { b::rd_kafka_event_destroy(self.0.as_ptr()) }
    }
}

pub(super) struct NewTopic(pub(super) NonNull<b::rd_kafka_NewTopic_t>);

impl NewTopic {
    pub(super) fn new(spec: &TopicSpec<'_>) -> Result<Self, NativeError> {
        let name = c_string(spec.name)?;
        let mut errstr = ErrStr::new();
        let (buffer, size) = (errstr.as_mut_ptr(), errstr.len());
        // SAFETY: the strings are alive during the calls, which copy them.
        unsafe {
            let topic = b::rd_kafka_NewTopic_new(name.as_ptr(), spec.partitions, spec.replication_factor, buffer, size);
            let topic = NonNull::new(topic).map(NewTopic);
            let topic = topic.ok_or_else(|| NativeError::new(code::INVALID_ARG, errstr.text()))?;
            for (name, value) in spec.configs {
                let (name, value) = (c_string(name)?, c_string(value)?);
                check(sys::rd_kafka_NewTopic_set_config(
                    topic.0.as_ptr(),
                    name.as_ptr(),
                    value.as_ptr(),
                ))?;
            }
            Ok(topic)
        }
    }
}

impl Drop for NewTopic {
    fn drop(&mut self) {
        // SAFETY: this is the only owner.
        unsafe { b::rd_kafka_NewTopic_destroy(self.0.as_ptr()) }
    }
}

pub(super) struct DeleteTopic(pub(super) NonNull<b::rd_kafka_DeleteTopic_t>);

impl DeleteTopic {
    pub(super) fn new(name: &str) -> Result<Self, NativeError> {
        let name = c_string(name)?;
        // SAFETY: the name is copied; null is checked.
        let topic = unsafe { b::rd_kafka_DeleteTopic_new(name.as_ptr()) };
        NonNull::new(topic)
            .map(DeleteTopic)
            .ok_or_else(|| NativeError::from_code(code::FAIL))
    }
}

impl Drop for DeleteTopic {
    fn drop(&mut self) {
        // SAFETY: this is the only owner.
        unsafe { b::rd_kafka_DeleteTopic_destroy(self.0.as_ptr()) }
    }
}

/// The type of a config resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Configured {
    Topic,
    Group,
    Broker,
}

pub(super) struct ConfigResource(pub(super) NonNull<b::rd_kafka_ConfigResource_t>);

impl ConfigResource {
    pub(super) fn new(of: Configured, name: &str) -> Result<Self, NativeError> {
        let name = c_string(name)?;
        let kind = match of {
            Configured::Topic => b::rd_kafka_ResourceType_t::RD_KAFKA_RESOURCE_TOPIC,
            Configured::Group => b::rd_kafka_ResourceType_t::RD_KAFKA_RESOURCE_GROUP,
            Configured::Broker => b::rd_kafka_ResourceType_t::RD_KAFKA_RESOURCE_BROKER,
        };
        // SAFETY: the name is copied; null is checked.
        let resource = unsafe { b::rd_kafka_ConfigResource_new(kind, name.as_ptr()) };
        NonNull::new(resource)
            .map(ConfigResource)
            .ok_or_else(|| NativeError::from_code(code::FAIL))
    }
}

impl Drop for ConfigResource {
    fn drop(&mut self) {
        // SAFETY: this is the only owner.
        unsafe { b::rd_kafka_ConfigResource_destroy(self.0.as_ptr()) }
    }
}
