//! Wakes a `send_offsets_to_transaction` that waits for a broker that no longer exists.
//!
//! librdkafka (2.16, `rdkafka_coord.c`) caches the group's coordinator, and keeps the entry when that broker leaves the
//! cluster's metadata or the client bootstraps again. The call then waits without a timeout, and looks for a new
//! coordinator only when some connection goes up or down. So if the call is waiting with no request in flight, the idle
//! connection to the transaction coordinator is closed. librdkafka reopens it, and the transaction is unaffected.

use std::net::{Shutdown, TcpStream};
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::late_requests::TXN_OFFSET_COMMIT;
use crate::deadline::Deadline;

const FIND_COORDINATOR: i16 = 10;
const ADD_OFFSETS_TO_TXN: i16 = 25;

/// How long the call may wait before the connection is closed, in milliseconds.
const FIRST_WAIT_MS: u64 = 500;
/// The wait after a search for the coordinator, in milliseconds. librdkafka searches at most once per second.
const NEXT_WAIT_MS: u64 = 1_100;

/// The state of the call in progress, if any.
#[derive(Debug, Default)]
pub(crate) struct CoordinatorWait(Mutex<Option<Call>>);

#[derive(Debug, Default)]
struct Call {
    /// A duplicate of the socket to the transaction coordinator.
    socket: Option<TcpStream>,
    /// When to close it; `None` while a request of the call is in flight.
    close_at: Option<Deadline>,
}

impl CoordinatorWait {
    /// Watches the requests that are sent during `call`.
    pub(crate) fn during<T>(&self, call: impl FnOnce() -> T) -> T {
        *self.call() = Some(Call::default());
        let result = call();
        *self.call() = None;
        result
    }

    /// Records a request. `socket` duplicates its socket if that leads to the transaction coordinator.
    pub(crate) fn sent(&self, key: i16, socket: impl FnOnce() -> Option<TcpStream>) {
        let mut call = self.call();
        let Some(call) = call.as_mut() else { return };
        if let Some(socket) = socket() {
            call.socket = Some(socket);
        }
        match key {
            ADD_OFFSETS_TO_TXN | TXN_OFFSET_COMMIT => call.close_at = None,
            FIND_COORDINATOR => call.close_at = call.close_at.map(|_| Deadline::after_ms(NEXT_WAIT_MS)),
            _ => {}
        }
    }

    /// Records a response, or the failure of a request.
    pub(crate) fn received(&self, key: i16) {
        let wait_ms = match key {
            ADD_OFFSETS_TO_TXN => FIRST_WAIT_MS,
            // If it failed, it is retried after 500 ms.
            TXN_OFFSET_COMMIT => NEXT_WAIT_MS,
            _ => return,
        };
        if let Some(call) = self.call().as_mut() {
            call.close_at = Some(Deadline::after_ms(wait_ms));
        }
    }

    /// Returns whether the call is waiting with no request in flight, and so without a timeout.
    pub(crate) fn is_waiting(&self) -> bool {
        self.call().as_ref().is_some_and(|call| call.close_at.is_some())
    }

    /// Closes the connection if the call has waited too long. Must be called regularly.
    pub(crate) fn wake_if_stuck(&self) {
        let mut call = self.call();
        let is_stuck = |call: &&mut Call| call.close_at.is_some_and(Deadline::has_passed);
        let Some(call) = call.as_mut().filter(is_stuck) else {
            return;
        };
        call.close_at = Some(Deadline::after_ms(NEXT_WAIT_MS));
        if let Some(socket) = call.socket.take() {
            tracing::info!("the producer is waiting for the group coordinator; reconnecting to trigger a new lookup");
            // This fails only if the connection is already closed, which has the same effect.
            let _ = socket.shutdown(Shutdown::Both);
        }
    }

    fn call(&self) -> MutexGuard<'_, Option<Call>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
