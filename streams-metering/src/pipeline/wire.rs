//! The values of the repartition topics and of the internal stores: a version byte, then postcard.

use std::marker::PhantomData;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use streams_dsl::SerdeError;

use crate::meter::Reading;
use crate::{Message, Origin, Reject, Time};

const VERSION: u8 = 1;

/// The first 96 bits of the SHA-256 of an event's source and id.
pub(crate) type EventKey = [u8; 12];

/// A record of the usage topic, repartitioned to the task that deduplicates its id.
#[derive(Serialize, Deserialize)]
pub(crate) enum Received {
    Message(Box<Message>, Origin),
    Reject(Reject),
}

/// Something to book in a customer's account.
#[derive(Serialize, Deserialize)]
pub(crate) enum Entry {
    /// New usage, a void, or with both parts an amendment.
    Change { remove: Option<Usage>, add: Option<Usage> },
    /// A retry of the event at this time.
    Duplicate(Time),
    /// An event at this time that went to the conflicts stream.
    Conflict(Time),
    /// A reject, with the event's time if it counts in a period.
    Reject(Reject, Option<Time>),
    /// The JSON of a valid command.
    Command(Vec<u8>, Origin),
}

/// What the meters read from one event.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Usage {
    pub(crate) key: EventKey,
    pub(crate) time: Time,
    pub(crate) readings: Vec<Reading>,
    pub(crate) origin: Origin,
}

/// Returns the first `N` bytes of the SHA-256 of a list of texts.
pub(crate) fn digest<'a, const N: usize>(texts: impl IntoIterator<Item = &'a String>) -> [u8; N] {
    let mut hasher = Sha256::new();
    for text in texts {
        hasher.update((text.len() as u32).to_be_bytes());
        hasher.update(text);
    }
    let mut bytes = hasher.finalize().into_iter();
    std::array::from_fn(|_| bytes.next().unwrap_or_default())
}

pub(crate) struct Binary<T>(PhantomData<fn() -> T>);

impl<T> Default for Binary<T> {
    fn default() -> Self {
        Binary(PhantomData)
    }
}

impl<T: Serialize + DeserializeOwned + 'static> streams_dsl::Serde<T> for Binary<T> {
    fn serialize(&self, _topic: &str, value: &T, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        out.push(VERSION);
        postcard::to_io(value, out).map_err(convert::<T>)?;
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<T, SerdeError> {
        match bytes.and_then(<[u8]>::split_first) {
            Some((&VERSION, rest)) => postcard::from_bytes(rest).map_err(convert::<T>),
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
}

fn convert<T>(error: postcard::Error) -> SerdeError {
    SerdeError::Convert {
        type_name: std::any::type_name::<T>(),
        message: error.to_string(),
    }
}

/// Makes [`Binary`] the default serde of types.
macro_rules! binary_by_default {
    ($($name:ty),*) => {$(
        impl streams_dsl::DefaultSerde for $name {
            type Serde = $crate::pipeline::wire::Binary<Self>;
        }
    )*};
}
pub(crate) use binary_by_default;
binary_by_default!(Received, Entry, Usage);
