//! The `streams` binary: the command line of Kafka Streams for Rust. See the `streams_cli` crate.

fn main() -> std::process::ExitCode {
    streams_cli::main()
}
