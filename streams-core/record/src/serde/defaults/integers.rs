//! The integers that Java lacks. `u8` has no default serde, because a `Vec<u8>` is plain bytes and not a list.

use crate::serde::primitives::{convert_error, fixed};
use crate::serde::{DefaultSerde, Serde, SerdeError};

/// An integer in big-endian bytes. `usize` and `isize` have eight bytes on every platform.
#[derive(Clone, Copy, Debug, Default)]
pub struct BigEndian;

macro_rules! integers {
    ($($type:ty as $stored:ty, $format:literal;)*) => {$(
        impl Serde<$type> for BigEndian {
            fn serialize(&self, _topic: &str, value: &$type, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
                let stored = <$stored>::try_from(*value).map_err(convert_error::<$type>)?;
                out.extend_from_slice(&stored.to_be_bytes());
                Ok(true)
            }

            fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<$type, SerdeError> {
                let bytes = fixed::<$type, { size_of::<$stored>() }>(bytes)?;
                <$type>::try_from(<$stored>::from_be_bytes(bytes)).map_err(convert_error::<$type>)
            }

            fn list_element_size(&self) -> Option<usize> {
                Some(size_of::<$stored>())
            }

            fn format(&self) -> String {
                $format.to_owned()
            }
        }

        impl DefaultSerde for $type {
            type Serde = BigEndian;
        }
    )*};
}

integers! {
    i8 as i8, "int8";
    i128 as i128, "int128";
    isize as i64, "long";
    u16 as u16, "uint16";
    u32 as u32, "uint32";
    u64 as u64, "uint64";
    u128 as u128, "uint128";
    usize as u64, "uint64";
}
