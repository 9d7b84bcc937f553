//! Cancellation of transfers.

use std::pin::pin;
use std::time::Duration;

use futures_util::future::{Either, select};

use streams_core::snapshots::Transfer;

use crate::SnapshotError;

/// How often to check for cancellation.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// Runs `work`, or aborts it with an error as soon as the transfer is cancelled.
pub(crate) async fn unless_stopped<T>(
    work: impl Future<Output = Result<T, SnapshotError>>,
    transfer: Transfer<'_>,
) -> Result<T, SnapshotError> {
    let stopped = async {
        while transfer.goes_on() {
            tokio::time::sleep(CHECK_INTERVAL).await;
        }
    };
    match select(pin!(work), pin!(stopped)).await {
        Either::Left((result, _)) => result,
        Either::Right(((), _)) => Err(SnapshotError::Stopped),
    }
}
