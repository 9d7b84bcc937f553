//! Tries every address of a host name, so that one that drops packets does not hide the others.

use std::collections::BTreeMap;
use std::net::{SocketAddr, ToSocketAddrs as _};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use super::session::SessionError;
use crate::security::Endpoint;

/// The least time that an address gets, unless the whole timeout is shorter.
const MIN_SHARE: Duration = Duration::from_secs(2);

/// The address that worked last, for each server that has several.
static WORKING: Mutex<BTreeMap<String, SocketAddr>> = Mutex::new(BTreeMap::new());

/// Calls `connect` with each address of `server` and its share of `timeout`, until one succeeds or fails permanently.
pub(super) fn first_working<T>(
    server: &str,
    timeout: Duration,
    connect: impl FnMut(&Endpoint, Duration) -> Result<T, SessionError>,
) -> Result<T, SessionError> {
    let addresses = server.to_socket_addrs();
    let addresses = addresses.map_err(|error| SessionError::Retry(format!("cannot connect to {server}: {error}")))?;
    first_among(server, addresses.collect(), timeout, connect)
}

fn first_among<T>(
    server: &str,
    mut addresses: Vec<SocketAddr>,
    timeout: Duration,
    mut connect: impl FnMut(&Endpoint, Duration) -> Result<T, SessionError>,
) -> Result<T, SessionError> {
    let working = || WORKING.lock().unwrap_or_else(PoisonError::into_inner);
    let preferred = working().get(server).copied();
    addresses.sort_by_key(|address| Some(*address) != preferred);
    let count = u32::try_from(addresses.len()).unwrap_or(u32::MAX).max(1);
    let share = (timeout / count).max(MIN_SHARE).min(timeout);
    let mut causes = Vec::new();
    for address in addresses {
        let name = server.to_owned();
        match connect(&Endpoint { name, address }, share) {
            Err(SessionError::Retry(cause)) => causes.push(cause),
            Ok(connected) if count > 1 => {
                working().insert(server.to_owned(), address);
                return Ok(connected);
            }
            done => return done,
        }
    }
    let cause = causes
        .pop()
        .unwrap_or_else(|| format!("{server} did not resolve to any address"));
    Err(SessionError::Retry(cause))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_share_the_timeout_and_the_working_one_goes_first() {
        let addresses: Vec<SocketAddr> = vec![([127, 0, 0, 1], 1).into(), ([127, 0, 0, 1], 2).into()];
        let mut tried = Vec::new();
        for _ in 0..2 {
            let connect = |server: &Endpoint, share: Duration| {
                tried.push((server.address.port(), share.as_secs()));
                match server.address.port() {
                    1 => Err(SessionError::Retry("timed out".to_owned())),
                    _ => Ok(()),
                }
            };
            first_among("two:9092", addresses.clone(), Duration::from_secs(10), connect).unwrap();
        }
        assert_eq!(tried, [(1, 5), (2, 5), (2, 5)]);
    }
}
