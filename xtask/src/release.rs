//! Builds the released commits, to write their fixtures and upgrade from them (docs/compatibility.md).

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use anyhow::{Context, Result, ensure};

use crate::cargo::{self, Invocation, Metadata};
use crate::{setup, test};

/// A commit that counts as released.
struct Release {
    commit: &'static str,
    /// The patch version of its export; see [`with_patch_version`].
    patch: u32,
    /// The directories of `tests/examples` that are built against it. The second, if any, is a service that runs an `App`.
    examples: &'static [&'static str],
    /// The examples and commands that write its fixtures.
    writers: &'static [(&'static str, &'static str)],
}

const RELEASES: [Release; 7] = [
    Release {
        commit: "3f79804",
        patch: 999,
        examples: &["release"],
        writers: &[],
    },
    Release {
        commit: "cc7ad39a",
        patch: 998,
        examples: &["release", "release-metering"],
        writers: &[("release-metering", "write-fixtures")],
    },
    Release {
        commit: "c7a3ad34",
        patch: 997,
        examples: &["release", "release-billing"],
        writers: &[("release-billing", "write-fixtures")],
    },
    Release {
        commit: "92ef3085",
        patch: 996,
        examples: &["release", "release-billing"],
        writers: &[
            ("release-billing", "write-import"),
            ("release-billing", "write-fixtures"),
        ],
    },
    Release {
        commit: "bd0ac24a",
        patch: 995,
        examples: &["release", "release-billing", "release-operators"],
        writers: &[
            ("release-operators", "write-fixtures"),
            ("release-billing", "write-import"),
            ("release-billing", "write-recovery"),
        ],
    },
    Release {
        commit: "4ab159bd",
        patch: 994,
        examples: &["release", "release-billing", "release-drops", "release-operators"],
        writers: &[
            ("release-drops", "write-fixtures"),
            ("release-billing", "write-edition"),
        ],
    },
    Release {
        commit: "b2e8039a",
        patch: 993,
        examples: &["release", "release-billing", "release-revisions"],
        writers: &[
            ("release-revisions", "write-fixtures"),
            ("release-billing", "write-stamped"),
        ],
    },
];

/// Gives libc the same features in every release. With others, RocksDB would be compiled again.
const LIBC_FEATURES: &str = "\n[dev-dependencies.libc]\nversion = \"0.2\"\nfeatures = [\"extra_traits\"]\n";

/// Returns the release that the only argument names.
fn named(args: &[String]) -> Result<Release> {
    let commits = RELEASES.map(|release| release.commit).join(", ");
    let release = RELEASES.into_iter().find(|release| args == [release.commit]);
    release.with_context(|| format!("name one released commit: {commits}"))
}

/// `cargo xtask release-fixtures COMMIT`: rewrites a release's fixtures with its code.
pub(crate) fn write_fixtures(args: &[String]) -> Result<ExitCode> {
    let release = named(args)?;
    setup::ensure(setup::Needs::Everything)?;
    let (programs, fixtures) = (build(&release)?, cargo::root().join("tests/compatibility/fixtures"));
    let program = |example: &str| programs.join(format!("{example}-{}", release.commit));
    let Some(service) = release.examples.get(1).map(|example| program(example)) else {
        run(Command::new(program("release")).arg("write-fixtures").arg(fixtures))?;
        return Ok(ExitCode::SUCCESS);
    };
    let directory = fixtures.join(release.commit);
    for (example, command) in release.writers {
        run(Command::new(program(example)).arg(command).arg(&directory))?;
    }
    // Only the latest release's interface is promised.
    if RELEASES.last().is_some_and(|latest| latest.commit == release.commit) {
        let interface = fixtures.join("interface");
        run(Command::new(program("release"))
            .arg("write-interface")
            .args([&interface, &service]))?;
        let openapi = source(&release)?.join("streams-billing/src/api/openapi.json");
        fs::copy(openapi, interface.join("openapi.json"))?;
    }
    Ok(ExitCode::SUCCESS)
}

/// The nightly stage: kills each release under load and continues with the current code.
pub(crate) fn upgrade() -> Result<()> {
    let mut programs = PathBuf::new();
    for release in &RELEASES {
        programs = build(release)?;
    }
    let call = test::test_binary_call("crash")
        .args(["::upgrade::", "--", "--ignored", "--nocapture"])
        .env("RELEASE_PROGRAMS", &programs.display().to_string());
    call.run()
}

/// Returns the directory of a release's export.
fn source(release: &Release) -> Result<PathBuf> {
    Ok(Metadata::read()?
        .target_dir()
        .join(format!("release-{}", release.commit)))
}

/// Builds this checkout's examples against a release's libraries. Returns the directory with the programs, which are named
/// `EXAMPLE-COMMIT`.
fn build(release: &Release) -> Result<PathBuf> {
    let (target, source) = (Metadata::read()?.target_dir(), source(release)?);
    if !source.exists() {
        export(release, &source)?;
    }
    let manifest = source.join("Cargo.toml");
    let ours = fs::read_to_string(cargo::root().join("Cargo.toml"))?;
    write_if_changed(
        &manifest,
        with_profiles_of(&ours, &fs::read_to_string(&manifest)?)?.as_bytes(),
    )?;
    // The same packages, features, profiles and target directory for every release, so that they share one build of RocksDB.
    let mut call = Invocation::new(["build", "--workspace", "--exclude", "xtask", "--all-features"])
        .args(["--manifest-path", &manifest.display().to_string()])
        .args(["--target-dir", &target.display().to_string()])
        .env("CARGO_INCREMENTAL", "0");
    // Other examples include modules from this directory.
    let shared = "tests/examples/release-metering";
    copy_files(&cargo::root().join(shared), &source.join(shared))?;
    for example in release.examples {
        let name = format!("{example}-{}", release.commit);
        copy_files(
            &cargo::root().join("tests/examples").join(example),
            &source.join("tests/examples").join(&name),
        )?;
        call = call.args(["--example", &name]);
    }
    call.run()?;
    Ok(target.join("debug/examples"))
}

fn copy_files(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        write_if_changed(&to.join(entry.file_name()), &fs::read(entry.path())?)?;
    }
    Ok(())
}

/// An unchanged file keeps its modification time, so cargo does not compile it again.
fn write_if_changed(file: &Path, contents: &[u8]) -> Result<()> {
    if fs::read(file).ok().as_deref() != Some(contents) {
        fs::write(file, contents)?;
    }
    Ok(())
}

/// Replaces the profiles, which end a manifest, with those of `ours`.
fn with_profiles_of(ours: &str, manifest: &str) -> Result<String> {
    const START: &str = "\n[profile.";
    let found = manifest.split_once(START).zip(ours.split_once(START));
    let ((before, _), (_, profiles)) = found.context("a Cargo.toml has no profiles")?;
    Ok(format!("{before}{START}{profiles}"))
}

/// Writes the released sources to `directory`, which exists only once they are complete.
fn export(release: &Release, directory: &Path) -> Result<()> {
    let (partial, archive) = (directory.with_extension("partial"), directory.with_extension("tar"));
    fs::create_dir_all(&partial)?;
    let mut git = Command::new("git");
    git.current_dir(cargo::root())
        .args(["archive", release.commit, "-o"])
        .arg(&archive);
    run(&mut git).context("cannot export the release; in a shallow clone, run `git fetch --unshallow` first")?;
    run(Command::new("tar").arg("-xf").arg(&archive).arg("-C").arg(&partial))?;
    fs::remove_file(archive)?;
    let manifest = partial.join("Cargo.toml");
    fs::write(
        &manifest,
        with_patch_version(&fs::read_to_string(&manifest)?, release.patch)?,
    )?;
    let tests = partial.join("tests/Cargo.toml");
    fs::write(&tests, fs::read_to_string(&tests)? + LIBC_FEATURES)?;
    Ok(fs::rename(partial, directory)?)
}

/// Sets the workspace's patch version. Cargo identifies a workspace member by name, version and relative path,
/// so with equal versions each checkout could take the other's artifacts for its own.
fn with_patch_version(manifest: &str, patch: u32) -> Result<String> {
    const START: &str = "[workspace.package]\nversion = \"";
    let found = manifest.split_once(START);
    let found = found.and_then(|(before, rest)| Some((before, rest.split_once('"')?)));
    let (before, (version, after)) = found.context("the release's Cargo.toml has no workspace version")?;
    let (minor, _) = version.rsplit_once('.').context("the release's version has no dot")?;
    let after = after.replace(
        &format!("version = \"={version}\""),
        &format!("version = \"={minor}.{patch}\""),
    );
    Ok(format!("{before}{START}{minor}.{patch}\"{after}"))
}

fn run(command: &mut Command) -> Result<()> {
    let status = command.status().with_context(|| format!("cannot start {command:?}"))?;
    ensure!(status.success(), "{command:?} ended with {status}");
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_release_gets_a_distinct_version_and_its_dependencies_keep_theirs() -> Result<()> {
        let manifest =
            |version| format!("[workspace.package]\nversion = \"{version}\"\na = {{ version = \"0.1.0\" }}\n");
        assert_eq!(with_patch_version(&manifest("0.1.0"), 999)?, manifest("0.1.999"));
        let exact = |version| manifest(version) + &format!("b = {{ version = \"={version}\" }}\n");
        assert_eq!(with_patch_version(&exact("0.1.5"), 994)?, exact("0.1.994"));
        assert!(with_patch_version("[workspace]\n", 999).is_err());
        Ok(())
    }

    #[test]
    fn the_release_is_built_with_our_profiles() -> Result<()> {
        let ours = "new\n[profile.dev]\ndebug = 0\n[profile.demo]\n";
        let built = with_profiles_of(ours, "old\n[profile.dev]\nopt-level = 1\n[profile.release]\n")?;
        assert_eq!(built, ours.replace("new", "old"));
        Ok(())
    }
}
