//! Settings collected from files, the environment and flags, each with the place that set it.

mod environment;
mod java;
#[cfg(test)]
mod tests;

use std::ffi::OsString;
use std::fmt;

use super::validate::{ConfigError, ConfigProblem};

pub use environment::env_properties;

/// Settings from several sources, in order of precedence: a later value replaces an earlier one.
///
/// [`StreamsConfig::with`](super::StreamsConfig::with) validates them together, so a file can name a SASL mechanism
/// whose password comes from the environment. Its errors name the file and line, or the variable.
///
/// ```
/// use streams_core::config::{Properties, StreamsConfig};
/// let file = b"bootstrap.servers: kafka\\:9092\nnum.stream.threads = 2"; // `std::fs::read(path)?` in a program
/// let properties = Properties::new().file("client.properties", file)?.env(std::env::vars_os())?;
/// let config = StreamsConfig::new("billing", "localhost:9092").with(&properties)?;
/// assert_eq!(config.bootstrap_servers, "kafka:9092");
/// # Ok::<(), streams_core::config::ConfigError>(())
/// ```
///
/// Java counterpart: `java.util.Properties`.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Properties(pub(super) Vec<Property>);

#[derive(Clone, PartialEq, Eq)]
pub(super) struct Property {
    pub(super) key: String,
    pub(super) value: String,
    /// The file and line, variable or flag; empty for a value from code.
    pub(super) origin: String,
}

impl Properties {
    /// Creates an empty set.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds one setting. `origin`, such as the name of a flag, appears in errors about it.
    #[must_use]
    pub fn set(mut self, key: &str, value: &str, origin: &str) -> Self {
        let [key, value, origin] = [key, value, origin].map(str::to_owned);
        self.0.push(Property { key, value, origin });
        self
    }

    /// Adds the contents of a `.properties` file, which errors call `name`.
    ///
    /// The syntax is that of Java's `Properties.load`: `=`, `:` or a space after the key, `#` and `!` comments, escapes,
    /// and lines continued by a backslash. The encoding is UTF-8, UTF-16 with a byte order mark, or else ISO 8859-1.
    ///
    /// # Errors
    /// Fails on a malformed `\u` escape, or a line that has no value and does not look like a key.
    pub fn file(self, name: &str, contents: &[u8]) -> Result<Self, ConfigError> {
        let text = java::decode(contents).map_err(|error| problem(name.to_owned(), &error.to_string()))?;
        java::logical_lines(&text)
            .iter()
            .try_fold(self, |properties, (number, line)| {
                let origin = format!("{name}, line {number}");
                match java::key_and_value(line) {
                    Ok((key, value)) => Ok(properties.set(&key, &value, &origin)),
                    Err(message) => Err(problem(origin, message)),
                }
            })
    }

    /// Adds the `STREAMS_` variables among `variables`, usually `std::env::vars_os()`. See [`env_properties`].
    ///
    /// # Errors
    /// Fails if the value of a setting is not UTF-8. Other variables may contain any bytes.
    pub fn env<N: Into<OsString>, V: Into<OsString>>(
        mut self,
        variables: impl IntoIterator<Item = (N, V)>,
    ) -> Result<Self, ConfigError> {
        for (name, value) in variables {
            let (name, value) = (name.into(), value.into());
            let name = name.to_string_lossy();
            let Some(key) = environment::key_of(&name, &value.to_string_lossy()) else {
                continue;
            };
            let value = value
                .to_str()
                .ok_or_else(|| problem(name.to_string(), "the value is not valid UTF-8"))?;
            self = self.set(&key, value, &name);
        }
        Ok(self)
    }

    /// Returns the last value of `key`. Use it for settings of other clients, such as `schema.registry.url`.
    #[must_use]
    pub fn get(&self, key: &str) -> Option<&str> {
        self.last(key).map(|property| property.value.trim())
    }

    /// Returns where `key` was last set, if that is known.
    pub(super) fn origin(&self, key: &str) -> Option<&str> {
        let origin = self.last(key).map(|property| &*property.origin);
        origin.filter(|origin| !origin.is_empty())
    }

    fn last(&self, key: &str) -> Option<&Property> {
        self.0.iter().rfind(|property| property.key == key)
    }
}

/// Omits the values, which may be secrets.
impl fmt::Debug for Properties {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries = self.0.iter().map(|property| (&property.key, &property.origin));
        f.debug_map().entries(entries).finish()
    }
}

fn problem(key: String, message: &str) -> ConfigError {
    let message = message.to_owned();
    ConfigError(vec![ConfigProblem { key, message }])
}
