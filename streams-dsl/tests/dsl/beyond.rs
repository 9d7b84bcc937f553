//! Tests the operators that Java lacks on the test driver, each with a process kill partway through.

mod as_of;
mod bad_records;
mod calendar;
mod calls;
mod copartitioning;
mod count_windows;
mod distinct;
mod drop_duplicates;
mod event_id;
mod late;
mod late_steps;
mod optional_keys;
mod page;
mod released;
mod retries;
mod spread;
mod top;
mod transactional_loop;
mod wall_clock;
mod windowed_join;
mod zoned;
