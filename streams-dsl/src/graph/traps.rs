//! Refuses the topologies that would give a wrong total unless their author has thought about it. Each message names both ways out.

use super::{Delay, Graph, GraphNode, Kind, NodeId, Suppression};

/// What a stream-table join looks up.
pub(crate) struct TableLookup<'a> {
    /// The name of the join.
    pub(crate) join: &'a str,
    pub(crate) stream: NodeId,
    pub(crate) table: NodeId,
    /// How long the table keeps its versions, if it is versioned.
    pub(crate) history_ms: Option<i64>,
}

impl Graph {
    /// Refuses windows without a stated grace period. `windows` is the name of their type.
    pub(crate) fn refuse_missing_grace(&mut self, windows: &str, lacks_grace: bool) {
        if !lacks_grace {
            return;
        }
        self.refusals.push(format!(
            "a `{windows}` has no grace period, so a record that is 1 ms out of order could be late. State how late a record \
             may be, as in `.grace(5 * MINUTE)`, or allow none with `.grace(Duration::ZERO)`"
        ));
    }

    /// Refuses to group a stream that has several updates of the same window.
    pub(crate) fn refuse_grouped_updates(&mut self, stream: NodeId) {
        for table in self.streamed_tables(stream, |node| node.flags.counts_as_events) {
            let Some(aggregation) = self.windowed_aggregation(table) else {
                continue;
            };
            if self.final_clocks(table).is_none() {
                self.refusals.push(format!(
                    "the updates of the windowed table {} are aggregated again as a stream, which counts a window once per \
                     update. Emit each window once, with `.suppress(Suppressed::until_window_closes())` on the table, or call \
                     `.as_events()` on the stream if every update should count",
                    self.known_name(aggregation)
                ));
            }
        }
    }

    /// Refuses a join of final results with a table that no longer has the row of their time when they are emitted.
    pub(crate) fn refuse_rows_of_another_time(&mut self, lookup: &TableLookup<'_>) {
        if self.windowed_aggregation(lookup.table).is_some() {
            return;
        }
        let (mut final_ms, mut revision_ms) = (None, None);
        for table in self.streamed_tables(lookup.stream, |_| false) {
            final_ms = final_ms.max(self.final_delay_ms(table));
            revision_ms = revision_ms.max(self.node(table).and_then(|node| node.flags.revision_age_ms));
        }
        let Some(delay_ms) = final_ms.max(revision_ms) else {
            return;
        };
        let (results, moment, span) = match revision_ms > final_ms {
            true => (
                "revisions",
                "it is emitted",
                "the window, its grace period and the time for revisions",
            ),
            false => ("final results", "its window closes", "the window and its grace period"),
        };
        let (join, table) = (lookup.join, self.known_name(lookup.table));
        let problem = match lookup.history_ms {
            None => format!("is not versioned, so each would get the row of the time at which {moment}"),
            // The end of a session or a sliding window is inclusive, which adds a millisecond.
            Some(history_ms) if history_ms < delay_ms - 1 => {
                format!("has a history of only {history_ms} ms, so they can miss their rows")
            }
            Some(_) => return,
        };
        self.refusals.push(format!(
            "{join} joins {results} with the table {table}, which {problem}. Give the table a history of at least \
             {delay_ms} ms, {span}, with `Materialized::versioned`. Or join `table.latest()` if \
             the current row is right, as for names"
        ));
    }

    /// Returns the tables whose changes reach a stream without passing a user's processor, or a step for which `stops` is true.
    /// The node of `revisions` counts as a table.
    fn streamed_tables(&self, stream: NodeId, stops: impl Fn(&GraphNode) -> bool) -> Vec<NodeId> {
        let (mut tables, mut seen, mut pending) = (Vec::new(), Vec::new(), vec![stream]);
        while let Some(id) = pending.pop() {
            let Some(node) = self.node(id).filter(|_| !seen.contains(&id)) else {
                continue;
            };
            seen.push(id);
            if node.flags.is_processor || node.delay() == Delay::DroppedRecords || stops(node) {
                continue;
            }
            if node.flags.revision_age_ms.is_some() {
                tables.push(id);
            } else if node.flags.streams_table {
                tables.extend(&node.parents);
            } else {
                pending.extend(&node.parents);
            }
        }
        tables
    }

    /// Returns a windowed aggregation whose windows are the keys of a table.
    fn windowed_aggregation(&self, table: NodeId) -> Option<NodeId> {
        let node = self.node(table)?;
        if node.flags.windows.is_some() {
            return Some(table);
        }
        if !node.flags.is_row_function && !node.flags.is_table_join && !node.flags.is_suppress {
            return None;
        }
        node.parents.iter().find_map(|id| self.windowed_aggregation(*id))
    }

    /// Returns how old a table's final results can be when they are emitted, or `None` if its rows are not final.
    fn final_delay_ms(&self, table: NodeId) -> Option<i64> {
        self.final_clocks(table)?;
        let node = self.node(table)?;
        if node.flags.windows.is_some() || node.flags.suppression == Some(Suppression::WindowClose) {
            return Some(node.delay().max_ms());
        }
        node.parents.iter().filter_map(|id| self.final_delay_ms(*id)).max()
    }

    /// Returns the name by which the user knows a table: that of its store, if it has one.
    pub(super) fn known_name(&self, table: NodeId) -> String {
        match self.node(table).map(|node| &node.kind) {
            Some(Kind::TableSource(source)) => format!("of `{}`", source.topic),
            _ => format!(
                "`{}`",
                self.store_of(table).unwrap_or_else(|| self.name(table).to_string())
            ),
        }
    }
}
