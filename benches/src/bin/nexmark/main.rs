//! Nexmark queries on the DSL: `nexmark run QUERY APP IN OUT THREADS`. `tests/peers/flink` has the same queries.

#[path = "../../allocator.rs"]
mod allocator;
mod queries;
mod types;

use anyhow::{Result, bail};
use streams_dsl::StreamsBuilder;

fn main() -> Result<()> {
    allocator::release_memory_under_pressure();
    benches::log_to_stderr("warn");
    let args: Vec<String> = std::env::args().skip(2).collect();
    let [query, app, input, output, threads, ..] = &args[..] else {
        bail!("usage: nexmark run QUERY APP IN OUT THREADS");
    };
    let builder = StreamsBuilder::new();
    queries::build(query, &builder.stream(input))?.to(output);
    benches::run(builder.build()?, benches::peer::config(app, threads)?)
}
