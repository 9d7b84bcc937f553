//! `map_values_with_id`: maps values with access to the event id.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, operator, without_value};
use streams_core::{BoxError, EventId, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps values like [`map_values`](Self::map_values), and also passes the record's event id, which is unique and
    /// stable across replays.
    ///
    /// Call this before any step that changes keys, because a record gets a new id in a repartition topic. Null keys
    /// and values are passed to `map`. A record from a punctuation has no id: the step fails and calls the processing
    /// handler.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("payments").map_values_with_id(|_account, cents, id| format!("{id}: {cents}")).to("ledger"))
    ///     .pipe("payments", [("a", 5, at(0)), ("a", 5, at(0))])
    ///     .gives("ledger", [("a", "payments-0@0: 5", at(0)), ("a", "payments-0@1: 5", at(0))]);
    /// ```
    ///
    /// Not in Java, where `FixedKeyProcessorContext.recordMetadata` provides the parts of the id.
    #[must_use]
    pub fn map_values_with_id<V2: 'static>(
        &self,
        map: impl Fn(&K, &V, &EventId) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2> {
        let map = Arc::new(map);
        let factory = factory::<K, V, K, V2, _>(move |parts| MapWithId {
            parts,
            map: Arc::clone(&map),
        });
        self.step(NameKind::MapValues, factory, Keys::Kept(self.key.clone()), None)
    }
}

struct MapWithId<K, V2, F> {
    parts: Parts<K, V2>,
    map: Arc<F>,
}

impl<K, V, V2, F: Fn(&K, &V, &EventId) -> V2> Downstream<K, V> for MapWithId<K, V2, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let id = EventId::of_record(cx.record_context());
        let made = operator::try_user(cx, &self.parts.name, || {
            let id = id.ok_or_else(|| {
                BoxError::from("a record created by a punctuation has no event id; read the id upstream of the punctuation, or generate one")
            })?;
            Ok((self.map)(record.key, record.value, &id))
        })?;
        match made {
            Some(value) => self.parts.children.forward(cx, record.with_value(&value)),
            None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, without_value(record));
    }
}
