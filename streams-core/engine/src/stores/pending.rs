//! Tracks windows to emit on close, for kinds whose start does not determine when they close (sliding, session).

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use streams_state::StateError;

use super::layout::{Layout, SessionLayout, WindowLayout};
use super::managed::ValueAndTimestamp;
use super::typed::TypedStore;
use crate::error::{Error, ProcessResult};
use crate::processor::{Lookahead, ReadAhead, SOON_MS, TaskContext};
use crate::{Window, Windowed};

/// A layout for windowed keys.
pub trait InWindows<K>: Layout<Key = Windowed<K>> {
    /// Splits an identity into the serialized key and the window.
    fn parts<'b>(&self, identity: &'b [u8]) -> (&'b [u8], Window);

    /// Returns the identity of a serialized key in a window.
    fn identity(&self, key: &[u8], window: Window) -> Vec<u8>;

    /// Visits the stored windows that end at or after `first_end_ms` (ms since the Unix epoch).
    ///
    /// # Errors
    /// Fails if the storage cannot be read.
    fn visit(
        &self,
        cx: &mut TaskContext,
        id: streams_state::StoreId,
        first_end_ms: i64,
        visit: &mut dyn FnMut(&[u8], Window),
    ) -> Result<(), StateError>;
}

impl<K: 'static> InWindows<K> for WindowLayout<K> {
    fn parts<'b>(&self, identity: &'b [u8]) -> (&'b [u8], Window) {
        let (key, start_ms) = super::layout::state_split(identity);
        (key, self.window(key, start_ms))
    }

    fn identity(&self, key: &[u8], window: Window) -> Vec<u8> {
        [key, &window.start_ms.to_be_bytes()].concat()
    }

    fn visit(
        &self,
        cx: &mut TaskContext,
        id: streams_state::StoreId,
        first_end_ms: i64,
        visit: &mut dyn FnMut(&[u8], Window),
    ) -> Result<(), StateError> {
        let from_ms = first_end_ms.saturating_sub(self.longest_ms()).max(0);
        let mut rows = cx
            .state()
            .window_fetch_all(id, from_ms, i64::MAX - 1, streams_state::Direction::Forward)?;
        while let Some((row, _)) = rows.next_row()? {
            let window = self.window(row.key, row.start_ms);
            if window.end_ms >= first_end_ms {
                visit(row.key, window);
            }
        }
        Ok(())
    }
}

impl<K: 'static> InWindows<K> for SessionLayout<K> {
    fn parts<'b>(&self, identity: &'b [u8]) -> (&'b [u8], Window) {
        let session = super::layout::session_of(identity);
        (session.key, Window::new(session.start_ms, session.end_ms))
    }

    fn identity(&self, key: &[u8], window: Window) -> Vec<u8> {
        [key, &window.end_ms.to_be_bytes(), &window.start_ms.to_be_bytes()].concat()
    }

    fn visit(
        &self,
        cx: &mut TaskContext,
        id: streams_state::StoreId,
        first_end_ms: i64,
        visit: &mut dyn FnMut(&[u8], Window),
    ) -> Result<(), StateError> {
        let mut rows = cx.state().session_ended(id, first_end_ms, i64::MAX)?;
        while let Some((row, _)) = rows.next_row()? {
            visit(row.key, Window::new(row.start_ms, row.end_ms));
        }
        Ok(())
    }
}

/// An index of a store's windows that have not been emitted, in emission order: by end, start and key. It is loaded
/// from the store when the task starts and takes about 80 bytes per window.
pub struct PendingWindows<L: Layout, V> {
    store: Rc<TypedStore<L, V>>,
    windows: RefCell<Index>,
    lookahead: RefCell<Lookahead>,
}

/// The end, start and key of each window.
#[derive(Default)]
struct Index(BTreeSet<(i64, i64, Box<[u8]>)>);

impl Index {
    fn insert(&mut self, key: &[u8], window: Window) {
        self.0.insert((window.end_ms, window.start_ms, key.into()));
    }

    fn remove(&mut self, key: &[u8], window: Window) {
        self.0.remove(&(window.end_ms, window.start_ms, key.into()));
    }

    fn take_first(&mut self, last_end_ms: i64) -> Option<(i64, i64, Box<[u8]>)> {
        if self.0.first()?.0 > last_end_ms {
            return None;
        }
        self.0.pop_first()
    }
}

impl<K: 'static, L: InWindows<K>, V: 'static> PendingWindows<L, V>
where
    L: Layout<Key = Windowed<K>>,
{
    /// Creates an empty index for `store`.
    #[must_use]
    pub fn new(store: Rc<TypedStore<L, V>>) -> Self {
        PendingWindows {
            store,
            windows: RefCell::default(),
            lookahead: RefCell::default(),
        }
    }

    /// Loads the windows that end at or after `first_end_ms` (ms since the Unix epoch). Call it once, before the first
    /// record.
    ///
    /// # Errors
    /// Fails if the store cannot be read.
    pub fn load(&self, cx: &mut TaskContext, first_end_ms: i64) -> ProcessResult {
        let (task, mut windows) = (cx.task(), self.windows.borrow_mut());
        let mut add = |key: &[u8], window: Window| windows.insert(key, window);
        self.store
            .layout
            .visit(cx, self.store.base.id, first_end_ms, &mut add)
            .map_err(|source| Error::state(task, source))
    }

    /// Records whether a window has a row.
    ///
    /// # Errors
    /// Fails if the key cannot be serialized.
    pub fn note(&self, cx: &TaskContext, key: &Windowed<K>, exists: bool) -> ProcessResult {
        let Some(identity) = self.store.encode(cx, key)? else {
            return Ok(());
        };
        let (bytes, window) = self.store.layout.parts(&identity);
        match exists {
            true => self.windows.borrow_mut().insert(bytes, window),
            false => self.windows.borrow_mut().remove(bytes, window),
        }
        *self.store.key_buffer.borrow_mut() = identity;
        Ok(())
    }

    /// Removes the first window (by end, start and key) and returns it with its row, if it ends at or before
    /// `last_end_ms` (ms since the Unix epoch).
    ///
    /// # Errors
    /// Fails if its row cannot be read.
    pub fn take_first(
        &self,
        cx: &mut TaskContext,
        last_end_ms: i64,
    ) -> ProcessResult<Option<(Windowed<K>, ValueAndTimestamp<V>)>> {
        let soon_ms = last_end_ms.saturating_add(SOON_MS);
        match self.first_end_ms().filter(|end_ms| *end_ms <= soon_ms) {
            None => self.lookahead.borrow_mut().finish(cx),
            Some(end_ms) if end_ms <= last_end_ms && cx.reads_ahead() => self.read_ahead(cx, soon_ms),
            Some(_) => {}
        }
        while let Some((end_ms, start_ms, key)) = self.take_entry(last_end_ms) {
            self.lookahead.borrow_mut().pop();
            let identity = self.store.layout.identity(&key, Window::new(start_ms, end_ms));
            let row = self
                .store
                .read_bytes(cx, &identity, |store, cx, bytes| store.decode_value(cx, bytes))?;
            let Some(row) = row else { continue };
            let key = self.store.layout.decode(&self.store.base.topic, &identity);
            let key = key.map_err(|source| self.store.unreadable(cx, &source))?;
            return Ok(Some((key, row)));
        }
        Ok(None)
    }

    /// Like [`take_first`](Self::take_first), without the row. A row that is in the cache is then not read from the storage.
    ///
    /// # Errors
    /// Fails if its row cannot be read.
    pub fn take_first_key(&self, cx: &mut TaskContext, last_end_ms: i64) -> ProcessResult<Option<Windowed<K>>> {
        while let Some((end_ms, start_ms, key)) = self.take_entry(last_end_ms) {
            let identity = self.store.layout.identity(&key, Window::new(start_ms, end_ms));
            let key = self.store.layout.decode(&self.store.base.topic, &identity);
            let key = key.map_err(|source| self.store.unreadable(cx, &source))?;
            if self.store.read(cx, &key, |row| row.is_some())? {
                return Ok(Some(key));
            }
        }
        Ok(None)
    }

    /// Returns the end of the first pending window.
    #[must_use]
    pub fn first_end_ms(&self) -> Option<i64> {
        self.windows.borrow().0.first().map(|(end_ms, ..)| *end_ms)
    }

    /// Reads the rows of the next windows that end at or before `last_end_ms`.
    fn read_ahead(&self, cx: &mut TaskContext, last_end_ms: i64) {
        let (windows, mut lookahead) = (self.windows.borrow(), self.lookahead.borrow_mut());
        let Some(next) = lookahead.next_scan(cx) else { return };
        let mut found = 0;
        for (end_ms, start_ms, key) in windows.0.iter().take(next.end).skip(next.start) {
            if *end_ms > last_end_ms {
                break;
            }
            found += 1;
            let mut identity = self.store.layout.identity(key, Window::new(*start_ms, *end_ms));
            self.store.read_bytes_ahead(&mut ReadAhead { cx }, &mut identity);
        }
        lookahead.submit_scan(cx, &next, found);
    }

    fn take_entry(&self, last_end_ms: i64) -> Option<(i64, i64, Box<[u8]>)> {
        self.windows.borrow_mut().take_first(last_end_ms)
    }
}
