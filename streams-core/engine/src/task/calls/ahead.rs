//! Schedules the calls of one step for one input partition.

use std::any::Any;
use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::rc::Rc;
use std::sync::Arc;

use crate::calls::cache::ResultCache;
use crate::calls::running::{Running, failed};
use crate::calls::step::{CallStep, Outcome};
use crate::calls::{Attempt, CallRunner, PauseInput};
use crate::dead_letters::is_copy;
use crate::error::{Error, FailurePlace, ProcessResult, bug, catch_user};
use crate::fetch::PartitionBatch;
use crate::processor::{RawRecord, RecordTimes, SourceNode, TaskContext, in_generation};
use crate::{BoxError, EventId, TopicPartition};

/// Only visible if the source later reads the record successfully; usually the source's own handler is called instead.
const UNREAD: &str = "the record could not be deserialized or had no event time when its call was due";

/// Key and value of a record, and its event time.
type Read = (Box<dyn Any>, i64);

/// A record that waits in the task's queue.
struct Waiting {
    batch: Rc<PartitionBatch>,
    index: usize,
    times: RecordTimes,
    /// The key and value, until the first attempt takes them. Later attempts deserialize them again.
    typed: Option<Box<dyn Any>>,
    /// The lane that the record is queued in.
    lane: Option<Rc<[u8]>>,
    failures: usize,
    is_settled: bool,
}

/// One of the step's concurrent call slots.
enum Place {
    /// Includes the number of the first record that had not arrived when the call started. A lookup's result may be
    /// older than that record.
    Calls(Running, usize),
    RetriesAt(i64),
}

/// Records are numbered in the order they are accepted.
pub(crate) struct CallsAhead {
    step: Rc<CallStep>,
    source: Rc<dyn SourceNode>,
    input: TopicPartition,
    generation: i64,
    runner: Option<Arc<dyn CallRunner>>,
    /// The first records of the queue.
    records: VecDeque<Waiting>,
    /// The number of the first of them.
    first: usize,
    /// The number of leading records that are settled.
    answered: usize,
    partition_time_ms: i64,
    /// Records by key. Only the first record of each lane is called.
    lanes: HashMap<Rc<[u8]>, VecDeque<usize>>,
    /// Records that only wait for a free slot. The oldest goes first, because all others eventually wait for it.
    ready: BTreeSet<usize>,
    places: BTreeMap<usize, Place>,
    paused_until_ms: Option<i64>,
    /// A pause was logged, and no call has succeeded since.
    pause_logged: bool,
    cache: ResultCache,
}

impl CallsAhead {
    pub(crate) fn new(
        step: Rc<CallStep>,
        source: Rc<dyn SourceNode>,
        input: TopicPartition,
        generation: i64,
        partition_time_ms: i64,
        runner: Option<Arc<dyn CallRunner>>,
    ) -> Self {
        CallsAhead {
            step,
            source,
            input,
            generation,
            runner,
            records: VecDeque::new(),
            first: 0,
            answered: 0,
            partition_time_ms,
            lanes: HashMap::new(),
            ready: BTreeSet::new(),
            places: BTreeMap::new(),
            paused_until_ms: None,
            pause_logged: false,
            cache: ResultCache::default(),
        }
    }

    /// Forgets the records before the queue's head, which has the offset `head`. Returns how many records it still knows.
    pub(crate) fn passed(&mut self, cx: &mut TaskContext, head: Option<i64>) -> usize {
        while let Some(record) = self.records.front() {
            let offset = record.batch.offset(record.index);
            if Some(offset) == head {
                break;
            }
            // A failed record has held its lane until now: if the handler had stopped the thread, the call would be
            // repeated, and no later record may have overtaken it.
            if let Some(lane) = self.leave_lane(self.first) {
                self.serve_lane(cx, &lane, None);
            }
            // The source may have dropped it.
            self.step
                .outcomes
                .borrow_mut()
                .remove(&(Arc::clone(&self.input.topic), offset));
            self.records.pop_front();
            self.first += 1;
            self.answered = self.answered.saturating_sub(1);
        }
        self.records.len()
    }

    /// Accepts as many records as fit, collects results and starts calls. Returns how many records at the head of the
    /// queue may be processed.
    pub(crate) fn advance<'q>(
        &mut self,
        cx: &mut TaskContext,
        new: impl Iterator<Item = (&'q Rc<PartitionBatch>, usize)>,
    ) -> ProcessResult<usize> {
        let room = self
            .step
            .settings
            .calls
            .look_ahead_records
            .saturating_sub(self.records.len());
        for (batch, index) in new.take(room) {
            self.take_in(cx, batch, index)?;
        }
        self.paused_until_ms = self.paused_until_ms.filter(|until_ms| cx.now_ms < *until_ms);
        for number in self.places.keys().copied().collect::<Vec<_>>() {
            self.collect(cx, number);
        }
        while let Some(number) = self.next_to_call(cx.now_ms) {
            self.start(cx, number)?;
            self.collect(cx, number);
        }
        while self.records.get(self.answered).is_some_and(|record| record.is_settled) {
            self.answered += 1;
        }
        Ok(self.answered)
    }

    /// Returns when the next call times out, a retry is due or a pause ends (ms since the Unix epoch).
    pub(crate) fn next_due_ms(&self) -> Option<i64> {
        let due = self.places.values().map(|place| match place {
            Place::Calls(running, _) => running.deadline_ms,
            Place::RetriesAt(due_ms) => self.paused_until_ms.unwrap_or(*due_ms),
        });
        due.min()
    }

    fn take_in(&mut self, cx: &mut TaskContext, batch: &Rc<PartitionBatch>, index: usize) -> ProcessResult {
        let number = self.first + self.records.len();
        let mut record = Waiting {
            batch: Rc::clone(batch),
            index,
            times: RecordTimes {
                record_ms: batch.timestamp_ms(index),
                partition_ms: self.partition_time_ms,
                now_ms: cx.now_ms,
            },
            typed: None,
            lane: None,
            failures: 0,
            is_settled: false,
        };
        let read = self.read(cx, &record)?;
        let is_elsewhere =
            is_copy(batch.headers(index)) && !cx.routes_copy_to(&self.input.topic, (&**batch, index), &self.step.node);
        let lane = match is_elsewhere {
            true => Err("the call was not made for the copy from an earlier redrive; redrive the record again".into()),
            false => self.find_lane(&mut record, read),
        };
        self.records.push_back(record);
        match lane {
            Err(error) => self.settle(number, Err(error)),
            Ok(None) if self.step.lookup_key.is_some() => self.settle(number, Ok(None)),
            Ok(None) => {
                self.ready.insert(number);
            }
            Ok(Some(lane)) => {
                let members = self.lanes.entry(Rc::clone(&lane)).or_default();
                members.push_back(number);
                if members.len() == 1 {
                    self.serve_lane(cx, &lane, None);
                }
            }
        }
        Ok(())
    }

    fn find_lane(&mut self, record: &mut Waiting, read: Option<Read>) -> Result<Option<Rc<[u8]>>, BoxError> {
        let (typed, time_ms) = read.ok_or(UNREAD)?;
        self.partition_time_ms = self.partition_time_ms.max(time_ms);
        record.lane = match &self.step.lookup_key {
            Some(key) => catch_user(|| key(&*typed))??.map(Rc::from),
            None => record.batch.key(record.index).map(Rc::from),
        };
        record.typed = Some(typed);
        Ok(record.lane.clone())
    }

    /// Returns `None` for a bad record. An unavailable serde stops the thread, because the record may be valid and
    /// would otherwise be treated as a failed call.
    fn read(&self, cx: &TaskContext, waiting: &Waiting) -> ProcessResult<Option<Read>> {
        let Some(record) = &waiting.batch.get(waiting.index) else {
            return Ok(None);
        };
        let raw = RawRecord {
            record,
            topic_partition: &self.input,
        };
        let read = catch_user(|| self.source.preview(raw, waiting.times)).unwrap_or(Ok(None));
        read.or_else(|error| {
            let place = FailurePlace::Record {
                topic_partition: self.input.clone(),
                offset: record.offset,
            };
            Error::if_unavailable(cx.task(), place, &error).map_or(Ok(None), Err)
        })
    }

    /// Handles a lane's new first record. Records that need no call get their result from the cache, or from `fresh`,
    /// which is valid for record numbers below its own.
    fn serve_lane(&mut self, cx: &mut TaskContext, lane: &Rc<[u8]>, fresh: Option<(&Rc<dyn Any>, usize)>) {
        while let Some(&number) = self.lanes.get(lane).and_then(VecDeque::front) {
            let shared = fresh
                .filter(|(_, below)| number < *below)
                .map(|(answer, _)| Rc::clone(answer));
            let Some(answer) = shared.or_else(|| self.cache.get(lane, cx.now_ms)) else {
                self.ready.insert(number);
                return;
            };
            cx.counters.lookup_hits += 1;
            self.settle(number, Ok(Some(answer)));
            self.leave_lane(number);
        }
    }

    /// Removes the first record from its lane and returns the lane.
    fn leave_lane(&mut self, number: usize) -> Option<Rc<[u8]>> {
        let lane = self.record(number)?.lane.take()?;
        let members = self.lanes.get_mut(&lane)?;
        members.pop_front();
        if members.is_empty() {
            self.lanes.remove(&lane);
        }
        Some(lane)
    }

    fn next_to_call(&mut self, now_ms: i64) -> Option<usize> {
        if self.paused_until_ms.is_some() {
            return None;
        }
        let is_due = |place: &Place| matches!(place, Place::RetriesAt(due_ms) if *due_ms <= now_ms);
        let retry = self
            .places
            .iter()
            .find(|(_, place)| is_due(place))
            .map(|(number, _)| *number);
        let has_room = self.places.len() < self.step.settings.calls.concurrency;
        match self.ready.first() {
            // A new call goes before the retry of a later record, which may pause the input repeatedly.
            Some(new) if has_room && retry.is_none_or(|retry| *new < retry) => self.ready.pop_first(),
            _ => retry,
        }
    }

    fn start(&mut self, cx: &mut TaskContext, number: usize) -> ProcessResult {
        let typed = self.record(number).and_then(|record| record.typed.take());
        let record = self.records.get(number - self.first);
        let record = record.ok_or_else(|| bug("a call was started for a record that is not queued"))?;
        // Serdes may block, so they run before the runner's context is entered.
        let typed = match typed {
            None => self.read(cx, record)?.map(|(typed, _)| typed),
            typed => typed,
        };
        let offset = record.batch.offset(record.index);
        let attempt = Attempt {
            event_id: in_generation(
                &EventId::of(Arc::clone(&self.input.topic), self.input.partition, offset),
                self.generation,
            ),
            number: u32::try_from(record.failures + 1).unwrap_or(u32::MAX),
        };
        let call = || typed.map_or_else(|| failed(UNREAD.into()), |typed| (self.step.call)(typed, attempt));
        let running = Running::start(
            call,
            self.step.settings.calls.timeout,
            self.runner.as_deref(),
            cx.now_ms,
        );
        cx.counters.calls += 1;
        self.places
            .insert(number, Place::Calls(running, self.first + self.records.len()));
        Ok(())
    }

    fn collect(&mut self, cx: &mut TaskContext, number: usize) {
        let Some(Place::Calls(running, below)) = self.places.get_mut(&number) else {
            return;
        };
        let Some(ended) = running.ended(self.runner.as_deref(), cx.now_ms) else {
            return;
        };
        let began = (running.began_ms, *below);
        self.places.remove(&number);
        match ended.map_err(|error| error.downcast::<PauseInput>()) {
            Ok(answer) => self.succeeded(cx, number, &Rc::from(answer as Box<dyn Any>), began),
            Err(Ok(pause)) => self.pause(cx, number, &pause),
            Err(Err(error)) => self.failed(cx, number, error),
        }
    }

    fn succeeded(
        &mut self,
        cx: &mut TaskContext,
        number: usize,
        answer: &Rc<dyn Any>,
        (began_ms, below): (i64, usize),
    ) {
        if self.paused_until_ms.is_none() && std::mem::take(&mut self.pause_logged) {
            tracing::info!(node = &*self.step.node, topic_partition = %self.input, "calls are succeeding again");
        }
        self.settle(number, Ok(Some(Rc::clone(answer))));
        let Some(lane) = self.leave_lane(number) else { return };
        let settings = &self.step.settings;
        let until_ms = began_ms.saturating_add(settings.time_to_live_ms);
        self.cache.put(&lane, answer, until_ms, settings.cache_rows);
        self.serve_lane(cx, &lane, self.step.lookup_key.is_some().then_some((answer, below)));
    }

    fn pause(&mut self, cx: &mut TaskContext, number: usize, pause: &PauseInput) {
        cx.counters.paused_calls += 1;
        if !std::mem::replace(&mut self.pause_logged, true) {
            let offset = self.record(number).map(|record| record.batch.offset(record.index));
            tracing::warn!(node = &*self.step.node, topic_partition = %self.input, offset, reason = pause.reason, "a call paused the input");
        }
        let until_ms = cx.now_ms.saturating_add(pause.pause_ms);
        self.paused_until_ms = self.paused_until_ms.max(Some(until_ms));
        self.places.insert(number, Place::RetriesAt(until_ms));
    }

    fn failed(&mut self, cx: &mut TaskContext, number: usize, error: BoxError) {
        cx.counters.failed_calls += 1;
        let Some(record) = self.record(number) else { return };
        let (failed_before, offset) = (record.failures, record.batch.offset(record.index));
        record.failures += 1;
        let Some(delay_ms) = self.step.settings.calls.delay_ms(failed_before, &error) else {
            return self.settle(number, Err(error));
        };
        tracing::debug!(node = &*self.step.node, topic_partition = %self.input, offset, error = %crate::text::Abridged(&error), delay_ms, "retrying a failed call");
        self.places
            .insert(number, Place::RetriesAt(cx.now_ms.saturating_add(delay_ms)));
    }

    fn settle(&mut self, number: usize, outcome: Outcome) {
        let Some(record) = self.record(number) else { return };
        (record.is_settled, record.typed) = (true, None);
        let offset = record.batch.offset(record.index);
        self.step
            .outcomes
            .borrow_mut()
            .insert((Arc::clone(&self.input.topic), offset), outcome);
    }

    fn record(&mut self, number: usize) -> Option<&mut Waiting> {
        self.records.get_mut(number.checked_sub(self.first)?)
    }
}
