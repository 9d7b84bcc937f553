//! Compares a sink's stored offsets with Kafka, on a stream thread.
//!
//! Each side keeps evidence about the other. The database has the topic's id, which reveals a recreated topic. The
//! group's offsets have a [mark](external::SinkMark) of how far the sink had written, which reveals a restored
//! database.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use streams_core::TopicPartition;
use streams_core::codec::pack::Address;
use streams_core::codec::{CommitMetadata, RestoreMarks};
use streams_core::external::{self, SinkCluster, SinkMark};
use streams_core::record::GroupOffset;
use tokio::time::Instant;
use tokio_postgres::Client;
use tokio_postgres::error::SqlState;

use super::Stored;
use crate::blocking::TARGET;
use crate::error::OutboxError;
use crate::sql;

/// How long a comparison of all partitions is reused. Every write checks its own partition.
const INTERVAL: Duration = Duration::from_secs(10);
const READING: &str = "reading a sink's offsets";

/// The result of a thread's last comparison.
#[derive(Clone)]
struct Verified {
    at: Instant,
    task_starts: u64,
    /// Whether partitions without a stored offset were compared too.
    is_complete: bool,
    topic_id: Option<String>,
}

thread_local! {
    /// By sink and topic, then by database.
    static VERIFIED: RefCell<BTreeMap<(String, String), BTreeMap<u64, Verified>>> = const { RefCell::new(BTreeMap::new()) };
}

/// What a stream thread knows about the partition of a write.
pub(super) struct Input {
    at: TopicPartition,
    pub(super) topic_id: Option<String>,
    /// The least offset that the database must have.
    expected: i64,
    uses_marks: bool,
}

impl Input {
    pub(super) fn contradicts(&self, stored: &Stored) -> bool {
        stored.next_offset < self.expected || stored.is_of_another_topic(self.topic_id.as_deref())
    }

    /// Notes that the database has the records below `next_offset`.
    pub(super) fn confirm(&self, sink: &str, next_offset: i64) {
        external::set_sink_mark(sink, &self.at, if self.uses_marks { next_offset } else { 0 });
    }
}

/// The checks of one sink and topic.
pub(super) struct Checks<'a> {
    pub(super) sink: &'a str,
    pub(super) topic: &'a str,
}

impl Checks<'_> {
    /// Checks a write that ends before `next_offset`. Returns `None` unless a stream thread reads the partition.
    pub(super) async fn before_write(
        &self,
        client: &Client,
        partition: i32,
        next_offset: i64,
    ) -> Result<Option<Input>, OutboxError> {
        if Address::of(next_offset - 1).is_packed() {
            return Err(self.mismatch(
                "it received a packed repartition record, which has no offset of its own. Write the records to a topic and let \
                 the sink read that, or use an `Inbox`"
                    .to_owned(),
            ));
        }
        let at = TopicPartition::new(self.topic, partition);
        let Some(SinkMark {
            next_offset: mark,
            is_own,
        }) = external::sink_mark(self.sink, &at)
        else {
            return Ok(None);
        };
        let topic_id = self.verify_if_due(client, Some(partition)).await?;
        let uses_marks = self.has_one_database();
        if uses_marks && is_own && next_offset < mark {
            return Err(self.mismatch(format!(
                "it received offset {} of partition {partition} after offset {}, and would skip it. Caches and event-time \
                 repartitioning reorder records. Write them to a topic and let the sink read that, or use an `Inbox`",
                next_offset - 1,
                mark - 1
            )));
        }
        // The same records may be written again, to a second database.
        let is_repeated = is_own && next_offset == mark;
        let expected = if uses_marks && !is_repeated { mark } else { 0 };
        Ok(Some(Input {
            at,
            topic_id,
            expected,
            uses_marks,
        }))
    }

    /// Returns the error for a stored offset that [contradicts](Input::contradicts) the thread.
    pub(super) async fn explain(&self, client: &Client, partition: i32) -> OutboxError {
        self.verify(client, Some(partition), false)
            .await
            .err()
            .unwrap_or_else(|| {
                // The lost records are not yet committed in Kafka, so the rollback brings them back.
                retry(OutboxError::Store {
                    doing: "writing a sink's rows",
                    source: "PostgreSQL has lost its most recent commits".into(),
                })
            })
    }

    /// Compares all partitions, unless that was just done, and returns the topic's id. `writing` is the partition of a
    /// write.
    pub(super) async fn verify_if_due(
        &self,
        client: &Client,
        writing: Option<i32>,
    ) -> Result<Option<String>, OutboxError> {
        let last = self.with_verified(|verified| verified.get(&TARGET.get()).cloned());
        let is_current = |last: &&Verified| {
            last.task_starts == external::task_starts()
                && last.at.elapsed() < INTERVAL
                && (last.is_complete || writing.is_some())
        };
        match last.as_ref().filter(is_current) {
            Some(last) => Ok(last.topic_id.clone()),
            None => self.verify(client, writing, last.is_none()).await,
        }
    }

    fn with_verified<R>(&self, work: impl FnOnce(&mut BTreeMap<u64, Verified>) -> R) -> R {
        VERIFIED.with_borrow_mut(|all| work(all.entry((self.sink.to_owned(), self.topic.to_owned())).or_default()))
    }

    /// A mark does not say which database confirmed it, so it proves nothing if the records are spread over several.
    fn has_one_database(&self) -> bool {
        self.with_verified(|verified| verified.keys().all(|target| *target == TARGET.get()))
    }

    async fn verify(
        &self,
        client: &Client,
        writing: Option<i32>,
        is_first: bool,
    ) -> Result<Option<String>, OutboxError> {
        // Other instances keep writing. Reading marks, then rows, then end offsets makes each a lower bound of the next.
        let Some(committed) = request(|cluster| cluster.committed_offsets())? else {
            return Ok(None);
        };
        let committed: Vec<_> = committed
            .into_iter()
            .filter(|offset| offset.topic == self.topic)
            .collect();
        let rows = sql::query(client, Stored::SELECT, &[&self.sink, &self.topic]).await;
        let stored = rows.and_then(|rows| rows.iter().map(Stored::of).collect::<Result<Vec<_>, _>>());
        let stored = match stored {
            Err(error) if error.code() == Some(&SqlState::UNDEFINED_COLUMN) => {
                return Err(self.mismatch(
                    "migration 0004_sink_topic_id is missing, so a recreated topic would look like a replay. Apply it as the \
                     owner of `streams_sink_offset`, with `Database::migrate` or from `streams-outbox/migrations`"
                        .to_owned(),
                ));
            }
            stored => stored.map_err(OutboxError::database(READING))?,
        };
        let topic_id = self.check_topic(&stored, writing)?;
        self.check_generations(&stored, &committed)?;
        if self.has_one_database() {
            self.check_marks(&stored, &committed, writing)?;
        }
        if is_first {
            self.warn_of_missing_evidence(&stored, &committed);
        }
        if topic_id.is_some() && stored.iter().any(|row| row.topic_id.is_none()) {
            let adopt = "update streams_sink_offset set topic_id = $3 where (sink, topic, partition) in ( \
                         select sink, topic, partition from streams_sink_offset \
                         where sink = $1 and topic = $2 and topic_id is null for update skip locked)";
            let adopted = sql::execute(client, adopt, &[&self.sink, &self.topic, &topic_id]).await;
            adopted.map_err(OutboxError::database("storing the id of a sink's topic"))?;
        }
        let verified = Verified {
            at: Instant::now(),
            task_starts: external::task_starts(),
            is_complete: writing.is_none(),
            topic_id: topic_id.clone(),
        };
        self.with_verified(|all| all.insert(TARGET.get(), verified));
        Ok(topic_id)
    }

    /// Fails if the stored offsets belong to another log. Returns the topic's id.
    fn check_topic(&self, stored: &[Stored], writing: Option<i32>) -> Result<Option<String>, OutboxError> {
        let (id, partitions) = request(|cluster| cluster.describe(self.topic))?.unwrap_or_default();
        // Kafka's tools print ids in URL-safe Base64.
        let id = id.map(|id| {
            openssl::base64::encode_block(&id)
                .replace('+', "-")
                .replace('/', "_")
                .replace('=', "")
        });
        if let Some(row) = stored.iter().find(|row| row.is_of_another_topic(id.as_deref())) {
            let (old, new) = (row.topic_id.as_deref().unwrap_or_default(), id.unwrap_or_default());
            return Err(self.recreated(&format!(
                "its offsets belong to topic id {old}, but the topic has id {new}"
            )));
        }
        // Rows with the right id are left out, so that another partition without a leader does not block this one.
        let is_doubtful = |row: &&Stored| id.is_none() || row.topic_id.is_none() || writing == Some(row.partition);
        let doubtful: Vec<_> = stored.iter().filter(is_doubtful).collect();
        let at = |row: &Stored| TopicPartition::new(self.topic, row.partition);
        let existing: Vec<_> = doubtful
            .iter()
            .filter(|row| row.partition < partitions)
            .map(|row| at(row))
            .collect();
        let ends = match existing.is_empty() {
            true => None,
            false => request(|cluster| cluster.end_offsets(&existing))?,
        };
        for row in doubtful {
            let end = ends.as_ref().and_then(|ends| ends.get(&at(row))).copied().unwrap_or(0);
            if row.next_offset > end {
                let (partition, next) = (row.partition, row.next_offset);
                let found = format!("it has written partition {partition} up to offset {next}, but that ends at {end}");
                return Err(self.recreated(&found));
            }
        }
        Ok(id)
    }

    /// Fails if the restore of a savepoint has renumbered a partition whose row has no topic id to reveal that.
    fn check_generations(&self, stored: &[Stored], committed: &[GroupOffset]) -> Result<(), OutboxError> {
        for row in stored
            .iter()
            .filter(|row| row.topic_id.is_none() && row.next_offset > 0)
        {
            let offset = committed.iter().find(|offset| offset.partition == row.partition);
            let marks = offset.and_then(|offset| RestoreMarks::of(&CommitMetadata::decode(&offset.metadata).ok()?));
            if marks.is_some_and(|marks| row.updated_ms < marks.generation) {
                return Err(self.recreated("its offsets are from before the restore of a savepoint"));
            }
        }
        Ok(())
    }

    fn recreated(&self, found: &str) -> OutboxError {
        let rows = format!(
            "where sink = '{}' and topic = '{}'",
            self.sink.replace('\'', "''"),
            self.topic
        );
        self.mismatch(format!(
            "{found}. The topic was recreated or truncated, or this is another cluster, so new records would be skipped as \
             already written. If all its records are new, run `delete from streams_sink_offset {rows}` and start again. \
             Otherwise set `next_offset` in those rows to each partition's first unwritten offset, `updated_at` to \
             `now()`, and `topic_id` to null"
        ))
    }

    /// Fails if the database lacks records that the group has committed as written.
    fn check_marks(
        &self,
        stored: &[Stored],
        committed: &[GroupOffset],
        writing: Option<i32>,
    ) -> Result<(), OutboxError> {
        let stored: BTreeMap<_, _> = stored.iter().map(|row| (row.partition, row.next_offset)).collect();
        let progress = committed.iter().map(|offset| {
            let next = stored.get(&offset.partition).copied().unwrap_or(0);
            (offset.partition, next, external::committed_sink_mark(self.sink, offset))
        });
        let behind: Vec<_> = progress.filter(|(_, next, mark)| next < mark).collect();
        // Another thread may write a partition that has no row here to another database.
        let is_evidence =
            |partition: i32| stored.contains_key(&partition) || writing.is_none_or(|own| own == partition);
        let Some((partition, next, mark)) = behind.iter().find(|(partition, ..)| is_evidence(*partition)) else {
            return Ok(());
        };
        let lines: Vec<_> = behind
            .iter()
            .map(|(partition, next, _)| format!("{},{partition},{next}", self.topic))
            .collect();
        Err(self.mismatch(format!(
            "it had written partition {partition} up to offset {mark}, but the database is at offset {next}. The database \
             was restored to an earlier state or replaced by a lagging replica. To write the missing rows again, stop all \
             instances and run `printf '%s\\n' {} > offsets.csv; kafka-consumer-groups.sh {} --reset-offsets --from-file \
             offsets.csv --execute`. The rest of the topology then also receives those records again",
            lines.join(" "),
            external::cluster().map(|cluster| cluster.group_arguments()).unwrap_or_default()
        )))
    }

    fn warn_of_missing_evidence(&self, stored: &[Stored], committed: &[GroupOffset]) {
        let (sink, topic) = (self.sink, self.topic);
        if committed.is_empty() && stored.iter().any(|row| row.topic_id.is_none() && row.next_offset > 0) {
            tracing::warn!(
                sink,
                topic,
                "the group has no offsets and the sink has no topic id; assuming a replay, and skipping the records below \
                 its stored offsets"
            );
        }
        let mut unmarked = committed
            .iter()
            .filter(|offset| external::committed_sink_mark(sink, offset) == 0);
        // One offset may be a transaction marker.
        let is_ahead = |offset: &&GroupOffset| {
            stored
                .iter()
                .any(|row| row.partition == offset.partition && row.next_offset + 1 < offset.offset)
        };
        if let Some(offset) = unmarked.find(is_ahead).filter(|_| self.has_one_database()) {
            tracing::warn!(
                sink,
                topic,
                partition = offset.partition,
                "the group is ahead of the sink, and its offsets do not show whether the records between them were \
                 filtered out; if the database was restored, set the group's offsets to those in `streams_sink_offset`"
            );
        }
    }

    fn mismatch(&self, reason: String) -> OutboxError {
        let (sink, topic) = (self.sink.to_owned(), self.topic.to_owned());
        let error = OutboxError::SinkMismatch { sink, topic, reason };
        external::report_fatal(error.to_string());
        error
    }
}

/// Sends a request to Kafka. Returns `None` if this is not a stream thread.
fn request<T>(send: impl FnOnce(&dyn SinkCluster) -> Result<T, String>) -> Result<Option<T>, OutboxError> {
    let doing = "comparing a sink's offsets with Kafka";
    let response = external::cluster().map(|cluster| send(&*cluster)).transpose();
    response.map_err(|reason| retry(OutboxError::Kafka { doing, reason }))
}

/// Makes the stream thread roll back and try again after a backoff.
fn retry(error: OutboxError) -> OutboxError {
    external::report_outage(error.to_string(), Box::new(|| Ok(())));
    error
}
