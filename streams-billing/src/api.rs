//! The HTTP API and the customer page. `api/openapi.json` describes the routes.

mod allowances;
mod bills;
mod commands;
mod customers;
mod events;
mod overview;
mod parameters;
mod rows;
mod writes;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use axum::Router;
use axum::routing::{get, post};
use serde_json::{Value, json};
use streams_app::http::internal::{ViewError, add_view, routes_with_views, view_with_standbys};
use streams_app::http::{Scope, StateServer};
use streams_core::query::{LocalStores, read_task_or_standby};
use streams_dsl::BoxError;
use streams_metering::inspect::{self, ACCOUNTS_STORE, AccountReader, Pipeline, SeriesQuery};
use streams_metering::{Schedule, Time, Unit};

use self::allowances::Allowances;
use self::parameters::{Parameters, cursor, invalid};
pub(crate) use self::writes::Inputs;
use crate::service::now;

const SCRIPT: &str = "text/javascript; charset=utf-8";
const FILES: &[(&str, &str, &str)] = &[
    (
        "/billing",
        "text/html; charset=utf-8",
        include_str!("api/page/index.html"),
    ),
    (
        "/billing/style.css",
        "text/css; charset=utf-8",
        include_str!("api/page/style.css"),
    ),
    ("/billing/main.js", SCRIPT, include_str!("api/page/main.js")),
    ("/billing/account.js", SCRIPT, include_str!("api/page/account.js")),
    ("/billing/lines.js", SCRIPT, include_str!("api/page/lines.js")),
    ("/billing/address.js", SCRIPT, include_str!("api/page/address.js")),
    ("/billing/clock.js", SCRIPT, include_str!("api/page/clock.js")),
    ("/billing/list.js", SCRIPT, include_str!("api/page/list.js")),
    ("/billing/statements.js", SCRIPT, include_str!("api/page/statements.js")),
    ("/billing/chart.js", SCRIPT, include_str!("api/page/chart.js")),
    (
        "/billing/openapi.json",
        "application/json",
        include_str!("api/openapi.json"),
    ),
];

const HOUR_MS: i64 = 3_600_000;
/// The most hours or days in a query for usage.
const MAX_INTERVALS: i64 = 1_000;
const USUAL_INTERVALS: i64 = 31;

type ViewResult<T = Value> = Result<T, ViewError>;
type Route = fn(&Request<'_>, &mut Parameters) -> ViewResult;

const ROUTES: [(&str, Route); 9] = [
    ("allowance", allowance),
    ("usage", usage),
    ("bill", bills::bill),
    ("periods", bills::periods),
    ("statements", bills::statements),
    ("lines", bills::lines),
    ("subscriptions", subscriptions),
    ("commands", commands::outcome),
    ("rejects", bills::rejects),
];

/// A request about one customer.
struct Request<'a> {
    stores: &'a Arc<LocalStores>,
    pipeline: &'a Pipeline,
    allowances: &'a Arc<Allowances>,
    customer: &'a str,
    /// Whether the customer's owner has failed to answer, so that stale state may be read if the caller accepts it.
    is_fallback: bool,
}

pub(crate) fn add(
    server: StateServer,
    pipeline: &Pipeline,
    inputs: &Inputs,
    application_id: Arc<OnceLock<String>>,
) -> StateServer {
    let (allowances, mut server) = (Arc::default(), server.page("Customers", FILES));
    for (name, route) in ROUTES {
        let (pipeline, allowances) = (pipeline.clone(), Arc::clone(&allowances));
        let path = format!("/billing/customers/{{customer}}/{name}");
        let scopes: &[_] = match &*path {
            commands::OUTCOME_PATH => &[Scope::Read, Scope::ManageAccounts],
            _ => &[Scope::Read],
        };
        server = view_with_standbys(
            server,
            (&path, scopes),
            ACCOUNTS_STORE,
            move |stores, in_path, mut query, is_fallback| {
                // Browsers remove the names `.` and `..` from a path, and proxies may decode a slash in it.
                // Standbys are found by the name in the path.
                let may_name = in_path == "-" && !query.contains_key("max_staleness_ms");
                let named = if may_name { query.remove("customer") } else { None };
                let request = Request {
                    stores,
                    pipeline: &pipeline,
                    allowances: &allowances,
                    customer: named.as_deref().unwrap_or(in_path),
                    is_fallback,
                };
                route(&request, &mut Parameters(query))
            },
        );
    }
    server = add_view(server, rows::PATH, move |stores, customer, query| {
        let id = application_id.get().cloned().unwrap_or_default();
        rows::get(stores, id, customer, Parameters(query))
    });
    let listed = pipeline.clone();
    server = add_view(server, customers::PARTITION_PATH, move |stores, partition, query| {
        customers::of_partition(stores, &listed, partition, Parameters(query))
    });
    server = routes_with_views(server, &[Scope::Read], |views| {
        Router::new().route(customers::PATH, get(move |query| customers::get(views, query)))
    });
    let [for_events, for_commands] = [(); 2].map(|()| (pipeline.clone(), inputs.clone()));
    server = routes_with_views(server, &[Scope::SendEvents], move |views| {
        let parts = (for_events.0.clone(), for_events.1.clone(), views);
        Router::new().route(
            events::PATH,
            post(move |headers, body| events::post(parts, headers, body)),
        )
    });
    routes_with_views(server, &[Scope::ManageAccounts], move |views| {
        let parts = (for_commands.0.clone(), for_commands.1.clone(), views);
        Router::new().route(
            commands::PATH,
            post(move |headers, body| commands::post(parts, headers, body)),
        )
    })
}

impl Request<'_> {
    fn read<T>(&self, read: impl FnOnce(&mut AccountReader<'_>) -> Result<T, BoxError>) -> ViewResult<T> {
        self.read_within(None, read).map(|(result, _)| result)
    }

    /// Like [`read`](Self::read), but accepts state up to `max_age`. Also returns the state's age, unless it is the owner's.
    fn read_within<T>(
        &self,
        max_age: Option<Duration>,
        read: impl FnOnce(&mut AccountReader<'_>) -> Result<T, BoxError>,
    ) -> ViewResult<(T, Option<Duration>)> {
        let customer = self.customer;
        let max_ms = max_age.map(|age| i64::try_from(age.as_millis()).unwrap_or(i64::MAX));
        let found = read_task_or_standby(self.stores, ACCOUNTS_STORE, customer.as_bytes(), max_ms, |task| {
            let row = Pipeline::row(task, customer)?;
            row.map(|row| read(&mut self.pipeline.read(customer, &row, task)?))
                .transpose()
        });
        let unknown =
            || format!("the customer {customer:.256?} has no usage and no subscription; names are case-sensitive");
        let (found, age_ms) = found.map_err(ViewError::Query)?;
        let found = found.map_err(|error| ViewError::Status(500, error.to_string()))?;
        let age = age_ms.map(|ms| Duration::from_millis(ms.unsigned_abs()));
        Ok((found.ok_or_else(|| ViewError::Status(404, unknown()))?, age))
    }
}

fn allowance(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let name: Option<String> = parameters.take("limit")?;
    let requires_limit = parameters.take("require_limit")?.unwrap_or(false);
    if requires_limit && name.is_none() {
        return Err(invalid("`require_limit` needs `limit`, with the name of a threshold"));
    }
    if let Some(name) = &name {
        let checked = request.pipeline.check_limit(name);
        checked.map_err(|error| invalid(format!("invalid `limit`: {error}")))?;
    }
    let is_prepaid = parameters.take("prepaid")?.unwrap_or(false);
    let max_age = parameters.take("max_staleness_ms")?.map(Duration::from_millis);
    parameters.finish()?;
    let rated = Allowances::get(request, max_age)?;
    let (age, mut allowance) = (rated.age(), rated.allowance);
    allowance
        .limits
        .retain(|limit| name.as_ref().is_none_or(|name| *name == limit.name));
    let limit_exists = name.map(|_| !allowance.limits.is_empty());
    let is_allowed = allowance.subscribed
        && (limit_exists == Some(true) || !requires_limit)
        && allowance.limits.iter().all(|limit| limit.remaining.is_positive())
        && (allowance.balance.is_positive() || !is_prepaid);
    let mut answer = json!(allowance);
    if let Some(fields) = answer.as_object_mut() {
        fields.insert("allowed".to_owned(), json!(is_allowed));
        fields.insert("limit_exists".to_owned(), json!(limit_exists));
        fields.insert("stale".to_owned(), json!(rated.is_stale));
        fields.insert("staleness_ms".to_owned(), json!(age.as_millis()));
    }
    Ok(answer)
}

fn usage(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let (unit, unit_ms, plural) = match parameters.take::<String>("by")?.as_deref() {
        None | Some("day") => (Unit::Day, 24 * HOUR_MS, "days"),
        Some("hour") => (Unit::Hour, HOUR_MS, "hours"),
        Some(_) => return Err(invalid("invalid `by`: use `hour` or `day`")),
    };
    let zone: String = parameters.take("zone")?.unwrap_or_else(|| "UTC".to_owned());
    let intervals =
        Schedule::new("2000-01-01", &zone, 1, unit).map_err(|error| invalid(format!("invalid `zone`: {error}")))?;
    let (from, to) = (parameters.time("from", &zone)?, parameters.time("to", &zone)?);
    let usual_ms = USUAL_INTERVALS * unit_ms;
    let to = to.or(from.map(|from| Time(from.0 + usual_ms))).unwrap_or_else(now);
    let from = from.unwrap_or(Time((to.0 - usual_ms).max(0)));
    if from >= to {
        return Err(invalid(
            "the range is empty: `from` must be before `to`, which is exclusive",
        ));
    }
    if to.0 - from.0 > MAX_INTERVALS * unit_ms {
        return Err(invalid(format!(
            "the range is too long: ask for at most {MAX_INTERVALS} {plural} at a time"
        )));
    }
    let meter: Option<String> = parameters.take("meter")?;
    let meters = Vec::from_iter(request.pipeline.meters());
    if meter.as_deref().is_some_and(|meter| !meters.contains(&meter)) {
        return Err(invalid(format!("invalid `meter`: use one of {meters:?}")));
    }
    let after = parameters.after()?.map(|bytes| postcard::from_bytes(&bytes));
    let query = SeriesQuery {
        range: from..to,
        intervals,
        meter,
        limit: parameters.limit(1_000, 10_000)?,
        after: after.transpose().map_err(|_| invalid(parameters::INVALID_AFTER))?,
    };
    parameters.finish()?;
    let [first, last] = [from, Time(to.0 - 1)].map(|time| query.intervals.period_of(time));
    let (series, levels, next) = request.read(|account| {
        let series = account.series(&query)?;
        let next = series.next.as_ref().map(postcard::to_vec).transpose()?;
        let levels = query
            .after
            .is_none()
            .then(|| inspect::levels_at(account, first.start, query.meter.as_ref()));
        Ok((series, levels.transpose()?.unwrap_or_default(), next))
    })?;
    Ok(json!({
        "from": first.start, "to": last.end, "rows": series.rows, "levels": levels,
        "complete_from": series.complete_from, "next": next.map(cursor),
    }))
}

fn subscriptions(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    parameters.finish()?;
    Ok(json!({ "subscriptions": request.read(|account| inspect::subscriptions(account, now()))? }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_openapi_file_has_every_route() -> Result<(), BoxError> {
        let spec: Value = serde_json::from_str(include_str!("api/openapi.json"))?;
        let mut routes = Vec::from(ROUTES.map(|(name, _)| format!("/billing/customers/{{customer}}/{name}")));
        routes.extend(
            [
                commands::PATH,
                customers::PATH,
                customers::PARTITION_PATH,
                events::PATH,
                rows::PATH,
            ]
            .map(str::to_owned),
        );
        routes.sort();
        let mut paths = Vec::from_iter(spec["paths"].as_object().ok_or("no paths")?.keys().cloned());
        paths.sort();
        assert_eq!(paths, routes);
        Ok(())
    }
}
