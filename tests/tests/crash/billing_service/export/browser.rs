//! A failing export on the status page, in a real browser behind a proxy.

use std::path::Path;

use anyhow::Result;
use streams_testkit::{Link, Proxy};
use streams_tests::browser::{Browser, ReverseProxy};

use super::*;

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn the_status_page_reports_a_failing_export_and_finds_an_account() -> Result<()> {
    let (service, database) = (Service::new(), Proxy::start()?);
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("page");
    std::fs::create_dir_all(&folder)?;
    database.set(Link::Cut);
    let url = format!("postgres://billing:hunter2@{}/bills", database.address());
    let (_running, address) = service.start("a", |app| {
        let app = app.env("DATABASE_URL", &url).env("INSTANCE_TOKEN_READ", "reader");
        app.env("INSTANCE_TOKEN_EVENTS", "gateway")
    });
    let command = subscription(ODD, service.last_month, &sample::pay_as_you_go());
    service.send("accounts", [command]);

    let (browser, proxy) = (Browser::start()?, ReverseProxy::start(&address)?);
    browser.open(&proxy.url("/status/"))?;
    browser.wait_for("#login", "scope Read")?;
    browser.type_into("#token", "gateway\n")?;
    browser.wait_for("#refused", "lacks the scope Read")?;
    browser.type_into("#token", "reader\n")?;
    browser.wait_for("#findings .critical", "not being exported.*Runbook: Export failing")?;
    browser.wait_for("#state", "export failing.*running")?;
    browser.wait_until("document.title.startsWith('EXPORT FAILING')")?;
    assert!(!browser.shows("body", "hunter2")?);

    service.statement(&format!("{ODD}/{}/final", service.last_month));
    browser.click("#store [value=metering-accounts]")?;
    browser.type_into("#key", &format!("{ODD}\n"))?;
    browser.wait_for("#rows", "=<img src=x>.*pay-as-you-go")?;
    assert_eq!(browser.evaluate("document.images.length")?, 0);
    browser.screenshot(1400, "light", &folder.join("export-failing.png"))?;

    browser.follow("#findings .critical a")?;
    browser.wait_for("#export-failing + p", "cannot export its statements")?;
    browser.open(&proxy.url("/billing/"))?;
    browser.wait_until("location.pathname.endsWith('/billing')")?;
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    Ok(())
}
