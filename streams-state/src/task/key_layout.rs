//! Maps changelog keys to the keys of the local store.

use std::borrow::Cow;

use crate::codec::session_key::SessionKey;
use crate::codec::window_key::{WindowKey, bucket_of};
use crate::error::StateError;
use crate::expiring::ROW;
use crate::spec::StoreKind;

/// The mapping from changelog keys to local keys. Window and session keys get a time bucket prefix.
#[derive(Clone, Copy)]
pub(super) enum Layout {
    Plain,
    Expiring,
    Window { bucket_ms: i64, from: u64 },
    Session { bucket_ms: i64, from: u64 },
}

/// The classification of a changelog key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    /// A live row.
    Live,
    /// An expired row.
    Dead,
    /// A key that is invalid for this store.
    Wrong,
}

impl Layout {
    pub(super) fn of(kind: StoreKind, from: u64) -> Self {
        match kind {
            StoreKind::KeyValue | StoreKind::Versioned { .. } => Self::Plain,
            StoreKind::Expiring { .. } => Self::Expiring,
            StoreKind::Window {
                segment_interval_ms, ..
            } => Self::Window {
                bucket_ms: segment_interval_ms,
                from,
            },
            StoreKind::Session {
                segment_interval_ms, ..
            } => Self::Session {
                bucket_ms: segment_interval_ms,
                from,
            },
        }
    }

    /// Appends the local key of a live row.
    pub(super) fn write_local_key(self, key: &[u8], out: &mut Vec<u8>) -> Found {
        let (time_ms, bucket_ms, from) = match self {
            Self::Plain | Self::Expiring => {
                out.extend(matches!(self, Self::Expiring).then_some(ROW));
                out.extend_from_slice(key);
                return Found::Live;
            }
            Self::Window { bucket_ms, from } => {
                let row = WindowKey::from_changelog_key(key);
                (row.map(|row| row.start_ms), bucket_ms, from)
            }
            Self::Session { bucket_ms, from } => {
                let row = SessionKey::from_changelog_key(key);
                (row.map(|row| row.end_ms), bucket_ms, from)
            }
        };
        let Some(time_ms) = time_ms.filter(|time_ms| *time_ms >= 0) else {
            return Found::Wrong;
        };
        let bucket = bucket_of(time_ms, bucket_ms);
        if bucket < from {
            return Found::Dead;
        }
        out.extend_from_slice(&bucket.to_be_bytes());
        out.extend_from_slice(key);
        Found::Live
    }

    /// Returns the local key, or `None` if the row has expired.
    pub(super) fn local_key<'k>(self, store: &str, key: &'k [u8]) -> Result<Option<Cow<'k, [u8]>>, StateError> {
        if matches!(self, Self::Plain) {
            return Ok(Some(Cow::Borrowed(key)));
        }
        let mut local = Vec::with_capacity(key.len() + 8);
        match self.write_local_key(key, &mut local) {
            Found::Live => Ok(Some(Cow::Owned(local))),
            Found::Dead => Ok(None),
            Found::Wrong => Err(self.refused(store, key)),
        }
    }

    #[cold]
    pub(super) fn refused(self, store: &str, key: &[u8]) -> StateError {
        let what = match self {
            Self::Plain | Self::Expiring => "too long",
            Self::Window { .. } => "not a window key (key, start, sequence number)",
            Self::Session { .. } => "not a session key (key, end, start)",
        };
        StateError::InvalidWindowKey {
            store: store.to_owned(),
            reason: format!(
                "its changelog contains a key of {} bytes that is {what}; check that this is the right topic",
                key.len()
            ),
        }
    }
}
