//! Diagnoses a broker that disconnects without a response: it may expect a different `security.protocol`.
//!
//! Kafka's listeners close the connection instead of reporting that. So after an early disconnect, the client probes
//! which protocol the listener uses.

use super::GroupTarget;
use super::connection::Connection;
use crate::deadline::Deadline;
use crate::membership::codec::api_versions::ApiVersionsRequest;
use crate::membership::codec::sasl::{HANDSHAKE_VERSION, SaslHandshakeRequest};
use crate::security::{Endpoint, Security, uses_tls};

/// Returns the setting to change if the listener expects a different security protocol.
pub(super) fn explain(server: &Endpoint, target: &GroupTarget) -> Option<String> {
    let security = &target.security;
    if !security.encrypts() && uses_tls(server, Deadline::after_ms(target.request_timeout_ms)) {
        let protocol = if security.logs_in() { "SASL_SSL" } else { "SSL" };
        return Some(format!(
            "the listener uses TLS but this client uses plaintext; set security.protocol={protocol}, or use another \
             port"
        ));
    }
    let plaintext = Security::plaintext();
    if security.encrypts() && probe(server, target, &plaintext).is_some() {
        let protocol = if security.logs_in() {
            "SASL_PLAINTEXT"
        } else {
            "PLAINTEXT"
        };
        return Some(format!(
            "the listener uses plaintext but this client uses TLS; set security.protocol={protocol}, or use another \
             port"
        ));
    }
    if security.logs_in() {
        return None;
    }
    let mut connection = probe(server, target, security)?;
    let request = SaslHandshakeRequest {
        mechanism: "PLAIN".to_owned(),
    };
    let handshake = connection.call(&request, HANDSHAKE_VERSION).ok()?;
    // A listener without SASL responds with "illegal state" and no mechanisms.
    (!handshake.mechanisms.is_empty()).then(|| {
        format!(
            "the listener requires SASL authentication; set security.protocol={} and sasl.mechanism to one of {}",
            if security.encrypts() {
                "SASL_SSL"
            } else {
                "SASL_PLAINTEXT"
            },
            handshake.mechanisms.join(", ")
        )
    })
}

/// Returns a connection if the listener responds to `ApiVersions`, which needs no authentication.
fn probe(server: &Endpoint, target: &GroupTarget, security: &Security) -> Option<Connection> {
    let mut connection = Connection::open(server, &target.client_id, target.request_timeout(), security).ok()?;
    connection.call(&ApiVersionsRequest, 0).ok()?;
    Some(connection)
}
