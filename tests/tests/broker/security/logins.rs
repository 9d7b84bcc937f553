//! Logins that fail once, and logins that keep failing.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use streams_core::kafka::consumer::BatchConsumer;
use streams_core::kafka::properties::ClientProperties;
use streams_testkit::wait_until;
use streams_tests::local::LIMIT;

use super::*;
use crate::membership::proxy::{Proxy, SASL_AUTHENTICATE, SASL_HANDSHAKE};
use crate::other_brokers::REDPANDA;

#[test]
fn connections_lost_during_a_login_are_retried() {
    let way = login("LOGINS", "PLAIN", PASSWORD);
    let proxy = Proxy::start(&secured().address(&way));
    // The oldest version of the login that is supported.
    proxy.offer(&[&[(SASL_AUTHENTICATE, 1)], REDPANDA].concat());
    let mut local = Local::on(secured().kafka, "lost-login", |builder, names| {
        let prices = builder.global_table::<String, String>(names.of("prices"));
        builder
            .stream::<String, String>(names.of("in"))
            .join_global(&prices, |key, _| key.clone(), |_, _, price| price.clone())
            .to(names.of("out"));
    });
    for topic in ["prices", "in", "out"] {
        local.topic(topic, 1, &[]);
    }
    let local = local.with("bootstrap.servers", &proxy.address());
    let local = way
        .settings
        .iter()
        .fold(local, |local, (key, value)| local.with(key, value));
    local.produce("prices", &[("a", Some("7"), 1)]);
    let streams = local.start_running();
    (0..12).for_each(|_| proxy.disconnect_at(SASL_HANDSHAKE));
    proxy.disconnect_all();
    wait_until("the logins", LIMIT, || {
        Ok(!proxy.is_armed() || streams.state().is_final())
    })
    .unwrap();
    local.produce("in", &[("a", Some("1"), 10)]);
    local.wait_lag_0(&streams, "in");
    stop(&streams);
    assert_eq!(local.rows("out"), expected(&[("a", "7", 10)]));
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_logins_that_keep_failing_end_readiness_and_then_the_application() {
    let (_, wrong) = login("LOGINS", "PLAIN", "wrong").settings.pop().unwrap();
    let local = application(&login("LOGINS", "PLAIN", PASSWORD))
        .with("processing.guarantee", "at_least_once")
        .with("producer.sasl.jaas.config", &wrong)
        .with("task.timeout.ms", "10000");
    let streams = local.start_running();
    wait_until("the end of readiness", LIMIT, || Ok(!streams.is_ready())).unwrap();
    assert!(!streams.state().is_final());
    let error = wait_error(&streams);
    assert!(
        error.contains("check this client's credentials") && error.contains("task.timeout.ms"),
        "{error}"
    );
}

/// The token states a distant expiry time, so the client has no reason of its own to request another.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_consumer_reports_rejected_tokens_and_recovers_with_a_new_one() {
    let is_valid = Arc::new(AtomicBool::new(false));
    let valid = Arc::clone(&is_valid);
    let tokens = OAuthBearerTokenCallback::new(move || match valid.load(Ordering::Relaxed) {
        true => Ok(unsecured_token("ann", 3_600)),
        false => Ok(OAuthBearerToken::new("not.a.token", 4_102_444_800_000, "ann")),
    });
    let way = by_token().with("group.id", "rejected");
    let address = secured().address(&way);
    let settings = way.with("bootstrap.servers", &address).settings.into_iter();
    let settings = settings.map(|(key, value)| (key.to_owned(), value)).collect();
    let mut consumer = BatchConsumer::new(ClientProperties::new(settings, Some(&tokens))).unwrap();
    let mut is_failing = || {
        consumer.fetch(1, 100, &mut Vec::new()).unwrap();
        consumer.logins().lasting_failure().is_some()
    };
    wait_until("the failure", LIMIT, || Ok(is_failing())).unwrap();
    is_valid.store(true, Ordering::Relaxed);
    wait_until("the recovery", LIMIT, || Ok(!is_failing())).unwrap();
}
