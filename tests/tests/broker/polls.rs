//! The requests of progress polls, and the new partitions that they notice.

use streams_dsl::prelude::*;
use streams_testkit::wait_until;
use streams_tests::broker;
use streams_tests::local::{LIMIT, Local, stop};
use streams_tests::log_time::now_ms;

use crate::membership::proxy::{LIST_OFFSETS, METADATA, OFFSET_FETCH, Proxy};
use crate::topics::grow;

/// Returns an application that sorts its input through a repartition topic.
fn sorting(order: &str) -> Local {
    let app = Local::new("polls", &[("in", 2), ("out", 1)], |builder, names| {
        let input = builder.stream::<String, String>(names.of("in"));
        let sorted = input.repartition_with(Repartitioned::named("all").partitions(1));
        sorted.to(names.of("out"));
    });
    app.with("processing.order", order).with("group.protocol", "classic")
}

/// With two threads, each poll reads the other thread's offsets once, so `OffsetFetch` counts the polls.
#[test]
fn a_poll_sends_one_list_offsets_and_no_metadata_request() {
    const POLLS: usize = 50;
    for order in ["event_time", "log_time"] {
        let proxy = Proxy::start(broker().bootstrap());
        let app = sorting(order)
            .with("bootstrap.servers", &proxy.address())
            .with("num.stream.threads", "2")
            .with("max.input.delay.ms", "3600000");
        let streams = app.start_running();
        (0..2).for_each(|partition| app.wait_committed_of(&streams, "in", partition, 0));
        // The record is not history, so it waits for the other partition.
        app.produce("in", &[("a", Some("x"), now_ms())]);
        app.wait_committed(&streams, "in", 1);
        let counts = || [OFFSET_FETCH, LIST_OFFSETS, METADATA].map(|key| proxy.count(key));
        let after_polls = || {
            let [first, ..] = counts();
            wait_until("the polls", LIMIT, || Ok(counts()[0] >= first + POLLS)).unwrap();
            counts()
        };
        let (before, after) = (after_polls(), after_polls());
        let [polls, list_offsets, metadata] = [0, 1, 2].map(|at| after[at] - before[at]);
        stop(&streams);
        // The group's leader and the clients also send a few.
        assert!(
            list_offsets + metadata <= polls + polls / 2,
            "{order}: {polls} polls sent {list_offsets} ListOffsets and {metadata} Metadata requests"
        );
    }
}

/// The group's leader checks the topics every 10 s, and the first partitions become idle after 1 s.
#[test]
fn a_poll_notices_a_new_partition_before_time_passes_it() {
    for order in ["event_time", "log_time"] {
        let app = sorting(order);
        let streams = app.start_running();
        let wait_for = |count| broker().collector().wait_for_count(app.name("out"), count, LIMIT);
        app.produce("in", &[("first", Some("x"), now_ms())]);
        wait_for(1).unwrap();
        grow(app.name("in"), 3);
        // Both are ahead of the time that has passed so far.
        let time_ms = now_ms() + 1_000;
        app.produce_to("in", 2, &[("new", Some("x"), time_ms)]);
        app.produce_to("in", 0, &[("last", Some("x"), time_ms + 1)]);
        let keys = Vec::from_iter(wait_for(3).unwrap().iter().map(|record| record.key_text()));
        assert_eq!(keys, ["first", "new", "last"], "{order}");
        stop(&streams);
    }
}
