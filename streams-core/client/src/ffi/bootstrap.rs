//! Restores a client's bootstrap servers.
//!
//! A fenced broker still responds, and if it was the last one, its metadata lists topics but no broker. librdkafka
//! (2.16) then drops every broker, including the bootstrap servers. Dropping the last usually triggers a new bootstrap,
//! but not always if it had no partitions. The consumer then has no broker and no error, and looks idle indefinitely.

use std::ffi::CString;
use std::sync::{Mutex, PoisonError};

use super::sys::b;
use crate::deadline::Deadline;

/// The interval between checks, in milliseconds. librdkafka keeps a copy of the servers each time they are added.
const CHECK_INTERVAL_MS: u64 = 5_000;

#[derive(Debug)]
pub(super) struct Bootstrap {
    servers: Option<CString>,
    next_check: Mutex<Deadline>,
}

impl Bootstrap {
    pub(super) fn of(config: &[(String, String)]) -> Self {
        let is_it = |name: &str| name == "bootstrap.servers" || name == "metadata.broker.list";
        let servers = config.iter().rfind(|(name, _)| is_it(name));
        Bootstrap {
            servers: servers.and_then(|(_, servers)| CString::new(&**servers).ok()),
            next_check: Mutex::new(Deadline::after_ms(CHECK_INTERVAL_MS)),
        }
    }

    /// Returns the bootstrap servers if a check is due.
    fn due(&self) -> Option<&CString> {
        let mut next_check = self.next_check.lock().unwrap_or_else(PoisonError::into_inner);
        next_check
            .has_passed()
            .then(|| *next_check = Deadline::after_ms(CHECK_INTERVAL_MS))?;
        self.servers.as_ref()
    }
}

impl super::client::Client {
    /// Adds the bootstrap servers again if the client has no broker left. Call it wherever the client is waited on.
    /// Positions and transactions are unaffected.
    pub(crate) fn keep_a_broker(&self) {
        let Some(servers) = self.bootstrap.due() else { return };
        let mut known = 0;
        // SAFETY: the handle is alive, and the list of ids is ours to free.
        unsafe {
            b::rd_kafka_mem_free(
                self.as_ptr(),
                b::rd_kafka_brokers_learned_ids(self.as_ptr(), &raw mut known).cast(),
            )
        };
        if known == 0 {
            tracing::debug!("the client has no known brokers; falling back to bootstrap.servers");
            // SAFETY: the handle is alive and the string is copied.
            unsafe { b::rd_kafka_brokers_add(self.as_ptr(), servers.as_ptr()) };
        }
    }
}
