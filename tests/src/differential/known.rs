//! The known differences: where we differ from Java on purpose.
//!
//! A difference counts as known only if it disappears with its cause. Each entry specifies which cases can have it and
//! how to remove the cause. Entries with [`Side::Java`] change only Java's run (for example, a longer retention), which
//! must then equal this library's output for the original case. The others change both runs, which must then agree.
#![allow(clippy::indexing_slicing, reason = "JSON values grow by index")]

mod calls;

use serde_json::{Value, json};

use calls::{
    any_call, brings_ways_together, calls, each_call, is_final_suppress, is_merge_or_cogroup, is_padding_stream_join,
    is_self_join, is_stored_join, is_stream_join, is_suppress, is_table_grouping, is_windowed_aggregate, leads_to,
    needs_old_values, needs_stream_time, remove_calls, remove_setting, repartition_cogroup_inputs, text, window_kind,
};

/// Whose case is changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    /// Only Java's run.
    Java,
    /// Both.
    Both,
}

/// How the records of a topic are compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Compared {
    /// In their order.
    InOrder,
    /// In their order for each key: that between keys is the cause.
    ByKey,
    /// In any order within each step.
    AsMultiset,
    /// The last one of each key in each step.
    LastOfKey,
}

/// One known difference.
pub(crate) struct Known {
    /// Its name in reports.
    pub(crate) id: &'static str,
    /// Why we differ.
    pub(crate) reason: &'static str,
    pub(crate) side: Side,
    /// The entry applies only if Java rejects the topology with this message, perhaps after other causes are removed.
    pub(crate) refusal: Option<&'static str>,
    /// How records are compared without it.
    pub(crate) compared: Compared,
    /// Whether a case can have it.
    pub(crate) applies: fn(&Value) -> bool,
    /// Takes the cause away.
    pub(crate) remove: fn(&mut Value),
}

/// The tie-breaking orders that an [`ANY_ORDER`] case tries until one matches Java's result.
pub(crate) const ORDERS: u64 = 64;

/// Marks a case whose inputs with equal event times may be processed in any order.
pub(crate) const ANY_ORDER: &str = "any_order";

/// All of them.
pub(crate) const KNOWN: &[Known] = &[
    Known {
        id: "retention-hides-open-windows",
        reason: "Java's window and session stores hide rows by their retention although the operator still needs them: \
                 sessions that are still open are overwritten, final results are lost. With a longer \
                 retention Java gives what we give.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, is_windowed_aggregate),
        remove: |case| {
            each_call(case, |call| {
                if is_windowed_aggregate(call) {
                    call["retention_ms"] = json!(1_000_000_000);
                }
            })
        },
    },
    Known {
        id: "suppress-inclusive-end",
        reason: "The end of sliding windows and sessions is inside, so they are closed one millisecond later than Java's \
                 `suppress` thinks, which emits them while a record can still come (case sl-suppress).",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            any_call(case, is_final_suppress)
                && any_call(case, |call| matches!(window_kind(call), Some("sliding" | "session")))
        },
        remove: |case| remove_calls(case, is_final_suppress),
    },
    Known {
        id: "suppress-waits-for-every-input",
        reason: "After a cogroup, Java's `suppress` follows the fastest input, and emits a window again if a slower one updates \
                 it. Here it waits for every input, and rejects an earlier processor that may hold records back.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            any_call(case, |call| {
                text(call, "op") == Some("cogroup")
                    && brings_ways_together(call)
                    && leads_to(case, call, is_final_suppress)
            })
        },
        remove: |case| remove_calls(case, is_final_suppress),
    },
    Known {
        id: "one-store-drops-records-without-partner",
        reason: "Java's join of a stream with itself on one store is an inner one whatever was asked for: a left or outer one \
                 loses its records without a key, those that come too late and those that the window keeps from \
                 themselves. Without optimization Java gives what we give with it.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            case.pointer(OPTIMIZATION).is_some()
                && any_call(case, |call| is_self_join(call) && is_padding_stream_join(call))
        },
        remove: |case| remove_setting(case, OPTIMIZATION),
    },
    Known {
        id: "left-join-waits-for-grace",
        reason: "Java's left and outer joins of streams emit a record that comes out of order without its partner at once, \
                 although its grace is not over, and then the pair too (case ss-left-outoforder-in-grace).",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, is_padding_stream_join),
        remove: |case| {
            each_call(case, |call| {
                if is_padding_stream_join(call) {
                    call["op"] = json!("join");
                }
            })
        },
    },
    Known {
        id: "join-row-one-millisecond-longer",
        reason: "A row of a join of streams is seen one millisecond longer than in Java, for before + after + grace, the \
                 last one included.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, is_stream_join),
        remove: |case| {
            each_call(case, |call| {
                if let (true, Some(window)) = (is_stream_join(call), call.get_mut("window")) {
                    let grace = window.get("grace_ms").and_then(Value::as_i64).unwrap_or(0);
                    window["grace_ms"] = json!(grace + 1);
                }
            });
        },
    },
    Known {
        id: "self-join-row-longer",
        reason: "Java's join of a stream with itself on one store hides a record from itself one millisecond earlier still.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| case.pointer(OPTIMIZATION).is_some() && any_call(case, is_self_join),
        remove: |case| {
            each_call(case, |call| {
                if let (true, Some(window)) = (is_self_join(call), call.get_mut("window")) {
                    let grace = window.get("grace_ms").and_then(Value::as_i64).unwrap_or(0);
                    window["grace_ms"] = json!(grace + 2);
                }
            });
        },
    },
    Known {
        id: "versioned-tombstone-of-equal-time",
        reason: "Java's versioned store forgets a tombstone that has the time of the version before it, so older versions \
                 come back (case vs-same-timestamp-join).",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| call.get("history_ms").is_some()),
        remove: |case| {
            each_call(case, |call| {
                if let (true, Some(call)) = (call.get("history_ms").is_some(), call.as_object_mut()) {
                    call.remove("history_ms");
                    call.remove("type");
                }
            });
            // There are no versions to read.
            let steps = case.get_mut("steps").and_then(Value::as_array_mut);
            if let Some(steps) = steps {
                steps.retain(|step| step.get("as_of").is_none());
            }
        },
    },
    Known {
        id: "one-task-of-javas-driver",
        reason: "Java's test driver runs all sub-topologies as one task with one stream time; its real runtime, and ours with \
                 its driver, have a task and a stream time for each.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, needs_stream_time),
        remove: |case| {
            each_call(case, |call| {
                if needs_stream_time(call) {
                    call["fn"] = json!("forward");
                }
            })
        },
    },
    Known {
        id: "records-of-one-time",
        reason: "Where several inputs of a task have records of one event time, any of them may go first, in production too. \
                 One of our orders gives exactly what Java gives.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, brings_ways_together),
        remove: |case| case[ANY_ORDER] = json!(true),
    },
    Known {
        id: "one-task-of-javas-driver-order",
        reason: "For the same reason the order of records that several sub-topologies write to one topic or one cogroup \
                 is another one, which in production is any.",
        side: Side::Both,
        refusal: None,
        compared: Compared::ByKey,
        applies: |case| any_call(case, is_merge_or_cogroup),
        remove: |_| (),
    },
    Known {
        id: "foreign-join-two-ways",
        reason: "For the same reason: between the two ways through a foreign-key join, and what else lies behind a \
                 repartition, there is no order. The last result of a key is the same.",
        side: Side::Both,
        refusal: None,
        compared: Compared::LastOfKey,
        applies: |case| any_call(case, |call| call.get("fk").is_some()),
        remove: |_| (),
    },
    Known {
        id: "offsets-of-transactions",
        reason: "Transaction markers take offsets in our driver's internal topics, as in a broker's; Java's driver has none.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| text(call, "fn") == Some("meta")),
        remove: |case| {
            each_call(case, |call| {
                if text(call, "fn") == Some("meta") {
                    call["fn"] = json!("forward");
                }
            });
        },
    },
    Known {
        id: "stored-join-old-value",
        reason: "A stored join of tables that come from one source is told each update by both sides. The old value of the \
                 second is the row that is stored; Java's is that from before both, so what groups the table counts twice.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            any_call(case, |call| {
                is_stored_join(call) && leads_to(case, call, needs_old_values)
            })
        },
        remove: |case| {
            let stored = |call: &Value| is_stored_join(call).then(|| text(call, "store").map(str::to_owned));
            let stores: Vec<String> = calls(case).iter().filter_map(stored).flatten().collect();
            each_call(case, |call| {
                if let (true, Some(call)) = (is_stored_join(call), call.as_object_mut()) {
                    call.retain(|name, _| !matches!(name.as_str(), "store" | "type" | "caching"));
                }
            });
            if let Some(steps) = case.get_mut("steps").and_then(Value::as_array_mut) {
                steps.retain(|step| text(step, "read").is_none_or(|read| !stores.iter().any(|store| store == read)));
            }
        },
    },
    Known {
        id: "suppress-old-value",
        reason: "The old value of an update that `suppress` emits is the one that it emitted before; Java's is the last one \
                 that came in, which nobody below has seen. It matters to what groups or joins the table.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| is_suppress(call) && leads_to(case, call, needs_old_values)),
        remove: |case| remove_calls(case, is_suppress),
    },
    Known {
        id: "old-value-of-a-first-aggregate",
        reason: "The first update of an aggregate has no old value. Java without a cache tells the initial value as the old \
                 one, so that a table grouped anew takes a row out of a group that it never was in; with a cache it does \
                 not, and gives what we give.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            any_call(case, |call| {
                text(call, "op") == Some("aggregate") && leads_to(case, call, needs_old_values)
            })
        },
        remove: |case| {
            case["config"]["statestore.cache.max.bytes"] = json!("10000000");
            each_call(case, |call| {
                if let (true, Some(call)) = (text(call, "op") == Some("aggregate"), call.as_object_mut()) {
                    call.remove("caching");
                }
            });
        },
    },
    Known {
        id: "foreign-delete-of-absent-row",
        reason: "The delete of a foreign row that is not there tells nobody; Java repeats the results without it (case \
                 fk-right-tombstone).",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| call.get("fk").is_some()),
        remove: |case| {
            if let Some(steps) = case.get_mut("steps").and_then(Value::as_array_mut) {
                steps.retain(|step| step.get("value").is_none_or(|value| !value.is_null()));
            }
        },
    },
    Known {
        id: "empty-foreign-row",
        reason: "Java's foreign-key join takes a foreign row of zero bytes for a missing one. Here it is joined.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| call.get("fk").is_some()),
        remove: |case| {
            let steps = case.get_mut("steps").and_then(Value::as_array_mut);
            for step in steps.into_iter().flatten() {
                if text(step, "value") == Some("") {
                    step["value"] = json!("0");
                }
            }
        },
    },
    Known {
        id: "session-of-failed-record",
        reason: "Java deletes the sessions that a record would merge before it calls the aggregator: if that fails and the \
                 handler goes on, they are lost. Here they stay.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| case.pointer(HANDLER).is_some() && any_call(case, |call| window_kind(call) == Some("session")),
        remove: |case| remove_setting(case, HANDLER),
    },
    Known {
        id: "closed-session-in-cache",
        reason: "Java merges a record with a closed session for as long as its cache has that session. Here a closed \
                 session is final, as in Java without a cache.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| case.pointer(CACHE).is_some() && any_call(case, |call| window_kind(call) == Some("session")),
        remove: |case| {
            each_call(case, |call| {
                if window_kind(call) == Some("session") {
                    call["window"]["grace_ms"] = json!(1_000_000);
                }
            });
        },
    },
    Known {
        id: "sliding-window-after-late-record",
        reason: "If a record's own sliding window is closed, Java never creates the window that starts just after it. A later \
                 window can then count the record although it is outside.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| window_kind(call) == Some("sliding")),
        remove: |case| {
            each_call(case, |call| {
                if window_kind(call) == Some("sliding") {
                    call["window"]["grace_ms"] = json!(1_000_000);
                }
                if is_windowed_aggregate(call) {
                    call["retention_ms"] = json!(1_000_000_000);
                }
            });
        },
    },
    Known {
        id: "in-memory-session-order",
        reason: "Java's in-memory store emits final sessions with the same end by key, and its RocksDB store in another \
                 order. Here both stores use the second.",
        side: Side::Java,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            any_call(case, |call| window_kind(call) == Some("session"))
                && any_call(case, |call| text(call, "op") == Some("emitOnClose"))
        },
        remove: |case| {
            each_call(case, |call| {
                if let (true, Some(call)) = (is_windowed_aggregate(call), call.as_object_mut()) {
                    call.remove("type");
                }
            });
        },
    },
    Known {
        id: "full-buffer-stops",
        reason: "A full suppression buffer that must shut down does so whatever the processing handler says. Java lets the \
                 handler continue.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            case.pointer(HANDLER).is_some() && any_call(case, |call| text(call, "full") == Some("shutdown"))
        },
        remove: |case| remove_setting(case, HANDLER),
    },
    Known {
        id: "failed-update-of-grouped-table-stops",
        reason: "A failed update of a grouped table stops the application whatever the processing handler says. Java lets the \
                 handler skip it, and the row's next update then subtracts what was never added.",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| case.pointer(HANDLER).is_some() && any_call(case, is_table_grouping),
        remove: |case| remove_setting(case, HANDLER),
    },
    Known {
        id: "repartition-stays-below-process-values",
        reason: "Java's optimizer moves a repartition above `processValues`, whose values can have another type (KAFKA-19668).",
        side: Side::Both,
        refusal: None,
        compared: Compared::InOrder,
        applies: |case| {
            case.pointer(OPTIMIZATION).is_some() && any_call(case, |call| text(call, "op") == Some("processValues"))
        },
        remove: |case| remove_setting(case, OPTIMIZATION),
    },
    Known {
        id: "merged-into-a-join",
        reason: "Merged streams from several sub-topologies interleave in any order, so a join of them emits the same pairs \
                 in another order.",
        side: Side::Both,
        refusal: None,
        compared: Compared::AsMultiset,
        applies: |case| {
            any_call(case, |call| {
                text(call, "op") == Some("merge") && leads_to(case, call, is_stream_join)
            })
        },
        remove: |_| (),
    },
    Known {
        id: "javas-optimizer-fails",
        reason: "Java's merging of repartition topics does not find the step that changed the keys where a split lies \
                 between (\"Found a null keyChangingChild node\"). Without optimization Java gives what we give.",
        side: Side::Java,
        refusal: Some("null keyChangingChild"),
        compared: Compared::InOrder,
        applies: |case| case.pointer(OPTIMIZATION).is_some(),
        remove: |case| remove_setting(case, OPTIMIZATION),
    },
    Known {
        id: "cogroup-of-rekeyed-inputs",
        reason: "Java gives the repartition topics of a cogroup's unnamed inputs one name, and so rejects two of them.",
        side: Side::Both,
        refusal: Some("-repartition-filter is already added"),
        compared: Compared::InOrder,
        applies: |case| any_call(case, |call| text(call, "op") == Some("cogroup")),
        remove: repartition_cogroup_inputs,
    },
];

const OPTIMIZATION: &str = "/config/topology.optimization";
const CACHE: &str = "/config/statestore.cache.max.bytes";
const HANDLER: &str = "/config/processing.exception.handler";
