//! Deploys with `deploy.switch.at.half`. As in a StatefulSet, the last pod is replaced first, and the next one when it is
//! ready.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use serde_json::json;
use streams_testkit::{Collector, Exit, wait_until};
use streams_tests::{broker, classic_groups};

use super::warm_ups::{Instance, SETTINGS, is_warming_up};
use super::{KEYS, LIMIT, Service, Stop};

const NAMES: [&str; 6] = ["a", "b", "c", "d", "e", "f"];
const AT_HALF: &str = "deploy.switch.at.half=true num.standby.replicas=1";
const OLD: &str = "rl";
const NEW: &str = "rls";
/// Both versions have six tasks with state and six without.
const TASKS: usize = 12;

fn service() -> Service<'static> {
    Service::with_partitions(broker(), SETTINGS, 6)
}

/// Returns each member's number of active tasks, or nothing during a rebalance.
fn loads(service: &Service<'_>) -> Vec<usize> {
    let members = classic_groups::members(service.kafka, &service.id).unwrap_or_default();
    members.values().map(|member| member.active.len()).collect()
}

/// Runs `deploy`, and returns the most active tasks that a member was seen with.
fn peak_load(service: &Service<'_>, deploy: impl FnOnce()) -> usize {
    let stopped = AtomicBool::new(false);
    std::thread::scope(|scope| {
        let stop = Stop(&stopped);
        let sampler = scope.spawn(|| {
            let mut peak = 0;
            while !stopped.load(Ordering::SeqCst) {
                peak = loads(service).into_iter().fold(peak, usize::max);
                std::thread::park_timeout(Duration::from_millis(100));
            }
            peak
        });
        deploy();
        drop(stop);
        sampler.join().unwrap()
    })
}

struct StatefulSet<'a> {
    service: &'a Service<'static>,
    pods: Vec<Instance>,
}

impl<'a> StatefulSet<'a> {
    /// Starts a balanced group of the old version, with large state.
    fn new(service: &'a Service<'static>, count: usize) -> Self {
        Self::with_settings(service, count, AT_HALF)
    }

    fn with_settings(service: &'a Service<'static>, count: usize, settings: &str) -> Self {
        let pods = Vec::from_iter(
            NAMES[..count]
                .iter()
                .map(|name| service.reachable_instance(name, OLD, settings)),
        );
        let set = StatefulSet { service, pods };
        set.wait_for_balance(count);
        service.produce_large_values();
        let collector = Collector::new(service.kafka.bootstrap());
        collector
            .wait_for_count(&format!("{}.out", service.id), 12 * KEYS, LIMIT)
            .unwrap();
        (0..count).for_each(|pod| set.wait_until_ready(pod));
        set
    }

    fn stop(&mut self, pod: usize) {
        let app = &mut self.pods[pod].app;
        assert_eq!(app.terminate(LIMIT).unwrap(), Exit::Code(0), "{:#?}", app.lines());
    }

    fn start(&mut self, pod: usize, version: &str) {
        self.pods[pod] = self.service.reachable_instance(NAMES[pod], version, AT_HALF);
    }

    /// Starts the new version on an empty disk, and checks that the old one processes during its slow restore.
    fn start_slowly(&mut self, pod: usize) {
        std::fs::remove_dir_all(self.service.state.path().join(NAMES[pod])).unwrap();
        self.service.throttle(&[NAMES[pod]], true);
        self.start(pod, NEW);
        self.service.assert_progress_during_warm_up(OLD, &self.pods[pod]);
        assert!(!self.pods[pod].has_probe_passed("ready"));
    }

    fn roll(&mut self, pods: &[usize], version: &str) {
        for &pod in pods {
            self.stop(pod);
            self.start(pod, version);
            self.wait_until_ready(pod);
        }
    }

    fn wait_until_ready(&self, pod: usize) {
        self.pods[pod].wait("readiness", |status| status["failed_checks"]["ready"] == json!([]));
    }

    fn wait_for_balance(&self, members: usize) {
        let is_balanced = || Ok(loads(self.service) == vec![TASKS / members; members]);
        wait_until("a balanced group", LIMIT, is_balanced).unwrap();
    }

    fn wait_for_output(&self, version: &str) {
        let apps = Vec::from_iter(self.pods.iter().map(|pod| &pod.app));
        self.service.wait_for_output(version, &apps);
    }
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_six_instances_switch_at_half() {
    let service = service();
    let mut set = StatefulSet::new(&service, 6);
    let peak = peak_load(&service, || {
        let pause = service.under_load(|| {
            set.wait_for_output(OLD);
            for pod in [5, 4, 3] {
                set.stop(pod);
                set.start_slowly(pod);
                let status = set.pods[pod].status();
                assert!(status["warm_ups"].as_array().unwrap().len() <= 2, "{status}");
                service.throttle(&[NAMES[pod]], false);
                set.wait_until_ready(pod);
                // This includes the new pods before the switch, and the old ones after it.
                set.pods.iter().for_each(Instance::wait_for_queries);
            }
            set.wait_for_output(NEW);
            set.wait_for_balance(3);
            set.roll(&[2, 1, 0], NEW);
            set.wait_for_balance(6);
            set.wait_for_output(NEW);
        });
        println!("six instances, switching at half: the longest pause of a key was {pause:.1?}");
    });
    // A leader logs this after it has waited 10 s for an instance, during which nothing is processed.
    for pod in &set.pods {
        let log = pod.app.lines().join("\n");
        assert!(!log.contains("without all warm instances"), "{log}");
    }
    service.finish(&[OLD, NEW], set.pods);
    assert_eq!(peak, 2 * TASKS / 6);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_old_instances_need_not_have_the_setting() {
    let service = service();
    let mut set = StatefulSet::with_settings(&service, 4, "num.standby.replicas=1");
    service.under_load(|| {
        set.roll(&[3], NEW);
        set.wait_for_output(OLD);
        set.roll(&[2], NEW);
        set.wait_for_output(NEW);
        set.wait_for_balance(2);
        set.roll(&[1, 0], NEW);
        set.wait_for_balance(4);
    });
    service.finish(&[OLD, NEW], set.pods);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_kills_during_the_warm_up_keep_the_totals() {
    let service = service();
    let mut set = StatefulSet::new(&service, 4);
    service.under_load(|| {
        set.roll(&[3], NEW);
        set.stop(2);
        set.start_slowly(2);
        // One is warm and the other is not.
        for pod in [3, 2] {
            set.pods[pod].app.kill().unwrap();
        }
        service.throttle(&[NAMES[2]], false);
        set.start(2, NEW);
        set.wait_until_ready(2);
        // The dead instance's claim must not count.
        set.wait_for_output(OLD);
        set.start(3, NEW);
        set.wait_for_output(NEW);
    });
    service.finish(&[OLD, NEW], set.pods);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_stalled_rollout_leaves_the_old_version_running() {
    let service = service();
    let mut set = StatefulSet::new(&service, 4);
    // The new pod has its state, but must not be ready before the old ones have replaced its copies.
    service.throttle(&NAMES[..3], true);
    set.roll(&[3], NEW);
    for old in &set.pods[..3] {
        assert!(!is_warming_up(&old.status()), "{}", old.status());
    }
    service.throttle(&NAMES[..3], false);
    service.under_load(|| {
        set.roll(&[0], OLD);
        set.wait_for_output(OLD);
        assert!(set.pods[3].has_probe_passed("ready"));
        set.roll(&[3], OLD);
        set.wait_for_balance(4);
    });
    service.finish(&[OLD], set.pods);
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_crash_after_the_switch_keeps_the_totals() {
    let service = service();
    let mut set = StatefulSet::new(&service, 4);
    service.under_load(|| {
        set.roll(&[3, 2], NEW);
        set.wait_for_output(NEW);
        for pod in [3, 2] {
            set.pods[pod].app.kill().unwrap();
        }
        for pod in [3, 2] {
            set.start(pod, OLD);
            set.wait_until_ready(pod);
        }
        set.wait_for_output(OLD);
    });
    service.finish(&[OLD, NEW, OLD], set.pods);
}

/// The version `rlt` adds a repartition topic, which the rollback drains.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_a_rollback_switches_at_half() {
    let service = service();
    let mut set = StatefulSet::new(&service, 4);
    service.under_load(|| {
        set.roll(&[3, 2, 1, 0], "rlt");
        set.roll(&[3], OLD);
        set.wait_for_output("rlt");
        set.roll(&[2], OLD);
        set.wait_for_output(OLD);
        set.roll(&[1, 0], OLD);
    });
    service.finish(&[OLD, "rlt", OLD], set.pods);
}
