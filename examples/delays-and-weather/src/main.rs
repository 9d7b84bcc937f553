//! Sums up flight delays by weather: on a broker with `--bootstrap`, or else from a sample.

use delays_and_weather::{Report, sample, topology};
use streams_app::Event;
use streams_app::prelude::*;

const NAME: &str = "delays-and-weather";

fn main() -> ExitCode {
    App::new(NAME, topology(NAME)).sample(events).report(report).run()
}

fn events() -> Result<Vec<Event>, BoxError> {
    let event = |(topic, key, value): sample::Sent| Event::new(format!("{NAME}.{topic}"), key, value.to_string());
    Ok(sample::records(".".as_ref(), 1..=31)?.into_iter().map(event).collect())
}

fn report(driver: &mut TopologyTestDriver) -> Result<(), BoxError> {
    let reports = TestOutput::<String, Report>::of(&format!("{NAME}.reports"));
    for (airport, report) in reports.read_key_values_to_map(driver)? {
        for (sky, delays) in report.0 {
            let (sky, flights, cancelled) = (format!("{sky:?}"), delays.flights, delays.cancelled);
            let mean = delays.minutes as f64 / (flights - cancelled).max(1) as f64;
            println!("{airport} {sky:<8} {flights:>5} flights {cancelled:>4} cancelled {mean:>5.1} min late");
        }
    }
    Ok(())
}
