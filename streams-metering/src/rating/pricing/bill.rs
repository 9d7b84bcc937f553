//! Collects the lines of a period, with their calculations.

use std::ops::Range;

use super::runs::Run;
use super::{Pass, bounds, plan_bound, refunds, shares, tracks};
use crate::rating::calculation::{Calculation, StepKind, Steps};
use crate::rating::credits::Cost;
use crate::rating::measure::MeasuredLine;
use crate::rating::ratio::Ratio;
use crate::rating::words::number;
use crate::{Decimal, Line, LineKind, PricePlan, Time};

#[derive(Default)]
pub(super) struct Bill {
    lines: Vec<Billed>,
    /// The lines without usage, which follow the others.
    idle: Vec<Billed>,
    /// Still without their lines, whose order is not settled.
    calculations: Vec<Calculation>,
    pub(super) cost: Cost,
}

struct Billed {
    line: Line,
    /// The index of its calculation.
    calculation: Option<usize>,
}

/// A period at its end.
#[derive(Default)]
pub(in crate::rating) struct Closed {
    pub(in crate::rating) cost: Cost,
    pub(in crate::rating) lines: Vec<Line>,
    pub(in crate::rating) calculations: Vec<Calculation>,
}

impl Bill {
    /// Adds a calculation whose steps end at `amount`, and returns its index.
    fn add_calculation(&mut self, mut steps: Steps, amount: &Decimal, run: Option<&Run<'_>>) -> usize {
        steps.round_to(amount);
        self.calculations.push(Calculation {
            steps: steps.all,
            per_event: run.and_then(|run| run.price()?.per_event().cloned()),
            ..Calculation::default()
        });
        self.calculations.len() - 1
    }

    fn add_fixed(&mut self, line: Line, steps: Option<Steps>) {
        let calculation = steps.map(|steps| self.add_calculation(steps, &line.amount, None));
        self.lines.push(Billed { line, calculation });
    }

    pub(super) fn append_idle(&mut self) {
        self.idle.sort_by_key(|it| it.line.charge);
        self.lines.append(&mut self.idle);
    }

    pub(super) fn close(self) -> Closed {
        let (mut lines, mut calculations) = (Vec::with_capacity(self.lines.len()), self.calculations);
        for Billed { line, calculation } in self.lines {
            if let Some(calculation) = calculation.and_then(|index| calculations.get_mut(index)) {
                calculation.add_line(lines.len(), &line);
            }
            lines.push(line);
        }
        calculations.retain(|it| !it.lines.is_empty());
        calculations.sort_by_key(|it| it.lines.first().copied());
        Closed {
            cost: self.cost,
            lines,
            calculations,
        }
    }
}

impl Pass<'_> {
    pub(super) fn bill_fees(self, bill: &mut Bill) {
        let is_same = |a: &PricePlan, b: &PricePlan| (&a.plan.fee, a.plan.rounding) == (&b.plan.fee, b.plan.rounding);
        for (range, PricePlan { plan, .. }) in self.span.stretches(|(_, a), (_, b)| is_same(a, b)) {
            if !self.at.has_reached(range.start) || plan.fee.is_zero() {
                continue;
            }
            let fee = self.span.share(&range).times(&plan.fee).round(plan.rounding);
            bill.cost.fees.push((range.start, fee.clone()));
            if self.is_detailed {
                let mut steps = self.explains().then(|| Steps::new(plan.rounding));
                if let Some(steps) = &mut steps {
                    self.add_prorated(steps, (StepKind::Fee, "Fee"), &plan.fee, &range);
                }
                bill.add_fixed(Line::fixed(LineKind::Fee, fee, plan), steps);
            }
        }
    }

    /// Adds the part of an amount for a whole period that belongs to `range`.
    fn add_prorated(self, steps: &mut Steps, (kind, name): (StepKind, &str), amount: &Decimal, range: &Range<Time>) {
        let share = self.share(self.span.share(range), range);
        let text = format!("{name} {}: {}{}", self.during(range), number(amount), share.text);
        steps.add(kind, text, &share.ratio.times(amount));
    }

    pub(super) fn bill_shortfall(self, bill: &mut Bill) {
        let (plan, parts) = (&self.span.plan_at(self.span.range.end).plan, self.span.parts.iter());
        let minimums = parts.filter_map(|(part, plan)| Some((part, plan.plan.minimum.as_ref()?)));
        let minimums = minimums.map(|(part, minimum)| self.span.share(part).times(minimum));
        let Some(minimum) = minimums.reduce(|sum, minimum| &sum + &minimum) else {
            return;
        };
        let minimum = minimum.round(plan.rounding);
        let shortfall = &minimum - &bill.cost.total();
        if !shortfall.is_positive() {
            return;
        }
        bill.cost.shortfall = shortfall.clone();
        if !self.is_detailed {
            return;
        }
        let mut steps = self.explains().then(|| Steps::new(plan.rounding));
        if let Some(steps) = &mut steps {
            for (range, own) in self.span.stretches(|(_, a), (_, b)| a.plan.minimum == b.plan.minimum) {
                if let Some(amount) = &own.plan.minimum {
                    self.add_prorated(steps, (StepKind::PlanMinimum, "Minimum"), amount, &range);
                }
            }
            steps.round_to(&minimum);
            steps.reach(&shortfall, StepKind::OtherLines, None, "The other lines");
        }
        bill.add_fixed(Line::fixed(LineKind::Minimum, shortfall, plan), steps);
    }

    pub(super) fn bill_meter(self, lines: &[MeasuredLine<'_>], idle: &[MeasuredLine<'_>], bill: &mut Bill) {
        let mut tracks = tracks::of(self, lines, idle);
        shares::charge(self, &mut tracks);
        refunds::limit(self, &mut tracks);
        bounds::apply_caps(self, &mut tracks);
        plan_bound::apply(self, &mut tracks);
        if self.is_end() {
            bounds::apply_minimums(self, &mut tracks);
        }
        let mut runs = Vec::from_iter(tracks.into_iter().flat_map(|track| track.runs));
        runs.iter().for_each(|run| bill.cost.usage += &run.amount);
        if self.is_detailed {
            let first = bill.lines.len();
            runs.sort_by_key(|run| run.range.end);
            runs.into_iter().for_each(|run| self.add_lines(run, bill));
            let added = bill.lines.get_mut(first..).unwrap_or_default();
            added.sort_by(|a, b| a.line.group.cmp(&b.line.group));
        }
    }

    fn add_lines(self, mut run: Run<'_>, bill: &mut Bill) {
        if self.explains() && run.charge.is_none() {
            let text = "No charge of the plan matches this usage".to_owned();
            let steps = self.start_steps(&run);
            run.steps.insert(steps).add(StepKind::Price, text, &Ratio::default());
        }
        let steps = run.steps.take();
        let calculation = steps.map(|steps| bill.add_calculation(steps, &run.amount, Some(&run)));
        let (amounts, index) = (self.allocate(&run.amount, &run), run.charge.map(|(index, _)| index));
        for ((measured, usage), amount) in run.lines.iter().zip(self.usages(&run)).zip(amounts) {
            let key = measured.key;
            if !usage.is_used && amount.is_zero() {
                continue;
            }
            let mut line = Line {
                quantity: usage.quantity.normalized(),
                items: std::mem::take(&mut run.items),
                bound: run.bound.take(),
                ..Line::of_meter(&key.meter, &key.group, index, amount, &run.plan.plan)
            };
            if !usage.is_idle {
                line.offsets.clone_from(&measured.offsets);
                bill.lines.push(Billed { line, calculation });
                continue;
            }
            // Before its first use, a line pays what its charge's idle line would.
            if run.units.is_some() {
                line.group = run.when().cloned().unwrap_or_default();
            }
            bill.idle.push(Billed { line, calculation });
        }
    }
}
