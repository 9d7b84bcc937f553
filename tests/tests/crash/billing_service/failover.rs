//! `/allowance` while the customer's instance is dead.

use super::*;

const ROUTE: &str = "acme/allowance";
const STALE_ROUTE: &str = "acme/allowance?max_staleness_ms=60000";

/// Returns the head and the body of the response.
fn ask(address: &str, route: &str) -> (String, Value) {
    let (head, body) = get(address, &format!("/billing/customers/{route}"));
    (head, body.parse().unwrap())
}

/// Returns the source of the customer's account in a query with these further parameters.
fn source(address: &str, parameters: &str) -> Value {
    let (_, body) = get(address, &format!("/stores/metering-accounts?key=acme{parameters}"));
    body.parse::<Value>().unwrap()["source"].clone()
}

#[test]
fn standby_serves_queries_while_the_owner_is_dead() {
    let service = Service::new();
    let mut instances = ["a", "b"].map(|name| service.start(name, |app| app.arg("--set=num.standby.replicas=1")));
    for (_, address) in &instances {
        let has_tasks = || get(address, "/status.json").1.contains(r#""phase":"running""#);
        wait_until("tasks on both instances", LIMIT, || Ok(has_tasks())).unwrap();
    }
    let plan = sample::pay_as_you_go();
    service.send("accounts", [subscription("acme", service.last_month, &plan)]);
    service.send("usage", [event("acme", "1", now_ms(), 4_000_000)]);
    let is_counted = |allowance: &Value| allowance["limits"][0]["used"] == "4000000";
    wait_for_response(&instances[0].1, ROUTE, is_counted);
    let sorted = wait_until("a standby", LIMIT, || {
        instances.reverse();
        Ok(source(&instances[1].1, "&max_staleness_ms=60000")["role"] == "standby")
    });
    sorted.unwrap();
    let [(mut owner, _), (_survivor, address)] = instances;

    // The owner answers for as long as it can.
    let fresh = wait_for_response(&address, STALE_ROUTE, is_counted);
    assert_eq!(fresh["stale"], false, "{fresh}");

    assert_eq!(owner.kill().unwrap(), Exit::Signal(9));
    let stale = wait_for_response(&address, STALE_ROUTE, is_counted);
    assert_eq!((&stale["stale"], &stale["allowed"]), (&json!(true), &json!(true)));
    let (head, _) = ask(&address, ROUTE);
    assert!(head.contains(" 503 ") && head.contains("retry-after: 1"), "{head}");

    let took_over = wait_until("the takeover", LIMIT, || {
        let (head, allowance) = ask(&address, STALE_ROUTE);
        assert!(head.contains(" 200 ") && is_counted(&allowance), "{head}\n{allowance}");
        assert!(allowance["staleness_ms"].as_u64().unwrap() <= 60_000, "{allowance}");
        Ok(allowance["stale"] == false)
    });
    took_over.unwrap();
    wait_for_response(&address, ROUTE, is_counted);
}

#[test]
fn a_partial_list_has_the_customers_of_the_living_instance() {
    let service = Service::new();
    // The dead instance keeps its tasks until its session ends.
    let start = |name| service.start(name, |app| app.arg("--set=consumer.session.timeout.ms=45000"));
    let [(mut doomed, other), (_survivor, address)] = ["a", "b"].map(start);
    // These two are in different partitions.
    let (names, plan) = ([ODD, "acme"], sample::pay_as_you_go());
    service.send(
        "accounts",
        names.map(|name| subscription(name, service.last_month, &plan)),
    );
    let list = |query: &str| {
        let (head, body) = get(&address, &format!("/billing/customers{query}"));
        (head, body.parse::<Value>().unwrap())
    };
    let host = |key: &str| {
        let (_, body) = get(&address, &format!("/stores/metering-accounts?key={key}"));
        body.parse::<Value>().unwrap()["source"]["host"].clone()
    };
    let mut living = None;
    wait_until("a customer on each instance", LIMIT, || {
        let hosts = [ODD_IN_URL, "acme"].map(host);
        living = hosts.iter().position(|host| *host == address);
        Ok(living.is_some() && hosts.contains(&json!(other)) && list("").1["customers"] == json!(names))
    })
    .unwrap();
    assert_eq!(list("?partial=true").1["complete"], true);

    assert_eq!(doomed.kill().unwrap(), Exit::Signal(9));
    let (head, partial) = list("?partial=true");
    assert!(
        head.contains(" 200 ") && partial["complete"] == false,
        "{head}\n{partial}"
    );
    assert_eq!(partial["customers"], json!([names[living.unwrap()]]));
    assert_documented(&partial, ("/billing/customers", "get"), 200);
    let (head, _) = list("");
    assert!(head.contains(" 503 "), "{head}");
}
