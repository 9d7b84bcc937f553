//! Keeps a topology's default order from replacing the one in which the application has run.

use streams_core::codec::CommitMetadata;
use streams_core::config::ClientIds;
use streams_core::kafka::group::offsets_so_far;
use streams_core::kafka::target::group_target;
use streams_core::topology::attachments;
use streams_dsl::internal::DefaultOrder;
use streams_dsl::{BoxError, ProcessingOrder, StreamsConfig, Topology};

use crate::error::{AppError, Exit};

/// If `config` has the topology's [`DefaultOrder`], replaces that by the order of the committed offsets.
///
/// # Errors
/// Fails if the offsets cannot be read.
pub fn keep_stored_order(config: &mut StreamsConfig, topology: &Topology) -> Result<(), AppError> {
    let is_default = attachments(topology).any(|DefaultOrder(order)| *order == config.processing_order);
    // A cut-over in the settings asks for a switch.
    if !is_default || (config.processing_order == ProcessingOrder::LogTime && config.log_time_cutover.is_some()) {
        return Ok(());
    }
    if let Some(order) = stored_order(config).map_err(|error| AppError::new(Exit::Unavailable, error))? {
        config.processing_order = order;
    }
    Ok(())
}

fn stored_order(config: &StreamsConfig) -> Result<Option<ProcessingOrder>, BoxError> {
    let mut order = None;
    for offset in offsets_so_far(&group_target(config, &ClientIds::new(config, "start"), 1)?)? {
        let metadata = CommitMetadata::decode(&offset.metadata).unwrap_or_default();
        if metadata.cutover_ms().is_some() {
            return Ok(Some(ProcessingOrder::LogTime));
        }
        if metadata.progress().is_some() {
            order = Some(ProcessingOrder::EventTime);
        }
    }
    Ok(order)
}
