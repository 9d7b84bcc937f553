//! The status page: static files compiled into the library, and the one JSON document that they show.

mod document;
mod findings;

use std::sync::Arc;

use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse, Redirect};
use axum::routing::get;
use axum::{Json, Router};
use serde_json::json;
use streams_core::kafka::Health;

use crate::StateServer;
use crate::health::{Checks, Probe};
use crate::wire::Problem;

/// The page shows strings from records. It never parses them as HTML; this policy also blocks any script or request in
/// them.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; \
                      base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

const HTML: &str = "text/html; charset=utf-8";
const CSS: &str = "text/css; charset=utf-8";
const SCRIPT: &str = "text/javascript; charset=utf-8";
const TEXT: &str = "text/plain; charset=utf-8";

/// The instance serves the runbooks of its own version, because it may have no access to the internet.
const RUNBOOKS: &str = include_str!("../.docs/guide/src/runbooks.md");

/// A path, a media type and the text.
type File = (&'static str, &'static str, &'static str);
/// An application's own pages by their titles.
pub(crate) type Pages = Vec<(&'static str, &'static [File])>;

/// The heading of a runbook, and a function that describes a fault while it lasts.
pub(crate) type FindingSource = (&'static str, Arc<dyn Fn() -> Option<String> + Send + Sync>);

/// Shows a critical finding on the status page while `fault` returns its text.
#[must_use]
pub fn add_finding(
    mut server: StateServer,
    runbook: &'static str,
    fault: impl Fn() -> Option<String> + Send + Sync + 'static,
) -> StateServer {
    server.findings.push((runbook, Arc::new(fault)));
    server
}

/// The files use relative paths, so they work under any prefix.
const FILES: [File; 11] = [
    ("/status", HTML, include_str!("status/page/index.html")),
    ("/status/style.css", CSS, include_str!("status/page/style.css")),
    ("/status/main.js", SCRIPT, include_str!("status/page/main.js")),
    ("/status/lookup.js", SCRIPT, include_str!("status/page/lookup.js")),
    ("/status/request.js", SCRIPT, include_str!("status/page/request.js")),
    ("/status/runbooks.html", HTML, include_str!("status/page/runbooks.html")),
    ("/status/runbooks.js", SCRIPT, include_str!("status/page/runbooks.js")),
    ("/status/runbooks.md", TEXT, RUNBOOKS),
    ("/status/show.js", SCRIPT, include_str!("status/page/show.js")),
    ("/status/tables.js", SCRIPT, include_str!("status/page/tables.js")),
    ("/status/topology.js", SCRIPT, include_str!("status/page/topology.js")),
];

/// Returns the static files' routes. They reveal nothing about the application and need no token, which a browser could
/// not send.
pub(crate) fn files(pages: &Pages) -> Router {
    let own = pages.iter().flat_map(|(_, files)| files.iter().copied());
    FILES
        .into_iter()
        .chain(own)
        .fold(Router::new(), |router, (path, kind, text)| {
            let headers = [
                (header::CONTENT_TYPE, kind),
                (header::CONTENT_SECURITY_POLICY, POLICY),
                (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
                (header::CACHE_CONTROL, "no-cache"),
            ];
            router.route(path, get(move || async move { (headers, text) }))
        })
}

/// Returns the redirect from `/` to the page.
pub(crate) fn front_door() -> Router {
    Router::new().route("/", get(|| async { Redirect::temporary("status") }))
}

/// Returns the paths of the status page and of an application's own pages, under a prefix.
pub(crate) fn page_paths(prefix: &str, pages: &Pages) -> Vec<String> {
    let own = pages.iter().filter_map(|(_, files)| Some(files.first()?.0));
    Vec::from_iter(own.chain(["/status"]).map(|path| format!("{prefix}{path}")))
}

/// Redirects a page's path with a trailing slash to the page, whose relative paths work only without one. This is a layer
/// because a route would collide with one that the application has for that path.
pub(crate) fn accept_trailing_slashes(routes: Router, page_paths: Vec<String>) -> Router {
    routes.layer(from_fn(move |request: Request, next: Next| {
        let is_page = |path: &&str| request.method().is_safe() && page_paths.iter().any(|page| page == path);
        let page = request.uri().path().strip_suffix('/').filter(is_page);
        // A relative location also works behind a proxy's prefix.
        let name = page.and_then(|path| path.rsplit('/').next());
        let redirect = name.map(|name| Redirect::temporary(&format!("../{name}")));
        async move {
            let response = next.run(request).await;
            match (redirect, response.status()) {
                (Some(redirect), StatusCode::NOT_FOUND | StatusCode::UNAUTHORIZED) => redirect.into_response(),
                _ => response,
            }
        }
    }))
}

/// Returns the `/status.json` route.
pub(crate) fn router(health: Health, checks: Checks, pages: &Pages, others: &[FindingSource]) -> Router {
    let others = others.to_vec();
    let link = |(title, files): &(&str, &[File])| Some(json!({ "title": title, "path": files.first()?.0 }));
    let pages = serde_json::Value::from_iter(pages.iter().filter_map(link));
    let answer = move || async move {
        let ask = |probe| checks.failures(probe);
        let (started, live, ready) = tokio::join!(ask(Probe::Started), ask(Probe::Live), ask(Probe::Ready));
        let failed_checks = json!({ "started": started, "live": live, "ready": ready });
        let make = move || Some(document::of(&health.overview()?, &failed_checks, &pages, &others));
        match tokio::task::spawn_blocking(make).await {
            Ok(Some(document)) => Ok(([(header::CACHE_CONTROL, "no-store")], Json(document))),
            Ok(None) => Err(Problem::new(503, "the instance has been dropped")),
            Err(error) => Err(Problem::new(500, error.to_string())),
        }
    };
    Router::new().route("/status.json", get(answer))
}
