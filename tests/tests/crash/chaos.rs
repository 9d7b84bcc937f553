//! Injects many concurrent faults, chosen by a seed, and verifies the output.
//!
//! A round has its own brokers and three processes, each with three applications of two threads: Kafka's relational test, a
//! topology in event-time order, and the round's own test. The tests `eos` and `smoke` are Kafka's and run in streams groups. With
//! the test `metering`, all three applications run as `App`s, with its defaults.
//!
//! Instances are killed, paused, restarted and scaled, brokers are killed, paused and restarted in turn, their network is cut,
//! quotas apply, and disks are full. The instances log in with SASL. `cargo xtask chaos` runs it for any length of time.

#[path = "chaos/app.rs"]
mod app;
#[path = "chaos/disks.rs"]
mod disks;
#[path = "chaos/instances.rs"]
mod instances;
#[path = "chaos/metering.rs"]
mod metering;
#[path = "chaos/operator.rs"]
pub(crate) mod operator;
#[path = "chaos/ordered.rs"]
mod ordered;
#[path = "chaos/schedule.rs"]
mod schedule;
#[path = "chaos/timeline.rs"]
mod timeline;
#[path = "chaos/world.rs"]
pub(crate) mod world;

use std::path::Path;
use std::time::Duration;

use streams_core::kafka::group::{GroupTarget, describe_classic_group};
use streams_testkit::{
    ChildApp, Exit, Kafka, KafkaCluster, Link, RunningApp, SEED_VARIABLE, Seeded, is_child_of_test, wait_until,
};
use streams_tests::peers;

use disks::Disks;
use instances::{APP, Instances, WasFull};
use metering::Billing;
use schedule::{INSTANCES, KINDS, Schedule};
use timeline::Timeline;
use world::{Met, brokers};

use crate::system::setting;

/// The applications that every round runs.
const RELATIONAL: &str = "relational";
const ORDERED: &str = "ordered";
/// The tests and broker counts of consecutive rounds.
const ROTATION: [(&str, u64); 8] = [
    (metering::ID, 3),
    ("eos", 1),
    (metering::ID, 1),
    ("smoke", 3),
    (metering::ID, 3),
    ("eos", 3),
    (metering::ID, 1),
    ("smoke", 1),
];
const SMOKE_KEYS: u64 = 20;
/// The duration of each round of a long run, in seconds. The output is verified after each.
const ROUND: u64 = 300;
/// A run of this many seconds includes every kind of fault, however busy the host is.
const ALL_KINDS_SECONDS: u64 = 2 * ROUND;
/// The number of records processed before the first kill, so that the successor has state to resume from.
const WORK: i64 = 200;
/// The time allowed for the last faults to end before the drivers stop generating.
const CALM: Duration = Duration::from_secs(3);
/// The timeout for catching up and verifying on a busy host.
const VERIFY_LIMIT: Duration = Duration::from_secs(420);
/// A round that takes longer to catch up after its last fault keeps its logs.
const SLOW_RECOVERY: Duration = Duration::from_secs(120);

/// One round: all that it needs to be repeated.
#[derive(Clone, Copy, Debug)]
struct Round {
    seed: u64,
    seconds: u64,
    brokers: usize,
    /// `metering`, `eos` or `smoke`.
    test: &'static str,
}

impl Round {
    /// The command that repeats it.
    fn command(&self) -> String {
        let Round {
            seed,
            seconds,
            brokers,
            test,
        } = self;
        format!("cargo xtask chaos --seconds {seconds} --seed {seed} --brokers {brokers} --test {test}")
    }

    /// Kafka 4.4.0 loses the markers for partitions without a leader (KAFKA-20734), and 4.2.1 does not.
    fn version(&self) -> &'static str {
        if self.seed.is_multiple_of(3) { "4.2.1" } else { "4.4.0" }
    }

    fn uses_app(&self) -> bool {
        self.test == metering::ID
    }

    /// Returns the application ids, which are also the group ids.
    fn groups(&self) -> [&'static str; 2] {
        [if self.test == "eos" { "EosTest" } else { self.test }, RELATIONAL]
    }

    /// Of each key. At most one record in 2 ms is sent; a third of that leaves room for everything else.
    fn smoke_records(&self) -> u64 {
        (self.seconds * 160 / SMOKE_KEYS).min(1_000)
    }

    /// How a driver is called, and which version of Kafka has it.
    fn driver_of(&self, test: &'static str) -> (&'static str, Vec<(&'static str, u64)>) {
        let seconds = self.seconds;
        match test {
            "eos" => ("4.2.0", Vec::new()),
            "smoke" => {
                let options = vec![("--keys", SMOKE_KEYS), ("--records", self.smoke_records())];
                (peers::CURRENT, options)
            }
            _ => {
                // Each record is sent after the previous one is acknowledged, which adds to the pauses between them.
                let articles = seconds / 2;
                (
                    peers::CURRENT,
                    vec![
                        ("--seconds", seconds * 2 / 3),
                        ("--articles", articles),
                        ("--comments", articles * 10),
                        ("--verify-seconds", 240),
                    ],
                )
            }
        }
    }
}

/// On a failure, prints how to reproduce the round and where its logs are.
struct Explained<'a> {
    round: Round,
    schedule: &'a Schedule,
    folder: &'a Path,
}

impl Drop for Explained<'_> {
    fn drop(&mut self) {
        if std::thread::panicking() {
            println!("FAILED seed={}: {}", self.round.seed, self.round.command());
            println!("{:#?}", self.schedule);
            println!(
                "the timeline, all logs and the brokers' data: {}",
                self.folder.display()
            );
        }
    }
}

/// Runs a round and returns a summary of its events.
fn run(round: Round) -> (String, Met) {
    // Kept when it fails.
    let folder = tempfile::Builder::new().prefix("chaos-").tempdir().unwrap().keep();
    let schedule = Schedule::of(
        round.seed,
        Duration::from_secs(round.seconds),
        i32::try_from(round.brokers).unwrap(),
        if round.uses_app() {
            app::TAKEOVER
        } else {
            world::TAKEOVER
        },
    );
    let explained = Explained {
        round,
        schedule: &schedule,
        folder: &folder,
    };
    println!("{}; logs: {}", round.command(), folder.display());
    let (report, met, recovery) = suffer(round, &schedule, &folder);
    drop(explained);
    match recovery > SLOW_RECOVERY {
        true => println!("the recovery took {recovery:.0?}; see {}", folder.display()),
        false => std::fs::remove_dir_all(&folder).unwrap(),
    }
    (report, met)
}

fn suffer(round: Round, schedule: &Schedule, folder: &Path) -> (String, Met, Duration) {
    let timeline = Timeline::begin(folder);
    let mut brokers = brokers(round.brokers, round.version(), folder);
    timeline.log(format!("{} brokers run", round.brokers));
    let go = folder.join("go");
    let kafka = brokers.as_external();
    let mut relational = driver(round, RELATIONAL, folder, &kafka, &go);
    let mut main = (!round.uses_app()).then(|| driver(round, round.test, folder, &kafka, &go));
    for driver in main.iter_mut().chain([&mut relational]) {
        driver
            .wait_for_line(VERIFY_LIMIT, |line| line.contains("STAGE topics"))
            .unwrap();
    }
    let was_full = WasFull::default();
    let (disks, why_not) = Disks::new(folder);
    if let Some(why) = why_not {
        timeline.log(format!("no disk will be full, because none can be mounted: {why}"));
    }
    let clients = format!("{},{RELATIONAL},{ORDERED}", round.test);
    ordered::create_topics(&kafka);
    if round.uses_app() {
        metering::create_topics(&kafka);
    }
    let mut instances = Instances::new(&timeline, &disks, &was_full, &brokers, &clients);
    // From one to three.
    instances.start(0);
    instances.wait_running(0, 3);
    (1..INSTANCES).for_each(|instance| instances.start(instance));
    (1..INSTANCES).for_each(|instance| instances.wait_running(instance, 3));
    let billing = round
        .uses_app()
        .then(|| Billing::subscribe(&kafka, round.seed, round.seconds));
    std::fs::write(go, "").unwrap();
    let end = timeline.elapsed() + Duration::from_secs(round.seconds).saturating_sub(CALM);
    timeline.log(format!("{INSTANCES} instances run, the drivers generate"));
    match round.uses_app() {
        true => assert_classic_groups(&kafka),
        false => show_takeover(round, &mut instances, &kafka),
    }
    let met = all_lanes(&mut instances, &mut brokers, &disks, billing.as_ref(), schedule, end);
    timeline.log("nothing goes wrong any more");
    let faults_ended = timeline.elapsed();
    let (version, lost) = (round.version(), brokers.forgotten_markers());
    println!("Kafka {version} has lost {lost} markers");
    let windows = ordered::verify(&kafka, &mut instances, VERIFY_LIMIT);
    timeline.log("the windows are verified");
    let bills = billing.map(|billing| format!(", {}", billing.verify(&kafka, &mut instances, VERIFY_LIMIT)));
    // Faults also delay the drivers, which is not the application's recovery.
    let waited_from = timeline.elapsed();
    for driver in main.iter_mut().chain([&mut relational]) {
        wait_for(driver, &mut instances, |line| line.contains("STAGE generated"));
    }
    let late_input = timeline.elapsed() - waited_from;
    timeline.log("the drivers have written all input");
    verify(&mut instances, main, relational, round.test, &timeline);
    compare(round, &kafka);
    let counts = &instances.counts;
    let report = format!(
        "{round:?} took {:.0} s: {counts:?}, {met:?}, {windows} ordered windows{}",
        timeline.elapsed().as_secs_f64(),
        bills.unwrap_or_default()
    );
    timeline.log(&report);
    (report, met, timeline.elapsed() - faults_ended - late_input)
}

/// Kills an instance that has done some work, and requires that a task resumes from its standby.
fn show_takeover(round: Round, instances: &mut Instances<'_>, kafka: &Kafka) {
    wait_until("work", VERIFY_LIMIT, || {
        // On a busy host a partition may be changing its leader.
        let ends = kafka.topics().end_offsets("echo").unwrap_or_default();
        Ok(ends.values().sum::<i64>() >= WORK)
    })
    .unwrap();
    let victim = usize::try_from(Seeded::new(round.seed).below(INSTANCES as u64)).unwrap();
    instances.show_takeover(victim, &round.groups(), kafka.bootstrap());
    assert!(instances.counts.standbys > 0, "no task went on from a standby");
}

/// Checks that `App` has chosen classic groups, which the other rounds do not cover.
fn assert_classic_groups(kafka: &Kafka) {
    for id in [metering::ID, RELATIONAL, ORDERED] {
        let group = describe_classic_group(&GroupTarget::new(kafka.bootstrap(), id)).unwrap();
        assert!(!group.members.is_empty(), "not a classic group: {group:?}");
    }
}

/// Starts one of Kafka's drivers, which generates input once the file `go` exists. This test starts its clients.
fn driver(round: Round, test: &'static str, folder: &Path, kafka: &Kafka, go: &Path) -> RunningApp {
    let (version, options) = round.driver_of(test);
    let options = [("--seconds", round.seconds), ("--instances", 0)]
        .into_iter()
        .chain(options);
    let (libs, work) = (peers::jars(version), folder.join(test));
    std::fs::create_dir_all(&work).unwrap();
    let protocol = if round.uses_app() { "classic" } else { "streams" };
    ChildApp::new("java")
        .args(["-Xmx512m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"])
        .arg(format!("{}:{}/*", peers::smoke_driver(&libs).display(), libs.display()))
        .args(["SmokeDriver", test, "--proto", protocol, "--dir"])
        .arg(work)
        .args(options.flat_map(|(name, value)| [name.to_owned(), value.to_string()]))
        .args(["--app", test, "--group-config", world::GROUP_CONFIG, "--go"])
        .arg(go)
        .env("KAFKA_BOOTSTRAP", kafka.bootstrap())
        .start()
        .unwrap()
}

/// All lanes at the same time; when one fails, the others end too.
fn all_lanes(
    instances: &mut Instances<'_>,
    brokers: &mut KafkaCluster,
    disks: &Disks,
    billing: Option<&Billing>,
    schedule: &Schedule,
    end: Duration,
) -> Met {
    let (timeline, was_full) = (instances.timeline, instances.was_full);
    let network = brokers.proxies(world::NET);
    let kafka = brokers.as_external();
    let met = std::thread::scope(|scope| {
        scope.spawn(|| ordered::feed(&kafka, timeline, end));
        scope.spawn(|| billing.map(|billing| billing.feed(&kafka, timeline, end)));
        let lanes = [
            scope.spawn(|| {
                ending(timeline, || {
                    world::of_brokers(brokers, &schedule.brokers, timeline, end)
                })
            }),
            scope.spawn(|| {
                ending(timeline, || {
                    world::of_network(&network, &schedule.network, timeline, end)
                })
            }),
            scope.spawn(|| {
                ending(timeline, || {
                    world::of_disks(disks, was_full, &schedule.disks, timeline, end)
                })
            }),
            scope.spawn(|| {
                ending(timeline, || {
                    world::of_quotas(kafka.bootstrap(), &schedule.quotas, timeline, end)
                })
            }),
        ];
        let mut met = ending(timeline, || instances.suffer(&schedule.clients, end));
        met.extend(lanes.into_iter().flat_map(|lane| lane.join().unwrap()));
        met
    });
    network.iter().for_each(|proxy| proxy.set(Link::Open));
    met
}

/// A panic ends the waits of all lanes.
fn ending(timeline: &Timeline, lane: impl FnOnce() -> Met) -> Met {
    struct End<'a>(&'a Timeline);
    impl Drop for End<'_> {
        fn drop(&mut self) {
            if std::thread::panicking() {
                self.0.end();
            }
        }
    }
    let _end = End(timeline);
    lane()
}

/// Waits for the drivers' verdicts. The exactly-once test verifies only after the application has stopped.
fn verify(
    instances: &mut Instances<'_>,
    main: Option<RunningApp>,
    mut relational: RunningApp,
    test: &str,
    timeline: &Timeline,
) {
    passes(&mut relational, RELATIONAL, instances, timeline);
    if let Some(mut main) = main {
        if test == "eos" {
            wait_for(&mut main, instances, |line| line.contains("STAGE caught-up"));
            (0..INSTANCES).for_each(|instance| instances.stop(instance));
        }
        passes(&mut main, test, instances, timeline);
    }
    (0..INSTANCES).for_each(|instance| instances.stop(instance));
}

fn passes(driver: &mut RunningApp, test: &str, instances: &mut Instances<'_>, timeline: &Timeline) {
    let verdict = wait_for(driver, instances, |line| line.contains(&format!(" {test} guarantee=")));
    timeline.log(&verdict);
    let exit = driver.wait(VERIFY_LIMIT).unwrap();
    let passed = verdict.starts_with(&format!("PASS {test} guarantee=exactly_once_v2 "));
    assert!(
        passed && exit == Exit::Code(0),
        "{exit}:\n{}",
        driver.lines().join("\n")
    );
}

/// Waits for a line from a driver while supervising the instances.
fn wait_for(driver: &mut RunningApp, instances: &mut Instances<'_>, matches: impl Fn(&str) -> bool) -> String {
    let mut found = None;
    let waited = wait_until("the driver", VERIFY_LIMIT, || {
        instances.look_after();
        found = driver.lines().into_iter().find(|line| matches(line));
        Ok(found.is_some() || driver.exit()?.is_some())
    });
    found.unwrap_or_else(|| panic!("{waited:?}:\n{}", driver.lines().join("\n")))
}

/// Checks what the drivers do not: every record, in order.
fn compare(round: Round, kafka: &Kafka) {
    if !round.uses_app() {
        crate::smoke::assert_echo_is_data(kafka);
    }
    crate::relational::assert_outputs_follow_from_inputs(kafka);
    if round.test == "smoke" {
        crate::smoke::assert_counts_go_up(kafka, (SMOKE_KEYS, round.smoke_records()));
    }
}

/// The entry point of `cargo xtask chaos`, which passes its options in the environment.
#[test]
#[ignore = "run by cargo xtask chaos"]
fn results_stay_exact_in_chaos_rounds() {
    let chosen = |name: &str| std::env::var(name).ok().filter(|text| !text.is_empty());
    let seconds = chosen("CHAOS_SECONDS").expect("cargo xtask chaos says for how long");
    let mut left: u64 = seconds.parse().unwrap();
    let only_brokers = chosen("CHAOS_BROKERS").map(|_| setting("CHAOS_BROKERS", 1));
    let known = |name: String| ROTATION.iter().find(|(test, _)| *test == name).unwrap().0;
    let only_test = chosen("CHAOS_TEST").map(known);
    let first = Seeded::from_env().unwrap().seed();
    let (mut reports, mut missing, is_long) = (Vec::new(), KINDS.to_vec(), left >= ALL_KINDS_SECONDS);
    for (number, (test, brokers)) in (0..).zip(ROTATION.into_iter().cycle()) {
        // A remainder that is too short for a separate round is added to this one.
        let seconds = if left < ROUND + 60 { left } else { ROUND };
        let round = Round {
            seed: first.wrapping_add(number),
            seconds,
            brokers: usize::try_from(only_brokers.unwrap_or(brokers)).unwrap(),
            test: only_test.unwrap_or(test),
        };
        let (report, met) = run(round);
        reports.push(report);
        missing.retain(|kind| !met.contains_key(kind));
        left -= seconds;
        if left == 0 {
            break;
        }
    }
    println!(
        "NO DIFFERENCE in {} rounds, {seconds} s of input:\n{}",
        reports.len(),
        reports.join("\n")
    );
    if !missing.is_empty() {
        println!("NOT MET: {missing:?}");
    }
    assert!(
        missing.is_empty() || !is_long,
        "the run says nothing about {missing:?}; a disk can be full only where this user may mount one"
    );
}

/// The shortest meaningful rounds, with and without `App`.
#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn results_stay_exact_in_one_minute_rounds() {
    // A fixed seed, so that a failure is caused by the change under test. `cargo xtask chaos` tries new seeds.
    let chosen = std::env::var(SEED_VARIABLE).is_ok();
    let seed = if chosen { Seeded::from_env().unwrap().seed() } else { 21 };
    for test in [metering::ID, "eos"] {
        let round = Round {
            seed,
            seconds: 60,
            brokers: 1,
            test,
        };
        println!("{}", run(round).0);
    }
}

#[test]
#[ignore = "run by results_stay_exact_in_chaos_rounds"]
fn instance() {
    if is_child_of_test(APP) {
        let clients = std::env::var("CHAOS_CLIENTS").unwrap();
        let clients: Vec<&str> = clients.split(',').collect();
        match clients.contains(&metering::ID) {
            true => app::run(),
            false => streams_tests::apache::clients(&clients).unwrap(),
        }
    }
}
