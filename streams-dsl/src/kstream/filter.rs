//! `filter`, `filter_not` and `try_filter`.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, operator};
use streams_core::{BoxError, ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Returns a stream of the records for which `keep` returns `true`. Null keys and values are passed to `keep` too.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("usage").filter(|_tenant, bytes| *bytes > 0).to("billable"))
    ///     .pipe("usage", [("a", 7, at(0)), ("b", 0, at(1))])
    ///     .gives("billable", [("a", 7, at(0))]);
    /// ```
    ///
    /// Java counterpart: `KStream.filter`.
    #[must_use]
    pub fn filter(&self, keep: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> {
        self.try_filter(move |key, value| Ok(keep(key, value)))
    }

    /// Filters like [`filter`](Self::filter), with a closure that can fail as in [`try_map_values`](Self::try_map_values).
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, String>("usage").try_filter(|_tenant, text| Ok(text.parse::<i64>()? > 0)).to("billable"))
    ///     .pipe("usage", [("a", "7", at(0)), ("b", "0", at(1))])
    ///     .gives("billable", [("a", "7", at(0))]);
    /// ```
    #[must_use]
    pub fn try_filter(&self, keep: impl Fn(&K, &V) -> Result<bool, BoxError> + Send + Sync + 'static) -> KStream<K, V> {
        let keep = Arc::new(keep);
        let factory = factory::<K, V, K, V, _>(move |parts| Filter {
            parts,
            keep: Arc::clone(&keep),
        });
        self.step(
            NameKind::Filter,
            factory,
            Keys::Kept(self.key.clone()),
            self.value.clone(),
        )
    }

    /// Returns a stream of the records for which `drop` returns `false`.
    ///
    /// ```
    /// use streams_dsl::{prelude::*, testing::*};
    /// run(|b| b.stream::<String, i64>("usage").filter_not(|_tenant, bytes| *bytes > 0).to("idle"))
    ///     .pipe("usage", [("a", 7, at(0)), ("b", 0, at(1))])
    ///     .gives("idle", [("b", 0, at(1))]);
    /// ```
    ///
    /// Java counterpart: `KStream.filterNot`.
    #[must_use]
    pub fn filter_not(&self, drop: impl Fn(&K, &V) -> bool + Send + Sync + 'static) -> KStream<K, V> {
        self.filter(move |key, value| !drop(key, value))
    }
}

struct Filter<K, V, F> {
    parts: Parts<K, V>,
    keep: Arc<F>,
}

impl<K, V, F: Fn(&K, &V) -> Result<bool, BoxError>> Downstream<K, V> for Filter<K, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::try_user(cx, &self.parts.name, || (self.keep)(record.key, record.value))? {
            Some(true) => self.parts.children.forward(cx, record),
            Some(false) | None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, record);
    }
}
