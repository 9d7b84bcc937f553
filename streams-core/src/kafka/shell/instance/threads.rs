//! Adds and removes stream threads at run time (KIP-663).

use std::sync::atomic::Ordering;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::Duration;

use super::inner::{Inner, ThreadHandle};
use super::supervise::Supervisor;
use crate::error::{Error, ProcessResult};
use crate::kafka::shell::clock::Clock;
use crate::kafka::shell::state::State;
use crate::kafka::shell::sync::lock;
use crate::kafka::shell::thread::{Removal, ThreadEvent};

impl Inner {
    /// Asks the supervisor for one more thread.
    pub(super) fn add_thread(&self) -> ProcessResult<Option<String>> {
        self.reject_in_listener()?;
        let (answer, answered) = channel();
        self.order(ThreadEvent::Add { answer });
        // A stopped instance does not reply.
        answered.recv().unwrap_or(Ok(None))
    }

    /// Asks the supervisor to stop one thread, and waits for it unless it is the calling thread.
    pub(super) fn remove_thread(&self, timeout: Duration) -> ProcessResult<Option<String>> {
        self.reject_in_listener()?;
        let caller = std::thread::current().name().map(str::to_owned);
        let (answer, answered) = channel();
        let clock = Clock::new();
        let end_ms = clock
            .now_ms()
            .saturating_add(i64::try_from(timeout.as_millis()).unwrap_or(i64::MAX));
        self.order(ThreadEvent::Remove {
            caller: caller.clone(),
            answer,
        });
        let name = match answered.recv() {
            Ok(Removal::Told(name)) => name,
            _ => return Ok(None),
        };
        if caller.as_deref() == Some(&name) {
            return Ok(Some(name));
        }
        let left_ms = u64::try_from(end_ms.saturating_sub(clock.now_ms())).unwrap_or(0);
        match answered.recv_timeout(Duration::from_millis(left_ms)) {
            Ok(_) | Err(RecvTimeoutError::Disconnected) => Ok(Some(name)),
            Err(RecvTimeoutError::Timeout) => Err(Box::new(Error::Timeout {
                what: name,
                waited_ms: i64::try_from(timeout.as_millis()).unwrap_or(i64::MAX),
                setting: "the timeout argument of remove_stream_thread",
            })),
        }
    }

    /// Returns whether the caller is the state listener. The supervisor calls the listener, so it cannot execute a
    /// request until the listener returns.
    pub(super) fn is_in_listener(&self) -> bool {
        let running = lock(&self.running);
        let supervisor = running.supervisor.as_ref().map(|handle| handle.thread().id());
        supervisor == Some(std::thread::current().id())
    }

    fn reject_in_listener(&self) -> ProcessResult {
        if self.is_in_listener() {
            return Err(Box::new(Error::Config {
                message:
                    "cannot add or remove stream threads from a state listener, because the instance waits for the \
                     listener to return; call this from another thread"
                        .to_owned(),
            }));
        }
        Ok(())
    }

    fn order(&self, order: ThreadEvent) {
        if let Some(orders) = &lock(&self.running).orders {
            // After the instance has stopped, the request is dropped, which closes the reply channel.
            let _ = orders.send(order);
        }
    }

    /// Returns the number of stream threads that are running or about to be replaced.
    pub(super) fn live_threads(&self) -> usize {
        let counts = |thread: &&ThreadHandle| !thread.leaving && (!thread.ended || thread.replacing);
        lock(&self.running).threads.values().filter(counts).count()
    }
}

impl Supervisor {
    /// Adds a thread with the lowest free number, as in Java.
    pub(crate) fn add(&mut self) -> ProcessResult<Option<String>> {
        if !self.inner.is_open() {
            tracing::warn!(
                state = %*self.inner.state.borrow(),
                "cannot add a stream thread: the instance is not running"
            );
            return Ok(None);
        }
        let number = {
            let running = lock(&self.inner.running);
            (1..).find(|number| !running.threads.contains_key(number)).unwrap_or(1)
        };
        let live = self.inner.live_threads();
        self.inner.shares.set_threads(live + 1);
        let handle = self
            .launcher
            .start(number)
            .inspect_err(|_| self.inner.shares.set_threads(live))?;
        let name = handle.name.clone();
        tracing::info!(thread = number, live = live + 1, "added a stream thread");
        lock(&self.inner.running).threads.insert(number, handle);
        self.inner.become_state(State::Rebalancing);
        if !self.inner.is_open() {
            // The instance was closed concurrently, before this thread existed to receive the stop signal.
            self.inner.stop_threads();
            return Ok(None);
        }
        Ok(Some(name))
    }

    /// Stops the highest-numbered thread other than the caller, so that the remaining numbers match those after a
    /// restart. Stops the caller only if there is no other thread. Java does not specify which thread it stops.
    pub(crate) fn remove(&mut self, caller: Option<&str>, answer: Sender<Removal>) {
        let chosen = if self.inner.is_open() {
            self.choose(caller)
        } else {
            None
        };
        let Some((number, name, ended)) = chosen else {
            tracing::warn!(state = %*self.inner.state.borrow(), "no stream thread can be removed");
            let _ = answer.send(Removal::NoThread);
            return;
        };
        self.inner.shares.set_threads(self.inner.live_threads());
        tracing::info!(thread = number, name, "removing a stream thread");
        let _ = answer.send(Removal::Told(name));
        if ended {
            // The thread had failed. Cancel its replacement.
            self.replacements.remove(&number);
            lock(&self.inner.running).threads.remove(&number);
            let _ = answer.send(Removal::Gone);
            self.inner.check_threads();
        } else {
            self.removals.insert(number, answer);
        }
    }

    /// Tells a thread to stop. Returns its number, its name and whether it had already exited and was awaiting
    /// replacement.
    fn choose(&self, caller: Option<&str>) -> Option<(usize, String, bool)> {
        let mut running = lock(&self.inner.running);
        let stays = |thread: &ThreadHandle| thread.leaving || Some(&*thread.name) == caller;
        let others = running.threads.iter().rev().find(|(_, thread)| !stays(thread));
        let own = || running.threads.iter().find(|(_, thread)| !thread.leaving);
        let number = others.or_else(own).map(|(number, _)| *number)?;
        let thread = running.threads.get_mut(&number)?;
        thread.leaving = true;
        thread.shared.stop.store(true, Ordering::Relaxed);
        Some((number, thread.name.clone(), thread.ended))
    }

    /// Handles the exit of a thread that was being removed.
    pub(super) fn removed(&mut self, number: usize) {
        let handle = lock(&self.inner.running).threads.remove(&number);
        if let Some(thread) = handle.and_then(|handle| handle.thread) {
            let _ = thread.join();
        }
        self.inner.check_threads();
        if let Some(answer) = self.removals.remove(&number) {
            let _ = answer.send(Removal::Gone);
        }
    }
}
