//! The joins of a stream with closures that can fail. They add the same nodes and stores as the other joins.

use std::sync::Arc;

use streams_core::BoxError;
use streams_core::serde::DefaultSerde;

use super::join_node::JoinType;
use super::{KStream, TableKey};
use crate::config::{Joined, StreamJoined};
use crate::ktable::{GlobalKTable, KTable};
use crate::names::NameKind;
use crate::windows::JoinWindows;

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Joins like [`join_table`](Self::join_table), with a closure that can fail. An error goes to the processing handler and the
    /// dead-letter topic, and nothing is forwarded for that record. Nodes and stores are the same as those of `join_table`.
    ///
    /// The `try_` forms of joins have the same nodes and stores, so you can switch to them in a running application.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let prices = b.table::<String, i64>("prices");
    ///     b.stream::<String, i64>("orders")
    ///         .try_join_table(&prices, |_item, count, price| Ok(count.checked_mul(*price).ok_or("overflow")?))
    ///         .to("turnover")
    /// })
    /// .pipe("prices", [("tea", 3, at(0))])
    /// .pipe("orders", [("tea", 2, at(1))])
    /// .gives("turnover", [("tea", 6, at(1))]);
    /// ```
    ///
    /// Java counterpart: a `ValueJoiner` that throws.
    #[must_use]
    pub fn try_join_table<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, &VT) -> Result<V2, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde + TableKey<KT>,
        V: DefaultSerde,
    {
        self.try_join_table_with(table, join, Joined::default())
    }

    /// Joins like [`try_join_table`](Self::try_join_table), with the settings in `joined`.
    #[must_use]
    pub fn try_join_table_with<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, &VT) -> Result<V2, BoxError> + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2>
    where
        K: TableKey<KT>,
    {
        let joiner = move |key: &K, value: &V, row: Option<&VT>| row.map(|row| join(key, value, row)).transpose();
        self.add_table_join(table, NameKind::Join, Arc::new(joiner), joined)
    }

    /// Joins like [`left_join_table`](Self::left_join_table), with a closure that can fail as in [`try_join_table`](Self::try_join_table).
    #[must_use]
    pub fn try_left_join_table<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, Option<&VT>) -> Result<V2, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde + TableKey<KT>,
        V: DefaultSerde,
    {
        self.try_left_join_table_with(table, join, Joined::default())
    }

    /// Joins like [`try_left_join_table`](Self::try_left_join_table), with the settings in `joined`.
    #[must_use]
    pub fn try_left_join_table_with<KT: 'static, VT: 'static, V2: 'static>(
        &self,
        table: &KTable<KT, VT>,
        join: impl Fn(&K, &V, Option<&VT>) -> Result<V2, BoxError> + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2>
    where
        K: TableKey<KT>,
    {
        let joiner = move |key: &K, value: &V, row: Option<&VT>| join(key, value, row).map(Some);
        self.add_table_join(table, NameKind::LeftJoin, Arc::new(joiner), joined)
    }

    /// Joins like [`join_global`](Self::join_global), with a closure that can fail as in [`try_join_table`](Self::try_join_table).
    #[must_use]
    pub fn try_join_global<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VG) -> Result<V2, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.try_join_global_with(table, select, join, Joined::default())
    }

    /// Joins like [`try_join_global`](Self::try_join_global), with the settings in `joined`.
    #[must_use]
    pub fn try_join_global_with<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, &VG) -> Result<V2, BoxError> + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2> {
        let joiner = move |key: &K, value: &V, row: Option<&VG>| row.map(|row| join(key, value, row)).transpose();
        self.add_global_join(table, Arc::new(select), Arc::new(joiner), false, joined)
    }

    /// Joins like [`left_join_global`](Self::left_join_global), with a closure that can fail as in [`try_join_table`](Self::try_join_table).
    #[must_use]
    pub fn try_left_join_global<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VG>) -> Result<V2, BoxError> + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.try_left_join_global_with(table, select, join, Joined::default())
    }

    /// Joins like [`try_left_join_global`](Self::try_left_join_global), with the settings in `joined`.
    #[must_use]
    pub fn try_left_join_global_with<KG: 'static, VG: 'static, V2: 'static>(
        &self,
        table: &GlobalKTable<KG, VG>,
        select: impl Fn(&K, &V) -> KG + Send + Sync + 'static,
        join: impl Fn(&K, &V, Option<&VG>) -> Result<V2, BoxError> + Send + Sync + 'static,
        joined: Joined<K, V>,
    ) -> KStream<K, V2> {
        let joiner = move |key: &K, value: &V, row: Option<&VG>| join(key, value, row).map(Some);
        self.add_global_join(table, Arc::new(select), Arc::new(joiner), true, joined)
    }

    /// Joins like [`join`](Self::join), with a closure that can fail as in [`try_join_table`](Self::try_join_table).
    ///
    /// Each pair fails separately, and is reported for the record that arrived last. If the handler skips it, both records still
    /// join their other matches. Neither is emitted as unmatched by a left or outer join.
    #[must_use]
    pub fn try_join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, &VO) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.try_join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`try_join`](Self::try_join), with the settings in `joined`.
    #[must_use]
    pub fn try_join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, &VO) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(join(key, left?, right?));
        self.add_join(other, JoinType::Inner, Arc::new(join), windows, joined)
    }

    /// Joins like [`left_join`](Self::left_join), with a closure that can fail as in [`try_join`](Self::try_join).
    #[must_use]
    pub fn try_left_join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.try_left_join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`try_left_join`](Self::try_left_join), with the settings in `joined`.
    #[must_use]
    pub fn try_left_join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, &V, Option<&VO>) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(join(key, left?, right));
        self.add_join(other, JoinType::Left, Arc::new(join), windows, joined)
    }

    /// Joins like [`outer_join`](Self::outer_join), with a closure that can fail as in [`try_join`](Self::try_join).
    #[must_use]
    pub fn try_outer_join<VO: DefaultSerde, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
    ) -> KStream<K, V2>
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        self.try_outer_join_with(other, join, windows, StreamJoined::default())
    }

    /// Joins like [`try_outer_join`](Self::try_outer_join), with the settings in `joined`.
    #[must_use]
    pub fn try_outer_join_with<VO: 'static, V2: 'static>(
        &self,
        other: &KStream<K, VO>,
        join: impl Fn(&K, Option<&V>, Option<&VO>) -> Result<V2, BoxError> + Send + Sync + 'static,
        windows: JoinWindows,
        joined: StreamJoined<K, V, VO>,
    ) -> KStream<K, V2> {
        let join = move |key: &K, left: Option<&V>, right: Option<&VO>| Some(join(key, left, right));
        self.add_join(other, JoinType::Outer, Arc::new(join), windows, joined)
    }
}
