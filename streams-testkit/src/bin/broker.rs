//! A local broker for experiments: `broker [--port N] [--data DIR] [[--log-time] TOPIC[:PARTITIONS]]...`, run by
//! `cargo xtask broker`.

use std::io::BufRead as _;
use std::iter;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use streams_testkit::internal::Writer;
use streams_testkit::{BOOTSTRAP_VARIABLE, Error, Following, Kafka, KafkaOptions, NewRecord};

const USAGE: &str = "broker [--port N] [--data DIR] [[--log-time] TOPIC[:PARTITIONS]]...

Starts a Kafka broker at localhost:9092, or on port N (0 picks a free port), and creates any missing topics.
Press Ctrl-C to stop it. Its data is kept in DIR; without --data it is deleted on exit.
With KAFKA_BOOTSTRAP=host:port, uses that broker instead of starting one.
--log-time creates the next topic as an input for log-time order: with LogAppendTime and unlimited retention.

Prints the records committed to these topics from now on, and produces each line that you type as TOPIC KEY VALUE.
Omit VALUE to produce a tombstone.";

/// Kafka's default port.
const PORT: u16 = 9_092;
const LOG_TIME: [(&str, &str); 2] = [("message.timestamp.type", "LogAppendTime"), ("retention.ms", "-1")];

struct Arguments {
    port: u16,
    data: Option<PathBuf>,
    /// Each with its partition count, and whether it is an input for log-time order.
    topics: Vec<(String, i32, bool)>,
}

fn main() -> ExitCode {
    if std::env::args().any(|word| word == "--help") {
        println!("{USAGE}");
        return ExitCode::SUCCESS;
    }
    let arguments = match arguments(std::env::args().skip(1)) {
        Ok(arguments) => arguments,
        Err(problem) => {
            eprintln!("{problem}\n\n{USAGE}");
            return ExitCode::from(2);
        }
    };
    match run(&arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// Parses the command line.
fn arguments(mut words: impl Iterator<Item = String>) -> Result<Arguments, String> {
    let (mut port, mut data, mut topics) = (PORT, None, Vec::new());
    let mut is_log_time = false;
    while let Some(word) = words.next() {
        match (word.as_str(), word.split_once(':')) {
            ("--port", _) => {
                let number = words.next().and_then(|number| number.parse().ok());
                port = number.ok_or("--port needs a number")?;
            }
            ("--data", _) => data = Some(words.next().ok_or("--data needs a directory")?.into()),
            ("--log-time", _) => is_log_time = true,
            (option, _) if option.starts_with('-') => return Err(format!("unknown option {option}")),
            (_, Some((topic, partitions))) => {
                let partitions = partitions.parse().ok().filter(|count| *count > 0);
                let partitions = partitions.ok_or_else(|| format!("{word}: the number of partitions is missing"))?;
                topics.push((topic.to_owned(), partitions, std::mem::take(&mut is_log_time)));
            }
            (topic, None) => topics.push((topic.to_owned(), 1, std::mem::take(&mut is_log_time))),
        }
    }
    if is_log_time {
        return Err("--log-time needs a topic".to_owned());
    }
    Ok(Arguments { port, data, topics })
}

fn run(arguments: &Arguments) -> Result<(), Error> {
    let mut options = KafkaOptions::default();
    if arguments.port != 0 {
        options = options.port(arguments.port);
    }
    if let Some(folder) = &arguments.data {
        options = options.data_dir(folder);
    }
    if std::env::var(BOOTSTRAP_VARIABLE).is_ok_and(|address| !address.is_empty()) {
        eprintln!(
            "Connecting to the broker that {BOOTSTRAP_VARIABLE} names. To start one instead, unset that variable."
        );
    }
    let kafka = Kafka::start(options)?;
    let known = kafka.topics().list()?;
    for (topic, partitions, is_log_time) in &arguments.topics {
        if !known.contains(topic) {
            kafka.create_topic(topic, *partitions, if *is_log_time { &LOG_TIME } else { &[] })?;
        }
        let (following, topic) = (kafka.collector().follow(topic)?, topic.clone());
        std::thread::spawn(move || show(following, &topic));
    }
    println!("Kafka is at {}. Press Ctrl-C to stop.", kafka.bootstrap());
    println!("To write a record: TOPIC KEY VALUE");
    let (sender, lines) = std::sync::mpsc::sync_channel(MAX_LINES);
    std::thread::spawn(move || {
        let mut read = std::io::stdin().lock().lines().map_while(Result::ok);
        read.try_for_each(|line| sender.send(line))
    });
    let mut writer = Writer::connect(kafka.bootstrap())?;
    while let Ok(first) = lines.recv() {
        // Batch pasted lines, because each call waits for the broker.
        for batch in batches(iter::once(first).chain(lines.try_iter().take(MAX_LINES))) {
            if let Err(problem) = writer.produce(&batch.topic, batch.records) {
                eprintln!("{problem}");
                writer = Writer::connect(kafka.bootstrap())?;
            }
        }
    }
    // Standard input is closed. Keep the broker running until this process ends.
    loop {
        std::thread::park();
    }
}

/// The maximum number of lines per produce call.
const MAX_LINES: usize = 1_000;

/// The records of consecutive lines for one topic.
struct Batch {
    topic: String,
    records: Vec<NewRecord>,
}

/// Groups lines without changing their order: a price that is pasted before a call must also arrive before it.
fn batches(lines: impl Iterator<Item = String>) -> Vec<Batch> {
    let mut batches: Vec<Batch> = Vec::new();
    for line in lines {
        match record(&line) {
            Ok(Some((topic, record))) => match batches.last_mut() {
                Some(last) if last.topic == topic => last.records.push(record),
                _ => batches.push(Batch {
                    topic,
                    records: vec![record],
                }),
            },
            Ok(None) => {}
            Err(problem) => eprintln!("{problem}"),
        }
    }
    batches
}

/// Parses a line into a topic and a record. Returns `None` for an empty line.
fn record(line: &str) -> Result<Option<(String, NewRecord)>, String> {
    let mut words = line.trim().splitn(3, ' ');
    let (topic, key, value) = match (words.next(), words.next(), words.next()) {
        (Some(topic), Some(key), value) => (topic, key, value),
        (None | Some(""), ..) => return Ok(None),
        _ => return Err("expected a line of the form TOPIC KEY VALUE".to_owned()),
    };
    let record = value.map_or_else(|| NewRecord::tombstone(key), |value| NewRecord::new(key, value));
    Ok(Some((topic.to_owned(), record)))
}

/// Prints a topic's records until the process ends.
fn show(mut following: Following, topic: &str) {
    loop {
        match following.next(Duration::from_secs(60)) {
            Ok(Some(record)) => println!(
                "{topic} {} {}",
                text(record.key.as_deref()),
                text(record.value.as_deref())
            ),
            Ok(None) => {}
            Err(error) => return eprintln!("{error}"),
        }
    }
}

/// Formats bytes as text and escapes any binary data, such as a window start after a key.
fn text(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else {
        return "null".to_owned();
    };
    match std::str::from_utf8(bytes) {
        Ok(text) if !text.contains(char::is_control) => text.to_owned(),
        _ => bytes.escape_ascii().to_string(),
    }
}
