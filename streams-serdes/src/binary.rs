//! Binary formats that need no separate schema.

use std::marker::PhantomData;

use streams_core::serde::round_trip;
use streams_core::{Serde, SerdeError};

use crate::errors::{append, convert, not_null};

/// The maximum nesting depth, the same as for JSON.
#[cfg(any(feature = "cbor", feature = "messagepack", feature = "postcard"))]
const MAX_DEPTH: usize = 128;

fn read_whole<T>(mut bytes: &[u8], read: fn(&mut &[u8]) -> Result<T, SerdeError>) -> Result<T, SerdeError> {
    match (read(&mut bytes)?, bytes.len()) {
        (value, 0) => Ok(value),
        (_, left) => Err(convert::<T>(format!("{left} bytes follow the value"))),
    }
}

/// Appends `value` with `write`, and checks that `read` can decode it.
#[cfg(any(feature = "cbor", feature = "messagepack", feature = "postcard"))]
fn write_checked<T: serde::Serialize, E: ToString>(
    value: &T,
    out: &mut Vec<u8>,
    encoding: round_trip::Encoding,
    read: fn(&mut &[u8]) -> Result<T, SerdeError>,
    write: impl Fn(&round_trip::Observed<'_, T>, &mut Vec<u8>) -> Result<(), E>,
) -> Result<(), SerdeError> {
    round_trip::write_checked(
        value,
        out,
        encoding,
        |value, out| write(value, out).map_err(convert::<T>),
        |bytes| read_whole(bytes, read),
    )
}

/// Defines a serde without settings from its `write` and `read` functions. `read` must not consume trailing bytes.
macro_rules! serde_of {
    ($(#[$doc:meta])* $name:ident, $format:literal, $heap_bytes:expr, $field_names:expr, $json:expr, $($bounds:tt)+) => {
        $(#[$doc])*
        pub struct $name<T>(PhantomData<fn() -> T>);

        impl<T> $name<T> {
            /// Creates the serde.
            #[must_use]
            pub fn new() -> Self {
                Self(PhantomData)
            }
        }

        impl<T> Default for $name<T> {
            fn default() -> Self {
                Self::new()
            }
        }

        impl<T> Clone for $name<T> {
            fn clone(&self) -> Self {
                *self
            }
        }

        impl<T> Copy for $name<T> {}

        impl<T> std::fmt::Debug for $name<T> {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, "{}<{}>", stringify!($name), std::any::type_name::<T>())
            }
        }

        impl<T: 'static + $($bounds)+> Serde<T> for $name<T> {
            fn serialize(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
                append(out, |out| Self::write(value, out).map(|()| true))
            }

            fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
                let bytes = not_null::<T>(bytes)?;
                read_whole(bytes, Self::read).map_err(|error| round_trip::with_frame_hint(error, bytes))
            }

            fn heap_bytes(&self, value: &T) -> Option<usize> {
                $heap_bytes(value)
            }

            fn field_names(&self) -> Vec<String> {
                $field_names()
            }

            fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
                $json(&self.deserialize(topic, Some(bytes)).ok()?)
            }

            fn format(&self) -> String {
                $format.to_owned()
            }
        }
    };
}

#[cfg(feature = "messagepack")]
serde_of! {
    /// A MessagePack serde for any type that implements `Serialize` and `Deserialize`.
    ///
    /// Structs are maps keyed by field name, so they can evolve as in JSON. Null is rejected. Not in Java.
    ///
    /// ```
    /// use streams_dsl::Serde;
    /// let pair: (u8, bool) = streams_serdes::MessagePack::new().deserialize("pairs", Some(&[0x92, 7, 0xc3]))?;
    /// assert_eq!(pair, (7, true));
    /// # Ok::<(), streams_dsl::SerdeError>(())
    /// ```
    MessagePack, "messagepack", streams_core::serde::heap_size, streams_core::serde::field_names::<T>, round_trip::json_of,
    serde::Serialize + serde::de::DeserializeOwned
}

#[cfg(feature = "messagepack")]
impl<T: serde::Serialize + serde::de::DeserializeOwned + 'static> MessagePack<T> {
    fn write(value: &T, out: &mut Vec<u8>) -> Result<(), SerdeError> {
        let encoding = round_trip::Encoding::Named(round_trip::reader_id(std::any::TypeId::of::<Self>()));
        write_checked(value, out, encoding, Self::read, |value, out| {
            rmp_serde::encode::write_named(out, value)
        })
    }

    fn read(rest: &mut &[u8]) -> Result<T, SerdeError> {
        use rmp_serde::decode::Error;
        round_trip::read_limited(
            &mut rmp_serde::Deserializer::new(rest),
            MAX_DEPTH,
            |error| match error {
                Error::InvalidMarkerRead(_) | Error::InvalidDataRead(_) => convert::<T>("the bytes end too early"),
                Error::Syntax(message) => convert::<T>(crate::errors::without_data(&message)),
                _ => convert::<T>("the bytes are not valid MessagePack for this type"),
            },
        )
    }
}

#[cfg(feature = "cbor")]
serde_of! {
    /// A CBOR (RFC 8949) serde for any type that implements `Serialize` and `Deserialize`.
    ///
    /// Structs are maps keyed by field name, so they can evolve as in JSON. Null is rejected. Not in Java.
    ///
    /// ```
    /// use streams_dsl::Serde;
    /// let pair: (u8, bool) = streams_serdes::Cbor::new().deserialize("pairs", Some(&[0x82, 7, 0xf5]))?;
    /// assert_eq!(pair, (7, true));
    /// # Ok::<(), streams_dsl::SerdeError>(())
    /// ```
    Cbor, "cbor", streams_core::serde::heap_size, streams_core::serde::field_names::<T>, round_trip::json_of,
    serde::Serialize + serde::de::DeserializeOwned
}

#[cfg(feature = "cbor")]
impl<T: serde::Serialize + serde::de::DeserializeOwned + 'static> Cbor<T> {
    fn write(value: &T, out: &mut Vec<u8>) -> Result<(), SerdeError> {
        let encoding = round_trip::Encoding::Named(round_trip::reader_id(std::any::TypeId::of::<Self>()));
        write_checked(value, out, encoding, Self::read, |value, out| {
            ciborium::into_writer(value, out)
        })
    }

    fn read(rest: &mut &[u8]) -> Result<T, SerdeError> {
        use ciborium::de::Error;
        let read = ciborium::de::from_reader_with_recursion_limit(rest, MAX_DEPTH);
        let read = read.map(|round_trip::Unreserved(value)| value);
        read.map_err(|error| match error {
            Error::Io(_) => convert::<T>("the bytes end too early"),
            Error::Syntax(at) => convert::<T>(format!("invalid CBOR at byte {at}")),
            Error::Semantic(_, message) => convert::<T>(crate::errors::without_data(&message)),
            Error::RecursionLimitExceeded => {
                convert::<T>(format!("the value is nested deeper than {MAX_DEPTH} levels"))
            }
        })
    }
}

#[cfg(feature = "postcard")]
serde_of! {
    /// A postcard serde for any type that implements `Serialize` and `Deserialize`.
    ///
    /// Fields are written in order, without names. Any change to the type changes the format without the lockfile
    /// noticing, so wrap it in [`Versioned`](crate::Versioned) from the start. Attributes that need names (`flatten`,
    /// `untagged`, `skip_serializing_if`) do not work. Null is rejected. Not in Java.
    ///
    /// ```
    /// use streams_dsl::Serde;
    /// let pair: (u8, bool) = streams_serdes::Postcard::new().deserialize("pairs", Some(&[7, 1]))?;
    /// assert_eq!(pair, (7, true));
    /// # Ok::<(), streams_dsl::SerdeError>(())
    /// ```
    Postcard, "postcard", streams_core::serde::heap_size, Vec::new, round_trip::json_of,
    serde::Serialize + serde::de::DeserializeOwned
}

#[cfg(feature = "postcard")]
impl<T: serde::Serialize + serde::de::DeserializeOwned + 'static> Postcard<T> {
    fn write(value: &T, out: &mut Vec<u8>) -> Result<(), SerdeError> {
        let encoding = round_trip::Encoding::Positional(round_trip::reader_id(std::any::TypeId::of::<Self>()));
        write_checked(value, out, encoding, Self::read, |value, out| {
            postcard::to_extend(value, out).map_err(|error| match error {
                postcard::SerializerError::SeqLengthUnknown => {
                    "postcard needs the length of each sequence and map in advance, which `flatten` does not give"
                        .to_owned()
                }
                postcard::SerializerError::Custom(error) => error.message().unwrap_or_default().to_owned(),
                error => format!("postcard cannot write the value ({error:?})"),
            })
        })
    }

    fn read(rest: &mut &[u8]) -> Result<T, SerdeError> {
        let mut reader = postcard::Deserializer::from_bytes(rest);
        let value = round_trip::read_limited(&mut reader, MAX_DEPTH, Self::read_error)?;
        *rest = reader.finalize().map_err(Self::read_error)?;
        Ok(value)
    }

    /// Postcard's own errors print only the name of a variant, such as `Pop`.
    fn read_error(error: postcard::DeserializerError<postcard::UnexpectedEnd, std::convert::Infallible>) -> SerdeError {
        use postcard::{DecodeError, DeserializerError};
        convert::<T>(match error {
            DeserializerError::Decode(DecodeError::Pop(_)) => "the bytes end before the value does".to_owned(),
            DeserializerError::Custom(error) => error.message().unwrap_or_default().to_owned(),
            DeserializerError::UnsupportedDeserAny
            | DeserializerError::UnsupportedDeserIdent
            | DeserializerError::UnsupportedDeserIgnoredAny => {
                "postcard stores no names or types, which this type needs to be read".to_owned()
            }
            error => format!("the bytes are not postcard of this type ({error:?})"),
        })
    }
}

#[cfg(feature = "protobuf")]
serde_of! {
    /// A Protocol Buffers serde for messages generated by `prost`, without Schema Registry framing.
    ///
    /// Empty input decodes to the default message, and null is rejected. Unknown fields are dropped and not written
    /// back. Java: the message's `toByteArray` and `parseFrom`.
    ///
    /// `prost` keeps neither the names nor the types of fields, so commands show them by number, as in `{"1":"ann","2":7}`.
    /// A `sint32` or `sint64` keeps its zigzag form, and a packed list is shown as bytes or as a message.
    ///
    /// ```
    /// use streams_dsl::Serde;
    /// // For prost a `String` is the message `google.protobuf.StringValue`.
    /// let name: String = streams_serdes::Protobuf::new().deserialize("names", Some(b"\x0a\x03ann"))?;
    /// assert_eq!(name, "ann");
    /// # Ok::<(), streams_dsl::SerdeError>(())
    /// ```
    Protobuf, "protobuf", |_| None, Vec::new, crate::protobuf_json::to_json, prost::Message + Default
}

#[cfg(feature = "protobuf")]
impl<T: prost::Message + Default> Protobuf<T> {
    fn write(value: &T, out: &mut Vec<u8>) -> Result<(), SerdeError> {
        /// prost reads 100 levels of messages.
        const DEEP: usize = 96;
        let start = out.len();
        value.encode(out).map_err(convert::<T>)?;
        let written = out.get(start..).unwrap_or_default();
        if may_nest(written, DEEP) == Some(true) && T::decode(written).is_err() {
            return Err(convert::<T>(
                "the message would not be read back: it is nested deeper than 100 levels",
            ));
        }
        Ok(())
    }

    fn read(rest: &mut &[u8]) -> Result<T, SerdeError> {
        T::decode(rest).map_err(convert::<T>)
    }
}

/// Returns whether `levels` messages or groups may be nested in a message, or `None` if the bytes are no message.
#[cfg(feature = "protobuf")]
fn may_nest(mut rest: &[u8], mut levels: usize) -> Option<bool> {
    use crate::zigzag::read_unsigned;
    // Each level takes at least two bytes.
    while levels > 0 && rest.len() >= 2 * levels {
        match read_unsigned(&mut rest)? & 7 {
            0 => _ = read_unsigned(&mut rest)?,
            1 => rest = rest.get(8..)?,
            2 => {
                let length = usize::try_from(read_unsigned(&mut rest)?).ok()?;
                if may_nest(rest.split_off(..length)?, levels - 1) == Some(true) {
                    return Some(true);
                }
            }
            3 => levels -= 1,
            4 => levels += 1,
            5 => rest = rest.get(4..)?,
            _ => return None,
        }
    }
    Some(levels == 0)
}
