//! The request for a commit's marker status: brokers support it, and an application works without a response.

use std::sync::mpsc::{Receiver, channel};

use streams_core::membership::codec::decode_response;
use streams_core::membership::codec::transactions::{self, DescribeTransactionsRequest};
use streams_dsl::KafkaStreams;
use streams_testkit::wait_until;
use streams_tests::local::{LIMIT, Local, expected, stop};

use crate::membership::proxy::{DESCRIBE_TRANSACTIONS, END_TXN, Proxy};

struct Copying {
    proxy: Proxy,
    app: Local,
    streams: KafkaStreams,
    processed: Receiver<()>,
    records: i64,
}

impl Copying {
    fn start(case: &str) -> Self {
        let (proxy, (tell, processed)) = (Proxy::start(streams_tests::broker().bootstrap()), channel());
        let app = Local::new(case, &[("in", 1), ("out", 1)], move |builder, names| {
            let (stream, tell) = (builder.stream::<String, String>(names.of("in")), tell.clone());
            stream.peek(move |_, _| tell.send(()).unwrap()).to(names.of("out"));
        })
        .with("bootstrap.servers", &proxy.address());
        Copying {
            streams: app.start_running(),
            proxy,
            app,
            processed,
            records: 0,
        }
    }

    fn process_one(&mut self) {
        self.records += 1;
        self.app.produce("in", &[("a", Some("x"), self.records)]);
        self.processed.recv_timeout(LIMIT).unwrap();
    }

    /// Two records; the second is processed while the first one's commit is in flight.
    fn commit_twice_in_a_row(&mut self) {
        let ((arrive, arrived), (release, released)) = (channel(), channel::<()>());
        self.proxy.before_response(END_TXN, move || {
            arrive.send(()).unwrap();
            let _ = released.recv_timeout(LIMIT);
        });
        self.process_one();
        arrived.recv_timeout(LIMIT).unwrap();
        self.process_one();
        drop(release);
        self.app.wait_committed(&self.streams, "in", self.records);
    }

    fn end(self) {
        stop(&self.streams);
        let rows: Vec<_> = (1..=self.records).map(|time| ("a", "x", time)).collect();
        assert_eq!(self.app.rows("out"), expected(&rows));
    }
}

#[test]
fn coordinator_is_polled_for_the_previous_transaction() {
    let (mut copying, (tell, told)) = (Copying::start("markers-told"), channel());
    copying
        .proxy
        .misreport(DESCRIBE_TRANSACTIONS, move |answer| tell.send(answer.clone()).unwrap());
    copying.commit_twice_in_a_row();
    let answer = told.recv_timeout(LIMIT).unwrap();
    let correlation_id = i32::from_be_bytes(answer[..4].try_into().unwrap());
    let told = decode_response::<DescribeTransactionsRequest>(transactions::VERSION, correlation_id, &answer).unwrap();
    assert!(
        matches!(&told[..], [one] if one.error_code == 0 && one.producer_id >= 0),
        "{told:?}"
    );
    // It would not while it waits for that response.
    copying.proxy.before_request(DESCRIBE_TRANSACTIONS, || {});
    wait_until("the coordinator to be asked again", LIMIT, || {
        copying.commit_twice_in_a_row();
        Ok(!copying.proxy.is_armed())
    })
    .unwrap();
    copying.end();
}

#[test]
fn commits_continue_despite_a_missing_or_malformed_marker_response() {
    for hangs in [true, false] {
        let mut copying = Copying::start("markers-untold");
        let ((arrive, arrived), (release, released)) = (channel(), channel::<()>());
        copying.proxy.misreport(DESCRIBE_TRANSACTIONS, move |answer| {
            arrive.send(()).unwrap();
            match hangs {
                true => drop(released.recv()),
                false => answer.truncate(7),
            }
        });
        copying.commit_twice_in_a_row();
        arrived.recv_timeout(LIMIT).unwrap();
        copying.commit_twice_in_a_row();
        copying.end();
        drop(release);
    }
}
