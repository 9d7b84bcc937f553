//! Probes with an application's own checks.

use streams_core::BoxError;

use super::*;
use crate::{HealthSource, async_trait};

enum Check {
    Passes,
    Fails,
    Hangs,
    Panics,
}

#[async_trait]
impl HealthSource for Check {
    async fn ready(&self) -> Result<(), BoxError> {
        match self {
            Check::Passes => Ok(()),
            Check::Fails => Err("db-7 refuses".into()),
            Check::Hangs => std::future::pending().await,
            Check::Panics => panic!("on purpose"),
        }
    }
}

#[test]
fn bad_check_fails_only_its_probe_and_reasons_need_authorization() {
    let server = StateServer::new()
        .health_source("a", Check::Passes)
        .health_source("b", Check::Hangs)
        .health_source("c", Check::Panics)
        .application("shop", StateServer::new().health_source("d", Check::Fails))
        // The others are done when they are first polled, however slow the machine.
        .check_timeout(Duration::from_millis(1))
        .security(Security::default().bearer_token("secret"))
        .listen_on_loopback(0)
        .unwrap();
    let ask = |path, headers| request(server.address(), path, headers);
    assert_eq!(ask("/ready", ""), (503, "no\n".to_owned()));
    let reasons = "no\nb: no response within 1 ms\nc: the check panicked\nshop/d: db-7 refuses\n";
    assert_eq!(ask("/ready", "Authorization: Bearer secret\r\n").1, reasons);
    assert_eq!((ask("/live", "").0, ask("/started", "").0), (200, 200));
}

#[test]
fn the_runbooks_that_findings_name_exist() {
    let runbooks = include_str!("../../.docs/guide/src/runbooks.md");
    let named: Vec<_> = include_str!("../status/findings.rs").split("Some(\"").skip(1).collect();
    assert!(named.len() > 5);
    for (heading, _) in named.iter().map(|rest| rest.split_once('"').unwrap()) {
        assert!(runbooks.contains(&format!("\n## {heading}\n")), "{heading}");
    }
}
