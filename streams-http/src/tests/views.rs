//! Which instance answers a view.

use std::net::TcpListener;

use streams_core::query::read_task;
use streams_core::test_driver::local_stores;

use super::*;
use crate::internal::ViewError;
use crate::internal::{routes_with_views, view_with_standbys};

const STALE: &str = "/sum/7?max_staleness_ms=60000";

/// Serves a view that reports whether it was allowed to read stale state.
fn serve_view(stores: Arc<LocalStores>) -> RunningServer {
    let server = StateServer::new().stores(stores);
    let server = view_with_standbys(
        server,
        ("/sum/{key}", &[crate::Scope::Read]),
        "sums",
        |stores, key, _, may_be_stale| {
            let read = read_task(stores, "sums", key.as_bytes(), |_| json!({ "stale": may_be_stale }));
            read.map_err(ViewError::Query)
        },
    );
    server.listen("127.0.0.1:0".parse().unwrap()).unwrap()
}

#[test]
fn own_routes_come_before_those_of_the_library() {
    let (text, driver) = (|text: &'static str| axum::routing::get(async move || text), filled());
    let own = axum::Router::new()
        .route("/both", text("own"))
        .fallback(async || "fallback");
    let server = StateServer::new().stores(local_stores(&driver)).merge(own);
    let server = routes_with_views(server, &[crate::Scope::Read], move |_| {
        axum::Router::new()
            .route("/both", text("library"))
            .route("/new", text("library"))
    });
    let server = server
        .security(Security::default().bearer_token("secret"))
        .listen_on_loopback(0)
        .unwrap();
    for (path, expected) in [("/both", "own"), ("/new", "library"), ("/other", "fallback")] {
        assert_eq!(
            request(server.address(), path, "Authorization: Bearer secret\r\n").1,
            expected
        );
        assert_eq!(request(server.address(), path, "").0, 401);
    }
}

#[test]
fn live_owner_is_preferred_over_its_standby() {
    let driver = filled();
    let [owner, standby] = [(); 2].map(|()| serve_view(local_stores(&driver)));
    let asked = serve_view(with_copy(&host(&owner), Some(&host(&standby))));
    assert_eq!(get(&asked, STALE), (200, json!({"stale": false})));
}

#[test]
fn a_standby_replaces_a_silent_owner_only_on_request() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let owner = HostInfo::new("127.0.0.1", silent.local_addr().unwrap().port());
    let driver = filled();
    let standby = serve_view(local_stores(&driver));
    let asked = serve_view(with_copy(&owner, Some(&host(&standby))));
    assert_eq!(get(&asked, STALE), (200, json!({"stale": true})));
    let (status, body) = request(asked.address(), "/sum/7", "x-streams-timeout-ms: 200\r\n");
    assert_eq!(status, 503, "{body}");
}
