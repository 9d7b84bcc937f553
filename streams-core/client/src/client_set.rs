//! The librdkafka clients of one instance: when a broker last responded to any of them, and when all are destroyed.

use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use crate::clock::Clock;
use crate::config::{StreamsConfig, client_set_of, set_client_set};
use crate::ffi::client::Client;
use crate::ffi::error::{NativeError, code};

/// The number of open clients in all sets.
static OPEN_IN_PROCESS: AtomicUsize = AtomicUsize::new(0);

/// Returns whether any instance is still running. An instance closes its stores before its last client.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
pub(crate) fn any_open() -> bool {
    OPEN_IN_PROCESS.load(Ordering::Acquire) > 0
}

/// Tracks every client that is created from a configuration, or from a clone of it.
#[derive(Debug, Default)]
pub struct ClientSet {
    state: Mutex<State>,
    destroyed: Condvar,
    is_closing: AtomicBool,
    /// The time of the last response, or else of the first client's creation, by [`Clock::now_ns`]. 0 before that.
    contact_ns: AtomicU64,
}

#[derive(Debug, Default)]
struct State {
    /// The number of clients whose threads may be running, except detached ones.
    open: usize,
    shared: Vec<Weak<SharedClient>>,
}

/// A client's place in its set. It is dropped after the client's threads have ended.
#[derive(Debug)]
pub(crate) struct Member {
    set: Arc<ClientSet>,
    is_detached: AtomicBool,
}

/// A client with several owners, which its set can destroy while they still exist.
#[derive(Debug)]
pub(crate) struct SharedClient(Mutex<Option<Arc<Client>>>);

/// Returns the error for a request that fails because the set is closing.
pub(crate) fn closed() -> NativeError {
    NativeError::new(code::DESTROY, "the instance is closed")
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl ClientSet {
    /// Creates an empty set for the clients of `config`.
    pub fn attach(config: &mut StreamsConfig) -> Arc<Self> {
        let set = Arc::<Self>::default();
        set_client_set(config, Arc::clone(&set) as _);
        set
    }

    /// Returns the set that is attached to `config`.
    #[must_use]
    pub fn of(config: &StreamsConfig) -> Option<Arc<Self>> {
        client_set_of(config)?.downcast().ok()
    }

    /// Adds a client, unless the set is closing.
    pub(crate) fn join(self: &Arc<Self>) -> Result<Member, NativeError> {
        let mut state = lock(&self.state);
        if self.is_closing() {
            return Err(closed());
        }
        state.open += 1;
        OPEN_IN_PROCESS.fetch_add(1, Ordering::AcqRel);
        if self.silence().is_none() {
            self.note_response();
            crate::ffi::exit::register();
        }
        Ok(Member {
            set: Arc::clone(self),
            is_detached: AtomicBool::new(false),
        })
    }

    /// Returns the time since a broker last responded, or `None` before the first client exists.
    #[must_use]
    pub fn silence(&self) -> Option<Duration> {
        let contact_ns = self.contact_ns.load(Ordering::Relaxed);
        (contact_ns > 0).then(|| Duration::from_nanos(Clock::now_ns().saturating_sub(contact_ns)))
    }

    pub(crate) fn note_response(&self) {
        self.contact_ns.store(Clock::now_ns().max(1), Ordering::Relaxed);
    }

    /// Returns whether the instance is closing its clients.
    #[must_use]
    pub fn is_closing(&self) -> bool {
        self.is_closing.load(Ordering::Relaxed)
    }

    /// Makes an exit skip the static destructors that exist by now, if an instance is still running then. Each call keeps a
    /// few bytes until the process ends.
    pub fn guard_exit(&self) {
        if lock(&self.state).open > 0 {
            crate::ffi::exit::register();
        }
    }

    /// Fails all admin requests, including those in flight, destroys the admin clients and rejects new clients. Consumers
    /// and producers are destroyed by their owners.
    pub fn close(&self) {
        let mut state = lock(&self.state);
        self.is_closing.store(true, Ordering::Relaxed);
        let shared = std::mem::take(&mut state.shared);
        drop(state);
        for shared in shared.iter().filter_map(Weak::upgrade) {
            // Destroy it outside the lock.
            let client = lock(&shared.0).take();
            drop(client);
        }
    }

    /// Waits up to `timeout` until the threads of all clients have ended, and returns whether they have.
    pub fn wait_destroyed(&self, timeout: Duration) -> bool {
        let waited = self
            .destroyed
            .wait_timeout_while(lock(&self.state), timeout, |state| state.open > 0);
        waited.unwrap_or_else(PoisonError::into_inner).0.open == 0
    }
}

impl Member {
    pub(crate) fn set(&self) -> &ClientSet {
        &self.set
    }

    /// Ends the set's wait for this client. It still counts as open when the process exits.
    pub(crate) fn detach(&self) {
        if !self.is_detached.swap(true, Ordering::AcqRel) {
            lock(&self.set.state).open -= 1;
            self.set.destroyed.notify_all();
        }
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        OPEN_IN_PROCESS.fetch_sub(1, Ordering::AcqRel);
        self.detach();
    }
}

impl SharedClient {
    pub(crate) fn new(client: Client) -> Result<Arc<Self>, NativeError> {
        let client = Arc::new(client);
        let shared = Arc::new(SharedClient(Mutex::new(Some(Arc::clone(&client)))));
        if let Some(set) = client.set() {
            let mut state = lock(&set.state);
            if set.is_closing() {
                return Err(closed());
            }
            state.shared.retain(|other| other.strong_count() > 0);
            state.shared.push(Arc::downgrade(&shared));
        }
        Ok(shared)
    }

    /// Returns the client for one request.
    pub(crate) fn get(&self) -> Result<Arc<Client>, NativeError> {
        lock(&self.0).clone().ok_or_else(closed)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::channel;

    use rdkafka::mocking::MockCluster;

    use super::*;
    use crate::TopicPartition;
    use crate::admin::{AdminClient, Isolation, OffsetSpec};
    use crate::consumer::BatchConsumer;
    use crate::target::with_tokens;

    const LIMIT: Duration = Duration::from_secs(60);
    const ONE_HOUR_MS: u64 = 3_600_000;

    fn clients(servers: &str) -> (Arc<ClientSet>, crate::properties::ClientProperties) {
        let mut config = StreamsConfig::new("app", servers);
        let set = ClientSet::attach(&mut config);
        (
            set,
            with_tokens(&config, vec![("bootstrap.servers".to_owned(), servers.to_owned())]),
        )
    }

    #[test]
    fn a_set_is_destroyed_with_its_last_consumer() {
        let cluster = MockCluster::new(1).unwrap();
        let (set, properties) = clients(&cluster.bootstrap_servers());
        let admin = AdminClient::new(&properties).unwrap();
        let with_group = [properties.to_vec(), vec![("group.id".to_owned(), "app".to_owned())]].concat();
        let consumer = BatchConsumer::new(properties.with(with_group)).unwrap();
        set.close();
        assert!(!set.wait_destroyed(Duration::ZERO));
        drop(consumer);
        assert!(set.wait_destroyed(LIMIT));
        assert!(admin.list_topics(ONE_HOUR_MS).is_err() && AdminClient::new(&properties).is_err());
    }

    #[test]
    fn closing_cancels_requests_in_flight() {
        for knows_leaders in [false, true] {
            let cluster = MockCluster::new(1).unwrap();
            cluster.create_topic("in", 1, 1).unwrap();
            let (set, properties) = clients(&cluster.bootstrap_servers());
            let admin = AdminClient::new(&properties).unwrap();
            if knows_leaders {
                admin.list_topics(60_000).unwrap();
            }
            cluster.broker_round_trip_time(1, 10 * LIMIT).unwrap();
            let (returned, returns) = channel();
            for request in 0..4 {
                let (admin, returned, at) = (admin.clone(), returned.clone(), TopicPartition::new("in", 0));
                std::thread::spawn(move || {
                    returned.send(match request {
                        0 => admin.describe_topics(&["in"], ONE_HOUR_MS).is_err(),
                        1 => admin.describe_configs("in", ONE_HOUR_MS).is_err(),
                        2 => admin.delete_records(&[(at, 0)], ONE_HOUR_MS).is_err(),
                        _ => admin
                            .list_offsets(&[at], OffsetSpec::Latest, Isolation::ReadUncommitted, ONE_HOUR_MS)
                            .is_err(),
                    })
                });
            }
            // The others are sent while this request times out.
            assert!(admin.list_topics(200).is_err());
            set.close();
            assert!(set.wait_destroyed(LIMIT));
            assert!((0..4).all(|_| returns.recv_timeout(LIMIT).is_ok()));
        }
    }
}
