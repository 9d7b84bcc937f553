//! Topics, tokens and commands over HTTP.

use super::*;

/// Creates the topics with the service's own command.
pub(super) fn service_on(kafka: &Kafka) -> Service<'_> {
    let service = Service::without_topics(kafka);
    let (exit, text) = service.command(&["streams", "topics", "--partitions=2", "--apply"]);
    assert!(exit.is_success() && text.contains("Created 6 topic(s)"), "{text}");
    service
}

pub(super) fn start(service: &Service<'_>, name: &str) -> (RunningApp, String) {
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

pub(super) fn status(head: &str) -> u16 {
    head.split(' ').nth(1).unwrap().parse().unwrap()
}

/// Returns the status and the answer, which must be as documented, and the head.
pub(super) fn post(address: &str, route: &str, body: &(impl ToString + ?Sized)) -> (u16, Value, String) {
    let path = format!("/billing/{route}");
    let (head, answer) = request(address, &format!("POST {path}"), AUTHORIZED, &body.to_string()).unwrap();
    let answer = serde_json::from_str(&answer).unwrap_or_else(|_| panic!("{head}\n{answer}"));
    assert_documented(&answer, (&path, "post"), status(&head));
    (status(&head), answer, head)
}

/// Sends a command as a client should: after 202, it asks for the outcome.
pub(super) fn outcome(address: &str, command: &Value) -> Value {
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

pub(super) fn subscribe(customer: &str, at: Time) -> Value {
    let mut command = subscription(customer, at, &sample::pay_as_you_go());
    command["id"] = json!("sign-up/1 &");
    command
}

pub(super) fn customers(address: &str, query: &str) -> Value {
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
        let first = customers(address, "limit=1");
        assert_eq!(first["customers"], json!([ODD]));
        let rest = customers(address, &format!("limit=1&after={}", first["next"].as_str().unwrap()));
        assert_eq!([&rest["customers"], &rest["next"]], [&json!(["acme"]), &Value::Null]);
        assert_eq!(customers(address, "prefix=ac")["customers"], json!(["acme"]));
    }
    let mut unlimited = subscribe("hooli", service.last_month);
    unlimited["plan"]["thresholds"] = json!([]);
    assert_eq!(outcome(address, &unlimited)["outcome"], "applied");
    for (route, expected) in [
        ("acme/allowance?limit=quota&require_limit=true", [true, true]),
        ("hooli/allowance?limit=quota", [true, false]),
        ("hooli/allowance?limit=quota&require_limit=true", [false, false]),
    ] {
        let answer = wait_for_response(address, route, |_| true);
        assert_eq!([&answer["allowed"], &answer["limit_exists"]], expected, "{route}");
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
fn writing_needs_the_flag_a_token_and_permissions() {
    let service = Service::without_topics(broker());
    let (exit, plan) = service.command(&["streams", "topics", "--retention-days=1"]);
    let limited = Vec::from_iter(plan.lines().filter(|line| line.contains("retention.ms=86400000")));
    assert!(limited.len() == 1 && limited[0].contains(".usage "), "{plan}");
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
        let (exit, acls) = service.command(&[flags, &["streams", "describe", "--acls"]].concat());
        assert!(exit.is_success(), "{acls}");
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
fn pending_command_returns_a_location_to_poll() {
    let service = service_on(broker());
    let (_running, address) = &start(&service, "a");
    // An invalid command with the same id has the same offset in another partition.
    let (other, invalid) = (
        1 - streams_dsl::partition_for_key(ODD.as_bytes(), 2),
        json!({"customer": ODD, "id": "sign-up/1 &"}),
    );
    broker()
        .produce(
            &service.topic("accounts"),
            [NewRecord::new("", invalid.to_string()).partition(other)],
        )
        .unwrap();
    wait_for_response(address, &format!("{ODD_IN_URL}/rejects"), |it| {
        it["rejects"][0].is_object()
    });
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
