//! Tests how a query is served at each stage of a task's lifecycle: by the active task, by a standby, or with an error.

use std::sync::Arc;

use streams_state::StorePage;

use super::World;
use super::nodes::counting;
use crate::TaskId;
use crate::query::{LocalStores, QueryEnvironment, QueryError, StoreQuery, StoreRequest, StoreRole};
use crate::runtime::{Effect, GroupIdentity};

/// A world's clock at the time of a query.
struct At(i64);

impl QueryEnvironment for At {
    fn now_ms(&self) -> i64 {
        self.0
    }

    fn ask(&self, task: TaskId, _: &StoreRequest) -> Result<StorePage, QueryError> {
        panic!("{task} is asked directly here")
    }
}

fn request(key: &str) -> StoreRequest {
    let key = key.as_bytes().to_vec();
    StoreRequest {
        // The world's records are partitioned by the first letter of their key.
        partition: Some(i32::from(key[0]) % 2),
        ..StoreRequest::new("counts", StoreQuery::Get { key })
    }
}

fn stores(world: &World) -> LocalStores {
    let parts = world.parts();
    LocalStores::new(
        parts.topology,
        parts.plan,
        Arc::clone(&world.queries),
        Box::new(At(world.now_ms)),
    )
}

fn count(bytes: &[u8]) -> i64 {
    i64::from_be_bytes(bytes.try_into().unwrap())
}

/// Returns the committed count of a key, and the source of the result.
fn query_count(world: &World, request: &StoreRequest) -> Result<(Option<i64>, StoreRole), QueryError> {
    let answer = stores(world).ask(request)?;
    Ok((answer.rows.first().map(|row| count(&row.value)), answer.source.role))
}

fn assign(world: &mut World, epoch: i32, tasks: &[TaskId], standbys: &[TaskId]) {
    let group = GroupIdentity {
        member_id: "m".to_owned(),
        member_epoch: epoch,
    };
    let (tasks, standbys) = (tasks.iter().copied(), standbys.iter().copied());
    world.core().on_assigned_with(group, tasks, standbys);
}

#[test]
fn uncommitted_rows_are_visible_only_on_request() {
    let mut world = World::new(counting(), 1 << 20);
    world.start();
    world.feed([("a", 1), ("a", 2)]);
    world.run_to_end();
    world.feed([("a", 3)]);
    world.run_to(|effect| matches!(effect, Effect::CommitTransaction { .. }));
    let (task, request) = (TaskId::new(0, 1), request("a"));
    assert_eq!(query_count(&world, &request).unwrap(), (Some(2), StoreRole::Active));
    let now = world.core().query(task, &request).unwrap().unwrap();
    assert_eq!(count(&now.rows[0].value[8..]), 3);
    assert!(world.core().query(TaskId::new(7, 0), &request).is_none());
}

#[test]
fn query_of_an_unassigned_or_starting_task_reports_why() {
    let mut world = World::new(counting(), 1 << 20);
    world.feed([("a", 1)]);
    let joining = query_count(&world, &request("a")).unwrap_err();
    assert!(joining.to_string().contains("still joining its group"), "{joining}");
    world.start();
    world.run_to(|effect| matches!(effect, Effect::ListChangelogs { .. }));
    let starting = query_count(&world, &request("a")).unwrap_err();
    assert!(matches!(starting, QueryError::Moving { .. }), "{starting}");
}

#[test]
fn revoked_or_lost_task_rejects_queries() {
    let mut world = World::new(counting(), 1 << 20);
    world.start();
    world.feed([("a", 1), ("b", 1)]);
    world.run_to_end();
    assign(&mut world, 2, &[TaskId::new(0, 0)], &[]);
    world.run_to_end();
    assert_eq!(query_count(&world, &request("b")).unwrap().0, Some(1));
    assert!(matches!(
        query_count(&world, &request("a")),
        Err(QueryError::NotHere { .. })
    ));
    world.core().on_lost().unwrap();
    assert!(matches!(
        query_count(&world, &request("b")),
        Err(QueryError::NotHere { .. })
    ));
}

#[test]
fn standby_serves_queries_within_the_allowed_staleness() {
    let mut world = World::new(counting(), 1 << 20);
    world.start();
    world.feed([("a", 1), ("a", 2), ("b", 1)]);
    world.run_to_end();
    let both = [TaskId::new(0, 0), TaskId::new(0, 1)];
    assign(&mut world, 2, &[], &both);
    for _ in 0..3 {
        world.run_to_end();
        world.now_ms += 200;
    }
    let (fresh, mut stale) = (request("a"), request("a"));
    assert!(
        matches!(query_count(&world, &fresh), Err(QueryError::NotHere { .. })),
        "copies are asked for by name"
    );
    stale.freshness.max_staleness_ms = Some(1_000);
    let (found, role) = query_count(&world, &stale).unwrap();
    let StoreRole::Standby { lag: 0, age_ms } = role else {
        panic!("{role:?}")
    };
    assert_eq!((found, age_ms < 1_000), (Some(2), true));
    world.now_ms += 5_000;
    let error = query_count(&world, &stale).unwrap_err();
    assert!(matches!(error, QueryError::Behind { .. }), "{error}");
    stale.freshness = fresh.freshness.clone();
    stale.freshness.max_lag = Some(0);
    assert_eq!(query_count(&world, &stale).unwrap().0, Some(2));
    // It becomes active, and is no longer a standby.
    assign(&mut world, 3, &both, &[]);
    world.run_to_end();
    assert_eq!(query_count(&world, &stale).unwrap(), (Some(2), StoreRole::Active));
}
