//! Reads what accounts know about their statements from a ledger's changelogs.

use std::collections::BTreeMap;

use streams_dsl::BoxError;
use streams_metering::inspect::{ACCOUNTS_STORE, CopiedRows, LEDGER_STORE, Pipeline, Remembered, remembered};

use crate::issued::scan_records;
use crate::service::Service;
use crate::spool::{Slot, Spool};

/// Some accounts of the service or of its replay.
pub(crate) struct Accounts<'a> {
    pipeline: &'a Pipeline,
    spool: Spool,
    heads: BTreeMap<String, Slot>,
    /// By their keys, which start with the customer and a zero byte.
    rows: BTreeMap<Vec<u8>, Slot>,
}

impl<'a> Accounts<'a> {
    pub(crate) fn read(
        service: &Service<'a>,
        application_id: &str,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<Self, BoxError> {
        let changelog = |store| format!("{application_id}-{store}-changelog");
        let customer_of = |key: &[u8]| {
            let name = str::from_utf8(key.split(|byte| *byte == 0).next()?).ok()?;
            is_wanted(name).then(|| name.to_owned())
        };
        let (mut spool, mut heads, mut rows) = (Spool::new()?, BTreeMap::new(), BTreeMap::new());
        scan_records(&service.inspector, &changelog(ACCOUNTS_STORE), |row| {
            if let Some((customer, head)) = row.key.as_deref().and_then(customer_of).zip(row.value) {
                heads.insert(customer, spool.push(&head)?);
            }
            Ok(())
        })?;
        scan_records(&service.inspector, &changelog(LEDGER_STORE), |row| {
            let key = row.key.unwrap_or_default();
            if Remembered::needs(&key) && customer_of(&key).is_some() {
                match row.value {
                    Some(value) => rows.insert(key, spool.push(&value)?),
                    None => rows.remove(&key),
                };
            }
            Ok(())
        })?;
        Ok(Accounts {
            pipeline: service.pipeline,
            spool,
            heads,
            rows,
        })
    }

    pub(crate) fn customers(&self) -> impl Iterator<Item = &String> {
        self.heads.keys()
    }

    /// Returns `None` if the customer has no account.
    pub(crate) fn remembered(&mut self, customer: &str) -> Result<Option<Remembered>, BoxError> {
        let Some(head) = self.heads.get(customer) else {
            return Ok(None);
        };
        let (head, mut rows) = (self.spool.get(*head)?, CopiedRows::default());
        let [first, end] = [0, 1].map(|byte| [customer.as_bytes(), &[byte]].concat());
        for (key, slot) in self.rows.range(first..end) {
            rows.0.insert(key.clone(), self.spool.get(*slot)?);
        }
        Ok(Some(remembered(
            &mut self.pipeline.read_copy(customer, &head, &mut rows)?,
        )?))
    }
}
