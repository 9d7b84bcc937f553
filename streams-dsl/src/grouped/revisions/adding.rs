//! How an aggregation adds a record to a closed window.

use streams_core::processor::TaskContext;
use streams_core::stores::WindowLayout;
use streams_core::{ProcessResult, Record, Window, Windowed};

use crate::grouped::adder::Adder;
use crate::grouped::window_node::{NewRow, WindowNode};

impl<K: Clone + 'static, V: 'static, A: 'static, F: Adder<K, V, A>> WindowNode<K, V, A, F, WindowLayout<K>> {
    /// Returns whether a closed window can be revised at a stream time.
    pub(in crate::grouped) fn can_revise(&self, window: Window, stream_time_ms: i64) -> bool {
        self.revisable()
            .is_some_and(|windows| window.end_ms >= windows.first_end_ms(stream_time_ms))
    }

    /// Returns whether a record can no longer be added to a window's own row. In a cogroup, a record that could revise the window is
    /// added there while another input has it open. The row and its revision would otherwise each lack records of the other.
    #[inline]
    pub(in crate::grouped) fn is_closed(&self, cx: &TaskContext, window: Window, stream_time_ms: i64) -> bool {
        if !self.clocks.is_closed(window.end_ms, stream_time_ms) {
            return false;
        }
        match &self.revisions {
            Some(revisions) if self.can_revise(window, stream_time_ms) => !revisions.node.is_open(cx, window.end_ms),
            _ => true,
        }
    }

    /// Adds a record to a closed window that can be revised.
    #[cold]
    pub(in crate::grouped) fn revise(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
    ) -> ProcessResult {
        if self.add_item(cx, window, record)?
            && let Some(row) = self.next_revised_row(cx, window, record)?
        {
            self.replace_revised(cx, window, record, row)?;
        }
        Ok(())
    }

    /// Like [`next_row`](Self::next_row) for the result of a closed window, which stays as it is.
    pub(in crate::grouped) fn next_revised_row(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
    ) -> ProcessResult<Option<NewRow<A>>> {
        let Some(revisions) = &self.revisions else {
            return Ok(None);
        };
        let key = Windowed::new(record.key.clone(), window);
        let before = revisions.node.current(cx, &self.store, &key)?;
        self.next_row(cx, record, before)
    }

    /// Replaces the result of a closed window.
    pub(in crate::grouped) fn replace_revised(
        &self,
        cx: &mut TaskContext,
        window: Window,
        record: Record<'_, K, V>,
        row: NewRow<A>,
    ) -> ProcessResult {
        let Some(revisions) = &self.revisions else {
            return Ok(());
        };
        let key = Windowed::new(record.key.clone(), window);
        let update = Record::new(&key, &(), row.timestamp_ms);
        revisions.node.replace(cx, &self.store, update, row.value)
    }
}
