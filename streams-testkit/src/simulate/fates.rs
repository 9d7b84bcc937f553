//! The possible outcomes of a request.

use streams_core::runtime::FailureClass;

/// The kind of a broker request, which determines its possible outcomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RequestKind {
    Init,
    Question,
    Purge,
    Flush,
    SendOffsets,
    /// An OffsetCommit outside of transactions.
    Offsets,
    Commit,
    Abort,
}

/// The outcome of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    /// The request is executed and the response arrives.
    Served,
    /// It never arrives; the caller's time is up.
    Lost,
    /// The request is executed, but the response is lost.
    AnswerLost,
    /// The request is executed twice.
    Doubled,
    /// The request is not executed, and fails with this class.
    Refused(FailureClass),
    /// The request is executed, but still fails with this class.
    DoneButFailed(FailureClass),
    /// The request fails with this class, but is executed later.
    Late(FailureClass),
}

/// The number of kinds of request fault. Each is enabled or disabled per run.
pub(super) const REQUEST_FAULT_KINDS: usize = 6;

impl Fate {
    pub(super) fn name(self) -> &'static str {
        match self {
            Fate::Served => "served",
            Fate::Lost => "request lost",
            Fate::AnswerLost => "answer lost",
            Fate::Doubled => "request doubled",
            Fate::Refused(_) => "request refused",
            Fate::DoneButFailed(_) => "done but reported as failed",
            Fate::Late(_) => "failed and carried out late",
        }
    }
}

/// Returns the outcomes that a request can have with librdkafka, each with the index of its kind.
pub(super) fn possible(kind: RequestKind) -> &'static [(usize, Fate)] {
    use FailureClass::{Abortable, Fatal, Retriable, Unknown};
    const LOST: (usize, Fate) = (0, Fate::Lost);
    const RESPONSE: (usize, Fate) = (1, Fate::AnswerLost);
    const TWICE: (usize, Fate) = (2, Fate::Doubled);
    match kind {
        RequestKind::Init => &[LOST, RESPONSE, TWICE],
        RequestKind::Question | RequestKind::Purge => &[LOST, RESPONSE],
        RequestKind::Flush => &[LOST, (3, Fate::Refused(Abortable)), (3, Fate::Refused(Fatal))],
        RequestKind::SendOffsets => &[
            LOST,
            RESPONSE,
            TWICE,
            (3, Fate::Refused(Abortable)),
            (3, Fate::Refused(Fatal)),
            (4, Fate::DoneButFailed(Abortable)),
            (4, Fate::DoneButFailed(Fatal)),
            (5, Fate::Late(Fatal)),
        ],
        RequestKind::Offsets => &[
            LOST,
            RESPONSE,
            (3, Fate::Refused(Retriable)),
            (4, Fate::DoneButFailed(Unknown)),
            (5, Fate::Late(Unknown)),
        ],
        RequestKind::Commit => &[
            LOST,
            RESPONSE,
            TWICE,
            (3, Fate::Refused(Abortable)),
            (3, Fate::Refused(Fatal)),
            (4, Fate::DoneButFailed(Fatal)),
            (5, Fate::Late(Fatal)),
        ],
        RequestKind::Abort => &[
            LOST,
            RESPONSE,
            TWICE,
            (3, Fate::Refused(Fatal)),
            (4, Fate::DoneButFailed(Fatal)),
            (5, Fate::Late(Fatal)),
        ],
    }
}
