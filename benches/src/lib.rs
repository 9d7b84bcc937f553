//! The applications and client helpers that the benchmarks and tests share.

mod application;
pub mod machine;
pub mod peer;
pub mod raw;

pub use application::{env, extra_properties, log_to_stderr, run, run_all};
