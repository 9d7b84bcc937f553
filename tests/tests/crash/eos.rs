//! Kafka's own exactly-once system test (`EosTestDriver` of its 4.2.0 test jar) against our client, with SIGKILLs.
//!
//! The driver generates input, kills clients, and compares every output, record by record and in order, with a replay
//! of the input. `STREAMS_CRASH_EOS_SECONDS` sets the minimum duration (default 12 s) and `STREAMS_CRASH_EOS_KILLS` the
//! number of kills (4). Maven fetches its jars once.

use streams_testkit::is_child_of_test;

use crate::system::{Second, SystemTest, setting};

const APP: &str = "eos::client";

#[test]
#[ignore = "run by cargo xtask nightly kafka-eos"]
fn kafkas_own_exactly_once_test_passes_with_two_instances_and_kills() {
    let test = SystemTest {
        name: "eos",
        client: APP,
        version: "4.2.0",
        seconds: setting("STREAMS_CRASH_EOS_SECONDS", 12),
        kills: setting("STREAMS_CRASH_EOS_KILLS", 4),
        second: Second::Rust,
        options: vec![("--progress", 20)],
    };
    drop(test.assert_passes());
}

#[test]
#[ignore = "run by kafkas_own_exactly_once_test_passes_with_two_instances_and_kills"]
fn client() {
    if is_child_of_test(APP) {
        streams_tests::apache::eos::client().unwrap();
    }
}
