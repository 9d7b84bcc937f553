//! `join_as_of`: joins each record with another stream's latest value as of its event time.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use streams_core::ProcessResult;
use streams_core::processor::{NodeBuilder, ReadAhead, TaskContext};
use streams_core::serde::{DefaultSerde, SharedSerde};

use super::KStream;
use crate::config::{Joined, Materialized};
use crate::ktable::{KTable, TableView, View};
use crate::windows::millis;

/// The settings of an as-of join: the store for the other stream's values, its history retention and a maximum value
/// age.
///
/// ```
/// use streams_dsl::{AsOf, HOUR, MINUTE, SECOND};
/// let last_quote = AsOf::stored_in("quotes", HOUR).at_most(5 * MINUTE).grace(2 * SECOND);
/// # let _ = last_quote;
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AsOf {
    store: String,
    history: Duration,
    at_most: Option<Duration>,
    grace: Option<Duration>,
}

impl AsOf {
    /// Stores the values in a versioned store named `store`.
    ///
    /// Values can be looked up for `history` of event time before the newest value of any key. Older values expire,
    /// except for the latest value of each key.
    #[must_use]
    pub fn stored_in(store: &str, history: Duration) -> Self {
        AsOf {
            store: store.to_owned(),
            history,
            at_most: None,
            grace: None,
        }
    }

    /// Ignores values that are more than `age` older than the joining record. By default there is no limit.
    #[must_use]
    pub fn at_most(mut self, age: Duration) -> Self {
        self.at_most = Some(age);
        self
    }

    /// Buffers records for `grace` of event time so that they can match late values. Must not exceed the history. See
    /// [`Joined::grace`].
    #[must_use]
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace = Some(grace);
        self
    }
}

impl<K: DefaultSerde, V: DefaultSerde> KStream<K, V> {
    /// Joins each record with the latest value for its key in `right` at or before the record's event time, such as the
    /// price when an order was placed. Records without such a value produce no output.
    ///
    /// A value is valid from its event time until that of the key's next value, even if it arrives out of order. A null
    /// value in `right` ends the previous one. Among values with the same event time, the last to arrive wins. A record
    /// misses a value that arrives after it, unless [`AsOf::grace`] delays the record.
    ///
    /// Null keys on either side and null values in this stream are [dropped](crate#dropped-records). A result has the
    /// event time and headers of this stream's record. Both sides must have the same partition count. A side whose keys
    /// may have changed is repartitioned first.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, quotes) = (b.stream::<String, i64>("orders"), b.stream::<String, i64>("quotes"));
    ///     let worth = orders.join_as_of(&quotes, |_share, count, price| count * price, AsOf::stored_in("quotes", HOUR));
    ///     worth.to("worth")
    /// })
    /// .pipe("quotes", [("x", 5, at(10)), ("x", 7, at(20))])
    /// .pipe("orders", [("x", 2, at(19)), ("x", 2, at(20)), ("x", 2, at(9)), ("y", 2, at(20))])
    /// .gives("worth", [("x", 10, at(19)), ("x", 14, at(20))]);
    /// ```
    ///
    /// The store is versioned and has Java's changelog format (KIP-889): unchanged keys, values with their event times,
    /// and tombstones for nulls. The join node is named `NAME-join` and the grace buffer `NAME-join-Buffer`.
    ///
    /// Not in Java, where a join with a versioned table (KIP-914) behaves the same way.
    #[must_use]
    pub fn join_as_of<VR: DefaultSerde + Clone, V2: 'static>(
        &self,
        right: &KStream<K, VR>,
        join: impl Fn(&K, &V, &VR) -> V2 + Send + Sync + 'static,
        as_of: AsOf,
    ) -> KStream<K, V2> {
        let (table, joined) = self.as_of(right, &as_of);
        let result = self.join_table_with(&table, join, joined);
        table.offer_late(right, result.node);
        result
    }

    /// Joins like [`join_as_of`](Self::join_as_of), but passes `None` if no value is found or the key is null.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let (orders, quotes) = (b.stream::<String, i64>("orders"), b.stream::<String, i64>("quotes"));
    ///     let recent = AsOf::stored_in("quotes", HOUR).at_most(10 * MILLISECOND);
    ///     orders.left_join_as_of(&quotes, |_, count, price| count * price.copied().unwrap_or(1), recent).to("worth")
    /// })
    /// .pipe("quotes", [("x", 5, at(10))])
    /// .pipe("orders", [("x", 2, at(20)), ("x", 2, at(21))])
    /// .gives("worth", [("x", 10, at(20)), ("x", 2, at(21))]);
    /// ```
    #[must_use]
    pub fn left_join_as_of<VR: DefaultSerde + Clone, V2: 'static>(
        &self,
        right: &KStream<K, VR>,
        join: impl Fn(&K, &V, Option<&VR>) -> V2 + Send + Sync + 'static,
        as_of: AsOf,
    ) -> KStream<K, V2> {
        let (table, joined) = self.as_of(right, &as_of);
        let result = self.left_join_table_with(&table, join, joined);
        table.offer_late(right, result.node);
        result
    }

    /// Returns `right` as a versioned table, and the settings for joining this stream with it.
    fn as_of<VR: DefaultSerde + Clone>(&self, right: &KStream<K, VR>, as_of: &AsOf) -> (KTable<K, VR>, Joined<K, V>) {
        let AsOf { store, history, .. } = as_of;
        if let Some(grace) = as_of.grace.filter(|grace| grace > history) {
            let (grace_ms, history_ms) = (millis(grace), millis(*history));
            let sentence = format!(
                "`{store}`: the history retention ({history_ms} ms) must be at least the grace period ({grace_ms} ms)"
            );
            self.builder.with(|graph| graph.found(sentence));
        }
        let key: SharedSerde<K> = right.key.clone().unwrap_or_else(K::shared);
        let value: SharedSerde<VR> = right.value.clone().unwrap_or_else(VR::shared);
        let nulls = Arc::clone(&value);
        let updates = right.map_values(move |_, value: &VR| (!nulls.is_null(value)).then(|| value.clone()));
        let stored = Materialized::none(key, value).with_name(store).versioned(*history);
        let table: KTable<K, VR> = updates.to_table(stored);
        let table = match as_of.at_most {
            Some(age) => KTable {
                view: not_older_than(&table.view, millis(age)),
                ..table
            },
            None => table,
        };
        let joined = Joined::default().with_name(&format!("{store}-join"));
        (
            table,
            match as_of.grace {
                Some(grace) => joined.grace(grace),
                None => joined,
            },
        )
    }
}

/// Returns a view whose as-of lookups hide rows older than `age_ms`.
fn not_older_than<K: 'static, V: 'static>(view: &View<K, V>, age_ms: i64) -> View<K, V> {
    let open = Arc::clone(&view.open);
    let open = move |builder: &mut NodeBuilder<'_>| {
        let rows = open(builder)?;
        let recent: Rc<dyn TableView<K, V>> = Rc::new(Recent { rows, age_ms });
        Ok(recent)
    };
    View {
        open: Arc::new(open),
        ..view.clone()
    }
}

struct Recent<K, V> {
    rows: Rc<dyn TableView<K, V>>,
    age_ms: i64,
}

impl<K, V> TableView<K, V> for Recent<K, V> {
    fn read(&self, cx: &mut TaskContext, key: &K, read: &mut dyn FnMut(Option<(&V, i64)>)) -> ProcessResult {
        self.rows.read(cx, key, read)
    }

    fn read_as_of(
        &self,
        cx: &mut TaskContext,
        key: &K,
        as_of_ms: i64,
        read: &mut dyn FnMut(Option<(&V, i64)>),
    ) -> ProcessResult {
        self.rows.read_as_of(cx, key, as_of_ms, &mut |row| {
            read(row.filter(|(_, from_ms)| as_of_ms.saturating_sub(*from_ms) <= self.age_ms));
        })
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, key: &K) {
        self.rows.read_ahead(rows, key);
    }
}
