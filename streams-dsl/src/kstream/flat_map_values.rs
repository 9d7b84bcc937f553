//! `flat_map_values` and `try_flat_map_values`.

use std::sync::Arc;

use streams_core::processor::{
    Downstream, ReadAhead, RecordParts, TaskContext, Upcoming, lend, operator, without_value,
};
use streams_core::{BoxError, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps each value to zero or more values, in iteration order, and keeps the key.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, String>("lines")
    ///         .flat_map_values(|_key, line| line.split(' ').map(str::to_owned).collect::<Vec<_>>())
    ///         .to("words")
    /// })
    /// .pipe("lines", [("k", "to be", at(0))])
    /// .gives("words", [("k", "to", at(0)), ("k", "be", at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.flatMapValues`.
    #[must_use]
    pub fn flat_map_values<V2: 'static, I>(&self, map: impl Fn(&K, &V) -> I + Send + Sync + 'static) -> KStream<K, V2>
    where
        I: IntoIterator<Item = V2> + 'static,
    {
        self.try_flat_map_values(move |key, value| Ok(map(key, value)))
    }

    /// Like [`flat_map_values`](Self::flat_map_values), but the closure can fail. An error goes to the processing handler and the
    /// dead-letter topic, and nothing is forwarded for that record.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, String>("in")
    ///         .try_flat_map_values(|_sensor, batch| Ok(serde_json::from_str::<Vec<i64>>(batch)?))
    ///         .to("out")
    /// })
    /// .pipe("in", [("s1", "[7, 8]", at(0))])
    /// .gives("out", [("s1", 7, at(0)), ("s1", 8, at(0))]);
    /// ```
    #[must_use]
    pub fn try_flat_map_values<V2: 'static, I>(
        &self,
        map: impl Fn(&K, &V) -> Result<I, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        I: IntoIterator<Item = V2> + 'static,
    {
        let map = Arc::new(map);
        let factory = factory::<K, V, K, V2, _>(move |parts| FlatMapValues {
            parts,
            map: Arc::clone(&map),
        });
        self.step(NameKind::FlatMapValues, factory, Keys::Kept(self.key.clone()), None)
    }
}

struct FlatMapValues<K, V2, F> {
    parts: Parts<K, V2>,
    map: Arc<F>,
}

impl<K, V, V2: 'static, I: IntoIterator<Item = V2>, F: Fn(&K, &V) -> Result<I, BoxError>> Downstream<K, V>
    for FlatMapValues<K, V2, F>
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let made = operator::try_user(cx, &self.parts.name, || {
            (self.map)(record.key, record.value).map(I::into_iter)
        })?;
        let Some(mut made) = made else { return Ok(()) };
        let mut parts = RecordParts::default();
        // The iterator is user code too, so each `next` may panic.
        while let Some(Some(value)) = operator::call_user(cx, &self.parts.name, || made.next())? {
            lend(cx, value, |cx, value| {
                parts.forward(cx, &self.parts.children, record.with_value(value))
            })?;
        }
        parts.finish(cx, &self.parts.name)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, without_value(record));
    }
}
