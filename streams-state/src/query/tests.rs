#![allow(clippy::unwrap_used, clippy::indexing_slicing)]
use super::*;
use crate::{EpochMetadata, StateError, StoreSpec, TaskState};

/// Returns a task with one store of each kind, all with rows for the keys `a` to `e`.
fn state() -> TaskState {
    let specs = vec![
        StoreSpec::key_value("plain"),
        StoreSpec::expiring("dying", 50),
        StoreSpec::versioned("versions", 1_000_000),
        StoreSpec::window("windows", 600_000, false),
        StoreSpec::session("sessions", 600_000),
    ];
    let mut state = TaskState::in_memory("0_0", specs).unwrap();
    let id = |name: &str| state.store_id(name).unwrap();
    let (plain, dying, versions) = (id("plain"), id("dying"), id("versions"));
    let (windows, sessions) = (id("windows"), id("sessions"));
    for (number, key) in (0_i64..).zip(["a", "b", "c", "d", "e"]) {
        let (key, value) = (key.as_bytes(), [u8::try_from(number).unwrap()]);
        state.put(plain, key, Some(&value)).unwrap();
        state
            .expiring(dying)
            .unwrap()
            .put(key, Some(&value), 90 + number)
            .unwrap();
        for start_ms in [0, 100_000, 400_000] {
            state
                .version_put(versions, key, start_ms + number, Some(&value))
                .unwrap();
            state.window_put(windows, key, start_ms, Some(&value)).unwrap();
            state
                .session_put(sessions, key, start_ms, start_ms + 5, Some(&value))
                .unwrap();
        }
    }
    state
}

fn commit(state: &mut TaskState) {
    state.freeze().unwrap();
    state.apply(&EpochMetadata::default()).unwrap();
}

fn queries() -> Vec<(&'static str, StoreQuery, usize)> {
    use Direction::{Forward, Reverse};
    let key = |text: &str| Some(text.as_bytes().to_vec());
    let range = |from, to, direction| StoreQuery::Range { from, to, direction };
    let windows = |from, to, (from_ms, to_ms), direction| StoreQuery::Windows {
        from,
        to,
        from_ms,
        to_ms,
        direction,
    };
    let versions = |direction| StoreQuery::Versions {
        key: b"c".to_vec(),
        from_ms: 0,
        to_ms: i64::MAX,
        direction,
    };
    let sessions = |key, from_end_ms, to_start_ms| StoreQuery::Sessions {
        key,
        from_end_ms,
        to_start_ms,
    };
    vec![
        ("plain", StoreQuery::Get { key: b"c".to_vec() }, 1),
        ("plain", StoreQuery::Get { key: b"x".to_vec() }, 0),
        ("plain", range(None, None, Forward), 5),
        ("plain", range(key("b"), key("d"), Reverse), 3),
        ("plain", range(key("d"), key("b"), Forward), 0),
        ("plain", StoreQuery::Prefix { prefix: b"d".to_vec() }, 1),
        ("dying", StoreQuery::Get { key: b"c".to_vec() }, 1),
        ("dying", range(None, None, Forward), 5),
        ("dying", range(key("b"), None, Reverse), 4),
        ("dying", StoreQuery::Prefix { prefix: Vec::new() }, 5),
        ("dying", StoreQuery::Prefix { prefix: b"b".to_vec() }, 1),
        ("versions", StoreQuery::Get { key: b"c".to_vec() }, 1),
        ("versions", versions(Forward), 3),
        ("versions", versions(Reverse), 3),
        ("windows", windows(None, None, (0, i64::MAX - 1), Forward), 15),
        ("windows", windows(key("b"), key("c"), (1, 500_000), Reverse), 4),
        ("windows", windows(key("b"), key("b"), (0, 100_000), Forward), 2),
        ("windows", windows(None, None, (500, 100), Forward), 0),
        ("sessions", sessions(key("b"), 0, i64::MAX), 3),
        ("sessions", sessions(None, 100_000, 100_000), 5),
    ]
}

fn in_pages(ask: impl Fn(&PageOf) -> StorePage, rows: usize) -> Vec<StoreRow> {
    let (mut all, mut of) = (
        Vec::new(),
        PageOf {
            rows,
            ..PageOf::default()
        },
    );
    loop {
        let page = ask(&of);
        assert!(page.rows.len() <= rows);
        all.extend(page.rows);
        of.after = page.next;
        if of.after.is_none() {
            return all;
        }
    }
}

#[test]
fn paged_results_equal_the_full_result_for_any_page_size() {
    let mut state = state();
    commit(&mut state);
    let snapshot = state.snapshot().unwrap();
    for (store, question, expected) in queries() {
        let whole = snapshot.query(store, &question, &PageOf::default()).unwrap();
        assert_eq!((whole.rows.len(), whole.next), (expected, None), "{store} {question:?}");
        for rows in 1..7 {
            let paged = in_pages(|of| snapshot.query(store, &question, of).unwrap(), rows);
            assert_eq!(paged, whole.rows, "{store} {question:?} by {rows}");
        }
    }
}

#[test]
fn page_ends_at_its_byte_limit() {
    let mut state = state();
    commit(&mut state);
    let all = StoreQuery::Prefix { prefix: Vec::new() };
    let of = PageOf {
        bytes: 4,
        ..PageOf::default()
    };
    let page = state.snapshot().unwrap().query("plain", &all, &of).unwrap();
    assert_eq!((page.rows.len(), page.next), (2, Some(b"b".to_vec())));
}

#[test]
fn uncommitted_rows_are_visible_in_state_but_not_in_snapshots() {
    let mut state = state();
    for (store, question, expected) in queries() {
        let of = PageOf::default();
        let now = state.query(store, &question, &of).unwrap();
        assert_eq!(now.rows.len(), expected, "{store} {question:?}");
        assert!(
            state
                .snapshot()
                .unwrap()
                .query(store, &question, &of)
                .unwrap()
                .rows
                .is_empty()
        );
    }
}

#[test]
fn wrong_store_kind_error_has_both_kinds() {
    let state = state();
    let (question, of) = (StoreQuery::Get { key: b"a".to_vec() }, PageOf::default());
    let error = state.snapshot().unwrap().query("windows", &question, &of).unwrap_err();
    assert!(
        matches!(
            error,
            StateError::WrongKind {
                found: "window",
                wanted: "key-value",
                ..
            }
        ),
        "{error}"
    );
    let error = state.snapshot().unwrap().query("other", &question, &of).unwrap_err();
    assert!(matches!(error, StateError::UnknownStore { .. }), "{error}");
}

#[test]
fn held_snapshot_is_stable_until_its_task_closes() {
    let mut state = state();
    commit(&mut state);
    let reader = state.reader();
    let held = reader.hold().unwrap();
    let plain = state.store_id("plain").unwrap();
    state.put(plain, b"a", Some(b"new")).unwrap();
    commit(&mut state);
    let (question, of) = (StoreQuery::Get { key: b"a".to_vec() }, PageOf::default());
    assert_eq!(held.query("plain", &question, &of).unwrap().rows[0].value, [0]);
    let newer = reader.hold().unwrap();
    assert_eq!(newer.query("plain", &question, &of).unwrap().rows[0].value, b"new");
    state.close().unwrap();
    for held in [held, newer] {
        assert!(matches!(
            held.query("plain", &question, &of),
            Err(StateError::Closed { .. })
        ));
    }
    assert!(matches!(reader.hold(), Err(StateError::Closed { .. })));
}

#[test]
fn snapshot_held_for_a_minute_of_commits_is_released() {
    let mut state = state();
    commit(&mut state);
    let held = state.reader().hold().unwrap();
    let (question, of) = (StoreQuery::Get { key: b"a".to_vec() }, PageOf::default());
    for (now_ms, there) in [(5_000, true), (64_999, true), (65_000, false)] {
        state.freeze().unwrap();
        let epoch = EpochMetadata {
            now_ms,
            ..EpochMetadata::default()
        };
        state.apply(&epoch).unwrap();
        assert_eq!(held.query("plain", &question, &of).is_ok(), there, "{now_ms}");
    }
}
