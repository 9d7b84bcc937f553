//! A service that bills the seconds of virtual machines by the month, and its binary.

use std::process::{Command, ExitCode};

use clap::Parser as _;
use serde::{Deserialize, Serialize};
use serde_json::json;
use streams_app::AppArgs;
use streams_app::prelude::*;
use streams_dsl::serdes::Utf8;
use streams_dsl::{KafkaStreams, RunUntil};
use streams_serdes::Avro;
use streams_serdes::debezium::Envelope;
use streams_testkit::{NewRecord, is_child_of_test};
use streams_tests::{broker, unique};

const CHILD: &str = "reprocess::service::binary";
const USAGE: &str =
    r#"{"type":"record","name":"Usage","fields":[{"name":"seconds","type":"long"},{"name":"at_ms","type":"long"}]}"#;

#[derive(Clone, Serialize, Deserialize)]
struct Usage {
    seconds: i64,
    at_ms: i64,
}

impl DefaultSerde for Usage {
    type Serde = Json<Self>;
}

#[derive(Clone, Serialize, Deserialize)]
struct Vm {
    name: String,
    account: String,
    size: String,
}

impl DefaultSerde for Vm {
    type Serde = Json<Self>;
}

/// The versions of the service.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum Release {
    /// It bills at most 3,000 seconds of a record.
    Capped,
    Fixed,
    Panicking,
    /// It receives Ctrl-C at its first record.
    Interrupted,
    /// Hourly sums with revisions, and a running total.
    Hourly,
}

fn usage_of(builder: &StreamsBuilder, id: &str) -> KStream<String, Usage> {
    let consumed = Consumed::with(Utf8, Avro::schema(USAGE).unwrap());
    builder.stream_with(
        &format!("{id}.usage"),
        consumed.timestamps_by(|_, usage: &Usage, _| usage.at_ms),
    )
}

fn monthly(builder: &StreamsBuilder, id: &str, release: Release) {
    let changes = builder.stream::<String, Envelope<Vm>>(&format!("{id}.vms"));
    let rows = changes.flat_map(|_, change| change.after.clone().map(|vm| (vm.name.clone(), Some(vm))));
    let vms: KTable<String, Vm> = rows.to_table(Materialized::named("vms").versioned(400 * DAY));
    let prices: KTable<String, i64> = builder.table_with(
        &format!("{id}.prices"),
        Consumed::default(),
        Materialized::named("prices").versioned(400 * DAY),
    );
    let seconds = usage_of(builder, id).map_values(move |_, usage| match release {
        Release::Capped => usage.seconds.min(3_000),
        Release::Panicking => panic!("a bad release"),
        Release::Interrupted => {
            static ONCE: std::sync::Once = std::sync::Once::new();
            let own = std::process::id().to_string();
            ONCE.call_once(|| assert!(Command::new("kill").args(["-INT", &own]).status().unwrap().success()));
            usage.seconds
        }
        Release::Fixed | Release::Hourly => usage.seconds,
    });
    let charges = seconds
        .join_table(&vms, |_, seconds, vm| (vm.size.clone(), vm.account.clone(), *seconds))
        .select_key(|_, (size, ..)| size.clone())
        .join_table(&prices, |_, (_, account, seconds), price| {
            (account.clone(), seconds * price)
        });
    let months = charges
        .group_by(|_, (account, _)| account.clone())
        .windowed_by(CalendarWindows::of(Calendar::months("UTC")).grace(DAY));
    months.top_n(1, |(_, cents)| *cents, "largest");
    months
        .emit_strategy(EmitStrategy::OnWindowClose)
        .aggregate(|| 0_i64, |_, (_, cents), sum| sum + cents, "monthly")
        .values()
        .select_key(|month, _| month.key.clone())
        .to(&format!("{id}.invoices"));
}

fn hourly(builder: &StreamsBuilder, id: &str) {
    let seconds = usage_of(builder, id).map_values(|_, usage| usage.seconds);
    let by_account = seconds.group_by(|_, _| "acme".to_owned());
    let add = |_: &String, seconds: &i64, sum: i64| sum + seconds;
    by_account
        .aggregate(|| 0, add, "total")
        .values()
        .to(&format!("{id}.totals"));
    let hours = by_account.windowed_by(TimeWindows::of(HOUR).grace(MINUTE));
    let sums = hours
        .emit_strategy(EmitStrategy::OnWindowClose)
        .aggregate(|| 0, add, "hourly");
    sums.values().to(&format!("{id}.invoices"));
    sums.revisions(DAY).to(&format!("{id}.corrections"));
}

fn topology(id: &str, release: Release) -> Topology {
    let builder = StreamsBuilder::new();
    match release {
        Release::Hourly => hourly(&builder, id),
        _ => monthly(&builder, id, release),
    }
    builder.build().unwrap()
}

pub(super) fn ms(time: &str) -> i64 {
    format!("{time}:00Z").parse::<streams_metering::Time>().unwrap().0
}

/// What a script has printed.
pub(super) struct Ran {
    pub(super) out: String,
    pub(super) err: String,
}

/// The service's topics on the shared broker, and its directories.
pub(super) struct Service {
    pub(super) id: String,
    order: ProcessingOrder,
    directory: tempfile::TempDir,
}

impl Service {
    pub(super) fn new(order: ProcessingOrder) -> Self {
        let (id, directory) = (unique("compute"), tempfile::tempdir().unwrap());
        for topic in ["usage", "vms", "prices", "invoices", "corrections", "totals"] {
            broker()
                .create_topic(&format!("{id}.{topic}"), 2, &[("retention.ms", "-1")])
                .unwrap();
        }
        std::fs::create_dir(directory.path().join("tmp")).unwrap();
        Service { id, order, directory }
    }

    pub(super) fn write(&self, topic: &str, records: impl IntoIterator<Item = NewRecord>) {
        broker().produce(&format!("{}.{topic}", self.id), records).unwrap();
    }

    pub(super) fn usage(vm: &str, seconds: i64, time: &str) -> NewRecord {
        let (usage, mut bytes) = (
            Usage {
                seconds,
                at_ms: ms(time),
            },
            Vec::new(),
        );
        Avro::schema(USAGE)
            .unwrap()
            .serialize("usage", &usage, &mut bytes)
            .unwrap();
        NewRecord::new(vm, bytes).at(usage.at_ms)
    }

    pub(super) fn vm(number: u32, account: &str, time: &str) -> NewRecord {
        let after = json!({ "name": format!("vm{number}"), "account": account, "size": "small" });
        let source = json!({ "connector": "postgresql", "name": "cloud", "ts_ms": ms(time) });
        let change = json!({ "op": "c", "before": null, "after": after, "source": source });
        NewRecord::new(json!({ "id": number }).to_string(), change.to_string()).at(ms(time))
    }

    /// Processes all input as the live application.
    pub(super) fn run(&self, release: Release) {
        let config = StreamsConfig::new(&self.id, broker().bootstrap()).state_dir(self.directory.path().join("state"));
        let streams = KafkaStreams::new(topology(&self.id, release), config.processing_order(self.order)).unwrap();
        streams.run_until(RunUntil::now()).unwrap();
    }

    /// Runs a script in which `billing` is a release's binary, and checks its exit code.
    #[track_caller]
    pub(super) fn shell(&self, release: Release, script: &str, exit_code: i32) -> Ran {
        // The test harness writes to standard output too.
        let billing = format!(
            "billing() {{ code=0; ARGUMENTS=$(printf '%s\\n' \"$@\") \"$BINARY\" --exact {CHILD} --include-ignored --nocapture \
             --quiet > printed || code=$?; sed '1,/^running 1 test/d' printed; return $code; }}"
        );
        let output = Command::new("sh")
            .args(["-euc", &format!("{billing}\n{script}")])
            .current_dir(self.directory.path())
            .env("BINARY", std::env::current_exe().unwrap())
            .env("STREAMS_TESTKIT_CHILD", CHILD)
            .env("STREAMS_BOOTSTRAP_SERVERS", broker().bootstrap())
            .env(
                "STREAMS_PROCESSING_ORDER",
                if self.order == ProcessingOrder::LogTime {
                    "log_time"
                } else {
                    "event_time"
                },
            )
            .env("STREAMS_STATE_DIR", "state")
            .env("TMPDIR", self.directory.path().join("tmp"))
            .env("APP", &self.id)
            .env("RELEASE", json!(release).to_string())
            .output()
            .unwrap();
        let [out, err] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
        println!("$ {script}\n{out}{err}");
        assert_eq!(output.status.code(), Some(exit_code), "{script}");
        let [out, err] = [out, err].map(|text| text.replace(&format!("{}.", self.id), ""));
        Ran { out, err }
    }

    pub(super) fn file(&self, name: &str) -> String {
        std::fs::read_to_string(self.directory.path().join(name)).unwrap()
    }

    /// Returns the topics, groups and temporary files that belong to the service or to a run of it.
    pub(super) fn belongings(&self) -> Vec<String> {
        use rdkafka::consumer::{BaseConsumer, Consumer as _};
        let mut config = rdkafka::ClientConfig::new();
        let client: BaseConsumer = config.set("bootstrap.servers", broker().bootstrap()).create().unwrap();
        let groups = client.fetch_group_list(None, super::LIMIT).unwrap();
        let mut names = broker().topics().list().unwrap();
        names.extend(groups.groups().iter().map(|group| group.name().to_owned()));
        names.retain(|name| {
            name.strip_prefix(&self.id)
                .is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
        });
        let files = std::fs::read_dir(self.directory.path().join("tmp")).unwrap();
        names.extend(files.map(|file| file.unwrap().file_name().into_string().unwrap()));
        names.sort();
        names
    }
}

#[test]
#[ignore = "run by shell"]
fn binary() -> ExitCode {
    if !is_child_of_test(CHILD) {
        return ExitCode::SUCCESS;
    }
    let set = |name| std::env::var(name).unwrap();
    let arguments = set("ARGUMENTS");
    let args = AppArgs::parse_from(["billing"].into_iter().chain(arguments.lines()));
    let topology = topology(&set("APP"), serde_json::from_str(&set("RELEASE")).unwrap());
    let code = App::new(&set("APP"), topology).args(args).run();
    // The harness would replace the code with its own.
    std::process::exit(
        (0..=2_u8)
            .find(|known| code == ExitCode::from(*known))
            .map_or(3, i32::from),
    )
}
