//! The verdict for each kind of change.

use std::collections::BTreeSet;

use super::Facts;
use super::LockVerdict::{self, Compatible, NeedsReset};
use crate::topology::{Emits, Holds};

/// The verdict on a change to one fact, and the remedy.
pub(super) type Rule = (LockVerdict, &'static str);

const RESET: &str =
    "revert the change, rename the store (it then starts empty), or reset the application (docs/guide, \"Deploys\")";

/// Separates the names in `value.older`.
pub(super) const BETWEEN_FORMATS: &str = " | ";

/// Returns the rule for a fact about the value versions or the Avro layout of a store or repartition topic, or `None` if the
/// default rule applies. Keys have no versions, because rows are looked up by their bytes.
pub(super) fn of_versions(fact: &str, old: &Facts, new: &Facts) -> Option<Rule> {
    fn older(facts: &Facts) -> impl Iterator<Item = &str> {
        let list = facts.get("value.older").into_iter();
        list.flat_map(|list| list.split(BETWEEN_FORMATS))
    }
    let is_read =
        |format: &str| new.get("value").is_some_and(|now| now == format) || older(new).any(|read| read == format);
    match fact {
        "value" if is_read(old.get("value")?) => Some((
            Compatible,
            "values in the old format are still read, and are written in the new format when they change; the old \
             version cannot read the new format, so stop all its instances first",
        )),
        // A new version or format has its own rule.
        "value.fields" if old.get("value") == new.get("value") && has_renamed_field(old.get(fact)?, new.get(fact)?) => {
            Some((
                NeedsReset,
                "a field was removed and another was added, so stored values could lose it. If it was renamed, add \
             `#[serde(alias = \"OLD\")]`, or use `Versioned`. If it is not needed, state that with \
             `#[serde(default, skip_serializing)] OLD: serde::de::IgnoredAny`",
            ))
        }
        "value.fields" => Some((
            Compatible,
            "a new field needs a default, or the stored values cannot be read",
        )),
        "value.older" if older(old).all(is_read) => {
            Some((Compatible, "all previously readable formats are still readable"))
        }
        "value.older" => Some((
            NeedsReset,
            "the store may still contain values in a format that is no longer readable; keep its upcaster until \
             `streams migrate`, run with the version that has the upcaster, finds no such values in any deployment. \
             This change is then safe",
        )),
        _ => of_metering(fact, old, new).or_else(|| super::layouts::rule(fact, old, new)),
    }
}

/// Returns the rule for a fact of a metering pipeline that a replay would apply to records which were billed without it.
fn of_metering(fact: &str, old: &Facts, new: &Facts) -> Option<Rule> {
    const UPGRADED: &str = "rules.upgraded";
    let advice = if fact == UPGRADED && old.contains_key(fact) {
        "a replay would bill earlier records by the new rules; keep the call of `Metering::new_rules_from`"
    } else if let Some(meter) = fact.strip_prefix("rules.allows-negative.") {
        // Until the new rules begin, every meter accepts negative values.
        let is_upgrade = new.contains_key(UPGRADED) && !old.contains_key(UPGRADED);
        if is_upgrade || !old.contains_key(&format!("definition.meter.{meter}")) {
            return None;
        }
        "a replay would treat the earlier negative values differently; keep the meter, and add the new one under another \
         name (docs/guide, \"Changing a meter\")"
    } else if fact.starts_with("definition.meter.") && !old.contains_key(fact) {
        // The first releases did not record their meters.
        let has_meters = old.keys().any(|known| known.starts_with("definition.meter."));
        if !has_meters || new.get(fact)?.contains(".starting_at(") {
            return None;
        }
        "a replay would count earlier events too; give the new meter `.starting_at(TIME)` with a time after the rollout"
    } else {
        return None;
    };
    Some((NeedsReset, advice))
}

/// Returns whether a store cannot use the rows of one that it otherwise resembles, by the facts that not every lock has.
pub(super) fn added_facts_conflict(old: &Facts, new: &Facts) -> bool {
    for (fact, was) in old.iter().filter(|(fact, _)| super::additions::is_added(fact)) {
        let Some(is) = new.get(fact).filter(|is| *is != was) else {
            continue;
        };
        let (verdict, _) = match fact.as_str() {
            "emits" => of_emission(old, new),
            _ => of_versions(fact, old, new).unwrap_or_else(|| of_store(fact, (Some(was), Some(is)))),
        };
        if verdict == NeedsReset {
            return true;
        }
    }
    false
}

/// Returns whether some struct has both lost and gained a field.
fn has_renamed_field(old: &str, new: &str) -> bool {
    let [old, new] = [old, new].map(|list| BTreeSet::from_iter(list.split(", ")));
    let parent = |path: &str| path.rsplit_once('.').map_or("", |(parent, _)| parent).to_owned();
    let with_removals = BTreeSet::from_iter(old.difference(&new).map(|path| parent(path)));
    new.difference(&old).any(|path| with_removals.contains(&parent(path)))
}

/// Returns the rule for a windowed aggregation that emits at other times than before.
pub(super) fn of_emission(old: &Facts, new: &Facts) -> Rule {
    let is = |facts: &Facts, emits: Emits| facts.get("emits").is_some_and(|found| found == emits.name());
    let is_final = |facts| is(facts, Emits::FinalResults) || is(facts, Emits::SuppressedUpdates);
    let is_change = |from: Emits, to: Emits| is(old, from) && is(new, to);
    if old.get("kind").is_some_and(|kind| kind == "session") && !is_final(old) && is_final(new) {
        return (
            NeedsReset,
            "readers have the updates of the open sessions, and would not get their deletions when they merge; give the \
             aggregation another name, and write the final results to another topic",
        );
    }
    if is_change(Emits::GroupedUpdates, Emits::FinalResults) {
        return (
            NeedsReset,
            "the grouped table already has the open windows, and would add their final results too; call `suppress` on the \
             table instead",
        );
    }
    if is_change(Emits::CogroupUpdates, Emits::FinalResults) || is_change(Emits::FinalResults, Emits::CogroupUpdates) {
        return (NeedsReset, RESET);
    }
    (
        Compatible,
        "closed windows are not emitted again, and open ones are emitted in the new way",
    )
}

/// Returns the rule for the facts that change when a plain store gains a history or a TTL, if its own changelog has its rows.
pub(super) fn of_added_history(fact: &str, old: &Facts, new: &Facts) -> Option<Rule> {
    let changelog = new.get("changelog")?;
    let has_own_changelog = changelog != "off" && !changelog.starts_with("topic ");
    if !has_own_changelog || old.get("kind")? != "key-value" || !old.contains_key("value.time") {
        return None;
    }
    let advice = match (new.get("kind")?.as_str(), fact) {
        ("versioned", "kind" | "value.time") => {
            "the rows are restored from the changelog once, each as a version of its own time; going back needs a reset"
        }
        ("expiring", "kind" | "ttl.ms") => {
            "the rows are restored from the changelog once, and expire one TTL after their timestamps; do not change the \
             TTL until they have, and going back needs a reset"
        }
        _ => return None,
    };
    Some((Compatible, advice))
}

/// Returns the rule for a fact of a store whose name is unchanged.
pub(super) fn of_store(fact: &str, (old, new): (Option<&str>, Option<&str>)) -> Rule {
    match fact {
        "kind" | "key" | "value" | "value.time" | "window.size.ms" | "global" => (NeedsReset, RESET),
        "key.fields" | "window.advance.ms" => (NeedsReset, RESET),
        "holds" if new != Some(Holds::Updates.name()) => (NeedsReset, RESET),
        "key.type" | "value.type" => (
            Compatible,
            "only the type name changed, not the format; make sure that the new type can read the existing rows",
        ),
        "row.ttl.ms" if new.is_none() => (Compatible, "rows no longer expire, and expired rows do not return"),
        "row.ttl.ms" => (
            Compatible,
            "the TTL applies to the existing rows too; those that are older are deleted after the start, and expired \
             rows do not return",
        ),
        "expires" if old.is_none() || new.is_none() => (
            NeedsReset,
            "the timers of a table's TTL have the name of another store; rename that store or the table",
        ),
        "ttl.ms" => (Compatible, "the existing rows keep their expiry times"),
        "retention.ms" | "history.ms" => (
            Compatible,
            "the new retention applies from now on, and expired rows are not recovered; update retention.ms or \
             min.compaction.lag.ms of an existing changelog manually (bin/kafka-configs.sh)",
        ),
        definition if definition.starts_with("definition.") && old.is_some() => (
            NeedsReset,
            "the stored rows were computed with the old definition, and would be mixed with others; keep it, and add the new \
             one under another name (docs/guide, \"Changing a meter\")",
        ),
        "place" => (Compatible, "the rows will be restored from the changelog once"),
        "from" => (
            Compatible,
            "the existing rows are kept and new input is added to them; if that is not intended, rename the store",
        ),
        "changelog" if old == Some("off") => (
            NeedsReset,
            "the existing rows are not in the new changelog and would be lost if the disk is lost; rename the store, \
             or reset the application",
        ),
        "changelog" if new == Some("off") => (
            Compatible,
            "the rows are kept only on the local disk, and are lost if the disk is lost or the task moves",
        ),
        "changelog" => (
            NeedsReset,
            "the existing rows came from another topic; rename the store, or reset the application",
        ),
        config if config.starts_with("changelog.") => (
            Compatible,
            "an existing changelog keeps its configs; update them manually (bin/kafka-configs.sh)",
        ),
        _ => (Compatible, "no existing data depends on it"),
    }
}

/// Returns the rule for a fact of a repartition topic whose name is unchanged.
pub(super) fn of_repartition(fact: &str, (old, new): (Option<&str>, Option<&str>)) -> Rule {
    match fact {
        "key" | "key.fields" => (
            NeedsReset,
            "keys in the new format map to different partitions than the existing keys; rename the repartition and \
             let the old version drain the old topic first, or reset the application",
        ),
        "value" => (
            NeedsReset,
            "unread records are in the old format; let the old version drain the topic first, or rename the \
             repartition",
        ),
        "partitions" if [old, new].iter().flatten().any(|count| count.parse::<i32>().is_ok()) => (
            NeedsReset,
            "an existing topic keeps its partition count, and keys would move between tasks; revert the count, or \
             reset the application",
        ),
        "key.type" | "value.type" => (
            Compatible,
            "only the type name changed, not the format; make sure that the new type can read the existing records",
        ),
        "from" | "partitions" => (
            Compatible,
            "the partition count is derived from the upstream topics and must not change; make sure that no new \
             upstream topic has more partitions",
        ),
        config if config.starts_with("config.") => (
            Compatible,
            "an existing topic keeps its configs; update them manually (bin/kafka-configs.sh)",
        ),
        _ => (Compatible, "no existing data depends on it"),
    }
}
