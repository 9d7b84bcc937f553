//! The schedule of faults, derived from a seed before the run starts.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use streams_testkit::{Link, Seeded};

/// Processes of the applications.
pub(crate) const INSTANCES: usize = 3;

/// One thing that goes wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// SIGKILL of an instance, which stays away for the step's time.
    Kill(usize),
    /// SIGSTOP of an instance, and SIGCONT.
    Pause(usize),
    /// Every instance is stopped in an orderly way and started again, one after the other.
    Roll,
    /// All but this instance are stopped in an orderly way, and started again.
    ScaleDownTo(usize),
    /// SIGKILL of a broker, which stays away.
    KillBroker(i32),
    /// SIGSTOP of a broker, and SIGCONT.
    PauseBroker(i32),
    /// This many brokers are stopped with SIGTERM and started again, one after the other.
    RollBrokers(i32),
    /// The instances may produce this many bytes per second to each broker.
    Quota(u32),
    /// The network between the instances and a broker.
    Network(i32, Link),
    /// The disk with the state of an instance is full.
    FillDisk(usize),
}

/// Every kind of fault, as returned by [`Fault::kind`].
pub(crate) const KINDS: [&str; 14] = [
    "instance kills",
    "instance pauses",
    "rolling restarts",
    "scalings",
    "broker kills",
    "broker pauses",
    "rolling broker restarts",
    "quotas",
    "network cuts",
    "silent networks",
    "lost answers",
    "half-closes",
    "network delays",
    "full disks",
];

impl Fault {
    /// Under which name it is counted.
    pub(crate) fn kind(self) -> &'static str {
        match self {
            Fault::Kill(_) => "instance kills",
            Fault::Pause(_) => "instance pauses",
            Fault::Roll => "rolling restarts",
            Fault::ScaleDownTo(_) => "scalings",
            Fault::KillBroker(_) => "broker kills",
            Fault::PauseBroker(_) => "broker pauses",
            Fault::RollBrokers(_) => "rolling broker restarts",
            Fault::Quota(_) => "quotas",
            Fault::Network(_, Link::Cut) => "network cuts",
            Fault::Network(_, Link::Silent) => "silent networks",
            Fault::Network(_, Link::Unanswered) => "lost answers",
            Fault::Network(_, Link::HalfClosed) => "half-closes",
            Fault::Network(..) => "network delays",
            Fault::FillDisk(_) => "full disks",
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fault::Kill(instance) => write!(f, "SIGKILL of instance {instance}"),
            Fault::Pause(instance) => write!(f, "SIGSTOP of instance {instance}"),
            Fault::Roll => write!(f, "rolling restart"),
            Fault::ScaleDownTo(instance) => write!(f, "scaled down to instance {instance}"),
            Fault::KillBroker(node) => write!(f, "SIGKILL of broker {node}"),
            Fault::PauseBroker(node) => write!(f, "SIGSTOP of broker {node}"),
            Fault::RollBrokers(count) => write!(f, "rolling restart of {count} brokers"),
            Fault::Quota(rate) => write!(f, "quota of {rate} bytes per second"),
            Fault::Network(node, link) => write!(f, "network to broker {node}: {link:?}"),
            Fault::FillDisk(instance) => write!(f, "disk of instance {instance} full"),
        }
    }
}

/// A fault in its lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Step {
    /// Since the end of the step before.
    pub(crate) after: Duration,
    pub(crate) fault: Fault,
    pub(crate) lasts: Duration,
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (after, lasts) = (self.after.as_secs_f64(), self.lasts.as_secs_f64());
        write!(f, "after {after:.1} s: {}, for {lasts:.1} s", self.fault)
    }
}

/// Faults of different lanes happen at the same time, those of one lane one after the other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Schedule {
    pub(crate) clients: Vec<Step>,
    pub(crate) brokers: Vec<Step>,
    pub(crate) network: Vec<Step>,
    pub(crate) disks: Vec<Step>,
    pub(crate) quotas: Vec<Step>,
}

const fn ms(from: u64, to: u64) -> RangeInclusive<Duration> {
    Duration::from_millis(from)..=Duration::from_millis(to)
}

/// Shorter than any session timeout.
const SHORT: RangeInclusive<Duration> = ms(0, 3_000);

impl Schedule {
    /// The schedule of a seed, long enough for `time`. Some faults outlast `takeover`, the time to replace an instance.
    pub(crate) fn of(seed: u64, time: Duration, brokers: i32, takeover: Duration) -> Self {
        // Each lane has a separate seed, so that changing one lane's length does not affect the others.
        let mut seeds = Seeded::new(seed);
        let mut lane = |pause: RangeInclusive<Duration>, kinds: &dyn Fn(&mut Seeded, i32) -> Vec<(Fault, Duration)>| {
            let mut seeded = Seeded::new(seeds.next_u64());
            let (mut steps, mut planned) = (Vec::new(), Duration::ZERO);
            while planned < time {
                // Every kind occurs once, in random order, before any repeats.
                let mut round = kinds(&mut seeded, brokers);
                while !round.is_empty() {
                    let (fault, lasts) = round.swap_remove(at(&mut seeded, round.len()));
                    let after = seeded.duration(&pause);
                    planned += after + lasts;
                    steps.push(Step { after, fault, lasts });
                }
            }
            steps
        };
        Schedule {
            clients: lane(ms(1_000, 6_000), &|seeded, _| clients(seeded, takeover)),
            brokers: lane(ms(6_000, 20_000), &of_brokers),
            network: lane(ms(3_000, 9_000), &of_network),
            disks: lane(ms(6_000, 20_000), &|seeded, _| {
                vec![(
                    Fault::FillDisk(at(seeded, INSTANCES)),
                    seeded.duration(&ms(1_000, 6_000)),
                )]
            }),
            quotas: lane(ms(15_000, 40_000), &|seeded, _| {
                let rate = 25_000 << at(seeded, 3);
                vec![(Fault::Quota(rate), seeded.duration(&ms(3_000, 10_000)))]
            }),
        }
    }
}

fn at(seeded: &mut Seeded, length: usize) -> usize {
    usize::try_from(seeded.below(length as u64)).unwrap()
}

fn clients(seeded: &mut Seeded, takeover: Duration) -> Vec<(Fault, Duration)> {
    // Long enough for the instance's tasks to be reassigned.
    let long = takeover..=takeover + Duration::from_secs(4);
    vec![
        (Fault::Kill(at(seeded, INSTANCES)), seeded.duration(&SHORT)),
        (Fault::Kill(at(seeded, INSTANCES)), seeded.duration(&SHORT)),
        (Fault::Kill(at(seeded, INSTANCES)), seeded.duration(&long)),
        (Fault::Pause(at(seeded, INSTANCES)), seeded.duration(&SHORT)),
        (Fault::Pause(at(seeded, INSTANCES)), seeded.duration(&long)),
        (Fault::Roll, Duration::ZERO),
        (Fault::ScaleDownTo(at(seeded, INSTANCES)), seeded.duration(&SHORT)),
    ]
}

fn node(seeded: &mut Seeded, brokers: i32) -> i32 {
    1 + i32::try_from(seeded.below(u64::from(brokers.unsigned_abs()))).unwrap()
}

fn of_brokers(seeded: &mut Seeded, brokers: i32) -> Vec<(Fault, Duration)> {
    vec![
        (Fault::KillBroker(node(seeded, brokers)), seeded.duration(&SHORT)),
        (
            Fault::PauseBroker(node(seeded, brokers)),
            seeded.duration(&ms(500, 7_000)),
        ),
        (Fault::RollBrokers(brokers), Duration::ZERO),
    ]
}

fn of_network(seeded: &mut Seeded, brokers: i32) -> Vec<(Fault, Duration)> {
    let delay = Link::Delayed(seeded.duration(&ms(20, 200)));
    [Link::Cut, Link::Silent, Link::Unanswered, Link::HalfClosed, delay]
        .into_iter()
        .map(|link| {
            let fault = Fault::Network(node(seeded, brokers), link);
            (fault, seeded.duration(&ms(200, 5_000)))
        })
        .collect()
}

#[test]
fn seed_determines_the_schedule_and_longer_schedules_extend_it() {
    let of = |seed, seconds| Schedule::of(seed, Duration::from_secs(seconds), 3, super::world::TAKEOVER);
    assert_eq!(of(7, 60), of(7, 60));
    assert_ne!(of(7, 60), of(8, 60));
    let (short, long) = (of(7, 60), of(7, 600));
    for (short, long) in [(short.clients, long.clients), (short.network, long.network)] {
        assert!(long.len() > short.len() && long.starts_with(&short));
    }
}

#[test]
fn a_three_minute_schedule_has_every_kind_of_fault() {
    let schedule = Schedule::of(1, Duration::from_secs(180), 3, super::world::TAKEOVER);
    let lanes = [
        schedule.clients,
        schedule.brokers,
        schedule.network,
        schedule.disks,
        schedule.quotas,
    ];
    let told: Vec<String> = lanes.iter().flatten().map(ToString::to_string).collect();
    let kinds: BTreeSet<&str> = lanes.iter().flatten().map(|step| step.fault.kind()).collect();
    assert_eq!(kinds, KINDS.into());
    for kind in [
        "SIGKILL of instance",
        "SIGSTOP of instance",
        "rolling",
        "scaled",
        "SIGKILL of broker",
        "SIGSTOP of broker",
        "Cut",
        "Silent",
        "Unanswered",
        "HalfClosed",
        "Delayed",
        "full",
    ] {
        assert!(
            told.iter().any(|step| step.contains(kind)),
            "{kind} is not in {told:#?}"
        );
    }
}
