//! Selects an ordered task's next record or timer, or finds the input that it has to wait for.

use super::{Input, Next, Order, TimelineState};
use crate::TopicPartition;
use crate::order::{MaxLeads, Timeline};
use crate::task::queue::PartitionQueue;
use crate::task::reorder::{Polled, offset_of};

/// The first record of a queue.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Head {
    time_ms: i64,
    rank: i64,
    queue: usize,
}

/// A record or timer that may be next.
#[derive(Clone, Copy)]
struct Candidate<'a> {
    timeline: Timeline,
    max_leads: &'a MaxLeads,
    /// It is older than its source time, so it can change what even a versioned table gives for an earlier time.
    is_backdated: bool,
}

impl<'a> Candidate<'a> {
    fn head_of(input: &'a Input, queue: &PartitionQueue) -> Self {
        let is_older = |time_ms| time_ms < queue.source_time_ms();
        Candidate {
            timeline: input.timeline,
            max_leads: &input.max_leads,
            is_backdated: !input.max_leads.is_empty() && queue.head_timestamp_ms.is_some_and(is_older),
        }
    }

    /// Returns the source time up to which it can run, if another timeline's results from `pending_ms` on are still to come.
    fn limit_ms(self, other: Timeline, pending_ms: i64) -> i64 {
        match self.max_leads.get(&other) {
            None => i64::MAX,
            Some(_) if self.is_backdated => pending_ms,
            Some(lead_ms) => pending_ms.saturating_add(*lead_ms),
        }
    }
}

/// What the last poll says about an input, as far as it concerns a candidate.
struct Reach<'a> {
    watermark_ms: i64,
    highest_ms: i64,
    ends: &'a [i64],
}

impl Order {
    /// Returns the watermark that the last poll has given an input, and that poll.
    pub(super) fn polled<'a>(&'a self, at: usize, queue: &'a PartitionQueue) -> Option<(i64, &'a Polled)> {
        if queue.buffered() > 0 {
            return None;
        }
        if let Some(reorder) = &queue.reorder {
            return reorder.polled();
        }
        let polled = self.inputs.get(at)?.polled.as_ref()?;
        (queue.position() >= *polled.ends.get(at)?).then_some((polled.watermark_ms, polled))
    }

    fn reach<'a>(&'a self, at: usize, queue: &'a PartitionQueue, candidate: Candidate<'_>) -> Option<Reach<'a>> {
        let (watermark_ms, polled) = self.polled(at, queue)?;
        let timeline = self.inputs.get(at)?.timeline;
        let mut reach = Reach {
            watermark_ms,
            highest_ms: polled.highest_ms,
            ends: &polled.ends,
        };
        if let Some(outside) = polled.outside.filter(|_| timeline != candidate.timeline) {
            reach.highest_ms = outside.highest_ms;
            if !queue.is_reordering() {
                reach.watermark_ms = watermark_ms.max(outside.watermark_ms);
            }
            if !outside.may_overtake {
                reach.watermark_ms = reach.watermark_ms.min(candidate.limit_ms(timeline, watermark_ms));
            }
        }
        Some(reach)
    }

    fn first(&self, queues: &[PartitionQueue]) -> Option<Head> {
        let filled = self.ranked(queues).filter(|(_, _, queue)| queue.buffered() > 0);
        filled
            .map(|(at, rank, queue)| Head {
                time_ms: queue.source_time_ms(),
                rank,
                queue: at,
            })
            .min()
    }

    /// Returns the index of an input that can still deliver a record before the given head.
    fn blocker(&self, queues: &[PartitionQueue], head: Head) -> Option<usize> {
        let first = queues.get(head.queue).filter(|_| queues.len() > 1)?;
        let (batch, index) = first.head()?;
        let candidate = Candidate::head_of(self.inputs.get(head.queue)?, first);
        for (at, rank, queue) in self.ranked(queues) {
            let is_after = |time_ms| (time_ms, rank) >= (head.time_ms, head.rank);
            let is_passed = |reach: Reach<'_>| {
                is_after(reach.watermark_ms)
                    && reach
                        .ends
                        .get(head.queue)
                        .is_some_and(|end| offset_of(batch, index) < *end)
            };
            if !is_after(queue.source_time_ms()) && !self.reach(at, queue, candidate).is_some_and(is_passed) {
                return Some(at);
            }
        }
        self.input_of_earlier_results(queues, candidate, head.time_ms)
    }

    /// Returns the timelines that have a timer whose results must not see the effects of a candidate at `time_ms`.
    fn earlier_results(&self, candidate: Candidate<'_>, time_ms: i64) -> impl Iterator<Item = Timeline> {
        let is_earlier =
            move |state: &&TimelineState| candidate.limit_ms(state.id, state.timer_ms) <= time_ms.min(i64::MAX - 1);
        self.timelines.iter().filter(is_earlier).map(|state| state.id)
    }

    /// Returns the index of an input that has to advance before those results are emitted.
    fn input_of_earlier_results(
        &self,
        queues: &[PartitionQueue],
        candidate: Candidate<'_>,
        time_ms: i64,
    ) -> Option<usize> {
        for timeline in self.earlier_results(candidate, time_ms) {
            for (at, queue) in self.inputs_of(timeline, queues) {
                let outside = self.polled(at, queue).and_then(|(_, polled)| polled.outside);
                if !outside.is_some_and(|outside| outside.may_overtake) {
                    return Some(at);
                }
            }
        }
        None
    }

    /// Returns whether processing the head of a queue changes what a pending result will look up. A result that comes from
    /// another task notices that itself, unless the update is backdated.
    pub(super) fn overtakes_results(&self, queues: &[PartitionQueue], input: &Input, queue: &PartitionQueue) -> bool {
        if input.max_leads.is_empty() {
            return false;
        }
        let (candidate, time_ms) = (Candidate::head_of(input, queue), queue.source_time_ms());
        for timeline in input.max_leads.keys().filter(|_| candidate.is_backdated) {
            for (at, other) in self.inputs_of(*timeline, queues) {
                if self
                    .polled(at, other)
                    .is_some_and(|(pending_ms, _)| pending_ms.max(other.source_time_ms()) < time_ms)
                {
                    return true;
                }
            }
        }
        self.earlier_results(candidate, time_ms).next().is_some()
    }

    /// Returns whether the first record waits for results that only new input can make due, which may take hours.
    pub(super) fn waits_for_new_input(&self, queues: &[PartitionQueue]) -> bool {
        if self.timelines.len() == 1 || !self.is_blocked || queues.iter().any(PartitionQueue::is_reordering) {
            return false;
        }
        let Some(head) = self.first(queues) else { return false };
        let (Some(input), Some(first)) = (self.inputs.get(head.queue), queues.get(head.queue)) else {
            return false;
        };
        for state in &self.timelines {
            for (at, queue) in self.inputs_of(state.id, queues) {
                let Some((watermark_ms, polled)) = self.polled(at, queue) else {
                    continue;
                };
                let pending_ms = watermark_ms.min(state.timer_ms);
                let is_quiet = pending_ms > polled.highest_ms
                    && polled
                        .outside
                        .is_some_and(|outside| outside.watermark_ms >= head.time_ms && !outside.may_overtake);
                if is_quiet && Candidate::head_of(input, first).limit_ms(state.id, pending_ms) < head.time_ms {
                    return true;
                }
            }
        }
        false
    }

    /// Returns the partition whose progress the task's unprocessed records are waiting for.
    pub(super) fn awaited(&self, queues: &[PartitionQueue]) -> Option<TopicPartition> {
        if self.is_ahead && queues.iter().any(|queue| queue.workable() > 0) {
            return self.peer_input.clone();
        }
        let at = match self.first(queues) {
            Some(first) => self.blocker(queues, first)?,
            None => queues.iter().position(PartitionQueue::is_reordering)?,
        };
        let upstream = self.inputs.get(at)?.upstream.clone();
        upstream.or_else(|| Some(queues.get(at)?.topic_partition.clone()))
    }

    pub(super) fn next(&self, queues: &[PartitionQueue]) -> Option<Next> {
        let take = |at: usize| {
            let queue = queues.get(at).filter(|queue| queue.ready() > 0)?;
            Some(queue.head_source_ms.map_or(Next::ReadHead(at), |_| Next::Record(at)))
        };
        let (due_ms, is_all_cyclic) = (self.timer_ms(), self.is_all_cyclic());
        if is_all_cyclic && due_ms < i64::MAX && queues.iter().any(|queue| queue.source_time_ms() >= due_ms) {
            return Some(Next::Timers(Timeline::Task, due_ms));
        }
        let mut cyclic = self.inputs.iter().enumerate().filter(|(_, input)| input.rank.is_none());
        if let Some(next) = cyclic.find_map(|(at, _)| take(at)) {
            return Some(next);
        }
        if is_all_cyclic {
            return None;
        }
        let head = self.first(queues).filter(|head| self.blocker(queues, *head).is_none());
        if let Some(head) = head.filter(|head| head.time_ms < due_ms) {
            return take(head.queue);
        }
        let due = self.timelines.iter().filter(|state| self.is_due(state, queues, head));
        if let Some(state) = due.min_by_key(|state| state.timer_ms) {
            return Some(Next::Timers(state.id, state.timer_ms));
        }
        let head = head?;
        if self.timelines.iter().any(|state| self.passes_timer(head, state)) {
            return None;
        }
        take(head.queue)
    }

    /// Returns whether a record would advance a timeline to its timer.
    fn passes_timer(&self, head: Head, state: &TimelineState) -> bool {
        head.time_ms >= state.timer_ms && self.advances(head.queue, state.id)
    }

    /// Returns whether a timeline's timer can fire. `head` is the next record, if no input can deliver an earlier one.
    fn is_due(&self, state: &TimelineState, queues: &[PartitionQueue], head: Option<Head>) -> bool {
        let due_ms = state.timer_ms;
        let candidate = Candidate {
            timeline: state.id,
            max_leads: &state.max_leads,
            is_backdated: false,
        };
        if due_ms == i64::MAX || self.input_of_earlier_results(queues, candidate, due_ms - 1).is_some() {
            return false;
        }
        // Without a record, an idle input advances time only as far as some connected input or the log has reached.
        let has_record = head.is_some_and(|head| self.passes_timer(head, state));
        let is_reached = |reach: Reach<'_>| reach.watermark_ms >= due_ms && (has_record || reach.highest_ms >= due_ms);
        self.ranked(queues).all(|(at, _, queue)| {
            queue.source_time_ms() >= due_ms || self.reach(at, queue, candidate).is_some_and(is_reached)
        })
    }
}
