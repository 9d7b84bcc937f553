//! The applications and client helpers that the benchmarks and system tests share.

mod application;
pub mod eos;
pub mod machine;
pub mod ordered;
pub mod peer;
pub mod raw;
pub mod relational;
pub mod smoke;
mod system;

pub use application::{env, extra_properties, log_to_stderr, run};
pub use system::clients;
