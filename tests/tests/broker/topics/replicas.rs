//! The replicas of internal topics on a cluster whose default is one.

use streams_core::kafka::admin::AdminClient;
use streams_testkit::{KafkaCluster, KafkaOptions};
use streams_tests::local::{Local, stop};

const TIMEOUT_MS: u64 = 30_000;

#[test]
fn internal_topics_get_a_replica_on_each_broker_unless_the_factor_is_set() {
    let cluster = KafkaCluster::start(2, KafkaOptions::default()).unwrap();
    let kafka = Box::leak(Box::new(cluster.as_external()));
    let admin = AdminClient::new(vec![("bootstrap.servers".to_owned(), cluster.bootstrap().to_owned())]).unwrap();
    for (protocol, factor, expected) in [("classic", "-1", 2), ("streams", "-1", 2), ("classic", "1", 1)] {
        let app = Local::on(kafka, "replicas", |builder, names| {
            let stream = builder.stream::<String, String>(names.of("in"));
            stream.group_by(|_, value| value.clone()).count("counts");
        });
        let mut app = app.with_protocol(protocol).with("replication.factor", factor);
        app.topic("in", 1, &[]);
        app.produce("in", &[("a", Some("x"), 0)]);
        let streams = app.start();
        app.wait_committed(&streams, "in", 1);
        stop(&streams);
        let names = [
            "counts-changelog",
            "counts-repartition",
            "dropped-records",
            "committed-offsets",
        ];
        let names = names.map(|name| format!("{}-{name}", app.id));
        let described = admin.describe_topics(&names.each_ref().map(String::as_str), TIMEOUT_MS);
        for (name, topic) in described.unwrap() {
            assert_eq!(topic.unwrap().replicas[0].assigned, expected, "{protocol}: {name}");
        }
    }
}
