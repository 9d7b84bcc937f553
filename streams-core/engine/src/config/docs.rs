//! Renders the key tables as a documentation page.

use std::fmt::Write;

use super::client_keys::{CLIENT_KEYS, ClientKey, Rule};
use super::table::{Class, Key, PRIVATE, TABLE, Type};

const HEAD: &str = "# Configuration

This page is generated from the tables in `streams-core/engine/src/config/`, and a test keeps it up to date.

Settings use the same names as Kafka Streams for Java. `App` reads them from a file, the environment and flags.
Without it, the application chooses where they come from:

- **Code:** `StreamsConfig::new(\"billing\", \"localhost:9092\").commit_interval_ms(50)`. No other source is read.
- **Properties:** `StreamsConfig::from_properties(pairs)`, with the keys listed below.
- **Files:** `config.with(&Properties::new().file(name, &bytes)?)?` reads a `.properties` file by Java's rules, so a literal
  backslash must be doubled. Schema Registry settings in the file are ignored with a warning; `Properties::get` returns them.
- **Environment variables:** `config.with_env(std::env::vars())?` overrides the settings made in code, and
  `StreamsConfig::from_env(std::env::vars())?` uses only the environment. A variable's name is `STREAMS_` followed by
  the key in upper case, with underscores for dots: `STREAMS_COMMIT_INTERVAL_MS=50`. The variables that Kubernetes sets
  for a Service named `streams` or `streams-…` are ignored. `std::env::vars()` panics if any variable is not UTF-8;
  `config.with(&Properties::new().env(std::env::vars_os())?)?` does not.

`validate` reports all problems together. An unknown key is an error, and the message suggests the closest known key.

To configure a specific Kafka client, prefix the key with `consumer.`, `main.consumer.`, `restore.consumer.`,
`global.consumer.`, `producer.` or `admin.`. The most specific setting takes precedence: `main.consumer.` overrides
`consumer.`, which overrides a key without a prefix, which overrides the library's default. Both Java's and librdkafka's
names are accepted. If a property is set under both, librdkafka's name takes precedence.

The prefix `topic.` sets a config for internal topics, and `client.tag.` sets a client tag.

";

/// Renders `docs/configuration.md`, which lists every key and how it is handled.
#[must_use]
pub fn render_documentation() -> String {
    let mut page = HEAD.to_owned();
    section(
        &mut page,
        "Supported settings",
        "These have the same meaning as in Java, except as noted.",
        |key| matches!(key.class, Class::Honoured),
    );
    section(
        &mut page,
        "Settings passed to the clients",
        "The notes give librdkafka's name for a setting where it differs.",
        |key| matches!(key.class, Class::Translated),
    );
    section(
        &mut page,
        "Settings with restricted values",
        "These accept only the default, or the values in the notes. Any other value is an error.",
        |key| matches!(key.class, Class::Limited(..)),
    );
    section(
        &mut page,
        "Ignored settings",
        "These have no effect. A non-default value causes a warning that gives the reason.",
        |key| matches!(key.class, Class::NotApplicable(_)),
    );
    page.push_str("Java's internal settings are also ignored:\n\n| Key | Reason |\n|---|---|\n");
    for (name, reason) in PRIVATE {
        row(&mut page, &[&format!("`{name}`"), reason]);
    }
    page.push_str("\n## Java client settings\n\nA key without a prefix applies to every client that supports it (C = consumers, P = producers, A = admin).\nA property name in the last column is the librdkafka property that the key maps to.\n\n");
    page.push_str("| Key | Clients | Handling |\n|---|---|---|\n");
    for ClientKey { name, clients, rule } in CLIENT_KEYS {
        row(&mut page, &[&format!("`{name}`"), clients, &rule_text(name, *rule)]);
    }
    page.push_str(FIXED);
    page
}

const FIXED: &str = "
## Fixed client settings

The library sets these properties itself. A different value is overridden with a warning.

| Client | Property | Value |
|---|---|---|
| consumers | `enable.auto.commit`, `enable.auto.offset.store`, `allow.auto.create.topics` | `false` |
| consumers | `enable.partition.eof` | `true` |
| consumers | `isolation.level` | `read_committed`. Under `at_least_once` you can set Java's default, `read_uncommitted`, for the main and global consumers |
| consumers | `auto.offset.reset` | `error`. The library resets offsets itself, following the main consumer's `auto.offset.reset` |
| consumers | `group.id` | `application.id` |
| producers | `enable.idempotence`, `acks` | `true`, `all` |
| producers | `transactional.id` | `<application.id>-<process id>-<thread>` under `exactly_once_v2`, otherwise unset |
| all | `client.id` | derived from `client.id`, the thread and the client type, as in Java |

## Client defaults

You can override these defaults:

| Client | Property | Default |
|---|---|---|
| producers | `linger.ms` | `100` |
| producers | `transaction.timeout.ms` | `30000` under `exactly_once_v2` (Java: `10000`) |
| producers | `delivery.timeout.ms` | `30000` without transactions |
| main consumer | `max.poll.records` | `1000` |
| main consumer | `auto.offset.reset` | `earliest` |

A transactional producer's `message.timeout.ms` is capped at the transaction timeout, and its `socket.timeout.ms` at
100 ms more, as librdkafka requires.

`auto.offset.reset` accepts `earliest`, `latest`, `none`, or `by_duration:` followed by an ISO 8601 duration, such as
`by_duration:P7D` (KIP-1106). `by_duration` starts at the first record that is no older than the duration by the wall
clock, or at the log end offset if all records are older. A source can override the setting with `Consumed::reset`.
It does not apply to unread records that were deleted, if the application has state: see `allow.lost.input`.
For `latest` and `by_duration`, the start offset is looked up once and committed immediately, so a restart does not skip
records that arrived in between.
";

fn section(page: &mut String, title: &str, lead: &str, takes: impl Fn(&Key) -> bool) {
    // Writing to a string cannot fail.
    let _ = write!(
        page,
        "## {title}\n\n{lead}\n\n| Key | Type | Default | Java's default | Notes |\n|---|---|---|---|---|\n"
    );
    for key in TABLE.iter().filter(|key| takes(key)) {
        let java = key.java_default.map_or("not in Java".to_owned(), value);
        let default = key.default.map_or_else(|| java.clone(), value);
        let java = if default == java { String::new() } else { java };
        row(
            page,
            &[
                &format!("`{}`", key.name),
                type_name(key.value_type),
                &default,
                &java,
                &remark(key),
            ],
        );
    }
    page.push('\n');
}

fn row(page: &mut String, cells: &[&str]) {
    let _ = writeln!(page, "| {} |", cells.join(" | "));
}

fn value(text: &str) -> String {
    match text {
        "" => "empty".to_owned(),
        "null" => "none".to_owned(),
        "<required>" => "required".to_owned(),
        text if text.contains(' ') => text.to_owned(),
        text => format!("`{text}`"),
    }
}

fn type_name(of: Type) -> &'static str {
    match of {
        Type::Text => "string",
        Type::List => "list",
        Type::Int => "int",
        Type::Long => "long",
        Type::Boolean => "boolean",
        Type::Class => "class",
    }
}

fn remark(key: &Key) -> String {
    let what = match key.class {
        Class::Honoured | Class::Translated => "",
        Class::NotApplicable(reason) => reason,
        Class::Limited(_, advice) => advice,
    };
    [what, key.note]
        .iter()
        .filter(|text| !text.is_empty())
        .copied()
        .collect::<Vec<_>>()
        .join(" ")
}

fn rule_text(name: &str, rule: Rule) -> String {
    match rule {
        Rule::As(own) if own == name => "passed through".to_owned(),
        Rule::As(own) | Rule::SystemSize(own) => format!("`{own}`"),
        Rule::Kilobytes(own) => format!("`{own}`, in KiB"),
        Rule::Security => security_text(name).to_owned(),
        Rule::Ours => own_text(name).to_owned(),
        Rule::NotApplicable(reason) => format!("no effect: {reason}"),
        Rule::Refused(advice) => format!("rejected: {advice}"),
    }
}

fn own_text(name: &str) -> &'static str {
    match name {
        "session.timeout.ms" => {
            "read by the library; default 45000. Applies to classic groups. A streams group uses the group config `streams.session.timeout.ms` on the broker"
        }
        "heartbeat.interval.ms" => {
            "read by the library; default 1000 (3000 in Java). Applies to classic groups. A streams group uses the group config `streams.heartbeat.interval.ms` on the broker, capped by `streams.heartbeat.max.ms`"
        }
        "group.instance.id" => {
            "read by the library; each stream thread appends its number. Enables static membership: a closed member is expected to return, and its tasks stay assigned to it. A streams group needs brokers 4.4 or later for this; a classic group works with any version"
        }
        _ => "read by the library",
    }
}

fn security_text(name: &str) -> &'static str {
    match name {
        "ssl.truststore.location" => "`ssl.ca.location`; PEM only",
        "ssl.truststore.type" => "must be PEM",
        "ssl.truststore.password" => "no effect: PEM has no password",
        "ssl.truststore.certificates" => "`ssl.ca.pem`",
        "ssl.keystore.location" => {
            "PEM: `ssl.certificate.location` and `ssl.key.location`; PKCS12: `ssl.keystore.location`; JKS is rejected"
        }
        "ssl.keystore.type" => "PEM or PKCS12",
        "ssl.keystore.password" => "`ssl.keystore.password`, with PKCS12",
        "ssl.keystore.certificate.chain" => "`ssl.certificate.pem`",
        "ssl.keystore.key" => "`ssl.key.pem`",
        "sasl.jaas.config" => {
            "`sasl.username` and `sasl.password` for PLAIN and SCRAM, `sasl.oauthbearer.…` for OAUTHBEARER; other login modules are rejected"
        }
        "sasl.login.callback.handler.class" | "sasl.oauthbearer.jwt.retriever.class" => {
            "Kafka's own classes for client credentials and token files are accepted; others are rejected"
        }
        "sasl.oauthbearer.header.urlencode" => {
            "`true` URL-encodes the client id and secret in token requests; default `false`"
        }
        "sasl.oauthbearer.scope.claim.name" => "accepted; only brokers read a token's scope",
        "ssl.endpoint.identification.algorithm" => "passed through; an empty value becomes `none`",
        _ => "",
    }
}
