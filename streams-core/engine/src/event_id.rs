//! Event ids that are stable across replays.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::str::FromStr;
use std::sync::Arc;

use crate::serde::{DefaultSerde, Serde, SerdeError};
use crate::{BoxError, TopicPartition};

/// The id of an event: its topic, partition and offset. It is unique, and stays the same when a record is reprocessed
/// after a crash, an abort or a group reset. Use it as an idempotency key for writes outside Kafka transactions, where
/// a generated id (a random UUID, the time) would turn each replay into a new event.
///
/// A step that derives several events from one record numbers them with [`part`](Self::part). A record in a repartition
/// topic has a different id, so take the id before changing the key. A deleted and recreated topic reuses its ids.
///
/// A result that is emitted when its window closes, or an unmatched record of a stream join, has no position. Its id has
/// the store's changelog as the topic, and a hash of its key and its window or time as the generation and offset. It keeps
/// that id in a `suppress`, and in a join with a grace period.
///
/// In arrival order, the results that a record releases are instead parts 1, 2, … of that record. With several inputs, a
/// different record may close the window in a replay. In every order, other rows downstream of a cache or `suppress` take
/// the id of their last update, which several rows may share. For such results, the key and window are a safer id.
///
/// The string form is `<topic>-<partition>@<offset>`, followed by `#<part>` unless the part is 0. A
/// [generation](Self::generation) other than 0 precedes the offset, with a colon. The serialized form is that string in UTF-8.
///
/// In a processor, call `EventId::of_record(cx.record_context())`; elsewhere, `EventId::of(topic, partition, offset)`.
///
/// The restore of a savepoint gives other offsets to repartition topics, and to inputs on another cluster. Their IDs
/// then have a *generation*, the time of that restore: `orders-3@1798761600000:1041`. An inbox therefore never takes a
/// new record for an old one. But a record that was processed after the savepoint and is processed again has two IDs.
/// Use an ID from the record's content if that matters.
///
/// ```
/// use streams_core::EventId;
/// let id = EventId::of("orders", 3, 1041);
/// assert_eq!(id.to_string(), "orders-3@1041");
/// assert_eq!(id.part(2).to_string(), "orders-3@1041#2");
/// assert_eq!("orders-3@77:1041".parse::<EventId>()?.generation(), 77);
/// assert_eq!("orders-3@1041#2".parse::<EventId>()?, id.part(2));
/// # Ok::<(), streams_core::BoxError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EventId {
    pub(crate) topic: Arc<str>,
    pub(crate) partition: i32,
    pub(crate) generation: i64,
    pub(crate) offset: i64,
    pub(crate) part: u32,
}

impl EventId {
    /// Returns the id of the record at this topic, partition and offset.
    pub fn of(topic: impl Into<Arc<str>>, partition: i32, offset: i64) -> Self {
        EventId {
            topic: topic.into(),
            partition,
            generation: 0,
            offset,
            part: 0,
        }
    }

    /// Returns the id of a result that has no position. Other systems store these ids, so the hash must not change.
    pub(crate) fn of_result(changelog: &Arc<str>, partition: i32, identity: &[u8]) -> Self {
        // FNV-1a with 128 bits.
        let mut hash = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d_u128;
        for byte in identity {
            hash = (hash ^ u128::from(*byte)).wrapping_mul(0x0100_0000_0000_0000_0000_013b);
        }
        let low_63_bits = |bits: u128| i64::try_from(bits % (1 << 63)).unwrap_or_default();
        EventId {
            generation: low_63_bits(hash >> 63),
            ..EventId::of(Arc::clone(changelog), partition, low_63_bits(hash))
        }
    }

    /// Returns the id of event number `part` derived from the same record. Part 0 is the record itself.
    #[must_use]
    pub fn part(&self, part: u32) -> Self {
        EventId { part, ..self.clone() }
    }

    /// Returns the generation of the offset. It is 0 until the restore of a savepoint gives the partition other offsets, as
    /// on another cluster. It is then the time of that restore, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn generation(&self) -> i64 {
        self.generation
    }

    /// Returns the record's partition.
    #[must_use]
    pub fn topic_partition(&self) -> TopicPartition {
        TopicPartition::new(Arc::clone(&self.topic), self.partition)
    }

    /// Returns the record's offset.
    #[must_use]
    pub fn offset(&self) -> i64 {
        self.offset
    }
}

/// Returns the id with the same offset in another [generation](EventId::generation).
#[must_use]
pub fn in_generation(id: &EventId, generation: i64) -> EventId {
    EventId {
        generation,
        ..id.clone()
    }
}

/// Generation 0 is left out, so that such ids hash as in releases without generations.
impl Hash for EventId {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.topic, self.partition, self.offset, self.part).hash(state);
        if self.generation != 0 {
            self.generation.hash(state);
        }
    }
}

impl fmt::Display for EventId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}@", self.topic, self.partition)?;
        if self.generation != 0 {
            write!(f, "{}:", self.generation)?;
        }
        write!(f, "{}", self.offset)?;
        match self.part {
            0 => Ok(()),
            part => write!(f, "#{part}"),
        }
    }
}

impl FromStr for EventId {
    type Err = BoxError;

    fn from_str(text: &str) -> Result<Self, BoxError> {
        let no_id = || {
            BoxError::from(format!(
                "invalid event id `{text}`; expected `<topic>-<partition>@<offset>`"
            ))
        };
        // The topic may contain dashes too. Numbers have no sign or leading zeros, so each id has exactly one string
        // form.
        let (place, rest) = text.rsplit_once('@').ok_or_else(no_id)?;
        let (topic, partition) = place.rsplit_once('-').ok_or_else(no_id)?;
        let (generation, rest) = rest.split_once(':').unwrap_or(("0", rest));
        let (offset, part) = rest
            .split_once('#')
            .map_or((rest, "0"), |(offset, part)| (offset, part));
        let id = EventId {
            topic: topic.into(),
            partition: partition.parse().map_err(|_| no_id())?,
            generation: generation.parse().map_err(|_| no_id())?,
            offset: offset.parse().map_err(|_| no_id())?,
            part: part.parse().map_err(|_| no_id())?,
        };
        let is_its_text = !topic.is_empty() && id.partition >= 0 && id.offset >= 0 && id.to_string() == text;
        is_its_text.then_some(id).ok_or_else(no_id)
    }
}

/// A serde for the string form of an [`EventId`], in UTF-8.
#[derive(Clone, Copy, Debug, Default)]
pub struct EventIdText;

impl Serde<EventId> for EventIdText {
    fn serialize(&self, _: &str, value: &EventId, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        if value.topic.is_empty() || value.partition < 0 || value.offset < 0 {
            return Err(SerdeError::Convert {
                type_name: std::any::type_name::<EventId>(),
                message: format!(
                    "invalid event id `{value}`: the topic is empty, or the partition or offset is negative"
                ),
            });
        }
        out.extend_from_slice(value.to_string().as_bytes());
        Ok(true)
    }

    fn deserialize(&self, _: &str, bytes: Option<&[u8]>) -> Result<EventId, SerdeError> {
        let type_name = std::any::type_name::<EventId>();
        let bytes = bytes.ok_or(SerdeError::Null {
            what: "value",
            type_name,
        })?;
        let convert = |message: String| SerdeError::Convert { type_name, message };
        let text = std::str::from_utf8(bytes).map_err(|error| convert(error.to_string()))?;
        text.parse().map_err(|error: BoxError| convert(error.to_string()))
    }

    fn format(&self) -> String {
        "event-id".to_owned()
    }
}

impl DefaultSerde for EventId {
    type Serde = EventIdText;
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn an_id_is_read_back_from_its_text_whatever_the_topic() {
        for topic in ["a", "orders-by-day", "a.b_c-0", "1-2"] {
            for id in [
                EventId::of(topic, 0, 0),
                in_generation(&EventId::of(topic, 0, 0), 7).part(1),
                EventId::of(topic, 17, i64::MAX).part(u32::MAX),
            ] {
                assert_eq!(id.to_string().parse::<EventId>().unwrap(), id);
            }
        }
    }

    #[test]
    fn text_that_no_id_has_is_refused() {
        let texts = [
            "", "orders", "orders-1", "orders@1", "-1@1", "o-01@1", "o-1@+1", "o-1@-1", "o-1@1#0", "o-1@1#x", "o-1@",
            "o-1@0:1", "o-1@:1",
        ];
        for text in texts {
            let read = text.parse::<EventId>();
            assert!(read.is_err(), "{text} was read as {read:?}");
        }
    }

    #[test]
    fn no_two_places_have_one_text() {
        let places = [("a-1", 1, 1), ("a", 1, 1), ("a", 11, 1), ("a", 1, 11), ("a-1", 11, 1)];
        let texts: std::collections::BTreeSet<String> = places
            .iter()
            .map(|(topic, partition, offset)| EventId::of(*topic, *partition, *offset).to_string())
            .collect();
        assert_eq!(texts.len(), places.len());
    }

    #[test]
    fn bytes_that_are_no_text_are_told() {
        let read = EventIdText.deserialize("ids", Some(&[0xff]));
        assert!(matches!(read, Err(SerdeError::Convert { .. })), "{read:?}");
    }
}
