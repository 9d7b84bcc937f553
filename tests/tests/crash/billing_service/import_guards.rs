//! Mistakes that must not spoil an import.

use streams_metering::Decimal;
use streams_metering::inspect::{period_boundary, period_index};

use super::*;

/// Writes six months of history, and returns the arguments that import it. `acme` uses 100 in each of five months. `globex`
/// pays a fee of 30, and pauses for two months. It is alone in its task, which therefore gets no usage.
fn history(service: &Service<'_>, more_usage: &[u8]) -> [String; 3] {
    let month = |index| period_boundary(&MONTHS, period_index(&MONTHS, service.last_month) - 5 + index);
    let plan = |fee: i64| {
        json!({"name": "team", "version": 1, "currency": "USD", "fee": fee,
        "charges": [{"meter": "input_tokens", "price": {"per_unit": 1}}]})
    };
    let commands = [
        subscription("acme", month(0), &plan(0)),
        subscription("globex", month(0), &plan(30)),
        subscription("globex", month(4), &plan(30)),
        json!({"customer": "globex", "action": "cancel", "at": month(2)}),
    ];
    let usage = [0, 1, 2, 3, 4].map(|index| event("acme", &index.to_string(), month(index).0 + DAY_MS, 100));
    let write = |name, values: &[Value], more: &[u8]| {
        let (path, text) = (
            service.state.path().join(name),
            String::from_iter(values.iter().map(|it| format!("{it}\n"))),
        );
        std::fs::write(&path, [text.as_bytes(), more].concat()).unwrap();
        format!("{}={}", service.topic(name), path.display())
    };
    [
        "import".to_owned(),
        write("accounts", &commands, b""),
        write("usage", &usage, more_usage),
    ]
}

#[track_caller]
fn expect(service: &Service<'_>, arguments: &[String], code: i32, text: &str) -> String {
    let (exit, output) = service.command(&Vec::from_iter(arguments.iter().map(String::as_str)));
    assert!(exit == Exit::Code(code) && output.contains(text), "{exit:?}: {output}");
    output
}

fn imported() -> Service<'static> {
    let service = Service::new();
    expect(&service, &history(&service, b""), 0, "wrote 5 record(s)");
    service
}

/// Starts the service without a cut-over.
fn assert_billed(service: &Service<'_>) {
    let _running = service.start("a", |app| app);
    for (customer, expected) in [("acme", 500), ("globex", 120)] {
        service.statement(&format!("{customer}/{}/final", service.last_month));
        let records = broker().collect(&service.topic("statements")).unwrap();
        let mut all = Vec::from_iter(records.iter().map(|record| record.value_json::<Statement>().unwrap()));
        all.retain(|it| it.customer == customer && it.kind != StatementKind::Draft);
        assert_eq!(
            all.iter().map(|it| &it.due).sum::<Decimal>(),
            expected.into(),
            "{customer}"
        );
    }
    assert!(broker().collect(&service.topic("rejects")).unwrap().is_empty());
}

/// Returns a new service with copies of some input records. `configs` are those of its inputs during the copy.
fn copy(from: &Service<'_>, configs: &[(&str, &str)], is_copied: impl Fn(&Value) -> bool) -> Service<'static> {
    let to = Service::without_topics(broker());
    for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
        broker()
            .create_topic(&to.topic(name), 2, &[configs, &[("retention.ms", "-1")]].concat())
            .unwrap();
    }
    for name in ["usage", "accounts"] {
        let (mut records, mut copies) = (broker().collect(&from.topic(name)).unwrap(), Vec::new());
        records.retain(|record| is_copied(&record.value_json().unwrap()));
        for record in records {
            let mut copy = NewRecord::new(record.key.clone().unwrap(), record.value.clone().unwrap());
            for header in ["metering-import", "metering-written"] {
                if let Some(value) = record.header(header) {
                    copy = copy.header(header, value);
                }
            }
            copies.push(copy.partition(record.partition).at(record.timestamp));
        }
        broker().produce(&to.topic(name), copies).unwrap();
        broker()
            .topics()
            .replace_configs(&to.topic(name), &[APPEND_TIME, ("retention.ms", "-1")])
            .unwrap();
    }
    to
}

#[test]
fn a_start_needs_no_cutover() {
    assert_billed(&imported());
}

#[test]
fn invalid_lines_are_named_or_skipped() {
    let service = Service::new();
    let [mut text, mut unknown] = ["a", "b"].map(|id| event("acme", id, service.last_month.0, 1));
    (text["data"]["input_tokens"], unknown["type"]) = (json!("1,500"), json!("ping"));
    expect(&service, &history(&service, text.to_string().as_bytes()), 2, "line 6: ");
    let import = history(
        &service,
        &[format!("{text}\n{unknown}\n{{\n").as_bytes(), b"\xff"].concat(),
    );
    let counts = || ["usage", "accounts"].map(|name| broker().collect(&service.topic(name)).unwrap().len());
    let failed = expect(&service, &import, 2, "4 line(s) are invalid");
    assert_eq!(counts(), [0, 0]);
    let skipped = expect(
        &service,
        &[&import[..], &["--skip-invalid".to_owned()]].concat(),
        0,
        "skipped: 4",
    );
    assert_eq!(counts()[0], 5);
    for output in [failed, skipped] {
        assert!(
            (6..=9).all(|line| output.contains(&format!("usage, line {line}: "))),
            "{output}"
        );
    }
}

#[test]
fn usage_without_a_subscription_is_named() {
    let service = Service::new();
    let month = |index| period_boundary(&MONTHS, period_index(&MONTHS, service.last_month) - 5 + index).0 + DAY_MS;
    let [repaired, mut replacement] = [(); 2].map(|()| event("Acme", "repaired", month(1), 1));
    replacement["subject"] = "acme".into();
    let amendment = json!({"specversion": "1.0", "source": "support", "id": "1", "type": "metering.amend",
        "data": {"original": repaired, "replacement": replacement}});
    let lines = [
        event("Acme", "misspelled", month(1), 1),
        event("globex", "paused", month(2), 1),
        event("initech", "recent", now_ms() - DAY_MS, 1),
        event("hooli", "known", month(1), 1),
        repaired,
        amendment,
    ];
    let earlier = subscription("hooli", Time(month(0)), &sample::pay_as_you_go());
    service.send("accounts", [earlier]);
    let import = history(
        &service,
        String::from_iter(lines.map(|it| format!("{it}\n"))).as_bytes(),
    );
    let failed = expect(&service, &import, 2, "2 line(s) are invalid");
    for text in ["line 6: no subscription of \"Acme\"", "line 7: ", "line 8: "] {
        assert!(failed.contains(text), "{failed}");
    }
    assert!(broker().collect(&service.topic("usage")).unwrap().is_empty());
    let skipping = [&import[..], &["--skip-invalid".to_owned()]].concat();
    expect(&service, &skipping, 0, "wrote 11 record(s)");
}

#[test]
fn an_implicit_withdrawal_is_counted() {
    let service = Service::new();
    let (import, path) = (history(&service, b""), service.state.path().join("accounts"));
    let start = subscription("acme", service.last_month, &sample::pay_as_you_go());
    let end = json!({"customer": "acme", "action": "cancel", "at": Time(service.last_month.0 - DAY_MS)});
    std::fs::write(path, format!("{start}\n{end}\n")).unwrap();
    // This flag is for a trial with `--events`.
    let strict = ["--strict".to_owned(), import[0].clone(), import[1].clone()];
    expect(&service, &strict, 2, "cannot be used with");
    let failed = expect(&service, &import, 2, "no subscription of \"acme\"");
    assert!(failed.contains("line 2: the cancellation also withdraws"), "{failed}");
    let skipping = [&import[..], &["--skip-invalid".to_owned()]].concat();
    let output = expect(&service, &skipping, 0, "subscriptions withdrawn: 1");
    assert!(output.contains("line 2: the cancellation also withdraws"), "{output}");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_mirror_needs_no_cutover() {
    let original = imported();
    assert_billed(&copy(&original, &[], |_| true));
    assert_billed(&copy(&original, &[APPEND_TIME], |_| true));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_mirror_needs_no_headers() {
    let (original, mirror) = (imported(), Service::new());
    // The usage arrives after the markers, and in a later second.
    for name in ["accounts", "usage"] {
        let second = now_ms() / 1_000;
        wait_until("the next second", LIMIT, || Ok(now_ms() / 1_000 > second)).unwrap();
        let records = broker().collect(&original.topic(name)).unwrap().into_iter();
        let copies = records.map(|it| NewRecord::new(it.key.unwrap(), it.value.unwrap()).partition(it.partition));
        broker().produce(&mirror.topic(name), Vec::from_iter(copies)).unwrap();
    }
    assert_billed(&mirror);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_start_cannot_cut_an_import_short() {
    let original = imported();
    expect(
        &original,
        &["--set=log.time.cutover=2025-01-01T00:00:00Z".to_owned()],
        2,
        "remove the setting",
    );
    let interrupted = copy(&original, &[APPEND_TIME], |value| {
        value["cutover"].is_null() && value["id"] != "4"
    });
    expect(&interrupted, &[], 2, "an import has not finished");
    expect(
        &interrupted,
        &history(&interrupted, b""),
        0,
        "wrote 1 record(s); 4 were",
    );
    assert_billed(&interrupted);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn verify_fails_if_it_compares_nothing() {
    let service = Service::new();
    service.send("usage", [event("acme", "old", now_ms() - 200 * DAY_MS, 1)]);
    let _running = service.start("a", |app| app);
    broker()
        .wait_until(&service.topic("rejects"), LIMIT, |all| !all.is_empty())
        .unwrap();
    let report = expect(&service, &["verify".to_owned()], 1, "NOTHING WAS COMPARED");
    assert!(
        report.find("0 not verified.") > report.find("NOT BILLED: the replay"),
        "{report}"
    );
    expect(
        &service,
        &history(&service, b""),
        2,
        "has been live since its first start",
    );
}
