//! The log cleaner must keep the versions of a versioned store, however old their event times are.

use streams_dsl::lock::TopologyLock;
use streams_dsl::prelude::*;
use streams_dsl::upgrade::Upgrade;
use streams_testkit::{Aging, Kafka, wait_until};
use streams_tests::acls::{Operation, Resource, deny};
use streams_tests::local::{LIMIT, stop};
use streams_tests::unique;

use super::service::{Service, assert_exits, assert_succeeds};
use crate::permissions::{settle, strict_broker};

const LAG: &str = "min.compaction.lag.ms";
/// A day of history and one more, which 0.1.4 sets.
const PLANNED_LAG: &str = "172800000";
const LONGEST_LAG: &str = "9223372036854775807";
/// 2020-01-01T00:00:00Z.
const OLD_MS: i64 = 1_577_836_800_000;

/// Looks up each record in two tables of the same prices. The store `own` sets the lag of 0.1.4 itself.
fn prices_named(builder: &StreamsBuilder, id: &str, store: &str) {
    let prices = builder.stream::<String, Option<String>>(&format!("{id}.side"));
    let kept = prices.to_table(Materialized::named(store).versioned(DAY));
    let own = prices.to_table(Materialized::named("own").versioned(DAY).logging([(LAG, "172800001")]));
    builder
        .stream::<String, String>(&format!("{id}.in"))
        .left_join_table(&kept, |_, _, price| format!("{price:?}"))
        .left_join_table(&own, |_, first, price| format!("{first} {price:?}"))
        .to(&format!("{id}.out"));
}

fn prices(builder: &StreamsBuilder, id: &str) {
    prices_named(builder, id, "prices");
}

fn import_prices(app: &Service) {
    let versions = [("3", 0), ("4", 2_000), ("5", 4_000)];
    app.produce("side", &versions.map(|(price, ms)| ("gb", Some(price), OLD_MS + ms)));
    let streams = app.start();
    app.wait_committed(&streams, "side", 3);
    stop(&streams);
}

fn lag(app: &Service, topic: &str) -> String {
    app.kafka().topics().configs(topic).unwrap().remove(LAG).unwrap()
}

fn wait_for_lag(app: &Service, topic: &str, expected: &str) {
    wait_until(
        &format!("the lag of {topic}"),
        LIMIT,
        || Ok(lag(app, topic) == expected),
    )
    .unwrap();
}

/// Gives the changelog the configs that 0.1.4 has created it with.
fn downgrade(app: &Service) {
    let (topic, configs) = (
        app.changelog("prices"),
        [("cleanup.policy", "compact"), (LAG, PLANNED_LAG)],
    );
    app.kafka().topics().replace_configs(&topic, &configs).unwrap();
    wait_for_lag(app, &topic, PLANNED_LAG);
}

#[test]
fn old_versions_survive_the_log_cleaner_and_a_lost_disk() {
    let kafka: &Kafka = Box::leak(Box::new(Kafka::start(Aging::broker()).unwrap()));
    let service = || {
        let app = Service::on(kafka, &unique("versions"), prices).with_side_topic();
        app.with("topic.min.cleanable.dirty.ratio", "0")
    };
    // The group's leader creates the first changelog, and the coordinator the second.
    for app in [service(), service().with("group.protocol", "streams")] {
        import_prices(&app);
        // The commit marker has the current time, so it has closed the segment of the versions.
        let is_cleaned = || Ok(kafka.collect(&app.changelog("own"))?.len() < 3);
        wait_until("the log cleaner", LIMIT, is_cleaned).unwrap();
        app.wipe();
        app.produce("in", &[("gb", Some("7"), OLD_MS + 1_000)]);
        let streams = app.start();
        app.wait_committed(&streams, "in", 1);
        stop(&streams);
        assert_eq!(app.rows("out")[0].1, r#"Some("3") None"#);
        assert_eq!(kafka.collect(&app.changelog("prices")).unwrap().len(), 3);
        assert!(!app.own("doctor").1.contains(LAG));
    }
}

#[test]
fn the_lag_of_an_existing_changelog_is_raised_within_its_maximum() {
    let app = Service::new(prices).with_side_topic();
    import_prices(&app);
    let topic = app.changelog("prices");
    downgrade(&app);
    stop(&app.start_running());
    wait_for_lag(&app, &topic, LONGEST_LAG);

    let configs = [
        ("cleanup.policy", "compact"),
        (LAG, PLANNED_LAG),
        ("max.compaction.lag.ms", "999000000"),
    ];
    app.kafka().topics().replace_configs(&topic, &configs).unwrap();
    wait_for_lag(&app, &topic, PLANNED_LAG);
    stop(&app.start_running());
    wait_for_lag(&app, &topic, "999000000");
}

#[test]
fn without_alter_configs_a_new_changelog_has_the_lag_and_an_old_one_still_runs() {
    let app = Service::on(strict_broker(), &unique(&unique("denied")), prices).with_side_topic();
    let old = app.changelog("prices");
    assert_exits(app.own("describe --acls"), 0, &format!("AlterConfigs --topic {old}"));
    let new = Service::on(strict_broker(), &unique(&unique("denied")), prices).with_side_topic();
    let configs = [("cleanup.policy", "compact"), (LAG, PLANNED_LAG)];
    app.kafka().create_topic(&old, 1, &configs).unwrap();
    for (app, expected) in [(app, PLANNED_LAG), (new, LONGEST_LAG)] {
        deny(
            app.kafka().bootstrap(),
            Resource::Topic,
            &app.id,
            Operation::AlterConfigs,
        );
        settle(app.kafka());
        import_prices(&app);
        assert_eq!(lag(&app, &app.changelog("prices")), expected);
    }
}

#[test]
fn a_restore_an_upgrade_and_a_reshard_create_changelogs_that_keep_all_versions() {
    let app = Service::new(prices).with_side_topic();
    import_prices(&app);
    downgrade(&app);
    app.savepoint("create");
    app.savepoint("restore --replace --apply");
    assert_eq!(lag(&app, &app.changelog("prices")), LONGEST_LAG);
    assert_ne!(lag(&app, &app.changelog("own")), LONGEST_LAG);

    let app = Service::new(prices).with_side_topic();
    import_prices(&app);
    downgrade(&app);
    let builder = StreamsBuilder::new();
    prices_named(&builder, &app.id, "rates");
    let [old, new] = [app.topology(), builder.build().unwrap()].map(|it| TopologyLock::of(&it).unwrap());
    let upgrade = Upgrade::new(app.config()).from(old).to(new);
    upgrade
        .saved_in(app.state.path().join("offsets"))
        .apply(|_| {})
        .unwrap();
    assert_eq!(lag(&app, &app.changelog("rates")), LONGEST_LAG);

    let app = Service::new(prices).with_side_topic();
    import_prices(&app);
    downgrade(&app);
    crate::reshard::grow(app.name("in"), 2);
    crate::reshard::grow(app.name("side"), 2);
    let id = unique("resharded");
    assert_succeeds(app.own(&format!("reshard --as {id} --apply")));
    assert_eq!(lag(&app, &format!("{id}-prices-changelog")), LONGEST_LAG);
}
