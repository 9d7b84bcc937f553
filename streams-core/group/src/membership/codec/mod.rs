//! A small codec for the requests that librdkafka lacks: those of streams groups, and the transaction requests that
//! operators need. All other traffic goes through librdkafka.
//!
//! | request | key | versions |
//! |---|---|---|
//! | Fetch (for the heads of batches) | 1 | 11, 12 |
//! | ListOffsets (for log end offsets) | 2 | 4, 5 |
//! | Metadata | 3 | 8, 9 |
//! | ApiVersions | 18 | 0, 3 |
//! | OffsetCommit | 8 | 8, 9 |
//! | OffsetFetch | 9 | 7, 8 |
//! | FindCoordinator | 10 | 3, 4 |
//! | JoinGroup | 11 | 6 to 9 |
//! | Heartbeat | 12 | 4 |
//! | LeaveGroup | 13 | 4, 5 |
//! | SyncGroup | 14 | 4, 5 |
//! | DescribeGroups | 15 | 5 |
//! | SaslHandshake | 17 | 1 |
//! | AddPartitionsToTxn | 24 | 3 |
//! | AddOffsetsToTxn | 25 | 1 to 3 |
//! | EndTxn | 26 | 3 |
//! | WriteTxnMarkers | 27 | 1 |
//! | SaslAuthenticate | 36 | 1, 2 |
//! | DeleteGroups | 42 | 2 |
//! | DescribeProducers | 61 | 0 |
//! | DescribeTransactions | 65 | 0 |
//! | ListTransactions | 66 | 0 |
//! | ConsumerGroupHeartbeat | 68 | 0, 1 |
//! | ConsumerGroupDescribe | 69 | 0 |
//! | StreamsGroupHeartbeat | 88 | 0, 1 |
//! | StreamsGroupDescribe | 89 | 0, 1 |
//!
//! Source: the message definitions of Kafka 4.4 (`common/message/*.json`), KIP-482, KIP-1071; the tests hold frames
//! that a 4.4 broker and its Java client exchanged.

pub mod api_versions;
mod batches;
pub mod classic;
pub mod consumer_heartbeat;
pub mod consumer_protocol;
pub mod coordinator;
pub mod delete_groups;
pub mod describe;
pub mod describe_classic;
pub mod describe_consumer;
pub mod empty_transaction;
pub mod fetch;
pub mod heartbeat;
pub mod list_offsets;
pub mod metadata;
pub mod offset_commit;
pub mod offset_fetch;
pub mod probe;
mod reader;
pub mod requirements;
pub mod sasl;
pub mod scram;
pub mod structs;
pub mod transactions;
pub mod warm_up;
pub mod wire;
mod writer;

#[cfg(test)]
mod tests;

use wire::{Reader, WireError, Writer};

/// A request type, with its API key and the decoding of its response.
pub trait Request {
    /// The broker's response.
    type Response;
    /// Key of the request.
    const API_KEY: i16;

    /// Whether the response header ends with tagged fields (header v1). `ApiVersions` never has them (KIP-511).
    const TAGS_IN_RESPONSE_HEADER: bool = true;

    /// Returns whether this version of the request is flexible (KIP-482): it has compact lengths and tagged fields.
    fn flexible(_version: i16) -> bool {
        true
    }

    /// Writes the body.
    fn write(&self, version: i16, out: &mut Writer);

    /// Reads the body of the response.
    ///
    /// # Errors
    /// [`WireError`] if the bytes are not such a response.
    fn read_response(version: i16, bytes: &mut Reader<'_>) -> Result<Self::Response, WireError>;
}

/// Encodes a request as a frame, including its int32 length prefix.
///
/// # Example
/// ```
/// use streams_core::membership::codec::{api_versions::ApiVersionsRequest, encode_request};
/// let frame = encode_request(&ApiVersionsRequest, 0, 7, "me");
/// assert_eq!(frame, [0, 0, 0, 12, 0, 18, 0, 0, 0, 0, 0, 7, 0, 2, b'm', b'e']);
/// ```
pub fn encode_request<R: Request>(request: &R, version: i16, correlation_id: i32, client_id: &str) -> Vec<u8> {
    let mut body = Writer::new();
    body.i16(R::API_KEY);
    body.i16(version);
    body.i32(correlation_id);
    // The client id is a non-compact string in every header version.
    body.short_string(client_id);
    body.set_flexible(R::flexible(version));
    body.no_tags();
    request.write(version, &mut body);
    let body = body.into_bytes();
    let mut frame = Writer::new();
    frame.i32(i32::try_from(body.len()).unwrap_or(i32::MAX));
    frame.raw(&body);
    frame.into_bytes()
}

/// Decodes a response from its frame, without the length prefix.
///
/// # Errors
/// [`WireError`] if it is not the response to the request `correlation_id` in this version.
pub fn decode_response<R: Request>(version: i16, correlation_id: i32, frame: &[u8]) -> Result<R::Response, WireError> {
    let mut bytes = Reader::new(frame);
    let got = bytes.i32()?;
    if got != correlation_id {
        return Err(WireError::Correlation {
            expected: correlation_id,
            got,
        });
    }
    bytes.set_flexible(R::flexible(version));
    if R::TAGS_IN_RESPONSE_HEADER {
        bytes.skip_tags()?;
    }
    let response = R::read_response(version, &mut bytes)?;
    bytes.end()?;
    Ok(response)
}
