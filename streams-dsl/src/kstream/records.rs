//! Steps whose closures can read and write the entire record, including its event time and headers.
//!
//! Java offers this only through `process` and `processValues`.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, operator, without_value};
use streams_core::{Headers, ProcessResult, Record};

use super::{KStream, Keys};
use crate::graph::Processor;
use crate::names::NameKind;
use crate::node::{Parts, factory};

/// An output record of a step: key, value, event time and headers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewRecord<K, V> {
    /// The key.
    pub key: K,
    /// The value.
    pub value: V,
    /// The event time in milliseconds since the Unix epoch. A negative value fails the step.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: Headers,
}

impl<K, V> NewRecord<K, V> {
    /// Creates a record with the event time and headers of `record`.
    #[must_use]
    pub fn after<K0, V0>(record: &Record<'_, K0, V0>, key: K, value: V) -> Self {
        NewRecord {
            key,
            value,
            timestamp_ms: record.timestamp_ms,
            headers: record.headers.clone(),
        }
    }
}

/// The event time and headers of a record, which a step can change independently of its key and value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RecordMeta {
    /// The event time in milliseconds since the Unix epoch. A negative value fails the step.
    pub timestamp_ms: i64,
    /// The headers.
    pub headers: Headers,
}

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Filters like [`filter`](Self::filter), but passes the entire record to `keep`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("in").filter_record(|record| record.timestamp_ms >= 10).to("out"))
    ///     .pipe("in", [("a", 1, at(9)), ("a", 2, at(10))])
    ///     .gives("out", [("a", 2, at(10))]);
    /// ```
    #[must_use]
    pub fn filter_record(&self, keep: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> {
        self.pass_step(NameKind::Filter, keep)
    }

    /// Returns a stream of the records for which `drop`, given the entire record, returns `false`.
    #[must_use]
    pub fn filter_not_record(&self, drop: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static) -> KStream<K, V> {
        self.filter_record(move |record| !drop(record))
    }

    /// Calls `look` like [`peek`](Self::peek), but with the entire record.
    pub fn peek_record(&self, look: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> KStream<K, V> {
        self.pass_step(NameKind::Peek, move |record| {
            look(record);
            true
        })
    }

    /// Calls `action` like [`for_each`](Self::for_each), but with the entire record.
    pub fn for_each_record(&self, action: impl Fn(&Record<'_, K, V>) + Send + Sync + 'static) -> crate::Step {
        let action = Arc::new(action);
        let factory = factory::<K, V, K, V, _>(move |parts| {
            let action = Arc::clone(&action);
            let keep = move |record: &Record<'_, K, V>| {
                action(record);
                false
            };
            Pass { parts, keep }
        });
        self.terminal(NameKind::ForEach, None, Processor::stateless(factory))
    }

    /// Maps values like [`map_values`](Self::map_values), but passes the entire record to `map`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("in").map_values_record(|record| record.value + record.timestamp_ms).to("out"))
    ///     .pipe("in", [("a", 1, at(9))])
    ///     .gives("out", [("a", 10, at(9))]);
    /// ```
    #[must_use]
    pub fn map_values_record<V2: 'static>(
        &self,
        map: impl Fn(&Record<'_, K, V>) -> V2 + Send + Sync + 'static,
    ) -> KStream<K, V2> {
        self.values_step(NameKind::MapValues, move |record| Some(map(record)))
    }

    /// Maps values like [`flat_map_values`](Self::flat_map_values), but passes the entire record to `map`.
    #[must_use]
    pub fn flat_map_values_record<V2: 'static, I>(
        &self,
        map: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        I: IntoIterator<Item = V2> + 'static,
    {
        self.values_step(NameKind::FlatMapValues, map)
    }

    /// Selects a key like [`select_key`](Self::select_key), but passes the entire record to `select`.
    #[must_use]
    pub fn select_key_record<K2: 'static>(
        &self,
        select: impl Fn(&Record<'_, K, V>) -> K2 + Send + Sync + 'static,
    ) -> KStream<K2, V> {
        let select = Arc::new(select);
        let factory = factory::<K, V, K2, V, _>(move |parts| SelectKey {
            parts,
            select: Arc::clone(&select),
        });
        self.step(NameKind::SelectKey, factory, Keys::Changed, self.value.clone())
    }

    /// Maps like [`map`](Self::map), but the closure takes and returns an entire record.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let stream = b.stream::<String, i64>("in");
    ///     stream.map_record(|record| NewRecord { timestamp_ms: *record.value, ..NewRecord::after(record, *record.value, record.key.clone()) }).to("out")
    /// })
    /// .pipe("in", [("a", 7, at(9))])
    /// .gives("out", [(7, "a", at(7))]);
    /// ```
    #[must_use]
    pub fn map_record<K2: 'static, V2: 'static>(
        &self,
        map: impl Fn(&Record<'_, K, V>) -> NewRecord<K2, V2> + Send + Sync + 'static,
    ) -> KStream<K2, V2> {
        self.records_step(NameKind::Map, move |record| Some(map(record)))
    }

    /// Maps like [`flat_map`](Self::flat_map), but the closure takes and returns entire records.
    #[must_use]
    pub fn flat_map_record<K2: 'static, V2: 'static, I>(
        &self,
        map: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static,
    ) -> KStream<K2, V2>
    where
        I: IntoIterator<Item = NewRecord<K2, V2>> + 'static,
    {
        self.records_step(NameKind::FlatMap, map)
    }

    /// Updates each record's event time and headers, and keeps its key, value and partition. Sibling steps see the
    /// original record.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let stamped = b.stream::<String, i64>("in").update_meta(|record, meta| {
    ///         meta.timestamp_ms = *record.value;
    ///         meta.headers.add("unit", Some(b"ms"));
    ///     });
    ///     stamped.to("out")
    /// })
    /// .pipe("in", [("a", 7, at(9))])
    /// .gives("out", [("a", 7, at(7))]);
    /// ```
    #[must_use]
    pub fn update_meta(
        &self,
        update: impl Fn(&Record<'_, K, V>, &mut RecordMeta) + Send + Sync + 'static,
    ) -> KStream<K, V> {
        let update = Arc::new(update);
        let factory = factory::<K, V, K, V, _>(move |parts| UpdateMeta {
            parts,
            update: Arc::clone(&update),
        });
        self.step(
            NameKind::ProcessValues,
            factory,
            Keys::Kept(self.key.clone()),
            self.value.clone(),
        )
    }

    fn pass_step(
        &self,
        step: NameKind,
        keep: impl Fn(&Record<'_, K, V>) -> bool + Send + Sync + 'static,
    ) -> KStream<K, V> {
        let keep = Arc::new(keep);
        let factory = factory::<K, V, K, V, _>(move |parts| {
            let keep = Arc::clone(&keep);
            Pass {
                parts,
                keep: move |record: &Record<'_, K, V>| keep(record),
            }
        });
        self.step(step, factory, Keys::Kept(self.key.clone()), self.value.clone())
    }

    fn values_step<V2: 'static, I>(
        &self,
        step: NameKind,
        map: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static,
    ) -> KStream<K, V2>
    where
        I: IntoIterator<Item = V2> + 'static,
    {
        let map = Arc::new(map);
        let factory = factory::<K, V, K, V2, _>(move |parts| MapValues {
            parts,
            map: Arc::clone(&map),
        });
        self.step(step, factory, Keys::Kept(self.key.clone()), None)
    }

    fn records_step<K2: 'static, V2: 'static, I>(
        &self,
        step: NameKind,
        map: impl Fn(&Record<'_, K, V>) -> I + Send + Sync + 'static,
    ) -> KStream<K2, V2>
    where
        I: IntoIterator<Item = NewRecord<K2, V2>> + 'static,
    {
        let map = Arc::new(map);
        let factory = factory::<K, V, K2, V2, _>(move |parts| MapRecords {
            parts,
            map: Arc::clone(&map),
        });
        self.step(step, factory, Keys::Changed, None)
    }
}

/// Forwards the records that `keep` accepts.
struct Pass<K, V, F> {
    parts: Parts<K, V>,
    keep: F,
}

impl<K, V, F: Fn(&Record<'_, K, V>) -> bool> Downstream<K, V> for Pass<K, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::call_user(cx, &self.parts.name, || (self.keep)(&record))? {
            Some(true) => self.parts.children.forward(cx, record),
            Some(false) | None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, record);
    }
}

struct MapValues<K, V2, F> {
    parts: Parts<K, V2>,
    map: Arc<F>,
}

impl<K, V, V2, I, F> Downstream<K, V> for MapValues<K, V2, F>
where
    I: IntoIterator<Item = V2>,
    F: Fn(&Record<'_, K, V>) -> I,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let values = operator::call_user(cx, &self.parts.name, || (self.map)(&record).into_iter())?;
        let Some(mut values) = values else { return Ok(()) };
        while let Some(Some(value)) = operator::call_user(cx, &self.parts.name, || values.next())? {
            self.parts.children.forward(cx, record.with_value(&value))?;
        }
        Ok(())
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, without_value(record));
    }
}

struct SelectKey<K2, V, F> {
    parts: Parts<K2, V>,
    select: Arc<F>,
}

impl<K, V, K2, F: Fn(&Record<'_, K, V>) -> K2> Downstream<K, V> for SelectKey<K2, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::call_user(cx, &self.parts.name, || (self.select)(&record))? {
            Some(key) => self.parts.children.forward(cx, record.with_key(&key)),
            None => Ok(()),
        }
    }
}

struct MapRecords<K2, V2, F> {
    parts: Parts<K2, V2>,
    map: Arc<F>,
}

impl<K, V, K2, V2, I, F> Downstream<K, V> for MapRecords<K2, V2, F>
where
    I: IntoIterator<Item = NewRecord<K2, V2>>,
    F: Fn(&Record<'_, K, V>) -> I,
{
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let made = operator::call_user(cx, &self.parts.name, || (self.map)(&record).into_iter())?;
        let Some(mut made) = made else { return Ok(()) };
        while let Some(Some(made)) = operator::call_user(cx, &self.parts.name, || made.next())? {
            if !check_time(cx, &self.parts.name, made.timestamp_ms)? {
                continue;
            }
            let record = Record {
                key: &made.key,
                value: &made.value,
                timestamp_ms: made.timestamp_ms,
                headers: &made.headers,
            };
            self.parts.children.forward(cx, record)?;
        }
        Ok(())
    }
}

struct UpdateMeta<K, V, F> {
    parts: Parts<K, V>,
    update: Arc<F>,
}

impl<K, V, F: Fn(&Record<'_, K, V>, &mut RecordMeta)> Downstream<K, V> for UpdateMeta<K, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        let mut meta = RecordMeta {
            timestamp_ms: record.timestamp_ms,
            headers: record.headers.clone(),
        };
        let updated = operator::call_user(cx, &self.parts.name, || (self.update)(&record, &mut meta))?;
        if updated.is_none() || !check_time(cx, &self.parts.name, meta.timestamp_ms)? {
            return Ok(());
        }
        let record = record.with_timestamp(meta.timestamp_ms).with_headers(&meta.headers);
        self.parts.children.forward(cx, record)
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, record);
    }
}

/// Treats a negative timestamp as a failure of the user code, as Java does. Returns `false` if the handler skipped the
/// record.
fn check_time(cx: &mut TaskContext, node: &str, timestamp_ms: i64) -> ProcessResult<bool> {
    let checked = operator::try_user(cx, node, || match timestamp_ms {
        0.. => Ok(()),
        _ => Err(format!("invalid event time {timestamp_ms}: it must not be negative").into()),
    })?;
    Ok(checked.is_some())
}
