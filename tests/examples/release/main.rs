//! The program that `cargo xtask` builds against each released commit (docs/compatibility.md).
//!
//! - `release run ID BOOTSTRAP STATE_DIR GROUP_PROTOCOL [PROCESSING_ORDER]` runs the application until it is killed.
//! - `release write-fixtures DIRECTORY` writes the fixtures of the first release.
//! - `release write-interface DIRECTORY APP` lists the commands, settings and metrics of a release.
//!
//! It must use only the API of the first release.
#![allow(clippy::unwrap_used, clippy::panic)]

mod application;
mod fixtures;
mod interface;

use std::path::Path;

use streams_dsl::KafkaStreams;

fn main() {
    tracing_subscriber::fmt().with_ansi(false).init();
    let args: Vec<String> = std::env::args().skip(1).collect();
    match args.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["run", id, bootstrap, state_dir, group_protocol, ref order @ ..] => {
            let config = application::config(id, bootstrap, Path::new(state_dir), group_protocol);
            let config = application::in_order(config, order.first().copied());
            let streams = KafkaStreams::new(application::topology(id), config).unwrap();
            streams.start().unwrap();
            while !streams.wait_for(application::LIMIT, |state| state.is_final()) {}
            panic!("the application stopped: {:?}", streams.error());
        }
        ["write-fixtures", directory] => fixtures::write(Path::new(directory)),
        ["write-interface", directory, app] => fixtures::write_interface(Path::new(directory), Path::new(app)),
        _ => panic!("unknown arguments; see the top of tests/examples/release/main.rs"),
    }
}
