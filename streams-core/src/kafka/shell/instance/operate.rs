//! Applies run-time changes, such as pause and resume (KIP-834), and notifies the instance's threads.

use crate::kafka::shell::controls::HANDLERS;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use super::inner::Inner;
use super::streams::KafkaStreams;
use crate::config::{OnError, StreamsConfig};
use crate::error::{BoxError, Error, ProcessResult};
use crate::kafka::shell::sync::lock;
use crate::operations::{Change, Changed, HandOver, Operations, OperationsStatus};
use crate::processor::ErrorHandlers;

/// How long a surplus thread may take to stop, in milliseconds.
const REMOVE_LIMIT_MS: u64 = 60_000;
/// The maximum number of stream threads that an operator may request. It guards against typos.
const MAX_STREAM_THREADS: usize = 256;
/// The name logged for changes that the application makes itself.
pub(super) const APPLICATION: &str = "the application";

impl Inner {
    /// Returns whether any part of the instance is paused.
    pub(crate) fn is_paused(&self) -> bool {
        self.controlled.is_paused()
    }

    fn change(&self, who: &str, change: &Change) -> ProcessResult<Changed> {
        let application_id = &*self.config.application_id;
        if let Change::LogLevel(new) = change {
            // Log first, because the new level may filter out the line below.
            tracing::warn!(
                application_id,
                who,
                new,
                "changing the log level at an operator's request"
            );
        }
        self.logged(who, change.to_string(), || self.execute(change))
    }

    /// Logs a change of `what`. `execute` applies it, and returns the old and the new value.
    pub(super) fn logged(
        &self,
        who: &str,
        what: String,
        execute: impl FnOnce() -> ProcessResult<(String, String)>,
    ) -> ProcessResult<Changed> {
        let application_id = &*self.config.application_id;
        let (old, new) = execute().inspect_err(|error| {
            tracing::warn!(application_id, who, what, %error, "rejected an operator's change");
        })?;
        // Log a warning, so that the usual log level still records who changed what.
        tracing::warn!(
            application_id,
            who,
            what,
            old,
            new,
            "an operator changed the application"
        );
        Ok(Changed { what, old, new })
    }

    /// Applies a change. Returns the old and the new value.
    fn execute(&self, change: &Change) -> ProcessResult<(String, String)> {
        let refused = |message: String| Err(Box::new(Error::Config { message }));
        let texts = |old: &dyn std::fmt::Display, new: &dyn std::fmt::Display| Ok((old.to_string(), new.to_string()));
        match change {
            Change::Paused(paused) => {
                let old = self
                    .controlled
                    .change(|wanted| std::mem::replace(&mut wanted.controls.paused, *paused));
                texts(&old, paused)
            }
            Change::SubtopologyPaused { subtopology, paused } => {
                if self.plan.subtopology(*subtopology).is_none() {
                    let known: Vec<String> = self.plan.subtopologies.iter().map(|sub| sub.id.to_string()).collect();
                    return refused(format!(
                        "unknown sub-topology {subtopology}; the sub-topologies are {}",
                        known.join(", ")
                    ));
                }
                let old = self.controlled.change(|wanted| {
                    let all = &mut wanted.controls.paused_subtopologies;
                    if *paused {
                        !all.insert(*subtopology)
                    } else {
                        all.remove(subtopology)
                    }
                });
                texts(&old, paused)
            }
            Change::RecordsPerSecond(Some(0)) => refused(
                "the rate limit must be at least 1 record per second; to stop processing, pause the instance"
                    .to_owned(),
            ),
            Change::RecordsPerSecond(rate) => {
                let old = self
                    .controlled
                    .change(|wanted| std::mem::replace(&mut wanted.controls.records_per_second, *rate));
                let text = |rate: Option<u32>| rate.map_or("unlimited".to_owned(), |rate| rate.to_string());
                Ok((text(old), text(*rate)))
            }
            Change::StreamThreads(0) => refused(
                "the number of stream threads must be at least 1; to stop processing, pause or close the instance"
                    .to_owned(),
            ),
            Change::StreamThreads(wanted) => {
                let old = self.live_threads();
                self.set_threads(*wanted)?;
                texts(&old, &self.live_threads())
            }
            Change::Handler { key, value } => self.set_handler(key, value),
            Change::LogLevel(level) => {
                let mut setter = lock(&self.controlled.log_level);
                let Some(set) = &setter.0 else {
                    return refused(
                        "cannot change the log level: the application has not called KafkaStreams::set_log_level_setter"
                            .to_owned(),
                    );
                };
                match set(level) {
                    Ok(old) => {
                        setter.1 = Some(level.clone());
                        Ok((old, level.clone()))
                    }
                    Err(error) => refused(format!("invalid log level `{level}`: {error}")),
                }
            }
        }
    }

    fn set_threads(&self, wanted: usize) -> ProcessResult {
        if wanted > MAX_STREAM_THREADS {
            return Err(Box::new(Error::Config {
                message: format!(
                    "cannot run {wanted} stream threads: the maximum for a change at runtime is {MAX_STREAM_THREADS}"
                ),
            }));
        }
        // Bound the loop by the current difference, because threads may fail as fast as they are added.
        for _ in 0..self.live_threads().abs_diff(wanted) {
            let changed = match self.live_threads().cmp(&wanted) {
                std::cmp::Ordering::Less => self.add_thread()?,
                std::cmp::Ordering::Equal => break,
                std::cmp::Ordering::Greater => self.remove_thread(Duration::from_millis(REMOVE_LIMIT_MS))?,
            };
            if changed.is_none() {
                return Err(Box::new(Error::Config {
                    message: format!(
                        "stream threads can be added or removed only while the instance is running; its state is {}",
                        *self.state.borrow()
                    ),
                }));
            }
        }
        Ok(())
    }

    fn set_handler(&self, key: &str, value: &str) -> ProcessResult<(String, String)> {
        if !HANDLERS.contains(&key) {
            return Err(Box::new(Error::Config {
                message: format!(
                    "unknown handler setting `{key}`; expected one of {}",
                    HANDLERS.join(", ")
                ),
            }));
        }
        let config = self
            .config
            .clone()
            .property(key, value)
            .map_err(|error| Error::Config {
                message: error.to_string(),
            })?;
        let given = ErrorHandlers::of(&config);
        let old = self.handler_names().remove(key).unwrap_or_default();
        // Hold the lock throughout, so that the threads get both of two concurrent changes.
        let mut all = lock(&self.handlers);
        let mut handlers = ErrorHandlers::clone(&all);
        match key {
            "deserialization.exception.handler" => handlers.deserialization = given.deserialization,
            "processing.exception.handler" => handlers.processing = given.processing,
            _ => handlers.production = given.production,
        }
        // For threads that start later.
        *all = Arc::new(handlers);
        let new = name_of(&config, key).to_owned();
        self.controlled.change(|wanted| {
            wanted.handlers = Some(Arc::clone(&all));
            wanted.named.insert(key.to_owned(), new.clone());
        });
        Ok((old, new))
    }

    fn handler_names(&self) -> BTreeMap<String, String> {
        let named = lock(&self.controlled.wanted).named.clone();
        let usual = HANDLERS.map(|key| (key.to_owned(), name_of(&self.config, key).to_owned()));
        usual.into_iter().chain(named).collect()
    }

    pub(super) fn operations_status(&self) -> OperationsStatus {
        let controls = lock(&self.controlled.wanted).controls.clone();
        OperationsStatus {
            paused: controls.paused,
            paused_subtopologies: controls.paused_subtopologies,
            stream_threads: self.live_threads(),
            records_per_second: controls.records_per_second,
            handlers: self.handler_names(),
            log_level: lock(&self.controlled.log_level).1.clone(),
        }
    }
}

fn name_of(config: &StreamsConfig, key: &str) -> &'static str {
    let on_error = match key {
        "deserialization.exception.handler" => config.deserialization_exception_handler,
        "processing.exception.handler" => config.processing_exception_handler,
        _ => config.production_exception_handler,
    };
    match on_error {
        OnError::Fail => "LogAndFailExceptionHandler",
        OnError::Continue => "LogAndContinueExceptionHandler",
    }
}

/// A handle for controlling an instance, for example over HTTP. It does not keep the instance alive.
#[derive(Clone)]
pub struct ControlHandle(Weak<Inner>);

impl Operations for ControlHandle {
    fn status(&self) -> OperationsStatus {
        self.0
            .upgrade()
            .map(|inner| inner.operations_status())
            .unwrap_or_default()
    }

    fn change(&self, who: &str, change: &Change) -> ProcessResult<Changed> {
        self.instance()?.change(who, change)
    }

    fn set_hand_over(&self, who: &str, is_wanted: bool) -> ProcessResult<Changed> {
        self.instance()?.set_hand_over(who, is_wanted)
    }

    fn hand_over(&self) -> Option<HandOver> {
        self.0.upgrade()?.hand_over()
    }
}

impl ControlHandle {
    fn instance(&self) -> ProcessResult<Arc<Inner>> {
        let message = "the instance has been dropped".to_owned();
        Ok(self.0.upgrade().ok_or(Error::Config { message })?)
    }
}

impl KafkaStreams {
    /// Pauses processing and punctuation on this instance only. Finished work is committed, the instance stays in the
    /// group, and restores and standby tasks continue. May be called before the instance starts.
    ///
    /// Java: `pause` (KIP-834), which also pauses restores and standby tasks.
    pub fn pause(&self) {
        self.set_paused(true);
    }

    /// Resumes after [`pause`](Self::pause). Java: `resume`.
    pub fn resume(&self) {
        self.set_paused(false);
    }

    fn set_paused(&self, paused: bool) {
        if let Err(error) = apply_change(self, &Change::Paused(paused)) {
            tracing::error!(%error, "failed to pause or resume the instance");
        }
    }

    /// Returns `true` if the instance is [paused](Self::pause). Java: `isPaused`.
    #[must_use]
    pub fn is_paused(&self) -> bool {
        lock(&self.inner.controlled.wanted).controls.paused
    }

    /// Sets the callback through which operators change the log level. With `tracing_subscriber`'s `reload`:
    ///
    /// ```no_run
    /// # fn run(streams: &streams_core::kafka::KafkaStreams, reload: impl Fn(&str) -> Result<String, streams_core::BoxError> + Send + Sync + 'static) {
    /// streams.set_log_level_setter(move |directives| reload(directives)); // returns the previous level
    /// # }
    /// ```
    pub fn set_log_level_setter(&self, set: impl Fn(&str) -> Result<String, BoxError> + Send + Sync + 'static) {
        lock(&self.inner.controlled.log_level).0 = Some(Box::new(set));
    }
}

/// Applies a change to the running instance and logs it.
///
/// ```no_run
/// # use streams_core::{kafka::{KafkaStreams, apply_change}, operations::Change};
/// # fn run(streams: &KafkaStreams) -> Result<(), Box<streams_core::Error>> {
/// apply_change(streams, &Change::RecordsPerSecond(Some(5_000)))?;
/// apply_change(streams, &Change::SubtopologyPaused { subtopology: 1, paused: true })?;
/// # Ok(()) }
/// ```
///
/// # Errors
/// Fails if the value is invalid or the instance cannot apply it now.
pub fn apply_change(streams: &KafkaStreams, change: &Change) -> ProcessResult<Changed> {
    streams.inner.change(APPLICATION, change)
}

/// Returns a control handle that does not keep the instance alive.
#[must_use]
pub fn control_handle(streams: &KafkaStreams) -> ControlHandle {
    ControlHandle(Arc::downgrade(&streams.inner))
}
