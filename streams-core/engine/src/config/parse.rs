//! Settings from Java's properties and from the environment.

use super::clients::Scope;
use super::nearest::nearest;
use super::properties::Properties;
use super::table::{self, Class, Key};
use super::validate::{ConfigError, ConfigProblem, ConfigWarning};
use super::{FIELDS, StreamsConfig, client_keys};

/// Deprecated keys and their replacements, which take precedence.
pub(super) static RENAMED: &[(&str, &str)] = &[
    ("cache.max.bytes.buffering", "statestore.cache.max.bytes"),
    ("default.dsl.store", "dsl.store.suppliers.class"),
    (
        "default.deserialization.exception.handler",
        "deserialization.exception.handler",
    ),
    ("default.production.exception.handler", "production.exception.handler"),
];

/// The prefixes of the settings of Confluent's serdes, which often share a file with the Kafka settings.
const OF_REGISTRY: [&str; 14] = [
    "schema.registry.",
    "basic.auth.",
    "bearer.auth.",
    "auto.register.schemas",
    "normalize.schemas",
    "use.latest.",
    "use.schema.id",
    "latest.compatibility.strict",
    "specific.avro.",
    "specific.protobuf.",
    "avro.use.logical.type.converters",
    "json.fail.",
    "key.subject.name.strategy",
    "value.subject.name.strategy",
];

/// The keys that used to select what is now the only behaviour.
const REMOVED: [&str; 3] = ["edition", "state.compact.rows", "windows.follow.own.inputs"];

const TOPIC: &str = "topic.";
const CLIENT_TAG: &str = "client.tag.";

impl StreamsConfig {
    /// Creates a configuration from Java-style properties. The last duplicate of a key wins. Keys that have no effect
    /// become warnings of [`validate`](Self::validate).
    ///
    /// # Errors
    /// Reports all problems together: those that `validate` finds, unknown keys (with the closest known key) and values
    /// that fail to parse.
    ///
    /// ```
    /// use streams_core::config::StreamsConfig;
    /// let pairs = [("application.id", "billing"), ("bootstrap.servers", "localhost:9092"), ("num.stream.thread", "2")];
    /// let error = StreamsConfig::from_properties(pairs).unwrap_err();
    /// assert!(error.to_string().contains("did you mean `num.stream.threads`?"));
    /// ```
    pub fn from_properties<K: AsRef<str>, V: AsRef<str>>(
        properties: impl IntoIterator<Item = (K, V)>,
    ) -> Result<Self, ConfigError> {
        let set = |all: Properties, (key, value): (K, V)| all.set(key.as_ref(), value.as_ref(), "");
        StreamsConfig::new("", "").with(&properties.into_iter().fold(Properties::new(), set))
    }

    /// Creates a configuration from only the `STREAMS_` environment variables; see
    /// [`env_properties`](super::env_properties). To override settings made in code, use [`with_env`](Self::with_env).
    ///
    /// # Errors
    /// As [`from_properties`](Self::from_properties).
    pub fn from_env(variables: impl IntoIterator<Item = (String, String)>) -> Result<Self, ConfigError> {
        StreamsConfig::new("", "").with_env(variables)
    }

    /// Overrides these settings with the `STREAMS_` environment variables, so that they can be changed without a
    /// rebuild. See [`env_properties`](super::env_properties).
    ///
    /// `std::env::vars()` panics if any variable is not UTF-8; [`Properties::env`] accepts `std::env::vars_os()`.
    ///
    /// # Errors
    /// As [`from_properties`](Self::from_properties).
    ///
    /// ```
    /// use streams_core::config::StreamsConfig;
    /// let variables = [("STREAMS_NUM_STREAM_THREADS".to_owned(), "4".to_owned())]; // `std::env::vars()` in a program
    /// let config = StreamsConfig::new("billing", "localhost:9092").num_stream_threads(2).with_env(variables)?;
    /// assert_eq!(config.num_stream_threads, 4);
    /// # Ok::<(), streams_core::config::ConfigError>(())
    /// ```
    pub fn with_env(self, variables: impl IntoIterator<Item = (String, String)>) -> Result<Self, ConfigError> {
        self.with(&Properties::new().env(variables)?)
    }

    /// Overrides these settings with `properties` from files, the environment or flags. [`Properties`] has an example.
    ///
    /// # Errors
    /// As [`from_properties`](Self::from_properties). Each problem names the place that set the value.
    pub fn with(mut self, properties: &Properties) -> Result<Self, ConfigError> {
        let (mut problems, earlier_notes) = (Vec::new(), self.notes.len());
        for property in &properties.0 {
            let (key, value) = (&*property.key, property.value.trim());
            let renamed = RENAMED.iter().find(|(old, _)| *old == key);
            if properties.get(key) != Some(value) {
                // A later source overrides it.
            } else if let Some((_, new)) = renamed.filter(|(_, new)| properties.get(new).is_some()) {
                self.note(key, format!("ignored, because `{new}` is also set"));
            } else if let Err(message) = self.put(key, value) {
                let key = key.to_owned();
                problems.push(ConfigProblem { key, message });
            }
        }
        if let Err(ConfigError(mut found)) = self.validate() {
            // A value that failed to parse left the default in place; do not report that key twice.
            found.retain(|new| problems.iter().all(|old| old.key != new.key));
            problems.extend(found);
        }
        let notes = self.notes.iter_mut().skip(earlier_notes);
        let notes = notes.map(|note| (&note.key, &mut note.message));
        for (key, message) in notes.chain(problems.iter_mut().map(|problem| (&problem.key, &mut problem.message))) {
            if let Some(origin) = properties.origin(key) {
                message.push_str(&format!(" (from {origin})"));
            }
        }
        match problems.is_empty() {
            true => Ok(self),
            false => Err(ConfigError(problems)),
        }
    }

    /// Sets one property by Java's name, with or without a prefix, or by librdkafka's name.
    ///
    /// # Errors
    /// Fails if the key is unknown or the value cannot be parsed.
    pub fn property(mut self, key: &str, value: &str) -> Result<Self, ConfigError> {
        match self.put(key, value) {
            Ok(()) => Ok(self),
            Err(message) => Err(ConfigError(vec![ConfigProblem {
                key: key.to_owned(),
                message,
            }])),
        }
    }

    fn put(&mut self, key: &str, value: &str) -> Result<(), String> {
        if let Some(name) = key.strip_prefix(CLIENT_TAG) {
            self.client_tags.insert(name.to_owned(), value.to_owned());
            return Ok(());
        }
        if let Some((old, new)) = RENAMED.iter().find(|(old, _)| *old == key) {
            self.note(old, format!("deprecated; use `{new}`"));
            return self.put(new, value);
        }
        if let Some(field) = FIELDS.iter().find(|field| field.key == key) {
            return (field.set)(self, value);
        }
        if REMOVED.contains(&key) {
            return Err("removed in 0.2.0, where its behaviour always applies; delete the setting".to_owned());
        }
        if let Some(known) = table::find(key).filter(|known| known.class != Class::Translated) {
            return self.put_without_field(known, value);
        }
        if let Some((_, reason)) = table::PRIVATE.iter().find(|(name, _)| *name == key) {
            self.note(key, format!("has no effect: {reason}"));
            return Ok(());
        }
        if client_keys::find(key).is_some() {
            self.clients.insert((Scope::All, key.to_owned()), value.to_owned());
            return Ok(());
        }
        // Checked after librdkafka's own names, some of which have this prefix.
        if let Some(name) = key.strip_prefix(TOPIC) {
            // `preallocate` is Kafka's only topic config without a dot.
            if name.contains('.') || name == "preallocate" {
                self.topic_configs.insert(name.to_owned(), value.to_owned());
            } else {
                self.note(key, format!("ignored, because `{name}` is not a Kafka topic config"));
            }
            return Ok(());
        }
        if OF_REGISTRY.iter().any(|prefix| key.starts_with(prefix)) {
            self.note(key, "ignored here; configure Schema Registry serdes in code".to_owned());
            return Ok(());
        }
        self.put_with_prefix(key, value)
    }

    fn put_without_field(&mut self, known: &Key, value: &str) -> Result<(), String> {
        match known.class {
            Class::Limited(accepted, _) if accepted.iter().any(|supported| same(supported, value)) => Ok(()),
            Class::Limited(_, advice) => Err(format!("`{value}` is not supported: {advice}")),
            Class::NotApplicable(reason) => {
                if !known.java_default.is_some_and(|default| same(default, value)) {
                    self.note(known.name, format!("has no effect: {reason}"));
                }
                Ok(())
            }
            Class::Honoured | Class::Translated => Err(format!("`{}` cannot be set as a property", known.name)),
        }
    }

    fn put_with_prefix(&mut self, key: &str, value: &str) -> Result<(), String> {
        let prefixed = |scope: &Scope| key.strip_prefix(scope.prefix()).map(|name| (*scope, name));
        let Some((scope, name)) = Scope::PREFIXED.iter().find_map(prefixed) else {
            let known = table::TABLE.iter().map(|key| key.name).chain(client_keys::names());
            return Err(unknown(nearest(key, known)));
        };
        if client_keys::find(name).is_none() {
            let near = nearest(name, client_keys::names()).map(|near| format!("{}{near}", scope.prefix()));
            return Err(unknown(near.as_deref()));
        }
        self.clients.insert((scope, name.to_owned()), value.to_owned());
        Ok(())
    }

    fn note(&mut self, key: &str, message: String) {
        self.notes.push(ConfigWarning {
            key: key.to_owned(),
            message,
        });
    }
}

fn unknown(near: Option<&str>) -> String {
    match near {
        Some(near) => format!("unknown setting; did you mean `{near}`?"),
        None => "unknown setting; see docs/configuration.md".to_owned(),
    }
}

/// Compares two values, ignoring case, a Java package and list brackets.
fn same(known: &str, value: &str) -> bool {
    let plain = |text: &str| {
        let text = text.trim().trim_start_matches("class ").trim_matches(['[', ']']);
        let class = if text.contains('/') || text.contains(':') {
            text
        } else {
            text.rsplit('.').next().unwrap_or(text)
        };
        class.to_ascii_lowercase()
    };
    known.eq_ignore_ascii_case(value) || plain(known) == plain(value) || (known == "null" && value.is_empty())
}
