//! Finds the customer and the id of an event that is not billed, and passes the id on to the ledger in a header.

use std::any::TypeId;
use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use streams_core::text::without_byte_order_mark;
use streams_dsl::Headers;

use crate::binary;
use crate::error::{MAX_NAME_BYTES, check_name};
use crate::rules::Rules;
use crate::{CloudEvent, Message, Origin, Time, UsageEvent};

/// Its value is a [`Tag`] in postcard.
const HEADER: &str = "metering-event";

/// The id that a sender has given to an event or a command. A long one is cut off.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordId {
    /// Empty for a command.
    pub source: String,
    /// Empty if the record has none.
    pub id: String,
}

/// Identifies the record behind a reject, a conflict or a duplicate.
#[derive(Serialize, Deserialize)]
pub(crate) struct Tag {
    pub(crate) id: RecordId,
    pub(crate) partition: i32,
    pub(crate) offset: i64,
    pub(crate) role: Role,
}

/// What a record does to its customer's account.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) enum Role {
    /// What its entry says.
    Booked,
    /// It is only listed, and only if the account exists. It must set no timer, because a replay has to divide late changes
    /// into the same corrections as the releases that did not send it to the account.
    Listed,
}

impl RecordId {
    pub(crate) fn new(source: &str, id: &str) -> Self {
        let [source, id] = [source, id].map(|text| match text.get(..text.floor_char_boundary(MAX_NAME_BYTES)) {
            Some(start) if start.len() < text.len() => format!("{start}…"),
            _ => text.to_owned(),
        });
        RecordId { source, id }
    }

    /// `source` is that of a correction.
    pub(super) fn of(message: &Message, source: &str) -> Self {
        match message {
            Message::Usage(event) => RecordId::new(&event.source, &event.id),
            Message::Correction { id, .. } => RecordId::new(source, id),
        }
    }
}

impl Tag {
    pub(super) fn new(id: RecordId, origin: &Origin, role: Role) -> Self {
        Tag {
            id,
            partition: origin.partition,
            offset: origin.offset,
            role,
        }
    }

    /// Returns `None` for a record of an earlier release.
    pub(crate) fn read(headers: &Headers) -> Option<Self> {
        binary::decode(headers.last(HEADER)?.value.as_deref()?).ok()
    }

    pub(super) fn to_headers(&self) -> Headers {
        let mut headers = Headers::default();
        headers.add(HEADER, binary::encode(self).ok().as_deref());
        headers
    }
}

/// Returns the customer and the id of an invalid record of the usage topic, if it has a valid customer.
pub(super) fn sender<E: UsageEvent>(
    topic: &str,
    value: Option<&[u8]>,
    headers: &Headers,
    timestamp: Time,
) -> Option<(String, RecordId)> {
    let event = E::shared().deserialize(topic, value).ok()?;
    // The earlier rules accept the most.
    let (customer, id) = match event.decode(headers, timestamp, Rules::Earlier) {
        Ok(decoded) => {
            let id = RecordId::of(&decoded.message, &decoded.details.source);
            (decoded.message.event().customer.clone(), id)
        }
        Err(_) if TypeId::of::<E>() == TypeId::of::<CloudEvent>() => cloud_event(value.unwrap_or_default(), headers)?,
        Err(_) => return None,
    };
    check_name("", &customer).is_ok().then_some((customer, id))
}

/// Reads the attributes one by one, so that an invalid one does not hide the others.
fn cloud_event(value: &[u8], headers: &Headers) -> Option<(String, RecordId)> {
    fn fields(json: &[u8]) -> BTreeMap<String, &RawValue> {
        serde_json::from_slice(json).unwrap_or_default()
    }
    fn child<'j>(parent: &BTreeMap<String, &'j RawValue>, name: &str) -> BTreeMap<String, &'j RawValue> {
        fields(parent.get(name).map_or("", |json| json.get()).as_bytes())
    }
    fn text(fields: &BTreeMap<String, &RawValue>, name: &str) -> Option<String> {
        serde_json::from_str(fields.get(name)?.get()).ok()
    }
    let header = |name: &str| String::from_utf8(headers.last(name)?.value.as_deref()?.to_vec()).ok();
    let (top, content_type) = (fields(without_byte_order_mark(value)), header("content-type"));
    let is_structured = content_type.is_some_and(|it| it.to_ascii_lowercase().starts_with("application/cloudevents"));
    let is_binary = !is_structured && (header("ce_specversion").is_some() || header("ce_subject").is_some());
    let attribute = |name: &str| match is_binary {
        true => header(&format!("ce_{name}")),
        false => text(&top, name),
    };
    let mut customer = attribute("subject");
    if attribute("type").is_some_and(|kind| kind.starts_with("metering.")) {
        let data = if is_binary { top.clone() } else { child(&top, "data") };
        customer = text(&child(&data, "original"), "subject").or(customer);
    }
    let [source, id] = ["source", "id"].map(|name| attribute(name).unwrap_or_default());
    Some((customer?, RecordId::new(&source, &id)))
}
