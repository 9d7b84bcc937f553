//! The facts about Avro's layout: which union branch each enum variant is stored as.

use std::collections::BTreeMap;

use super::Facts;
use super::LockVerdict::{Compatible, NeedsReset};
use super::rules::Rule;
use crate::serde::Format;

/// Returns whether `fact` states that the default layout is not the one in which the writer of `old` stored this Avro data.
pub(super) fn changes_old_default(fact: &str, old: &Facts, new: &Facts) -> bool {
    let Some(part) = fact.strip_suffix(".layout") else {
        return false;
    };
    let old_formats = [old.get(part), old.get(&format!("{part}.older"))];
    !old.contains_key(fact)
        && old_formats.iter().flatten().any(|format| format.contains("avro"))
        && entries(new, fact).any(|layout| layout.ends_with(Format::AVRO_NEWLY_STANDARD))
}

/// Returns the rule for a fact about the layout, or `None` for another fact.
pub(super) fn rule(fact: &str, old: &Facts, new: &Facts) -> Option<Rule> {
    const SAME_MEANING: Rule = (Compatible, "the stored data keeps its meaning");
    Some(match fact {
        "key.layout" | "value.layout" if changes_old_default(fact, old, new) => {
            (NeedsReset, Format::AVRO_LAYOUT_REMEDY)
        }
        "key.layout" | "value.layout" if has_other_layout(fact, old, new) => (
            NeedsReset,
            "the stored Avro data would be read in another layout than it was written in; revert the change to the layout, \
             the variants or the branches, or add a version with `Versioned`",
        ),
        "key.variants" | "value.variants" if has_moved_variant(fact, old, new) => (
            NeedsReset,
            "stored values would be read as other variants; restore the order of the variants and the branches, or add a \
             version with `Versioned`",
        ),
        "key.layout" | "value.layout" | "key.variants" | "value.variants" => SAME_MEANING,
        _ => return None,
    })
}

fn entries<'a>(facts: &'a Facts, fact: &str) -> impl Iterator<Item = &'a str> + use<'a> {
    facts.get(fact).into_iter().flat_map(|list| list.split(", "))
}

/// Returns whether some part of the data has changed to or from the legacy layout.
fn has_other_layout(fact: &str, old: &Facts, new: &Facts) -> bool {
    let is_legacy_by_part = |facts| {
        let mut parts = BTreeMap::new();
        for layout in entries(facts, fact) {
            let part = layout.rsplit_once('.').map_or("", |(part, _)| part);
            parts.insert(part, layout.ends_with(Format::AVRO_LEGACY));
        }
        parts
    };
    let (old, new) = (is_legacy_by_part(old), is_legacy_by_part(new));
    old.iter().any(|(part, was)| new.get(part).is_some_and(|is| is != was))
}

/// Returns whether a variant stands for another branch than before. A branch that was only renamed is the same branch.
fn has_moved_variant(fact: &str, old: &Facts, new: &Facts) -> bool {
    let branches =
        |facts| BTreeMap::from_iter(entries(facts, fact).filter_map(|entry| entry.split_once(Format::STORED_AS)));
    let (old, new) = (branches(old), branches(new));
    for (variant, was) in &old {
        let Some(is) = new.get(variant).filter(|is| *is != was) else {
            continue;
        };
        if has_branch(&new, variant, was) || has_branch(&old, variant, is) {
            return true;
        }
    }
    false
}

/// Returns whether any variant of the same enum as `variant` is stored as `branch`.
fn has_branch(branches: &BTreeMap<&str, &str>, variant: &str, branch: &str) -> bool {
    fn place(variant: &str) -> &str {
        variant.rsplit_once('.').map_or("", |(place, _)| place)
    }
    let mut all = branches.iter();
    all.any(|(other, stored_as)| *stored_as == branch && place(other) == place(variant))
}
