//! `map_values` and `try_map_values`.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, operator, without_value};
use streams_core::{BoxError, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps each value to a new value and keeps the key.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("cents").map_values(|_account, cents| cents / 100).to("euros"))
    ///     .pipe("cents", [("a", 250, at(5))])
    ///     .gives("euros", [("a", 2, at(5))]);
    /// ```
    ///
    /// Java counterpart: `KStream.mapValues`.
    #[must_use]
    pub fn map_values<V2: 'static>(&self, map: impl Fn(&K, &V) -> V2 + Send + Sync + 'static) -> KStream<K, V2> {
        self.try_map_values(move |key, value| Ok(map(key, value)))
    }

    /// Like [`map_values`](Self::map_values), but the closure can fail. An error goes to the processing handler and the
    /// dead-letter topic, and nothing is forwarded for that record.
    ///
    /// To call a function with another error type, such as `anyhow::Result`, write `Ok(parse(value)?)`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, i64>("in")
    ///         .try_map_values(|_account, euros| Ok(euros.checked_mul(100).ok_or("overflow")?))
    ///         .to("out")
    /// })
    /// .pipe("in", [("a", 2, at(0))])
    /// .gives("out", [("a", 200, at(0))]);
    /// ```
    #[must_use]
    pub fn try_map_values<V2: 'static>(
        &self,
        map: impl Fn(&K, &V) -> Result<V2, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2> {
        let map = Arc::new(map);
        let factory = factory::<K, V, K, V2, _>(move |parts| MapValues {
            parts,
            map: Arc::clone(&map),
        });
        self.step(NameKind::MapValues, factory, Keys::Kept(self.key.clone()), None)
    }
}

struct MapValues<K, V2, F> {
    parts: Parts<K, V2>,
    map: Arc<F>,
}

impl<K, V, V2: 'static, F: Fn(&K, &V) -> Result<V2, BoxError>> Downstream<K, V> for MapValues<K, V2, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::try_user(cx, &self.parts.name, || (self.map)(record.key, record.value))? {
            Some(value) => self.parts.children.forward_value(cx, record, value),
            None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, without_value(record));
    }
}
