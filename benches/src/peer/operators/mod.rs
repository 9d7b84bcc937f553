//! The topologies of the suite `operators`: one for each operator and store. `tests/peers/OperatorsPeer.java` has those that
//! Java has. Every output has string keys and the same struct, so that the programs write the same bytes.

mod stores;
mod topologies;

use std::collections::BTreeSet;
use std::time::Duration;

use clap::Parser as _;
use serde::{Deserialize, Serialize};
use streams_app::{App, AppArgs};
use streams_dsl::{DefaultSerde, Json, State, StreamsBuilder};

use crate::application::{env, extra_properties};

/// The size of windows, gaps, grace periods and lifetimes. The harness warms up for longer than this.
const WINDOW: Duration = Duration::from_secs(10);
const WINDOW_MS: i64 = 10_000;

/// An input record. Its strings are UUIDs, and its key is the customer.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Usage {
    pub(super) id: String,
    pub(super) customer: String,
    pub(super) user: String,
    /// The key of a plan.
    pub(super) project: String,
    pub(super) amount: i64,
    pub(super) time: i64,
}

#[derive(Clone, Serialize, Deserialize)]
struct Plan {
    name: String,
    price: i64,
}

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
struct Total {
    sum: i64,
    count: i64,
}

/// A large aggregate: the input has 1,000 users.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Users {
    users: BTreeSet<String>,
    sum: i64,
}

macro_rules! json {
    ($($name:ty),*) => { $(impl DefaultSerde for $name { type Serde = Json<Self>; })* };
}
json!(Usage, Plan, Total, Users);

impl Total {
    fn of(amount: i64) -> Self {
        Total { sum: amount, count: 1 }
    }

    fn plus(self, other: Total) -> Self {
        Total {
            sum: self.sum + other.sum,
            count: self.count + other.count,
        }
    }
}

/// Returns the application of a row. It reads usage from `input` and plans from `plans`, and its dead letters go to `ID.dead`.
///
/// # Errors
/// Fails if there is no such row.
pub fn app(row: &str, id: &str, input: &str, output: &str, plans: &str) -> anyhow::Result<App> {
    let builder = StreamsBuilder::new();
    let topics = topologies::Topics {
        builder: &builder,
        input,
        plans,
        output,
    };
    topics.add(row)?;
    let app = App::new(id, builder.build()?);
    Ok(match row {
        "set-no-dead-letters" => app,
        _ => app.dead_letters(&format!("{id}.dead")),
    })
}

/// Runs an application with the settings in `EXTRA`, until SIGTERM.
pub(super) fn run(app: App) -> anyhow::Result<()> {
    let state = env("STATE_DIR", "/tmp/streams-peer-state-rust");
    let mut flags = vec!["peer".to_owned(), format!("--state-dir={state}")];
    for (key, value) in extra_properties()? {
        flags.push(format!("--set={key}={value}"));
    }
    let app = app.args(AppArgs::try_parse_from(flags)?).before_start(|streams| {
        streams.set_state_listener(|new, _| {
            if new == State::Running {
                println!("STATE RUNNING");
            }
        });
        Ok(())
    });
    let _ = app.try_run()?;
    Ok(())
}
