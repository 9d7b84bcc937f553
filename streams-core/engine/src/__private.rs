//! Items that are public only for the other crates of this workspace. They may change in any release.

pub use crate::dead_letters::details::{DETAIL_HEADERS, dropped_records_topic};
pub use crate::dead_letters::generation::{GENERATION_HEADER, RESTORE_HEADER, place_in_generation};
pub use crate::dead_letters::redriven::RedrivenRuns;
pub use crate::operations::hand_over::hand_over_of;
pub use crate::processor::context::clocks::{expiry_time_ms, keep_closed};
pub use crate::processor::context::progress::clock_lead_ms;
pub use crate::processor::dropped::loss::{Counter, Loss, lose};
pub use crate::processor::dropped::released::{RowBytes, forward_released, repeat_user_code};
pub use crate::processor::record_context::stored_topic;
pub use crate::publish::commit_checks::CheckMetrics;
pub use crate::publish::savepoints::SavepointMetrics;
pub use crate::publish::warm_ups::WarmUpMetrics;
pub use crate::restore::catch_up::{Replay, positions_of, replays, set_acceptable_lag};
pub use crate::runtime::clock_skew::{clock_skew_ms, on_system_clock};
pub use crate::runtime::commit::is_last_flush;
pub use crate::runtime::commit_check::repair::{
    IfUnknown, RepairClient, RepairError, RepairOptions, RepairReport, RepairedCommit, repair,
};
pub use crate::runtime::commit_check::{
    Check, CheckIo, CheckStatus, Commit, CommitChecks, Decision, End, GroupState, LogCopy, Missing, ProducerEvent,
    Reach, Survey, TopicIds, TransactionLogs, walk,
};
pub use crate::runtime::copy_tracker::CopyTracker;
pub use crate::runtime::guards::{mirror_error, retired_reason};
pub use crate::runtime::outdated::set_plan;
pub use crate::runtime::recreated::{blame_recreated_input, restart_for_recreated_input};
pub use crate::runtime::startup::set_known_restores;
pub use crate::stores::deferred::{DeferredRows, Suppressor, WindowEnd, cache_values, defer, window_end_ms};
pub use crate::stores::final_windows::{ClosedWindows, expect_final_results, first_window_end_ms};
pub use crate::stores::flush::row_bytes;
pub use crate::stores::join_unmatched::first_unmatched_ms;
pub use crate::stores::postponed::log_store_after;
pub use crate::stores::read_ahead::{is_disk_slow, read_ahead_then};
pub use crate::stores::session::take_only_session;
pub use crate::stores::suppress::first_suppressed_key;
pub use crate::stores::undo::without_backup;
pub use crate::stores::versioned::take_expired_updates;
pub use crate::stores::window_rows::values_between;
pub use crate::task::lineage::restore_marks;
pub use crate::test_driver::broker::markers::{Marker, MarkerFate, MemoryTransactions};
pub use crate::test_driver::broker::repair::MemoryRepair;
pub use crate::test_driver::restart::{compact_changelogs, restart_on_slow_disk};
pub use crate::topics::versions::{locked_versioned_changelogs, raised_compaction_lag, versioned_changelogs};
pub use crate::topology::collisions::ReservedKey;
pub use crate::topology::matching::{
    check_pattern_counts, is_reserved, matches_pattern, savepoints_topic, unmatched_patterns, with_cluster_topics,
};
pub use crate::topology::old_records::{cumulative_input, cumulative_inputs, inputs_of_state};
pub use crate::topology::order::describe_order;
pub use crate::topology::order::outputs::{declare_key_change, unordered_output_warning};
pub use crate::topology::start_checks::Refusal;
pub use crate::topology::timing::delays::Upstream;
pub use crate::topology::timing::{Buffer, ClosingRule, Delay, Lookups, Timing, add_operator};
pub use crate::topology::timing::{Results, Versions, awaited_clocks, declare_unskippable};
