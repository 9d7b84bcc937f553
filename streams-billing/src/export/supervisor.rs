//! Keeps the export running beside the service. Nothing that happens to it stops billing.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use streams_app::Companion;
use streams_core::kafka::inspect::{InspectError, Inspector};
use streams_dsl::prelude::*;
use streams_outbox::{BlockingDatabase, Database};

use super::topology;

/// What the export's application id adds to the service's, after a hyphen.
pub(crate) const SUFFIX: &str = "export";
/// The interval between checks of the database and of the export.
const CHECK: Duration = Duration::from_secs(2);
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest pause before an export that has failed starts again.
const MAX_PAUSE: Duration = Duration::from_secs(60);

#[derive(Clone, Default)]
pub(crate) struct Supervisor(Arc<(Mutex<State>, Condvar)>);

#[derive(Default)]
struct State {
    is_stopped: bool,
    export: Option<Arc<KafkaStreams>>,
    fault: Option<String>,
}

impl Supervisor {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns why statements are not being exported.
    pub(crate) fn fault(&self) -> Option<String> {
        let cause = self.state().fault.clone()?;
        Some(format!(
            "Statements are not being exported, but billing continues: {cause}."
        ))
    }

    /// Fails only if the URL is invalid.
    pub(crate) fn start(
        self,
        billing: &KafkaStreams,
        url: String,
        topic: String,
        generation: i64,
    ) -> Result<Self, BoxError> {
        let database = BlockingDatabase::new(Database::new(&url)?).timeout(CHECK_TIMEOUT);
        let mut config = billing.config().clone();
        config.application_id = format!("{}-{SUFFIX}", config.application_id);
        config.application_server = None;
        // The export has no clocks, and its input has the statements' own timestamps.
        (config.processing_order, config.log_time_cutover) = (ProcessingOrder::EventTime, None);
        // It must not skip a statement, whatever the service does with bad records.
        let config = config
            .deserialization_exception_handler(streams_dsl::OnError::Fail)
            .processing_exception_handler(streams_dsl::OnError::Fail);
        let create = move || Ok(KafkaStreams::new(topology(&url, &topic, generation)?, config.clone())?);
        let (own, thread) = (self.clone(), std::thread::Builder::new().name(SUFFIX.to_owned()));
        thread.spawn(move || own.supervise(&database, &create))?;
        Ok(self)
    }

    fn supervise(&self, database: &BlockingDatabase, create: &dyn Fn() -> Result<KafkaStreams, BoxError>) {
        // An export that has failed counts as failing until its successor has caught up.
        let (mut failure, mut pause) = (None::<String>, CHECK);
        loop {
            let outage = database.run(async |client| Ok::<_, BoxError>(client.batch_execute("select 1").await?));
            let (export, mut wait) = (self.state().export.clone(), CHECK);
            let result = match export {
                _ if outage.is_err() => Ok(()),
                None => self.launch(create),
                Some(export) if export.state().is_final() => {
                    self.state().export = None;
                    export.close(CHECK_TIMEOUT);
                    Err(export.error().map_or("the export has stopped".into(), Into::into))
                }
                Some(export) => {
                    if failure.is_some() && has_caught_up(&export) {
                        (failure, pause) = (None, CHECK);
                    }
                    Ok(())
                }
            };
            if let Err(error) = result {
                (failure, wait, pause) = (Some(error.to_string()), pause, MAX_PAUSE.min(2 * pause));
            }
            let fault = outage.err().map(|error| error.to_string()).or_else(|| failure.clone());
            if !self.report_and_wait(fault, wait) {
                return;
            }
        }
    }

    fn launch(&self, create: &dyn Fn() -> Result<KafkaStreams, BoxError>) -> Result<(), BoxError> {
        let (export, mut state) = (Arc::new(create()?), self.state());
        if !state.is_stopped {
            state.export = Some(Arc::clone(&export));
            drop(state);
            export.start().inspect_err(|_| self.state().export = None)?;
        }
        Ok(())
    }

    /// Returns `false` once the service stops.
    fn report_and_wait(&self, fault: Option<String>, wait: Duration) -> bool {
        let mut state = self.state();
        match &fault {
            _ if state.is_stopped || fault == state.fault => {}
            Some(error) => tracing::error!(error, "statements are not being exported; billing continues"),
            None => tracing::info!("statements are being exported again"),
        }
        metrics::gauge!("metering-export-failing").set(u8::from(fault.is_some()));
        state.fault = fault;
        let waited = self.0.1.wait_timeout_while(state, wait, |state| !state.is_stopped);
        !waited.unwrap_or_else(PoisonError::into_inner).0.is_stopped
    }
}

/// Returns whether the export's group has committed all statements.
fn has_caught_up(export: &KafkaStreams) -> bool {
    if export.state() != streams_dsl::State::Running {
        return false;
    }
    let Ok(inspector) = Inspector::new(export.config()) else {
        return false;
    };
    match inspector.lag() {
        Ok(lag) => lag
            .partitions
            .iter()
            .all(|partition| partition.oldest_waiting_ms.is_none()),
        Err(error) => matches!(error, InspectError::NoGroup(_)),
    }
}

impl Companion for Supervisor {
    fn is_running(&self) -> bool {
        true
    }

    /// Does not wait for the thread, which may be waiting for the database.
    fn stop(self: Box<Self>, timeout: Duration) -> Result<(), BoxError> {
        let mut state = self.state();
        state.is_stopped = true;
        let export = state.export.take();
        drop(state);
        self.0.1.notify_all();
        match export.is_none_or(|export| export.close(timeout)) {
            true => Ok(()),
            false => Err("the export did not stop in time".into()),
        }
    }
}
