//! The application with dropped records in the crash tests. It must use only the API of commit bd0ac24a.

use clap::Parser as _;
use streams_app::{App, AppArgs};
use streams_dsl::prelude::*;

/// Counts records by key and hour. The variable `ID` has the application id, and `WORDS` the arguments. An id that starts
/// with `repartitioned` has a repartition topic before the window.
pub(crate) fn app() -> App {
    let [id, words] = ["ID", "WORDS"].map(|name| std::env::var(name).unwrap());
    let builder = StreamsBuilder::new();
    let mut usage = builder.stream::<String, String>(&format!("{id}.in"));
    if id.starts_with("repartitioned") {
        usage = usage.repartition_with(Repartitioned::named("all"));
    }
    let hours = usage.group_by_key().windowed_by(TimeWindows::of(HOUR).grace(HOUR));
    let counts = hours.count("hours").to_stream();
    let counts = counts.map(|hour, count| (hour.key.clone(), count.unwrap().to_string()));
    counts.to(&format!("{id}.out"));
    let args = AppArgs::parse_from(["app"].into_iter().chain(words.split_whitespace()));
    App::new(&id, builder.build()).args(args)
}
