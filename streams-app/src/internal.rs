//! The hooks that `streams-billing` and `streams-testkit` need.
//!
//! **This module is internal, and may change in any release.**

use streams_dsl::{BoxError, StreamsConfig};

use crate::App;
pub use crate::memory::lines::read_text;
pub use crate::memory::{EventsRun, FileReader, Files, after_events};
#[cfg(feature = "kafka")]
pub use crate::service::keep_stored_order;
pub use crate::under_test::AppUnderTest;

/// Calls `hook` when the events of a run in memory are read, and before any is processed.
pub fn arrange_events(
    mut app: App,
    hook: impl FnOnce(&mut Files, &StreamsConfig) -> Result<(), BoxError> + 'static,
) -> App {
    app.closures
        .change(|closures| closures.memory.arrange.push(Box::new(hook)));
    app
}

/// Returns the reader that `--events` uses.
#[must_use]
pub fn file_reader(app: &App) -> FileReader {
    let closures = app.closures.get();
    closures
        .map(|closures| closures.memory.read.clone())
        .unwrap_or_default()
}

/// Passes a hidden flag to the application's `streams` commands.
#[cfg(feature = "kafka")]
pub fn command_flag(mut app: App, flag: String) -> App {
    app.service.command_flags.push(flag);
    app
}

/// Calls `hook` when the brokers are reachable, and before the instance is created.
#[cfg(feature = "kafka")]
pub fn change_config(mut app: App, hook: impl Fn(&mut StreamsConfig) -> Result<(), crate::AppError> + 'static) -> App {
    app.closures
        .change(|closures| closures.service.config_changes.push(Box::new(hook)));
    app
}

/// Calls `hook` with the final settings, before the instance is created. A crash test does not, because it chooses the topics' settings.
#[cfg(feature = "kafka")]
pub fn check_topics(mut app: App, hook: impl Fn(&StreamsConfig) -> Result<(), crate::AppError> + 'static) -> App {
    app.closures
        .change(|closures| closures.service.topic_checks.push(Box::new(hook)));
    app
}
