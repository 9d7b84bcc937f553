//! `explain` asks a running instance, and otherwise gets the same result from a scan.

use std::io::{BufRead as _, BufReader, Write as _};

use streams_testkit::{KafkaOptions, Listener, Proxy, Transaction};
use streams_tests::certificates::Authority;

use super::*;

struct Output {
    result: Vec<String>,
    /// The lines that announce a scan.
    scans: String,
}

fn explain(program: ChildApp, arguments: &[&str]) -> Output {
    let mut command = program.arg("explain").args(arguments.iter().copied()).start().unwrap();
    assert!(command.wait(LIMIT).unwrap().is_success(), "{:#?}", command.lines());
    let (scans, result): (Vec<_>, Vec<_>) = command
        .lines()
        .into_iter()
        .partition(|line| line.starts_with("Scanning "));
    let scans = scans.join("\n");
    Output { result, scans }
}

impl Output {
    fn count(&self, text: &str) -> usize {
        self.result.iter().filter(|line| line.contains(text)).count()
    }
}

/// Repeats `explain` until it needs no scan, as when no task is moving.
fn ask(program: impl Fn() -> ChildApp, arguments: &[&str]) -> Output {
    let mut output = explain(program(), arguments);
    let asked = wait_until("an instance's response", LIMIT, || {
        if !output.scans.is_empty() {
            output = explain(program(), arguments);
        }
        Ok(output.scans.is_empty())
    });
    asked.unwrap_or_else(|error| panic!("{error}: {}", output.scans));
    output
}

/// Subscribes a customer whose events were sent before, and returns the id of its final statement.
fn subscribe(service: &Service<'_>, customer: &str) -> String {
    let start = service.last_month;
    service.send("accounts", [subscription(customer, start, &sample::pay_as_you_go())]);
    format!("{customer}/{start}/final")
}

#[test]
fn instances_and_the_scan_agree() {
    let service = Service::new();
    // These two are in different partitions.
    let ids = ["acme", ODD].map(|customer| {
        service.send("usage", [event(customer, "wanted", service.last_month.0, 1_000_000)]);
        subscribe(&service, customer)
    });
    let instances = ["a", "b"].map(|name| service.start(name, |app| app));
    for (_, address) in &instances {
        let has_tasks = || get(address, "/status.json").1.contains(r#""phase":"running""#);
        wait_until("tasks on both instances", LIMIT, || Ok(has_tasks())).unwrap();
    }
    let address = &instances[0].1;
    for customer in ["acme", ODD_IN_URL] {
        wait_for_response(address, &format!("{customer}/statements"), |it| {
            it["statements"][0].is_object()
        });
    }
    wait_for_response(address, "nobody/rows", |it| it["account"].is_null());
    for query in ["first=%2A", "first=Yg&last=YQ"] {
        let (head, body) = get(address, &format!("/billing/customers/acme/rows?{query}"));
        assert!(head.contains(" 400 ") && body.contains("`first`"), "{head}\n{body}");
    }
    let asked = ids.each_ref().map(|id| ask(|| service.program(), &[id]));
    for (mut running, _) in instances {
        assert!(running.terminate(LIMIT).unwrap().is_success());
    }
    for (id, asked) in ids.iter().zip(asked) {
        let scanned = explain(service.program(), &[id]);
        assert!(
            scanned.scans.starts_with("Scanning the changelogs, because"),
            "{}",
            scanned.scans
        );
        assert!(
            asked.count("wanted") > 0 && asked.count("total 3.00") == 1,
            "{:#?}",
            asked.result
        );
        assert_eq!(asked.result, scanned.result);
    }
}

/// Starts a server that responds to one request. Returns its URL, and a thread that returns the request.
fn respond_once(status: &'static str, body: String) -> (String, std::thread::JoinHandle<String>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", listener.local_addr().unwrap());
    let serve = move || {
        let (mut stream, _) = listener.accept().unwrap();
        let lines = BufReader::new(&stream).lines().map(Result::unwrap);
        let request: String = lines.take_while(|line| !line.is_empty()).collect();
        write!(
            stream,
            "HTTP/1.1 {status}\r\ncontent-length: {}\r\n\r\n{body}",
            body.len()
        )
        .unwrap();
        request
    };
    (url, std::thread::spawn(serve))
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn only_a_named_instance_gets_the_token() {
    let (service, authority) = (Service::new(), Authority::new("authority"));
    let (identity, file) = (authority.issue("instance", &["127.0.0.1"]), |name: &str| {
        service.state.path().join(name)
    });
    std::fs::write(file("ca.pem"), authority.pem()).unwrap();
    std::fs::write(file("server.pem"), identity.certificate).unwrap();
    std::fs::write(file("server.key"), identity.key).unwrap();
    let secured = |app: ChildApp| {
        app.env("INSTANCE_TOKEN_READ", "secret")
            .env("INSTANCE_TLS_CA", file("ca.pem"))
    };
    service.send("usage", [event("acme", "wanted", service.last_month.0, 1)]);
    let id = subscribe(&service, "acme");
    let (_running, address) = service.start("a", |app| {
        secured(app)
            .env("INSTANCE_TLS_CERTIFICATE", file("server.pem"))
            .env("INSTANCE_TLS_KEY", file("server.key"))
    });
    service.statement(&id);

    let (program, named) = (|| secured(service.program()), format!("--instance=https://{address}"));
    let asked = ask(program, &[&id, &named]);
    assert_eq!(
        ask(|| program().env("STREAMS_APPLICATION_SERVER", &address), &[&id]).result,
        asked.result
    );
    let assert_scans = |program: ChildApp, arguments: &[&str], reason: &str| {
        let scanned = explain(program, arguments);
        assert!(scanned.scans.contains(reason), "{reason}: {}", scanned.scans);
        assert_eq!(scanned.result, asked.result);
    };
    assert_scans(program(), &[&id], "needs a token");
    assert_scans(
        program().env("INSTANCE_TOKEN_READ", "wrong"),
        &[&id, &named],
        "rejects the token",
    );
    assert_scans(program().env("INSTANCE_TLS_CA", ""), &[&id, &named], "certificate");

    let foreign = json!({"application_id": "other", "account": null, "rows": {}, "omitted": []});
    for (status, body, reason) in [
        ("404 Not Found", String::new(), "a release after 0.1.3"),
        ("200 OK", foreign.to_string(), "runs the application"),
    ] {
        let (url, server) = respond_once(status, body);
        assert_scans(program(), &[&id, "--instance", &url], reason);
        assert!(!server.join().unwrap().contains("secret"));
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_large_customer_takes_several_responses() {
    const EVENTS: usize = 40_000;
    let (service, now) = (Service::new(), now_ms());
    subscribe(&service, "acme");
    let events = (0..EVENTS).map(|number| {
        let mut event = event("acme", &format!("wanted-{number}"), now, 1);
        event["data"]["model"] = json!("large".repeat(10));
        event
    });
    service.send("usage", events);
    let (mut running, address) = service.start("a", |app| app);
    let all = json!(EVENTS.to_string());
    wait_for_response(&address, "acme/allowance", |it| it["limits"][0]["used"] == all);
    wait_for_response(&address, "acme/rows", |it| it["omitted"][0].is_object());
    let id = format!("acme/{}/open", MONTHS.period_of(Time(now)).start);
    let asked = ask(|| service.program(), &[&id, "--meter=requests"]);
    assert_eq!(asked.count("wanted-"), EVENTS);
    assert!(running.terminate(LIMIT).unwrap().is_success());
    assert_eq!(
        explain(service.program(), &[&id, "--meter=requests"]).result,
        asked.result
    );
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_large_statement_has_all_its_lines() {
    const MODELS: usize = 3_000;
    let service = Service::new();
    let events = (0..MODELS).map(|number| {
        let mut event = event("acme", &format!("wanted-{number}"), service.last_month.0, 1_000_000);
        event["data"]["model"] = json!(format!("{number:0100}"));
        event
    });
    service.send("usage", events);
    let (mut running, address) = service.start("a", |app| app);
    wait_for_response(&address, "acme/bill", |it| it["pending"] == MODELS);
    let (id, meter) = (subscribe(&service, "acme"), "--meter=input_tokens");
    assert!(service.statement(&id).detail_pages > 1);
    wait_for_response(&address, "acme/bill", |it| it["pending"] == 0);

    let asked = ask(|| service.program(), &[&id, meter]);
    assert_eq!((asked.count(": 3.00 (plan"), asked.count("wanted-")), (MODELS, MODELS));
    let draft = explain(service.program(), &[&id.replace("/final", "/draft"), meter]);
    assert!(draft.scans.contains("/open"), "{}", draft.scans);
    // The first line is the id.
    assert_eq!(draft.result[1..], asked.result[1..]);
    assert!(running.terminate(LIMIT).unwrap().is_success());
    assert_eq!(explain(service.program(), &[&id, meter]).result, asked.result);
}

/// Sends 8 events of a customer, each followed by one of `others` other customers, in batches of up to 15 KB.
fn send_among_others(service: &Service<'_>, customer: &str, others: usize) {
    let (start, plan) = (service.last_month, sample::pay_as_you_go());
    let names = Vec::from_iter((0..others).map(|number| format!("{customer}-{number}")));
    let mut events = Vec::new();
    for round in 0..8 {
        events.push(event(customer, &format!("wanted-{round}"), start.0, 1));
        events.extend(names.iter().map(|name| event(name, &round.to_string(), start.0, 1)));
    }
    let transaction = Transaction::begin(service.kafka.bootstrap(), customer).unwrap();
    for batch in events.chunks(20) {
        let records = batch.iter().map(|event| NewRecord::new([b'k'; 500], event.to_string()));
        transaction.send(&service.topic("usage"), records).unwrap();
    }
    transaction.commit().unwrap();
    service.send("accounts", names.iter().map(|name| subscription(name, start, &plan)));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn bytes_do_not_grow_with_other_customers() {
    // A seek takes one fetch of 16 KiB, but the consumer may or may not have started the next two.
    const PREFETCH_BYTES: usize = 8 * 2 * (16 << 10);
    let kafka = Kafka::start(KafkaOptions::own_broker().listener(Listener::new("NET", "PLAINTEXT").proxied())).unwrap();
    let service = Service::without_topics(&kafka);
    for name in ["usage", "accounts", "statements", "alerts", "rejects", "conflicts"] {
        let time = ["usage", "accounts"].contains(&name).then_some(APPEND_TIME);
        let configs = Vec::from_iter(time.into_iter().chain([("retention.ms", "-1")]));
        kafka.create_topic(&service.topic(name), 1, &configs).unwrap();
    }
    let (mut running, address) = service.start("a", |app| app);
    let (brokers, http) = (kafka.proxy("NET").unwrap(), Proxy::start().unwrap());
    http.lead_to(address.parse().unwrap());
    let (servers, prefix) = (kafka.listener("NET").unwrap(), service.topic(""));
    let measure = |id: &str| {
        let flags = [
            "--bootstrap",
            &servers,
            "--application-id",
            &service.id,
            "--prefix",
            &prefix,
        ];
        let instance = format!("--instance=http://{}", http.address());
        let output = explain(ChildApp::new(PROGRAM).args(flags), &[id, &instance, "--meter=requests"]);
        assert_eq!(output.count("wanted-"), 8, "{:#?}", output.result);
        (output, brokers.take_response_bytes() + http.take_response_bytes())
    };
    let [(_, few), (asked, many)] = [("early", 100), ("later", 900)].map(|(customer, others)| {
        send_among_others(&service, customer, others);
        let id = subscribe(&service, customer);
        wait_for_response(&address, &format!("{customer}/statements"), |it| {
            it["statements"][0].is_object()
        });
        measure(&id)
    });
    assert_eq!(asked.scans, "");
    assert!(
        many <= few + PREFETCH_BYTES,
        "{few} bytes with 100 others, and {many} with 1,000"
    );

    assert!(running.terminate(LIMIT).unwrap().is_success());
    let (scanned, all) = measure(&format!("later/{}/final", service.last_month));
    assert_eq!(scanned.result, asked.result);
    assert!(all > few + PREFETCH_BYTES, "the scan took only {all} bytes");
}
