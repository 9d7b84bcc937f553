//! Machines: how processes and their threads start, and how they die.

use std::sync::Arc;
use streams_core::runtime::{CopyTracker, ThreadLoop};

use streams_core::error::ProcessResult;
use streams_core::membership::classic::{ClassicConfig, ClassicMember, Inventory, WarmUps};
use streams_core::membership::member::{Member, MemberConfig};
use streams_core::runtime::{CoreParts, FailureLog, GlobalCore, GlobalState, RuntimeSettings, StreamThreadCore};
use streams_core::test_driver::{MemoryConsumer, MemoryTransactions};
use streams_core::{TaskId, TopicPartition};
use streams_state::{MemoryDisk, StoreSpec, TaskState};

use super::checks::Checks;
use super::group::Membership;
use super::process::{GlobalRun, Instance, Key, Producer, Thread};
use super::scenario::APPLICATION_ID;
use super::world::{Event, TRANSACTION_TIMEOUT_MS, World};

impl World<'_> {
    pub(super) fn plan_start(&mut self, instance: usize, after_ms: i64) {
        if let Some(machine) = self.instances.get_mut(instance) {
            machine.start_planned = true;
            self.after(after_ms, Event::Start(instance));
        }
    }

    /// Delays the instance's start by `ms` milliseconds.
    pub(super) fn hold_start(&mut self, instance: usize, ms: i64) {
        if let Some(machine) = self.instances.get_mut(instance) {
            machine.starts_after_ms = self.now_ms + ms;
        }
    }

    fn settings(&self) -> RuntimeSettings {
        let defaults = RuntimeSettings::default();
        RuntimeSettings {
            commit_interval_ms: self.profile.commit_interval_ms,
            commit_pipelined: self.profile.pipelined,
            buffered_records_per_partition: self.profile.buffered_records,
            transaction_timeout_ms: TRANSACTION_TIMEOUT_MS,
            purge_interval_ms: super::markers::PURGE_INTERVAL_MS,
            cache_bytes: self.profile.cache_bytes,
            send_bytes: self.profile.send_bytes,
            reset: self.reset(),
            guarantee: self.scenario.guarantee,
            ends: self.log_time.ends.clone(),
            max_task_idle_ms: self
                .scenario
                .pace
                .map_or(defaults.max_task_idle_ms, |pace| pace.max_task_idle_ms),
            ..defaults
        }
    }

    pub(super) fn parts(&self, machine: &Instance) -> CoreParts {
        let disk = machine.disk.clone();
        CoreParts {
            settings: self.settings(),
            topology: Arc::clone(&self.scenario.topology),
            plan: Arc::clone(&self.scenario.plan),
            topics: Arc::clone(&self.scenario.topics),
            handlers: Arc::clone(&self.scenario.handlers),
            globals: Arc::clone(&machine.globals),
            opener: Box::new(move |task: TaskId, specs: Vec<StoreSpec>| open(&disk, task, specs)),
            kept: Arc::clone(&machine.kept),
            queries: Arc::default(),
        }
    }

    pub(super) fn start(&mut self, instance: usize) {
        self.set_clock(instance);
        let Some(machine) = self.instances.get_mut(instance) else {
            return;
        };
        machine.start_planned = false;
        if machine.up {
            return;
        }
        if machine.starts_after_ms > self.now_ms {
            let at_ms = machine.starts_after_ms;
            machine.start_planned = true;
            return self.at(at_ms, Event::Start(instance));
        }
        machine.life += 1;
        machine.up = true;
        machine.stopping = false;
        machine.replacing.clear();
        machine.failures = FailureLog::default();
        machine.disk_was_bad = machine.disk_is_full || machine.writes_fail;
        machine.disk.set_file_bytes(self.profile.file_bytes);
        self.readers.attach(&machine.disk);
        machine.paused_until_ms = 0;
        machine.threads_stalled_until_ms = 0;
        machine.globals = Arc::default();
        machine.kept = Arc::default();
        machine.inventory = Arc::default();
        self.find_closed_state(instance);
        self.note(|| format!("instance {instance} starts"));
        match self.start_global(instance) {
            Ok(true) => {}
            Ok(false) => self.start_threads(instance),
            Err(error) => self.instance_failed(instance, error),
        }
    }

    /// Starts the global thread. Returns whether there are global tables, which must be loaded first.
    fn start_global(&mut self, instance: usize) -> ProcessResult<bool> {
        let Some(machine) = self.instances.get(instance) else {
            return Ok(false);
        };
        let parts = self.parts(machine);
        let Some(state) = GlobalState::open(&parts)? else {
            return Ok(false);
        };
        let readers = state.readers(&self.scenario.plan);
        let mut logs = Vec::new();
        for global in &self.scenario.plan.global {
            for partition in 0..self.broker.partitions(&global.topic).unwrap_or(0) {
                let topic_partition = TopicPartition::new(&*global.topic, partition);
                if let Some(log) = self.broker.log(&topic_partition) {
                    logs.push((topic_partition, log.log_start(), log.last_stable_offset()));
                }
            }
        }
        let core = GlobalCore::new(&parts, state, &logs, self.clock_ms(instance))?;
        let mut consumer = MemoryConsumer::default();
        consumer.assign(core.assignments().to_vec());
        if let Some(machine) = self.instances.get_mut(instance) {
            machine.globals = Arc::new(readers);
            machine.global = Some(GlobalRun { core, consumer });
            let life = machine.life;
            self.after(1, Event::Global(instance, life));
        }
        Ok(true)
    }

    pub(super) fn start_threads(&mut self, instance: usize) {
        self.old_members_leave(instance);
        for number in 0..self.profile.threads {
            if let Some(machine) = self.instances.get_mut(instance) {
                machine.threads.push(None);
            }
            if let Err(error) = self.start_thread(instance, number, 0) {
                return self.fail(format!("failed to create a thread of instance {instance}: {error}"));
            }
        }
    }

    /// Returns a member's id. Under exactly-once it is kept across restarts, because the transactional id fences the
    /// old process. Without transactions each incarnation has a new id, as in the production shell.
    fn member_id(&self, machine: &Instance, number: usize, turn: u32) -> String {
        let process_id = machine.process_id();
        if self.scenario.is_transactional() {
            return format!("{process_id}-m{number}");
        }
        format!("{process_id}-m{number}-{}.{turn}", machine.life)
    }

    /// Without transactions, removes the previous process's members at start-up, if the group is reachable.
    fn old_members_leave(&mut self, instance: usize) {
        if self.scenario.is_transactional() || self.coordinator_down || self.rng.below(3) == 0 {
            return;
        }
        if let Some(machine) = self.instances.get(instance) {
            let prefix = format!("{}-", machine.process_id());
            self.group.leave(&prefix);
        }
    }

    /// Starts a thread in its empty place.
    pub(super) fn start_thread(&mut self, instance: usize, number: usize, turn: u32) -> Result<(), String> {
        let mut thread = self.new_thread(instance, number, turn)?;
        let key = thread.key;
        self.wake_beat(&mut thread, 0);
        let token = self.number();
        thread.round_token = token;
        self.put_back(thread);
        self.after(1, Event::Round(key, token));
        Ok(())
    }

    fn new_thread(&self, instance: usize, number: usize, turn: u32) -> Result<Box<Thread>, String> {
        let clock_ms = self.clock_ms(instance);
        let machine = self.instances.get(instance).ok_or("no such instance")?;
        let process_id = machine.process_id();
        let mut member = self.new_member(machine, number, turn)?;
        let inventory = Arc::new(Inventory::new(Arc::clone(&machine.inventory)));
        if let Membership::Classic(member) = &mut member {
            let warm_ups = WarmUps {
                inventory: Arc::clone(&inventory),
                rack: None,
                max_replicas: 2,
            };
            warm_ups.enable(member);
        }
        let mut core = StreamThreadCore::new(self.parts(machine), clock_ms);
        core.set_offset_copy(Some(MemoryTransactions::TOPIC_ID), &Default::default());
        core.set_end_time(self.log_time.end_ms);
        core.control(self.paced.controls.clone());
        // The third instance has yet to get the setting.
        if let Some(max_bytes) = self.pack_bytes.filter(|_| instance != 2) {
            core.pack_all(max_bytes);
        }
        let transactional_id = format!("{APPLICATION_ID}-{process_id}-{number}");
        Ok(Box::new(Thread {
            key: Key {
                instance,
                life: machine.life,
                thread: number,
                turn,
            },
            core,
            consumer: MemoryConsumer::default(),
            checks: (self.scenario.is_transactional()).then(|| Checks::new(&transactional_id, &self.broker)),
            producer: Producer::new(transactional_id),
            member,
            beating: false,
            request: 0,
            listens: false,
            commands: Vec::new(),
            alive_at_ms: clock_ms,
            beat_token: 0,
            member_ended: false,
            events: Default::default(),
            assignment: 0,
            thread_loop: ThreadLoop::new(40 + (clock_ms + i64::from(turn)) % 20),
            round_token: 0,
            wakes_at_ms: self.now_ms,
            vain_rounds: 0,
            idle: Default::default(),
            call: None,
            called_at_ms: 0,
            blocked: false,
            answered: None,
            restorer: Default::default(),
            copies: CopyTracker::new(inventory),
            has_warm_up: false,
            busy_until_ms: 0,
            closing: false,
            dying: None,
            leaving: false,
        }))
    }

    /// Creates a member with the instance's persistent identity.
    fn new_member(&self, machine: &Instance, number: usize, turn: u32) -> Result<Membership, String> {
        let (process_id, clock_ms) = (machine.process_id(), self.clock_ms(machine.number));
        if self.scenario.is_classic {
            let config = ClassicConfig {
                group_id: APPLICATION_ID.to_owned(),
                bootstrap: "simulated".to_owned(),
                instance_id: format!("{process_id}-{number}"),
                process_id,
                endpoint: None,
                comes_back: false,
                session_timeout_ms: 12_000,
                heartbeat_interval_ms: 1_000,
                rebalance_timeout_ms: 20_000,
                max_poll_interval_ms: 30_000,
                standby_replicas: usize::from(self.group.standbys()),
                yields: false,
                topology: self.scenario.plan.group_topology(),
            };
            return Ok(Membership::Classic(Box::new(ClassicMember::new(config, clock_ms))));
        }
        let config = MemberConfig {
            group_id: APPLICATION_ID.to_owned(),
            member_id: self.member_id(machine, number, turn),
            process_id,
            instance_id: None,
            rack_id: None,
            client_tags: Vec::new(),
            endpoint: None,
            rebalance_timeout_ms: 20_000,
            max_poll_interval_ms: 30_000,
            heartbeat_max_ms: None,
            topology: self.scenario.plan.group_topology(),
            bootstrap: "simulated".to_owned(),
        };
        let member = Member::new(config, clock_ms).map_err(|error| error.to_string())?;
        Ok(Membership::Streams(Box::new(member)))
    }

    /// Kills the process. Its in-flight requests may still be executed, even much later.
    pub(super) fn crash(&mut self, instance: usize) {
        let Some(machine) = self.instances.get_mut(instance) else {
            return;
        };
        if !machine.up {
            return;
        }
        machine.up = false;
        machine.replacing.clear();
        machine.global = None;
        let threads = std::mem::take(&mut machine.threads);
        self.given_up += 1;
        self.note(|| format!("instance {instance} is dead"));
        for mut thread in threads.into_iter().flatten() {
            self.scatter(&mut thread);
        }
        self.outlive(instance);
        let after_ms = match self.rng.below(4) {
            0 => self.random_ms(100),
            1 | 2 => self.random_ms(5_000),
            _ => self.random_ms(30_000),
        };
        self.plan_start(instance, after_ms);
    }

    /// Handles the in-flight requests of a process that has just died, some of which the brokers execute later.
    fn outlive(&mut self, instance: usize) {
        if !self.profile.outlives || self.healed {
            return;
        }
        let delays: Vec<u64> = self.calls.keys().copied().collect();
        for number in delays {
            let ms = self.random_ms(20_000);
            let half = self.rng.below(2) == 0;
            if let Some(call) = self.calls.get_mut(&number)
                && call.from.instance == instance
                && call.on_the_wire
                && half
            {
                call.not_before_ms = self.now_ms + ms;
                self.profile.count("request outlives its process");
            }
        }
    }
}

/// Opens a task's state. As in the shell, a task without stores has nothing on disk.
fn open(disk: &MemoryDisk, task: TaskId, specs: Vec<StoreSpec>) -> Result<TaskState, streams_state::StateError> {
    if specs.is_empty() {
        return TaskState::in_memory(&task.to_string(), specs);
    }
    TaskState::on_memory_disk(disk, &task.to_string(), specs)
}
