//! Ages a stopped application's topics with the broker's own cleaner, retention and expiry of producers.

mod producers;
mod segments;

use std::collections::BTreeMap;
use std::time::Duration;

use crate::error::{Error, Result};
use crate::wait::{Deadline, poll};
use crate::{Kafka, KafkaOptions, NewRecord, Transaction};

/// The longest wait for each effect.
const LIMIT: Duration = Duration::from_secs(180);

/// What the log cleaner has done to the markers of transactions that have no records left.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum OldMarkers {
    /// They have a time of deletion 30 days after their own time, as in a log that is first cleaned after a month.
    /// So have tombstones.
    #[default]
    Expiring,
    /// They are deleted, and so are tombstones. The last marker of a fenced producer remains as a batch without a record.
    Deleted,
}

/// Makes the topics of a stopped application look as they do after weeks, and verifies each effect. The topics get their own
/// configs back. Timestamps do not change.
///
/// The broker must have been started with [`Aging::broker`]. All of its producer ids expire, so tests cannot share it.
///
/// A test's topics are minutes old, and production's are not. `Aging` lets the broker compact a stopped application's
/// topics, delete its inputs and outputs by retention, and expire its producer ids. Start the broker with
/// `Aging::broker()`, and call `Aging::default().compact(changelogs).cut(inputs).apply(&kafka)` between two runs.
///
/// # Example
/// ```no_run
/// use streams_testkit::{Aging, Kafka};
///
/// let kafka = Kafka::start(Aging::broker())?;
/// // Run the application, and stop it.
/// Aging::default()
///     .compact(["billing-totals-changelog", "billing-committed-offsets"])
///     .cut(["usage", "invoices"])
///     .apply(&kafka)?;
/// # Ok::<(), streams_testkit::Error>(())
/// ```
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Aging {
    compacted: Vec<String>,
    cut: Vec<String>,
    markers: OldMarkers,
}

/// A partition, with its end offset before the aging.
#[derive(Debug)]
struct Log<'a> {
    topic: &'a str,
    partition: i32,
    end: i64,
}

impl Aging {
    /// Returns the options of a broker that cleans up several times a second.
    #[must_use]
    pub fn broker() -> KafkaOptions {
        KafkaOptions::own_broker()
            .setting("log.cleaner.backoff.ms", "100")
            .setting("log.initial.task.delay.ms", "0")
            .setting("log.retention.check.interval.ms", "200")
            .setting("producer.id.expiration.check.interval.ms", "200")
    }

    /// Adds compacted topics whose records and markers all pass through the cleaner, whatever `min.compaction.lag.ms` is.
    /// Each partition gets a few aborted transactions, because only a write closes a segment.
    pub fn compact(mut self, topics: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.compacted.extend(topics.into_iter().map(Into::into));
        self
    }

    /// Adds topics whose records are all deleted by retention. Their timestamps must be in the past.
    pub fn cut(mut self, topics: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.cut.extend(topics.into_iter().map(Into::into));
        self
    }

    /// Sets what the cleaner does to old markers.
    pub fn markers(mut self, markers: OldMarkers) -> Self {
        self.markers = markers;
        self
    }

    /// Ages the topics.
    ///
    /// # Errors
    /// [`Error::Usage`] if a topic has the wrong `cleanup.policy`. [`Error::Timeout`] if an effect is still missing after three
    /// minutes. [`Error::Client`] if a request fails.
    pub fn apply(&self, kafka: &Kafka) -> Result<()> {
        let compacted = logs_of(kafka, &self.compacted, "compact")?;
        let cut = logs_of(kafka, &self.cut, "delete")?;
        with_configs(kafka, &self.cut, &[("retention.ms", "1")], || {
            let is_cut = |log: &Log<'_>| Ok(segments::start(kafka, log)? >= log.end);
            wait_for_all("retention", &cut, is_cut)
        })?;
        self.run_cleaner(kafka, &compacted)?;

        kafka
            .topics()
            .replace_broker_configs(&[("producer.id.expiration.ms", "1")])?;
        for logs in [&compacted, &cut] {
            wait_for_all("producer ids to expire", logs, |log| producers::are_expired(kafka, log))?;
        }
        kafka.topics().replace_broker_configs(&[])
    }

    fn run_cleaner(&self, kafka: &Kafka, logs: &[Log<'_>]) -> Result<()> {
        let retention_ms = match self.markers {
            OldMarkers::Expiring => "2592000000",
            OldMarkers::Deleted => "0",
        };
        let configs = [
            ("segment.ms", "1"),
            ("min.cleanable.dirty.ratio", "0.0"),
            ("min.compaction.lag.ms", "0"),
            ("delete.retention.ms", retention_ms),
        ];
        let write = |transactional_id| {
            let transaction = Transaction::begin(kafka.bootstrap(), transactional_id)?;
            for topic in &self.compacted {
                let mut records = Vec::new();
                for log in logs.iter().filter(|log| log.topic == topic) {
                    // The cleaner takes the dirtiest log first, so writes to finished logs could starve the others.
                    if !segments::has_old_marker(kafka, log, self.markers)? {
                        records.push(NewRecord::new("aborted", "").partition(log.partition));
                    }
                }
                if !records.is_empty() {
                    transaction.send(topic, records)?;
                }
            }
            Ok::<_, Error>(transaction)
        };
        with_configs(kafka, &self.compacted, &configs, || {
            let _fenced = write("aging-fenced")?;
            Transaction::begin(kafka.bootstrap(), "aging-fenced")?;
            // The cleaner needs up to three passes, and a new segment for each.
            wait_for_all("the log cleaner", logs, |log| {
                let is_cleaned = segments::has_old_marker(kafka, log, self.markers)?;
                if !is_cleaned {
                    write("aging")?.abort()?;
                }
                Ok(is_cleaned)
            })
        })
    }
}

fn logs_of<'a>(kafka: &Kafka, topics: &'a [String], policy: &str) -> Result<Vec<Log<'a>>> {
    let mut logs = Vec::new();
    for topic in topics {
        let configs = kafka.topics().configs(topic)?;
        if !configs
            .get("cleanup.policy")
            .is_some_and(|found| found.contains(policy))
        {
            return Err(Error::Usage(format!(
                "cannot age {topic}: its cleanup.policy lacks `{policy}`; change the policy, or leave the topic out"
            )));
        }
        for (partition, end) in kafka.topics().end_offsets(topic)? {
            logs.push(Log { topic, partition, end });
        }
    }
    Ok(logs)
}

/// Changes configs of the topics for the duration of `work`.
fn with_configs(
    kafka: &Kafka,
    topics: &[String],
    changes: &[(&str, &str)],
    work: impl FnOnce() -> Result<()>,
) -> Result<()> {
    let set = |topic: &str, own: &BTreeMap<String, String>, changes: &[(&str, &str)]| {
        let mut configs = BTreeMap::from_iter(own.iter().map(|(key, value)| (&**key, &**value)));
        configs.extend(changes.iter().copied());
        kafka.topics().replace_configs(topic, &Vec::from_iter(configs))
    };
    let mut originals = BTreeMap::new();
    for topic in topics {
        originals.insert(topic, kafka.topics().own_configs(topic)?);
    }
    for (topic, own) in &originals {
        set(topic, own, changes)?;
    }
    let result = work();
    for (topic, own) in &originals {
        set(topic, own, &[])?;
        let is_restored = || Ok(kafka.topics().own_configs(topic)? == *own);
        crate::wait_until("the topic's own configs", LIMIT, is_restored)?;
    }
    result
}

fn wait_for_all(what: &str, logs: &[Log<'_>], is_done: impl Fn(&Log<'_>) -> Result<bool>) -> Result<()> {
    let deadline = Deadline::after(LIMIT);
    for log in logs {
        if poll(deadline, || Ok(is_done(log)?.then_some(())))?.is_none() {
            return Err(Error::Timeout {
                waiting_for: format!("{what} in {}-{}", log.topic, log.partition),
                waited: LIMIT,
                seen: "no effect; stop the application, and start the broker with Aging::broker()".to_owned(),
            });
        }
    }
    Ok(())
}
