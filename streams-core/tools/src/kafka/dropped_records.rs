//! What a reset or a restore means for an application's dropped records.

use crate::config::StreamsConfig;

/// Returns the note for a reset or a restore, after which the application drops records again.
#[must_use]
pub fn repeated_drops_note(config: &StreamsConfig) -> String {
    let topic = config.effective_dead_letter_topic();
    format!("{topic} is kept. Records that are dropped again are written to it again, so drops repeat.")
}
