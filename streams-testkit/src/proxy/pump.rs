//! The threads of a proxied connection, one per direction.

use std::io::{Read as _, Write as _};
use std::sync::PoisonError;
use std::sync::atomic::Ordering;
use std::time::Duration;

use super::{Connection, Link, Shared};

/// The maximum bytes in flight per direction.
const CHUNK: usize = 64 * 1024;
/// A small stack suffices, because these threads only copy and wait.
const STACK: usize = 256 * 1024;

pub(super) fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> std::io::Result<()> {
    let thread = std::thread::Builder::new().name(name.to_owned()).stack_size(STACK);
    thread.spawn(work).map(drop)
}

/// Forwards requests until either side closes.
pub(super) fn requests(shared: &Shared, connection: &Connection) {
    let mut buffer = vec![0; CHUNK];
    while let Some(bytes) = read(&connection.client, &mut buffer) {
        if shared.pass() == Passage::Closed || (&connection.broker).write_all(bytes).is_err() {
            return;
        }
    }
}

/// Forwards responses.
pub(super) fn responses(shared: &Shared, connection: &Connection) {
    let mut buffer = vec![0; CHUNK];
    while let Some(bytes) = read(&connection.broker, &mut buffer) {
        match shared.pass() {
            Passage::Closed => return,
            Passage::AnswersLost => {
                connection.torn.store(true, Ordering::Relaxed);
                continue;
            }
            Passage::Free => {}
        }
        // A client that received a partial response could mistake the next one for its remainder.
        if connection.torn.load(Ordering::Relaxed) || (&connection.client).write_all(bytes).is_err() {
            return;
        }
    }
}

/// Reads a chunk. Returns `None` at the end of the stream or on an error.
fn read<'b>(mut from: &std::net::TcpStream, buffer: &'b mut [u8]) -> Option<&'b [u8]> {
    let count = from.read(buffer).ok().filter(|count| *count > 0)?;
    buffer.get(..count)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Passage {
    Free,
    AnswersLost,
    Closed,
}

impl Shared {
    /// Blocks while the link delays traffic.
    fn pass(&self) -> Passage {
        let mut state = self.lock();
        let mut delayed = false;
        loop {
            let wait = match state.link {
                _ if state.closed => return Passage::Closed,
                Link::Cut => return Passage::Closed,
                Link::Unanswered | Link::HalfClosed => return Passage::AnswersLost,
                Link::Open => return Passage::Free,
                Link::Delayed(_) if delayed => return Passage::Free,
                Link::Delayed(time) => time,
                Link::Silent => Duration::from_secs(1),
            };
            delayed = state.link != Link::Silent;
            let waited = self.changed.wait_timeout(state, wait);
            state = waited.unwrap_or_else(PoisonError::into_inner).0;
        }
    }
}
