//! Distinguishes failed records that have the same offset in different [generations](crate::EventId::generation).

use super::FailedRecord;
use crate::TopicPartition;

/// The header of a dead-letter record with the generation of its offset, as a decimal string. Generation 0 has none.
pub const GENERATION_HEADER: &str = "__streams.errors.generation";

/// The header with the time of the last restore before the record failed, as a decimal string.
pub const RESTORE_HEADER: &str = "__streams.errors.restore";

pub(super) fn generation_of(letter: &FailedRecord) -> Option<i64> {
    let value = letter.headers.last(GENERATION_HEADER)?.value.as_deref()?;
    std::str::from_utf8(value).ok()?.parse().ok()
}

/// Returns a name for the partition of a failed record, in which its offset is unique.
#[must_use]
pub fn place_in_generation(letter: &FailedRecord) -> TopicPartition {
    let topic = with_generation(&letter.place.topic, generation_of(letter).unwrap_or(0));
    TopicPartition::new(topic, letter.place.partition)
}

/// Appends `@<generation>` to a topic, unless the generation is 0. No topic name has that character.
pub(crate) fn with_generation(topic: &str, generation: i64) -> String {
    match generation {
        0 => topic.to_owned(),
        _ => format!("{topic}@{generation}"),
    }
}
