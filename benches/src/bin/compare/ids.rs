//! Generates the changelog of metering's deduplication store, for this library and for `MeteringPeer.java`.

use std::mem;

use anyhow::{Context, Result};
use fastrand::Rng;
use sha2::{Digest as _, Sha256};
use streams_core::codec::row_pack::{PackedRow, RowPack};
use streams_core::murmur2::partition_for_key;

use crate::bench::Program;
use crate::input::{CloudEvent, DAY_MS, METERING_START_MS, METERING_STEP_MS, Writer, uuid_name};
use crate::run::Run;
use crate::suites::PARTITIONS;

/// One id in this many belongs to an event that can be sent again. The others are random hashes.
const IDS_PER_KNOWN_EVENT: u64 = 1_000;
const PACK_BYTES: usize = 8 << 10;
const HORIZON_MS: i64 = 35 * DAY_MS;

/// Returns an event whose id is among the first `number + 1` generated ones. Billing it would add about 3 USD.
pub(crate) fn known_event(number: u64) -> CloudEvent {
    CloudEvent {
        id: (number / IDS_PER_KNOWN_EVENT).to_string(),
        customer: uuid_name("cus", 0),
        time_ms: METERING_START_MS + 1,
        input_tokens: 1_000_000,
        output_tokens: 1,
    }
}

/// Appends ids to the changelog of a stopped application. They cover at most the 30 days before the first event.
pub(crate) fn generate(run: &mut Run<'_>, ids: u64) -> Result<()> {
    let program = &run.entry.program;
    let store = match program {
        Program::Rust(_) => "metering-ids",
        _ => "ids",
    };
    let changelog = run.uncleaned_changelog(store)?;
    run.writer.transaction(|writer| match program {
        Program::Rust(_) => write_packs(writer, &changelog, ids),
        _ => write_java_rows(writer, &changelog, ids),
    })
}

struct Id {
    key: [u8; 12],
    content: [u8; 8],
    time_ms: i64,
}

impl Id {
    fn random(random: &mut Rng, number: u64, ids: u64) -> Self {
        let step_ms = METERING_STEP_MS.min(30 * DAY_MS / ids.cast_signed());
        let mut key = [0; 12];
        random.fill(&mut key);
        Id {
            key,
            content: random.u64(..).to_be_bytes(),
            time_ms: METERING_START_MS - (ids - number).cast_signed() * step_ms,
        }
    }

    /// Hashes an event as `streams-metering` does.
    fn of(event: &CloudEvent) -> Self {
        let (input, output) = (event.input_tokens.to_string(), event.output_tokens.to_string());
        let content = [
            "completion",
            &event.customer,
            "input_tokens",
            &input,
            "output_tokens",
            &output,
        ];
        Id {
            key: sha256(&with_lengths(&["gateway", &event.id])),
            content: sha256(&with_lengths(&content)),
            time_ms: event.time_ms,
        }
    }
}

fn write_packs(writer: &mut Writer, changelog: &str, ids: u64) -> Result<()> {
    let mut random = Rng::with_seed(ids);
    let mut packs = [(); PARTITIONS as usize].map(|()| RowPack::default());
    for number in 0..ids {
        let id = if number.is_multiple_of(IDS_PER_KNOWN_EVENT) {
            Id::of(&known_event(number))
        } else {
            Id::random(&mut random, number, ids)
        };
        // Format 1, the content's hash, the state "original", the readings' checksum and no delay.
        let fields: [&[u8]; 5] = [&[1], &id.content, &[0], &random.u32(..).to_be_bytes(), &[0]];
        let partition = partition_for_key(&id.key, PARTITIONS);
        let pack = packs
            .get_mut(usize::try_from(partition)?)
            .context("no such partition")?;
        pack.push(PackedRow {
            key: &id.key,
            value: &fields.concat(),
            timestamp_ms: id.time_ms,
            expires_ms: id.time_ms + HORIZON_MS,
        });
        if pack.value().len() >= PACK_BYTES {
            writer.row_pack((changelog, partition), &mem::take(pack))?;
        }
    }
    for (partition, pack) in (0..).zip(&packs) {
        if !pack.value().is_empty() {
            writer.row_pack((changelog, partition), pack)?;
        }
    }
    Ok(())
}

fn write_java_rows(writer: &mut Writer, changelog: &str, ids: u64) -> Result<()> {
    let mut random = Rng::with_seed(ids);
    for number in 0..ids {
        let mut id = Id::random(&mut random, number, ids);
        if number.is_multiple_of(IDS_PER_KNOWN_EVENT) {
            id.key = sha256(format!("gateway/{}", known_event(number).id).as_bytes());
        }
        let value = [id.time_ms.to_be_bytes(), id.content];
        writer.keyed(changelog, &id.key, value.as_flattened(), id.time_ms)?;
    }
    Ok(())
}

fn with_lengths(strings: &[&str]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for string in strings {
        bytes.extend_from_slice(&(string.len() as u32).to_be_bytes());
        bytes.extend_from_slice(string.as_bytes());
    }
    bytes
}

fn sha256<const N: usize>(bytes: &[u8]) -> [u8; N] {
    let mut hash = Sha256::digest(bytes).into_iter();
    std::array::from_fn(|_| hash.next().unwrap_or_default())
}
