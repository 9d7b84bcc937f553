//! What the commands that run a temporary application have in common.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use streams_core::kafka::StopSignals;
use streams_dsl::{BoxError, StreamsConfig};

const POLL: Duration = Duration::from_millis(100);

/// Catches Ctrl-C and SIGTERM, so that the command can remove what it has created.
pub(super) struct Interrupt {
    is_set: Arc<AtomicBool>,
    _signals: StopSignals,
}

impl Interrupt {
    pub(super) fn catch() -> Result<Self, BoxError> {
        let is_set = Arc::new(AtomicBool::new(false));
        let flag = Arc::clone(&is_set);
        let _signals = StopSignals::for_command(move || flag.store(true, Ordering::SeqCst))?;
        Ok(Interrupt { is_set, _signals })
    }

    pub(super) fn is_set(&self) -> bool {
        self.is_set.load(Ordering::SeqCst)
    }
}

/// Returns the live settings without those that identify an instance, and with the state in `directory`.
pub(super) fn config_like(live: &StreamsConfig, directory: &Path) -> Result<StreamsConfig, BoxError> {
    // A static member would stay in the group after its close.
    let mut config = live.clone().property("main.consumer.group.instance.id", "")?;
    (config.client_id, config.process_id, config.application_server) = (None, None, None);
    Ok(config.state_dir(directory.join("state")))
}

/// Returns `false` if `is_done` does not hold within `limit`.
#[allow(clippy::disallowed_methods, reason = "polls the brokers")]
pub(super) fn poll(limit: Duration, mut is_done: impl FnMut() -> Result<bool, BoxError>) -> Result<bool, BoxError> {
    for _ in 0..limit.as_millis() / POLL.as_millis() {
        if is_done()? {
            return Ok(true);
        }
        std::thread::sleep(POLL);
    }
    Ok(false)
}
