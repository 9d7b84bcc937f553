//! Hands an instance's tasks over to the others before it stops.

use std::sync::atomic::Ordering;

use super::inner::Inner;
use super::operate::APPLICATION;
use super::streams::KafkaStreams;
use crate::config::GroupProtocol;
use crate::error::{Error, ProcessResult};
use crate::kafka::shell::sync::lock;
use crate::operations::{Changed, HandOver};

impl Inner {
    pub(super) fn hand_over(&self) -> Option<HandOver> {
        let running = lock(&self.running);
        let threads = running.threads.len().max(usize::from(!running.started));
        drop(running);
        self.moves.hand_over(threads)
    }

    pub(super) fn set_hand_over(&self, who: &str, is_wanted: bool) -> ProcessResult<Changed> {
        self.logged(who, "handover".to_owned(), || {
            let is_classic = match self.config.group_protocol {
                GroupProtocol::Classic => true,
                GroupProtocol::Auto => self.rolling_deploys.load(Ordering::Relaxed) || self.moves.is_advised(),
                GroupProtocol::Streams | GroupProtocol::Consumer => false,
            };
            if is_wanted && !is_classic {
                let message = "a handover needs a classic group, because the broker assigns the tasks of any other; set \
                               group.protocol=classic, or keep standby replicas and just stop the instance";
                let message = message.to_owned();
                return Err(Box::new(Error::Config { message }));
            }
            let old = self.moves.inventory.set_leaving(is_wanted);
            Ok((old.to_string(), is_wanted.to_string()))
        })
    }
}

impl KafkaStreams {
    /// Asks the other instances to take over all tasks of this one, so that it can stop without a pause. Each task keeps
    /// running here until its next owner has warmed up. `false` withdraws the request, and so does a restart.
    ///
    /// ```no_run
    /// # use std::time::Duration;
    /// # fn run(streams: &streams_core::kafka::KafkaStreams) -> Result<(), Box<streams_core::Error>> {
    /// streams.set_hand_over(true)?;
    /// while streams.hand_over().is_some_and(|hand_over| !hand_over.can_stop) {
    ///     std::thread::sleep(Duration::from_secs(1));
    /// }
    /// streams.close(Duration::from_secs(30));
    /// # Ok(()) }
    /// ```
    ///
    /// Not in Java.
    ///
    /// # Errors
    /// [`Error::Config`] unless the group is a classic one.
    pub fn set_hand_over(&self, is_wanted: bool) -> ProcessResult {
        self.inner.set_hand_over(APPLICATION, is_wanted).map(drop)
    }

    /// Returns the progress of the [handover](Self::set_hand_over), or `None` if none is requested.
    #[must_use]
    pub fn hand_over(&self) -> Option<HandOver> {
        self.inner.hand_over()
    }
}
