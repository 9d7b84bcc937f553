//! The routes for a customer's bills: the open periods, the statements and their lines, and what was not billed.

use serde_json::{Value, json};
use streams_app::http::internal::ViewError;
use streams_core::query::read_task_or_standby;
use streams_metering::inspect::{self, ACCOUNTS_STORE, Calculation, OpenBill, RecentReject, drawn_credits};
use streams_metering::{Decimal, Line, Statement};

use super::parameters::{Parameters, cursor, invalid};
use super::{Request, ViewResult};

fn calculations(all: &[Calculation]) -> Vec<Value> {
    let mut shown = Vec::new();
    for calculation in all {
        let mut json = json!(calculation);
        if let Some(fields) = json.as_object_mut() {
            fields.retain(|_, value| !value.is_null());
        }
        shown.push(json);
    }
    shown
}

fn paid_by(grants: &[(String, Decimal)], credits: &Decimal) -> Vec<Value> {
    let mut shown = Vec::new();
    for (id, amount) in grants {
        // This gives the amount the decimal places of the credits.
        shown.push(json!({"grant": id, "amount": &(amount + credits) - credits}));
    }
    shown
}

fn open_period(bill: &OpenBill) -> Value {
    let (period, overview) = (&bill.period, bill.overview());
    let zero = Decimal::default().round(period.plan.rounding);
    let (total, credits) = (&zero + &period.total, &zero + &drawn_credits(&period.drawn));
    json!({
        "id": period.id, "subscription": period.subscription, "start": period.start, "end": period.end,
        "state": period.state, "reopened": bill.is_reopened, "plan": period.plan.name, "plans": bill.plans,
        "currency": period.plan.currency, "lines": overview.lines, "pages": bill.pages.len(),
        "calculations": calculations(&overview.calculations), "total": total, "credits": credits,
        "paid_by": paid_by(&period.drawn.grants, &credits), "due": &total - &credits, "counts": period.counts,
    })
}

pub(super) fn bill(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    parameters.finish()?;
    let (account, bills) = request.read(|account| account.open_bills())?;
    let grants = account.credits.iter().map(|(grant, left)| {
        let mut row = json!({ "id": grant.id, "amount": grant.amount, "left": left, "starts": grant.starts, "expires": grant.expires });
        if let Some((row, currency)) = row.as_object_mut().zip(account.other_currencies.get(&grant.id)) {
            row.insert("currency".to_owned(), json!(currency));
        }
        row
    });
    Ok(json!({
        "as_of": account.as_of, "periods": Vec::from_iter(bills.iter().map(open_period)), "balance": account.balance,
        "grants": Vec::from_iter(grants), "pending": account.outside_periods.pending,
    }))
}

pub(super) fn statements(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let (after, limit) = (parameters.after()?.unwrap_or_default(), parameters.limit(50, 1_000)?);
    parameters.finish()?;
    let (statements, next) = request.read(|account| account.statements(&after, limit))?;
    Ok(json!({ "statements": statements, "next": next.map(cursor) }))
}

pub(super) fn periods(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let (after, limit) = (parameters.after()?.unwrap_or_default(), parameters.limit(12, 100)?);
    parameters.finish()?;
    let (periods, next) = request.read(|account| account.closed_periods(&after, limit))?;
    Ok(json!({ "periods": periods, "next": next.map(cursor) }))
}

fn wrong_page(pages: usize) -> ViewError {
    invalid(format!("invalid `page`: use a number from 1 to {pages}"))
}

pub(super) fn lines(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    let id: Option<String> = parameters.take("statement")?;
    let id = id.ok_or_else(|| invalid("`statement` is missing; pass an id from /statements"))?;
    let page = parameters.take("page")?.unwrap_or(1);
    parameters.finish()?;
    if let Some(period) = id.strip_suffix("/open") {
        let (_, bills) = request.read(|account| account.open_bills())?;
        if let Some(bill) = bills.iter().find(|bill| bill.period.id == period) {
            return open_lines(bill, page);
        }
        let message = format!("the period {period:.600?} is not open; pass the id of one of its statements");
        return Err(ViewError::Status(404, message));
    }
    let unknown =
        || format!("the customer has no final statement or correction {id:.600?}; pass an id from /statements");
    let statement = request.read(|account| inspect::statement_by_id(account, &id))?;
    let statement = statement.ok_or_else(|| ViewError::Status(404, unknown()))?;
    let pages = statement.detail_pages.max(1);
    if !(1..=pages).contains(&page) {
        return Err(wrong_page(pages));
    }
    let lines = issued_lines(request, &statement, page)?;
    let workings = request.read(|account| account.workings(&statement, page, &lines))?;
    Ok(json!({
        "lines": lines, "calculations": calculations(&workings.calculations), "page": page, "pages": pages,
        "currency": statement.currency, "total": statement.total, "credits": statement.credits, "due": statement.due,
        "paid_by": paid_by(&workings.grants, &statement.credits), "period": workings.period,
    }))
}

fn open_lines(bill: &OpenBill, page: usize) -> ViewResult {
    let (pages, period) = (bill.pages.len(), open_period(bill));
    let own = page.checked_sub(1).and_then(|index| bill.pages.get(index));
    let own = own.ok_or_else(|| wrong_page(pages))?;
    Ok(json!({
        "lines": own.lines, "calculations": calculations(&own.calculations), "page": page, "pages": pages,
        "currency": period.get("currency"), "total": period.get("total"), "credits": period.get("credits"),
        "due": period.get("due"), "paid_by": period.get("paid_by"), "open_period": period,
    }))
}

fn issued_lines(request: &Request<'_>, statement: &Statement, page: usize) -> ViewResult<Vec<Line>> {
    if statement.detail_pages == 0 {
        return Ok(statement.lines.clone());
    }
    let key = request.customer.as_bytes();
    let found = read_task_or_standby(request.stores, ACCOUNTS_STORE, key, None, |task| {
        inspect::line_page(task, &statement.id, page)
    });
    let (found, _) = found.map_err(ViewError::Query)?;
    let found = found.map_err(|error| ViewError::Status(500, error.to_string()))?;
    let expired = "these lines have expired after two horizons; /statements has their summary";
    Ok(found.ok_or_else(|| ViewError::Status(410, expired.to_owned()))?.lines)
}

/// `reason` is used if the entry has none.
fn unbilled(entries: Vec<RecentReject>, reason: &str) -> Vec<Value> {
    let mut shown = Vec::new();
    for entry in entries {
        let ahead = entry.time_ahead();
        let id = entry.id.unwrap_or_default();
        let [source, id] = [id.source, id.id].map(|text| Some(text).filter(|text| !text.is_empty()));
        shown.push(json!({
            "time": entry.time, "reason": entry.reason.map_or(json!(reason), |own| json!(own)),
            "message": entry.message, "origin": entry.origin, "source": source, "id": id, "ahead": ahead,
        }));
    }
    shown
}

pub(super) fn rejects(request: &Request<'_>, parameters: &mut Parameters) -> ViewResult {
    parameters.finish()?;
    let (rejects, duplicates) = request.read(|account| Ok((account.rejects()?, account.duplicates()?)))?;
    Ok(json!({ "rejects": unbilled(rejects, "conflict"), "duplicates": unbilled(duplicates, "duplicate") }))
}
