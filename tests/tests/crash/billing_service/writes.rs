//! From an empty cluster to a statement, over HTTP.

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use streams_testkit::KafkaOptions;
use streams_tests::programs::{python_with, run};

use super::*;

const SDK: &str = "2.2.0";

/// Creates the topics with the service's own command.
fn service_on(kafka: &Kafka) -> Service<'_> {
    let service = Service::without_topics(kafka);
    let (exit, text) = service.command(&["streams", "topics", "--partitions=2", "--apply"]);
    assert!(exit.is_success() && text.contains("Created 6 topic(s)"), "{text}");
    service
}

fn start(service: &Service<'_>, name: &str) -> (RunningApp, String) {
    let (running, address) = service.start(name, |app| {
        let app = app
            .arg("--accept-writes")
            .env("INSTANCE_TOKEN", "secret")
            .env("INSTANCE_TOKEN_READ", "reader");
        app.env("INSTANCE_TOKEN_EVENTS", "old-gateway gateway\n")
            .env("INSTANCE_TOKEN_ACCOUNTS", "sign-up")
    });
    let has_tasks = || {
        request(&address, "GET /status.json", AUTHORIZED, "")
            .unwrap()
            .1
            .contains(r#""phase":"running""#)
    };
    wait_until("tasks", LIMIT, || Ok(has_tasks())).unwrap_or_else(|error| panic!("{error}: {:#?}", running.lines()));
    (running, address)
}

fn status(head: &str) -> u16 {
    head.split(' ').nth(1).unwrap().parse().unwrap()
}

/// Returns the status and the answer, which must be as documented, and the head.
fn post(address: &str, route: &str, body: &(impl ToString + ?Sized)) -> (u16, Value, String) {
    let path = format!("/billing/{route}");
    let (head, answer) = request(address, &format!("POST {path}"), AUTHORIZED, &body.to_string()).unwrap();
    let answer = serde_json::from_str(&answer).unwrap_or_else(|_| panic!("{head}\n{answer}"));
    assert_documented(&answer, (&path, "post"), status(&head));
    (status(&head), answer, head)
}

/// Sends a command as a client should: after 202, it asks for the outcome.
fn outcome(address: &str, command: &Value) -> Value {
    let (status, answer, head) = post(address, "commands", command);
    let expected = [("applied", 200), ("repeated", 200), ("rejected", 422), ("pending", 202)];
    assert!(
        expected.contains(&(answer["outcome"].as_str().unwrap_or_default(), status)),
        "{head}\n{answer}"
    );
    match head
        .lines()
        .find_map(|line| line.strip_prefix("location: /billing/customers/"))
    {
        Some(route) => wait_for_response(address, route, |it| it["outcome"] != "pending"),
        None => answer,
    }
}

fn subscribe(customer: &str, at: Time) -> Value {
    let mut command = sample::subscribe(customer, at, "UTC", &sample::pay_as_you_go());
    command["id"] = json!("sign-up/1 &");
    command
}

fn customers(address: &str, query: &str) -> Value {
    let mut answer = Value::Null;
    let listed = wait_until("the list", LIMIT, || {
        let (head, body) = request(address, &format!("GET /billing/customers?{query}"), AUTHORIZED, "").unwrap();
        answer = body.parse().unwrap();
        Ok(status(&head) == 200)
    });
    listed.unwrap_or_else(|error| panic!("{error}: {answer}"));
    assert_documented(&answer, ("/billing/customers", "get"), 200);
    answer
}

#[test]
fn every_command_gets_its_outcome_from_any_instance() {
    let service = service_on(broker());
    let [(_a, address), (_b, other)] = &["a", "b"].map(|name| start(&service, name));
    for customer in ["acme", ODD] {
        let mut command = subscribe(customer, service.last_month);
        assert_eq!(outcome(address, &command)["outcome"], "applied");
        let retry = outcome(other, &command);
        assert_eq!(
            [&retry["outcome"], &retry["earlier"][0]["outcome"]],
            ["repeated", "applied"]
        );
        command["plan"]["fee"] = json!("5");
        let reused = outcome(address, &command);
        assert!(
            reused["outcome"] == "rejected" && reused["message"].to_string().contains("new id"),
            "{reused}"
        );
    }
    let mut typo = subscribe("initech", service.last_month);
    typo["plan"]["fee"] = json!(19.99);
    let without_id = json!({"customer": "acme", "action": "grant", "amount": 5});
    let cancel = json!({"customer": "acme", "action": "cancel", "at": Time(now_ms() + 40 * DAY_MS)});
    for (command, field) in [
        (&typo, "`plan.fee`"),
        (&without_id, "id"),
        (&cancel, "`id`"),
        (&json!([]), "invalid command"),
    ] {
        let (status, answer, _) = post(address, "commands", command);
        assert!(status == 400 && answer["error"].to_string().contains(field), "{answer}");
    }
    assert_eq!(broker().collect(&service.topic("accounts")).unwrap().len(), 6);

    service.send("accounts", [typo, cancel]);
    let rejected = wait_for_response(other, "initech/commands?id=sign-up%2F1%20%26", |it| {
        it["outcome"] == "rejected"
    });
    assert!(rejected["message"].to_string().contains("`plan.fee`"), "{rejected}");
    wait_for_response(other, "initech/rejects", |it| {
        it["rejects"][0]["message"] == rejected["message"]
    });
    wait_for_response(other, "acme/subscriptions", |it| {
        let [first, second] = [0, 1].map(|index| &it["subscriptions"][0]["changes"][index]);
        (&first["state"], &first["plan"]["name"], &second["state"])
            == (&json!("current"), &json!("pay-as-you-go"), &json!("scheduled"))
    });
    for address in [address, other] {
        // A typo is a reject, not a failure of the application.
        let status = request(address, "GET /status.json", AUTHORIZED, "").unwrap().1;
        assert!(
            !status.contains("Poison pill") && !status.contains("Dropped records"),
            "{status}"
        );
        let first = customers(address, "limit=2");
        assert_eq!(first["customers"], json!([ODD, "acme"]));
        let rest = customers(address, &format!("limit=2&after={}", first["next"].as_str().unwrap()));
        assert_eq!(rest, json!({"customers": ["initech"], "next": null}));
        assert_eq!(customers(address, "prefix=ac")["customers"], json!(["acme"]));
    }
    for (query, expected) in [
        ("quota&require_limit=true", [true, true]),
        ("qouta", [true, false]),
        ("qouta&require_limit=true", [false, false]),
    ] {
        let answer = wait_for_response(address, &format!("acme/allowance?limit={query}"), |_| true);
        assert_eq!([&answer["allowed"], &answer["limit_exists"]], expected, "{query}");
    }

    let targets = [
        "POST /billing/events",
        "POST /billing/commands",
        "GET /billing/customers/acme/commands",
        "GET /billing/customers/acme/bill",
        "POST /operations",
    ];
    for (token, allowed) in [
        ("secret", "xxxxx"),
        ("gateway", "x----"),
        ("old-gateway", "x----"),
        ("sign-up", "-xx--"),
        ("reader", "--xx-"),
    ] {
        let header = format!("Authorization: Bearer {token}\r\n");
        let is_allowed = |target| ![401, 403].contains(&status(&request(address, target, &header, "").unwrap().0));
        assert_eq!(
            String::from_iter(targets.map(|it| if is_allowed(it) { 'x' } else { '-' })),
            allowed,
            "{token}"
        );
    }
}

#[test]
fn valid_events_are_billed_and_invalid_ones_are_named() {
    let service = service_on(broker());
    let ((_running, address), past, now) = (&start(&service, "a"), service.last_month, now_ms());
    let models = (0..3_000).map(|number| {
        let mut event = event("acme", &format!("model-{number}"), past.0, 1_000_000);
        event["data"]["model"] = json!(format!("{number:0100}"));
        event
    });
    for batch in Vec::from_iter(models).chunks(1_000) {
        assert_eq!(post(address, "events", &json!(batch)).1, json!({"accepted": 1_000}));
    }
    wait_for_response(address, "acme/bill", |it| it["pending"] == 3_000);
    assert_eq!(outcome(address, &subscribe("acme", past))["outcome"], "applied");
    let statement = service.statement(&format!("acme/{past}/final"));
    assert!(
        statement.total.to_string() == "9000.00" && statement.detail_pages > 1,
        "{statement:?}"
    );
    let pages = (1..=statement.detail_pages).map(|page| {
        let route = format!("acme/lines?statement={}&page={page}", statement.id);
        wait_for_response(address, &route, |it| it["pages"] == statement.detail_pages)["lines"].take()
    });
    let lines = pages.flat_map(|lines| lines.as_array().cloned().unwrap());
    assert_eq!(lines.filter(|line| line["amount"] == "3.00").count(), 3_000);

    let mut batch = [0, 1, 2, 3, 4, 5].map(|id| event("acme", &id.to_string(), now, 10));
    batch[1]["time"] = json!("yesterday");
    batch[2]["data"] = json!({"tokens": 1});
    batch[3]["time"] = json!(Time(now + 400 * DAY_MS));
    batch[4]["subject"] = Value::Null;
    batch[5]["time"] = Value::Null;
    // The retry counts nothing twice, also without a time.
    for _ in 0..2 {
        let (status, answer, _) = post(address, "events", &json!(batch));
        assert_eq!((status, &answer["accepted"]), (400, &json!(2)), "{answer}");
        for (index, field) in (1..).zip(["yesterday", "input_tokens", "`time`", "subject"]) {
            let invalid = &answer["invalid"][index - 1];
            assert!(
                invalid["index"] == index && invalid["error"].to_string().contains(field),
                "{invalid}"
            );
        }
    }
    let is_counted = |it: &Value| it["counts"]["billed"] == 2 && it["counts"]["duplicate"] == 2;
    wait_for_response(address, "acme/bill", |it| {
        it["periods"].as_array().unwrap().iter().any(is_counted)
    });
    assert_eq!(post(address, "events", &" ".repeat((4 << 20) + 1)).0, 413);
    let (exit, findings) = service.command(&["streams", "doctor"]);
    assert!(exit.is_success(), "{findings}");
}

#[test]
fn writing_needs_the_flag_a_token_and_permissions() {
    let service = Service::without_topics(broker());
    let (exit, plan) = service.command(&["streams", "topics"]);
    assert!(
        exit.is_success() && plan.contains("LogAppendTime") && plan.contains("Nothing was changed"),
        "{plan}"
    );
    assert!(!broker().topics().list().unwrap().contains(&service.topic("usage")));
    for expected in ["Created 6", "All topics exist"] {
        let (exit, text) = service.command(&["streams", "topics", "--partitions=1", "--apply"]);
        assert!(exit.is_success() && text.contains(expected), "{text}");
    }
    let (exit, findings) = service.command(&["streams", "doctor"]);
    assert!(exit.is_success() && !findings.contains("fix:"), "{findings}");
    let needs = |flags: &[&str], [resource, operation]: [&str; 2]| {
        let (_, acls) = service.command(&[flags, &["streams", "describe", "--acls"]].concat());
        acls.lines()
            .any(|line| line.contains(resource) && line.contains(operation))
    };
    let (usage, export) = (service.topic("usage"), format!("{}-export", service.id));
    assert!(needs(&["--accept-writes"], [&usage, "Write"]) && !needs(&[], [&usage, "Write"]));
    assert!(needs(&["--database=host=/none"], [&export, "Read"]) && !needs(&[], [&export, "Read"]));

    for (variable, remedy) in [
        ("INSTANCE_TOKEN", "--accept-writes"),
        ("APP_ACCEPT_WRITES", "INSTANCE_TOKEN"),
    ] {
        let value = if variable == "INSTANCE_TOKEN" { "secret" } else { "1" };
        let (_running, address) = service.start(variable, |app| app.env(variable, value));
        for route in ["events", "commands"] {
            let (status, answer, _) = post(&address, route, "{}");
            assert!(
                status == 403 && answer["error"].to_string().contains(remedy),
                "{answer}"
            );
        }
    }
}

#[test]
fn no_acknowledged_event_is_lost_by_sigkill() {
    let (service, now, next) = (service_on(broker()), now_ms(), AtomicUsize::new(0));
    let batch = |number: usize| {
        json!(Vec::from_iter((0..20).map(|index| event(
            "acme",
            &format!("{number}-{index}"),
            now,
            1
        ))))
    };
    let (mut running, mut address) = start(&service, "a");
    let (mut acknowledged, mut unanswered) = (Vec::new(), Vec::new());
    let send = |address: &str| {
        let mut done = Vec::new();
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            match request(address, "POST /billing/events", AUTHORIZED, &batch(number).to_string()) {
                Ok((head, _)) if status(&head) == 200 => done.push(number),
                _ => return (done, number),
            }
        }
    };
    for round in 1..=2 {
        std::thread::scope(|scope| {
            let senders = [(); 4].map(|()| scope.spawn(|| send(&address)));
            let sent = wait_until("requests", LIMIT, || Ok(next.load(Ordering::Relaxed) > round * 100));
            assert_eq!((running.kill().unwrap(), sent.is_ok()), (Exit::Signal(9), true));
            for (done, last) in senders.map(|sender| sender.join().unwrap()) {
                acknowledged.extend(done);
                unanswered.push(last);
            }
        });
        (running, address) = start(&service, "a");
    }
    let records = broker().collect(&service.topic("usage")).unwrap();
    let ids = BTreeSet::from_iter(
        records
            .iter()
            .map(|it| it.value_json::<Value>().unwrap()["id"].as_str().unwrap().to_owned()),
    );
    assert!(
        acknowledged
            .iter()
            .all(|number| (0..20).all(|index| ids.contains(&format!("{number}-{index}"))))
    );

    for number in unanswered {
        assert_eq!(post(&address, "events", &batch(number)).0, 200);
    }
    assert_eq!(
        outcome(&address, &subscribe("acme", service.last_month))["outcome"],
        "applied"
    );
    let sent = (20 * next.into_inner()).to_string();
    wait_for_response(&address, "acme/allowance", |it| it["limits"][0]["used"] == *sent);
}

#[test]
fn a_slow_command_gets_an_address_to_ask() {
    let service = service_on(broker());
    let (_running, address) = &start(&service, "a");
    let operate = |is_paused: bool| {
        let headers = format!("{AUTHORIZED}Content-Type: application/json\r\n");
        let (head, body) = request(
            address,
            "POST /operations",
            &headers,
            &json!({ "paused": is_paused }).to_string(),
        )
        .unwrap();
        assert_eq!(status(&head), 200, "{body}");
    };
    operate(true);
    let (status, answer, head) = post(address, "commands", &subscribe(ODD, service.last_month));
    assert_eq!((status, &answer["outcome"]), (202, &json!("pending")));
    let route = head
        .lines()
        .find_map(|line| line.strip_prefix("location: /billing/customers/"))
        .unwrap();
    wait_for_response(address, route, |it| it["outcome"] == "pending");
    operate(false);
    wait_for_response(address, route, |it| it["outcome"] == "applied");
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_requests_are_refused_while_the_broker_is_down() {
    let mut kafka = Kafka::start(KafkaOptions::own_broker()).unwrap();
    let service = service_on(&kafka);
    let ((_running, address), past) = (&start(&service, "a"), service.last_month);
    let _state = service.state;
    let batch = |number: usize| {
        let mut events = [0; 12].map(|_| Value::Null);
        for (index, own) in events.iter_mut().enumerate() {
            *own = event("acme", &format!("{number}-{index}"), past.0, 1);
            own["data"]["padding"] = json!("x".repeat(250_000));
        }
        json!(events)
    };
    assert_eq!(post(address, "events", &batch(0)).0, 200);
    kafka.stop().unwrap();
    // Sixteen requests of 3 MB exceed the 32 MiB that may wait.
    let answers = std::thread::scope(|scope| {
        let senders =
            Vec::from_iter((1..=16).map(|number| scope.spawn(move || post(address, "events", &batch(number)))));
        Vec::from_iter(senders.into_iter().map(|sender| sender.join().unwrap()))
    });
    assert_eq!(
        BTreeSet::from_iter(answers.iter().map(|answer| answer.0)),
        [429, 503].into()
    );
    assert!(
        answers
            .iter()
            .all(|(_, answer, head)| answer["decision"] == "retry" && head.contains("retry-after"))
    );
    kafka.restart().unwrap();
    for number in 1..=16 {
        wait_until(
            "a write",
            LIMIT,
            || Ok(post(address, "events", &batch(number)).0 == 200),
        )
        .unwrap();
    }
    wait_for_response(address, "acme/bill", |it| it["pending"] == 17 * 12);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_python_sdk_sends_events_in_every_mode() {
    let service = service_on(broker());
    let (_running, address) = &start(&service, "a");
    for customer in [ODD, "plain"] {
        assert_eq!(
            outcome(address, &subscribe(customer, service.last_month))["outcome"],
            "applied"
        );
    }
    let python = python_with(&format!("cloudevents-python-{SDK}"), &format!("cloudevents=={SDK}"));
    let (script, url) = (
        streams_tests::project_file("tests/peers/send_cloud_events.py"),
        format!("http://{address}/billing/events"),
    );
    let answers = run(Command::new(python).arg(script).args([&url, "gateway", ODD]));
    assert_eq!(
        answers,
        format!("{}{}", "{\"accepted\":1}\n".repeat(4), r#"{"accepted":3}"#)
    );
    for (customer, used) in [(ODD_IN_URL, "6000000"), ("plain", "1000000")] {
        wait_for_response(address, &format!("{customer}/allowance"), |it| {
            it["limits"][0]["used"] == used
        });
    }
}
