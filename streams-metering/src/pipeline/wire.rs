//! The values of the repartition topics and of the internal stores: a version byte, then postcard.

use std::marker::PhantomData;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_dsl::SerdeError;

use crate::binary::{self, append};
use crate::event::Details;
use crate::meter::Reading;
use crate::rating::{Fact, FactKind};
use crate::{Message, Origin, Reject, Time};

/// The header of an [`Entry::Reject`] whose record is a command that names its customer. Its value is the command's id, if it has one.
pub(crate) const COMMAND_HEADER: &str = "metering-command";

/// The header of a command's entry with the generation of its offset, in eight big-endian bytes. It is left out for generation 0.
pub(crate) const GENERATION_HEADER: &str = "metering-generation";

/// The first 96 bits of the SHA-256 of an event's source and id.
pub(crate) type EventKey = [u8; 12];

/// A record of the usage topic, repartitioned to the task that deduplicates its id.
#[derive(Serialize, Deserialize)]
pub(crate) enum Received {
    /// Only format 1 writes it.
    Message(Box<Message>, Origin),
    Reject(Reject),
    Detailed(Box<Message>, Origin, Details),
    Measured(Measured),
}

/// Usage that the meters have read. If its id is new, no later step needs to decode more than this.
#[derive(Serialize, Deserialize)]
pub(crate) struct Measured {
    pub(crate) customer: String,
    pub(crate) content: [u8; 8],
    pub(crate) checksum: [u8; 4],
    pub(crate) fact: EncodedFact,
    /// The encoded [`Message`].
    #[serde(with = "serde_bytes")]
    pub(crate) message: Vec<u8>,
}

/// A fact of new usage, as a plain page of the ledger has it.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct EncodedFact {
    pub(crate) time: Time,
    pub(crate) has_levels: bool,
    #[serde(with = "serde_bytes")]
    pub(crate) bytes: Vec<u8>,
}

/// Something to book in a customer's account.
#[derive(Serialize, Deserialize)]
pub(crate) enum Entry {
    /// The form of `Facts` in format 1.
    Change { remove: Option<Usage>, add: Option<Usage> },
    /// A retry of the event at this time.
    Duplicate(Time),
    /// An event at this time that went to the conflicts stream.
    Conflict(Time),
    /// A reject, with the event's time if it counts in a period.
    Reject(Reject, Option<Time>),
    /// The form of `WrittenCommand` in format 1.
    Command(Vec<u8>, Origin),
    /// Usage, a void, or an amendment's void and replacement.
    Facts(Vec<Fact>),
    /// The JSON of a valid command, and its record's timestamp.
    WrittenCommand(#[serde(with = "serde_bytes")] Vec<u8>, Origin, Time),
    /// The usual form of `Facts` for new usage.
    Added(EncodedFact),
}

/// What the meters read from one event, in format 1.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Usage {
    key: EventKey,
    time: Time,
    readings: Vec<Reading>,
    origin: Origin,
}

impl Usage {
    pub(crate) fn into_fact(self, kind: FactKind) -> Fact {
        Fact {
            kind,
            key: self.key,
            time: self.time,
            nanos: 0,
            id: None,
            partition: self.origin.partition,
            offset: self.origin.offset,
            readings: self.readings,
            statements: 0,
        }
    }
}

/// Writes `VERSION`. Each version only appends variants to the one before, so all earlier ones are read too.
pub(crate) struct Binary<T, const VERSION: u8>(PhantomData<fn() -> T>);

impl<T, const VERSION: u8> Default for Binary<T, VERSION> {
    fn default() -> Self {
        Binary(PhantomData)
    }
}

impl<T: Serialize + DeserializeOwned + 'static, const VERSION: u8> streams_dsl::Serde<T> for Binary<T, VERSION> {
    fn serialize(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        out.push(VERSION);
        append(value, out).map_err(convert::<T>)?;
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        match bytes.and_then(<[u8]>::split_first) {
            Some((version, rest)) if (1..=VERSION).contains(version) => binary::decode(rest).map_err(convert::<T>),
            // Unlike a conversion error, this cannot be skipped by a handler.
            _ => Err(SerdeError::Unavailable {
                message: format!(
                    "a record of {topic} is not in metering format {VERSION}; run the release that wrote it"
                ),
            }),
        }
    }

    fn format(&self) -> String {
        format!("metering {VERSION}")
    }

    fn older_formats(&self) -> Vec<String> {
        (1..VERSION).map(|version| format!("metering {version}")).collect()
    }
}

fn convert<T>(error: binary::Error) -> SerdeError {
    SerdeError::Convert {
        type_name: std::any::type_name::<T>(),
        message: error.to_string(),
    }
}

/// Makes [`Binary`] the default serde of types.
macro_rules! binary_by_default {
    ($version:literal: $($name:ty),*) => {$(
        impl streams_dsl::DefaultSerde for $name {
            type Serde = $crate::pipeline::wire::Binary<Self, $version>;
        }
    )*};
}
pub(crate) use binary_by_default;
binary_by_default!(1: Usage);
binary_by_default!(2: Received, Entry);
