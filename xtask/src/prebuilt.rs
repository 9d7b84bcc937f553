//! `cargo xtask rocksdb`: one RocksDB per host, in xtask's cache, for the tests, the demo and other projects.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::{fs, io};

use anyhow::{Context, Result, bail, ensure};
use serde_json::json;

use crate::cargo::{CPP_PACKAGES, Invocation, Metadata, ROCKSDB_ENV, cache_dir};
use crate::progress::{RocksDb, Stage, bar};
use crate::{demo, setup};

/// The version that `librocksdb-sys` contains.
const VERSION: &str = "11.8.1";
pub(crate) const ARCHIVE: &str = "librocksdb.a";
/// The Cargo settings that link a library. `streams new` copies this file from [`directory`].
const CONFIG: &str = "config.toml";
const HEADER: &str = "# Links this host's prebuilt RocksDB. Delete this file to compile RocksDB instead.\n";

/// A RocksDB in the cache.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Prebuilt {
    /// The directory of a static library that was compiled on this host.
    Archive(PathBuf),
    /// The environment with conda-forge's shared library.
    Conda(PathBuf),
}

/// Returns the directory of the libraries in `cache`.
pub(crate) fn directory(cache: &Path) -> PathBuf {
    cache.join(format!("rocksdb-{VERSION}"))
}

/// Obtains the library, and writes the `.cargo/config.toml` of the project in `args`, if there is one.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let (flags, projects): (Vec<_>, Vec<_>) = args.iter().partition(|arg| arg.starts_with('-'));
    if flags.iter().any(|flag| *flag != "--from-source") || projects.len() > 1 {
        bail!("invalid arguments {args:?}; use `cargo xtask rocksdb [--from-source] [PROJECT]`");
    }
    let config = projects
        .first()
        .map(|project| config_of(Path::new(project)))
        .transpose()?;
    setup::ensure(setup::Needs::Cpp)?;
    let rocksdb = Prebuilt::obtain(!flags.is_empty())?;
    let config = config.unwrap_or_else(|| directory(&cache_dir()).join(CONFIG));
    replace(&config, rocksdb.config().as_bytes()).with_context(|| format!("cannot write {}", config.display()))?;
    println!("{} links RocksDB {VERSION}.", config.display());
    Ok(ExitCode::SUCCESS)
}

/// Makes the later calls of cargo link this host's prebuilt library, if that saves compiling one.
pub(crate) fn link_if_present() -> Result<()> {
    if std::env::var_os("ROCKSDB_LIB_DIR").is_none()
        && let Some(rocksdb) = Prebuilt::for_target(&Metadata::read()?.target_dir(), &cache_dir())
    {
        ROCKSDB_ENV.get_or_init(|| rocksdb.variables());
    }
    Ok(())
}

/// Returns the path of a project's Cargo settings, if writing them loses nothing.
fn config_of(project: &Path) -> Result<PathBuf> {
    let config = project.join(".cargo").join(CONFIG);
    ensure!(
        project.join("Cargo.toml").is_file() && !project.join("xtask/unity").exists(),
        "{} is not an application's Cargo project; pass the directory of its Cargo.toml",
        project.display()
    );
    let libraries = [
        Prebuilt::Archive(directory(&cache_dir())),
        Prebuilt::conda(&cache_dir()),
    ];
    // Earlier releases wrote only the first lines.
    let is_generated = |text: Vec<u8>| libraries.iter().any(|it| it.config().as_bytes().starts_with(&text));
    ensure!(
        !config.exists() || fs::read(&config).is_ok_and(is_generated),
        "{} has other settings; run `cargo xtask rocksdb`, and add the contents of the file that it prints",
        config.display()
    );
    Ok(config)
}

impl Prebuilt {
    /// Returns the library in `cache`. The archive is preferred, because it also links statically.
    pub(crate) fn find(cache: &Path) -> Option<Self> {
        [Self::Archive(directory(cache)), Self::conda(cache)]
            .into_iter()
            .find(Self::is_complete)
    }

    /// Returns the library that a target directory should link. One that has compiled RocksDB keeps it: setting `ROCKSDB_LIB_DIR`
    /// would discard it, and plain cargo would compile it again.
    fn for_target(target_dir: &Path, cache: &Path) -> Option<Self> {
        Self::find(cache).filter(|_| !RocksDb::new(target_dir).is_compiled())
    }

    /// Returns the first available of: the library in the cache or the target directory, conda-forge's, and a new build.
    pub(crate) fn obtain(from_source: bool) -> Result<Self> {
        let (cache, build) = (cache_dir(), RocksDb::new(&Metadata::read()?.target_dir()));
        let kept = || {
            let failed = || format!("cannot write to {}; set XDG_CACHE_HOME", cache.display());
            build.keep(&cache).with_context(failed)?;
            anyhow::Ok(Self::find(&cache).filter(|found| !from_source || matches!(found, Self::Archive(_))))
        };
        if let Some(found) = kept()? {
            return Ok(found);
        }
        if let Some(tool) = conda_tool().filter(|_| !from_source) {
            if let Err(error) = Self::download(&tool, &cache) {
                eprintln!("{error:#}. RocksDB is compiled from source instead.");
            }
        }
        if let Some(found) = kept()? {
            return Ok(found);
        }
        eprintln!("{}", RocksDb::ESTIMATE);
        bar::run("compiling RocksDB", &source_build(), |_| build.position())?;
        kept()?.context("the build of RocksDB left no archive; unset ROCKSDB_LIB_DIR")
    }

    fn conda(cache: &Path) -> Self {
        Self::Conda(directory(cache).join("conda"))
    }

    /// Installs conda-forge's library with `tool`, unless it is in `cache`.
    fn download(tool: &Path, cache: &Path) -> Result<Self> {
        let conda = Self::conda(cache);
        fs::create_dir_all(directory(cache))?;
        let lock = fs::File::create(directory(cache).join("conda.lock"))?;
        lock.lock()?;
        if conda.is_complete() {
            return Ok(conda);
        }
        // An interrupted installation may have left files.
        if conda.root().exists() {
            fs::remove_dir_all(conda.root())?;
        }
        let mut create = Command::new(tool);
        create.args([
            "create",
            "--yes",
            "--quiet",
            "--override-channels",
            "--channel",
            "conda-forge",
        ]);
        // The other variant replaces the process's allocator with jemalloc.
        let package = format!("rocksdb={VERSION}=*_default");
        create.arg("--prefix").arg(conda.root()).arg(package);
        bar::run("downloading RocksDB", &create, |_| (0, 1))?;
        ensure!(conda.library().is_file(), "{} installed no RocksDB", tool.display());
        replace(&conda.root().join(CONFIG), conda.config().as_bytes())?;
        Ok(conda)
    }

    fn root(&self) -> &Path {
        let (Self::Archive(root) | Self::Conda(root)) = self;
        root
    }

    fn library(&self) -> PathBuf {
        match self {
            Self::Archive(root) => root.join(ARCHIVE),
            Self::Conda(root) => root.join("lib/librocksdb.so"),
        }
    }

    fn is_complete(&self) -> bool {
        self.library().is_file() && (matches!(self, Self::Archive(_)) || self.root().join(CONFIG).is_file())
    }

    /// Returns the compiler flag with which a binary finds the shared library and the C++ runtime that it needs.
    fn rpath(&self) -> Option<String> {
        matches!(self, Self::Conda(_)).then(|| format!("-Clink-arg=-Wl,-rpath,{}/lib", self.root().display()))
    }

    /// Returns the Cargo settings that link this library. A JSON string is also a TOML string.
    fn config(&self) -> String {
        let library = self.library();
        let directory = json!(library.parent().unwrap_or(&library).to_string_lossy());
        let rest = match self.rpath() {
            Some(flag) => format!(
                "\n[target.'cfg(unix)']\nrustflags = [{0}]\n\n[build]\nrustdocflags = [{0}]",
                json!(flag)
            ),
            None => "ROCKSDB_STATIC = \"1\"".to_owned(),
        };
        format!("{HEADER}[env]\nROCKSDB_LIB_DIR = {directory}\n{rest}\n")
    }

    /// Returns the same settings as variables, which also reach the tests that call cargo.
    fn variables(&self) -> Vec<(&'static str, OsString)> {
        let library = self.library();
        let mut variables = vec![("ROCKSDB_LIB_DIR", library.parent().unwrap_or(&library).into())];
        match self.rpath() {
            // Doctests are linked with rustdoc's flags.
            Some(rpath) => variables.extend(["RUSTFLAGS", "RUSTDOCFLAGS"].map(|name| {
                let flags = std::env::var(name).map_or(rpath.clone(), |flags| format!("{flags} {rpath}"));
                (name, flags.into())
            })),
            None => variables.push(("ROCKSDB_STATIC", "1".into())),
        }
        variables
    }

    /// Makes this the library that `streams new` finds in `cache`.
    pub(crate) fn offer(&self, cache: &Path) -> io::Result<()> {
        replace(&directory(cache).join(CONFIG), self.config().as_bytes())
    }

    /// Adds the settings that link this library to a call.
    pub(crate) fn linked_by(&self, call: Invocation) -> Invocation {
        let call = call.args(["--config", &self.root().join(CONFIG).to_string_lossy()]);
        match std::env::var("RUSTFLAGS").ok().zip(self.rpath()) {
            // The variable overrides the file's flags.
            Some((flags, rpath)) => call.env("RUSTFLAGS", &format!("{flags} {rpath}")),
            None => call,
        }
    }
}

/// Returns the process that compiles RocksDB as the tests do. A call that names its profile links no prebuilt library.
fn source_build() -> Command {
    Invocation::new(["build", "--profile", "dev", "-p", CPP_PACKAGES[0]]).process()
}

/// Returns a program that installs conda packages. Only the Linux package of RocksDB is tested.
fn conda_tool() -> Option<PathBuf> {
    // A shell in which conda is initialized has a function instead of a program on the PATH.
    let named = ["MAMBA_EXE", "CONDA_EXE"].into_iter().flat_map(std::env::var);
    let mut names = ["micromamba", "mamba", "conda"]
        .map(str::to_owned)
        .into_iter()
        .chain(named);
    names
        .find_map(|name| setup::on_path(&name))
        .filter(|_| cfg!(target_os = "linux"))
}

/// Writes a file atomically, and creates its directory.
pub(crate) fn replace(path: &Path, contents: &[u8]) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    let partial = path.with_extension(std::process::id().to_string());
    fs::write(&partial, contents)?;
    fs::rename(partial, path)
}

/// Returns the nightly stage that runs the store's conformance and kill tests, and the demo, on conda-forge's library.
pub(crate) fn stage() -> Stage {
    let test = || {
        let tool = conda_tool().context("micromamba, mamba or conda is missing")?;
        let conda = Prebuilt::download(&tool, &cache_dir())?;
        let tests = Invocation::new(["test", "-p", "streams-state", "--lib", "--features", "conformance"]);
        demo::in_profile(tests, Some(&conda)).run()?;
        demo::run(demo::SAAS, Some(&conda), &[]).run()?;
        demo::run(demo::FLIGHTS, Some(&conda), &[]).run()
    };
    let name = "prebuilt-rocksdb";
    match conda_tool() {
        Some(_) => Stage::check(name, test),
        None => Stage::absent(name, "there is no micromamba, mamba or conda"),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    fn scratch(name: &str) -> io::Result<PathBuf> {
        let path = std::env::temp_dir().join(format!("xtask-{name}-{}", std::process::id()));
        fs::create_dir_all(&path).map(|()| path)
    }

    #[test]
    fn the_version_is_the_locked_one() -> Result<()> {
        let lock = fs::read_to_string(crate::cargo::root().join("Cargo.lock"))?;
        let package = lock.split("name = \"librocksdb-sys\"\n").nth(1);
        assert_eq!(
            package.and_then(|package| package.split(['+', '"']).nth(2)),
            Some(VERSION)
        );
        Ok(())
    }

    #[test]
    fn a_failed_download_is_repeated_and_an_archive_replaces_it() -> Result<()> {
        let cache = scratch("conda")?;
        let (tool, offered) = (cache.join("conda"), directory(&cache).join(CONFIG));
        let download = |code: u8| {
            let script = format!("#!/bin/sh\nmkdir \"$8\" \"$8/lib\" && : >\"$8/lib/librocksdb.so\" && exit {code}\n");
            fs::write(&tool, script)?;
            fs::set_permissions(&tool, fs::Permissions::from_mode(0o755))?;
            Prebuilt::download(&tool, &cache)
        };
        assert!(download(1).is_err());
        assert_eq!(Prebuilt::find(&cache), None);
        assert_eq!(Some(download(0)?), Prebuilt::find(&cache));
        RocksDb::new(&cache).keep(&cache)?;
        assert!(fs::read_to_string(&offered)?.contains("-rpath"));
        fs::write(directory(&cache).join(ARCHIVE), "")?;
        RocksDb::new(&cache).keep(&cache)?;
        assert!(fs::read_to_string(&offered)?.contains("ROCKSDB_STATIC"));
        Ok(fs::remove_dir_all(cache)?)
    }

    #[test]
    fn a_target_links_the_prebuilt_library_until_it_has_its_own() -> Result<()> {
        let folder = scratch("target")?;
        assert_eq!(Prebuilt::for_target(&folder, &folder), None);
        replace(&directory(&folder).join(ARCHIVE), b"")?;
        let variables = Prebuilt::for_target(&folder, &folder).map(|found| found.variables());
        let expected = [
            ("ROCKSDB_LIB_DIR", directory(&folder).into()),
            ("ROCKSDB_STATIC", "1".into()),
        ];
        assert_eq!(variables, Some(expected.into()));
        replace(&folder.join("debug/build/librocksdb-sys/0123/out").join(ARCHIVE), b"")?;
        assert_eq!(Prebuilt::for_target(&folder, &folder), None);
        Ok(fs::remove_dir_all(folder)?)
    }

    #[test]
    fn a_source_build_ignores_the_downloaded_library() {
        ROCKSDB_ENV.get_or_init(|| vec![("ROCKSDB_LIB_DIR", "/cache/conda/lib".into())]);
        let links = |command: Command| command.get_envs().any(|(name, _)| name == "ROCKSDB_LIB_DIR");
        assert!(links(Invocation::new(["build"]).process()));
        assert!(!links(source_build()));
    }

    #[test]
    fn doctests_find_the_shared_library() {
        let conda = Prebuilt::conda(Path::new("/cache"));
        let (variables, rpath) = (conda.variables(), conda.rpath().unwrap_or_default());
        let flags = variables.iter().find(|(name, _)| *name == "RUSTDOCFLAGS");
        assert!(flags.is_some_and(|(_, flags)| flags.to_string_lossy().ends_with("/conda/lib")));
        assert!(conda.config().contains(&format!("rustdocflags = [{rpath:?}]")));
    }

    #[test]
    fn only_generated_settings_of_an_application_are_overwritten() -> Result<()> {
        let project = scratch("project")?;
        assert!(config_of(&project).is_err() && config_of(crate::cargo::root()).is_err());
        fs::write(project.join("Cargo.toml"), "")?;
        let (config, generated) = (config_of(&project)?, Prebuilt::conda(&cache_dir()).config());
        replace(&config, generated.as_bytes())?;
        assert!(config_of(&project).is_ok());
        replace(&config, format!("{generated}[alias]\n").as_bytes())?;
        assert!(config_of(&project).is_err());
        Ok(fs::remove_dir_all(project)?)
    }
}
