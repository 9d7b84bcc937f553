//! What the library's operators do with a [`TaskContext`](super::TaskContext), beyond the Processor API.
//!
//! These are functions instead of methods, because users have that type too.

pub use super::bad_records::take_bad_records;
pub use super::context::clocks::{add_late_cutoff, advance_clock, clear_clock, observe, observed, operator_time};
pub use super::context::output::{emit_on, output_topic};
pub use super::context::progress::{input_drained_at_ms, track_input_progress};
pub use super::context::remainders::{forward_later, has_output_room};
pub use super::context::source_time::followers::follow_watermark;
pub use super::context::source_time::limit_stream_time;
pub use super::context::{at_place, counts_unmatched, exchange_record_context, for_released, handlers, topics};
pub use super::dropped::deduplication::{RedrivenId, add_deduplication, forward_deduplicated, redriven_id};
pub use super::dropped::history_start::is_before_history;
pub use super::dropped::routing::{forbid_redrive, is_owed, name_lost_window, obsolete_from_ms, owed_windows};
pub use super::user::{
    call_user, count_retried, failed_for_good, init_user, try_user, try_user_with_stores, user_code_failed,
};
