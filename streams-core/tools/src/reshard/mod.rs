//! Plans a change of a stateful application's partition count. `kafka::reshard` executes the plan.
//!
//! The application continues under a new id. So no topic or offset of the old one is changed or deleted, and no state
//! directory or snapshot of the old layout can be mistaken for one of the new.
//!
//! A key is in partition `murmur2(key) % count`, so its old and new partition are congruent modulo the greatest common
//! divisor of the two counts. Each new task has a few *parents*, or just one if the new count is a multiple of the old.

mod obstacle;
mod plan;
mod rows;
#[cfg(test)]
mod tests;

pub use obstacle::ReshardBlocker;
pub use plan::{Facts, Input, Plan};
pub use rows::{Move, Moved, Rows};

/// An old and a new number of partitions.
///
/// ```
/// use streams_core::reshard::Counts;
/// assert!(Counts { old: 4, new: 8 }.parents_of(5).eq([1]));
/// assert!(Counts { old: 4, new: 6 }.parents_of(5).eq([1, 3]));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counts {
    /// The old count.
    pub old: i32,
    /// The new count.
    pub new: i32,
}

impl Counts {
    /// Returns the old partitions whose keys can move to the partition `new`.
    pub fn parents_of(self, new: i32) -> impl Iterator<Item = i32> {
        self.related(new, self.old)
    }

    /// Returns the new partitions to which the keys of the partition `old` can move.
    pub fn children_of(self, old: i32) -> impl Iterator<Item = i32> {
        self.related(old, self.new)
    }

    /// Returns `true` if the counts differ, so that keys move.
    #[must_use]
    pub fn differ(self) -> bool {
        self.old != self.new
    }

    fn related(self, partition: i32, count: i32) -> impl Iterator<Item = i32> {
        let (mut divisor, mut rest) = (self.old.max(1), self.new.max(1));
        while rest != 0 {
            (divisor, rest) = (rest, divisor % rest);
        }
        (partition % divisor..count).step_by(divisor.unsigned_abs() as usize)
    }
}
