//! The order of a file's commands. Each month of a subscription costs 30, and the file ends in November.

use super::*;

fn start(day: &str) -> Value {
    subscribe("acme", day, json!({"fee": 30}))
}

fn end(day: &str) -> Value {
    cancel("acme", day)
}

fn replacing(mut command: Value) -> Value {
    command["replace_scheduled"] = true.into();
    command
}

/// Runs each list of records as a customer of its own, and returns what they owe.
fn run_each(histories: &[Vec<Value>], order: &str) -> (Vec<String>, Output) {
    let mut records = vec![
        record(&subscribe("last", "01-01", json!({}))),
        record(&event("last", "11-20", 1)),
    ];
    for (customer, history) in histories.iter().enumerate() {
        for mut record in history.iter().cloned() {
            record["value"]["customer"] = customer.to_string().into();
            records.push(record);
        }
    }
    let output = run(
        records.into_iter(),
        &["--close", &format!("--set=processing.order={order}")],
    );
    let statements = statements_in(&output);
    let dues = (0..histories.len()).map(|customer| due(&statements, &customer.to_string()));
    (dues.collect(), output)
}

#[track_caller]
fn assert_each_owes(histories: &[Vec<Value>], expected: &str) {
    for order in ["log_time", "event_time"] {
        let (dues, output) = run_each(histories, order);
        assert_eq!(dues, vec![expected; histories.len()], "{order}");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    }
}

fn permutations(records: &[Value]) -> Vec<Vec<Value>> {
    let Some((first, rest)) = records.split_first() else {
        return vec![Vec::new()];
    };
    let mut all = Vec::new();
    for others in permutations(rest) {
        for index in 0..=others.len() {
            let mut own = others.clone();
            own.insert(index, first.clone());
            all.push(own);
        }
    }
    all
}

fn undated(commands: &[Value]) -> Vec<Value> {
    commands.iter().map(record).collect()
}

#[test]
fn a_returning_customer_is_billed_in_any_order() {
    let histories = [
        permutations(&undated(&[start("06-01"), start("10-01"), end("08-01")])),
        permutations(&undated(&[start("02-01"), start("07-01"), end("03-01"), end("10-01")])),
        // One row of a table ends when the next one starts.
        permutations(&undated(&[start("02-01"), start("04-01"), end("04-01"), end("06-01")])),
    ];
    assert_each_owes(&histories.concat(), "120.00");
}

#[test]
fn a_subscription_can_end_at_its_start() {
    let returning = undated(&[start("02-01"), end("06-01"), end("10-01"), start("10-01")]);
    let mut others = permutations(&returning);
    others.retain(|history| *history != returning);
    assert_each_owes(&others, "120.00");
    // These lines are in order, so the last one holds.
    assert_each_owes(&[returning], "180.00");
}

#[test]
fn a_plan_switch_is_billed_in_any_order() {
    let switch = [
        start("08-01"),
        end("10-01"),
        subscribe("acme", "10-01", json!({"fee": 90})),
    ];
    let exported = |day| Vec::from_iter(switch.iter().map(|command| written(&(day, command.clone()))));
    let histories = [undated(&switch), exported("07-01"), exported("11-01")];
    assert_each_owes(&histories.map(|history| permutations(&history)).concat(), "240.00");
}

#[test]
fn a_plan_switch_replaces_what_is_scheduled() {
    let dear = subscribe("acme", "10-01", json!({"fee": 900}));
    let histories = [
        undated(&[start("08-01"), dear.clone(), end("09-01"), start("09-01")]),
        undated(&[start("02-01"), end("03-01"), dear, end("09-01"), start("09-01")]),
    ];
    assert_each_owes(&histories, "120.00");
}

#[test]
fn a_cancellation_can_take_back_a_switch() {
    let dated = [
        ("02-01", start("02-01")),
        ("05-01", start("06-01")),
        ("05-02", end("06-01")),
    ];
    let mut histories = permutations(&dated.each_ref().map(written));
    histories.push(undated(&[start("02-01"), start("06-01"), replacing(end("06-01"))]));
    assert_each_owes(&histories, "120.00");
}

#[test]
fn only_some_records_need_timestamps() {
    let commands = [start("06-01"), end("08-01"), start("10-01")];
    let mut histories = Vec::new();
    for days in [["05-01", "05-02", "05-03"], ["11-01", "11-02", "11-03"], ["11-01"; 3]] {
        for subset in 1..7 {
            let mut records = undated(&commands);
            for index in (0..3).filter(|index| subset & (1 << index) != 0) {
                records[index]["timestamp"] = time(days[index]).into();
            }
            histories.extend(permutations(&records));
        }
    }
    // The timestamps contradict the effective times.
    let first = record(&start("06-01"));
    let [scheduled, cancelled] = [("06-10", start("11-01")), ("07-01", end("10-01"))]
        .each_ref()
        .map(written);
    histories.extend(permutations(&[first.clone(), scheduled, cancelled]));
    histories.push(vec![
        first,
        written(&("06-10", end("09-01"))),
        written(&("06-11", start("05-01"))),
    ]);
    assert_each_owes(&histories, "120.00");
}

#[test]
fn cancellations_can_precede_replacing_subscriptions() {
    let start = |day| replacing(start(day));
    let histories = [
        undated(&[end("06-01"), start("02-01")]),
        undated(&[replacing(end("06-01")), start("02-01")]),
        undated(&[end("10-01"), end("03-01"), start("02-01"), start("07-01")]),
        undated(&[end("04-01"), end("06-01"), start("02-01"), start("04-01")]),
        undated(&[end("06-01"), end("10-01"), start("02-01"), start("10-01")]),
        undated(&[end("03-01"), replacing(end("06-01")), start("02-01")]),
        undated(&[end("06-01"), start("08-01"), start("02-01")]),
    ];
    assert_each_owes(&histories, "120.00");
}

#[test]
fn an_ambiguous_order_is_named() {
    let histories = [
        undated(&[start("02-01"), end("06-01"), replacing(start("04-01"))]),
        undated(&[start("06-01"), replacing(start("04-01"))]),
        undated(&[start("02-01"), start("04-01"), end("04-01")]),
        undated(&[end("04-01"), start("04-01")]),
        vec![written(&("01-01", end("06-01"))), written(&("01-02", start("02-01")))],
        // Timestamps leave no doubt.
        vec![
            written(&("01-01", start("06-01"))),
            written(&("01-02", replacing(start("04-01")))),
        ],
    ];
    let summary = String::from_utf8(run_each(&histories, "log_time").1.stderr).unwrap();
    let expected = [
        "line 5: the command replaces the cancellation for 2025-06-01",
        "line 7: the command replaces the subscription from 2025-06-01",
        "line 10: the cancellation ends only the old plan",
        "line 11: the cancellation ends the subscription that starts",
        "line 13: the cancellation precedes every subscription",
    ];
    assert!(expected.iter().all(|text| summary.contains(text)), "{summary}");
    assert_eq!(summary.matches("ambiguous: ").count(), expected.len(), "{summary}");
}

#[test]
fn a_refused_repetition_is_named() {
    let first = || replacing(start("02-01"));
    let withdraw = || json!({"action": "withdraw", "at": time("05-01")});
    let histories = [
        undated(&[start("02-01"), end("06-01"), withdraw(), end("06-01"), withdraw()]),
        undated(&[first(), end("06-01"), first()]),
        // This repetition would change nothing.
        undated(&[first(), first(), end("06-01")]),
    ];
    let (dues, output) = run_each(&histories, "log_time");
    let summary = String::from_utf8_lossy(&output.stderr);
    assert_eq!(dues, ["120.00"; 3]);
    for line in [7, 10] {
        assert!(
            summary.contains(&format!("line {line}: the command is refused")),
            "{summary}"
        );
    }
    assert_eq!(summary.matches("ambiguous: ").count(), 2, "{summary}");
}

#[test]
fn timestamps_decide_the_order() {
    let scheduled = [
        ("06-01", start("06-01")),
        ("06-10", start("11-01")),
        ("07-01", end("10-01")),
    ];
    let exported = [start("06-01"), start("10-01"), end("08-01")].map(|command| ("11-01", command));
    let histories = [scheduled, exported].map(|history| permutations(&history.each_ref().map(written)));
    assert_each_owes(&histories.concat(), "120.00");
}

#[test]
fn no_command_crosses_one_that_replaces() {
    let dear = subscribe("acme", "10-01", json!({"fee": 900}));
    let withdraw = json!({"action": "withdraw", "at": time("09-01")});
    let histories = [
        undated(&[start("08-01"), dear.clone(), replacing(start("09-01"))]),
        undated(&[start("08-01"), end("10-01"), withdraw]),
        undated(&[start("02-01"), dear, replacing(end("06-01"))]),
        undated(&[start("02-01"), end("03-01"), replacing(end("06-01"))]),
        // The first cancellation had taken effect when the second was written.
        [
            ("02-01", start("02-01")),
            ("03-01", end("06-01")),
            ("07-01", replacing(end("09-01"))),
        ]
        .iter()
        .map(written)
        .collect(),
    ];
    assert_each_owes(&histories, "120.00");
}

#[test]
fn commands_behind_a_re_rating_keep_their_order() {
    let rerate = json!({"action": "rerate", "period": time("02-01"), "plan": start("02-01")["plan"], "apply": true});
    let grant = json!({"action": "grant", "id": "g", "amount": 30, "starts": time("05-15")});
    let mut history = [
        ("02-01", start("02-01")),
        ("02-10", rerate),
        ("06-02", replacing(start("05-01"))),
        ("06-03", end("07-01")),
        ("06-04", grant),
    ];
    history.reverse();
    assert_each_owes(&[history.iter().map(written).collect()], "120.00");
}

#[test]
fn an_implicit_withdrawal_fails_the_run() {
    let backdated = [
        ("06-01", start("06-01")),
        ("10-01", start("10-01")),
        ("10-05", end("08-01")),
    ];
    let histories = [
        backdated.iter().map(written).collect(),
        undated(&[start("03-01"), end("02-01")]),
    ];
    let (dues, output) = run_each(&histories, "log_time");
    let summary = String::from_utf8_lossy(&output.stderr);
    assert_eq!(dues, ["60.00", "0"]);
    assert_eq!(output.status.code(), Some(1), "{summary}");
    assert!(
        summary.contains("line 5: the cancellation also withdraws the subscription from 2025-10-01"),
        "{summary}"
    );
    assert!(summary.contains("subscriptions withdrawn: 2"), "{summary}");
}
