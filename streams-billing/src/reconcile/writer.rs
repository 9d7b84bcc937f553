//! Issues statements and approvals.

use streams_core::kafka::appender::Appender;
use streams_core::kafka::upgrade::Clients;
use streams_dsl::{BoxError, TopicPartition, partition_for_key};
use streams_metering::Time;
use streams_metering::inspect::{APPROVAL_HEADER, APPROVAL_VERSION, Pipeline, Settlement};

use crate::service::{Service, now};

const TRANSACTION_BYTES: usize = 4 << 20;

/// Writes each period's records in one transaction.
pub(super) struct Writer<'a> {
    appender: Appender,
    pipeline: &'a Pipeline,
    statements: Topic<'a>,
    accounts: Topic<'a>,
}

struct Topic<'a> {
    name: &'a str,
    partitions: i32,
}

impl Topic<'_> {
    fn partition_of(&self, key: &[u8]) -> TopicPartition {
        TopicPartition::new(self.name, partition_for_key(key, self.partitions))
    }
}

impl<'a> Writer<'a> {
    pub(super) fn new(service: &'a Service<'_>, clients: &Clients) -> Result<Self, BoxError> {
        let topic = |name| -> Result<_, BoxError> {
            let partitions = service.inspector.partitions(name)?;
            Ok(Topic { name, partitions })
        };
        Ok(Writer {
            pipeline: service.pipeline,
            statements: topic(&service.statements)?,
            accounts: topic(service.pipeline.topics()[1])?,
            appender: Appender::new(clients, "reconcile")?,
        })
    }

    pub(super) fn push(&mut self, settlement: &Settlement, until: Time) -> Result<(), BoxError> {
        for statement in settlement
            .invoiced
            .iter()
            .chain(&settlement.missing)
            .chain(&settlement.corrections)
        {
            let statement = self.pipeline.stamp(statement.clone(), until);
            let (key, json) = (statement.customer.as_bytes(), serde_json::to_vec(&statement)?);
            self.appender.push(
                (&self.statements.partition_of(key), until.0),
                [Some(key), Some(&json)],
                [],
            )?;
        }
        if let Some(approval) = &settlement.approval {
            let (key, json) = (approval.customer.as_bytes(), serde_json::to_vec(approval)?);
            let headers = [(APPROVAL_HEADER, Some(APPROVAL_VERSION))];
            self.appender.push(
                (&self.accounts.partition_of(key), now().0),
                [Some(key), Some(&json)],
                headers,
            )?;
        }
        if self.appender.bytes() >= TRANSACTION_BYTES {
            self.commit()?;
        }
        Ok(())
    }

    pub(super) fn commit(&mut self) -> Result<(), BoxError> {
        if self.appender.is_empty() {
            return Ok(());
        }
        self.appender.send().inspect_err(|_| self.appender.abort())?;
        self.appender.commit()
    }
}
