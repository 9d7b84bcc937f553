//! Translates Java's client keys to librdkafka's properties.

use std::collections::BTreeMap;

use super::client_keys::{self, Rule};
use super::clients::{Client, Scope};
use super::security;

/// A client's properties, with the warnings and problems found in them.
#[derive(Debug, Default)]
pub(super) struct Built {
    properties: BTreeMap<String, String>,
    /// The Java key and a warning about it.
    pub(super) warnings: Vec<(String, String)>,
    /// The Java key and the remedy.
    pub(super) problems: Vec<(String, String)>,
}

impl Built {
    pub(super) fn into_properties(self) -> Vec<(String, String)> {
        self.properties.into_iter().collect()
    }

    pub(super) fn set(&mut self, name: &str, value: impl Into<String>) {
        self.properties.insert(name.to_owned(), value.into());
    }

    pub(super) fn warn(&mut self, key: &str, message: impl Into<String>) {
        self.warnings.push((key.to_owned(), message.into()));
    }

    pub(super) fn reject(&mut self, key: &str, message: impl Into<String>) {
        self.problems.push((key.to_owned(), message.into()));
    }

    /// Rejects security settings that cannot work.
    pub(super) fn check_security(&mut self) {
        for (key, message) in security::check(&self.properties) {
            self.reject(key, message);
        }
    }

    /// Sets a property that the library depends on. Overrides a different value with a warning.
    pub(super) fn fix(&mut self, name: &str, value: String) {
        let before = self.properties.insert(name.to_owned(), value.clone());
        if let Some(before) = before.filter(|before| !same_value(name, before, &value)) {
            self.warn(
                name,
                format!("`{before}` is ignored, because the library always uses `{value}`"),
            );
        }
    }

    /// Removes a property that must not be set, with a warning if it was.
    pub(super) fn leave_out(&mut self, name: &str, reason: &str) {
        if self.properties.remove(name).is_some() {
            self.warn(name, format!("ignored: {reason}"));
        }
    }

    /// Caps the delivery and request timeouts. librdkafka rejects a producer whose deliveries or requests may outlast
    /// its transactions.
    pub(super) fn bound_by_transaction(&mut self, timeout_ms: i64) {
        /// A request to a silent broker must time out early enough for a retry within the transaction.
        const REQUEST_TIMEOUT_MS: i64 = 9_900;
        // librdkafka's own default is 100 ms less than the transaction's timeout.
        if timeout_ms > REQUEST_TIMEOUT_MS + 100 && !self.properties.contains_key("socket.timeout.ms") {
            self.set("socket.timeout.ms", REQUEST_TIMEOUT_MS.to_string());
        }
        self.bound("message.timeout.ms", "delivery.timeout.ms", timeout_ms, true);
        self.bound(
            "socket.timeout.ms",
            "request.timeout.ms",
            timeout_ms.saturating_add(100),
            false,
        );
    }

    fn bound(&mut self, name: &str, java_key: &str, limit_ms: i64, zero_is_endless: bool) {
        let Some(value) = self.properties.get(name).and_then(|value| value.parse::<i64>().ok()) else {
            return;
        };
        if value > limit_ms || (value == 0 && zero_is_endless) {
            self.set(name, limit_ms.to_string());
            self.warn(
                java_key,
                format!("the producer uses {limit_ms} ms instead of {value}, because the value must not exceed `transaction.timeout.ms`"),
            );
        }
    }
}

/// Compares two values. For `acks`, `-1` and `all` are equal.
fn same_value(name: &str, a: &str, b: &str) -> bool {
    let plain = |value: &str| {
        if name == "acks" && value == "-1" {
            "all".to_owned()
        } else {
            value.to_lowercase()
        }
    };
    plain(a) == plain(b)
}

/// Builds a client's properties from Java keys and values, each with the scope that set it.
pub(super) fn translate(client: Client, settings: &BTreeMap<&str, (Option<Scope>, &str)>) -> Built {
    let mut built = Built::default();
    // Java's names first, so that librdkafka's own name for the same property wins.
    let (java, own): (Vec<_>, Vec<_>) = settings
        .iter()
        .partition(|(key, _)| client_keys::CLIENT_KEYS.iter().any(|known| known.name == **key));
    for (key, (scope, value)) in java.into_iter().chain(own) {
        let shown = format!("{}{key}", scope.unwrap_or(Scope::All).prefix());
        let Some(known) = client_keys::find(key) else { continue };
        if !known.clients.contains(client.letter()) {
            // A key without a prefix applies only to the clients that support it.
            if !matches!(scope, None | Some(Scope::All)) {
                built.warn(&shown, "ignored, because this client has no such setting");
            }
            continue;
        }
        apply(&mut built, known.rule, &shown, value);
    }
    let plain = settings.iter().map(|(key, (_, value))| (*key, *value)).collect();
    security::translate(&plain, &mut built);
    built
}

fn apply(built: &mut Built, rule: Rule, key: &str, value: &str) {
    match rule {
        Rule::As(name) => built.set(name, value),
        Rule::SystemSize(name) => built.set(name, if value == "-1" { "0" } else { value }),
        Rule::Kilobytes(name) => match value.parse::<u64>() {
            Ok(bytes) => built.set(name, bytes.div_ceil(1024).max(1).to_string()),
            Err(_) => built.reject(key, format!("`{value}` is not a number of bytes")),
        },
        Rule::Security | Rule::Ours => {}
        Rule::NotApplicable(reason) => built.warn(key, format!("has no effect: {reason}")),
        Rule::Refused(advice) => built.reject(key, advice),
    }
}
