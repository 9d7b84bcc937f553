//! Admin requests, each with a timeout. They work on any client, so a consumer can list offsets.

mod handles;

use std::ffi::{CString, c_char};

pub(crate) use handles::Configured;
use handles::{ConfigResource, DeleteTopic, NewTopic, Request};

use super::client::Client;
use super::error::{self, NativeError, code, text};
use super::list::{ListEntry, OFFSET_INVALID, PartitionList, c_string, read_element, read_list};
use super::sys::{self, b};

/// The source of a value that is set on the topic. Higher numbers are broker settings and defaults; 0 is unknown.
const SOURCE_TOPIC: i32 = b::rd_kafka_ConfigSource_t::RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG as i32;

/// The result for one topic or partition in a response.
pub(crate) type PerItem<T> = (String, Result<T, NativeError>);

/// A topic to create. A negative partition count or replication factor uses the broker's default.
pub(crate) struct TopicSpec<'a> {
    pub(crate) name: &'a str,
    pub(crate) partitions: i32,
    pub(crate) replication_factor: i32,
    pub(crate) configs: &'a [(String, String)],
}

/// A broker's description of a topic.
#[derive(Clone, Debug)]
pub(crate) struct DescribedTopic {
    pub(crate) topic_id: [u8; 16],
    pub(crate) partitions: i32,
    pub(crate) internal: bool,
    /// The numbers of assigned and in-sync replicas of each partition, in the broker's order.
    pub(crate) replicas: Vec<(usize, usize)>,
    /// The codes of the operations that this client may perform on the topic. Empty unless requested.
    pub(crate) authorized: Vec<i32>,
}

/// One topic config. `is_default` means that it is not set on the topic itself.
#[derive(Clone, Debug)]
pub(crate) struct ConfigEntry {
    pub(crate) name: String,
    pub(crate) value: Option<String>,
    pub(crate) is_default: bool,
}

pub(crate) fn create_topics(
    client: &Client,
    specs: &[TopicSpec<'_>],
    validate_only: bool,
    timeout_ms: i32,
) -> Result<Vec<PerItem<()>>, NativeError> {
    let made = specs.iter().map(NewTopic::new).collect::<Result<Vec<_>, _>>()?;
    let mut topics: Vec<_> = made.iter().map(|topic| topic.0.as_ptr()).collect();
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_CREATETOPICS,
        timeout_ms,
    )?;
    // The timeout includes the broker's wait for the topics to propagate.
    request.set_operation_timeout(timeout_ms)?;
    request.set_validate_only(validate_only)?;
    // SAFETY: all handles are alive during the call, which copies the specifications.
    unsafe {
        b::rd_kafka_CreateTopics(
            client.as_ptr(),
            topics.as_mut_ptr(),
            topics.len(),
            request.options(),
            request.queue(),
        );
    }
    let event = request.wait()?;
    // SAFETY: the request's queue gets only this response, and `wait` has ruled out an error, so the result is not
    // null. The result, its array of `count` items and the items belong to `event`, which is dropped after they are
    // copied.
    unsafe {
        let result = b::rd_kafka_event_CreateTopics_result(event.0.as_ptr());
        let mut count = 0;
        let topics = b::rd_kafka_CreateTopics_result_topics(result, &raw mut count);
        Ok((0..count).map(|index| topic_result(*topics.add(index))).collect())
    }
}

pub(crate) fn delete_topics(client: &Client, names: &[&str], timeout_ms: i32) -> Result<Vec<PerItem<()>>, NativeError> {
    let made = names
        .iter()
        .map(|name| DeleteTopic::new(name))
        .collect::<Result<Vec<_>, _>>()?;
    let mut topics: Vec<_> = made.iter().map(|topic| topic.0.as_ptr()).collect();
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_DELETETOPICS,
        timeout_ms,
    )?;
    request.set_operation_timeout(timeout_ms)?;
    // SAFETY: all handles are alive during the call, which copies the names.
    unsafe {
        b::rd_kafka_DeleteTopics(
            client.as_ptr(),
            topics.as_mut_ptr(),
            topics.len(),
            request.options(),
            request.queue(),
        );
    }
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_DeleteTopics_result(event.0.as_ptr());
        let mut count = 0;
        let topics = b::rd_kafka_DeleteTopics_result_topics(result, &raw mut count);
        Ok((0..count).map(|index| topic_result(*topics.add(index))).collect())
    }
}

/// # Safety
/// `result` must belong to an event that is alive.
unsafe fn topic_result(result: *const b::rd_kafka_topic_result_t) -> PerItem<()> {
    // SAFETY: the caller vouches for the result. Its strings are part of it or null, and are copied.
    unsafe {
        let name = text(b::rd_kafka_topic_result_name(result));
        let code = sys::rd_kafka_topic_result_error(result);
        let said = text(b::rd_kafka_topic_result_error_string(result));
        (name, outcome(code, said))
    }
}

fn outcome(code: i32, said: String) -> Result<(), NativeError> {
    match code {
        code::NO_ERROR => Ok(()),
        _ if said.is_empty() => Err(NativeError::from_code(code)),
        _ => Err(NativeError::new(code, said)),
    }
}

/// Describes topics. If `authorized` is set, includes the operations that this client may perform.
pub(crate) fn describe_topics(
    client: &Client,
    names: &[&str],
    authorized: bool,
    timeout_ms: i32,
) -> Result<Vec<PerItem<DescribedTopic>>, NativeError> {
    let names = names
        .iter()
        .map(|name| c_string(name))
        .collect::<Result<Vec<CString>, _>>()?;
    let mut pointers: Vec<*const c_char> = names.iter().map(|name| name.as_ptr()).collect();
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_DESCRIBETOPICS,
        timeout_ms,
    )?;
    // SAFETY: names and handles are alive; the collection copies the names and is freed right after the request.
    unsafe {
        error::take(b::rd_kafka_AdminOptions_set_include_authorized_operations(
            request.options(),
            authorized.into(),
        ))?;
        let topics = b::rd_kafka_TopicCollection_of_topic_names(pointers.as_mut_ptr(), pointers.len());
        b::rd_kafka_DescribeTopics(client.as_ptr(), topics, request.options(), request.queue());
        b::rd_kafka_TopicCollection_destroy(topics);
    }
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_DescribeTopics_result(event.0.as_ptr());
        let mut count = 0;
        let topics = b::rd_kafka_DescribeTopics_result_topics(result, &raw mut count);
        Ok((0..count).map(|index| described_topic(*topics.add(index))).collect())
    }
}

/// # Safety
/// `topic` must belong to an event that is alive.
unsafe fn described_topic(topic: *const b::rd_kafka_TopicDescription_t) -> PerItem<DescribedTopic> {
    // SAFETY: the caller vouches for the description. It owns its name, error, id, partitions and operations, which are
    // copied. The arrays are null when they are empty or were not requested; their count is not valid then.
    unsafe {
        let name = text(b::rd_kafka_TopicDescription_name(topic));
        if let Err(error) = error::peek(b::rd_kafka_TopicDescription_error(topic)) {
            return (name, Err(error));
        }
        let mut partitions = 0;
        let infos = b::rd_kafka_TopicDescription_partitions(topic, &raw mut partitions);
        let replicas = |index| {
            let (mut all, mut in_sync) = (0, 0);
            let info = *infos.add(index);
            b::rd_kafka_TopicPartitionInfo_replicas(info, &raw mut all);
            b::rd_kafka_TopicPartitionInfo_isr(info, &raw mut in_sync);
            (all, in_sync)
        };
        let replicas = match infos.is_null() {
            true => Vec::new(),
            false => (0..partitions).map(replicas).collect(),
        };
        let id = b::rd_kafka_TopicDescription_topic_id(topic);
        let mut topic_id = [0; 16];
        if !id.is_null() {
            let bits = (
                b::rd_kafka_Uuid_most_significant_bits(id),
                b::rd_kafka_Uuid_least_significant_bits(id),
            );
            let (high, low) = topic_id.split_at_mut(8);
            high.copy_from_slice(&bits.0.to_be_bytes());
            low.copy_from_slice(&bits.1.to_be_bytes());
        }
        let partitions = i32::try_from(partitions).unwrap_or(i32::MAX);
        let internal = b::rd_kafka_TopicDescription_is_internal(topic) != 0;
        let mut count = 0;
        let operations = b::rd_kafka_TopicDescription_authorized_operations(topic, &raw mut count);
        // Read as integers, because a newer broker may return an operation that the enum lacks.
        let operation = |index| *operations.cast::<i32>().add(index);
        let authorized = match operations.is_null() {
            true => Vec::new(),
            false => (0..count).map(operation).collect(),
        };
        (
            name,
            Ok(DescribedTopic {
                topic_id,
                partitions,
                internal,
                replicas,
                authorized,
            }),
        )
    }
}

pub(crate) fn describe_configs(
    client: &Client,
    of: Configured,
    names: &[&str],
    timeout_ms: i32,
) -> Result<Vec<PerItem<Vec<ConfigEntry>>>, NativeError> {
    let made = names
        .iter()
        .map(|name| ConfigResource::new(of, name))
        .collect::<Result<Vec<_>, _>>()?;
    let mut resources: Vec<_> = made.iter().map(|resource| resource.0.as_ptr()).collect();
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS,
        timeout_ms,
    )?;
    let (array, count) = (resources.as_mut_ptr(), resources.len());
    // SAFETY: all handles are alive during the call, which copies the resources.
    unsafe { b::rd_kafka_DescribeConfigs(client.as_ptr(), array, count, request.options(), request.queue()) };
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_DescribeConfigs_result(event.0.as_ptr());
        let mut count = 0;
        let resources = b::rd_kafka_DescribeConfigs_result_resources(result, &raw mut count);
        Ok((0..count)
            .map(|index| described_configs(of, *resources.add(index)))
            .collect())
    }
}

/// Sets configs of a topic and keeps its other configs (`IncrementalAlterConfigs`).
pub(crate) fn set_topic_configs(
    client: &Client,
    topic: &str,
    configs: &[(String, String)],
    timeout_ms: i32,
) -> Result<(), NativeError> {
    let resource = ConfigResource::new(Configured::Topic, topic)?;
    for (name, value) in configs {
        let (name, value) = (c_string(name)?, c_string(value)?);
        let set = b::rd_kafka_AlterConfigOpType_t::RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET;
        // SAFETY: the resource and the strings are alive during the call, which copies the strings. The error is ours.
        unsafe {
            error::take(b::rd_kafka_ConfigResource_add_incremental_config(
                resource.0.as_ptr(),
                name.as_ptr(),
                set,
                value.as_ptr(),
            ))?;
        }
    }
    let operation = b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_INCREMENTALALTERCONFIGS;
    let request = Request::new(client, operation, timeout_ms)?;
    let mut resources = [resource.0.as_ptr()];
    let (array, count) = (resources.as_mut_ptr(), resources.len());
    // SAFETY: all handles are alive during the call, which copies the resource.
    unsafe { b::rd_kafka_IncrementalAlterConfigs(client.as_ptr(), array, count, request.options(), request.queue()) };
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_IncrementalAlterConfigs_result(event.0.as_ptr());
        let mut count = 0;
        let resources = b::rd_kafka_IncrementalAlterConfigs_result_resources(result, &raw mut count);
        (0..count).try_for_each(|index| {
            let resource = *resources.add(index);
            let message = text(b::rd_kafka_ConfigResource_error_string(resource));
            outcome(sys::rd_kafka_ConfigResource_error(resource), message)
        })
    }
}

/// # Safety
/// `resource` must belong to an event that is alive.
unsafe fn described_configs(
    of: Configured,
    resource: *const b::rd_kafka_ConfigResource_t,
) -> PerItem<Vec<ConfigEntry>> {
    // SAFETY: the caller vouches for the resource. It owns its strings and its `count` entries, which are copied.
    unsafe {
        let name = text(b::rd_kafka_ConfigResource_name(resource));
        let code = sys::rd_kafka_ConfigResource_error(resource);
        if let Err(error) = outcome(code, text(b::rd_kafka_ConfigResource_error_string(resource))) {
            return (name, Err(error));
        }
        let mut count = 0;
        let entries = b::rd_kafka_ConfigResource_configs(resource, &raw mut count);
        let entries = (0..count).map(|index| {
            let entry = *entries.add(index);
            let value = b::rd_kafka_ConfigEntry_value(entry);
            // librdkafka's own flag is false for a value that a topic inherits from the brokers' configuration.
            let inherited = of == Configured::Topic && sys::rd_kafka_ConfigEntry_source(entry) > SOURCE_TOPIC;
            ConfigEntry {
                name: text(b::rd_kafka_ConfigEntry_name(entry)),
                value: (!value.is_null()).then(|| text(value)),
                is_default: inherited || b::rd_kafka_ConfigEntry_is_default(entry) != 0,
            }
        });
        (name, Ok(entries.collect()))
    }
}

/// Deletes the records below the offsets in `before`. Returns the new log start offsets.
pub(crate) fn delete_records(
    client: &Client,
    before: &PartitionList,
    timeout_ms: i32,
) -> Result<Vec<ListEntry>, NativeError> {
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_DELETERECORDS,
        timeout_ms,
    )?;
    request.set_operation_timeout(timeout_ms)?;
    // SAFETY: list and handles are alive; the request copies the list and is freed right after sending.
    unsafe {
        let mut records = b::rd_kafka_DeleteRecords_new(before.as_ptr());
        b::rd_kafka_DeleteRecords(client.as_ptr(), &raw mut records, 1, request.options(), request.queue());
        b::rd_kafka_DeleteRecords_destroy(records);
    }
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_DeleteRecords_result(event.0.as_ptr());
        Ok(read_list(b::rd_kafka_DeleteRecords_result_offsets(result)))
    }
}

/// Turns a missing offset into an error. If a leader does not respond, librdkafka returns its partitions with neither
/// an offset nor an error (`rd_kafka_ListOffsets_response_merge`), which would look like an empty log.
fn require_offset(mut entry: ListEntry) -> ListEntry {
    if entry.code == code::NO_ERROR && entry.offset == OFFSET_INVALID {
        entry.code = code::OFFSET_NOT_AVAILABLE;
    }
    entry
}

/// Lists offsets. In `specs`, -2 requests the log start offset, -1 the end offset, and a value ≥ 0 the first record
/// with at least that timestamp.
pub(crate) fn list_offsets(
    client: &Client,
    specs: &PartitionList,
    read_committed: bool,
    timeout_ms: i32,
) -> Result<Vec<ListEntry>, NativeError> {
    use b::rd_kafka_IsolationLevel_t as I;
    let request = Request::new(
        client,
        b::rd_kafka_admin_op_t::RD_KAFKA_ADMIN_OP_LISTOFFSETS,
        timeout_ms,
    )?;
    let isolation = if read_committed {
        I::RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED
    } else {
        I::RD_KAFKA_ISOLATION_LEVEL_READ_UNCOMMITTED
    };
    // SAFETY: list and handles are alive during the calls; the request copies the list.
    unsafe {
        error::take(b::rd_kafka_AdminOptions_set_isolation_level(
            request.options(),
            isolation,
        ))?;
        b::rd_kafka_ListOffsets(client.as_ptr(), specs.as_ptr(), request.options(), request.queue());
    }
    let event = request.wait()?;
    // SAFETY: as in `create_topics`.
    unsafe {
        let result = b::rd_kafka_event_ListOffsets_result(event.0.as_ptr());
        let mut count = 0;
        let infos = b::rd_kafka_ListOffsets_result_infos(result, &raw mut count);
        let entry = |index| read_element(b::rd_kafka_ListOffsetsResultInfo_topic_partition(*infos.add(index)));
        Ok((0..count).map(entry).map(require_offset).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_offset_is_an_error_but_no_match_is_not() {
        let code_of = |offset, code| {
            let entry = ListEntry {
                topic: "changelog".to_owned(),
                partition: 0,
                offset,
                leader_epoch: -1,
                metadata: None,
                code,
            };
            require_offset(entry).code
        };
        assert_eq!(code_of(OFFSET_INVALID, code::NO_ERROR), code::OFFSET_NOT_AVAILABLE);
        assert_eq!(code_of(OFFSET_INVALID, code::NOT_LEADER), code::NOT_LEADER);
        // No record matches the requested timestamp.
        assert_eq!(code_of(-1, code::NO_ERROR), code::NO_ERROR);
        assert_eq!(code_of(0, code::NO_ERROR), code::NO_ERROR);
    }
}
