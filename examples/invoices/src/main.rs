//! Prints the invoices of a built-in sample or of `--events FILE`, or runs on a broker with `--bootstrap`.

use invoices::Invoice;
use streams_app::Event;
use streams_app::prelude::*;

/// A line of the sample.
#[derive(serde::Deserialize)]
struct Line {
    topic: String,
    key: String,
    value: serde_json::Value,
}

fn main() -> ExitCode {
    invoices::app().sample(sample).report(report).run()
}

fn sample() -> Result<Vec<Event>, BoxError> {
    let mut events = Vec::new();
    for line in include_str!("../events.jsonl").lines() {
        let Line { topic, key, value } = serde_json::from_str(line)?;
        events.push(Event::new(topic, key, value.to_string()));
    }
    Ok(events)
}

fn report(driver: &mut TopologyTestDriver) -> Result<(), BoxError> {
    let invoices = TestOutput::<Windowed<String>, Invoice>::of("invoices");
    for (hour, invoice) in invoices.read_key_values_to_list(driver)? {
        println!("{}", line(&hour, &invoice)?);
    }
    let corrections = TestOutput::<Windowed<String>, Revision<Invoice>>::of("corrections");
    for (hour, correction) in corrections.read_key_values_to_list(driver)? {
        if let Some(corrected) = correction.new {
            println!("{}  (corrected)", line(&hour, &corrected.value)?);
        }
    }
    Ok(())
}

fn line(hour: &Windowed<String>, Invoice { units, cents }: &Invoice) -> Result<String, BoxError> {
    let start = jiff::Timestamp::from_millisecond(hour.window.start_ms)?.strftime("%F %R");
    let customer = hour.key.escape_debug();
    let amount = cents.map_or("no price".to_owned(), |cents| format!("{cents} cents"));
    Ok(format!("{start}  {customer}  {units:>2} units  {amount}"))
}
