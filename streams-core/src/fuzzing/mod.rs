//! The decoders of bytes from outside, by name, for the fuzz targets in `fuzz/` and the test that runs the same without a
//! fuzzer (`tests/decoders.rs`). Not a part of the interface: behind the feature `fuzzing`.

mod brokers;
mod clients;
mod codecs;
mod group;
mod records;
mod serdes;
mod stored;

pub use serdes::{seeds as serde_seeds, stable as serde_is_stable};
pub use streams_state::fuzzing::{Target, law};

/// Every decoder of this crate and of `streams-state`.
pub fn targets() -> impl Iterator<Item = &'static Target> {
    let parts = [
        streams_state::fuzzing::TARGETS,
        codecs::TARGETS,
        group::TARGETS,
        brokers::TARGETS,
        clients::TARGETS,
        records::TARGETS,
        serdes::TARGETS,
        stored::TARGETS,
    ];
    parts.into_iter().flatten()
}

/// Seeds that are written by hand. One that does not decode comes out empty, and so differs from the corpus.
pub fn valid(seeds: &[impl AsRef<[u8]>], decodes: impl Fn(&[u8]) -> bool) -> Vec<Vec<u8>> {
    let checked = |seed: &[u8]| if decodes(seed) { seed.to_vec() } else { Vec::new() };
    seeds.iter().map(|seed| checked(seed.as_ref())).collect()
}

/// What is decoded, encoded and decoded again is the same.
///
/// # Errors
/// That law.
pub fn read_back<T: PartialEq>(first: Option<T>, again: impl FnOnce(&T) -> Option<T>) -> Result<(), String> {
    match first {
        Some(value) => law(
            again(&value).as_ref() == Some(&value),
            "what is decoded is encoded to what decodes to the same",
        ),
        None => Ok(()),
    }
}
