//! The topology on the test driver.
#![allow(clippy::unwrap_used)]

use fraud::sample::{self, Sent};
use fraud::{Decision, topology};
use serde_json::json;
use streams_app::prelude::*;

fn decisions(sent: &[Sent]) -> Vec<Decision> {
    let mut driver = App::new("t", topology("t")).test_driver().unwrap();
    for (topic, key, value) in sent {
        let input = TestInput::<String, String>::of(&format!("t.{topic}"));
        input.pipe(&mut driver, key, value.to_string(), 0).unwrap();
    }
    let mut decisions = TestOutput::<String, Decision>::of("t.decisions")
        .read_values_to_list(&mut driver)
        .unwrap();
    decisions.sort();
    decisions
}

fn login(country: &str, at_ms: i64) -> Sent {
    (
        "logins",
        "ann".to_owned(),
        json!({ "country": country, "at_ms": at_ms }),
    )
}

fn payment(at_ms: i64) -> Sent {
    (
        "payments",
        "ann".to_owned(),
        json!({ "id": "p1", "cents": 5, "country": "NO", "at_ms": at_ms }),
    )
}

#[test]
fn payment_gets_one_decision_despite_reordering_and_duplicates() {
    let mut sent = [login("BR", 1), login("JP", 2), payment(3), payment(3)];
    for _ in 0..sent.len() {
        let id = "two-countries/ann/p1".to_owned();
        assert_eq!(decisions(&sent), [Decision { id, cents: 5 }]);
        sent.rotate_left(1);
    }
}

#[test]
fn only_a_login_elsewhere_in_the_ten_minutes_before_counts() {
    for (country, at_ms, held) in [("BR", 0, 0), ("BR", 1, 1), ("NO", 1, 0), ("BR", 600_002, 0)] {
        assert_eq!(
            decisions(&[login(country, at_ms), payment(600_001)]).len(),
            held,
            "{country} {at_ms}"
        );
    }
}

#[test]
fn sample_decisions_match_the_batch_computation() {
    let sent = sample::records(300, 0);
    let expected = sample::batch(&sent).unwrap();
    assert!((30..150).contains(&expected.len()), "{}", expected.len());
    assert_eq!(decisions(&sent), expected);
}
