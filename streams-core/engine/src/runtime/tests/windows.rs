//! Windows whose rows expire, counted by hand.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use streams_state::{Direction, MemoryDisk, StoreSpec};

use super::World;
use super::nodes::{base, sink};
use crate::config::ProcessingGuarantee;
use crate::error::ProcessResult;
use crate::processor::{AnyNode, Children, Downstream, NodeBuilder, OperatorTime, TaskContext, operator};
use crate::serde::DefaultSerde;
use crate::stores::{
    ManagedStore, StoreBuilder, StoreFactory, StoreOptions, TypedStore, Update, ValueAndTimestamp, WindowLayout,
    WindowStore,
};
use crate::topology::{ChangelogDefinition, Editor, SinkTopic, SourceTopic, StoreDefinition, Topology, TopologyError};
use crate::{Record, Window};

type Bytes = Vec<u8>;

const SIZE_MS: i64 = 60_000;

struct Windows;

impl StoreFactory for Windows {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        let options = StoreOptions {
            caching: false,
            timestamped: true,
        };
        let layout = WindowLayout::new(Bytes::shared(), SIZE_MS);
        Rc::new(TypedStore::new(builder, layout, i64::shared(), options))
    }
}

struct Count {
    store: Rc<WindowStore<Bytes, i64>>,
    time: OperatorTime,
    children: Children<Bytes, Bytes>,
}

impl Downstream<Bytes, Bytes> for Count {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let timestamp_ms = record.timestamp_ms;
        operator::observe(cx, self.time, timestamp_ms);
        let window = Window::of_size(timestamp_ms - timestamp_ms % SIZE_MS, SIZE_MS);
        let update = self.store.update_window(cx, record.key, window, record, |_, before| {
            let value = before.map_or(0, |before: ValueAndTimestamp<i64>| before.value) + 1;
            Ok(Some(Some(ValueAndTimestamp { value, timestamp_ms })))
        })?;
        let Update::Changed(change, _) = update else {
            return Ok(());
        };
        let (key, count) = (
            window.start_ms.to_string().into_bytes(),
            change.new.unwrap().to_string(),
        );
        self.children
            .forward(cx, record.with_key(&key).with_value(&count.into_bytes()))
    }
}

fn count(builder: &mut NodeBuilder<'_>, hold_ms: i64) -> Result<AnyNode, TopologyError> {
    let store: Rc<WindowStore<Bytes, i64>> = builder.store("counts")?;
    let time = operator::operator_time(builder.context(), "~counts");
    store.keep_from(move |cx| Some(operator::observed(cx, time) - SIZE_MS - hold_ms));
    let children = builder.children()?;
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Count { store, time, children })))
}

/// Counts by minute; a row expires with its bucket, also of a minute, as soon as its window has been over for a minute.
pub(super) fn by_minute() -> Topology {
    held_by_minute(0)
}

/// Like [`by_minute`], with an operator that needs its rows for `hold_ms` longer than the store's retention says.
fn held_by_minute(hold_ms: i64) -> Topology {
    let mut topology = base();
    let count = move |builder: &mut NodeBuilder<'_>| count(builder, hold_ms);
    Editor::of(&mut topology).add_processor("count", &["source"], Arc::new(count));
    let spec = StoreSpec::window("counts", SIZE_MS, false);
    Editor::of(&mut topology).add_store(StoreDefinition {
        changelog: Some(ChangelogDefinition::of(&spec)),
        spec,
        factory: Arc::new(Windows),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    });
    Editor::of(&mut topology).connect_store("count", "counts");
    let out = SinkTopic::Static(SourceTopic::external("out"));
    Editor::of(&mut topology).add_sink("sink", &["count"], out, Arc::new(sink));
    topology
}

fn counts(world: &World) -> BTreeMap<String, i64> {
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    let latest = world.latest("out").into_iter();
    latest
        .map(|(key, value)| (text(key), text(value.unwrap()).parse().unwrap()))
        .collect()
}

/// An epoch is applied to the stores before its offsets are committed. Reprocessed records must find the same rows as
/// the first time, or a window's count restarts at 1.
#[test]
fn rule_2_7_rows_expire_only_after_offset_commit() {
    let world = || {
        let mut world = World::new(by_minute(), 0);
        world.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
        world.disk = Some(MemoryDisk::default());
        // Five records a minute, and an hour without any at times.
        world.feed((0..40).map(|at| ("b", at * SIZE_MS / 5 + at / 8 * 60 * SIZE_MS)));
        world.start();
        world
    };
    let mut whole = world();
    whole.run_to_end();
    let expected = counts(&whole);
    for cut in 0..whole.effects {
        let mut world = world();
        assert!(world.run(|effects, _| effects == cut).unwrap());
        world.kill();
        world.start();
        world.run_to_end();
        for (window, count) in counts(&world) {
            assert!(
                count >= expected[&window],
                "killed before effect {cut}: {count} of {expected:?} in {window}"
            );
        }
    }
}

const DAY_MS: i64 = 86_400_000;

/// Returns the starts of the windows that a standby keeps, of four a day for 7.5 days. Its own version of the topology has no hold.
fn kept_by_standby(hold_ms: i64) -> Vec<i64> {
    let mut active = World::new(held_by_minute(hold_ms), 0);
    active.feed((0..30).map(|at| ("b", at * DAY_MS / 4)));
    active.start();
    active.run_to_end();
    let mut warm = World::new(by_minute(), 0);
    std::mem::swap(&mut active.broker, &mut warm.broker);
    (warm.tasks, warm.standbys) = (Vec::new(), active.tasks.clone());
    warm.start();
    for _ in 0..20 {
        warm.run_to_end();
        warm.now_ms += 9_000;
    }
    let standbys = warm.process.as_mut().unwrap().shell.standbys().standby_states();
    let rows = standbys.map(|(_, state, _)| {
        let store = state.store_id("counts").unwrap();
        let mut rows = state
            .window_fetch_all(store, 0, i64::MAX - 1, Direction::Forward)
            .unwrap();
        std::iter::from_fn(|| rows.next_row().unwrap().map(|(row, _)| row.start_ms)).collect::<Vec<_>>()
    });
    rows.flatten().collect()
}

/// Rows can wait for a step upstream, for the silent side of a join, or for the delay of an earlier deploy.
#[test]
fn a_standby_keeps_the_windows_that_the_active_task_needs() {
    let first_ms = kept_by_standby(4 * DAY_MS).into_iter().min();
    assert_eq!(first_ms, Some(29 * DAY_MS / 4 - 5 * DAY_MS));
    assert_eq!(kept_by_standby(100 * DAY_MS).len(), 30);
}

/// Only the active task's operator knows which windows have expired, and it does not write that to the changelog.
#[test]
fn a_standby_does_not_keep_windows_for_ever() {
    let starts = kept_by_standby(0);
    assert!((2..7).contains(&starts.len()), "{starts:?}");
    assert!(
        starts
            .iter()
            .all(|start_ms| *start_ms >= 29 * DAY_MS / 4 - DAY_MS - 2 * SIZE_MS),
        "{starts:?}"
    );
}

#[test]
fn rule_2_9_full_restore_skips_expired_windows() {
    let mut world = World::new(by_minute(), 0);
    world.tasks.truncate(1);
    world.feed((0..10).map(|minute| ("b", minute * SIZE_MS)));
    world.start();
    world.run_to_end();
    assert_eq!(world.all("app-counts-changelog").len(), 10);
    world.kill();
    world.start();
    // Before the first flush, which would drop them too.
    world.run_to(|effect| matches!(effect, crate::runtime::Effect::Assign { .. }));
    let state = world.core().task_parts(crate::TaskId::new(0, 0)).unwrap().1.state();
    let store = state.store_id("counts").unwrap();
    let mut rows = state
        .window_fetch_all(store, 0, i64::MAX - 1, Direction::Forward)
        .unwrap();
    let minutes = std::iter::from_fn(|| rows.next_row().unwrap().map(|(row, _)| row.start_ms / SIZE_MS));
    assert_eq!(minutes.collect::<Vec<_>>(), [8, 9]);
}
