//! What `streams-app`, `streams-billing` and the `streams` command line need.
//!
//! **This module is internal, and may change in any release.**

pub use crate::instance::{WarmUpStatus, disk_waits, dropped_records, expired_outputs, topology_lock, warm_ups};
pub use crate::security::{SCOPES, change_server};
pub use crate::server::add_view;
#[cfg(feature = "kafka")]
pub use crate::status::add_finding;
pub use crate::views::{ViewError, Views, routes_with_views, view_with_standbys};
