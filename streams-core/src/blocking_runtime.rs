//! Runs async code for callers that block, also if the program calls them from its own tokio runtime.

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::thread::Thread;
use std::time::Duration;

use tokio::runtime::{Builder, Handle, Runtime};
use tokio::sync::oneshot;

/// `yield_now` leaves its waker with the caller's runtime, which is blocked. So a future is also polled this often.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A runtime that can be used and dropped inside another one, where tokio's own panics.
#[derive(Debug)]
pub struct BlockingRuntime {
    runtime: Arc<Runtime>,
    /// Dropped last.
    _shutdown: Shutdown,
}

#[derive(Debug)]
struct Shutdown(Option<Arc<Runtime>>);

impl Drop for Shutdown {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take().and_then(Arc::into_inner) {
            runtime.shutdown_background();
        }
    }
}

impl From<Runtime> for BlockingRuntime {
    fn from(runtime: Runtime) -> Self {
        let runtime = Arc::new(runtime);
        BlockingRuntime {
            _shutdown: Shutdown(Some(Arc::clone(&runtime))),
            runtime,
        }
    }
}

impl BlockingRuntime {
    /// Creates a runtime without threads of its own.
    ///
    /// # Errors
    /// Fails if the process cannot open more files.
    pub fn new() -> std::io::Result<Self> {
        Ok(Builder::new_current_thread().enable_all().build()?.into())
    }

    /// Runs `future` on this thread until it completes.
    pub fn block_on<F: Future>(&self, future: F) -> F::Output {
        if Handle::try_current().is_err() {
            return self.runtime.block_on(future);
        }
        // The future need not be `Send`, so it stays here. Another thread runs the sockets, timers and spawned tasks.
        std::thread::scope(|scope| {
            let (_running, ended) = oneshot::channel::<()>();
            scope.spawn(|| {
                self.runtime.block_on(async {
                    let _ = ended.await;
                    // The tasks that the future has woken last run too.
                    tokio::task::yield_now().await;
                });
            });
            let _context = self.runtime.enter();
            let mut future = pin!(tokio::task::coop::unconstrained(future));
            let waker = Waker::from(Arc::new(Unpark(std::thread::current())));
            loop {
                if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
                    return output;
                }
                std::thread::park_timeout(POLL_INTERVAL);
            }
        })
    }
}

struct Unpark(Thread);

impl Wake for Unpark {
    fn wake(self: Arc<Self>) {
        self.0.unpark();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_runs_tasks_and_timers_inside_another_runtime() -> std::io::Result<()> {
        let work = async {
            tokio::task::yield_now().await;
            tokio::time::sleep(Duration::from_millis(1)).await;
            let mut sum = 0;
            // More steps than tokio allows a task before it must yield.
            for number in 0..1_000 {
                sum += tokio::spawn(async move { number }).await?;
            }
            std::io::Result::Ok(sum)
        };
        let host = Builder::new_current_thread().build()?;
        let sum = host.block_on(async { BlockingRuntime::new()?.block_on(work) })?;
        assert_eq!(sum, 499_500);
        Ok(())
    }
}
