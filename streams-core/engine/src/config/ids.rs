//! Names of groups, threads and clients (`KafkaStreams`, `StreamThread`, `ClientUtils`, `ActiveTaskCreator`).

use super::StreamsConfig;

/// The thread names and client ids of one process. Threads are numbered from 1.
///
/// ```
/// use streams_core::config::{ClientIds, StreamsConfig};
/// let ids = ClientIds::new(&StreamsConfig::new("app", "localhost:9092"), "p1");
/// assert_eq!(ids.main_consumer(1), "app-p1-StreamThread-1-consumer");
/// assert_eq!(ids.transactional_id(1), "app-p1-1");
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientIds {
    application_id: String,
    process_id: String,
    client_id: String,
}

impl ClientIds {
    /// Creates the names for a process. `process_id` is the configured id, or the one stored in the state directory.
    #[must_use]
    pub fn new(config: &StreamsConfig, process_id: &str) -> Self {
        let given = config.client_id.clone().filter(|id| !id.is_empty());
        ClientIds {
            application_id: config.application_id.clone(),
            process_id: process_id.to_owned(),
            client_id: given.unwrap_or_else(|| format!("{}-{process_id}", config.application_id)),
        }
    }

    /// Returns the prefix of all client ids: `client.id`, or else `<application.id>-<process id>`.
    #[must_use]
    pub fn client_id(&self) -> &str {
        &self.client_id
    }

    /// Returns the name of a stream thread.
    #[must_use]
    pub fn stream_thread(&self, thread: usize) -> String {
        format!("{}-StreamThread-{thread}", self.client_id)
    }

    /// Returns the name of a restore thread.
    #[must_use]
    pub fn state_updater(&self, thread: usize) -> String {
        format!("{}-StateUpdater-{thread}", self.client_id)
    }

    /// Returns the name of the thread that updates the global stores.
    #[must_use]
    pub fn global_thread(&self) -> String {
        format!("{}-GlobalStreamThread", self.client_id)
    }

    /// Returns the client id of a stream thread's consumer.
    #[must_use]
    pub fn main_consumer(&self, thread: usize) -> String {
        format!("{}-consumer", self.stream_thread(thread))
    }

    /// Returns the client id of a restore consumer.
    #[must_use]
    pub fn restore_consumer(&self, thread: usize) -> String {
        format!("{}-restore-consumer", self.state_updater(thread))
    }

    /// Returns the client id of the global consumer.
    #[must_use]
    pub fn global_consumer(&self) -> String {
        format!("{}-global-consumer", self.global_thread())
    }

    /// Returns the client id of a stream thread's producer.
    #[must_use]
    pub fn producer(&self, thread: usize) -> String {
        format!("{}-producer", self.stream_thread(thread))
    }

    /// Returns the client id of the admin client.
    #[must_use]
    pub fn admin(&self) -> String {
        format!("{}-admin", self.client_id)
    }

    /// Returns `<process id>-<thread>`, a thread's static id in a classic group unless `group.instance.id` is set.
    #[must_use]
    pub fn static_member(&self, thread: usize) -> String {
        format!("{}-{thread}", self.process_id)
    }

    /// Returns the transactional id of a stream thread's producer: `<application.id>-<process id>-<thread>`.
    #[must_use]
    pub fn transactional_id(&self, thread: usize) -> String {
        format!("{}-{}-{thread}", self.application_id, self.process_id)
    }
}
