//! The threads that fill stores: from changelogs, global topics and snapshots.

pub(super) mod global;
pub(super) mod logs;
mod parallel;
pub(super) mod restorer;
pub(super) mod snapshots;
