//! Stock as state: each reservation id is applied once, and never reserves more than is available.
//!
//! Commands are keyed by article, so one task handles all commands for an article in sequence, without locks. The
//! stock, the id's status, the event and the command's offset are committed in one transaction.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;

/// The store of available units, by article.
pub const STOCK: &str = "stock";
/// The store of each delivery's and reservation's status.
const IDS: &str = "ids";
/// How long a completed id is remembered, in event time. A command that is repeated after this is applied again.
const REMEMBERED: Duration = Duration::from_secs(30 * 86_400);

/// A command for an article, which is the record's key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Command {
    /// The id of the delivery or the reservation, chosen by the sender.
    pub id: String,
    /// The requested action.
    pub action: Action,
}

/// The action that a [`Command`] requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    /// Add this many units.
    Restock(u32),
    /// Reserve this many units: all or none.
    Reserve(u32),
    /// Release the reserved units.
    Release,
    /// Ship the reserved units.
    Ship,
}

/// The status of a delivery or reservation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// This many units were added.
    Restocked(u32),
    /// This many units are reserved.
    Held(u32),
    /// Too few units were available. This is final: a retry needs a new id.
    Refused,
    /// The reservation was released.
    Released,
    /// The units were shipped.
    Shipped,
}

/// The result of a command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, DefaultSerde)]
pub struct Event {
    /// The command's id.
    pub id: String,
    /// The id's current status, or `None` for an attempt to ship units that were never reserved.
    pub status: Option<Status>,
    /// `false` if the command is a duplicate or is not valid in the current status.
    pub applied: bool,
    /// The units that can be reserved now.
    pub available: i64,
}

/// Builds a topology that emits an event for each command.
///
/// # Errors
/// Fails if the topic names are invalid.
pub fn topology(commands: &str, events: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    builder.add_state_store(Stores::key_value::<String, i64>(STOCK));
    builder.add_state_store(Stores::ttl::<String, Status>(IDS, REMEMBERED));
    let commands = builder.stream::<String, Command>(commands);
    commands
        .process_with(|| Warehouse, Connect::stores([STOCK, IDS]))
        .to(events);
    builder.build()
}

/// Returns the id's new status and the available units, or `None` if nothing changes.
fn decide(action: Action, status: Option<Status>, available: i64) -> Option<(Status, i64)> {
    Some(match (action, status) {
        (Action::Restock(units), None) => (Status::Restocked(units), available + i64::from(units)),
        (Action::Reserve(units), None) if i64::from(units) > available => (Status::Refused, available),
        (Action::Reserve(units), None) => (Status::Held(units), available - i64::from(units)),
        (Action::Release, Some(Status::Held(units))) => (Status::Released, available + i64::from(units)),
        // The release arrived before its reservation, which would otherwise be held indefinitely.
        (Action::Release, None) => (Status::Released, available),
        (Action::Ship, Some(Status::Held(_))) => (Status::Shipped, available),
        _ => return None,
    })
}

struct Warehouse;

impl Processor<String, Command, String, Event> for Warehouse {
    fn process(
        &mut self,
        cx: &mut ProcessorContext<'_, String, Event>,
        record: Record<'_, String, Command>,
    ) -> Result<(), BoxError> {
        let stock = cx.key_value_store::<String, i64>(STOCK)?;
        let ids = cx.ttl_store::<String, Status>(IDS)?;
        let (article, Command { id, action }) = (record.key, record.value);
        // One order reserves several articles under one id. The length prefix makes the key unambiguous.
        let key = format!("{}:{article}:{id}", article.len());
        let mut event = Event {
            id: id.clone(),
            status: ids.get(cx, &key)?.map(|row| row.value),
            applied: false,
            available: stock.get(cx, article)?.map_or(0, |row| row.value),
        };
        if let Some((status, available)) = decide(*action, event.status, event.available) {
            stock.put(cx, article, Some(available), record)?;
            // Use stream time, or the id of a very late command would expire immediately.
            let now = record.with_timestamp(cx.stream_time_ms());
            match status {
                Status::Held(_) => ids.put_until(cx, &key, Some(&status), i64::MAX, now)?,
                _ => ids.put(cx, &key, Some(&status), now)?,
            };
            (event.status, event.applied, event.available) = (Some(status), true, available);
        }
        Ok(cx.forward(record.with_value(&event))?)
    }
}
