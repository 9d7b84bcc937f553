//! `lookup_join`: a join with rows from an external system.

use std::rc::Rc;
use std::sync::Arc;

use streams_core::calls::Lookups;
use streams_core::processor::{
    Answers, AnyNode, Children, Downstream, DropReason, Loss, NodeBuilder, ReadAhead, TaskContext, Upcoming, lose,
    operator, without_value,
};
use streams_core::serde::DefaultSerde;
use streams_core::{BoxError, ProcessResult, Record};

use super::KStream;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Joins each record with the row that `fetch` returns for the lookup key that `key` extracts.
    ///
    /// Records without a row produce no output. Records with a null lookup key are [dropped](crate#dropped-records).
    /// Null record keys and values are passed to `key`, which may run several times per record.
    ///
    /// Lookup keys are compared by their serialized bytes. One call serves all records with that key that are waiting
    /// when it starts, and [`Lookups::cache`] caches the result for later ones. The row reflects the time of the fetch,
    /// not the record's event time. Ordering, failures, guarantees and repartitioning are as for
    /// [`map_async`](Self::map_async).
    ///
    /// The cache stores missing rows, but never errors.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// async fn price(product: String) -> Result<Option<i64>, BoxError> {
    ///     Ok((product == "tea").then_some(350))
    /// }
    /// run(|b| {
    ///     let prices = Lookups::from("prices").cache(10_000, MINUTE);
    ///     let orders = b.stream::<String, String>("orders");
    ///     orders.lookup_join(prices, |_customer, product| product.clone(), price, |_, _, cents| *cents).to("priced")
    /// })
    /// .pipe("orders", [("ann", "tea", at(0)), ("bob", "luck", at(1))])
    /// .gives("priced", [("ann", 350, at(0))]);
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn lookup_join<Q, R, V2: 'static, E, F>(
        &self,
        lookups: impl Into<Lookups>,
        key: impl Fn(&K, &V) -> Q + Send + Sync + 'static,
        fetch: impl Fn(Q) -> F + Send + Sync + 'static,
        join: impl Fn(&K, &V, &R) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
        Q: DefaultSerde,
        R: Send + 'static,
        E: Into<BoxError>,
        F: Future<Output = Result<Option<R>, E>> + Send + 'static,
    {
        self.looking_up(lookups.into(), key, fetch, move |key, value, row| {
            Some(join(key, value, row?))
        })
    }

    /// Joins like [`lookup_join`](Self::lookup_join), but passes `None` if no row exists or the lookup key is null. A
    /// failed lookup is an error, never a missing row.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// async fn discount(customer: String) -> Result<Option<i64>, BoxError> {
    ///     Ok((customer == "ann").then_some(50))
    /// }
    /// run(|b| {
    ///     b.stream::<String, i64>("orders")
    ///         .left_lookup_join("discounts", |customer, _| customer.clone(), discount, |_, cents, off| cents - off.unwrap_or(&0))
    ///         .to("due")
    /// })
    /// .pipe("orders", [("ann", 350, at(0)), ("bob", 350, at(1))])
    /// .gives("due", [("ann", 300, at(0)), ("bob", 350, at(1))]);
    /// ```
    #[must_use]
    pub fn left_lookup_join<Q, R, V2: 'static, E, F>(
        &self,
        lookups: impl Into<Lookups>,
        key: impl Fn(&K, &V) -> Q + Send + Sync + 'static,
        fetch: impl Fn(Q) -> F + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&R>) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
        Q: DefaultSerde,
        R: Send + 'static,
        E: Into<BoxError>,
        F: Future<Output = Result<Option<R>, E>> + Send + 'static,
    {
        self.looking_up(lookups.into(), key, fetch, move |key, value, row| {
            Some(join(key, value, row))
        })
    }

    fn looking_up<Q, R, V2: 'static, E, F>(
        &self,
        lookups: Lookups,
        key_of: impl Fn(&K, &V) -> Q + Send + Sync + 'static,
        fetch: impl Fn(Q) -> F + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&R>) -> Option<V2> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
        Q: DefaultSerde,
        R: Send + 'static,
        E: Into<BoxError>,
        F: Future<Output = Result<Option<R>, E>> + Send + 'static,
    {
        let (key_of, fetch, join) = (Arc::new(key_of), Arc::new(fetch), Arc::new(join));
        let calls = lookups.calls().clone();
        let factory = move |builder: &mut NodeBuilder<'_>| {
            let (name, serde, of_bytes) = (builder.name(), Q::shared(), Arc::clone(&key_of));
            let bytes = move |key: &K, value: &V| {
                let mut bytes = Vec::new();
                Ok(serde
                    .serialize(&name, &of_bytes(key, value), &mut bytes)?
                    .then_some(bytes))
            };
            let (key_of, fetch) = (Arc::clone(&key_of), Arc::clone(&fetch));
            let call = move |key: K, value: V, _| fetch(key_of(&key, &value));
            Ok(AnyNode::new::<K, V>(Rc::new(LookupJoin {
                name: builder.name(),
                rows: Answers::of_lookups(builder, lookups.clone(), bytes, call),
                join: Arc::clone(&join),
                children: builder.children::<K, V2>()?,
            })))
        };
        self.calling(&calls, Arc::new(factory))
    }
}

struct LookupJoin<K, R, V2, J> {
    name: Arc<str>,
    rows: Answers<Option<R>>,
    join: Arc<J>,
    children: Children<K, V2>,
}

impl<K, V, R: Send + 'static, V2, J> Downstream<K, V> for LookupJoin<K, R, V2, J>
where
    J: Fn(&K, &V, Option<&R>) -> Option<V2>,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        self.rows.with(cx, |cx, answer| {
            let row = answer.and_then(Option::as_ref);
            match operator::call_user(cx, &self.name, || (self.join)(record.key, record.value, row))? {
                Some(Some(joined)) => self.children.forward(cx, record.with_value(&joined))?,
                Some(None) if answer.is_none() => {
                    let loss = Loss::new(&self.name, DropReason::NullKey);
                    lose(cx, loss.because("the key to look up is null"))?;
                }
                _ => {}
            }
            Ok(())
        })
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.children.read_ahead(rows, without_value(record));
    }
}
