//! The settings that override a start-up guard. Each names the loss that it accepts, so it cannot accept a later one.
//!
//! Lost input is named by its offsets. A replay or a lost store has no such name, so those are numbered: `NAME` is the first of that
//! topic or store, and `NAME:2` the second. Commits record the numbers, which uses them up.

use std::collections::{BTreeMap, BTreeSet};

use super::validate::is_topic_name;
use super::{ConfigProblem, StreamsConfig};
use crate::TopicPartition;

/// The losses that an application's settings accept.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AcceptedLosses {
    /// `allow.lost.input`: partitions, each with the log start at which it may continue.
    pub input: BTreeSet<(TopicPartition, i64)>,
    /// `allow.input.replay`.
    pub replays: NumberedLosses,
    /// `allow.lost.stores`.
    pub stores: NumberedLosses,
}

impl AcceptedLosses {
    /// Parses the three settings.
    ///
    /// # Errors
    /// Fails if an entry has the wrong form.
    pub fn of(config: &StreamsConfig) -> Result<Self, ConfigProblem> {
        let mut input = BTreeSet::new();
        for entry in entries(config.allow_lost_input.as_deref()) {
            let start = log_start(entry);
            input.insert(start.ok_or_else(|| invalid("allow.lost.input", entry, "TOPIC:PARTITION:OFFSET"))?);
        }
        let replays = config.allow_input_replay.as_deref();
        if let Some(flag) = replays.filter(|text| text.eq_ignore_ascii_case("true")) {
            return Err(invalid("allow.input.replay", flag, "a list of topics"));
        }
        Ok(AcceptedLosses {
            input,
            replays: NumberedLosses::parse("allow.input.replay", replays)?,
            stores: NumberedLosses::parse("allow.lost.stores", config.allow_lost_stores.as_deref())?,
        })
    }
}

/// Topics or stores, each with the number of its loss.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NumberedLosses(pub BTreeMap<String, i64>);

impl NumberedLosses {
    fn parse(key: &str, list: Option<&str>) -> Result<Self, ConfigProblem> {
        let mut losses = BTreeMap::new();
        for entry in entries(list) {
            let (name, number) = entry.split_once(':').unwrap_or((entry, "1"));
            match number.parse::<u32>() {
                Ok(number @ 1..) if is_topic_name(name) => losses.insert(name.to_owned(), number.into()),
                _ => return Err(invalid(key, entry, "NAME or NAME:NUMBER")),
            };
        }
        Ok(NumberedLosses(losses))
    }

    /// Returns the number that is given for `name`, or 0.
    #[must_use]
    pub fn number_of(&self, name: &str) -> i64 {
        self.0.get(name).copied().unwrap_or(0)
    }

    /// Returns whether a loss of `name` is accepted, if the numbers up to `used` are used up.
    #[must_use]
    pub fn accepts(&self, name: &str, used: i64) -> bool {
        self.number_of(name) > used
    }

    /// Returns the entry that accepts such a loss.
    #[must_use]
    pub fn entry(name: &str, used: i64) -> String {
        match used {
            0 => name.to_owned(),
            _ => format!("{name}:{}", used.saturating_add(1)),
        }
    }
}

fn entries(list: Option<&str>) -> impl Iterator<Item = &str> {
    let entries = list.unwrap_or_default().split(',');
    entries.map(str::trim).filter(|entry| !entry.is_empty())
}

fn log_start(entry: &str) -> Option<(TopicPartition, i64)> {
    let (topic, rest) = entry.split_once(':')?;
    let (partition, offset) = rest.split_once(':')?;
    Some((
        TopicPartition::new(topic, partition.parse().ok()?),
        offset.parse().ok()?,
    ))
}

fn invalid(key: &str, entry: &str, form: &str) -> ConfigProblem {
    ConfigProblem {
        key: key.to_owned(),
        message: format!(
            "`{}` is not {form}; delete the setting. If the application then stops, its error has the value that accepts \
             the loss",
            entry.escape_debug()
        ),
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn with(key: &str, value: &str) -> Result<AcceptedLosses, ConfigProblem> {
        AcceptedLosses::of(&StreamsConfig::new("app", "host:1").property(key, value).unwrap())
    }

    #[test]
    fn a_printed_entry_accepts_its_loss_and_not_the_next() {
        for used in 0..3 {
            let list = format!("other, {},", NumberedLosses::entry("sums", used));
            let stores = with("allow.lost.stores", &list).unwrap().stores;
            assert!(stores.accepts("sums", used) && !stores.accepts("sums", used + 1));
            assert!(!stores.accepts("counts", 0));
        }
    }

    #[test]
    fn a_value_that_names_no_loss_is_rejected() {
        for (key, value) in [
            ("allow.input.replay", "true"),
            ("allow.input.replay", "usage:0"),
            ("allow.lost.stores", "*"),
            ("allow.lost.input", "true"),
            ("allow.lost.input", "usage:0"),
            ("allow.lost.input", "usage:0:*"),
        ] {
            let problem = with(key, value).unwrap_err();
            assert!(problem.key == key && problem.message.contains(value), "{problem}");
        }
    }
}
