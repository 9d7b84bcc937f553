//! The statements in the output topic, for a ledger that a reset, a restore or a move has put behind them.

mod plan;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

pub use self::plan::{Settlement, settle};
use crate::digest::{digest, group_digest};
use crate::output::split_id;
use crate::{Decimal, Statement, Time};

/// The header of an [`Approval`] in the accounts topic. Its value is [`APPROVAL_VERSION`].
pub const APPROVAL_HEADER: &str = "metering-reconciled";
/// The version of an approval's JSON.
pub const APPROVAL_VERSION: &[u8] = b"1";

/// An operator's decision that a period's first statements in the topic replace those that a replay gives until some time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Approval {
    /// The customer.
    pub customer: String,
    /// The period's id.
    pub period: String,
    pub(crate) subscription: String,
    pub(crate) start: Time,
    /// The last time at which a replaced statement can become due.
    pub(crate) until: Time,
    /// The number of statements that stand: the final one and its corrections.
    pub(crate) statements: u32,
    /// Their sums.
    pub(crate) total: Decimal,
    pub(crate) credits: Decimal,
}

impl Approval {
    /// Returns whether this is the id of a statement that stands.
    #[must_use]
    pub fn covers(&self, id: &str) -> bool {
        split_id(id).0 == self.period && number_of(id).is_some_and(|number| number < self.statements)
    }

    /// Returns a value that is greater for a later approval of the period.
    pub(crate) fn rank(&self) -> (u32, Time) {
        (self.statements, self.until)
    }
}

/// Returns 0 for the id of a final statement, N for that of `correction-N`, and `None` for one that is not invoiced.
#[must_use]
pub fn number_of(id: &str) -> Option<u32> {
    match split_id(id).1 {
        "final" => Some(0),
        name => name.strip_prefix("correction-")?.parse().ok(),
    }
}

/// Returns the digest of a statement's amounts and quantities.
pub(crate) fn figures(statement: &Statement) -> [u8; 8] {
    let text = |number: &Decimal| number.clone().normalized().to_string();
    let mut texts = Vec::new();
    for line in &statement.lines {
        if !(line.quantity.is_zero() && line.amount.is_zero()) {
            let name = group_digest(&[&line.meter], &line.group);
            texts.push(format!("{name:?} {} {}", text(&line.quantity), text(&line.amount)));
        }
    }
    texts.sort();
    texts.extend([statement.currency.clone(), text(&statement.total), text(&statement.due)]);
    digest(texts.iter().map(String::as_str))
}

/// Describes a statement's amounts, such as `29.00 USD (9.00 due)`.
#[must_use]
pub fn amounts(statement: &Statement) -> String {
    format!("{} {} ({} due)", statement.total, statement.currency, statement.due)
}

/// The first record with a statement's id.
pub(crate) struct Summary {
    pub(crate) start: Time,
    pub(crate) end: Time,
    /// The record's timestamp.
    pub(crate) time: Time,
    pub(crate) figures: [u8; 8],
    pub(crate) amounts: Box<str>,
}

/// The last approval of a period, with those of its statements that the topic has, by number.
pub(crate) struct Approved {
    pub(crate) approval: Approval,
    pub(crate) statements: BTreeMap<u32, Statement>,
}

impl Approved {
    /// Returns whether a mirror has copied the approval, but not the correction that was written with it.
    pub(crate) fn lacks_correction(&self) -> bool {
        let last = self.statements.keys().next_back();
        last.is_some_and(|last| last + 1 < self.approval.statements)
    }
}

#[derive(Default)]
pub(crate) struct Customer {
    /// By id.
    pub(crate) statements: BTreeMap<Box<str>, Summary>,
    /// By the period's id.
    pub(crate) approved: BTreeMap<String, Approved>,
}

/// The statements and approvals that existed when an instance started.
pub struct Issued {
    /// The full name of the topic that the ledger reads.
    pub(crate) ledger_topic: String,
    pub(crate) read_at: Time,
    pub(crate) customers: BTreeMap<String, Customer>,
}

impl Issued {
    /// Creates a list without statements. The approvals must be in the order of their topic.
    pub fn new(application_id: &str, read_at: Time, approvals: impl IntoIterator<Item = Approval>) -> Self {
        let mut customers = BTreeMap::<_, Customer>::new();
        for approval in approvals {
            let approved = &mut customers.entry(approval.customer.clone()).or_default().approved;
            let statements = BTreeMap::new();
            approved.insert(approval.period.clone(), Approved { approval, statements });
        }
        Issued {
            ledger_topic: format!("{application_id}-{}", crate::inspect::LEDGER_INPUT),
            read_at,
            customers,
        }
    }

    /// Adds a record of the topic. Only the first with an id counts, because that is the one which was invoiced.
    pub fn add(&mut self, statement: Statement, time: Time) {
        let customer = self.customers.entry(statement.customer.clone()).or_default();
        if customer.statements.contains_key(&*statement.id) {
            return;
        }
        let summary = Summary {
            start: statement.start,
            end: statement.end,
            time,
            figures: figures(&statement),
            amounts: amounts(&statement).into(),
        };
        customer.statements.insert(statement.id.as_str().into(), summary);
        if let Some(approved) = customer.approved.get_mut(split_id(&statement.id).0)
            && let Some(number) = number_of(&statement.id)
            && number < approved.approval.statements
        {
            approved.statements.insert(number, statement);
        }
    }
}
