//! The commands of the accounts topic, with all their options.

use std::collections::{BTreeMap, BTreeSet};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use serde_json::Value;
use serde_json::value::RawValue;
use streams_core::text::without_byte_order_mark;
use streams_dsl::{DefaultSerde, Json};

use crate::cloud_events::from_json;
use crate::error::{check_name, ensure};
use crate::plan::minor_unit_places;
use crate::rules::Rules;
use crate::{Decimal, Error, Meter, Plan, Schedule, Time};

/// The largest command, in bytes of JSON.
const MAX_BYTES: usize = 64 * 1024;
/// The fields of a command that have a time.
const TIME_FIELDS: [&str; 4] = ["at", "starts", "expires", "period"];

/// A record of the accounts topic, in JSON. Use the customer as its key, to keep the commands in order.
///
/// ```
/// use streams_metering::{AccountAction, AccountCommand};
/// let cancel = AccountCommand {
///     customer: "acme".into(),
///     id: None,
///     subscription: Some("support".into()),
///     action: AccountAction::Cancel { at: Some("2026-04-16T00:00:00Z".parse()?), replace_scheduled: false },
/// };
/// # Ok::<(), streams_metering::Error>(())
/// ```
///
#[doc = include_str!("../docs/commands.md")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountCommand {
    /// The customer.
    pub customer: String,
    /// The id of the grant, or else an id that is unique among the customer's commands. A retry has no effect, and another
    /// command with the same id is rejected. A command without a time needs one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// Which of the customer's subscriptions is meant. `None` is the unnamed one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscription: Option<String>,
    /// What to do.
    #[serde(flatten)]
    pub action: AccountAction,
}

impl DefaultSerde for AccountCommand {
    type Serde = Json<Self>;
}

/// What an [`AccountCommand`] does. Its name is in the JSON field `action`. A time can be in the past or in the future; `None`
/// is the timestamp of the command's record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "action", rename_all = "snake_case", deny_unknown_fields)]
#[non_exhaustive]
pub enum AccountAction {
    /// Starts or changes a subscription.
    Subscribe {
        /// When the change takes effect.
        at: Option<Time>,
        /// The billing periods.
        schedule: Schedule,
        /// The plan.
        plan: PricePlan,
        /// Whether the current period continues, with its tiers, caps and distinct values. Otherwise it ends at `at`, as it
        /// also does if the currency changes.
        #[serde(default)]
        keep_period: bool,
        /// Whether it withdraws every change and cancellation after `at`. Otherwise the plan applies only until the next of them,
        /// except that a command for the running plan withdraws a scheduled end.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        replace_scheduled: bool,
    },
    /// Ends a subscription, and withdraws the changes that are scheduled after its end.
    Cancel {
        /// When it ends.
        at: Option<Time>,
        /// Whether it postpones an earlier cancellation that has not taken effect when the command is written.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        replace_scheduled: bool,
    },
    /// Adds credits.
    Grant(GrantTerms),
    /// Ends the grant whose id is the command's. It no longer pays for anything from `at` on.
    Revoke {
        /// When it ends. Its start, or any earlier time, takes it back entirely.
        at: Option<Time>,
    },
    /// Prices one period under another plan.
    Rerate {
        /// Any time in the period.
        period: Time,
        /// The plan.
        plan: PricePlan,
        /// If false, which is the default, a preview shows the difference and nothing changes.
        #[serde(default)]
        apply: bool,
    },
    /// Withdraws the scheduled changes and cancellations of a subscription, so that the plan before them continues.
    Withdraw {
        /// Those for this time or later are withdrawn. `None` withdraws those after the timestamp of the command's record.
        at: Option<Time>,
    },
}

/// What a grant pays for, and when.
///
#[doc = include_str!("../docs/credits.md")]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GrantTerms {
    /// The amount. It can have the decimal places of its currency, or of a plan's rounding if that has more.
    pub amount: Decimal,
    /// Grants are used by ascending priority, then by earliest expiry.
    #[serde(default)]
    pub priority: i32,
    /// The first event time that the grant pays for. `None` is the timestamp of the command's record.
    pub starts: Option<Time>,
    /// The first event time that it no longer pays for.
    pub expires: Option<Time>,
    /// The currency of the charges that it pays. `None` is that of the plan when it starts, or else of the first plan after that.
    pub currency: Option<String>,
    /// The charges that it pays.
    #[serde(default)]
    pub scope: GrantScope,
    /// Whether each period of the command's subscription gets the amount again. It is prorated like a fee, and expires with
    /// the period.
    #[serde(default)]
    pub recurring: bool,
    /// Raises one alert if the customer's balance falls to this amount while the grant is valid.
    pub low_balance: Option<Decimal>,
}

/// The charges that a grant pays.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum GrantScope {
    /// Every line of a statement.
    #[default]
    All,
    /// Only usage: neither the fee nor the shortfall below the plan's minimum.
    Usage,
}

/// A [`Plan`] whose charges can be pooled. In JSON it is a plan, and such a charge has `"pooled": true`.
///
#[doc = include_str!("../docs/prices.md")]
///
#[doc = include_str!("../docs/plan-changes.md")]
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct PricePlan {
    /// The plan.
    pub plan: Plan,
    /// The indexes of the charges whose tiers and bounds apply to the sum of their lines.
    pub pooled: BTreeSet<usize>,
}

impl From<Plan> for PricePlan {
    fn from(plan: Plan) -> Self {
        let pooled = BTreeSet::new();
        PricePlan { plan, pooled }
    }
}

/// Returns the charges in the JSON of a plan, with their indexes.
fn charges_of(plan: &mut Value) -> impl Iterator<Item = (usize, &mut serde_json::Map<String, Value>)> {
    let charges = plan.get_mut("charges").and_then(Value::as_array_mut);
    let charges = charges.into_iter().flatten().enumerate();
    charges.filter_map(|(index, charge)| Some((index, charge.as_object_mut()?)))
}

/// Replaces a number or a Boolean by the text that it has as a property of an event.
fn to_property(value: &mut Value) {
    if value.is_number() || value.is_boolean() {
        let text = value.to_string();
        *value = text
            .parse::<Decimal>()
            .map_or(text, |number| number.normalized().to_string())
            .into();
    }
}

impl Serialize for PricePlan {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut json = serde_json::to_value(&self.plan).map_err(ser::Error::custom)?;
        for (_, charge) in charges_of(&mut json).filter(|(index, _)| self.pooled.contains(index)) {
            charge.insert("pooled".to_owned(), true.into());
        }
        json.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for PricePlan {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (mut json, mut pooled) = (Value::deserialize(deserializer)?, BTreeSet::new());
        for (index, charge) in charges_of(&mut json) {
            let flag = charge.remove("pooled").map_or(Ok(false), bool::deserialize);
            let when = charge.get_mut("when").and_then(Value::as_object_mut);
            when.into_iter()
                .flat_map(|when| when.values_mut())
                .for_each(to_property);
            pooled.extend(flag.map_err(de::Error::custom)?.then_some(index));
        }
        let has_rounding = json.get("rounding").is_some();
        let mut plan = Plan::deserialize(json).map_err(de::Error::custom)?;
        if !has_rounding && let Some(places) = minor_unit_places(&plan.currency) {
            plan.rounding.places = places;
        }
        Ok(PricePlan { plan, pooled })
    }
}

impl GrantTerms {
    pub(crate) fn of(grant: &crate::Grant) -> Self {
        GrantTerms {
            amount: grant.amount.clone(),
            priority: grant.priority,
            starts: Some(grant.starts),
            expires: grant.expires,
            currency: None,
            scope: GrantScope::All,
            recurring: false,
            low_balance: None,
        }
    }
}

impl AccountCommand {
    /// Returns a command that ends a grant at `at`, or else when it is written.
    #[must_use]
    pub fn revoke(customer: &str, grant: &str, at: Option<Time>) -> Self {
        AccountCommand {
            customer: customer.to_owned(),
            id: Some(grant.to_owned()),
            subscription: None,
            action: AccountAction::Revoke { at },
        }
    }

    /// Returns a command that withdraws the changes and cancellations from `at` on, or else those that have not taken effect when
    /// it is written.
    #[must_use]
    pub fn withdraw(customer: &str, id: &str, at: Option<Time>) -> Self {
        AccountCommand {
            customer: customer.to_owned(),
            id: Some(id.to_owned()),
            subscription: None,
            action: AccountAction::Withdraw { at },
        }
    }

    /// Reads a command whose times must be valid under `rules`.
    pub(crate) fn parse_by(json: &[u8], rules: Rules) -> Result<Self, Error> {
        let command = Self::parse(json)?;
        let fields: BTreeMap<String, &RawValue> = from_json(without_byte_order_mark(json)).unwrap_or_default();
        for name in TIME_FIELDS {
            if let Some(field) = fields.get(name)
                && let Ok(text) = serde_json::from_str::<String>(field.get())
            {
                Time::parse_exactly(&text, rules)
                    .map_err(|error| Error(format!("invalid command: `{name}`: {error}")))?;
            }
        }
        Ok(command)
    }

    /// Reads a command whose times are valid under any rules.
    pub(crate) fn parse(json: &[u8]) -> Result<Self, Error> {
        let bytes = json.len();
        ensure!(
            bytes <= MAX_BYTES,
            "the command has {bytes} bytes; use at most {MAX_BYTES}"
        );
        let json = without_byte_order_mark(json);
        let mut error = match from_json(json) {
            Ok(command) => return Ok(command),
            Err(error) => error,
        };
        let mut fields = serde_json::from_slice::<serde_json::Map<_, _>>(json).unwrap_or_default();
        if cut_long_fractions(&mut fields) {
            error = match Self::deserialize(&fields) {
                Ok(command) => return Ok(command),
                Err(error) => error,
            };
        }
        let cause = fields.iter().find_map(|(name, value)| field_error(name, value));
        let cause = cause.unwrap_or_else(|| error.to_string());
        Err(Error(format!("invalid command: {cause}")))
    }

    /// Returns the customer and the id in the JSON of a command that may be invalid.
    pub(crate) fn names_in(json: &[u8]) -> [Option<String>; 2] {
        let fields = serde_json::from_slice::<Value>(without_byte_order_mark(json)).unwrap_or_default();
        let text = |name| fields.get(name)?.as_str().filter(|text| check_name("", text).is_ok());
        ["customer", "id"].map(|name| text(name).map(str::to_owned))
    }

    /// Checks everything that does not depend on the account.
    pub(crate) fn check(&self, meters: &[Meter]) -> Result<(), Error> {
        check_name("`customer`", &self.customer)?;
        if let Some(name) = &self.subscription {
            check_name("`subscription`", name)?;
            ensure!(
                !name.contains('/'),
                "`subscription` is {name:?}; use a name without `/`"
            );
        }
        match (&self.id, self.action.time()) {
            (Some(id), _) => check_name("`id`", id)?,
            (None, _) if self.action.is_of_grant() => check_name("the `id` of the grant", "")?,
            (None, time) => ensure!(
                time.is_some(),
                "a command without `at` needs an `id`, so that a retry has no effect; set one of them"
            ),
        }
        self.action
            .time()
            .map_or(Ok(()), |time| time.check("the command's time"))?;
        match &self.action {
            AccountAction::Subscribe { plan, .. } | AccountAction::Rerate { plan, .. } => plan.plan.check(meters),
            AccountAction::Cancel { .. } | AccountAction::Revoke { .. } | AccountAction::Withdraw { .. } => Ok(()),
            AccountAction::Grant(grant) => {
                grant.amount.check("the amount of a grant")?;
                let (low_balance, currency) = (grant.low_balance.as_ref(), grant.currency.as_ref());
                low_balance.map_or(Ok(()), |amount| amount.check("`low_balance`"))?;
                currency.map_or(Ok(()), |currency| check_name("the grant's currency", currency))
            }
        }
    }

    /// Returns the command's place in event-time order: when it was written, or just before it takes effect if that is earlier.
    pub(crate) fn processing_time(&self, written: Time) -> Time {
        match (&self.action, self.action.time()) {
            (AccountAction::Rerate { .. }, _) | (_, None) => written,
            (_, Some(at)) => written.min(at.just_before()).max(Time(0)),
        }
    }
}

/// Rewrites the times that only the current rules accept, so that a [`Time`] can be deserialized. Returns whether there was one.
fn cut_long_fractions(fields: &mut serde_json::Map<String, Value>) -> bool {
    let mut has_any = false;
    for name in TIME_FIELDS {
        if let Some(Value::String(text)) = fields.get_mut(name)
            && text.parse::<Time>().is_err()
            && let Ok((time, _)) = Time::parse_exactly(text, Rules::Current)
        {
            (*text, has_any) = (time.to_string(), true);
        }
    }
    has_any
}

/// Returns what is wrong with a field of a command, with its path. The derived parser loses the names, because it buffers the fields.
fn field_error(name: &str, value: &Value) -> Option<String> {
    fn of<T: DeserializeOwned>(name: &str, value: &Value) -> Option<String> {
        let error = serde_path_to_error::deserialize::<_, T>(value).err()?;
        let path = error.path().iter().next().map(|_| format!(".{}", error.path()));
        Some(format!("`{name}{}`: {}", path.unwrap_or_default(), error.inner()))
    }
    match name {
        "customer" | "action" => of::<String>(name, value),
        "id" | "subscription" | "currency" => of::<Option<String>>(name, value),
        "at" | "starts" | "expires" => of::<Option<Time>>(name, value),
        "period" => of::<Time>(name, value),
        "amount" => of::<Decimal>(name, value),
        "low_balance" => of::<Option<Decimal>>(name, value),
        "keep_period" | "replace_scheduled" | "apply" | "recurring" => of::<bool>(name, value),
        "priority" => of::<i32>(name, value),
        "scope" => of::<GrantScope>(name, value),
        "schedule" => of::<Schedule>(name, value),
        "plan" => {
            let mut plan = value.clone();
            charges_of(&mut plan).for_each(|(_, charge)| drop(charge.remove("pooled")));
            of::<Plan>(name, &plan).or_else(|| of::<PricePlan>("pooled", value))
        }
        _ => None,
    }
}

impl AccountAction {
    /// Returns whether the command's id is that of a grant.
    pub(crate) fn is_of_grant(&self) -> bool {
        matches!(self, Self::Grant(_) | Self::Revoke { .. })
    }

    /// Returns whether the command asks to replace or withdraw what is scheduled.
    pub(crate) fn replaces_scheduled(&self) -> bool {
        match self {
            Self::Subscribe { replace_scheduled, .. } | Self::Cancel { replace_scheduled, .. } => *replace_scheduled,
            _ => matches!(self, Self::Withdraw { .. }),
        }
    }

    /// Returns the time that the command states.
    pub(crate) fn time(&self) -> Option<Time> {
        match self {
            Self::Subscribe { at, .. } | Self::Cancel { at, .. } | Self::Withdraw { at } | Self::Revoke { at } => *at,
            Self::Grant(grant) => grant.starts,
            Self::Rerate { period, .. } => Some(*period),
        }
    }
}
