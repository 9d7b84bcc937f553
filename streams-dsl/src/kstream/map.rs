//! `map` and `try_map`.

use std::sync::Arc;

use streams_core::processor::{Downstream, TaskContext, operator};
use streams_core::{BoxError, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Maps each record to a new key and value.
    ///
    /// Grouping or joining the result repartitions it. Use [`map_values`](Self::map_values) if the key does not change.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("in").map(|user, page| (*page, user.clone())).to("users-by-page"))
    ///     .pipe("in", [("ann", 3, at(0))])
    ///     .gives("users-by-page", [(3, "ann", at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.map`.
    #[must_use]
    pub fn map<K2: 'static, V2: 'static>(
        &self,
        map: impl Fn(&K, &V) -> (K2, V2) + Send + Sync + 'static,
    ) -> KStream<K2, V2> {
        self.try_map(move |key, value| Ok(map(key, value)))
    }

    /// Like [`map`](Self::map), but the closure can fail. An error goes to the processing handler and the
    /// dead-letter topic, and nothing is forwarded for that record.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| {
    ///     b.stream::<String, String>("in")
    ///         .try_map(|user, page| Ok((page.parse::<i64>()?, user.clone())))
    ///         .to("out")
    /// })
    /// .pipe("in", [("ann", "3", at(0))])
    /// .gives("out", [(3, "ann", at(0))]);
    /// ```
    #[must_use]
    pub fn try_map<K2: 'static, V2: 'static>(
        &self,
        map: impl Fn(&K, &V) -> Result<(K2, V2), BoxError> + Send + Sync + 'static,
    ) -> KStream<K2, V2> {
        let map = Arc::new(map);
        let factory = factory::<K, V, K2, V2, _>(move |parts| Map {
            parts,
            map: Arc::clone(&map),
        });
        self.step(NameKind::Map, factory, Keys::Changed, None)
    }
}

struct Map<K2, V2, F> {
    parts: Parts<K2, V2>,
    map: Arc<F>,
}

impl<K, V, K2, V2: 'static, F: Fn(&K, &V) -> Result<(K2, V2), BoxError>> Downstream<K, V> for Map<K2, V2, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::try_user(cx, &self.parts.name, || (self.map)(record.key, record.value))? {
            Some((key, value)) => self.parts.children.forward_value(cx, record.with_key(&key), value),
            None => Ok(()),
        }
    }
}
