//! The rule for a server without a token: it serves an application's data only on a loopback address.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Arc, OnceLock};

use axum::Router;
use axum::extract::Request;
use axum::http::header::HOST;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Uri};
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use streams_core::query::{HostInfo, LocalStores};
use tokio::net::TcpSocket;

use crate::wire::Problem;

const ON_THE_NETWORK: &str = "without a token, an address other than loopback serves only probes and metrics; for queries and \
                              the status page, set INSTANCE_TOKEN, or without `App` call `Security::bearer_token`";
const UNKNOWN_ADDRESS: &str = "without a token, queries and the status page are served only on a loopback address; call \
                               `Security::bearer_token`, or pass the listener's address to `StateServer::router_for`";

const FOREIGN_HOST: &str = "without a token, data is served only to requests for `localhost` or an IP address; use such a URL, let \
                            the proxy send `Host: localhost`, or set INSTANCE_TOKEN (without `App`, `Security::bearer_token`)";

/// Where a server listens.
#[derive(Clone, Copy)]
pub(crate) enum Listener {
    At(SocketAddr),
    /// The application runs the server, and has not passed its address.
    Unknown,
}

/// Whether the routes with an application's data are served.
#[derive(Clone, Copy)]
enum Exposure {
    /// Requests need a token.
    Served,
    /// Only this machine can connect.
    Local,
    Withheld(&'static str),
}

/// Applies the rule to the routes of one application.
#[derive(Clone)]
pub(crate) struct Guard {
    exposure: Arc<OnceLock<Exposure>>,
    /// `application.server`. For an unknown listener it is checked at the first request, when the listener exists.
    own_host: Option<HostInfo>,
}

impl Guard {
    pub(crate) fn new(listener: Listener, has_tokens: bool, stores: Option<&LocalStores>) -> Self {
        let exposure = match listener {
            _ if has_tokens => Exposure::Served.into(),
            Listener::At(address) if is_loopback(address.ip()) => Exposure::Local.into(),
            Listener::At(_) => Exposure::Withheld(ON_THE_NETWORK).into(),
            Listener::Unknown => OnceLock::new(),
        };
        Guard {
            exposure: Arc::new(exposure),
            own_host: stores.and_then(LocalStores::own_host),
        }
    }

    /// Makes routes respond with 403 if they are withheld.
    pub(crate) fn protect(&self, routes: Router) -> Router {
        if let Some(Exposure::Served) = self.exposure.get() {
            return routes;
        }
        let guard = self.clone();
        routes.layer(from_fn(move |request: Request, next: Next| {
            let refusal = guard.refusal(request.uri(), request.headers());
            async move {
                match refusal {
                    None => next.run(request).await,
                    Some(reason) => Problem::new(403, reason).into_response(),
                }
            }
        }))
    }

    /// Returns why a request gets no data, if it gets none.
    pub(crate) fn refusal(&self, uri: &Uri, headers: &HeaderMap) -> Option<&'static str> {
        match self.exposure() {
            Exposure::Served => None,
            Exposure::Local if self.is_for_this_machine(uri, headers) => None,
            Exposure::Local => Some(FOREIGN_HOST),
            Exposure::Withheld(reason) => Some(reason),
        }
    }

    /// Any web page can point its own domain at 127.0.0.1, and then read the responses. Its requests name that domain.
    fn is_for_this_machine(&self, uri: &Uri, headers: &HeaderMap) -> bool {
        // HTTP/2 has the host in the URI. Browsers always send one or the other.
        let authority = match headers.get(HOST) {
            Some(host) => Authority::try_from(host.as_bytes()),
            None => uri.host().unwrap_or("localhost").parse(),
        };
        let Ok(authority) = authority else { return false };
        let name = authority.host().to_ascii_lowercase();
        name == "localhost"
            || name.ends_with(".localhost")
            || name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok()
            || self
                .own_host
                .as_ref()
                .is_some_and(|own| own.host.eq_ignore_ascii_case(&name))
    }

    /// Logs why data is withheld, if that is already known.
    pub(crate) fn log(&self) {
        if let Some(Exposure::Withheld(reason)) = self.exposure.get() {
            tracing::info!("{reason}");
        }
    }

    fn exposure(&self) -> Exposure {
        *self
            .exposure
            .get_or_init(|| match self.own_host.as_ref().is_some_and(is_only_on_loopback) {
                true => Exposure::Local,
                false => Exposure::Withheld(UNKNOWN_ADDRESS),
            })
    }
}

fn is_loopback(ip: IpAddr) -> bool {
    ip.to_canonical().is_loopback()
}

/// Returns whether a server listens on this loopback address, and not on all addresses. The setting alone could be left over from
/// development. A port that is bound on all addresses cannot be bound on another loopback address.
fn is_only_on_loopback(host: &HostInfo) -> bool {
    let bind = |ip: IpAddr| {
        let socket = if ip.is_ipv4() {
            TcpSocket::new_v4()
        } else {
            TcpSocket::new_v6()
        };
        socket?.bind((ip, host.port).into())
    };
    let ip = match host.host.as_str() {
        "localhost" => Ok(Ipv4Addr::LOCALHOST.into()),
        name => name.trim_matches(['[', ']']).parse(),
    };
    let is_in_use = |ip| bind(ip).is_err_and(|error| error.kind() == std::io::ErrorKind::AddrInUse);
    ip.is_ok_and(|ip| is_loopback(ip) && is_in_use(ip)) && bind(Ipv4Addr::new(127, 255, 255, 254).into()).is_ok()
}
