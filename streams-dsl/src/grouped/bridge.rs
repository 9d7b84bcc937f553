//! A bridge until `__private` exports these functions.

use streams_core::__private::Holder;
use streams_core::processor::{OperatorTime, TaskContext};
use streams_core::stores::{Layout, TypedStore};

pub(super) fn may_repeat(cx: &mut TaskContext) -> bool {
    Holder::may_repeat(cx)
}

pub(super) fn expiry_time_ms(cx: &mut TaskContext, time: OperatorTime) -> i64 {
    Holder::expiry_time_ms(cx, time)
}

pub(super) fn without_backup<L: Layout, V, R>(store: &TypedStore<L, V>, update: impl FnOnce() -> R) -> R {
    Holder::without_backup(store, update)
}
