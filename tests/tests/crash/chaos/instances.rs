//! The processes of the applications: started, stopped, killed, and found dead.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use streams_core::kafka::group::{GroupTarget, describe_group};
use streams_core::membership::codec::describe::DescribedMember;
use streams_testkit::{ChildApp, Exit, KafkaCluster, RunningApp, wait_until};

use super::disks::Disks;
use super::operator::Unmarked;
use super::schedule::{Fault, INSTANCES, Step};
use super::timeline::Timeline;
use super::world::{LOGIN, Met, network_of, note};

/// The test function that is an instance.
pub(crate) const APP: &str = "chaos::instance";
/// An orderly stop may have to wait for a broker that is away.
pub(crate) const STOP_LIMIT: Duration = Duration::from_secs(90);
/// For a start that nothing disturbs.
const START_LIMIT: Duration = Duration::from_secs(120);
/// The log message for a task that resumes from its standby.
const PROMOTED: &str = "promoting the standby task to active";
/// How long a rolling restart waits for each instance, whether or not it is running.
const ROLL_LIMIT: Duration = Duration::from_secs(15);

/// The disks that are full, or have been since their instance last started.
#[derive(Default)]
pub(crate) struct WasFull([AtomicBool; INSTANCES]);

impl WasFull {
    pub(crate) fn note(&self, instance: usize) {
        self.0[instance].store(true, Ordering::Relaxed);
    }
}

/// Three instances of the applications.
pub(crate) struct Instances<'a> {
    pub(crate) timeline: &'a Timeline,
    disks: &'a Disks,
    /// The brokers' own ports, which no network fault affects.
    bootstrap: String,
    apps: Vec<ChildApp>,
    running: Vec<Option<RunningApp>>,
    pub(crate) was_full: &'a WasFull,
    pub(crate) counts: Counts,
    /// Whether faults are being injected.
    is_suffering: bool,
    /// The instances that last started during the faults.
    started_under_faults: [bool; INSTANCES],
}

/// The faults applied to them.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub(crate) starts: u32,
    pub(crate) kills: u32,
    pub(crate) pauses: u32,
    pub(crate) stops: u32,
    /// Ends that a full disk explains.
    pub(crate) ends_by_disk: u32,
    /// Starts that `App` abandoned during the faults, because a broker or the disk was unavailable.
    pub(crate) failed_starts: u32,
    /// Ends after Kafka had lost all markers of a transaction.
    pub(crate) ends_by_lost_markers: u32,
    /// The tasks of the first killed instance that resumed from a standby's state.
    pub(crate) standbys: usize,
    /// Standbys that became active with their open state, in all.
    pub(crate) promoted: usize,
}

impl<'a> Instances<'a> {
    /// Creates the instances without starting them. `clients` lists the applications that each one runs.
    pub(crate) fn new(
        timeline: &'a Timeline,
        disks: &'a Disks,
        was_full: &'a WasFull,
        brokers: &KafkaCluster,
        clients: &str,
    ) -> Self {
        let app = |instance| {
            let app = ChildApp::this_test(APP)
                .unwrap()
                .env("CHAOS_CLIENTS", clients)
                .env("KAFKA_BOOTSTRAP", network_of(brokers))
                .env("CLIENT_ID", client_id(instance))
                .env("EXTRA", format!("num.stream.threads=2,{LOGIN}"))
                .env("PROTO", "streams")
                .env("RUST_BACKTRACE", "0")
                .log_file(timeline.folder().join(format!("instance-{instance}.log")));
            disks.attach(app, instance)
        };
        Self {
            timeline,
            disks,
            bootstrap: brokers.bootstrap().to_owned(),
            apps: (0..INSTANCES).map(app).collect(),
            running: (0..INSTANCES).map(|_| None).collect(),
            was_full,
            counts: Counts::default(),
            is_suffering: false,
            started_under_faults: [false; INSTANCES],
        }
    }

    pub(crate) fn start(&mut self, instance: usize) {
        if self.running[instance].is_none() {
            self.running[instance] = Some(self.apps[instance].start().unwrap());
            self.counts.starts += 1;
            self.started_under_faults[instance] = self.is_suffering;
        }
    }

    /// Waits until the given number of an instance's applications are running.
    pub(crate) fn wait_running(&mut self, instance: usize, applications: usize) {
        let running = self.running[instance].as_mut().unwrap();
        let done = wait_until("the applications to run", START_LIMIT, || {
            let lines = running.lines();
            let apps: BTreeSet<&str> = lines.iter().filter_map(|line| running_app(line)).collect();
            Ok(apps.len() == applications || running.exit()?.is_some())
        });
        assert!(
            done.is_ok() && running.exit().unwrap().is_none(),
            "instance {instance} does not come to run"
        );
    }

    fn kill(&mut self, instance: usize) {
        if let Some(mut running) = self.running[instance].take() {
            running.kill().unwrap();
            self.keep(&running);
            self.counts.kills += 1;
        }
    }

    /// Stops it in an orderly way.
    pub(crate) fn stop(&mut self, instance: usize) {
        let Some(mut running) = self.running[instance].take() else {
            return;
        };
        let exit = running.terminate(STOP_LIMIT).unwrap();
        self.keep(&running);
        self.counts.stops += 1;
        if exit != Exit::Code(0) {
            self.accept_end(instance, exit, &running);
        }
    }

    fn keep(&mut self, running: &RunningApp) {
        let promoted = running.lines().into_iter().filter(|line| line.contains(PROMOTED));
        self.counts.promoted += promoted.count();
    }

    /// Restarts instances that a full disk or the loss of all markers has stopped, or that a fault kept from starting. Any other
    /// unexpected exit is a failure.
    pub(crate) fn look_after(&mut self) {
        for instance in 0..INSTANCES {
            let Some(running) = &mut self.running[instance] else {
                continue;
            };
            let Some(exit) = running.exit().unwrap() else { continue };
            let ended = self.running[instance].take().unwrap();
            self.keep(&ended);
            self.accept_end(instance, exit, &ended);
            self.start(instance);
        }
    }

    fn accept_end(&mut self, instance: usize, exit: Exit, ended: &RunningApp) {
        let lines = ended.lines();
        let last = lines[lines.len().saturating_sub(30)..].join("\n");
        if self.started_under_faults[instance] && exit == Exit::Code(streams_app::Exit::Unavailable as i32) {
            let cause = lines.last().map_or("", String::as_str);
            self.timeline
                .log(format!("instance {instance} could not start: {cause}"));
            self.counts.failed_starts += 1;
            return;
        }
        if exit == Exit::Code(1)
            && let Some(unmarked) = lines.iter().find_map(|line| Unmarked::parse(line))
        {
            self.timeline.log(format!("instance {instance} ended: {unmarked:?}"));
            unmarked.abort(&self.bootstrap);
            unmarked.delete_tasks(&self.disks.state_dir(instance));
            self.counts.ends_by_lost_markers += 1;
            return;
        }
        let was_full = self.was_full.0[instance].swap(false, Ordering::Relaxed);
        assert!(
            was_full && exit == Exit::Code(1) && last.contains("no space left"),
            "instance {instance} ended by itself with {exit}:\n{last}"
        );
        self.timeline.log(format!(
            "instance {instance} ended with {exit}, because its disk was full"
        ));
        self.counts.ends_by_disk += 1;
    }

    /// Lets time pass and looks after them; `false` = it is over.
    fn pass(&mut self, time: Duration) -> bool {
        let until = self.timeline.elapsed() + time;
        loop {
            let left = until.saturating_sub(self.timeline.elapsed());
            if left.is_zero() {
                return true;
            }
            if !self.timeline.pass(left.min(Duration::from_millis(500))) {
                return false;
            }
            self.look_after();
        }
    }

    /// The faults of their lane, until `end`.
    pub(crate) fn suffer(&mut self, steps: &[Step], end: Duration) -> Met {
        let mut met = Met::new();
        self.is_suffering = true;
        for step in steps {
            if !self.pass(step.after) || self.timeline.elapsed() + step.lasts >= end {
                break;
            }
            self.timeline
                .log(format!("{}, for {:.1} s", step.fault, step.lasts.as_secs_f64()));
            note(&mut met, step.fault);
            self.meet(step);
            self.timeline.log(format!("over: {}", step.fault));
        }
        // Make sure that every instance is running until the other lanes end.
        (0..INSTANCES).for_each(|instance| self.start(instance));
        self.pass(end.saturating_sub(self.timeline.elapsed()));
        self.is_suffering = false;
        met
    }

    fn meet(&mut self, step: &Step) {
        match step.fault {
            Fault::Kill(instance) => {
                self.kill(instance);
                self.pass(step.lasts);
                self.start(instance);
            }
            Fault::Pause(instance) => {
                let Some(running) = &mut self.running[instance] else {
                    return;
                };
                running.pause().unwrap();
                self.counts.pauses += 1;
                self.pass(step.lasts);
                if let Some(running) = &mut self.running[instance] {
                    running.resume().unwrap();
                }
            }
            Fault::Roll => (0..INSTANCES).for_each(|instance| self.restart(instance)),
            Fault::ScaleDownTo(stays) => {
                let others = || (0..INSTANCES).filter(|instance| *instance != stays);
                others().for_each(|instance| self.stop(instance));
                self.pass(step.lasts);
                others().for_each(|instance| self.start(instance));
            }
            _ => panic!("{} is no fault of an instance", step.fault),
        }
    }

    fn restart(&mut self, instance: usize) {
        self.stop(instance);
        self.start(instance);
        let running = self.running[instance].as_mut().unwrap();
        // This takes longer while a broker is down; the next instance is restarted regardless.
        let _ = running.wait_for_line(ROLL_LIMIT, |line| running_app(line).is_some());
    }

    /// Kills an instance and waits until its tasks run elsewhere. Those with a warm standby must resume from its open
    /// state.
    pub(crate) fn show_takeover(&mut self, victim: usize, groups: &[&str], bootstrap: &str) {
        let before: Vec<Takeover> = groups
            .iter()
            .map(|group| self.wait_warm(victim, group, bootstrap))
            .collect();
        let seen: Vec<usize> = self
            .running
            .iter()
            .map(|one| one.as_ref().map_or(0, |one| one.lines().len()))
            .collect();
        self.timeline
            .log(format!("SIGKILL of instance {victim}, until its tasks run elsewhere"));
        self.kill(victim);
        for takeover in before {
            let group = takeover.group.clone();
            let mut members = Vec::new();
            let moved = wait_until("the tasks to run elsewhere", START_LIMIT, || {
                members = members_of(&group, bootstrap);
                let gone = !members.iter().any(|(instance, _)| *instance == victim);
                let active: BTreeSet<String> = members.iter().flat_map(|(_, member)| tasks(member).0).collect();
                Ok(gone && takeover.tasks.keys().all(|task| active.contains(task)))
            });
            moved.unwrap_or_else(|error| panic!("{group}: {error}"));
            // The brokers assign each task, not always to the instance that has its standby.
            self.counts.standbys += self.went_on(&takeover, &members, &seen);
        }
        self.start(victim);
    }

    /// Waits until the standbys of the victim's tasks are warm: those with state have one.
    fn wait_warm(&self, victim: usize, group: &str, bootstrap: &str) -> Takeover {
        let mut takeover = Takeover {
            group: group.to_owned(),
            tasks: BTreeMap::new(),
        };
        let warm = wait_until("the standbys to be warm", START_LIMIT, || {
            let members = members_of(group, bootstrap);
            let of_victim = members.iter().filter(|(instance, _)| *instance == victim);
            let active: BTreeSet<String> = of_victim.flat_map(|(_, member)| tasks(member).0).collect();
            takeover.tasks.clear();
            let mut are_warm = true;
            for (instance, member) in members.iter().filter(|(instance, _)| *instance != victim) {
                let Some(running) = &self.running[*instance] else {
                    continue;
                };
                let warm = named(&running.lines(), group, "standby store caught up");
                for task in tasks(member).1.into_iter().filter(|task| active.contains(task)) {
                    are_warm &= warm.contains(&task);
                    takeover.tasks.insert(task, *instance);
                }
            }
            Ok(are_warm && !takeover.tasks.is_empty())
        });
        warm.unwrap_or_else(|error| panic!("{group}: {error}; there are {:?}", takeover.tasks));
        takeover
    }

    /// Returns the number of tasks assigned to the instance of their standby. Each must have resumed from that state,
    /// even on another thread.
    fn went_on(&self, takeover: &Takeover, members: &[(usize, DescribedMember)], seen: &[usize]) -> usize {
        let mut from_standby = 0;
        for (instance, member) in members {
            let active = tasks(member).0;
            let took = |task: &&String| active.contains(*task) && takeover.tasks[*task] == *instance;
            let Some(running) = &self.running[*instance] else {
                continue;
            };
            let since = |text: &str| {
                let lines = running.lines();
                named(lines.get(seen[*instance]..).unwrap_or_default(), &takeover.group, text)
            };
            for task in takeover.tasks.keys().filter(took) {
                let told = format!("{} {task} on instance {instance}", takeover.group);
                let runs = wait_until(&told, START_LIMIT, || Ok(since("task running").contains(task)));
                runs.unwrap();
                let from_zero = is_rebuilt(&running.lines()[seen[*instance]..], &takeover.group, task);
                assert!(!from_zero, "{told} had a warm standby and was restored from zero");
                from_standby += 1;
            }
        }
        let all = takeover.tasks.len();
        self.timeline.log(format!(
            "{}: {from_standby} of {all} tasks went on from a standby",
            takeover.group
        ));
        from_standby
    }
}

/// The tasks of a killed instance, each with the instance that had a warm standby of it.
struct Takeover {
    group: String,
    tasks: BTreeMap<String, usize>,
}

fn client_id(instance: usize) -> String {
    format!("instance-{instance}")
}

/// The members of a group with their instances; none while it is not stable.
fn members_of(group: &str, bootstrap: &str) -> Vec<(usize, DescribedMember)> {
    let Ok(described) = describe_group(&GroupTarget::new(bootstrap, group)) else {
        return Vec::new();
    };
    let instance_of =
        |member: &DescribedMember| (0..INSTANCES).find(|one| member.client_id.starts_with(&client_id(*one)));
    let members = described.members.into_iter().filter(|_| described.state == "Stable");
    members
        .filter_map(|member| Some((instance_of(&member)?, member)))
        .collect()
}

/// Returns a member's active and standby tasks, named as in the log.
fn tasks(member: &DescribedMember) -> (BTreeSet<String>, BTreeSet<String>) {
    let of = |lists: &[streams_core::membership::codec::structs::TaskIds]| {
        let tasks = lists.iter().flat_map(|list| {
            list.partitions
                .iter()
                .map(|partition| format!("{}_{partition}", list.subtopology_id))
        });
        tasks.collect()
    };
    (of(&member.assignment.active), of(&member.assignment.standby))
}

/// The tasks of an application that lines with this text name.
fn named(lines: &[String], group: &str, text: &str) -> BTreeSet<String> {
    let application = format!("application_id=\"{group}\"");
    let lines = lines
        .iter()
        .filter(|line| line.contains(text) && line.contains(&application));
    let task = |line: &String| {
        let (_, rest) = line.rsplit_once("task_id=")?;
        let end = rest.find(|c: char| c != '_' && !c.is_ascii_digit());
        Some(rest[..end.unwrap_or(rest.len())].to_owned())
    };
    lines.filter_map(task).collect()
}

/// Returns whether one of the task's stores had a full restore with records. A standby of an empty changelog has no
/// state to resume from.
fn is_rebuilt(lines: &[String], group: &str, task: &str) -> bool {
    let application = format!("application_id=\"{group}\"");
    let stores = |text: &str| -> BTreeSet<&str> {
        let text = format!("{text} task_id={task} store=");
        let lines = lines
            .iter()
            .filter(|line| line.contains(&application) && !line.contains(" restored=0 "));
        lines
            .filter_map(|line| line.split_once(&text)?.1.split(' ').next())
            .collect()
    };
    !stores("starting a full restore of the store").is_disjoint(&stores("store restored"))
}

#[test]
fn a_store_is_rebuilt_only_if_it_had_records() {
    let line = |text: &str, rest: &str| format!("application_id=\"a\": {text} task_id=0_1 store=\"s\" {rest} to=2");
    let log = |restored| {
        [
            line("starting a full restore of the store", "from=0"),
            line("store restored", restored),
        ]
    };
    assert!(is_rebuilt(&log("restored=1"), "a", "0_1") && !is_rebuilt(&log("restored=0"), "a", "0_1"));
}

/// Returns the application that a log line reports as running.
fn running_app(line: &str) -> Option<&str> {
    line.contains("STATE RUNNING").then_some(())?;
    Some(line.split_once(" app=")?.1)
}
