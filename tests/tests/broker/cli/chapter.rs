//! Checks the command output in the guide's chapter "The command line", and on its page of examples.

use std::sync::LazyLock;
use std::time::UNIX_EPOCH;

use serde::{Deserialize, Serialize};
use streams_dsl::lock::TopologyLock;
use streams_dsl::prelude::*;
use streams_testkit::{Kafka, KafkaOptions, NewRecord, Transaction, wait_until};
use streams_tests::local::{LIMIT, stop, wait_running};
use streams_tests::project_file;

const PAGES: [&str; 2] = ["docs/guide/src/commands.md", "docs/command-examples.md"];

#[derive(Clone, Serialize, Deserialize)]
struct Usage {
    event: String,
    project: String,
    bytes: i64,
}
impl DefaultSerde for Usage {
    type Serde = Json<Self>;
}

/// The application of the chapter.
fn topology() -> Topology {
    let builder = StreamsBuilder::new();
    let paid = builder
        .stream::<String, Usage>("usage")
        .filter(|_tenant, usage| usage.bytes > 0);
    paid.to("billed");
    paid.select_key(|_tenant, usage| usage.project.clone())
        .group_by_key_with(Grouped::named("by-project"))
        .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
        .aggregate(
            i64::default,
            |_project, usage, bytes| bytes + usage.bytes,
            "hourly-bill",
        )
        .to_stream()
        .to("invoices");
    builder.build().unwrap()
}

/// The start of the last complete hour. With a fixed date the events would eventually outlive the changelog's
/// retention, which the doctor would report.
static HOUR_BEGAN_MS: LazyLock<i64> = LazyLock::new(|| {
    let hours = UNIX_EPOCH.elapsed().unwrap().as_secs() / 3_600;
    i64::try_from(hours - 1).unwrap() * 3_600_000
});

fn usage(event: &str, project: &str, bytes: i64, after_ms: i64) -> NewRecord {
    let value = serde_json::json!({ "event": event, "project": project, "bytes": bytes });
    NewRecord::new("tenant-1", value.to_string())
        .at(*HOUR_BEGAN_MS + after_ms)
        .partition(0)
}

/// Words with digits differ from run to run: numbers, times, hosts, ids. Columns are as wide as these.
fn without_numbers(text: &str) -> Vec<String> {
    let word = |word: &str| match word {
        "ms)" | "s)" | "min)" => "#)".to_owned(),
        "min" | "h" => "#".to_owned(),
        word if word.contains(|c: char| c.is_ascii_digit()) => "#".to_owned(),
        word => word.to_owned(),
    };
    let line = |line: &str| line.split_whitespace().map(word).collect::<Vec<_>>().join(" ");
    text.lines().map(line).collect()
}

/// Runs a command of the chapter.
fn printed(command: &str, config: &StreamsConfig, folder: &std::path::Path) -> String {
    let topology = topology();
    let (is_own, arguments) = match command.strip_prefix("billing streams ") {
        Some(arguments) => (true, arguments),
        None => (false, command.strip_prefix("streams ").unwrap()),
    };
    let of_test = |word: &str| match word {
        "/var/lib/billing" | "topology.lock" => folder.join(word.trim_start_matches('/')).display().to_string(),
        word => word.to_owned(),
    };
    let mut arguments: Vec<String> = arguments.split(' ').map(of_test).collect();
    if !is_own {
        let target = ["--bootstrap", &config.bootstrap_servers, "--application-id", "billing"];
        arguments.extend(target.map(str::to_owned));
    }
    let application = is_own.then_some((config, &topology));
    let printed = streams_cli::ask(arguments.iter().map(String::as_str), application);
    println!("$ {command}\n{}{}[{}]", printed.out, printed.err, printed.exit_code);
    assert!(printed.exit_code < 2 && printed.err.is_empty(), "{command}");
    printed.out.replace(&config.bootstrap_servers, "localhost:9092")
}

/// `UPDATE_EXPECT=1` rewrites the outputs that differ in more than their numbers.
#[test]
fn the_chapter_shows_what_the_commands_print() {
    let kafka = Kafka::start(KafkaOptions::own_broker()).unwrap();
    for topic in ["usage", "billed", "invoices"] {
        kafka.create_topic(topic, 2, &[("retention.ms", "-1")]).unwrap();
    }
    // Avoid the temporary directory, which the doctor would report.
    std::fs::create_dir_all(streams_tests::cache_folder()).unwrap();
    let folder = tempfile::tempdir_in(streams_tests::cache_folder()).unwrap();
    let state = folder.path().join("var/lib/billing");
    std::fs::write(
        folder.path().join("topology.lock"),
        TopologyLock::of(&topology()).unwrap().to_text(),
    )
    .unwrap();
    let config = StreamsConfig::new("billing", kafka.bootstrap())
        .state_dir(&state)
        .process_id("node-1")
        // Emit every update, even within one commit.
        .statestore_cache_max_bytes(0);
    let streams = KafkaStreams::new(topology(), config.clone()).unwrap();
    streams.start().unwrap();
    wait_running(&streams);
    let events = [
        usage("e-1", "web", 7, 0),
        usage("e-2", "web", 5, 2_000),
        usage("e-3", "shop", 9, 3_000),
        // By another partitioner than the first ones.
        usage("e-4", "shop", 0, 4_000).partition(1),
    ];
    kafka.produce("usage", events).unwrap();
    wait_until("the bills", LIMIT, || Ok(kafka.collect("invoices")?.len() == 3)).unwrap();
    wait_until("the last commit", LIMIT, || {
        Ok(kafka.topics().committed_offsets("billing", "usage")?.get(&0) == Some(&3))
    })
    .unwrap();
    let aborted = Transaction::begin(kafka.bootstrap(), "meter-3").unwrap();
    aborted.send("usage", [usage("e-5", "web", 100, 5_000)]).unwrap();
    aborted.abort().unwrap();
    wait_until(
        "the marker",
        LIMIT,
        || Ok(kafka.topics().end_offsets("usage")?[&0] == 5),
    )
    .unwrap();
    let meter = Transaction::begin(kafka.bootstrap(), "meter-7").unwrap();
    meter.send("usage", [usage("e-6", "web", 3, 6_000)]).unwrap();
    wait_until("the last stable offset", LIMIT, || {
        Ok(kafka.topics().committed_offsets("billing", "usage")?.get(&0) == Some(&5))
    })
    .unwrap();

    let (mut stopped, mut compared) = (false, 0);
    for path in PAGES.map(project_file) {
        let chapter = std::fs::read_to_string(&path).unwrap();
        let (mut written, mut rest) = (String::new(), &*chapter);
        while let Some((before, behind)) = rest.split_once("```text\n") {
            let (shown, behind) = behind.split_once("```").unwrap();
            let command = before.rsplit("```sh\n").next().unwrap().lines().next().unwrap();
            if command.starts_with("streams reset") && !stopped {
                stop(&streams);
                stopped = true;
            }
            let answer = printed(command, &config, folder.path());
            let same = without_numbers(shown) == without_numbers(&answer);
            let answer = if same { shown } else { &answer };
            compared += 1;
            written.push_str(&format!("{before}```text\n{answer}```"));
            rest = behind;
        }
        written.push_str(rest);
        expect_test::expect_file![path].assert_eq(&written);
    }
    assert!(compared >= 12, "{compared}");
    drop(meter);
    assert!(stopped, "the last example is the reset");
}
