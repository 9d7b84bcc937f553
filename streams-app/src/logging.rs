//! Logging to standard error.

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::{IsTerminal as _, Write as _};
use std::panic::PanicHookInfo;

use streams_core::text::Abridged;
use tracing_subscriber::layer::SubscriberExt as _;
use tracing_subscriber::util::SubscriberInitExt as _;
use tracing_subscriber::{EnvFilter, Registry, fmt, reload};

use crate::error::AppError;

#[derive(Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum LogFormat {
    #[default]
    Text,
    Json,
}

/// Changes the filter of the installed subscriber.
pub(crate) type FilterHandle = reload::Handle<EnvFilter, Registry>;

/// Logs text to standard error, filtered by the variable `LOG`, `RUST_LOG` or else `default_filter`. [`App`](crate::App)
/// sets up logging itself; use this in the modes of a program that do not run one.
///
/// # Errors
/// Fails if the filter is invalid.
pub fn init_logging(default_filter: &str) -> Result<(), AppError> {
    install(std::env::var("LOG").ok(), default_filter, LogFormat::Text).map(drop)
}

/// Installs a subscriber and a panic hook. Returns `None` if the process already has a subscriber, which then stays.
pub(crate) fn install(
    filter: Option<String>,
    default_filter: &str,
    format: LogFormat,
) -> Result<Option<FilterHandle>, AppError> {
    let filter = filter.or_else(|| std::env::var("RUST_LOG").ok());
    let text = filter.as_deref().filter(|text| !text.is_empty());
    let text = text.unwrap_or(default_filter);
    let filter = EnvFilter::try_new(text).map_err(|error| {
        AppError::invalid(format!(
            "invalid log filter `{text}`: {error}; use a level such as `info`, or `info,TARGET=debug`"
        ))
    })?;
    escape_panics(format);
    let (filter, handle) = reload::Layer::new(filter);
    let registry = Registry::default().with(filter);
    let layer = fmt::layer().with_writer(std::io::stderr).log_internal_errors(false);
    let installed = match format {
        LogFormat::Json => registry.with(layer.json().flatten_event(true)).try_init(),
        LogFormat::Text => {
            let is_colored = std::io::stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none();
            registry.with(layer.with_ansi(is_colored)).try_init()
        }
    };
    Ok(installed.ok().map(|()| handle))
}

/// Replaces Rust's panic hook, which would let a record that a message quotes forge log lines. The program's own hook stays.
fn escape_panics(format: LogFormat) {
    // Taking a hook installs the default one, so the second is that.
    let (current, default) = (std::panic::take_hook(), std::panic::take_hook());
    match std::ptr::eq(&raw const *current, &raw const *default) {
        true => std::panic::set_hook(Box::new(move |panic| log_panic(panic, format))),
        false => std::panic::set_hook(current),
    }
}

/// Writes to standard error, whatever the log filter is.
fn log_panic(panic: &PanicHookInfo<'_>, format: LogFormat) {
    let thread = std::thread::current();
    let message = format!(
        "thread '{}' panicked at {}: {}",
        thread.name().unwrap_or("<unnamed>"),
        panic.location().map(ToString::to_string).unwrap_or_default(),
        Abridged(panic.payload_as_str().unwrap_or("Box<dyn Any>"))
    );
    let backtrace = Some(Backtrace::capture()).filter(|trace| trace.status() == BacktraceStatus::Captured);
    let line = match (format, backtrace) {
        (LogFormat::Json, backtrace) => serde_json::json!({
            "timestamp": jiff::Timestamp::now().to_string(),
            "level": "ERROR",
            "message": message,
            "backtrace": backtrace.map(|trace| trace.to_string()),
        })
        .to_string(),
        (LogFormat::Text, Some(backtrace)) => format!("{message}\nstack backtrace:\n{backtrace}"),
        (LogFormat::Text, None) => message,
    };
    let _ = writeln!(std::io::stderr(), "{line}");
}
