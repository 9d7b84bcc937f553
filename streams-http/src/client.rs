//! A client that locates the owner of a key and follows it across rebalances.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use streams_core::murmur2::partition_for_key;
use streams_core::query::{HostInfo, Isolation, Position, QueryDecision, RowSerdes, StoreAnswer, StoreRequest};
use streams_core::serde::DefaultSerde;
use tokio::time::Instant;

use crate::caller::Caller;
use crate::error::{AskError, ServerError};
use crate::remote::RemoteStore;
use crate::security::Security;
use crate::wire::Ask;

/// How long to wait for one instance before trying another.
const ATTEMPT: Duration = Duration::from_secs(2);
const FIRST_PAUSE: Duration = Duration::from_millis(10);
const MAX_PAUSE: Duration = Duration::from_millis(300);

/// The metadata cached from responses.
#[derive(Debug, Default)]
struct Known {
    owners: BTreeMap<(String, i32), HostInfo>,
    partitions: BTreeMap<String, i32>,
    seen: BTreeMap<String, Position>,
    seed: usize,
}

/// A client that queries an application's stores, on whichever instance hosts them.
///
/// It caches each partition's owner and tries that first. If the partition moves or the instance is down, it retries
/// until it succeeds or times out. Reads are monotonic: a result is at least as recent as earlier ones, unless the
/// query allows standby replicas.
///
/// ```no_run
/// # async fn run() -> Result<(), Box<dyn std::error::Error>> {
/// use streams_core::query::HostInfo;
/// use streams_http::{Security, StoresClient};
/// let client = StoresClient::new([HostInfo::new("localhost", 8080)], &Security::default())?;
/// let bills = client.store::<String, i64>("bills");
/// println!("{:?}", bills.get(&"tenant-1".to_owned()).await?.result);
/// # Ok(()) }
/// ```
pub struct StoresClient {
    caller: Caller,
    seeds: Vec<HostInfo>,
    timeout: Duration,
    known: Mutex<Known>,
}

impl StoresClient {
    /// Creates a client that bootstraps from `seeds`. One reachable instance is enough.
    ///
    /// # Errors
    /// Returns [`ServerError::Tls`] if the TLS files are invalid.
    pub fn new(seeds: impl IntoIterator<Item = HostInfo>, security: &Security) -> Result<Self, ServerError> {
        Ok(StoresClient {
            caller: Caller::new(security)?,
            seeds: seeds.into_iter().collect(),
            timeout: Duration::from_secs(30),
            known: Mutex::default(),
        })
    }

    /// Targets the application served under `name`, if several share a port
    /// ([`StateServer::application`](crate::StateServer::application)).
    #[must_use]
    pub fn application(mut self, name: &str) -> Self {
        self.caller = self.caller.of_application(name);
        self
    }

    /// Sets the timeout of a query, including retries during task migration. Defaults to 30 s.
    #[must_use]
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Returns a handle to a store, using its types' default serdes.
    #[must_use]
    pub fn store<K: DefaultSerde, V: DefaultSerde>(&self, name: &str) -> RemoteStore<'_, K, V> {
        self.store_with(RowSerdes::of(name))
    }

    /// Returns a handle to a store, using explicit serdes.
    #[must_use]
    pub fn store_with<K: 'static, V: 'static>(&self, serdes: RowSerdes<K, V>) -> RemoteStore<'_, K, V> {
        RemoteStore::new(self, serdes)
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the partition, if known, and the instance to query: its cached owner, or else the next seed.
    fn target(&self, request: &StoreRequest) -> Option<(Option<i32>, HostInfo)> {
        let mut known = self.known();
        let by_key = || {
            let count = known.partitions.get(&request.store)?;
            Some(partition_for_key(request.query.key()?, *count))
        };
        let partition = request.partition.or_else(by_key);
        let owner = partition.and_then(|partition| known.owners.get(&(request.store.clone(), partition)).cloned());
        if let Some(owner) = owner {
            return Some((partition, owner));
        }
        known.seed = known.seed.wrapping_add(1);
        let seed = known.seed.checked_rem(self.seeds.len())?;
        Some((partition, self.seeds.get(seed)?.clone()))
    }

    fn owner_is(&self, store: &str, partition: Option<i32>, owner: Option<HostInfo>) {
        let Some(partition) = partition else { return };
        let (mut known, at) = (self.known(), (store.to_owned(), partition));
        match owner {
            Some(owner) => known.owners.insert(at, owner),
            None => known.owners.remove(&at),
        };
    }

    /// Returns a store's partition count, once a response has reported it.
    pub(crate) fn partitions(&self, store: &str) -> Option<i32> {
        self.known().partitions.get(store).copied()
    }

    /// Retries a query until it succeeds, fails permanently or times out.
    pub(crate) async fn query_with_retries(
        &self,
        request: &StoreRequest,
        formats: (String, String),
    ) -> Result<StoreAnswer, AskError> {
        let end = Instant::now() + self.timeout;
        let store = &request.store;
        let remembers = !request.freshness.allows_copies() && request.freshness.isolation == Isolation::Committed;
        let mut asked = request.clone();
        if remembers && let Some(seen) = self.known().seen.get(store) {
            asked.freshness.position.merge(seen);
        }
        let ask = Ask::of(&asked, Some(formats));
        let (mut pause, mut previous_error) = (FIRST_PAUSE, None);
        loop {
            let no_seed = || AskError::retry("the client has no seed instance; pass at least one to StoresClient::new");
            let (partition, host) = self.target(request).ok_or_else(no_seed)?;
            let left = end.saturating_duration_since(Instant::now()).min(ATTEMPT);
            let problem = match self.caller.query(&host, store, &ask, (0, left)).await {
                Ok(answer) => {
                    let count = answer.source.partitions;
                    let (answer, owner) = answer.into_parts();
                    let mut known = self.known();
                    if let Some(count) = count {
                        known.partitions.insert(store.clone(), count);
                    }
                    if remembers {
                        let seen = known.seen.entry(store.clone()).or_default();
                        seen.merge(&answer.source.position);
                    }
                    drop(known);
                    if remembers && owner.is_some() {
                        self.owner_is(store, Some(answer.source.partition), owner);
                    }
                    return Ok(answer);
                }
                Err(problem) => problem,
            };
            let decision = problem.decision();
            match &decision {
                QueryDecision::GiveUp => {
                    return Err(AskError {
                        message: problem.error,
                        decision,
                    });
                }
                QueryDecision::Ask(owner) if *owner != host => self.owner_is(store, partition, Some(owner.clone())),
                _ => self.owner_is(store, partition, None),
            }
            if Instant::now() + pause >= end {
                // The deadline may have cut the last attempt short, so its error alone can hide the cause.
                return Err(AskError::retry(match previous_error {
                    Some(previous) if previous != problem.error => {
                        format!("{}; before that: {previous}", problem.error)
                    }
                    _ => problem.error,
                }));
            }
            previous_error = Some(problem.error);
            tokio::time::sleep(pause).await;
            pause = (pause * 2).min(MAX_PAUSE);
        }
    }
}

impl std::fmt::Debug for StoresClient {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StoresClient")
            .field("seeds", &self.seeds)
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use std::io::{Read, Write};
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_last_attempt_that_times_out_keeps_the_earlier_error() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let host = HostInfo::new("127.0.0.1", listener.local_addr().unwrap().port());
        // Answers one request. Later connections stay in the backlog, unanswered.
        let server = std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(stream.read(&mut [0; 4096]).unwrap() > 0);
            let response = b"HTTP/1.1 502 Bad Gateway\r\nconnection: close\r\ncontent-length: 0\r\n\r\n";
            stream.write_all(response).unwrap();
            (listener, stream)
        });
        let client = StoresClient::new([host], &Security::default())
            .unwrap()
            .timeout(ATTEMPT);
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .unwrap();
        let result = runtime.block_on(client.store::<String, i64>("sums").get(&"key".to_owned()));
        let error = result.unwrap_err().to_string();
        assert!(error.contains("timed out") && error.contains("502"), "{error}");
        server.join().unwrap();
    }
}
