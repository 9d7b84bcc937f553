//! TLS through OpenSSL, which librdkafka already links.

use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::pin::Pin;
use std::time::Duration;

use axum::serve::Listener;
use hyper_openssl::client::legacy::HttpsConnector;
use hyper_util::client::legacy::connect::HttpConnector;
use openssl::ssl::{Ssl, SslAcceptor, SslConnector, SslFiletype, SslMethod};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_openssl::SslStream;

use crate::Security;
use crate::error::ServerError;

/// The handshake timeout.
const HANDSHAKE: Duration = Duration::from_secs(10);
/// The maximum number of concurrent handshakes. Other connections wait in the listen backlog.
const MAX_HANDSHAKES: usize = 256;
/// The backoff after a failed `accept`, for example when file descriptors run out.
const PAUSE: Duration = Duration::from_millis(100);

fn of_file<T>(path: &Path, result: Result<T, openssl::error::ErrorStack>) -> Result<T, ServerError> {
    result.map_err(|source| ServerError::Tls {
        what: path.display().to_string(),
        source: source.into(),
    })
}

/// Creates the server's TLS acceptor.
pub(crate) fn acceptor(certificate_chain: &Path, private_key: &Path) -> Result<SslAcceptor, ServerError> {
    let mut builder = of_file(
        certificate_chain,
        SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()),
    )?;
    of_file(certificate_chain, builder.set_certificate_chain_file(certificate_chain))?;
    of_file(private_key, builder.set_private_key_file(private_key, SslFiletype::PEM))?;
    of_file(private_key, builder.check_private_key())?;
    Ok(builder.build())
}

/// Creates the client's TLS connector.
pub(crate) fn connector(security: &Security) -> Result<HttpsConnector<HttpConnector>, ServerError> {
    let path = security
        .authorities
        .as_deref()
        .unwrap_or(Path::new("the system's CA certificates"));
    let mut builder = of_file(path, SslConnector::builder(SslMethod::tls_client()))?;
    if let Some(authorities) = &security.authorities {
        of_file(authorities, builder.set_ca_file(authorities))?;
    }
    let mut http = HttpConnector::new();
    http.enforce_http(false);
    http.set_nodelay(true);
    http.set_connect_timeout(Some(Duration::from_secs(2)));
    of_file(path, HttpsConnector::with_connector(http, builder))
}

/// A listener that runs handshakes concurrently, so that a stalled one delays no other.
pub(crate) struct TlsListener {
    sessions: mpsc::Receiver<(SslStream<TcpStream>, SocketAddr)>,
    address: SocketAddr,
}

impl TlsListener {
    pub(crate) fn new(listener: TcpListener, acceptor: SslAcceptor) -> io::Result<Self> {
        let address = listener.local_addr()?;
        let (began, sessions) = mpsc::channel(MAX_HANDSHAKES);
        tokio::spawn(accept(listener, acceptor, began));
        Ok(TlsListener { sessions, address })
    }
}

async fn accept(listener: TcpListener, acceptor: SslAcceptor, began: mpsc::Sender<(SslStream<TcpStream>, SocketAddr)>) {
    // A permit reserves a slot for the connection. Dropping the listener ends this loop.
    while let Ok(place) = began.clone().reserve_owned().await {
        let (stream, peer) = match listener.accept().await {
            Ok(accepted) => accepted,
            Err(error) => {
                tracing::debug!(%error, "failed to accept a connection");
                tokio::time::sleep(PAUSE).await;
                continue;
            }
        };
        let _ = stream.set_nodelay(true);
        let Ok(session) = Ssl::new(acceptor.context()) else {
            continue;
        };
        tokio::spawn(async move {
            let Ok(mut stream) = SslStream::new(session, stream) else {
                return;
            };
            match tokio::time::timeout(HANDSHAKE, Pin::new(&mut stream).accept()).await {
                Ok(Ok(())) => drop(place.send((stream, peer))),
                Ok(Err(error)) => tracing::debug!(%peer, %error, "the TLS handshake failed"),
                Err(_) => tracing::debug!(%peer, "the TLS handshake timed out"),
            }
        });
    }
}

impl Listener for TlsListener {
    type Io = SslStream<TcpStream>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, Self::Addr) {
        match self.sessions.recv().await {
            Some(session) => session,
            // The task above ends only with the runtime.
            None => std::future::pending().await,
        }
    }

    fn local_addr(&self) -> io::Result<Self::Addr> {
        Ok(self.address)
    }
}
