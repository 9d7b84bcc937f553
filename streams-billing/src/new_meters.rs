//! Refuses a new meter that a replay would apply to events which the service has processed without it.

use streams_app::{AppError, Exit};
use streams_core::config::effective_max_time_ahead_ms;
use streams_core::kafka::inspect::Inspector;
use streams_core::kafka::upgrade::{Admission, RollingDeploy};
use streams_dsl::lock::TopologyLock;
use streams_dsl::{BoxError, GroupProtocol, ProcessingOrder, StreamsConfig, Topology};
use streams_metering::Time;
use streams_metering::inspect::Pipeline;

use crate::committed::Committed;
use crate::rules_date::processed_until;

pub(crate) fn check(config: &StreamsConfig, topology: &Topology, pipeline: &Pipeline) -> Result<(), AppError> {
    match problem(config, topology, pipeline) {
        Ok(None) => Ok(()),
        Ok(Some(message)) => Err(AppError::new(Exit::Invalid, message)),
        Err(error) => Err(AppError::new(Exit::Unavailable, error)),
    }
}

fn problem(config: &StreamsConfig, topology: &Topology, pipeline: &Pipeline) -> Result<Option<String>, BoxError> {
    let has_history = matches!(config.group_protocol, GroupProtocol::Auto | GroupProtocol::Classic);
    if !has_history || pipeline.meters().all(|name| pipeline.meter_start(name).is_none()) {
        return Ok(None);
    }
    let lock = TopologyLock::of(&topology.clone().with_time_settings(config))?;
    // The instance asks the same at its start, and reports a failure or a refusal.
    let Ok(Admission::Replaces(changes)) = RollingDeploy::new(config, lock)?.admission(None) else {
        return Ok(None);
    };
    let is_new = |name: &&str| changes.contains(&format!("meter.{} changed from `not set`", name.escape_debug()));
    let new = Vec::from_iter(pipeline.meters().filter(is_new));
    // The first releases did not record their meters, so all of them look new.
    if new.is_empty() || new.len() == pipeline.meters().count() {
        return Ok(None);
    }
    let committed = Committed::read(config)?;
    let Some(mut until) = committed.ledger_time() else {
        return Ok(None);
    };
    until = until.max(processed_until(config, pipeline, &committed, &Inspector::new(config)?)?);
    // The start is an event time, which can be ahead of the log time.
    if config.processing_order == ProcessingOrder::LogTime {
        until = Time(until.0.saturating_add(effective_max_time_ahead_ms(config)));
    }
    for name in new {
        if let Some(start) = pipeline.meter_start(name).filter(|start| *start <= until) {
            return Ok(Some(format!(
                "the new meter {name:?} cannot start at {start}, because the service may have processed events up to {until} \
                 without it, and a replay would count them; give `starting_at` a time after the end of the rollout"
            )));
        }
    }
    Ok(None)
}
