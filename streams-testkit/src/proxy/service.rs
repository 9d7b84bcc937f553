//! The ways in which other Kafka services differ from Apache Kafka, as far as a proxy can imitate them.

mod fences;
mod frames;

use std::collections::HashMap;
use std::net::{SocketAddr, TcpStream};
use std::sync::{Mutex, PoisonError};

use self::frames::{Cursor, replace_string, string};
pub(super) use self::frames::{read_frame, write_frame};

const FETCH: i16 = 1;
const METADATA: i16 = 3;
const API_VERSIONS: i16 = 18;
const CREATE_TOPICS: i16 = 19;
const DELETE_RECORDS: i16 = 21;
const ADD_PARTITIONS_TO_TXN: i16 = 24;
const ADD_OFFSETS_TO_TXN: i16 = 25;
const DESCRIBE_CONFIGS: i16 = 32;
const DESCRIBE_PRODUCERS: i16 = 61;
/// Higher keys belong to the group protocols of Kafka 4, which none of the services has.
const LAST_KEY: i16 = 66;

/// The API keys and highest versions of Redpanda in December 2024.
#[rustfmt::skip]
const REDPANDA: [(i16, i16); 42] = [
    (0, 7), (1, 11), (2, 4), (3, 8), (8, 8), (9, 7), (10, 3), (11, 6), (12, 4), (13, 4), (14, 4), (15, 5), (16, 4), (17, 1),
    (18, 3), (19, 6), (20, 5), (21, 2), (22, 3), (23, 4), (24, 3), (25, 1), (26, 3), (28, 3), (29, 2), (30, 2), (31, 2),
    (32, 4), (33, 2), (35, 2), (36, 2), (37, 3), (42, 2), (44, 1), (45, 0), (46, 0), (47, 0), (48, 1), (49, 1), (61, 0),
    (65, 0), (66, 0),
];
/// The topic configs that this library can set, and MSK Serverless does not allow.
const FIXED_ON_SERVERLESS: [&str; 5] = [
    "delete.retention.ms",
    "min.compaction.lag.ms",
    "min.insync.replicas",
    "segment.bytes",
    "segment.jitter.ms",
];

/// A service that a [`Proxy`](super::Proxy) can imitate. The traits come from documentation and source code; none was
/// compared with the real service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Service {
    /// Redpanda of December 2024. It has older request versions, no topic ids and `delete.retention.ms=-1`. Each
    /// transaction starts with an offset that no fetch returns.
    Redpanda,
    /// WarpStream, which lacks `DescribeProducers` and `DeleteRecords`.
    WarpStream,
    /// Amazon MSK Serverless, which rejects most topic configs and lacks `DeleteRecords`.
    MskServerless,
    /// The same with its versions of June 2022, which librdkafka cannot use for transactions.
    MskServerless2022,
}

impl Service {
    /// Returns the versions that it offers of those that the broker has.
    fn versions(self, key: i16, (lowest, highest): (i16, i16)) -> Option<(i16, i16)> {
        match (self, key) {
            (Self::Redpanda, _) => {
                let (_, most) = REDPANDA.iter().find(|(offered, _)| *offered == key)?;
                Some((lowest, highest.min(*most)))
            }
            (Self::WarpStream, DESCRIBE_PRODUCERS) | (_, DELETE_RECORDS) => None,
            (Self::MskServerless2022, ADD_PARTITIONS_TO_TXN | ADD_OFFSETS_TO_TXN) => Some((1, 3)),
            _ => (key <= LAST_KEY).then_some((lowest, highest)),
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct RequestKind {
    key: i16,
    version: i16,
}

/// Changes the frames of one connection. A frame that it cannot parse closes the connection.
#[derive(Debug)]
pub(super) struct Imitation {
    service: Service,
    broker: SocketAddr,
    /// By correlation id.
    pending: Mutex<HashMap<i32, RequestKind>>,
}

impl Imitation {
    pub(super) fn new(service: Service, broker: SocketAddr) -> Self {
        Imitation {
            service,
            broker,
            pending: Mutex::default(),
        }
    }

    /// Returns the API key. `own_connection` is for requests that the proxy adds.
    pub(super) fn request(&self, frame: &mut Vec<u8>, own_connection: &mut Option<TcpStream>) -> Option<i16> {
        let mut body = Cursor::new(frame);
        let (key, version, correlation_id) = (body.i16()?, body.i16()?, body.i32()?);
        let mut pending = self.pending.lock().unwrap_or_else(PoisonError::into_inner);
        pending.insert(correlation_id, RequestKind { key, version });
        drop(pending);
        match (self.service, key) {
            (Service::Redpanda, ADD_PARTITIONS_TO_TXN) if version == 0 => {
                if own_connection.is_none() {
                    *own_connection = TcpStream::connect(self.broker).ok();
                }
                fences::write(body, own_connection.as_ref()?)?;
            }
            (Service::MskServerless | Service::MskServerless2022, CREATE_TOPICS) => {
                // The broker rejects the name that it does not know.
                for name in FIXED_ON_SERVERLESS {
                    replace_string(frame, &string(name), &string(&format!("{name} (not allowed)")));
                }
            }
            _ => {}
        }
        Some(key)
    }

    pub(super) fn response(&self, frame: &mut Vec<u8>) -> Option<()> {
        let mut pending = self.pending.lock().unwrap_or_else(PoisonError::into_inner);
        let RequestKind { key, version } = pending.remove(&Cursor::new(frame).i32()?)?;
        drop(pending);
        match (self.service, key) {
            (_, API_VERSIONS) if version >= 3 => *frame = self.limit_versions(frame)?,
            (Service::Redpanda, METADATA) if version >= 3 => *frame = with_redpandas_cluster_id(frame)?,
            (Service::Redpanda, FETCH) if version == 11 => *frame = fences::hide(frame)?,
            (Service::Redpanda, DESCRIBE_CONFIGS) => {
                let setting = |value| [string("delete.retention.ms"), string(value)].concat();
                replace_string(frame, &setting("86400000"), &setting("-1"));
            }
            _ => {}
        }
        Some(())
    }

    /// Also removes the features.
    fn limit_versions(&self, frame: &[u8]) -> Option<Vec<u8>> {
        let mut response = Cursor::new(frame);
        let mut changed = response.take(6)?.to_vec();
        let (mut entries, mut count) = (Vec::new(), 0_u8);
        // A compact array's length is one more than its count. Kafka has fewer than 127 requests, so it is one byte.
        for _ in 1..*response.take(1)?.first()? {
            let (key, versions) = (response.i16()?, (response.i16()?, response.i16()?));
            response.take(1)?;
            if let Some((lowest, highest)) = self.service.versions(key, versions) {
                entries.extend([key, lowest, highest].map(i16::to_be_bytes).concat());
                entries.push(0);
                count += 1;
            }
        }
        changed.push(count + 1);
        changed.extend(entries);
        // No throttle time and no tags.
        changed.extend([0; 5]);
        Some(changed)
    }
}

fn with_redpandas_cluster_id(frame: &[u8]) -> Option<Vec<u8>> {
    let mut response = Cursor::new(frame);
    response.take(8)?;
    for _ in 0..response.i32()? {
        let _broker = (response.i32()?, response.string()?, response.i32()?, response.string()?);
    }
    let before = response.passed();
    let id = format!("redpanda.{}", response.string()?);
    Some([before, &string(&id), response.rest()].concat())
}
