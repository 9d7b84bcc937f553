//! A librdkafka instance, created from a configuration and destroyed in bounded time.

use std::ffi::{CString, c_char, c_int, c_void};
use std::ptr::{self, NonNull};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc;
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use super::bootstrap::Bootstrap;
use super::error::{NativeError, check, code, text};
use super::list::{PartitionList, c_string};
use super::sys::{self, b};
use super::{interceptors, token};
use crate::client_log;
use crate::client_set::{self, ClientSet, Member};
use crate::config::OAuthBearerTokenCallback;
use crate::deadline::Deadline;
use crate::errors::fetch_error_kind;
use crate::logins::Logins;
use crate::producer::coordinator_wait::CoordinatorWait;
use crate::producer::late_requests::LateRequests;
use crate::properties::ClientProperties;
use crate::security::{is_token_source_setting, openssl_cipher_list};

/// The maximum time that dropping a client blocks. librdkafka joins its broker threads, one of which may be connecting.
/// After this time, destruction continues in the background.
const DESTROY_TIMEOUT_MS: u64 = 5_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Its consumer queue is polled.
    Consumer,
    /// Its main queue is polled, and has delivery reports as events.
    Producer,
    /// Its main queue is never polled, so it gets no callbacks, which would pile up there.
    Admin,
}

/// The state that callbacks write to. The instance's opaque pointer points here.
#[derive(Debug, Default)]
pub(super) struct Shared {
    statistics: Mutex<Option<String>>,
    /// Errors raised while a queue was read, for its reader to take; `None` if the client has no such reader.
    errors: Option<Mutex<Vec<NativeError>>>,
    /// The token callback, for clients that authenticate with OAUTHBEARER.
    pub(super) tokens: Option<OAuthBearerTokenCallback>,
    /// Until when a failed login requests no further token.
    pub(super) token_requested: Mutex<Option<Deadline>>,
    pub(super) logins: Logins,
    pub(super) coordinator_wait: CoordinatorWait,
    pub(super) late_requests: LateRequests,
    pub(super) metadata_responses: AtomicU64,
    pub(super) member: Option<Member>,
}

impl Shared {
    fn keep_statistics(&self, json: String) {
        *self.statistics.lock().unwrap_or_else(PoisonError::into_inner) = Some(json);
    }
}

/// The maximum number of errors kept between two takes. Further errors only repeat these.
const MAX_ERRORS_KEPT: usize = 64;

/// An owned `rd_kafka_t`. Its queues and topics hold it in an `Arc`, so it is destroyed last and never during a call.
#[derive(Debug)]
pub(crate) struct Client {
    rk: NonNull<b::rd_kafka_t>,
    kind: Kind,
    shared: *mut Shared,
    pub(super) bootstrap: Bootstrap,
}

// SAFETY: librdkafka documents its handles as completely thread-safe; `shared` is only reached through `&` and has its
// own lock.
unsafe impl Send for Client {}
// SAFETY: see above.
unsafe impl Sync for Client {}

/// The brokers and topics of a cluster.
pub(crate) struct Metadata {
    /// The ids of the brokers that are up.
    pub(crate) brokers: Vec<i32>,
    /// The name and partition count of each topic.
    pub(crate) topics: Vec<(String, i32)>,
}

impl Client {
    /// Creates a client. A later value of a property overrides an earlier one.
    pub(crate) fn new(kind: Kind, config: &ClientProperties) -> Result<Self, NativeError> {
        let (tokens, member) = (config.tokens(), config.set.as_ref().map(ClientSet::join).transpose()?);
        // Every librdkafka thread has an OpenSSL random generator. When initialized by this call, OpenSSL does not free
        // them at process exit, when a client may still be closing.
        openssl::init();
        super::version::warn_if_untested();
        let conf = Conf::new(config)?;
        if kind == Kind::Admin {
            // librdkafka queues statistics even without a callback.
            conf.set("statistics.interval.ms", "0")?;
        }
        let errors = (kind == Kind::Consumer).then(Mutex::default);
        let shared = Box::into_raw(Box::new(Shared {
            errors,
            tokens: tokens.cloned(),
            member,
            ..Shared::default()
        }));
        let rk_type = match kind {
            Kind::Consumer => b::rd_kafka_type_t::RD_KAFKA_CONSUMER,
            Kind::Producer | Kind::Admin => b::rd_kafka_type_t::RD_KAFKA_PRODUCER,
        };
        let mut errstr = ErrStr::new();
        // SAFETY: `conf` is alive; the callbacks have the signatures that librdkafka expects and only access `shared`,
        // which is freed after the instance.
        let rk = unsafe {
            b::rd_kafka_conf_set_log_cb(conf.0.as_ptr(), Some(on_log));
            b::rd_kafka_conf_set_opaque(conf.0.as_ptr(), shared.cast());
            if tokens.is_some() {
                token::register_callback(conf.0.as_ptr());
            }
            if kind != Kind::Admin {
                b::rd_kafka_conf_set_error_cb(conf.0.as_ptr(), Some(on_error));
                b::rd_kafka_conf_set_stats_cb(conf.0.as_ptr(), Some(on_statistics));
            }
            interceptors::add(conf.0.as_ptr(), shared);
            if kind == Kind::Producer {
                b::rd_kafka_conf_set_events(conf.0.as_ptr(), b::RD_KAFKA_EVENT_DR);
            }
            b::rd_kafka_new(rk_type, conf.0.as_ptr(), errstr.as_mut_ptr(), errstr.len())
        };
        let Some(rk) = NonNull::new(rk) else {
            // SAFETY: no instance was created, so nothing else points to it.
            drop(unsafe { Box::from_raw(shared) });
            // SAFETY: reads a thread-local number.
            return Err(NativeError::new(unsafe { sys::rd_kafka_last_error() }, errstr.text()));
        };
        std::mem::forget(conf); // rd_kafka_new took it over
        let client = Client {
            rk,
            kind,
            shared,
            bootstrap: Bootstrap::of(config),
        };
        if tokens.is_some() {
            // SAFETY: the instance was just created.
            unsafe { token::in_background(client.as_ptr()) }?;
        }
        Ok(client)
    }

    pub(crate) fn as_ptr(&self) -> *mut b::rd_kafka_t {
        self.rk.as_ptr()
    }

    fn shared(&self) -> &Shared {
        // SAFETY: `shared` lives as long as `self`.
        unsafe { &*self.shared }
    }

    pub(crate) fn name(&self) -> String {
        // SAFETY: the name is part of the handle, which is alive, and is copied.
        unsafe { text(b::rd_kafka_name(self.as_ptr())) }
    }

    pub(crate) fn set(&self) -> Option<&ClientSet> {
        self.shared().member.as_ref().map(Member::set)
    }

    /// Lets the client's instance close without waiting for it.
    pub(crate) fn detach(&self) {
        self.shared().member.iter().for_each(Member::detach);
    }

    /// Fails if the client's instance is closing.
    pub(super) fn check_open(&self) -> Result<(), NativeError> {
        match self.set().is_some_and(ClientSet::is_closing) {
            true => Err(client_set::closed()),
            false => Ok(()),
        }
    }

    pub(crate) fn logins(&self) -> &Logins {
        &self.shared().logins
    }

    pub(crate) fn metadata_responses(&self) -> u64 {
        self.shared().metadata_responses.load(Ordering::Acquire)
    }

    pub(crate) fn coordinator_wait(&self) -> &CoordinatorWait {
        &self.shared().coordinator_wait
    }

    pub(crate) fn late_requests(&self) -> &LateRequests {
        &self.shared().late_requests
    }

    /// Takes the latest statistics as JSON, if `statistics.interval.ms` is set.
    pub(crate) fn take_statistics(&self) -> Option<String> {
        let shared = self.shared();
        shared.statistics.lock().unwrap_or_else(PoisonError::into_inner).take()
    }

    /// Stores statistics that arrived as an event.
    pub(super) fn keep_statistics(&self, json: String) {
        self.shared().keep_statistics(json);
    }

    /// Handles an error that arrived as an event.
    pub(super) fn note_error(&self, err: c_int, reason: &str) {
        // SAFETY: the handle is alive.
        unsafe { note_failed_login(self.as_ptr(), self.shared(), err, reason) };
    }

    /// Takes the errors that librdkafka reported by callback since the last call. Callbacks run while a queue is read,
    /// so an error raised while reading a partition's queue concerns that partition. Unknown topics are reported this
    /// way.
    pub(crate) fn take_errors(&self) -> Vec<NativeError> {
        let shared = self.shared();
        let errors = shared
            .errors
            .as_ref()
            .map(|errors| errors.lock().unwrap_or_else(PoisonError::into_inner));
        errors
            .map(|mut errors| std::mem::take(&mut *errors))
            .unwrap_or_default()
    }

    /// Returns the code and message of the error that made this client unusable, if any.
    pub(crate) fn fatal_error(&self) -> Option<(i32, String)> {
        let mut errstr = ErrStr::new();
        // SAFETY: the handle is alive and the buffer has the length given.
        let code = unsafe { sys::rd_kafka_fatal_error(self.as_ptr(), errstr.as_mut_ptr(), errstr.len()) };
        (code != code::NO_ERROR).then(|| (code, errstr.text()))
    }

    /// Sends this client's errors and statistics through the consumer queue, which the consumer polls anyway.
    pub(crate) fn poll_set_consumer(&self) -> Result<(), NativeError> {
        // SAFETY: the handle is alive.
        check(unsafe { sys::rd_kafka_poll_set_consumer(self.as_ptr()) })
    }

    /// Replaces the entire assignment; `None` clears it. Records fetched for the previous assignment become outdated:
    /// librdkafka increments those partitions' versions and drops their queued records.
    pub(crate) fn assign(&self, partitions: Option<&PartitionList>) -> Result<(), NativeError> {
        let list = partitions.map_or(ptr::null_mut(), PartitionList::as_ptr);
        // SAFETY: handle and list are alive; the list is copied.
        check(unsafe { sys::rd_kafka_assign(self.as_ptr(), list) })
    }

    pub(crate) fn incremental_assign(&self, partitions: &PartitionList) -> Result<(), NativeError> {
        // SAFETY: handle and list are alive; the list is copied; the error is ours.
        unsafe { super::error::take(b::rd_kafka_incremental_assign(self.as_ptr(), partitions.as_ptr())) }
    }

    pub(crate) fn incremental_unassign(&self, partitions: &PartitionList) -> Result<(), NativeError> {
        // SAFETY: as above.
        unsafe { super::error::take(b::rd_kafka_incremental_unassign(self.as_ptr(), partitions.as_ptr())) }
    }

    /// Fills in the committed offsets of the client's group; stable ones if its isolation level is read-committed.
    pub(crate) fn committed(&self, partitions: &mut PartitionList, timeout_ms: i32) -> Result<(), NativeError> {
        self.check_open()?;
        self.keep_a_broker();
        // SAFETY: handle and list are alive, and the list is borrowed exclusively during the call.
        check(unsafe { sys::rd_kafka_committed(self.as_ptr(), partitions.as_ptr(), timeout_ms) })
    }

    /// Returns the names and partition counts of all topics visible to this client.
    pub(crate) fn list_topics(&self, timeout_ms: i32) -> Result<Vec<(String, i32)>, NativeError> {
        Ok(self.metadata(timeout_ms)?.topics)
    }

    /// Requests the metadata of the entire cluster.
    pub(crate) fn metadata(&self, timeout_ms: i32) -> Result<Metadata, NativeError> {
        self.check_open()?;
        self.keep_a_broker();
        let mut metadata = ptr::null();
        // SAFETY: the handle is alive. On success `metadata` is our own copy, which holds the brokers, the topics
        // and their names until it is freed below.
        unsafe {
            check(sys::rd_kafka_metadata(
                self.as_ptr(),
                1,
                ptr::null_mut(),
                &raw mut metadata,
                timeout_ms,
            ))?;
            let count = usize::try_from((*metadata).topic_cnt).unwrap_or(0);
            let topics = (*metadata).topics.cast::<sys::MetadataTopic>();
            let names = (0..count)
                .map(|index| &*topics.add(index))
                .filter(|topic| topic.err == code::NO_ERROR)
                .map(|topic| (text(topic.topic), topic.partition_cnt))
                .collect();
            let count = usize::try_from((*metadata).broker_cnt).unwrap_or(0);
            let brokers = (0..count).map(|index| (*(*metadata).brokers.add(index)).id).collect();
            b::rd_kafka_metadata_destroy(metadata);
            Ok(Metadata { brokers, topics: names })
        }
    }

    /// Refreshes the metadata before an admin request is retried, and returns the topics if that succeeds. librdkafka
    /// caches the controller and the partition leaders for many minutes, even if that broker is down or no longer the
    /// leader. It also caches that a partition has no leader or does not exist.
    pub(crate) fn refresh_metadata(&self) -> Option<Vec<(String, i32)>> {
        const LIMIT_MS: i32 = 2_000;
        let failed = |error: &NativeError| {
            tracing::debug!(
                code = error.code,
                "failed to refresh the broker list; the next admin request may go to the same broker"
            );
        };
        self.list_topics(LIMIT_MS).inspect_err(failed).ok()
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        let handles = Handles {
            rk: self.rk,
            shared: self.shared,
            kind: self.kind,
        };
        let (done, finished) = mpsc::sync_channel::<()>(1);
        let started = thread::Builder::new().name("kafka-destroy".to_owned()).spawn(move || {
            handles.destroy();
            drop(done);
        });
        match started {
            Ok(_) => {
                let wait = finished.recv_timeout(Duration::from_millis(DESTROY_TIMEOUT_MS));
                if wait == Err(mpsc::RecvTimeoutError::Timeout) {
                    tracing::warn!(
                        waited_ms = DESTROY_TIMEOUT_MS,
                        "a Kafka client is still closing in the background"
                    );
                }
            }
            // The closure, and with it the handles, is dropped without being run: leaked rather than waited for.
            Err(error) => {
                tracing::error!(%error, "failed to start a thread to close a Kafka client; leaving the client open")
            }
        }
    }
}

struct Handles {
    rk: NonNull<b::rd_kafka_t>,
    shared: *mut Shared,
    kind: Kind,
}

// SAFETY: the owner of `Handles` has exclusive access to the instance.
unsafe impl Send for Handles {}

impl Handles {
    fn destroy(self) {
        // A consumer that only assigns has no group to leave, so closing it would wait for nothing.
        let flags = match self.kind {
            Kind::Consumer => b::RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE,
            Kind::Producer | Kind::Admin => 0,
        };
        // SAFETY: `Client` is dropped, so no call is in progress and no queue or topic is left. Callbacks stop when the
        // instance is destroyed, and their state is freed only afterwards.
        unsafe {
            b::rd_kafka_destroy_flags(self.rk.as_ptr(), flags);
            drop(Box::from_raw(self.shared));
        }
    }
}

struct Conf(NonNull<b::rd_kafka_conf_t>);

impl Conf {
    fn new(config: &[(String, String)]) -> Result<Self, NativeError> {
        // SAFETY: a plain allocation; null is checked.
        let conf = unsafe { b::rd_kafka_conf_new() };
        let conf = NonNull::new(conf)
            .map(Conf)
            .ok_or_else(|| NativeError::from_code(code::FAIL))?;
        for (name, value) in config.iter().filter(|(name, _)| !is_token_source_setting(name)) {
            if name != "ssl.cipher.suites" {
                conf.set(name, value)?;
            } else if let Some(ciphers) = openssl_cipher_list(value) {
                conf.set(name, &ciphers)?;
            }
        }
        Ok(conf)
    }

    fn set(&self, name: &str, value: &str) -> Result<(), NativeError> {
        // The value is left out of the error: it may be a password.
        let nul = |_| NativeError::new(code::INVALID_ARG, format!("property {name} contains a NUL character"));
        let (c_name, c_value) = (c_string(name)?, CString::new(value).map_err(nul)?);
        let mut errstr = ErrStr::new();
        // SAFETY: all pointers are alive during the call, which copies what it keeps.
        let result = unsafe {
            sys::rd_kafka_conf_set(
                self.0.as_ptr(),
                c_name.as_ptr(),
                c_value.as_ptr(),
                errstr.as_mut_ptr(),
                errstr.len(),
            )
        };
        if result == b::rd_kafka_conf_res_t::RD_KAFKA_CONF_OK as c_int {
            return Ok(());
        }
        // The value is left out of this message, because it may be a password.
        Err(NativeError::new(
            code::INVALID_ARG,
            format!("property {name}: {}", errstr.text()),
        ))
    }
}

impl Drop for Conf {
    fn drop(&mut self) {
        // SAFETY: this is the only owner; a configuration handed to `rd_kafka_new` was forgotten.
        unsafe { b::rd_kafka_conf_destroy(self.0.as_ptr()) }
    }
}

/// A buffer for librdkafka's error messages.
pub(super) struct ErrStr([c_char; 512]);

impl ErrStr {
    pub(super) fn new() -> Self {
        ErrStr([0; 512])
    }

    pub(super) fn as_mut_ptr(&mut self) -> *mut c_char {
        self.0.as_mut_ptr()
    }

    pub(super) fn len(&self) -> usize {
        self.0.len()
    }

    pub(super) fn text(&self) -> String {
        // SAFETY: the buffer was zeroed and librdkafka terminates what it writes.
        unsafe { text(self.0.as_ptr()) }
    }
}

/// Receives librdkafka's log lines, on any of its threads.
unsafe extern "C" fn on_log(rk: *const b::rd_kafka_t, level: c_int, facility: *const c_char, line: *const c_char) {
    // SAFETY: the strings are valid during this call, and the name is part of `rk`; all are copied. `rk` is null for
    // lines from before the instance exists.
    let (client, facility, line) = unsafe {
        let client = if rk.is_null() {
            String::new()
        } else {
            text(b::rd_kafka_name(rk))
        };
        (client, text(facility), text(line))
    };
    client_log::line(level, &client, &facility, &line);
}

/// Records a client error if it is a failed login.
///
/// # Safety
/// `rk` must be alive.
unsafe fn note_failed_login(rk: *mut b::rd_kafka_t, shared: &Shared, err: c_int, reason: &str) {
    // A token that could not be renewed may still be valid.
    if matches!(err, code::AUTHENTICATION | code::SASL_AUTHENTICATION | code::SSL)
        && !reason.starts_with(token::NO_TOKEN)
    {
        shared.logins.failed(reason);
        // SAFETY: the caller guarantees the handle.
        unsafe { token::renew_after_failed_login(rk, shared) };
    }
}

/// Receives errors that are not delivered through a queue. All but fatal ones are informational.
unsafe extern "C" fn on_error(rk: *mut b::rd_kafka_t, err: c_int, reason: *const c_char, opaque: *mut c_void) {
    // SAFETY: the handle, its name and `reason` are valid during this call and are copied. The opaque is the `Shared`
    // of this client, which is freed only after the instance.
    let (client, reason, shared) = unsafe { (text(b::rd_kafka_name(rk)), text(reason), &*opaque.cast::<Shared>()) };
    // SAFETY: the handle is valid during this call.
    unsafe { note_failed_login(rk, shared, err, &reason) };
    match &shared.errors {
        Some(errors) => {
            let mut errors = errors.lock().unwrap_or_else(PoisonError::into_inner);
            if errors.len() < MAX_ERRORS_KEPT {
                errors.push(NativeError::new(err, reason));
            }
        }
        None => client_log::error(&client, fetch_error_kind(err, -1), &reason),
    }
}

unsafe extern "C" fn on_statistics(
    _rk: *mut b::rd_kafka_t,
    json: *mut c_char,
    json_len: usize,
    opaque: *mut c_void,
) -> c_int {
    // SAFETY: `json` has `json_len` bytes during the call; the opaque is the `Shared` of this client, which is freed
    // only after the instance.
    let (bytes, shared) = unsafe {
        (
            std::slice::from_raw_parts(json.cast::<u8>(), json_len),
            &*opaque.cast::<Shared>(),
        )
    };
    shared.keep_statistics(String::from_utf8_lossy(bytes).into_owned());
    0 // librdkafka frees the text
}
