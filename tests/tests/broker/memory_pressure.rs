//! The handler of memory pressure. The instances run in a child process, whose memory and limits are its own.
#![cfg(target_os = "linux")]

use std::process::Command;
use std::sync::mpsc::channel;

use streams_dsl::{KafkaStreams, MemoryPressure, StreamsBuilder, StreamsConfig, on_memory_pressure};
use streams_tests::local::{LIMIT, Local, stop, wait_running};
use tempfile::TempDir;

#[test]
fn pressure_follows_memory_and_running_instances() {
    let app = Local::new("pressure", &[("in", 1), ("out", 1)], |_, _| {});
    let names = [app.kafka().bootstrap(), &app.id, app.name("in"), app.name("out")];
    let child = Command::new(std::env::current_exe().unwrap())
        .args(["--exact", "memory_pressure::growing_process", "--ignored"])
        .env("PRESSURE_NAMES", names.join(" "))
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&child.stdout);
    assert!(child.status.success() && output.contains("1 passed"), "{output}");
}

#[test]
#[ignore = "run by pressure_follows_memory_and_running_instances"]
fn growing_process() {
    const LIMIT_BYTES: usize = 256 << 20;
    let Ok(names) = std::env::var("PRESSURE_NAMES") else {
        return;
    };
    let [bootstrap, id, input, output] = Vec::from_iter(names.split(' '))[..] else {
        panic!("{names}")
    };
    let state = TempDir::new().unwrap();
    let start = |suffix: &str| {
        let builder = StreamsBuilder::new();
        builder.stream::<String, String>(input).to(output);
        let config = StreamsConfig::new(format!("{id}-{suffix}"), bootstrap).state_dir(state.path());
        let config = config.memory_max_bytes(LIMIT_BYTES as i64);
        let streams = KafkaStreams::new(builder.build().unwrap(), config).unwrap();
        streams.start().unwrap();
        wait_running(&streams);
        streams
    };
    let (sender, changes) = channel();
    on_memory_pressure(move |pressure| sender.send(pressure).unwrap());
    let next = || changes.recv_timeout(LIMIT).unwrap();

    let first = start("first");
    assert_eq!(changes.try_recv().ok(), None);
    let ballast = std::hint::black_box(vec![1_u8; LIMIT_BYTES]);
    assert_eq!(next(), MemoryPressure::High);
    // Each instance adds its limit.
    let others = [start("second"), start("third")];
    assert_eq!(next(), MemoryPressure::Normal);
    others.iter().for_each(stop);
    assert_eq!(next(), MemoryPressure::High);
    drop(ballast);
    assert_eq!(next(), MemoryPressure::Normal);
    stop(&first);
}
