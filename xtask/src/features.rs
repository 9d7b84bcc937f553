//! Cargo features: which of them need C++, and the check that each one compiles alone.

use crate::cargo::{Invocation, LIBRARIES, Metadata};

/// Returns one call of clippy for each feature of each library, and one without features.
pub(crate) fn checks(metadata: &Metadata, with_cpp: bool) -> Vec<Invocation> {
    let mut calls = Vec::new();
    for name in LIBRARIES {
        let Some(package) = metadata.package(name) else {
            continue;
        };
        let bare = Invocation::new(["clippy", "-p", name, "--no-default-features"]);
        if !with_cpp {
            calls.push(strict(bare.clone()));
        }
        for (feature, _) in package.features() {
            if feature != "default" && needs_cpp(metadata, name, feature) == with_cpp {
                calls.push(strict(bare.clone().args(["--features", feature])));
            }
        }
    }
    calls
}

fn strict(call: Invocation) -> Invocation {
    call.args(["--", "-D", "warnings"])
}

/// Returns whether a library's feature enables RocksDB or librdkafka, directly or through other features.
fn needs_cpp(metadata: &Metadata, package: &str, feature: &str) -> bool {
    let features = metadata
        .package(package)
        .map(|found| found.features())
        .unwrap_or_default();
    let switched = features
        .into_iter()
        .find(|(name, _)| *name == feature)
        .map(|(_, values)| values);
    switched
        .unwrap_or_default()
        .into_iter()
        .any(|value| match value.strip_prefix("dep:") {
            Some(dependency) => matches!(dependency, "rocksdb" | "streams-core-client"),
            None => match value.split_once('/') {
                Some((other, inner)) => needs_cpp(metadata, other.trim_end_matches('?'), inner),
                None => needs_cpp(metadata, package, value),
            },
        })
}

#[cfg(test)]
mod tests;
