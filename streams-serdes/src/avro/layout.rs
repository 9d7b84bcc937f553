//! Chooses between the standard and the legacy layout, and describes the choice for the lockfile and the start-up check.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::de::DeserializeOwned;
use streams_core::serde::{Format, store_read};

use super::mapping::Layout;
use super::variants::Rules;
use super::{Avro, survey};

/// The layout that the application has chosen.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Choice {
    /// The standard layout, where the data is known not to be older than that default.
    None,
    Standard,
    Legacy,
    LegacyInInternalTopics,
}

/// The knowledge about a type's layouts that the clones of its serde share.
#[derive(Default)]
pub(super) struct Described {
    /// The stored variants in the standard and in the legacy layout.
    variants: OnceLock<[Vec<String>; 2]>,
    /// Whether the engine has learned that the layouts differ. It then starts only on data of the standard one.
    is_checked: AtomicBool,
}

/// The bytes around the datum.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Framing {
    Bare,
    /// The schema `"bytes"` after a schema id, which has a length only in the legacy layout.
    #[cfg(feature = "registry")]
    RegisteredBytes,
}

impl<T> Avro<T> {
    /// Returns the layout of the bytes in `topic`.
    pub(super) fn layout(&self, topic: &str) -> Layout {
        match self.choice {
            Choice::Standard => Layout::Known(Rules::Own),
            Choice::Legacy => Layout::Known(Rules::Legacy),
            Choice::LegacyInInternalTopics if is_internal(topic) => Layout::Known(Rules::Legacy),
            Choice::None if self.described.is_checked.load(Ordering::Relaxed) => Layout::Known(Rules::Own),
            // A serde of the application's own can hide this one from the engine.
            Choice::None if is_internal(topic) => Layout::Unknown,
            // A store without a changelog topic of its own may have rows of the first release.
            _ if store_read::is_active() => Layout::Unknown,
            _ => Layout::Known(Rules::Own),
        }
    }
}

impl<T: DeserializeOwned> Avro<T> {
    /// Returns the entries of `Serde::field_names`: the layout of stored data, and the branch of each variant.
    pub(super) fn describe_layout(&self, framing: Framing) -> Vec<String> {
        let both =
            || [Rules::Own, Rules::Legacy].map(|rules| survey::stored_variants::<T>(&self.definition.schema, rules));
        let [standard, legacy] = self.described.variants.get_or_init(both);
        let differs = standard != legacy || framing != Framing::Bare;
        let (layout, variants) = match self.choice {
            Choice::Legacy | Choice::LegacyInInternalTopics if differs => (Format::AVRO_LEGACY, legacy),
            Choice::None if differs => {
                self.described.is_checked.store(true, Ordering::Relaxed);
                (Format::AVRO_NEWLY_STANDARD, standard)
            }
            _ => (Format::AVRO_STANDARD, standard),
        };
        let mut entries = vec![layout.to_owned()];
        entries.extend_from_slice(variants);
        entries
    }
}

/// Returns whether a topic is a changelog, a repartition topic or the response topic of a foreign-key join.
fn is_internal(topic: &str) -> bool {
    let is_response = || topic.ends_with("-subscription-response-topic") || topic.contains("-SUBSCRIPTION-RESPONSE-");
    topic.ends_with("-changelog") || topic.ends_with("-repartition") || is_response()
}
