//! The row that each event changes.

use std::sync::Weak;

use serde::{Deserialize, Serialize};
use streams_dsl::prelude::*;

use super::rows::TableSet;
use super::slices::Current;
use crate::Time;
use crate::pipeline::wire::Binary;
use crate::rating::{Contract, Headroom};

/// The part of an account that each event changes: the row of [`ACCOUNTS_STORE`](crate::pipeline::ACCOUNTS_STORE).
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Head {
    pub(super) as_of: Time,
    pub(super) slices: Current,
    /// The number of its drafts, final statements and corrections.
    pub(super) statements: u32,
    /// The end of the last period with a final statement.
    pub(super) final_until: Time,
    /// The earliest change that waits for its correction, or `Time::MAX` if only counts have changed.
    pub(super) changed_from: Option<Time>,
    #[serde(skip)]
    pub(super) known: Known,
    /// It must come last, because its end is optional.
    pub(super) headroom: Headroom,
}

/// What a cached head knows about the account's other rows, which saves scans. It is not stored, so it ends with the cache
/// entry: at an eviction, an abort or a restore.
#[derive(Clone, Default)]
pub(super) struct Known {
    /// Tables that have no rows.
    pub(super) empty: TableSet,
    /// The stored contract, while the task [keeps](super::contract::ParsedContracts) it.
    pub(super) contract: Weak<Contract>,
    /// No period that starts at this time or later has a row.
    pub(super) no_periods_from: Option<Time>,
}

impl Head {
    /// Creates the head of a customer without any rows.
    pub(super) fn of_new_account() -> Box<Self> {
        let mut head = Box::<Self>::default();
        head.known.empty = TableSet::ALL;
        head
    }

    /// Drops all that is not stored. A change that fails may have written only some of its rows.
    pub(super) fn forget(&mut self) {
        self.known = Known::default();
        self.slices.forget();
    }
}

/// A row of [`ACCOUNTS_STORE`](crate::pipeline::ACCOUNTS_STORE).
#[derive(Clone)]
pub(crate) enum AccountRow {
    Head(Box<Head>),
    /// A whole account in format 1, which its next change migrates.
    Json(Vec<u8>),
}

pub(crate) struct AccountRowSerde;

/// The format in the lockfile. Rows of this version have the same fields as the newer ones.
const HEAD_VERSION: u8 = 2;
/// The version that is written. Releases that cannot read compact facts stop at it, and no error handler can skip that.
const COMPACT_VERSION: u8 = 3;

impl Serde<AccountRow> for AccountRowSerde {
    fn serialize(&self, topic: &str, row: &AccountRow, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        match row {
            AccountRow::Head(head) => return Binary::<_, COMPACT_VERSION>::default().serialize(topic, head, out),
            AccountRow::Json(json) => out.extend_from_slice(json),
        }
        Ok(true)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<AccountRow, SerdeError> {
        if let Some(json @ [b'{', ..]) = bytes {
            return Ok(AccountRow::Json(json.to_vec()));
        }
        let head: Box<Head> = Binary::<Box<Head>, COMPACT_VERSION>::default().deserialize(topic, bytes)?;
        Ok(AccountRow::Head(head))
    }

    fn heap_bytes(&self, row: &AccountRow) -> Option<usize> {
        let AccountRow::Head(head) = row else { return None };
        Some(size_of::<Head>() + head.slices.heap_bytes() + head.headroom.heap_bytes())
    }

    fn format(&self) -> String {
        format!("metering {HEAD_VERSION}")
    }

    fn older_formats(&self) -> Vec<String> {
        vec![crate::Account::shared().format()]
    }
}
