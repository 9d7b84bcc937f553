//! Checks that each operator and situation has had an effect in some case.

use std::collections::BTreeSet;

use super::case::{Case, Operator, START_MS, Table, Ticks};
use super::oracle::Flow;
use super::run::Outcome;

const REQUIRED: &str = "EventTime, LogTime, Arrival, Tumbling, Hopping, Sliding, Session, Calendar, Updating, OnClose, \
    Cogroup, Suppressed, Mapped, Filtered, final join, updating join, nested join, delayed side, chain, Rekey, Merge, Forward, \
    Hold, corrected group, duplicate Key, duplicate PerKey, duplicate AcrossKeys, old price, future price, rekeyed price, \
    priced result, Source invalid-timestamp, Fail failed, failed result, Windows late, Deduplicate late, Price late, \
    Price expired, other partitions, crash, compaction, longer grace, shorter grace, longer history, shorter history, \
    longer interval, shorter interval, StreamJoin";

#[derive(Default)]
pub(super) struct Coverage(BTreeSet<String>);

/// Returns the name of an enum's variant.
fn variant(value: &impl std::fmt::Debug) -> String {
    format!("{value:?}")
        .chars()
        .take_while(char::is_ascii_alphabetic)
        .collect()
}

impl Coverage {
    pub(super) fn add(&mut self, case: &Case, outcome: &Outcome) {
        self.note(&variant(&case.order), true);
        self.note("other partitions", case.with_other_partitions().is_some());
        self.note("crash", outcome.crashes > 0);
        self.note("compaction", outcome.compacted > 0);
        for at in 0..case.stages.len() {
            self.add_stage(case, at, &Flow::of(case, outcome, at));
        }
    }

    pub(super) fn assert_complete(&self) {
        let missing = Vec::from_iter(REQUIRED.split(", ").filter(|name| !self.0.contains(*name)));
        assert!(missing.is_empty(), "no case has {missing:?}");
    }

    fn note(&mut self, name: &str, has_occurred: bool) {
        if has_occurred {
            self.0.insert(name.to_owned());
        }
    }

    fn note_change(&mut self, name: &str, [before, after]: Ticks, has_occurred: bool) {
        self.note(&format!("longer {name}"), has_occurred && after > before);
        self.note(&format!("shorter {name}"), has_occurred && after < before);
    }

    fn add_stage(&mut self, case: &Case, at: usize, flow: &Flow<'_>) {
        let operator = &case.stages[at].operator;
        for dropped in &flow.dropped {
            self.note(&format!("{} {}", variant(operator), dropped.reason), true);
        }
        if flow.outputs.is_empty() {
            return;
        }
        self.note(&variant(operator), true);
        let has_results = flow.inputs.iter().any(|input| input.window.1 > 0);
        let redeploy = case.redeploy_step();
        let spans_redeploy = redeploy.is_some_and(|step| {
            flow.inputs.iter().any(|it| it.step < step) && flow.inputs.iter().any(|it| it.step > step)
        });
        match operator {
            Operator::Fail(_) => self.note("failed result", has_results && !flow.dropped.is_empty()),
            Operator::Deduplicate { scope, within, .. } => {
                let has_duplicate = flow.inputs.len() > flow.outputs.len() + flow.dropped.len();
                self.note(&format!("duplicate {scope:?}"), has_duplicate);
                self.note_change("interval", *within, spans_redeploy);
            }
            Operator::Price {
                history, is_rekeyed, ..
            } => {
                for row in case
                    .sent
                    .iter()
                    .filter(|row| flow.outputs.iter().any(|it| it.price == row.value))
                {
                    let is_price = !row.value.is_empty();
                    self.note("old price", is_price && row.event_ms < START_MS);
                    self.note("future price", is_price && row.event_ms > row.written_ms);
                    self.note("rekeyed price", is_price && *is_rekeyed);
                    self.note("priced result", is_price && has_results);
                }
                self.note_change("history", *history, spans_redeploy);
            }
            Operator::Windows {
                shape,
                table,
                is_regrouped,
            } => {
                let windows = BTreeSet::from_iter(flow.outputs.iter().map(|it| (it.key, it.window)));
                self.note("corrected group", *is_regrouped && windows.len() < flow.outputs.len());
                self.note("chain", has_results);
                self.note("delayed side", has_results && matches!(table, Table::Joined(..)));
                self.note(&variant(shape), true);
                self.add_table(table, spans_redeploy);
            }
            _ => {}
        }
    }

    fn add_table(&mut self, table: &Table, spans_redeploy: bool) {
        self.note(&variant(table), true);
        match table {
            Table::Updating(grace) | Table::OnClose(grace) | Table::Cogroup(grace) => {
                self.note_change("grace", *grace, spans_redeploy);
            }
            Table::Suppressed(table) | Table::Mapped { table, .. } | Table::Filtered { table, .. } => {
                self.add_table(table, spans_redeploy);
            }
            Table::Joined(left, right) => {
                self.note(
                    if table.is_final() {
                        "final join"
                    } else {
                        "updating join"
                    },
                    true,
                );
                for side in [left, right] {
                    self.note("nested join", matches!(**side, Table::Joined(..)));
                    self.add_table(side, spans_redeploy);
                }
            }
        }
    }
}
