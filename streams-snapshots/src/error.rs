//! Snapshot errors. They never affect the application's results, because state can be restored from the changelog.

use std::path::{Path, PathBuf};

/// An error while saving or loading a snapshot. Messages never contain credentials.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SnapshotError {
    /// The URL or prefix is invalid.
    #[error("invalid snapshot URL: {0}")]
    Address(String),
    /// The object store rejected the request or failed. Check its permissions or retry later.
    #[error("the object store failed: {0}")]
    Store(String),
    /// A local file could not be read or written.
    #[error("cannot {action} {}: {source}", path.display())]
    File {
        /// The operation that failed.
        action: &'static str,
        /// The file.
        path: PathBuf,
        /// The cause.
        #[source]
        source: std::io::Error,
    },
    /// An object is corrupt. Its snapshot is skipped in favour of the next older one.
    #[error("{object} is corrupt: {what}")]
    Damaged {
        /// The object.
        object: String,
        /// A description of the corruption.
        what: String,
    },
    /// The attempt timed out. The next one reuses the uploaded files, so no action is needed unless this repeats.
    #[error("saving the snapshot timed out after {limit_s} s; the next attempt reuses the uploaded files")]
    TooLong {
        /// The time limit of an attempt, in seconds.
        limit_s: u64,
    },
    /// The transfer threads could not be started.
    #[error("failed to start the transfer threads: {0}")]
    Threads(#[source] std::io::Error),
    /// The transfer was cancelled because the snapshot is no longer needed.
    #[error("the transfer was cancelled because the snapshot is no longer needed")]
    Stopped,
}

impl SnapshotError {
    #[allow(clippy::needless_pass_by_value, reason = "for map_err")]
    pub(crate) fn store(error: object_store::Error) -> Self {
        Self::Store(redacted(&error.to_string()))
    }

    pub(crate) fn file(action: &'static str, path: &Path, source: std::io::Error) -> Self {
        Self::File {
            action,
            path: path.to_path_buf(),
            source,
        }
    }
}

/// Removes secrets from the URLs in a string: the query after `?` and the credentials before `@`.
pub(crate) fn redacted(text: &str) -> String {
    let ends = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | ')' | '>' | ',');
    let mut shown = String::with_capacity(text.len());
    let mut rest = text;
    while let Some(at) = rest.find("://") {
        let (before, url) = rest.split_at(at + 3);
        shown.push_str(before);
        let (url, behind) = url.split_at(url.find(ends).unwrap_or(url.len()));
        let (place, secret) = url.split_once('?').map_or((url, ""), |(place, _)| (place, "?…"));
        let host_end = place.find('/').unwrap_or(place.len());
        let (host, path) = place.split_at(host_end);
        match host.rsplit_once('@') {
            Some((_, host)) => shown.extend(["…@", host]),
            None => shown.push_str(host),
        }
        shown.extend([path, secret]);
        rest = behind;
    }
    shown.push_str(rest);
    shown
}

#[cfg(test)]
mod tests {
    use super::redacted;

    #[test]
    fn an_error_shows_where_and_never_by_what_credentials() {
        let text = "error for url (https://me:secret@host/state/a?sig=abc&se=1): 403, https://host/b \"x://y?z\"";
        assert_eq!(
            redacted(text),
            "error for url (https://…@host/state/a?…): 403, https://host/b \"x://y?…\""
        );
        assert_eq!(redacted("no url"), "no url");
    }
}
