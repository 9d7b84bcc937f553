//! Finds a case in which each operator and situation has had an effect.

use std::collections::{BTreeMap, BTreeSet};

use super::case::{Action, Case, ORDERS, Order};
use super::clock::Clock;
use super::operator::{Lookup, Operator, Shape, TICK_MS, Wall, Windows};
use super::sides;
use super::trace::{Role, Trace};

const IN_EACH_ORDER: [&str; 28] = [
    "Tumbling",
    "Hopping",
    "Sliding",
    "Session",
    "Calendar",
    "Zoned",
    "Unlimited",
    "Updates",
    "Limited",
    "OnClose",
    "Suppressed",
    "Collected",
    "count windows",
    "matched",
    "unmatched",
    "table",
    "versioned table",
    "join grace",
    "repartition",
    "merge",
    "unrelated input",
    "late for a window",
    "late for a join",
    "restart with an open window",
    "crash",
    "five operators",
    "closed in a pause",
    HELD,
];
/// A result has waited upstream until the wall clock was past the window that it then entered.
const HELD: &str = "held past the wall clock";
/// A table or an unrelated input was past a record's window, which accepted the record.
const OVERTAKEN: &str = "overtaken by another input";

#[derive(Default)]
pub(super) struct Coverage {
    first_seeds: BTreeMap<String, u64>,
}

impl Coverage {
    pub(super) fn add(&mut self, seed: u64, case: &Case, trace: &Trace) {
        let mut seen = Seen::default();
        seen.note("crash", trace.dropped.is_none());
        seen.note("five operators", trace.of(5, Role::Input).count() > 0);
        for at in 0..case.operators.len() {
            seen.note_operator(&Clock::new(case, trace, at));
        }
        for name in seen.0 {
            self.first_seeds.entry(label(case.order, &name)).or_insert(seed);
        }
    }

    pub(super) fn assert_complete(&self) {
        println!("first seeds: {:#?}", self.first_seeds);
        let mut missing = vec![label(Order::EventTime, OVERTAKEN)];
        for order in ORDERS {
            missing.extend(IN_EACH_ORDER.map(|name| label(order, name)));
        }
        missing.retain(|label| !self.first_seeds.contains_key(label));
        assert!(missing.is_empty(), "no case covers {missing:?}");
    }
}

fn label(order: Order, name: &str) -> String {
    format!("{name}, {order:?}")
}

/// The situations of one case.
#[derive(Default)]
struct Seen(BTreeSet<String>);

impl Seen {
    fn note(&mut self, name: &str, applies: bool) {
        if applies {
            self.0.insert(name.to_owned());
        }
    }

    fn note_operator(&mut self, clock: &Clock<'_>) {
        let has_side = clock.case.units.iter().any(|unit| unit.input == clock.at + 1);
        let results = || clock.entries(Role::Result).map(|result| sides(&result.value));
        let has_match = results().any(|(left, right)| !left.is_empty() && !right.is_empty());
        match clock.case.operators[clock.at] {
            Operator::Window(windows) => self.note_windows(clock, windows),
            Operator::Pairs => self.note("count windows", results().count() > 0),
            Operator::Join(_) => {
                self.note("matched", has_match);
                self.note("unmatched", results().any(|(_, right)| right.is_empty()));
                self.note("late for a join", clock.entries(Role::Late).count() > 0);
            }
            Operator::Lookup(Lookup { history: None, .. }) => self.note("table", has_match),
            Operator::Lookup(Lookup { grace: None, .. }) => self.note("versioned table", has_match),
            Operator::Lookup(_) => self.note("join grace", has_match),
            Operator::Repartition { .. } => self.note("repartition", clock.case.settings.partitions > 1),
            Operator::Merge => self.note("merge", has_side),
            Operator::Unrelated => self.note("unrelated input", has_side),
        }
    }

    fn note_windows(&mut self, clock: &Clock<'_>, windows: Windows) {
        let case = clock.case;
        self.note("late for a window", clock.entries(Role::Late).count() > 0);
        for result in clock.entries(Role::Result) {
            self.0
                .extend([format!("{:?}", windows.shape), format!("{:?}", windows.emit)]);
            let is_pause = case.steps[result.step].action == Action::Pause;
            self.note("closed in a pause", is_pause && windows.wall != Wall::Never);
            for input in clock.entries(Role::Input) {
                if input.index > result.index || !result.value.contains(&input.value) || windows.shape == Shape::Sliding
                {
                    continue;
                }
                let close_ms = windows.close_ms(result.window.end_ms);
                let mut steps = case.steps[input.step..result.step].iter();
                self.note(
                    "restart with an open window",
                    steps.any(|step| step.action == Action::Restart),
                );
                for unit in case.units_in(&input.value) {
                    let other_ms = clock.passed_ms(unit, |input| !case.is_in_chain(input));
                    self.note(
                        OVERTAKEN,
                        other_ms > unit.source_ms && other_ms - clock.longest_hold_ms >= close_ms,
                    );
                    if let Wall::WhenIdle(lag) = windows.wall
                        && unit.step < input.step
                        && clock.hold_ms > 0
                    {
                        self.note(HELD, case.steps[input.step - 1].now_ms - lag * TICK_MS >= close_ms);
                    }
                }
            }
        }
    }
}
