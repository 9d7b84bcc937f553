//! The records of the suite `operators`: JSON structs of 230 bytes with UUID keys.

use anyhow::{Context, Result};
use fastrand::Rng;
use streams_core::murmur2::partition_for_key;

use super::{Shape, uuid_name};

/// Each key cycles through the users, so a set of them stops growing. There are at most as many projects.
const USERS: usize = 1_000;

pub(super) struct Structs {
    /// The first UUIDs are the keys, the users and the projects.
    names: Vec<String>,
    /// The number of records of each key.
    counts: Vec<usize>,
    previous: Option<Event>,
}

#[derive(Clone, Copy)]
struct Event {
    key: usize,
    id: u64,
}

impl Structs {
    pub(super) fn new(shape: Shape) -> Self {
        let keys = shape.keys as usize;
        // Even a few keys must reach every partition, because an empty one would hold back the watermark.
        let mut candidates = (0..u64::MAX).map(uuid);
        let mut names = Vec::new();
        for partition in (0..shape.partitions).cycle().take(keys.max(USERS)) {
            names.extend(candidates.find(|name| partition_for_key(name.as_bytes(), shape.partitions) == partition));
        }
        Structs {
            names,
            counts: vec![0; keys],
            previous: None,
        }
    }

    pub(super) fn keys(&self) -> impl Iterator<Item = &String> {
        self.names.iter().take(self.counts.len())
    }

    /// Returns the key and the value of a record. The first records create every key, and 2 % repeat the previous id.
    pub(super) fn record(&mut self, random: &mut Rng, number: u64, time_ms: i64) -> Result<(&str, String)> {
        let keys = self.counts.len();
        let event = match self.previous {
            _ if number < keys as u64 => Event {
                key: number as usize,
                id: number,
            },
            Some(previous) if number.is_multiple_of(50) => previous,
            _ => Event {
                key: random.usize(..keys),
                id: number,
            },
        };
        self.previous = Some(event);
        let count = self.counts.get_mut(event.key).context("no such key")?;
        *count += 1;
        let (user, project) = (*count % USERS, random.usize(..keys.min(USERS)));
        let name = |index: usize| self.names.get(index).context("no such name");
        let (id, key) = (uuid(event.id), name(event.key)?);
        Ok((
            key,
            usage([&id, key, name(user)?, name(project)?], random.u32(1..=100), time_ms),
        ))
    }
}

pub(super) fn usage([id, customer, user, project]: [&str; 4], amount: u32, time_ms: i64) -> String {
    format!(
        r#"{{"id":"{id}","customer":"{customer}","user":"{user}","project":"{project}","amount":{amount},"time":{time_ms}}}"#
    )
}

pub(super) fn plan(name: &str, price: u32) -> String {
    format!(r#"{{"name":"{name}","price":{price}}}"#)
}

fn uuid(number: u64) -> String {
    let mut name = uuid_name("", number);
    name.remove(0);
    name
}
