//! A step that makes calls, as its node and its task share it.

use std::any::Any;
use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use super::{Attempt, Call, Lookups, mistake_of};
use crate::error::BoxError;

/// Returns the serialized key that a record looks up, or `None` for null.
pub(crate) type LookupKey = Box<dyn Fn(&dyn Any) -> Result<Option<Vec<u8>>, BoxError>>;

/// The result of a record's calls. `None` means that there is nothing to look up.
pub(crate) type Outcome = Result<Option<Rc<dyn Any>>, BoxError>;

/// A type-erased step that makes calls. Records are `(K, V)`, as the source reads them.
pub(crate) struct CallStep {
    pub(crate) node: Arc<str>,
    pub(crate) settings: Lookups,
    /// `None` if each record has a separate call.
    pub(crate) lookup_key: Option<LookupKey>,
    pub(crate) call: Box<dyn Fn(Box<dyn Any>, Attempt) -> Call>,
    /// By topic and offset: a source may read several topics.
    pub(crate) outcomes: RefCell<HashMap<(Arc<str>, i64), Outcome>>,
}

impl CallStep {
    pub(crate) fn mistake(&self) -> Option<String> {
        mistake_of(&self.settings.calls)
    }
}
