//! The decoders of the parent module's `targets`, without a fuzzer: the corpus of `fuzz/`, and 10,000 generated inputs each.
//! None may panic, break a law of its target, or ask for much more memory than its input takes. The offline tests have this
//! module too, for the crates above the core.
//!
//! An input that fails is printed in hex: put it into the decoder's folder of `fuzz/corpus`, and it is tried for ever.

#[path = "random.rs"]
mod random;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

use random::Random;
use streams_core::fuzzing::Target;

use super::targets;

/// Generated inputs of each decoder.
const INPUTS: usize = 10_000;
/// The seed of all of them; `DECODERS_SEED` chooses another.
const SEED: u64 = 20_261_201;
/// What a decoder may hold at once besides what follows from its input: the state that some of them need.
const FIXED_BYTES: u64 = 64 << 10;
/// What it may hold for each byte of the input: a byte on the wire can be an empty element of a hundred bytes, a growing
/// list is held twice while it moves, and checks encode what they decoded.
const BYTES_FOR_EACH: u64 = 512;

pub(super) fn fuzz_folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap().join("fuzz")
}

fn corpus_of(target: &Target) -> Vec<Vec<u8>> {
    let folder = fuzz_folder().join("corpus").join(target.name);
    let entries = std::fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files.iter().map(|file| std::fs::read(file).unwrap()).collect()
}

/// Runs a decoder; what went wrong, if anything.
pub(super) fn failure(target: &Target, input: &[u8]) -> Option<String> {
    let mut outcome = Ok(Ok(()));
    let memory = allocation_counter::measure(|| {
        outcome = catch_unwind(AssertUnwindSafe(|| (target.check)(input)));
    });
    let allowed = FIXED_BYTES + BYTES_FOR_EACH * input.len() as u64;
    match outcome {
        Err(_) => Some("it panics".to_owned()),
        Ok(Err(law)) => Some(format!("this does not hold: {law}")),
        Ok(Ok(())) if memory.bytes_max > allowed => Some(format!(
            "it holds {} bytes for an input of {}, where {allowed} are allowed",
            memory.bytes_max,
            input.len()
        )),
        Ok(Ok(())) => None,
    }
}

/// What a decoder sets up once, such as its schema, is not to be counted against the first input.
fn warm_up(target: &Target) {
    (target.seeds)();
}

fn try_input(target: &Target, input: &[u8], how: &str) {
    if let Some(failure) = failure(target, input) {
        let hex: String = input.iter().map(|byte| format!("{byte:02x}")).collect();
        panic!("decoder {}, {how} input {hex}: {failure}", target.name);
    }
}

#[test]
fn corpus_inputs_neither_panic_break_invariants_nor_overallocate() {
    for target in targets() {
        warm_up(target);
        for input in corpus_of(target) {
            try_input(target, &input, "corpus");
        }
    }
}

#[test]
fn generated_inputs_neither_panic_break_invariants_nor_overallocate() {
    let seed = std::env::var("DECODERS_SEED").map_or(SEED, |seed| seed.parse().unwrap());
    let (targets, next) = (targets().collect::<Vec<_>>(), AtomicUsize::new(0));
    // Memory is counted by thread, so the decoders can share the processors.
    let work = || {
        while let Some(target) = targets.get(next.fetch_add(1, Ordering::Relaxed)) {
            try_generated(target, seed);
        }
    };
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from) {
            scope.spawn(work);
        }
    });
}

fn try_generated(target: &Target, seed: u64) {
    warm_up(target);
    let valid = corpus_of(target);
    let mut random = Random::new(seed);
    for number in 0..INPUTS {
        let (how, input) = match number % 6 {
            0 => ("random", random.bytes()),
            1 => ("truncated", random.truncated(&valid)),
            2 => ("bit-flipped", random.flipped(&valid)),
            3 => ("length-inflated", random.inflated(&valid)),
            4 => ("renumbered", random.renumbered(&valid)),
            _ => ("spliced", random.spliced(&valid)),
        };
        try_input(target, &input, how);
    }
}

/// `UPDATE_EXPECT=1` rewrites the seeds, as it does the snapshots. They are binary, so expect-test cannot hold them.
#[test]
fn the_corpus_has_every_seed() {
    let corpus = fuzz_folder().join("corpus");
    let overwrite = std::env::var_os("UPDATE_EXPECT").is_some();
    for target in targets() {
        let folder = corpus.join(target.name);
        let mut seeds = (target.seeds)();
        if seeds.is_empty() {
            seeds.push(Vec::new());
        }
        for (number, seed) in seeds.iter().enumerate() {
            let file = folder.join(format!("seed-{number}"));
            if overwrite {
                std::fs::create_dir_all(&folder).unwrap();
                std::fs::write(&file, seed).unwrap();
            }
            let found = std::fs::read(&file).ok();
            let file = file.display();
            assert_eq!(found.as_ref(), Some(seed), "{file}; UPDATE_EXPECT=1 rewrites it");
        }
    }
}
