//! `peek`.

use std::sync::Arc;

use streams_core::processor::{Downstream, ReadAhead, TaskContext, Upcoming, operator};
use streams_core::{ProcessResult, Record};

use super::{KStream, Keys};
use crate::names::NameKind;
use crate::node::{Parts, factory};

impl<K: 'static, V: 'static> KStream<K, V> {
    /// Calls `look` for each record and forwards the record unchanged. Calls are repeated after a crash or an abort.
    ///
    /// ```
    /// use streams_dsl::StreamsBuilder;
    /// let builder = StreamsBuilder::new();
    /// builder.stream::<String, i64>("in").peek(|key, value| println!("{key}: {value}")).to("out");
    /// assert!(builder.build()?.describe().contains("KSTREAM-PEEK-0000000001"));
    /// # Ok::<(), streams_dsl::TopologyError>(())
    /// ```
    ///
    /// Java counterpart: `KStream.peek`.
    pub fn peek(&self, look: impl Fn(&K, &V) + Send + Sync + 'static) -> KStream<K, V> {
        let look = Arc::new(look);
        let factory = factory::<K, V, K, V, _>(move |parts| Peek {
            parts,
            look: Arc::clone(&look),
        });
        self.step(
            NameKind::Peek,
            factory,
            Keys::Kept(self.key.clone()),
            self.value.clone(),
        )
    }
}

struct Peek<K, V, F> {
    parts: Parts<K, V>,
    look: Arc<F>,
}

impl<K, V, F: Fn(&K, &V)> Downstream<K, V> for Peek<K, V, F> {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, K, V>) -> ProcessResult {
        match operator::call_user(cx, &self.parts.name, || (self.look)(record.key, record.value))? {
            Some(()) => self.parts.children.forward(cx, record),
            None => Ok(()),
        }
    }

    fn read_ahead(&self, rows: &mut ReadAhead<'_>, record: Upcoming<'_, K, V>) {
        self.parts.children.read_ahead(rows, record);
    }
}
