//! Follows the runbook "A lost marker with an unknown outcome" for a transaction that has lost all its markers.

use std::path::Path;
use std::time::Duration;

use streams_core::TopicPartition;
use streams_core::kafka::group::{
    GroupTarget, describe_transactions, list_transactions, producers_of, write_abort_marker,
};
use streams_testkit::wait_until;

/// A broker may be down at first.
const LIMIT: Duration = Duration::from_secs(120);
const FINISHED: [&str; 3] = ["Empty", "CompleteCommit", "CompleteAbort"];

/// The transaction that a thread's error names.
#[derive(Debug)]
pub(crate) struct Unmarked {
    transactional_id: String,
    open: Vec<OpenRecords>,
}

#[derive(Debug)]
struct OpenRecords {
    at: TopicPartition,
    first: i64,
}

impl Unmarked {
    /// Returns `None` for any other error, including an outcome that is unknown for another reason.
    pub(crate) fn parse(error: &str) -> Option<Self> {
        let (_, rest) = error.split_once("Kafka has lost the marker of a transaction of ")?;
        let (transactional_id, rest) = rest.split_once(", and its outcome is unknown in ")?;
        let (places, _) = rest.split_once(". The next transaction")?;
        let mut open = Vec::new();
        for place in places.split(", ") {
            let place = place.strip_suffix(" (none of its other parts shows an outcome)")?;
            let (name, first) = place.split_once(" from offset ")?;
            let (topic, partition) = name.rsplit_once('-')?;
            open.push(OpenRecords {
                at: TopicPartition::new(topic, partition.parse().ok()?),
                first: first.parse().ok()?,
            });
        }
        Some(Unmarked {
            transactional_id: transactional_id.to_owned(),
            open,
        })
    }

    /// Aborts the open records. Panics if the alarm was false: the coordinator must have finished the transaction, and each
    /// partition must still have it open. `streams txn abort` would take a partition's oldest transaction, which can be another
    /// producer's here.
    pub(crate) fn abort(&self, bootstrap: &str) {
        let target = GroupTarget::new(bootstrap, "operator");
        let described = retry("the coordinator", || {
            let mut all = list_transactions(&target, &[]).ok()?.into_iter();
            let (broker, listed) = all.find(|(_, listed)| listed.transactional_id == self.transactional_id)?;
            let mut described = describe_transactions(&target, &broker, vec![listed.transactional_id]).ok()?;
            described.pop().filter(|found| found.error_code == 0)
        });
        assert!(FINISHED.contains(&&*described.state), "a false alarm: {described:?}");
        for OpenRecords { at, first } in &self.open {
            let producers = retry("the partition's leader", || producers_of(&target, at).ok());
            let own = producers.iter().find(|one| one.producer_id == described.producer_id);
            let Some(own) = own.filter(|own| own.txn_start_offset == *first) else {
                panic!("a false alarm: {at} has no such transaction: {producers:?}");
            };
            let epoch = i16::try_from(own.producer_epoch).unwrap();
            retry("the abort marker", || {
                write_abort_marker(&target, at, own.producer_id, epoch, own.coordinator_epoch.max(0)).ok()
            });
        }
    }

    /// Deletes the task directories of the transaction's application, and keeps the instance's identity.
    pub(crate) fn delete_tasks(&self, state_dir: &Path) {
        let mut applications = Vec::new();
        for entry in std::fs::read_dir(state_dir).unwrap() {
            let entry = entry.unwrap();
            let prefix = format!("{}-", entry.file_name().display());
            if self.transactional_id.starts_with(&prefix) {
                applications.push(entry.path().join("rust-v1"));
            }
        }
        assert_eq!(applications.len(), 1, "{self:?} in {}", state_dir.display());
        for entry in std::fs::read_dir(&applications[0]).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                std::fs::remove_dir_all(path).unwrap();
            }
        }
    }
}

fn retry<T>(what: &str, mut request: impl FnMut() -> Option<T>) -> T {
    let mut response = None;
    wait_until(what, LIMIT, || {
        response = request();
        Ok(response.is_some())
    })
    .unwrap();
    response.unwrap()
}
