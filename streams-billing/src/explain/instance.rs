//! Finds a running instance, and requests a customer's rows from it. It forwards requests to the customer's owner.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use streams_app::http::HostInfo;
use streams_app::http::internal::Views;
use streams_core::config;
use streams_core::config::ClientIds;
use streams_core::kafka::group::{describe_classic_group, describe_group};
use streams_core::kafka::target::group_target;
use streams_core::membership::codec::consumer_protocol::read_assignment;
use streams_dsl::{BoxError, StreamsConfig};
use streams_metering::{Line, Statement};
use ureq::Agent;
use ureq::tls::{PemItem, RootCerts, TlsConfig, TlsProvider, parse_pem};

use crate::rows::{self, CustomerRows, Page};
use crate::service::{TIMEOUT_MS, now};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
const MAX_RESPONSE_BYTES: u64 = 64 << 20;
/// The most instances that are tried.
const MAX_INSTANCES: usize = 3;
/// No further instance is tried after this time, because it would probably wait for the same owner.
const SEARCH_MS: i64 = 30_000;

const NO_INSTANCE: &str = "no instance advertises an address; if one is running, pass --instance URL";
const NO_TOKEN: &str =
    "it needs a token; set INSTANCE_TOKEN_READ or INSTANCE_TOKEN, and pass --instance URL to send it there";
const WRONG_TOKEN: &str = "it rejects the token; set INSTANCE_TOKEN_READ to one that can read";
const NO_ROUTE: &str = "it or the customer's owner does not serve the rows; they need a release after 0.1.3, and a token unless \
                        they listen on loopback";

pub(super) struct Instance {
    agent: Agent,
    url: String,
    /// Only an address that the operator has named gets the token. Any member of the group can advertise one.
    token: Option<String>,
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.trim().is_empty())
}

/// Prefers the token that can only read.
fn token() -> Option<String> {
    match variable("INSTANCE_TOKEN_READ") {
        Some(list) => list.split_whitespace().next().map(str::to_owned),
        None => Some(variable("INSTANCE_TOKEN")?.trim().to_owned()),
    }
}

fn agent() -> Result<Agent, BoxError> {
    let mut roots = RootCerts::PlatformVerifier;
    if let Some(path) = variable("INSTANCE_TLS_CA") {
        let pem = std::fs::read(&path).map_err(|error| format!("cannot read INSTANCE_TLS_CA {path}: {error}"))?;
        let mut certificates = Vec::new();
        for item in parse_pem(&pem) {
            if let PemItem::Certificate(certificate) = item? {
                certificates.push(certificate);
            }
        }
        roots = RootCerts::new_with_certs(&certificates);
    }
    let tls = TlsConfig::builder().provider(TlsProvider::NativeTls).root_certs(roots);
    let config = Agent::config_builder()
        .tls_config(tls.build())
        .timeout_connect(Some(CONNECT_TIMEOUT))
        .timeout_global(Some(REQUEST_TIMEOUT))
        .http_status_as_error(false)
        .max_redirects(0)
        .proxy(None);
    Ok(config.build().into())
}

fn url_of(host: String, port: u16) -> String {
    let uses_tls = variable("INSTANCE_TLS_CA").is_some() || variable("INSTANCE_TLS_CERTIFICATE").is_some();
    let scheme = if uses_tls { "https" } else { "http" };
    format!("{scheme}://{}", HostInfo::new(host, port))
}

/// Returns the URLs of the group's members. A classic group shows none while it rebalances.
fn advertised(config: &StreamsConfig) -> Result<BTreeSet<String>, BoxError> {
    let mut target = group_target(config, &ClientIds::new(config, "explain"), 1)?;
    target.request_timeout_ms = TIMEOUT_MS;
    let mut endpoints = Vec::new();
    if let Ok(group) = describe_group(&target) {
        endpoints.extend(group.members.into_iter().filter_map(|member| member.endpoint));
    } else {
        for member in describe_classic_group(&target)?.members {
            if let Some(data) = read_assignment(&member.assignment).unwrap_or_default().0.data {
                endpoints.extend(data.endpoints.into_iter().map(|row| row.endpoint));
            }
        }
    }
    Ok(endpoints.into_iter().map(|it| url_of(it.host, it.port)).collect())
}

impl Instance {
    /// Returns the first instance that sends the rows. Without `given`, it tries this process's `application.server`, and then
    /// those of the group.
    pub(super) fn find(
        config: &StreamsConfig,
        given: Option<&str>,
        customer: &str,
    ) -> Result<(Self, CustomerRows), BoxError> {
        let own = config::application_endpoint(config).map(|(host, port)| url_of(host, port));
        let named = given.map(str::to_owned).or(own);
        let mut urls = Vec::from_iter(named.clone());
        let mut failures = Vec::new();
        if given.is_none() {
            match advertised(config) {
                Ok(all) => urls.extend(all.into_iter().filter(|url| Some(url) != named.as_ref())),
                Err(error) => failures.push(format!("the group's members are unknown ({error})")),
            }
        }
        let deadline_ms = now().0 + SEARCH_MS;
        for url in urls.into_iter().take(MAX_INSTANCES) {
            let instance = Instance {
                agent: agent()?,
                token: token().filter(|_| Some(&url) == named.as_ref()),
                url,
            };
            match instance.rows(&config.application_id, customer) {
                Ok(rows) => return Ok((instance, rows)),
                Err(error) => failures.push(format!("{} failed ({error})", instance.url)),
            }
            if now().0 >= deadline_ms {
                break;
            }
        }
        if failures.is_empty() {
            return Err(NO_INSTANCE.into());
        }
        Err(failures.join(", and ").into())
    }

    fn rows(&self, application_id: &str, customer: &str) -> Result<CustomerRows, BoxError> {
        rows::download(customer, |range| {
            let page: Page = match range {
                Some(range) => self.get(customer, "rows", &[("first", &*range.first), ("last", &*range.last)])?,
                None => self.get(customer, "rows", &[])?,
            };
            if page.application_id != application_id {
                return Err(format!("it runs the application {:?}; check --instance", page.application_id).into());
            }
            Ok(page)
        })
    }

    /// Returns all lines of a large statement.
    pub(super) fn lines(&self, statement: &Statement) -> Result<Vec<Line>, BoxError> {
        #[derive(Deserialize)]
        struct Lines {
            lines: Vec<Line>,
            pages: usize,
        }
        let mut lines = Vec::new();
        for number in 1..=statement.detail_pages {
            let number = number.to_string();
            let query = [("statement", &*statement.id), ("page", &*number)];
            let page: Lines = self.get(&statement.customer, "lines", &query)?;
            if page.pages != statement.detail_pages {
                return Err("it has another statement with this id".into());
            }
            lines.extend(page.lines);
        }
        Ok(lines)
    }

    fn get<T: DeserializeOwned>(&self, customer: &str, route: &str, query: &[(&str, &str)]) -> Result<T, BoxError> {
        let query = BTreeMap::from_iter(query.iter().map(|&(name, value)| (name.to_owned(), value.to_owned())));
        let target = Views::target(&format!("/billing/customers/{{customer}}/{route}"), customer, &query);
        let url = format!("{}{}", self.url, target.trim_end_matches('?'));
        let timeout_ms = REQUEST_TIMEOUT.as_millis().to_string();
        let request = || self.agent.get(&url).header("x-streams-timeout-ms", &timeout_ms);
        // The token is sent only on demand, so that it never travels in plain text to a port that expects TLS.
        let mut response = request().call()?;
        if response.status().as_u16() == 401 {
            let token = self.token.as_ref().ok_or(NO_TOKEN)?;
            response = request().header("Authorization", format!("Bearer {token}")).call()?;
        }
        let body = response
            .body_mut()
            .with_config()
            .limit(MAX_RESPONSE_BYTES)
            .read_to_vec()?;
        match response.status().as_u16() {
            200 => Ok(serde_json::from_slice(&body)?),
            401 | 403 => Err(WRONG_TOKEN.into()),
            404 if route == "rows" => Err(NO_ROUTE.into()),
            status => {
                let json: serde_json::Value = serde_json::from_slice(&body).unwrap_or_default();
                let message = json.get("error").and_then(serde_json::Value::as_str);
                Err(format!("status {status}: {}", message.unwrap_or("no message")).into())
            }
        }
    }
}
