//! Counts words from standard input, a file or a broker.

use streams_app::prelude::*;

/// Counts the words of standard input or, with --bootstrap, those of the topic `lines` into `counts-by-word`.
#[derive(clap::Parser)]
#[command(version)]
struct Args {
    #[command(flatten)]
    app: streams_app::AppArgs,
}

fn main() -> ExitCode {
    let Args { app } = streams_app::parse();
    match app.selects_input() {
        true => App::new("word-count", word_count::topology()).args(app).run(),
        false => streams_app::exit_code(count_typed_lines()),
    }
}

/// Prints the new counts after each line.
fn count_typed_lines() -> Result<(), BoxError> {
    let mut counter = word_count::Counter::new()?;
    for line in std::io::stdin().lines() {
        for (word, count) in counter.count(&line?)? {
            println!("{word}\t{count}");
        }
    }
    Ok(())
}
