//! Lists (`ListSerializer`, `ListDeserializer`).

use super::primitives::{convert_error, null_of};
use super::{Serde, SerdeError, nullable_json};
use crate::codec::{ListEncoding, decode_list, encode_list};

/// A serde for lists of the inner serde's type, in Java's list format.
///
/// Fixed-size elements (short, integer, long, float, double, UUID) are packed; others have a length prefix. Nulls are
/// preserved: read a list that may contain them as a `Vec<Option<T>>` with an [`OptionSerde`](super::OptionSerde).
///
/// ```
/// use streams_core::serde::{List, Serde, Utf8};
/// let mut bytes = Vec::new();
/// List(Utf8).serialize("topic", &vec!["a".to_owned()], &mut bytes)?;
/// assert_eq!(bytes, [1, 0, 0, 0, 1, 0, 0, 0, 1, b'a']);
/// # Ok::<(), streams_core::SerdeError>(())
/// ```
#[derive(Clone, Copy, Debug, Default)]
pub struct List<S>(
    /// The serde of one element.
    pub S,
);

/// Appends a list of the elements that `write` serializes. `size` is their [`Serde::list_element_size`].
pub(super) fn write_list<C: IntoIterator>(
    elements: C,
    size: Option<usize>,
    out: &mut Vec<u8>,
    write: impl Fn(C::Item, &mut Vec<u8>) -> Result<bool, SerdeError>,
) -> Result<bool, SerdeError> {
    let elements = elements.into_iter();
    // One buffer for all elements; the ranges locate each element and mark the nulls.
    let mut bytes = Vec::new();
    let mut ends = Vec::with_capacity(elements.size_hint().0);
    for element in elements {
        let present = write(element, &mut bytes)?;
        ends.push((bytes.len(), present));
    }
    let mut start = 0;
    let elements = ends.iter().map(|&(end, present)| {
        let element = bytes.get(start..end).filter(|_| present);
        start = end;
        element
    });
    encode_list(encoding(size), elements, out).map_err(convert_error::<C>)?;
    Ok(true)
}

/// Reads a list into any collection.
pub(super) fn read_list<T, C: FromIterator<T>>(
    serde: &impl Serde<T>,
    topic: &str,
    bytes: Option<&[u8]>,
) -> Result<C, SerdeError> {
    let bytes = bytes.ok_or_else(null_of::<C>)?;
    if matches!(bytes, [b'[' | b'{', ..]) {
        return Err(convert_error::<C>(
            "expected a binary list; to read JSON, pass the serde `Json`",
        ));
    }
    let elements = decode_list(encoding(serde.list_element_size()), bytes).map_err(convert_error::<C>)?;
    elements
        .into_iter()
        .map(|element| serde.deserialize(topic, element))
        .collect()
}

/// Converts a list to a JSON array.
pub(super) fn list_json<T>(serde: &impl Serde<T>, topic: &str, bytes: &[u8]) -> Option<String> {
    let mut elements = Vec::new();
    for element in decode_list(encoding(serde.list_element_size()), bytes).ok()? {
        elements.push(nullable_json(serde, topic, element)?);
    }
    Some(format!("[{}]", elements.join(",")))
}

pub(super) fn encoding(element_size: Option<usize>) -> ListEncoding {
    element_size.map_or(ListEncoding::Variable, ListEncoding::Fixed)
}

impl<T, S: Serde<T>> Serde<Vec<T>> for List<S> {
    fn serialize(&self, topic: &str, value: &Vec<T>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        write_list(value, self.0.list_element_size(), out, |element, out| {
            self.0.serialize(topic, element, out)
        })
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Vec<T>, SerdeError> {
        read_list(&self.0, topic, bytes)
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        list_json(&self.0, topic, bytes)
    }

    fn format(&self) -> String {
        format!("list({})", self.0.format())
    }

    fn field_names(&self) -> Vec<String> {
        self.0.field_names()
    }

    fn older_formats(&self) -> Vec<String> {
        super::format::each_inside("list", &self.0.older_formats())
    }
}
