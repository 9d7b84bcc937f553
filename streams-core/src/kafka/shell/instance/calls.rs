//! The single-threaded tokio runtime for async calls, started by the instance's first call.
//!
//! Stream threads block, and the application's runtime may shut down first or not exist, so neither can run calls. This
//! runtime owns the connections that calls open, so it outlives replaced stream threads.

use std::sync::{Arc, Mutex};
use std::task::{Wake, Waker};
use std::time::Duration;

use tokio::runtime::{Builder, Handle};
use tokio::sync::oneshot;
use tokio::task::AbortHandle;
use tracing::Instrument;

use crate::calls::{Call, CallRunner, CallTimedOut, PauseInput};
use crate::error::panic_message;
use crate::kafka::consumer::WakeHandle;
use crate::kafka::shell::sync::lock;

/// How long the input is paused if the runtime cannot be started. This does not count as a record's failure.
const NO_RUNTIME_PAUSE: Duration = Duration::from_secs(1);

/// The runtime of an instance. Its thread ends when the sender is dropped.
#[derive(Debug, Default)]
pub(super) struct CallRuntime(Mutex<Option<(Handle, oneshot::Sender<()>)>>);

impl CallRuntime {
    /// Returns a runner for the stream thread that `wake` wakes.
    pub(super) fn runner(self: &Arc<Self>, wake: WakeHandle) -> Arc<dyn CallRunner> {
        Arc::new(Runner {
            runtime: Arc::clone(self),
            waker: Arc::new(WakeThread(wake)).into(),
        })
    }

    fn handle(&self) -> std::io::Result<Handle> {
        let mut started = lock(&self.0);
        if let Some((handle, _)) = &*started {
            return Ok(handle.clone());
        }
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let (handle, (alive, ended)) = (runtime.handle().clone(), oneshot::channel());
        let thread = std::thread::Builder::new().name("streams-calls".to_owned());
        thread.spawn(move || runtime.block_on(ended))?;
        *started = Some((handle.clone(), alive));
        Ok(handle)
    }
}

#[derive(Debug)]
struct Runner {
    runtime: Arc<CallRuntime>,
    waker: Waker,
}

impl CallRunner for Runner {
    fn start(&self, make: Box<dyn FnOnce() -> Call + '_>, timeout: Duration) -> Call {
        let no_runtime = |why: &dyn std::fmt::Display| {
            PauseInput::new(
                NO_RUNTIME_PAUSE,
                format!("failed to start the async runtime for external calls: {why}"),
            )
        };
        let handle = match self.runtime.handle() {
            Ok(handle) => handle,
            Err(error) => return Box::pin(std::future::ready(Err(no_runtime(&error).into()))),
        };
        // Clients may create timers and sockets when their future is created, before it is polled.
        let _context = handle.enter();
        let task = handle.spawn(tokio::time::timeout(timeout, make()).in_current_span());
        let abort = AbortOnDrop(task.abort_handle());
        Box::pin(async move {
            let _abort = abort;
            match task.await.map_err(tokio::task::JoinError::try_into_panic) {
                Ok(Ok(ended)) => ended,
                Ok(Err(_)) => Err(CallTimedOut { timeout }.into()),
                Err(Ok(panic)) => Err(panic_message(&*panic).into()),
                Err(Err(cancelled)) => Err(no_runtime(&cancelled).into()),
            }
        })
    }

    fn waker(&self) -> &Waker {
        &self.waker
    }
}

struct AbortOnDrop(AbortHandle);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

struct WakeThread(WakeHandle);

impl Wake for WakeThread {
    fn wake(self: Arc<Self>) {
        self.0.wake();
    }
}
