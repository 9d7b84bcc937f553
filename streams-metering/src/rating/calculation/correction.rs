//! A correction's line is what the whole period costs now, minus what was billed for it.

use std::collections::{BTreeMap, BTreeSet};

use super::{Calculation, Step, StepKind};
use crate::lines::netting_key;
use crate::rating::words::rounded;
use crate::{Decimal, Line, LineKind};

/// Returns the calculations of `changes`, which are the differences to `lines`. `whole` has those of `lines`.
pub(crate) fn of_correction(changes: &[Line], lines: &[Line], whole: &[Calculation]) -> Vec<Calculation> {
    let keys = |it: &Calculation| Vec::from_iter(it.lines.iter().filter_map(|at| lines.get(*at)).map(netting_key));
    // A correction nets the lines of one plan's name and version, so their calculations form one group.
    let (mut groups, mut places) = (Vec::<Vec<&Calculation>>::new(), BTreeMap::<_, usize>::new());
    for calculation in whole {
        let mut group = Vec::new();
        for place in BTreeSet::from_iter(keys(calculation).iter().filter_map(|key| places.get(key).copied())) {
            group.extend(groups.get_mut(place).map(std::mem::take).unwrap_or_default());
        }
        group.push(calculation);
        for member in &group {
            places.extend(keys(member).into_iter().map(|key| (key, groups.len())));
        }
        groups.push(group);
    }

    let mut changed = BTreeMap::<usize, (Calculation, LineKind)>::new();
    for (index, line) in changes.iter().enumerate() {
        let place = places.get(&netting_key(line)).copied().unwrap_or(groups.len() + index);
        let (calculation, _) = changed.entry(place).or_insert((Calculation::default(), line.kind));
        calculation.add_line(index, line);
    }
    let mut all = Vec::new();
    for (place, (mut calculation, kind)) in changed {
        add_steps(&mut calculation, kind, groups.get(place).map_or(&[], Vec::as_slice));
        all.push(calculation);
    }
    all.sort_by_key(|it| it.lines.first().copied());
    all
}

fn add_steps(change: &mut Calculation, kind: LineKind, group: &[&Calculation]) {
    if group.is_empty() {
        let text = "The period no longer has this line".to_owned();
        change.steps.push(Step::new(StepKind::Note, text, Decimal::default()));
    }
    for calculation in group {
        change.steps.extend(calculation.steps.iter().cloned());
    }
    let refund = &change.amount - &group.iter().map(|it| &it.amount).sum();
    let text = match group {
        [only] if kind == LineKind::Usage => {
            change.per_event.clone_from(&only.per_event);
            let quantity = &only.quantity - &change.quantity;
            format!("Already billed, for a quantity of {}", rounded(&quantity, 3))
        }
        _ => "Already billed".to_owned(),
    };
    if !refund.is_zero() {
        change.steps.push(Step::new(StepKind::Billed, text, refund));
    }
}
