//! Several applications in one process, under one memory limit.

use std::collections::BTreeSet;
use std::time::Duration;

use streams_state::MemoryBudget;

use super::shell::KafkaStreams;
use crate::config::StreamsConfig;
use crate::error::{Error, ProcessResult};
use crate::topology::Topology;

/// The minimum memory of one application, in bytes.
const MIN_BYTES: u64 = 32 << 20;

/// Several applications in one process, under one memory limit. Each has its own group, threads, state and topology.
/// `streams-http` serves them on one port (`StateServer::application`).
///
/// ```no_run
/// # use streams_core::{config::StreamsConfig, kafka::Applications, topology::Topology};
/// # fn run(billing: Topology, audit: Topology) -> Result<(), Box<streams_core::Error>> {
/// let servers = "localhost:9092";
/// let applications = Applications::new(None, [
///     (billing, StreamsConfig::new("billing", servers)),
///     (audit, StreamsConfig::new("audit", servers).memory_max_bytes(256 << 20)), // the other gets the rest
/// ])?;
/// applications.start()?;
/// // …
/// applications.close(std::time::Duration::from_secs(30));
/// # Ok(()) }
/// ```
pub struct Applications(Vec<(String, KafkaStreams)>);

impl Applications {
    /// Creates the applications and divides `memory_bytes` among them (`None`: 60 % of the cgroup limit, or else 25 %
    /// of host memory). Those that set `memory.max.bytes` get that amount; the others share the rest equally.
    ///
    /// # Errors
    /// As [`KafkaStreams::new`]; [`Error::Config`] for a duplicate `application.id` or too little memory.
    pub fn new(
        memory_bytes: Option<u64>,
        applications: impl IntoIterator<Item = (Topology, StreamsConfig)>,
    ) -> ProcessResult<Self> {
        let mut applications: Vec<(Topology, StreamsConfig)> = applications.into_iter().collect();
        let mut ids = BTreeSet::new();
        if let Some((_, twice)) = applications
            .iter()
            .find(|(_, config)| !ids.insert(config.application_id.clone()))
        {
            return Err(refused(format!(
                "duplicate application.id {} in one process; to run more threads, set num.stream.threads instead",
                twice.application_id
            )));
        }
        let total = memory_bytes.unwrap_or_else(|| MemoryBudget::detect().total());
        let given: Vec<Option<i64>> = applications.iter().map(|(_, config)| config.memory_max_bytes).collect();
        for ((_, config), bytes) in applications.iter_mut().zip(parts(total, &given)?) {
            config.memory_max_bytes = Some(i64::try_from(bytes).unwrap_or(i64::MAX));
        }
        let made = applications.into_iter().map(|(topology, config)| {
            let id = config.application_id.clone();
            Ok((id, KafkaStreams::new(topology, config)?))
        });
        made.collect::<ProcessResult<_>>().map(Applications)
    }

    /// Returns each application with its `application.id`, in the order given.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &KafkaStreams)> {
        self.0.iter().map(|(id, streams)| (&**id, streams))
    }

    /// Returns the application with this `application.id`.
    #[must_use]
    pub fn get(&self, application_id: &str) -> Option<&KafkaStreams> {
        self.iter()
            .find_map(|(id, streams)| (id == application_id).then_some(streams))
    }

    /// Starts the applications one by one.
    ///
    /// # Errors
    /// Returns the first start error. Applications that have already started keep running until you close them.
    pub fn start(&self) -> ProcessResult {
        self.iter().try_for_each(|(_, streams)| streams.start())
    }

    /// Closes all applications concurrently. Returns `true` if all closed within `timeout`.
    pub fn close(&self, timeout: Duration) -> bool {
        std::thread::scope(|scope| {
            let closing: Vec<_> = self
                .iter()
                .map(|(_, streams)| scope.spawn(|| streams.close(timeout)))
                .collect();
            // If one times out, the scope still waits for the remaining threads.
            closing.into_iter().all(|one| one.join().unwrap_or(false))
        })
    }
}

fn refused(message: String) -> Box<Error> {
    Box::new(Error::Config { message })
}

/// Returns each application's share of the memory.
fn parts(total: u64, given: &[Option<i64>]) -> ProcessResult<Vec<u64>> {
    let given: Vec<Option<u64>> = given
        .iter()
        .map(|bytes| bytes.and_then(|bytes| u64::try_from(bytes).ok()))
        .collect();
    let taken: u64 = given.iter().flatten().sum();
    let others = given.iter().filter(|bytes| bytes.is_none()).count() as u64;
    let each = total.saturating_sub(taken) / others.max(1);
    if taken > total || (others > 0 && each < MIN_BYTES) {
        return Err(refused(format!(
            "a memory budget of {total} bytes is too small for {} applications: their memory.max.bytes settings total \
             {taken}, which leaves {each} for each application without that setting, and the minimum is {MIN_BYTES}",
            given.len()
        )));
    }
    Ok(given.into_iter().map(|bytes| bytes.unwrap_or(each)).collect())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn all_parts_together_keep_to_the_limit() {
        const MIB: u64 = 1 << 20;
        assert_eq!(parts(900 * MIB, &[None, None, None]).unwrap(), [300 * MIB; 3]);
        let one = Some(100 << 20);
        assert_eq!(
            parts(900 * MIB, &[None, one, None]).unwrap(),
            [400 * MIB, 100 * MIB, 400 * MIB]
        );
        assert!(parts(100 * MIB, &[one, None]).is_err(), "nothing is left");
        assert!(parts(100 * MIB, &[one, one]).is_err(), "more is given than there is");
    }

    #[test]
    fn one_application_id_can_not_come_twice() {
        let application = || (Topology::default(), StreamsConfig::new("billing", "localhost:9092"));
        let error = Applications::new(None, [application(), application()]).err().unwrap();
        assert!(error.to_string().contains("num.stream.threads"), "{error}");
    }
}
