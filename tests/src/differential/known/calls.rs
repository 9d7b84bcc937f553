//! Which calls a case has, and how they are taken out.

use serde_json::Value;

pub(super) fn remove_setting(case: &mut Value, pointer: &str) {
    let config = case.get_mut("config").and_then(Value::as_object_mut);
    if let (Some(config), Some(name)) = (config, pointer.strip_prefix("/config/")) {
        config.remove(name);
    }
}

/// Returns whether the call is a table join by key with its own store.
pub(super) fn is_stored_join(call: &Value) -> bool {
    matches!(text(call, "op"), Some("join" | "leftJoin" | "outerJoin"))
        && call.get("store").is_some()
        && call.get("fk").is_none()
}

pub(super) fn is_self_join(call: &Value) -> bool {
    is_stream_join(call) && text(call, "of") == text(call, "with")
}

/// Merges, cogroups and joins: results that derive from one record by several paths may arrive through several topics.
pub(super) fn brings_ways_together(call: &Value) -> bool {
    call.get("with").is_some()
}

pub(super) fn is_merge_or_cogroup(call: &Value) -> bool {
    matches!(text(call, "op"), Some("merge" | "cogroup")) && brings_ways_together(call)
}

pub(super) fn is_suppress(call: &Value) -> bool {
    text(call, "op") == Some("suppress")
}

pub(super) fn is_final_suppress(call: &Value) -> bool {
    call.get("untilWindowCloses").is_some()
}

pub(super) fn is_table_grouping(call: &Value) -> bool {
    call.get("valueFn").is_some()
}

/// Groups and joins of tables.
pub(super) fn needs_old_values(call: &Value) -> bool {
    is_table_grouping(call)
        || matches!(text(call, "op"), Some("join" | "leftJoin" | "outerJoin")) && call.get("window").is_none()
}

/// Whether some call that uses a call's result, or the result of one that does, is such.
pub(super) fn leads_to(case: &Value, from: &Value, is: fn(&Value) -> bool) -> bool {
    let mut reached: Vec<&str> = text(from, "let").into_iter().collect();
    // Each call follows the calls whose results it uses.
    for call in calls(case) {
        let uses = |name: &str| text(call, name).is_some_and(|used| reached.contains(&used));
        if uses("of") || uses("with") {
            if is(call) {
                return true;
            }
            reached.extend(text(call, "let"));
        }
    }
    false
}

pub(super) fn needs_stream_time(call: &Value) -> bool {
    text(call, "fn").is_some_and(|function| function == "streamtime" || function.starts_with("punct-stream"))
}

pub(super) fn any_call(case: &Value, is: impl Fn(&Value) -> bool) -> bool {
    calls(case).iter().any(is)
}

pub(super) fn calls(case: &Value) -> &[Value] {
    case.get("topology")
        .and_then(Value::as_array)
        .map_or(&[], Vec::as_slice)
}

pub(super) fn each_call(case: &mut Value, change: impl Fn(&mut Value)) {
    let calls = case.get_mut("topology").and_then(Value::as_array_mut);
    calls.into_iter().flatten().for_each(change);
}

/// Repartitions the inputs of a cogroup before they are grouped. Records with equal times then follow the inputs' order.
pub(super) fn repartition_cogroup_inputs(case: &mut Value) {
    let cogroups = calls(case).iter().filter(|call| text(call, "op") == Some("cogroup"));
    let inputs = Vec::from_iter(cogroups.filter_map(|call| call.get("with").or(call.get("of")).cloned()));
    let mut topology = Vec::new();
    for mut call in calls(case).to_vec() {
        // `groupBy` would repartition a second time.
        if inputs.contains(&call["let"]) && text(&call, "op") == Some("groupByKey") {
            let name = format!("{}r", text(&call, "let").unwrap_or_default());
            topology.push(serde_json::json!({ "op": "repartition", "of": call["of"], "let": name }));
            call["of"] = name.into();
        }
        topology.push(call);
    }
    case["topology"] = topology.into();
}

/// Removes calls, and connects their consumers to their inputs.
pub(super) fn remove_calls(case: &mut Value, is: impl Fn(&Value) -> bool) {
    while let Some(at) = calls(case).iter().position(&is) {
        super::super::shrink::take_out(case, at);
    }
}

pub(super) fn text<'v>(call: &'v Value, name: &str) -> Option<&'v str> {
    call.get(name).and_then(Value::as_str)
}

pub(super) fn window_kind(call: &Value) -> Option<&str> {
    call.get("window").and_then(|window| text(window, "kind"))
}

/// Marked by the generator's order: an aggregation whose store can have a retention.
pub(super) fn is_windowed_aggregate(call: &Value) -> bool {
    matches!(text(call, "op"), Some("count" | "reduce" | "aggregate")) && call.get("windowed").is_some()
}

pub(super) fn is_stream_join(call: &Value) -> bool {
    call.get("window")
        .is_some_and(|window| window.get("before_ms").is_some())
}

pub(super) fn is_padding_stream_join(call: &Value) -> bool {
    matches!(text(call, "op"), Some("leftJoin" | "outerJoin")) && call.get("window").is_some()
}
