//! Two recipes for getting records into Kafka once, with the crate `rdkafka` alone. They are meant to be copied.
//!
//! A producer that gets no acknowledgement can't tell whether the record or the answer was lost, and sends again. [`idempotent`]
//! makes that harmless while the process lives; [`Import`] makes it harmless after a restart too.

use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::KafkaError;
use rdkafka::producer::{BaseProducer, BaseRecord, DeliveryResult, Producer as _, ProducerContext};
use rdkafka::{ClientConfig, ClientContext, Offset, TopicPartitionList};

/// How long one call may wait for the brokers.
const CALL_LIMIT: Duration = Duration::from_secs(60);

/// Settings of a producer that numbers its records, so that a broker recognizes a retry.
#[must_use]
pub fn idempotent(bootstrap: &str) -> ClientConfig {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", bootstrap);
    // On by default in Java, off in librdkafka. It implies acks=all, and keeps the order across retries.
    config.set("enable.idempotence", "true");
    // librdkafka's default hashes keys differently from Java and from this library, which breaks joins.
    config.set("partitioner", "murmur2_random");
    config
}

/// Keeps the first failed delivery: `flush` succeeds when all records are settled, whether they arrived or not.
#[derive(Default)]
struct FirstFailure(OnceLock<KafkaError>);

impl ClientContext for FirstFailure {}

impl ProducerContext for FirstFailure {
    type DeliveryOpaque = ();

    fn delivery(&self, result: &DeliveryResult<'_>, (): ()) {
        if let Err((error, _)) = result {
            self.0.get_or_init(|| error.clone());
        }
    }
}

/// A producer that waits for its acknowledgements.
pub struct Sender(BaseProducer<FirstFailure>);

impl Sender {
    /// Connects in the background.
    ///
    /// # Errors
    /// A setting that librdkafka refuses.
    pub fn new(config: &ClientConfig) -> Result<Self> {
        Ok(Sender(config.create_with_context(FirstFailure::default())?))
    }

    /// Sends keys with their values, and returns when the brokers have them all. The client does the retries.
    ///
    /// # Errors
    /// Any of the records may be on the topic then, and sending them again may double them. Drop the sender.
    pub fn send(&self, topic: &str, records: &[(&str, &str)]) -> Result<()> {
        for (key, value) in records {
            self.0
                .send(BaseRecord::to(topic).key(*key).payload(*value))
                .map_err(|(error, _)| error)?;
        }
        self.0.flush(CALL_LIMIT)?;
        let failure = self.0.context().0.get().cloned();
        failure
            .map_or(Ok(()), Err)
            .with_context(|| format!("sending to {topic}"))
    }
}

/// Writes a source that can be read again, such as a file, to a topic exactly once.
///
/// A transaction alone is not enough: when the answer to its commit is lost, the next process doesn't know whether to repeat it. So
/// each transaction also holds the position in the source, as the offset of a group that nobody joins. Brokers forget that offset after
/// `offsets.retention.minutes` (7 days) without a commit.
///
/// Every step takes the import by value, because there is one way on after any error: [`resume`](Self::resume).
pub struct Import {
    sender: Sender,
    group: BaseConsumer,
    topic: String,
    position: usize,
}

/// An [`Import`] with an open transaction.
#[must_use = "nothing can be read before the commit"]
pub struct Staged(Import);

impl Import {
    /// Takes over from whoever imported under this name before. The name is the transactional id and the group.
    ///
    /// # Errors
    /// The brokers refuse, or do not answer.
    pub fn resume(bootstrap: &str, name: &str, topic: &str) -> Result<Self> {
        let sender = Sender::new(idempotent(bootstrap).set("transactional.id", name))?;
        // This comes first: it fences the predecessor and ends its transaction, so the position can't change after it is read.
        sender.0.init_transactions(CALL_LIMIT)?;
        let group: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", bootstrap)
            .set("group.id", name)
            .set("enable.auto.commit", "false")
            .set("isolation.level", "read_committed")
            .create()?;
        let mut asked = TopicPartitionList::new();
        asked.add_partition(topic, 0);
        let answer = group.committed_offsets(asked, CALL_LIMIT)?;
        let found = answer
            .find_partition(topic, 0)
            .context("the answer lacks the position")?;
        found.error()?;
        let position = match found.offset() {
            Offset::Offset(position) => usize::try_from(position)?,
            _ => 0,
        };
        Ok(Import {
            sender,
            group,
            topic: topic.to_owned(),
            position,
        })
    }

    /// How many records of the source are committed: go on behind them.
    #[must_use]
    pub fn position(&self) -> usize {
        self.position
    }

    /// Begins a transaction with the next records of the source and the position behind them.
    ///
    /// # Errors
    /// The brokers refuse, or do not answer; nothing of it will be read.
    pub fn stage(mut self, records: &[(&str, &str)]) -> Result<Staged> {
        self.sender.0.begin_transaction()?;
        self.sender.send(&self.topic, records)?;
        self.position += records.len();
        let mut position = TopicPartitionList::new();
        position.add_partition_offset(&self.topic, 0, Offset::Offset(self.position.try_into()?))?;
        let group = self.group.group_metadata().context("the consumer has no group")?;
        self.sender
            .0
            .send_offsets_to_transaction(&position, &group, CALL_LIMIT)?;
        Ok(Staged(self))
    }
}

impl Staged {
    /// Commits records and position together.
    ///
    /// # Errors
    /// It may be committed or not; [`Import::resume`] finds out.
    pub fn commit(self) -> Result<Import> {
        self.0.sender.0.commit_transaction(CALL_LIMIT)?;
        Ok(self.0)
    }
}
