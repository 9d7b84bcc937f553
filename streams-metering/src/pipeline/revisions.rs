//! Records when a setting last changed that a replay would apply to all input.

use streams_core::codec::{CommitMetadata, MetadataKey};
use streams_core::processor::operator;
use streams_dsl::TaskContext;

use super::Metering;
use crate::Time;
use crate::digest::digest;

/// A clock has the second of the last change, or 0, followed by this many bits of the value's digest. So it only grows.
const DIGEST_BITS: u32 = 24;

/// Raise this when a release prices the same input differently.
const RULE_VERSION: i64 = 2;

/// A setting without a starting time.
#[derive(Clone, Copy)]
pub enum Setting {
    /// The horizon.
    Horizon,
    /// The grace period.
    Grace,
    /// The rule for changes within a period, which an upgrade can correct.
    Rule,
}

impl Setting {
    /// Returns the name of its entry in the metadata of the ledger's offsets.
    fn clock(self) -> &'static str {
        match self {
            Setting::Horizon => MetadataKey::MeteringHorizonSet.text(),
            Setting::Grace => MetadataKey::MeteringGraceSet.text(),
            Setting::Rule => MetadataKey::MeteringRuleSet.text(),
        }
    }

    /// Returns a time just after the last change that an offset's metadata records.
    #[must_use]
    pub fn changed_at(self, metadata: &CommitMetadata) -> Option<Time> {
        let entry = |name: &str| metadata.entries.get(name).copied().unwrap_or(0);
        let mut time_ms = (entry(self.clock()) >> DIGEST_BITS) * 1_000;
        if let Setting::Horizon = self {
            // Earlier releases have recorded only when it grew.
            let grown = MetadataKey::MeteringHorizonGrown;
            time_ms = time_ms.max(entry(&grown.with("+")) - entry(&grown.with("-")));
        }
        (time_ms > 0).then_some(Time(time_ms))
    }
}

pub(crate) fn record(cx: &mut TaskContext, settings: &Metering) {
    for (setting, value) in [
        (Setting::Horizon, settings.horizon_ms),
        (Setting::Grace, settings.grace_ms),
        (Setting::Rule, RULE_VERSION),
    ] {
        let value = i64::from(u32::from_be_bytes(digest([&*value.to_string()])) >> (u32::BITS - DIGEST_BITS));
        let clock = operator::operator_time(cx, setting.clock());
        let recorded = operator::observed(cx, clock);
        // Releases up to 0.1.3 have another rule, and do not record it.
        let had_other_rule = matches!(setting, Setting::Rule) && cx.stream_time_ms() >= 0;
        if recorded < 0 && !had_other_rule {
            operator::advance_clock(cx, clock, value);
        } else if recorded % (1 << DIGEST_BITS) != value {
            let seconds = (cx.now_ms() / 1_000).max(recorded >> DIGEST_BITS) + 1;
            operator::advance_clock(cx, clock, (seconds << DIGEST_BITS) | value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metadata_entries_keep_their_format() {
        let mut metadata = CommitMetadata::default();
        metadata.raise("~set-horizon", 0xab_cdef);
        metadata.raise("~set-grace", 0x05ab_cdef);
        let changes = [Setting::Horizon, Setting::Grace].map(|setting| setting.changed_at(&metadata));
        assert_eq!(changes, [None, Some(Time(5_000))]);
        assert_eq!(
            [Setting::Horizon.clock(), crate::ledger::COMPARED],
            ["~set-horizon", "~compared"]
        );
    }
}
