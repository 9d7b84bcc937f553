//! Values that travel with a topology, for the programs that run it.

use std::any::Any;
use std::sync::Arc;

use super::Topology;

/// A value that the engine does not interpret.
#[doc(hidden)]
pub type Attachment = Arc<dyn Any + Send + Sync>;

impl Topology {
    /// Adds a value that [`attachments`](Self::attachments) finds by its type.
    #[doc(hidden)]
    pub fn attach(&mut self, value: Attachment) -> &mut Self {
        self.attachments.push(value);
        self
    }

    /// Returns the attached values of one type.
    #[doc(hidden)]
    pub fn attachments<T: Any>(&self) -> impl Iterator<Item = &T> {
        self.attachments.iter().filter_map(|value| value.downcast_ref())
    }
}
