//! What the API tells support staff about commands, bills and customers.

use super::writes::{customers, outcome, post, service_on, start, subscribe};
use super::*;

#[test]
fn the_api_explains_an_account() {
    let service = service_on(broker());
    let (_running, address) = &start(&service, "a");
    let mut command = subscribe("acme", service.last_month);
    command["plan"]["charges"] = json!([{"meter": "input_tokens", "price": {"per_unit": 1}, "pooled": true,
        "adjust": {"discount_percent": 20, "cap": 70}}]);
    let (large, mut small) = (event("acme", "1", now_ms(), 60), event("acme", "2", now_ms(), 40));
    small["data"]["model"] = json!("small");
    service.send("usage", [large, small, event("stranger", "1", now_ms(), 1)]);
    service.send(
        "accounts",
        [json!({"customer": "acem", "action": "cancel", "id": "typo"})],
    );

    let outcomes = std::thread::scope(|scope| {
        let copies = [(); 40].map(|()| scope.spawn(|| outcome(address, &command)["outcome"].take()));
        copies.map(|copy| copy.join().unwrap())
    });
    assert_eq!(
        ["applied", "repeated"].map(|name| outcomes.iter().filter(|it| **it == name).count()),
        [1, 39]
    );

    let bill = wait_for_response(address, "acme/bill", |it| it["periods"][0]["total"] == "70.00");
    let pool = &bill["periods"][0]["calculations"][0];
    let steps = [
        ("note", None, "The 2 lines of the pool are priced together", "0"),
        ("price", None, "Usage: 100 units × 1", "100.00"),
        ("discount", Some("20"), "Discount of 20 %", "-20.00"),
        ("cap", Some("70"), "Cap of 70", "-10.00"),
    ];
    let steps =
        steps.map(|(kind, term, text, amount)| json!({"kind": kind, "term": term, "text": text, "amount": amount}));
    assert_eq!([&pool["lines"], &pool["steps"]], [&json!([0, 1]), &json!(steps)]);
    let id = bill["periods"][0]["id"].as_str().unwrap();
    let open = wait_for_response(address, &format!("-/lines?customer=acme&statement={id}/open"), |_| true);
    assert_eq!([&open["calculations"][0], &open["due"]], [pool, &json!("70.00")]);
    let closed = wait_for_response(address, "acme/periods", |it| it["periods"][0].is_object());
    let id = closed["periods"][0]["statements"][0]["id"].as_str().unwrap();
    let lines = wait_for_response(address, &format!("acme/lines?statement={id}"), |_| true);
    assert_eq!(lines["period"], closed["periods"][0]);

    let later = Time(now_ms() + 40 * DAY_MS);
    service.send(
        "accounts",
        [
            json!({"customer": "acme", "action": "cancel", "at": later}),
            subscribe("next", later),
        ],
    );
    command["plan"]["fee"] = json!(5);
    let rerate = json!({"customer": "acme", "action": "rerate", "id": "what-if", "period": Time(now_ms()), "plan": command["plan"]});
    let preview = &outcome(address, &rerate)["preview"];
    assert_eq!(
        ["total_before", "total_after", "due"].map(|name| &preview[name]),
        ["70.00", "75.00", "5.00"]
    );

    for customer in ["acem", "next", "stranger"] {
        wait_for_response(address, &format!("{customer}/rejects"), |_| true);
    }
    let plans = ["pay-as-you-go"];
    assert_eq!(
        customers(address, "")["accounts"],
        json!({"acme": {"state": "ending", "plans": plans}, "next": {"state": "scheduled", "plans": plans},
            "stranger": {"state": "no_subscription", "plans": []}})
    );
    let withdraw = json!({"customer": "acme", "action": "withdraw", "id": "stay"});
    assert_eq!(outcome(address, &withdraw)["outcome"], "applied");
    assert_eq!(
        customers(address, "limit=1")["accounts"],
        json!({"acme": {"state": "active", "plans": plans}})
    );

    let mut numbered = event("acme", "3", now_ms(), 1);
    numbered["subject"] = json!(42);
    let (_, answer, _) = post(address, "events", &numbered);
    assert!(answer["error"].to_string().contains("`subject`"), "{answer}");
}
