//! The placement of a processor's store, for resharding and queries by key.

use std::sync::Arc;

use streams_core::topology::Placement;

use super::StateStore;

impl<K: 'static, V: 'static> StateStore<K, V> {
    /// Says that each row lies under the key of the records that it is made of, so that `streams reshard` can move it and a query
    /// by key needs only one partition. Stores of the DSL's operations need no declaration.
    ///
    /// ```
    /// let balances = streams_dsl::Stores::key_value::<String, i64>("balances").partitioned_by_key();
    /// ```
    ///
    /// Not in Java.
    #[must_use]
    pub fn partitioned_by_key(self) -> Self {
        let placement = Placement::by_key(&self.key);
        self.placed(placement)
    }

    /// As [`partitioned_by_key`](Self::partitioned_by_key), for keys that contain the record's: `part` finds its bytes in those of a row's
    /// key, which come without a window. Where it answers `None`, resharding stops and names the row.
    ///
    /// ```
    /// // Records by `ann`, rows by `ann/2026-12`.
    /// let months = streams_dsl::Stores::key_value::<String, i64>("months")
    ///     .partitioned_by(|key| key.split(|byte| *byte == b'/').next());
    /// ```
    #[must_use]
    pub fn partitioned_by(self, part: impl Fn(&[u8]) -> Option<&[u8]> + Send + Sync + 'static) -> Self {
        self.placed(Placement::Key(Arc::new(part)))
    }

    pub(crate) fn placed(mut self, placement: Placement) -> Self {
        self.placement = placement;
        self
    }
}
