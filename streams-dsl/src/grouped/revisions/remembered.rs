//! Keeps the last result of each window that a join or `collect` has emitted. Computing it again could give another one,
//! because the table or the values have changed since.

use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::error::bug;
use streams_core::processor::{AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, TaskContext, lose};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::stores::{ValueAndTimestamp, WindowStore, cache_values};
use streams_core::topology::TopologyError;
use streams_core::{ProcessResult, Record, Windowed};

use super::row::Row;
use super::{Origin, Revision, needed_for_revisions};
use crate::graph::{Graph, Lookups, NodeId, Processor, Timing};

/// The new result of a revised window. It has the record's timestamp.
pub(in crate::grouped) struct Recomputed<R> {
    /// Whether an earlier result must have been emitted.
    pub(in crate::grouped) had_result: bool,
    pub(in crate::grouped) new: Option<R>,
}

/// Adds a node that notes the records of `results`, and returns one that turns those of `recomputed` into revisions.
pub(super) fn add<K: Clone + 'static, R: Clone + DefaultSerde + 'static>(
    graph: &mut Graph,
    origin: &Origin<K>,
    store: &str,
    results: NodeId,
    recomputed: NodeId,
) -> NodeId {
    let name: Arc<str> = store.into();
    let note = move |builder: &mut NodeBuilder<'_>| {
        let node = NoteResults::<K, R>(builder.shared(&name));
        Ok(AnyNode::new::<Windowed<K>, R>(Rc::new(node)))
    };
    graph.add(
        format!("{store}-results"),
        &[results],
        Processor::stateless(Arc::new(note)),
    );

    let revisions = Arc::clone(&origin.revisions);
    let revise = move |builder: &mut NodeBuilder<'_>| {
        let name = builder.name();
        let node = Rc::new(Remembered::<K, R> {
            children: builder.children()?,
            store: builder.store(&name)?,
            value: R::shared(),
            name: Arc::clone(&name),
        });
        // The late records would end in this store, without being dropped records.
        if !node.children.are_read() {
            return Err(TopologyError::Invalid(format!(
                "the revisions of `{name}` reach no topic, store or processor, so late records would be lost; read `revisions`, \
                 or remove `with_revisions`"
            )));
        }
        // No flush forwards anything, so the cache changes no result in any order.
        cache_values(&node.store);
        node.store.keep_from(needed_for_revisions(builder, &revisions));
        builder.shared::<Link<K, R>>(&name).get_or_init(|| Rc::clone(&node));
        Ok(AnyNode::new::<Windowed<K>, Recomputed<R>>(node))
    };
    let (definition, timing) = (origin.store(store, R::shared()), Timing::immediate(Lookups::None));
    let kind = Processor::with_store(Arc::new(revise), definition, timing);
    let node = graph.add(store.to_owned(), &[recomputed], kind);
    if let Some(added) = graph.node_mut(node) {
        // A downstream repartition must not move above the store.
        added.flags.key_changing = true;
    }
    node
}

/// The two nodes share it under the name of the store.
type Link<K, R> = OnceCell<Rc<Remembered<K, R>>>;

struct Remembered<K: 'static, R> {
    name: Arc<str>,
    children: Children<Windowed<K>, Revision<R>>,
    store: Rc<WindowStore<K, Row<R>>>,
    value: SharedSerde<R>,
}

impl<K: Clone + 'static, R: Clone + 'static> Remembered<K, R> {
    /// Stores a window's last result, and returns it as it is stored. A null result is none.
    fn put<V>(
        &self,
        cx: &mut TaskContext,
        record: Record<'_, Windowed<K>, V>,
        result: Option<&R>,
    ) -> ProcessResult<Option<ValueAndTimestamp<R>>> {
        let (value, timestamp_ms) = (
            result.filter(|it| !self.value.is_null(it)).cloned(),
            record.timestamp_ms,
        );
        let current = value.map(|value| ValueAndTimestamp { value, timestamp_ms });
        let row = Row {
            current: current.clone(),
            waiting: None,
        };
        self.store.put(cx, record.key, Some(row), record)?;
        Ok(current)
    }
}

impl<K: Clone + 'static, R: Clone + 'static> Downstream<Windowed<K>, Recomputed<R>> for Remembered<K, R> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Windowed<K>, Recomputed<R>>) -> ProcessResult {
        let Recomputed { had_result, new } = record.value;
        let old = match self.store.get(cx, record.key)? {
            Some(row) => row.value.current,
            None if *had_result => {
                // The dropped record is the revised row, which is being released.
                let windows = [record.key.window];
                return lose(cx, Loss::new(&self.name, DropReason::Late).in_windows(&windows));
            }
            None => None,
        };
        let new = self.put(cx, record, new.as_ref())?;
        self.children.forward(cx, record.with_value(&Revision { old, new }))
    }
}

struct NoteResults<K: 'static, R>(Rc<Link<K, R>>);

impl<K: Clone + 'static, R: Clone + 'static> Downstream<Windowed<K>, R> for NoteResults<K, R> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Windowed<K>, R>) -> ProcessResult {
        let node = self
            .0
            .get()
            .ok_or_else(|| bug("results are not in the task of their revisions"))?;
        node.put(cx, record, Some(record.value)).map(drop)
    }
}
