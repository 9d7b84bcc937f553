//! Stubs for methods that require a grouped stream. They can never be called; they only give a more helpful compiler
//! error than "no method named `count`".

use super::KStream;
use crate::grouped::TimeWindowedKStream;
use crate::ktable::KTable;

/// A grouped stream. No `KStream` implements this trait.
#[diagnostic::on_unimplemented(
    message = "a stream must be grouped before it is counted or windowed",
    label = "`{Self}` is not grouped",
    note = "call `.group_by_key()` to group by the current key, or `.group_by(|key, value| …)` to group by a new key"
)]
pub trait InGroups<K, V> {
    /// Counts the records of each group.
    fn counted(&self) -> KTable<K, i64>;
    /// Windows the groups.
    fn in_windows(&self) -> TimeWindowedKStream<K, V>;
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Never compiles. The error explains that a stream must be [grouped](Self::group_by_key) before `count`.
    pub fn count<M>(&self, _materialized: M) -> KTable<K, i64>
    where
        Self: InGroups<K, V>,
    {
        self.counted()
    }

    /// Never compiles. The error explains that a stream must be [grouped](Self::group_by_key) before `windowed_by`.
    pub fn windowed_by<W>(&self, _windows: W) -> TimeWindowedKStream<K, V>
    where
        Self: InGroups<K, V>,
    {
        self.in_windows()
    }
}
