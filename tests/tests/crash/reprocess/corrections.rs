//! From a wrong bill to its corrections, with `reprocess --compare` and `explain`.

use serde_json::{Value, json};
use streams_dsl::ProcessingOrder;
use streams_testkit::NewRecord;
use streams_tests::broker;

use super::section;
use super::service::{Release, Service, ms};

const NOVEMBER: &str = "--from 2026-11-01T00:00:00Z --until 2026-12-01T00:00:00Z";

/// Returns the service after a bad release has billed three months. November is 14,400 for acme, and 600 for globex.
fn billed() -> Service {
    billed_in(ProcessingOrder::EventTime)
}

fn billed_in(order: ProcessingOrder) -> Service {
    let service = Service::new(order);
    let vms = [(1, "acme"), (2, "globex")];
    service.write(
        "vms",
        vms.map(|(number, account)| Service::vm(number, account, "2026-10-01T00:00")),
    );
    let prices = [(1_i64, "2026-10-01T00:00"), (3, "2026-11-15T00:00")];
    service.write(
        "prices",
        prices.map(|(cents, time)| NewRecord::new("small", cents.to_be_bytes()).at(ms(time))),
    );
    let usage = [
        ("vm1", 3_600, "2026-10-20T10:00"),
        ("vm1", 3_600, "2026-11-05T10:00"),
        ("vm2", 600, "2026-11-06T10:00"),
        ("vm1", 3_600, "2026-11-20T10:00"),
        ("vm1", 3_600, "2026-12-10T10:00"),
        ("vm1", 3_100, "2027-01-03T10:00"),
    ];
    service.write(
        "usage",
        usage.map(|(vm, seconds, time)| Service::usage(vm, seconds, time)),
    );
    service.run(Release::Capped);
    service
}

fn words(text: &str) -> String {
    Vec::from_iter(
        text.lines()
            .map(|line| Vec::from_iter(line.split_whitespace()).join(" ")),
    )
    .join("\n")
}

#[track_caller]
fn assert_has(text: &str, part: &str) {
    assert!(words(text).contains(&words(part)), "`{part}` is not in:\n{text}");
}

#[test]
fn the_manual_leads_from_a_wrong_month_to_its_corrections() {
    let service = billed();
    let before = service.belongings();
    let blocks = section("From a wrong month to its corrections");
    let [explain, compare, list] = blocks.as_slice() else {
        panic!("the chapter has other commands: {blocks:?}");
    };
    let explained = service.shell(Release::Capped, &explain.commands, 0).out;
    assert_has(
        &explained,
        &format!(r#"vm1 {{"at_ms":{},"seconds":3600}}"#, ms("2026-11-20T10:00")),
    );
    assert_has(&explained, "monthly acme 2026-11-01T00:00:00Z = 12000");
    assert!(!explained.contains("2026-10") && !explained.contains("differs"));

    let compared = service.shell(Release::Fixed, &compare.commands, 1);
    let manual = streams_tests::runbooks::page("reprocess.md");
    assert_has(&compared.out, "invoices acme 2026-11-01T00:00:00Z 12000 14400");
    assert_has(&manual, &compared.out);
    assert_has(&compared.err, "100 % reprocessing");

    service.shell(Release::Fixed, &list.commands, 1);
    let corrections = service
        .file("corrections.jsonl")
        .replace(&format!("{}.", service.id), "");
    let expected = json!({
        "topic": "invoices", "key": "acme", "difference": "changed", "live": 12_000, "recomputed": 14_400,
        "window": { "start": "2026-11-01T00:00:00Z", "end": "2026-12-01T00:00:00Z" }, "timestamp": "2026-11-20T10:00:00Z",
    });
    assert_eq!(serde_json::from_str::<Value>(&corrections).unwrap(), expected);
    assert_has(&manual, &corrections);
    assert_eq!(service.belongings(), before);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_month_reads_its_tables_from_their_start() {
    let service = billed();
    let month = "--from 2026-11-01T00:00:00Z --until 2026-12-11T00:00:00Z";
    service.shell(
        Release::Fixed,
        &format!("billing streams reprocess --as $APP-2 {month} --output-suffix -2 --apply"),
        0,
    );
    let invoices = broker().collect(&format!("{}.invoices-2", service.id)).unwrap();
    let mut amounts = Vec::from_iter(
        invoices
            .into_iter()
            .map(|it| i64::from_be_bytes(it.value.unwrap().try_into().unwrap())),
    );
    amounts.sort_unstable();
    assert_eq!(amounts, [600, 14_400]);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_comparison_covers_whole_windows_and_fails_if_it_has_none() {
    let service = billed();
    let compare = |release, flags: &str, code| {
        service
            .shell(release, &format!("billing streams reprocess --compare {flags}"), code)
            .out
    };
    let few_days = "--from 2026-11-18T00:00:00Z --until 2026-11-19T00:00:00Z";
    assert_has(&compare(Release::Capped, few_days, 0), "invoices: 2 equal, 0 changed");
    assert_has(
        &compare(Release::Capped, "--from 2027-01-01T00:00:00Z", 1),
        "No results were compared",
    );

    let stray = NewRecord::new("initech", 5_i64.to_be_bytes()).at(ms("2026-11-02T00:00"));
    service.write("invoices", [stray]);
    let all = compare(Release::Fixed, "--limit 3", 1);
    assert_has(&all, "invoices initech 2026-11-01T00:00:00Z 5 -\n… and 1 more");
    assert_has(&all, "invoices: 1 equal, 3 changed, 1 only live, 0 only recomputed");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_failed_or_interrupted_comparison_removes_all_of_its_own_and_nothing_else() {
    let service = billed();
    broker()
        .create_topic(&format!("{}-compare-notes-changelog", service.id), 1, &[])
        .unwrap();
    let before = service.belongings();
    for (release, cause) in [
        (Release::Panicking, "a bad release"),
        (Release::Interrupted, "was interrupted"),
    ] {
        let failed = service.shell(release, &format!("billing streams reprocess --compare {NOVEMBER}"), 2);
        assert_has(&failed.err, cause);
        assert_eq!(service.belongings(), before);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn revised_results_and_last_updates_equal_those_of_a_replay_in_which_nothing_is_late() {
    let service = Service::new(ProcessingOrder::EventTime);
    let usage = |partition, seconds, time| Service::usage("vm1", seconds, time).partition(partition);
    service.write(
        "usage",
        [usage(0, 7, "2026-11-05T10:00"), usage(0, 1, "2026-11-05T12:00")],
    );
    service.run(Release::Hourly);
    service.write(
        "usage",
        [usage(1, 100, "2026-11-05T10:30"), usage(0, 1, "2026-11-05T14:00")],
    );
    service.run(Release::Hourly);
    assert_eq!(
        broker().collect(&format!("{}.corrections", service.id)).unwrap().len(),
        1
    );
    let compared = service
        .shell(
            Release::Hourly,
            "billing streams reprocess --compare --from 2026-11-05T10:15:00Z",
            0,
        )
        .out;
    assert_has(&compared, "invoices with corrections: 2 equal, 0 changed");
    assert_has(&compared, "totals: 1 equal, 0 changed");

    service.write("usage", [usage(0, 1, "2026-11-05T16:00")]);
    let behind = service
        .shell(Release::Hourly, "billing streams reprocess --compare", 1)
        .out;
    assert_has(
        &behind,
        "invoices with corrections: 2 equal, 0 changed, 0 only live, 0 only recomputed\n1 unverified",
    );
    assert_has(
        &behind,
        "2 unverified, because the live application has not processed all of the input",
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn explain_replays_what_a_total_depends_on_and_announces_what_it_lacks() {
    let service = billed();
    let explain = |release, flags: &str, code| {
        service
            .shell(
                release,
                &format!("billing streams explain --store monthly --key acme {flags}"),
                code,
            )
            .out
    };
    let from_the_middle = explain(Release::Fixed, "--from 2026-11-18T00:00:00Z", 0);
    assert_has(&from_the_middle, "monthly acme 2026-11-01T00:00:00Z = 14400");
    assert!(!from_the_middle.contains("2026-11-05"));
    assert_has(
        &from_the_middle,
        "it has monthly acme 2027-01-01T00:00:00Z = 9000, and the replay ends with 9300",
    );
    let cut = explain(Release::Fixed, "--limit 2", 1);
    assert_has(
        &cut,
        "it stopped after 2026-11-05T10:00:00Z at the limit of 2 records of usage-",
    );

    // The row is written last, but an extractor dates the usage, which is written before it, later.
    service.write(
        "usage",
        [Service::usage("vm3", 5, "2027-01-05T00:00").at(ms("2027-01-04T23:58"))],
    );
    service.write("vms", [Service::vm(3, "acme", "2027-01-04T23:59")]);
    assert_has(
        &explain(Release::Fixed, "", 0),
        "monthly acme 2027-01-01T00:00:00Z = 9315",
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn log_time_order_gives_the_same_explanation_and_corrections() {
    let service = billed_in(ProcessingOrder::LogTime);
    let explain = "billing streams explain --store monthly --key acme --from 2026-11-18T00:00:00Z";
    assert_has(
        &service.shell(Release::Fixed, explain, 0).out,
        "monthly acme 2026-11-01T00:00:00Z = 14400",
    );
    let compared = service
        .shell(
            Release::Fixed,
            &format!("billing streams reprocess --compare {NOVEMBER}"),
            1,
        )
        .out;
    assert_has(
        &compared,
        "invoices acme 2026-11-01T00:00:00Z 12000 14400\ninvoices: 1 equal, 1 changed",
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_comparison_can_start_from_a_savepoint() {
    let service = Service::new(ProcessingOrder::EventTime);
    service.write(
        "usage",
        [
            Service::usage("vm1", 7, "2026-11-05T10:00"),
            Service::usage("vm1", 1, "2026-11-05T12:00"),
        ],
    );
    service.run(Release::Hourly);
    let create = "mkdir saved; billing streams savepoint create --location saved";
    let saved = service.shell(Release::Hourly, create, 0).out;
    let name = saved.split([' ', ',']).nth(1).unwrap().trim_end_matches(':');
    service.write("usage", [Service::usage("vm1", 1, "2026-11-05T14:00")]);
    service.run(Release::Hourly);
    let before = service.belongings();
    let compare =
        format!("billing streams reprocess --compare --savepoint {name} --location saved --from 2026-11-05T12:00:00Z");
    let compared = service.shell(Release::Hourly, &compare, 0).out;
    assert_has(&compared, "invoices with corrections: 1 equal, 0 changed");
    assert_has(&compared, "totals: 1 equal, 0 changed");
    assert_eq!(service.belongings(), before);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn commands_decode_with_the_serdes_of_the_application() {
    let service = billed();
    let printed = |command: &str| {
        service
            .shell(Release::Fixed, &format!("billing streams {command}"), 0)
            .out
    };
    assert_has(&printed("read $APP.usage"), r#""seconds":600}"#);
    assert_has(&printed("read $APP.invoices"), "committed acme 12000");
    assert_has(
        &printed("read $APP-largest-changelog --beginning"),
        r#"acme@2026-11-01T00:00:00Z [["acme",9000]]"#,
    );
    assert_has(&printed("changelog largest --key globex"), r#"[["globex",600]]"#);
    assert_has(&printed("state --store largest --key acme"), r#"[["acme",9000]]"#);
}
