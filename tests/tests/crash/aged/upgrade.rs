//! The current code continues applications that ran on 0.1.3 and have aged since.

use std::path::Path;

use streams_testkit::{Aging, ChildApp};
use tempfile::TempDir;

use super::service::{Kind, Service, UPGRADED};
use super::{MARKERS, compacted_topics, start_broker};
use crate::compatibility::application::{Application, LATER_EVENTS, STORED_EVENTS, config, in_order};

fn release(name: &str) -> ChildApp {
    let directory = std::env::var_os("RELEASE_PROGRAMS").expect("run `cargo xtask nightly release-upgrade`");
    ChildApp::new(Path::new(&directory).join(format!("{name}-92ef3085")))
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn billing_continues() {
    for markers in MARKERS {
        let mut service = Service::new(Kind::Billing);
        service.run_and_age(release("release-billing"), markers);
        for disk in ["a", "empty"] {
            let mut instance = service.start(service.program().env(UPGRADED, "1"), disk);
            service.round(&mut instance);
            instance.stop();
        }
    }
}

#[test]
#[ignore = "run by cargo xtask nightly release-upgrade"]
fn every_kind_of_store_continues() {
    let kafka = &start_broker();
    // Returns the results after the upgrade.
    let upgrade = |id: &str, aging: Option<Aging>, disk: &str| {
        let (app, disks) = (Application { kafka, id }, TempDir::new().unwrap());
        app.create_topics(1);
        app.produce(STORED_EVENTS);
        let program = release("release")
            .args(["run", id, kafka.bootstrap()])
            .arg(disks.path().join("kept"));
        let mut old = program.args(["classic", "event_time"]).start().unwrap();
        app.wait_until_idle(|| assert_eq!(old.exit().unwrap(), None, "{:#?}", old.lines()));
        old.kill().unwrap();
        if let Some(aging) = aging {
            let mut compacted = compacted_topics(kafka);
            // The versioned store's history is protected by its `min.compaction.lag.ms`.
            compacted.retain(|topic| topic.starts_with(id) && *topic != app.topic("rates-changelog"));
            aging
                .compact(compacted)
                .cut([app.topic("events"), app.topic("results")])
                .apply(kafka)
                .unwrap();
        }
        let earlier = kafka.collect(&app.topic("results")).unwrap().len();
        app.produce(LATER_EVENTS);
        let config = config(id, kafka.bootstrap(), &disks.path().join(disk), "classic");
        app.run_until_idle(in_order(config, Some("event_time")));
        let mut results = app.results(earlier);
        // The TTL store expires rows by a stream time that the foreign-key join's responses advance on arrival.
        results.retain(|key, _| !key.starts_with("previous "));
        results
    };
    let expected = upgrade("young", None, "kept");
    assert_eq!(
        expected["total c0"].last().unwrap(),
        "Some(Total { events: 13, cents: 546 })"
    );
    for (markers, disk) in MARKERS.into_iter().zip(["kept", "empty"]) {
        assert_eq!(
            upgrade(disk, Some(Aging::default().markers(markers)), disk),
            expected,
            "{markers:?}"
        );
    }
}
