//! Corrected periods, the search, and slow and failing responses.

use streams_tests::browser::Fault;

use super::*;

const ZOE: &str = "Zoe\u{308}";
/// Whether the top of the statement is in the window.
const IS_IN_VIEW: &str =
    "(({ top }) => top >= 0 && top < innerHeight)(document.getElementById('lines').getBoundingClientRect())";
/// Lists what must be scrolled up or down inside the page.
const TOO_HIGH: &str = "[...document.querySelectorAll('.scroll')].filter((it) => it.scrollHeight > it.clientHeight + 1).map((it) => it.id)";

/// Gives `acme` a final statement of 20.00 with a correction of 9.00, a change of plan, and events that are not billed.
fn send_history(service: &Service<'_>, address: &str) {
    let (now, start) = (now_ms(), service.last_month);
    let plan = |name: &str, fee: i64| {
        json!({"name": name, "version": 1, "currency": "USD", "fee": fee,
            "charges": [{"meter": "input_tokens", "price": {"per_unit": "0.001"}}]})
    };
    let first = event("acme", "first", now - 20 * DAY_MS, 20_000);
    service.send("usage", [first.clone()]);
    wait_for_response(address, "acme/bill", |it| it["pending"] == 1);
    let grant = json!({"customer": "acme", "action": "grant", "id": ODD, "amount": 7, "starts": start});
    service.send("accounts", [grant]);
    wait_for_response(address, "acme/bill", |it| it["grants"][0].is_object());
    let names = ["acme", ZOE, "..", "large"];
    service.send(
        "accounts",
        names.map(|name| subscription(name, start, &plan("basic", 0))),
    );
    wait_for_response(address, "acme/periods", |it| it["periods"][0]["total"] == "20.00");

    let mut change = subscription("acme", Time(now - now % DAY_MS - 3 * DAY_MS), &plan("pro", 62));
    change["keep_period"] = true.into();
    let later = subscription("later", Time(now + 40 * DAY_MS), &plan("basic", 0));
    service.send("accounts", [change, later]);
    let mut conflict = first.clone();
    conflict["data"]["input_tokens"] = json!(1);
    let (late, ahead) = (
        event("acme", "late", now - 20 * DAY_MS, 9_000),
        event("acme", ODD, now + DAY_MS, 1),
    );
    service.send("usage", [late, first, conflict, ahead]);
    service.send(
        "usage",
        (0..1_600).map(|model| {
            let mut event = event("large", &model.to_string(), now, 1_000);
            event["data"]["model"] = json!(format!("model-{model}"));
            event
        }),
    );
    wait_for_response(address, "acme/periods", |it| it["periods"][0]["total"] == "29.00");
    wait_for_response(address, "large/bill", |it| it["periods"][0]["total"] == "1600.00");
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn the_page_explains_corrections_and_survives_failures() -> Result<()> {
    let (service, folder) = (Service::new(), pictures()?);
    let (_running, address) = service.start("a", |app| app.env("INSTANCE_TOKEN", "secret"));
    send_history(&service, &address);
    let (browser, proxy) = (Browser::start()?, ReverseProxy::start(&address)?);
    browser.open(&proxy.url("/billing#customer=acme"))?;
    browser.wait_for("#login", "bearer token")?;
    browser.type_into("#token", "secret\n")?;
    for (part, text) in [
        (
            "#statements",
            r"and 1 correction.*29.00.*7.00.*22.00 USD.*Issued 20.*20.00.*1 late event.*\+9.00",
        ),
        (
            "#bill",
            "basic, version 1, until .*pro, version 1, from .*Fee from .*: 62 × .* days.*Due so far",
        ),
        ("#rejects", "=<img src=x>.ü from acme"),
        (
            "#rejects",
            "its time, 20[0-9-]+ [0-9:]+, is more than 5 minutes after it was sent, at 20[0-9-]+ [0-9:]+;",
        ),
        ("#rejects", "conflict.*first from acme.*offset"),
        ("#duplicates", "first from acme.*counts once"),
    ] {
        browser.wait_for(part, text)?;
    }
    open_statements(&browser, &proxy)?;
    for (width, device) in [(1400, "desktop"), (420, "phone")] {
        for scheme in ["light", "dark"] {
            browser.screenshot(width, scheme, &folder.join(format!("corrected-{device}-{scheme}.png")))?;
            assert_eq!(
                [browser.evaluate(TOO_WIDE)?, browser.evaluate(TOO_HIGH)?],
                [json!([]), json!([])]
            );
        }
    }
    assert_eq!(browser.evaluate("document.images.length")?, 0);
    assert!(!browser.shows("body", "undefined|NaN|null|object Object")?);

    // One part fails, and the others are still shown.
    let failure = proxy.inject("/rejects", Fault::Status(502));
    browser.reload()?;
    browser.wait_for("#rejects", "not responding.*Try again")?;
    browser.wait_for("#lines", "Correction 1")?;
    browser.screenshot(1400, "light", &folder.join("failed-part.png"))?;
    drop(failure);
    browser.click("#rejects button")?;
    browser.wait_for("#duplicates", "first from acme")?;

    search(&browser)?;
    browser.screenshot(420, "dark", &folder.join("unknown-phone.png"))?;

    browser.open(&proxy.url("/billing#customer=large"))?;
    browser.wait_for("#bill", "added up by charge")?;
    browser.click("#bill a")?;
    browser.wait_for(
        "#lines",
        "Page 1 of .*model=model-0.*1,000 units × 0.001.*Total of all pages.*1,600.00",
    )?;
    browser.click("#lines .scroll + .pager a")?;
    browser.wait_for("#lines", "Page 2 of ")?;
    browser.wait_until(IS_IN_VIEW)?;
    assert_eq!(browser.evaluate(TOO_HIGH)?, json!([]));

    // A token that stops working takes the customer's data with it.
    browser.evaluate("sessionStorage.setItem(sessionStorage.key(0), 'revoked')")?;
    browser.click("#lines .pager a")?;
    browser.wait_for("#login", "rejected")?;
    assert_eq!(
        browser.evaluate("document.body.textContent.includes('1,600.00')")?,
        false
    );
    browser.type_into("#token", "secret\n")?;
    browser.wait_for("#lines", "Page 1 of ")?;
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    Ok(())
}

/// Ends with the correction open.
fn open_statements(browser: &Browser, proxy: &ReverseProxy) -> Result<()> {
    let [last, correction] = ["final", "correction-1"].map(|name| format!("[data-statement$='/{name}']"));
    let slow = proxy.inject("correction-1", Fault::Hold);
    browser.click(&correction)?;
    slow.wait_for_request()?;
    browser.wait_for("#lines", "Loading")?;
    browser.click(&last)?;
    browser.wait_for(
        "#lines",
        "Final statement.*20,000 units × 0.001.*the grant =<img src=x>.*-7.00.*Due.*13.00",
    )?;
    drop(slow);
    browser.wait_until("performance.getEntriesByType('resource').some((it) => it.name.includes('correction-1'))")?;
    browser.wait_for("[aria-current]", "Final statement")?;
    assert!(!browser.shows("#lines", "Correction 1")?);

    let cut = proxy.inject("correction-1", Fault::Cut);
    browser.click(&correction)?;
    browser.wait_for("#lines", "cannot be reached")?;
    browser.wait_until(IS_IN_VIEW)?;
    assert!(!browser.shows("#lines", "Final statement")?);
    drop(cut);
    browser.click("#lines button")?;
    let steps = "Correction 1.*22.00 USD is due.*29,000 units × 0.001.*29.00.*Already billed.*-20.00.*9.00";
    browser.wait_for("#lines", steps)?;
    assert!(!browser.shows("[role=alert]", ".")?);
    browser.reload()?;
    browser.wait_for("#lines", steps)?;
    browser.wait_for("[aria-current]", "Correction 1")
}

/// Ends with an unknown customer.
fn search(browser: &Browser) -> Result<()> {
    let look_up = |text: &str| {
        browser.evaluate("document.getElementById('customer').value = ''")?;
        browser.type_into("#customer", &format!("{text}\n"))
    };
    for (typed, name, state) in [
        ("zoë", ZOE, "within"),
        ("acme ", "acme", "within"),
        ("..", "..", "within"),
        ("LATER", "later", "starts 20"),
    ] {
        look_up(typed)?;
        browser.wait_until(&format!("document.title === {}", json!(name)))?;
        browser.wait_for("#state", state)?;
    }
    look_up("La")?;
    browser.wait_for("#customers", "large.*1,600.00 USD.*later.*scheduled")?;
    look_up("acne")?;
    browser.wait_for("#error", "No customer named “acne”")?;
    browser.wait_for("#customers", "acme.*USD")
}
