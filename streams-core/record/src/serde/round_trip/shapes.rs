//! Remembers the parts of values that were read back, so that a binary serde checks each of them once.
//!
//! A *site* is a hash of the reader, the path to a part, and that part's form: its variant, its kind of scalar, or the width
//! of its number. A value whose sites are all known is not read back. That is only sound if the types pass their scalars on
//! unchanged. One that parses, validates or converts can reject any value, so its reader is marked, and reads back every value.

use std::any::type_name;
use std::cell::RefCell;
use std::sync::atomic::{AtomicU64, Ordering};

use rustc_hash::FxHashSet;

/// The sites that have survived a round trip, and the marks of readers. An eviction costs one more check.
static KNOWN: [[AtomicU64; 4]; 4096] = [const { [const { AtomicU64::new(0) }; 4] }; 4096];

thread_local! {
    static SURVEY: RefCell<Option<Survey>> = const { RefCell::new(None) };
}

#[inline]
fn slots_of(site: u64) -> &'static [AtomicU64] {
    KNOWN.get(site as usize % KNOWN.len()).map_or(&[], |slots| slots)
}

#[inline]
pub(super) fn is_known(site: u64) -> bool {
    slots_of(site).iter().any(|slot| slot.load(Ordering::Relaxed) == site)
}

pub(super) fn remember(site: u64) {
    let slots = slots_of(site);
    let usable = slots
        .iter()
        .find(|slot| [0, site].contains(&slot.load(Ordering::Relaxed)));
    if let Some(slot) = usable.or(slots.get((site >> 62) as usize)) {
        slot.store(site, Ordering::Relaxed);
    }
}

/// Adds a part to a hash.
#[inline]
pub(super) fn mix(hash: u64, part: u64) -> u64 {
    let product = u128::from(hash ^ part) * 0x9e37_79b9_7f4a_7c15;
    product as u64 ^ (product >> 64) as u64
}

/// Identifies a name by its address and length, which is cheaper than hashing it.
#[inline]
pub(super) fn name_id(name: &'static str) -> u64 {
    name.as_ptr().addr() as u64 ^ (name.len() as u64) << 48
}

/// Returns a number that is equal for two integers only if they fit the same integer types.
#[inline]
pub(super) fn width(is_negative: bool, bits: u128) -> u64 {
    let used = u128::BITS - if is_negative { !bits } else { bits }.leading_zeros();
    u64::from(used / 8 + used.div_ceil(8)) * 2 + u64::from(is_negative)
}

/// Returns whether the type of this reader is known to convert its values.
#[inline]
pub(super) fn converts(reader: u64) -> bool {
    is_known(mix(reader, u64::MAX))
}

/// The sites and Rust types that occur in one round trip.
#[derive(Default)]
pub(super) struct Survey {
    pub(super) sites: FxHashSet<u64>,
    /// The types of all parts.
    declared: FxHashSet<&'static str>,
    /// The types that visitors produce. A declared type that is missing here is converted from another.
    visited: FxHashSet<&'static str>,
    /// The type that was declared last.
    current: &'static str,
    converts: bool,
}

impl Survey {
    pub(super) fn declare<T: ?Sized>(&mut self) {
        let mut name = type_name::<T>().trim_start_matches('&');
        let inside = |name: &'static str, pointer: &str| name.strip_prefix(pointer)?.strip_suffix('>');
        while let Some(inner) = inside(name, "alloc::boxed::Box<").or(inside(name, "alloc::sync::Arc<")) {
            name = inner;
        }
        self.declared.insert(name);
        self.current = name;
    }

    /// Notes that the visitor `V` produces a `T`.
    pub(super) fn visit<V, T>(&mut self) {
        self.visited.insert(type_name::<T>());
        self.converts |= !is_plain_visitor(type_name::<V>());
    }

    /// Notes a newtype struct. Nothing shows whether its field has `deserialize_with`.
    pub(super) fn visit_newtype(&mut self) {
        self.converts = true;
    }

    /// Notes that the current type writes a scalar.
    pub(super) fn write_scalar(&mut self) {
        self.converts |= !is_scalar(self.current);
    }

    /// Notes that a `T` is built from a scalar.
    pub(super) fn read_scalar<T>(&mut self) {
        // The derive macro reads the names of fields and variants as this type.
        self.converts |= !is_scalar(type_name::<T>()) && !type_name::<T>().ends_with("::__Field");
    }
}

/// Returns whether a type reads every scalar that it writes.
fn is_scalar(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric()) || matches!(name, "alloc::string::String" | "uuid::Uuid")
}

/// Returns whether a visitor is serde's, a UUID's or that of a derived `Deserialize`. With `remote`, the macro generates an inherent
/// function instead, whose caller can validate. If the compiler names visitors differently, every value is read back.
fn is_plain_visitor(name: &str) -> bool {
    let owner = name.split_once("::deserialize::__").map(|(owner, _)| owner);
    let is_derived =
        owner.is_some_and(|owner| owner.contains("::_::<impl serde") && owner.contains("::de::Deserialize"));
    is_derived || matches!(name.split("::").next(), Some("serde" | "serde_core" | "uuid"))
}

#[inline]
pub(super) fn is_surveying() -> bool {
    SURVEY.try_with(|survey| survey.borrow().is_some()).unwrap_or(false)
}

/// Updates this thread's survey, if it has one.
#[cold]
pub(super) fn note(update: impl FnOnce(&mut Survey)) {
    let _ = SURVEY.try_with(|survey| survey.borrow_mut().as_mut().map(update));
}

/// Runs a round trip. If it succeeds, remembers its sites, or that the reader converts.
#[cold]
pub(super) fn survey<T, E>(reader: u64, round_trip: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    /// Restores the survey of a serde that has called this one, also after a panic.
    struct Outer(Option<Survey>);
    impl Drop for Outer {
        fn drop(&mut self) {
            let _ = SURVEY.try_with(|survey| survey.replace(self.0.take()));
        }
    }
    let outer = SURVEY.try_with(|survey| survey.replace(Some(Survey::default())));
    let _outer = Outer(outer.ok().flatten());
    let back = round_trip()?;
    note(|survey| {
        let mut unvisited = survey.declared.difference(&survey.visited);
        if survey.converts || unvisited.any(|name| !is_scalar(name)) {
            remember(mix(reader, u64::MAX));
        } else {
            survey.sites.iter().copied().for_each(remember);
        }
    });
    Ok(back)
}
