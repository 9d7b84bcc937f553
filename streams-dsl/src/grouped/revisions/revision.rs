//! A revision, and the join that prices both of its results.

use std::ops::Sub;
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_core::serde::{DefaultSerde, Json};
use streams_core::stores::ValueAndTimestamp;

use crate::kstream::{KStream, TableKey};
use crate::ktable::KTable;

/// A change to the result of a closed window; see [`KTable::revisions`].
///
/// A result's timestamp is the latest event time of its records. In a topic, a revision is JSON by default:
/// `{"old": {"value": 7, "timestamp_ms": 1000}, "new": {"value": 107, "timestamp_ms": 2000}}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision<A> {
    /// The result that was last emitted, by the aggregation or by an earlier revision. It is `None` if the window was empty.
    pub old: Option<ValueAndTimestamp<A>>,
    /// The result with the late records. It is `None` only if they made the aggregate null, which deletes a row. Its value can
    /// equal the old one, as for a maximum.
    pub new: Option<ValueAndTimestamp<A>>,
}

impl<A> Revision<A> {
    /// Returns the `amount` of the new result minus that of the old one. A missing result counts as zero. Use a signed type
    /// if the amount can fall.
    pub fn difference<D: Default + Sub<Output = D>>(&self, amount: impl Fn(&A) -> D) -> D {
        let of = |result: &Option<ValueAndTimestamp<A>>| match result {
            Some(result) => amount(&result.value),
            None => D::default(),
        };
        of(&self.new) - of(&self.old)
    }
}

impl<A: Serialize + DeserializeOwned + 'static> DefaultSerde for Revision<A> {
    type Serde = Json<Self>;
}

/// A revision whose old result has been joined.
#[derive(Serialize, Deserialize)]
struct HalfJoined<A, R> {
    old: Option<ValueAndTimestamp<R>>,
    new: Option<ValueAndTimestamp<A>>,
}

impl<A, R> DefaultSerde for HalfJoined<A, R>
where
    A: Serialize + DeserializeOwned + 'static,
    R: Serialize + DeserializeOwned + 'static,
{
    type Serde = Json<Self>;
}

impl<K: DefaultSerde, A: Clone + Serialize + DeserializeOwned + 'static> KStream<K, Revision<A>> {
    /// Joins both results of each revision like [`left_join_table`](Self::left_join_table), each with the row of its own time.
    ///
    /// Pass the function that joins the final results. The old result then gets the amount that was billed for it, even if a late
    /// record has moved the window to another price. Here, 7 units at 3 are billed as 21, and 107 units at 5 cost 514 more:
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// fn cents(_hour: &Windowed<String>, units: &i64, price: Option<&i64>) -> i64 {
    ///     units * price.copied().unwrap_or_default()
    /// }
    /// run(|b| {
    ///     let prices = b.table_with::<String, i64>("prices", Consumed::default(), Materialized::named("prices").versioned(30 * DAY));
    ///     let hours = b.stream::<String, i64>("usage").group_by_key().windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    ///     let sums = hours.emit_strategy(EmitStrategy::OnWindowClose).reduce(|_, units, sum| sum + units, "hourly");
    ///     sums.values().left_join_table(&prices, cents).to("invoices");
    ///     let corrections = sums.revisions(7 * DAY).left_join_results(&prices, cents);
    ///     corrections.map_values(|_hour, correction| correction.difference(|cents| *cents)).to("corrections")
    /// })
    /// .pipe("prices", [("a", 3, at(0)), ("a", 5, at(2_000))])
    /// .pipe("usage", [("a", 7, at(1_000)), ("b", 1, at(3_660_000)), ("a", 100, at(3_000)), ("b", 1, at(3_720_000))])
    /// .gives("invoices", [(window("a", 0), 21, at(1_000))])
    /// .gives("corrections", [(window("a", 0), 514, at(3_000))]);
    /// ```
    ///
    /// The old result is looked up again, so a row that was [backdated](KTable::late_versions) in between changes its amount too.
    /// So does any update of a table that is read through [`latest`](KTable::latest), which therefore must not hold prices.
    ///
    /// Not in Java.
    #[must_use]
    pub fn left_join_results<KT: 'static, VT: 'static, R: Clone + Serialize + DeserializeOwned + 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &A, Option<&VT>) -> R + Send + Sync + 'static,
    ) -> KStream<K, Revision<R>>
    where
        K: TableKey<KT>,
    {
        let join_old = Arc::new(
            move |key: &K, result: Option<&ValueAndTimestamp<A>>, row: Option<&VT>| {
                result.map(|result| ValueAndTimestamp {
                    value: join(key, &result.value, row),
                    timestamp_ms: result.timestamp_ms,
                })
            },
        );
        let join_new = Arc::clone(&join_old);
        self.at_time_of(|revision| revision.old.as_ref())
            .left_join_table(table, move |key, revision, row| HalfJoined {
                old: join_old(key, revision.old.as_ref(), row),
                new: revision.new.clone(),
            })
            .at_time_of(|half| half.new.as_ref())
            .left_join_table(table, move |key, half, row| Revision {
                old: half.old.clone(),
                new: join_new(key, half.new.as_ref(), row),
            })
    }
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Gives each record the event time of one of its results, if it has that result.
    fn at_time_of<A: 'static>(&self, result_of: fn(&V) -> Option<&ValueAndTimestamp<A>>) -> Self {
        self.update_meta(move |record, meta| {
            if let Some(result) = result_of(record.value) {
                meta.timestamp_ms = result.timestamp_ms;
            }
        })
    }
}
