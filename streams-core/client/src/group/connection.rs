//! One connection: TLS, authentication, then requests and responses, each with a timeout.

use std::io;
use std::time::Duration;

use crate::deadline::Deadline;
use crate::membership::codec::sasl::{
    AUTHENTICATE_VERSION, HANDSHAKE_VERSION, SaslAuthenticateRequest, SaslAuthenticateResponse, SaslHandshakeRequest,
    SaslHandshakeResponse,
};
use crate::membership::codec::wire::WireError;
use crate::membership::codec::{Request, decode_response, encode_request};
use crate::security::{Endpoint, Exchange, LoginFailure, Security, Stream, StreamFailure, connect, log_in};

/// The maximum response size. A group of 10,000 tasks with their endpoints needs less than a tenth of it.
const MAX_RESPONSE_BYTES: usize = 64 * 1024 * 1024;

/// The reason a request got no response. The connection is unusable afterwards.
#[derive(Debug, thiserror::Error)]
pub(super) enum ConnectionError {
    #[error("cannot connect to {server}: {source}")]
    Connect { server: String, source: io::Error },
    #[error("connection to {server} failed: {source}")]
    Io { server: String, source: io::Error },
    #[error("{server} sent a response with an invalid size of {bytes} bytes")]
    TooLarge { server: String, bytes: i64 },
    #[error("{server}: {source}")]
    Wire { server: String, source: WireError },
    /// No token was available for authentication.
    #[error("failed to get a token to authenticate with {server}: {reason}")]
    NoToken { server: String, reason: String },
    /// One side rejected the other. Retrying does not help.
    #[error("{server}: {reason}")]
    Refused { server: String, reason: String },
}

impl ConnectionError {
    /// Returns whether the peer disconnected or sent data that is not Kafka's protocol, which suggests a security
    /// protocol mismatch.
    pub(super) fn suggests_protocol_mismatch(&self) -> bool {
        use io::ErrorKind::{BrokenPipe, ConnectionAborted, ConnectionReset, InvalidData, UnexpectedEof};
        match self {
            Self::Connect { source, .. } | Self::Io { source, .. } => matches!(
                source.kind(),
                BrokenPipe | ConnectionAborted | ConnectionReset | InvalidData | UnexpectedEof
            ),
            Self::TooLarge { .. } | Self::Wire { .. } => true,
            Self::NoToken { .. } | Self::Refused { .. } => false,
        }
    }
}

#[derive(Debug)]
pub(super) struct Connection {
    stream: Stream,
    server: Endpoint,
    authenticate_version: i16,
    client_id: String,
    security: Security,
    correlation_id: i32,
    /// That of the last response. Several requests may be sent before the first response is read.
    received_id: i32,
    timeout: Duration,
    /// When to reauthenticate. The broker closes the connection some time after that.
    renew_at: Option<Deadline>,
}

impl Connection {
    /// Connects to `endpoint` within `timeout`, with TLS if `security` requires it. Does not authenticate.
    pub(super) fn open(
        endpoint: &Endpoint,
        client_id: &str,
        timeout: Duration,
        security: &Security,
    ) -> Result<Self, ConnectionError> {
        let server = endpoint.name.clone();
        let stream = match connect(endpoint, security, after(timeout)) {
            Ok(stream) => stream,
            Err(StreamFailure::Io(source)) => return Err(ConnectionError::Connect { server, source }),
            Err(StreamFailure::Refused(reason)) => return Err(ConnectionError::Refused { server, reason }),
        };
        Ok(Self {
            stream,
            server: endpoint.clone(),
            authenticate_version: AUTHENTICATE_VERSION,
            client_id: client_id.to_owned(),
            security: security.clone(),
            correlation_id: 0,
            received_id: 0,
            timeout,
            renew_at: None,
        })
    }

    pub(super) fn server(&self) -> &str {
        &self.server.name
    }

    pub(super) fn endpoint(&self) -> &Endpoint {
        &self.server
    }

    pub(super) fn set_timeout(&mut self, timeout: Duration) {
        self.timeout = timeout;
    }

    pub(super) fn set_authenticate_version(&mut self, version: i16) {
        self.authenticate_version = version;
    }

    /// Authenticates if SASL is configured. Also reauthenticates a connection whose session is about to expire
    /// (KIP-368).
    pub(super) fn log_in(&mut self) -> Result<(), ConnectionError> {
        let security = self.security.clone();
        let server = self.server.name.clone();
        match log_in(&security, self) {
            Ok(lifetime_ms) => {
                // Java reauthenticates after 85 to 95 % of the lifetime. The earliest leaves the most time for a slow
                // response.
                self.renew_at = lifetime_ms.map(|lifetime_ms| Deadline::after_ms(lifetime_ms / 20 * 17));
                Ok(())
            }
            Err(LoginFailure::Exchange(error)) => Err(error),
            Err(LoginFailure::NoToken(reason)) => Err(ConnectionError::NoToken { server, reason }),
            Err(LoginFailure::Refused(reason)) => Err(ConnectionError::Refused { server, reason }),
        }
    }

    /// Returns the milliseconds until reauthentication is due, or `None` if it never is.
    pub(super) fn renewal_due_ms(&self) -> Option<u64> {
        self.renew_at.map(Deadline::remaining_ms)
    }

    /// Sends a request and reads its response.
    pub(super) fn call<R: Request>(&mut self, request: &R, version: i16) -> Result<R::Response, ConnectionError> {
        self.send(request, version)?;
        self.receive::<R>(version)
    }

    /// Like [`call`](Self::call), but waits up to `patience` for a response that the broker delays. Polls `goes_on`
    /// while waiting and returns `None` if that returns `false`; the connection is then unusable.
    pub(super) fn call_patiently<R: Request>(
        &mut self,
        request: &R,
        version: i16,
        patience: Duration,
        mut goes_on: impl FnMut() -> bool,
    ) -> Result<Option<R::Response>, ConnectionError> {
        /// The interval at which `goes_on` is polled.
        const SLICE: Duration = Duration::from_millis(20);
        self.send(request, version)?;
        let end = after(patience);
        loop {
            let readable = self.stream.wait_readable(SLICE);
            if readable.map_err(|source| self.failed(source))? {
                return self.receive::<R>(version).map(Some);
            }
            if !goes_on() {
                return Ok(None);
            }
            if end.has_passed() {
                return Err(self.failed(io::ErrorKind::TimedOut.into()));
            }
        }
    }

    pub(super) fn send<R: Request>(&mut self, request: &R, version: i16) -> Result<(), ConnectionError> {
        self.correlation_id = self.correlation_id.wrapping_add(1);
        let frame = encode_request(request, version, self.correlation_id, &self.client_id);
        self.stream.set_deadline(after(self.timeout));
        let sent = self.stream.write_all(&frame);
        sent.map_err(|source| self.failed(source))
    }

    pub(super) fn receive<R: Request>(&mut self, version: i16) -> Result<R::Response, ConnectionError> {
        self.stream.set_deadline(after(self.timeout));
        let mut len = [0; 4];
        self.read(&mut len)?;
        let bytes = i32::from_be_bytes(len);
        let len = usize::try_from(bytes).ok().filter(|&len| len <= MAX_RESPONSE_BYTES);
        let Some(len) = len else {
            return Err(ConnectionError::TooLarge {
                server: self.server.name.clone(),
                bytes: i64::from(bytes),
            });
        };
        let mut answer = vec![0; len];
        self.read(&mut answer)?;
        self.received_id = self.received_id.wrapping_add(1);
        decode_response::<R>(version, self.received_id, &answer).map_err(|source| ConnectionError::Wire {
            server: self.server.name.clone(),
            source,
        })
    }

    fn read(&mut self, buffer: &mut [u8]) -> Result<(), ConnectionError> {
        let read = self.stream.read_exact(buffer);
        read.map_err(|source| self.failed(source))
    }

    fn failed(&self, source: io::Error) -> ConnectionError {
        let server = self.server.name.clone();
        match source.kind() {
            // The stream reports a TLS rejection with this kind.
            io::ErrorKind::PermissionDenied => ConnectionError::Refused {
                server,
                reason: source.to_string(),
            },
            _ => ConnectionError::Io { server, source },
        }
    }
}

impl Exchange for Connection {
    type Error = ConnectionError;

    fn handshake(&mut self, request: &SaslHandshakeRequest) -> Result<SaslHandshakeResponse, ConnectionError> {
        self.call(request, HANDSHAKE_VERSION)
    }

    fn authenticate(&mut self, request: &SaslAuthenticateRequest) -> Result<SaslAuthenticateResponse, ConnectionError> {
        self.call(request, self.authenticate_version)
    }
}

fn after(timeout: Duration) -> Deadline {
    Deadline::after_ms(u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX))
}
