//! The status page in a real browser. Screenshots are saved in `tmp/page` in the target directory; the guide uses
//! `billing.png`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use streams_core::topology::nodes_of;
use streams_testkit::{Kafka, KafkaOptions};
use streams_tests::browser::Browser;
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
    browser.wait_for(".stale #offline", "is not responding.*The data shown is from")?;
    assert_eq!(browser.complaints()?, [Value::Null; 0]);
    Ok(())
}
