//! What the commands and the API of a billing service have in common.

use streams_core::kafka::inspect::Inspector;
use streams_dsl::StreamsConfig;
use streams_metering::Time;
use streams_metering::inspect::Pipeline;

/// The timeout of a command's requests to the brokers, in milliseconds.
pub(crate) const TIMEOUT_MS: u64 = 15_000;

/// The running application, as a command sees it.
pub(crate) struct Service<'a> {
    pub(crate) config: &'a StreamsConfig,
    pub(crate) pipeline: &'a Pipeline,
    pub(crate) inspector: Inspector,
    /// The topic of statements.
    pub(crate) statements: String,
}

impl Service<'_> {
    /// Returns the name of an internal topic.
    pub(crate) fn topic(&self, name: &str) -> String {
        format!("{}-{name}", self.config.application_id)
    }
}

pub(crate) fn now() -> Time {
    Time(jiff::Timestamp::now().as_millisecond())
}
