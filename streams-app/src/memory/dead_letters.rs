//! Reports the failed and dropped records of a run in memory.

use streams_core::test_driver::MemoryBroker;
use streams_dsl::{DropReason, FailedRecord, TopicPartition};

use super::formats::time;
use super::{EventsRun, note};

/// The number of dropped records that are printed.
const SHOWN_DROPS: u64 = 100;
/// The number of records that may stay in the topic, where a hook can read them.
const KEPT_RECORDS: usize = 1_000;

/// The contents of the dead-letter topic, without keys, values and the drops that are not printed.
#[derive(Default)]
pub(super) struct DeadLetters {
    /// The topic, if nothing else reads it, so that its records can be removed during the run.
    drained: Option<String>,
    lines: Vec<Line>,
    drops: u64,
    pub(super) records: u64,
    /// Whether a record was dropped because newer ones came before it.
    pub(super) has_old: bool,
}

struct Line {
    label: &'static str,
    /// The position of the record, unless a window or buffer has released it.
    position: Option<(TopicPartition, i64)>,
    message: String,
}

impl DeadLetters {
    pub(super) fn new(drained: Option<String>) -> Self {
        DeadLetters {
            drained,
            ..DeadLetters::default()
        }
    }

    /// Takes the committed records out of the broker, if they are many.
    pub(super) fn drain(&mut self, broker: &mut MemoryBroker) {
        let Some(topic) = self.drained.clone() else { return };
        for partition in 0..broker.partitions(&topic).unwrap_or(0) {
            let Some(log) = broker.log_mut(&TopicPartition::new(&*topic, partition)) else {
                continue;
            };
            let (records, end) = log.read_committed(0, usize::MAX);
            if records.len() > KEPT_RECORDS {
                log.discard_before(end);
                for record in records {
                    self.add(FailedRecord::of(None, None, record.timestamp_ms, &record.headers));
                }
            }
        }
    }

    /// Counts a record of the topic; `None` is one that is not a dead letter.
    pub(super) fn add(&mut self, letter: Option<FailedRecord>) {
        self.records += 1;
        let Some(letter) = letter else { return };
        self.drops += u64::from(letter.is_drop());
        let details = letter.details();
        let reason = details.as_ref().and_then(|details| details.reason);
        self.has_old |= matches!(reason, Some(DropReason::Late | DropReason::Expired));
        if letter.is_drop() && self.drops > SHOWN_DROPS {
            return;
        }
        let mut line = Line {
            label: if letter.is_drop() { "dropped" } else { "dead letter" },
            position: Some((letter.place.clone(), letter.offset)),
            message: letter.message.clone(),
        };
        if let Some(details) = details {
            if let Some(window) = details.window {
                let text = format!("; window {} to {}", time(window.start_ms), time(window.end_ms));
                line.message += &text.replace('"', "");
            }
            if let Some(released_by) = details.released_by {
                line.message += &format!("; a result of {released_by}");
                line.position = None;
            }
        }
        self.lines.push(line);
    }

    /// Writes each record with its file and line to standard error.
    pub(super) fn print(&self, run: &EventsRun) {
        for line in &self.lines {
            let origin = match &line.position {
                Some((at, offset)) => run.prefix(at, *offset),
                None => String::new(),
            };
            note(&format!("{}: {origin}{}", line.label, line.message));
        }
        if self.drops > SHOWN_DROPS {
            note(&format!("dropped: {} more record(s)", self.drops - SHOWN_DROPS));
        }
    }
}
