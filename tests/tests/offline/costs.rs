//! Budgets for each operator's allocations and instructions per record. They cover the engine with in-memory stores and
//! the test driver, in the unoptimized test build. After a deliberate change, copy the figures that `--nocapture` shows.

use std::sync::Arc;

use streams_core::test_driver::broker_of;
use streams_dsl::{DriverOptions, ErrorHandlers, LogAndContinue, ProcessingOrder, StreamsConfig, TopologyTestDriver};

/// The benchmark's mode, allocations per record, and instructions per record as a multiple of those of `copy`. Unlike
/// the count itself, that multiple hardly depends on the compiler or the CPU. "Ordered" means `App`'s event-time order.
const COSTS: [(&str, f64, f64); 14] = [
    ("copy", 10.4, 1.0),
    ("sum", 8.8, 1.0),
    ("rsum", 15.2, 1.89),
    ("window", 11.8, 1.35),
    ("suppress", 16.4, 1.98),
    ("session", 15.7, 2.12),
    ("ordered window", 12.0, 1.6),
    ("ordered suppress", 16.3, 2.36),
    ("ordered final", 13.0, 1.71),
    ("ordered final-session", 19.3, 2.78),
    ("join", 18.8, 2.15),
    ("inner", 29.5, 2.69),
    ("fk", 19.6, 1.98),
    // Its plan has no charges, so two of the allocations report unpriced usage.
    ("metering", 36.5, 13.1),
];
/// Less than one more allocation per record.
const ALLOCATION_MARGIN: f64 = 0.5;
const RECORDS: u32 = 400;
const KEYS: u32 = 40;

type Input = Vec<(String, String, i64)>;

/// Returns a driver that has processed one batch, and the next batch.
fn prepare(mode: &str) -> (TopologyTestDriver, Input) {
    prepare_with(mode, ErrorHandlers::default())
}

fn prepare_with(mode: &str, handlers: ErrorHandlers) -> (TopologyTestDriver, Input) {
    let (mode, order) = match mode.strip_prefix("ordered ") {
        Some(mode) => (mode, ProcessingOrder::EventTime),
        None if mode == "metering" => (mode, ProcessingOrder::EventTime),
        None => (mode, ProcessingOrder::Arrival),
    };
    let topology = benches::peer::topology(mode, "in", "out", "plans").unwrap();
    let topology = topology.with_time_settings(&StreamsConfig::new("app", "").processing_order(order));
    let mut options = DriverOptions {
        commit_each: false,
        handlers: Arc::new(handlers),
        ..DriverOptions::default()
    };
    options.settings.cache_bytes = 10 << 20;
    let mut driver = TopologyTestDriver::new(&topology, options).unwrap();
    if matches!(mode, "join" | "fk") {
        let plans = (0..KEYS).map(|key| (format!("customer-{key}"), "plan".to_owned(), 0));
        pipe(&mut driver, "plans", &plans.collect());
    }
    if mode == "metering" {
        let terms = r#""action":"subscribe","at":"1970-01-01T00:00:00Z","schedule":{"anchor":"1970-01-01","zone":"UTC","unit":"month"},"plan":{"name":"a","version":1,"currency":"USD","charges":[]}"#;
        let commands = (0..KEYS).map(|key| (String::new(), format!(r#"{{"customer":"customer-{key}",{terms}}}"#), 0));
        pipe(&mut driver, "plans", &commands.collect());
    }
    let record = |n: u32| {
        let customer = format!("customer-{}", n * n % 101 % KEYS);
        let value = match mode {
            "metering" => format!(
                r#"{{"specversion":"1.0","type":"a","source":"a","id":"{n}","subject":"{customer}","data":{{"input_tokens":{n},"output_tokens":7}}}}"#
            ),
            _ => format!(r#"{{"customer":"{customer}","amount":{}}}"#, n % 7),
        };
        (customer, value, i64::from(n) * 100)
    };
    pipe(&mut driver, "in", &(0..RECORDS / 4).map(record).collect());
    (driver, (RECORDS / 4..).take(RECORDS as usize).map(record).collect())
}

fn pipe(driver: &mut TopologyTestDriver, topic: &str, input: &Input) {
    let records = input.iter();
    let records = records.map(|(key, value, time_ms)| (Some(key.as_bytes()), Some(value.as_bytes()), *time_ms));
    driver.pipe_all(topic, records).unwrap();
    // Long enough for two commits, so that repartitioned records are processed too.
    (0..2).for_each(|_| driver.advance_wall_clock_ms(60_000).unwrap());
}

/// Callgrind counts the instructions of each call of this function.
#[inline(never)]
fn measured_batch(driver: &mut TopologyTestDriver, input: &Input) {
    pipe(driver, "in", input);
}

#[test]
fn no_operator_allocates_more_than_its_budget() {
    let measured = COSTS.map(|(mode, budget, _)| {
        let (mut driver, input) = prepare(mode);
        let count = allocation_counter::measure(|| measured_batch(&mut driver, &input)).count_total;
        let written = match mode {
            "metering" => "app-metering-ledger-changelog",
            _ => "out",
        };
        assert!(!driver.read_all(written).is_empty(), "{mode} has no output");
        (
            mode,
            f64::from(u32::try_from(count).unwrap()) / f64::from(RECORDS),
            budget,
        )
    });
    let is_within = measured
        .iter()
        .all(|(_, count, budget)| *count <= budget + ALLOCATION_MARGIN);
    println!("mode, allocations per record, budget: {measured:.1?}");
    assert!(is_within);
}

#[test]
fn metering_copies_no_account_for_a_handler_that_may_resume() {
    let resuming = ErrorHandlers {
        processing: Arc::new(LogAndContinue),
        ..ErrorHandlers::default()
    };
    let [plain, resuming] = [ErrorHandlers::default(), resuming].map(|handlers| {
        let (mut driver, input) = prepare_with("metering", handlers);
        allocation_counter::measure(|| measured_batch(&mut driver, &input)).count_total
    });
    assert!(resuming < plain + u64::from(RECORDS) / 4, "{resuming} and {plain}");
}

/// One commit for each event, as for a customer among very many.
#[test]
fn a_sparse_customer_writes_one_page_for_several_events() {
    let (mut driver, input) = prepare("metering");
    let written = |driver: &TopologyTestDriver| {
        let topics = ["app-metering-accounts-changelog", "app-metering-ledger-changelog"];
        let rows = Vec::from_iter(topics.iter().flat_map(|topic| broker_of(driver).read_committed(topic)));
        let bytes = rows.iter().flat_map(|(_, row)| [&row.key, &row.value]).flatten();
        (rows.len(), bytes.map(Vec::len).sum::<usize>())
    };
    let (before, events) = (written(&driver), &input[..100]);
    for event in events {
        let event = (
            event.0.clone(),
            event.1.replace("customer-", "customer-0\",\"was\":\""),
            event.2,
        );
        pipe(&mut driver, "in", &vec![event]);
    }
    let after = written(&driver);
    let (rows, bytes) = (after.0 - before.0, (after.1 - before.1) / events.len());
    assert!(
        (100..=127).contains(&rows) && bytes <= 300,
        "{rows} rows, {bytes} bytes per event"
    );
}

#[test]
#[ignore = "run by no_operator_executes_more_instructions_than_its_budget"]
fn run_each_operator() {
    for (mode, ..) in COSTS {
        let (mut driver, input) = prepare(mode);
        measured_batch(&mut driver, &input);
    }
}

/// Valgrind runs only on Linux. `cargo xtask test` installs it.
#[test]
#[cfg(target_os = "linux")]
fn no_operator_executes_more_instructions_than_its_budget() {
    const MARGIN: f64 = 1.15;
    /// The instructions per record of `copy` on x86-64. Its margin is wider, because compilers and CPUs differ.
    const COPY_INSTRUCTIONS: f64 = 38_600.0;
    const FUNCTION: &str = "offline::costs::measured_batch";
    let directory = tempfile::tempdir().unwrap();
    let output = std::process::Command::new("valgrind")
        .args(["--tool=callgrind", "--callgrind-out-file=counts"])
        .args(["zero-before", "dump-after"].map(|option| format!("--{option}={FUNCTION}")))
        .arg(std::env::current_exe().unwrap())
        .args(["--ignored", "--exact", "costs::run_each_operator"])
        .current_dir(&directory)
        .output()
        .expect("valgrind is installed");
    assert!(output.status.success(), "{output:?}");
    let instructions = |call: usize| -> f64 {
        let counts = std::fs::read_to_string(directory.path().join(format!("counts.{call}"))).unwrap();
        let total = counts.lines().find_map(|line| line.strip_prefix("totals: "));
        total.unwrap().trim().parse().unwrap()
    };
    let multiple = |(call, (mode, _, budget))| (mode, instructions(call) / instructions(1), budget);
    let measured: Vec<(&str, f64, f64)> = (1..).zip(COSTS).map(multiple).collect();
    let copy = instructions(1) / f64::from(RECORDS);
    let is_within = measured
        .iter()
        .all(|(_, multiple, budget)| *multiple <= budget * MARGIN);
    println!("{copy:.0} instructions per copied record; mode, multiple, budget: {measured:.2?}");
    assert!(is_within && copy <= COPY_INSTRUCTIONS * 1.5);
}
