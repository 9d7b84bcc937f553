//! A small disk for each instance, which can be full.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use streams_testkit::{ChildApp, RunningApp};

use super::schedule::INSTANCES;

/// The size of each disk. It uses only as much memory as the state needs.
const SIZE_MB: u32 = 512;
const LIMIT: Duration = Duration::from_secs(20);
/// The chunk sizes for filling a disk, in bytes: large ones first, then small ones for the remainder.
const BLOCK: usize = 1 << 20;
const PAGE: usize = 4_096;

/// In-memory file systems that are visible only in their namespace. They disappear when the process that created them
/// exits.
pub(crate) struct Disks {
    folder: PathBuf,
    keeper: Option<RunningApp>,
}

impl Disks {
    /// Creates a directory for each instance, on a separate disk if this user may mount one. Otherwise prints the
    /// reason.
    pub(crate) fn new(folder: &Path) -> (Self, Option<String>) {
        let folder = folder.to_owned();
        let mounts = (0..INSTANCES).map(|instance| {
            let place = state(&folder, instance);
            std::fs::create_dir_all(&place).unwrap();
            format!("mount -t tmpfs -o size={SIZE_MB}m tmpfs '{}'", place.display())
        });
        let script = format!(
            "{} && echo MOUNTED && exec sleep infinity",
            mounts.collect::<Vec<_>>().join(" && ")
        );
        let keeper = ChildApp::new("unshare").args(["--mount", "--propagation", "private", "sh", "-c", &script]);
        let mut keeper = keeper.start().unwrap();
        match keeper.wait_for_line(LIMIT, |line| line == "MOUNTED") {
            Ok(_) => (
                Self {
                    folder,
                    keeper: Some(keeper),
                },
                None,
            ),
            Err(error) => (Self { folder, keeper: None }, Some(error.to_string())),
        }
    }

    /// Whether they can be full.
    pub(crate) fn are_small(&self) -> bool {
        self.keeper.is_some()
    }

    /// Gives an instance its disk.
    pub(crate) fn attach(&self, app: ChildApp, instance: usize) -> ChildApp {
        let app = app.env("STATE_DIR", state(&self.folder, instance));
        match &self.keeper {
            Some(keeper) => app.through(
                "nsenter",
                [format!("--mount=/proc/{}/ns/mnt", keeper.pid()), "--".to_owned()],
            ),
            None => app,
        }
    }

    /// Fills all remaining space, including any that was freed since the last call.
    pub(crate) fn fill(&self, instance: usize) {
        let mut file = std::fs::OpenOptions::new()
            .create(true)
            .append(true)
            .open(self.filler(instance))
            .unwrap();
        for size in [BLOCK, PAGE] {
            let block = vec![0; size];
            while file.write(&block).is_ok_and(|written| written > 0) {}
        }
    }

    /// Gives the space back.
    pub(crate) fn clear(&self, instance: usize) {
        std::fs::remove_file(self.filler(instance)).unwrap();
    }

    /// Returns an instance's state directory as processes outside of its namespace see it.
    pub(crate) fn state_dir(&self, instance: usize) -> PathBuf {
        let inside = state(&self.folder, instance);
        match &self.keeper {
            Some(keeper) => PathBuf::from(format!("/proc/{}/root{}", keeper.pid(), inside.display())),
            None => inside,
        }
    }

    fn filler(&self, instance: usize) -> PathBuf {
        assert!(self.are_small(), "filling this directory would fill the host's disk");
        self.state_dir(instance).join("filler")
    }
}

fn state(folder: &Path, instance: usize) -> PathBuf {
    folder.join(format!("state-{instance}"))
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn a_filled_disk_rejects_writes_until_it_is_cleared() {
    let folder = tempfile::tempdir().unwrap();
    let (disks, why_not) = Disks::new(folder.path());
    assert_eq!(why_not, None, "cannot mount a disk; run this test as root");
    let write = || {
        let app = ChildApp::new("sh").args(["-c", "echo x > \"$STATE_DIR/$$\""]);
        let mut running = disks.attach(app, 1).start().unwrap();
        running.wait(LIMIT).unwrap().is_success()
    };
    assert!(write());
    disks.fill(1);
    assert!(!write());
    disks.clear(1);
    assert!(write());
}
