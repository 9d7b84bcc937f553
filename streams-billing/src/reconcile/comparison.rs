//! Compares the issued statements with those of a replay. Each topic is read once, so the list is exactly what is then issued.

use std::collections::BTreeMap;
use std::path::Path;

use streams_app::internal::read_text;
use streams_dsl::BoxError;
use streams_metering::inspect::{ACCOUNTS_STORE, Approval, Settlement, amounts, number_of, settle};
use streams_metering::{Statement, Time};

use crate::accounts::Accounts;
use crate::committed::Tasks;
use crate::invoiced;
use crate::issued::{approvals, scan_records, scan_statements};
use crate::replay::Replay;
use crate::service::Service;
use crate::spool::{Slot, Spool};

const NO_ACCOUNT: &str =
    "the inputs have no record of its customer; they are incomplete, or another application has billed it";

/// The final statements and corrections of a topic or a file, by customer.
pub(super) struct Statements {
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

    pub(super) fn from_file(path: Option<&Path>) -> Result<Self, BoxError> {
        let (mut spool, mut slots) = (Spool::new()?, BTreeMap::<_, Vec<_>>::new());
        let mut add = |statement: Statement| {
            if number_of(&statement.id).is_some() {
                let slot = spool.push(&serde_json::to_vec(&statement)?)?;
                slots.entry(statement.customer).or_default().push(slot);
            }
            Ok(())
        };
        if let Some(path) = path
            && let Err(error) = read_text(path).and_then(|text| invoiced::parse(&text, &mut add))
        {
            return Err(format!(
                "cannot read {}: {error}. --invoiced takes statements as JSON, or a CSV copy of the export's table `statements`",
                path.display()
            ).into());
        }
        Ok(Statements { spool, slots })
    }

    pub(super) fn count(&self) -> usize {
        self.slots.values().map(Vec::len).sum()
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
    invoiced: Statements,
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
        invoiced: Statements,
        end: Option<Time>,
    ) -> Result<Self, BoxError> {
        let issued = Statements::read(service, &service.statements)?;
        let before = Accounts::read(service, &service.config.application_id, |_| true)?;
        let names = issued
            .slots
            .keys()
            .chain(invoiced.slots.keys())
            .chain(before.customers());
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
            invoiced,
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
            let (mut issued, replayed) = (self.issued.of(name)?, self.replayed.of(name)?);
            let invoiced = add_invoiced(&mut issued, self.invoiced.of(name)?)?;
            visit(&Settlement {
                invoiced,
                ..Settlement::default()
            })?;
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

/// Adds and returns the invoiced statements that the topic lacks.
fn add_invoiced(issued: &mut Vec<Statement>, mut invoiced: Vec<Statement>) -> Result<Vec<Statement>, BoxError> {
    invoiced.sort_by_key(|statement| (statement.start, number_of(&statement.id)));
    let mut lost = Vec::new();
    for statement in invoiced {
        let Some(known) = issued.iter().find(|known| known.id == statement.id) else {
            issued.push(statement.clone());
            lost.push(statement);
            continue;
        };
        if (&known.total, &known.due, &known.currency) != (&statement.total, &statement.due, &statement.currency) {
            return Err(format!(
                "the statement {:?} was invoiced for {}, but the topic or an earlier row has it for {}; settle that difference in \
                 your invoicing system, and remove the statement from the file",
                statement.id, amounts(&statement), amounts(known)
            ).into());
        }
    }
    Ok(lost)
}
