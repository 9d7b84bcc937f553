//! One account during one record, timer or query. Its progress and its contract are read at most once, and written once.

use std::cell::RefCell;
use std::sync::{Arc, Weak};

use serde::{Deserialize, Serialize};
use streams_dsl::Timer;

use super::contract::ParsedContracts;
use super::head::Head;
use super::remarks::Cause;
use super::rows::{Rows, Table, Tables};
use super::slices::{Memo, Slices};
use super::{Fallible, Output, contract};
use crate::pipeline::Metering;
use crate::pipeline::naming::RecordId;
use crate::rating::Contract;
use crate::{Counts, Origin, Time};

/// How far time has moved an account.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// All periods that start earlier are final.
    pub(super) open_from: Time,
    /// What happened earlier can no longer be changed.
    pub(super) kept_from: Time,
    /// The counts of the events outside periods whose slices are gone.
    pub(super) outside: Counts,
    /// The counts of the events in periods whose slices are gone.
    pub(super) expired: Counts,
    /// From when on the stream of counted usage has yet to follow a change of the contract.
    pub(super) recount_from: Option<Time>,
    /// When to look for pending usage that has reached the horizon.
    pub(super) pending_at: Option<Time>,
    /// When to look for expired periods.
    pub(super) expires_at: Option<Time>,
    /// When to look for old statements and rejects.
    pub(super) history_at: Option<Time>,
    /// When the first deferred command is due.
    pub(super) deferred_at: Option<Time>,
    pub(super) timer: Option<Time>,
}

impl Progress {
    /// Returns the times for which the account's timer is needed, besides those of statements.
    pub(super) fn other_times(&self) -> impl Iterator<Item = Time> + use<> {
        [self.pending_at, self.expires_at, self.history_at, self.deferred_at]
            .into_iter()
            .flatten()
    }
}

/// A value as it was read, and as it is now.
struct Loaded<T> {
    stored: T,
    current: T,
}

pub(super) struct Book<'a> {
    pub(super) tables: Tables<'a>,
    pub(super) settings: &'a Metering,
    pub(super) customer: &'a str,
    pub(super) head: &'a mut Head,
    pub(super) output: Vec<Output>,
    /// Whether time passes without input, so that work can wait for a timer.
    pub(super) can_wait: bool,
    /// Whether the account's timer has caused this change, and so is no longer set.
    pub(super) has_timer_fired: bool,
    /// Whether the headroom belongs to a period that has ended.
    pub(super) has_old_headroom: bool,
    /// The generation of the current command's offset.
    pub(super) generation: i64,
    /// The ids of the records that this change may reject.
    pub(super) ids: Vec<(Origin, RecordId)>,
    pub(super) cause: Option<Cause>,
    pub(super) memo: Option<&'a mut Memo>,
    pub(super) contracts: Option<&'a RefCell<ParsedContracts>>,
    // Most events need neither of these.
    progress: Option<Loaded<Progress>>,
    contract: Option<Loaded<Arc<Contract>>>,
}

impl<T: Clone> Loaded<T> {
    /// Returns the current value, which `read` gives at the first call.
    fn get(slot: &mut Option<Self>, read: impl FnOnce() -> Fallible<T>) -> Fallible<&mut T> {
        let loaded = match slot {
            Some(loaded) => loaded,
            None => {
                let stored = read()?;
                let current = stored.clone();
                slot.insert(Loaded { stored, current })
            }
        };
        Ok(&mut loaded.current)
    }
}

impl<'a> Book<'a> {
    pub(super) fn open(rows: &'a mut dyn Rows, settings: &'a Metering, customer: &'a str, head: &'a mut Head) -> Self {
        Book {
            tables: Tables::new(rows, customer, head.known.empty),
            settings,
            customer,
            head,
            output: Vec::new(),
            can_wait: false,
            has_timer_fired: false,
            has_old_headroom: false,
            generation: 0,
            ids: Vec::new(),
            cause: None,
            memo: None,
            contracts: None,
            progress: None,
            contract: None,
        }
    }

    pub(super) fn now(&self) -> Time {
        self.head.as_of
    }

    pub(super) fn slices(&mut self) -> Slices<'_, 'a> {
        let Head { slices, statements, .. } = self.head;
        Slices::new(&mut self.tables, slices, self.settings, *statements)
    }

    pub(super) fn progress(&mut self) -> Fallible<&mut Progress> {
        let tables = &mut self.tables;
        let read = || Ok(tables.get(&tables.key(Table::Progress, &[]))?.unwrap_or_default());
        Loaded::get(&mut self.progress, read)
    }

    pub(super) fn contract(&mut self) -> Fallible<Arc<Contract>> {
        self.current_contract().cloned()
    }

    pub(super) fn set_contract(&mut self, contract: Contract) -> Fallible {
        *self.current_contract()? = Arc::new(contract);
        Ok(())
    }

    fn current_contract(&mut self) -> Fallible<&mut Arc<Contract>> {
        Loaded::get(&mut self.contract, || {
            if let Some(known) = self.head.known.contract.upgrade() {
                return Ok(known);
            }
            let stored = contract::read(&mut self.tables, self.contracts)?;
            self.head.known.contract = Arc::downgrade(&stored);
            Ok(stored)
        })
    }

    /// Writes what has changed, and sets the account's timer to the first time that the progress names. Returns the output.
    pub(super) fn save(&mut self) -> Fallible<Vec<Output>> {
        if let Some(Loaded { stored, current }) = self.contract.take()
            && !Arc::ptr_eq(&stored, &current)
            && stored != current
        {
            let first = contract::write(&mut self.tables, &stored, &current)?;
            // The next change gets the contract as its rows have it, whether or not this head stays cached.
            self.head.known.contract = match first.zip(self.contracts) {
                Some((json, contracts)) => Arc::downgrade(&contracts.borrow_mut().get(json)?),
                None => Weak::new(),
            };
        }
        if let Some(Loaded { stored, mut current }) = self.progress.take()
            && current != stored
        {
            let due = current.other_times().chain(current.timer).min();
            // A timer that is no longer needed fires without effect.
            current.timer = due.map(|due| due.max(self.now().just_after()));
            // One that is about to fire must not move, because the input can end before a later time.
            let overdue = stored.timer.filter(|due| *due <= self.now() && !self.has_timer_fired);
            current.timer = overdue.or(current.timer);
            if let Some(due) = current.timer.filter(|due| stored.timer != Some(*due)) {
                self.output.push(Output::Timer(Timer::event_time(due.0)));
            }
            if current != stored {
                self.tables.put(&self.tables.key(Table::Progress, &[]), &current)?;
            }
        }
        self.head.known.empty = self.tables.empty;
        Ok(std::mem::take(&mut self.output))
    }
}
