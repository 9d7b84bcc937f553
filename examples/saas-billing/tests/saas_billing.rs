//! The example without a broker.
#![allow(clippy::unwrap_used, reason = "test code")]

use expect_test::expect;
use saas_billing::{offline, sample};
use streams_metering::{Statement, Time};
use streams_testkit::simulate::{Compare, InputRecord, Simulation};

/// 1 June 2025.
const NOW: Time = Time(1_748_736_000_000);

/// Runs the program on a file, and returns its standard error followed by its output.
fn bill(bytes: &[u8]) -> String {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("usage.csv"), bytes).unwrap();
    let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_saas-billing"));
    let output = program
        .args(["--events", "usage.csv"])
        .current_dir(&folder)
        .output()
        .unwrap();
    let text = String::from_utf8([output.stderr, output.stdout].concat()).unwrap();
    assert_eq!(output.status.success(), !text.contains("error: "), "{text}");
    text
}

#[test]
fn the_sample_has_retries_a_plan_change_an_alert_and_corrections() {
    let report = offline::run(&sample::records(2, 60), 1, NOW).unwrap();
    expect![[r#"
        customer-0/2025-01-01T00:00:00.000Z/final            total    59.90  credits   5.00  due    54.90
        customer-0/2025-01-01T00:00:00.000Z/correction-1     total     2.02  credits   0.00  due     2.02
        customer-0/2025-01-01T00:00:00.000Z/correction-2     total    -2.02  credits   0.00  due    -2.02
        customer-0/2025-02-01T00:00:00.000Z/final            total    50.67  credits   0.00  due    50.67
        customer-1/2025-01-01T00:00:00.000Z/final            total    26.12  credits   5.00  due    21.12
        customer-1/2025-01-15T00:00:00.000Z/final            total    28.72  credits   0.00  due    28.72
        customer-1/2025-01-15T00:00:00.000Z/correction-1     total     1.35  credits   0.00  due     1.35
        customer-1/2025-01-15T00:00:00.000Z/correction-2     total    -1.35  credits   0.00  due    -1.35
        customer-1/2025-01-31T18:30:00.000Z/final            total    51.21  credits   0.00  due    51.21
        alert customer-0/2025-01-01T00:00:00.000Z/quota/10000000 at 10090000
        alert customer-0/2025-02-01T00:00:00.000Z/quota/10000000 at 10320000
        input_tokens: 54900000
        output_tokens: 3843000
        requests: 120
        total: 216.62 USD in 9 statements
    "#]]
    .assert_eq(&report.to_string());
}

#[test]
fn the_first_run_prints_what_the_readme_shows() {
    let output = std::process::Command::new(env!("CARGO_BIN_EXE_saas-billing"))
        .output()
        .unwrap();
    assert!(output.status.success() && output.stderr.is_empty(), "{output:?}");
    let text = String::from_utf8(output.stdout).unwrap();
    let shown = format!("$ cargo run -p saas-billing\n{text}```");
    assert!(
        include_str!("../README.md").contains(&shown),
        "README.md should show\n{text}"
    );
    let start = format!("{}…\n```", shown.split_once("\nRetries").unwrap().0);
    assert!(include_str!("../../../README.md").contains(&start), "{start}");
}

#[test]
fn a_file_gives_the_same_bill_however_it_was_saved() {
    let csv = "Timestamp,Customer,Input Tokens,output_tokens\n2025-01-31 23:59:59.9999,zoë,1000000,0\n2025-02-01T01:00:00+02:00,zoë,0,1000\n";
    let clean = bill(csv.as_bytes());
    assert!(clean.ends_with("total: 3.02 USD in 1 statements\n"), "{clean}");
    let event = |id, input: &str, output| {
        let data = format!(r#"{{"input_tokens":{input},"output_tokens":{output}}}"#);
        format!(
            r#"{{"specversion":"1.0","source":"s","id":"{id}","type":"completion","subject":"zoë","time":"2025-01-05T00:00:00Z","data":{data}}}"#
        )
    };
    let lines = [event(1, "1e6", 0), event(2, "\"0\"", 1000), event(1, "1000000", 0)].join("\n");
    assert!(bill(lines.as_bytes()).starts_with("billed 2, duplicate 1, voided 0, rejected 0, pending 0;"));
    for text in [csv, &lines] {
        let own = bill(text.as_bytes());
        assert_eq!(own.split_once('\n').unwrap().1, clean.split_once('\n').unwrap().1);
        let clean = own;
        let utf16 = format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes)
            .collect::<Vec<_>>();
        assert_eq!(bill(&utf16), clean);
        for variant in [
            format!("\u{feff}\n{text}\n \n"),
            text.replace('\n', "\r\n\r\n"),
            text.replace('\n', "\r"),
        ] {
            assert_eq!(bill(variant.as_bytes()), clean, "{variant:?}");
        }
    }
    for variant in [
        format!("Usage, January\nsep=;\n{}", csv.replace(',', ";")),
        csv.replace(',', "\t"),
        csv.replacen("zoë", "zoe\u{308}", 1),
        csv.replacen("zoë", "\u{200b}zoë\u{a0}", 1),
        csv.replace("1000000", "\"1,000,000\"").replace(",1000\n", ",1 000\n"),
        csv.replace(',', " , ") + ",,,\n",
    ] {
        assert_eq!(bill(variant.as_bytes()), clean, "{variant:?}");
    }
    let spaced = csv.replace("zoë", "a b");
    assert_eq!(
        bill(spaced.replacen("a b", "a\u{a0}b", 1).as_bytes()),
        bill(spaced.as_bytes())
    );
    let error = bill(format!("\n{}", lines.replacen("zoë", r"zoe\u0308", 1)).as_bytes());
    assert!(error.contains("line 3: ") && error.contains("in line 2"), "{error}");
}

#[test]
fn a_csv_file_is_billed_on_the_users_plans() {
    let folder = tempfile::tempdir().unwrap();
    let mut plan = sample::pay_as_you_go();
    plan["fee"] = 7.into();
    let subscribe = sample::subscribe("acme", "2025-01-01T00:00:00Z".parse().unwrap(), "UTC", &plan);
    // The rows are newest first, and more than a horizon apart.
    let csv =
        "time,customer,input_tokens,output_tokens\n2025-05-05 09:00,acme,1000000,0\n2025-01-05 09:00,acme,1000000,0\n";
    std::fs::write(folder.path().join("plans.jsonl"), format!("\u{feff}{subscribe}\r\n")).unwrap();
    std::fs::write(folder.path().join("usage.csv"), csv).unwrap();
    for usage in ["usage.csv", "usage=usage.csv"] {
        let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_saas-billing"));
        let program = program.args(["--events", usage, "--events", "accounts=plans.jsonl"]);
        let output = program.current_dir(&folder).output().unwrap();
        assert!(
            output.stdout.ends_with(b"total: 41.00 USD in 5 statements\n"),
            "{output:?}"
        );
    }
}

#[test]
fn bad_input_is_reported_and_valid_rows_are_billed() {
    let header = "time,input_tokens,output_tokens\n";
    assert!(bill(b"").contains("header line must name"));
    assert!(bill(header.as_bytes()).contains("no events"));
    assert!(bill(b"time,cost\n2025-01-01 00:00,\xff").contains("save it as UTF-8"));
    assert!(bill(format!("{header}2025-01-01 00:00,1,000,0").as_bytes()).contains("line 2 has 4 fields"));
    assert!(bill(format!("{header}2025-01-01 00:00,25.000,0").as_bytes()).contains("ambiguous"));
    let unclosed = "time,cost,note\n2025-01-01 00:00,1,\"a\n2025-01-01 00:00,2,b\n";
    assert!(bill(unclosed.as_bytes()).contains("line 2"));
    let report = bill(
        format!("\nTitle\n{header}2099-01-01 00:00,1,1\n\n2025-01-01 00:00,many,1\n2025-01-01 00:00,0,1000").as_bytes(),
    );
    assert!(
        report.contains("usage.csv, line 4: ") && report.contains("usage.csv, line 6: \"input_tokens\""),
        "{report}"
    );
    assert!(report.ends_with("total: 0.02 USD in 1 statements\n"), "{report}");
}

#[test]
fn a_backlog_gives_the_live_statements_under_any_faults() {
    let records = sample::records(3, 8);
    let live = offline::run(&records, 2, NOW).unwrap().statements;
    let inputs = records
        .iter()
        .map(|record| InputRecord::new(record.topic, &*record.key, &*record.json, record.timestamp_ms));
    let config = offline::config().unwrap();
    let topology = saas_billing::topology("").unwrap().with_time_settings(&config);
    let seeds = std::env::var("STREAMS_TEST_SEEDS").map_or(4, |seeds| seeds.parse().unwrap());
    let simulation = Simulation::new(topology, vec![inputs.collect()])
        .partitions("usage", 2)
        .partitions("accounts", 2)
        .at_once()
        .compare(Compare::Exact)
        .compare_topic("conflicts", Compare::AnyOrder)
        .check(move |logs| {
            let records = logs
                .of_topic("statements")
                .iter()
                .filter_map(|(_, record)| record.value.as_deref());
            let mut statements: Vec<Statement> = records.map(|json| serde_json::from_slice(json).unwrap()).collect();
            statements.sort_by(|a, b| a.id.cmp(&b.id));
            let difference = || format!("the statements differ from the live run's: {statements:#?}");
            (statements == live).then_some(()).ok_or_else(difference)
        });
    simulation.run(0..seeds).unwrap_or_else(|failure| panic!("{failure}"));
}
