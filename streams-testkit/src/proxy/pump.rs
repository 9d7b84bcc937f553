//! The threads of a proxied connection, one per direction, and a third for the responses of a remote link.
#![allow(clippy::disallowed_methods, reason = "the proxy simulates delays")]

use std::io::{Read as _, Write as _};
use std::sync::PoisonError;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use super::requests::{Scanner, is_write};
use super::service::{read_frame, write_frame};
use super::{Connection, Link, Shared};

/// The maximum bytes in flight per direction.
const CHUNK: usize = 64 * 1024;
/// The maximum number of chunks that wait for their round trip.
const DELAYED_CHUNKS: usize = 1_024;
/// A small stack suffices, because these threads only copy and wait.
const STACK: usize = 256 * 1024;

pub(super) fn spawn(name: &str, work: impl FnOnce() + Send + 'static) -> std::io::Result<()> {
    let thread = std::thread::Builder::new().name(name.to_owned()).stack_size(STACK);
    thread.spawn(work).map(drop)
}

/// Forwards requests until either side closes.
pub(super) fn requests(shared: &Shared, connection: &Connection) {
    if let Some(imitation) = &connection.imitation {
        let mut own_connection = None;
        while let Some(mut frame) = read_frame(&connection.client)
            && shared.pass() != Passage::Closed
            && let Some(api_key) = imitation.request(&mut frame, &mut own_connection)
            && write_frame(&connection.broker, &frame).is_some()
        {
            *shared.lock().requests.entry(api_key).or_default() += 1;
        }
        return;
    }
    let (mut buffer, mut scanner) = (vec![0; CHUNK], Scanner::default());
    while let Some(mut bytes) = read(&connection.client, &mut buffer) {
        let passage = shared.pass();
        while !bytes.is_empty() {
            let (length, api_key) = scanner.advance(bytes);
            if let Some(api_key) = api_key {
                *shared.lock().requests.entry(api_key).or_default() += 1;
            }
            if let (Passage::Remote { write_wait, .. }, true) = (passage, api_key.is_some_and(is_write)) {
                std::thread::sleep(write_wait);
            }
            let (part, rest) = bytes.split_at(length);
            if passage == Passage::Closed || (&connection.broker).write_all(part).is_err() {
                return;
            }
            bytes = rest;
        }
    }
}

/// A chunk of a response, and when it is due.
type Delayed = (Instant, Vec<u8>);

/// Forwards responses.
pub(super) fn responses(shared: &Shared, connection: &Connection) {
    std::thread::scope(|scope| {
        let mut buffer = vec![0; CHUNK];
        // Once a chunk is delayed, all later ones take the same way, so that none overtakes it.
        let mut queue: Option<SyncSender<Delayed>> = None;
        while let Some(bytes) = read_response(connection, &mut buffer) {
            shared.lock().response_bytes += bytes.len();
            let delay = match shared.pass() {
                Passage::Closed => return,
                Passage::AnswersLost => {
                    connection.torn.store(true, Ordering::Relaxed);
                    continue;
                }
                Passage::Free => Duration::ZERO,
                Passage::Remote { round_trip, .. } => round_trip,
            };
            if queue.is_none() && !delay.is_zero() {
                let (sender, delayed) = sync_channel(DELAYED_CHUNKS);
                let thread = std::thread::Builder::new().name("proxy-delay".to_owned());
                // If the thread does not start, the queue is closed, and so is the connection.
                let _ = (thread.stack_size(STACK)).spawn_scoped(scope, move || deliver(&delayed, connection));
                queue = Some(sender);
            }
            let forward = || match &queue {
                Some(queue) => queue.send((Instant::now() + delay, bytes.to_vec())).is_ok(),
                None => (&connection.client).write_all(bytes).is_ok(),
            };
            // A client that received a partial response could mistake the next one for its remainder.
            if connection.torn.load(Ordering::Relaxed) || !forward() {
                return;
            }
        }
    });
}

fn deliver(delayed: &Receiver<Delayed>, connection: &Connection) {
    for (due, bytes) in delayed {
        std::thread::sleep(due.saturating_duration_since(Instant::now()));
        if (&connection.client).write_all(&bytes).is_err() {
            return;
        }
    }
}

/// Reads a chunk, or a whole frame if it must be changed.
fn read_response<'b>(connection: &Connection, buffer: &'b mut Vec<u8>) -> Option<&'b [u8]> {
    let Some(imitation) = &connection.imitation else {
        return read(&connection.broker, buffer);
    };
    let mut frame = read_frame(&connection.broker)?;
    imitation.response(&mut frame)?;
    *buffer = [&u32::try_from(frame.len()).ok()?.to_be_bytes()[..], &frame].concat();
    Some(buffer)
}

/// Reads a chunk. Returns `None` at the end of the stream or on an error.
fn read<'b>(mut from: &std::net::TcpStream, buffer: &'b mut [u8]) -> Option<&'b [u8]> {
    let count = from.read(buffer).ok().filter(|count| *count > 0)?;
    buffer.get(..count)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Passage {
    Free,
    Remote { round_trip: Duration, write_wait: Duration },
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
                Link::Remote { round_trip, write_wait } => return Passage::Remote { round_trip, write_wait },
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
