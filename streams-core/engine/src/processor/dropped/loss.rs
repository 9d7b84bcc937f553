//! The one way by which a record goes missing from a result: it is counted, and written in the same transaction.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::DropReason;
use super::released::{Origin, RowBytes, Unwritten};
use super::routing::Author;
use crate::Window;
use crate::dead_letters::details::DROPPED_CLASS;
use crate::dead_letters::route::{Route, window_span};
use crate::dead_letters::{DropDetails, FailedRecord};
use crate::error::{Error, ProcessResult};
use crate::processor::{DeadLetter, Decision, HandlerResponse, TaskContext, operator};
use crate::record::GLOBAL_TASK;
use crate::topology::ReplayOptions;

/// A record that an operator does not pass on.
#[derive(Clone, Copy)]
pub struct Loss<'a> {
    node: Option<&'a str>,
    reason: DropReason,
    /// The windows that the record has missed.
    windows: &'a [Window],
    /// Replaces the reason's usual explanation.
    cause: Option<&'a str>,
    counter: Counter,
    destination: Destination<'a>,
    /// Serializes the record for a topic, if neither the input nor a store has its bytes.
    serialize: Option<&'a dyn Fn(&str) -> Option<RowBytes>>,
}

/// How a [`Loss`] is counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counter {
    /// By its reason, and in the total that is comparable with Java's.
    Dropped,
    /// Only by its reason, because Java does not count it.
    ByReason,
    /// In `unpartitioned-records-total`.
    Unpartitioned,
    /// By the topology itself.
    None,
}

/// Where the record of a [`Loss`] goes.
#[derive(Clone, Copy)]
enum Destination<'a> {
    /// Nowhere, because a result or a stream of late records has it. Only the metrics count it.
    Handled,
    /// Nowhere, because a handler has written it, or a newer version of its row is in the result.
    Elsewhere,
    /// To the topic of dropped records.
    DroppedRecords,
    /// To the dead-letter topic.
    DeadLetters(Failure<'a>),
    /// To the streams of `bad_records`.
    BadRecords(Failure<'a>),
}

/// An error that a record has caused.
#[derive(Clone, Copy)]
pub(crate) struct Failure<'a> {
    pub(crate) node: Option<&'a str>,
    pub(crate) reason: DropReason,
    /// The exception's class in Java.
    pub(crate) class: &'a str,
    pub(crate) message: &'a str,
}

impl<'a> Loss<'a> {
    /// Describes the current record, which `node` drops.
    #[must_use]
    pub fn new(node: &'a str, reason: DropReason) -> Self {
        Loss {
            node: Some(node),
            ..Loss::anonymous(reason)
        }
    }

    pub(super) fn anonymous(reason: DropReason) -> Self {
        Loss {
            node: None,
            reason,
            windows: &[],
            cause: None,
            counter: Counter::Dropped,
            // A newer version of the row is in the result.
            destination: match reason {
                DropReason::Outdated => Destination::Elsewhere,
                _ => Destination::DroppedRecords,
            },
            serialize: None,
        }
    }

    fn of(failure: Failure<'a>, destination: Destination<'a>) -> Self {
        Loss {
            node: failure.node,
            destination,
            ..Loss::anonymous(failure.reason)
        }
    }

    /// Names the windows that the record has missed. It is written once, and the metrics count each window, as Java's do.
    #[must_use]
    pub fn in_windows(mut self, windows: &'a [Window]) -> Self {
        self.windows = windows;
        self
    }

    /// Explains the loss, in words that follow "because".
    #[must_use]
    pub fn because(mut self, cause: &'a str) -> Self {
        self.cause = Some(cause);
        self
    }

    /// Replaces [`Counter::Dropped`].
    #[must_use]
    pub fn counted(mut self, counter: Counter) -> Self {
        self.counter = counter;
        self
    }

    /// Only counts the record if `is_kept`: a result or a stream of late records has it.
    #[must_use]
    pub fn unless_kept(mut self, is_kept: bool) -> Self {
        if is_kept {
            self.destination = Destination::Handled;
        }
        self
    }

    /// Supplies the bytes of a record that has none, such as one from a processor's timer. `serialize` is passed a topic.
    #[must_use]
    pub fn or_serialized(mut self, serialize: &'a dyn Fn(&str) -> Option<RowBytes>) -> Self {
        self.serialize = Some(serialize);
        self
    }
}

/// What a task needs to know about its topology to keep dropped records.
#[derive(Debug, Default)]
pub(crate) struct DropRules {
    /// The application's own topic. `None` for the global task.
    pub(crate) own_topic: Option<Arc<str>>,
    /// The source of each input topic.
    pub(crate) sources: BTreeMap<Arc<str>, Arc<str>>,
    /// The first sink of each output topic.
    pub(crate) sinks: BTreeMap<Arc<str>, Arc<str>>,
    /// The processors that can forward an earlier record while they process another.
    pub(crate) buffering: BTreeSet<Arc<str>>,
    /// The nodes that compute a grouped table's updates.
    pub(crate) unskippable: BTreeSet<Arc<str>>,
    /// The named store of each node that has a generated name.
    pub(crate) named_stores: BTreeMap<Arc<str>, Arc<str>>,
    pub(crate) replay: ReplayOptions,
}

impl DropRules {
    /// Returns the name by which the user knows a node.
    fn known_name<'a>(&'a self, node: &'a str) -> &'a str {
        self.named_stores.get(node).map_or(node, |store| store)
    }

    fn is_unskippable(&self, failure: Failure<'_>) -> bool {
        failure.node.is_some_and(|node| self.unskippable.contains(node))
    }

    pub(crate) fn source_of(&self, topic: &str) -> Option<Arc<str>> {
        self.sources.get(topic).cloned()
    }

    pub(crate) fn sink_of(&self, topic: &str) -> Option<Arc<str>> {
        self.sinks.get(topic).cloned()
    }
}

/// Counts a record that goes missing from a result, and writes it unless it is kept elsewhere.
///
/// # Errors
/// Fails if the record has no bytes, or if its topic does not accept it.
#[cold]
pub fn lose(cx: &mut TaskContext, loss: Loss<'_>) -> ProcessResult {
    for window in 0..loss.windows.len().max(1) {
        cx.count(loss.counter, loss.reason);
        if window > 0 || matches!(loss.destination, Destination::Handled) {
            cx.counters.count_handled(loss.reason);
        }
    }
    let mut destination = loss.destination;
    if let Destination::BadRecords(failure) = destination {
        for outlet in cx.bad_record_outlets() {
            let letter = cx.default_dead_letter(Arc::clone(&cx.current.topic), failure.class, failure.message);
            cx.write_loss(&loss, letter, Target::BadRecords(outlet))?;
        }
        if !cx.reads_bad_records() {
            destination = Destination::DeadLetters(failure);
        }
    }
    match (destination, cx.dead_letter_topic()) {
        (Destination::Handled, Some(topic))
            if cx.drops.rules.replay.lists_late_records && loss.reason == DropReason::Late =>
        {
            let mut letter = cx.default_dead_letter(topic, DROPPED_CLASS, &describe(&loss, &cx.drops.rules));
            (letter.key, letter.value) = (None, None);
            return cx.emit_routed([(letter, None)], Author::Library);
        }
        (Destination::Handled, _) => return Ok(()),
        (Destination::DroppedRecords, Some(topic)) if cx.writes_drops() => {
            let letter = cx.default_dead_letter(topic, DROPPED_CLASS, &describe(&loss, &cx.drops.rules));
            cx.write_loss(&loss, letter, Target::Dropped)?;
        }
        (Destination::DeadLetters(failure), Some(topic)) if cx.accepts_dead_letters() => {
            cx.note_dead_letter(&topic);
            let letter = cx.default_dead_letter(topic, failure.class, failure.message);
            cx.write_loss(&loss, letter, Target::Failed)?;
        }
        _ => {}
    }
    if let Origin::Part { lost, .. } = &mut cx.drops.origin
        && loss.reason != DropReason::Outdated
    {
        *lost = Some(loss.reason);
    }
    match loss.counter {
        Counter::Dropped | Counter::ByReason => cx.note_dropped(Some(loss.reason)),
        Counter::Unpartitioned => cx.note_dropped(None),
        Counter::None => {}
    }
    Ok(())
}

/// Where a dead letter goes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Target {
    /// To its topic, for a record that was dropped without a failure.
    Dropped,
    /// To its topic, for a failure.
    Failed,
    /// To the stream with this number.
    BadRecords(usize),
}

fn describe(loss: &Loss<'_>, rules: &DropRules) -> String {
    let usual_cause = match (loss.reason, loss.windows) {
        (DropReason::Late, [_]) => "its window is closed",
        (DropReason::Late, [_, ..]) => "its windows are closed",
        (DropReason::Late, []) => "it is older than the grace period or the table's history",
        (DropReason::Expired, _) => "it is older than the store's history",
        (DropReason::NullKey, _) => "its key is null",
        (DropReason::NullValue, _) => "its value is null",
        (DropReason::InvalidTimestamp, _) => "it has no usable event time",
        (DropReason::NoPartition, _) => "the partitioner chose no partition",
        (reason, _) => reason.name(),
    };
    let cause = loss.cause.unwrap_or(usual_cause);
    let node = loss.node.map_or("a processor", |node| rules.known_name(node));
    format!("{}: {node} dropped the record, because {cause}", loss.reason)
}

impl TaskContext {
    /// Returns whether the task writes the records that it drops. Only the global task does not.
    pub(super) fn writes_drops(&self) -> bool {
        self.drops.rules.own_topic.is_some()
    }

    /// Returns the topic of failed and dropped records.
    pub(crate) fn dead_letter_topic(&self) -> Option<Arc<str>> {
        let topic = operator::handlers(self).dead_letter_topic.as_ref();
        topic.or(self.drops.rules.own_topic.as_ref()).cloned()
    }

    /// Passes the current record to the streams of `bad_records`, and returns whether there are any.
    pub(crate) fn divert_bad_record(&mut self, failure: Failure<'_>, counter: Counter) -> ProcessResult<bool> {
        if self.bad_record_outlets().is_empty() || self.drops.rules.is_unskippable(failure) {
            return Ok(false);
        }
        let loss = Loss::of(failure, Destination::BadRecords(failure));
        lose(self, loss.counted(counter)).map(|()| true)
    }

    /// Writes the dead letters of a handler's response, and drops the current record if the handler continues.
    pub(crate) fn follow_handler(&mut self, failure: Failure<'_>, response: &HandlerResponse) -> ProcessResult {
        let stops = response.decision == Decision::Fail;
        if !stops && self.drops.rules.is_unskippable(failure) {
            return Err(self.cannot_skip(failure));
        }
        let own_letters = match (&response.dead_letters, self.dead_letter_topic()) {
            (Some(letters), _) => Some(letters.clone()),
            (None, Some(topic)) if stops => Some(vec![self.default_dead_letter(topic, failure.class, failure.message)]),
            (None, _) => None,
        };
        let mut destination = Destination::DeadLetters(failure);
        if let Some(letters) = own_letters {
            // The handler's letters can have the record only if it was passed the bytes.
            let have_record = !letters.is_empty() && self.has_input_bytes();
            if !letters.is_empty() && self.accepts_dead_letters() {
                let route = Route {
                    ids: self.drops.deduplication.ids(),
                    ..Route::default()
                };
                let trace = match have_record && !stops {
                    true => self.start_trace(failure.node, route)?,
                    false => None,
                };
                let mut traced = Vec::new();
                for letter in letters {
                    self.note_dead_letter(&letter.topic);
                    // A letter in the handler's own format stays as it is.
                    let trace = trace.filter(|_| FailedRecord::of(None, None, 0, &letter.headers).is_some());
                    traced.push((letter, trace));
                }
                self.emit_routed(traced, Author::Handler)?;
            }
            if have_record || !self.writes_drops() {
                destination = Destination::Elsewhere;
            }
        }
        if stops {
            return Ok(());
        }
        lose(self, Loss::of(failure, destination))
    }

    fn cannot_skip(&self, failure: Failure<'_>) -> Box<Error> {
        Box::new(Error::Processing {
            node: failure.node.unwrap_or_default().to_owned(),
            task: self.task(),
            place: self.place(),
            message: format!(
                "{}; the update cannot be skipped, because the row's next update would subtract a value that its group never \
                 received. Remove such rows with `filter` before `group_by`, or convert them in a materialized step",
                failure.message
            ),
        })
    }

    fn accepts_dead_letters(&self) -> bool {
        if self.task() != GLOBAL_TASK {
            return true;
        }
        let place = &self.current;
        tracing::warn!(
            topic = &*place.topic,
            partition = place.partition,
            offset = place.offset,
            "no dead letter is written for a global store's record, because every instance reads it; the record \
             remains in its topic"
        );
        false
    }

    /// Writes a dead letter with the record's bytes as they were last serialized.
    fn write_loss(&mut self, loss: &Loss<'_>, letter: DeadLetter, target: Target) -> ProcessResult {
        let by_time = |window: &Window| (window.start_ms, window.end_ms);
        let window = loss.windows.iter().copied().min_by_key(by_time);
        let last_window = loss.windows.iter().copied().max_by_key(by_time);
        let operator = loss.node.map(|node| self.drops.rules.known_name(node).to_owned());
        let route = Route {
            ids: self.drops.deduplication.ids(),
            windows: window.zip(last_window).map(|(first, last)| window_span(first, last)),
            late: operator.clone().filter(|_| loss.reason == DropReason::Late),
            ..Route::default()
        };
        let trace = match target {
            Target::BadRecords(_) if self.reports_bad_records() => None,
            _ => self.start_trace(loss.node, route)?,
        };
        let mut unwritten = Unwritten {
            trace,
            letter,
            target,
            place: self.current.without_raw(),
            details: DropDetails {
                operator,
                reason: Some(loss.reason),
                window,
                // A sliding window can be missed in two roles, and is still one window.
                last_window: last_window.filter(|_| last_window != window),
                released_by: None,
            },
            row: None,
            deduplications: self.drops.deduplication.depth(),
        };
        if let Some(serialize) = loss.serialize
            && (!self.has_bytes() || matches!(self.drops.origin, Origin::Part { .. }))
        {
            unwritten.row = serialize(&unwritten.letter.topic);
        }
        self.send_or_defer(unwritten, loss.node.unwrap_or_default())
    }

    /// Sends a dead letter now, or when the release of its row or part ends.
    pub(super) fn send_or_defer(&mut self, unwritten: Unwritten, node: &str) -> ProcessResult {
        match self.drops.origin {
            Origin::Input if self.has_bytes() => self.send_loss(unwritten),
            Origin::Released | Origin::Part { .. } => {
                self.drops.unwritten.push(unwritten);
                Ok(())
            }
            Origin::Input | Origin::Unknown | Origin::Repeated => {
                let row = unwritten.row.clone();
                self.send_with_rows(unwritten, node, row.as_slice())
            }
        }
    }

    /// Sends one dead letter for each row. Fails if there are none.
    pub(super) fn send_with_rows(
        &mut self,
        unwritten: Unwritten,
        released_by: &str,
        rows: &[RowBytes],
    ) -> ProcessResult {
        if rows.is_empty() {
            return Err(self.no_bytes(&unwritten));
        }
        for row in rows {
            let mut copy = unwritten.clone();
            (copy.letter.key, copy.letter.value) = (row.key.clone(), row.value.clone());
            copy.details.window = copy.details.window.or(row.window);
            copy.details.released_by = Some(released_by.to_owned());
            self.send_loss(copy)?;
        }
        Ok(())
    }

    fn no_bytes(&self, unwritten: &Unwritten) -> Box<Error> {
        let [_, message, ..] = crate::processor::DEAD_LETTER_HEADERS;
        let cause = unwritten.letter.headers.last(message);
        let cause = String::from_utf8_lossy(cause.and_then(|it| it.value.as_deref()).unwrap_or_default());
        let remedy = if unwritten.place.offset < 0 {
            "A punctuation or timer has no input record. Handle the case in your code. If the failing step is downstream \
                 of the processor, call `repartition()` between them"
        } else {
            "Handle the case in your code, or call `repartition()` between the processor that forwards it and this step. \
                 If that processor never holds a record back, declare `Connect::with_max_delay(Duration::ZERO)` instead"
        };
        Box::new(Error::Processing {
            node: unwritten.details.operator.clone().unwrap_or_default(),
            task: self.task(),
            place: self.place(),
            message: format!(
                "{cause}; the record cannot be skipped, because it has no serialized form to keep in {}. {remedy}",
                unwritten.letter.topic
            ),
        })
    }

    fn send_loss(&mut self, unwritten: Unwritten) -> ProcessResult {
        let Unwritten {
            mut letter,
            target,
            place,
            details,
            trace,
            ..
        } = unwritten;
        let is_bad_record = matches!(target, Target::BadRecords(_));
        if details.released_by.is_some() || !is_bad_record {
            details.write(&mut letter.headers);
        }
        if let Target::BadRecords(outlet) = target {
            if let Some(trace) = trace {
                return self.queue_routed(letter, trace, (outlet, place));
            }
            self.queue_bad_record(outlet, place, letter);
            return Ok(());
        }
        // Brokers count retention from the timestamp, and a late record's is old.
        if matches!(target, Target::Dropped) || self.drops.rules.own_topic.as_ref() == Some(&letter.topic) {
            letter.restamp(self.now_ms);
        }
        self.emit_routed([(letter, trace)], Author::Library)
    }
}
