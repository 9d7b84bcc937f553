//! Requests the rows of an account before its record or timer needs them.

use std::rc::Rc;

use streams_core::processor::is_timer;
use streams_core::stores::{is_disk_slow, read_ahead_then};
use streams_dsl::{ReadAhead, Upcoming};

use super::{AccountRow, Entry, Handles};
use crate::Time;

/// An event in the current slice needs only the account's head. Anything else needs most of the account's rows.
pub(super) fn request_rows(stores: &Rc<Handles>, rows: &mut ReadAhead<'_>, record: Upcoming<'_, String, Entry>) {
    let customer = record.key();
    if !is_disk_slow(rows) {
        return stores.accounts.read_ahead(rows, customer);
    }
    let prefix = [customer.as_bytes(), &[0]].concat();
    let Some(time) = record.value().and_then(event_time) else {
        stores.accounts.read_ahead(rows, customer);
        if is_timer(&record) || record.value().is_some() {
            stores.ledger.read_prefix_ahead(rows, &prefix);
        }
        return;
    };
    let ledger = Rc::clone(&stores.ledger);
    read_ahead_then(&stores.accounts, rows, customer, move |rows, account| {
        if !matches!(account, Some(AccountRow::Head(head)) if head.slices.contains(time)) {
            ledger.read_prefix_ahead(rows, &prefix);
        }
    });
}

fn event_time(entry: &Entry) -> Option<Time> {
    match entry {
        Entry::Added(fact) => Some(fact.time),
        Entry::Facts(facts) => Some(facts.first()?.time),
        Entry::Duplicate(time) => Some(*time),
        _ => None,
    }
}
