//! Reads the group's state from the brokers.

use std::collections::BTreeSet;

use super::{Clients, UpgradeError};
use crate::TopicPartition;
use crate::codec::{MOVED, UNFINISHED_RESTORE};
use crate::kafka::deadline::Deadline;
use crate::kafka::errors::ClientErrorKind;
use crate::kafka::group::{
    CommittedOffsets, EmptyGroupOutcome, committed_offsets, describe_classic_group, describe_consumer_group,
    describe_group, set_offsets,
};
use crate::kafka::mirrored::metadata_of;
use crate::membership::{GroupTopology, MembershipError};
use crate::upgrade::{GroupNow, GroupOffset, GroupType, outline, topics};

/// How long to wait for the transactions of departed members, in milliseconds. Their own timeout is usually shorter.
const UNDECIDED_LIMIT_MS: u64 = 90_000;
/// The pause between checks of those transactions.
const PAUSE: std::time::Duration = std::time::Duration::from_millis(500);
/// The maximum bytes of metadata and names per commit request. The coordinator writes a request as one record batch.
const COMMIT_BYTES: usize = 256 << 10;
/// The additional size of one offset.
const OFFSET_BYTES: usize = 64;

impl Clients {
    /// Returns the group's type and offsets, provided that it has no members.
    pub fn group_now(&self) -> Result<GroupNow, UpgradeError> {
        let kind = self.type_without_members()?;
        let read = match &kind {
            GroupType::Streams { topology } => self.partitions_of(topics(topology).iter().map(String::as_str))?,
            _ => Vec::new(),
        };
        let offsets = self.decided_offsets(&read)?;
        // Only the offsets distinguish an empty consumer group from a missing group.
        let kind = match kind {
            GroupType::Absent if !offsets.is_empty() => GroupType::Consumer,
            kind => kind,
        };
        Ok(GroupNow { kind, offsets })
    }

    /// Like [`group_now`](Self::group_now), but fails if the restore of a savepoint has not finished, or if the
    /// application has moved.
    pub(in crate::kafka) fn whole_group(&self) -> Result<GroupNow, UpgradeError> {
        let group = self.group_now()?;
        if is_retired_to(&group.offsets, UNFINISHED_RESTORE) {
            let group = self.target.group_id.clone();
            return Err(UpgradeError::UnfinishedRestore { group });
        }
        self.refuse_moved(&group.offsets)?;
        Ok(group)
    }

    /// Fails if the application has moved. Offsets that a tool writes lack that mark, so a second copy could start.
    pub(in crate::kafka) fn refuse_moved(&self, offsets: &[GroupOffset]) -> Result<(), UpgradeError> {
        if is_retired_to(offsets, MOVED) {
            let group = self.target.group_id.clone();
            return Err(UpgradeError::Moved { group });
        }
        Ok(())
    }

    pub(in crate::kafka) fn type_without_members(&self) -> Result<GroupType, UpgradeError> {
        let member = |client: &str, member: &str, host: &str| format!("{client} ({member}) on {host}");
        let (kind, members): (_, Vec<String>) = match describe_group(&self.target) {
            Ok(group) => {
                let topology = group.topology.as_ref().and_then(GroupTopology::from_described);
                let topology = topology.map(|topology| outline(&topology)).unwrap_or_default();
                let members = group.members.iter();
                let members = members.map(|one| member(&one.client_id, &one.member_id, &one.client_host));
                (GroupType::Streams { topology }, members.collect())
            }
            // Older brokers do not support streams groups.
            Err(MembershipError::NotAStreamsGroup { .. } | MembershipError::StreamsGroupsUnsupported { .. }) => {
                let group = describe_classic_group(&self.target)?;
                if group.state == "Dead" {
                    // This is also reported for a consumer group, even one with members.
                    let members = describe_consumer_group(&self.target)?
                        .into_iter()
                        .flat_map(|group| group.members);
                    let members = members.map(|one| member(&one.client_id, &one.member_id, &one.client_host));
                    (GroupType::Absent, members.collect())
                } else {
                    let members = group.members.iter();
                    let members = members.map(|one| member(&one.client_id, &one.member_id, &one.client_host));
                    (GroupType::Classic, members.collect())
                }
            }
            Err(error) => return Err(error.into()),
        };
        if members.is_empty() {
            return Ok(kind);
        }
        let group = self.target.group_id.clone();
        Err(UpgradeError::Live { group, members })
    }

    /// Returns all offsets once they are stable. The partitions in `read` are requested by name. That makes a missing
    /// permission an error, whereas a request for all offsets omits such topics, and it reveals a first offset that is
    /// still in a transaction.
    #[allow(clippy::disallowed_methods, reason = "a pause between looks at another machine")]
    fn decided_offsets(&self, read: &[TopicPartition]) -> Result<Vec<GroupOffset>, UpgradeError> {
        let deadline = Deadline::after_ms(UNDECIDED_LIMIT_MS);
        loop {
            let mut found = committed_offsets(&self.target, None)?;
            if !read.is_empty() {
                let named = committed_offsets(&self.target, Some(read))?;
                merge(&mut found, named);
            }
            if found.undecided.is_empty() {
                found
                    .offsets
                    .sort_by(|a, b| (&a.topic, a.partition).cmp(&(&b.topic, b.partition)));
                return Ok(found.offsets);
            }
            if deadline.has_passed() {
                return Err(UpgradeError::Undecided {
                    partitions: found.undecided.iter().map(ToString::to_string).collect(),
                    waited_ms: UNDECIDED_LIMIT_MS,
                });
            }
            std::thread::sleep(PAUSE);
        }
    }

    /// Returns the partitions of those topics that exist.
    pub(in crate::kafka) fn partitions_of<'t>(
        &self,
        topics: impl Iterator<Item = &'t str>,
    ) -> Result<Vec<TopicPartition>, UpgradeError> {
        let names: Vec<&str> = topics.collect();
        let mut partitions = Vec::new();
        for (name, described) in self.admin.describe_topics(&names, self.timeout_ms)? {
            match described {
                Ok(topic) => {
                    partitions.extend((0..topic.partitions).map(|partition| TopicPartition::new(&*name, partition)));
                }
                Err(error) if error.kind == ClientErrorKind::UnknownTopic => {}
                Err(error) => return Err(error.into()),
            }
        }
        Ok(partitions)
    }

    /// Replaces the offsets of the group, provided that it has no members, and deletes the copy of the old ones.
    pub(in crate::kafka) fn commit(&self, offsets: &[GroupOffset]) -> Result<(), UpgradeError> {
        self.set_offsets(offsets)?;
        self.delete_saved_offsets()
    }

    /// Commits offsets for the group, provided that it has no members.
    pub(in crate::kafka) fn set_offsets(&self, offsets: &[GroupOffset]) -> Result<(), UpgradeError> {
        for part in parts(offsets) {
            if set_offsets(&self.target, part)? == EmptyGroupOutcome::HasMembers {
                return Err(self.live());
            }
        }
        Ok(())
    }

    pub(in crate::kafka) fn live(&self) -> UpgradeError {
        UpgradeError::Live {
            group: self.config.application_id.clone(),
            members: vec!["a member that just joined".to_owned()],
        }
    }
}

fn is_retired_to(offsets: &[GroupOffset], successor: &str) -> bool {
    offsets
        .iter()
        .any(|offset| metadata_of(offset).successor() == Some(successor))
}

/// Adds the entries of `named` that `all` lacks.
fn merge(all: &mut CommittedOffsets, named: CommittedOffsets) {
    let known: BTreeSet<(String, i32)> = all
        .offsets
        .iter()
        .map(|offset| (offset.topic.clone(), offset.partition))
        .collect();
    let is_new = |offset: &GroupOffset| !known.contains(&(offset.topic.clone(), offset.partition));
    all.offsets.extend(named.offsets.into_iter().filter(is_new));
    let undecided: BTreeSet<TopicPartition> = all.undecided.drain(..).chain(named.undecided).collect();
    all.undecided.extend(undecided);
}

/// Splits offsets into slices that each fit in one commit request.
fn parts(offsets: &[GroupOffset]) -> Vec<&[GroupOffset]> {
    let mut parts = Vec::new();
    let (mut first, mut bytes) = (0, 0);
    for (at, offset) in offsets.iter().enumerate() {
        let size = OFFSET_BYTES + offset.topic.len() + offset.metadata.len();
        if bytes + size > COMMIT_BYTES && at > first {
            parts.extend(offsets.get(first..at));
            (first, bytes) = (at, 0);
        }
        bytes += size;
    }
    parts.extend(offsets.get(first..).filter(|part| !part.is_empty()));
    parts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_offsets_are_committed_in_parts_of_a_bounded_size() {
        let offset = |partition| GroupOffset {
            topic: "t".into(),
            partition,
            offset: 1,
            leader_epoch: -1,
            metadata: "x".repeat(4_000),
        };
        let offsets: Vec<GroupOffset> = (0..200).map(offset).collect();
        let parts = parts(&offsets);
        assert_eq!(parts.concat(), offsets);
        assert!(
            parts.len() > 2 && parts.iter().all(|part| part.len() < 66),
            "{}",
            parts.len()
        );
        assert!(super::parts(&[]).is_empty());
    }
}
