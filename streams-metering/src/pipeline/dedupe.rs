//! Remembers each event's id and content, and turns new events and valid corrections into entries for the ledger.

use std::borrow::Borrow;
use std::rc::Rc;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use streams_core::processor::restamp_rejected_outputs;
use streams_core::stores::put_packed;
use streams_dsl::prelude::*;
use streams_dsl::{ReadAhead, Upcoming};

use super::horizon::Horizon;
use super::naming::{RecordId, Role, Tag};
use super::wire::{EncodedFact, Entry, EventKey, Measured, Received, binary_by_default};
use super::{Metering, counter, now};
use crate::binary::{self, append, transcode};
use crate::digest::digest;
use crate::event::Details;
use crate::import::UNSORTED;
use crate::meter::{Aggregation, ReadingRef};
use crate::rating::{Fact, FactKind};
use crate::rules::Rules;
use crate::{Conflict, Event, Message, Meter, Origin, Reject, RejectReason, Time, problems};

pub(super) const IDS_STORE: &str = "metering-ids";
pub(super) const CONFLICTS: SideOutput<String, Conflict> = SideOutput::new("metering-conflicts");

/// A conflict leaves out the data of a larger event, so that its JSON fits in a record.
const MAX_CONFLICT_BYTES: usize = 72 * 1024;

type Context<'a> = ProcessorContext<'a, String, Entry>;
type Content = [u8; 8];
type FactRef<'a> = Fact<ReadingRef<'a>>;

/// The row of an id. Its timestamp is the time at which it was written, or the event's if that is later.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Seen {
    first: Content,
    state: State,
    /// A checksum of the readings. A void must take back what was booked, even if the meters have changed.
    readings: [u8; 4],
    /// The row's timestamp minus the event's time.
    delay_ms: i64,
}
binary_by_default!(1: Seen);

#[derive(Clone, Copy, Serialize, Deserialize)]
enum State {
    Original,
    Amended(Content),
    Voided,
}

impl Seen {
    /// Writes the row of an event at `time`. One from the future is within the horizon for longer.
    fn put(
        (cx, ids, settings): (&mut Context<'_>, &TtlStore<Vec<u8>, Seen>, &Metering),
        key: &Vec<u8>,
        (first, state, readings): (Content, State, [u8; 4]),
        time: Time,
    ) -> Result<(), BoxError> {
        let written = now(cx).max(time);
        let seen = Seen {
            first,
            state,
            readings,
            delay_ms: written.0 - time.0,
        };
        put_packed(ids, cx, key, &seen, (written.0, written.plus(settings.horizon_ms).0))?;
        Ok(())
    }

    fn current(&self) -> Option<Content> {
        match self.state {
            State::Original => Some(self.first),
            State::Amended(content) => Some(content),
            State::Voided => None,
        }
    }
}

pub(crate) fn key_of(event: &Event) -> EventKey {
    digest([&*event.source, &event.id])
}

/// Returns the event's key from the key of a row. A correction's row has its own hash after it.
pub(super) fn event_key(row: &[u8]) -> Option<&[u8]> {
    row.get(..size_of::<EventKey>())
}

/// Returns the hash of what a retry must repeat.
fn content_of(event: &Event) -> Content {
    let data = event.data.iter().flat_map(|(name, value)| [name, value]);
    digest(
        [&event.kind, &event.customer]
            .into_iter()
            .chain(data)
            .map(String::as_str),
    )
}

/// Sorts readings by meter, and returns the checksum of their encoding. `buffer` must be empty, and is left empty.
fn checksum<'r, R>(readings: &mut [R], buffer: &mut Vec<u8>) -> binary::Result<[u8; 4]>
where
    R: Borrow<ReadingRef<'r>> + Serialize,
{
    readings.sort_by_key(|reading| <R as Borrow<ReadingRef<'r>>>::borrow(reading).meter);
    append(&readings, buffer)?;
    let checksum = crc32fast::hash(buffer);
    buffer.clear();
    Ok(checksum.to_be_bytes())
}

fn fact<'a>(
    (kind, key, time): (FactKind, EventKey, Time),
    (settings, event): (&Metering, &Event),
    (origin, details): (&Origin, &Details),
    readings: Vec<ReadingRef<'a>>,
) -> FactRef<'a> {
    Fact {
        kind,
        key,
        time,
        nanos: details.nanos,
        partition: origin.partition,
        offset: origin.offset,
        id: settings
            .emits_usage()
            .then(|| Box::new((event.source.clone(), event.id.clone()))),
        readings,
        statements: 0,
    }
}

/// Reads the meters before the repartition, so that deduplication need not decode the event. Returns `None` for a correction,
/// and for usage that will be rejected unless it is a retry. Only a `Some` takes the customer out of `message`. It reuses the
/// buffers of `spare`.
pub(crate) fn measured(
    settings: &Metering,
    key: EventKey,
    message: &mut Message,
    origin: &Origin,
    details: &Details,
    rules: Rules,
    spare: Option<Measured>,
) -> Option<Measured> {
    let Message::Usage(event) = &*message else { return None };
    let readings = Meter::read_all(&settings.meters, event, rules)
        .ok()
        .filter(|all| !all.is_empty())?;
    let mut fact = fact(
        (FactKind::Added, key, event.time),
        (settings, event),
        (origin, details),
        readings,
    );
    let (mut bytes, mut buffer) = spare.map(|it| (it.fact.bytes, it.message)).unwrap_or_default();
    bytes.clear();
    buffer.clear();
    // Encode the fact before the checksum reorders its readings.
    append(&fact, &mut bytes).ok()?;
    let encoded = EncodedFact {
        time: event.time,
        has_levels: fact.readings.iter().any(|it| it.aggregation == Aggregation::Level),
        bytes,
    };
    let checksum = checksum(&mut fact.readings, &mut buffer).ok()?;
    drop(fact);
    append(&*message, &mut buffer).ok()?;
    let Message::Usage(event) = message else { return None };
    let content = content_of(event);
    Some(Measured {
        customer: std::mem::take(&mut event.customer),
        content,
        checksum,
        fact: encoded,
        message: buffer,
    })
}

/// Returns the readings that have this checksum. Meters may have been added or retired since they were taken.
fn billed_readings(possible: Vec<ReadingRef<'_>>, wanted: [u8; 4]) -> Result<Option<Vec<ReadingRef<'_>>>, BoxError> {
    // New meters are usually the last ones. Any choice among the last 16 is tried, and any number of them.
    let count = possible.len();
    let masks = (1..1_usize << count.min(16)).map(|omitted| (count, omitted));
    let is_kept = |index: usize, (kept, omitted): (usize, usize)| {
        index < kept && (omitted >> (count - 1 - index).min(16)) & 1 == 0
    };
    let subset = |choice| {
        (0..)
            .zip(&possible)
            .filter(move |(index, _)| is_kept(*index, choice))
            .map(|(_, reading)| reading)
    };
    let mut buffer = Vec::new();
    for choice in (1..=count).rev().map(|kept| (kept, 0)).chain(masks) {
        if checksum(&mut Vec::from_iter(subset(choice)), &mut buffer)? == wanted {
            return Ok(Some(subset(choice).cloned().collect()));
        }
    }
    Ok(None)
}

pub(super) struct Dedupe {
    settings: Arc<Metering>,
    duplicates: metrics::Counter,
    /// Known from `init` on, because ids are read ahead before the first record.
    ids: Option<Rc<TtlStore<Vec<u8>, Seen>>>,
    /// Both are known from the first record on.
    state: Option<Opened>,
    /// Reused for each forwarded fact.
    buffer: Vec<u8>,
}

type Opened = (Rc<TtlStore<Vec<u8>, Seen>>, Horizon);

fn open<'s>(state: &'s mut Option<Opened>, cx: &mut Context<'_>, settings: &Metering) -> Result<&'s Opened, BoxError> {
    Ok(match state {
        Some(state) => state,
        empty => {
            let (ids, now) = (cx.ttl_store::<Vec<u8>, Seen>(IDS_STORE)?, now(cx));
            let horizon = Horizon::open(cx, now, settings.horizon_ms, &ids)?;
            empty.insert((ids, horizon))
        }
    })
}

impl Dedupe {
    pub(super) fn new(settings: &Arc<Metering>) -> Self {
        Dedupe {
            settings: Arc::clone(settings),
            duplicates: counter("duplicate"),
            ids: None,
            state: None,
            buffer: Vec::new(),
        }
    }

    /// Forwards usage with a new id within the horizon. Returns `false` and does nothing for any other.
    fn pass_new(&mut self, cx: &mut Context<'_>, key: &Vec<u8>, usage: &Measured) -> Result<bool, BoxError> {
        let ((ids, horizon), time) = (open(&mut self.state, cx, &self.settings)?, usage.fact.time);
        if time < horizon.start(now(cx)) || ids.get(cx, key)?.is_some() {
            return Ok(false);
        }
        let row = (usage.content, State::Original, usage.checksum);
        Seen::put((cx, ids, &self.settings), key, row, time)?;
        let mut bytes = std::mem::take(&mut self.buffer);
        bytes.clone_from(&usage.fact.bytes);
        let entry = Entry::Added(EncodedFact { bytes, ..usage.fact });
        let timestamp_ms = cx.log_time_ms().unwrap_or(time.0);
        cx.forward(Record::new(&usage.customer, &entry, timestamp_ms))?;
        if let Entry::Added(fact) = entry {
            self.buffer = fact.bytes;
        }
        Ok(true)
    }
}

impl Processor<Vec<u8>, Received, String, Entry> for Dedupe {
    fn init(&mut self, cx: &mut Context<'_>) -> Result<(), BoxError> {
        restamp_rejected_outputs(cx);
        Horizon::keep(cx);
        (self.ids, self.state) = (Some(cx.ttl_store(IDS_STORE)?), None);
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, Vec<u8>, Received>) {
        if let Some(ids) = &self.ids {
            ids.read_ahead(rows, record.key());
        }
    }

    fn process(&mut self, cx: &mut Context<'_>, record: Record<'_, Vec<u8>, Received>) -> Result<(), BoxError> {
        let now = now(cx);
        let decoded: (Message, Origin, Details);
        let (message, origin, details) = match record.value {
            Received::Measured(usage) => {
                if self.pass_new(cx, record.key, usage)? {
                    return Ok(());
                }
                let fact: FactRef<'_> = binary::decode(&usage.fact.bytes)?;
                let (topic, partition, offset) = (self.settings.usage_topic.clone(), fact.partition, fact.offset);
                let origin = Origin {
                    topic,
                    partition,
                    offset,
                };
                decoded = (binary::decode(&usage.message)?, origin, Details::default());
                (&decoded.0, &decoded.1, &decoded.2)
            }
            Received::Detailed(message, origin, details) => (&**message, origin, details),
            Received::Message(message, origin) => (&**message, origin, &Details::default()),
            Received::Reject(reject) => {
                counter("rejected").increment(1);
                let entry = Entry::Reject(reject.clone(), None);
                let headers = Tag::read(record.headers)
                    .map(|tag| tag.to_headers())
                    .unwrap_or_default();
                return Ok(cx.forward(Record::new(&reject.customer, &entry, now.0).with_headers(&headers))?);
            }
        };
        let (ids, horizon) = open(&mut self.state, cx, &self.settings)?;
        let mut call = Call {
            cx,
            settings: &self.settings,
            duplicates: &self.duplicates,
            ids,
            now,
            oldest: horizon.start(now),
            key: record.key,
            message,
            origin,
            details,
            rules: Rules::of(record.headers),
        };
        match message {
            Message::Usage(event) => call.usage(event),
            Message::Correction {
                id,
                original,
                replacement,
                ..
            } => call.correction(id, original, replacement.as_ref()),
        }
    }
}

type Refusal = (RejectReason, String);

/// The processing of one message.
struct Call<'a, 'cx> {
    cx: &'a mut Context<'cx>,
    settings: &'a Metering,
    duplicates: &'a metrics::Counter,
    ids: &'a TtlStore<Vec<u8>, Seen>,
    now: Time,
    /// The start of the horizon.
    oldest: Time,
    key: &'a Vec<u8>,
    message: &'a Message,
    origin: &'a Origin,
    details: &'a Details,
    /// Measured usage does not state them, because it gets here only if its id is known or it is too old.
    rules: Rules,
}

impl<'a> Call<'a, '_> {
    fn usage(&mut self, event: &'a Event) -> Result<(), BoxError> {
        let content = content_of(event);
        if let Some((seen, time)) = self.get(self.key)? {
            if content == seen.first || Some(content) == seen.current() {
                self.duplicates.increment(1);
                return self.send_unbilled(&Entry::Duplicate(time), Role::Booked);
            }
            self.conflict()?;
            return self.send_unbilled(&Entry::Conflict(event.time), Role::Booked);
        }
        // A rejected event leaves no row, so that it can be repaired and sent again with the same id.
        let fact = match self.measure(event) {
            Ok(fact) => fact,
            Err(reject) => return self.reject(reject, Some(event.time)),
        };
        self.put(self.key, content, State::Original, &fact)?;
        self.book(event, &[fact])
    }

    fn correction(&mut self, id: &str, original: &'a Event, replacement: Option<&'a Event>) -> Result<(), BoxError> {
        let own_content = digest([&*format!("{:?}", (content_of(original), replacement.map(content_of)))]);
        // Format 1 has left out the source.
        let [own_key, old_key] =
            [digest::<12>([&*self.details.source, id]), digest([id])].map(|own| [&self.key[..], &own].concat());
        let is_own = |(seen, _): &(Seen, Time)| seen.first == own_content;
        match self.get(&own_key)?.or(self.get(&old_key)?.filter(is_own)) {
            Some(row) if !is_own(&row) => {
                self.conflict()?;
                return self.send_unbilled(&Entry::Conflict(Time(0)), Role::Listed);
            }
            Some(_) => {
                self.duplicates.increment(1);
                return self.send_unbilled(&Entry::Duplicate(Time(0)), Role::Listed);
            }
            None => {}
        }
        let known = self.get(self.key)?;
        let add = replacement.map(|event| self.measure(event)).transpose();
        let as_billed = Event {
            time: known.map_or(original.time, |(_, time)| time),
            ..original.clone()
        };
        let ((first, void), add) = match (self.void(&as_billed, known.map(|(seen, _)| seen))?, add) {
            (Ok(void), Ok(add)) => (void, add),
            (Err(reject), _) | (_, Err(reject)) => return self.reject(reject, None),
        };
        let state = replacement.map_or(State::Voided, |event| State::Amended(content_of(event)));
        self.put(self.key, first, state, add.as_ref().unwrap_or(&void))?;
        self.put(&own_key, own_content, State::Original, add.as_ref().unwrap_or(&void))?;
        counter("correction").increment(1);
        match replacement.filter(|event| event.customer != original.customer) {
            None => self.book(original, &Vec::from_iter([void].into_iter().chain(add))),
            Some(event) => {
                self.book(original, &[void])?;
                self.book(event, add.as_slice())
            }
        }
    }

    /// Returns the content that an id first had, and the fact that takes back what `original` has billed.
    fn void<'e>(
        &self,
        original: &'e Event,
        known: Option<Seen>,
    ) -> Result<Result<(Content, FactRef<'e>), Refusal>, BoxError>
    where
        'a: 'e,
    {
        let time = original.time;
        if time < self.oldest {
            let message = format!(
                "the original's time {time} is beyond the horizon, which starts at {}, so it can no longer be voided or \
                 amended",
                self.oldest
            );
            return Ok(Err(self.too_old(
                time,
                message,
                "settle it with a grant, and consider a longer horizon",
            )));
        }
        let unknown = |message: &str| Err((RejectReason::UnknownOriginal, message.to_owned()));
        let Some(seen) = known.filter(|seen| seen.current() == Some(content_of(original))) else {
            return Ok(unknown(
                "no event with this id and content is billed; send the original as it was last accepted",
            ));
        };
        Ok(
            match billed_readings(Meter::read_possible(&self.settings.meters, original), seen.readings)? {
                Some(readings) => Ok((seen.first, self.fact(FactKind::Voided, time, readings))),
                None => {
                    unknown("a meter's filter has changed since the original was billed; correct it with a new event")
                }
            },
        )
    }

    fn measure(&self, event: &'a Event) -> Result<FactRef<'a>, Refusal> {
        let (time, oldest) = (event.time, self.oldest);
        if time < oldest {
            let message = format!("the event's time {time} is beyond the horizon, which starts at {oldest}");
            return Err(self.too_old(time, message, "bill it as a new event"));
        }
        let readings = Meter::read_all(&self.settings.meters, event, self.rules)
            .map_err(|error| (RejectReason::Invalid, error.0))?;
        if readings.is_empty() {
            let message = format!(
                "no meter selects this event of type {:?}; add one and resend it",
                event.kind
            );
            return Err((RejectReason::NoMeter, message));
        }
        Ok(self.fact(FactKind::Added, time, readings))
    }

    /// Explains why an event at `time` cannot be booked.
    fn too_old(&self, time: Time, message: String, remedy: &str) -> Refusal {
        let was_in_time = self.message.time() < time.plus(self.settings.horizon_ms);
        let sort = "load the history again with the command `import`, into new topics and a new application";
        let message = match self.cx.processing_order() {
            _ if !was_in_time || self.cx.log_time_ms().is_some() => format!("{message}; {remedy}"),
            ProcessingOrder::LogTime => format!("{message}, because {UNSORTED}; {sort}"),
            // These orders cannot tell history from a late sender.
            _ => format!("{message}; {remedy}, or, if {UNSORTED}, {sort}"),
        };
        (RejectReason::TooOld, message)
    }

    fn fact<'e>(&self, kind: FactKind, time: Time, readings: Vec<ReadingRef<'e>>) -> FactRef<'e> {
        let key = self.key.as_slice().try_into().unwrap_or_default();
        fact(
            (kind, key, time),
            (self.settings, self.message.event()),
            (self.origin, self.details),
            readings,
        )
    }

    /// Returns a row and its event's time.
    fn get(&mut self, key: &Vec<u8>) -> Result<Option<(Seen, Time)>, BoxError> {
        let row = self.ids.get(self.cx, key)?;
        Ok(row.map(|row| (row.value, Time(row.timestamp_ms - row.value.delay_ms))))
    }

    fn put(&mut self, key: &Vec<u8>, first: Content, state: State, fact: &FactRef<'_>) -> Result<(), BoxError> {
        let readings = checksum(&mut Vec::from_iter(&fact.readings), &mut Vec::new())?;
        let row = (first, state, readings);
        Seen::put((self.cx, self.ids, self.settings), key, row, fact.time)
    }

    fn book(&mut self, event: &Event, facts: &[FactRef<'_>]) -> Result<(), BoxError> {
        self.send(event, &Entry::Facts(transcode(&facts)?), Headers::empty())
    }

    fn send_unbilled(&mut self, entry: &Entry, role: Role) -> Result<(), BoxError> {
        let tag = Tag::new(RecordId::of(self.message, &self.details.source), self.origin, role);
        self.send(self.message.event(), entry, &tag.to_headers())
    }

    fn send(&mut self, event: &Event, entry: &Entry, headers: &Headers) -> Result<(), BoxError> {
        let timestamp_ms = self.cx.log_time_ms().unwrap_or(self.message.time().0);
        let record = Record::new(&event.customer, entry, timestamp_ms);
        Ok(self.cx.forward(record.with_headers(headers))?)
    }

    fn reject(&mut self, (reason, message): Refusal, time: Option<Time>) -> Result<(), BoxError> {
        counter("rejected").increment(1);
        let event = self.message.event();
        let reject = Reject::new(reason, message, &event.customer, self.origin);
        self.send_unbilled(&Entry::Reject(reject, time), Role::Booked)
    }

    fn conflict(&mut self) -> Result<(), BoxError> {
        counter("rejected").increment(1);
        self.settings
            .report(self.cx, &problems::CONFLICTING, self.origin, crate::ledger::CONFLICT);
        let (mut message, origin) = (self.message.clone(), self.origin.clone());
        let events = match &mut message {
            Message::Usage(event) => [Some(event), None],
            Message::Correction {
                original, replacement, ..
            } => [Some(original), replacement.as_mut()],
        };
        for event in events
            .into_iter()
            .flatten()
            .filter(|event| event.bytes() > MAX_CONFLICT_BYTES)
        {
            event.data.clear();
        }
        let (customer, conflict) = (&self.message.event().customer, Conflict { message, origin });
        self.cx
            .forward_side(&CONFLICTS, Record::new(customer, &conflict, self.now.0))
    }
}
