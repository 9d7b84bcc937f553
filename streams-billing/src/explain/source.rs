//! Reads a customer's state from a running instance, or else from the changelogs.

use std::collections::BTreeMap;

use streams_dsl::{BoxError, partition_for_key};
use streams_metering::inspect::{
    ACCOUNTS_STORE, AccountReader, CopiedRows, LEDGER_STORE, LINES_STORE, LinePage, split_id,
};
use streams_metering::{Line, Statement, Time};

use super::instance::Instance;
use super::{Args, OPEN, announce_scan};
use crate::rows::{CustomerRows, prefix};
use crate::service::Service;

/// One customer in the service or in its replay.
pub(super) struct Source<'a> {
    service: &'a Service<'a>,
    application_id: &'a str,
    customer: &'a str,
    /// The instance that has sent the rows.
    instance: Option<Instance>,
}

impl<'a> Source<'a> {
    pub(super) fn new(service: &'a Service<'a>, application_id: &'a str, customer: &'a str) -> Self {
        Source {
            service,
            application_id,
            customer,
            instance: None,
        }
    }

    pub(super) fn read(&mut self, args: &Args) -> Result<CustomerRows, BoxError> {
        if !args.replays() {
            match Instance::find(self.service.config, args.instance.as_deref(), self.customer) {
                Ok((instance, rows)) => {
                    self.instance = Some(instance);
                    return Ok(rows);
                }
                Err(reason) => announce_scan("the changelogs", reason),
            }
        }
        // The account's row is read first, because its newest facts move to the ledger.
        let mut changed = Time(0);
        let accounts = self.scan(ACCOUNTS_STORE, |key, time| {
            let is_own = key == self.customer.as_bytes();
            changed = if is_own { time } else { changed };
            is_own
        })?;
        let (account, mut ledger) = (accounts.into_values().next(), CopiedRows::default());
        if account.is_some() {
            // The service may keep writing, and later rows of an open period would not match the account.
            let until = if split_id(&args.id).1 == OPEN {
                changed
            } else {
                Time(i64::MAX)
            };
            let prefix = prefix(self.customer);
            ledger.0 = self.scan(LEDGER_STORE, |key, time| key.starts_with(&prefix) && time <= until)?;
        }
        Ok(CustomerRows { account, ledger })
    }

    pub(super) fn reader<'r>(&'r self, rows: &'r mut CustomerRows) -> Result<AccountReader<'r>, BoxError> {
        let (id, customer) = (self.application_id, self.customer);
        let unknown =
            || format!("the application {id} has no account of {customer:?}; check the id and --application-id");
        let account = rows.account.as_ref().ok_or_else(unknown)?;
        self.service.pipeline.read_copy(customer, account, &mut rows.ledger)
    }

    /// Returns all lines of a large statement, which itself has only their summary.
    pub(super) fn lines(&self, statement: &Statement) -> Result<Vec<Line>, BoxError> {
        if let Some(instance) = &self.instance {
            match instance.lines(statement) {
                Ok(lines) => return Ok(lines),
                Err(error) => announce_scan(
                    "the changelog of lines",
                    format!("the instance did not send them ({error})"),
                ),
            }
        }
        let id = &statement.id;
        let prefix = format!("{id}/");
        let pages = self.scan(LINES_STORE, |key, _| key.starts_with(prefix.as_bytes()))?;
        if pages.len() != statement.detail_pages {
            return Err(format!(
                "the lines of {id:?} have expired after two horizons; repeat this command with --replay"
            )
            .into());
        }
        let mut lines = Vec::new();
        for json in pages.values() {
            lines.extend(serde_json::from_slice::<LinePage>(json)?.lines);
        }
        Ok(lines)
    }

    /// Returns the committed rows of a store that are wanted, by their keys and timestamps.
    fn scan(
        &self,
        store: &str,
        mut is_wanted: impl FnMut(&[u8], Time) -> bool,
    ) -> Result<BTreeMap<Vec<u8>, Vec<u8>>, BoxError> {
        let (topic, inspector) = (
            format!("{}-{store}-changelog", self.application_id),
            &self.service.inspector,
        );
        let (own, mut rows) = (
            partition_for_key(self.customer.as_bytes(), inspector.partitions(&topic)?),
            BTreeMap::new(),
        );
        let range = |partition, all| if partition == own { all } else { 0..0 };
        inspector.scan(&topic, range, |_, record| {
            match (
                record.key.filter(|key| is_wanted(key, Time(record.timestamp_ms))),
                record.value,
            ) {
                (Some(key), Some(value)) => drop(rows.insert(key, value)),
                (Some(key), None) => drop(rows.remove(&key)),
                (None, _) => {}
            }
        })?;
        Ok(rows)
    }
}
