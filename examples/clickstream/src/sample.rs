//! Made-up input, and what has to come of it by a computation without streams.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{Click, Visit};

/// The end of the topic's name, key and value.
pub type Sent = (&'static str, String, Value);

const USERS: i64 = 11;

/// So many clicks from `start_ms` (since the Unix epoch) on, in the order of their arrival, up to nine minutes late. Two hours after them every
/// user clicks once more, which ends the visits before in every partition.
#[must_use]
pub fn records(clicks: i64, start_ms: i64) -> Vec<Sent> {
    let click = |user: i64, page: i64, after_ms: i64| {
        let click = json!({ "at_ms": start_ms + after_ms, "page": format!("/page/{page}") });
        ("clicks", format!("user-{user}"), click)
    };
    let browsing = (0..clicks).map(|n| click(n * n * 31 % 1_009 % USERS, n % 17, n * 100_000 + n * 204_733 % 540_000));
    let returning = (0..USERS).map(|user| click(user, 0, clicks * 100_000 + 7_200_000));
    browsing.chain(returning).collect()
}

/// The visits of [`records`], sorted: each user's clicks in the order of time, cut at the pauses. The last visit of each is not over.
///
/// # Errors
/// A value that is no click.
pub fn batch(sent: &[Sent]) -> serde_json::Result<Vec<(String, Visit)>> {
    let mut by_user: BTreeMap<&String, Vec<Click>> = BTreeMap::new();
    for (_, user, click) in sent {
        by_user
            .entry(user)
            .or_default()
            .push(serde_json::from_value(click.clone())?);
    }
    let mut visits = Vec::new();
    for (user, mut clicks) in by_user {
        clicks.sort();
        let runs = clicks.chunk_by(|one, next| next.at_ms - one.at_ms <= 1_800_000);
        visits.extend(runs.filter_map(|run| {
            let (first, last, clicks) = (run.first()?.clone(), run.last()?.clone(), run.len());
            Some((user.clone(), Visit { first, last, clicks }))
        }));
        visits.pop();
    }
    Ok(visits)
}
