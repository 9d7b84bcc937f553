//! `--database` while PostgreSQL is down, or has another amount.

#[path = "export/browser.rs"]
mod browser;

use streams_dsl::BoxError;
use streams_outbox::{BlockingDatabase, Database};
use streams_tests::postgres::Postgres;

use super::*;

#[test]
fn billing_continues_while_the_export_fails() {
    let (service, mut server) = (Service::new(), Postgres::start());
    let (url, start) = (server.database("bills"), service.last_month);
    let sql = |query: &str| {
        let database = BlockingDatabase::new(Database::new(&url).unwrap());
        let rows = database.run(async |client| Ok::<_, BoxError>(client.query(query, &[]).await?));
        Vec::from_iter(rows.unwrap_or_default().iter().map(|row| row.get::<_, String>(0)))
    };
    let wait_for_rows = |query: &str, expected: &[&str]| {
        let found = wait_until(query, LIMIT, || Ok(sql(query) == expected));
        found.unwrap_or_else(|error| panic!("{error}: {:?}", sql(query)));
    };
    server.stop();
    let mut usage = event("acme", "1", start.0, 1_000_000);
    usage["data"]["model"] = json!("a\0\\u0000");
    service.send("usage", [usage]);
    let (mut running, address) = service.start("a", |app| app.env("DATABASE_URL", &url));
    let wait_for_finding = |text: &str, is_shown: bool| {
        let status = || get(&address, "/status.json").1;
        let found = wait_until(text, LIMIT, || Ok(status().contains(text) == is_shown));
        found.unwrap_or_else(|error| panic!("{error}: {}", status()));
    };
    wait_for_response(&address, "acme/bill", |it| it["pending"] == 1);
    service.send("accounts", [subscription("acme", start, &sample::pay_as_you_go())]);
    let mut statement = service.statement(&format!("acme/{start}/final"));
    wait_for_finding("Export failing", true);
    assert!(get(&address, "/metrics").1.contains("metering_export_failing 1"));

    server.start_again();
    let finals = format!(
        "select concat_ws(' ', kind, currency, due, period_start = '{start}', period_end > period_start) from final_statements"
    );
    wait_for_rows("select kind from statements order by kind", &["draft", "final"]);
    wait_for_rows(&finals, &["final USD 3.00 t t"]);
    wait_for_finding("Export failing", false);
    server.stop();
    wait_for_finding("Export failing", true);
    server.start_again();

    statement.due = "2.00".parse().unwrap();
    service.send("statements", [json!(statement)]);
    wait_for_finding("was exported as 3.00 USD", true);
    wait_for_response(&address, "acme/allowance", |it| it["allowed"] == true);
    sql("delete from statements where kind = 'final'");
    wait_for_rows(&finals, &["final USD 2.00 t t"]);
    wait_for_finding("Export failing", false);
    assert!(running.terminate(LIMIT).unwrap().is_success(), "{:#?}", running.lines());
}
