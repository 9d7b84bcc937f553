//! Saves or restores the peer application instead of running it.

use streams_dsl::savepoint::{Restore, Save, Savepoints};
use streams_dsl::{StreamsConfig, Topology};

use crate::application::env;

/// Does the job `save`, or restores the newest savepoint to the id `job`. Then prints `DONE` and waits to be measured and killed.
pub(super) fn run(job: &str, topology: &Topology, mut config: StreamsConfig) -> anyhow::Result<()> {
    let storage = streams_snapshots::savepoint_storage(&env("SAVEPOINT_LOCATION", ""))?;
    let savepoints = Savepoints::new(storage, &config.application_id);
    let info = if job == "save" {
        Save::new(&savepoints, topology, &config).run(|_| {})?
    } else {
        job.clone_into(&mut config.application_id);
        Restore::new(&savepoints, &savepoints.newest()?.name, topology, &config)
            .apply(|_| {})?
            .savepoint
    };
    println!("DONE {} records, {} MB", info.records, info.bytes / 1_000_000);
    loop {
        std::thread::park();
    }
}
