//! The tagged fields with which the members of a classic group arrange warm-ups. Earlier releases skip them.

use std::collections::{BTreeMap, BTreeSet};

use super::wire::{Reader, Wire, WireError, Writer};
use crate::record::TaskId;

/// What a member tells the leader about its local state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The state that this member has open, and the closed state on its process's disk.
    pub copies: BTreeMap<TaskId, StateCopy>,
    /// The target in its last assignment. Any leader thereby continues the moves that have begun.
    pub target: Target,
    /// `client.rack`.
    pub rack: Option<String>,
    /// Whether it asks to hand over all its tasks.
    pub is_leaving: bool,
}

/// A local copy of a task's state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StateCopy {
    /// The sum of its stores' changelog positions. A higher one is more complete.
    pub position: i64,
    /// Whether the task is running on it, or could within about a second.
    pub is_warm: bool,
    /// Whether it is a warm-up that does not gain on its changelogs.
    pub is_stalled: bool,
}

/// What an assignment assumes about a member. The member starts a rebalance when that no longer holds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Advice {
    /// The member whose report the leader has read. A static member that restarts inherits the advice under a new id.
    pub member_id: String,
    /// The standby tasks that the leader waits for.
    pub warm_ups: BTreeSet<TaskId>,
    /// The standby tasks that the leader knows to be stalled.
    pub stalled: BTreeSet<TaskId>,
    /// What the member will have when the group is balanced.
    pub target: Target,
    /// For its active tasks that have a copy in another process: the position of the most complete one.
    pub best_elsewhere: BTreeMap<TaskId, i64>,
    /// Whether the leader knows that the member is leaving.
    pub is_leaving: bool,
    /// Whether no member that stays can warm up its tasks.
    pub has_no_heir: bool,
}

/// A member's part of the balanced assignment that the leader works towards.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Target {
    /// The active tasks that it does not have yet.
    pub incoming: BTreeSet<TaskId>,
    /// All its standby tasks.
    pub standby: BTreeSet<TaskId>,
}

impl Advice {
    /// Returns the advice that only confirms a report.
    pub(crate) fn confirming(report: Option<&Report>) -> Self {
        let copies = report.into_iter().flat_map(|report| &report.copies);
        Advice {
            stalled: (copies.filter_map(|(task, copy)| copy.is_stalled.then_some(*task))).collect(),
            is_leaving: report.is_some_and(|report| report.is_leaving),
            ..Advice::default()
        }
    }
}

impl Wire for Report {
    fn write(&self, out: &mut Writer) {
        write_tasks(self.copies.iter(), out, |copy, out| {
            out.i64(copy.position);
            out.bool(copy.is_warm);
            out.bool(copy.is_stalled);
        });
        out.nested(&self.target);
        out.opt_string(self.rack.as_deref());
        out.bool(self.is_leaving);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let copy = |bytes: &mut Reader<'_>| {
            Ok(StateCopy {
                position: bytes.i64()?,
                is_warm: bytes.bool()?,
                is_stalled: bytes.bool()?,
            })
        };
        let report = Self {
            copies: read_tasks(bytes, copy)?,
            target: bytes.nested()?,
            rack: bytes.opt_string()?,
            is_leaving: bytes.bool()?,
        };
        bytes.skip_tags()?;
        Ok(report)
    }
}

impl Wire for Advice {
    fn write(&self, out: &mut Writer) {
        out.string(&self.member_id);
        write_set(&self.warm_ups, out);
        write_set(&self.stalled, out);
        out.nested(&self.target);
        write_tasks(self.best_elsewhere.iter(), out, |position, out| out.i64(*position));
        out.bool(self.is_leaving);
        out.bool(self.has_no_heir);
        out.no_tags();
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let advice = Self {
            member_id: bytes.string()?,
            warm_ups: read_set(bytes)?,
            stalled: read_set(bytes)?,
            target: bytes.nested()?,
            best_elsewhere: read_tasks(bytes, Reader::i64)?,
            is_leaving: bytes.bool()?,
            has_no_heir: bytes.bool()?,
        };
        bytes.skip_tags()?;
        Ok(advice)
    }
}

impl Wire for Target {
    fn write(&self, out: &mut Writer) {
        write_set(&self.incoming, out);
        write_set(&self.standby, out);
    }

    fn read(bytes: &mut Reader<'_>) -> Result<Self, WireError> {
        let (incoming, standby) = (read_set(bytes)?, read_set(bytes)?);
        Ok(Self { incoming, standby })
    }
}

fn write_set(tasks: &BTreeSet<TaskId>, out: &mut Writer) {
    write_tasks(tasks.iter().map(|task| (task, ())), out, |(), _| {});
}

fn read_set(bytes: &mut Reader<'_>) -> Result<BTreeSet<TaskId>, WireError> {
    Ok(read_tasks(bytes, |_| Ok(()))?.into_keys().collect())
}

/// Writes a count, and then each task's sub-topology, partition and value.
fn write_tasks<'a, T>(
    tasks: impl ExactSizeIterator<Item = (&'a TaskId, T)>,
    out: &mut Writer,
    write: impl Fn(T, &mut Writer),
) {
    out.uvarint(u32::try_from(tasks.len()).unwrap_or(u32::MAX));
    for (task, value) in tasks {
        out.uvarint(task.subtopology);
        out.i32(task.partition);
        write(value, out);
    }
}

fn read_tasks<'a, T>(
    bytes: &mut Reader<'a>,
    read: impl Fn(&mut Reader<'a>) -> Result<T, WireError>,
) -> Result<BTreeMap<TaskId, T>, WireError> {
    let mut tasks = BTreeMap::new();
    for _ in 0..bytes.uvarint()? {
        tasks.insert(TaskId::new(bytes.uvarint()?, bytes.i32()?), read(bytes)?);
    }
    Ok(tasks)
}
