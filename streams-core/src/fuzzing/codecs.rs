//! Layouts of changelogs, repartition topics and committed offsets.

use std::sync::Arc;

use super::{Target, law, read_back};
use crate::codec::offset_copy::{CopyReader, CopyWriter, SavedOffset};
use crate::codec::pack::{self, PackWriter};
use crate::codec::row_pack::{self, RowPack};
use crate::codec::{
    BufferedValue, ChunkDecoder, ChunkEncoder, CommitMetadata, Instruction, JoinSide, ListEncoding, Manifest,
    OutputRange, Pending, Position, RecordContext, Subscription, SubscriptionResponse, TaskProgress,
    TimestampedSideKey, combined_key, decode_change, decode_headers, decode_headers_session, decode_headers_value,
    decode_list, decode_side_value, decode_timestamped, encode_change, encode_headers, encode_headers_session,
    encode_headers_value, encode_list, encode_side_value, encode_timestamped, split_combined_key,
};
use crate::config::StreamsConfig;
use crate::fetch::{PartitionBatch, PartitionId};
use crate::output::OutRecord;
use crate::record::GLOBAL_TASK;
use crate::savepoint::rewrite_index;
use crate::serde::Utf8;
use crate::stores::{Layout, WindowLayout};
use crate::upgrade::{GroupOffset, SavedGroup};
use crate::{Headers, TaskId, Window, Windowed};
use streams_core_record::packed_headers::{HeaderIter, append};

macro_rules! targets {
    ($($name:literal $check:expr, $seeds:expr;)*) => {
        &[$(Target { name: $name, check: $check, seeds: $seeds }),*]
    };
}

pub(super) const TARGETS: &[Target] = targets! {
    "timestamped_value" timestamped_value, || vec![written(|out| encode_timestamped(7, b"value", out))];
    "headers" headers, || vec![try_written(|out| encode_headers(&some_headers(), out).is_ok())];
    "value_with_headers" value_with_headers,
        || vec![try_written(|out| encode_headers_value(&some_headers(), 7, b"value", out).is_ok())];
    "session_with_headers" session_with_headers,
        || vec![try_written(|out| encode_headers_session(&some_headers(), b"value", out).is_ok())];
    "list_of_fixed" |bytes| list(ListEncoding::Fixed(8), bytes), || list_seeds(ListEncoding::Fixed(8));
    "list_of_variable" |bytes| list(ListEncoding::Variable, bytes), || list_seeds(ListEncoding::Variable);
    "table_change" table_change, table_change_seeds;
    "commit_metadata" commit_metadata, commit_metadata_seeds;
    "offset_copy" offset_copy, offset_copy_seeds;
    "manifest" manifest, manifest_seeds;
    "savepoint_chunk" savepoint_chunk, savepoint_chunk_seeds;
    "savepoint_index" |bytes| read_back(rewrite_index(bytes), |first| rewrite_index(first)), savepoint_index_seeds;
    "pack" packed_records, || vec![vec![10, 12, 2, 4, 2, b'k', 1, 2, 2, b'h', 0, 1, 4, 2, 4, 1, 2, b'v', 0]];
    "row_pack" packed_rows, || vec![vec![10, 40, 2, b'a', 2, b'v', 2, 3, 2, b'b', 2, b'v']];
    "subscription" subscription, subscription_seeds;
    "subscription_response" subscription_response, subscription_response_seeds;
    "combined_key" foreign_key, || combined_key(b"foreign", b"primary").into_iter().collect();
    "join_side_key" join_side_key, join_side_key_seeds;
    "join_side_value" join_side_value, || vec![written(|out| encode_side_value(JoinSide::Left, b"value", out))];
    "position" position, position_seeds;
    "record_context" record_context, || vec![try_written(|out| some_context().encode(out).is_ok())];
    "buffered_value" buffered_value, buffered_value_seeds;
    "packed_headers" packed_headers, packed_headers_seeds;
    "window_store_key" window_store_key, window_store_key_seeds;
    "task_id" task_id, || vec![b"0_1".to_vec(), b"12_345".to_vec()];
    "traceparent" traceparent, || vec![format!("00-{:032x}-{:016x}-01", 0xab, 0xcd).into()];
    "properties" properties, properties_seeds;
    "saved_group" saved_group, || vec![some_group().to_text().into()];
};

fn written(write: impl FnOnce(&mut Vec<u8>)) -> Vec<u8> {
    let mut out = Vec::new();
    write(&mut out);
    out
}

fn try_written(write: impl FnOnce(&mut Vec<u8>) -> bool) -> Vec<u8> {
    let mut out = Vec::new();
    if write(&mut out) { out } else { Vec::new() }
}

fn some_headers() -> Headers {
    [("trace", Some(&b"x"[..])), ("null", None), ("trace", Some(b""))]
        .into_iter()
        .collect()
}

fn some_context() -> RecordContext {
    RecordContext {
        timestamp_ms: 1,
        offset: 2,
        topic: "in".to_owned(),
        partition: 3,
        headers: some_headers(),
    }
}

fn timestamped_value(bytes: &[u8]) -> Result<(), String> {
    match decode_timestamped(bytes) {
        Ok((time, value)) => law(
            written(|out| encode_timestamped(time, value, out)) == bytes,
            "a value with its time is written as it was read",
        ),
        Err(_) => Ok(()),
    }
}

fn headers(bytes: &[u8]) -> Result<(), String> {
    read_back(decode_headers(bytes).ok(), |headers| {
        decode_headers(&try_written(|out| encode_headers(headers, out).is_ok())).ok()
    })
}

fn value_with_headers(bytes: &[u8]) -> Result<(), String> {
    let owned = |bytes: &[u8]| {
        let (headers, time, value) = decode_headers_value(bytes).ok()?;
        Some((headers, time, value.to_vec()))
    };
    read_back(owned(bytes), |(headers, time, value)| {
        owned(&try_written(|out| {
            encode_headers_value(headers, *time, value, out).is_ok()
        }))
    })
}

fn session_with_headers(bytes: &[u8]) -> Result<(), String> {
    let owned = |bytes: &[u8]| {
        let (headers, value) = decode_headers_session(bytes).ok()?;
        Some((headers, value.to_vec()))
    };
    read_back(owned(bytes), |(headers, value)| {
        owned(&try_written(|out| encode_headers_session(headers, value, out).is_ok()))
    })
}

fn list(encoding: ListEncoding, bytes: &[u8]) -> Result<(), String> {
    let owned = |bytes: &[u8]| -> Option<Vec<Option<Vec<u8>>>> {
        let elements = decode_list(encoding, bytes).ok()?;
        Some(
            elements
                .into_iter()
                .map(|element| element.map(<[u8]>::to_vec))
                .collect(),
        )
    };
    read_back(owned(bytes), |elements| {
        let elements = elements.iter().map(Option::as_deref);
        owned(&try_written(|out| encode_list(encoding, elements, out).is_ok()))
    })
}

fn list_seeds(encoding: ListEncoding) -> Vec<Vec<u8>> {
    let elements = [Some(&b"12345678"[..]), None, Some(b"abcdefgh")];
    [&elements[..], &[]]
        .map(|elements| try_written(|out| encode_list(encoding, elements.iter().copied(), out).is_ok()))
        .into()
}

fn table_change(bytes: &[u8]) -> Result<(), String> {
    let Ok(change) = decode_change(bytes) else {
        return Ok(());
    };
    let again = try_written(|out| encode_change(change.new, change.old, out).is_ok());
    let again = decode_change(&again).ok();
    law(
        again.is_some_and(|again| (again.new, again.old) == (change.new, change.old)),
        "a change is read back as it was",
    )
}

fn table_change_seeds() -> Vec<Vec<u8>> {
    let (new, old) = (Some(&b"new"[..]), Some(&b"old"[..]));
    let mut seeds: Vec<Vec<u8>> = [(new, None), (None, old), (new, old)]
        .map(|(new, old)| try_written(|out| encode_change(new, old, out).is_ok()))
        .into();
    seeds.push(b"old\x00\x03".to_vec());
    seeds
}

/// Decodes the input as commit metadata, both directly and after encoding it in Base64.
fn commit_metadata(bytes: &[u8]) -> Result<(), String> {
    use base64::Engine as _;
    let encoded = base64::engine::general_purpose::STANDARD.encode(bytes);
    let text = std::str::from_utf8(bytes).ok();
    for text in text.into_iter().chain([encoded.as_str()]) {
        // Metadata longer than a broker accepts can be decoded but not encoded.
        let _ = crate::codec::MetadataKind::of(text);
        let Ok(metadata) = CommitMetadata::decode(text) else {
            continue;
        };
        for offset in [0, 7, i64::MAX] {
            let _ = (metadata.processed(offset), metadata.pending(offset));
        }
        let _ = (metadata.progress(), metadata.written(), metadata.cutover_ms());
        let _ = (metadata.sink_marks().count(), metadata.problem_counts().count());
        if let Ok(written) = metadata.encode() {
            read_back(Some(metadata), |_| CommitMetadata::decode(&written).ok())?;
        }
    }
    Ok(())
}

fn commit_metadata_seeds() -> Vec<Vec<u8>> {
    let mut metadata = CommitMetadata {
        partition_time_ms: Some(1_700_000_000_000),
        ..CommitMetadata::default()
    };
    metadata.raise("hourly-bill", 99);
    metadata.raise("KSTREAM-AGGREGATE-0000000003", -1);
    let mut ordered = CommitMetadata::default();
    let time_ms = 9_000;
    ordered.set_progress(TaskProgress {
        time_ms,
        rank: 1,
        watermark_ms: 9_100,
        timer_ms: 10_000,
        highest_ms: 9_200,
        out_of_order: 2,
    });
    ordered.set_pending(Pending { read_to: 9, time_ms }, 7);
    ordered.set_cutover_ms(5_000);
    ordered.mark_sink(3, 11);
    [metadata, CommitMetadata::default(), ordered]
        .iter()
        .filter_map(|metadata| metadata.encode().ok())
        .map(String::into_bytes)
        .collect()
}

/// The bytes are a snapshot, and also a delta for it.
fn offset_copy(bytes: &[u8]) -> Result<(), String> {
    let read = |records: &[(&str, &[u8])]| {
        let mut reader = CopyReader::default();
        records
            .iter()
            .try_for_each(|(key, value)| reader.read(key.as_bytes(), value))
            .ok()?;
        reader.finish().ok()?.pop_first()
    };
    let with_delta = read(&[("in:0", bytes), ("in:0:delta", bytes)]);
    read_back(with_delta.or_else(|| read(&[("in:0", bytes)])), |(at, saved)| {
        let (key, value) = CopyWriter::default().encode(at, saved.clone());
        read(&[(&key, &value)])
    })
}

fn offset_copy_seeds() -> Vec<Vec<u8>> {
    let saved = SavedOffset::new(7, CommitMetadata::default(), [("counts", 3)]);
    vec![
        CopyWriter::default()
            .encode(&crate::TopicPartition::new("in", 0), saved)
            .1,
    ]
}

fn manifest(bytes: &[u8]) -> Result<(), String> {
    let (key, _) = Manifest::default().encode();
    let read = |value: &[u8]| Manifest::decode(key.as_bytes(), value).ok()?;
    // Both the value and the header start with version 1.
    let mut manifest = read(bytes);
    manifest
        .iter_mut()
        .for_each(|manifest| manifest.decode_topic_ids(bytes));
    read_back(manifest, |manifest| {
        let mut again = read(&manifest.encode().1)?;
        again.decode_topic_ids(&manifest.encode_topic_ids());
        Some(again)
    })
}

fn manifest_seeds() -> Vec<Vec<u8>> {
    let outputs = [0, 1].map(|partition| OutputRange::new(crate::TopicPartition::new("out", partition)));
    let manifest = Manifest {
        outputs: outputs.into(),
        repairs: vec![7],
        ..Manifest::default()
    };
    vec![manifest.encode().1]
}

fn savepoint_chunk(bytes: &[u8]) -> Result<(), String> {
    let encoded_again = |bytes: &[u8]| {
        let (mut decoder, mut encoder) = (ChunkDecoder::new(bytes), ChunkEncoder::default());
        while let Some(record) = decoder.next_record().ok()? {
            let (mut batch, headers) = (PartitionBatch::new(PartitionId(0), 0), record.headers.iter().copied());
            batch
                .push(
                    record.offset,
                    record.timestamp_ms,
                    -1,
                    record.key,
                    record.value,
                    headers,
                )
                .then_some(())?;
            encoder.push(record.topic, record.partition, &batch.get(0)?);
        }
        Some(encoder.bytes().to_vec())
    };
    read_back(encoded_again(bytes), |first| encoded_again(first))
}

fn savepoint_chunk_seeds() -> Vec<Vec<u8>> {
    super::valid(&[b"\x02\x04\x0e\x12\x02k\x01\x02\x02h\x02v"], |seed| {
        ChunkDecoder::new(seed).next_record().is_ok()
    })
}

fn savepoint_index_seeds() -> Vec<Vec<u8>> {
    let json = br#"{"application_id":"a","kind":"regular","time_ms":1,"lock":"","left_out":[],"defects":[],
"topics":[{"name":"t","role":{"input":{"table":"s","is_written":false}},"id":[0,0,0,0,0,0,0,0,0,0,0,0,0,0,0,1],
"settings":{"partitions":1,"configs":{"a":"b"}},"has_append_time":true,"is_compacted":false,"retention_ms":1,
"positions":[{"offset":1,"metadata":"","anchor":null,"end":null}]}],
"chunks":[{"bytes":1,"uncompressed_bytes":2,"records":1,"crc32":3}]}"#;
    vec![json.to_vec(), rewrite_index(json).unwrap_or_default()]
}

fn packed_records(bytes: &[u8]) -> Result<(), String> {
    let repacked = |bytes: &[u8]| {
        let [mut fetched, mut batch] = [(); 2].map(|()| PartitionBatch::new(PartitionId(0), 0));
        fetched
            .push(7, 0, -1, None, Some(bytes), [pack::HEADER])
            .then_some(())?;
        pack::unpack_into(&fetched.get(0)?, &mut batch).ok()?;
        let mut writer = PackWriter::default();
        for record in batch.iter() {
            let record = OutRecord {
                topic: 0,
                partition: 0,
                timestamp_ms: record.timestamp_ms,
                key: record.key,
                value: record.value,
                headers: record.headers,
                slot: 0,
            };
            writer.push(&record, usize::MAX);
        }
        Some((batch.len(), writer.value().to_vec()))
    };
    read_back(repacked(bytes), |(_, value)| repacked(value))
}

fn packed_rows(bytes: &[u8]) -> Result<(), String> {
    let Ok(rows) = row_pack::rows(bytes) else {
        return Ok(());
    };
    let mut pack = RowPack::default();
    rows.iter().for_each(|row| pack.push(*row));
    law(
        row_pack::rows(pack.value()) == Ok(rows),
        "packed rows are read back as they were",
    )
}

fn subscription(bytes: &[u8]) -> Result<(), String> {
    let Ok(read) = Subscription::decode(bytes) else {
        return Ok(());
    };
    let again = written(|out| read.encode(out));
    law(
        Subscription::decode(&again) == Ok(read),
        "a subscription is read back as it was",
    )
}

fn subscription_seeds() -> Vec<Vec<u8>> {
    let subscription = |hash, primary_partition| Subscription {
        hash,
        instruction: Instruction::PropagateNullIfNoForeignValue,
        primary_key: b"primary",
        primary_partition,
    };
    [(Some([7; 16]), Some(3)), (None, Some(3)), (Some([7; 16]), None)]
        .map(|(hash, partition)| written(|out| subscription(hash, partition).encode(out)))
        .into()
}

fn subscription_response(bytes: &[u8]) -> Result<(), String> {
    let Ok(read) = SubscriptionResponse::decode(bytes) else {
        return Ok(());
    };
    let again = written(|out| read.encode(out));
    law(
        SubscriptionResponse::decode(&again) == Ok(read),
        "a response is read back as it was",
    )
}

fn subscription_response_seeds() -> Vec<Vec<u8>> {
    let response = |hash, foreign_value| SubscriptionResponse { hash, foreign_value };
    [(Some([7; 16]), Some(&b"value"[..])), (None, None)]
        .map(|(hash, value)| written(|out| response(hash, value).encode(out)))
        .into()
}

fn foreign_key(bytes: &[u8]) -> Result<(), String> {
    match split_combined_key(bytes) {
        Ok((foreign, primary)) => law(
            combined_key(foreign, primary).is_ok_and(|again| again == bytes),
            "a combined key is written as it was read",
        ),
        Err(_) => Ok(()),
    }
}

fn join_side_key(bytes: &[u8]) -> Result<(), String> {
    match TimestampedSideKey::decode(bytes) {
        Ok(key) => law(
            written(|out| key.encode(out)) == bytes,
            "a join key is written as it was read",
        ),
        Err(_) => Ok(()),
    }
}

fn join_side_key_seeds() -> Vec<Vec<u8>> {
    let key = |side| TimestampedSideKey {
        timestamp_ms: 7,
        side,
        key: b"key",
    };
    [JoinSide::Left, JoinSide::Right]
        .map(|side| written(|out| key(side).encode(out)))
        .into()
}

fn join_side_value(bytes: &[u8]) -> Result<(), String> {
    match decode_side_value(bytes) {
        Ok((side, value)) => law(
            written(|out| encode_side_value(side, value, out)) == bytes,
            "a join value is written as it was read",
        ),
        Err(_) => Ok(()),
    }
}

/// Java pads a position with many zeros, so the encoded form may be far longer than the input.
fn position(bytes: &[u8]) -> Result<(), String> {
    read_back(Position::decode(bytes).ok(), |position| {
        Position::decode(&try_written(|out| position.encode(out).is_ok())).ok()
    })
}

fn position_seeds() -> Vec<Vec<u8>> {
    let offsets = |offsets: &[(i32, i64)]| offsets.iter().copied().collect();
    let position = Position(
        [
            ("in".to_owned(), offsets(&[(0, 5), (1, 7)])),
            ("b".to_owned(), offsets(&[])),
        ]
        .into(),
    );
    vec![try_written(|out| position.encode(out).is_ok())]
}

fn record_context(bytes: &[u8]) -> Result<(), String> {
    read_back(RecordContext::decode(bytes).ok(), |context| {
        RecordContext::decode(&try_written(|out| context.encode(out).is_ok())).ok()
    })
}

/// The first byte is the version: 0 without a header, 1 to 3, and 255 for a grace buffer.
fn buffered_value(bytes: &[u8]) -> Result<(), String> {
    let Some((version, bytes)) = bytes.split_first() else {
        return Ok(());
    };
    let record = some_context();
    let read = match version {
        255 => BufferedValue::decode_grace(bytes),
        0 => BufferedValue::decode(None, bytes, &record, Some(b"prior")),
        version => BufferedValue::decode(Some(&[*version]), bytes, &record, Some(b"prior")),
    };
    read_back(read.ok(), |value| {
        BufferedValue::decode_grace(&try_written(|out| value.encode(out).is_ok())).ok()
    })
}

fn buffered_value_seeds() -> Vec<Vec<u8>> {
    let value = |prior: Option<&[u8]>| BufferedValue {
        context: some_context(),
        prior: prior.map(<[u8]>::to_vec),
        old: Some(b"old".to_vec()),
        new: Some(b"new".to_vec()),
        time_ms: 9,
    };
    let version = |version: u8, bytes: &[u8]| [&[version], bytes].concat();
    let v3 = [value(None), value(Some(b"old"))].map(|value| try_written(|out| value.encode(out).is_ok()));
    let sized = |bytes: &[u8]| [&(bytes.len() as u32).to_be_bytes()[..], bytes].concat();
    let pair = [sized(b"old"), sized(b"new")].concat();
    let (time, context) = (
        9_i64.to_be_bytes(),
        try_written(|out| some_context().encode(out).is_ok()),
    );
    let mut seeds: Vec<Vec<u8>> = v3
        .iter()
        .flat_map(|bytes| [version(3, bytes), version(255, bytes)])
        .collect();
    seeds.push(version(0, &[&time[..], &pair].concat()));
    seeds.push(version(1, &[&time[..], &context, &sized(&pair)].concat()));
    seeds.push(version(
        2,
        &[&context[..], &sized(&pair), &sized(b"prior"), &time].concat(),
    ));
    seeds
}

fn packed_headers(bytes: &[u8]) -> Result<(), String> {
    let (mut again, mut headers) = (Vec::new(), HeaderIter::new(bytes));
    for (name, value) in headers.by_ref() {
        law(append(&mut again, name, value), "a header that was read can be written")?;
    }
    law(headers.next().is_none(), "what has ended has ended")?;
    law(bytes.starts_with(&again), "headers are written as they were read")
}

fn packed_headers_seeds() -> Vec<Vec<u8>> {
    let mut packed = Vec::new();
    for (name, value) in [("trace", Some(&b"x"[..])), ("null", None)] {
        append(&mut packed, name, value);
    }
    vec![packed]
}

fn window_layout() -> WindowLayout<String> {
    WindowLayout::new(Arc::new(Utf8), 60_000)
}

fn window_store_key(bytes: &[u8]) -> Result<(), String> {
    match window_layout().decode("topic", bytes) {
        Ok(key) => law(
            try_written(|out| window_layout().encode("topic", &key, out).is_ok()) == bytes,
            "a window store's key is written as it was read",
        ),
        Err(_) => Ok(()),
    }
}

fn window_store_key_seeds() -> Vec<Vec<u8>> {
    let key = Windowed::new("key".to_owned(), Window::of_size(120_000, 60_000));
    vec![try_written(|out| window_layout().encode("topic", &key, out).is_ok())]
}

fn traceparent(bytes: &[u8]) -> Result<(), String> {
    let parse = crate::trace::TraceContext::parse;
    read_back(parse(bytes), |context| parse(context.to_string().as_bytes()))
}

fn task_id(bytes: &[u8]) -> Result<(), String> {
    let id = std::str::from_utf8(bytes).ok().and_then(TaskId::parse);
    // The global task is formatted by name, not as a number.
    read_back(id.filter(|id| *id != GLOBAL_TASK), |id| TaskId::parse(&id.to_string()))
}

/// Parses a `.properties` file.
fn properties(bytes: &[u8]) -> Result<(), String> {
    let properties = crate::config::Properties::new().file("file", bytes);
    match properties.and_then(|properties| StreamsConfig::new("", "").with(&properties)) {
        Ok(config) => law(config.validate().is_ok(), "a configuration that was read is valid"),
        Err(error) => law(!error.to_string().is_empty(), "an error says what is wrong"),
    }
}

fn some_group() -> SavedGroup {
    let offset = GroupOffset {
        topic: "usage".to_owned(),
        partition: 3,
        offset: 258,
        leader_epoch: 1,
        metadata: "Av//////////".to_owned(),
    };
    SavedGroup::new("billing", vec!["0 reads usage".to_owned()], vec![offset])
}

/// Decodes the file left by an interrupted upgrade.
fn saved_group(bytes: &[u8]) -> Result<(), String> {
    let Ok(text) = std::str::from_utf8(bytes) else {
        return Ok(());
    };
    let read = |text: &str| SavedGroup::parse(text, "billing").ok();
    read_back(read(text), |saved| read(&saved.to_text()))
}

fn properties_seeds() -> Vec<Vec<u8>> {
    let required = "application.id=billing\nbootstrap.servers=localhost:9092\n";
    let more = "num.stream.threads=2\nprocessing.guarantee=exactly_once_v2\nproducer.linger.ms=5\n\
                topic.segment.bytes=1048576\nmain.consumer.max.poll.records=10\nclient.tag.zone=a\n";
    vec![
        required.into(),
        format!("{required}{more}").into(),
        b"num.stream.thread=2\n".to_vec(),
    ]
}
