//! The headers that say where and why a record was dropped. They follow those of KIP-1034, and are a stored format.

use super::{DropReason, FailedRecord};
use crate::dead_letters::DROP_REASONS;
use crate::{Headers, Window};

/// The exception of a record that was dropped without a failure, such as a late one.
pub(crate) const DROPPED_CLASS: &str = "DroppedRecord";

const OPERATOR: &str = "__streams.errors.operator";
/// The reason's name.
const REASON: &str = "__streams.errors.reason";
/// `START..END`, in decimal milliseconds since the Unix epoch.
const WINDOW: &str = "__streams.errors.window";
const LAST_WINDOW: &str = "__streams.errors.last.window";
const RELEASED_BY: &str = "__streams.errors.released.by";

/// The headers of [`DropDetails`].
pub const DETAIL_HEADERS: [&str; 5] = [OPERATOR, REASON, WINDOW, RELEASED_BY, LAST_WINDOW];

/// Returns the topic in which an application keeps its dropped records, unless it has a dead-letter topic.
#[must_use]
pub fn dropped_records_topic(application_id: &str) -> String {
    format!("{application_id}-dropped-records")
}

/// Where and why a record went missing from a result. See [`FailedRecord::details`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DropDetails {
    /// The step that dropped the record: its name, or that of its store if only the store has one.
    pub operator: Option<String>,
    /// The reason; `None` if a later release has written one that this release does not know.
    pub reason: Option<DropReason>,
    /// The window that the record missed, or else the window whose result it is.
    pub window: Option<Window>,
    /// If the record missed several windows, the last of them. [`window`](Self::window) is then the first.
    pub last_window: Option<Window>,
    /// The store or node that released the record, if it is a stored row or one of several parts of an input record. Its
    /// position is then that of the input which caused the release. A part can be redriven, but a stored row cannot.
    pub released_by: Option<String>,
}

impl DropDetails {
    /// Replaces these headers, which a redriven record may already have.
    pub(crate) fn write(&self, headers: &mut Headers) {
        let text = |window: Window| format!("{}..{}", window.start_ms, window.end_ms);
        let (window, last_window) = (self.window.map(text), self.last_window.map(text));
        let values = [
            self.operator.as_deref(),
            self.reason.map(DropReason::name),
            window.as_deref(),
            self.released_by.as_deref(),
            last_window.as_deref(),
        ];
        for (name, value) in DETAIL_HEADERS.into_iter().zip(values) {
            headers.remove(name);
            if let Some(value) = value {
                headers.add(name, Some(value.as_bytes()));
            }
        }
    }
}

impl FailedRecord {
    /// Returns the operator, reason and window. A record that Java or a handler wrote has none.
    ///
    /// | Header | Value |
    /// |---|---|
    /// | `__streams.errors.operator` | The step that dropped the record, or its store. |
    /// | `__streams.errors.reason` | The reason, such as `late`. |
    /// | `__streams.errors.window` | The window that it missed or whose result it is, as `START..END` in milliseconds. |
    /// | `__streams.errors.last.window` | The last of several windows that it missed. |
    /// | `__streams.errors.released.by` | The store or node that released the row or the part. |
    #[must_use]
    pub fn details(&self) -> Option<DropDetails> {
        let text = |name: &str| {
            let value = self.headers.last(name)?.value.as_deref()?;
            Some(String::from_utf8_lossy(value).into_owned())
        };
        let name = text(REASON)?;
        Some(DropDetails {
            operator: text(OPERATOR),
            reason: DROP_REASONS
                .into_iter()
                .chain([DropReason::Removed])
                .find(|reason| reason.name() == name),
            window: text(WINDOW).as_deref().and_then(parse_window),
            last_window: text(LAST_WINDOW).as_deref().and_then(parse_window),
            released_by: text(RELEASED_BY),
        })
    }

    /// Returns whether an operator dropped the record although nothing failed, for example because it was late.
    #[must_use]
    pub fn is_drop(&self) -> bool {
        self.exception == DROPPED_CLASS
    }

    /// Returns whether the key and value are those of a record in the topic of [`place`](Self::place).
    pub(super) fn has_input_bytes(&self) -> bool {
        self.offset >= 0 && (self.key.is_some() || self.value.is_some()) && self.headers.last(RELEASED_BY).is_none()
    }
}

fn parse_window(text: &str) -> Option<Window> {
    let (start, end) = text.split_once("..")?;
    Some(Window {
        start_ms: start.parse().ok()?,
        end_ms: end.parse().ok()?,
    })
}
