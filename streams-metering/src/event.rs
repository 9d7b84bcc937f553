//! Usage events, independent of their format.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use streams_dsl::{BoxError, DefaultSerde, Headers};

use crate::binary::transcode;
use crate::error::{check_name, ensure, quoted};
use crate::meter::Reading;
use crate::rules::Rules;
use crate::{Error, Meter, Time};

/// The most bytes in an event's source and id and in the names and values of its data. An amendment holds two in one record.
pub(crate) const MAX_DATA_BYTES: usize = 384 * 1024;

/// Something that a customer used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// The producer. `source` and `id` together identify the event.
    pub source: String,
    /// The id, which a retry must repeat.
    pub id: String,
    /// The type, by which meters select events.
    #[serde(rename = "type")]
    pub kind: String,
    /// The customer.
    pub customer: String,
    /// When it happened. A retry may carry another time; the first one counts.
    pub time: Time,
    /// The properties as text. Nested names are joined with dots, as in `usage.tokens`.
    pub data: BTreeMap<String, String>,
}

/// A record of the usage topic.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Message {
    /// New usage.
    Usage(Event),
    /// Voids or amends an earlier event.
    Correction {
        /// An id that is unique among the corrections of the event, and which a retry must repeat.
        id: String,
        /// When the correction was made.
        time: Time,
        /// The event as it was last accepted.
        original: Event,
        /// The event's new version, with the same source and id. `None` voids it.
        replacement: Option<Event>,
    },
}

/// The value type of the usage topic. [`CloudEvent`](crate::CloudEvent) is one; implement this trait for your own.
///
/// ```
/// use streams_dsl::prelude::*;
/// use streams_metering::{Event, Message, Time, UsageEvent};
///
/// #[derive(serde::Serialize, serde::Deserialize)]
/// struct Download { id: String, tenant: String, bytes: u64 }
/// impl DefaultSerde for Download { type Serde = Json<Self>; }
///
/// impl UsageEvent for Download {
///     fn to_message(&self, _headers: &Headers, timestamp: Time) -> Result<Message, BoxError> {
///         let (id, customer) = (self.id.clone(), self.tenant.clone());
///         let data = [("bytes".to_owned(), self.bytes.to_string())].into();
///         Ok(Message::Usage(Event { source: "cdn".into(), id, kind: "download".into(), customer, time: timestamp, data }))
///     }
/// }
/// ```
pub trait UsageEvent: DefaultSerde {
    /// Converts the value, given its record's headers and Kafka timestamp.
    ///
    /// # Errors
    /// An error sends the record to the rejects stream with the error's message.
    fn to_message(&self, headers: &Headers, timestamp: Time) -> Result<Message, BoxError>;

    /// Like [`to_message`](Self::to_message), with what a [`Message`] cannot hold.
    fn decode(&self, headers: &Headers, timestamp: Time, _rules: Rules) -> Result<Decoded, BoxError> {
        Ok(Decoded {
            message: self.to_message(headers, timestamp)?,
            details: Details::default(),
            doubts: Vec::new(),
        })
    }
}

/// A record of the usage topic.
pub struct Decoded {
    pub(crate) message: Message,
    pub(crate) details: Details,
    /// The properties of the new event that are ambiguous, each with another value that it could have.
    pub(crate) doubts: Vec<(String, Option<String>)>,
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Details {
    /// The part of the new event's time below a millisecond.
    pub(crate) nanos: u32,
    /// The source of a correction, within which its id is unique.
    pub(crate) source: String,
}

impl Decoded {
    /// Checks the message, and that no meter's reading depends on an ambiguous property.
    pub(crate) fn check(&self, meters: &[Meter], rules: Rules) -> Result<(), Error> {
        self.message.check()?;
        let event = match &self.message {
            Message::Usage(event) => Some(event),
            Message::Correction { replacement, .. } => replacement.as_ref(),
        };
        let Some(event) = event.filter(|_| !self.doubts.is_empty()) else {
            return Ok(());
        };
        // Numbers are compared by value.
        let read = |event: &Event| {
            let readings = Meter::read_all(meters, event, rules)?;
            Ok::<Option<Vec<Reading>>, Error>(transcode(&readings).ok())
        };
        let (readings, mut event) = (read(event), event.clone());
        for (name, other) in &self.doubts {
            let value = event.data.remove(name);
            event.data.extend(other.clone().map(|other| (name.clone(), other)));
            ensure!(
                read(&event) == readings,
                "`data` has {} twice, or with half of a surrogate pair, and a meter reads it; send it once and whole",
                quoted(name)
            );
            event.data.extend(value.map(|value| (name.clone(), value)));
        }
        Ok(())
    }
}

impl Event {
    fn check(&self) -> Result<(), Error> {
        ensure!(
            !self.source.is_empty(),
            "the event's source is missing or empty; set it"
        );
        ensure!(!self.id.is_empty(), "the event's id is missing or empty; set it");
        check_name("the event's type", &self.kind)?;
        check_name("the event's customer (`subject` in CloudEvents)", &self.customer)?;
        self.time.check("the event's time")?;
        let bytes = self.bytes();
        ensure!(
            bytes <= MAX_DATA_BYTES,
            "the event has {bytes} bytes; send at most {MAX_DATA_BYTES}"
        );
        Ok(())
    }

    pub(crate) fn bytes(&self) -> usize {
        let data = self.data.iter().map(|(name, value)| name.len() + value.len() + 2);
        self.source.len() + self.id.len() + data.sum::<usize>()
    }
}

impl Message {
    /// Returns the event that the message adds or corrects.
    pub(crate) fn event(&self) -> &Event {
        match self {
            Message::Usage(event) | Message::Correction { original: event, .. } => event,
        }
    }

    pub(crate) fn time(&self) -> Time {
        match self {
            Message::Usage(Event { time, .. }) | Message::Correction { time, .. } => *time,
        }
    }

    pub(crate) fn check(&self) -> Result<(), Error> {
        self.event().check()?;
        let Message::Correction {
            id,
            time,
            original,
            replacement,
        } = self
        else {
            return Ok(());
        };
        ensure!(
            (1..=MAX_DATA_BYTES / 4).contains(&id.len()),
            "the correction's id is missing, empty or too long; set it"
        );
        time.check("the correction's time")?;
        if let Some(replacement) = replacement {
            replacement.check()?;
            ensure!(
                (&replacement.source, &replacement.id) == (&original.source, &original.id),
                "the replacement has another source or id than the original; keep both"
            );
            ensure!(
                replacement.time <= *time,
                "the replacement's time is after the amendment's; send the amendment with the current time"
            );
        }
        Ok(())
    }
}
