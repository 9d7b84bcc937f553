//! The closures of an application. They need not be `Send`, so they stay with the thread that has added them.

use fragile::Fragile;

use crate::error::AppError;
use crate::extension::Replacement;
use crate::memory::InMemory;

#[derive(Default)]
pub(crate) struct Closures {
    pub(crate) replacement: Option<Replacement>,
    pub(crate) memory: InMemory,
    #[cfg(feature = "kafka")]
    pub(crate) service: crate::service::Hooks,
}

/// Makes [`App`](crate::App) `Send`. Only one without closures can run on another thread.
#[derive(Default)]
pub(crate) struct ThreadBound(Option<Fragile<Closures>>);

impl ThreadBound {
    /// Returns `None` if there are none, or if they belong to another thread.
    pub(crate) fn get(&self) -> Option<&Closures> {
        self.0.as_ref()?.try_get().ok()
    }

    /// Does nothing if earlier closures belong to another thread, because [`take`](Self::take) then fails.
    pub(crate) fn change(&mut self, change: impl FnOnce(&mut Closures)) {
        if let Ok(closures) = self.0.get_or_insert_with(Fragile::default).try_get_mut() {
            change(closures);
        }
    }

    pub(crate) fn take(&mut self) -> Result<Closures, AppError> {
        match self.0.take().map(Fragile::try_into_inner) {
            None => Ok(Closures::default()),
            Some(Ok(closures)) => Ok(closures),
            Some(Err(foreign)) => {
                self.0 = Some(foreign);
                Err(AppError::invalid(
                    "this `App` has closures and has moved to another thread; create it on the thread that runs it, \
                     as in `spawn_blocking(|| app().run())`",
                ))
            }
        }
    }
}

impl Drop for ThreadBound {
    fn drop(&mut self) {
        // Another thread's closures must not be dropped here.
        if self.0.as_ref().is_some_and(|closures| !closures.is_valid()) {
            std::mem::forget(self.0.take());
        }
    }
}
