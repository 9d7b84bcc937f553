//! Differences, summaries and pages of a statement's lines.

use std::collections::BTreeMap;

use crate::{Decimal, Group, Item, Line, LineKind, OffsetRange, Plan};

/// The most bytes of JSON in the lines of a statement or of a page. A period's row holds twice as much.
const MAX_PAGE_BYTES: usize = 384 * 1024;

impl Line {
    /// Returns the line of a fee or a minimum.
    pub(crate) fn fixed(kind: LineKind, amount: Decimal, plan: &Plan) -> Self {
        Line {
            kind,
            meter: String::new(),
            group: Group::new(),
            quantity: 1.into(),
            amount,
            plan: plan.name.clone(),
            plan_version: plan.version,
            offsets: Vec::new(),
            charge: None,
            items: Vec::new(),
            bound: None,
        }
    }

    /// Returns the line of a meter, still without a quantity.
    pub(crate) fn of_meter(meter: &str, group: &Group, charge: Option<usize>, amount: Decimal, plan: &Plan) -> Self {
        Line {
            meter: meter.to_owned(),
            group: group.clone(),
            quantity: Decimal::default(),
            charge,
            ..Line::fixed(charge.map_or(LineKind::Unpriced, |_| LineKind::Usage), amount, plan)
        }
    }

    /// Returns more than the length of its JSON. A number has at most 400 bytes, and an escape has 6.
    fn max_json_bytes(&self) -> usize {
        let group = self.group.iter().map(|(name, value)| name.len() + value.len() + 1);
        let text = self.meter.len() + self.plan.len() + group.sum::<usize>();
        1_650 + 6 * text + 900 * self.items.len() + 100 * self.offsets.len()
    }

    fn add(&mut self, other: &Line) {
        self.quantity = (&self.quantity + &other.quantity).normalized();
        self.amount += &other.amount;
        if let Some(bound) = &other.bound {
            self.bound = Some(&self.bound.take().unwrap_or_default() + bound).filter(|sum| !sum.is_zero());
        }
        other
            .items
            .iter()
            .for_each(|item| Item::add_to(&mut self.items, item.clone()));
        self.items.retain(|item| !item.quantity.is_zero());
    }
}

impl OffsetRange {
    /// Extends `ranges`, which are sorted by partition, to contain `others`.
    pub(crate) fn merge(ranges: &mut Vec<OffsetRange>, others: &[OffsetRange]) {
        for other in others {
            let at = ranges.partition_point(|range| range.partition < other.partition);
            match ranges.get_mut(at).filter(|range| range.partition == other.partition) {
                Some(range) => (range.first, range.last) = (range.first.min(other.first), range.last.max(other.last)),
                None => ranges.insert(at, *other),
            }
        }
    }
}

/// Returns what the lines have in common that a correction nets.
pub(crate) fn netting_key(line: &Line) -> (LineKind, &str, &Group, &str, u32) {
    (line.kind, &line.meter, &line.group, &line.plan, line.plan_version)
}

/// Returns the lines that turn `old` into `new`. Lines of different plan versions are not netted.
pub(crate) fn difference(old: &[Line], new: &[Line]) -> Vec<Line> {
    let negated = old.iter().cloned().map(|mut line| {
        (line.quantity, line.amount) = (-&line.quantity, -&line.amount);
        line.bound = line.bound.map(|bound| -&bound);
        line.items.iter_mut().for_each(|item| item.quantity = -&item.quantity);
        line
    });
    let mut changes: BTreeMap<_, Line> = BTreeMap::new();
    for (key, mut line) in old.iter().chain(new).zip(negated.chain(new.iter().cloned())) {
        let key = netting_key(key);
        if let Some(before) = changes.remove(&key) {
            line.add(&before);
            // A line in format 1 has neither a charge nor items.
            line.items.retain(|_| before.charge.is_some());
        }
        changes.insert(key, line);
    }
    changes.retain(|_, line| !(line.quantity.is_zero() && line.amount.is_zero()));
    changes.into_values().collect()
}

/// Splits lines into pages that each fit in a record.
pub(crate) fn pages(lines: &[Line]) -> Vec<&[Line]> {
    if !lines.is_empty() && lines.iter().map(Line::max_json_bytes).sum::<usize>() <= MAX_PAGE_BYTES {
        return vec![lines];
    }
    let (mut json, mut bytes) = (Vec::new(), 0);
    let mut size = |line: &Line| {
        json.clear();
        serde_json::to_writer(&mut json, line).map_or(0, |()| json.len() + 1)
    };
    let (mut pages, mut first) = (Vec::new(), 0);
    for (at, line) in lines.iter().enumerate() {
        let size = size(line);
        if bytes + size > MAX_PAGE_BYTES && at > first {
            pages.extend(lines.get(first..at));
            (first, bytes) = (at, 0);
        }
        bytes += size;
    }
    pages.extend(lines.get(first..).filter(|rest| !rest.is_empty()));
    pages
}

/// Returns one line for each charge, without groups and offsets.
pub(crate) fn summary(lines: &[Line]) -> Vec<Line> {
    let mut sums: BTreeMap<_, Line> = BTreeMap::new();
    for line in lines {
        let key = (line.kind, &line.meter, &line.plan, line.plan_version, line.charge);
        sums.entry(key).and_modify(|sum| sum.add(line)).or_insert_with(|| Line {
            group: Group::new(),
            offsets: Vec::new(),
            ..line.clone()
        });
    }
    sums.into_values().collect()
}
