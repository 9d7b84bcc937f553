//! Resolves each client's settings with Java's precedence, then applies this library's overrides.

use std::collections::BTreeMap;

use super::translate::{Built, translate};
use super::{ClientIds, OffsetReset, ProcessingGuarantee, Setting, StreamsConfig};

/// How often librdkafka emits the statistics behind the lag and request metrics.
const STATISTICS_MS: &str = "5000";

/// The clients that a property was set for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Scope {
    All,
    Consumer,
    MainConsumer,
    RestoreConsumer,
    GlobalConsumer,
    Producer,
    Admin,
}

impl Scope {
    /// Longer prefixes first: `main.consumer.` is not `consumer.`.
    pub(super) const PREFIXED: [Scope; 6] = [
        Scope::MainConsumer,
        Scope::RestoreConsumer,
        Scope::GlobalConsumer,
        Scope::Consumer,
        Scope::Producer,
        Scope::Admin,
    ];

    pub(super) fn prefix(self) -> &'static str {
        match self {
            Scope::All => "",
            Scope::Consumer => "consumer.",
            Scope::MainConsumer => "main.consumer.",
            Scope::RestoreConsumer => "restore.consumer.",
            Scope::GlobalConsumer => "global.consumer.",
            Scope::Producer => "producer.",
            Scope::Admin => "admin.",
        }
    }
}

/// A client that is created from the settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Client {
    Main,
    Restore,
    Global,
    Producer,
    Admin,
}

impl Client {
    pub(super) const EVERY: [Client; 5] = [
        Client::Main,
        Client::Restore,
        Client::Global,
        Client::Producer,
        Client::Admin,
    ];

    /// Returns the letter that identifies this client in [`ClientKey`](super::client_keys::ClientKey).
    pub(super) fn letter(self) -> char {
        match self {
            Client::Main | Client::Restore | Client::Global => 'C',
            Client::Producer => 'P',
            Client::Admin => 'A',
        }
    }

    /// Returns the scopes that apply to this client. Later ones take precedence.
    pub(super) fn scopes(self) -> &'static [Scope] {
        match self {
            Client::Main => &[Scope::All, Scope::Consumer, Scope::MainConsumer],
            Client::Restore => &[Scope::All, Scope::Consumer, Scope::RestoreConsumer],
            Client::Global => &[Scope::All, Scope::Consumer, Scope::GlobalConsumer],
            Client::Producer => &[Scope::All, Scope::Producer],
            Client::Admin => &[Scope::All, Scope::Admin],
        }
    }

    /// Returns the overrides of the client's defaults. Java's unlimited `delivery.timeout.ms` is omitted, because
    /// librdkafka limits it to the transaction timeout.
    fn defaults(self, guarantee: ProcessingGuarantee) -> &'static [(&'static str, &'static str)] {
        match (self, guarantee) {
            // A transaction must outlast a broker's failover. If it expires while its commit is retried, Kafka can commit
            // some partitions and abort the others.
            (Client::Producer, ProcessingGuarantee::ExactlyOnceV2) => &[
                ("linger.ms", "100"),
                ("statistics.interval.ms", STATISTICS_MS),
                ("transaction.timeout.ms", "30000"),
            ],
            // Nothing fences a process that wakes up after its session has expired (at least 45 s by default). With
            // this timeout, its queued records are too old to be sent by then.
            (Client::Producer, _) => &[
                ("delivery.timeout.ms", "30000"),
                ("linger.ms", "100"),
                ("statistics.interval.ms", STATISTICS_MS),
            ],
            (Client::Main, _) => &[("statistics.interval.ms", STATISTICS_MS)],
            _ => &[],
        }
    }
}

/// Returns whether a property's value must be hidden.
pub(super) fn is_secret(key: &str) -> bool {
    [
        "password",
        "passphrase",
        "secret",
        "jaas",
        ".pem",
        "ssl.keystore.key",
        "oauthbearer.config",
    ]
    .iter()
    .any(|part| key.contains(part))
}

impl StreamsConfig {
    /// Returns the librdkafka properties of the admin client.
    #[must_use]
    pub fn admin_properties(&self, ids: &ClientIds) -> Vec<(String, String)> {
        self.build(Client::Admin, ids, 1).into_properties()
    }

    /// Returns the value of a client's property, if it is set and can be parsed.
    pub(super) fn own<T: Setting>(&self, client: Client, key: &str) -> Option<T> {
        self.given(client, key).and_then(|text| T::from_text(text).ok())
    }

    /// Returns the raw value of a client's property, if it is set.
    pub(super) fn given(&self, client: Client, key: &str) -> Option<&str> {
        let in_scope = |scope: &Scope| self.clients.get(&(*scope, key.to_owned())).map(String::as_str);
        client.scopes().iter().rev().find_map(in_scope)
    }

    /// Returns a client's Java keys and values, each with the scope that set it (`None` for a Kafka Streams default).
    pub(super) fn effective(&self, client: Client) -> BTreeMap<&str, (Option<Scope>, &str)> {
        let mut map = BTreeMap::from([("bootstrap.servers", (None, self.bootstrap_servers.as_str()))]);
        let defaults = client.defaults(self.processing_guarantee);
        map.extend(defaults.iter().map(|(key, value)| (*key, (None, *value))));
        for scope in client.scopes() {
            let given = self.clients.iter().filter(|((of, _), _)| of == scope);
            map.extend(given.map(|((_, key), value)| (key.as_str(), (Some(*scope), value.as_str()))));
        }
        map
    }

    pub(super) fn build(&self, client: Client, ids: &ClientIds, thread: usize) -> Built {
        let mut built = translate(client, &self.effective(client));
        if client == Client::Producer && self.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2 {
            built.bound_by_transaction(transaction_timeout_ms(self));
        }
        if client == Client::Producer && self.processing_guarantee != ProcessingGuarantee::ExactlyOnceV2 {
            built.leave_out("transactional.id", "only `exactly_once_v2` uses transactions");
        }
        for (name, value) in self.fixed(client, ids, thread) {
            built.fix(name, value);
        }
        built
    }

    /// Returns the properties that the library depends on, which cannot be overridden.
    fn fixed(&self, client: Client, ids: &ClientIds, thread: usize) -> Vec<(&'static str, String)> {
        let exactly_once = self.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2;
        let client_id = match client {
            Client::Main => ids.main_consumer(thread),
            Client::Restore => ids.restore_consumer(thread),
            Client::Global => ids.global_consumer(),
            Client::Producer => ids.producer(thread),
            Client::Admin => ids.admin(),
        };
        let mut fixed = vec![("client.id", client_id)];
        let mut add = |name, value: &str| fixed.push((name, value.to_owned()));
        match client {
            Client::Main | Client::Restore | Client::Global => {
                // librdkafka needs a group id to assign partitions, even if the consumer joins no group (restore,
                // global). The application's ACLs allow its own group id.
                add("group.id", &self.application_id);
                add("enable.auto.commit", "false");
                add("enable.auto.offset.store", "false");
                add("enable.partition.eof", "true");
                add("allow.auto.create.topics", "false");
                // The library handles a missing offset itself, because it knows what that implies.
                add("auto.offset.reset", "error");
                // Only at-least-once can ask for an input's aborted records. Changelogs may hold some from an earlier
                // exactly-once run, and at-most-once must not read an offset whose transaction is unresolved.
                let is_chosen = self.processing_guarantee == ProcessingGuarantee::AtLeastOnce
                    && client != Client::Restore
                    && self.given(client, "isolation.level").is_some();
                if !is_chosen {
                    add("isolation.level", "read_committed");
                }
            }
            Client::Producer => {
                add("enable.idempotence", "true");
                add("acks", "all");
                if exactly_once {
                    add("transactional.id", &ids.transactional_id(thread));
                }
            }
            Client::Admin => {}
        }
        fixed
    }
}

/// Returns the librdkafka properties of a stream thread's consumer. Threads are numbered from 1.
///
/// The consumer uses `assign()` with explicit offsets: it never commits or resets offsets, and it reports partition
/// EOF. Properties that [`validate`](StreamsConfig::validate) rejects are omitted.
#[must_use]
pub fn main_consumer_properties(config: &StreamsConfig, ids: &ClientIds, thread: usize) -> Vec<(String, String)> {
    config.build(Client::Main, ids, thread).into_properties()
}

/// Returns the librdkafka properties of a restore consumer. See
/// [`main_consumer_properties`].
#[must_use]
pub fn restore_consumer_properties(config: &StreamsConfig, ids: &ClientIds, thread: usize) -> Vec<(String, String)> {
    config.build(Client::Restore, ids, thread).into_properties()
}

/// Returns the librdkafka properties of the global consumer. See
/// [`main_consumer_properties`].
#[must_use]
pub fn global_consumer_properties(config: &StreamsConfig, ids: &ClientIds) -> Vec<(String, String)> {
    config.build(Client::Global, ids, 1).into_properties()
}

/// Returns the librdkafka properties of a stream thread's producer, including its transactional id under
/// exactly-once. Threads are numbered from 1.
#[must_use]
pub fn producer_properties(config: &StreamsConfig, ids: &ClientIds, thread: usize) -> Vec<(String, String)> {
    config.build(Client::Producer, ids, thread).into_properties()
}

/// Returns `max.poll.interval.ms`, the longest time between polls before a stream thread is considered failed.
/// Default 300,000.
#[must_use]
pub fn max_poll_interval_ms(config: &StreamsConfig) -> i64 {
    config.own(Client::Main, "max.poll.interval.ms").unwrap_or(300_000)
}

/// Returns `auto.offset.reset`: where to start without a committed offset, unless the source overrides it. Default
/// `earliest`.
#[must_use]
pub fn offset_reset(config: &StreamsConfig) -> OffsetReset {
    config.own(Client::Main, "auto.offset.reset").unwrap_or_default()
}

/// Returns `transaction.timeout.ms`, after which the broker aborts an open transaction. Default 30,000.
#[must_use]
pub fn transaction_timeout_ms(config: &StreamsConfig) -> i64 {
    config.own(Client::Producer, "transaction.timeout.ms").unwrap_or(30_000)
}

/// Returns `client.rack`, which is reported to the group.
#[must_use]
pub fn client_rack(config: &StreamsConfig) -> Option<&str> {
    config
        .given(Client::Main, "client.rack")
        .filter(|rack| !rack.is_empty())
}

/// Returns `group.instance.id`, the static member id, if set. Each stream thread appends its number.
#[must_use]
pub fn group_instance_id(config: &StreamsConfig) -> Option<&str> {
    config
        .given(Client::Main, "group.instance.id")
        .filter(|id| !id.is_empty())
}

/// Returns `session.timeout.ms`, after which a classic group removes a member that sends no heartbeats. Default
/// 45,000.
#[must_use]
pub fn session_timeout_ms(config: &StreamsConfig) -> i32 {
    config.own(Client::Main, "session.timeout.ms").unwrap_or(45_000)
}

/// Returns `heartbeat.interval.ms`, the interval at which a member of a classic group checks for a rebalance.
/// Default 1,000, because a rebalance starts only once every member has noticed it.
#[must_use]
pub fn heartbeat_interval_ms(config: &StreamsConfig) -> i64 {
    config.own(Client::Main, "heartbeat.interval.ms").unwrap_or(1_000)
}

/// Returns the host and port of `application.server`, or `None` if it is unset or malformed.
#[must_use]
pub fn application_endpoint(config: &StreamsConfig) -> Option<(String, u16)> {
    let (host, port) = config.application_server.as_ref()?.rsplit_once(':')?;
    let host = host.trim_start_matches('[').trim_end_matches(']');
    let port = port.parse::<u16>().ok().filter(|port| *port > 0)?;
    (!host.is_empty()).then(|| (host.to_owned(), port))
}

/// Returns whether a session timeout of `timeout_ms` may replace the default. A static member needs the time for its
/// restart, and without transactions only a session that outlasts `delivery.timeout.ms` fences a paused process.
#[must_use]
pub fn allows_short_session(config: &StreamsConfig, timeout_ms: i32) -> bool {
    config.given(Client::Main, "session.timeout.ms").is_none()
        && group_instance_id(config).is_none()
        && config.processing_guarantee == ProcessingGuarantee::ExactlyOnceV2
        && heartbeat_interval_ms(config) <= i64::from(timeout_ms) * 2 / 5
}
