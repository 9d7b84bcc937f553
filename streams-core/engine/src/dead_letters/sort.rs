//! Decides what a redrive does with each dead-letter record.

use std::collections::{BTreeMap, BTreeSet};

use super::generation::{generation_of, place_in_generation};
use super::passes::{Passes, awaits_copies, has_passes, pass_id, predates_passes, released_pass};
use super::route::{COPY_HEADER, LaterRecord, ROUTE_HEADER, Route, Ticket, Unrouted, window_span};
use super::{
    DETAIL_HEADERS, DropReason, ErrorStage, FailedRecord, GENERATION_HEADER, LetterFilter, LossTally, RESTORE_HEADER,
    RedriveNotes, RedriveObstacle, filter_takes,
};
use crate::codec::pack::Address;
use crate::codec::{CommitMetadata, MetadataKey};
use crate::topology::{is_generated, is_repartition_name};
use crate::{Headers, TopicPartition};

/// In the dead letters of releases before 0.2.0: the [ids](Route::ids) that the record had passed, separated by spaces.
const DEDUPLICATED_HEADER: &str = "__streams.deduplicated";

/// What a redrive does with a dead-letter record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RedriveDecision {
    /// The record is sent back to its topic.
    Send {
        /// Its original partition.
        partition: i32,
    },
    /// The record was already redriven, in an earlier run or through another dead-letter record of the same loss.
    Sent,
    /// The filter excludes it.
    LeftOut,
    /// There is no record to send: the failure was in a punctuation, or in a cached, buffered or closed-window result.
    NoRecord,
    /// Its topic does not exist.
    NoTopic,
    /// It is not sent, for this reason.
    HeldBack(RedriveObstacle),
}

/// What an application has committed for one partition.
#[derive(Clone, Debug)]
pub struct CommittedInput {
    /// The offset.
    pub offset: i64,
    /// Its metadata.
    pub metadata: CommitMetadata,
    /// Whether that offset is the end of the partition.
    pub is_at_end: bool,
}

/// The record that a redrive appends to the partition of a dead letter, with that letter's timestamp.
#[derive(Clone, Debug)]
pub struct RedrivenCopy {
    /// The key; `None` is null.
    pub key: Option<Vec<u8>>,
    /// The value; `None` is null.
    pub value: Option<Vec<u8>>,
    /// The record's own headers, and its route.
    pub headers: Headers,
    /// The scope of the [note](RedriveNotes::insert) that must be written in the same transaction.
    pub scope: String,
    /// Whether only tables lack the record, so that a later one with its key makes it obsolete.
    pub is_row: bool,
    /// Whether a table with its key lacks the record. The copy must then be [marked](Self::mark_outdated) if that key has a later one.
    pub fills_table: bool,
}

impl RedrivenCopy {
    /// Makes the tables with the record's key skip the copy. The other branches still get it.
    pub fn mark_outdated(&mut self, later: LaterRecord) {
        if let Some(Ok(mut ticket)) = Ticket::of(&self.headers, COPY_HEADER) {
            ticket.later = ticket.later.max(Some(later));
            self.headers.remove(COPY_HEADER);
            self.headers.add(COPY_HEADER, Some(&ticket.encode()));
        }
    }
}

/// A planner that decides on each dead-letter record and tracks those that are sent.
#[derive(Clone, Debug)]
pub struct RedrivePlanner<'a> {
    /// The application whose records are sent.
    pub application_id: &'a str,
    /// The records to consider.
    pub filter: &'a LetterFilter,
    /// The application's offsets. They must be read before the notes.
    pub committed: &'a BTreeMap<TopicPartition, CommittedInput>,
    /// The topics that exist.
    pub topics: &'a BTreeSet<String>,
    /// The losses that were already redriven.
    pub sent: RedriveNotes,
    /// All dead letters of the topic, including those that the filter excludes.
    pub tally: &'a LossTally,
}

impl RedrivePlanner<'_> {
    /// Returns the copy to send for the next dead-letter record, which counts as sent from then on.
    ///
    /// # Errors
    /// Returns the decision if it is not to send the record.
    pub fn plan(&mut self, letter: &FailedRecord) -> Result<RedrivenCopy, RedriveDecision> {
        let ticket = match Ticket::of(&letter.headers, ROUTE_HEADER) {
            Some(ticket) => ticket,
            None if letter.has_input_bytes() => Ok(self.ticket_without_route(letter)),
            None => return Err(RedriveDecision::NoRecord),
        };
        let place = place_in_generation(letter);
        if ticket
            .as_ref()
            .is_ok_and(|ticket| self.was_sent(ticket, letter, &place))
        {
            return Err(RedriveDecision::Sent);
        }
        if !filter_takes(self.filter, letter) {
            return Err(RedriveDecision::LeftOut);
        }
        if !self.topics.contains(&*letter.place.topic) {
            return Err(RedriveDecision::NoTopic);
        }
        let mut ticket = ticket.map_err(RedriveDecision::HeldBack)?;
        self.check(&ticket, letter, &place)?;
        ticket.is_second_copy = self.sent.holds_in_other_own_pass(&ticket, &place);
        self.sent.insert(&ticket.scope(), &place, letter.offset);
        Ok(copy_of(ticket, letter))
    }

    fn was_sent(&self, ticket: &Ticket, letter: &FailedRecord, place: &TopicPartition) -> bool {
        // An earlier release has sent the record to all branches. After a reset, a repartition topic reuses its offset.
        let is_same_record = !self.is_repartition(letter)
            || ticket.is_guessed()
            || ticket.pass == pass_id(self.application_id, restored_ms_of(letter));
        self.sent.holds(&ticket.scope(), place, letter.offset)
            || (is_same_record && self.sent.holds("", place, letter.offset))
    }

    fn check(&self, ticket: &Ticket, letter: &FailedRecord, place: &TopicPartition) -> Result<(), RedriveDecision> {
        let hold_back = |obstacle| match ticket.application == self.application_id {
            true => Err(RedriveDecision::HeldBack(obstacle)),
            false => Err(RedriveDecision::HeldBack(RedriveObstacle::OtherApplication)),
        };
        let Some(input) = self.committed.get(&letter.place) else {
            return hold_back(RedriveObstacle::NotUpgraded);
        };
        let passes = Passes::open(&input.metadata, self.application_id, input.offset, 0);
        let is_skipped = !self.is_repartition(letter) && passes.has_skipped(ticket, self.application_id);
        if !passes.has_lost(ticket) && !is_skipped {
            return hold_back(match ticket.is_guessed() {
                true => RedriveObstacle::NoRoute,
                false => RedriveObstacle::Replayed,
            });
        }
        // The state lacks a skipped record once, however many passes have lost it.
        if is_skipped && self.sent.holds_in_other_own_pass(ticket, place) {
            return Err(RedriveDecision::Sent);
        }
        if ticket.is_guessed() && self.sent.holds_for_other_application(ticket, place) {
            return hold_back(RedriveObstacle::SentToOtherApplication);
        }
        self.check_delivery(ticket, letter, input, &passes)
            .map_err(RedriveDecision::HeldBack)?;
        if ticket.is_guessed() && !is_skipped && !self.tally.is_accounted_for(letter, ticket, self.committed) {
            return hold_back(RedriveObstacle::Unattributed);
        }
        Ok(())
    }

    /// Checks that a copy of a record that the state lacks would arrive, and only once.
    fn check_delivery(
        &self,
        ticket: &Ticket,
        letter: &FailedRecord,
        input: &CommittedInput,
        passes: &Passes,
    ) -> Result<(), RedriveObstacle> {
        if let Some(step) = &ticket.route.late
            && !reads_late(&input.metadata, step)
        {
            return Err(RedriveObstacle::Late);
        }
        // An instance of an earlier release would pass the copy to all branches.
        let mut peers = self.committed.iter().filter(|(at, _)| at.topic == letter.place.topic);
        if !has_passes(&input.metadata) || peers.any(|(_, peer)| predates_passes(&peer.metadata)) {
            return Err(RedriveObstacle::NotUpgraded);
        }
        let is_settled = input.is_at_end || (passes.has_counted(ticket) && !awaits_copies(&input.metadata));
        if !is_settled
            && !self.is_repartition(letter)
            && (self.sent).holds_in_other_pass(ticket.pass, &place_in_generation(letter), letter.offset)
        {
            return Err(RedriveObstacle::CopyPending);
        }
        if self.sent.has_malformed() {
            return Err(RedriveObstacle::UnreadableNote);
        }
        Ok(())
    }

    fn is_repartition(&self, letter: &FailedRecord) -> bool {
        is_repartition_name(self.application_id, &letter.place.topic)
    }

    /// Describes the loss of a dead letter without a route. The application finds the way, if the operator's name shows it.
    fn ticket_without_route(&self, letter: &FailedRecord) -> Ticket {
        let mut route = Route::default();
        if letter.stage != Some(ErrorStage::Deserialization) {
            let ids = text_of(letter, DEDUPLICATED_HEADER);
            route.ids = Vec::from_iter(ids.unwrap_or_default().split_whitespace().map(str::to_owned));
            route.only_ids = !route.ids.is_empty();
            let details = letter.details();
            let operator = details.as_ref().and_then(|details| details.operator.clone());
            if let Some(details) = details.filter(|details| details.reason == Some(DropReason::Late)) {
                route.late = Some(operator.clone().unwrap_or_default());
                route.windows = (details.window).map(|first| window_span(first, details.last_window.unwrap_or(first)));
            }
            let lists_ids = ids.is_some();
            route.unrouted = Some(Unrouted { operator, lists_ids });
        }
        Ticket {
            application: self.application_id.to_owned(),
            pass: released_pass(self.application_id, restored_ms_of(letter)),
            number: Address::of(letter.offset).offset,
            offset: letter.offset,
            generation: generation_of(letter).unwrap_or(0),
            index: crc32fast::hash(&serde_json::to_vec(&route).unwrap_or_default()),
            // Any table that reads the topic lacks such a record.
            fills_table: route.is_everywhere(),
            route,
            ..Ticket::default()
        }
    }
}

pub(super) fn restored_ms_of(letter: &FailedRecord) -> i64 {
    let restored_ms = text_of(letter, RESTORE_HEADER).and_then(|text| text.parse().ok());
    restored_ms.unwrap_or(0)
}

fn text_of<'l>(letter: &'l FailedRecord, header: &str) -> Option<&'l str> {
    str::from_utf8(letter.headers.last(header)?.value.as_deref().unwrap_or_default()).ok()
}

/// Returns whether the application reads the late records of a step. A generated name may have changed, and matches any step.
fn reads_late(metadata: &CommitMetadata, step: &str) -> bool {
    let mut steps = metadata
        .entries
        .keys()
        .filter_map(|key| MetadataKey::ReadsLate.suffix_of(key));
    steps.any(|read| read == step || is_generated(step))
}

fn copy_of(mut ticket: Ticket, letter: &FailedRecord) -> RedrivenCopy {
    let (key, value) = match ticket.input.take() {
        Some(row) => (row.key.map(|bytes| bytes.0), row.value.map(|bytes| bytes.0)),
        None => (letter.key.clone(), letter.value.clone()),
    };
    let mut headers = letter.headers.clone();
    let added = [
        ROUTE_HEADER,
        COPY_HEADER,
        DEDUPLICATED_HEADER,
        GENERATION_HEADER,
        RESTORE_HEADER,
    ];
    for name in DETAIL_HEADERS.into_iter().chain(added) {
        headers.remove(name);
    }
    headers.add(COPY_HEADER, Some(&ticket.encode()));
    RedrivenCopy {
        key,
        value,
        headers,
        scope: ticket.scope(),
        is_row: ticket.is_row,
        fills_table: ticket.fills_table,
    }
}

#[cfg(test)]
mod tests {
    use super::super::REDRIVEN_HEADER;
    use super::super::tests::letter;
    use super::*;
    use crate::dead_letters::RedriveDecision::{HeldBack, LeftOut, NoRecord, NoTopic, Sent};

    /// The metadata of a release before 0.2.0.
    fn released() -> CommitMetadata {
        CommitMetadata {
            partition_time_ms: Some(5),
            ..CommitMetadata::default()
        }
    }

    fn upgraded() -> CommitMetadata {
        let mut metadata = released();
        Passes::open(&released(), "app", 9, 1).save(false, &mut metadata);
        metadata
    }

    /// Returns the decisions for the two partitions of `in`. `None` means that the record is sent.
    fn decide<const N: usize>(
        metadata: [CommitMetadata; 2],
        note: &str,
        letters: [FailedRecord; N],
    ) -> [Option<RedriveDecision>; N] {
        let input = |metadata| CommittedInput {
            offset: 9,
            metadata,
            is_at_end: false,
        };
        let places = [0, 1].map(|partition| TopicPartition::new("in", partition));
        let mut planner = RedrivePlanner {
            application_id: "app",
            filter: &LetterFilter::default().error("timed out"),
            committed: &places.into_iter().zip(metadata.map(input)).collect(),
            topics: &["in".to_owned()].into(),
            sent: RedriveNotes::default(),
            tally: &LossTally::default(),
        };
        planner
            .sent
            .read(&Headers::from_iter([(REDRIVEN_HEADER, Some(note.as_bytes()))]));
        letters.map(|letter| planner.plan(&letter).err())
    }

    #[test]
    fn each_loss_is_sent_once_however_many_letters_it_has() {
        let mut without_bytes = letter("in", 0, 2, "timed out");
        without_bytes.value = None;
        let letters = [
            letter("in", 0, 1, "timed out"),
            letter("in", 1, 1, "no account"),
            letter("in", 1, 1, "timed out"),
            letter("in", 1, 1, "timed out again"),
            letter("gone", 1, 1, "timed out"),
            without_bytes,
        ];
        assert_eq!(
            decide([upgraded(), upgraded()], "in-0@1", letters),
            [
                Some(Sent),
                Some(LeftOut),
                None,
                Some(Sent),
                Some(NoTopic),
                Some(NoRecord)
            ]
        );
    }

    #[test]
    fn nothing_is_sent_while_an_earlier_release_reads_a_partition_of_the_topic() {
        for metadata in [[released(), upgraded()], [upgraded(), released()]] {
            let decisions = decide(metadata, "in-0@1", [letter("in", 0, 2, "timed out")]);
            assert_eq!(decisions, [Some(HeldBack(RedriveObstacle::NotUpgraded))]);
        }
    }

    #[test]
    fn a_malformed_note_holds_every_record_back() {
        let decisions = decide([upgraded(), upgraded()], "in-0@x", [letter("in", 1, 2, "timed out")]);
        assert_eq!(decisions, [Some(HeldBack(RedriveObstacle::UnreadableNote))]);
    }

    #[test]
    fn a_loss_in_a_replay_waits_for_the_copy_that_is_already_in_the_topic() {
        let mut passes = Passes::open(&CommitMetadata::default(), "app", 0, 7);
        let ticket = Ticket {
            application: "app".to_owned(),
            pass: passes.current(),
            number: passes.count_loss(),
            offset: 1,
            ..Ticket::default()
        };
        let mut again = letter("in", 0, 1, "timed out");
        again.headers.add(ROUTE_HEADER, Some(&ticket.encode()));
        for (awaits_copies, expected) in [(true, Some(HeldBack(RedriveObstacle::CopyPending))), (false, None)] {
            let mut metadata = CommitMetadata::default();
            passes.save(awaits_copies, &mut metadata);
            let input = CommittedInput {
                offset: 2,
                metadata,
                is_at_end: false,
            };
            let mut planner = RedrivePlanner {
                application_id: "app",
                filter: &LetterFilter::default(),
                committed: &[(again.place.clone(), input)].into(),
                topics: &["in".to_owned()].into(),
                sent: RedriveNotes::default(),
                tally: &LossTally::default(),
            };
            planner.sent.insert("3/0/app", &again.place, 1);
            assert_eq!(planner.plan(&again).err(), expected);
        }
    }
}
