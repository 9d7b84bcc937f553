//! Manifest rules that cargo-deny cannot express. The allowed dependencies between packages are in `deny.toml`.

use super::Finding;
use super::files::Text;
use crate::cargo::Metadata;

/// Libraries may use these only as dev-dependencies: they return typed errors and install no subscriber.
const NOT_IN_LIBRARIES: [&str; 3] = ["anyhow", "tracing-subscriber", "clap"];

/// Checks the manifests of all workspace members.
pub(crate) fn check(metadata: &Metadata, texts: &[Text]) -> Vec<Finding> {
    let packages = metadata.packages().into_iter();
    let manifests = texts.iter().filter(|text| text.path.ends_with("/Cargo.toml"));
    packages
        .flat_map(|package| application_dependencies(package.name(), &package.dependencies()))
        .chain(manifests.flat_map(|text| own_versions(&text.path, &text.text)))
        .collect()
}

/// Finds the `dependencies` (name and kind) of a library that only applications may have.
fn application_dependencies(package: &str, dependencies: &[(&str, &str)]) -> Vec<Finding> {
    let is_library = package.starts_with("streams-")
        && !matches!(
            package,
            "streams-app" | "streams-billing" | "streams-cli" | "streams-tests"
        );
    dependencies
        .iter()
        .filter(|(name, kind)| is_library && *kind == "normal" && NOT_IN_LIBRARIES.contains(name))
        .map(|(name, _)| Finding::new(package, 0, format!("a library may use {name} only as a dev-dependency")))
        .collect()
}

/// Finds dependencies that do not inherit their version from the workspace.
fn own_versions(path: &str, manifest: &str) -> Vec<Finding> {
    let mut inside = false;
    let mut findings = Vec::new();
    for (at, line) in manifest.lines().enumerate() {
        let line = line.trim();
        if line.starts_with('[') {
            inside = line.trim_end_matches(']').ends_with("dependencies");
        } else if inside && !line.is_empty() && !line.starts_with('#') && !inherits_workspace(line) {
            findings.push(Finding::new(
                path,
                at + 1,
                "versions belong in the root Cargo.toml; use `workspace = true`",
            ));
        }
    }
    findings
}

fn inherits_workspace(line: &str) -> bool {
    let squeezed: String = line.chars().filter(|c| !c.is_whitespace()).collect();
    // A path without a version is a member of this workspace.
    squeezed.contains("workspace=true") || (squeezed.contains("path=") && !squeezed.contains("version="))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn libraries_have_typed_errors() {
        assert_eq!(
            application_dependencies("streams-core", &[("anyhow", "normal")]).len(),
            1
        );
        assert!(application_dependencies("streams-core", &[("anyhow", "dev")]).is_empty());
    }

    #[test]
    fn versions_are_declared_in_the_root_manifest() {
        let good =
            "[dependencies]\na.workspace = true\nb = { workspace = true, optional = true }\n[features]\nc = []\n";
        let bad = "[package]\nversion = \"1\"\n[dev-dependencies]\n# why\na = \"1.0\"\n";
        assert!(own_versions("x/Cargo.toml", good).is_empty());
        let by_path = "[dependencies]\na = { path = \"a\" }\nb = { path = \"b\", version = \"1\" }\n";
        assert_eq!(own_versions("x/Cargo.toml", by_path).len(), 1);
        assert_eq!(
            own_versions("x/Cargo.toml", bad).first().map(|finding| finding.line),
            Some(5)
        );
    }
}
