//! What a server without a token serves. The servers listen on all addresses, and the requests go to loopback.

use std::net::{Ipv4Addr, TcpListener};

use axum::Router;
use axum::routing::get as on_get;

use super::*;

const TOKEN: &str = "Authorization: Bearer secret\r\n";
const DATA: [&str; 4] = ["/stores", "/stores/sums?key=7", "/topology.lock", "/view/7"];

fn server(stores: Arc<LocalStores>) -> StateServer {
    let server = StateServer::new().stores(stores).health(|| true, || true);
    let server = server.merge(Router::new().route("/version", on_get(async || "7")));
    crate::internal::add_view(server, "/view/{key}", |_, _, _| Ok(json!("row")))
}

fn on_all_addresses(server: StateServer) -> RunningServer {
    server.listen((Ipv4Addr::UNSPECIFIED, 0).into()).unwrap()
}

fn status(port: u16, path: &str, headers: &str) -> u16 {
    request((Ipv4Addr::LOCALHOST, port).into(), path, headers).0
}

#[test]
fn data_needs_loopback_or_a_token() {
    let driver = filled();
    let open = on_all_addresses(server(local_stores(&driver)));
    let mounted = on_all_addresses(StateServer::new().application("a", server(local_stores(&driver))));
    let security = Security::default().bearer_token("secret");
    let guarded = on_all_addresses(server(local_stores(&driver)).security(security));
    let local = server(local_stores(&driver)).listen_on_loopback(0).unwrap();
    let [open, mounted, guarded, local] = [&open, &mounted, &guarded, &local].map(|server| server.address().port());
    for path in DATA {
        assert_eq!(
            [status(open, path, ""), status(mounted, &format!("/a{path}"), "")],
            [403, 403],
            "{path}"
        );
        assert_eq!(
            [status(guarded, path, TOKEN), status(local, path, "")],
            [200, 200],
            "{path}"
        );
    }
    assert_eq!([status(open, "/ready", ""), status(open, "/version", "")], [200, 200]);
    let (status, body) = send((Ipv4Addr::LOCALHOST, open).into(), "POST /stores/sums/ask", "");
    assert!(status == 403 && body.contains("bearer_token"), "{body}");
}

#[test]
fn a_domain_that_points_at_loopback_needs_a_token() {
    let driver = filled();
    let local = server(local_stores(&driver)).listen_on_loopback(0).unwrap();
    let guarded = server(local_stores(&driver)).security(Security::default().bearer_token("secret"));
    let guarded = guarded.listen_on_loopback(0).unwrap();
    let status =
        |server: &RunningServer, host, path| send_for_host(server.address(), host, &format!("GET {path}"), TOKEN).0;
    for path in DATA {
        for host in ["pages.example:8080", "localhost.example", "127.0.0.1.example", ""] {
            assert_eq!(
                [status(&local, host, path), status(&guarded, host, path)],
                [403, 200],
                "{host}"
            );
        }
        for host in ["LOCALHOST:8080", "billing.localhost", "127.0.0.1:8080", "[::1]:8080"] {
            assert_eq!(status(&local, host, path), 200, "{host}");
        }
    }
    assert_eq!(status(&local, "pages.example", "/ready"), 200);
}

#[test]
fn the_reasons_of_a_failed_probe_are_data() {
    let unready = || StateServer::new().health(|| true, || false);
    let body = |server: RunningServer| request((Ipv4Addr::LOCALHOST, server.address().port()).into(), "/ready", "").1;
    assert_eq!(body(on_all_addresses(unready())), "no\n");
    assert!(body(unready().listen_on_loopback(0).unwrap()).contains("application"));
}

/// Returns the status of a request for the stores in a program's own server.
fn embedded(ip: Ipv4Addr, own_host: Option<&str>, routes: fn(StateServer, SocketAddr) -> Router) -> u16 {
    let listener = TcpListener::bind((ip, 0)).unwrap();
    let (address, registry) = (listener.local_addr().unwrap(), Arc::new(QueryRegistry::default()));
    registry.set_own_host(own_host.map(|host| HostInfo::new(host, address.port())));
    let topology = Arc::new(topology());
    let plan = Arc::new(plan_of(&topology, "app", &Default::default()).unwrap());
    let stores = LocalStores::new(topology, plan, registry, Box::new(Elsewhere));
    let routes = Router::new().nest("/streams", routes(server(Arc::new(stores)), address));
    listener.set_nonblocking(true).unwrap();
    block_on(async {
        tokio::spawn(axum::serve(tokio::net::TcpListener::from_std(listener).unwrap(), routes).into_future());
        let port = address.port();
        let statuses = move || [status(port, "/streams/ready", ""), status(port, "/streams/stores", "")];
        let [ready, stores] = tokio::task::spawn_blocking(statuses).await.unwrap();
        assert_eq!(ready, 200);
        stores
    })
}

#[test]
fn a_router_follows_the_address_of_its_listener() {
    let routes = |server: StateServer, address| server.router_for(address).unwrap();
    assert_eq!(embedded(Ipv4Addr::LOCALHOST, None, routes), 200);
    assert_eq!(embedded(Ipv4Addr::UNSPECIFIED, Some("127.0.0.1"), routes), 403);
}

#[test]
#[cfg(target_os = "linux")]
fn a_router_without_an_address_checks_the_application_server() {
    let routes = |server: StateServer, _| server.router().unwrap();
    for (ip, own_host, status) in [
        (Ipv4Addr::LOCALHOST, Some("127.0.0.1"), 200),
        (Ipv4Addr::LOCALHOST, Some("localhost"), 200),
        (Ipv4Addr::UNSPECIFIED, Some("127.0.0.1"), 403),
        (Ipv4Addr::UNSPECIFIED, Some("node-1"), 403),
        (Ipv4Addr::UNSPECIFIED, None, 403),
    ] {
        assert_eq!(embedded(ip, own_host, routes), status, "{ip}, {own_host:?}");
    }
}
