//! Which stores a processor uses.

use std::time::Duration;

use crate::graph::Delay;
use crate::windows::millis;

/// Which stores a processor uses, and its node's name; [`KStream::process_values`](crate::KStream::process_values) shows a
/// processor with a store.
///
/// ```
/// use streams_dsl::Connect;
/// let connect = Connect::stores(["counts", "names"]).with_name("enrich");
/// assert!(format!("{connect:?}").contains("enrich"));
/// ```
///
/// Java counterpart: the `stateStoreNames` and `Named` arguments of `process`.
#[derive(Clone, Debug, Default)]
pub struct Connect {
    pub(crate) name: Option<String>,
    pub(crate) stores: Vec<String>,
    pub(crate) max_delay: Option<Duration>,
}

impl Connect {
    /// Names the node and connects no stores.
    #[must_use]
    pub fn named(name: &str) -> Self {
        Connect {
            name: Some(name.to_owned()),
            ..Self::default()
        }
    }

    /// Connects these stores, which must have been added to the builder.
    #[must_use]
    pub fn stores<'a>(names: impl IntoIterator<Item = &'a str>) -> Self {
        Connect {
            stores: names.into_iter().map(str::to_owned).collect(),
            ..Self::default()
        }
    }

    /// Names the node. As in Java, and unlike other steps, an explicit name does not consume a name index.
    #[must_use]
    pub fn with_name(mut self, name: &str) -> Self {
        self.name = Some(name.to_owned());
        self
    }

    /// Declares that the timestamps which the processor forwards are at most `delay` behind its watermark. Pass
    /// `Duration::ZERO` if it forwards each record at once, with its own timestamp. Windows and timers downstream wait for this long.
    /// A processor that adds up records and forwards the sum under a later timestamp must declare more than zero, such as a
    /// millisecond. Otherwise the dead letter of that sum would have only the last record.
    ///
    /// A processor before a window, a stream join or a deduplication must declare its delay. Only
    /// `process_values` without stores need not. `Duration::MAX` means that the delay has no bound: those windows then close
    /// only when a record passes them. The final results of a
    /// join or cogroup need a bound.
    #[must_use]
    pub fn with_max_delay(mut self, delay: Duration) -> Self {
        self.max_delay = Some(delay);
        self
    }

    /// Adds a store.
    #[must_use]
    pub fn store(mut self, name: &str) -> Self {
        self.stores.push(name.to_owned());
        self
    }

    pub(crate) fn delay(&self) -> Delay {
        self.max_delay
            .map_or(Delay::Undeclared, |delay| Delay::UpTo(millis(delay)))
    }
}
