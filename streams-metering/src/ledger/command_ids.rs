//! Recognizes the retry of a command by its id and content.

use serde_json::Value;

use super::Fallible;
use super::rows::{Table, Tables};
use crate::digest::digest;
use crate::{AccountAction, AccountCommand, Decimal};

pub(super) type Content = [u8; 8];

/// The id of a command that is not for a grant. One without an id can be known by its content.
pub(crate) struct CommandId {
    pub(crate) id: [u8; 12],
    pub(super) content: Content,
    /// A preview leaves its id free for the command that applies it.
    is_preview: bool,
}

pub(super) enum Use {
    First,
    Retry,
    /// Another command has the id.
    Conflict,
}

/// Writes numbers in one way, and leaves out the fields that have no value.
fn canonical(value: &mut Value) {
    match value {
        Value::String(text) => text
            .parse()
            .into_iter()
            .for_each(|it: Decimal| *text = it.normalized().to_string()),
        Value::Array(items) => items.iter_mut().for_each(canonical),
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.sort_keys();
            fields.values_mut().for_each(canonical);
        }
        _ => {}
    }
}

impl CommandId {
    pub(crate) fn of(command: &AccountCommand) -> Fallible<Option<Self>> {
        if command.action.is_of_grant() || (command.id.is_none() && !command.action.replaces_scheduled()) {
            return Ok(None);
        }
        Self::of_any(command).map(Some)
    }

    /// Returns the id of a cancellation that has none by [`of`](Self::of). Repeating it can be a new wish, as after a `withdraw`.
    pub(super) fn of_plain_cancellation(command: &AccountCommand) -> Fallible<Option<Self>> {
        let is_cancellation = matches!(command.action, AccountAction::Cancel { .. });
        let is_plain = is_cancellation && command.id.is_none() && !command.action.replaces_scheduled();
        is_plain.then(|| Self::of_any(command)).transpose()
    }

    fn of_any(command: &AccountCommand) -> Fallible<Self> {
        let mut json = serde_json::to_value(command)?;
        canonical(&mut json);
        let json = json.to_string();
        Ok(CommandId {
            id: match command.id.as_deref() {
                Some(id) => digest([id]),
                None => digest(["", json.as_str()]),
            },
            content: digest([json.as_str()]),
            is_preview: matches!(command.action, AccountAction::Rerate { apply: false, .. }),
        })
    }

    fn key(&self, tables: &Tables<'_>) -> Vec<u8> {
        let suffix = if self.is_preview { &self.content[..] } else { &[] };
        tables.key(Table::CommandIds, &[&self.id, suffix])
    }

    pub(super) fn look_up(&self, tables: &mut Tables<'_>) -> Fallible<Use> {
        if self.is_preview && tables.get_bytes(&self.key(tables))?.is_some() {
            return Ok(Use::Retry);
        }
        let stored = tables.get_bytes(&tables.key(Table::CommandIds, &[&self.id]))?;
        Ok(match stored.map(Content::try_from) {
            None => Use::First,
            Some(Ok(content)) if content != self.content => Use::Conflict,
            // Earlier releases have stored ids without their content.
            Some(_) => Use::Retry,
        })
    }

    pub(super) fn store(&self, tables: &mut Tables<'_>) -> Fallible {
        tables.put_bytes(&self.key(tables), Some(self.content.to_vec()))
    }
}
