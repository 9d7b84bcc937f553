//! A store's position in its input topics (`PositionSerde`), for interactive queries.

use std::collections::BTreeMap;

use super::io::{CodecError, Reader, invalid, length_i32};

const WHAT: &str = "position";

/// Topic → partition → offset of the last record that a store has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Position(
    /// The offsets by topic and partition.
    pub BTreeMap<String, BTreeMap<i32, i64>>,
);

impl Position {
    /// Appends `00 ++ topics4 ++ {length4 topic partitions4 {partition4 offset8}*}*` and Java's zero padding, which
    /// results from Java sizing its buffer in bits instead of bytes.
    ///
    /// # Errors
    /// Fails if a topic's name or a count exceeds 2^31−1.
    pub fn encode(&self, out: &mut Vec<u8>) -> Result<(), CodecError> {
        let begin = out.len();
        out.push(0);
        out.extend_from_slice(&length_i32(WHAT, self.0.len())?.to_be_bytes());
        let mut size = 8 + 32;
        for (topic, partitions) in &self.0 {
            out.extend_from_slice(&length_i32(WHAT, topic.len())?.to_be_bytes());
            out.extend_from_slice(topic.as_bytes());
            out.extend_from_slice(&length_i32(WHAT, partitions.len())?.to_be_bytes());
            for (partition, offset) in partitions {
                out.extend_from_slice(&partition.to_be_bytes());
                out.extend_from_slice(&offset.to_be_bytes());
            }
            size += 32 + topic.len() + 32 + 96 * partitions.len();
        }
        out.resize(begin + size, 0);
        Ok(())
    }

    /// Decodes a position and ignores trailing bytes.
    ///
    /// # Errors
    /// Fails if the version is not 0 or the bytes end early.
    pub fn decode(bytes: &[u8]) -> Result<Self, CodecError> {
        let mut reader = Reader::new(WHAT, bytes);
        match reader.u8()? {
            0 => {}
            version => return Err(invalid(WHAT, format!("unsupported version {version}"))),
        }
        let mut position = Position::default();
        let topics = reader.i32()?;
        for _ in 0..reader.length(topics)? {
            let topic = reader.text()?.to_owned();
            let partitions = position.0.entry(topic).or_default();
            let count = reader.i32()?;
            for _ in 0..reader.length(count)? {
                let partition = reader.i32()?;
                partitions.insert(partition, reader.i64()?);
            }
        }
        Ok(position)
    }
}

/// Methods for comparing query results by position (KIP-796).
impl Position {
    /// Returns the position extended to include one more record.
    ///
    /// ```
    /// use streams_core::query::Position;
    /// let written = Position::default().with("usage", 0, 17);
    /// let seen = Position::default().with("usage", 0, 20).with("usage", 1, 3);
    /// assert!(seen.covers(&written) && !written.covers(&seen));
    /// ```
    #[must_use]
    pub fn with(mut self, topic: &str, partition: i32, offset: i64) -> Self {
        advance_position(&mut self, topic, partition, offset);
        self
    }

    /// Extends the position to include `other`. Java: `merge`.
    pub fn merge(&mut self, other: &Position) {
        for (topic, partitions) in &other.0 {
            for (partition, offset) in partitions {
                advance_position(self, topic, *partition, *offset);
            }
        }
    }

    /// Returns `true` if this position includes everything in `bound`.
    #[must_use]
    pub fn covers(&self, bound: &Position) -> bool {
        first_missing(self, bound, |_, _| true).is_none()
    }
}

/// Extends the position to include the record at `offset`. Negative offsets are ignored.
pub fn advance_position(position: &mut Position, topic: &str, partition: i32, offset: i64) {
    if offset < 0 {
        return;
    }
    let partitions = match position.0.get_mut(topic) {
        Some(partitions) => partitions,
        None => position.0.entry(topic.to_owned()).or_default(),
    };
    let known = partitions.entry(partition).or_insert(offset);
    *known = offset.max(*known);
}

/// Returns the first record of `bound` that `position` does not include, among the partitions that `counts`
/// accepts.
pub fn first_missing<'b>(
    position: &Position,
    bound: &'b Position,
    counts: impl Fn(&str, i32) -> bool,
) -> Option<(&'b str, i32, i64)> {
    let wanted = bound.0.iter().flat_map(|(topic, partitions)| {
        let partitions = partitions.iter();
        partitions.map(move |(partition, offset)| (topic.as_str(), *partition, *offset))
    });
    let contained = |topic: &str, partition| {
        let partitions = position.0.get(topic);
        partitions.and_then(|partitions| partitions.get(&partition).copied())
    };
    let mut wanted = wanted.filter(|(topic, partition, _)| counts(topic, *partition));
    wanted.find(|(topic, partition, offset)| contained(topic, *partition).unwrap_or(-1) < *offset)
}
