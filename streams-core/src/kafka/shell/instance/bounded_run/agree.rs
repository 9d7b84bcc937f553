//! Shares the end offsets of a bounded run across instances and restarts. The first instance looks them up and stores
//! them as the offsets of a group that has no members.

use std::collections::BTreeMap;
use std::time::Duration;

use super::{Place, RunUntil};
use crate::TopicPartition;
use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use crate::kafka::errors::{ClientError, ClientErrorKind, TxnError};
use crate::kafka::group::{GroupTarget, committed_offsets};
use crate::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use crate::kafka::reprocess::{configs_of, is_compacted};
use crate::kafka::shell::cluster::admin;
use crate::kafka::shell::target::{group_target, with_tokens};
use crate::kafka::upgrade::Clients;
use crate::runtime::EndingInputs;
use crate::topology::{Topology, TopologyPlan};
use streams_core_client::at_time::offsets_at;
use streams_core_client::deadline::Deadline;

/// The timeout of each request, in milliseconds.
const QUESTION_MS: u64 = 30_000;
/// The overall timeout, in milliseconds. Other instances may be competing.
const AGREE_MS: u64 = 120_000;
/// The pause between attempts. Instances that fence each other must not retry in lockstep.
const PAUSE_MS: u64 = 100;

/// The offset range that a run reads from a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InputRange {
    /// The oldest offset that the brokers still have.
    pub(crate) oldest: i64,
    /// The first offset to read, or `None` to start at the group's committed offset.
    pub(crate) begin: Option<i64>,
    /// The first offset that is not read.
    pub(crate) end: i64,
}

type Ends = BTreeMap<TopicPartition, i64>;

/// The protocol by which instances agree on the end offsets.
pub(super) struct Agreement {
    config: StreamsConfig,
    admin: AdminClient,
    application: GroupTarget,
    /// The group that stores the end offsets. Its id is also the transactional id, which ensures that only one instance
    /// decides.
    group: GroupTarget,
    /// Whether the end offsets stay in force after they are reached.
    for_ever: bool,
    /// The application's own changelog topics.
    changelogs: Vec<String>,
}

impl Agreement {
    pub(super) fn new(config: &StreamsConfig, plan: &TopologyPlan, until: &RunUntil) -> ProcessResult<Self> {
        let ids = ClientIds::new(config, "until");
        let application = group_target(config, &ids, 1)?;
        let mut group = application.clone();
        group.group_id.push_str("-until");
        if let Some(name) = &until.name {
            group.group_id.push('-');
            group.group_id.push_str(name);
        }
        let changelogs = plan.subtopologies.iter().flat_map(|sub| &sub.changelogs);
        let own = changelogs.filter(|changelog| !changelog.source_topic);
        Ok(Agreement {
            changelogs: own.map(|changelog| changelog.topic.name.to_string()).collect(),
            config: config.clone(),
            admin: admin(with_tokens(config, config.admin_properties(&ids)))?,
            application,
            group,
            for_ever: until.name.is_some() || until.begin.is_some(),
        })
    }

    /// Returns the end offsets that apply to every instance.
    #[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
    pub(super) fn reach(&self, topology: &Topology, inputs: &EndingInputs, until: &RunUntil) -> ProcessResult<Ends> {
        let deadline = Deadline::after_ms(AGREE_MS);
        let mut pause_ms = PAUSE_MS + u64::from(std::process::id() % 16) * 10;
        loop {
            let ranges = ranges(&self.admin, topology, inputs, until)?;
            if let Some(ends) = self.kept(&ranges, until)? {
                return Ok(ends);
            }
            match self.decide(&ranges, until)? {
                Ok(ends) => return Ok(ends),
                Err(error) if deadline.has_passed() => {
                    return Err(failed("saving the end offsets of the bounded run", &error));
                }
                // Most likely another instance is about to decide.
                Err(error) => tracing::debug!(%error, "failed to save the end offsets of the bounded run; retrying"),
            }
            std::thread::sleep(Duration::from_millis(pause_ms));
            pause_ms += PAUSE_MS;
        }
    }

    /// Returns the stored end offsets if they are still in force.
    fn kept(&self, ranges: &BTreeMap<TopicPartition, InputRange>, until: &RunUntil) -> ProcessResult<Option<Ends>> {
        // Read in this order, so that newly committed start offsets are always seen with the new end offsets.
        let committed = offsets_of(&self.application)?;
        let kept = offsets_of(&self.group)?;
        if kept.is_empty() {
            return Ok(None);
        }
        // Start offsets are committed with the end offsets. If they are missing, the application's group was deleted
        // and that run is void.
        if until.begin.is_some() && committed.is_empty() {
            return Ok(None);
        }
        let is_same = kept.keys().eq(ranges.keys());
        let reached = kept
            .iter()
            .all(|(partition, (end, _))| committed.get(partition).is_some_and(|(at, _)| at >= end));
        if !self.for_ever && (reached || !is_same) {
            return Ok(None);
        }
        if !is_same {
            return Err(self.other_run(until, "with different inputs"));
        }
        for (partition, (_, request)) in &kept {
            let wanted = until.request(partition);
            // End offsets that were set manually carry no request to compare.
            if !request.is_empty() && *request != wanted {
                return Err(self.other_run(until, &format!("reading {partition} {request} instead of {wanted}")));
            }
        }
        Ok(Some(
            kept.into_iter().map(|(partition, (end, _))| (partition, end)).collect(),
        ))
    }

    fn other_run(&self, until: &RunUntil, how: &str) -> Box<Error> {
        let advice = match until.begin {
            Some(_) => "use another application.id, or delete everything that the earlier run left",
            None => "give this run another name, or delete the group",
        };
        let group = &self.group.group_id;
        Box::new(Error::Config {
            message: format!("group {group} holds an earlier bounded run {how}; request the same range, {advice}"),
        })
    }

    /// Commits the end offsets and the start offsets in one transaction. The transactional id fences any competing
    /// instance, which has either committed already or never will.
    fn decide(
        &self,
        ranges: &BTreeMap<TopicPartition, InputRange>,
        until: &RunUntil,
    ) -> ProcessResult<Result<Ends, TxnError>> {
        let clients = Clients::new(&self.config, "until").map_err(|error| failed("creating a producer", &error))?;
        let producer = TransactionalProducer::new(clients.transactional_properties(&self.group.group_id));
        let producer = producer.map_err(|error| failed("creating a producer", &error))?;
        if let Err(error) = producer.init_transactions(QUESTION_MS) {
            return Ok(Err(error));
        }
        if let Some(ends) = self.kept(ranges, until)? {
            return Ok(Ok(ends));
        }
        let ends: Ends = ranges
            .iter()
            .map(|(partition, range)| (partition.clone(), range.end))
            .collect();
        let begins = ranges
            .iter()
            .filter_map(|(partition, range)| Some((partition.clone(), range.begin?)));
        let begins: Ends = begins.collect();
        if until.begin.is_some() {
            self.check_unused()?;
        }
        let committed = producer
            .begin()
            .and_then(|_| commit(&producer, &self.group, &ends, |at| until.request(at)))
            .and_then(|()| match begins.is_empty() {
                true => Ok(()),
                false => commit(&producer, &self.application, &begins, |_| String::new()),
            })
            .and_then(|()| producer.commit(QUESTION_MS));
        Ok(committed.map(|()| ends))
    }

    /// Fails if the application has run before. Its offsets must not be changed, because its state reflects what it has
    /// read.
    fn check_unused(&self) -> ProcessResult {
        if offsets_of(&self.application)?.is_empty() {
            return self.check_no_rows();
        }
        let group = &self.application.group_id;
        Err(Box::new(Error::Config {
            message: format!(
                "application {group} already has committed offsets, and its state includes the records before them; to \
                 start from an earlier position, use a separate application.id"
            ),
        }))
    }

    /// Fails if the application's changelogs have records although its group no longer exists.
    fn check_no_rows(&self) -> ProcessResult {
        let client = |error: ClientError| failed("checking for state from an earlier run", &error);
        for topic in &self.changelogs {
            let count = match self
                .admin
                .describe_topics(&[topic], QUESTION_MS)
                .map_err(client)?
                .into_iter()
                .next()
            {
                Some((_, Ok(described))) => described.partitions,
                Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => return Err(client(error)),
                _ => continue,
            };
            let partitions: Vec<_> = (0..count).map(|at| TopicPartition::new(&**topic, at)).collect();
            let ends =
                self.admin
                    .list_offsets(&partitions, OffsetSpec::Latest, Isolation::ReadUncommitted, QUESTION_MS);
            if ends.map_err(client)?.into_iter().any(|(_, end)| end.offset > 0) {
                return Err(Box::new(Error::Config {
                    message: format!(
                        "{topic} holds state from an earlier run, so the input would be counted twice; delete that \
                         run's topics and local state, or use another application.id"
                    ),
                }));
            }
        }
        Ok(())
    }
}

fn commit(
    producer: &TransactionalProducer,
    group: &GroupTarget,
    offsets: &Ends,
    metadata: impl Fn(&TopicPartition) -> String,
) -> Result<(), TxnError> {
    let commit = |(partition, offset): (&TopicPartition, &i64)| OffsetCommit {
        topic: partition.topic.to_string(),
        partition: partition.partition,
        offset: *offset,
        leader_epoch: -1,
        metadata: metadata(partition),
    };
    let offsets: Vec<OffsetCommit> = offsets.iter().map(commit).collect();
    let nobody = GroupIdentity {
        group_id: group.group_id.clone(),
        member_id: String::new(),
        member_epoch: -1,
        instance_id: None,
    };
    producer.send_offsets(&offsets, &nobody, QUESTION_MS)
}

/// Returns a group's stable committed offsets with their metadata.
#[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
fn offsets_of(group: &GroupTarget) -> ProcessResult<BTreeMap<TopicPartition, (i64, String)>> {
    let deadline = Deadline::after_ms(AGREE_MS);
    loop {
        let found = committed_offsets(group, None).map_err(|error| Error::Membership {
            message: error.to_string(),
        })?;
        if found.undecided.is_empty() {
            let offsets = found.offsets.into_iter();
            return Ok(offsets
                .map(|offset| {
                    (
                        TopicPartition::new(&*offset.topic, offset.partition),
                        (offset.offset, offset.metadata),
                    )
                })
                .collect());
        }
        if deadline.has_passed() {
            return Err(Box::new(Error::Timeout {
                what: format!("waiting for an open offset transaction of group {}", group.group_id),
                waited_ms: i64::try_from(AGREE_MS).unwrap_or(i64::MAX),
                setting: "the producer's transaction.timeout.ms",
            }));
        }
        std::thread::sleep(Duration::from_millis(PAUSE_MS));
    }
}

/// Waits briefly for transaction markers. A commit is acknowledged before its markers are written, and until then its
/// records look uncommitted. A run started right after its producer would therefore end before them. Does not wait for
/// a transaction that stays open.
#[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
fn wait_for_markers(admin: &AdminClient, partitions: &[TopicPartition]) -> Result<(), ClientError> {
    const MARKERS_MS: u64 = 2_000;
    let ends = |isolation| admin.list_offsets(partitions, OffsetSpec::Latest, isolation, QUESTION_MS);
    let (written, deadline) = (ends(Isolation::ReadUncommitted)?, Deadline::after_ms(MARKERS_MS));
    loop {
        let mut both = ends(Isolation::ReadCommitted)?.into_iter().zip(&written);
        if both.all(|((_, stable), (_, written))| stable.offset >= written.offset) || deadline.has_passed() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(PAUSE_MS));
    }
}

/// Returns the range that a run would read from each partition.
pub(crate) fn ranges(
    admin: &AdminClient,
    topology: &Topology,
    inputs: &EndingInputs,
    until: &RunUntil,
) -> ProcessResult<BTreeMap<TopicPartition, InputRange>> {
    let client = |error: ClientError| failed("listing the end offsets of the inputs", &error);
    let names: Vec<&str> = inputs.given.iter().map(|topic| &**topic).collect();
    let mut partitions = Vec::new();
    for (name, described) in admin.describe_topics(&names, QUESTION_MS).map_err(client)? {
        let count = described.map_err(client)?.partitions;
        partitions.extend((0..count).map(|partition| TopicPartition::new(&*name, partition)));
    }
    let list = |which| {
        let listed = admin.list_offsets(&partitions, which, Isolation::ReadCommitted, QUESTION_MS);
        let listed = listed.map_err(client)?.into_iter();
        ProcessResult::Ok(
            listed
                .map(|(partition, listed)| (partition, listed.offset))
                .collect::<Ends>(),
        )
    };
    wait_for_markers(admin, &partitions).map_err(client)?;
    let (oldest, latest) = (list(OffsetSpec::Earliest)?, list(OffsetSpec::Latest)?);
    let place = |place: &Place, usual: &Ends| -> ProcessResult<Ends> {
        match place {
            Place::Latest => Ok(latest.clone()),
            Place::TimeMs(time_ms) => Ok(offsets_at(*time_ms, latest.clone(), list)?.into_iter().collect()),
            Place::Offsets(given) => {
                if let Some((unknown, _)) = given.iter().find(|(partition, _)| !usual.contains_key(partition)) {
                    return Err(Box::new(Error::Topics {
                        message: format!(
                            "cannot set an offset for {unknown}: it is not an external input of this application"
                        ),
                    }));
                }
                Ok(usual.clone().into_iter().chain(given.clone()).collect())
            }
        }
    };
    let ends = place(&until.end, &latest)?;
    let mut begins = until.begin.as_ref().map(|begin| place(begin, &oldest)).transpose()?;
    if let (Some(begins), Some(Place::TimeMs(_))) = (&mut begins, &until.begin) {
        // A table's row may be older than the records that join with it.
        let tables = topology.table_inputs();
        for (topic, configs) in configs_of(admin, names.iter().copied())? {
            if tables.contains(&*topic) || configs.is_some_and(|configs| is_compacted(&configs)) {
                let whole = oldest.iter().filter(|(partition, _)| *partition.topic == *topic);
                begins.extend(whole.map(|(partition, oldest)| (partition.clone(), *oldest)));
            }
        }
    }
    let range = |partition: TopicPartition| {
        let oldest = oldest.get(&partition).copied().unwrap_or(0);
        let end = ends.get(&partition).copied().unwrap_or(0).max(oldest);
        let begin = begins.as_ref().and_then(|begins| begins.get(&partition));
        let begin = begin.map(|begin| (*begin).clamp(oldest, end));
        (partition, InputRange { oldest, begin, end })
    };
    Ok(partitions.into_iter().map(range).collect())
}

fn failed(what: &str, error: &dyn std::fmt::Display) -> Box<Error> {
    Box::new(Error::Topics {
        message: format!("{what}: {error}"),
    })
}
