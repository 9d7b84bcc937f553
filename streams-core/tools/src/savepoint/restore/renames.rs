//! Gives a savepoint's inputs the names under which the application reads them now.

use std::collections::{BTreeMap, BTreeSet};

use super::RestorePlan;
use crate::codec::CommitMetadata;
use crate::savepoint::index::{Index, Role};
use crate::savepoint::{Result, SavepointError};

impl RestorePlan<'_> {
    pub(super) fn rename_inputs(&mut self) -> Result<()> {
        let renames = &self.options.renames;
        for (old, new) in renames {
            // Only the lockfile of an earlier release names its global tables.
            let is_table = self.index.lock.contains(&format!("\nchangelog = topic {old}\n"));
            if !is_table && self.index.inputs().all(|saved| saved.name != *old) {
                self.blockers
                    .push(format!("{old} is not an input of the savepoint; check --input"));
            }
            let [old_store, new_store] = [old, new].map(|topic| format!("{topic}-STATE-STORE-"));
            if self
                .target
                .topology
                .stores
                .keys()
                .any(|store| store.starts_with(&new_store))
            {
                rename_store(&mut self.index, &old_store, &new_store)?;
            }
            let is_input = self.target.topics.get(new).is_some_and(|role| !role.is_internal());
            if !is_input && !self.target.global_topics.contains(new) {
                self.blockers
                    .push(format!("the application does not read {new}; check --input"));
            }
        }
        let mut names = BTreeSet::new();
        let globals = self.index.globals.iter_mut().map(|global| &mut global.topic);
        for name in self.index.topics.iter_mut().map(|topic| &mut topic.name).chain(globals) {
            if let Some(new) = renames.get(name) {
                name.clone_from(new);
            }
            if !names.insert(name.clone()) {
                self.blockers.push(format!(
                    "two inputs of the savepoint would be called {name}; check --input"
                ));
            }
        }
        self.index.lock = renamed_lock(&self.index.lock, renames);
        Ok(())
    }
}

/// The store of an unnamed table is named after its topic. `old` and `new` are the starts of its names.
fn rename_store(index: &mut Index, old: &str, new: &str) -> Result<()> {
    let renamed = |text: &str| {
        let mut result = String::new();
        for word in text.split_inclusive([' ', ':', '~', '/']) {
            result.extend(word.strip_prefix(old).map_or(["", word], |number| [new, number]));
        }
        result
    };
    index.lock = renamed(&index.lock);
    for topic in &mut index.topics {
        if let Role::Changelog { store } | Role::Input { table: Some(store), .. } = &mut topic.role {
            *store = renamed(store);
        }
        if let Role::Changelog { store } = &topic.role {
            topic.name = format!("{}-{store}-changelog", index.application_id);
        }
        for position in &mut topic.positions {
            let Ok(mut metadata) = CommitMetadata::decode(&position.metadata) else {
                continue;
            };
            let entries = std::mem::take(&mut metadata.entries).into_iter();
            metadata.entries = entries.map(|(key, value)| (renamed(&key).into(), value)).collect();
            position.metadata = metadata.encode().map_err(SavepointError::unreadable)?;
        }
    }
    Ok(())
}

fn renamed_lock(lock: &str, renames: &BTreeMap<String, String>) -> String {
    const TOPIC_LISTS: [&str; 4] = [
        "reads = ",
        "from = ",
        "changelog = topic ",
        "partitions = as many as the largest of ",
    ];
    let mut lines = Vec::new();
    for line in lock.lines() {
        let Some((start, list)) = TOPIC_LISTS
            .iter()
            .find_map(|start| Some((start, line.strip_prefix(start)?)))
        else {
            lines.push(line.to_owned());
            continue;
        };
        let mut names = Vec::from_iter(
            list.split(", ")
                .map(|name| renames.get(name).map_or(name, String::as_str)),
        );
        names.sort_unstable();
        lines.push(format!("{start}{}", names.join(", ")));
    }
    lines.join("\n")
}
