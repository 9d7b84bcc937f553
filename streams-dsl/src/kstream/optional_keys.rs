//! `drop_null_keys` and `replace_null_keys`: convert optional keys to non-null keys.

use std::sync::Arc;

use streams_core::processor::{
    Downstream, DropReason, Loss, ReadAhead, TaskContext, Upcoming, lose, operator, upcoming_key,
};
use streams_core::{ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<Option<K>, V> {
    /// Returns a stream of the records whose key is not null, with keys of type `K`. The others are
    /// [dropped](crate#dropped-records).
    ///
    /// Records stay in their partitions, so grouping or joining needs no repartition.
    ///
    /// As in Java, a stream with `Option` keys can also be grouped and joined directly; each such step then drops and
    /// counts null keys. This method and [`replace_null_keys`](Self::replace_null_keys) handle them in one place
    /// instead.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<Option<String>, i64>("in").drop_null_keys().group_by_key().count("counts").to_stream().to("out"))
    ///     .pipe("in", [(Some("a"), 7, at(0)), (None, 8, at(1))])
    ///     .gives("out", [("a", 1, at(0))])
    ///     .dropped(1);
    /// ```
    ///
    /// Not in Java, whose types do not express nullability.
    #[must_use]
    pub fn drop_null_keys(&self) -> KStream<K, V> {
        let factory = factory::<Option<K>, V, K, V, _>(DropNullKeys);
        self.step(NameKind::Filter, factory, Keys::Kept(None), self.value.clone())
    }

    /// Replaces each null key with the key that `replace` computes from the value. Grouping or joining the result
    /// repartitions it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     let stream = b.stream::<Option<String>, i64>("in").replace_null_keys(|_| "nobody".to_owned());
    ///     stream.group_by_key().count("counts").to_stream().to("out")
    /// })
    /// .pipe("in", [(Some("a"), 7, at(0)), (None, 8, at(1)), (None, 9, at(2))])
    /// .gives("out", [("a", 1, at(0)), ("nobody", 1, at(1)), ("nobody", 2, at(2))])
    /// .dropped(0);
    /// ```
    #[must_use]
    pub fn replace_null_keys(&self, replace: impl Fn(&V) -> K + Send + Sync + 'static) -> KStream<K, V> {
        let replace = Arc::new(replace);
        let factory = factory::<Option<K>, V, K, V, _>(move |parts| ReplaceNullKeys {
            parts,
            replace: Arc::clone(&replace),
        });
        self.step(NameKind::SelectKey, factory, Keys::Changed, self.value.clone())
    }
}

struct DropNullKeys<K, V>(Parts<K, V>);

impl<K, V> Downstream<Option<K>, V> for DropNullKeys<K, V> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Option<K>, V>) -> ProcessResult {
        match record.key {
            Some(key) => self.0.children.forward(cx, record.with_key(key)),
            None => lose(cx, Loss::new(&self.0.name, DropReason::NullKey)),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, Option<K>, V>) {
        if let Some(key) = record.key() {
            self.0
                .children
                .read_ahead(rows, upcoming_key(key, record.timestamp_ms()));
        }
    }
}

struct ReplaceNullKeys<K, V, F> {
    parts: Parts<K, V>,
    replace: Arc<F>,
}

impl<K, V, F: Fn(&V) -> K> Downstream<Option<K>, V> for ReplaceNullKeys<K, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Option<K>, V>) -> ProcessResult {
        if let Some(key) = record.key {
            return self.parts.children.forward(cx, record.with_key(key));
        }
        match operator::call_user(cx, &self.parts.name, || (self.replace)(record.value))? {
            Some(key) => self.parts.children.forward(cx, record.with_key(&key)),
            None => Ok(()),
        }
    }
}
