//! Sets client quotas with `AlterClientQuotas` (KIP-546), which the client library lacks.

use crate::acls::try_exchange;

const ALTER_CLIENT_QUOTAS: i16 = 49;

/// Limits how many bytes per second a user may produce on each broker. `None` removes the limit. Clients that do not log
/// in are the user `ANONYMOUS`. Returns whether the broker accepted the change.
#[must_use]
pub fn limit_producers(server: &str, user: &str, bytes_per_second: Option<u32>) -> bool {
    set_quota(server, ("user", user), "producer_byte_rate", bytes_per_second)
}

/// Like [`limit_producers`], for the fetches of the clients with this `client.id`.
#[must_use]
pub fn limit_fetches(server: &str, client_id: &str, bytes_per_second: Option<u32>) -> bool {
    set_quota(server, ("client-id", client_id), "consumer_byte_rate", bytes_per_second)
}

fn set_quota(server: &str, (kind, name): (&str, &str), key: &str, bytes_per_second: Option<u32>) -> bool {
    let string = |text: &str| [&u16::try_from(text.len()).unwrap_or(0).to_be_bytes(), text.as_bytes()].concat();
    let one = 1_i32.to_be_bytes();
    let request = [
        // The key, version 0, the correlation id and the client id.
        &ALTER_CLIENT_QUOTAS.to_be_bytes()[..],
        &[0, 0],
        &one,
        &string("quotas"),
        // One entry with one entity.
        &one,
        &one,
        &string(kind),
        &string(name),
        // One operation: its key, its value and whether to remove it. Then `validate_only`.
        &one,
        &string(key),
        &f64::from(bytes_per_second.unwrap_or(0)).to_be_bytes(),
        &[u8::from(bytes_per_second.is_none()), 0],
    ];
    // The error code follows the correlation id, the throttle time and the number of entries.
    try_exchange(server, &request.concat()).is_ok_and(|response| response.get(12..14) == Some(&[0, 0]))
}
