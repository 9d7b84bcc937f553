//! Finds out whether usage must be sorted, and where each record then belongs.

use std::collections::BTreeMap;

use streams_dsl::BoxError;

use super::{FileRecord, written};
use crate::inspect::Pipeline;
use crate::meter::Aggregation;
use crate::pipeline::key_of;
use crate::pipeline::wire::EventKey;
use crate::{Message, Meter, Time};

/// Stands for the timestamp of a record that has none.
const UNSTATED: Time = Time(Time::MAX.0 - 1);

/// The place of a record in sorted usage.
#[non_exhaustive]
pub struct UsagePlace {
    /// The customer of the event that it adds or corrects.
    pub customer: String,
    /// `None` if neither the record nor its value has a time.
    pub time: Option<Time>,
    /// A correction follows the events of its own time.
    pub is_correction: bool,
    /// The timestamp that the record must have, if its time depends on that.
    pub timestamp: Option<Time>,
    /// The event that it adds, also as the replacement of another.
    pub added: Option<NewEvent>,
}

/// The customer and the time for which a record needs a subscription.
pub struct NewEvent {
    /// The customer.
    pub customer: String,
    /// The time.
    pub time: Time,
}

/// Examines the records of the usage topic. It keeps a few bytes for each void and amendment.
pub struct UsageOrder<'a> {
    pipeline: &'a Pipeline,
    /// Later events are rejected.
    latest: Time,
    /// The highest time in each partition so far.
    reached: BTreeMap<i32, Time>,
    has_old_record: bool,
    /// The position of the first correction of each event, until the event is found.
    corrected: BTreeMap<EventKey, u64>,
    /// The time of each event's last correction that was placed.
    placed: BTreeMap<EventKey, Time>,
}

impl<'a> UsageOrder<'a> {
    /// `latest` is the latest time that an event can have.
    #[must_use]
    pub fn new(pipeline: &'a Pipeline, latest: Time) -> Self {
        UsageOrder {
            pipeline,
            latest,
            reached: BTreeMap::new(),
            has_old_record: false,
            corrected: BTreeMap::new(),
            placed: BTreeMap::new(),
        }
    }

    fn decode(&self, record: FileRecord<'_>, timestamp: Time) -> Result<Message, BoxError> {
        self.pipeline.message(record.value, record.headers, timestamp)
    }

    /// Notes the record at a position of the file. `now` is the timestamp of one that has none.
    pub fn note(&mut self, (partition, position): (i32, u64), record: FileRecord<'_>, now: Time) {
        let message = self.decode(record, written(record.headers, record.timestamp.unwrap_or(now)));
        let Some(message) = message.ok().filter(|message| message.time() <= self.latest) else {
            return;
        };
        let (reached, mut oldest) = (self.reached.entry(partition).or_default(), message.event().time);
        *reached = message.time().max(*reached);
        if let Message::Correction {
            original, replacement, ..
        } = &message
        {
            self.corrected.entry(key_of(original)).or_insert(position);
            oldest = replacement.as_ref().map_or(oldest, |event| event.time.min(oldest));
        }
        // A correction that was made too late is rejected in any order. One without a time is placed after its event.
        let end = oldest.plus(self.pipeline.settings().horizon_ms);
        self.has_old_record |= end <= *reached && (message.time() < end || message.time() == now);
    }

    /// Returns whether a record that was noted comes a horizon too late.
    #[must_use]
    pub fn has_old_record(&self) -> bool {
        self.has_old_record
    }

    /// Returns whether a correction was noted whose event [`is_corrected_early`](Self::is_corrected_early) has yet to see.
    #[must_use]
    pub fn has_corrections(&self) -> bool {
        !self.corrected.is_empty()
    }

    /// Returns whether this is the first record of an event, and follows a correction of it. All records must have been noted.
    pub fn is_corrected_early(&mut self, position: u64, record: FileRecord<'_>) -> bool {
        let Ok(Message::Usage(event)) = self.decode(record, UNSTATED) else {
            return false;
        };
        self.corrected
            .remove(&key_of(&event))
            .is_some_and(|first| first < position)
    }

    /// Like [`place`](Self::place), but also checks that the meters can read the record.
    pub fn place_billable(&mut self, record: FileRecord<'_>) -> Result<UsagePlace, BoxError> {
        let timestamp = record.timestamp.map(|timestamp| written(record.headers, timestamp));
        let rules = self.pipeline.settings().rules_at(timestamp.unwrap_or(UNSTATED));
        let decoded = self.pipeline.decoded(record.value, record.headers, UNSTATED, rules)?;
        self.pipeline.check_billable(&decoded, rules)?;
        let place = self.place_message(record, &decoded.message);
        if let Some(timestamp) = place.timestamp {
            // Its times depend on that timestamp, and have not been checked yet.
            if self.pipeline.reads_cloud_events() && !place.is_correction {
                timestamp.check("the event's time")?;
            } else {
                self.decode(record, timestamp)?;
            }
        }
        Ok(place)
    }

    /// Returns where a record belongs. A correction without a time follows its event, and the corrections before it.
    pub fn place(&mut self, record: FileRecord<'_>) -> Result<UsagePlace, BoxError> {
        let message = self.decode(record, UNSTATED)?;
        Ok(self.place_message(record, &message))
    }

    /// Returns whether a void or an amendment of this event was placed.
    #[must_use]
    pub fn is_corrected(&self, record: FileRecord<'_>) -> bool {
        matches!(self.decode(record, UNSTATED), Ok(Message::Usage(event)) if self.placed.contains_key(&key_of(&event)))
    }

    /// Returns whether an event changes a level, which it does even without a subscription.
    #[must_use]
    pub fn changes_level(&self, record: FileRecord<'_>) -> bool {
        let Ok(message) = self.decode(record, record.timestamp.unwrap_or(UNSTATED)) else {
            return false;
        };
        let readings = Meter::read_possible(&self.pipeline.settings().meters, message.event());
        readings.iter().any(|reading| reading.aggregation == Aggregation::Level)
    }

    fn place_message(&mut self, record: FileRecord<'_>, message: &Message) -> UsagePlace {
        let needs_timestamp = message.time() == UNSTATED || message.event().time == UNSTATED;
        let stated = record.timestamp.map(|timestamp| written(record.headers, timestamp));
        let mut time = Some(message.time()).filter(|time| *time != UNSTATED).or(stated);
        if let Message::Correction {
            original, replacement, ..
        } = message
        {
            let last = self.placed.entry(key_of(original)).or_default();
            let events = [original].into_iter().chain(replacement).map(|event| event.time);
            let event = events.filter(|time| *time != UNSTATED).max();
            time = time.or(event.map(|time| time.max(*last))).max(event);
            *last = time.unwrap_or_default();
        }
        let added = match message {
            Message::Usage(event) => Some(event),
            Message::Correction { replacement, .. } => replacement.as_ref(),
        };
        UsagePlace {
            added: added.map(|event| NewEvent {
                customer: event.customer.clone(),
                time: time.filter(|_| event.time == UNSTATED).unwrap_or(event.time),
            }),
            customer: message.event().customer.clone(),
            time,
            is_correction: matches!(message, Message::Correction { .. }),
            timestamp: stated.or(time).filter(|_| needs_timestamp),
        }
    }
}
