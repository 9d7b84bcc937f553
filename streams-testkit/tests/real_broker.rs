//! The testkit on a real broker. Without Java or Maven these tests fail, and the message says what to install.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::indexing_slicing, clippy::panic)]

use std::io::{BufRead as _, Write as _};
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::time::Duration;

use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::producer::{BaseProducer, Producer as _};
use rdkafka::{ClientConfig, Offset, TopicPartitionList};
use streams_testkit::{
    Backlog, ChildApp, Collector, Error, Isolation, Kafka, KafkaOptions, NewRecord, Record, Topics, Transaction,
    is_child_of_test, latest_by_key, wait_until,
};

const LIMIT: Duration = Duration::from_secs(60);

fn start(options: KafkaOptions) -> Kafka {
    Kafka::start(options).unwrap_or_else(|error| panic!("{error}"))
}

/// For the tests that leave the broker as it is.
fn shared() -> &'static Kafka {
    static SHARED: OnceLock<Kafka> = OnceLock::new();
    SHARED.get_or_init(|| start(KafkaOptions::default()))
}

fn values(records: &[Record]) -> Vec<String> {
    records.iter().map(Record::value_text).collect()
}

#[test]
fn produced_records_are_collected_with_all_fields() {
    let kafka = shared();
    let topic = format!("parts-{}", std::process::id());
    kafka.create_topic(&topic, 2, &[("cleanup.policy", "compact")]).unwrap();
    let full = NewRecord::new("k", "v")
        .at(1_356_998_400_000)
        .header("h", "1")
        .header("h", "2")
        .null_header("n");
    let positions = kafka
        .produce(
            &topic,
            [
                full.partition(1),
                NewRecord::tombstone("k").at(7).partition(1),
                NewRecord::new("k2", "").at(8).partition(0),
            ],
        )
        .unwrap();
    assert_eq!(positions, [(1, 0), (1, 1), (0, 0)]);

    let records = kafka.collect(&topic).unwrap();
    let header = |name: &str, value: Option<&str>| (name.to_owned(), value.map(Into::into));
    let expected = [
        Record {
            partition: 0,
            offset: 0,
            timestamp: 8,
            key: Some(b"k2".to_vec()),
            value: Some(Vec::new()),
            headers: Vec::new(),
        },
        Record {
            partition: 1,
            offset: 0,
            timestamp: 1_356_998_400_000,
            key: Some(b"k".to_vec()),
            value: Some(b"v".to_vec()),
            headers: vec![header("h", Some("1")), header("h", Some("2")), header("n", None)],
        },
        Record {
            partition: 1,
            offset: 1,
            timestamp: 7,
            key: Some(b"k".to_vec()),
            value: None,
            headers: Vec::new(),
        },
    ];
    assert_eq!(records, expected);
    assert_eq!(latest_by_key(&records).len(), 1);

    let topics = kafka.topics();
    assert_eq!(topics.partitions(&topic).unwrap(), 2);
    assert_eq!(topics.end_offsets(&topic).unwrap(), [(0, 1), (1, 2)].into());
    let configs = topics.configs(&topic).unwrap();
    assert_eq!(configs["cleanup.policy"], "compact");
    assert!(topics.committed_offsets("nobody", &topic).unwrap().is_empty());
    topics.delete(&topic).unwrap();
    assert!(matches!(kafka.collect(&topic), Err(Error::Client { .. })));
}

#[test]
fn keys_go_to_the_partitions_that_javas_partitioner_chooses() {
    let kafka = shared();
    let topic = format!("murmur2-{}", std::process::id());
    kafka.create_topic(&topic, 1_000, &[]).unwrap();
    // murmur2 of these keys in org.apache.kafka.common.utils.UtilsTest, made positive, modulo 1,000 partitions.
    let known = [
        ("21", -973_932_308_i32),
        ("foobar", -790_332_482),
        ("a-little-bit-long-string", -985_981_536),
    ];
    let records = known.map(|(key, _)| NewRecord::new(key, "v"));
    let positions = kafka.produce(&topic, records).unwrap();
    let expected = known.map(|(_, hash)| (hash & 0x7fff_ffff) % 1_000);
    assert_eq!(
        positions.iter().map(|(partition, _)| *partition).collect::<Vec<_>>(),
        expected
    );
}

#[test]
fn aborted_and_undecided_records_are_not_collected() {
    let kafka = shared();
    let topic = format!("transactions-{}", std::process::id());
    kafka.create_topic(&topic, 1, &[]).unwrap();
    let begin = |name: &str| Transaction::begin(kafka.bootstrap(), &format!("{topic}-{name}")).unwrap();

    let aborted = begin("a");
    aborted.send(&topic, [NewRecord::new("k", "aborted")]).unwrap();
    aborted.abort().unwrap();
    // The end is now an abort marker after an aborted record: the collector must come to an end all the same.
    assert!(kafka.collect(&topic).unwrap().is_empty());

    let committed = begin("c");
    committed.send(&topic, [NewRecord::new("k", "committed")]).unwrap();
    committed.commit().unwrap();

    let open = begin("o");
    open.send(&topic, [NewRecord::new("k", "open")]).unwrap();
    kafka
        .produce(&topic, [NewRecord::new("k", "plain, behind the open one")])
        .unwrap();

    assert_eq!(values(&kafka.collect(&topic).unwrap()), ["committed"]);
    let all = Collector::new(kafka.bootstrap()).isolation(Isolation::ReadUncommitted);
    assert_eq!(
        values(&all.collect(&topic).unwrap()),
        ["aborted", "committed", "open", "plain, behind the open one"]
    );
    // Records and markers: aborted 0, marker 1, committed 2, marker 3, open 4, plain 5.
    let topics = kafka.topics();
    assert_eq!(topics.last_stable_offsets(&topic).unwrap(), [(0, 4)].into());
    assert_eq!(topics.end_offsets(&topic).unwrap(), [(0, 6)].into());

    open.commit().unwrap();
    let seen = kafka.wait_until(&topic, LIMIT, |records| records.len() == 3).unwrap();
    assert_eq!(values(&seen), ["committed", "open", "plain, behind the open one"]);
}

/// By default, the transaction of a killed application stays open for up to 40 s.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_offset_reads_wait_for_an_abandoned_transaction() {
    let kafka = shared();
    let name = format!("abandoned-{}", std::process::id());
    kafka.create_topic(&name, 1, &[]).unwrap();
    kafka.produce(&name, vec![NewRecord::new("k", "v"); 3]).unwrap();

    let config = || ClientConfig::new().set("bootstrap.servers", kafka.bootstrap()).clone();
    let consumer: BaseConsumer = config().set("group.id", &name).create().unwrap();
    let producer: BaseProducer = config()
        .set("transactional.id", &name)
        .set("transaction.timeout.ms", "40000")
        .create()
        .unwrap();
    let begin_with_offset = |offset| {
        let mut offsets = TopicPartitionList::new();
        offsets.add_partition_offset(&name, 0, Offset::Offset(offset)).unwrap();
        let group = consumer.group_metadata().unwrap();
        producer.begin_transaction().unwrap();
        producer.send_offsets_to_transaction(&offsets, &group, LIMIT).unwrap();
    };
    producer.init_transactions(LIMIT).unwrap();
    begin_with_offset(1);
    producer.commit_transaction(LIMIT).unwrap();
    begin_with_offset(3);

    let (committed, remaining) = std::thread::scope(|scope| {
        let remaining = scope.spawn(|| Backlog::open(kafka.bootstrap(), &name, [&name])?.remaining());
        (
            kafka.topics().committed_offsets(&name, &name),
            remaining.join().unwrap(),
        )
    });
    assert_eq!(
        (
            committed.map_err(|error| error.to_string()),
            remaining.map_err(|error| error.to_string())
        ),
        (Ok([(0, 1)].into()), Ok(2))
    );
}

#[test]
fn record_wait_timeout_names_the_topic() {
    let kafka = shared();
    let topic = format!("patience-{}", std::process::id());
    kafka.create_topic(&topic, 1, &[]).unwrap();
    let limit = Duration::from_millis(300);
    let error = kafka.collector().wait_for_count(&topic, 1, limit).unwrap_err();
    let text = error.to_string();
    assert!(matches!(error, Error::Timeout { .. }), "{text}");
    assert!(text.contains(&topic) && text.contains("saw no record"), "{text}");
}

#[test]
fn data_and_address_survive_a_stop_and_a_kill() {
    let mut kafka = start(KafkaOptions::own_broker());
    let bootstrap = kafka.bootstrap().to_owned();
    kafka.create_topic("kept", 1, &[]).unwrap();
    kafka.produce("kept", [NewRecord::new("k", "before the stop")]).unwrap();

    kafka.stop().unwrap();
    assert_eq!(kafka.pid(), None);
    kafka.restart().unwrap();
    assert_eq!(kafka.bootstrap(), bootstrap);
    assert_eq!(values(&kafka.collect("kept").unwrap()), ["before the stop"]);

    kafka.produce("kept", [NewRecord::new("k", "before the kill")]).unwrap();
    kafka.kill().unwrap();
    kafka.restart().unwrap();
    assert_eq!(
        values(&kafka.collect("kept").unwrap()),
        ["before the stop", "before the kill"]
    );

    kafka.pause().unwrap();
    let limit = Duration::from_millis(500);
    assert!(kafka.wait_ready(limit).is_err(), "a paused broker answers");
    kafka.resume().unwrap();
    kafka.wait_ready(LIMIT).unwrap();
}

#[test]
fn configured_data_directory_is_kept_and_reusable() {
    let folder = tempfile::tempdir().unwrap();
    let options = || KafkaOptions::own_broker().data_dir(folder.path());
    let first = start(options());
    first.create_topic("kept", 3, &[]).unwrap();
    drop(first);
    let second = start(options());
    assert_eq!(second.topics().partitions("kept").unwrap(), 3);
    assert_eq!(second.data_dir().unwrap(), folder.path().canonicalize().unwrap());
}

#[test]
fn concurrent_brokers_are_independent() {
    let (one, two) = std::thread::scope(|scope| {
        let one = scope.spawn(|| start(KafkaOptions::own_broker()));
        let two = start(KafkaOptions::own_broker());
        (one.join().unwrap(), two)
    });
    assert_ne!(one.bootstrap(), two.bootstrap());
    one.create_topic("mine", 1, &[]).unwrap();
    assert!(one.topics().list().unwrap().contains(&"mine".to_owned()));
    assert!(!two.topics().list().unwrap().contains(&"mine".to_owned()));
}

#[test]
fn broker_applies_settings_and_reports_invalid_ones_with_its_log() {
    let kafka = start(KafkaOptions::own_broker().setting("log.retention.ms", "123456"));
    kafka.create_topic("t", 1, &[]).unwrap();
    assert_eq!(kafka.topics().configs("t").unwrap()["retention.ms"], "123456");
    // A misspelt topic is an error.
    assert!(kafka.produce("no-such-topic", [NewRecord::new("k", "v")]).is_err());
    drop(kafka);

    let error = Kafka::start(KafkaOptions::own_broker().setting("num.io.threads", "none")).unwrap_err();
    let text = error.to_string();
    assert!(matches!(error, Error::BrokerStart { .. }), "{text}");
    assert!(text.contains("num.io.threads"), "{text}");
    let Error::BrokerStart { log, .. } = error else {
        panic!("checked above")
    };
    assert!(log.is_file(), "the log that the error names is there to be read");
    std::fs::remove_dir_all(log.parent().unwrap()).unwrap();
}

#[test]
fn port_in_use_fails_the_start_with_its_number() {
    let listener = std::net::TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let port = listener.local_addr().unwrap().port();
    let error = Kafka::start(KafkaOptions::own_broker().port(port)).unwrap_err();
    assert!(error.to_string().contains(&format!("port {port} is in use")), "{error}");
}

#[test]
fn broker_binary_produces_typed_lines_and_prints_topic_records() {
    let mut program = Command::new(env!("CARGO_BIN_EXE_broker"))
        .args(["--port", "0", "usage:2", "invoices"])
        .args(["--log-time", "prices", "--log-time", "calls"])
        .env_remove("KAFKA_BOOTSTRAP")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let (mut typed, output) = (program.stdin.take().unwrap(), program.stdout.take().unwrap());
    let (sender, lines) = std::sync::mpsc::channel();
    std::thread::spawn(move || {
        let lines = std::io::BufReader::new(output).lines().map_while(Result::ok);
        lines.for_each(|line| drop(sender.send(line)));
    });
    let next = || lines.recv_timeout(Duration::from_secs(180)).unwrap();
    let first = next();
    let address = first
        .strip_prefix("Kafka is at ")
        .and_then(|rest| rest.strip_suffix(". Press Ctrl-C to stop."));
    let address = address.unwrap_or_else(|| panic!("{first}"));
    assert_eq!(next(), "To write a record: TOPIC KEY VALUE");
    let topics = Topics::new(address);
    assert_eq!(topics.partitions("usage").unwrap(), 2);
    for line in [r#"usage web {"bytes": 7}"#, "invoices web"] {
        typed.write_all(format!("{line}\n").as_bytes()).unwrap();
        let shown = if line.ends_with("web") {
            format!("{line} null")
        } else {
            line.to_owned()
        };
        assert_eq!(next(), shown);
    }
    // What else comes is shown too: here the key of a window, whose last 8 bytes are its start.
    let window = [b"web".as_slice(), &3_600_000_i64.to_be_bytes()].concat();
    topics.produce("invoices", [NewRecord::new(window, "1")]).unwrap();
    assert_eq!(next(), r"invoices web\x00\x00\x00\x00\x006\xee\x80 1");
    // Pasted lines reach the broker in their order, whatever their topics.
    let pasted = "prices a 1\nprices a 2\ncalls a 3\nprices a 4\ncalls a 5\ncalls a 6\n";
    typed.write_all(pasted.as_bytes()).unwrap();
    for _ in pasted.lines() {
        next();
    }
    let collector = Collector::new(address);
    let mut written = [
        collector.collect("prices").unwrap(),
        collector.collect("calls").unwrap(),
    ]
    .concat();
    written.sort_by_key(|record| record.value.clone());
    assert_eq!(written.len(), 6);
    assert!(written.is_sorted_by_key(|record| record.timestamp), "{written:#?}");
    // As Ctrl-C does.
    program.kill().unwrap();
    program.wait().unwrap();
    let gone = || Ok(std::net::TcpStream::connect(address).is_err());
    wait_until("the end of the broker", LIMIT, gone).unwrap();
}

#[test]
fn broker_and_directory_are_removed_when_their_owner_is_killed() {
    let mut holder = ChildApp::this_test("holds_a_broker").unwrap().start().unwrap();
    let line = holder
        .wait_for_line(Duration::from_secs(180), |line| line.contains("broker process "))
        .unwrap();
    let pid: u32 = line.rsplit(' ').next().unwrap().parse().unwrap();
    let runs = || {
        std::path::Path::new(&format!("/proc/{pid}/cmdline")).exists()
            && !std::fs::read(format!("/proc/{pid}/cmdline"))
                .unwrap_or_default()
                .is_empty()
    };
    assert!(runs());
    let folder = holder
        .wait_for_line(LIMIT, |line| line.contains("broker folder "))
        .unwrap();
    let folder = std::path::PathBuf::from(folder.split_once("broker folder ").unwrap().1);
    assert!(folder.is_dir());
    holder.kill().unwrap();
    let gone = || Ok(!runs() && !folder.exists());
    wait_until("the end of the broker and of its folder", LIMIT, gone).unwrap();
}

#[test]
#[ignore = "run by broker_and_directory_are_removed_when_their_owner_is_killed"]
fn holds_a_broker() {
    if !is_child_of_test("holds_a_broker") {
        return;
    }
    let kafka = start(KafkaOptions::own_broker());
    println!("broker folder {}", kafka.data_dir().unwrap().display());
    println!("broker process {}", kafka.pid().unwrap());
    // The test kills this process; the limit applies if it fails to.
    let _ = wait_until("the kill", LIMIT, || Ok(false));
    drop(kafka);
}
