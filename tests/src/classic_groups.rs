//! Classic groups as their coordinator describes them, read with the library's own decoders.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use rdkafka::ClientConfig;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use streams_core::TaskId;
use streams_core::membership::codec::consumer_protocol::{Assignment, Subscription};
use streams_core::membership::codec::structs::{TaskIds, TopicPartitions};
use streams_testkit::Kafka;

const REQUEST: Duration = Duration::from_secs(20);

/// A member of a classic group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClassicMember {
    /// Its process.
    pub process_id: String,
    /// Its active tasks.
    pub active: BTreeSet<TaskId>,
    /// Its standby tasks.
    pub standby: BTreeSet<TaskId>,
    /// The partitions that Kafka's tools display.
    pub partitions: Vec<TopicPartitions>,
}

/// The members of a group by their ids; `None` while it is not stable.
///
/// # Panics
/// If the broker does not respond, or a member's metadata cannot be decoded.
#[must_use]
pub fn members(kafka: &Kafka, group: &str) -> Option<BTreeMap<String, ClassicMember>> {
    let client: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", kafka.bootstrap())
        .create()
        .unwrap_or_else(|error| panic!("{error}"));
    let list = match client.fetch_group_list(Some(group), REQUEST) {
        Err(KafkaError::GroupListFetch(RDKafkaErrorCode::CoordinatorLoadInProgress)) => return None,
        list => list.unwrap_or_else(|error| panic!("{group}: {error}")),
    };
    let group = list.groups().iter().find(|found| found.name() == group)?;
    if group.state() != "Stable" {
        return None;
    }
    let member = |member: &rdkafka::groups::GroupMemberInfo| {
        let said = Subscription::read(member.metadata().unwrap_or_default()).unwrap_or_else(|error| panic!("{error}"));
        let given = Assignment::read(member.assignment().unwrap_or_default()).unwrap_or_else(|error| panic!("{error}"));
        let data = given.data.unwrap_or_default();
        let described = ClassicMember {
            process_id: said.data.unwrap_or_default().process_id,
            active: tasks(&data.active),
            standby: tasks(&data.standby),
            partitions: given.partitions,
        };
        (member.id().to_owned(), described)
    };
    Some(group.members().iter().map(member).collect())
}

fn tasks(lists: &[TaskIds]) -> BTreeSet<TaskId> {
    let of = |list: &TaskIds| {
        let subtopology = list.subtopology_id.parse().unwrap_or_else(|error| panic!("{error}"));
        let tasks: Vec<TaskId> = list
            .partitions
            .iter()
            .map(|partition| TaskId::new(subtopology, *partition))
            .collect();
        tasks
    };
    lists.iter().flat_map(of).collect()
}
