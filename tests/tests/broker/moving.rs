//! The commands of the guide's chapter "Moving a Java application", run while an application is moved.

use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use streams_dsl::lock::TopologyLock;
use streams_dsl::{KafkaStreams, ProcessingOrder, StreamsConfig};
use streams_testkit::{ChildApp, NewRecord, RunningApp, latest_by_key, wait_until};
use streams_tests::local::{LIMIT, count_text, stop, wait_error, wait_running};
use streams_tests::{broker, commands, peers, project_file, topic, unique};
use tempfile::TempDir;

/// The test function that acts as the `streams` binary.
const STREAMS: &str = "moving::streams";

/// The shell blocks of the chapter.
fn commands() -> Vec<String> {
    let chapter = std::fs::read_to_string(project_file("docs/guide/src/moving.md")).unwrap();
    let blocks = chapter.split("```sh\n").skip(1);
    blocks
        .map(|block| block.split("```").next().unwrap().to_owned())
        .collect()
}

/// Returns a directory with the commands that the chapter uses.
fn workplace(libs: &Path, lock: &TopologyLock) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    let streams = commands::script(STREAMS);
    let groups = format!(
        "#!/bin/sh\nexec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '{}/*' \\\n\
         org.apache.kafka.tools.streams.StreamsGroupCommand \"$@\"\n",
        libs.display()
    );
    std::fs::create_dir(folder.path().join("bin")).unwrap();
    for (name, text) in [("bin/streams", streams), ("bin/kafka-streams-groups.sh", groups)] {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    std::fs::write(folder.path().join("topology.lock"), lock.to_text()).unwrap();
    let made = Command::new("chmod")
        .args(["-R", "+x", "bin"])
        .current_dir(folder.path())
        .status();
    assert!(made.unwrap().success());
    folder
}

/// Runs a block of the chapter for an application. Returns whether it succeeded, and its output.
fn run(block: &str, app: &str, folder: &Path) -> (bool, String) {
    let block = block
        .replace("localhost:9092", broker().bootstrap())
        .replace("orders", app);
    let path = std::env::var("PATH").unwrap();
    let output = Command::new("sh")
        .args(["-ec", &block])
        .current_dir(folder)
        .env("PATH", format!("{}:{path}", folder.join("bin").display()))
        .output()
        .unwrap();
    let printed = [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());
    println!("{block}{}", printed.concat());
    (output.status.success(), printed.concat())
}

/// An application by its topics.
struct Moving {
    libs: PathBuf,
    app: String,
    input: String,
    output: String,
    folder: TempDir,
}

impl Moving {
    /// `mode` is the version whose lockfile is in the directory.
    fn new(name: &str, mode: &str) -> Self {
        let libs = peers::jars(peers::CURRENT);
        let [input, output] = ["in", "out"].map(|end| topic(&format!("{name}-{end}"), 2));
        let topology = benches::peer::topology(mode, &input, &output, "").unwrap();
        let folder = workplace(&libs, &TopologyLock::of(&topology).unwrap());
        Moving {
            libs,
            app: unique(name),
            input,
            output,
            folder,
        }
    }

    /// One more record for each of four keys, which are the customers too; the sum of each is then this one.
    fn feed(&self, sum: i64) {
        let record = |n: i32| NewRecord::new(format!("k{n}"), format!(r#"{{"customer":"k{n}","amount":5}}"#));
        broker().produce(&self.input, (0..4).map(record)).unwrap();
        wait_until(&format!("sums of {sum}"), LIMIT, || {
            let records = broker().collect(&self.output)?;
            let last = records
                .iter()
                .filter(|record| count_text(record.value.as_deref()) == sum.to_string());
            Ok(latest_by_key(&records).len() == 4 && last.count() == 4)
        })
        .unwrap();
    }

    /// Java's application of this mode.
    fn java(&self, mode: &str, protocol: &str) -> RunningApp {
        let mut java = ChildApp::new("java")
            .args(["-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"])
            .arg(format!(
                "{}:{}/*",
                peers::streams_peer(&self.libs).display(),
                self.libs.display()
            ))
            .args(["StreamsPeer", "run", mode, &self.app, &self.input, &self.output, "1"])
            .env("KAFKA_BOOTSTRAP", broker().bootstrap())
            .env("PROTO", protocol)
            .env(
                "EXTRA",
                if protocol == "classic" {
                    "session.timeout.ms=6000"
                } else {
                    ""
                },
            )
            .env("STATE_DIR", self.folder.path().join("java"))
            .start()
            .unwrap();
        java.wait_for_line(LIMIT, |line| line.starts_with("STATE RUNNING"))
            .unwrap();
        java
    }

    /// Returns the Rust application that replaces it.
    fn rust(&self) -> KafkaStreams {
        let topology = benches::peer::topology("sum", &self.input, &self.output, "").unwrap();
        let config = StreamsConfig::new(&self.app, broker().bootstrap())
            .processing_order(ProcessingOrder::Arrival)
            .state_dir(self.folder.path().join("state"))
            .property("main.consumer.session.timeout.ms", "6000")
            .unwrap();
        let ours = KafkaStreams::new(topology, config).unwrap();
        ours.start().unwrap();
        ours
    }

    fn run(&self, block: &str) -> (bool, String) {
        run(block, &self.app, self.folder.path())
    }
}

#[test]
fn guide_commands_migrate_from_java_to_rust_and_back() {
    let [look, members] = &commands()[..] else {
        panic!("the chapter has other commands than this test: {:?}", commands())
    };
    let moving = Moving::new("moving", "sum");
    let mut java = moving.java("sum", "streams");
    moving.feed(5);
    let (succeeded, told) = moving.run(look);
    assert!(!succeeded && told.contains("has members"), "{told}");
    java.terminate(LIMIT).unwrap();
    let (succeeded, told) = moving.run(look);
    assert!(succeeded && told.contains("already has the new topology"), "{told}");

    let ours = moving.rust();
    wait_running(&ours);
    moving.feed(10);
    let mut java = moving.java("sum", "streams");
    let both = wait_until("both members", LIMIT, || {
        let (succeeded, told) = moving.run(members);
        Ok(succeeded && told.lines().filter(|line| line.starts_with(&moving.app)).count() == 2)
    });
    both.unwrap();
    stop(&ours);
    moving.feed(15);
    java.terminate(LIMIT).unwrap();
}

/// The application resumes from the offsets of one that used the classic protocol, Java's default, but cannot run
/// concurrently with it.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn classic_java_application_is_taken_over_only_after_members_leave() {
    let moving = Moving::new("classic-java", "sum");
    let mut java = moving.java("sum", "classic");
    moving.feed(5);
    let error = wait_error(&moving.rust());
    assert!(error.contains("Stop them all"), "{error}");
    moving.feed(10);
    java.terminate(LIMIT).unwrap();
    // Java does not leave: its session has to end, which is waited for.
    let ours = moving.rust();
    moving.feed(15);
    stop(&ours);
}

/// Both versions are Java's; a streams group would reject the second.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn upgraded_java_application_keeps_its_offsets_and_rows() {
    let [look, _] = &commands()[..] else {
        panic!("the chapter has other commands than this test: {:?}", commands())
    };
    let moving = Moving::new("java-upgraded", "rsum");
    let mut java = moving.java("sum", "streams");
    moving.feed(5);
    java.terminate(LIMIT).unwrap();
    let (succeeded, told) = moving.run(look);
    assert!(succeeded && told.contains("Nothing was changed"), "{told}");
    let (succeeded, told) = moving.run(&format!("{} --apply", look.trim_end()));
    assert!(succeeded && told.contains("the next member that joins"), "{told}");
    let mut java = moving.java("rsum", "streams");
    moving.feed(10);
    java.terminate(LIMIT).unwrap();
}

#[test]
#[ignore = "run by guide_commands_migrate_from_java_to_rust_and_back"]
fn streams() -> ExitCode {
    commands::run(STREAMS)
}
