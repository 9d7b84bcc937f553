//! A change to the result of a closed window.

use std::ops::Sub;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use streams_core::serde::{DefaultSerde, Json};
use streams_core::stores::ValueAndTimestamp;

/// A change to the result of a closed window; see [`KTable::revisions`](crate::KTable::revisions).
///
/// A result's timestamp is the latest event time of its records. In a topic, a revision is JSON by default:
/// `{"old": {"value": 7, "timestamp_ms": 1000}, "new": {"value": 107, "timestamp_ms": 2000}}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision<A> {
    /// The result that was last emitted, by the aggregation or by an earlier revision. It is `None` if the window was empty.
    pub old: Option<ValueAndTimestamp<A>>,
    /// The result with the late records. It is `None` only if they made the aggregate null, which deletes a row. Its value can
    /// equal the old one, as for a maximum.
    pub new: Option<ValueAndTimestamp<A>>,
}

impl<A> Revision<A> {
    /// Returns the `amount` of the new result minus that of the old one. A missing result counts as zero. Use a signed type
    /// if the amount can fall.
    pub fn difference<D: Default + Sub<Output = D>>(&self, amount: impl Fn(&A) -> D) -> D {
        let of = |result: &Option<ValueAndTimestamp<A>>| match result {
            Some(result) => amount(&result.value),
            None => D::default(),
        };
        of(&self.new) - of(&self.old)
    }
}

impl<A: Serialize + DeserializeOwned + 'static> DefaultSerde for Revision<A> {
    type Serde = Json<Self>;
}
