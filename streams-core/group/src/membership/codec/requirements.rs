//! The request versions without which an application cannot run.

use std::fmt;

use super::api_versions::ApiVersionsResponse;
use super::{classic, fetch, list_offsets, metadata, offset_fetch};

/// A request, and the versions of it that this library or librdkafka can send.
#[derive(Clone, Copy, Debug)]
pub struct Requirement {
    /// The request's key.
    pub api_key: i16,
    /// The lowest and the highest version.
    pub versions: (i16, i16),
}

const fn needs(api_key: i16, versions: (i16, i16)) -> Requirement {
    Requirement { api_key, versions }
}

/// What librdkafka 2.16 sends for exactly-once. If one is missing, it retries until the transaction times out.
pub const TRANSACTION_REQUESTS: [Requirement; 5] = [
    needs(22, (0, 4)),
    needs(24, (0, 0)),
    needs(25, (0, 0)),
    needs(26, (0, 1)),
    needs(28, (0, 3)),
];

/// What every `App` sends besides.
pub const BASIC_REQUESTS: [Requirement; 5] = [
    needs(1, fetch::VERSIONS),
    needs(2, list_offsets::VERSIONS),
    needs(3, metadata::VERSIONS),
    needs(9, offset_fetch::VERSIONS),
    needs(11, classic::JOIN_VERSIONS),
];

impl Requirement {
    /// Returns whether a broker offers one of the versions.
    #[must_use]
    pub fn is_met_by(&self, offers: &ApiVersionsResponse) -> bool {
        let (lowest, highest) = self.versions;
        offers.highest(self.api_key, highest) >= Some(lowest)
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (request_name(self.api_key), self.versions) {
            (name, (lowest, highest)) if lowest == highest => write!(f, "{name} version {lowest}"),
            (name, (lowest, highest)) => write!(f, "{name} versions {lowest} to {highest}"),
        }
    }
}

/// Returns the name that Kafka's protocol guide gives a request.
pub fn request_name(api_key: i16) -> String {
    let name = match api_key {
        1 => "Fetch",
        2 => "ListOffsets",
        3 => "Metadata",
        8 => "OffsetCommit",
        9 => "OffsetFetch",
        10 => "FindCoordinator",
        11 => "JoinGroup",
        12 => "Heartbeat",
        13 => "LeaveGroup",
        14 => "SyncGroup",
        15 => "DescribeGroups",
        22 => "InitProducerId",
        24 => "AddPartitionsToTxn",
        25 => "AddOffsetsToTxn",
        26 => "EndTxn",
        27 => "WriteTxnMarkers",
        28 => "TxnOffsetCommit",
        42 => "DeleteGroups",
        61 => "DescribeProducers",
        65 => "DescribeTransactions",
        66 => "ListTransactions",
        _ => return format!("API key {api_key}"),
    };
    name.to_owned()
}
