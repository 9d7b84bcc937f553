//! A [`Proxy`] between clients and a broker that can cut, delay and half-close connections, and counts requests.

mod pump;
mod requests;
mod service;

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use self::service::Imitation;
pub use self::service::Service;
use crate::error::{Error, Result};

/// The maximum number of open connections. Additional ones are rejected.
const MAX_CONNECTIONS: usize = 4_096;
/// How long a rejected connection is held open.
const HELD_BEFORE_REFUSAL: Duration = Duration::from_millis(500);
/// The timeout for connecting to the broker.
const CONNECT_LIMIT: Duration = Duration::from_secs(5);

/// The network condition that a [`Proxy`] simulates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Link {
    /// All traffic passes.
    #[default]
    Open,
    /// Open connections are closed, and new ones are rejected.
    Cut,
    /// Connections stay open but no traffic passes in either direction, as with an unplugged cable. Data sent during
    /// that time arrives afterwards.
    Silent,
    /// Requests reach the broker, but responses are lost. The affected connections are closed afterwards.
    Unanswered,
    /// Requests reach the broker, but the client sees the end of the stream instead of responses.
    HalfClosed,
    /// All traffic is delayed by this duration.
    Delayed(Duration),
    /// A replicated cluster across a network with unlimited bandwidth. Create it with [`Link::remote`].
    #[non_exhaustive]
    Remote {
        /// The delay of each response.
        round_trip: Duration,
        /// How long each write blocks its connection.
        write_wait: Duration,
    },
}

impl Link {
    /// Returns a link that delays each response by `round_trip`. Each request that writes also blocks its connection for
    /// `write_wait`, as on a broker that waits for its replicas. With 20 ms and 2 ms, five writes that are sent together take
    /// 30 ms. Writes are recognized only without TLS.
    #[must_use]
    pub const fn remote(round_trip: Duration, write_wait: Duration) -> Self {
        Link::Remote { round_trip, write_wait }
    }
}

/// A TCP proxy on 127.0.0.1 that forwards traffic to a broker according to its [`Link`]. Clones share the proxy, and
/// dropping the last one closes it.
///
/// Add one to a [`Listener`](crate::Listener) with `proxied()`, and access it with
/// [`Kafka::proxy`](crate::Kafka::proxy).
///
/// # Example
/// ```
/// use std::io::{Read, Write};
/// use std::net::{TcpListener, TcpStream};
/// use streams_testkit::{Link, Proxy};
///
/// let server = TcpListener::bind("127.0.0.1:0")?;
/// let proxy = Proxy::start()?;
/// proxy.lead_to(server.local_addr()?);
/// let mut client = TcpStream::connect(proxy.address())?;
/// client.write_all(b"hello")?;
/// let mut heard = [0; 5];
/// server.accept()?.0.read_exact(&mut heard)?;
/// assert_eq!(&heard, b"hello");
/// proxy.set(Link::Cut);
/// assert_eq!(client.read(&mut heard)?, 0); // the end of the connection
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Proxy {
    handle: Arc<Handle>,
}

/// Stops the proxy when the last clone is dropped.
#[derive(Debug)]
struct Handle {
    address: SocketAddr,
    shared: Arc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    link: Link,
    target: Option<SocketAddr>,
    service: Option<Service>,
    connections: Vec<Arc<Connection>>,
    closed: bool,
    /// The number of requests by API key.
    requests: BTreeMap<i16, u64>,
    response_bytes: usize,
}

/// The two sockets of a proxied connection.
#[derive(Debug)]
struct Connection {
    client: TcpStream,
    broker: TcpStream,
    /// Whether responses were discarded, which makes the connection unusable.
    torn: AtomicBool,
    imitation: Option<Imitation>,
}

impl Connection {
    fn close(&self) {
        // Ignore errors from sockets that are already closed.
        let _ = self.client.shutdown(Shutdown::Both);
        let _ = self.broker.shutdown(Shutdown::Both);
    }

    /// Closes the direction towards the client. Its requests still pass.
    fn half_close(&self) {
        self.torn.store(true, Ordering::Relaxed);
        let _ = self.client.shutdown(Shutdown::Write);
    }
}

impl Proxy {
    /// Starts a proxy on a free port. It rejects connections until [`lead_to`](Self::lead_to) sets a target.
    ///
    /// # Errors
    /// [`Error::Io`] if binding a port or spawning a thread fails.
    pub fn start() -> Result<Self> {
        let failed = |what| Error::io(what, "a proxy on 127.0.0.1");
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(failed("start"))?;
        let address = listener.local_addr().map_err(failed("find the port of"))?;
        let shared = Arc::new(Shared::default());
        let accepting = Arc::clone(&shared);
        pump::spawn("proxy", move || accepting.accept(&listener)).map_err(failed("start a thread for"))?;
        Ok(Self {
            handle: Arc::new(Handle { address, shared }),
        })
    }

    /// Returns the address that clients connect to.
    pub fn address(&self) -> SocketAddr {
        self.handle.address
    }

    /// Sets the target of new connections.
    pub fn lead_to(&self, target: SocketAddr) {
        self.handle.shared.lock().target = Some(target);
    }

    /// Makes the broker look like another service to new connections. They must not use TLS.
    pub fn imitate(&self, service: Service) {
        self.handle.shared.lock().service = Some(service);
    }

    /// Sets the network condition, including for open connections.
    pub fn set(&self, link: Link) {
        let shared = &self.handle.shared;
        let mut state = shared.lock();
        state.link = link;
        match link {
            Link::Cut => state.connections.iter().for_each(|connection| connection.close()),
            Link::HalfClosed => state.connections.iter().for_each(|connection| connection.half_close()),
            Link::Unanswered => {}
            // Close torn connections, or their clients would wait for the lost responses.
            Link::Open | Link::Silent | Link::Delayed(_) | Link::Remote { .. } => {
                let torn = |connection: &&Arc<Connection>| connection.torn.load(Ordering::Relaxed);
                state
                    .connections
                    .iter()
                    .filter(torn)
                    .for_each(|connection| connection.close());
            }
        }
        drop(state);
        shared.changed.notify_all();
    }

    /// Returns the number of open connections.
    pub fn connections(&self) -> usize {
        self.handle.shared.lock().connections.len()
    }

    /// Returns the number of Kafka requests since the last call, by [API key](https://kafka.apache.org/protocol#protocol_api_keys).
    /// Requests over TLS are not counted.
    pub fn take_request_counts(&self) -> BTreeMap<i16, u64> {
        std::mem::take(&mut self.handle.shared.lock().requests)
    }

    /// Returns the number of bytes that the target has sent since the last call.
    pub fn take_response_bytes(&self) -> usize {
        std::mem::take(&mut self.handle.shared.lock().response_bytes)
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        let mut state = self.shared.lock();
        state.closed = true;
        state.connections.iter().for_each(|connection| connection.close());
        drop(state);
        self.shared.changed.notify_all();
        // Wake the accepting thread.
        drop(TcpStream::connect_timeout(&self.address, CONNECT_LIMIT));
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn accept(self: &Arc<Self>, listener: &TcpListener) {
        for client in listener.incoming() {
            if self.lock().closed {
                return;
            }
            // Ignore a connection that closed before it was accepted.
            let Ok(client) = client else { continue };
            let shared = Arc::clone(self);
            // Connect on a separate thread, so that others need not wait. If spawning fails, the connection is dropped.
            let started = pump::spawn("proxy-requests", move || shared.serve(client));
            if let Err(error) = started {
                tracing::warn!(%error, "the proxy rejected a connection");
            }
        }
    }

    /// Serves one connection: requests on this thread, responses on another.
    fn serve(self: Arc<Self>, client: TcpStream) {
        let Some(connection) = self.connect(&client) else {
            return self.hold();
        };
        let (shared, answers) = (Arc::clone(&self), Arc::clone(&connection));
        let answering = pump::spawn("proxy-answers", move || {
            pump::responses(&shared, &answers);
            answers.close();
        });
        if answering.is_ok() {
            pump::requests(&self, &connection);
        }
        connection.close();
        self.lock().connections.retain(|one| !Arc::ptr_eq(one, &connection));
    }

    /// Delays a rejection. librdkafka treats an accepted and closed connection as a success and reconnects immediately.
    fn hold(&self) {
        let is_open = |state: &mut State| !state.closed;
        drop(
            self.changed
                .wait_timeout_while(self.lock(), HELD_BEFORE_REFUSAL, is_open),
        );
    }

    /// Connects to the target. `None` rejects the client, which is closed on drop.
    fn connect(&self, client: &TcpStream) -> Option<Arc<Connection>> {
        let target = {
            let state = self.lock();
            let is_full = state.connections.len() >= MAX_CONNECTIONS;
            state.target.filter(|_| state.link != Link::Cut && !is_full)?
        };
        let broker = TcpStream::connect_timeout(&target, CONNECT_LIMIT).ok()?;
        // Send small requests without delay.
        let _ = (client.set_nodelay(true), broker.set_nodelay(true));
        let connection = Arc::new(Connection {
            client: client.try_clone().ok()?,
            broker,
            torn: AtomicBool::new(false),
            imitation: self.lock().service.map(|service| Imitation::new(service, target)),
        });
        let mut state = self.lock();
        if state.closed || state.link == Link::Cut {
            return None;
        }
        if state.link == Link::HalfClosed {
            connection.half_close();
        }
        state.connections.push(Arc::clone(&connection));
        Some(connection)
    }
}

#[cfg(test)]
mod tests;
