//! What every fuzz target here does: one decoder of a crate's module `fuzzing`, by name.

pub use libfuzzer_sys;

/// Runs one decoder. The error is the law that does not hold, or that there is no decoder of this name.
pub fn check(name: &str, bytes: &[u8]) -> Result<(), String> {
    let above = [
        streams_http::fuzzing::TARGETS,
        streams_serdes::fuzzing::TARGETS,
        streams_snapshots::fuzzing::TARGETS,
    ];
    let mut targets = streams_core::fuzzing::targets().chain(above.into_iter().flatten());
    let target = targets.find(|target| target.name == name);
    let target = target.ok_or_else(|| format!("there is no decoder `{name}`"))?;
    (target.check)(bytes).map_err(|law| format!("{name}: this does not hold: {law}"))
}

/// The program of one decoder.
#[macro_export]
macro_rules! decoder {
    ($name:literal) => {
        $crate::libfuzzer_sys::fuzz_target!(|bytes: &[u8]| {
            if let Err(law) = $crate::check($name, bytes) {
                panic!("{law}");
            }
        });
    };
}
