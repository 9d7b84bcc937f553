//! The commands that change a customer's account.

use serde::{Deserialize, Serialize};
use streams_dsl::{DefaultSerde, Json};

use crate::{Grant, Plan, Schedule, Time};

/// A record of the accounts topic, in JSON. Use the customer as its key, to keep the commands in order. An immediate
/// retry has no further effect. [`AccountCommand`](crate::AccountCommand) has further options.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Command {
    /// The customer.
    pub customer: String,
    /// What to do.
    #[serde(flatten)]
    pub action: Action,
}

impl DefaultSerde for Command {
    type Serde = Json<Self>;
}

/// What a [`Command`] does. Its name is in the JSON field `action`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "snake_case", deny_unknown_fields)]
pub enum Action {
    /// Starts or changes the subscription. The current period ends at `at`.
    Subscribe {
        /// When the change takes effect. It can be in the past or in the future.
        at: Time,
        /// The billing periods.
        schedule: Schedule,
        /// The plan.
        plan: Plan,
    },
    /// Ends the subscription, and withdraws the changes that are scheduled after its end.
    Cancel {
        /// When it ends.
        at: Time,
    },
    /// Adds credits.
    Grant(Grant),
    /// Prices one period under another plan.
    Rerate {
        /// Any time in the period.
        period: Time,
        /// The plan.
        plan: Plan,
        /// If false, which is the default, a preview shows the difference and nothing changes.
        #[serde(default)]
        apply: bool,
    },
}

/// A plan and its billing periods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subscription {
    /// The billing periods.
    pub schedule: Schedule,
    /// The plan.
    pub plan: Plan,
}
