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
    /// The entries of [`Serde::field_names`]. Each is a [field](Self::named_fields), a [layout](Self::layouts) or a
    /// [variant](Self::variants). They share one list, so that a serde which wraps another passes all of them on.
    pub fields: Vec<String>,
}

impl Format {
    /// The entry for Avro data in the standard layout.
    pub const AVRO_STANDARD: &str = "avro:standard";
    /// The same, if that is only the default, and releases before 0.2.0 stored the same type differently by default.
    pub const AVRO_NEWLY_STANDARD: &str = "avro:newly-standard";
    /// The entry for Avro data in the legacy layout, if that differs from the standard one.
    pub const AVRO_LEGACY: &str = "avro:legacy";
    /// The cause and the remedy, if data of an unknown layout meets [`AVRO_NEWLY_STANDARD`](Self::AVRO_NEWLY_STANDARD).
    pub const AVRO_LAYOUT_REMEDY: &str = "its Avro data may be in the legacy layout, the default before 0.2.0, which differs \
        from the standard one for this type. Call `Avro::legacy_internal_layout()` to keep that layout, or \
        `Avro::legacy_layout(false)` if the data was written in the standard one";
    /// Separates the path of an enum variant from the union branch that it is stored as.
    pub const STORED_AS: &str = " => ";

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

    /// Returns the paths of the fields that are stored by name.
    pub fn named_fields(&self) -> impl Iterator<Item = &str> {
        let entries = self.fields.iter().map(String::as_str);
        entries.filter(|entry| !is_layout(entry) && !entry.contains(Self::STORED_AS))
    }

    /// Returns the layout of each part that is stored as Avro, after the path of that part.
    pub fn layouts(&self) -> impl Iterator<Item = &str> {
        self.fields.iter().map(String::as_str).filter(|entry| is_layout(entry))
    }

    /// Returns the variants that are stored as union branches, such as `event.Refund => shop.Refund`.
    pub fn variants(&self) -> impl Iterator<Item = &str> {
        let entries = self.fields.iter().map(String::as_str);
        entries.filter(|entry| entry.contains(Self::STORED_AS))
    }
}

fn is_layout(entry: &str) -> bool {
    let layouts = [Format::AVRO_STANDARD, Format::AVRO_NEWLY_STANDARD, Format::AVRO_LEGACY];
    layouts.iter().any(|layout| entry.ends_with(layout))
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
