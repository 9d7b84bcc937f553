//! Lets a serde detect that it is reading a store's row. The topic argument does not show this for a store without a
//! changelog topic of its own.

use std::cell::Cell;

thread_local! {
    static IS_ACTIVE: Cell<bool> = const { Cell::new(false) };
}

/// Calls `read`, which deserializes a store's row.
#[inline]
pub fn scope<R>(read: impl FnOnce() -> R) -> R {
    struct Restore(bool);
    impl Drop for Restore {
        #[inline]
        fn drop(&mut self) {
            IS_ACTIVE.set(self.0);
        }
    }
    let _restore = Restore(IS_ACTIVE.replace(true));
    read()
}

/// Returns whether this thread is inside [`scope`]. Use it only to reject ambiguous bytes, never to change their meaning.
#[must_use]
pub fn is_active() -> bool {
    IS_ACTIVE.get()
}
