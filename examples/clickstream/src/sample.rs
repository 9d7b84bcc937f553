//! Generated input, and the expected output computed without streams.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::{Click, Visit};

/// A record's topic name suffix, key and value.
pub type Sent = (&'static str, String, Value);

const USERS: i64 = 11;

/// Generates the given number of clicks from `start_ms` (since the Unix epoch), in arrival order and up to nine minutes
/// late. Two hours later every user clicks once more, which closes the earlier visits in every partition.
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

/// Returns the expected visits of [`records`], sorted: each user's clicks in time order, split at the gaps. Each user's
/// last visit is still open.
///
/// # Errors
/// Fails if a value is not a click.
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
