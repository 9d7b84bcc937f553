//! Observes a client's connections and requests. The callbacks run on librdkafka's threads.

use std::ffi::{CStr, c_char, c_int, c_void};
use std::net::TcpStream;
use std::os::fd::BorrowedFd;
use std::sync::atomic::Ordering;

use super::client::Shared;
use super::error::code;
use super::sys::b;

const NAME: &CStr = c"kafka-streams-rust";
const METADATA: i16 = 3;

type Kafka = *mut b::rd_kafka_t;
type Text = *const c_char;
type Opaque = *mut c_void;
type OnNew = unsafe extern "C" fn(Kafka, *const b::rd_kafka_conf_t, Opaque, *mut c_char, usize) -> c_int;
type OnState = unsafe extern "C" fn(Kafka, i32, Text, Text, c_int, Text, Opaque) -> c_int;
type OnRequest = unsafe extern "C" fn(Kafka, c_int, Text, i32, i16, i16, i32, usize, Opaque) -> c_int;
type OnResponse = unsafe extern "C" fn(Kafka, c_int, Text, i32, i16, i16, i32, usize, i64, c_int, Opaque) -> c_int;

// Declared here with plain numbers for error codes; see `sys`.
unsafe extern "C" {
    fn rd_kafka_conf_interceptor_add_on_new(
        conf: *mut b::rd_kafka_conf_t,
        name: Text,
        on: OnNew,
        opaque: Opaque,
    ) -> c_int;
    fn rd_kafka_interceptor_add_on_broker_state_change(rk: Kafka, name: Text, on: OnState, opaque: Opaque) -> c_int;
    fn rd_kafka_interceptor_add_on_request_sent(rk: Kafka, name: Text, on: OnRequest, opaque: Opaque) -> c_int;
    fn rd_kafka_interceptor_add_on_response_received(rk: Kafka, name: Text, on: OnResponse, opaque: Opaque) -> c_int;
}

/// Registers the interceptors in a configuration.
///
/// # Safety
/// `conf` must be alive, and `shared` must outlive the instance that is created from it.
pub(super) unsafe fn add(conf: *mut b::rd_kafka_conf_t, shared: *mut Shared) {
    // SAFETY: the caller guarantees the pointers, and the name is copied. Only a duplicate registration fails.
    unsafe { rd_kafka_conf_interceptor_add_on_new(conf, NAME.as_ptr(), on_new, shared.cast()) };
}

unsafe extern "C" fn on_new(
    rk: Kafka,
    _: *const b::rd_kafka_conf_t,
    shared: Opaque,
    _: *mut c_char,
    _: usize,
) -> c_int {
    // SAFETY: these functions must be called from this callback. The callbacks have the signatures of `rdkafka.h`.
    unsafe {
        rd_kafka_interceptor_add_on_broker_state_change(rk, NAME.as_ptr(), on_state, shared);
        rd_kafka_interceptor_add_on_request_sent(rk, NAME.as_ptr(), on_request, shared);
        rd_kafka_interceptor_add_on_response_received(rk, NAME.as_ptr(), on_response, shared);
    }
    code::NO_ERROR
}

unsafe extern "C" fn on_state(_: Kafka, broker: i32, _: Text, _: Text, _: c_int, state: Text, shared: Opaque) -> c_int {
    // SAFETY: the state is a static string, and `shared` is freed only after the instance.
    let (state, shared) = unsafe { (CStr::from_ptr(state), &*shared.cast::<Shared>()) };
    if state == c"UP" {
        shared.logins.succeeded(broker);
    }
    code::NO_ERROR
}

unsafe extern "C" fn on_request(
    _: Kafka,
    socket: c_int,
    broker: Text,
    _broker_id: i32,
    key: i16,
    _version: i16,
    _correlation_id: i32,
    _size: usize,
    shared: Opaque,
) -> c_int {
    // SAFETY: the name belongs to the broker whose thread is calling, and `shared` is freed only after the instance.
    let (broker, shared) = unsafe { (CStr::from_ptr(broker), &*shared.cast::<Shared>()) };
    shared.late_requests.sent(key);
    shared.coordinator_wait.sent(key, || {
        if socket < 0 || !broker.to_bytes().starts_with(b"TxnCoordinator") {
            return None;
        }
        // SAFETY: the calling thread has just written to this socket, and is the only one that closes it.
        let socket = unsafe { BorrowedFd::borrow_raw(socket) };
        socket.try_clone_to_owned().ok().map(TcpStream::from)
    });
    code::NO_ERROR
}

unsafe extern "C" fn on_response(
    _: Kafka,
    _socket: c_int,
    _broker: Text,
    _broker_id: i32,
    key: i16,
    _version: i16,
    _correlation_id: i32,
    _size: usize,
    _round_trip_us: i64,
    error: c_int,
    shared: Opaque,
) -> c_int {
    // SAFETY: `shared` is freed only after the instance.
    let shared = unsafe { &*shared.cast::<Shared>() };
    shared.coordinator_wait.received(key);
    // This is also called for a request that has timed out or lost its connection.
    if error == code::NO_ERROR {
        shared.late_requests.on_response(key);
        if key == METADATA {
            shared.metadata_responses.fetch_add(1, Ordering::Release);
        }
        if let Some(member) = &shared.member {
            member.set().note_response();
        }
    } else {
        shared.late_requests.failed(key);
    }
    code::NO_ERROR
}
