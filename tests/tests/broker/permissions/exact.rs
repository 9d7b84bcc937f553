//! A principal with exactly the permissions that `describe --acls` prints.

use streams_core::TopicPartition;
use streams_core::kafka::admin::{AdminClient, Isolation, OffsetSpec};
use streams_dsl::{StreamsBuilder, StreamsConfig};
use streams_testkit::wait_until;
use streams_tests::acls::{Rule, create};
use streams_tests::local::{LIMIT, Local, stop, wait_error};
use streams_tests::unique;

use super::{assert_names, settle, strict_broker};

const LOGIN: [(&str, &str); 4] = [
    ("security.protocol", "SASL_PLAINTEXT"),
    ("sasl.mechanism", "PLAIN"),
    ("sasl.username", "app"),
    ("sasl.password", "hunter2"),
];

fn topology(builder: &StreamsBuilder, input: &str, output: &str) {
    let grouped = builder
        .stream::<String, String>(input)
        .group_by(|_, value| value.clone());
    grouped.count("c").to_stream().to(output);
}

fn address() -> String {
    strict_broker().listener("LOGIN").unwrap()
}

fn application() -> Local {
    let mut app = Local::on(strict_broker(), &unique("exact"), |builder, names| {
        topology(builder, names.of("in"), names.of("out"))
    });
    app.topic("in", 1, &[]);
    app.topic("out", 1, &[]);
    let app = app
        .with("bootstrap.servers", &address())
        .with("repartition.purge.interval.ms", "100");
    LOGIN.iter().fold(app, |app, (key, value)| app.with(key, value))
}

/// Returns a command's output in the application's own binary, authenticated as the application.
fn run_command(app: &Local, line: &str) -> String {
    let address = address();
    let named = [
        ("application.id", app.id.as_str()),
        ("bootstrap.servers", &address),
        ("group.protocol", "streams"),
    ];
    let config = StreamsConfig::from_properties(named.into_iter().chain(LOGIN)).unwrap();
    let builder = StreamsBuilder::new();
    topology(&builder, app.name("in"), app.name("out"));
    let printed = streams_cli::ask(line.split(' '), Some((&config, &builder.build().unwrap())));
    assert!(printed.exit_code < 2, "{}{}", printed.out, printed.err);
    printed.out
}

fn printed_rules(app: &Local) -> Vec<Rule> {
    let commands = run_command(app, "describe --acls --principal User:app");
    assert!(commands.contains(&address()), "{commands}");
    commands.lines().flat_map(Rule::of_command).collect()
}

/// Returns the grants that the doctor recommends. It must find no problem with the broker.
fn prescribed(app: &Local) -> Vec<Rule> {
    let findings: Vec<serde_json::Value> = serde_json::from_str(&run_command(app, "doctor --output json")).unwrap();
    assert!(
        findings
            .iter()
            .all(|found| found["rule"] != "version" && found["rule"] != "broker"),
        "{findings:?}"
    );
    let remedies = findings.iter().filter(|found| found["rule"] == "permission");
    remedies
        .flat_map(|found| Rule::of_command(&found["remedy"].as_str().unwrap().replace("NAME", "app")))
        .collect()
}

/// Returns whether only the checks of commits need the permission.
fn is_optional(app: &Local, rule: &Rule) -> bool {
    rule.name == app.name("out") && format!("{:?}", rule.operation) == "Read"
}

fn grant(app: &Local, rules: &[Rule]) {
    create(app.kafka().bootstrap(), rules);
    settle(app.kafka());
}

/// It creates its topics, counts, purges its repartition topic, restores, and continues counting.
fn does_everything(app: &Local) {
    let admin = AdminClient::new(vec![(
        "bootstrap.servers".to_owned(),
        app.kafka().bootstrap().to_owned(),
    )])
    .unwrap();
    let repartition = [TopicPartition::new(format!("{}-c-repartition", app.id), 0)];
    for count in 1..=2 {
        let streams = app.start_running();
        app.produce("in", &[("a", Some("x"), now_ms())]);
        app.kafka()
            .collector()
            .wait_for_count(app.name("out"), count, LIMIT)
            .unwrap();
        let is_purged = || {
            let starts = admin.list_offsets(&repartition, OffsetSpec::Earliest, Isolation::ReadUncommitted, 60_000);
            Ok(starts.is_ok_and(|starts| starts[0].1.offset > 0))
        };
        wait_until("the purge", LIMIT, is_purged).unwrap();
        assert_eq!(prescribed(app), []);
        stop(&streams);
        app.wipe();
    }
    let counts: Vec<String> = app.counts("out").into_iter().map(|row| row.1).collect();
    assert_eq!(counts, ["1", "2"]);
}

fn now_ms() -> i64 {
    std::time::UNIX_EPOCH.elapsed().unwrap().as_millis().try_into().unwrap()
}

#[test]
fn printed_permissions_suffice_and_doctor_reports_each_missing_one() {
    let app = application();
    let (printed, missed) = (printed_rules(&app), prescribed(&app));
    assert_eq!(printed.len(), 11);
    let report = run_command(&app, "doctor");
    for skipped in [
        "Not checked: the retention",
        "Not checked: torn commits and lost markers (needs Read)",
        "Not checked: the brokers' transaction.max.timeout.ms",
    ] {
        assert!(report.contains(skipped), "{report}");
    }
    for rule in printed.iter().filter(|rule| !is_optional(&app, rule)) {
        assert!(missed.iter().any(|missed| rule.covers(missed)), "{rule:?}: {missed:?}");
    }
    grant(&app, &printed);
    does_everything(&app);
}

#[test]
fn printed_permissions_suffice_for_savepoints() {
    let app = application()
        .with("bootstrap.servers", strict_broker().bootstrap())
        .with("security.protocol", "PLAINTEXT");
    let commands = run_command(&app, "describe --acls --savepoints --principal User:app");
    grant(&app, &Vec::from_iter(commands.lines().flat_map(Rule::of_command)));
    app.produce("in", &[("a", Some("x"), now_ms())]);
    let streams = app.start_running();
    app.kafka()
        .collector()
        .wait_for_count(app.name("out"), 1, LIMIT)
        .unwrap();
    let location = tempfile::tempdir().unwrap();
    let savepoint = |command: &str| {
        run_command(
            &app,
            &format!("savepoint {command} --location {}", location.path().display()),
        )
    };
    assert!(savepoint("create").starts_with("Saved"));
    assert_eq!(app.kafka().collect(&format!("{}-savepoints", app.id)).unwrap().len(), 1);
    stop(&streams);
    app.kafka().topics().delete(&app.changelog("c")).unwrap();
    savepoint("restore --replace --apply");
    assert_eq!(app.stored_counts("c")["x"], "1");
}

#[test]
fn an_application_runs_without_read_on_its_output() {
    let app = application();
    let mut rules = printed_rules(&app);
    rules.retain(|rule| !is_optional(&app, rule));
    grant(&app, &rules);
    does_everything(&app);
    let unchecked = format!("torn commits and lost markers (needs Read): {}.", app.name("out"));
    assert!(run_command(&app, "doctor").contains(&unchecked));
}

#[test]
#[ignore = "run by cargo xtask nightly permissions"]
fn printed_permissions_suffice_in_other_groups_as_do_prescribed_ones() {
    for protocol in ["classic", "consumer"] {
        let app = application().with_protocol(protocol);
        grant(&app, &printed_rules(&app));
        does_everything(&app);
    }
    let app = application();
    grant(&app, &prescribed(&app));
    does_everything(&app);
}

#[test]
#[ignore = "run by cargo xtask nightly permissions"]
fn each_printed_permission_is_required_and_reported_when_missing() {
    let mut errors = Vec::new();
    for left_out in 0..printed_rules(&application()).len() {
        let app = application();
        let mut rules = printed_rules(&app);
        let missing = rules.remove(left_out);
        grant(&app, &rules);
        if is_optional(&app, &missing) {
            continue;
        }
        let missed = prescribed(&app);
        let operation = format!("{:?}", missing.operation);
        let needless = missed.iter().filter(|rule| !missing.covers(rule)).count();
        assert!(missed.len() > needless && needless == 0, "{missing:?}: {missed:?}");
        app.produce("in", &[("a", Some("x"), now_ms())]);
        // The application only warns; see `limits`.
        if operation == "DescribeConfigs" && missing.name == app.name("out") {
            continue;
        }
        let error = match &*operation {
            "Delete" => refused_purge(&app),
            _ => wait_error(&app.start()),
        };
        println!("without {missing:?}: {error}");
        errors.push((error, missing.name, operation));
    }
    for (error, resource, operation) in errors {
        assert_names(&error, &[&resource, &format!("--operation {operation}")]);
    }
}

/// A denied purge is only logged and does not stop the application.
fn refused_purge(app: &Local) -> String {
    stop(&app.start_running());
    let mut login = Vec::from(LOGIN.map(|(key, value)| (key.to_owned(), value.to_owned())));
    login.push(("bootstrap.servers".to_owned(), address()));
    let before = [(TopicPartition::new(format!("{}-c-repartition", app.id), 0), 0)];
    let results = AdminClient::new(login).unwrap().delete_records(&before, 60_000);
    results
        .and_then(|mut results| results.remove(0).1)
        .unwrap_err()
        .to_string()
}

#[test]
fn a_denied_trial_fails_and_prints_the_permissions_for_the_next() {
    let (id, address) = (unique("tried"), address());
    let named = [("application.id", id.as_str()), ("bootstrap.servers", &address)];
    let config = StreamsConfig::from_properties(named.into_iter().chain(LOGIN)).unwrap();
    let builder = StreamsBuilder::new();
    topology(&builder, "in", "out");
    let topology = builder.build().unwrap();
    let trial = || streams_cli::ask(["trial"], Some((&config, &topology)));

    let denied = trial();
    assert!(denied.exit_code == 1 && denied.out.contains("untested"), "{denied:?}");
    let commands = denied.out.replace("User:NAME", "User:app");
    let commands = commands.lines().filter(|line| line.contains("kafka-acls.sh"));
    let rules: Vec<Rule> = commands.flat_map(Rule::of_command).collect();
    assert!(
        rules.iter().all(|rule| rule.name == format!("{id}-trial-")),
        "{denied:?}"
    );
    create(strict_broker().bootstrap(), &rules);
    settle(strict_broker());
    let granted = trial();
    assert_eq!(
        (granted.exit_code, granted.out.matches(" works").count()),
        (0, 9),
        "{granted:?}"
    );
}
