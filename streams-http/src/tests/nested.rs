//! Routes that a program has nested in its own router.

use axum::Router;
use streams_core::query::read_task;
use streams_core::test_driver::local_stores;

use super::*;

/// Returns the routes for the stores, and a view of them.
fn routes(stores: Arc<LocalStores>) -> StateServer {
    crate::internal::add_view(StateServer::new().stores(stores), "/sum/{key}", |stores, key, _| {
        let read = read_task(stores, "sums", key.as_bytes(), |_| json!("found"));
        read.map_err(crate::internal::ViewError::Query)
    })
}

fn nested(path: &str, server: &StateServer) -> RunningServer {
    let program = Router::new().nest(path, server.router_for("127.0.0.1:0".parse().unwrap()).unwrap());
    StateServer::new().merge(program).listen_on_loopback(0).unwrap()
}

#[track_caller]
fn assert_finds_the_key(server: &RunningServer, path: &str) {
    let (status, answer) = get(server, &format!("{path}/stores/sums?key=7"));
    assert_eq!((status, &answer["rows"][0]["value"]), (200, &json!(7)), "{answer}");
    assert_eq!(get(server, &format!("{path}/sum/7")), (200, json!("found")));
}

#[test]
fn nested_routes_forward_to_the_same_path() {
    let driver = filled();
    for (pattern, path) in [("/streams", "/streams"), ("/api/{version}/state", "/api/v1/state")] {
        let owner = nested(pattern, &routes(local_stores(&driver)));
        let asked = nested(pattern, &routes(elsewhere(&host(&owner))));
        assert_finds_the_key(&asked, path);
    }
}

#[test]
fn a_nested_application_forwards_to_the_same_path() {
    let driver = filled();
    let serve = |stores| nested("/streams", &StateServer::new().application("billing", routes(stores)));
    let owner = serve(local_stores(&driver));
    assert_finds_the_key(&serve(elsewhere(&host(&owner))), "/streams/billing");
}

#[test]
fn nested_routes_reach_an_owner_without_the_path() {
    let driver = filled();
    let owner = routes(local_stores(&driver)).listen_on_loopback(0).unwrap();
    assert_finds_the_key(&nested("/streams", &routes(elsewhere(&host(&owner)))), "/streams");
}
