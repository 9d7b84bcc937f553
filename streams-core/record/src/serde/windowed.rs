//! Windowed keys on topics (`TimeWindowedSerializer`, `SessionWindowedSerializer`).

use super::primitives::{convert_error, null_of};
use super::{DefaultSerde, Serde, SerdeError};
use crate::WindowEnds;
use crate::windowed::{Window, Windowed};

/// A serde for time-windowed keys: the key's bytes, then the window start (8 bytes, ms since the Unix epoch).
///
/// The end is not written, so a reader needs the window size. Without one, as in the default serde of `Windowed<K>`,
/// the end is read as `i64::MAX`, as in Java. The serde that a windowed aggregation passes to its table has the size.
///
/// ```
/// use streams_core::serde::{DefaultSerde, Serde, TimeWindowed, Utf8};
/// use streams_core::{Window, Windowed};
/// let bytes = b"ann\x00\x00\x00\x00\x00\x00\xea\x60";
/// let sized: Windowed<String> = TimeWindowed::of_size(Utf8, 60_000).deserialize("counts", Some(bytes))?;
/// assert_eq!(sized.window, Window::new(60_000, 120_000));
/// let open = Windowed::<String>::shared().deserialize("counts", Some(bytes))?;
/// assert_eq!(open.window, Window::new(60_000, i64::MAX));
/// # Ok::<(), streams_core::SerdeError>(())
/// ```
///
/// Java counterpart: `WindowedSerdes.timeWindowedSerdeFrom`.
#[derive(Clone, Copy, Debug)]
pub struct TimeWindowed<S> {
    inner: S,
    /// `None` = not known.
    ends: Option<WindowEnds>,
}

impl<S> TimeWindowed<S> {
    /// Creates a serde for keys of `inner` in windows of `size_ms`.
    pub fn of_size(inner: S, size_ms: i64) -> Self {
        with_window_ends(inner, WindowEnds::Size(size_ms))
    }
}

/// Creates a serde for keys of `inner` that computes window ends with `ends`.
pub fn with_window_ends<S>(inner: S, ends: WindowEnds) -> TimeWindowed<S> {
    TimeWindowed {
        inner,
        ends: Some(ends),
    }
}

impl<S: Default> Default for TimeWindowed<S> {
    /// Creates a serde without a window size, which reads ends as `i64::MAX`.
    fn default() -> Self {
        TimeWindowed {
            inner: S::default(),
            ends: None,
        }
    }
}

impl<K, S: Serde<K>> Serde<Windowed<K>> for TimeWindowed<S> {
    fn serialize(&self, topic: &str, value: &Windowed<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let present = self.inner.serialize(topic, &value.key, out)?;
        if present {
            out.extend_from_slice(&value.window.start_ms.to_be_bytes());
        }
        Ok(present)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Windowed<K>, SerdeError> {
        let (key, start) = bytes
            .ok_or_else(null_of::<Windowed<K>>)?
            .split_last_chunk()
            .ok_or_else(|| convert_error::<Windowed<K>>("a time-windowed key must end with the 8-byte window start"))?;
        let start_ms = i64::from_be_bytes(*start);
        let open = Window::new(start_ms, i64::MAX);
        let window = self.ends.map_or(open, |ends| ends.window_of_key(key, start_ms));
        Ok(Windowed::new(self.inner.deserialize(topic, Some(key))?, window))
    }

    fn is_null(&self, value: &Windowed<K>) -> bool {
        self.inner.is_null(&value.key)
    }

    fn partition_bytes<'b>(&self, serialized: &'b [u8]) -> &'b [u8] {
        serialized
            .split_last_chunk::<8>()
            .map_or(serialized, |(key, _)| self.inner.partition_bytes(key))
    }

    fn field_names(&self) -> Vec<String> {
        self.inner.field_names()
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let (key, start) = bytes.split_last_chunk()?;
        let start_ms = i64::from_be_bytes(*start);
        let end_ms = self.ends.map(|ends| ends.window_of_key(key, start_ms).end_ms);
        let (key, end_ms) = (self.inner.to_json(topic, key)?, serde_json::Value::from(end_ms));
        Some(format!(r#"{{"key":{key},"start_ms":{start_ms},"end_ms":{end_ms}}}"#))
    }

    fn format(&self) -> String {
        format!("time-windowed({})", self.inner.format())
    }
}

/// A serde for session-windowed keys: the key's bytes, then the session's end and start (8 bytes each, ms).
#[derive(Clone, Copy, Debug, Default)]
pub struct SessionWindowed<S>(
    /// The serde of the key.
    pub S,
);

impl<K, S: Serde<K>> Serde<Windowed<K>> for SessionWindowed<S> {
    fn serialize(&self, topic: &str, value: &Windowed<K>, out: &mut Vec<u8>) -> Result<bool, SerdeError> {
        let present = self.0.serialize(topic, &value.key, out)?;
        if present {
            out.extend_from_slice(&value.window.end_ms.to_be_bytes());
            out.extend_from_slice(&value.window.start_ms.to_be_bytes());
        }
        Ok(present)
    }

    fn deserialize(&self, topic: &str, bytes: Option<&[u8]>) -> Result<Windowed<K>, SerdeError> {
        let (key, end, start) = bytes
            .ok_or_else(null_of::<Windowed<K>>)?
            .split_last_chunk()
            .and_then(|(rest, start)| rest.split_last_chunk().map(|(key, end)| (key, end, start)))
            .ok_or_else(|| {
                convert_error::<Windowed<K>>("a session-windowed key must end with the window end and start (16 bytes)")
            })?;
        let key = self.0.deserialize(topic, Some(key))?;
        Ok(Windowed::new(
            key,
            Window::new(i64::from_be_bytes(*start), i64::from_be_bytes(*end)),
        ))
    }

    fn is_null(&self, value: &Windowed<K>) -> bool {
        self.0.is_null(&value.key)
    }

    fn partition_bytes<'b>(&self, serialized: &'b [u8]) -> &'b [u8] {
        serialized
            .split_last_chunk::<16>()
            .map_or(serialized, |(key, _)| self.0.partition_bytes(key))
    }

    fn field_names(&self) -> Vec<String> {
        self.0.field_names()
    }

    fn to_json(&self, topic: &str, bytes: &[u8]) -> Option<String> {
        let (rest, start) = bytes.split_last_chunk()?;
        let (key, end) = rest.split_last_chunk()?;
        let (key, start_ms, end_ms) = (
            self.0.to_json(topic, key)?,
            i64::from_be_bytes(*start),
            i64::from_be_bytes(*end),
        );
        Some(format!(r#"{{"key":{key},"start_ms":{start_ms},"end_ms":{end_ms}}}"#))
    }

    fn format(&self) -> String {
        format!("session-windowed({})", self.0.format())
    }
}

/// `Windowed<K>` defaults to time windows of unknown size. Session keys need the lossless [`SessionWindowed`]. The DSL
/// propagates the right serde from the aggregation.
impl<K: DefaultSerde> DefaultSerde for Windowed<K> {
    type Serde = TimeWindowed<K::Serde>;
}
