//! Values that say which version they are of.

use std::sync::Arc;

use streams_core::serde::{SharedSerde, short_type_name};
use streams_core::{BoxError, Serde, SerdeError};

use crate::errors::{append, convert};

/// In front of the version. No UTF-8 text, MessagePack, CBOR or frame of the Schema Registry begins so.
const MARK: [u8; 3] = [0xc1, 0xff, b'v'];
/// The version of values without a mark.
const UNMARKED: u32 = 0;

/// Writes the newest version of a value, and reads the older ones through *upcasters*: functions from each version to the next. Each version
/// has a type and a serde of its own. In a store an old row stays as it is until it changes, or until `streams migrate` rewrites it.
///
/// The bytes are `c1 ff 76`, one byte for the version, and what that version's serde writes. A null is the affair of the newest serde and has no
/// mark. A marked version that is not in the chain is [`SerdeError::Unavailable`], so that no handler skips what a newer program wrote. Not
/// for keys: rows and partitions are found by their bytes.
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
}

/// Reads the versions before the newest: version, topic, bytes behind the mark.
type ReadOlder<T> = dyn Fn(u32, &str, &[u8]) -> Result<T, SerdeError> + Send + Sync;

/// A type that names its versions, so that it can say `impl DefaultSerde for … { type Serde = Versioned<Self>; }`. The guide has an example.
pub trait HasVersions: Sized {
    /// The chain that ends in this type.
    fn versions() -> Versioned<Self>;
}

impl<T: 'static> Versioned<T> {
    /// A chain whose oldest version has this number. When the oldest is given up, the chain begins with the number of the next.
    #[must_use]
    pub fn since(version: u8, serde: impl Serde<T>) -> Self {
        Versioned {
            oldest: version.into(),
            newest: version.into(),
            serde: Arc::new(serde),
            older: None,
            older_formats: Vec::new(),
        }
    }

    /// A chain that begins with what was written before there were versions: version 0, which has no mark.
    ///
    /// None of these values may begin with `c1 ff 76`. Text, JSON, MessagePack, CBOR and frames of the Schema Registry never do; raw bytes,
    /// numbers, postcard and bare Avro can; writing such a value fails.
    #[must_use]
    pub fn unmarked(serde: impl Serde<T>) -> Self {
        Self::since(0, serde)
    }

    /// The next version; 255 is the last. `upcast` runs whenever an older value is read, and has to answer the same each time.
    #[must_use]
    pub fn then<N: 'static>(
        self,
        serde: impl Serde<N>,
        upcast: impl Fn(T) -> N + Send + Sync + 'static,
    ) -> Versioned<N> {
        self.try_then(serde, move |old| Ok(upcast(old)))
    }

    /// As [`then`](Self::then), for an upcaster that may refuse a value, which is then one that can't be read.
    #[must_use]
    pub fn try_then<N: 'static>(
        self,
        serde: impl Serde<N>,
        upcast: impl Fn(T) -> Result<N, BoxError> + Send + Sync + 'static,
    ) -> Versioned<N> {
        let newest = self.newest.saturating_add(1);
        let failed = move |error| convert::<N>(format!("the upcaster to version {newest} failed: {error}"));
        Versioned {
            oldest: self.oldest,
            newest,
            serde: Arc::new(serde),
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
                    "the value has no version: if it is from before there were any, begin with `Versioned::unmarked`",
                );
            }
            _ if version > self.newest => "deploy the program that knows it",
            _ => "bring its upcaster back, and run `streams migrate` before it goes",
        };
        let (name, oldest, newest) = (short_type_name::<T>(), self.oldest, self.newest);
        let message =
            format!("a `{name}` is of version {version}, and this program reads {oldest} to {newest}: {advice}");
        SerdeError::Unavailable { message }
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
                    "the bytes of an unmarked value begin with the version mark, and would be read back as another version",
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

    fn format(&self) -> String {
        match self.newest {
            UNMARKED => self.serde.format(),
            version => format!("v{version}({})", self.serde.format()),
        }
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
            ..*self
        }
    }
}

impl<T> std::fmt::Debug for Versioned<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Versioned({}..={})", self.oldest, self.newest)
    }
}
