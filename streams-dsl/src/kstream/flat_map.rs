//! `flat_map` and `try_flat_map`.

use std::sync::Arc;

use streams_core::processor::{Downstream, RecordParts, TaskContext, lend, operator};
use streams_core::{BoxError, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps each record to zero or more key-value pairs, which are forwarded in order as the iterator yields them.
    ///
    /// Keys may change, so grouping or joining the result repartitions it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, String>("orders")
    ///         .flat_map(|order, items| items.split(',').map(|item| (item.to_owned(), order.clone())).collect::<Vec<_>>())
    ///         .to("orders-by-item")
    /// })
    /// .pipe("orders", [("o1", "tea,cup", at(0))])
    /// .gives("orders-by-item", [("tea", "o1", at(0)), ("cup", "o1", at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.flatMap`.
    #[must_use]
    pub fn flat_map<K2: 'static, V2: 'static, I>(
        &self,
        map: impl Fn(&K, &V) -> I + Send + Sync + 'static,
    ) -> KStream<K2, V2>
    where
        I: IntoIterator<Item = (K2, V2)> + 'static,
    {
        self.try_flat_map(move |key, value| Ok(map(key, value)))
    }

    /// Like [`flat_map`](Self::flat_map), but the closure can fail. An error goes to the processing handler and the
    /// dead-letter topic, and nothing is forwarded for that record.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, String>("in")
    ///         .try_flat_map(|_order, items| Ok(serde_json::from_str::<Vec<(String, i64)>>(items)?))
    ///         .to("out")
    /// })
    /// .pipe("in", [("o1", r#"[["tea", 2], ["cup", 1]]"#, at(0))])
    /// .gives("out", [("tea", 2, at(0)), ("cup", 1, at(0))]);
    /// ```
    #[must_use]
    pub fn try_flat_map<K2: 'static, V2: 'static, I>(
        &self,
        map: impl Fn(&K, &V) -> Result<I, BoxError> + Send + Sync + 'static,
    ) -> KStream<K2, V2>
    where
        I: IntoIterator<Item = (K2, V2)> + 'static,
    {
        let map = Arc::new(map);
        let factory = factory::<K, V, K2, V2, _>(move |parts| FlatMap {
            parts,
            map: Arc::clone(&map),
        });
        self.step(NameKind::FlatMap, factory, Keys::Changed, None)
    }
}

struct FlatMap<K2, V2, F> {
    parts: Parts<K2, V2>,
    map: Arc<F>,
}

impl<K, V, K2, V2: 'static, I: IntoIterator<Item = (K2, V2)>, F: Fn(&K, &V) -> Result<I, BoxError>> Downstream<K, V>
    for FlatMap<K2, V2, F>
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let made = operator::try_user(cx, &self.parts.name, || {
            (self.map)(record.key, record.value).map(I::into_iter)
        })?;
        let Some(mut made) = made else { return Ok(()) };
        let mut parts = RecordParts::default();
        // The iterator is user code too, so each `next` may panic.
        while let Some(Some((key, value))) = operator::call_user(cx, &self.parts.name, || made.next())? {
            let record = record.with_key(&key);
            lend(cx, value, |cx, value| {
                parts.forward(cx, &self.parts.children, record.with_value(value))
            })?;
        }
        parts.finish(cx, &self.parts.name)
    }
}
