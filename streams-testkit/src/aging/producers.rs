//! Asks the broker for a partition's producers, with a request that librdkafka lacks: `DescribeProducers` v0.

use std::io::{self, Read, Write};
use std::net::TcpStream;

use super::Log;
use crate::Kafka;
use crate::error::{Error, Result};
use crate::topics::REQUEST_LIMIT;

/// API key, version, correlation id, an empty client id and no tagged fields.
const HEADER: [u8; 11] = [0, 61, 0, 0, 0, 0, 0, 1, 0, 0, 0];
/// The length of an array with one element.
const ONE: u8 = 2;
/// No error code, no message, an empty array, and no tagged fields at three levels.
const NO_PRODUCERS: [u8; 7] = [0, 0, 0, 1, 0, 0, 0];

/// Returns whether the partition knows no producer.
pub(super) fn are_expired(kafka: &Kafka, log: &Log<'_>) -> Result<bool> {
    let mut partition = log.topic.as_bytes().to_vec();
    partition.push(ONE);
    partition.extend(log.partition.to_be_bytes());
    // A name has at most 249 bytes, so its length fits a varint of two bytes.
    let [length, ..] = (log.topic.len() + 1).to_le_bytes();
    let request = [&HEADER[..], &[ONE, length | 0x80, length >> 7], &partition, &[0, 0]].concat();
    let response = exchange(kafka.bootstrap(), &request);
    let response = response.map_err(Error::io("describe the producers at", kafka.bootstrap()))?;
    Ok(response.ends_with(&[&partition[..], &NO_PRODUCERS].concat()))
}

fn exchange(address: &str, request: &[u8]) -> io::Result<Vec<u8>> {
    let mut broker = TcpStream::connect(address)?;
    broker.set_read_timeout(Some(REQUEST_LIMIT))?;
    let mut length = u32::try_from(request.len()).map_err(io::Error::other)?.to_be_bytes();
    broker.write_all(&[&length, request].concat())?;
    broker.read_exact(&mut length)?;
    let mut response = Vec::new();
    broker
        .take(u32::from_be_bytes(length).into())
        .read_to_end(&mut response)?;
    Ok(response)
}
