//! The commands of `streams` on a real broker.

#[path = "cli/chapter.rs"]
mod chapter;
#[path = "cli/long_read.rs"]
mod long_read;
#[path = "cli/text.rs"]
mod text;

use serde_json::Value;
use streams_cli::Printed;
use streams_core::TopicPartition;
use streams_core::kafka::group::{GroupTarget, producers_of, write_abort_marker};
use streams_core::kafka::producer::{GroupIdentity, OffsetCommit, TransactionalProducer};
use streams_state::{EpochMetadata, StateDirectory, StateDirectoryConfig, StoreSpec, TaskState};
use streams_testkit::{NewRecord, Transaction, wait_until};
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::{broker, topic, unique};

/// Runs a command, prints its output, and checks its exit code.
fn run_command(line: &str, exit_code: u8) -> String {
    let printed = printed(line);
    println!("$ streams {line}\n{}{}", printed.out, printed.err);
    assert_eq!(printed.exit_code, exit_code, "{line}");
    printed.out + &printed.err
}

fn printed(line: &str) -> Printed {
    let arguments = line.split(' ').chain(["--bootstrap", broker().bootstrap()]);
    streams_cli::ask(arguments, None)
}

fn json(line: &str, exit_code: u8) -> Value {
    serde_json::from_str(&run_command(&format!("{line} --output json"), exit_code)).unwrap()
}

/// The words of the records of partition 0.
fn states(topic: &str) -> Vec<(String, String)> {
    let read = json(&format!("read {topic} --beginning"), 0);
    let records = read["partitions"][0]["records"].as_array().unwrap();
    let word = |record: &Value, field: &str| record[field].as_str().unwrap().to_owned();
    records
        .iter()
        .map(|record| (word(record, "value"), word(record, "state")))
        .collect()
}

#[test]
fn records_show_transaction_state_and_a_blocker_can_be_aborted() {
    let input = topic("read", 1);
    let begin = |id: &str| Transaction::begin(broker().bootstrap(), &unique(id)).unwrap();
    let send = |transaction: &Transaction, value: &str| {
        transaction.send(&input, [NewRecord::new("k", value)]).unwrap();
    };
    let (committed, aborted) = (begin("committed"), begin("aborted"));
    send(&committed, "a");
    send(&aborted, "b");
    committed.commit().unwrap();
    aborted.abort().unwrap();
    wait_until("the markers", LIMIT, || {
        Ok(broker().topics().end_offsets(&input)?[&0] == 4)
    })
    .unwrap();
    let id = unique("holder");
    let holder = Transaction::begin(broker().bootstrap(), &id).unwrap();
    send(&holder, "c");
    broker().produce(&input, [NewRecord::new("k", "d")]).unwrap();

    let pair = |value: &str, state: &str| (value.to_owned(), state.to_owned());
    let expected = [
        pair("a", "committed"),
        pair("b", "aborted"),
        pair("c", "open"),
        pair("d", "committed"),
    ];
    assert_eq!(states(&input), expected);
    let text = run_command(&format!("read {input} --last 3"), 0);
    assert!(
        text.contains("last stable offset 4") && text.contains(&format!("held back by {id}")),
        "{text}"
    );
    let only = json(&format!("read {input} --beginning --isolation committed"), 0);
    assert_eq!(only["partitions"][0]["records"].as_array().unwrap().len(), 1, "{only}");

    assert!(run_command("txn list", 0).contains(&id));
    assert!(run_command(&format!("txn list --topic {input}"), 0).contains(&id));
    assert!(run_command(&format!("txn abort --id {id}"), 0).contains("Nothing was changed"));
    assert_eq!(states(&input)[2], pair("c", "open"));
    assert!(run_command(&format!("txn abort --topic {input} --partition 0 --apply"), 0).contains(&id));
    let is_aborted = || Ok(states(&input)[2] == pair("c", "aborted"));
    wait_until("the marker", LIMIT, is_aborted).unwrap();
    assert!(run_command(&format!("txn list --topic {input}"), 0).contains("no open transactions"));
    assert!(holder.commit().is_err(), "its producer is shut out");
    run_command(&format!("txn abort --id {} --apply", unique("nobody")), 2);
}

/// Tests how `txn abort --topic` aborts a hanging transaction. One cannot be created on purpose, so the coordinator
/// knows this one.
#[test]
fn directly_written_abort_marker_unblocks_the_partition() {
    let input = topic("hanging", 1);
    let holder = Transaction::begin(broker().bootstrap(), &unique("hanging")).unwrap();
    holder.send(&input, [NewRecord::new("k", "a")]).unwrap();
    let (target, partition) = (
        GroupTarget::new(broker().bootstrap(), "cli"),
        TopicPartition::new(&*input, 0),
    );
    let producers = producers_of(&target, &partition).unwrap();
    let open = producers
        .iter()
        .find(|producer| producer.txn_start_offset == 0)
        .unwrap();
    let epoch = i16::try_from(open.producer_epoch).unwrap();
    write_abort_marker(
        &target,
        &partition,
        open.producer_id,
        epoch,
        open.coordinator_epoch.max(0),
    )
    .unwrap();
    assert_eq!(states(&input), [("a".to_owned(), "aborted".to_owned())]);
    let ends = broker().topics().last_stable_offsets(&input).unwrap();
    assert_eq!(ends[&0], 2);
}

/// Offsets of both input partitions in a transaction that is open, as they are much of the time while an application runs.
fn commit_under_way(app: &Local) -> TransactionalProducer {
    let config = [
        ("bootstrap.servers", broker().bootstrap()),
        ("transactional.id", &app.id),
    ];
    let producer =
        TransactionalProducer::new(config.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec()).unwrap();
    let offsets = [0, 1].map(|partition| OffsetCommit {
        topic: app.name("in").to_owned(),
        partition,
        offset: 100,
        leader_epoch: -1,
        metadata: String::new(),
    });
    let nobody = GroupIdentity {
        group_id: app.id.clone(),
        member_id: String::new(),
        member_epoch: -1,
        instance_id: None,
    };
    producer.init_transactions(60_000).unwrap();
    producer.begin().unwrap();
    producer.send_offsets(&offsets, &nobody, 60_000).unwrap();
    producer
}

#[test]
fn commands_show_application_tasks_lag_and_audit_results() {
    let app = Local::new("cli", &[("in", 2), ("out", 2)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.filter(|_, value| value != "lost").to(names.of("out"));
    });
    let of_app = |line: &str| format!("{line} --application-id {}", app.id);
    assert!(run_command(&of_app("lag"), 2).contains("does not exist or has no committed offsets"));
    let streams = app.start_running();
    app.produce("in", &[("a", Some("1"), 1_000), ("b", Some("2"), 2_000)]);
    app.wait_lag_0(&streams, "in");

    let tasks = json(&of_app("tasks"), 0);
    assert_eq!(
        tasks["members"][0]["active"],
        serde_json::json!(["0_0", "0_1"]),
        "{tasks}"
    );
    run_command(&of_app("tasks"), 0);
    assert!(run_command(&of_app("lag --max 0"), 0).contains("has a total lag of 0"));
    let audit = of_app(&format!(
        "audit --in {} --out {} --id value",
        app.name("in"),
        app.name("out")
    ));
    assert!(run_command(&audit, 0).contains("in   2 events, 2 ids"));
    app.produce("in", &[("c", Some("lost"), 3_000)]);
    app.wait_lag_0(&streams, "in");
    stop(&streams);

    app.produce("in", &[("d", Some("4"), 4_000)]);
    let open = commit_under_way(&app);
    let lag = json(&of_app("lag --max 0"), 1);
    assert_eq!(
        (&lag["lag"], &lag["partitions"][0]["oldest_waiting_ms"]),
        (&1.into(), &4_000.into()),
        "{lag}"
    );
    assert_eq!(json(&of_app("tasks"), 1)["members"].as_array().unwrap().len(), 0);
    let found = run_command(&audit, 1);
    assert!(found.contains("MISSING: 1\n  lost (in 1, out 0)"), "{found}");
    assert!(found.contains("events not processed yet: 1"), "{found}");
    broker().produce(app.name("out"), [NewRecord::new("a", "1")]).unwrap();
    assert!(run_command(&audit, 1).contains("TOO MANY: 1\n  1 (in 1, out 2)"));
    open.abort(30_000).unwrap();
}

#[test]
fn reset_application_recounts_its_input_from_the_start() {
    let app = Local::new("reset", &[("in", 1), ("out", 1)], |builder, names| {
        let stream = builder.stream::<String, String>(names.of("in"));
        stream.group_by_key().count("c").to_stream().to(names.of("out"));
    });
    let rows = [("a", Some("x"), 1_000), ("a", Some("y"), 2_000)];
    app.produce("in", &rows);
    let streams = app.start_running();
    app.wait_lag_0(&streams, "in");
    let reset = format!(
        "reset --application-id {} --state-dir {}",
        app.id,
        app.state.path().display()
    );
    assert!(run_command(&reset, 2).contains("has members"));
    stop(&streams);

    let counts = || {
        let records = app.records("out");
        let values = records.iter().map(|record| record.value.clone().unwrap());
        values
            .map(|value| i64::from_be_bytes(value.try_into().unwrap()))
            .collect::<Vec<_>>()
    };
    assert_eq!(counts(), [1, 2]);
    let changelog = app.changelog("c");
    let planned = run_command(&reset, 0);
    assert!(
        planned.contains(&changelog) && planned.contains("local task state): 0_0"),
        "{planned}"
    );
    assert!(
        broker().topics().list().unwrap().contains(&changelog),
        "nothing was changed"
    );
    run_command(&format!("{reset} --apply"), 0);
    let streams = app.start_running();
    app.wait_lag_0(&streams, "in");
    stop(&streams);
    assert_eq!(counts(), [1, 2, 1, 2]);
}

#[test]
fn tasks_command_supports_classic_and_consumer_groups() {
    let app = Local::new("classic-tasks", &[("in", 2)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).for_each(|_, _| {});
    });
    let app = app.with("group.protocol", "classic");
    let streams = app.start_running();
    let tasks = |app: &Local| json(&format!("tasks --application-id {}", app.id), 0);
    let seen = tasks(&app);
    let expected = serde_json::json!(["classic", ["0_0", "0_1"]]);
    assert_eq!(
        serde_json::json!([seen["protocol"], seen["members"][0]["active"]]),
        expected
    );
    stop(&streams);

    let app = Local::new("consumer-tasks", &[("in", 2)], |builder, names| {
        builder.stream::<String, String>(names.of("in")).for_each(|_, _| {});
    });
    let app = app.with_protocol("consumer");
    let streams = app.start_running();
    let seen = tasks(&app);
    assert_eq!(
        (
            &seen["protocol"],
            seen["members"][0]["partitions"].as_array().unwrap().len()
        ),
        (&"consumer".into(), 2)
    );
    stop(&streams);
}

/// No broker is contacted. Windows, sessions and versions have a different layout on disk than in changelogs.
#[test]
fn every_store_kind_is_read_from_disk_while_open() {
    let root = tempfile::tempdir().unwrap();
    let specs = vec![
        StoreSpec::window("hours", 3_600_000, false),
        StoreSpec::session("visits", 3_600_000),
        StoreSpec::versioned("prices", 3_600_000),
        StoreSpec::expiring("codes", 60_000),
    ];
    let directory = StateDirectory::open(StateDirectoryConfig::new(root.path(), "app")).unwrap();
    let mut state = TaskState::open(&directory, "0_3", specs).unwrap();
    let [hours, visits, prices] = ["hours", "visits", "prices"].map(|name| state.store_id(name).unwrap());
    state.window_put(hours, b"a", 3_600_000, Some(b"2")).unwrap();
    state.session_put(visits, b"a", 5, 7, Some(b"3")).unwrap();
    state.version_put(prices, b"a", 10, Some(b"4")).unwrap();
    state.version_put(prices, b"a", 20, Some(b"5")).unwrap();
    state.freeze().unwrap();
    state.apply(&EpochMetadata::default()).unwrap();
    let rows = |store: &str| {
        let folder = root.path().display();
        let rows = json(
            &format!("state --application-id app --state-dir {folder} --store {store} --key a --plain"),
            0,
        );
        let rows = rows["rows"].as_array().unwrap().clone();
        let row = |row: &Value| {
            let [from, to] = ["from_ms", "to_ms"].map(|end| row["row"][end].as_i64());
            (from, to, row["row"]["value"].as_str().unwrap().to_owned())
        };
        rows.iter().map(row).collect::<Vec<_>>()
    };
    assert_eq!(rows("hours"), [(Some(3_600_000), None, "2".to_owned())]);
    assert_eq!(rows("visits"), [(Some(5), Some(7), "3".to_owned())]);
    assert_eq!(
        rows("prices"),
        [(Some(10), Some(20), "4".to_owned()), (Some(20), None, "5".to_owned())]
    );
    assert!(rows("codes").is_empty());
}

#[test]
fn the_doctor_finds_joined_topics_of_different_partition_counts() {
    let orders = topic("orders", 1);
    for (partitions, is_found) in [(2, true), (1, false)] {
        let builder = streams_dsl::StreamsBuilder::new();
        let table = builder.table::<String, String>(&topic("customers", partitions));
        let joined = builder
            .stream::<String, String>(&orders)
            .join_table(&table, |_, _, row: &String| row.clone());
        joined.for_each(|_, _| ());
        let config = streams_dsl::StreamsConfig::new(unique("joined"), broker().bootstrap());
        let config = config
            .group_protocol(streams_dsl::GroupProtocol::Consumer)
            .processing_order(streams_dsl::ProcessingOrder::Arrival);
        let printed = streams_cli::ask(["doctor", "--sample", "0"], Some((&config, &builder.build().unwrap())));
        let found = (printed.out.contains("(partition-counts)"), printed.exit_code);
        assert_eq!(found, (is_found, u8::from(is_found)), "{}{}", printed.out, printed.err);
    }
}
