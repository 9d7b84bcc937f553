//! The topology on the test driver.
#![allow(clippy::unwrap_used)]

use clickstream::sample::{self, Sent};
use clickstream::{Visit, topology};
use serde_json::json;
use streams_app::prelude::*;

fn visits(sent: &[Sent]) -> Vec<(String, Visit)> {
    let mut driver = App::new("t", topology("t")).test_driver().unwrap();
    let clicks = TestInput::<String, String>::of("t.clicks");
    for (_, user, click) in sent {
        clicks.pipe(&mut driver, user, click.to_string(), 0).unwrap();
    }
    let mut visits = TestOutput::<String, Visit>::of("t.visits")
        .read_key_values_to_list(&mut driver)
        .unwrap();
    visits.sort();
    visits
}

/// First minute, last minute and clicks of the visits that are written after clicks in these minutes.
fn after(minutes: &[i64]) -> Vec<(i64, i64, usize)> {
    let click = |minute: &i64| {
        (
            "clicks",
            "ann".to_owned(),
            json!({ "at_ms": minute * 60_000, "page": "/" }),
        )
    };
    let visits = visits(&minutes.iter().map(click).collect::<Vec<_>>()).into_iter();
    visits
        .map(|(_, visit)| (visit.first.at_ms / 60_000, visit.last.at_ms / 60_000, visit.clicks))
        .collect()
}

#[test]
fn a_late_click_joins_two_visits_before_either_is_written() {
    assert_eq!(after(&[1, 36]), []);
    assert_eq!(after(&[1, 36, 200]), [(1, 1, 1), (36, 36, 1)]);
    assert_eq!(after(&[1, 36, 29, 200]), [(1, 36, 3)]);
}

#[test]
fn the_sample_gives_what_a_batch_computes() {
    let sent = sample::records(500, 0);
    let expected = sample::batch(&sent).unwrap();
    assert!((30..250).contains(&expected.len()), "{}", expected.len());
    assert_eq!(visits(&sent), expected);
}
