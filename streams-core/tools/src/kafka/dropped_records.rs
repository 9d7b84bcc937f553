//! Finds an application's topic of dropped records for a tool that may not know the application's settings.

use streams_core_engine::__private::dropped_records_topic;

use super::upgrade::{Clients, UpgradeError};
use crate::config::StreamsConfig;

/// Returns `<application.id>-dropped-records` if that topic exists.
///
/// # Errors
/// Fails if the request does.
pub fn existing_dropped_records_topic(config: &StreamsConfig) -> Result<Option<String>, UpgradeError> {
    let topic = dropped_records_topic(&config.application_id);
    let partitions = Clients::new(config, "dropped-records")?.partitions_of(std::iter::once(&*topic))?;
    Ok((!partitions.is_empty()).then_some(topic))
}

/// Returns the note for a reset or a restore, after which the application drops records again. `None` if it writes no drops.
#[must_use]
pub fn repeated_drops_note(config: &StreamsConfig) -> Option<String> {
    let topic = match config.selected_edition() {
        Some(_) => config.effective_dead_letter_topic()?,
        None => existing_dropped_records_topic(config).ok()??,
    };
    Some(format!(
        "{topic} is kept. Records that are dropped again are written to it again, so drops repeat."
    ))
}
