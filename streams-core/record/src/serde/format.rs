//! Names of serialization formats, for comparing two versions of an application (`topology::TopologyLock`).

use std::any::type_name;

use super::Serde;

/// The serialization format and Rust type of a key or value. The format must stay compatible with the data in topics
/// and stores; the type may change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Format {
    /// The format's name, from [`Serde::format`].
    pub format: String,
    /// The type's name, without module paths.
    pub type_name: String,
    /// Earlier formats that can still be read, from [`Serde::older_formats`].
    pub older: Vec<String>,
    /// The paths of the named fields, from [`Serde::field_names`].
    pub fields: Vec<String>,
}

impl Format {
    /// Returns the format in which `serde` writes `T`.
    #[must_use]
    pub fn of<T>(serde: &(impl Serde<T> + ?Sized)) -> Self {
        Format {
            format: serde.format(),
            type_name: short_type_name::<T>(),
            older: serde.older_formats(),
            fields: serde.field_names(),
        }
    }
}

/// Wraps each format name in an outer one, such as `list(json)`.
pub(super) fn each_inside(outer: &str, formats: &[String]) -> Vec<String> {
    formats.iter().map(|inner| format!("{outer}({inner})")).collect()
}

/// Returns the name of a type without module paths, so that moving the type does not change it:
///
/// ```
/// use streams_core::serde::short_type_name;
/// assert_eq!(short_type_name::<Option<Vec<std::time::Duration>>>(), "Option<Vec<Duration>>");
/// ```
#[must_use]
pub fn short_type_name<T: ?Sized>() -> String {
    let name = type_name::<T>();
    let mut short = String::with_capacity(name.len());
    let mut word = String::new();
    let mut chars = name.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            ':' if chars.peek() == Some(&':') => {
                chars.next();
                word.clear();
            }
            c if c.is_alphanumeric() || c == '_' => word.push(c),
            c => {
                short.push_str(&word);
                word.clear();
                short.push(c);
            }
        }
    }
    short + &word
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::{ChangeSerde, DefaultSerde, Json, List, Long, SessionWindowed, TimeWindowed, Utf8};
    use super::*;
    use crate::{Change, Windowed};

    fn of<T: DefaultSerde>() -> Format {
        Format::of(&*T::shared())
    }

    #[test]
    fn format_identifies_the_encoding_not_the_rust_type() {
        assert_eq!(of::<String>().format, "string");
        assert_eq!(of::<Arc<str>>().format, "string");
        assert_eq!(of::<Option<i64>>().format, "long");
        assert_eq!(of::<Windowed<String>>().format, "time-windowed(string)");
        assert_eq!(
            Serde::<Windowed<String>>::format(&SessionWindowed(Utf8)),
            "session-windowed(string)"
        );
        assert_eq!(Serde::<Change<i64>>::format(&ChangeSerde(Long)), "change(long)");
        assert_eq!(Serde::<Vec<i64>>::format(&List(Long)), "list(long)");
        assert_eq!(Serde::<Vec<u8>>::format(&Json::<Vec<u8>>::new()), "json");
        assert_eq!(
            Serde::<Windowed<String>>::format(&TimeWindowed::of_size(Utf8, 5)),
            Serde::<Windowed<String>>::format(&TimeWindowed::<Utf8>::default())
        );
    }

    #[test]
    fn custom_serde_format_defaults_to_its_type_name() {
        struct Plain;
        struct Versioned;
        macro_rules! serde_of_units {
            ($serde:ident { $($format:item)? }) => {
                impl Serde<()> for $serde {
                    fn serialize(&self, _: &str, (): &(), _: &mut Vec<u8>) -> Result<bool, super::super::SerdeError> {
                        Ok(true)
                    }
                    fn deserialize(&self, _: &str, _: Option<&[u8]>) -> Result<(), super::super::SerdeError> {
                        Ok(())
                    }
                    $($format)?
                }
            };
        }
        serde_of_units!(Plain {});
        serde_of_units!(Versioned {
            fn format(&self) -> String {
                "avro 7f3a".to_owned()
            }
        });
        let shared: super::super::SharedSerde<()> = Arc::new(Arc::new(Versioned));
        assert_eq!(
            (Serde::<()>::format(&Plain).as_str(), shared.format().as_str()),
            ("Plain", "avro 7f3a")
        );
    }
}
