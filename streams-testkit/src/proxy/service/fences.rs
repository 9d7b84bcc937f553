//! Redpanda starts a transaction with a fence batch, which takes an offset and which no fetch returns. The proxy takes that
//! offset with the abort marker of an unused producer id, and removes the marker from fetch responses.

use std::net::TcpStream;

use super::frames::{Cursor, read_frame, string, write_frame};

const PRODUCER_ID: i64 = 1 << 50;
const WRITE_TXN_MARKERS: i16 = 27;
/// A batch starts with its offset and its length.
const BATCH_HEAD_BYTES: usize = 12;
const PRODUCER_ID_AT: usize = 43;

/// Writes a fence to each partition of an `AddPartitionsToTxn` request. `request` is at its client id.
pub(super) fn write(mut request: Cursor<'_>, broker: &TcpStream) -> Option<()> {
    let _ids = (request.string()?, request.string()?, request.take(10)?);
    // Version 1 has compact encodings, whose lengths are one more than the count.
    let compact = |count: usize| match u8::try_from(count + 1) {
        Ok(length @ ..128) => vec![length],
        _ => vec![((count + 1) % 128) as u8 | 128, ((count + 1) / 128) as u8],
    };
    let mut frame = [WRITE_TXN_MARKERS, 1, 0, 0].map(i16::to_be_bytes).concat();
    frame.extend(string("proxy"));
    // No tags, and one marker.
    frame.extend([0, 2]);
    frame.extend(PRODUCER_ID.to_be_bytes());
    // The epoch 0, and an abort.
    frame.extend([0; 3]);
    let topics = request.length()?;
    frame.extend(compact(topics));
    for _ in 0..topics {
        let (name, partitions) = (request.string()?, request.length()?);
        frame.extend(compact(name.len()));
        frame.extend(name.as_bytes());
        frame.extend(compact(partitions));
        frame.extend(request.take(4 * partitions)?);
        frame.push(0);
    }
    // The coordinator's epoch 0, and no tags.
    frame.extend([0; 6]);
    write_frame(broker, &frame)?;
    read_frame(broker).map(drop)
}

/// Removes the fences from a fetch response of version 11.
pub(super) fn hide(frame: &[u8]) -> Option<Vec<u8>> {
    let (mut response, mut changed, mut copied) = (Cursor::new(frame), Vec::new(), 0);
    response.take(14)?;
    for _ in 0..response.length()? {
        response.string()?;
        for _ in 0..response.length()? {
            response.take(30)?;
            let aborted = response.length()?;
            response.take(16 * aborted + 4)?;
            changed.extend(response.passed().get(copied..)?);
            let length = response.length()?;
            let batches = without_fences(response.take(length)?);
            changed.extend(i32::try_from(batches.len()).ok()?.to_be_bytes());
            changed.extend(batches);
            copied = response.passed().len();
        }
    }
    changed.extend(frame.get(copied..)?);
    Some(changed)
}

/// A fence stays until a whole batch follows it. Otherwise the broker would return it to each further fetch at once.
fn without_fences(mut batches: &[u8]) -> Vec<u8> {
    let (mut kept, mut fences) = (Vec::new(), Vec::new());
    while let Some(length) = batches
        .get(BATCH_HEAD_BYTES - 4..)
        .and_then(|at| Cursor::new(at).length())
        && let Some((batch, rest)) = batches.split_at_checked(BATCH_HEAD_BYTES + length)
    {
        if batch.get(PRODUCER_ID_AT..PRODUCER_ID_AT + 8) == Some(&PRODUCER_ID.to_be_bytes()) {
            fences.extend(batch);
        } else {
            fences.clear();
            kept.extend(batch);
        }
        batches = rest;
    }
    [&kept, &fences, batches].concat()
}
