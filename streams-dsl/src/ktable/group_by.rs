//! `group_by` for tables: each row belongs to one group and moves when its group key changes.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use streams_core::dead_letters::null_reason;
use streams_core::processor::{
    AnyNode, Children, Counter, Downstream, DropReason, Loss, NodeBuilder, NodeFactory, TaskContext, lose, operator,
};
use streams_core::serde::{DefaultSerde, SharedSerde};
use streams_core::{BoxError, Change, ProcessResult, Record, SerdeError};

use super::KTable;
use crate::config::Grouped;
use crate::graph::Processor;
use crate::grouped::KGroupedTable;
use crate::names::NameKind;

impl<K: 'static, V: 'static> KTable<K, V> {
    /// Regroups the rows by the key and value that `select` returns, for counting, reducing or aggregating.
    ///
    /// An update removes the old row from its group and adds the new row to its group, so aggregations take an adder
    /// and a subtractor. This table is materialized, and its changes go through a repartition topic. A row with a null
    /// group key or value belongs to no group.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let team_of = b.table::<String, String>("team-of");
    ///     team_of.group_by(|user, team| (team.clone(), user.clone())).count("members").to_stream().to("team-size")
    /// })
    /// .pipe("team-of", [("ann", "red", at(0)), ("bob", "red", at(1)), ("ann", "blue", at(2))])
    /// .gives("team-size", [("red", 1, at(0)), ("red", 2, at(1)), ("red", 1, at(2)), ("blue", 1, at(2))]);
    /// ```
    ///
    /// Java counterpart: `KTable.groupBy`.
    #[must_use]
    pub fn group_by<K2: DefaultSerde, V2: DefaultSerde>(
        &self,
        select: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static,
    ) -> KGroupedTable<K2, V2> {
        self.group_by_with(select, Grouped::default())
    }

    /// Regroups like [`group_by`](Self::group_by), with custom serdes or a name for the repartition topic.
    #[must_use]
    pub fn group_by_with<K2: 'static, V2: 'static>(
        &self,
        select: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static,
        grouped: Grouped<K2, V2>,
    ) -> KGroupedTable<K2, V2> {
        let (key, value) = (grouped.key.resolve(None), grouped.value.resolve(None));
        let drops_unchanged = Arc::new(AtomicBool::new(false));
        let serdes = (self.key.clone(), key.clone(), value.clone());
        let factory = factory(serdes, Arc::clone(&drops_unchanged), Arc::new(select));
        let node = self.builder.with(|graph| {
            let name = graph.names.node(NameKind::TableSelect, grouped.name.as_deref());
            (self.request_old)(graph, true);
            graph.add(name, &[self.node], Processor::stateless(factory))
        });
        KGroupedTable {
            builder: self.builder.clone(),
            node,
            key,
            value,
            name: grouped.name,
            drops_unchanged,
            repartition: Arc::new(Mutex::new(None)),
        }
    }
}

fn factory<K: 'static, V: 'static, K2: 'static, V2: 'static, F>(
    (from, key, value): (SharedSerde<K>, SharedSerde<K2>, SharedSerde<V2>),
    drops_unchanged: Arc<AtomicBool>,
    select: Arc<F>,
) -> Arc<dyn NodeFactory>
where
    F: Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static,
{
    Arc::new(move |builder: &mut NodeBuilder<'_>| {
        let node = Select {
            name: builder.name(),
            children: builder.children::<K2, Change<V2>>()?,
            from: Arc::clone(&from),
            key: Arc::clone(&key),
            value: Arc::clone(&value),
            drops_unchanged: drops_unchanged.load(Ordering::Relaxed),
            select: Arc::clone(&select),
        };
        Ok(AnyNode::new::<K, Change<V>>(std::rc::Rc::new(node)))
    })
}

/// Java: `KTableRepartitionMap`.
struct Select<K, K2, V2, F> {
    name: Arc<str>,
    children: Children<K2, Change<V2>>,
    from: SharedSerde<K>,
    key: SharedSerde<K2>,
    value: SharedSerde<V2>,
    drops_unchanged: bool,
    select: Arc<F>,
}

impl<K: 'static, K2: 'static, V2: 'static, F> Select<K, K2, V2, F> {
    /// Returns the row's group and value, or why it belongs to no group.
    fn group<V>(&self, key: &K, row: &V) -> Result<(K2, V2), DropReason>
    where
        F: Fn(&K, &V) -> (K2, V2),
    {
        let (group, value) = (self.select)(key, row);
        let null_group = self.key.is_null(&group);
        match null_group || self.value.is_null(&value) {
            true => Err(null_reason(null_group)),
            false => Ok((group, value)),
        }
    }

    /// Compares by serialized bytes, as stores do.
    fn is_same<T: 'static>(&self, serde: &SharedSerde<T>, one: &T, other: &T) -> Result<bool, SerdeError> {
        let (mut first, mut second) = (Vec::with_capacity(64), Vec::with_capacity(64));
        serde.serialize(&self.name, one, &mut first)?;
        serde.serialize(&self.name, other, &mut second)?;
        Ok(first == second)
    }
}

impl<K: 'static, V: 'static, K2: 'static, V2: 'static, F> Downstream<K, Change<V>> for Select<K, K2, V2, F>
where
    F: Fn(&K, &V) -> (K2, V2),
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, Change<V>>) -> ProcessResult {
        if self.from.is_null(record.key) {
            let error: BoxError = "cannot group a row with a null key".into();
            return operator::user_code_failed(cx, &self.name, error);
        }
        if !record.value.is_latest {
            // Groups use only the latest versions (KIP-914). Java does not count the skipped updates.
            lose(
                cx,
                Loss::new(&self.name, DropReason::Outdated).counted(Counter::ByReason),
            )?;
            return Ok(());
        }
        let groups = operator::try_user(cx, &self.name, || {
            let change = record.value;
            let old = change.old.as_ref().and_then(|row| self.group(record.key, row).ok());
            let new = change.new.as_ref().map(|row| self.group(record.key, row)).transpose();
            let (ungrouped, new) = (new.as_ref().err().copied(), new.ok().flatten());
            let same = match (&old, &new) {
                (Some((old, _)), Some((new, _))) => self.is_same(&self.key, old, new)?,
                _ => false,
            };
            let is_dropped = match (&old, &new) {
                (Some((_, old)), Some((_, new))) if same && self.drops_unchanged => {
                    self.is_same(&self.value, old, new)?
                }
                _ => false,
            };
            Ok((!is_dropped).then_some((old, new, same, ungrouped)))
        })?;
        let Some((old, new, same, ungrouped)) = groups.flatten() else {
            return Ok(());
        };
        if let Some(reason) = ungrouped {
            lose(cx, Loss::new(&self.name, reason).counted(Counter::ByReason))?;
        }
        let mut send = |key: &K2, new, old| {
            let is_latest = record.value.is_latest;
            let change = Change { new, old, is_latest };
            self.children.forward(cx, record.with_key(key).with_value(&change))
        };
        // An update within a group is a single record, so that no reader sees the row missing.
        match (old, new) {
            (Some((_, old)), Some((key, new))) if same => send(&key, Some(new), Some(old)),
            (old, new) => {
                if let Some((key, old)) = old {
                    send(&key, None, Some(old))?;
                }
                match new {
                    Some((key, new)) => send(&key, Some(new), None),
                    None => Ok(()),
                }
            }
        }
    }
}
