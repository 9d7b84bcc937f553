//! The spans of a stream thread's work, as a subscriber sees them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{Debug, Write as _};
use std::sync::{Arc, Mutex};

use tracing::field::{Field, Visit};
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Metadata, Subscriber};

use super::World;
use super::nodes::counting;
use crate::runtime::{Effect, FailureClass};
use crate::trace::{Operation, Span, SpanStart, TraceContext, Tracer, Tracing};

/// Records every span's name and fields, and each event's message and enclosing spans.
#[derive(Clone, Default)]
struct Recorder(Arc<Mutex<Recorded>>);

#[derive(Default)]
struct Recorded {
    spans: BTreeMap<u64, String>,
    entered: Vec<u64>,
    closed: BTreeSet<u64>,
    events: Vec<(String, String)>,
}

#[derive(Default)]
struct Text(String);

impl Visit for Text {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        let _ = write!(self.0, "{}={value:?} ", field.name());
    }
}

impl Subscriber for Recorder {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }

    fn new_span(&self, span: &Attributes<'_>) -> Id {
        let mut fields = Text::default();
        span.record(&mut fields);
        let mut recorded = self.0.lock().unwrap();
        let id = recorded.spans.len() as u64 + 1;
        recorded
            .spans
            .insert(id, format!("{}{{{}}}", span.metadata().name(), fields.0.trim_end()));
        Id::from_u64(id)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}

    fn event(&self, event: &Event<'_>) {
        let mut text = Text::default();
        event.record(&mut text);
        let mut recorded = self.0.lock().unwrap();
        let path: Vec<String> = recorded.entered.iter().map(|id| recorded.spans[id].clone()).collect();
        recorded.events.push((path.join(" > "), text.0));
    }

    fn enter(&self, span: &Id) {
        self.0.lock().unwrap().entered.push(span.into_u64());
    }

    fn exit(&self, span: &Id) {
        let mut recorded = self.0.lock().unwrap();
        assert_eq!(recorded.entered.pop(), Some(span.into_u64()), "spans are left in order");
    }

    fn try_close(&self, span: Id) -> bool {
        self.0.lock().unwrap().closed.insert(span.into_u64())
    }
}

fn recorded(work: impl FnOnce()) -> Recorded {
    // With only one subscriber, `tracing` asks the current thread's subscriber whether a callsite is enabled and caches
    // the result. A test without a subscriber would then disable callsites for this one.
    static SECOND: std::sync::OnceLock<tracing::Dispatch> = std::sync::OnceLock::new();
    SECOND.get_or_init(|| tracing::Dispatch::new(Recorder::default()));
    let recorder = Recorder::default();
    tracing::subscriber::with_default(recorder.clone(), work);
    std::mem::take(&mut *recorder.0.lock().unwrap())
}

#[test]
fn task_and_commit_spans_have_ids_but_no_record_data() {
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 1 << 20);
        world.feed((0..30).map(|at| (["a-secret", "b-secret"][at as usize % 2], at)));
        world.start();
        world.run_to_end();
    });
    let names: BTreeSet<&str> = recorded.spans.values().map(String::as_str).collect();
    for name in [
        "task{task_id=0_0}",
        "task{task_id=0_1}",
        "commit{epoch=1}",
        "commit{epoch=2}",
    ] {
        assert!(names.contains(name), "no {name} in {names:?}");
    }
    let committed: Vec<_> = recorded
        .events
        .iter()
        .filter(|(_, text)| text.contains("committed"))
        .collect();
    assert!(!committed.is_empty());
    assert!(
        committed.iter().all(|(path, _)| path.starts_with("commit{epoch=")),
        "{committed:?}"
    );
    assert!(recorded.entered.is_empty());
    for (path, text) in &recorded.events {
        assert!(!path.contains("secret") && !text.contains("secret"), "{path}: {text}");
    }
}

#[test]
fn all_spans_are_closed_when_the_process_ends() {
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 1 << 20);
        world.feed((0..30).map(|at| ("a", at)));
        world.start();
        world.run_to_end();
        world.kill();
    });
    let open: Vec<&String> = recorded
        .spans
        .iter()
        .filter(|(id, _)| !recorded.closed.contains(id))
        .map(|(_, name)| name)
        .collect();
    assert!(open.is_empty(), "{open:?}");
}

/// Records when a commit's span starts, and when it fails.
#[derive(Clone, Default)]
struct Commits(Arc<Mutex<Vec<&'static str>>>);

impl Tracer for Commits {
    fn start(&self, start: &SpanStart<'_>) -> Option<Box<dyn Span>> {
        (start.operation == Operation::Commit).then(|| {
            self.0.lock().unwrap().push("begun");
            Box::new(self.clone()) as Box<dyn Span>
        })
    }
}

impl Span for Commits {
    fn context(&self) -> TraceContext {
        TraceContext {
            trace_id: 1,
            span_id: 1,
            is_sampled: true,
        }
    }

    fn name_record(&mut self, _: Option<String>, _: Option<String>) {}

    fn fail(&mut self, kind: &'static str) {
        self.0.lock().unwrap().push(kind);
    }
}

#[test]
fn abort_logs_its_reason_and_fails_only_its_commit_span() {
    let commits = Commits::default();
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 1 << 20);
        world.settings.tracing = Some(Tracing {
            tracer: Arc::new(commits.clone()),
            group: "app".into(),
        });
        world.feed((0..30).map(|at| ("a", at)));
        world.start();
        super::faults::fail_at(&mut world, FailureClass::Abortable, |effect| {
            matches!(effect, Effect::SendOffsets { .. })
        });
        world.run_to_end();
    });
    for fields in [
        "attempt=1",
        r#"result="aborted" abort_reason="refused""#,
        r#"result="committed""#,
    ] {
        assert!(
            recorded.events.iter().any(|(_, text)| text.contains(fields)),
            "{fields}"
        );
    }
    let mut told = commits.0.lock().unwrap().clone();
    told.dedup();
    assert_eq!(told, ["begun", "unconfirmed", "begun"]);
}

#[test]
fn transaction_timeout_is_logged_with_the_setting_to_raise() {
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 1 << 20);
        world.feed([("a", 1)]);
        world.start();
        world.run_to(|effect| matches!(effect, Effect::CommitTransaction { .. }));
        let late_ms = world.now_ms + world.settings.transaction_timeout_ms;
        world
            .core()
            .on_outcome(super::failure(FailureClass::Abortable), late_ms)
            .unwrap();
    });
    let names_it = |(_, text): &(String, String)| text.contains("Raise transaction.timeout.ms");
    assert!(recorded.events.iter().any(names_it), "{:?}", recorded.events);
}

#[test]
fn the_warning_about_skipped_input_names_the_offsets() {
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 0);
        world.feed([("a", 1), ("a", 2)]);
        world.start();
        world.run_to_end();
        world.feed([("a", 3); 6]);
        let input = world.broker.log_mut(&crate::TopicPartition::new("in", 1));
        input.unwrap().delete_before(7);
        world.core().start_ups.accept("allow.lost.input", "in:1:7");
        let kind = crate::fetch::FetchErrorKind::OutOfRange { offset: 2 };
        world.fetch_fails(1, kind).unwrap();
        world.run_to_end();
    });
    let names_them = |(_, text): &(String, String)| text.contains("offsets 2 to 6") && text.contains("in-1");
    assert!(recorded.events.iter().any(names_them), "{:?}", recorded.events);
}

#[test]
fn a_waiting_start_warns_every_ten_seconds() {
    let recorded = recorded(|| {
        let mut world = World::new(counting(), 0);
        world.start();
        let mut first_ms = None;
        for second in 0..=25 {
            world.run_to(|effect| matches!(effect, Effect::FetchCommitted { .. }));
            let now_ms = *first_ms.get_or_insert(world.now_ms) + second * 1_000;
            world
                .core()
                .on_outcome(super::failure(FailureClass::Retriable), now_ms)
                .unwrap();
            world.now_ms = now_ms + 500;
        }
    });
    let warnings = recorded
        .events
        .iter()
        .filter(|(_, text)| text.contains("tasks cannot start yet"));
    let waits = Vec::from_iter(warnings.filter_map(|(_, text)| text.split_whitespace().last()));
    assert_eq!(waits, ["waited_ms=10000", "waited_ms=20000"]);
}
