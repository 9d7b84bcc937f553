//! A join of two tables of final results emits each window once, when both tables have emitted it.
//!
//! It stores nothing: the rows stay in the stores of the aggregations, and the keys are found there after a restart.

use std::any::Any;
use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::{Rc, Weak};
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, NodeBuilder, NodeFactory, RowBytes, TaskContext, forward_released, operator,
    repeat_user_code,
};
use streams_core::serde::SharedSerde;
use streams_core::topology::TopologyError;
use streams_core::{Change, ProcessResult, Record};

use super::KTable;
use super::join_node::{Combine, JoinedView};
use super::view::{TableView, View};
use crate::windows::finals::{AwaitsFinals, Finals, StoredWindows};
use crate::windows::readers::Reader;

/// The parameters of the join.
pub(super) struct FinalJoin<K, V, VO, V2> {
    key: SharedSerde<K>,
    left: Input<K, V>,
    right: Input<K, VO>,
    combine: Arc<Combine<K, V, VO, V2>>,
    /// The clocks of the operators that emit the inputs.
    clocks: Vec<Arc<str>>,
    /// The stores of the aggregations upstream, which have the keys.
    stores: Vec<Arc<str>>,
    /// The name under which the two sides share the join.
    name: String,
}

struct Input<K, V> {
    view: View<K, V>,
    value: SharedSerde<V>,
}

/// The join in one task. Each side's node adds what it is connected to.
struct Joining<K, V, VO, V2> {
    parts: OnceCell<Arc<FinalJoin<K, V, VO, V2>>>,
    output: OnceCell<Output<K, V2>>,
    left: OnceCell<Rc<dyn TableView<K, V>>>,
    right: OnceCell<Rc<dyn TableView<K, VO>>>,
    /// The serialized keys that wait, by the end of their window.
    waiting: RefCell<BTreeMap<i64, BTreeSet<Vec<u8>>>>,
}

struct Output<K, V2> {
    node: Arc<str>,
    /// The topic name for serdes.
    topic: Arc<str>,
    children: Children<K, Change<V2>>,
    inputs: Vec<Rc<Finals>>,
}

impl<K, V, VO, V2> Default for Joining<K, V, VO, V2> {
    fn default() -> Self {
        Joining {
            parts: OnceCell::new(),
            output: OnceCell::new(),
            left: OnceCell::new(),
            right: OnceCell::new(),
            waiting: RefCell::default(),
        }
    }
}

impl<K: 'static, V: Clone + 'static, VO: 'static, V2: 'static> FinalJoin<K, V, VO, V2> {
    /// Returns the factories of the two sides, or `None` unless both tables have final results.
    pub(super) fn sides(
        left: &KTable<K, V>,
        right: &KTable<K, VO>,
        combine: &Arc<Combine<K, V, VO, V2>>,
    ) -> Option<[Arc<dyn NodeFactory>; 2]> {
        if !left.builder.same_as(&right.builder) {
            return None;
        }
        let join = left.builder.with(|graph| {
            Some(FinalJoin {
                key: Arc::clone(&left.key),
                left: Input::of(left),
                right: Input::of(right),
                combine: Arc::clone(combine),
                clocks: [graph.final_clocks(left.node)?, graph.final_clocks(right.node)?].concat(),
                stores: [
                    graph.share_window_stores(left.node),
                    graph.share_window_stores(right.node),
                ]
                .concat(),
                name: graph.nodes.len().to_string(),
            })
        });
        let join = Arc::new(join?);
        let other = Arc::clone(&join);
        Some([
            Arc::new(move |builder: &mut NodeBuilder<'_>| join.left_side(builder)),
            Arc::new(move |builder: &mut NodeBuilder<'_>| other.right_side(builder)),
        ])
    }

    /// Builds the left side, which is connected to the right table's stores and forwards all results.
    fn left_side(self: &Arc<Self>, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        let join = builder.shared::<Joining<K, V, VO, V2>>(&self.name);
        let right = Rc::new(Reported((self.right.view.open)(builder)?));
        let inputs = Vec::from_iter(self.clocks.iter().map(|clock| builder.shared::<Finals>(clock)));
        for input in &inputs {
            input.add_join(Rc::downgrade(&join) as Weak<dyn AwaitsFinals>);
        }
        let store = self.left.view.stores.first().cloned().unwrap_or_default();
        let output = Output {
            node: builder.name(),
            topic: operator::topics(builder.context())
                .internal(&format!("{store}-changelog"))
                .into(),
            children: builder.children()?,
            inputs,
        };
        join.parts.get_or_init(|| Arc::clone(self));
        join.right.get_or_init(|| right);
        join.output.get_or_init(|| output);
        let reader = Reader {
            clocks: self.clocks.clone(),
            delay_ms: 0,
        };
        let mut stores = Vec::new();
        for store in &self.stores {
            reader.register(builder, store);
            stores.push(builder.shared::<StoredWindows>(store));
        }
        let loaded = Rc::clone(&join);
        builder.on_init(move |cx| {
            for note_windows in stores.iter().filter_map(|store| store.0.get()) {
                note_windows(cx, loaded.emitted_end_ms().saturating_add(1), &*loaded)?;
            }
            Ok(())
        });
        Ok(AnyNode::new::<K, Change<V>>(Rc::new(Side { _join: join })))
    }

    /// Builds the right side, which is connected to the left table's stores.
    fn right_side(&self, builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
        let join = builder.shared::<Joining<K, V, VO, V2>>(&self.name);
        let left = Rc::new(Reported((self.left.view.open)(builder)?));
        join.left.get_or_init(|| left);
        Ok(AnyNode::new::<K, Change<VO>>(Rc::new(Side { _join: join })))
    }
}

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Returns the view that a join with `other` reads. If only this table has final results, it hides the open windows:
    /// their rows change without an update, so the join could never retract them.
    pub(super) fn view_for_join<VO>(&self, other: &KTable<K, VO>) -> View<K, V> {
        let other_clocks = other.builder.with(|graph| graph.final_clocks(other.node));
        let (Some(clocks), None) = (self.builder.with(|graph| graph.final_clocks(self.node)), other_clocks) else {
            return self.view.clone();
        };
        self.view.clone().wrapped(move |builder, rows| {
            let inputs = clocks.iter().map(|clock| builder.shared(clock)).collect();
            Rc::new(FinalRows { rows, inputs })
        })
    }
}

/// A view of the windows that all `inputs` have emitted.
struct FinalRows<K, V> {
    rows: Rc<dyn TableView<K, V>>,
    inputs: Vec<Rc<Finals>>,
}

impl<K: 'static, V> TableView<K, V> for FinalRows<K, V> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        if self.inputs.iter().any(|input| input.is_open(key)) {
            read(None);
            return Ok(());
        }
        self.rows.read(cx, key, read)
    }

    fn is_pending(&self, cx: &TaskContext, key: &K) -> ProcessResult<bool> {
        self.rows.is_pending(cx, key)
    }
}

impl<K, V> Input<K, V> {
    fn of(table: &KTable<K, V>) -> Self {
        Input {
            view: table.view.clone(),
            value: Arc::clone(&table.value),
        }
    }
}

/// A view whose steps have already run for the row, and have reported their failures.
struct Reported<K, V>(Rc<dyn TableView<K, V>>);

impl<K, V> TableView<K, V> for Reported<K, V> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        let mut is_read = false;
        repeat_user_code(cx, |cx| {
            self.0.read(cx, key, &mut |row| {
                is_read = true;
                read(row);
            })
        })?;
        if !is_read {
            read(None);
        }
        Ok(())
    }
}

/// Owns the join. It ignores its table's updates, because the operators that emit them report to the join directly.
struct Side {
    _join: Rc<dyn AwaitsFinals>,
}

impl<K, V> Downstream<K, V> for Side {
    fn process(&self, _: &mut TaskContext, _: Record<'_, K, V>) -> ProcessResult {
        Ok(())
    }
}

impl<K: 'static, V: Clone + 'static, VO: 'static, V2: 'static> Joining<K, V, VO, V2> {
    /// All inputs have emitted the windows that end at or before this time.
    fn emitted_end_ms(&self) -> i64 {
        let inputs = self.output.get().into_iter().flat_map(|output| &output.inputs);
        inputs.map(|input| input.emitted_end_ms()).min().unwrap_or(-1)
    }

    /// Takes the keys of the first window that all inputs have emitted. Its entry stays, so that the stores keep its rows.
    fn take_complete(&self) -> Option<(i64, BTreeSet<Vec<u8>>)> {
        let mut waiting = self.waiting.borrow_mut();
        let mut first = waiting.first_entry()?;
        (*first.key() <= self.emitted_end_ms()).then(|| (*first.key(), std::mem::take(first.get_mut())))
    }

    fn emit(&self, cx: &mut TaskContext, key: &[u8]) -> ProcessResult {
        let (Some(parts), Some(output), Some(left), Some(right)) =
            (self.parts.get(), self.output.get(), self.left.get(), self.right.get())
        else {
            return Ok(());
        };
        // The name distinguishes the join's result from those of its inputs.
        let identity = || Some([output.node.as_bytes(), key].concat());
        let key = parts.key.deserialize(&output.topic, Some(key));
        let key = key.map_err(|error| operator::failed_for_good(cx, &output.node, &error))?;
        let joined = JoinedView::new(&output.node, left, right, &parts.combine);
        let forward = |cx: &mut TaskContext| {
            let Some((Some(value), time_ms)) = joined.compute(cx, &key)? else {
                return Ok(());
            };
            output
                .children
                .forward(cx, Record::new(&key, &Change::new(Some(value), None), time_ms))
        };
        let rows = |cx: &mut TaskContext| {
            let mut rows = parts.left.row_bytes(cx, &**left, &output.topic, &parts.key, &key)?;
            rows.extend(parts.right.row_bytes(cx, &**right, &output.topic, &parts.key, &key)?);
            Some(rows)
        };
        forward_released(
            cx,
            &output.node,
            |cx| operator::for_released(cx, &output.topic, identity, forward),
            |cx| rows(cx).unwrap_or_default(),
        )
    }
}

impl<K: 'static, V: 'static> Input<K, V> {
    /// Returns the row if there is one, or `None` if it cannot be read or serialized.
    fn row_bytes(
        &self,
        cx: &mut TaskContext,
        view: &dyn TableView<K, V>,
        topic: &str,
        key_serde: &SharedSerde<K>,
        key: &K,
    ) -> Option<Vec<RowBytes>> {
        let mut rows = Some(Vec::new());
        let mut serialize = |row: Option<(&V, i64)>| {
            if let Some((value, _)) = row {
                rows = RowBytes::of(topic, &**key_serde, key, &*self.value, Some(value)).map(|row| vec![row]);
            }
        };
        view.read(cx, key, &mut serialize).ok()?;
        rows
    }
}

impl<K: 'static, V: Clone + 'static, VO: 'static, V2: 'static> AwaitsFinals for Joining<K, V, VO, V2> {
    fn note(&self, cx: &mut TaskContext, key: &dyn Any, end_ms: i64) -> ProcessResult {
        let (Some(parts), Some(output), Some(key)) = (self.parts.get(), self.output.get(), key.downcast_ref()) else {
            return Ok(());
        };
        let mut bytes = Vec::new();
        let written = parts.key.serialize(&output.topic, key, &mut bytes);
        written.map_err(|error| operator::failed_for_good(cx, &output.node, &error))?;
        self.waiting.borrow_mut().entry(end_ms).or_default().insert(bytes);
        Ok(())
    }

    fn first_end_after_ms(&self, end_ms: i64) -> Option<i64> {
        let waiting = self.waiting.borrow();
        waiting
            .range(end_ms.saturating_add(1)..)
            .next()
            .map(|(end_ms, _)| *end_ms)
    }

    fn release(&self, cx: &mut TaskContext) -> ProcessResult {
        while let Some((end_ms, keys)) = self.take_complete() {
            for key in keys {
                self.emit(cx, &key)?;
            }
            self.waiting.borrow_mut().remove(&end_ms);
        }
        Ok(())
    }
}
