//! History on the topics: sorted by `import`, or unsorted.

use streams_metering::Decimal;
use streams_metering::inspect::{period_boundary, period_index};

use super::*;

const CUSTOMERS: [&str; 2] = ["acme", "globex"];

/// Returns the starts of the six months before the last one.
fn months(service: &Service) -> Vec<Time> {
    let last = period_index(&MONTHS, service.last_month);
    Vec::from_iter((last - 6..last).map(|index| period_boundary(&MONTHS, index)))
}

/// Returns events of 3.00 in each month, customer by customer.
fn usage(months: &[Time]) -> Vec<Value> {
    let of = |name| {
        months
            .iter()
            .map(move |start| event(name, &start.to_string(), start.0 + DAY_MS, 1_000_000))
    };
    CUSTOMERS.into_iter().flat_map(of).collect()
}

#[test]
fn an_import_is_billed_completely_and_can_be_repeated() {
    let service = Service::new();
    let (months, plan) = (months(&service), sample::pay_as_you_go());
    let mut dearer = plan.clone();
    dearer["fee"] = 100.into();
    let mut commands = Vec::new();
    for customer in CUSTOMERS {
        let mut subscribe = subscription(customer, months[0], &plan);
        (subscribe["id"], subscribe["at"], subscribe["written"]) = (json!("start"), Value::Null, json!(months[0]));
        let rerate = json!({"customer": customer, "action": "rerate", "period": months[0], "plan": dearer, "apply": true,
            "written": months[1]});
        commands.extend([subscribe, rerate].map(|mut value| {
            let written = value.as_object_mut().unwrap().remove("written");
            json!({"topic": service.topic("accounts"), "value": value, "timestamp": written})
        }));
    }
    let files = [("commands", commands), ("usage", usage(&months))].map(|(name, values)| {
        let path = service.state.path().join(name);
        std::fs::write(
            &path,
            String::from_iter(values.iter().map(|value| format!("{value}\n"))),
        )
        .unwrap();
        path.display().to_string()
    });
    let usage_file = format!("{}={}", service.topic("usage"), files[1]);
    let import = || service.command(&["import", &files[0], &usage_file]);

    let (exit, first) = import();
    assert!(
        exit.is_success() && first.contains("wrote 12 record(s); 0 were"),
        "{first}"
    );
    let (exit, second) = import();
    let cutover = first.rsplit(' ').next().unwrap();
    assert!(
        exit.is_success() && second.contains("wrote 0 record(s); 12 were") && second.ends_with(cutover),
        "{second}"
    );
    std::fs::write(&files[1], usage(&months)[0].to_string()).unwrap();
    let (exit, error) = import();
    assert!(exit == Exit::Code(2) && error.contains("would be too old"), "{error}");

    let _running = service.start("a", |app| app.args(["--set", cutover]));
    for customer in CUSTOMERS {
        let last = format!("{customer}/{}/final", service.last_month);
        let is_last = |record: &streams_testkit::Record| record.value_json::<Statement>().unwrap().id == last;
        let all = broker()
            .wait_until(&service.topic("statements"), LIMIT, |all| all.iter().any(is_last))
            .unwrap();
        let all = Vec::from_iter(all.iter().map(|record| record.value_json::<Statement>().unwrap()));
        let own = all
            .iter()
            .filter(|it| it.customer == customer && it.kind != StatementKind::Draft);
        assert_eq!(own.map(|it| &it.due).sum::<Decimal>(), 118.into(), "{customer}");
    }
    let (exit, report) = service.command(&["verify"]);
    assert!(exit.is_success(), "{report}");
    let (exit, error) = import();
    assert!(exit == Exit::Code(2) && error.contains("has passed"), "{error}");
}

#[test]
fn unsorted_history_fails_verify() {
    let service = Service::new();
    let (months, plan) = (months(&service), sample::pay_as_you_go());
    service.send("accounts", CUSTOMERS.map(|name| subscription(name, months[0], &plan)));
    // Each task that remembers ids has its own horizon. With 32 ids, all of them see the last month before the old event.
    let recent = (0..32).map(|id| event("acme", &id.to_string(), months[5].0 + DAY_MS, 1_000_000));
    let old = event("globex", "old", months[0].0 + DAY_MS, 1_000_000);
    let records = recent
        .chain([old])
        .map(|value| NewRecord::new("one partition", value.to_string()));
    broker().produce(&service.topic("usage"), records).unwrap();
    let _running = service.start("a", |app| app.arg(format!("--set=log.time.cutover={}", now_ms() + 1)));
    service.statement(&format!("globex/{}/final", service.last_month));
    let (exit, report) = service.command(&["verify"]);
    let names_cause = report.contains("NOT BILLED: 1 ") && report.contains("because the history is not sorted");
    assert!(exit == Exit::Code(1) && names_cause, "{report}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_killed_import_writes_each_record_once() {
    const EVENTS: i64 = 150_000;
    let (service, start_ms) = (Service::new(), now_ms() - 200 * DAY_MS);
    let newest_first = (0..EVENTS)
        .rev()
        .map(|it| event(&(it % 50).to_string(), &it.to_string(), start_ms + 100_000 * it, 1));
    let path = service.state.path().join("usage");
    std::fs::write(&path, String::from_iter(newest_first.map(|value| format!("{value}\n")))).unwrap();
    // No subscription covers these events, so they need the flag. It leaves none of them out.
    let file = format!("{}={}", service.topic("usage"), path.display());
    let import = ["import", &file, "--skip-invalid"];
    let mut first = service.program().args(import).start().unwrap();
    first.wait_for_line(LIMIT, |line| line.contains("% writing")).unwrap();
    first.kill().unwrap();

    let (exit, report) = service.command(&import);
    assert!(
        exit.is_success() && !report.contains("wrote 0 ") && !report.contains("; 0 were"),
        "{report}"
    );
    let records = broker()
        .wait_until(&service.topic("usage"), LIMIT, |all| all.len() >= EVENTS as usize)
        .unwrap();
    let id = |record: &streams_testkit::Record| {
        record.value_json::<Value>().unwrap()["id"]
            .as_str()
            .unwrap()
            .parse::<i64>()
            .unwrap()
    };
    let mut ids: Vec<i64> = Vec::new();
    for partition in 0..2 {
        let own = Vec::from_iter(records.iter().filter(|record| record.partition == partition).map(id));
        assert!(own.is_sorted(), "partition {partition} is not sorted");
        ids.extend(own);
    }
    ids.sort_unstable();
    assert!(ids.into_iter().eq(0..EVENTS));
}
