//! The stored rows of one customer, for `explain`.

use serde_json::json;
use streams_app::http::internal::ViewError;
use streams_core::query::{LocalStores, TaskRows, read_task};
use streams_dsl::{BoxError, Direction};
use streams_metering::inspect::{ACCOUNTS_STORE, LEDGER_STORE, Pipeline};

use super::ViewResult;
use super::parameters::{Parameters, invalid};
use crate::rows::{Page, PageBuilder, decode, prefix};

pub(super) const PATH: &str = "/billing/customers/{customer}/rows";

fn take_key(parameters: &mut Parameters, name: &str) -> ViewResult<Option<Vec<u8>>> {
    let key = parameters.0.remove(name).as_deref().map(decode).transpose();
    key.map_err(|_| invalid(format!("invalid `{name}`: pass a value from `omitted`")))
}

pub(super) fn get(
    stores: &LocalStores,
    application_id: String,
    customer: &str,
    mut parameters: Parameters,
) -> ViewResult {
    let first = take_key(&mut parameters, "first")?.unwrap_or_default();
    let last = take_key(&mut parameters, "last")?.unwrap_or_else(|| vec![u8::MAX]);
    parameters.finish()?;
    if first > last {
        return Err(invalid("the range is empty: `first` must not be after `last`"));
    }
    let prefix = prefix(customer);
    let [first, last] = [first, last].map(|key| [prefix.clone(), key].concat());
    let read = |task: &mut TaskRows<'_>| -> Result<Page, BoxError> {
        let (account, mut builder) = (Pipeline::row(task, customer)?, PageBuilder::default());
        if account.is_some() {
            task.scan(LEDGER_STORE, (first..=last, Direction::Reverse), &mut |key, value| {
                builder.push(key.get(prefix.len()..).unwrap_or_default(), value);
                Ok(true)
            })?;
        }
        Ok(builder.finish(application_id, account.as_deref()))
    };
    let page = read_task(stores, ACCOUNTS_STORE, customer.as_bytes(), read).map_err(ViewError::Query)?;
    let page = page.map_err(|error| ViewError::Status(500, error.to_string()))?;
    Ok(json!(page))
}
