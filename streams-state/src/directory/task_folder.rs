//! The names of task directories. Anything with another name is foreign, and no clean-up moves or deletes it.

/// A database that cannot be opened. A number follows.
pub(super) const BROKEN: &str = ".broken-";
/// A directory that is being removed. A number follows. It is renamed first, so that a crash leaves no half-removed database
/// under a task's name.
pub(super) const REMOVED: &str = ".removed-";
/// A temporary copy of a task's files.
pub(super) const COPY: &str = ".copy";
/// State that is being imported.
pub(super) const INCOMING: &str = ".incoming";

/// What a task directory holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    State,
    /// A broken database or an incomplete import.
    SetAside,
    /// Files that are useless after a restart.
    Temporary,
}

/// A parsed directory name.
pub(super) struct TaskFolder<'n> {
    pub(super) task: &'n str,
    pub(super) content: Content,
}

impl<'n> TaskFolder<'n> {
    /// Returns `None` for a foreign name.
    pub(super) fn parse(name: &'n str) -> Option<Self> {
        let Some(dot) = name.rfind('.') else {
            return is_task_name(name).then_some(TaskFolder {
                task: name,
                content: Content::State,
            });
        };
        let (rest, suffix) = name.split_at(dot);
        let is_numbered = |start| suffix.strip_prefix(start).is_some_and(is_number);
        let content = if suffix == COPY || is_numbered(REMOVED) {
            Content::Temporary
        } else if suffix == INCOMING || is_numbered(BROKEN) {
            Content::SetAside
        } else {
            return None;
        };
        let task = Self::parse(rest)?.task;
        Some(TaskFolder { task, content })
    }
}

/// Returns whether `name` is `<subtopology>_<partition>` or `global`.
pub(super) fn is_task_name(name: &str) -> bool {
    match name.split_once('_') {
        Some((subtopology, partition)) => is_number(subtopology) && is_number(partition),
        None => name == "global",
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}
