//! A proxy between clients and a broker that can drop a response or run a hook before a frame passes.

use std::collections::HashMap;
use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::sync::{Arc, Mutex, mpsc};
use std::time::Duration;

use streams_core::membership::codec::api_versions::{ApiVersion, ApiVersionsRequest};
use streams_core::membership::codec::decode_response;
use streams_core::membership::codec::heartbeat::HeartbeatRequest;
use streams_core::membership::codec::wire::Writer;

// API keys.
pub(crate) const PRODUCE: i16 = 0;
pub(crate) const LIST_OFFSETS: i16 = 2;
pub(crate) const METADATA: i16 = 3;
pub(crate) const OFFSET_FETCH: i16 = 9;
pub(crate) const FIND_COORDINATOR: i16 = 10;
pub(crate) const SASL_HANDSHAKE: i16 = 17;
const API_VERSIONS: i16 = 18;
pub(crate) const DELETE_RECORDS: i16 = 21;
pub(crate) const ADD_OFFSETS_TO_TXN: i16 = 25;
pub(crate) const END_TXN: i16 = 26;
pub(crate) const TXN_OFFSET_COMMIT: i16 = 28;
pub(crate) const SASL_AUTHENTICATE: i16 = 36;
pub(crate) const DESCRIBE_TRANSACTIONS: i16 = 65;
pub(crate) const STREAMS_GROUP_HEARTBEAT: i16 = 88;

const HEARTBEAT_VERSION: i16 = 1;

/// A hook that runs once, on the connection's thread, before a frame of this kind passes. It may change the frame. If
/// it returns a response to a request, that response is sent and the request is not forwarded.
struct Event {
    is_request: bool,
    key: i16,
    act: Act,
}

type Act = Box<dyn FnOnce(&mut Vec<u8>) -> Option<Vec<u8>> + Send>;

#[derive(Default)]
struct Watch {
    armed: AtomicBool,
    swallowed: AtomicU32,
    /// The number of responses with tasks that were forwarded since one was dropped.
    assignments_since: AtomicU32,
    /// The forwarded frames, in order.
    frames: Mutex<Vec<Frame>>,
    /// The number of requests by key.
    counts: Mutex<HashMap<i16, usize>>,
    events: Mutex<Vec<Event>>,
    /// The keys and highest versions to offer in place of the broker's; empty for no change.
    offers: Mutex<Vec<(i16, i16)>>,
    /// The keys and versions of requests that were not offered.
    not_offered: Mutex<Vec<(i16, i16)>>,
    /// The keys of the requests that close their connection.
    blocked: Mutex<Vec<i16>>,
    /// The client side of every connection.
    clients: Mutex<Vec<TcpStream>>,
}

/// A forwarded request or response, without its length prefix.
#[derive(Clone)]
pub(crate) struct Frame {
    pub(crate) is_request: bool,
    pub(crate) key: i16,
    pub(crate) version: i16,
    pub(crate) bytes: Vec<u8>,
}

/// Proxies the connections to one broker, replacing the broker's address in responses with its own.
pub(crate) struct Proxy {
    port: u16,
    broker: String,
    watch: Arc<Watch>,
}

impl Proxy {
    pub(crate) fn start(broker: &str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = listener.local_addr().unwrap().port();
        let proxy = Proxy {
            port,
            broker: broker.to_owned(),
            watch: Arc::default(),
        };
        let (broker, watched) = (broker.to_owned(), Arc::clone(&proxy.watch));
        std::thread::spawn(move || {
            for client in listener.incoming() {
                let (client, server) = (client.unwrap(), TcpStream::connect(&broker).unwrap());
                for stream in [&client, &server] {
                    stream.set_nodelay(true).unwrap();
                }
                watched.clients.lock().unwrap().push(client.try_clone().unwrap());
                relay(client, server, port, &broker, &watched);
            }
        });
        proxy
    }

    pub(crate) fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    /// Offers only these requests, up to these versions, and no features.
    pub(crate) fn offer(&self, offers: &[(i16, i16)]) {
        *self.watch.offers.lock().unwrap() = offers.to_vec();
    }

    /// Returns the keys and versions of requests that were sent although they were not [offered](Self::offer).
    pub(crate) fn not_offered(&self) -> Vec<(i16, i16)> {
        self.watch.not_offered.lock().unwrap().clone()
    }

    /// Closes every open connection.
    pub(crate) fn disconnect_all(&self) {
        for client in self.watch.clients.lock().unwrap().drain(..) {
            let _closed = client.shutdown(Shutdown::Both);
        }
    }

    /// Closes the connection that sends the next request with this key, in place of a response.
    pub(crate) fn disconnect_at(&self, key: i16) {
        self.on(true, key, |_| Some(Vec::new()));
    }

    /// From now on, closes every connection that sends a request with this key.
    pub(crate) fn block(&self, key: i16) {
        self.watch.blocked.lock().unwrap().push(key);
    }

    /// Holds back the next request with this key and closes its connection. The returned function delivers the request
    /// and waits for the response.
    pub(crate) fn hold_back(&self, key: i16) -> impl FnOnce() + Send + use<> {
        let ((sender, held), broker) = (mpsc::channel(), self.broker.clone());
        self.on(true, key, move |request| {
            let length = u32::try_from(request.len()).unwrap().to_be_bytes();
            sender.send([&length[..], request].concat()).unwrap();
            Some(Vec::new())
        });
        move || drop(raw_call(&broker, &held.try_recv().unwrap()))
    }

    /// Drops the next response that has tasks, and closes its connection.
    pub(crate) fn swallow_next_assignment(&self) {
        self.watch.armed.store(true, Ordering::SeqCst);
    }

    /// Before the next request with this key passes, `act` is called.
    pub(crate) fn before_request(&self, key: i16, act: impl FnOnce() + Send + 'static) {
        self.on(true, key, move |_| {
            act();
            None
        });
    }

    /// Calls `act` before forwarding the next response to a request with this key. The response waits until `act`
    /// returns.
    pub(crate) fn before_response(&self, key: i16, act: impl FnOnce() + Send + 'static) {
        self.on(false, key, move |_| {
            act();
            None
        });
    }

    /// Responds to the next request with this key with an error, without forwarding it. The response must consist of a
    /// throttle time and an error code, as EndTxn's does.
    pub(crate) fn reject(&self, key: i16, code: i16) {
        self.respond(key, [&[0; 4][..], &code.to_be_bytes()].concat());
    }

    /// Responds to the next request with this key without forwarding it. `response` follows the correlation id.
    pub(crate) fn respond(&self, key: i16, response: Vec<u8>) {
        self.on(true, key, move |request| Some([&request[4..8], &response[..]].concat()));
    }

    /// Forwards the next request with this key, and lets `change` modify its response.
    pub(crate) fn misreport(&self, key: i16, change: impl FnOnce(&mut Vec<u8>) + Send + 'static) {
        self.on(false, key, move |answer| {
            change(answer);
            None
        });
    }

    fn on(&self, is_request: bool, key: i16, act: impl FnOnce(&mut Vec<u8>) -> Option<Vec<u8>> + Send + 'static) {
        let act = Box::new(act);
        self.watch.events.lock().unwrap().push(Event { is_request, key, act });
    }

    /// Whether something is still to happen.
    pub(crate) fn is_armed(&self) -> bool {
        !self.watch.events.lock().unwrap().is_empty()
    }

    /// Returns the group frames that have been forwarded.
    pub(crate) fn frames(&self) -> Vec<Frame> {
        self.watch.frames.lock().unwrap().clone()
    }

    /// Returns the number of forwarded requests with this key.
    pub(crate) fn count(&self, key: i16) -> usize {
        self.watch.counts.lock().unwrap().get(&key).copied().unwrap_or(0)
    }

    pub(crate) fn swallowed(&self) -> u32 {
        self.watch.swallowed.load(Ordering::SeqCst)
    }

    pub(crate) fn assignments_since(&self) -> u32 {
        self.watch.assignments_since.load(Ordering::SeqCst)
    }
}

/// The keys and versions of requests by correlation id.
type PendingRequests = Arc<Mutex<HashMap<i32, (i16, i16)>>>;

fn relay(client: TcpStream, server: TcpStream, port: u16, broker: &str, watch: &Arc<Watch>) {
    let asked = PendingRequests::default();
    let (mut from_client, mut to_server) = (client.try_clone().unwrap(), server.try_clone().unwrap());
    let (seen, watched) = (Arc::clone(&asked), Arc::clone(watch));
    let to_client = Arc::new(Mutex::new(client));
    let answers = Arc::clone(&to_client);
    std::thread::spawn(move || {
        while let Some(mut frame) = read_frame(&mut from_client) {
            let key = i16::from_be_bytes([frame[0], frame[1]]);
            let correlation = i32::from_be_bytes(frame[4..8].try_into().unwrap());
            let version = i16::from_be_bytes([frame[2], frame[3]]);
            seen.lock().unwrap().insert(correlation, (key, version));
            dump("request", key, &frame);
            watched.keep(true, key, version, &frame);
            if let Some(answer) = watched.happen(true, key, &mut frame) {
                seen.lock().unwrap().remove(&correlation);
                if answer.is_empty() || write_frame(&mut answers.lock().unwrap(), &answer).is_none() {
                    break;
                }
                continue;
            }
            if write_frame(&mut to_server, &frame).is_none() {
                break;
            }
        }
        let _closed = to_server.shutdown(Shutdown::Both);
    });
    let mut from_server = server;
    let (watch, broker) = (Arc::clone(watch), broker.to_owned());
    std::thread::spawn(move || {
        while let Some(mut frame) = read_frame(&mut from_server) {
            let correlation = i32::from_be_bytes(frame[..4].try_into().unwrap());
            let (key, version) = asked.lock().unwrap().remove(&correlation).unwrap();
            dump("answer", key, &frame);
            watch.keep(false, key, version, &frame);
            redirect(&mut frame, &broker, port);
            if key == API_VERSIONS {
                watch.limit_offers(version, correlation, &mut frame);
            }
            watch.happen(false, key, &mut frame);
            if (key == STREAMS_GROUP_HEARTBEAT && lost(&frame, version, correlation, &watch))
                || write_frame(&mut to_client.lock().unwrap(), &frame).is_none()
            {
                break;
            }
        }
        let to_client = to_client.lock().unwrap();
        let _closed = (to_client.shutdown(Shutdown::Both), from_server.shutdown(Shutdown::Both));
    });
}

impl Watch {
    fn happen(&self, is_request: bool, key: i16, frame: &mut Vec<u8>) -> Option<Vec<u8>> {
        if is_request && self.blocked.lock().unwrap().contains(&key) {
            return Some(Vec::new());
        }
        let mut events = self.events.lock().unwrap();
        let at = events
            .iter()
            .position(|event| event.is_request == is_request && event.key == key);
        let event = at.map(|at| events.remove(at))?;
        drop(events);
        (event.act)(frame)
    }

    fn limit_offers(&self, version: i16, correlation: i32, frame: &mut Vec<u8>) {
        let offers = self.offers.lock().unwrap();
        if offers.is_empty() || version < 3 {
            return;
        }
        let real = decode_response::<ApiVersionsRequest>(version, correlation, frame).unwrap();
        let limited = real.api_keys.into_iter().filter_map(|real| {
            let (_, max) = offers.iter().find(|(key, _)| *key == real.api_key)?;
            Some(ApiVersion {
                max: real.max.min(*max),
                ..real
            })
        });
        let mut out = Writer::new();
        out.i32(correlation);
        out.i16(0);
        out.list(&limited.collect::<Vec<_>>());
        out.i32(0);
        out.no_tags();
        *frame = out.into_bytes();
    }

    fn keep(&self, is_request: bool, key: i16, version: i16, bytes: &[u8]) {
        let offers = self.offers.lock().unwrap();
        if is_request && !offers.is_empty() && !offers.iter().any(|offer| offer.0 == key && offer.1 >= version) {
            self.not_offered.lock().unwrap().push((key, version));
        }
        *self.counts.lock().unwrap().entry(key).or_default() += usize::from(is_request);
        if matches!(key, 88 | 89) {
            let bytes = bytes.to_vec();
            let frame = Frame {
                is_request,
                key,
                version,
                bytes,
            };
            self.frames.lock().unwrap().push(frame);
        }
    }
}

/// Counts assignments and returns whether to drop this one.
fn lost(frame: &[u8], version: i16, correlation: i32, watch: &Watch) -> bool {
    if version != HEARTBEAT_VERSION {
        return false;
    }
    let answer = decode_response::<HeartbeatRequest>(HEARTBEAT_VERSION, correlation, frame).unwrap();
    if answer.tasks.is_none() {
        return false;
    }
    if watch.armed.swap(false, Ordering::SeqCst) {
        watch.swallowed.fetch_add(1, Ordering::SeqCst);
        return true;
    }
    if watch.swallowed.load(Ordering::SeqCst) > 0 {
        watch.assignments_since.fetch_add(1, Ordering::SeqCst);
    }
    false
}

/// Replaces the broker's port in a response that has a host and port, such as FindCoordinator's.
fn redirect(frame: &mut [u8], broker: &str, port: u16) {
    let (host, broker_port) = broker.rsplit_once(':').unwrap();
    let mut there = host.as_bytes().to_vec();
    there.extend(broker_port.parse::<i32>().unwrap().to_be_bytes());
    if let Some(at) = frame.windows(there.len()).position(|window| window == there) {
        let at = at + host.len();
        frame[at..at + 4].copy_from_slice(&i32::from(port).to_be_bytes());
    }
}

/// With `MEMBERSHIP_FRAMES` set, prints membership frames as hex. This generates the codec's recorded frames.
fn dump(what: &str, key: i16, frame: &[u8]) {
    if std::env::var_os("MEMBERSHIP_FRAMES").is_some() {
        let hex: String = frame.iter().map(|byte| format!("{byte:02x}")).collect();
        println!("{what} {key} {hex}");
    }
}

fn read_frame(stream: &mut TcpStream) -> Option<Vec<u8>> {
    let mut len = [0; 4];
    stream.read_exact(&mut len).ok()?;
    let mut frame = vec![0; u32::from_be_bytes(len) as usize];
    stream.read_exact(&mut frame).ok()?;
    Some(frame)
}

fn write_frame(stream: &mut TcpStream, frame: &[u8]) -> Option<()> {
    stream.write_all(&(frame.len() as u32).to_be_bytes()).ok()?;
    stream.write_all(frame).ok()
}

/// Sends one encoded request, including its length, and returns the response frame.
pub(crate) fn raw_call(broker: &str, request: &[u8]) -> Vec<u8> {
    let mut stream = TcpStream::connect(broker).unwrap();
    stream.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
    stream.write_all(request).unwrap();
    read_frame(&mut stream).unwrap()
}
