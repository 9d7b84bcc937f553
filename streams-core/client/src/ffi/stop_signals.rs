//! Handles SIGTERM and SIGINT for a while, and then gives them back to the program.
//!
//! `signal-hook` and tokio share a handler that is installed once and never removed. After a listener of theirs has ended,
//! the signal is ignored, and restoring its default action would disable their later listeners. So this module has its own
//! handler. It calls the handler that it has replaced, and restores that one unless a later one has replaced it in turn.

use std::ffi::{c_int, c_void};
use std::io::{self, Read as _};
use std::os::fd::IntoRawFd as _;
use std::os::unix::net::UnixStream;
use std::sync::atomic::{AtomicBool, AtomicI32, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// A signal that asks the process to stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopSignal {
    /// SIGTERM.
    Terminate,
    /// SIGINT, from Ctrl-C.
    Interrupt,
}

/// The exit code of a command that a signal has ended.
pub const INTERRUPTED: i32 = 130;

const SIGNALS: [c_int; 2] = [libc::SIGTERM, libc::SIGINT];

type Listener = Box<dyn FnMut(StopSignal) + Send>;
type InfoHandler = extern "C" fn(c_int, *mut libc::siginfo_t, *mut c_void);

struct Registry {
    listeners: Vec<(u64, Listener)>,
    last_id: u64,
    /// For each of [`SIGNALS`], the action that [`handle`] has replaced, while it may still be called.
    replaced: [Option<libc::sigaction>; 2],
}

/// The part of a replaced action that [`handle`] needs. It cannot take a lock.
struct Chained {
    address: AtomicUsize,
    takes_info: AtomicBool,
}

static REGISTRY: Mutex<Registry> = Mutex::new(Registry {
    listeners: Vec::new(),
    last_id: 0,
    replaced: [None, None],
});
static CHAINED: [Chained; 2] = [const {
    Chained {
        address: AtomicUsize::new(libc::SIG_DFL),
        takes_info: AtomicBool::new(false),
    }
}; 2];
/// The socket through which [`handle`] passes signals to a thread. It is never closed.
static SOCKET: AtomicI32 = AtomicI32::new(NO_SOCKET);
const NO_SOCKET: c_int = -1;

/// Passes signals to a listener until it is dropped.
#[derive(Debug)]
pub struct StopSignals {
    id: u64,
}

impl StopSignals {
    /// Calls `listener` on another thread for each signal. It must not block.
    ///
    /// # Errors
    /// Fails if the process cannot have another socket or thread.
    pub fn listen(listener: impl FnMut(StopSignal) + Send + 'static) -> io::Result<Self> {
        let mut registry = lock();
        if SOCKET.load(Ordering::SeqCst) == NO_SOCKET {
            let (sender, receiver) = UnixStream::pair()?;
            sender.set_nonblocking(true)?;
            let thread = std::thread::Builder::new().name("signals".to_owned());
            thread.spawn(move || deliver(receiver))?;
            SOCKET.store(sender.into_raw_fd(), Ordering::SeqCst);
        }
        for ((signal, replaced), chained) in SIGNALS.into_iter().zip(&mut registry.replaced).zip(&CHAINED) {
            if replaced.is_none() {
                *replaced = Some(install(signal, chained)?);
            }
        }
        registry.last_id += 1;
        let id = registry.last_id;
        registry.listeners.push((id, Box::new(listener)));
        Ok(StopSignals { id })
    }

    /// Calls `clean_up` for the first signal of a command. A further Ctrl-C ends the process without waiting for it.
    ///
    /// # Errors
    /// Fails like [`listen`](Self::listen).
    pub fn for_command(clean_up: impl FnOnce() + Send + 'static) -> io::Result<Self> {
        let mut clean_up = Some(clean_up);
        Self::listen(move |signal| match clean_up.take() {
            Some(clean_up) => clean_up(),
            None if signal == StopSignal::Interrupt => super::exit::exit_now(INTERRUPTED),
            // Supervisors can send SIGTERM twice: to the process and to its group.
            None => {}
        })
    }
}

impl Drop for StopSignals {
    fn drop(&mut self) {
        let mut registry = lock();
        registry.listeners.retain(|(id, _)| *id != self.id);
        if !registry.listeners.is_empty() {
            return;
        }
        for (signal, replaced) in SIGNALS.into_iter().zip(&mut registry.replaced) {
            let is_ours = exchange(signal, None).is_ok_and(|current| current.sa_sigaction == own_address());
            if is_ours && exchange(signal, replaced.as_ref()).is_ok() {
                *replaced = None;
            }
        }
    }
}

fn lock() -> MutexGuard<'static, Registry> {
    REGISTRY.lock().unwrap_or_else(PoisonError::into_inner)
}

fn own_address() -> usize {
    handle as InfoHandler as usize
}

/// Returns the action that it has replaced.
fn install(signal: c_int, chained: &Chained) -> io::Result<libc::sigaction> {
    let replaced = exchange(signal, None)?;
    let takes_info = replaced.sa_flags & libc::SA_SIGINFO != 0;
    chained.takes_info.store(takes_info, Ordering::SeqCst);
    chained.address.store(replaced.sa_sigaction, Ordering::SeqCst);
    let mut own = replaced;
    own.sa_sigaction = own_address();
    own.sa_flags = libc::SA_SIGINFO | libc::SA_RESTART | (replaced.sa_flags & libc::SA_ONSTACK);
    exchange(signal, Some(&own))
}

/// Returns a signal's action, and sets `new`.
fn exchange(signal: c_int, new: Option<&libc::sigaction>) -> io::Result<libc::sigaction> {
    // SAFETY: zeros are a valid `sigaction`. Both pointers are valid or null, and `new` has this module's handler or one
    // that was installed before.
    unsafe {
        let mut old: libc::sigaction = std::mem::zeroed();
        match libc::sigaction(signal, new.map_or(std::ptr::null(), std::ptr::from_ref), &raw mut old) {
            0 => Ok(old),
            _ => Err(io::Error::last_os_error()),
        }
    }
}

extern "C" fn handle(signal: c_int, info: *mut libc::siginfo_t, context: *mut c_void) {
    let (interrupted_errno, is_interrupt) = (errno::errno(), signal == libc::SIGINT);
    let byte = u8::from(is_interrupt);
    // SAFETY: `write` is async-signal-safe, and the socket is open. It fails only if many signals are waiting already.
    unsafe { libc::write(SOCKET.load(Ordering::SeqCst), (&raw const byte).cast(), 1) };
    errno::set_errno(interrupted_errno);

    let [of_terminate, of_interrupt] = &CHAINED;
    let chained = if is_interrupt { of_interrupt } else { of_terminate };
    let address = chained.address.load(Ordering::SeqCst);
    if address == libc::SIG_DFL || address == libc::SIG_IGN {
        return;
    }
    // SAFETY: this function was the signal's handler, and its flags gave its signature.
    unsafe {
        if chained.takes_info.load(Ordering::SeqCst) {
            std::mem::transmute::<usize, InfoHandler>(address)(signal, info, context);
        } else {
            std::mem::transmute::<usize, extern "C" fn(c_int)>(address)(signal);
        }
    }
}

fn deliver(mut receiver: UnixStream) {
    loop {
        let mut byte = [0];
        let signal = match receiver.read_exact(&mut byte) {
            Ok(()) if byte == [0] => StopSignal::Terminate,
            Ok(()) => StopSignal::Interrupt,
            Err(_) => return,
        };
        for (_, listener) in &mut lock().listeners {
            listener(signal);
        }
    }
}
