//! Values that travel with a topology, for the programs that run it.

use std::any::Any;
use std::sync::Arc;

use super::Topology;

/// A value that the engine does not interpret.
pub type Attachment = Arc<dyn Any + Send + Sync>;

/// Returns the attached values of one type.
pub fn attachments<T: Any>(topology: &Topology) -> impl Iterator<Item = &T> {
    topology.attachments.iter().filter_map(|value| value.downcast_ref())
}

/// Adds a value that [`attachments()`] finds by its type.
pub fn attach(topology: &mut Topology, value: Attachment) {
    topology.attachments.push(value);
}
