//! The brokers' defaults would delete records of the internal topics.

use std::time::Duration;

use streams_dsl::{Repartitioned, TimeWindows};
use streams_testkit::{Kafka, KafkaOptions, wait_until};
use streams_tests::local::{LIMIT, Local, stop};

#[test]
fn internal_topics_lose_an_inherited_limit_by_size() {
    let options = KafkaOptions::own_broker().setting("log.retention.bytes", "1048576");
    let kafka: &'static Kafka = Box::leak(Box::new(Kafka::start(options).unwrap()));
    let mut app = Local::on(kafka, "inherited-bytes", |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        let grouped = stream.repartition_with(Repartitioned::named("r")).group_by_key();
        let windows = TimeWindows::of(Duration::from_secs(60)).grace(Duration::ZERO);
        grouped.windowed_by(windows).count("c");
    });
    app.topic("in", 1, &[]);
    stop(&app.start_running());
    let limit = |topic: &str| kafka.topics().configs(topic).map(|all| all["retention.bytes"].clone());
    for topic in [app.changelog("c"), format!("{}-r-repartition", app.id)] {
        wait_until(&format!("no limit on {topic}"), LIMIT, || Ok(limit(&topic)? == "-1")).unwrap();
    }
    assert_eq!(limit(app.name("in")).unwrap(), "1048576");
}
