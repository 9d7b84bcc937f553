//! The switch from event-time to log-time order in a rolling deploy, under load.

use streams_testkit::wait_until;
use streams_tests::log_time::now_ms;

use super::{LIMIT, Service, ready, stop};

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_two_instances_roll_over_to_log_time() {
    const LOG_TIME: &str = "processing.order=log_time";
    let (service, mut running) = (Service::new(""), Vec::new());
    service.under_load(|| {
        let old = service.start("a", "r");
        service.wait_for_output("r", &[&old]);
        service.assert_refused("b", "rl", LOG_TIME, "Set log.time.cutover to a later instant");
        service.wait_for_output("r", &[&old]);

        let cutover_ms = now_ms() + 20_000;
        let b = ready(service.spawn("b", "rl", &format!("{LOG_TIME} log.time.cutover={cutover_ms}")));
        service.wait_for_output("rl", &[&old, &b]);
        stop(old);
        let a = ready(service.spawn("a", "rl", LOG_TIME));
        wait_until("the cut-over", LIMIT, || Ok(now_ms() > cutover_ms + 1_000)).unwrap();
        service.assert_refused("c", "r", "", "previously processing.order=log_time");
        let moved = format!("{LOG_TIME} log.time.cutover={}", cutover_ms + 3_600_000);
        service.assert_refused("c", "rl", &moved, "log.time.cutover cannot change");
        service.wait_for_output("rl", &[&a, &b]);
        running = vec![a, b];
    });
    service.assert_exact(&["r", "rl"]);
    running.into_iter().for_each(stop);
}
