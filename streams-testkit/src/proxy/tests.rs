use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use super::{Link, Proxy};
use crate::wait_until;

const LIMIT: Duration = Duration::from_secs(20);

/// A proxy in front of a server of one connection at a time.
struct Pair {
    proxy: Proxy,
    server: TcpListener,
}

impl Pair {
    fn new() -> Self {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let proxy = Proxy::start().unwrap();
        proxy.lead_to(server.local_addr().unwrap());
        Self { proxy, server }
    }

    fn client(&self) -> TcpStream {
        let client = TcpStream::connect(self.proxy.address()).unwrap();
        client.set_read_timeout(Some(LIMIT)).unwrap();
        client
    }

    fn connect(&self) -> (TcpStream, TcpStream) {
        let client = self.client();
        let (server, _) = self.server.accept().unwrap();
        server.set_read_timeout(Some(LIMIT)).unwrap();
        (client, server)
    }
}

fn hear(from: &mut TcpStream) -> String {
    let mut bytes = [0; 4];
    from.read_exact(&mut bytes).unwrap();
    String::from_utf8(bytes.to_vec()).unwrap()
}

/// Returns whether the other side has closed the connection in any way.
fn ends(from: &mut TcpStream) -> bool {
    match from.read(&mut [0; 4]) {
        Ok(count) => count == 0,
        Err(error) => error.kind() == std::io::ErrorKind::ConnectionReset,
    }
}

#[test]
fn open_link_forwards_and_cut_link_closes_connections() {
    let pair = Pair::new();
    let (mut client, mut server) = pair.connect();
    client.write_all(b"ask1").unwrap();
    assert_eq!(hear(&mut server), "ask1");
    server.write_all(b"tell").unwrap();
    assert_eq!(hear(&mut client), "tell");
    pair.proxy.set(Link::Cut);
    assert!(ends(&mut client) && ends(&mut server));
    assert!(ends(&mut pair.client()));
    pair.proxy.set(Link::Open);
    let (mut client, mut server) = pair.connect();
    client.write_all(b"ask2").unwrap();
    assert_eq!(hear(&mut server), "ask2");
}

#[test]
fn data_sent_on_a_silent_link_arrives_when_it_reopens() {
    let pair = Pair::new();
    let (mut client, mut server) = pair.connect();
    pair.proxy.set(Link::Silent);
    client.write_all(b"late").unwrap();
    server.set_nonblocking(true).unwrap();
    // Long enough for a proxy that does not hold it back to be caught at least sometimes.
    let arrived = wait_until("a byte", Duration::from_millis(100), || {
        Ok(server.peek(&mut [0; 4]).is_ok())
    });
    assert!(arrived.is_err());
    server.set_nonblocking(false).unwrap();
    pair.proxy.set(Link::Open);
    assert_eq!(hear(&mut server), "late");
}

#[test]
fn lost_response_closes_the_connection_when_the_link_reopens() {
    let pair = Pair::new();
    let (mut client, mut server) = pair.connect();
    pair.proxy.set(Link::Unanswered);
    client.write_all(b"ask1").unwrap();
    assert_eq!(hear(&mut server), "ask1");
    server.write_all(b"lost").unwrap();
    wait_until("the answer to be thrown away", LIMIT, || {
        let state = pair.proxy.handle.shared.lock();
        Ok(state.connections[0].torn.load(std::sync::atomic::Ordering::Relaxed))
    })
    .unwrap();
    pair.proxy.set(Link::Open);
    // Whether or not the write fails, the data does not arrive.
    let _ = server.write_all(b"next");
    assert!(ends(&mut client), "it heard an answer that belongs to a later request");
}

#[test]
fn a_half_closed_link_still_carries_requests() {
    let pair = Pair::new();
    let (mut client, mut server) = pair.connect();
    pair.proxy.set(Link::HalfClosed);
    assert!(ends(&mut client));
    client.write_all(b"ask1").unwrap();
    assert_eq!(hear(&mut server), "ask1");
}

#[test]
fn a_delayed_link_passes_everything_in_order() {
    let pair = Pair::new();
    let (mut client, mut server) = pair.connect();
    pair.proxy.set(Link::Delayed(Duration::from_millis(20)));
    for text in ["one.", "two.", "tri."] {
        client.write_all(text.as_bytes()).unwrap();
    }
    assert_eq!(
        [hear(&mut server), hear(&mut server), hear(&mut server)],
        ["one.", "two.", "tri."]
    );
}

#[test]
fn a_proxy_that_is_dropped_closes_its_connections_and_its_port() {
    let pair = Pair::new();
    let (mut client, _server) = pair.connect();
    let address = pair.proxy.address();
    drop(pair.proxy);
    assert!(ends(&mut client));
    wait_until("the port to be closed", LIMIT, || {
        Ok(TcpStream::connect(address).is_err())
    })
    .unwrap();
}

#[test]
#[allow(clippy::disallowed_methods, reason = "the test measures delays")]
fn a_remote_link_queues_writes_and_overlaps_round_trips() {
    let (round_trip, write_wait) = (Duration::from_millis(400), Duration::from_millis(50));
    let pair = Pair::new();
    pair.proxy.set(Link::remote(round_trip, write_wait));
    let (mut client, mut server) = pair.connect();
    let started = std::time::Instant::now();
    // Ten `Produce` requests and one `Metadata` request.
    let requests = [[0, 0, 0, 2, 0, 0].repeat(10), vec![0, 0, 0, 2, 0, 3]].concat();
    client.write_all(&requests).unwrap();
    for _ in 0..11 {
        server.read_exact(&mut [0; 6]).unwrap();
        server.write_all(b"done").unwrap();
    }
    assert!((0..11).all(|_| hear(&mut client) == "done"));
    let took = started.elapsed();
    assert!(
        (10 * write_wait + round_trip..8 * round_trip).contains(&took),
        "{took:?}"
    );
    assert_eq!(pair.proxy.take_request_counts(), [(0, 10), (3, 1)].into());
    assert!(pair.proxy.take_request_counts().is_empty());
}
