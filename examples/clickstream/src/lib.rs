//! Groups each user's clicks into visits, which end after half an hour without a click.

pub mod sample;

use serde::{Deserialize, Serialize};
use streams_dsl::DefaultSerde;
use streams_dsl::prelude::*;

/// A click; the key is the user. Clicks are ordered by their time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, DefaultSerde)]
pub struct Click {
    /// The event time, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The page that was clicked.
    pub page: String,
}

/// A session of one user.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, DefaultSerde)]
pub struct Visit {
    /// The first click.
    pub first: Click,
    /// The last click.
    pub last: Click,
    /// The number of clicks.
    pub clicks: usize,
}

impl Visit {
    fn of(click: &Click) -> Self {
        Visit {
            first: click.clone(),
            last: click.clone(),
            clicks: 1,
        }
    }

    /// Merges visits. The result does not depend on the order, because a late click may precede a visit or join two.
    fn merge(self, other: Self) -> Self {
        Visit {
            first: self.first.min(other.first),
            last: self.last.max(other.last),
            clicks: self.clicks + other.clicks,
        }
    }
}

/// Builds the topology from `NAME.clicks` to `NAME.visits`.
///
/// # Errors
/// Fails if `name` is not valid in a topic name.
pub fn topology(name: &str) -> Result<Topology, TopologyError> {
    let builder = StreamsBuilder::new();
    let clicked = Consumed::<String, Click>::named("clicks").timestamps_by(|_, click, _| click.at_ms);
    builder
        .stream_with(&format!("{name}.clicks"), clicked)
        .map_values(|_user, click| Visit::of(click))
        .group_by_key()
        .windowed_by(SessionWindows::of(30 * MINUTE).grace(10 * MINUTE))
        .reduce(|_user, more, visit| visit.merge(more.clone()), "visits")
        .suppress(Suppressed::until_window_closes().with_name("open-visits"))
        .values()
        .select_key(|session, _visit| session.key.clone())
        .to(&format!("{name}.visits"));
    builder.build()
}
