//! The key types with which a stream can look up table rows.

use streams_core::Windowed;

/// A stream key that can look up rows in a table with keys `KT`: either `KT` itself or a windowed `KT`.
///
/// Both are in the same partition as the row, because a windowed key is partitioned by its inner key only. The trait is
/// sealed to preserve this.
#[diagnostic::on_unimplemented(
    message = "cannot join a stream with keys `{Self}` to a table with keys `{KT}`",
    label = "the key types differ",
    note = "change the stream's key with `select_key`, or join a global table, which derives the lookup key from the record"
)]
pub trait TableKey<KT>: sealed::Sealed<KT> {
    /// Returns the key of the table row.
    fn table_key(&self) -> &KT;
}

impl<K> TableKey<K> for K {
    fn table_key(&self) -> &K {
        self
    }
}

impl<K> TableKey<K> for Windowed<K> {
    fn table_key(&self) -> &K {
        &self.key
    }
}

mod sealed {
    use streams_core::Windowed;

    pub trait Sealed<KT> {}
    impl<K> Sealed<K> for K {}
    impl<K> Sealed<K> for Windowed<K> {}
}
