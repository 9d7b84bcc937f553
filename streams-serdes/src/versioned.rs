//! Values tagged with a format version.

use std::sync::Arc;

use streams_core::serde::{Format, SharedSerde, fields_inside, short_type_name};
use streams_core::{BoxError, Serde, SerdeError};

use crate::errors::{append, convert};

/// The marker before the version byte. No UTF-8, MessagePack, CBOR or Schema Registry data starts with it.
const MARK: [u8; 3] = [0xc1, 0xff, b'v'];
/// The version of values without a marker.
const UNMARKED: u32 = 0;

/// A serde that writes the latest version of a value and reads older ones through *upcasters*, functions from each
/// version to the next.
///
/// Each version has its own type and serde. A stored row keeps its old version until it is updated or `streams migrate`
/// rewrites it.
///
/// The format is the marker `c1 ff 76`, one version byte, and the output of that version's serde. Nulls have no marker
/// and are handled by the latest serde. An unknown version is a [`SerdeError::Unavailable`], so that no handler skips
/// data from a newer release. Do not use this for keys: rows and partitions are located by their bytes.
///
/// ```
/// use streams_dsl::{Json, Serde};
/// use streams_serdes::Versioned;
/// let price = Versioned::unmarked(Json::<u64>::new()).then(Json::new(), |cents| (cents, "EUR".to_owned()));
///
/// let read = price.deserialize("prices", Some(b"250"))?;
/// let mut bytes = Vec::new();
/// price.serialize("prices", &read, &mut bytes)?;
/// assert_eq!(bytes, b"\xc1\xffv\x01[250,\"EUR\"]");
/// # Ok::<(), streams_dsl::SerdeError>(())
/// ```
///
/// Not in Java.
pub struct Versioned<T> {
    oldest: u32,
    newest: u32,
    serde: SharedSerde<T>,
    older: Option<Arc<ReadOlder<T>>>,
    older_formats: Vec<String>,
    /// Returns the entries of `field_names` that describe the Avro layouts of all versions.
    layouts: Arc<Layouts>,
}

/// Decodes an older version from the version number, the topic and the bytes after the marker.
type ReadOlder<T> = dyn Fn(u32, &str, &[u8]) -> Result<T, SerdeError> + Send + Sync;

type Layouts = dyn Fn() -> Vec<String> + Send + Sync;

/// A type that declares its versions, so that it can use `impl DefaultSerde for … { type Serde = Versioned<Self>; }`.
/// The guide has an example.
pub trait HasVersions: Sized {
    /// Returns the version chain that ends in this type.
    fn versions() -> Versioned<Self>;
}

impl<T: 'static> Versioned<T> {
    /// Starts a chain whose oldest version is `version`. To retire that version, start the chain at the next number.
    #[must_use]
    pub fn since(version: u8, serde: impl Serde<T>) -> Self {
        let serde: SharedSerde<T> = Arc::new(serde);
        let first = Arc::clone(&serde);
        Versioned {
            oldest: version.into(),
            newest: version.into(),
            serde,
            layouts: Arc::new(move || layouts_of(version.into(), &first)),
            older: None,
            older_formats: Vec::new(),
        }
    }

    /// Starts a chain at version 0, which has no marker, for data written before versioning.
    ///
    /// Writing such a value fails if it starts with `c1 ff 76`. Text, JSON, MessagePack, CBOR and the Schema Registry
    /// format never do; raw bytes, numbers, postcard and bare Avro can.
    #[must_use]
    pub fn unmarked(serde: impl Serde<T>) -> Self {
        Self::since(0, serde)
    }

    /// Adds the next version, up to 255. `upcast` runs whenever an older value is read and must be deterministic.
    #[must_use]
    pub fn then<N: 'static>(
        self,
        serde: impl Serde<N>,
        upcast: impl Fn(T) -> N + Send + Sync + 'static,
    ) -> Versioned<N> {
        self.try_then(serde, move |old| Ok(upcast(old)))
    }

    /// Adds a version like [`then`](Self::then), with a fallible upcaster. An error makes the value fail to
    /// deserialize.
    #[must_use]
    pub fn try_then<N: 'static>(
        self,
        serde: impl Serde<N>,
        upcast: impl Fn(T) -> Result<N, BoxError> + Send + Sync + 'static,
    ) -> Versioned<N> {
        let newest = self.newest.saturating_add(1);
        let failed = move |error| convert::<N>(format!("the upcaster to version {newest} failed: {error}"));
        let serde: SharedSerde<N> = Arc::new(serde);
        let (older_layouts, added) = (Arc::clone(&self.layouts), Arc::clone(&serde));
        Versioned {
            oldest: self.oldest,
            newest,
            serde,
            layouts: Arc::new(move || [older_layouts(), layouts_of(newest, &added)].concat()),
            older_formats: self.older_formats.iter().cloned().chain([self.format()]).collect(),
            older: Some(Arc::new(move |version, topic, bytes| {
                upcast(self.read(version, topic, bytes)?).map_err(failed)
            })),
        }
    }

    fn read(&self, version: u32, topic: &str, bytes: &[u8]) -> Result<T, SerdeError> {
        match &self.older {
            Some(older) if version < self.newest => older(version, topic, bytes),
            _ => self.serde.deserialize(topic, Some(bytes)),
        }
    }

    fn unknown(&self, version: u32) -> SerdeError {
        let advice = match version {
            UNMARKED => {
                return convert::<T>(
                    "the value has no version tag; to read data written without tags, start the chain with `Versioned::unmarked`",
                );
            }
            _ if version > self.newest => "deploy the release that supports this version",
            _ => "restore its upcaster, and run `streams migrate` before removing it",
        };
        let (name, oldest, newest) = (short_type_name::<T>(), self.oldest, self.newest);
        let message = format!(
            "cannot read version {version} of `{name}`: this application supports {oldest} to {newest}; {advice}"
        );
        SerdeError::Unavailable { message }
    }
}

/// Returns a version's layouts and stored variants, under paths that stay the same when versions are added.
fn layouts_of<T: 'static>(version: u32, serde: &SharedSerde<T>) -> Vec<String> {
    let format = Format::of(serde);
    let entries = Vec::from_iter(format.layouts().chain(format.variants()).map(str::to_owned));
    match version {
        UNMARKED => entries,
        _ => fields_inside(&format!("v{version}"), &entries),
    }
}

fn split(bytes: &[u8]) -> (u32, &[u8]) {
    match bytes.strip_prefix(&MARK) {
        Some([version @ 1..=u8::MAX, value @ ..]) => (u32::from(*version), value),
        _ => (UNMARKED, bytes),
    }
}

impl<T: 'static> Serde<T> for Versioned<T> {
    fn serialize(&self, topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let version = u8::try_from(self.newest).map_err(|_| SerdeError::Unavailable {
            message: format!("`{}` has more than 255 versions", short_type_name::<T>()),
        })?;
        append(out, |out| {
            if self.newest != UNMARKED {
                out.extend_from_slice(&MARK);
                out.push(version);
            }
            let start = out.len();
            let present = self.serde.serialize(topic, value, out)?;
            if self.newest == UNMARKED && split(out.get(start..).unwrap_or_default()).0 != UNMARKED {
                return Err(convert::<T>(
                    "the untagged value starts with the bytes of a version tag and would be misread; add a version with `then`",
                ));
            }
            Ok(present)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        match bytes.map(split) {
            None => self.serde.deserialize(topic, None),
            Some((version, bytes)) if (self.oldest..=self.newest).contains(&version) => {
                self.read(version, topic, bytes)
            }
            Some((version, _)) => Err(self.unknown(version)),
        }
    }

    fn is_null(&self, value: &T) -> bool {
        self.serde.is_null(value)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        if self.is_current(bytes) {
            return self.serde.to_json(topic, split(bytes).1);
        }
        let (upcast, mut current) = (self.deserialize(topic, Some(bytes)).ok()?, Vec::new());
        self.serde.serialize(topic, &upcast, &mut current).ok()?;
        self.serde.to_json(topic, &current)
    }

    fn format(&self) -> String {
        match self.newest {
            UNMARKED => self.serde.format(),
            version => format!("v{version}({})", self.serde.format()),
        }
    }

    fn field_names(&self) -> Vec<String> {
        let mut entries = Vec::from_iter(Format::of(&self.serde).named_fields().map(str::to_owned));
        entries.extend((self.layouts)());
        entries
    }

    fn older_formats(&self) -> Vec<String> {
        self.older_formats.clone()
    }

    fn is_current(&self, bytes: &[u8]) -> bool {
        split(bytes).0 == self.newest
    }
}

impl<T: HasVersions> Default for Versioned<T> {
    fn default() -> Self {
        T::versions()
    }
}

impl<T> Clone for Versioned<T> {
    fn clone(&self) -> Self {
        Versioned {
            serde: Arc::clone(&self.serde),
            older: self.older.clone(),
            older_formats: self.older_formats.clone(),
            layouts: Arc::clone(&self.layouts),
            ..*self
        }
    }
}

impl<T> std::fmt::Debug for Versioned<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Versioned({}..={})", self.oldest, self.newest)
    }
}
