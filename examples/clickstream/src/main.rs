//! Groups clicks into visits: on a broker with `--bootstrap`, or else from a sample.

use clickstream::{Visit, sample, topology};
use streams_app::Event;
use streams_app::prelude::*;

const NAME: &str = "clickstream";

fn main() -> ExitCode {
    App::new(NAME, topology(NAME)).sample(events).report(report).run()
}

fn events() -> Result<Vec<Event>, BoxError> {
    let event = |(topic, key, value): sample::Sent| Event::new(format!("{NAME}.{topic}"), key, value.to_string());
    Ok(sample::records(60, 0).into_iter().map(event).collect())
}

fn report(driver: &mut TopologyTestDriver) -> Result<(), BoxError> {
    let visits = TestOutput::<String, Visit>::of(&format!("{NAME}.visits"));
    for (user, Visit { first, last, clicks }) in visits.read_key_values_to_list(driver)? {
        let (seconds, from, to) = ((last.at_ms - first.at_ms) / 1_000, first.page, last.page);
        println!("{user}: {clicks} clicks in {seconds} s, from {from} to {to}");
    }
    Ok(())
}
