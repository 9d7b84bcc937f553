//! The customer page in a real browser. Screenshots are saved in `tmp/page` in the target directory; the README uses
//! `customer.png`.

#[path = "browser/statements.rs"]
mod statements;

use std::path::{Path, PathBuf};

use anyhow::Result;
use streams_tests::browser::{Browser, ReverseProxy};

use super::*;

/// Counts the names in the diagram, and the cells of "Waiting for", that are cut off or out of view.
const UNREADABLE: &str = "[...document.querySelectorAll('.box > span:first-child, #tasks td:nth-child(3)')].filter((it) =>
    it.scrollWidth > it.clientWidth + 1 || it.scrollHeight > it.clientHeight + 2 || it.getBoundingClientRect().right > innerWidth
    ).map((it) => it.innerText)";

/// Lists what must be scrolled sideways.
const TOO_WIDE: &str = "[document.documentElement, ...document.querySelectorAll('.scroll')]
    .filter((it) => it.scrollWidth > it.clientWidth + 1).map((it) => it.id || it.innerText)";

/// Draws a level of 5 that rises by 5 and then falls by 8. The example has no such meter.
const DRAW_SEATS: &str = "void import('./billing/chart.js').then(({ charts }) => {
    const row = (start, quantity) => ({ meter: 'seats', group: {}, start, quantity });
    const usage = { rows: [row('2', '5'), row('4', '-8')], levels: [{ meter: 'seats', group: {}, level: '5' }] };
    document.getElementById('usage').append(...charts(usage, ['1', '2', '3', '4'], (start) => start));
})";

/// Draws two meters whose largest groups differ.
const DRAW_MODELS: &str = "void import('./billing/chart.js').then(({ charts }) => {
    const row = (meter, model, quantity) => ({ meter, group: { model }, start: '1', quantity });
    const rows = [row('in', 'a', '9'), row('in', 'b', '1'), row('out', 'c', '9'), row('out', 'b', '5'), row('out', 'a', '1')];
    document.getElementById('usage').replaceChildren(...charts({ rows, levels: [] }, ['1'], (start) => start));
})";

fn pictures() -> Result<PathBuf> {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("page");
    std::fs::create_dir_all(&folder)?;
    Ok(folder)
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn the_page_shows_a_customer_behind_the_token() -> Result<()> {
    let (service, folder) = (Service::new(), pictures()?);
    let months = Schedule::new("2025-01-01", "UTC", 1, Unit::Month)?;
    let (start, now) = (months.period_of(Time(now_ms() - 65 * DAY_MS)).start, now_ms());
    let recent = sample::calls(Time(start.0 + 58 * DAY_MS)..Time(now), 2);
    let records = [sample::records_from(start, 2, 120), recent].concat();
    for topic in ["accounts", "usage"] {
        let own = records.iter().filter(|record| record.topic == topic);
        broker().produce(&service.topic(topic), own.map(|it| NewRecord::new(&*it.key, &*it.json)))?;
    }
    let cutover = format!("--set=log.time.cutover={}", now_ms() + 1);
    let (_running, address) = service.start("a", |app| app.arg(cutover).env("INSTANCE_TOKEN", "secret"));
    let (mut renamed, mut odd) = (event("customer-1", "renamed", now, 1), event(ODD, "1", now, 1));
    (renamed["data"], odd["data"]["model"]) = (json!({"tokens": 1}), json!(ODD));
    service.send("usage", [odd, renamed]);
    let grant = json!({"customer": "customer-1", "action": "grant", "id": "top-up", "amount": 50});
    let cancel = json!({"customer": "customer-1", "action": "cancel", "at": Time(now + 40 * DAY_MS)});
    let mut plan = sample::pay_as_you_go();
    (plan["name"], plan["fee"], plan["minimum"]) = (json!("scale"), json!(30), json!(200));
    plan["charges"] = json!([
        {"meter": "input_tokens", "price": {"per_unit": "0.0001"}, "pooled": true, "adjust": {"discount_percent": 20}},
        {"meter": "output_tokens", "price": {"per_unit": "0.01"}, "adjust": {"cap": 25}},
        {"meter": "requests", "price": {"per_unit": "0.5"}, "adjust": {"minimum": 5}},
        {"meter": "cloud_cost", "price": {"per_unit": 1}},
    ]);
    service.send(
        "accounts",
        [grant, cancel, subscription("globex", service.last_month, &plan)],
    );
    send_changed_terms(&service, now);
    let [large, mut small, mut cost] = ["1", "2", "3"].map(|id| event("globex", id, now, 307_250));
    small["data"] = json!({"model": "small", "input_tokens": 299_522, "output_tokens": 4_000});
    (cost["type"], cost["data"]) = (json!("cloud_cost"), json!({"cost": "4.773091523297"}));
    service.send("usage", [large, small, cost]);
    // Three events are invalid, and the grant in EUR cannot pay anything.
    broker().wait_until(&service.topic("rejects"), LIMIT, |all| all.len() == 4)?;

    let (browser, proxy) = (Browser::start()?, ReverseProxy::start(&address)?);
    browser.open(&proxy.url("/status"))?;
    browser.wait_for("#login", "bearer token")?;
    browser.type_into("#token", "secret\n")?;
    browser.wait_for("#findings", "Runbook: Rejected usage")?;
    browser.wait_for("#findings", "Runbook: Pending usage")?;
    browser.screenshot(1400, "light", &folder.join("metering.png"))?;
    assert!(browser.shows("#tasks th:nth-child(3)", "Waiting for")?);
    assert_eq!(browser.evaluate(UNREADABLE)?, json!([]));

    browser.click("#pages a")?;
    browser.wait_for(
        "#customers",
        "=<img src=x>.*no subscription.*customer-0.*customer-1.*team.*ending.*globex.*scale.*active.*200.00 USD",
    )?;
    browser.screenshot(1400, "light", &folder.join("customers.png"))?;
    browser.type_into("#customer", "customer-1\n")?;
    for (part, text) in [
        ("#usage", "input_tokens.*model=large.*model=small"),
        ("#bill", r"team.*Fee.*input_tokens.*×.0"),
        (
            "#statements",
            "-01 to [0-9-]+-01, Asia.Kolkata.*Final statement.*Correction 1",
        ),
        (
            "#subscriptions",
            "scheduled.*Cancelled.*current.*team, version 1.*graduated",
        ),
        ("#credits", r"trial.*top-up|top-up.*trial"),
        ("#rejects", "invalid.*renamed from customer-1.*input_tokens"),
    ] {
        browser.wait_for(part, text)?;
    }
    browser.screenshot(1400, "light", &folder.join("customer.png"))?;
    browser.click("#statements a")?;
    browser.wait_for("#lines", "Final statement.*Fee for the period")?;
    assert!(!browser.shows("body", "undefined|NaN|null|object Object")?);
    browser.screenshot(420, "dark", &folder.join("customer-phone.png"))?;
    assert_eq!(browser.evaluate(TOO_WIDE)?, json!([]));
    browser.evaluate(DRAW_SEATS)?;
    browser.wait_for("#usage", "seats.*level")?;
    let heights = "[...document.querySelectorAll('.level .day div')].map((it) => it.style.height)";
    assert_eq!(browser.evaluate(heights)?, json!(["50%", "100%", "100%", "20%"]));
    browser.evaluate(DRAW_MODELS)?;
    browser.wait_for("#usage", "model=c")?;
    let colours =
        "[...document.querySelectorAll('.legend span')].map((it) => it.firstChild.className + it.innerText).join()";
    assert_eq!(
        browser.evaluate(colours)?,
        "series-0model=a,series-1model=b,series-0model=a,series-1model=b,series-2model=c"
    );

    browser.open(&proxy.url("/billing#customer=globex"))?;
    for text in [
        "606,772 units × 0.0001.*60.68.*Discount of 20 %.*-12.14.*Shared among.*48.54.*24.58.*23.96",
        "40.00.*Cap of 25.*-15.00.*25.00.*minimum of 5.*4.00.*Total.*200.00",
        "4.773.*4.7731 units × 1",
    ] {
        browser.wait_for("#bill", text)?;
    }
    browser.wait_for("#subscriptions", "pooled; discount 20 %.*cap 25.*minimum 5")?;
    for (width, name) in [(1400, "calculations.png"), (420, "calculations-phone.png")] {
        browser.screenshot(width, "light", &folder.join(name))?;
        assert_eq!(browser.evaluate(TOO_WIDE)?, json!([]));
    }

    browser.open(&proxy.url("/billing#customer=initech"))?;
    browser.wait_for(
        "#bill",
        r"1 event, each at 2.9 % of its value \+ 0.3, at least 0.5, at most 25",
    )?;
    browser.wait_for("#bill", "the most expensive plan alone would cost.*-10.00")?;
    for text in ["ended.*35 unused", "scheduled.*70", "in EUR.*48"] {
        browser.wait_for("#credits", text)?;
    }
    for (width, name) in [(1400, "bound.png"), (420, "bound-phone.png")] {
        browser.screenshot(width, "light", &folder.join(name))?;
        assert_eq!(browser.evaluate(TOO_WIDE)?, json!([]));
    }

    browser.open(&proxy.url(&format!("/billing#customer={ODD_IN_URL}")))?;
    browser.wait_for("#usage", "model==<img src=x>")?;
    browser.wait_for("#name", "=<img src=x>")?;
    assert_eq!(browser.evaluate("document.images.length")?, 0);
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    browser.open(&proxy.url("/billing#customer=nobody"))?;
    browser.wait_for("#error", "No customer named “nobody”")?;
    browser.evaluate("(sessionStorage.clear(), location.hash = 'customer=customer-0')")?;
    browser.wait_for("#login", "bearer token")?;
    assert!(!browser.shows("#main", ".")?);
    Ok(())
}

/// Adds a customer with a free trial within one package, a percentage, and grants that pay nothing now.
fn send_changed_terms(service: &Service<'_>, now: i64) {
    let percentage = json!({"percent": "2.9", "per_event": "0.30", "min": "0.50", "max": 25});
    for (version, at, discount) in [(1, service.last_month.0, 0), (2, now - 4, 100), (3, now - 2, 0)] {
        let plan = json!({"name": "small", "version": version, "currency": "USD", "charges": [
            {"meter": "input_tokens", "price": {"package": {"size": 100, "price": 10}}, "adjust": {"discount_percent": discount}},
            {"meter": "cloud_cost", "price": {"percentage": percentage}}]});
        let mut command = subscription("initech", Time(at), &plan);
        command["keep_period"] = true.into();
        service.send("accounts", [command]);
    }
    for (amount, field, value) in [
        (35, "expires", json!(Time(now - 7))),
        (70, "starts", json!(Time(now + 9 * DAY_MS))),
        (48, "currency", json!("EUR")),
    ] {
        let mut grant =
            json!({"customer": "initech", "action": "grant", "id": field, "amount": amount, "starts": Time(now - 9)});
        grant[field] = value;
        service.send("accounts", [grant]);
    }
    let mut events = [5, 3, 1, 0].map(|age| event("initech", &age.to_string(), now - age, 20));
    (events[3]["type"], events[3]["data"]) = (json!("cloud_cost"), json!({"cost": "128.74"}));
    service.send("usage", events);
}
