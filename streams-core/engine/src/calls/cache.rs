//! An LRU cache of lookup results.

use std::any::Any;
use std::collections::{BTreeMap, HashMap};
use std::rc::Rc;

struct Row {
    answer: Rc<dyn Any>,
    until_ms: i64,
    used: u64,
}

#[derive(Default)]
pub(crate) struct ResultCache {
    rows: HashMap<Rc<[u8]>, Row>,
    by_use: BTreeMap<u64, Rc<[u8]>>,
    uses: u64,
}

impl ResultCache {
    pub(crate) fn get(&mut self, key: &Rc<[u8]>, now_ms: i64) -> Option<Rc<dyn Any>> {
        let row = self.rows.get_mut(key).filter(|row| now_ms < row.until_ms)?;
        self.uses += 1;
        self.by_use.remove(&std::mem::replace(&mut row.used, self.uses));
        self.by_use.insert(self.uses, Rc::clone(key));
        Some(Rc::clone(&row.answer))
    }

    pub(crate) fn put(&mut self, key: &Rc<[u8]>, answer: &Rc<dyn Any>, until_ms: i64, most_rows: usize) {
        if most_rows == 0 {
            return;
        }
        self.uses += 1;
        let (answer, used) = (Rc::clone(answer), self.uses);
        if let Some(before) = self.rows.insert(Rc::clone(key), Row { answer, until_ms, used }) {
            self.by_use.remove(&before.used);
        }
        self.by_use.insert(used, Rc::clone(key));
        if self.rows.len() > most_rows {
            if let Some((_, eldest)) = self.by_use.pop_first() {
                self.rows.remove(&eldest);
            }
        }
    }
}
