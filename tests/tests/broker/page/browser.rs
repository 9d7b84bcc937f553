//! The status page in a real browser. Screenshots are saved in `tmp/page` in the target directory; the guide uses
//! `billing.png`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use streams_core::topology::nodes_of;
use streams_http::Scope;
use streams_testkit::{Kafka, KafkaOptions, Link, Listener};
use streams_tests::browser::{Browser, Fault, ReverseProxy};
use streams_tests::certificates::Authority;
use usage_billing::data::DataDir;
use usage_billing::feed::{self, Feed};
use usage_billing::run::{self, RunOptions};
use usage_billing::topics::Names;
use usage_billing::{sample_dir, topology};

use super::*;

/// Counts the overlapping boxes in the diagram.
const OVERLAPS: &str =
    "[...document.querySelectorAll('.box')].map((box) => box.getBoundingClientRect()).filter((a, _, all) =>
    all.some((b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom)).length";

fn picture(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("page");
    std::fs::create_dir_all(&folder).unwrap();
    folder.join(name)
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn the_page_draws_the_billing_example_with_its_rates_and_dead_letters() -> Result<()> {
    // Use a dedicated broker, because the example's names have no prefix.
    let kafka = Kafka::start(KafkaOptions::own_broker())?;
    let (names, state) = (Names::with_prefix(""), tempfile::tempdir()?);
    let input = Feed::read(&DataDir::new(sample_dir()), |_| true)?;
    names.create(&kafka)?;
    input.write_tables(&kafka, &names)?;
    let options = RunOptions {
        bootstrap: kafka.bootstrap().to_owned(),
        names: names.clone(),
        state_dir: state.path().to_owned(),
        threads: 2,
        kill_after: None,
        serve: None,
    };
    let topology = topology::build(&names, Arc::new(|| {}))?;
    let nodes = nodes_of(&topology).len();
    let streams = KafkaStreams::new(topology, run::config(&options)?)?;
    let server = StateServer::of(&streams).listen_on_loopback(0)?;
    streams.start()?;

    let browser = Browser::start()?;
    browser.open(&format!("http://{}", server.address()))?;
    browser.wait_for("#summary", "8 of 8")?;
    let mut departures = input.departures.chunks(1_000).cycle();
    let expected = [
        ("#state", "running"),
        (".box.source", r"[1-9].*\/s.*lag \d"),
        (".box.processor", r"aggregate \d+\s+[1-9].*\/s.*monthly"),
        (
            "#errors",
            &*format!(
                r"(deserialization.*{}-\d @ \d+.*{}.*){{2}}",
                names.raw(),
                names.dead_letters()
            ),
        ),
        ("#findings", "Runbook: Poison pill"),
        ("#stores", r"monthly\s+rocksdb\s+2\s+[1-9]"),
        ("#threads", r"1\s+running.*2\s+running"),
    ];
    let shown = wait_until("numbers all over the page", LIMIT, || {
        feed::write(&kafka, &names.raw(), departures.next().unwrap()).unwrap();
        Ok(expected.iter().all(|(at, text)| browser.shows(at, text).unwrap()))
    });
    browser.screenshot(1440, "light", &picture("billing.png"))?;
    shown?;
    assert_eq!(
        browser.evaluate("document.querySelectorAll('[data-node]').length")?,
        nodes
    );
    assert_eq!(browser.evaluate(OVERLAPS)?, 0);
    assert!(!browser.shows("body", "undefined|NaN|object Object")?);

    browser.click("#freeze")?;
    browser.wait_for("#freeze", "frozen")?;
    browser.click(".box.source")?;
    browser.wait_for(".details", "KSTREAM-SOURCE-0000000000.*Lag.*0_0.*0_1")?;
    browser.screenshot(1440, "dark", &picture("dark.png"))?;
    browser.screenshot(390, "light", &picture("phone.png"))?;
    assert_eq!(
        browser.evaluate("document.documentElement.scrollWidth <= innerWidth")?,
        true
    );
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    stop(&streams);
    Ok(())
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn secured_page_shows_restores_failures_and_an_unreachable_server() -> Result<()> {
    let app = app("page-browser");
    feed(&app, 0..10);
    let first = app.start();
    app.wait_committed(&first, "in", 10);
    stop(&first);

    let folder = tempfile::tempdir()?;
    let identity = Authority::new("page").issue("page", &["localhost"]);
    let (certificate, key) = (folder.path().join("page.pem"), folder.path().join("page.key"));
    std::fs::write(&certificate, identity.certificate)?;
    std::fs::write(&key, identity.key)?;
    let streams = app.instance_at(folder.path());
    let server = StateServer::new()
        .application("shop", StateServer::of(&streams))
        .security(Security::default().bearer_token("secret").tls(certificate, key))
        .listen_on_loopback(0)?;

    let browser = Browser::start()?;
    browser.open(&format!("https://{}/shop/status", server.address()))?;
    browser.wait_for("#login", "bearer token")?;
    browser.type_into("#token", "wrong\n")?;
    browser.wait_for("#refused", "rejected")?;
    browser.screenshot(900, "light", &picture("login.png"))?;
    assert!(!browser.shows("body", &app.id)?);
    browser.type_into("#token", "secret\n")?;
    browser.wait_for("#probes", "not started")?;

    let hold = hold_restores(&streams);
    streams.start()?;
    browser.wait_for("#restores", r"0_0.*\d %")?;
    browser.screenshot(1200, "light", &picture("restore.png"))?;
    drop(hold);
    browser.wait_for("#probes", r"^started\s+live\s+ready")?;

    feed(&app, [FATAL]);
    browser.wait_for("#findings .critical", "<img src=x> is no amount")?;
    browser.wait_for("#errors", "thread failed")?;
    assert_eq!(browser.evaluate("document.images.length")?, 0);
    assert!(!browser.shows("body", "undefined|NaN|object Object")?);
    browser.screenshot(1200, "light", &picture("failed.png"))?;

    drop(server);
    browser.wait_for(".stale #offline", "cannot be reached.*The data shown is from")?;
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    Ok(())
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn behind_a_proxy_the_page_asks_for_the_scope_and_survives_bad_responses() -> Result<()> {
    let app = app("page-proxy");
    feed(&app, 0..60);
    app.produce("in", &[("k", Some("bad"), 1)]);
    let streams = app.start();
    app.wait_committed(&streams, "in", 61);
    let tokens = Security::default().scoped_token("reader", &[Scope::Read]);
    let server = StateServer::of(&streams).security(tokens.scoped_token("operator", &[Scope::Operate]));
    let server = server.listen_on_loopback(0)?;
    let (browser, proxy) = (Browser::start()?, ReverseProxy::start(&server.address().to_string())?);

    browser.open(&proxy.url("/status/"))?;
    browser.wait_for("#login", "scope Read.*INSTANCE_TOKEN_READ")?;
    assert!(!browser.shows("#refused", ".")?);
    browser.type_into("#token", "operator\n")?;
    browser.wait_for("#refused", "lacks the scope Read")?;
    assert!(!browser.shows("#offline", ".")?);
    browser.screenshot(900, "light", &picture("scope.png"))?;
    browser.reload()?;
    browser.wait_for("#login", "scope Read")?;
    browser.type_into("#token", "reader\n")?;
    browser.wait_for("#state", "running")?;

    look_up_rows(&browser, &proxy)?;

    browser.click("#freeze")?;
    for (fault, text) in [
        (Fault::Status(502), "not responding .status 502"),
        (Fault::Status(403), "status 403"),
        (Fault::Status(200), "not from the instance"),
        (Fault::Cut, "cannot be reached"),
        (Fault::Hold, "slow to respond"),
    ] {
        let fault = proxy.inject("status.json", fault);
        browser.wait_for(".stale #offline", &format!("{text}.*The data shown is from"))?;
        browser.wait_until("document.title.startsWith('NO RESPONSE')")?;
        assert!(!browser.shows("body", "<html>|bearer token")?);
        drop(fault);
        browser.wait_until("document.title.startsWith('DROPPED RECORDS') && !document.querySelector('.stale')")?;
    }

    let revoked = proxy.inject("status.json", Fault::Status(401));
    browser.wait_for("#refused", "rejected")?;
    assert!(!browser.shows("body", &format!("{}|secret", app.id))?);
    drop(revoked);
    browser.type_into("#token", "reader\n")?;
    browser.wait_for("#findings", "Runbook: Poison pill")?;
    assert!(!browser.shows("#rows", ".")?);

    browser.follow("#findings .warning a")?;
    browser.wait_until("Math.abs(document.getElementById('poison-pill').getBoundingClientRect().top) < 2")?;
    let prose = "[...document.querySelectorAll('p, td')].map((it) => it.innerText)";
    let unrendered = format!(r"{prose}.filter((text) => /`|\*\*|\]\(|<!--|^[#|>]/.test(text))");
    assert_eq!(browser.evaluate(&unrendered)?, json!([]));
    let links = "[...document.querySelectorAll('a[href^=\"#\"]')].map((it) => it.hash.slice(1))";
    let broken = format!("{links}.filter((id) => !document.getElementById(id))");
    assert_eq!(browser.evaluate(&broken)?, json!([]));
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    stop(&streams);
    Ok(())
}

/// The store has a count of 1 for the 30 odd keys from `secret-1` to `secret-59`.
fn look_up_rows(browser: &Browser, proxy: &ReverseProxy) -> Result<()> {
    let look_up = |key: &str| {
        browser.evaluate("document.getElementById('key').value = ''")?;
        browser.type_into("#key", &format!("{key}\n"))
    };
    let has_rows = |rows: usize| {
        browser.wait_until(&format!(
            "document.querySelectorAll('#rows tbody tr').length === {rows}"
        ))
    };
    look_up("")?;
    has_rows(20)?;
    browser.click("#more-rows")?;
    has_rows(30)?;
    look_up("secret-2")?;
    browser.wait_for("#rows", "^counts has no row with the key .secret-2")?;

    let slow = proxy.inject("secret-3", Fault::Hold);
    look_up("secret-3")?;
    slow.wait_for_request()?;
    look_up("secret-5")?;
    browser.wait_for("#rows tbody", r"^secret-5\s+1\s")?;
    drop(slow);
    browser.wait_until("performance.getEntriesByType('resource').some((it) => it.name.includes('secret-3'))")?;
    browser.screenshot(1200, "light", &picture("lookup.png"))?;
    assert!(browser.shows("#rows tbody", "^secret-5")?);

    let failing = proxy.inject("stores/", Fault::Status(504));
    look_up("secret-7")?;
    browser.wait_for("#rows", "^The instance is not responding")?;
    drop(failing);
    look_up("secret-7")?;
    browser.wait_for("#rows", "^Key.*secret-7")
}

#[test]
#[ignore = "run by cargo xtask nightly browser"]
fn nothing_on_the_page_looks_healthy_in_a_broker_outage() -> Result<()> {
    let kafka = Kafka::start(KafkaOptions::own_broker().listener(Listener::new("NET", "PLAINTEXT").proxied()))?;
    kafka.create_topic("in", 1, &[])?;
    kafka.produce("in", [NewRecord::new("k", i64::MAX.to_be_bytes().to_vec())])?;
    let (builder, state) = (streams_dsl::StreamsBuilder::new(), tempfile::tempdir()?);
    let grouped = builder.stream::<String, i64>("in").group_by_key();
    grouped.reduce(|_, new, _| *new, "latest");
    let config = streams_dsl::StreamsConfig::new("outage", kafka.listener("NET").unwrap()).state_dir(state.path());
    let config = config.processing_order(streams_core::config::ProcessingOrder::EventTime);
    let streams = KafkaStreams::new(builder.build()?, config)?;
    let server = StateServer::of(&streams).listen_on_loopback(0)?;
    streams.start()?;
    let (browser, proxy) = (Browser::start()?, ReverseProxy::start(&server.address().to_string())?);
    browser.open(&proxy.url("/"))?;
    browser.wait_for("#summary", r"Lag\s+0\s.*1 of 1.*[1-9]\d* commit")?;
    browser.type_into("#key", "k\n")?;
    browser.wait_for("#rows", &i64::MAX.to_string())?;

    let link = kafka.proxy("NET").unwrap();
    link.set(Link::Silent);
    browser.wait_until("document.title.startsWith('BROKERS UNREACHABLE')")?;
    browser.screenshot(1400, "light", &picture("outage.png"))?;
    assert!(browser.shows("#summary", r"Lag\s+unknown.*0 of 1")?);
    assert!(browser.shows("#tasks", "stalled")? && browser.shows("#threads", "stalled")?);
    assert!(!browser.shows(".good", ".")? && !browser.shows("#tasks, #topology", r"\b0 ms|lag 0")?);

    link.set(Link::Open);
    browser.wait_until("document.title.startsWith('RUNNING')")?;
    browser.wait_for("#summary", r"Lag\s+0\s.*1 of 1")?;
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    stop(&streams);
    Ok(())
}
