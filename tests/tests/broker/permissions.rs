//! Denied permissions: the application stops and reports the missing permission, the resource and the command that
//! grants it.

#[path = "permissions/exact.rs"]
mod exact;
#[path = "permissions/limits.rs"]
mod limits;
#[path = "permissions/outbox.rs"]
mod outbox;

use std::sync::OnceLock;

use streams_dsl::upgrade::Upgrade;
use streams_dsl::{KafkaStreams, StreamsConfig};
use streams_testkit::{Kafka, KafkaOptions, Listener};
use streams_tests::acls::{Operation, Resource, deny, reserve_for_anonymous};
use streams_tests::local::{LIMIT, Local, stop, wait_error, wait_running};
use streams_tests::unique;

/// A broker that allows anonymous clients everything that is not denied, and authenticated clients only what is
/// granted.
pub(crate) fn strict_broker() -> &'static Kafka {
    static BROKER: OnceLock<Kafka> = OnceLock::new();
    BROKER.get_or_init(|| {
        let users = "org.apache.kafka.common.security.plain.PlainLoginModule required user_app=\"hunter2\";";
        let login = Listener::new("LOGIN", "SASL_PLAINTEXT")
            .setting("sasl.enabled.mechanisms", "PLAIN")
            .setting("plain.sasl.jaas.config", users);
        let options = KafkaOptions::own_broker()
            .listener(login)
            .setting(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            )
            .setting("allow.everyone.if.no.acl.found", "true");
        let kafka = Kafka::start(options).unwrap();
        reserve_for_anonymous(kafka.bootstrap());
        settle(&kafka);
        kafka
    })
}

/// Creates a topic after the ACLs. The broker applies both in order, so it knows the ACLs once it lists the topic.
pub(crate) fn settle(kafka: &Kafka) {
    kafka.create_topic(&unique("behind"), 1, &[]).unwrap();
}

/// A counting application that lacks only this permission. `of` derives the resource name from the application id.
fn without(resource: Resource, of: impl Fn(&str) -> String, operation: Operation) -> Local {
    // Rules go by prefixes: with a second suffix no id is the beginning of another.
    let mut app = Local::on(strict_broker(), &unique("denied"), |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    deny(app.kafka().bootstrap(), resource, &of(&app.id), operation);
    settle(app.kafka());
    app
}

fn assert_names(error: &str, words: &[&str]) {
    for word in words {
        assert!(error.contains(word), "{word} is missing: {error}");
    }
    assert!(error.contains("kafka-acls.sh"), "what to type is missing: {error}");
}

fn fails(app: &Local) -> String {
    let streams: KafkaStreams = app.start();
    // Some permissions are needed only when there is work.
    if wait_for_running_or_error(&streams) {
        app.produce("in", &[("a", Some("x"), 1)]);
    }
    wait_error(&streams)
}

fn wait_for_running_or_error(streams: &KafkaStreams) -> bool {
    use streams_dsl::State;
    streams.wait_for(LIMIT, |state| state == State::Running || state.is_final());
    streams.state() == State::Running
}

#[test]
fn denied_input_read_stops_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}.in"), Operation::Read);
    let error = wait_error(&app.start());
    assert_names(&error, &[app.name("in"), "Read"]);
}

#[test]
fn denied_input_describe_stops_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}.in"), Operation::Describe);
    let error = wait_error(&app.start());
    assert_names(&error, &[app.name("in"), "Describe"]);
}

#[test]
fn denied_output_write_stops_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}.out"), Operation::Write);
    let error = fails(&app);
    assert_names(&error, &[app.name("out"), "Write"]);
}

#[test]
fn at_least_once_handler_cannot_drop_unauthorized_writes() {
    let app = without(Resource::Topic, |id| format!("{id}.out"), Operation::Write)
        .with("processing.guarantee", "at_least_once")
        .with("production.exception.handler", "LogAndContinueExceptionHandler");
    let error = fails(&app);
    assert_names(&error, &[app.name("out"), "Write"]);
    let committed = app.kafka().topics().committed_offsets(&app.id, app.name("in")).unwrap();
    assert!(committed.get(&0) < Some(&1), "{committed:?}");
}

#[test]
fn denied_changelog_write_stops_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}-c-changelog"), Operation::Write);
    let error = fails(&app);
    assert_names(&error, &[&app.changelog("c"), "Write"]);
}

#[test]
fn denied_changelog_read_stops_the_restore_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}-c-changelog"), Operation::Read);
    let streams = app.start();
    wait_running(&streams);
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    app.wipe();
    let error = wait_error(&app.start());
    assert_names(&error, &[&app.changelog("c"), "Read"]);
}

#[test]
fn denied_changelog_describe_configs_stops_with_a_clear_error() {
    let app = without(
        Resource::Topic,
        |id| format!("{id}-c-changelog"),
        Operation::DescribeConfigs,
    );
    let error = wait_error(&app.start());
    assert_names(&error, &[&app.changelog("c"), "DescribeConfigs"]);
}

#[test]
fn denied_transactional_id_stops_with_a_clear_error() {
    let app = without(Resource::TransactionalId, str::to_owned, Operation::Write);
    let error = wait_error(&app.start());
    assert_names(&error, &[&app.id, "Write", "transactional id"]);
}

#[test]
fn denied_group_read_stops_with_a_clear_error() {
    let app = without(Resource::Group, str::to_owned, Operation::Read);
    let error = wait_error(&app.start());
    assert_names(&error, &[&app.id, "Read", "group"]);
}

#[test]
fn denied_group_delete_stops_an_upgrade_without_loss() {
    let app = without(Resource::Group, str::to_owned, Operation::Delete);
    let streams = app.start_running();
    app.produce("in", &[("a", Some("x"), 1)]);
    app.wait_committed(&streams, "in", 1);
    stop(&streams);
    let folder = tempfile::tempdir().unwrap();
    let config = StreamsConfig::new(&app.id, app.kafka().bootstrap());
    let upgrade = Upgrade::new(config).saved_in(folder.path().join("offsets.json"));
    let error = upgrade.apply(|_| {}).unwrap_err().to_string();
    assert_names(&error, &[&app.id, "Delete"]);
    let committed = app.kafka().topics().committed_offsets(&app.id, app.name("in")).unwrap();
    assert!(committed.get(&0) >= Some(&1), "{committed:?}");
}

#[test]
fn denied_internal_topic_creation_stops_with_a_clear_error() {
    let app = without(Resource::Topic, |id| format!("{id}-c-changelog"), Operation::Create);
    // A cluster permission applies to every topic, so it must match.
    deny(
        app.kafka().bootstrap(),
        Resource::Cluster,
        "kafka-cluster",
        Operation::Create,
    );
    let error = wait_error(&app.start());
    assert_names(&error, &[&app.changelog("c"), "Create"]);
}
