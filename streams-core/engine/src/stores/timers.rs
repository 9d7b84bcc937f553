//! Durable timers by key, for processors.
//!
//! Each timer has two rows: `0 ++ id ++ key` holds `clock ++ time`, and `clock ++ time ++ id ++ key` sorts the timers of a clock.
//! The second is written before the first and deleted after it, so a changelog that a crash has cut off loses no timer.

pub(crate) mod expiry;

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::ops::Bound;
use std::rc::Rc;

use streams_state::Direction;

use super::bytes::ByteRows;
use super::key_check::KeyCheck;
use super::managed::{ManagedStore, StoreBuilder};
use super::queue_front::QueueFront;
use crate::Headers;
use crate::error::{BoxError, ProcessResult};
use crate::processor::{Lookahead, PunctuationType, PunctuatorId, ReadAhead, SOON_MS, TaskContext, operator};
use crate::serde::SharedSerde;

/// The length of `clock ++ time`, and of `0 ++ id`.
const PREFIX: usize = 9;
/// A task can commit after this many timers, even if more are due at the same time.
pub(crate) const TIMERS_PER_STEP: u64 = 16;

/// When a timer fires. Times are milliseconds since the Unix epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Timer {
    /// The clock: event time (`StreamTime`) or the wall clock.
    pub clock: PunctuationType,
    /// The time at which it is due.
    pub at_ms: i64,
    /// Distinguishes the timers of one key. The default is 0.
    pub id: i64,
}

impl Timer {
    /// Returns a timer that fires when the processor's watermark reaches `at_ms`, before the first record of that time. In
    /// arrival order it fires after the record that advances the task's stream time to `at_ms`.
    #[must_use]
    pub fn event_time(at_ms: i64) -> Self {
        Timer {
            clock: PunctuationType::StreamTime,
            at_ms: at_ms.max(0),
            id: 0,
        }
    }

    /// Returns a timer that fires when the wall clock reaches `at_ms`, or as soon as its task runs after that.
    #[must_use]
    pub fn wall_clock(at_ms: i64) -> Self {
        Timer {
            clock: PunctuationType::WallClockTime,
            ..Self::event_time(at_ms)
        }
    }

    /// Sets the id, for a key with several timers: the start of a billing period, for example.
    #[must_use]
    pub fn with_id(self, id: i64) -> Self {
        Timer { id, ..self }
    }

    fn due(self) -> Vec<u8> {
        [&[tag(self.clock)][..], &self.at_ms.to_be_bytes()].concat()
    }

    fn decode(due: &[u8], id: i64) -> Option<Self> {
        let (&clock, time) = due.split_first()?;
        let clock = CLOCKS.into_iter().find(|known| tag(*known) == clock)?;
        Some(Timer {
            clock,
            at_ms: i64::from_be_bytes(time.try_into().ok()?),
            id,
        })
    }
}

const CLOCKS: [PunctuationType; 2] = [PunctuationType::StreamTime, PunctuationType::WallClockTime];

fn tag(clock: PunctuationType) -> u8 {
    match clock {
        PunctuationType::StreamTime => 1,
        PunctuationType::WallClockTime => 2,
    }
}

/// The timers of one processor in one task. They are committed with the task's offsets and restored from a changelog.
pub struct TimerStore<K> {
    key: SharedSerde<K>,
    keys: KeyCheck,
    rows: ByteRows,
    /// One for each clock, once a processor has attached itself.
    alarms: RefCell<Vec<Alarm>>,
    /// The first sorted rows of each clock.
    event_time_front: RefCell<QueueFront>,
    wall_clock_front: RefCell<QueueFront>,
    /// The timer that is firing, with its row's key.
    firing: Cell<Option<(Timer, Vec<u8>)>>,
    reached_ms: Cell<i64>,
}

/// Wakes the processor for the first timer of a clock.
struct Alarm {
    clock: PunctuationType,
    schedule: PunctuatorId,
    /// How long after its time a timer fires, because operators upstream buffer records.
    hold_ms: i64,
    /// No sorted row is below this key. Searches start here, so that they do not pass the tombstones of fired timers.
    from: Vec<u8>,
    lookahead: Lookahead,
}

impl<K: 'static> TimerStore<K> {
    /// Sets a timer for `key`, replacing the one with the same id. A timer whose time has passed fires after the current record.
    ///
    /// # Errors
    /// When the key is null, the store cannot be written, or a firing timer is set again without a later time.
    pub fn set(&self, cx: &mut TaskContext, key: &K, timer: Timer) -> Result<(), BoxError> {
        let (name, row) = (&self.rows.base.name, self.row_key(cx, key, timer.id)?);
        let firing = self.firing.take();
        let repeats = firing.as_ref().is_some_and(|(fired, fired_row)| {
            *fired_row == row && fired.clock == timer.clock && timer.at_ms <= fired.at_ms
        });
        self.firing.set(firing);
        if repeats {
            return Err(format!(
                "a timer of {name} was set again for {} and would fire forever; set a later time",
                timer.at_ms
            )
            .into());
        }
        let mut alarms = self.alarms.borrow_mut();
        let Some(alarm) = alarms.iter_mut().find(|alarm| alarm.clock == timer.clock) else {
            let reason =
                format!("the timers of {name} would never fire: its key type must be that of the processor's input");
            return Err(operator::failed_for_good(cx, name, &reason));
        };
        let old = self.rows.get(cx, &row)?;
        Ok(self.replace(cx, alarm, &row, old, timer)?)
    }

    /// Writes a timer. `old` is the current value of its `row`.
    fn replace(
        &self,
        cx: &mut TaskContext,
        alarm: &mut Alarm,
        row: &[u8],
        old: Option<Vec<u8>>,
        timer: Timer,
    ) -> ProcessResult {
        let due = timer.due();
        if old.as_ref() == Some(&due) {
            return Ok(());
        }
        let sorted = sorted_key(&due, row);
        self.write(cx, &sorted, Some(&[1]))?;
        self.write(cx, row, Some(&due))?;
        if let Some(old) = old {
            self.write(cx, &sorted_key(&old, row), None)?;
        }
        cx.punctuations
            .wake_by(alarm.schedule, timer.at_ms.saturating_add(alarm.hold_ms));
        if sorted < alarm.from {
            alarm.from = sorted;
        }
        Ok(())
    }

    /// Returns the timer of `key` with this id.
    ///
    /// # Errors
    /// When the key is null, or the store cannot be read.
    pub fn get(&self, cx: &mut TaskContext, key: &K, id: i64) -> Result<Option<Timer>, BoxError> {
        let due = self.rows.get(cx, &self.row_key(cx, key, id)?)?;
        Ok(due.map(|due| self.decode(cx, &due, id)).transpose()?)
    }

    /// Returns the due time, the id and the record key in a sorted key.
    fn split<'k>(&self, cx: &mut TaskContext, sorted: &'k [u8]) -> ProcessResult<(&'k [u8], &'k [u8; 8], &'k [u8])> {
        let parts = sorted.split_first_chunk::<PREFIX>().and_then(|(due, rest)| {
            let (id, key) = rest.split_first_chunk()?;
            Some((&due[..], id, key))
        });
        parts.ok_or_else(|| self.rows.corrupted(cx, "the key of a timer is too short"))
    }

    /// Cancels the timer of `key` with this id, if there is one.
    ///
    /// # Errors
    /// When the key is null, or the store cannot be written.
    pub fn cancel(&self, cx: &mut TaskContext, key: &K, id: i64) -> Result<(), BoxError> {
        let row = self.row_key(cx, key, id)?;
        if let Some(due) = self.rows.get(cx, &row)? {
            self.write(cx, &row, None)?;
            self.write(cx, &sorted_key(&due, &row), None)?;
        }
        Ok(())
    }

    /// Makes `wake` run whenever a timer may be due, with the clock and its time. Returns `false` if the store is attached already.
    pub(crate) fn attach(
        &self,
        cx: &mut TaskContext,
        node: &str,
        wake: impl Fn(&mut TaskContext, PunctuationType, i64) -> ProcessResult + Clone + 'static,
    ) -> ProcessResult<bool> {
        if !self.alarms.borrow().is_empty() {
            return Ok(false);
        }
        for clock in CLOCKS {
            let wake = wake.clone();
            self.add_alarm(cx, node, clock, 0, move |cx, time_ms| wake(cx, clock, time_ms));
            self.take_due(cx, clock, -1)?;
        }
        Ok(true)
    }

    /// Makes `wake` run `delay_ms` after a timer of `clock` may be due, with the time up to which timers are.
    fn add_alarm(
        &self,
        cx: &mut TaskContext,
        node: &str,
        clock: PunctuationType,
        delay_ms: i64,
        wake: impl Fn(&mut TaskContext, i64) -> ProcessResult + 'static,
    ) -> PunctuatorId {
        let order = cx.source.plan.as_ref().filter(|_| clock == PunctuationType::StreamTime);
        let hold_ms = delay_ms.saturating_add(order.map_or(0, |order| order.declared_hold_ms(node)));
        let callback = move |cx: &mut TaskContext, _, time_ms: i64| wake(cx, time_ms.saturating_sub(hold_ms));
        let schedule = cx.punctuations.add_alarm(clock, Rc::new(callback));
        let timeline = cx.source.timeline_of(node);
        cx.punctuations.start(schedule, timeline, cx.source.time_of(timeline));
        self.alarms.borrow_mut().push(Alarm {
            clock,
            schedule,
            hold_ms,
            from: vec![tag(clock)],
            lookahead: Lookahead::default(),
        });
        schedule
    }

    /// Reads the rows of the timers that are due soon after `time_ms`, and lets `request` add those that a timer's key
    /// and time will need.
    pub(crate) fn read_ahead(
        &self,
        cx: &mut TaskContext,
        clock: PunctuationType,
        time_ms: i64,
        request: &dyn Fn(&mut ReadAhead<'_>, &K, i64),
    ) -> ProcessResult {
        let mut alarms = self.alarms.borrow_mut();
        let Some(alarm) = alarms.iter_mut().find(|alarm| alarm.clock == clock) else {
            return Ok(());
        };
        let Some(timers) = alarm.lookahead.next_scan(cx) else {
            return Ok(());
        };
        let at_ms = time_ms.max(0).saturating_add(SOON_MS);
        let end = Timer { clock, at_ms, id: 0 }.due();
        if end <= alarm.from {
            return Ok(());
        }
        let sorted = self.rows.range(
            cx,
            Bound::Included(&alarm.from),
            Bound::Excluded(&end),
            Direction::Forward,
        )?;
        let mut found = 0;
        for row in sorted.take(timers.end).skip(timers.start) {
            found += 1;
            let (sorted, _) = self.rows.state(cx, row)?;
            let (due, id, key) = self.split(cx, &sorted)?;
            if let (Some(timer), Ok(decoded)) = (Timer::decode(due, 0), self.rows.decode(cx, &*self.key, key)) {
                let mut rows = ReadAhead { cx };
                rows.requests().row(self.rows.base.id, &[&[0][..], id, key].concat());
                request(&mut rows, &decoded, timer.at_ms);
            }
        }
        alarm.lookahead.submit_scan(cx, &timers, found);
        Ok(())
    }

    /// Removes and returns the first timer that is due at `time_ms`. If there is none, sets the alarm for the next.
    pub(crate) fn take_due(
        &self,
        cx: &mut TaskContext,
        clock: PunctuationType,
        time_ms: i64,
    ) -> ProcessResult<Option<(K, Timer)>> {
        self.firing.set(None);
        if clock == PunctuationType::StreamTime {
            self.reached_ms.set(time_ms);
        }
        let mut alarms = self.alarms.borrow_mut();
        let Some(alarm) = alarms.iter_mut().find(|alarm| alarm.clock == clock) else {
            return Ok(None);
        };
        loop {
            let Some(sorted) = self.first_sorted(cx, alarm)? else {
                alarm.lookahead.finish(cx);
                return Ok(None);
            };
            let (due, id, key) = self.split(cx, &sorted)?;
            let timer = self.decode(cx, due, i64::from_be_bytes(*id))?;
            (*sorted).clone_into(&mut alarm.from);
            if timer.at_ms > time_ms {
                if timer.at_ms >= time_ms.saturating_add(SOON_MS) {
                    alarm.lookahead.finish(cx);
                }
                cx.punctuations
                    .wake_by(alarm.schedule, timer.at_ms.saturating_add(alarm.hold_ms));
                return Ok(None);
            }
            alarm.lookahead.pop();
            let row = [&[0][..], id, key].concat();
            let is_current = self.rows.get(cx, &row)?.as_deref() == Some(due);
            if is_current {
                self.write(cx, &row, None)?;
            }
            self.write(cx, &sorted, None)?;
            if is_current {
                self.firing.set(Some((timer, row)));
                return Ok(Some((self.rows.decode(cx, &*self.key, key)?, timer)));
            }
        }
    }

    /// Returns the key of a clock's first sorted row.
    fn first_sorted(&self, cx: &mut TaskContext, alarm: &Alarm) -> ProcessResult<Option<Box<[u8]>>> {
        let mut front = match alarm.clock {
            PunctuationType::StreamTime => self.event_time_front.borrow_mut(),
            PunctuationType::WallClockTime => self.wall_clock_front.borrow_mut(),
        };
        let (start, end) = ([tag(alarm.clock)], [tag(alarm.clock) + 1]);
        let first = front.first_from(&start, || self.rows.queued(cx, &alarm.from, Bound::Excluded(&end)))?;
        Ok(first.map(|row| row.key.clone()))
    }

    fn row_key(&self, cx: &TaskContext, key: &K, id: i64) -> Result<Vec<u8>, BoxError> {
        let key = self
            .rows
            .base
            .encode_checked_key(cx, &self.keys, &self.key, key)?
            .ok_or("a timer's key must not be null")?;
        Ok(timer_row(id, &key))
    }

    fn decode(&self, cx: &TaskContext, due: &[u8], id: i64) -> ProcessResult<Timer> {
        Timer::decode(due, id).ok_or_else(|| self.rows.corrupted(cx, "a row is not a timer"))
    }

    fn write(&self, cx: &mut TaskContext, key: &[u8], value: Option<&[u8]>) -> ProcessResult {
        self.rows.put(cx, key, value)?;
        self.event_time_front.borrow_mut().write(key, value);
        self.wall_clock_front.borrow_mut().write(key, value);
        // Brokers reject the timer's own time if it is far ahead.
        self.rows.log(cx, key, value, cx.now_ms(), Headers::empty())
    }
}

/// Creates the store of a task. `base` must name a key-value store without timestamps.
pub fn new_timer_store<K: 'static>(base: StoreBuilder, key: SharedSerde<K>) -> TimerStore<K> {
    TimerStore {
        key,
        keys: KeyCheck::of::<K>(),
        rows: ByteRows::new(base),
        alarms: RefCell::default(),
        event_time_front: RefCell::default(),
        wall_clock_front: RefCell::default(),
        firing: Cell::default(),
        reached_ms: Cell::new(0),
    }
}

/// Returns the record key within the key of a row.
#[must_use]
pub fn timer_record_key(row: &[u8]) -> Option<&[u8]> {
    row.get(if row.first() == Some(&0) { PREFIX } else { PREFIX + 8 }..)
}

/// Returns the event time up to which timers last fired. It can be ahead of a late record's watermark.
#[must_use]
pub fn timers_reached_ms<K: 'static>(timers: &TimerStore<K>) -> i64 {
    timers.reached_ms.get()
}

/// Returns the first `limit` event-time timers that are set for a time before `time_ms`.
///
/// # Errors
/// When the store cannot be read.
pub fn timers_before<K: 'static>(
    timers: &TimerStore<K>,
    cx: &mut TaskContext,
    time_ms: i64,
    limit: usize,
) -> Result<Vec<(K, Timer)>, BoxError> {
    let (alarms, end) = (timers.alarms.borrow(), Timer::event_time(time_ms).due());
    let is_earlier = |alarm: &&Alarm| alarm.clock == PunctuationType::StreamTime && alarm.from < end;
    let Some(alarm) = alarms.iter().find(is_earlier) else {
        return Ok(Vec::new());
    };
    let (lower, upper) = (Bound::Included(&*alarm.from), Bound::Excluded(&*end));
    let rows = timers.rows.range(cx, lower, upper, Direction::Forward)?.take(limit);
    let keys: Result<Vec<_>, _> = rows.map(|row| row.map(|(sorted, _)| sorted.to_vec())).collect();
    let mut found = Vec::new();
    for sorted in timers.rows.state(cx, keys)? {
        let (due, id, key) = timers.split(cx, &sorted)?;
        found.push((
            timers.rows.decode(cx, &*timers.key, key)?,
            timers.decode(cx, due, i64::from_be_bytes(*id))?,
        ));
    }
    Ok(found)
}

fn timer_row(id: i64, key: &[u8]) -> Vec<u8> {
    [&[0][..], &id.to_be_bytes(), key].concat()
}

fn sorted_key(due: &[u8], row: &[u8]) -> Vec<u8> {
    [due, row.get(1..).unwrap_or_default()].concat()
}

impl<K: 'static> ManagedStore for TimerStore<K> {
    fn as_any(self: Rc<Self>) -> Rc<dyn Any> {
        self
    }
}
