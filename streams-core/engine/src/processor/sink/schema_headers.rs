//! Removes the schema ids that a result has inherited from its input's headers.
//!
//! Confluent's deserializers prefer such a header to the id in the bytes, and would decode a result with its input's schema.

use crate::Headers;
use crate::processor::RecordContext;

const KEY_HEADER: &str = "__key_schema_id";
const VALUE_HEADER: &str = "__value_schema_id";

/// Whether the serdes of a sink can copy a source's bytes. Any other serde encodes its own form of the data.
#[derive(Clone, Copy)]
pub(super) struct SchemaHeaders {
    copies_key: bool,
    copies_value: bool,
}

impl SchemaHeaders {
    pub(super) fn new(key_format: &str, value_format: &str) -> Self {
        let copies = |format| matches!(format, "bytes" | "string");
        SchemaHeaders {
            copies_key: copies(key_format),
            copies_value: copies(value_format),
        }
    }

    /// Returns `headers` without the ids that no longer describe the key or the value, or `None` if it has no such id.
    #[inline(never)]
    pub(super) fn without_stale(
        self,
        headers: &Headers,
        source: &RecordContext,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
    ) -> Option<Headers> {
        // An id that differs from the source's was set by the application.
        let is_inherited = |name| {
            headers
                .last(name)
                .is_some_and(|own| source.headers.last(name) == Some(own))
        };
        let raw = source.raw.as_ref();
        let mut fresh = None;
        if is_inherited(KEY_HEADER) && !(self.copies_key && raw.is_some_and(|(batch, at)| batch.key(*at) == key)) {
            fresh.get_or_insert_with(|| headers.clone()).remove(KEY_HEADER);
        }
        if is_inherited(VALUE_HEADER)
            && !(self.copies_value && raw.is_some_and(|(batch, at)| batch.value(*at) == value))
        {
            fresh.get_or_insert_with(|| headers.clone()).remove(VALUE_HEADER);
        }
        fresh
    }
}
