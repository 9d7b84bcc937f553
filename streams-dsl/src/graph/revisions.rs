//! Makes sure that a record which could revise a window reaches it, and finds the window's row.

use std::collections::BTreeSet;
use std::sync::Arc;

use streams_core::topology::{ChangelogDefinition, StoreDefinition};
use streams_state::StoreKind;

use super::{Delay, Graph, GraphNode, Kind, NodeId};

/// How far behind a record can be for a step to treat it like a punctual one, in milliseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LateLimit {
    /// The grace period of deduplication or a stream join.
    Grace(i64),
    /// The history of a joined table, if it is versioned.
    History(Option<i64>),
}

impl Graph {
    /// Returns the table whose rows a table has, if that only suppresses them. Otherwise returns the table itself.
    pub(crate) fn before_suppress(&self, table: NodeId) -> NodeId {
        let suppress = self.node(table).filter(|node| node.flags.is_suppress);
        match suppress.and_then(|node| node.parents.first()) {
            Some(parent) => self.before_suppress(*parent),
            None => table,
        }
    }

    pub(crate) fn set_late_limit(&mut self, step: NodeId, limit: LateLimit) {
        if let Some(node) = self.node_mut(step) {
            node.flags.late_limit = Some(limit);
        }
    }

    /// Declares that an aggregation accepts records that are up to `age_ms` behind, and retains its stores for that long.
    /// Returns its clock, or those of a cogroup's inputs.
    pub(crate) fn accept_late_records(&mut self, aggregation: NodeId, age_ms: i64) -> Vec<Arc<str>> {
        let Some(node) = self.node_mut(aggregation) else {
            return Vec::new();
        };
        node.flags.accepted_age_ms = Some(age_ms);
        let mut adders = node.parents.clone();
        adders.retain(|id| self.node(*id).is_some_and(|node| node.flags.is_cogroup_input));
        if adders.is_empty() {
            adders.push(aggregation);
        }
        let mut clocks = Vec::new();
        for id in adders {
            self.retain_windows(id, age_ms);
            let processor = self.node(id).and_then(GraphNode::processor);
            clocks.extend(processor.and_then(|it| it.timing.clocks.first().cloned()));
        }
        clocks
    }

    fn retain_windows(&mut self, id: NodeId, age_ms: i64) {
        let Some(Kind::Processor(processor)) = self.nodes.get_mut(id.0).map(|node| &mut node.kind) else {
            return;
        };
        // `count_distinct` and `collect` have a second store.
        let is_used = |store: &&mut StoreDefinition| processor.uses.iter().any(|used| **used == *store.spec.name);
        for store in self.stores.iter_mut().filter(is_used).chain(&mut processor.store) {
            if let StoreKind::Window { retention_ms, .. } = &mut store.spec.kind {
                *retention_ms = age_ms.max(*retention_ms);
            }
            if let Some(changelog) = &mut store.changelog {
                changelog.kind = ChangelogDefinition::of(&store.spec).kind;
            }
        }
    }

    /// Refuses the steps that would drop a record, or join it with a row of another time, before it can revise a window.
    pub(super) fn refuse_unreachable_revisions(&mut self) {
        let mut refusals = Vec::new();
        for (at, aggregation) in self.nodes.iter().enumerate() {
            let Some(age_ms) = aggregation.flags.accepted_age_ms else {
                continue;
            };
            let (mut seen, mut pending) = (BTreeSet::new(), aggregation.parents.clone());
            while let Some(id) = pending.pop() {
                let Some(step) = self.node(id).filter(|_| seen.insert(id)) else {
                    continue;
                };
                if let Some(problem) = self.problem_with_late_records(id, step, age_ms) {
                    let (windows, step) = (self.known_name(NodeId(at)), self.known_name(id));
                    refusals.push(format!(
                        "the revisions of {windows} accept records that are up to {age_ms} ms behind, but {step} before it \
                         {problem}"
                    ));
                }
                // What happens before these steps does not decide whether their records are late.
                let is_origin = step.flags.windows.is_some() || step.flags.revision_age_ms.is_some();
                if !is_origin && step.delay() != Delay::DroppedRecords {
                    pending.extend(&step.parents);
                }
            }
        }
        self.refusals.extend(refusals);
    }

    fn problem_with_late_records(&self, id: NodeId, step: &GraphNode, age_ms: i64) -> Option<String> {
        if self.passes_late_records_on(id) {
            return None;
        }
        if step.flags.windows.is_some() {
            let problem = "drops those that miss its own windows. Read its `revisions`, or its `late` stream";
            return Some(problem.to_owned());
        }
        match step.flags.late_limit? {
            LateLimit::Grace(grace_ms) if grace_ms < age_ms => Some(format!(
                "drops them after {grace_ms} ms. Give it a grace period of at least {age_ms} ms, or read its `late` stream"
            )),
            LateLimit::History(Some(history_ms)) if history_ms < age_ms => Some(format!(
                "joins them with a table that has a history of only {history_ms} ms. Pass at least {age_ms} ms to \
                 `Materialized::versioned`, or read the join's `late` stream"
            )),
            LateLimit::History(None) => Some(format!(
                "joins them with a table that is not versioned, so each would get the row of the time at which it arrives. Give \
                 the table a history of at least {age_ms} ms with `Materialized::versioned`, or join `table.latest()` if the \
                 current row is right, as for names"
            )),
            LateLimit::Grace(_) | LateLimit::History(Some(_)) => None,
        }
    }

    fn passes_late_records_on(&self, step: NodeId) -> bool {
        let mut children = self.children(step).filter_map(|child| self.node(child));
        if children.any(GraphNode::takes_late_records) {
            return true;
        }
        // Each input of a cogroup has its own late records.
        let parents = self.node(step).map_or(&[][..], |node| &node.parents);
        let is_input = |id: &NodeId| self.node(*id).is_some_and(|node| node.flags.is_cogroup_input);
        !parents.is_empty()
            && parents
                .iter()
                .all(|id| is_input(id) && self.passes_late_records_on(*id))
    }
}
