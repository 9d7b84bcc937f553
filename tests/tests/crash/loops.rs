//! A `TransactionalLoop` that is fenced, and one whose record never succeeds. Its rewinds are in the crash matrix.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use streams_dsl::{Error, OnError, ProcessingGuarantee, State, TransactionalLoop};
use streams_testkit::{Record, Transaction, wait_until};
use streams_tests::broker;

use crate::shop::{LIMIT, Service, input};

/// Copies records; the key `commit` requests a commit and `fail` causes a failure. Also returns the failure counter.
fn copy(service: &Service) -> (TransactionalLoop, Arc<AtomicU32>) {
    let mut copy = TransactionalLoop::consume::<String, String>(&[&service.topic("in")]);
    let out = copy.output::<String, String>(&service.topic("out"));
    let failures = Arc::new(AtomicU32::new(0));
    let counted = Arc::clone(&failures);
    let copy = copy.process(move |record, transaction| {
        transaction.send(&out, record.key.clone(), record.value.clone());
        match record.key.as_str() {
            "commit" => transaction.request_commit(),
            "fail" => return Err(format!("failure {}", counted.fetch_add(1, Ordering::Relaxed)).into()),
            _ => {}
        }
        Ok(())
    });
    (copy.unwrap(), failures)
}

fn produce(service: &Service, key: &str) {
    broker().produce(&service.topic("in"), [input(key, b"")]).unwrap();
}

#[test]
fn fenced_loop_reprocesses_its_transaction_and_counts_the_fencing() {
    let service = Service::new("fenced", &["in", "out"], 1);
    let streams = copy(&service).0.start(service.config_without_timed_commits()).unwrap();
    produce(&service, "first");
    service.wait_sent("out", "first").unwrap();
    let transactional_id = format!("{}-{}-1", service.id, streams.process_id().unwrap());
    drop(Transaction::begin(&service.bootstrap, &transactional_id).unwrap());
    produce(&service, "commit");
    let keys: Vec<String> = service.committed("out", 2).iter().map(Record::key_text).collect();
    assert_eq!(keys, ["first", "commit"]);
    let counted = || {
        let mut statuses = streams.threads().into_iter().filter_map(|thread| thread.status);
        Ok(statuses.any(|status| status.totals.producers_fenced > 0 && status.totals.commits > 0))
    };
    wait_until("the fence to be counted", LIMIT, counted).unwrap();
    assert!(streams.close(LIMIT));
}

#[test]
fn the_fifth_failure_of_a_record_stops_the_loop_with_nothing_committed() {
    let service = Service::new("poison", &["in", "out"], 1);
    let (copy, failures) = copy(&service);
    produce(&service, "fail");
    let streams = copy.start(service.config()).unwrap();
    assert!(streams.wait_for(LIMIT, |state| state == State::Error));
    let error = streams.error().unwrap();
    assert!(matches!(*error, Error::Repeated { times: 5, .. }), "{error}");
    assert!(error.to_string().contains(&service.topic("in")), "{error}");
    assert_eq!(failures.load(Ordering::Relaxed), 5);
    assert_eq!(service.committed("out", 0), []);
    let offsets = broker().topics().committed_offsets(&service.id, &service.topic("in"));
    assert!(offsets.unwrap().values().all(|offset| *offset == 0));
}

#[test]
fn a_loop_keeps_the_record_that_it_cannot_read() {
    let service = Service::new("keeping", &["in", "out"], 1);
    broker()
        .produce(&service.topic("in"), [input("unreadable", &[0xff])])
        .unwrap();
    produce(&service, "first");
    let config = service.config().deserialization_exception_handler(OnError::Continue);
    let streams = copy(&service).0.start(config).unwrap();
    assert_eq!(service.committed("out", 1)[0].key_text(), "first");
    assert!(streams.close(LIMIT));
    let kept = broker().collect(&format!("{}-dropped-records", service.id)).unwrap();
    assert_eq!(Vec::from_iter(kept.iter().map(Record::key_text)), ["unreadable"]);
}

#[test]
fn loop_requires_exactly_once() {
    let service = Service::new("plain", &[], 1);
    let config = service.config().processing_guarantee(ProcessingGuarantee::AtLeastOnce);
    let error = copy(&service).0.instance(config).err().unwrap();
    assert!(error.to_string().contains("exactly_once_v2"), "{error}");
}
