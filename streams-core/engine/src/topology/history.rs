//! What a topology declares about the old records of its input topics.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Topology;

#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// `log.time.cutover`.
    pub(crate) cutover_ms: Option<i64>,
    required: BTreeSet<Arc<str>>,
    pub(crate) loaded_first: BTreeSet<Arc<str>>,
}

impl Topology {
    /// Declares that a replay needs every record that was ever written to an input topic. Start-up and `streams doctor` then
    /// report finite retention and compaction, and `streams reprocess` does not skip the topic's beginning.
    pub fn require_history(&mut self, topic: &str) -> &mut Self {
        self.history.required.insert(topic.into());
        self
    }

    /// Returns the topics that were passed to [`require_history`](Self::require_history).
    #[doc(hidden)]
    pub fn required_history(&self) -> impl Iterator<Item = &str> {
        self.history.required.iter().map(|topic| &**topic)
    }

    /// Under `processing.order=log_time`, makes a new application process the records that were written to `topic` before the
    /// cut-over ahead of all other input, whatever their times. In arrival order, its records do not advance the stream time of the
    /// tasks that read it.
    #[doc(hidden)]
    pub fn load_history_first(&mut self, topic: &str) -> &mut Self {
        self.history.loaded_first.insert(topic.into());
        self
    }
}
