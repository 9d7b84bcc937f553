//! The dead letters of a record that a step has turned into several, such as the results of `flat_map`.
//!
//! If only some parts go missing, the dead letters have those parts, and a redrive resumes with them.

use super::released::{Origin, RowBytes, Unwritten};
use crate::Record;
use crate::dead_letters::DropReason;
use crate::error::ProcessResult;
use crate::processor::{Children, TaskContext};

/// The parts of one record. Forward each of them, and then call [`finish`](Self::finish).
#[derive(Default)]
pub struct RecordParts {
    count: usize,
    /// The dead letters of each part that has any.
    lost: Vec<Vec<Unwritten>>,
}

impl RecordParts {
    /// Forwards a part.
    ///
    /// # Errors
    /// Returns the first fatal failure of a child.
    #[inline]
    pub fn forward<K, V>(
        &mut self,
        cx: &mut TaskContext,
        children: &Children<K, V>,
        part: Record<'_, K, V>,
    ) -> ProcessResult {
        self.process(cx, |cx| children.forward(cx, part), |cx| (children.serialize)(cx, part))?;
        Ok(())
    }

    /// Runs `work` for one part, and returns why that went missing, if it did. `bytes` is called only then.
    ///
    /// # Errors
    /// Returns the errors of `work`.
    #[inline]
    pub fn process(
        &mut self,
        cx: &mut TaskContext,
        work: impl FnOnce(&mut TaskContext) -> ProcessResult,
        bytes: impl FnOnce(&TaskContext) -> Option<RowBytes>,
    ) -> ProcessResult<Option<DropReason>> {
        self.count += 1;
        let earlier = cx.drops.unwritten.len();
        let part = Origin::Part {
            is_of_input: cx.has_input_bytes(),
            lost: None,
        };
        let outer = std::mem::replace(&mut cx.drops.origin, part);
        let worked = work(cx);
        let part = std::mem::replace(&mut cx.drops.origin, outer);
        worked?;
        let Origin::Part { lost: Some(reason), .. } = part else {
            return Ok(None);
        };
        let row = bytes(cx);
        self.add_lost(cx, earlier, reason, row);
        Ok(Some(reason))
    }

    #[cold]
    fn add_lost(&mut self, cx: &mut TaskContext, earlier: usize, reason: DropReason, row: Option<RowBytes>) {
        let mut letters = cx.drops.unwritten.split_off(earlier);
        for letter in &mut letters {
            letter.row = letter.row.take().or(row.clone());
        }
        self.lost.push(letters);
        if let Origin::Part { lost, .. } = &mut cx.drops.origin {
            *lost = Some(reason);
        }
    }

    /// Writes the dead letters: the record itself if all its parts went missing in the same way, and otherwise those parts.
    ///
    /// # Errors
    /// Fails if a dead letter has no bytes, or if its topic does not accept it.
    #[inline]
    pub fn finish(self, cx: &mut TaskContext, node: &str) -> ProcessResult {
        if self.lost.is_empty() && !cx.is_routing() {
            return Ok(());
        }
        self.write(cx, node)
    }

    #[cold]
    fn write(self, cx: &mut TaskContext, node: &str) -> ProcessResult {
        let traces = |letters: &Vec<Unwritten>| Vec::from_iter(letters.iter().filter_map(|letter| letter.trace));
        let traces = Vec::from_iter(self.lost.iter().map(traces));
        let is_whole =
            self.count <= 1 || (self.are_all_lost_alike() && cx.has_bytes() && cx.drops.routing.are_alike(&traces));
        if cx.is_routing() {
            cx.drops
                .routing
                .note_results(if is_whole { self.count.min(1) } else { self.count });
        }
        if is_whole {
            cx.drops.routing.merge(&traces);
            for mut letter in self.lost.into_iter().next().unwrap_or_default() {
                // One of several parts cannot stand for the record.
                letter.row = letter.row.filter(|_| self.count == 1);
                cx.send_or_defer(letter, node)?;
            }
            return Ok(());
        }
        let mut is_record_written = false;
        for letters in self.lost {
            let is_repeat = is_record_written;
            for mut letter in letters {
                if letter.deduplications > cx.drops.deduplication.depth() && cx.has_input_bytes() {
                    // The deduplication step identifies the part.
                    letter.row = None;
                    cx.send_or_defer(letter, node)?;
                } else if let Some(row) = letter.row.take() {
                    cx.send_with_rows(letter, node, &[row])?;
                } else if !is_repeat || letter.trace.is_some_and(|trace| cx.drops.routing.can_redrive(trace)) {
                    // Without a serde the whole record is kept, and this header says that only a part of it is missing.
                    letter.details.released_by = Some(node.to_owned());
                    cx.send_or_defer(letter, node)?;
                    is_record_written = true;
                }
            }
        }
        Ok(())
    }

    fn are_all_lost_alike(&self) -> bool {
        let details = |letters: &[Unwritten]| Vec::from_iter(letters.iter().map(|letter| letter.details.clone()));
        let first = self.lost.first().map(|letters| details(letters));
        self.lost.len() == self.count && self.lost.iter().all(|letters| Some(details(letters)) == first)
    }
}
