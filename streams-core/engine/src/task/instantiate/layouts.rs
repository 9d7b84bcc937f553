//! Keeps a task from reading Avro data of the legacy layout as the standard one.
//!
//! The bytes do not reveal their layout, and not every application has a lockfile. So a task with Avro data commits a mark.
//! Data without one is from a release whose default was the legacy layout.

use std::ops::Bound;
use std::sync::Arc;

use streams_state::{Direction, KeyValueStore, StateError, TaskState};

use super::{TaskInput, committed_stream_time};
use crate::codec::MetadataKey;
use crate::error::{Error, INPUTS, ProcessResult};
use crate::processor::{TaskContext, operator};
use crate::serde::Format;
use crate::topology::{NodeKind, SinkTopic, SubtopologyPlan, Topology, find_store, nodes_of};

/// The mark of a task whose data is all in the standard layout.
const ALL_STANDARD: i64 = 1;
/// The mark of a task that has had data in the legacy layout.
const SOME_LEGACY: i64 = 2;

/// The formats of a store or a repartition topic.
struct Stored {
    /// `None` for a repartition topic.
    store: Option<Arc<str>>,
    description: String,
    formats: [Format; 2],
}

impl Stored {
    fn has(&self, layout: &str) -> bool {
        let mut layouts = self.formats.iter().flat_map(Format::layouts);
        layouts.any(|found| found.ends_with(layout))
    }
}

/// Checks the task's mark against its serdes, and sets it for the next commit.
pub(super) fn check_and_mark(
    topology: &Topology,
    plan: &SubtopologyPlan,
    inputs: &[TaskInput],
    cx: &mut TaskContext,
) -> ProcessResult {
    let mut all = stored_by(topology, plan);
    all.retain(|stored| stored.formats.iter().any(|format| format.layouts().next().is_some()));
    if all.is_empty() {
        return Ok(());
    }
    let (task, mark) = (cx.task(), operator::operator_time(cx, MetadataKey::AvroLayout.text()));
    let has_legacy = all.iter().any(|stored| stored.has(Format::AVRO_LEGACY));
    let may_be_legacy = match operator::observed(cx, mark) {
        ALL_STANDARD => false,
        SOME_LEGACY => !has_legacy,
        _ => true,
    };
    for stored in &all {
        if !may_be_legacy || !stored.has(Format::AVRO_NEWLY_STANDARD) {
            continue;
        }
        let has_data = match &stored.store {
            Some(store) => has_rows(&mut cx.state, store).map_err(|source| Error::state(task, source))?,
            None => committed_stream_time(inputs) >= 0,
        };
        if has_data {
            return Err(Box::new(Error::TaskCorrupted {
                task,
                store: INPUTS.to_owned(),
                reason: format!("{}: {}", stored.description, Format::AVRO_LAYOUT_REMEDY),
            }));
        }
    }
    operator::advance_clock(cx, mark, if has_legacy { SOME_LEGACY } else { ALL_STANDARD });
    Ok(())
}

/// Returns the task's stores, and the repartition topics that it reads or writes.
fn stored_by(topology: &Topology, plan: &SubtopologyPlan) -> Vec<Stored> {
    let mut all = Vec::new();
    for name in &plan.stores {
        if let Some(formats) = find_store(topology, name).and_then(|store| store.factory.formats()) {
            all.push(Stored {
                store: Some(Arc::clone(name)),
                description: format!("the store `{name}`"),
                formats: [formats.key, formats.value],
            });
        }
    }
    for node in plan.nodes.iter().filter_map(|at| nodes_of(topology).get(*at)) {
        let internal = match &node.kind {
            NodeKind::Source { topics, factory, .. } => {
                let topic = topics.iter().find(|topic| topic.internal);
                topic.and_then(|topic| Some((topic, factory.formats()?)))
            }
            NodeKind::Sink {
                topic: SinkTopic::Static(topic),
                factory,
                ..
            } if topic.internal => factory.written().map(|formats| (topic, formats)),
            _ => None,
        };
        if let Some((topic, (key, value))) = internal {
            all.push(Stored {
                store: None,
                description: format!("the repartition topic `{}`", topic.name),
                formats: [key, value],
            });
        }
    }
    all
}

fn has_rows(state: &mut TaskState, store: &str) -> Result<bool, StateError> {
    let Some(id) = state.store_id(store) else {
        return Ok(false);
    };
    let mut view = state.view(id)?;
    let mut rows = view.range(Bound::Unbounded, Bound::Unbounded, Direction::Forward)?;
    Ok(rows.next_row()?.is_some())
}
