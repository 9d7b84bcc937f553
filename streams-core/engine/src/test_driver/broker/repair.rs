//! The in-memory broker's answers to the repair of torn commits.

use std::collections::{BTreeMap, BTreeSet};

use super::markers::MemoryTransactions;
use super::{MemoryBroker, ProducerSession};
use crate::codec::OutputRange;
use crate::runtime::commit_check::repair::RepairClient;
use crate::runtime::commit_check::{Missing, TransactionLogs};
use crate::test_driver::LogRecord;
use crate::{BoxError, GroupOffset, TopicPartition};

/// One run of a repair on an in-memory broker.
pub struct MemoryRepair<'b> {
    logs: MemoryTransactions<'b>,
    session: Option<ProducerSession>,
    outputs: BTreeMap<TopicPartition, OutputRange>,
    /// The topics that count as compacted, or `None` if configurations may not be read.
    pub compacted: Option<BTreeSet<String>>,
    /// The number of records after which the run is killed.
    pub killed_after: Option<usize>,
    /// The original offset of each appended record, by its partition and new offset.
    pub origins: BTreeMap<(TopicPartition, i64), i64>,
}

impl<'b> MemoryRepair<'b> {
    /// Creates a run that is not interrupted.
    pub fn new(broker: &'b mut MemoryBroker) -> Self {
        MemoryRepair {
            logs: MemoryTransactions(broker),
            session: None,
            outputs: BTreeMap::new(),
            compacted: Some(BTreeSet::new()),
            killed_after: None,
            origins: BTreeMap::new(),
        }
    }

    fn session(&self) -> Result<ProducerSession, BoxError> {
        let is_killed = self.killed_after == Some(self.origins.len());
        Ok(self.session.clone().filter(|_| !is_killed).ok_or("it was killed")?)
    }
}

impl RepairClient for MemoryRepair<'_> {
    fn logs(&mut self) -> &mut dyn TransactionLogs {
        &mut self.logs
    }

    fn is_compacted(&mut self, topic: &str) -> Result<bool, Missing> {
        let compacted = self.compacted.as_ref().map(|compacted| compacted.contains(topic));
        compacted.ok_or_else(|| Missing::Refused("TOPIC_AUTHORIZATION_FAILED".to_owned()))
    }

    fn transactional_id_of(&mut self, producer_id: i64) -> Option<String> {
        let mut producers = self.logs.0.producers.iter();
        let (id, _) = producers.find(|(_, state)| i64::from(state.id) == producer_id && state.open.is_some())?;
        Some(id.clone())
    }

    fn init(&mut self, transactional_id: &str) -> Result<(), BoxError> {
        self.session = Some(self.logs.0.init_producer(transactional_id));
        Ok(())
    }

    fn push(&mut self, at: &TopicPartition, record: &LogRecord) -> Result<(), BoxError> {
        let session = self.session()?;
        let offset = self
            .logs
            .0
            .send(&session, at, record.clone(), 0)?
            .ok_or("unknown partition")?;
        let output = self.outputs.entry(at.clone());
        output.or_insert_with(|| OutputRange::new(at.clone())).add(offset);
        self.origins.insert((at.clone(), offset), record.offset);
        Ok(())
    }

    fn flush(&mut self) -> Result<Vec<OutputRange>, BoxError> {
        Ok(self.outputs.values().cloned().collect())
    }

    fn commit(&mut self, offsets: Vec<GroupOffset>) -> Result<(), BoxError> {
        let session = self.session()?;
        let mut sent = Vec::new();
        for offset in offsets {
            sent.push((
                TopicPartition::new(offset.topic, offset.partition),
                offset.offset,
                offset.metadata,
            ));
        }
        self.logs.0.send_offsets(&session, sent, 0)?;
        Ok(self.logs.0.end_transaction(&session, true)?)
    }
}
