//! Events over HTTP.

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::atomic::{AtomicUsize, Ordering};

use streams_testkit::KafkaOptions;
use streams_tests::programs::{python_with, run};

use super::writes::{outcome, post, service_on, start, status, subscribe};
use super::*;

const SDK: &str = "2.2.0";

#[test]
fn valid_events_are_billed_and_invalid_ones_are_reported() {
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
    let status = || request(address, "GET /status.json", AUTHORIZED, "").unwrap().1;
    wait_until("the finding", LIMIT, || Ok(status().contains("Pending usage"))).unwrap();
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
    // Pending events are counted every five seconds, so the finding outlasts them.
    let mut findings = String::new();
    let is_fine = wait_until("no findings", LIMIT, || {
        let exit;
        (exit, findings) = service.command(&["streams", "doctor"]);
        Ok(exit.is_success())
    });
    is_fine.unwrap_or_else(|error| panic!("{error}: {findings}"));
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
#[ignore = "run by cargo xtask nightly slow"]
fn slow_requests_are_rejected_while_the_broker_is_down() {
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

#[test]
fn event_rejected_by_the_topic_fails_only_its_request() {
    let service = Service::without_topics(broker());
    broker()
        .create_topic(
            &service.topic("usage"),
            1,
            &[("max.message.bytes", "10000"), APPEND_TIME],
        )
        .unwrap();
    assert!(
        service
            .command(&["streams", "topics", "--partitions=1", "--apply"])
            .0
            .is_success()
    );
    let ((_running, address), now) = (&start(&service, "a"), now_ms());
    std::thread::scope(|scope| {
        for (padding, expected) in [(20_000, 413), (0, 200), (0, 200)] {
            scope.spawn(move || {
                let mut event = event("acme", &padding.to_string(), now, 1);
                event["data"]["padding"] = json!("x".repeat(padding));
                for _ in 0..20 {
                    let (status, answer, _) = post(address, "events", &event);
                    assert_eq!(status, expected, "{answer}");
                }
            });
        }
    });
}
