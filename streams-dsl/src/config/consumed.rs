//! How a topic is read.

use std::sync::Arc;

use streams_core::processor::{ExtractingSource, RecordTimes, Timestamps, TryExtractor, TypedSource};
use streams_core::serde::{DefaultSerde, Serde, SharedSerde};
use streams_core::topology::AutoOffsetReset;
use streams_core::{BoxError, Headers, Record};

/// Settings for reading a topic: serdes, event times, the start offset and the node's name.
///
/// ```
/// use streams_dsl::{Consumed, StreamsBuilder};
/// let builder = StreamsBuilder::new();
/// // Event time is the value itself, in milliseconds since the Unix epoch.
/// builder.stream_with("times", Consumed::<String, i64>::named("times-source").timestamps_by(|_key, value, _times| *value));
/// assert!(builder.build()?.describe().contains("times-source"));
/// # Ok::<(), streams_dsl::TopologyError>(())
/// ```
///
/// Java counterpart: `Consumed`.
pub struct Consumed<K, V> {
    pub(crate) name: Option<String>,
    pub(crate) key: SharedSerde<K>,
    pub(crate) value: SharedSerde<V>,
    pub(crate) timestamps: Timestamps<K, V>,
    pub(crate) try_extractor: Option<TryExtractor<K, V>>,
    pub(crate) reset: AutoOffsetReset,
}

impl<K: DefaultSerde, V: DefaultSerde> Default for Consumed<K, V> {
    fn default() -> Self {
        Consumed {
            name: None,
            key: K::shared(),
            value: V::shared(),
            timestamps: Timestamps::FailOnInvalid,
            try_extractor: None,
            reset: AutoOffsetReset::Configured,
        }
    }
}

impl<K: 'static, V: 'static> Consumed<K, V> {
    /// Uses these serdes.
    #[must_use]
    pub fn with(key: impl Serde<K>, value: impl Serde<V>) -> Self {
        let (key, value): (SharedSerde<K>, SharedSerde<V>) = (Arc::new(key), Arc::new(value));
        Consumed {
            name: None,
            key,
            value,
            timestamps: Timestamps::FailOnInvalid,
            try_extractor: None,
            reset: AutoOffsetReset::Configured,
        }
    }

    /// Uses the types' default serdes and names the node. A table's nodes are `NAME-source` and `NAME`.
    #[must_use]
    pub fn named(name: &str) -> Self
    where
        K: DefaultSerde,
        V: DefaultSerde,
    {
        Self::default().with_name(name)
    }

    /// Names the node.
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self
    }

    /// Sets how event times are obtained. The default is the record's timestamp, and a negative one stops the thread.
    #[must_use]
    pub fn timestamps(mut self, timestamps: Timestamps<K, V>) -> Self {
        (self.timestamps, self.try_extractor) = (timestamps, None);
        self
    }

    /// Extracts the event time (milliseconds since the Unix epoch) from the key or value. If the result is negative,
    /// the record is [dropped](crate#dropped-records). A table's tombstones have no value, so they keep the record's
    /// timestamp. Java: a custom `TimestampExtractor`.
    #[must_use]
    pub fn timestamps_by(self, extractor: impl Fn(&K, &V, RecordTimes) -> i64 + Send + Sync + 'static) -> Self {
        self.timestamps(Timestamps::Extracted(Arc::new(extractor)))
    }

    /// Like [`timestamps_by`](Self::timestamps_by), with an extractor that can fail. The record then goes to
    /// [`bad_records`](crate::KStream::bad_records), or else to the processing handler and the dead-letter topic.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let consumed = Consumed::<String, String>::default().try_timestamps_by(|_key, text, _times| text.parse::<i64>());
    ///     let times = b.stream_with("times", consumed);
    ///     times.to("good");
    ///     times.bad_records().to("bad");
    /// })
    /// .pipe("times", [("a", "17", at(0)), ("b", "noon", at(1))])
    /// .gives("good", [("a", "17", at(17))])
    /// .gives("bad", [("b", "noon", at(1))]);
    /// ```
    #[must_use]
    pub fn try_timestamps_by<E: Into<BoxError>>(
        self,
        extractor: impl Fn(&K, &V, RecordTimes) -> Result<i64, E> + Send + Sync + 'static,
    ) -> Self {
        self.try_extractor(Arc::new(move |key, value, _, times| {
            extractor(key, value, times).map_err(Into::into)
        }))
    }

    /// Like [`try_timestamps_by`](Self::try_timestamps_by), for an extractor that needs the headers. The record has its
    /// Kafka timestamp.
    #[must_use]
    pub fn try_timestamps_by_record<E: Into<BoxError>>(
        self,
        extractor: impl Fn(&Record<'_, K, V>) -> Result<i64, E> + Send + Sync + 'static,
    ) -> Self {
        self.try_extractor(Arc::new(move |key, value, headers, times| {
            extractor(&Record::new(key, value, times.record_ms).with_headers(headers)).map_err(Into::into)
        }))
    }

    fn try_extractor(self, extractor: TryExtractor<K, V>) -> Self {
        Consumed {
            try_extractor: Some(Arc::clone(&extractor)),
            ..self.timestamps_by(move |key, value, times| extractor(key, value, Headers::empty(), times).unwrap_or(-1))
        }
    }

    /// Sets where to start if the group's offset is missing or out of range. The default is the application's setting.
    /// Java: `withOffsetResetPolicy`.
    ///
    /// # Example
    /// ```
    /// use streams_dsl::prelude::*;
    /// let last_day = Consumed::<String, i64>::default().reset(AutoOffsetReset::ByDuration(24 * HOUR));
    /// let builder = StreamsBuilder::new();
    /// builder.stream_with("usage", last_day).to("copy");
    /// builder.build()?;
    /// # Ok::<(), TopologyError>(())
    /// ```
    #[must_use]
    pub fn reset(mut self, reset: AutoOffsetReset) -> Self {
        self.reset = reset;
        self
    }

    pub(crate) fn source(&self) -> Arc<ExtractingSource<K, V>> {
        let (key, value) = (Arc::clone(&self.key), Arc::clone(&self.value));
        Arc::new(ExtractingSource {
            source: TypedSource {
                key,
                value,
                timestamps: self.timestamps.clone(),
            },
            try_extractor: self.try_extractor.clone(),
            is_effective: false,
        })
    }
}
