//! `count_distinct` with a TTL. Each item expires by itself, and the count follows.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::processor::{
    AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, TaskContext, operator,
};
use streams_core::serde::SharedSerde;
use streams_core::stores::{FlushListener, TableStore, Update, ValueAndTimestamp};
use streams_core::{Change, ProcessResult, Record};

use super::{ItemOf, Items};
use crate::node::lose_record;

/// Creates the node that emits 1 for a key's new item, and -1 for an expired one.
pub(super) fn factory<K: Clone + 'static, V: 'static, I: 'static>(
    items: Items<K, V, I>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
) -> Arc<dyn NodeFactory> {
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let steps = Rc::new(Steps(builder.children::<K, i64>()?));
        let store = builder.table_store::<(K, I), bool>(&items.store)?;
        store.set_listener(steps.clone(), true);
        Ok(AnyNode::new::<K, V>(Rc::new(RecentItems {
            name: builder.name(),
            steps,
            store,
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            item: Arc::clone(&items.item),
        })))
    })
}

/// The adder of the count. A key without items has no row.
pub(super) fn add_step<K>(_: &K, step: &i64, count: Option<i64>) -> Option<i64> {
    Some(count.unwrap_or(0) + step).filter(|count| *count > 0)
}

/// Turns the changes of items into those of their key's count.
struct Steps<K>(Children<K, i64>);

impl<K, I> FlushListener<(K, I), bool> for Steps<K> {
    fn flushed(&self, cx: &mut TaskContext, record: Record<'_, (K, I), Change<bool>>) -> ProcessResult {
        let step = i64::from(record.value.new.is_some()) - i64::from(record.value.old.is_some());
        if step == 0 {
            return Ok(());
        }
        self.0.forward(cx, record.with_key(&record.key.0).with_value(&step))
    }
}

struct RecentItems<K: 'static, V, I: 'static> {
    name: Arc<str>,
    steps: Rc<Steps<K>>,
    /// It has no cache.
    store: TableStore<(K, I), bool>,
    key: SharedSerde<K>,
    value: SharedSerde<V>,
    item: ItemOf<K, V, I>,
}

impl<K: Clone + 'static, V: 'static, I: 'static> Downstream<K, V> for RecentItems<K, V, I> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let has_null_key = self.key.is_null(record.key);
        if has_null_key || self.value.is_null(record.value) {
            let reason = match has_null_key {
                true => DropReason::NullKey,
                false => DropReason::NullValue,
            };
            return lose_record(cx, Loss::new(&self.name, reason), &*self.key, &*self.value, record);
        }
        let Some(item) = operator::call_user(cx, &self.name, || (self.item)(record.key, record.value))? else {
            return Ok(());
        };
        let (key, timestamp_ms) = ((record.key.clone(), item), record.timestamp_ms);
        let update = self.store.update(cx, &key, record, |_, row| {
            let is_latest = row.is_none_or(|row| row.timestamp_ms < timestamp_ms);
            let value = true;
            Ok(is_latest.then_some(Some(ValueAndTimestamp { value, timestamp_ms })))
        })?;
        match update {
            Update::Changed(change, _) => self.steps.flushed(cx, record.with_key(&key).with_value(&*change)),
            Update::NullKey | Update::Skipped | Update::Deferred => Ok(()),
        }
    }
}
