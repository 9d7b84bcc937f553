//! Lets a node keep the value of a record, which it receives only by reference and whose type need not implement `Clone`.
//!
//! The node that owns the value announces it while it forwards it. Afterwards it hands the value over instead of dropping it.

use std::any::{Any, TypeId};
use std::cell::OnceCell;
use std::rc::Rc;

use super::TaskContext;
use crate::error::ProcessResult;

/// Identifies a value for as long as it is borrowed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct ValueId {
    address: usize,
    /// A struct has the address of its first field.
    type_id: TypeId,
}

impl ValueId {
    #[inline]
    pub(crate) fn of<V: 'static>(value: &V) -> Self {
        ValueId {
            address: std::ptr::from_ref(value).addr(),
            type_id: TypeId::of::<V>(),
        }
    }
}

/// Has the value once its owner has finished forwarding it.
pub(crate) type KeptValue = Rc<OnceCell<Box<dyn Any>>>;

pub(super) struct Loan {
    id: ValueId,
    kept: Option<KeptValue>,
}

/// Calls `forward` with a value that a node downstream may keep. Returns the value if none does.
///
/// # Errors
/// Returns the error of `forward`.
#[inline]
pub fn lend<V: 'static>(
    cx: &mut TaskContext,
    value: V,
    forward: impl FnOnce(&mut TaskContext, &V) -> ProcessResult,
) -> ProcessResult<Option<V>> {
    let id = ValueId::of(&value);
    let outer = cx.loan.replace(Loan { id, kept: None });
    let forwarded = forward(cx, &value);
    let loan = std::mem::replace(&mut cx.loan, outer);
    forwarded?;
    // After a panic downstream, this can be the loan of another value.
    if let Some(Loan { id: lent, kept }) = loan
        && let Some(kept) = kept
        && lent == id
    {
        kept.get_or_init(|| Box::new(value));
        return Ok(None);
    }
    Ok(Some(value))
}

impl TaskContext {
    /// Asks for a value. Returns `None` unless its owner [lends](lend) it.
    pub(crate) fn keep(&mut self, id: ValueId) -> Option<KeptValue> {
        let loan = self.loan.as_mut().filter(|loan| loan.id == id)?;
        Some(Rc::clone(loan.kept.get_or_insert_default()))
    }
}
