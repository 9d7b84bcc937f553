//! The list of customers, which is merged from all partitions.

use std::collections::BTreeMap;

use axum::Json;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use streams_app::http::internal::{ViewError, Views};
use streams_core::query::{LocalStores, TaskRows, read_partition};
use streams_dsl::{BoxError, Direction};
use streams_metering::inspect::{ACCOUNTS_STORE, Pipeline};
use tokio::task::JoinSet;

use super::ViewResult;
use super::overview::Overview;
use super::parameters::{Parameters, cursor, invalid};
use crate::service::now;

pub(super) const PATH: &str = "/billing/customers";
pub(super) const PARTITION_PATH: &str = "/billing/partitions/{partition}/customers";

#[derive(Default, Serialize, Deserialize)]
struct Listing {
    customers: Vec<String>,
    /// By name.
    accounts: BTreeMap<String, Value>,
    next: Option<String>,
}

/// A page of names, in the order of their bytes.
struct Page {
    prefix: String,
    after: Option<Vec<u8>>,
    limit: usize,
}

impl Page {
    fn of(mut parameters: Parameters) -> ViewResult<Self> {
        let prefix = parameters.take("prefix")?.unwrap_or_default();
        let (after, limit) = (parameters.after()?, parameters.limit(100, 1_000)?);
        parameters.finish().map(|()| Page { prefix, after, limit })
    }

    /// Cuts a listing to the size of the page.
    fn answer(&self, mut listing: Listing) -> Value {
        let has_more = listing.next.is_some() || listing.customers.len() > self.limit;
        listing.customers.sort();
        listing.customers.truncate(self.limit);
        let last = listing.customers.last();
        listing.accounts.retain(|name, _| Some(name) <= last);
        listing.next = last.filter(|_| has_more).map(|name| cursor(name.clone().into_bytes()));
        json!(listing)
    }

    /// Returns more customers than fit in the page, if the task has that many.
    fn read(&self, task: &mut TaskRows<'_>, pipeline: &Pipeline) -> Result<Listing, BoxError> {
        let (prefix, mut after, mut listing) = (self.prefix.as_bytes(), self.after.clone(), Listing::default());
        while listing.customers.len() <= self.limit {
            let first = after.as_ref().map(|after| [after, &[0][..]].concat());
            // No UTF-8 text contains the byte 0xFF.
            let keys = first.unwrap_or_default().max(prefix.to_vec())..=[prefix, &[0xFF]].concat();
            let mut rows = Vec::new();
            if !keys.is_empty() {
                task.scan(ACCOUNTS_STORE, (keys, Direction::Forward), &mut |key, row| {
                    rows.push((String::from_utf8(key.to_vec())?, row.to_vec()));
                    Ok(listing.customers.len() + rows.len() <= self.limit)
                })?;
            }
            let Some((last, _)) = rows.last() else { break };
            after = Some(last.clone().into_bytes());
            for (name, row) in rows {
                let overview = Overview::of(&mut pipeline.read(&name, &row, task)?, now())?;
                if let Some(overview) = overview {
                    listing.accounts.insert(name.clone(), json!(overview));
                    listing.customers.push(name);
                }
            }
        }
        Ok(listing)
    }
}

pub(super) fn of_partition(
    stores: &LocalStores,
    pipeline: &Pipeline,
    partition: &str,
    parameters: Parameters,
) -> ViewResult {
    let partition = partition
        .parse()
        .map_err(|_| invalid("invalid `partition`: use a number"))?;
    let page = Page::of(parameters)?;
    let read = read_partition(stores, ACCOUNTS_STORE, partition, None, |task| {
        page.read(task, pipeline)
    });
    let (listing, _) = read.map_err(ViewError::Query)?;
    Ok(page.answer(listing.map_err(|error| ViewError::Status(500, error.to_string()))?))
}

pub(super) async fn get(
    views: Views,
    query: Result<Query<BTreeMap<String, String>>, QueryRejection>,
) -> ViewResult<Response> {
    let Query(query) = query.map_err(|rejection| invalid(rejection.body_text()))?;
    let mut parameters = Parameters(query);
    let (may_be_partial, query) = (parameters.take("partial")?.unwrap_or(false), parameters.0);
    let (page, mut parts) = (Page::of(Parameters(query.clone()))?, JoinSet::new());
    for partition in 0..views.partitions(ACCOUNTS_STORE).await? {
        let (views, query) = (views.clone(), query.clone());
        parts.spawn(async move { views.get(PARTITION_PATH, &partition.to_string(), query).await });
    }
    let (mut all, mut failure, mut has_result) = (Listing::default(), None, false);
    while let Some(part) = parts.join_next().await {
        let part = match part.map_err(|error| ViewError::Status(500, error.to_string()))? {
            Err(error @ ViewError::Status(503 | 504, _)) if may_be_partial => {
                failure = Some(error);
                continue;
            }
            part => part?,
        };
        has_result = true;
        let part = Listing::deserialize(part).map_err(|error| ViewError::Status(500, error.to_string()))?;
        all.customers.extend(part.customers);
        all.accounts.extend(part.accounts);
        all.next = all.next.or(part.next);
    }
    if let Some(error) = failure.take_if(|_| !has_result) {
        return Err(error);
    }
    let mut answer = page.answer(all);
    if let Some(fields) = answer.as_object_mut() {
        fields.insert("complete".to_owned(), json!(failure.is_none()));
    }
    Ok(([(header::CACHE_CONTROL, "no-store")], Json(answer)).into_response())
}
