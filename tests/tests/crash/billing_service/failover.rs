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
