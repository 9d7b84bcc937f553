//! The list of customers, which is merged from all partitions.

use std::collections::{BTreeMap, BTreeSet};

use axum::Json;
use axum::extract::Query;
use axum::extract::rejection::QueryRejection;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};
use streams_app::http::__private::Views;
use streams_app::http::ViewError;
use streams_dsl::Direction;
use streams_dsl::queries::__private::read_partition;
use streams_dsl::queries::LocalStores;
use streams_metering::ACCOUNTS_STORE;
use tokio::task::JoinSet;

use super::ViewResult;
use super::parameters::{Parameters, cursor, invalid};

pub(super) const PATH: &str = "/billing/customers";
pub(super) const PARTITION_PATH: &str = "/billing/partitions/{partition}/customers";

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

    fn answer(&self, names: BTreeSet<String>, has_more: bool) -> Value {
        let has_more = has_more || names.len() > self.limit;
        let names = Vec::from_iter(names.into_iter().take(self.limit));
        let next = names
            .last()
            .filter(|_| has_more)
            .map(|name| cursor(name.clone().into_bytes()));
        json!({ "customers": names, "next": next })
    }
}

pub(super) fn of_partition(stores: &LocalStores, partition: &str, parameters: Parameters) -> ViewResult {
    let partition = partition
        .parse()
        .map_err(|_| invalid("invalid `partition`: use a number"))?;
    let (page, mut names) = (Page::of(parameters)?, BTreeSet::new());
    let prefix = page.prefix.as_bytes();
    let first = page.after.as_ref().map(|after| [after, &[0][..]].concat());
    // No UTF-8 text contains the byte 0xFF.
    let keys = first.unwrap_or_default().max(prefix.to_vec())..=[prefix, &[0xFF]].concat();
    let (result, _) = read_partition(stores, ACCOUNTS_STORE, partition, None, |task| match keys.is_empty() {
        true => Ok(()),
        false => task.scan(ACCOUNTS_STORE, (keys, Direction::Forward), &mut |key, _| {
            names.insert(String::from_utf8_lossy(key).into_owned());
            Ok(names.len() <= page.limit)
        }),
    })
    .map_err(ViewError::Query)?;
    result.map_err(|error| ViewError::Status(500, error.to_string()))?;
    Ok(page.answer(names, false))
}

pub(super) async fn get(
    views: Views,
    query: Result<Query<BTreeMap<String, String>>, QueryRejection>,
) -> ViewResult<Response> {
    let Query(query) = query.map_err(|rejection| invalid(rejection.body_text()))?;
    let (page, mut parts) = (Page::of(Parameters(query.clone()))?, JoinSet::new());
    for partition in 0..views.partitions(ACCOUNTS_STORE).await? {
        let (views, query) = (views.clone(), query.clone());
        parts.spawn(async move { views.get(PARTITION_PATH, &partition.to_string(), query).await });
    }
    let (mut names, mut has_more) = (BTreeSet::new(), false);
    while let Some(part) = parts.join_next().await {
        let part = part.map_err(|error| ViewError::Status(500, error.to_string()))??;
        let own = part.get("customers").and_then(Value::as_array).into_iter().flatten();
        names.extend(own.filter_map(Value::as_str).map(str::to_owned));
        has_more |= part.get("next").is_some_and(Value::is_string);
    }
    Ok((
        [(header::CACHE_CONTROL, "no-store")],
        Json(page.answer(names, has_more)),
    )
        .into_response())
}
