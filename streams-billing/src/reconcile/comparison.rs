//! Compares the issued statements with those of a replay. Each topic is read once, so the list is exactly what is then issued.

use std::collections::BTreeMap;

use streams_dsl::BoxError;
use streams_metering::__private::{Approval, Settlement, settle};
use streams_metering::{ACCOUNTS_STORE, Statement, Time};

use crate::accounts::Accounts;
use crate::committed::Tasks;
use crate::issued::{approvals, scan_records, scan_statements};
use crate::replay::Replay;
use crate::service::Service;
use crate::spool::{Slot, Spool};

const NO_ACCOUNT: &str =
    "the inputs have no record of its customer; they are incomplete, or another application has billed it";

/// The final statements and corrections of a topic, by customer.
struct Statements {
    spool: Spool,
    slots: BTreeMap<String, Vec<Slot>>,
}

impl Statements {
    fn read(service: &Service<'_>, topic: &str) -> Result<Self, BoxError> {
        let (mut spool, mut slots) = (Spool::new()?, BTreeMap::<_, Vec<_>>::new());
        let unreadable = scan_statements(service, topic, |raw| {
            slots
                .entry(raw.parse()?.customer)
                .or_default()
                .push(spool.push(&raw.json)?);
            Ok(())
        })?;
        if let Some(first) = unreadable.first()
            && slots.is_empty()
            && unreadable.len() as u64 >= service.inspector.count_records(topic)?
        {
            return Err(format!("{first}; pass the topic that has the statements as JSON with --statements").into());
        }
        Ok(Statements { spool, slots })
    }

    fn of(&mut self, customer: &str) -> Result<Vec<Statement>, BoxError> {
        let mut statements = Vec::new();
        for slot in self.slots.get(customer).into_iter().flatten() {
            statements.push(serde_json::from_slice(&self.spool.get(*slot)?)?);
        }
        Ok(statements)
    }
}

pub(super) struct Comparison<'a> {
    issued: Statements,
    replayed: Statements,
    /// The accounts from which the replay has started.
    before: Accounts<'a>,
    approvals: BTreeMap<String, Approval>,
    /// The customers to compare, each with whether the replay has its account.
    customers: BTreeMap<String, bool>,
    /// The time that the replay has reached.
    pub(super) until: Time,
}

impl<'a> Comparison<'a> {
    /// `end` is the log time at which the replay has ended, if any.
    pub(super) fn read(
        service: &Service<'a>,
        tasks: &Tasks,
        replay: &Replay,
        end: Option<Time>,
    ) -> Result<Self, BoxError> {
        let issued = Statements::read(service, &service.statements)?;
        let before = Accounts::read(service, &service.config.application_id, |_| true)?;
        let names = issued.slots.keys().chain(before.customers());
        let mut customers = BTreeMap::from_iter(names.map(|name| (name.clone(), false)));
        let changelog = format!("{}-{ACCOUNTS_STORE}-changelog", replay.config.application_id);
        let mut last_change = Time(0);
        scan_records(&service.inspector, &changelog, |row| {
            last_change = last_change.max(Time(row.timestamp_ms));
            customers.insert(String::from_utf8_lossy(&row.key.unwrap_or_default()).into_owned(), true);
            Ok(())
        })?;
        // A task that has caught up reads neither approvals nor statements, so it could use the id of a new one again.
        customers.retain(|name, _| !tasks.is_current(name));
        Ok(Comparison {
            issued,
            replayed: Statements::read(service, &replay.topic)?,
            before,
            approvals: approvals(&service.inspector, service.pipeline)?,
            customers,
            until: end.unwrap_or(last_change),
        })
    }

    /// Visits the periods that need anything, in the order of their customers.
    pub(super) fn for_each(
        &mut self,
        mut visit: impl FnMut(&Settlement) -> Result<(), BoxError>,
    ) -> Result<(), BoxError> {
        for (name, has_account) in &self.customers {
            let (issued, replayed) = (self.issued.of(name)?, self.replayed.of(name)?);
            let before = self.before.remembered(name)?.unwrap_or_default();
            for mut settlement in settle(&issued, &self.approvals, &before, &replayed, self.until) {
                if !has_account && !self.approvals.contains_key(&settlement.period) {
                    settlement = Settlement {
                        period: settlement.period,
                        unknown: Some(NO_ACCOUNT),
                        ..Settlement::default()
                    };
                }
                visit(&settlement)?;
            }
        }
        Ok(())
    }
}
