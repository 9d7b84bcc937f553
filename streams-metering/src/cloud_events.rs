//! `CloudEvents` 1.0, in structured JSON and in the binary mode of the Kafka protocol binding.

mod properties;

use std::borrow::Cow;

use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine, alphabet};
use serde::Deserialize;
use serde_json::value::RawValue;
use streams_core::text::without_byte_order_mark;
use streams_dsl::{BoxError, DefaultSerde, Headers, Serde, SerdeError};

use self::properties::{Doubts, flatten};
use crate::error::{ensure, quoted};
use crate::event::{Decoded, Details};
use crate::rules::Rules;
use crate::{Error, Event, Message, Time, UsageEvent};

const VOID: &str = "metering.void";
const AMEND: &str = "metering.amend";
/// The largest record value. An amendment holds two events.
const MAX_BYTES: usize = 256 * 1024;

/// The value of a record that holds a `CloudEvent`. `subject` is the customer. Only data that is a JSON object has properties.
///
/// A record with the header `ce_specversion` is in binary mode, unless its content type is
/// `application/cloudevents+json`. An event without `time` has its record's timestamp.
///
#[doc = include_str!("../docs/events.md")]
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CloudEvent(pub Vec<u8>);

/// The serde of [`CloudEvent`].
#[derive(Default)]
pub struct CloudEventSerde;

impl Serde<CloudEvent> for CloudEventSerde {
    fn serialize(&self, _topic: &str, event: &CloudEvent, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        out.extend_from_slice(&event.0);
        Ok(true)
    }

    fn deserialize(&self, _topic: &str, bytes: Option<&[u8]>) -> Result<CloudEvent, SerdeError> {
        Ok(CloudEvent(bytes.unwrap_or_default().to_vec()))
    }
}

impl DefaultSerde for CloudEvent {
    type Serde = CloudEventSerde;
}

#[derive(Deserialize)]
#[serde(expecting = "a JSON object")]
struct Envelope<'a> {
    #[serde(borrow)]
    specversion: Option<Text<'a>>,
    id: Option<String>,
    source: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
    subject: Option<String>,
    #[serde(borrow)]
    time: Option<Text<'a>>,
    #[serde(borrow)]
    data: Option<&'a RawValue>,
    data_base64: Option<String>,
    datacontenttype: Option<String>,
}

/// A string that is copied only if it has escapes. Serde always copies an `Option<Cow>`.
#[derive(Default, Deserialize)]
struct Text<'a>(#[serde(borrow)] Cow<'a, str>);

/// The data of a void or an amendment.
#[derive(Deserialize)]
struct Correction<'a> {
    #[serde(borrow)]
    original: Envelope<'a>,
    #[serde(borrow)]
    replacement: Option<Envelope<'a>>,
}

impl UsageEvent for CloudEvent {
    fn to_message(&self, headers: &Headers, timestamp: Time) -> Result<Message, BoxError> {
        // An application's own event type may call this, and a replay must accept the same events.
        Ok(self.decode(headers, timestamp, Rules::Earlier)?.message)
    }

    fn decode(&self, headers: &Headers, timestamp: Time, rules: Rules) -> Result<Decoded, BoxError> {
        Ok(envelope(without_byte_order_mark(&self.0), headers)?.decode(timestamp, rules)?)
    }
}

fn envelope<'a>(value: &'a [u8], headers: &Headers) -> Result<Envelope<'a>, Error> {
    let bytes = value.len();
    ensure!(
        bytes <= MAX_BYTES,
        "the event has {bytes} bytes; send at most {MAX_BYTES}"
    );
    let header = |name: &str| {
        let value = headers.last(name).and_then(|header| header.value.as_deref());
        let text = value.map(|value| String::from_utf8(value.to_vec())).transpose();
        text.map_err(|_| Error(format!("the header {name} is not text; send it in UTF-8")))
    };
    let content_type = header("content-type")?.unwrap_or_default().to_ascii_lowercase();
    let specversion = header("ce_specversion")?;
    if specversion.is_none() || content_type.starts_with("application/cloudevents") {
        ensure!(
            value.trim_ascii_start().starts_with(b"{"),
            "the value is not a JSON object; send one CloudEvent per record"
        );
        return parse(value, "the CloudEvent");
    }
    Ok(Envelope {
        specversion: specversion.map(|text| Text(text.into())),
        id: header("ce_id")?,
        source: header("ce_source")?,
        kind: header("ce_type")?,
        subject: header("ce_subject")?,
        time: header("ce_time")?.map(|text| Text(text.into())),
        data: object_in(value, &content_type)?,
        data_base64: None,
        datacontenttype: None,
    })
}

/// Like [`serde_json::from_slice`], but validates UTF-8 once instead of string by string.
pub(crate) fn from_json<'a, T: Deserialize<'a>>(json: &'a [u8]) -> serde_json::Result<T> {
    str::from_utf8(json).map_or_else(|_| serde_json::from_slice(json), serde_json::from_str)
}

fn parse<'a, T: Deserialize<'a>>(json: &'a [u8], what: &str) -> Result<T, Error> {
    from_json(json).map_err(|error| {
        // Tracking the path is slow, so only a failure is parsed that way.
        match serde_path_to_error::deserialize::<_, T>(&mut serde_json::Deserializer::from_slice(json)) {
            Err(located) if error.is_data() && located.path().iter().next().is_some() => {
                Error(format!("cannot read {what}: `{}`: {error}", located.path()))
            }
            _ => Error(format!("cannot read {what}: {error}")),
        }
    })
}

impl<'a> Envelope<'a> {
    fn decode(mut self, timestamp: Time, rules: Rules) -> Result<Decoded, Error> {
        let is_amendment = match self.kind.as_deref() {
            Some(VOID) => false,
            Some(AMEND) => true,
            _ => {
                let (event, nanos, doubts) = self.into_event(Some(timestamp), rules)?;
                let (message, source) = (Message::Usage(event), String::new());
                return Ok(Decoded {
                    message,
                    details: Details { nanos, source },
                    doubts,
                });
            }
        };
        let data = self.take_data()?;
        let Correction { original, replacement } =
            parse(data.as_deref().unwrap_or("{}").as_bytes(), "the correction's `data`")?;
        ensure!(
            replacement.is_some() == is_amendment,
            "{AMEND} needs `data.replacement`, and {VOID} must not have it"
        );
        let (Event { source, id, time, .. }, ..) = self.into_event(Some(timestamp), rules)?;
        // The time that counts is the one that was stored with the id.
        let within = |field: &str, error: Error| Error(format!("`data.{field}` must be a whole event: {error}"));
        // An event that the earlier rules have accepted can still be corrected.
        let original_rules = match &original.time {
            Some(Text(text)) if Time::parse_exactly(text, rules).is_err() => Rules::Earlier,
            _ => rules,
        };
        let (original, ..) = original
            .into_event(Some(time), original_rules)
            .map_err(|error| within("original", error))?;
        let replacement = replacement.map(|event| event.into_event(None, rules)).transpose();
        let (replacement, nanos, doubts) = match replacement.map_err(|error| within("replacement", error))? {
            Some((event, nanos, doubts)) => (Some(event), nanos, doubts),
            None => Default::default(),
        };
        let message = Message::Correction {
            id,
            time,
            original,
            replacement,
        };
        Ok(Decoded {
            message,
            details: Details { nanos, source },
            doubts,
        })
    }

    /// Returns the data if it is a JSON object.
    fn take_data(&mut self) -> Result<Option<Cow<'a, str>>, Error> {
        let data = self.data.take().map(RawValue::get);
        let Some(base64) = self.data_base64.take() else {
            return Ok(data.filter(|json| json.starts_with('{')).map(Cow::Borrowed));
        };
        ensure!(
            data.is_none(),
            "the event has both `data` and `data_base64`; send one of them"
        );
        let config = GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent);
        let bytes =
            GeneralPurpose::new(&alphabet::STANDARD, config).decode(base64.split_whitespace().collect::<String>());
        let bytes = bytes.map_err(|error| Error(format!("`data_base64` is not Base64: {error}")))?;
        let content_type = self.datacontenttype.take().unwrap_or_default();
        Ok(object_in(&bytes, &content_type)?.map(|object| object.get().to_owned().into()))
    }

    /// Returns the event, the nanoseconds of its time, and its ambiguous properties.
    fn into_event(mut self, default_time: Option<Time>, rules: Rules) -> Result<(Event, u32, Doubts), Error> {
        let Text(version) = self.specversion.take().unwrap_or_default();
        ensure!(
            version == "1.0",
            "`specversion` is {}; set it to \"1.0\"",
            quoted(&version)
        );
        let time = self
            .time
            .as_ref()
            .map(|text| Time::parse_exactly(&text.0, rules))
            .transpose();
        let time = time.map_err(|error| Error(format!("`time`: {error}")))?;
        let time = time.or(default_time.map(|time| (time, 0)));
        let (time, nanos) = time.ok_or_else(|| Error("the replacement has no `time`; set it".to_owned()))?;
        let (data, doubts) = self
            .take_data()?
            .as_deref()
            .map(flatten)
            .transpose()?
            .unwrap_or_default();
        let event = Event {
            source: self.source.unwrap_or_default(),
            id: self.id.unwrap_or_default(),
            kind: self.kind.unwrap_or_default(),
            customer: self.subject.unwrap_or_default(),
            time,
            data,
        };
        Ok((event, nanos, doubts))
    }
}

/// Returns the JSON object in the bytes of an event's data. Data of any other kind has no properties.
fn object_in<'a>(bytes: &'a [u8], content_type: &str) -> Result<Option<&'a RawValue>, Error> {
    let bytes = without_byte_order_mark(bytes);
    if !bytes.trim_ascii_start().starts_with(b"{") {
        return Ok(None);
    }
    let is_json = content_type.is_empty() || content_type.to_ascii_lowercase().contains("json");
    parse(bytes, "`data`").or_else(|error| if is_json { Err(error) } else { Ok(None) })
}
