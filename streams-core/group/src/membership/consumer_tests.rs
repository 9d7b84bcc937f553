#![cfg(test)]
#![allow(clippy::unwrap_used, clippy::indexing_slicing, missing_docs)]

use std::collections::BTreeMap;

use super::super::StatusCode;
use super::super::classic::SubtopologyLayout;
use super::*;

const ORDERS: TopicId = [1; 16];
const RATES: TopicId = [2; 16];

/// One sub-topology that reads four partitions of orders and two of rates.
fn ready() -> TopicsReport {
    let sources = BTreeMap::from([("orders".to_owned(), 4), ("rates".to_owned(), 2)]);
    let sub = SubtopologyLayout {
        tasks: 4,
        is_stateful: false,
        sources,
    };
    TopicsReport::Ready(TaskLayout {
        subtopologies: BTreeMap::from([(0, sub)]),
        topic_ids: BTreeMap::from([("orders".to_owned(), ORDERS), ("rates".to_owned(), RATES)]),
    })
}

fn group() -> ConsumerGroup {
    ConsumerGroup::new(vec!["orders".to_owned(), "rates".to_owned()])
}

fn of(topic_id: TopicId, partitions: &[i32]) -> IdPartitions {
    IdPartitions {
        topic_id,
        partitions: partitions.to_vec(),
    }
}

fn assigned(epoch: i32, partitions: Option<Vec<IdPartitions>>) -> ConsumerHeartbeatResponse {
    ConsumerHeartbeatResponse {
        member_epoch: epoch,
        assignment: partitions,
        ..ConsumerHeartbeatResponse::default()
    }
}

fn partitions(response: &HeartbeatResponse) -> Option<Vec<i32>> {
    let tasks = response.tasks.as_ref()?;
    Some(tasks.active.first().map(|of| of.partitions.clone()).unwrap_or_default())
}

fn heartbeat(epoch: i32, owned: Option<&[i32]>) -> HeartbeatRequest {
    let tasks = owned.map(|owned| TaskLists {
        active: grouped(&owned.iter().map(|partition| TaskId::new(0, *partition)).collect()),
        ..TaskLists::default()
    });
    HeartbeatRequest {
        member_epoch: epoch,
        tasks,
        ..HeartbeatRequest::default()
    }
}

#[test]
fn tasks_follow_the_topic_with_the_most_partitions() {
    let mut group = group();
    group.on_topics(ready(), 0);
    // The second member of two: the ranges of the topics do not belong to the same tasks.
    let answer = group.response(assigned(1, Some(vec![of(ORDERS, &[2, 3]), of(RATES, &[1])])));
    assert_eq!(partitions(&answer), Some(vec![2, 3]));
    let said = group.request(&heartbeat(1, Some(&[2, 3])));
    assert_eq!(said.owned, Some(vec![of(ORDERS, &[2, 3]), of(RATES, &[1])]));
}

#[test]
fn partition_stays_owned_until_its_task_is_released() {
    let mut group = group();
    group.on_topics(ready(), 0);
    group.response(assigned(1, Some(vec![of(ORDERS, &[0, 1, 2, 3]), of(RATES, &[0, 1])])));
    let answer = group.response(assigned(1, Some(vec![of(ORDERS, &[0, 1]), of(RATES, &[0])])));
    assert_eq!(partitions(&answer), Some(vec![0, 1]));
    let still = group.request(&heartbeat(1, Some(&[0, 1, 2, 3])));
    assert_eq!(still.owned.unwrap()[0].partitions, [0, 1, 2, 3]);
    let done = group.request(&heartbeat(1, Some(&[0, 1])));
    assert_eq!(done.owned.unwrap()[0].partitions, [0, 1]);
    assert_eq!(group.request(&heartbeat(1, None)).owned, None);
}

#[test]
fn tasks_start_without_reassignment_once_missing_topics_exist() {
    let missing = Status {
        code: StatusCode::MissingSourceTopics,
        detail: "Source topics rates are missing.".to_owned(),
    };
    let mut group = group();
    assert!(group.wants_topics(0));
    group.on_topics(TopicsReport::NotReady(vec![missing]), 0);
    let answer = group.response(assigned(1, Some(vec![of(ORDERS, &[0])])));
    assert_eq!(partitions(&answer), Some(vec![]));
    assert_eq!(answer.status.unwrap()[0].code, 1);
    assert!(group.wants_topics(500));
    group.on_topics(ready(), 500);
    let answer = group.response(assigned(1, None));
    assert_eq!(partitions(&answer), Some(vec![0]));
    assert_eq!(answer.status, Some(vec![]));
    let answer = group.response(assigned(1, None));
    assert_eq!((answer.tasks, answer.status), (None, None));
}
