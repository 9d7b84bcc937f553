//! `select_key`.

use std::sync::Arc;

use streams_core::processor::{Downstream, NodeFactory, TaskContext, operator};
use streams_core::{ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Sets a new key for each record and keeps the value. Grouping or joining the result repartitions it.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("pages").select_key(|_user, page| *page).to("by-page"))
    ///     .pipe("pages", [("ann", 3, at(0))])
    ///     .gives("by-page", [(3, 3, at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.selectKey`.
    #[must_use]
    pub fn select_key<K2: 'static>(&self, select: impl Fn(&K, &V) -> K2 + Send + Sync + 'static) -> KStream<K2, V> {
        self.step(
            NameKind::SelectKey,
            select_key_factory(select),
            Keys::Changed,
            self.value.clone(),
        )
    }
}

pub(super) fn select_key_factory<K: 'static, V: 'static, K2: 'static>(
    select: impl Fn(&K, &V) -> K2 + Send + Sync + 'static,
) -> Arc<dyn NodeFactory> {
    let select = Arc::new(select);
    factory::<K, V, K2, V, _>(move |parts| SelectKey {
        parts,
        select: Arc::clone(&select),
    })
}

struct SelectKey<K2, V, F> {
    parts: Parts<K2, V>,
    select: Arc<F>,
}

impl<K, V, K2, F: Fn(&K, &V) -> K2> Downstream<K, V> for SelectKey<K2, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::call_user(cx, &self.parts.name, || (self.select)(record.key, record.value))? {
            Some(key) => self.parts.children.forward(cx, record.with_key(&key)),
            None => Ok(()),
        }
    }
}
