//! Free ports for a broker.

use std::net::{Ipv4Addr, TcpListener};
use std::sync::atomic::{AtomicU32, Ordering};

use super::config::Ports;
use crate::error::{Error, Result};

/// Below the ephemeral port range (from 32768 on Linux). An ephemeral port could be taken between a kill and a restart,
/// even by a reconnecting client that connects to itself, and the broker could then not bind it.
const FIRST: u32 = 17_000;
const LAST: u32 = 31_998;

/// The maximum number of port ranges to try.
const TRIES: u32 = 500;

static NEXT: AtomicU32 = AtomicU32::new(0);

/// Returns two adjacent free ports, followed by `further` more. Another process may take them first, so the caller
/// retries.
pub(super) fn free(further: usize) -> Result<Ports> {
    let count = u32::try_from(further).unwrap_or(u32::MAX).saturating_add(2);
    // Concurrent processes start at different ports.
    let begin = std::process::id().wrapping_mul(7_919) + NEXT.fetch_add(count, Ordering::Relaxed);
    for step in 0..TRIES {
        let offset = (begin.wrapping_add(step * 2)) % (LAST - FIRST - count);
        let candidate = u16::try_from(FIRST + offset).ok();
        let Some(client) = candidate else { continue };
        let ports = Ports {
            client,
            controller: client + 1,
        };
        if is_free(client) && is_free(client + 1) && (0..further).all(|index| is_free(ports.further(index))) {
            return Ok(ports);
        }
    }
    Err(Error::Usage(format!(
        "cannot find {count} consecutive free ports between {FIRST} and {LAST}"
    )))
}

/// Returns whether a local port is free.
pub(super) fn is_free(port: u16) -> bool {
    TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok()
}

#[cfg(test)]
#[allow(clippy::unwrap_used)]
mod tests {
    use super::*;

    #[test]
    fn a_taken_port_is_not_given_out() {
        let first = free(0).unwrap();
        let _taken = TcpListener::bind((Ipv4Addr::LOCALHOST, first.client)).unwrap();
        assert!(!is_free(first.client));
        assert_ne!(free(0).unwrap().client, first.client);
    }
}
