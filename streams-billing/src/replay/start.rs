//! Chooses the state from which a replay starts.

use std::io::Write as _;

use streams_dsl::BoxError;
use streams_dsl::savepoint::{SavepointError, SavepointInfo, SavepointKind, Savepoints};
use streams_metering::Time;

use super::Replay;
use crate::service::Service;

#[derive(Clone, Default, clap::Args)]
#[group(id = "billing-savepoints")]
pub(crate) struct StartArgs {
    /// Where the savepoints are from which a replay can start: a directory, or a URL such as s3://bucket/prefix
    #[arg(long, value_name = "PLACE", env = "SAVEPOINT_LOCATION", hide_env_values = true)]
    location: Option<String>,
    /// Start the replay from this savepoint
    #[arg(long, value_name = "NAME", requires = "location")]
    savepoint: Option<String>,
}

impl StartArgs {
    /// Takes the newest usable savepoint from before `since`. Without one, it takes the beginning of complete inputs, or else the
    /// oldest usable savepoint.
    pub(crate) fn choose(
        &self,
        service: &Service<'_>,
        replay: &mut Replay,
        since: Option<Time>,
    ) -> Result<(), BoxError> {
        let Some(location) = &self.location else { return Ok(()) };
        if self.savepoint.is_none() && since.is_none() && replay.lost.is_empty() {
            return Ok(());
        }
        let storage = streams_snapshots::savepoint_storage(location)?;
        let savepoints = Savepoints::new(storage, &service.config.application_id);
        let mut all = savepoints.list()?;
        if let Some(name) = &self.savepoint {
            let named = all.into_iter().find(|info| info.name == name.trim_end_matches('/'));
            return Ok(replay.start_from(
                &savepoints,
                named.ok_or_else(|| SavepointError::NotFound(name.clone()))?,
            )?);
        }
        all.retain(|info| info.kind == SavepointKind::Regular);
        let (earlier, mut later): (Vec<SavepointInfo>, _) =
            all.into_iter().partition(|info| Some(Time(info.time_ms)) <= since);
        if replay.lost.is_empty() {
            later.clear();
        }
        for info in earlier.into_iter().rev().chain(later) {
            match replay.start_from(&savepoints, info) {
                Err(error @ (SavepointError::Refused(_) | SavepointError::Damaged { .. })) => {
                    writeln!(std::io::stderr(), "Skipping a savepoint: {error}")?;
                }
                result => return Ok(result?),
            }
        }
        Ok(())
    }
}
