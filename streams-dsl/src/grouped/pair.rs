//! The keys of stores that have several rows for each key of an aggregation.

use streams_core::serde::{Serde, SerdeError, SharedSerde};
use streams_core::topology::Placement;

/// Writes the length of the first part (4 bytes, big-endian), the first part, then 1 and the second part, or 0 if that
/// is null.
pub(crate) struct PairSerde<K, I>(pub(crate) SharedSerde<K>, pub(crate) SharedSerde<I>);

impl<K: 'static, I: 'static> PairSerde<K, I> {
    /// Appends the bytes that all rows of `key` start with.
    pub(super) fn prefix(&self, topic: &str, key: &K, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let start = out.len();
        out.extend_from_slice(&[0; 4]);
        let is_present = self.0.serialize(topic, key, out)?;
        if let Some((length, bytes)) = out.get_mut(start..).and_then(<[u8]>::split_first_chunk_mut::<4>) {
            *length = u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes();
        }
        Ok(is_present)
    }

    /// Returns the rule that keeps a row in the partition of its first part.
    pub(crate) fn placement(&self) -> Placement {
        Placement::Key(Placement::key_part(&self.0, |row| Some(split(row)?.0)))
    }
}

fn split(bytes: &[u8]) -> Option<(&[u8], Option<&[u8]>)> {
    let (length, rest) = bytes.split_first_chunk()?;
    let (first, rest) = rest.split_at_checked(u32::from_be_bytes(*length) as usize)?;
    let (flag, second) = rest.split_first()?;
    Some((first, (*flag == 1).then_some(second)))
}

impl<K: 'static, I: 'static> Serde<(K, I)> for PairSerde<K, I> {
    fn serialize(&self, topic: &str, (key, item): &(K, I), out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let is_present = self.prefix(topic, key, out)?;
        out.push(u8::from(!self.1.is_null(item)));
        self.1.serialize(topic, item, out)?;
        Ok(is_present)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<(K, I), SerdeError> {
        let (key, item) = bytes.and_then(split).ok_or_else(|| SerdeError::Convert {
            type_name: std::any::type_name::<(K, I)>(),
            message: "the key is shorter than its length prefix".to_owned(),
        })?;
        Ok((self.0.deserialize(topic, Some(key))?, self.1.deserialize(topic, item)?))
    }

    fn field_names(&self) -> Vec<String> {
        [
            self.0.field_names(),
            streams_core::serde::fields_inside("item", &self.1.field_names()),
        ]
        .concat()
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let (key, item) = split(bytes)?;
        let (key, item) = (
            self.0.to_json(topic, key)?,
            streams_core::serde::nullable_json(&self.1, topic, item)?,
        );
        Some(format!("[{key},{item}]"))
    }

    fn format(&self) -> String {
        format!("pair of {} and {}", self.0.format(), self.1.format())
    }
}

#[cfg(test)]
mod tests {
    use streams_core::serde::DefaultSerde;

    use super::*;

    #[test]
    fn the_stored_bytes_are_stable() -> Result<(), SerdeError> {
        let serde = PairSerde(String::shared(), Option::<String>::shared());
        for (item, stored) in [
            (Some("x".to_owned()), &b"\0\0\0\x02ab\x01x"[..]),
            (None, b"\0\0\0\x02ab\0"),
        ] {
            let (pair, mut bytes) = (("ab".to_owned(), item), Vec::new());
            serde.serialize("t", &pair, &mut bytes)?;
            assert_eq!(bytes, stored);
            assert_eq!(serde.deserialize("t", Some(stored))?, pair);
        }
        assert!(serde.deserialize("t", Some(b"\0\0\0\x09ab")).is_err());
        Ok(())
    }
}
