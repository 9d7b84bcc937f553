//! Decides what it means that a period's issued and recomputed statements are not the same.

use std::collections::{BTreeMap, BTreeSet};

use streams_metering::inspect::{Pipeline, ZONE_DIFFERENCE_MS, split_id};
use streams_metering::{Decimal, Line, LineKind, Statement, Time};

use super::changes::{PlanChange, shows_change, shows_prorated_fee};
use crate::service::now;

/// Commands are lost, on which every period can depend.
pub(crate) const ALL_TIME: Time = Time(i64::MAX);

/// The reasons for which a replay may differ from a correct live run.
pub(super) struct Doubts<'a> {
    pub(super) pipeline: &'a Pipeline,
    /// `None` without log-time order.
    pub(super) cutover: Option<Time>,
    /// Usage up to this time may have expired from the input.
    pub(super) lost_until: Option<Time>,
    /// Until when each customer has totals of an earlier release.
    pub(super) migrations: BTreeMap<String, Time>,
    /// The ids of the periods that `reconcile` has settled.
    pub(super) reconciled: BTreeSet<String>,
    /// When the service last changed its horizon, if the replay starts before that.
    pub(super) horizon_changed: Option<Time>,
    /// The same for its grace period.
    pub(super) grace_changed: Option<Time>,
    /// The same for an upgrade that has corrected a pricing rule.
    pub(super) rule_changed: Option<Time>,
    /// By customer. They are read only after such an upgrade.
    pub(super) plan_changes: BTreeMap<String, Vec<PlanChange>>,
}

#[derive(Debug, PartialEq)]
pub(super) enum Verdict {
    /// The bill is the same. It is divided differently only by `reconcile`, a changed grace period or a corrected rule.
    Equal,
    /// The same bill is divided differently between the final statement and its corrections.
    EqualInSum,
    Unknown(&'static str),
    Different(Vec<String>),
}

/// Amounts and quantities by their descriptions. Zeros are left out.
type Figures = BTreeMap<String, Decimal>;

/// Adds up statements: all their figures, or only those of some lines.
fn figures<'s>(statements: impl IntoIterator<Item = &'s Statement>, lines: Option<&dyn Fn(&Line) -> bool>) -> Figures {
    let mut sums = Figures::new();
    for statement in statements {
        let currency = &statement.currency;
        let totals = [
            ("total", &statement.total),
            ("credits", &statement.credits),
            ("due", &statement.due),
        ];
        for (name, amount) in totals.into_iter().filter(|_| lines.is_none()) {
            *sums.entry(format!("{name} in {currency}")).or_default() += amount;
        }
        for line in statement
            .lines
            .iter()
            .filter(|line| lines.is_none_or(|is_wanted| is_wanted(line)))
        {
            let group = line.group.iter().map(|(name, value)| format!(" {name}={value:?}"));
            let name = match line.kind {
                LineKind::Fee => "the fee".to_owned(),
                LineKind::Minimum => "the minimum".to_owned(),
                _ => format!("{}{}", line.meter, String::from_iter(group)),
            };
            *sums.entry(format!("amount of {name}")).or_default() += &line.amount;
            if !line.meter.is_empty() {
                *sums.entry(format!("quantity of {name}")).or_default() += &line.quantity;
            }
        }
    }
    sums.retain(|_, sum| !sum.is_zero());
    sums
}

fn amounts_by_meter(statements: &[Statement]) -> Figures {
    let mut statements = statements.to_vec();
    for line in statements.iter_mut().flat_map(|statement| &mut statement.lines) {
        line.group.clear();
        line.quantity = Decimal::default();
    }
    figures(&statements, None)
}

impl Doubts<'_> {
    pub(super) fn compare(&self, issued: &[Statement], recomputed: &[Statement]) -> Verdict {
        let Some(Statement {
            id,
            customer,
            start,
            end,
            ..
        }) = issued.first().or(recomputed.first())
        else {
            return Verdict::EqualInSum;
        };
        let (is_reconciled, mut first_of_each) = (self.reconciled.contains(split_id(id).0), issued.to_vec());
        if is_reconciled {
            // `reconcile` has counted only the first record with each id.
            first_of_each.dedup_by(|later, first| later.id == first.id);
        }
        let issued = &first_of_each[..];
        let grace_changed = self.grace_changed.filter(|changed| end <= changed);
        // A timer keeps the grace period under which it was set, and that is shorter than the horizon.
        let has_ended_within = |duration_ms: i64| now().0 < end.0 + duration_ms;
        let is_closing = (recomputed.is_empty() && has_ended_within(self.pipeline.grace_ms()))
            || (issued.is_empty() && has_ended_within(self.pipeline.horizon_ms()));
        let ids = BTreeSet::from_iter(issued.iter().map(|statement| &statement.id));
        let is_equal_in = |lines| figures(issued, lines) == figures(recomputed, lines);
        // A line in format 1 does not name its charge.
        let mut lines = issued.iter().flat_map(|statement| &statement.lines);
        let is_old = lines.any(|line| line.kind == LineKind::Usage && line.charge.is_none());
        let migrated_until = self.migrations.get(customer);
        let is_migrated = is_old || migrated_until.is_some_and(|until| start < until);
        let is_repeatable = self.cutover.is_some_and(|cutover| *start >= cutover) && !is_migrated;
        let is_own = |line: &Line| line.kind != LineKind::Minimum && !self.pipeline.is_level(&line.meter);
        let is_fee = |line: &Line| line.kind == LineKind::Fee;
        let owners = issued
            .iter()
            .chain(recomputed)
            .map(|it| (&it.customer, it.start, &it.subscription));
        // No replay explains these.
        let is_wrong =
            ids.len() < issued.len() || !issued.iter().all(is_consistent) || BTreeSet::from_iter(owners).len() > 1;
        // Nor does lost usage explain these.
        let has_wrong_terms = !ids.iter().any(|id| id.ends_with("/final")) || !is_equal_in(Some(&is_fee));
        let is_lost = |until: Time| until == ALL_TIME || (*start <= until && !has_wrong_terms);
        let has_lost_past = self.lost_until.is_some() || migrated_until.is_some() || self.horizon_changed.is_some();
        if is_wrong {
            return Verdict::Different(differences(issued, recomputed));
        } else if issued == recomputed
            || self.is_same_across_upgrade(issued, recomputed)
            || ((is_reconciled || grace_changed.is_some()) && is_equal_in(None))
        {
            return Verdict::Equal;
        } else if grace_changed.is_some() && is_closing {
            return Verdict::Unknown("the grace period has changed, and it is final under only one of them");
        } else if !is_repeatable && !issued.is_empty() && is_equal_in(None) {
            return Verdict::EqualInSum;
        } else if self.lost_until.is_some_and(is_lost) {
            return Verdict::Unknown("some of its input has expired");
        } else if self.horizon_changed.is_some_and(|changed| *start <= changed) && !has_wrong_terms {
            return Verdict::Unknown("it was billed under another horizon");
        } else if is_migrated {
            return Verdict::Unknown("an earlier release has billed it, before the migration");
        } else if has_lost_past && !issued.is_empty() && !is_equal_in(None) && is_equal_in(Some(&is_own)) {
            return Verdict::Unknown(
                "its usage is equal, but its credits or levels depend on periods that cannot be verified",
            );
        }
        let mut lines = differences(issued, recomputed);
        if self.rule_changed.is_some_and(|changed| *end <= changed)
            && let Some(cause) = self.corrected_rule(issued, recomputed)
        {
            lines.push(format!(
                "an earlier release has billed it, and {cause}; see the changelog for the corrected rule"
            ));
        }
        Verdict::Different(lines)
    }

    /// Returns why a corrected rule can apply to a period.
    fn corrected_rule(&self, issued: &[Statement], recomputed: &[Statement]) -> Option<&'static str> {
        const CHANGED: &str = "its plan changed within the period";
        for statement in issued.iter().chain(recomputed) {
            let mut changes = self.plan_changes.get(&statement.customer).into_iter().flatten();
            if changes.any(|change| change.is_within(statement)) {
                return Some(CHANGED);
            }
        }
        let first = recomputed.first()?;
        if shows_change(first) {
            return Some(CHANGED);
        }
        let old = issued.first()?;
        // Any daily period is as short as a gap, so only a gap's lower amount counts.
        let is_gap = self.plan_changes.contains_key(&first.customer)
            && first.end.0 - first.start.0 <= ZONE_DIFFERENCE_MS
            && old.total > first.total;
        (is_gap || shows_prorated_fee(old, first)).then_some("the period is shorter than its schedule's")
    }

    /// Returns whether the customer has paid what today's rule gives, although an earlier rule has shaped the statements.
    fn is_same_across_upgrade(&self, issued: &[Statement], recomputed: &[Statement]) -> bool {
        let (Some(changed), Some(first), Some(_)) = (self.rule_changed, issued.first(), recomputed.first()) else {
            return false;
        };
        if first.start <= changed && self.corrected_rule(issued, recomputed).is_some() {
            return amounts_by_meter(issued) == amounts_by_meter(recomputed);
        }
        // Until such a bill expires, its correction can move the credits of later ones.
        let moves_credits =
            self.plan_changes.contains_key(&first.customer) && issued.iter().skip(1).any(|it| !it.credits.is_zero());
        let is_soon = first.start.0 <= changed.0 + 2 * self.pipeline.horizon_ms();
        moves_credits && is_soon && figures(issued, None) == figures(recomputed, None)
    }
}

/// Returns whether a statement's amounts follow from its lines and credits.
fn is_consistent(statement: &Statement) -> bool {
    statement.total == statement.lines.iter().map(|line| &line.amount).sum()
        && statement.due == &statement.total - &statement.credits
}

pub(super) fn differences(issued: &[Statement], recomputed: &[Statement]) -> Vec<String> {
    let mut found = Vec::new();
    for statement in issued {
        let (name, total) = (split_id(&statement.id).1, &statement.total);
        let Some(other) = recomputed.iter().find(|other| other.id == statement.id) else {
            found.push(format!(
                "{name}: issued with a total of {total}, but the input gives no such statement"
            ));
            continue;
        };
        let (old, new, zero) = (figures([statement], None), figures([other], None), Decimal::default());
        let before = found.len();
        for figure in BTreeSet::from_iter(old.keys().chain(new.keys())) {
            let [old, new] = [&old, &new].map(|figures| figures.get(figure).unwrap_or(&zero));
            found.extend((old != new).then(|| format!("{name}: {figure}: issued {old}, recomputed {new}")));
        }
        if found.len() == before && statement != other {
            found.push(format!(
                "{name}: the amounts are equal, but not the customers, times, plans or tiers"
            ));
        }
    }
    for statement in recomputed
        .iter()
        .filter(|it| issued.iter().all(|other| other.id != it.id))
    {
        let (name, total) = (split_id(&statement.id).1, &statement.total);
        found.push(format!(
            "{name}: not issued, or no longer in the topic; the input gives a total of {total}"
        ));
    }
    found
}

#[cfg(test)]
mod tests {
    use serde_json::json;
    use streams_dsl::StreamsBuilder;
    use streams_metering::{CloudEvent, Meter, Metering};

    use super::*;

    fn statement(name: &str, tokens: i64, credits: i64) -> Statement {
        let line = json!({"kind": "usage", "meter": "tokens", "group": {}, "quantity": tokens, "amount": tokens,
            "plan": "pro", "plan_version": 1, "offsets": [], "charge": 0});
        let statement = json!({"id": format!("acme/start/{name}"), "kind": "final", "customer": "acme", "start": Time(100),
            "end": Time(200), "currency": "USD", "lines": [line], "total": tokens, "credits": credits, "due": tokens - credits});
        serde_json::from_value(statement).unwrap()
    }

    fn pipeline() -> Pipeline {
        let (builder, metering) = (StreamsBuilder::new(), Metering::new().meter(Meter::sum("tokens", "n")));
        metering
            .attach::<CloudEvent>(&builder, "usage", "accounts")
            .unwrap()
            .statements
            .to("statements");
        Pipeline::of(&builder.build().unwrap()).unwrap()
    }

    fn after_upgrade(pipeline: &Pipeline, rule_changed: Option<Time>) -> Doubts<'_> {
        Doubts {
            pipeline,
            cutover: Some(Time(0)),
            lost_until: None,
            migrations: BTreeMap::new(),
            reconciled: BTreeSet::new(),
            horizon_changed: None,
            grace_changed: None,
            rule_changed,
            plan_changes: BTreeMap::new(),
        }
    }

    #[test]
    fn an_upgrade_excuses_only_right_amounts() {
        let pipeline = &pipeline();
        let is_equal_after = |customer: &str, at: i64, issued: &[Statement]| {
            [None, Some(Time(99)), Some(Time(300))].map(|rule_changed| {
                let change = PlanChange {
                    subscription: None,
                    at: Time(at),
                };
                let doubts = Doubts {
                    plan_changes: BTreeMap::from([(customer.to_owned(), vec![change])]),
                    ..after_upgrade(pipeline, rule_changed)
                };
                doubts.compare(issued, &[statement("final", 120, 0)]) == Verdict::Equal
            })
        };
        let is_equal = |issued: &[Statement]| is_equal_after("acme", 150, issued);
        let (wrong, mut other_peak) = (statement("final", 650, 0), statement("final", 120, 0));
        other_peak
            .lines
            .iter_mut()
            .for_each(|line| line.quantity = 1_000.into());
        let mut credits_back = statement("correction-1", 0, -5);
        credits_back.lines.clear();
        let (other_peak, moved_credits) = ([other_peak], [statement("final", 120, 5), credits_back]);
        assert_eq!(is_equal(&other_peak), [false, false, true]);
        for (customer, at) in [("acme", 100), ("acme", 200), ("other", 150)] {
            assert_eq!(is_equal_after(customer, at, &other_peak), [false; 3]);
        }
        assert_eq!(is_equal_after("acme", 50, &moved_credits), [false, true, true]);
        assert_eq!(is_equal_after("other", 50, &moved_credits), [false; 3]);
        assert_eq!(
            is_equal(&[wrong.clone(), statement("correction-1", -530, 0)]),
            [false, false, true]
        );
        assert_eq!(is_equal(&moved_credits), [false, true, true]);
        assert_eq!(is_equal(&[wrong]), [false; 3]);
    }

    #[test]
    fn a_prorated_flat_fee_is_explained() {
        let pipeline = pipeline();
        let mut doubts = after_upgrade(&pipeline, Some(Time(300)));
        let unused = |name, amount| {
            let mut statement = statement(name, amount, 0);
            statement.lines[0].quantity = 0.into();
            statement
        };
        let verdict = |issued: &[Statement]| format!("{:?}", doubts.compare(issued, &[unused("final", 33)]));
        assert!(verdict(&[unused("final", 99)]).contains("shorter than its schedule's"));
        assert!(!verdict(&[statement("final", 99, 0)]).contains("earlier release"));
        assert_eq!(verdict(&[unused("final", 99), unused("correction-1", -66)]), "Equal");

        let moved = PlanChange {
            subscription: None,
            at: Time(50),
        };
        doubts.plan_changes.insert("acme".to_owned(), vec![moved]);
        let gap = |amount| {
            format!(
                "{:?}",
                doubts.compare(&[statement("final", amount, 0)], &[statement("final", 1, 0)])
            )
        };
        assert!(gap(99).contains("shorter than its schedule's"));
        assert!(!gap(0).contains("earlier release"));
    }

    #[test]
    fn differences_are_excused_only_by_cutover_lost_input_or_migration() {
        let pipeline = &pipeline();
        let verdict = |(cutover, lost, migrated): (i64, Option<i64>, Option<i64>), issued: &[Statement]| {
            let doubts = Doubts {
                pipeline,
                cutover: Some(Time(cutover)),
                lost_until: lost.map(Time),
                reconciled: BTreeSet::new(),
                horizon_changed: None,
                grace_changed: None,
                rule_changed: None,
                plan_changes: BTreeMap::new(),
                migrations: migrated
                    .map(|until| ("acme".to_owned(), Time(until)))
                    .into_iter()
                    .collect(),
            };
            match doubts.compare(issued, &[statement("final", 120, 0)]) {
                Verdict::Equal => '=',
                Verdict::EqualInSum => 's',
                Verdict::Unknown(_) => '?',
                Verdict::Different(lines) => char::from_digit(lines.len() as u32, 10).unwrap(),
            }
        };
        let doubts = [
            (100, None, None),
            (101, None, None),
            (100, Some(100), None),
            (100, Some(99), None),
            (100, None, Some(101)),
            (100, None, Some(100)),
        ];
        let verdicts = |issued: &[Statement]| String::from_iter(doubts.map(|doubts| verdict(doubts, issued)));
        assert_eq!(
            verdicts(&[statement("final", 100, 0), statement("correction-1", 20, 0)]),
            "5s?5s5"
        );
        assert_eq!(verdicts(&[statement("final", 121, 0)]), "44?4?4");
        assert_eq!(verdicts(&[statement("final", 120, 5)]), "22????");
        assert_eq!(
            verdicts(&[statement("final", 120, 0), statement("final", 0, 0)]),
            "444444"
        );
        assert_eq!(verdicts(&[]), "1111?1");
        let (mut unbalanced, mut foreign) = (statement("final", 120, 0), statement("final", 120, 0));
        (unbalanced.due, foreign.subscription) = (1.into(), Some("other".to_owned()));
        assert_eq!([verdicts(&[unbalanced]), verdicts(&[foreign])], ["111111", "111111"]);
    }
}
