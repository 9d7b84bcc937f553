//! Shares the end offsets of a bounded run across instances and restarts. The first instance looks them up and stores
//! them as the offsets of a group that has no members.

use std::collections::BTreeMap;
use std::time::Duration;

use super::RunUntil;
use super::end_time::Written;
use super::ranges::{InputRange, ranges};
use crate::TopicPartition;
use crate::codec::end_offset;
use crate::config::{ClientIds, StreamsConfig};
use crate::error::{Error, ProcessResult};
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use crate::kafka::errors::{ClientError, ClientErrorKind, TxnError};
use crate::kafka::group::{BOUNDED_RUN_SUFFIX, GroupTarget, TransactionWatch, committed_offsets};
use crate::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use crate::kafka::shell::cluster::admin;
use crate::kafka::shell::target::{group_target, with_tokens};
use crate::kafka::upgrade::Clients;
use crate::runtime::EndingInputs;
use crate::topology::{Topology, TopologyPlan};
use streams_core_client::deadline::Deadline;

/// The timeout of each request, in milliseconds.
pub(super) const REQUEST_TIMEOUT_MS: u64 = 30_000;
/// The overall timeout, in milliseconds. Other instances may be competing.
const AGREE_MS: u64 = 120_000;
/// The pause between attempts. Instances that fence each other must not retry in lockstep.
pub(super) const PAUSE_MS: u64 = 100;

pub(super) type Ends = BTreeMap<TopicPartition, i64>;
/// The end offsets and, in log-time order, the [end time](end_time).
type Agreed = (Ends, Option<i64>);

/// The protocol by which instances agree on the end offsets.
pub(super) struct Agreement {
    config: StreamsConfig,
    admin: AdminClient,
    application: GroupTarget,
    /// The group that stores the end offsets. Its id is also the transactional id, which ensures that only one instance
    /// decides.
    group: GroupTarget,
    /// Whether the end offsets stay in force after they are reached.
    is_permanent: bool,
    /// The application's own changelog topics.
    changelogs: Vec<String>,
}

impl Agreement {
    pub(super) fn new(config: &StreamsConfig, plan: &TopologyPlan, until: &RunUntil) -> ProcessResult<Self> {
        let ids = ClientIds::new(config, "until");
        let application = group_target(config, &ids, 1)?;
        let mut group = application.clone();
        group.group_id.push_str(BOUNDED_RUN_SUFFIX);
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
            is_permanent: until.name.is_some() || until.begin.is_some(),
        })
    }

    /// Returns the end offsets that apply to every instance.
    #[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
    pub(super) fn reach(&self, topology: &Topology, inputs: &EndingInputs, until: &RunUntil) -> ProcessResult<Agreed> {
        let deadline = Deadline::after_ms(AGREE_MS);
        let mut pause_ms = PAUSE_MS + u64::from(std::process::id() % 16) * 10;
        loop {
            let written = Written::now(&self.config, (&self.admin, &self.application), inputs, until)?;
            let ranges = ranges(&self.admin, topology, inputs, until)?;
            if let Some(ends) = self.kept(&ranges, until)? {
                return Ok(ends);
            }
            match self.decide(&ranges, written.as_ref(), until)? {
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
    fn kept(&self, ranges: &BTreeMap<TopicPartition, InputRange>, until: &RunUntil) -> ProcessResult<Option<Agreed>> {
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
        if !self.is_permanent && (reached || !is_same) {
            return Ok(None);
        }
        if !is_same {
            return Err(self.other_run(until, "with different inputs"));
        }
        for (partition, (_, metadata)) in &kept {
            let (wanted, (request, _)) = (until.request(partition), end_offset::decode(metadata));
            // End offsets that were set manually carry no request to compare.
            if !request.is_empty() && request != wanted {
                return Err(self.other_run(until, &format!("reading {partition} {request} instead of {wanted}")));
            }
        }
        let end_ms = kept.values().map(|(_, metadata)| end_offset::decode(metadata).1).min();
        let ends = kept.into_iter().map(|(partition, (end, _))| (partition, end));
        Ok(Some((ends.collect(), end_ms.flatten())))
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
        written: Option<&Written>,
        until: &RunUntil,
    ) -> ProcessResult<Result<Agreed, TxnError>> {
        let clients = Clients::new(&self.config, "until").map_err(|error| failed("creating a producer", &error))?;
        let producer = TransactionalProducer::new(clients.transactional_properties(&self.group.group_id));
        let producer = producer.map_err(|error| failed("creating a producer", &error))?;
        if let Err(error) = producer.init_transactions(REQUEST_TIMEOUT_MS) {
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
        let store = |end_ms| {
            commit(&producer, &self.group, &ends, |at| {
                end_offset::encode(until.request(at), end_ms)
            })
        };
        let transact = || {
            let begun_ms = written.map_or(0, |written| written.clock.now_ms());
            producer.begin()?;
            store(None)?;
            let end_ms = written.and_then(|written| written.end_ms(ranges, self.clock_offset_ms(written, begun_ms)));
            if end_ms.is_some() {
                store(end_ms)?;
            }
            if !begins.is_empty() {
                commit(&producer, &self.application, &begins, |_| String::new())?;
            }
            producer.commit(REQUEST_TIMEOUT_MS).map(|()| end_ms)
        };
        Ok(transact().map(|end_ms| (ends, end_ms)))
    }

    /// Returns how far the brokers' clock is ahead of the wall clock at least, by the start time of the open transaction. It is 0
    /// if the clocks may agree, or if the brokers do not report that time.
    fn clock_offset_ms(&self, written: &Written, begun_ms: i64) -> i64 {
        let now_ms = written.clock.now_ms();
        let broker_ms = TransactionWatch::new(self.group.clone(), self.group.group_id.clone()).start_time_ms();
        let differs = |broker_ms: &i64| !(begun_ms..=now_ms).contains(broker_ms);
        broker_ms.filter(differs).map_or(0, |broker_ms| broker_ms - now_ms)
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
                .describe_topics(&[topic], REQUEST_TIMEOUT_MS)
                .map_err(client)?
                .into_iter()
                .next()
            {
                Some((_, Ok(described))) => described.partitions,
                Some((_, Err(error))) if error.kind != ClientErrorKind::UnknownTopic => return Err(client(error)),
                _ => continue,
            };
            let partitions: Vec<_> = (0..count).map(|at| TopicPartition::new(&**topic, at)).collect();
            let ends = self.admin.list_offsets(
                &partitions,
                OffsetSpec::Latest,
                Isolation::ReadUncommitted,
                REQUEST_TIMEOUT_MS,
            );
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
    producer.send_offsets(&offsets, &nobody, REQUEST_TIMEOUT_MS)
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

pub(super) fn failed(what: &str, error: &dyn std::fmt::Display) -> Box<Error> {
    Box::new(Error::Topics {
        message: format!("{what}: {error}"),
    })
}
