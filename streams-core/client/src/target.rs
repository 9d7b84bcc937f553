//! Derives the group's connection parameters from the settings.

use crate::client_set::ClientSet;
use crate::config;
use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::group::GroupTarget;
use crate::properties::ClientProperties;
use crate::security::Security;

/// Returns a client's properties with the application's token callback. The client joins the [`ClientSet`] of `config`.
pub fn with_tokens(config: &StreamsConfig, properties: Vec<(String, String)>) -> ClientProperties {
    let mut properties = ClientProperties::new(properties, config.oauthbearer_token_callback());
    properties.set = ClientSet::of(config);
    properties
}

/// Returns a stream thread's group target. As in Java, it uses the main consumer's servers, security and request
/// timeout.
pub fn group_target(config: &StreamsConfig, ids: &ClientIds, thread: usize) -> ProcessResult<GroupTarget> {
    let properties = with_tokens(config, config::main_consumer_properties(config, ids, thread));
    let bootstrap = properties.get("bootstrap.servers").unwrap_or(&config.bootstrap_servers);
    let mut target = GroupTarget::new(bootstrap, &config.application_id);
    target.client_id = ids.main_consumer(thread);
    if let Some(timeout_ms) = properties.get("socket.timeout.ms").and_then(|text| text.parse().ok()) {
        target.request_timeout_ms = timeout_ms;
    }
    let security = Security::from_properties(&properties, properties.tokens());
    target.security = security.map_err(|error| Error::Membership {
        message: error.to_string(),
    })?;
    Ok(target)
}
