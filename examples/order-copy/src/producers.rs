//! Two recipes for writing records to Kafka once with the `rdkafka` crate. They are meant to be copied.
//!
//! A producer that receives no acknowledgement cannot know whether the record or the response was lost, so it retries.
//! [`idempotent`] makes that harmless within one process, and [`Import`] also across restarts.

use std::error::Error;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rdkafka::client::OAuthToken;
use rdkafka::consumer::{BaseConsumer, Consumer as _, ConsumerContext};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::producer::{BaseProducer, BaseRecord, DeliveryResult, Producer as _, ProducerContext};
use rdkafka::{ClientConfig, ClientContext, Offset, TopicPartitionList};
use streams_core::config::OAuthBearerTokenCallback;

use crate::connection::{self, Connection};

/// How long one call may wait for the brokers.
const CALL_LIMIT: Duration = Duration::from_secs(60);
const COORDINATOR_RETRIES: u32 = 120;
const COORDINATOR_BACKOFF: Duration = Duration::from_millis(500);
const TOKEN_POLL: Duration = Duration::from_millis(100);

/// Settings of a producer that numbers its records, so that a broker recognizes a retry.
#[must_use]
pub fn idempotent(bootstrap: &str) -> ClientConfig {
    with_idempotence(Connection::plaintext(bootstrap).config)
}

fn with_idempotence(mut config: ClientConfig) -> ClientConfig {
    // On by default in Java, off in librdkafka. It implies acks=all, and keeps the order across retries.
    config.set("enable.idempotence", "true");
    // librdkafka's default hashes keys differently from Java and from this library, which breaks joins.
    config.set("partitioner", "murmur2_random");
    config
}

/// The callbacks of a client.
#[derive(Default)]
struct Callbacks {
    /// `flush` succeeds even if deliveries have failed.
    first_failure: OnceLock<KafkaError>,
    tokens: Option<OAuthBearerTokenCallback>,
}

impl ClientContext for Callbacks {
    const ENABLE_REFRESH_OAUTH_TOKEN: bool = true;

    fn generate_oauth_token(&self, _config: Option<&str>) -> Result<OAuthToken, Box<dyn Error>> {
        connection::token(self.tokens.as_ref())
    }
}

impl ConsumerContext for Callbacks {}

impl ProducerContext for Callbacks {
    type DeliveryOpaque = ();

    fn delivery(&self, result: &DeliveryResult<'_>, (): ()) {
        if let Err((error, _)) = result {
            self.first_failure.get_or_init(|| error.clone());
        }
    }
}

/// A producer that waits for its acknowledgements.
pub struct Sender(BaseProducer<Callbacks>);

impl Sender {
    /// Connects in the background.
    ///
    /// # Errors
    /// Fails if librdkafka rejects a setting.
    pub fn new(config: &ClientConfig) -> Result<Self> {
        Ok(Sender(config.create_with_context(Callbacks::default())?))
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
        let failure = self.0.context().first_failure.get().cloned();
        failure
            .map_or(Ok(()), Err)
            .with_context(|| format!("cannot send to {topic}"))
    }
}

/// Writes a source that can be read again, such as a file, to a topic exactly once.
///
/// A transaction alone is not enough: when the response to its commit is lost, the next process doesn't know whether to repeat it. So
/// each transaction also holds the position in the source, as the offset of a group without members. Brokers expire that offset after
/// `offsets.retention.minutes` (7 days) without a commit.
///
/// Every step takes the import by value, because after any error the only way to continue is [`resume`](Self::resume).
pub struct Import {
    sender: Sender,
    group: BaseConsumer<Callbacks>,
    topic: String,
    position: usize,
}

/// An [`Import`] with an open transaction.
#[must_use = "nothing can be read before the commit"]
pub struct Staged(Import);

impl Import {
    /// Continues the import of this name, and fences its previous producer. The name is the transactional id and the group.
    ///
    /// # Errors
    /// Fails if the brokers reject a request or do not respond.
    pub fn resume(bootstrap: &str, name: &str, topic: &str) -> Result<Self> {
        Self::resume_with(&Connection::plaintext(bootstrap), name, topic)
    }

    /// Like [`resume`](Self::resume), for a cluster that may require TLS or authentication.
    ///
    /// # Errors
    /// As [`resume`](Self::resume).
    pub fn resume_with(connection: &Connection, name: &str, topic: &str) -> Result<Self> {
        let callbacks = || Callbacks {
            tokens: connection.tokens.clone(),
            ..Callbacks::default()
        };
        let mut config = with_idempotence(connection.config.clone());
        let sender = Sender(config.set("transactional.id", name).create_with_context(callbacks())?);
        let group: BaseConsumer<_> = (connection.config.clone())
            .set("group.id", name)
            .set("enable.auto.commit", "false")
            .set("isolation.level", "read_committed")
            .create_with_context(callbacks())?;
        if connection.tokens.is_some() {
            // A client requests its token when it is polled.
            sender.0.poll(TOKEN_POLL);
            group.poll(TOKEN_POLL).transpose()?;
        }
        // This comes first: it ends the previous producer's transaction, so the position cannot change after it is read.
        let initialized = sender.0.init_transactions(CALL_LIMIT);
        initialized.context("cannot start the import; check the brokers and the security settings")?;
        let answer = committed_offsets(&group, topic)?;
        let found = answer
            .find_partition(topic, 0)
            .context("the broker's response lacks the committed position")?;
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

    /// Returns the number of the source's records that are committed.
    #[must_use]
    pub fn position(&self) -> usize {
        self.position
    }

    /// Begins a transaction with the next records of the source and the position after them.
    ///
    /// # Errors
    /// Fails if the brokers reject a request or do not respond. The records are then never committed.
    pub fn stage(mut self, records: &[(&str, &str)]) -> Result<Staged> {
        // Renews the token if the source has been silent for long.
        self.sender.0.poll(Duration::ZERO);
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

/// Reads a group's offset of partition 0. It retries while the group's coordinator starts or moves, as on a new cluster.
#[allow(clippy::disallowed_methods, reason = "nothing signals that the coordinator is ready")]
fn committed_offsets(group: &BaseConsumer<Callbacks>, topic: &str) -> Result<TopicPartitionList> {
    use RDKafkaErrorCode::{CoordinatorLoadInProgress, CoordinatorNotAvailable, NotCoordinator};
    let mut asked = TopicPartitionList::new();
    asked.add_partition(topic, 0);
    for _ in 0..COORDINATOR_RETRIES {
        match group.committed_offsets(asked.clone(), CALL_LIMIT) {
            Err(KafkaError::MetadataFetch(NotCoordinator | CoordinatorNotAvailable | CoordinatorLoadInProgress)) => {
                std::thread::sleep(COORDINATOR_BACKOFF);
            }
            answer => return Ok(answer?),
        }
    }
    Ok(group.committed_offsets(asked, CALL_LIMIT)?)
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
