//! The commands `explain` and `verify`.

use streams_core::kafka::reset::Reset;
use streams_dsl::StreamsConfig;
use streams_metering::inspect::period_boundary;

use super::*;

/// Returns the topics of the service's replays.
fn temporary_topics(service: &Service<'_>) -> Vec<String> {
    let mut topics = broker().topics().list().unwrap();
    topics.retain(|topic| topic.starts_with(&format!("{}-verify", service.id)));
    topics
}

#[test]
fn statements_are_explained_and_an_altered_one_is_found() {
    let service = Service::new();
    let (start, plan) = (service.last_month, sample::pay_as_you_go());
    let voided = event(ODD, "voided", start.0 + 2, 7_000_000);
    let void = json!({"specversion": "1.0", "source": "support", "id": "1", "type": "metering.void", "data": {"original": voided}});
    let first = event(ODD, "first", start.0, 1_000_000);
    service.send(
        "usage",
        [first.clone(), event("secret", "other", start.0 + 1, 5), first, voided],
    );
    let (mut running, address) = service.start("a", |app| app);
    wait_for_response(&address, &format!("{ODD_IN_URL}/bill"), |it| it["pending"] == 2);
    service.send("accounts", [ODD, "secret"].map(|name| subscription(name, start, &plan)));
    let [issued, corrected] = ["final", "correction-1"].map(|name| format!("{ODD}/{start}/{name}"));
    let mut statement = service.statement(&issued);
    service.send("usage", [void]);
    assert_eq!(service.statement(&corrected).kind, StatementKind::Correction);

    let (exit, table) = service.command(&["explain", &issued]);
    let has = |text: &str| table.contains(text);
    assert!(
        exit.is_success() && has("8000000 × 0.000003") && has("sum of 2 event(s)"),
        "{table}"
    );
    assert!(has("total 24.00") && !has("secret") && !has("other"), "{table}");
    let (exit, lines) = service.command(&["explain", &corrected, "--meter=input_tokens", "--format=jsonl"]);
    assert!(exit.is_success(), "{lines}");
    let records = lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
    let records = Vec::from_iter(records.map(|it| json!([it["record"], it["id"], it["value"], it["amount"]])));
    assert_eq!(
        records,
        [
            json!(["line", null, null, "-21.00"]),
            json!(["reversal", "voided", "7000000", null])
        ]
    );
    let (exit, csv) = service.command(&["explain", &issued, "--meter=requests", "--format=csv"]);
    assert!(exit.is_success(), "{csv}");
    assert!(
        csv.lines().count() == 4 && csv.contains(&format!(",'{ODD},first,1,")),
        "{csv}"
    );
    let (exit, error) = service.command(&["explain", &issued.replace("final", "finale")]);
    assert!(exit == Exit::Code(2) && error.contains("its period has"), "{error}");

    let (exit, report) = service.command(&["verify"]);
    assert!(
        exit.is_success() && report.contains("2 equal, 0 different, 0 not verified"),
        "{report}"
    );
    assert_eq!(temporary_topics(&service), [""; 0]);

    let now = Time(now_ms());
    service.send("usage", [event(ODD, "today", now.0, 2_000_000)]);
    wait_for_response(&address, &format!("{ODD_IN_URL}/allowance"), |it| {
        it["limits"][0]["used"] == "2000000"
    });
    let (exit, table) = service.command(&["explain", &format!("{ODD}/{}/open", MONTHS.period_of(now).start)]);
    assert!(
        exit.is_success() && table.contains("today") && table.contains("total 6.00"),
        "{table}"
    );
    let (exit, error) = service.command(&["explain", &issued.replace("final", "open")]);
    assert!(
        exit == Exit::Code(2) && error.contains("is not an open period"),
        "{error}"
    );

    statement.due = "23.00".parse().unwrap();
    service.send("statements", [json!(statement)]);
    let (exit, report) = service.command(&["verify"]);
    assert!(
        exit == Exit::Code(1) && report.contains("final: due in USD: issued 23.00, recomputed 24.00"),
        "{report}"
    );
    assert!(report.contains("1 equal, 1 different"), "{report}");
    assert!(running.terminate(LIMIT).unwrap().is_success());

    // A reset needs no lockfile, because the topology history names the internal topics.
    let reset = Reset::new(StreamsConfig::new(&service.id, broker().bootstrap()));
    wait_until("an empty group", LIMIT, || Ok(reset.plan().is_ok())).unwrap();
    let topics = reset.plan().unwrap().deleted_topics;
    let ledger = format!("{}-metering-ledger-changelog", service.id);
    assert!(topics.contains(&ledger), "{topics:?}");
}

#[test]
fn suggested_replay_explains_an_expired_period_and_cleans_up() {
    let (service, start) = (Service::new(), period_boundary(&MONTHS, 0));
    service.send("accounts", [subscription("acme", start, &sample::pay_as_you_go())]);
    service.send("usage", [event("acme", "long-ago", start.0 + DAY_MS, 1_000_000)]);
    let cutover = format!("--set=log.time.cutover={}", now_ms() + 1);
    let (mut running, address) = service.start("a", |app| app.arg(cutover));
    let last_month = json!(service.last_month);
    wait_for_response(&address, "acme/statements", |it| {
        it["statements"]
            .as_array()
            .unwrap()
            .iter()
            .any(|statement| statement["start"] == last_month)
    });
    let asked = service.command(&["explain", &format!("acme/{start}/final")]);
    assert!(running.terminate(LIMIT).unwrap().is_success());
    let (id, issued) = (format!("acme/{start}/final"), || {
        broker().collect(&service.topic("statements")).unwrap().len()
    });
    let ((exit, advice), before) = (service.command(&["explain", &id]), issued());
    assert!(
        exit == Exit::Code(2) && advice.contains("repeat this command with --replay"),
        "{advice}"
    );
    assert!(!asked.1.contains("Scanning the changelogs"), "{asked:?}");
    assert_eq!((asked.0, asked.1.lines().last()), (exit, advice.lines().last()));

    let (exit, table) = service.command(&["explain", &id, "--replay"]);
    assert!(
        exit.is_success() && table.contains("long-ago") && table.contains("total 3.00"),
        "{table}"
    );
    assert_eq!((issued(), temporary_topics(&service)), (before, Vec::new()));

    // Ctrl-C arrives while a replay has topics and a state directory.
    let temporary = TempDir::new().unwrap();
    let mut verify = service
        .program()
        .arg("verify")
        .env("TMPDIR", temporary.path())
        .start()
        .unwrap();
    wait_until(
        "the replay's topics",
        LIMIT,
        || Ok(temporary_topics(&service).len() > 3),
    )
    .unwrap();
    streams_tests::programs::run(std::process::Command::new("sh").args(["-c", &format!("kill -INT {}", verify.pid())]));
    // The exit code 130 is reported as a signal.
    assert_eq!(verify.wait(LIMIT).unwrap(), Exit::Signal(2), "{:#?}", verify.lines());
    wait_until("the deletion", LIMIT, || Ok(temporary_topics(&service).is_empty())).unwrap();
    assert_eq!(temporary.path().read_dir().unwrap().count(), 0);
}
