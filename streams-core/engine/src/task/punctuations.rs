//! Runs a task's punctuations, and closes its windows at the end of the input.

use super::Task;
use super::queue::PartitionQueue;
use crate::error::ProcessResult;
use crate::order::Timeline;
use crate::processor::{Callback, PunctuationQueue, PunctuationType, PunctuatorId, RecordContext};

impl Task {
    pub(super) fn punctuate_stream_time(&mut self) -> ProcessResult {
        if self.cx.punctuations.is_empty() || self.cx.stream_time_ms < 0 {
            return Ok(());
        }
        self.punctuate(Timeline::Task, PunctuationType::StreamTime, self.cx.stream_time_ms)
            .map(|_| ())
    }

    /// Runs the wall-clock punctuations that are due and returns their number.
    pub(crate) fn punctuate_wall_clock(&mut self, now_ms: i64) -> ProcessResult<usize> {
        self.cx.now_ms = now_ms;
        self.touched |= self.cx.check_problems();
        if self.cx.punctuations.is_empty() || self.has_remainder() {
            return Ok(0);
        }
        let span = self.span.clone();
        let _task = span.enter();
        self.advance_drained_time()?;
        self.punctuate(Timeline::Task, PunctuationType::WallClockTime, now_ms)
    }

    /// Notes that only the results of closing windows follow.
    pub(crate) fn end_input(&mut self) {
        self.cx.source.has_input_ended = true;
    }

    pub(crate) fn close_windows(&mut self) -> ProcessResult {
        let span = self.span.clone();
        let _task = span.enter();
        self.touched = true;
        self.cx.close_windows()
    }

    pub(super) fn has_waiting_input(&self) -> bool {
        let has_nothing = |queue: &PartitionQueue| queue.is_drained() || queue.held_until_ms().is_some();
        !self.queues.iter().all(has_nothing)
    }

    pub(super) fn punctuate(
        &mut self,
        timeline: Timeline,
        kind: PunctuationType,
        time_ms: i64,
    ) -> ProcessResult<usize> {
        self.run_punctuations(time_ms, |queue| queue.take_due(timeline, kind, time_ms))
    }

    pub(super) fn run_punctuations(
        &mut self,
        time_ms: i64,
        take_due: impl Fn(&mut PunctuationQueue) -> Option<(PunctuatorId, Callback)>,
    ) -> ProcessResult<usize> {
        let mut done = 0;
        while let Some((id, callback)) = take_due(&mut self.cx.punctuations) {
            self.cx.current = RecordContext::of_punctuation(time_ms);
            let started = self.cx.meters.recording.now_ns();
            let called = callback(&mut self.cx, id, time_ms).and_then(|()| self.cx.forward_bad_records());
            self.cx.unlogged()?;
            called?;
            let meters = &self.cx.meters;
            if let Some(took_ns) = meters.recording.since_ns(started) {
                meters.punctuations_ns.note(took_ns);
                meters.punctuating_ns.set(meters.punctuating_ns.get() + took_ns);
            }
            self.cx.counters.punctuations += 1;
            self.touched = true;
            done += 1;
        }
        self.cx.punctuations.all_succeeded();
        Ok(done)
    }

    /// Returns its schedules, with the punctuations that succeeded or failed.
    pub(crate) fn punctuations(&self) -> &PunctuationQueue {
        &self.cx.punctuations
    }
}
