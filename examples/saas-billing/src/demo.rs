//! `--demo`: bills on a real broker, kills the service with SIGKILL, and verifies its statements.

use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::json;
use streams_metering::{Schedule, Statement, StatementKind, Time, Unit};
use streams_testkit::{ChildApp, Kafka, KafkaOptions, NewRecord, RunningApp, wait_until};

use crate::cli::now;
use crate::{Input, sample};

const LIMIT: Duration = Duration::from_secs(300);
const DAY_MS: i64 = 86_400_000;
const CUSTOMERS: i64 = 10;
const ID: &str = "saas-billing";

#[derive(clap::Args)]
#[group(id = "demonstration")]
pub(crate) struct Args {
    /// Start a broker, bill the last months on it through a kill -9, and verify the statements
    #[arg(long = "demo", id = "demo", conflicts_with_all = ["bootstrap", "events"])]
    pub(crate) is_chosen: bool,
    /// After the demo, keep serving the pages and accepting writes until Ctrl-C
    #[arg(long, requires = "demo")]
    stay: bool,
}

fn produce(kafka: &Kafka, records: &[Input]) -> Result<()> {
    for topic in ["accounts", "usage"] {
        let own = records.iter().filter(|record| record.topic == topic);
        kafka.produce(topic, own.map(|record| NewRecord::new(&*record.key, &*record.json)))?;
    }
    Ok(())
}

/// Waits for a condition, and fails at once if the service ends.
fn wait(service: &mut RunningApp, what: &str, mut is_met: impl FnMut() -> streams_testkit::Result<bool>) -> Result<()> {
    wait_until(what, LIMIT, || Ok(service.exit()?.is_some() || is_met()?))?;
    ensure!(
        service.exit()?.is_none(),
        "the service has ended: {}",
        service.lines().pop().unwrap_or_default()
    );
    Ok(())
}

/// Prints how to use the service, and waits for a signal. The broker and the service end with this process.
///
/// It reads no input, because `cargo xtask`, a script or a container may provide none.
fn stay(mut service: RunningApp, token: &str) -> Result<()> {
    let line = service.wait_for_line(LIMIT, |line| line.contains("listening for HTTP"))?;
    let address = line.rsplit("address=").next().unwrap_or_default();
    let event = json!({"specversion": "1.0", "source": "demo", "id": "1", "type": "completion", "subject": "customer-1",
        "time": now()?, "data": {"model": "large", "input_tokens": 1_000_000, "output_tokens": 50_000}});
    println!(
        "
Customer page: http://{address}/billing#customer=customer-1
Status page:   http://{address}/status
Token:         {token}

Send an event, and reload the customer page. A retry with the same id is billed once.

curl http://{address}/billing/events -H 'Authorization: Bearer {token}' \\
  -d '{event}'

Press Ctrl-C to stop."
    );
    while service.exit()?.is_none() {
        std::thread::park_timeout(Duration::from_secs(1));
    }
    bail!("the service has ended: {}", service.lines().pop().unwrap_or_default())
}

impl Args {
    pub(crate) fn run(&self) -> Result<()> {
        println!("Starting Kafka.");
        let kafka = Kafka::start(KafkaOptions::own_broker())?;
        // The broker's directory is deleted even if this process is killed.
        let state = tempfile::tempdir_in(kafka.data_dir().context("the broker has no directory")?)?;
        for topic in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
            let time = ["usage", "accounts"].contains(&topic).then_some("LogAppendTime");
            let configs = [
                ("retention.ms", "-1"),
                ("message.timestamp.type", time.unwrap_or("CreateTime")),
            ];
            kafka.create_topic(topic, 2, &configs)?;
        }
        let months = Schedule::new("2025-01-01", "UTC", 1, Unit::Month)?;
        let start = months.period_of(Time(now()?.0 - 65 * DAY_MS)).start;
        let history = sample::records_from(start, CUSTOMERS, 120);
        let recent = sample::calls(Time(start.0 + 58 * DAY_MS)..now()?, CUSTOMERS);
        produce(&kafka, &history)?;
        let app = ChildApp::new(std::env::current_exe()?).args(["--bootstrap", kafka.bootstrap()]);
        let app = app.env("STREAMS_STATE_DIR", state.path());
        let service = app.clone().arg(format!("--set=log.time.cutover={}", now()?.0 + 1));
        // The operating system seeds the hasher.
        let token = format!("{:016x}", RandomState::new().hash_one(ID));
        let service = service.args(["--http=127.0.0.1:0", "--accept-writes"]);
        let service = service.env("INSTANCE_TOKEN", &token);

        println!(
            "Billing {} events of {CUSTOMERS} customers.",
            history.len() + recent.len()
        );
        let (mut running, committed) = (service.start()?, || kafka.topics().committed_offsets(ID, "usage"));
        wait(&mut running, "the first commit", || {
            Ok(committed()?.values().any(|offset| *offset > 0))
        })?;
        produce(&kafka, &recent)?;
        println!(
            "kill -9: {}. The senders retry their last {} events.",
            running.kill()?,
            recent.len()
        );
        produce(&kafka, &recent)?;
        let (mut running, ends, mut finals) = (service.start()?, kafka.topics().end_offsets("usage")?, Vec::new());
        wait(&mut running, "the statements", || {
            let statements = kafka
                .collect("statements")?
                .into_iter()
                .map(|record| record.value_json());
            finals = statements.collect::<Result<Vec<Statement>, _>>()?;
            finals.retain(|statement| statement.kind == StatementKind::Final);
            // Half of the customers change their plan in the first month.
            Ok(committed()? == ends && finals.len() as i64 >= CUSTOMERS * 5 / 2)
        })?;
        finals.sort_by(|a, b| a.id.cmp(&b.id));
        for Statement { id, total, due, .. } in finals.iter().take(5) {
            println!("  {id:<44} total {total:>8}  due {due:>8}");
        }
        println!(
            "  and {} more\nRecomputing them from the input: saas-billing verify",
            finals.len() - 5
        );
        let mut verify = app.arg("verify").start()?;
        let (exit, lines) = (verify.wait(LIMIT)?, verify.lines());
        ensure!(exit.is_success(), "verify ended with {exit}: {}", lines.join("\n"));
        let result = lines.iter().find(|line| line.starts_with("Compared"));
        println!("  {}", result.context("verify has printed no result")?);

        if self.stay {
            return stay(running, &token);
        }
        println!("Next: add --stay to see the customer page, or \"Start a project\" in README.md");
        ensure!(
            running.terminate(LIMIT)?.is_success(),
            "the service did not stop gracefully"
        );
        Ok(())
    }
}
