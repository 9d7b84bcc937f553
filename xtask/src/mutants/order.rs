//! The mutants of `processing.order=event_time`.

use super::list::Mutant;

pub(super) const ORDER: [Mutant; 31] = [
    Mutant {
        name: "table-closes-windows",
        rule: "11",
        what: "a table's update closes windows that follow their own inputs",
        file: "streams-core/engine/src/task/order/processing.rs",
        old: "highest_ms: highest_of(own),",
        new: "highest_ms: highest_of(if BROKEN { watermarks } else { own }),",
    },
    Mutant {
        name: "hold-watermark",
        rule: "11",
        what: "a task that holds a record does not let its readers pass earlier times",
        file: "streams-core/engine/src/task/order/report.rs",
        old: "_ if !self.has_readers => None,",
        new: "_ if BROKEN || !self.has_readers => None,",
    },
    Mutant {
        name: "pass-held-records",
        rule: "11",
        what: "readers pass the records that a writer has read but not processed",
        file: "streams-core/engine/src/runtime/processing/watermarks.rs",
        old: ".min(held_ms)",
        new: ".min(if BROKEN { i64::MAX } else { held_ms })",
    },
    Mutant {
        name: "trust-old-polls",
        rule: "11",
        what: "an earlier poll's idleness holds although older input has arrived since",
        file: "streams-core/engine/src/runtime/processing/watermarks/history.rs",
        old: "*bound_ms = i64::MIN;",
        new: "*bound_ms = if BROKEN { *bound_ms } else { i64::MIN };",
    },
    Mutant {
        name: "copy-without-cursor",
        rule: "11",
        what: "the copy of an offset is not written when only its cursor has moved",
        file: "streams-core/engine/src/task/offset_copy.rs",
        old: "&& !self.touched {",
        new: "&& (BROKEN || !self.touched) {",
    },
    Mutant {
        name: "order-by-timestamp",
        rule: "11",
        what: "records are sorted by their timestamp instead of their source time",
        file: "streams-core/engine/src/processor/context/source_time.rs",
        old: "time_ms: self.source.time_of(timeline),\n            writer",
        new: "time_ms: if BROKEN { self.current.timestamp_ms } else { self.source.time_of(timeline) },\n            writer",
    },
    Mutant {
        name: "watermark-too-high",
        rule: "11",
        what: "a task commits the highest time of its inputs as its watermark",
        file: "streams-core/engine/src/task/order/report.rs",
        old: "watermarks.fold(state.timer_ms, i64::min)",
        new: "watermarks.fold(state.timer_ms, if BROKEN { i64::max } else { i64::min })",
    },
    Mutant {
        name: "no-fence",
        rule: "11",
        what: "a poll's watermarks hold before the reader has reached its high watermark",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "|fence| fence.end <= self.read_to",
        new: "|fence| BROKEN || fence.end <= self.read_to",
    },
    Mutant {
        name: "blocked-is-idle",
        rule: "11",
        what: "a writer with uncommitted input counts as idle",
        file: "streams-core/engine/src/runtime/processing/watermarks.rs",
        old: "if is_committed { watermark_ms }",
        new: "if BROKEN || is_committed { watermark_ms }",
    },
    Mutant {
        name: "no-cursor",
        rule: "11",
        what: "a restart does not know which records above the committed offset are processed",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "let cursor = cursor.unwrap_or(",
        new: "let cursor = cursor.filter(|_| !BROKEN).unwrap_or(",
    },
    Mutant {
        name: "skip-out-of-order",
        rule: "11",
        what: "a new record below the cursor counts as processed",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "if address > self.released_to.last {",
        new: "if (!BROKEN || time.is_none()) && address > self.released_to.last {",
    },
    Mutant {
        name: "release-while-rereading",
        rule: "11",
        what: "records are released before a restart has read up to the cursor again",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "if self.read_to > self.released_to.last.offset {",
        new: "if BROKEN || self.read_to > self.released_to.last.offset {",
    },
    Mutant {
        name: "cursor-skips-pack",
        rule: "11",
        what: "after a restart, a pack that is partly processed counts as processed",
        file: "streams-core/record/src/codec/source_time.rs",
        old: "if last.is_packed() || at.is_packed() {",
        new: "if !BROKEN && (last.is_packed() || at.is_packed()) {",
    },
    Mutant {
        name: "overtake-pack",
        rule: "11",
        what: "a record without a partition is sent before the packs that precede it",
        file: "streams-core/engine/src/runtime/packing.rs",
        old: "for (_, open) in of_topic {",
        new: "for (_, open) in of_topic.filter(|_| !BROKEN) {",
    },
    Mutant {
        name: "send-packed-twice",
        rule: "11",
        what: "a task's records are sent both in packs and alone",
        file: "streams-core/engine/src/runtime/packing.rs",
        old: "|packer| !packer.tasks.contains(",
        new: "|packer| BROKEN || !packer.tasks.contains(",
    },
    Mutant {
        name: "no-rewind",
        rule: "11",
        what: "a full buffer never reads the forgotten records again",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "self.wants_rewind |= is_due",
        new: "self.wants_rewind |= !BROKEN && is_due",
    },
    Mutant {
        name: "pass-forgotten",
        rule: "11",
        what: "records are released beyond those that a full buffer has forgotten",
        file: "streams-core/engine/src/task/reorder.rs",
        old: "} else if self.forgotten.is_none_or(",
        new: "} else if BROKEN || self.forgotten.is_none_or(",
    },
    Mutant {
        name: "no-alignment",
        rule: "11",
        what: "a writer runs ahead without limit",
        file: "streams-core/engine/src/task/alignment.rs",
        old: "        bytes - self.passed_bytes > self.limit_bytes\n",
        new: "        !BROKEN && bytes - self.passed_bytes > self.limit_bytes\n",
    },
    Mutant {
        name: "no-timers",
        rule: "11",
        what: "windows close only when a record arrives",
        file: "streams-core/engine/src/task/order.rs",
        old: "state.timer_ms = cx.next_timer_ms(state.id)?;",
        new: "state.timer_ms = if BROKEN { i64::MAX } else { cx.next_timer_ms(state.id)? };",
    },
    Mutant {
        name: "pass-due-timer",
        rule: "11",
        what: "readers pass an idle writer that still has a timer to fire",
        file: "streams-core/engine/src/runtime/processing/watermarks.rs",
        old: "timer_ms.min(inputs_ms)",
        new: "if BROKEN { inputs_ms } else { timer_ms.min(inputs_ms) }",
    },
    Mutant {
        name: "no-hold",
        rule: "11",
        what: "a window does not wait for the results that an operator upstream buffers",
        file: "streams-core/engine/src/topology/order.rs",
        old: "declared_ms: self.declared_ms.saturating_add(delay_ms)",
        new: "declared_ms: if BROKEN { 0 } else { self.declared_ms.saturating_add(delay_ms) }",
    },
    Mutant {
        name: "timers-by-wall-clock",
        rule: "11",
        what: "windows close beyond the latest input while all input is silent",
        file: "streams-core/engine/src/task/order/selection.rs",
        old: "has_record || reach",
        new: "BROKEN || has_record || reach",
    },
    Mutant {
        name: "keep-caches",
        rule: "11",
        what: "a cache in front of an ordered operator flushes at each commit",
        file: "streams-core/engine/src/topology/order/stores.rs",
        old: ".filter(is_immediate)",
        new: ".filter(|store| !BROKEN && is_immediate(store))",
    },
    Mutant {
        name: "accept-future",
        rule: "11",
        what: "a timestamp from the future moves the clocks",
        file: "streams-core/engine/src/task/instantiate.rs",
        old: "queue.checks_future = is_input &&",
        new: "queue.checks_future = !BROKEN && is_input &&",
    },
    Mutant {
        name: "wall-clock-retention",
        rule: "11",
        what: "brokers expire window changelogs by the wall clock",
        file: "streams-core/engine/src/topology/order.rs",
        old: "order.purged_stores.contains(&log.store)",
        new: "!BROKEN && order.purged_stores.contains(&log.store)",
    },
    Mutant {
        name: "purge-open-windows",
        rule: "11",
        what: "a changelog is purged of rows that are still needed",
        file: "streams-core/engine/src/task/purge.rs",
        old: "*time_ms < kept_ms",
        new: "BROKEN || *time_ms < kept_ms",
    },
    Mutant {
        name: "order-cycles",
        rule: "11",
        what: "the topics of a cycle wait for each other's watermarks",
        file: "streams-core/engine/src/topology/order.rs",
        old: "|topic| !cyclic_topics.contains(&topic.name)",
        new: "|topic| BROKEN || !cyclic_topics.contains(&topic.name)",
    },
    Mutant {
        name: "no-mark",
        rule: "11",
        what: "members in arrival order can join an ordered streams group",
        file: "streams-core/engine/src/topology/order.rs",
        old: "|topic| order.ordered_topics.contains(&topic.name)",
        new: "|topic| !BROKEN && order.ordered_topics.contains(&topic.name)",
    },
    // The next three break the simulated broker, whose responses stand for the requests that a real poll makes.
    Mutant {
        name: "watermark-survives-abort",
        rule: "11",
        what: "a watermark is published outside the transaction",
        file: "streams-core/engine/src/test_driver/broker.rs",
        old: "let transaction = self.transaction(session, now_ms)?;\n        for (topic_partition, offset, metadata) in offsets {",
        new: "self.transaction(session, now_ms)?;
        for (at, _, sent) in offsets.iter().filter(|_| BROKEN) {
            let decode = |text: &str| crate::codec::CommitMetadata::decode(text).unwrap_or_default();
            let Some((_, (_, committed))) = self.committed.get_mut(at) else { continue };
            let mut metadata = decode(committed);
            let (Some(mut progress), Some(sent)) = (metadata.progress(), decode(sent).progress()) else { continue };
            progress.watermark_ms = sent.watermark_ms;
            metadata.set_progress(progress);
            *committed = metadata.encode().unwrap_or_default();
        }
        let transaction = self.transaction(session, now_ms)?;
        for (topic_partition, offset, metadata) in offsets {",
    },
    Mutant {
        name: "stable-fence",
        rule: "11",
        what: "a poll reads the last stable offsets instead of the high watermarks",
        file: "streams-core/engine/src/test_driver/broker.rs",
        old: "Some((at.clone(), self.log(at)?.high_watermark()));",
        new: "Some((at.clone(), if BROKEN { self.log(at)?.last_stable_offset() } else { self.log(at)?.high_watermark() }));",
    },
    Mutant {
        name: "ends-before-commits",
        rule: "11",
        what: "a poll's high watermarks are older than its committed offsets",
        file: "streams-core/engine/src/test_driver/broker.rs",
        old: "ends: request.ends.iter().filter_map(end).collect(),",
        new: "ends: {
                thread_local!(static EARLIER: std::cell::RefCell<BTreeMap<TopicPartition, i64>> = Default::default());
                let ends = request.ends.iter().filter_map(end);
                let earlier = |at: &TopicPartition, end: i64| EARLIER.with_borrow_mut(|ends| ends.insert(at.clone(), end)).map_or(end, |old| old.min(end));
                ends.map(|(at, end)| if BROKEN { (at.clone(), earlier(&at, end)) } else { (at, end) }).collect()
            },",
    },
];
