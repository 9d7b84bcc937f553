//! Editions, and the defaults that each selects.

use std::collections::BTreeSet;

use super::{FIELDS, StreamsConfig};
use crate::dead_letters::details::dropped_records_topic;

/// A fixed set of defaults and rules. Select the newest one in a new application.
///
/// A released edition never changes. An application without one keeps the behaviour of 0.1.4, except for corrected results.
/// A single setting overrides the edition's default, whether it is set before or after the edition.
///
/// ```
/// use streams_core::config::{Edition, ProcessingOrder, StreamsConfig};
/// let config = StreamsConfig::new("billing", "localhost:9092").compact_rows(false).edition(Edition::V2027);
/// assert_eq!(config.processing_order, ProcessingOrder::EventTime);
/// assert!(config.stop_on_expired_output && !config.compact_rows);
/// ```
///
/// Not in Java.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Edition {
    /// `edition=2027`: every record is in a result, or in a topic of dropped records.
    ///
    /// - It sets `processing.order=event_time`, `windows.follow.own.inputs`, `repartition.packing`, `state.compact.rows` and
    ///   `stop.on.expired.output`.
    /// - It writes dropped records to the dead-letter topic, or else to `<application.id>-dropped-records`.
    /// - It does not start a topology whose results depend on a choice that the topology has not made.
    V2027,
}

impl Edition {
    /// Returns the settings whose defaults it changes, with their values.
    fn defaults(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Edition::V2027 => &[
                ("processing.order", "event_time"),
                ("windows.follow.own.inputs", "true"),
                ("repartition.packing", "true"),
                ("state.compact.rows", "true"),
                ("stop.on.expired.output", "true"),
            ],
        }
    }
}

/// The keys that were set, even if to their defaults. They are not settings themselves, so comparisons ignore them.
#[derive(Clone, Default)]
pub(super) struct ExplicitKeys(pub(super) BTreeSet<&'static str>);

impl PartialEq for ExplicitKeys {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl StreamsConfig {
    /// Sets `edition`, which changes the defaults of other settings. [`Edition`] has an example.
    #[must_use]
    pub fn edition(mut self, edition: Edition) -> Self {
        self.set_edition(Some(edition));
        self
    }

    /// Returns the edition, if one is set.
    #[must_use]
    pub fn selected_edition(&self) -> Option<Edition> {
        self.edition
    }

    /// Returns the topic of failed and dropped records: `errors.dead.letter.queue.topic.name`, or else under an edition
    /// `<application.id>-dropped-records`.
    #[must_use]
    pub fn effective_dead_letter_topic(&self) -> Option<String> {
        let own = self.edition.map(|_| dropped_records_topic(&self.application_id));
        self.errors_dead_letter_queue_topic_name.clone().or(own)
    }

    /// Replaces the defaults of the previous edition. A field that differs from its default was assigned directly, and stays.
    pub(super) fn set_edition(&mut self, edition: Option<Edition>) {
        let library = StreamsConfig::new("", "");
        for field in FIELDS.iter().filter(|field| field.key != "edition") {
            let default_of = |edition: Option<Edition>| {
                let mut defaults = edition.map(Edition::defaults).unwrap_or_default().iter();
                match defaults.find(|(key, _)| *key == field.key) {
                    Some((_, value)) => (*value).to_owned(),
                    None => (field.get)(&library),
                }
            };
            let (old, new) = (default_of(self.edition), default_of(edition));
            if old != new && !self.explicit.0.contains(field.key) && (field.get)(self) == old {
                // The tests parse every default.
                let _ = (field.set)(self, &new);
            }
        }
        self.edition = edition;
    }
}

#[cfg(test)]
mod tests {
    use super::super::{ConfigError, ProcessingOrder, Properties};
    use super::*;

    fn plain() -> StreamsConfig {
        StreamsConfig::new("app", "localhost:9092")
    }

    fn with(config: StreamsConfig, pairs: &[(&str, &str)]) -> Result<StreamsConfig, ConfigError> {
        let mut properties = Properties::new();
        for (key, value) in pairs {
            properties = properties.set(key, value, "test");
        }
        config.with(&properties)
    }

    #[test]
    fn edition_2027_never_changes() {
        let mut expected = plain()
            .processing_order(ProcessingOrder::EventTime)
            .windows_follow_own_inputs(true)
            .repartition_packing(true)
            .compact_rows(true)
            .stop_on_expired_output(true);
        expected.edition = Some(Edition::V2027);
        assert_eq!(plain().edition(Edition::V2027), expected);
        assert_eq!(with(plain(), &[("edition", "2027")]).unwrap(), expected);
    }

    #[test]
    fn a_single_setting_wins_in_any_order() {
        let (edition, arrival) = (("edition", "2027"), ("processing.order", "arrival"));
        let in_code = plain().processing_order(ProcessingOrder::Arrival);
        for config in [
            with(plain(), &[edition, arrival]),
            with(plain(), &[arrival, edition]),
            with(plain().edition(Edition::V2027), &[arrival]),
            with(in_code.clone(), &[edition]),
            Ok(in_code.edition(Edition::V2027)),
        ] {
            let config = config.unwrap();
            assert_eq!(config.processing_order, ProcessingOrder::Arrival);
            assert!(config.compact_rows);
        }
        let mut assigned = plain();
        assigned.processing_order = ProcessingOrder::LogTime;
        assert_eq!(
            assigned.edition(Edition::V2027).processing_order,
            ProcessingOrder::LogTime
        );
    }

    #[test]
    fn an_empty_setting_removes_the_edition() {
        let config = plain().edition(Edition::V2027).compact_rows(true);
        assert_eq!(with(config, &[("edition", "")]).unwrap(), plain().compact_rows(true));
    }

    #[test]
    fn an_unknown_edition_names_the_known_ones() {
        let error = with(plain(), &[("edition", "2024")]).unwrap_err().to_string();
        assert!(error.contains("`2024` is not one of 2027"), "{error}");
    }
}
