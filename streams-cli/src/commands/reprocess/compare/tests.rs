//! Tests how findings are reported.

use clap::Parser;

use super::super::differences::Slot;
use super::*;

#[derive(Parser)]
struct Command {
    #[command(flatten)]
    args: Args,
}

#[test]
fn an_unverified_difference_has_no_line_and_makes_the_comparison_incomplete() {
    let args = Command::parse_from(["reprocess", "--compare", "--format", "jsonl"]).args;
    let difference = |doubt| Difference {
        slot: Slot {
            window: None,
            key: "ann".to_owned(),
            time_ms: None,
        },
        time_ms: 11,
        live: Some("3".to_owned()),
        recomputed: Some("2".to_owned()),
        doubt,
    };
    assert!(
        Findings::default()
            .add_difference(&args, "totals", difference(None))
            .is_some()
    );

    let mut found = Findings::default();
    assert_eq!(
        found.add_difference(&args, "totals", difference(Some(Doubt::Unsettled))),
        None
    );
    let counts = Counts {
        equal: 1,
        unverified: 1,
        ..Counts::default()
    };
    found.counts.push(("totals".to_owned(), counts));
    let report = found.report(&args);
    assert!(!report.is_fine && report.text.contains("changed them during the run"));
    assert_eq!(report.json.get("complete"), Some(&json!(false)));
    assert_eq!(report.json.get("differences"), Some(&json!([])));
}
