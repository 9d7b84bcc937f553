//! Snapshots on a server that speaks S3.

use std::time::Duration;

use streams_core::TaskId;
use streams_core::snapshots::{SnapshotOwner, SnapshotStore, SnapshotWanted, TaskSnapshot, Transfer};
use streams_snapshots::ObjectSnapshots;
use streams_state::{ChangelogFacts, Cleanup, StateMark, StoreKind, StoreMetadata};
use streams_testkit::wait_until;
use streams_tests::s3::{BUCKET, S3, SECRET};
use tempfile::TempDir;

use super::{LIMIT, moves_by_snapshot};

fn snapshots(server: &S3, secret: &str) -> ObjectSnapshots {
    ObjectSnapshots::from_url(&format!("s3://{BUCKET}/state"), server.environment(secret)).unwrap()
}

#[test]
#[ignore = "run by cargo xtask nightly s3"]
fn new_host_downloads_a_snapshot_and_replays_the_tail() {
    let server = S3::start().unwrap();
    moves_by_snapshot("s3", || snapshots(&server, SECRET), &server.objects().join("state"));
}

#[test]
#[ignore = "run by cargo xtask nightly s3"]
fn large_file_uploads_once_downloads_and_is_deleted_when_unreferenced() {
    let (server, folder, into) = (S3::start().unwrap(), TempDir::new().unwrap(), TempDir::new().unwrap());
    let large: Vec<u8> = (0..5_000_000_u32).flat_map(u32::to_be_bytes).collect();
    std::fs::write(folder.path().join("1.sst"), &large).unwrap();
    let owner = SnapshotOwner {
        application_id: "billing".to_owned(),
        task: TaskId::new(0, 0),
    };
    let mut position = 0;
    let mut save = |snapshots: &ObjectSnapshots| {
        position += 1;
        let metadata = StoreMetadata {
            changelog_topic_id: Some([1; 16]),
            position,
            own_commit: true,
            applied_at_ms: 0,
        };
        let stores = &[StateMark {
            store: "bills".to_owned(),
            metadata,
        }];
        let snapshot = TaskSnapshot {
            owner: &owner,
            folder: folder.path(),
            stores,
        };
        snapshots.save(snapshot, Transfer::new(&|| true, &|_| {}))
    };
    let refused = save(&snapshots(&server, "wrong-secret")).unwrap_err().to_string();
    assert!(
        refused.contains("403") && !refused.contains("wrong-secret"),
        "{refused}"
    );

    let snapshots = snapshots(&server, SECRET);
    assert_eq!([(); 2].map(|()| save(&snapshots).unwrap().new_bytes), [20_000_000, 0]);
    let facts = ChangelogFacts {
        topic_id: Some([1; 16]),
        log_start: 0,
        high_watermark: 100,
        cleanup: Cleanup::Compact,
        delete_retention_ms: 86_400_000,
        source_topic_committed: None,
        store: StoreKind::KeyValue,
    };
    let wanted = SnapshotWanted {
        owner: owner.clone(),
        changelogs: vec![("bills".to_owned(), facts)],
        now_ms: 0,
    };
    snapshots
        .load(&wanted, into.path(), Transfer::new(&|| true, &|_| {}))
        .unwrap();
    assert!(std::fs::read(into.path().join("1.sst")).unwrap() == large);

    std::fs::remove_file(folder.path().join("1.sst")).unwrap();
    std::fs::write(folder.path().join("2.sst"), "small").unwrap();
    let (hasty, files) = (
        snapshots.attempt(Duration::from_secs(2)),
        server.objects().join("state/billing/0_0/files"),
    );
    let is_there = || {
        std::fs::read_dir(&files)
            .unwrap()
            .any(|file| file.unwrap().file_name().to_string_lossy().ends_with("-1.sst"))
    };
    assert!(is_there());
    wait_until(
        "the large file to go",
        LIMIT,
        || Ok(save(&hasty).is_ok() && !is_there()),
    )
    .unwrap();
}
