//! Refuses a new meter that a replay would apply to events which the service has processed without it.

use streams_core::config::effective_max_time_ahead_ms;
use streams_core::kafka::inspect::Inspector;
use streams_core::kafka::upgrade::Replacement;
use streams_core::topology::has_definition;
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig};
use streams_metering::Time;
use streams_metering::inspect::{ACCOUNTS_STORE, Pipeline};

use crate::committed::Committed;
use crate::rules_date::processed_until;

/// Returns the reason against a rolling deploy. Only those record the meters of the running release.
pub(crate) fn problem(
    config: &StreamsConfig,
    pipeline: &Pipeline,
    committed: &Committed,
    replacement: &Replacement,
) -> Result<Option<String>, BoxError> {
    let is_new = |name: &&str| !has_definition(&replacement.deployed, ACCOUNTS_STORE, &format!("meter.{name}"));
    let new = Vec::from_iter(pipeline.meters().filter(is_new));
    // The first releases did not record their meters, so all of them look new.
    if new.iter().all(|name| pipeline.meter_start(name).is_none()) || new.len() == pipeline.meters().count() {
        return Ok(None);
    }
    let Some(mut until) = committed.ledger_time() else {
        return Ok(None);
    };
    until = until.max(processed_until(config, pipeline, committed, &Inspector::new(config)?)?);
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
