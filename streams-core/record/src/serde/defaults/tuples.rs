//! Tuples: each field's length in four big-endian bytes (-1 for null), followed by its bytes.

use crate::serde::primitives::{convert_error, null_of};
use crate::serde::{DefaultSerde, Format, Serde, SerdeError, nullable_json};

/// The serde of a tuple, made of the serdes of its fields.
#[derive(Clone, Copy, Debug, Default)]
pub struct Fields<S>(pub(super) S);

/// Appends the field that `write` serializes.
pub(super) fn put_field(
    out: &mut Vec<u8>,
    write: impl FnOnce(&mut Vec<u8>) -> Result<bool, SerdeError>,
) -> Result<(), SerdeError> {
    let start = out.len();
    out.extend_from_slice(&(-1_i32).to_be_bytes());
    if !write(out)? {
        out.truncate(start + 4);
    } else if let Some((length, field)) = out.get_mut(start..).and_then(<[u8]>::split_first_chunk_mut) {
        *length = i32::try_from(field.len()).map_err(convert_error::<i32>)?.to_be_bytes();
    }
    Ok(())
}

/// Removes the first field of a `T` from `rest`.
pub(super) fn take_field<'a, T>(rest: &mut &'a [u8]) -> Result<Option<&'a [u8]>, SerdeError> {
    let invalid =
        || convert_error::<T>("a field is missing or has an invalid length; to read JSON, pass the serde `Json`");
    let (length, after) = rest.split_first_chunk().ok_or_else(invalid)?;
    *rest = after;
    let length = match i32::from_be_bytes(*length) {
        -1 => return Ok(None),
        length => usize::try_from(length).map_err(|_| invalid())?,
    };
    rest.split_off(..length).map(Some).ok_or_else(invalid)
}

/// Returns the name of each combination of the fields' formats, such as `tuple(string+long)`. The current one is first.
pub(super) fn combinations(outer: &str, fields: &[Format]) -> Vec<String> {
    let mut names: Vec<Vec<&str>> = vec![Vec::new()];
    for field in fields {
        let earlier = std::mem::take(&mut names);
        for format in std::iter::once(&field.format).chain(&field.older) {
            names.extend(
                earlier
                    .iter()
                    .map(|name| [name.as_slice(), &[format.as_str()]].concat()),
            );
        }
    }
    names
        .iter()
        .map(|name| format!("{outer}({})", name.join("+")))
        .collect()
}

/// Like [`Serde::heap_bytes`], but knows that numbers own no memory.
pub(super) fn heap_bytes<T>(serde: &impl Serde<T>, value: &T) -> Option<usize> {
    if std::mem::needs_drop::<T>() {
        serde.heap_bytes(value)
    } else {
        Some(0)
    }
}

macro_rules! tuple {
    ($($at:tt $type:ident $serde:ident),*) => {
        impl<$($type, $serde: Serde<$type>),*> Serde<($($type,)*)> for Fields<($($serde,)*)> {
            fn serialize(&self, topic: &str, value: &($($type,)*), out: &mut Vec<u8>) -> Result<bool, SerdeError> {
                $(put_field(out, |out| self.0.$at.serialize(topic, &value.$at, out))?;)*
                Ok(true)
            }

            fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<($($type,)*), SerdeError> {
                let mut rest = bytes.ok_or_else(null_of::<($($type,)*)>)?;
                let take = take_field::<($($type,)*)>;
                let value = ($(self.0.$at.deserialize(topic, take(&mut rest)?)?,)*);
                if !rest.is_empty() {
                    return Err(convert_error::<($($type,)*)>("there are bytes after the last field"));
                }
                Ok(value)
            }

            fn heap_bytes(&self, value: &($($type,)*)) -> Option<usize> {
                [$(heap_bytes(&self.0.$at, &value.$at)),*].into_iter().sum()
            }

            fn to_json(&self, topic: &str, mut bytes: &[u8]) -> Option<String> {
                let fields = [$(nullable_json(&self.0.$at, topic, take_field::<()>(&mut bytes).ok()?)?),*];
                bytes.is_empty().then(|| format!("[{}]", fields.join(",")))
            }

            fn format(&self) -> String {
                format!("tuple({})", [$(self.0.$at.format()),*].join("+"))
            }

            fn field_names(&self) -> Vec<String> {
                [$(crate::serde::fields_inside(stringify!($at), &self.0.$at.field_names())),*].concat()
            }

            fn older_formats(&self) -> Vec<String> {
                combinations("tuple", &[$(Format::of(&self.0.$at)),*]).split_off(1)
            }
        }

        impl<$($type: DefaultSerde),*> DefaultSerde for ($($type,)*) {
            type Serde = Fields<($($type::Serde,)*)>;
        }
    };
}

tuple!(0 A SA);
tuple!(0 A SA, 1 B SB);
tuple!(0 A SA, 1 B SB, 2 C SC);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG, 7 H SH);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG, 7 H SH, 8 I SI);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG, 7 H SH, 8 I SI, 9 J SJ);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG, 7 H SH, 8 I SI, 9 J SJ, 10 K SK);
tuple!(0 A SA, 1 B SB, 2 C SC, 3 D SD, 4 E SE, 5 F SF, 6 G SG, 7 H SH, 8 I SI, 9 J SJ, 10 K SK, 11 L SL);
