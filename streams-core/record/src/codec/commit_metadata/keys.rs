//! Every key of the offset metadata. These are stored formats: add a row for a new entry, and never change a text.

macro_rules! keys {
    ($($(#[$doc:meta])* $name:ident = $text:literal,)*) => {
        /// The key of an entry in the offset metadata, or the prefix of several. If a suffix follows, the description starts with it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum MetadataKey {
            $($(#[$doc])* $name,)*
        }

        impl MetadataKey {
            #[cfg(test)]
            const ALL: &[MetadataKey] = &[$(MetadataKey::$name,)*];

            /// Returns the key, or its prefix.
            #[must_use]
            pub const fn text(self) -> &'static str {
                match self {
                    $(MetadataKey::$name => $text,)*
                }
            }
        }
    };
}

keys! {
    // Operators. A store's name is any of `a-z A-Z 0-9 . _ -`.
    /// `<store>`: the close time up to which a windowed aggregation has emitted, as in Java.
    Emitted = "",
    /// `<store>`: an operator's stream time. Each input of a cogroup has `<store>-<number>`.
    Clock = "~",
    /// `~<store>`: `i64::MAX` minus the earliest event time that the operator holds back.
    Held = "held",
    /// `<store>`: up to which close time `collect` has deleted the values of sessions.
    DeletedSessions = "deleted~",
    /// `<store>`: one more than the last window end, or event time, that the operator has closed with any grace period.
    Closed = "closed~",
    /// `<store>`: the first window end from which no row has been deleted, so that late records can revise it.
    Revisable = "revisable~",
    /// `<store>`: up to this source time, the clock still waits for a longer delay that an earlier deploy had upstream.
    EarlierHold = "hold~",
    /// `<store>`: by how much that delay was longer.
    ExtraHold = "extra~",
    /// `<store>`, or a node without one: its declared delay, which a clock of this task waits for.
    UpstreamDelay = "delay~",
    /// `<store>`: every row of this table with a TTL has a timer. It is no clock, so it does not follow a renamed store.
    RowsHaveTimers = "ttl:",
    /// `<store>`: the latest event time as of which a join has read this versioned table.
    LookedUp = "looked~",
    /// `<store>`: the same, of the lookups that found no row.
    Missed = "missed~",
    /// The number of commits that advanced no offset.
    Standing = "standing",
    /// Under at-most-once, the number of the claim that committed the offset.
    Claim = "claim",
    /// The task's Avro data is all in the standard layout (1), or partly in the legacy one (2).
    AvroLayout = "avro:",

    // Event-time and log-time order.
    /// The source time of the last record or timer.
    SourceTime = "@time",
    /// The rank of that record's input.
    Rank = "@rank",
    /// The task writes nothing with a lower source time.
    Watermark = "@next",
    /// A lower bound for the source time of the next timer.
    NextTimer = "@due",
    /// The highest source time seen.
    Highest = "@top",
    /// The number of records that were processed after their source time had passed.
    OutOfOrder = "@unordered",
    /// The whole task's `@time`, if the input has a timeline of its own.
    TaskSourceTime = "@@time",
    /// The whole task's `@next`.
    TaskWatermark = "@@next",
    /// The whole task's `@due`.
    TaskNextTimer = "@@due",
    /// The whole task's `@top`.
    TaskHighest = "@@top",
    /// How many offsets above the committed one include processed records.
    ProcessedAhead = "@ahead",
    /// The highest processed source time.
    CursorTime = "@key",
    /// The task that wrote that record.
    CursorWriter = "@writer",
    /// That record's offset, relative to the committed one.
    CursorOffset = "@last",
    /// The processed records within packs.
    CursorIndexes = "@index",
    /// The size of the reorder buffer.
    BufferedBytes = "@bytes",
    /// How many offsets above the committed one were read.
    ReadAhead = "@read",
    /// The lowest source time among those records.
    FirstPending = "@held",
    /// A time by which the processed input had been written.
    WrittenBy = "@written",
    /// The same, for input from before the first start.
    HistoryWrittenBy = "@history",
    /// The time from which log-time order applies.
    Cutover = "cutover:",

    // Reports for tools.
    /// `<task>/<reason>`: the number of dropped records.
    Dropped = "~drop/",
    /// `<task>/<reason>`: the wall clock of the last drop.
    DroppedAt = "~drop-at/",
    /// `<task>/<name>`: the number of cases of an application's problem.
    Problem = "~problem/",
    /// `<task>/<name>`: the wall clock of the last case.
    ProblemAt = "~problem-at/",
    /// `<store>`: earlier records are late for its operator. Without a store: the task commits these entries.
    LateBefore = "~late/",
    /// `<store>`: the same, for an operator that also discards duplicates.
    DeduplicatesFrom = "~dedupe/",

    // Start-up guards.
    /// `<id>:<store>`: the changelog's topic id, and a lower bound of its end. Alone: every store is accounted for.
    Changelog = "log:",
    /// `<store>`: a changelog offset below which no window starts after the purge time. Alone: see `KeptMarks`.
    PurgeOffset = "purge:",
    /// `<store>`: that time. Alone, or with `@`: see `KeptMarks`.
    PurgeTime = "purge-time:",
    /// `<store>`: the task has dropped the windows that start, and the sessions that end, before this time. So can a standby.
    /// Alone, in place of those that do not fit: the earliest time of all stores.
    KeptFrom = "kept:",
    /// The id of the topic that has a copy of the offset.
    Copied = "copy:",
    /// The offset of the commit's manifest.
    Commit = "commit:",
    /// The offset up to which manifests are checked.
    Checked = "checked:",
    /// `<application.id>`: the application continues under that id, and must not start.
    Retired = "retired:",
    /// `<id>`: an external sink has written the records below this offset.
    Sink = "sink:",
    /// `<hash>:<id>`: this offset belongs to the topic with that id. The hash is of `<cluster id>:<topic>`.
    Topic = "topic:",
    /// The state depends on every record of this input.
    History = "history:",
    /// When a savepoint was last restored.
    Restored = "restored:",
    /// When that savepoint was created.
    RestoredFrom = "restored-from:",
    /// The partition's offsets are unrelated to those from before the restore at this time.
    Generation = "generation:",
    /// A restore has moved the application to this cluster, and its results were not compared with the old cluster's yet.
    Unreconciled = "unreconciled:",

    // Only in the copy of the offsets.
    /// `<store>`: the number of changelog records in the transaction.
    ChangelogRows = "rows:",
    /// The id of the topic that the offset refers to.
    InputTopic = "input:",

    // Metering.
    /// In arrival order, the time that a task's usage has reached.
    MeteringUsage = "~usage",
    /// How far a task has compared its statements with the issued ones.
    MeteringCompared = "~compared",
    /// `+` or `-`: the horizon is their difference.
    MeteringHorizon = "~horizon",
    /// `+` or `-`: the same for an earlier, shorter horizon.
    MeteringShorterHorizon = "~shorter",
    /// `+` or `-`: the same for the time at which it grew.
    MeteringHorizonGrown = "~grown",
    /// When the horizon changed, and its digest.
    MeteringHorizonSet = "~set-horizon",
    /// When the grace period changed, and its digest.
    MeteringGraceSet = "~set-grace",
    /// When the rule for changes was corrected, and its digest.
    MeteringRuleSet = "~set-rule",
    /// The time of `Metering::new_rules_from`, or 0. Releases up to 0.1.5 commit none.
    MeteringRulesFrom = "~rules-from",

    // Overrides of the start-up guards.
    /// The number of the last replay of this input that `allow.input.replay` has named.
    AcceptedReplay = "replayed:",
    /// `<store>`: the number of its last loss that `allow.lost.stores` has named.
    AcceptedLoss = "lost:",

    // Redrives.
    /// `<id>`: the number of dead letters that this pass over the input has written. For other suffixes, see `Passes`.
    Pass = "pass:",
    /// `<store>`, or a node's own name: the application reads the stream of its late records.
    ReadsLate = "late-read:",
    /// The time of the first redrive that a reprocessing run has yet to repeat.
    RepeatTime = "repeat-time:",
    /// A checksum of all those redrives.
    Repeats = "repeats:",
}

impl MetadataKey {
    /// The entries that keep results right when a deploy changes a grace period, or the time for revisions.
    pub const FOR_DEPLOYS: [MetadataKey; 5] = [
        Self::Closed,
        Self::Revisable,
        Self::EarlierHold,
        Self::ExtraHold,
        Self::UpstreamDelay,
    ];

    /// Returns whether `key` has one of the prefixes [`FOR_DEPLOYS`](Self::FOR_DEPLOYS).
    #[must_use]
    pub fn is_for_deploys(key: &str) -> bool {
        Self::FOR_DEPLOYS.iter().any(|prefix| key.starts_with(prefix.text()))
    }

    /// Splits an operator's entry into its prefix and its store. Any other key is returned in place of the store.
    #[must_use]
    pub fn split_store(key: &str) -> (&str, &str) {
        let mut cutoffs = [Self::LateBefore, Self::DeduplicatesFrom].into_iter();
        let store = cutoffs.find_map(|prefix| prefix.suffix_of(key));
        let store = store.or(key.rsplit(Self::Clock.text()).next()).unwrap_or(key);
        (key.strip_suffix(store).unwrap_or_default(), store)
    }

    /// Returns the key with this suffix.
    #[must_use]
    pub fn with(self, suffix: &str) -> String {
        [self.text(), suffix].concat()
    }

    /// Returns the suffix of `key`, if it has this prefix.
    #[must_use]
    pub fn suffix_of(self, key: &str) -> Option<&str> {
        key.strip_prefix(self.text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn released_keys_keep_their_text() {
        let released = " ~ held deleted~ closed~ revisable~ hold~ extra~ delay~ ttl: looked~ missed~ standing claim avro: @time @rank @next @due @top @unordered @@time @@next @@due @@top @ahead \
            @key @writer @last @index @bytes @read @held @written @history cutover: ~drop/ ~drop-at/ ~problem/ \
            ~problem-at/ ~late/ ~dedupe/ log: purge: purge-time: kept: copy: commit: checked: retired: sink: topic: \
            history: restored: restored-from: generation: unreconciled: rows: input: ~usage ~compared ~horizon ~shorter ~grown \
            ~set-horizon ~set-grace ~set-rule ~rules-from replayed: lost: pass: late-read: repeat-time: repeats:";
        let texts = Vec::from_iter(MetadataKey::ALL.iter().map(|key| key.text()));
        assert_eq!(texts.join(" "), released);
    }

    #[test]
    fn no_two_keys_have_one_text() {
        let texts = std::collections::BTreeSet::from_iter(MetadataKey::ALL.iter().map(|key| key.text()));
        assert_eq!(texts.len(), MetadataKey::ALL.len());
    }
}
