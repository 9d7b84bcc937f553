//! The decoders of external input, by name, for the fuzz targets in `fuzz/` and the test that runs them without a
//! fuzzer (`tests/decoders.rs`). Not public API; requires the feature `fuzzing`.

mod brokers;
mod clients;
mod codecs;
mod group;
mod records;
mod serdes;
mod stored;

pub use serdes::{seeds as serde_seeds, stable as serde_is_stable};
pub use streams_state::fuzzing::{Target, law};

/// Returns every decoder of this crate and of `streams-state`.
pub fn targets() -> impl Iterator<Item = &'static Target> {
    let parts = [
        streams_state::fuzzing::TARGETS,
        codecs::TARGETS,
        group::TARGETS,
        brokers::TARGETS,
        clients::TARGETS,
        records::TARGETS,
        serdes::TARGETS,
        serdes::JSON_FORM,
        stored::TARGETS,
    ];
    parts.into_iter().flatten()
}

/// Returns literal seeds. A seed that does not decode becomes empty, so it differs from the corpus.
pub fn valid(seeds: &[impl AsRef<[u8]>], decodes: impl Fn(&[u8]) -> bool) -> Vec<Vec<u8>> {
    let checked = |seed: &[u8]| if decodes(seed) { seed.to_vec() } else { Vec::new() };
    seeds.iter().map(|seed| checked(seed.as_ref())).collect()
}

/// Checks that a decoded value is unchanged after it is encoded and decoded again.
///
/// # Errors
/// Fails if the value changes.
pub fn read_back<T: PartialEq>(first: Option<T>, again: impl FnOnce(&T) -> Option<T>) -> Result<(), String> {
    match first {
        Some(value) => law(
            again(&value).as_ref() == Some(&value),
            "what is decoded is encoded to what decodes to the same",
        ),
        None => Ok(()),
    }
}
