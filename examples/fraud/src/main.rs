//! Joins payments with logins: on a broker with `--bootstrap`, or else from a sample.

use fraud::{Decision, sample, topology};
use streams_app::Event;
use streams_app::prelude::*;

const NAME: &str = "fraud";

fn main() -> ExitCode {
    App::new(NAME, topology(NAME)).sample(events).report(report).run()
}

fn events() -> Result<Vec<Event>, BoxError> {
    let event = |(topic, key, value): sample::Sent| Event::new(format!("{NAME}.{topic}"), key, value.to_string());
    Ok(sample::records(40, 0).into_iter().map(event).collect())
}

fn report(driver: &mut TopologyTestDriver) -> Result<(), BoxError> {
    let decisions = TestOutput::<String, Decision>::of(&format!("{NAME}.decisions"));
    for (account, decision) in decisions.read_key_values_to_list(driver)? {
        println!("{account}: hold {} cents ({})", decision.cents, decision.id);
    }
    Ok(())
}
