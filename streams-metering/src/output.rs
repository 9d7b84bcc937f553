//! The records that the pipeline emits. All are JSON, keyed by customer.

use serde::{Deserialize, Serialize};
use streams_dsl::{DefaultSerde, Json};

use crate::ledger::RulesStamp;
use crate::{Decimal, Group, Item, Message, Time};

/// What a customer owes for a period, or a change to it. A period's bill is its final statement plus its corrections.
///
#[doc = include_str!("../docs/statements.md")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Statement {
    /// `CUSTOMER/START/` followed by `draft`, `final`, `correction-N` or `preview-PARTITION-OFFSET`. A named subscription
    /// has `START@NAME`. A replay gives the same ids. After a restore on another cluster, a preview's id ends with the
    /// generation of its offset.
    pub id: String,
    /// The kind.
    pub kind: StatementKind,
    /// The customer.
    pub customer: String,
    /// The subscription, or `None` for the unnamed one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscription: Option<String>,
    /// The start of the period.
    pub start: Time,
    /// The end of the period, exclusive.
    pub end: Time,
    /// The plan's currency.
    pub currency: String,
    /// The lines. In a correction or a preview, they and the amounts below are differences.
    pub lines: Vec<Line>,
    /// If this is not zero, the lines are summarized by charge, and [`LINES_STORE`](crate::pipeline::LINES_STORE) has them all in this
    /// many pages.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub detail_pages: usize,
    /// The sum of the lines.
    pub total: Decimal,
    /// The part of the total that credits paid.
    pub credits: Decimal,
    /// The total minus the credits.
    pub due: Decimal,
    #[serde(default, skip_serializing_if = "RulesStamp::is_none")]
    pub(crate) rules_from: RulesStamp,
}

fn is_zero(pages: &usize) -> bool {
    *pages == 0
}

/// Some of the lines of a large [`Statement`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct LinePage {
    /// The lines.
    pub lines: Vec<Line>,
}

impl LinePage {
    /// Returns the key of a statement's page. The first has the number 1.
    pub(crate) fn key(statement: &str, number: usize) -> String {
        format!("{statement}/{number:06}")
    }
}

/// The stage of a [`Statement`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StatementKind {
    /// The state at the end of the period. Do not invoice it.
    Draft,
    /// The state at the end of the grace period.
    Final,
    /// A change after the final statement, numbered from 1.
    Correction,
    /// What re-rating would change. Do not invoice it.
    Preview,
}

/// One line of a [`Statement`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Line {
    /// The kind.
    pub kind: LineKind,
    /// The meter. It is empty for the fee and the minimum.
    pub meter: String,
    /// The meter's group.
    pub group: Group,
    /// The meter's quantity, or 1 for the fee and the minimum.
    pub quantity: Decimal,
    /// The amount, rounded once by the plan's rounding.
    pub amount: Decimal,
    /// The plan's name.
    pub plan: String,
    /// The plan's version.
    pub plan_version: u32,
    /// The ranges of the usage topic that contain all of the line's events in the period.
    pub offsets: Vec<OffsetRange>,
    /// The index of the plan's charge that prices it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub charge: Option<usize>,
    /// The units, packages and fees at each price, before the charge's adjustments. The first line of a pooled charge has those
    /// of all its lines.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub items: Vec<Item>,
    /// The part of the amount that keeps a line or a pool between what each of the period's plans would charge alone. The first
    /// line of a pooled charge has that of all its lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bound: Option<Decimal>,
}

/// What a [`Line`] charges for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LineKind {
    /// The plan's fixed fee.
    Fee,
    /// Usage of a meter.
    Usage,
    /// Usage that no charge of the plan matches. Its amount is zero.
    Unpriced,
    /// The shortfall below the plan's minimum.
    Minimum,
}

/// The first and last offset in one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffsetRange {
    /// The partition.
    pub partition: i32,
    /// The first offset.
    pub first: i64,
    /// The last offset, inclusive.
    pub last: i64,
}

/// A threshold's level was reached, or the balance is low. Each level fires once per period, even if usage falls and rises again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Alert {
    /// `CUSTOMER/START/THRESHOLD/LEVEL`, where a named subscription has `START@NAME`, or `CUSTOMER/START/low_balance/GRANT`.
    pub id: String,
    /// The customer.
    pub customer: String,
    /// The start of the period, or of the grant.
    pub start: Time,
    /// The threshold's name, or `low_balance`.
    pub threshold: String,
    /// The level.
    pub level: Decimal,
    /// The usage, spend or balance that reached it.
    pub value: Decimal,
}

/// What one meter has read from a billed event, or its reversal. For a `count` or a `sum`, the quantities of a period add up to
/// those of its final statement and corrections.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CountedUsage {
    /// The event's source. It is empty, like the id, if the event arrived before this stream was first used.
    pub source: String,
    /// The event's id.
    pub id: String,
    /// The customer.
    pub customer: String,
    /// The event's time.
    pub time: Time,
    /// The id of the period, with which the ids of its statements start.
    pub period: String,
    /// The meter.
    pub meter: String,
    /// The meter's group.
    pub group: Group,
    /// What the meter has read, or 1 for a `count` or `distinct`. A reversal has the negated value.
    pub quantity: Decimal,
    /// The value that a `distinct` meter counts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// It takes back an earlier record, because of a void, an amendment, or a command that moves the event to another period.
    pub is_reversal: bool,
    /// The partition of the event's or the correction's record in the usage topic.
    pub partition: i32,
    /// The offset of that record.
    pub offset: i64,
}

/// The position of an input record.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Origin {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset.
    pub offset: i64,
}

/// An event or a command that had no effect, or a command that was [adjusted](RejectReason::Adjusted).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reject {
    /// The reason.
    pub reason: RejectReason,
    /// The cause and the remedy.
    pub message: String,
    /// The customer, or an empty string if the record names no valid one.
    pub customer: String,
    /// Where the record is.
    pub origin: Origin,
    /// The first 4 KiB of a record that could not be read, as text.
    pub excerpt: Option<String>,
}

/// Why a record was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum RejectReason {
    /// The record cannot be read, lacks a property, or has a time in the future.
    Invalid,
    /// No meter selects the event.
    NoMeter,
    /// The event is older than the horizon.
    TooOld,
    /// A correction does not match a known event.
    UnknownOriginal,
    /// The event waited for a subscription until the end of the horizon.
    NoSubscription,
    /// The customer's account had reached a size limit. Only earlier releases have such limits.
    Limit,
    /// A command cannot be applied to the account.
    Refused,
    /// A command was accepted, but may not do what its sender expects. For example, it was moved to a later time, another entry
    /// ends or defeats it, or a grant cannot pay anything.
    Adjusted,
    /// A final statement or a correction leaves out usage, because its plan prices the meter only for other groups. The usage is
    /// kept, and a correction bills it if a command prices it before the period expires.
    Unpriced,
}

/// An event or a correction that reuses an id with different content. It is not billed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Conflict {
    /// The later of the two messages, without an event's data if that is very large.
    pub message: Message,
    /// Where its record is.
    pub origin: Origin,
}

macro_rules! json_by_default {
    ($($name:ty),*) => {$(
        impl DefaultSerde for $name {
            type Serde = Json<Self>;
        }
    )*};
}
json_by_default!(
    Statement,
    LinePage,
    Alert,
    Reject,
    Conflict,
    CountedUsage,
    crate::Account,
    crate::Period
);

impl Reject {
    pub(crate) fn new(reason: RejectReason, message: impl ToString, customer: &str, origin: &Origin) -> Self {
        Reject {
            reason,
            message: message.to_string(),
            customer: customer.to_owned(),
            origin: origin.clone(),
            excerpt: None,
        }
    }
}

/// Splits a statement's id into its period's id and its name, such as `final`.
#[must_use]
pub fn split_id(id: &str) -> (&str, &str) {
    id.rsplit_once('/').unwrap_or((id, ""))
}
