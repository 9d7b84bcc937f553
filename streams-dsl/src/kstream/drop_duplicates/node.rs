//! The node of `drop_duplicates`.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, OperatorTime, ReadAhead, TaskContext,
    Upcoming, keep_closed, operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{Direction, ValueAndTimestamp, WindowStore};
use streams_core::{BoxError, ProcessResult, Record, Window};

use super::DuplicatesWithin;
use streams_core::error::catch_user;

/// The parameters of the node.
pub(super) struct Ids<I, F> {
    pub(super) store: Arc<str>,
    pub(super) clock: Arc<str>,
    pub(super) serde: SharedSerde<I>,
    pub(super) within: DuplicatesWithin,
    pub(super) id: Arc<F>,
}

impl<I: 'static, F> Ids<I, F> {
    pub(super) fn factory<K: 'static, V: 'static>(
        self,
        key: SharedSerde<K>,
        value: SharedSerde<V>,
    ) -> Arc<dyn NodeFactory>
    where
        F: Fn(&str, &K, &V) -> Result<Option<I>, BoxError> + Send + Sync + 'static,
    {
        Arc::new(move |builder: &mut NodeBuilder<'_>| {
            let store = builder.store::<WindowStore<I, bool>>(&self.store)?;
            let (time, retention_ms) = (
                operator::operator_time(builder.context(), &self.clock),
                self.within.retention_ms(),
            );
            store.keep_from(move |cx| {
                Some(
                    operator::observed(cx, time)
                        .saturating_sub(retention_ms)
                        .saturating_add(1),
                )
            });
            let grace_ms = self.within.grace_ms;
            let name = builder.name();
            operator::add_deduplication(builder.context(), &name, time, grace_ms);
            let node = DropDuplicates {
                open_from_ms: keep_closed(builder.context(), time, move |time_ms| time_ms.saturating_sub(grace_ms)),
                name,
                children: builder.children::<K, V>()?,
                late: builder.late_children::<K, V>()?,
                key: Arc::clone(&key),
                value: Arc::clone(&value),
                store_name: Arc::clone(&self.store),
                changelog: operator::topics(builder.context()).internal(&format!("{}-changelog", self.store)),
                key_topic: operator::topics(builder.context()).internal(&self.store),
                id_bytes: Cell::default(),
                store,
                time,
                serde: Arc::clone(&self.serde),
                within: self.within,
                id: Arc::clone(&self.id),
            };
            Ok(AnyNode::new::<K, V>(Rc::new(node)))
        })
    }
}

struct DropDuplicates<K, V, I: 'static, F> {
    name: Arc<str>,
    children: Children<K, V>,
    late: Children<K, V>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    store_name: Arc<str>,
    /// The topic name that the store passes to the id's serde.
    changelog: String,
    /// The topic name for the key's serde. A schema registry needs one name for each type.
    key_topic: String,
    /// A buffer for the serialized id.
    id_bytes: Cell<Vec<u8>>,
    /// The ids of the kept records, by event time.
    store: Rc<WindowStore<I, bool>>,
    time: OperatorTime,
    /// Earlier records were late before the task started, possibly with a shorter grace period.
    open_from_ms: i64,
    serde: SharedSerde<I>,
    within: DuplicatesWithin,
    id: Arc<F>,
}

impl<K: 'static, V: 'static, I: 'static, F> Downstream<K, V> for DropDuplicates<K, V, I, F>
where
    F: Fn(&str, &K, &V) -> Result<Option<I>, BoxError>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let Some(id) = operator::try_user(cx, &self.name, || (self.id)(&self.key_topic, record.key, record.value))?
        else {
            return Ok(());
        };
        // A null id does not advance stream time.
        let Some(id) = id.filter(|id| !self.serde.is_null(id)) else {
            return self.lose(cx, Loss::new(&self.name, DropReason::NullKey), record);
        };
        let mut bytes = self.id_bytes.take();
        bytes.clear();
        let result = self.deduplicate(cx, (&id, &mut bytes), record);
        self.id_bytes.set(bytes);
        result
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        // Any id other than the key comes from a closure.
        if self.within.scope == Some(super::IdScope::PerKey)
            && let Some(id) = (record.key() as &dyn std::any::Any).downcast_ref()
        {
            let (from_ms, to_ms) = self.within.around(record.timestamp_ms());
            self.store.read_key_ahead(rows, id, from_ms..=to_ms);
        }
        self.children.read_ahead(rows, record);
    }
}

impl<K: 'static, V: 'static, I: 'static, F> DropDuplicates<K, V, I, F> {
    fn lose(&self, cx: &mut TaskContext, loss: Loss<'_>, record: Record<'_, K, V>) -> ProcessResult {
        crate::node::lose_record(cx, loss, &*self.key, &*self.value, record)
    }

    fn deduplicate(
        &self,
        cx: &mut TaskContext,
        (id, bytes): (&I, &mut Vec<u8>),
        record: Record<'_, K, V>,
    ) -> ProcessResult {
        let time_ms = record.timestamp_ms;
        let open_from_ms = operator::observe(cx, self.time, time_ms).saturating_sub(self.within.grace_ms);
        let is_late = time_ms < open_from_ms.max(self.open_from_ms);
        // The bytes only identify the record in dead letters. The store reports an id that cannot be serialized.
        let _ = catch_user(|| self.serde.serialize(&self.changelog, id, bytes));
        let redriven = operator::redriven_id(cx, &self.store_name, bytes);
        if redriven == Some(operator::RedrivenId::Counted) {
            return Ok(());
        }
        if redriven.is_none() {
            if is_late {
                let loss = Loss::new(&self.name, DropReason::Late);
                self.lose(cx, loss.unless_kept(self.late.are_read()), record)?;
                return self.late.forward(cx, record);
            }
            let (from_ms, to_ms) = self.within.around(time_ms);
            if !self
                .store
                .fetch_key(cx, id, from_ms, to_ms, Direction::Forward)?
                .is_empty()
            {
                return Ok(());
            }
        }
        if !is_late {
            let window = Window::of_size(time_ms, self.within.within_ms);
            self.store.update_window(cx, id, window, record, |_, _| {
                Ok(Some(Some(ValueAndTimestamp {
                    value: true,
                    timestamp_ms: time_ms,
                })))
            })?;
        }
        operator::forward_deduplicated(cx, (&self.store_name, bytes), |cx| self.children.forward(cx, record))
    }
}
