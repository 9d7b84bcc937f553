//! Finds the offsets below which window changelogs hold only expired rows, in event-time and log-time order. In every order,
//! reports to standbys which windows have expired: only the operators know that.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use streams_state::StoreKind;

use super::{Task, TaskInput};
use crate::TopicPartition;
use crate::codec::{CommitMetadata, MetadataKey};
use crate::error::{Error, ProcessResult};
use crate::processor::{TaskContext, operator};

/// The number of marks within the time for which a changelog keeps a row.
const MARKS: i64 = 100;

pub(super) struct ChangelogPurge {
    margin_ms: i64,
    /// By store: changelog offsets, each with a time that no window below it starts after.
    marks: BTreeMap<Arc<str>, VecDeque<(i64, i64)>>,
    purgeable: BTreeMap<TopicPartition, i64>,
    /// By store, as of the last epoch: rows before this time have expired.
    needed_from_ms: BTreeMap<Arc<str>, i64>,
    /// The earliest of those times, if every windowed store has one.
    earliest_needed_ms: Option<i64>,
}

impl ChangelogPurge {
    /// Continues from the committed marks.
    pub(super) fn restore(margin_ms: i64, cx: &TaskContext, inputs: &[TaskInput]) -> Self {
        let committed = |store: &Arc<str>| {
            let topic_id = cx.state.store_metadata(cx.state.store_id(store)?)?.changelog_topic_id?;
            let mark = inputs
                .iter()
                .find_map(|input| input.metadata()?.purge_mark(store, topic_id))?;
            // 0.1.4 could take a `held` entry for a time, and such a mark never expires.
            (mark.1 < i64::MAX / 2).then(|| (Arc::clone(store), VecDeque::from([mark])))
        };
        let stores = cx.source.plan.iter().flat_map(|order| &order.purged_stores);
        ChangelogPurge {
            margin_ms,
            marks: stores.filter_map(committed).collect(),
            purgeable: BTreeMap::new(),
            needed_from_ms: BTreeMap::new(),
            earliest_needed_ms: None,
        }
    }

    /// Takes the times of the closing epoch. A store without a time needs all its windows.
    pub(super) fn set_needed_from(&mut self, cx: &TaskContext, needed_from_ms: BTreeMap<Arc<str>, i64>) {
        let mut needed_ms = i64::MAX;
        for (_, spec) in cx.state.specs() {
            if matches!(spec.kind, StoreKind::Window { .. } | StoreKind::Session { .. }) {
                needed_ms = needed_ms.min(needed_from_ms.get(&*spec.name).copied().unwrap_or(0));
            }
        }
        self.earliest_needed_ms = (needed_ms < i64::MAX).then_some(needed_ms);
        self.needed_from_ms = needed_from_ms;
    }

    /// Adds the time from which standbys keep each store's windows. They have the margin of the changelog.
    pub(super) fn report_to_standbys(&self, metadata: &mut CommitMetadata) {
        for (store, needed_ms) in &self.needed_from_ms {
            if *needed_ms > self.margin_ms {
                metadata.raise(
                    &MetadataKey::KeptFrom.with(store),
                    needed_ms.saturating_sub(self.margin_ms),
                );
            }
        }
    }

    /// Adds the earliest of those times, for a commit without room for all.
    pub(super) fn report_minimum(&self, metadata: &mut CommitMetadata) {
        if let Some(needed_ms) = self.earliest_needed_ms.filter(|needed_ms| *needed_ms > self.margin_ms) {
            metadata.set_if_they_fit(&[(MetadataKey::KeptFrom.text(), needed_ms.saturating_sub(self.margin_ms))]);
        }
    }

    /// Adds each store's oldest mark to a commit. However often the task restarts, a row is then kept at most twice as long.
    pub(super) fn save(&self, metadata: &mut CommitMetadata) {
        for (store, marks) in &self.marks {
            marks
                .front()
                .into_iter()
                .for_each(|mark| metadata.mark_purge(store, *mark));
        }
    }
}

/// The times of a task's windowed stores at the end of an epoch.
#[derive(Clone, Debug, Default)]
pub(super) struct WindowTimes {
    /// No window starts, and no session ends, after this time.
    latest_ms: i64,
    /// By store: rows before this time have expired.
    needed_from_ms: BTreeMap<Arc<str>, i64>,
}

/// Returns whether an entry of the offset metadata can be an event time. Those with a slash are reports for tools.
fn is_event_time(key: &str) -> bool {
    let clock = MetadataKey::Held.suffix_of(key);
    let is_held = clock.is_some_and(|clock| clock.starts_with(MetadataKey::Clock.text()));
    !key.contains('/') && !is_held && !MetadataKey::is_for_deploys(key)
}

impl Task {
    pub(super) fn window_times(&mut self) -> ProcessResult<WindowTimes> {
        let Some(order) = self
            .cx
            .source
            .plan
            .clone()
            .filter(|order| !order.purged_stores.is_empty())
        else {
            return Ok(WindowTimes::default());
        };
        let mut needed_from_ms = self.purge.needed_from_ms.clone();
        needed_from_ms.retain(|store, _| order.purged_stores.contains(store));
        let clocks = self.cx.operator_times().filter(|(key, _)| is_event_time(key));
        let mut latest_ms = clocks.fold(self.cx.stream_time_ms, |latest_ms, (_, time_ms)| latest_ms.max(time_ms));
        // In log-time order, the clocks do not follow a record that is ahead.
        for store in needed_from_ms.keys().filter(|_| self.cx.source.cutover_ms.is_some()) {
            if let Some(id) = self.cx.state.store_id(store) {
                let newest_ms = self.cx.state.latest_window_ms(id);
                latest_ms = latest_ms.max(newest_ms.map_err(|source| Error::state(self.id, source))?);
            }
        }
        Ok(WindowTimes {
            latest_ms: latest_ms.saturating_add(1),
            needed_from_ms,
        })
    }

    /// Notes what can be purged now that the epoch with these times is applied.
    pub(super) fn note_expired(&mut self, times: &WindowTimes) {
        for (store, needed_ms) in &times.needed_from_ms {
            let state = &self.cx.state;
            let Some(known) = state.store_id(store).and_then(|id| state.store_metadata(id)) else {
                continue;
            };
            let (marks, kept_ms) = (
                self.purge.marks.entry(Arc::clone(store)).or_default(),
                needed_ms.saturating_sub(self.purge.margin_ms),
            );
            let step_ms = times.latest_ms.saturating_sub(kept_ms) / MARKS;
            if marks
                .back()
                .is_none_or(|(end, time_ms)| known.position > *end && times.latest_ms - time_ms > step_ms)
            {
                marks.push_back((known.position, times.latest_ms));
            }
            let expired = marks.iter().take_while(|(_, time_ms)| *time_ms < kept_ms).count();
            if let Some((end, _)) = marks.drain(..expired).next_back() {
                let topic = operator::topics(&self.cx).internal(&format!("{store}-changelog"));
                self.purge
                    .purgeable
                    .insert(TopicPartition::new(topic, self.id.partition), end);
            }
        }
    }

    pub(crate) fn take_purgeable(&mut self) -> BTreeMap<TopicPartition, i64> {
        std::mem::take(&mut self.purge.purgeable)
    }
}
