//! Finds the offsets between which a bounded run reads each partition.

use std::collections::BTreeMap;
use std::time::Duration;

use super::agree::{Ends, PAUSE_MS, REQUEST_TIMEOUT_MS, failed};
use super::{Place, RunUntil};
use crate::TopicPartition;
use crate::error::{Error, ProcessResult};
use crate::inspect::Lineage;
use crate::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use crate::kafka::errors::ClientError;
use crate::kafka::reprocess::{configs_of, is_compacted};
use crate::runtime::EndingInputs;
use crate::topology::{Topology, required_history};
use streams_core_client::at_time::offsets_at;
use streams_core_client::deadline::Deadline;

/// The offset range that a run reads from a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct InputRange {
    /// The oldest offset that the brokers still have.
    pub(crate) oldest: i64,
    /// The first offset to read, or `None` to start at the group's committed offset.
    pub(crate) begin: Option<i64>,
    /// The first offset that is not read.
    pub(crate) end: i64,
    /// The last stable offset.
    pub(crate) stable: i64,
}

/// Waits briefly for transaction markers. A commit is acknowledged before its markers are written, and until then its
/// records look uncommitted. A run started right after its producer would therefore end before them. Does not wait for
/// a transaction that stays open.
#[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
fn wait_for_markers(admin: &AdminClient, partitions: &[TopicPartition]) -> Result<(), ClientError> {
    const MARKERS_MS: u64 = 2_000;
    let ends = |isolation| admin.list_offsets(partitions, OffsetSpec::Latest, isolation, REQUEST_TIMEOUT_MS);
    let (written, deadline) = (ends(Isolation::ReadUncommitted)?, Deadline::after_ms(MARKERS_MS));
    loop {
        let mut both = ends(Isolation::ReadCommitted)?.into_iter().zip(&written);
        if both.all(|((_, stable), (_, written))| stable.offset >= written.offset) || deadline.has_passed() {
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(PAUSE_MS));
    }
}

/// Returns the partitions of the inputs.
pub(super) fn partitions_of(admin: &AdminClient, inputs: &EndingInputs) -> Result<Vec<TopicPartition>, ClientError> {
    let names: Vec<&str> = inputs.given.iter().map(|topic| &**topic).collect();
    let mut partitions = Vec::new();
    for (name, described) in admin.describe_topics(&names, REQUEST_TIMEOUT_MS)? {
        partitions.extend((0..described?.partitions).map(|partition| TopicPartition::new(&*name, partition)));
    }
    Ok(partitions)
}

/// Returns the range that a run would read from each partition.
pub(crate) fn ranges(
    admin: &AdminClient,
    topology: &Topology,
    inputs: &EndingInputs,
    until: &RunUntil,
) -> ProcessResult<BTreeMap<TopicPartition, InputRange>> {
    // Reading only that topic from its beginning is not enough: the state also depends on the other inputs.
    if let (Some(topic), Some(_)) = (required_history(topology).next(), until.oldest_ms()) {
        return Err(Box::new(Error::Config {
            message: format!(
                "cannot start the run at a time, because the results depend on the whole history of `{topic}`; remove \
                 `from_time_ms`, and select the results that you need from the output"
            ),
        }));
    }
    let client = |error: ClientError| failed("listing the end offsets of the inputs", &error);
    let partitions = partitions_of(admin, inputs).map_err(client)?;
    let list = |which| {
        let listed = admin.list_offsets(&partitions, which, Isolation::ReadCommitted, REQUEST_TIMEOUT_MS);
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
        let tables = Lineage::of(topology).table_inputs();
        for (topic, configs) in configs_of(admin, inputs.given.iter().map(|topic| &**topic))? {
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
        let stable = latest.get(&partition).copied().unwrap_or(0);
        (
            partition,
            InputRange {
                oldest,
                begin,
                end,
                stable,
            },
        )
    };
    Ok(partitions.into_iter().map(range).collect())
}
