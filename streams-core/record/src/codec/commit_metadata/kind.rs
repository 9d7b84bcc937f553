//! Distinguishes damaged offset metadata of this library from the metadata of other programs.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::CommitMetadata;
use super::keys::MetadataKey;

/// The base64 of version 2 and the first two bytes of a partition time: any before the year 10000, or the unknown one.
const HEADERS: [&str; 2] = ["AgAA", "Av//"];
/// The starts of entry names that identify the metadata without its header.
const NAMES: [MetadataKey; 6] = [
    MetadataKey::SourceTime,
    MetadataKey::Watermark,
    MetadataKey::Commit,
    MetadataKey::Copied,
    MetadataKey::Changelog,
    MetadataKey::Topic,
];

/// The kind of a committed offset's metadata.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MetadataKind {
    /// There is none, as after Kafka's tools have set the offset.
    Absent,
    /// It can be decoded.
    Readable,
    /// Another program wrote it.
    Foreign,
    /// It has this library's header or entries, but cannot be decoded.
    Damaged,
}

impl MetadataKind {
    /// Classifies an offset's metadata string.
    #[must_use]
    pub fn of(text: &str) -> Self {
        if text.bytes().all(|byte| byte == 0) {
            MetadataKind::Absent
        } else if CommitMetadata::decode(text).is_ok() {
            MetadataKind::Readable
        } else if HEADERS.iter().any(|header| text.starts_with(header)) || has_own_entry(text) {
            MetadataKind::Damaged
        } else {
            MetadataKind::Foreign
        }
    }
}

/// Searches for a name after its four bytes of length. Characters may have been lost or added, so it decodes from every position.
fn has_own_entry(text: &str) -> bool {
    for part in text.as_bytes().windows(20) {
        let Ok(bytes) = STANDARD.decode(part) else { continue };
        for start in 0..3 {
            if let Some([0, 0, 0, _, name @ ..]) = bytes.get(start..)
                && NAMES.iter().any(|own| name.starts_with(own.text().as_bytes()))
            {
                return true;
            }
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damage_at_any_position_is_recognized() {
        let mut metadata = CommitMetadata::default();
        metadata.mark_copied(7);
        let text = metadata.encode().unwrap();
        for at in 0..text.len() {
            for replacement in ["", "?", "AA"] {
                let mut damaged = text.clone();
                damaged.replace_range(at..=at, replacement);
                assert_eq!(MetadataKind::of(&damaged), MetadataKind::Damaged, "{damaged}");
            }
        }
        let as_version_1 = text.replacen("Av", "Af", 1);
        assert_eq!(MetadataKind::of(&as_version_1), MetadataKind::Damaged);
    }

    #[test]
    fn other_programs_are_foreign() {
        for text in [
            "Agent 7",
            "host-1",
            r#"{"topic:":1}"#,
            "bWV0YQ==",
            "A///////////",
            "1700000000000",
        ] {
            assert_eq!(MetadataKind::of(text), MetadataKind::Foreign, "{text}");
        }
    }
}
