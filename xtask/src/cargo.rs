//! Builds every call of cargo, so that all of them compile the C++ with the same flags.

mod filters;
mod guarded;
mod metadata;
mod unity;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitStatus};
use std::sync::OnceLock;

use anyhow::{Context, Result};

pub(crate) use self::guarded::logged;
pub(crate) use self::metadata::{Metadata, Package};

/// The libraries that build without C++ when their default features are off.
pub(crate) const LIBRARIES: [&str; 8] = [
    "streams-state",
    "streams-core-record",
    "streams-core-group",
    "streams-core-engine",
    "streams-core-tools",
    "streams-core",
    "streams-dsl",
    "streams-metering",
];

/// The packages that compile C or C++, in the order in which cargo needs them.
pub(crate) const CPP_PACKAGES: [&str; 2] = ["librocksdb-sys", "rdkafka-sys"];

/// The variables that make the dev profile link a prebuilt RocksDB. They are not set if it compiles RocksDB.
pub(crate) static ROCKSDB_ENV: OnceLock<Vec<(&str, OsString)>> = OnceLock::new();

/// The JDK for the testkit and for Maven. The `java` on the PATH can be a stub or too old.
pub(crate) static JAVA_HOME: OnceLock<PathBuf> = OnceLock::new();

/// The niceness of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Priority {
    Normal = 0,
    /// On a busy Linux host, a third of a normal thread's CPU time. Niceness 19 would leave it a seventieth.
    Low = 5,
}

/// One call of cargo: subcommand, arguments, environment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Invocation {
    args: Vec<String>,
    env: Vec<(String, String)>,
}

impl Invocation {
    /// Creates a call of `cargo SUBCOMMAND ARGS`.
    pub(crate) fn new<I, S>(args: I) -> Self
    where
        I: IntoIterator<Item = S>,
        S: Into<String>,
    {
        Self {
            args: args.into_iter().map(Into::into).collect(),
            env: Vec::new(),
        }
    }

    /// Adds an environment variable.
    pub(crate) fn env(mut self, key: &str, value: &str) -> Self {
        self.env.push((key.to_owned(), value.to_owned()));
        self
    }

    /// Appends arguments.
    pub(crate) fn args<I, S>(mut self, args: I) -> Self
    where
        I: IntoIterator<Item = S>,
        S: Into<String>,
    {
        self.args.extend(args.into_iter().map(Into::into));
        self
    }

    /// Returns the arguments, starting with the subcommand.
    #[cfg(test)]
    pub(crate) fn arguments(&self) -> &[String] {
        &self.args
    }

    /// Returns the call as a shell command.
    pub(crate) fn shown(&self) -> String {
        let mut words: Vec<String> = self
            .env
            .iter()
            .map(|(key, value)| format!("{key}={}", quoted(value)))
            .collect();
        words.push("cargo".to_owned());
        words.extend(self.args.iter().map(|arg| quoted(arg)));
        words.join(" ")
    }

    /// Returns the process to start in the workspace root.
    pub(crate) fn process(&self) -> Command {
        self.appended_to(Command::new(program()))
    }

    /// Returns `command` with this call's arguments and environment, to start in the workspace root.
    pub(crate) fn appended_to(&self, mut command: Command) -> Command {
        command.current_dir(root()).args(&self.args);
        // `cargo run` sets these for xtask itself. The build script of `ring` watches them, so inheriting them would compile
        // it and its dependents again after every plain call of cargo.
        let is_of_xtask = |key: &OsString| {
            let key = key.to_string_lossy();
            key.starts_with("CARGO_PKG_") || key.starts_with("CARGO_MANIFEST_")
        };
        for key in std::env::vars_os().map(|(key, _)| key).filter(is_of_xtask) {
            command.env_remove(key);
        }
        // A call that names a profile chooses its library itself.
        if let Some(rocksdb) = ROCKSDB_ENV.get().filter(|_| !self.has("--profile")) {
            command.envs(rocksdb.iter().cloned());
        }
        command.envs(JAVA_HOME.get().map(|home| ("JAVA_HOME", home)));
        command.envs(self.env.iter().map(|(key, value)| (key, value)));
        unity::apply(&mut command);
        command
    }

    /// Runs the call. None of its processes outlives xtask. A test filter that selects no test is an error.
    pub(crate) fn status(&self) -> Result<ExitStatus> {
        self.status_of(&self.process())
    }

    fn status_of(&self, process: &Command) -> Result<ExitStatus> {
        let status = guarded::status(process).with_context(|| format!("cannot start `{}`", self.shown()))?;
        if status.success() {
            filters::check(self)?;
        }
        Ok(status)
    }

    /// Like [`status`](Self::status), but returns an error if the call fails.
    pub(crate) fn run(&self) -> Result<()> {
        let status = self.status()?;
        anyhow::ensure!(status.success(), "`{}` ended with {status}", self.shown());
        Ok(())
    }

    /// Like [`status`](Self::status), but writes both outputs to the file `log`, without colors.
    pub(crate) fn status_logged(&self, log: &Path, priority: Priority) -> Result<ExitStatus> {
        let mut shell = Command::new("sh");
        shell
            .env("CARGO_TERM_COLOR", "never")
            .args(["-c", &format!(r#"exec nice -n {} "$@" >"$0" 2>&1"#, priority as u8)])
            .arg(log)
            .arg(program());
        self.status_of(&self.appended_to(shell))
    }

    /// Returns whether this call compiles C++. Only xtask and selections without default features do not.
    pub(crate) fn needs_cpp(&self) -> bool {
        let builds = self
            .args
            .first()
            .is_some_and(|sub| !matches!(sub.as_str(), "fmt" | "deny" | "metadata" | "tree"));
        let only_xtask = self.packages() == ["xtask"];
        let plain = self.has("--no-default-features") && !self.features().iter().any(|feature| is_cpp_feature(feature));
        builds && !only_xtask && !plain
    }

    /// Returns the packages chosen with `-p`; none means the whole workspace.
    pub(crate) fn packages(&self) -> Vec<&str> {
        self.values_of("-p")
    }

    /// Returns the features chosen with `--features`.
    pub(crate) fn features(&self) -> Vec<&str> {
        self.values_of("--features")
            .into_iter()
            .flat_map(|list| list.split(','))
            .collect()
    }

    /// Returns whether `flag` precedes the `--` that ends cargo's own arguments.
    pub(crate) fn has(&self, flag: &str) -> bool {
        self.own_args().any(|arg| arg == flag)
    }

    /// Returns the values of an option that is written as two words.
    pub(crate) fn values_of(&self, option: &str) -> Vec<&str> {
        let own: Vec<&str> = self.own_args().collect();
        own.iter()
            .zip(own.iter().skip(1))
            .filter(|(name, _)| **name == option)
            .map(|(_, value)| *value)
            .collect()
    }

    fn own_args(&self) -> impl Iterator<Item = &str> {
        self.args.iter().map(String::as_str).take_while(|arg| *arg != "--")
    }
}

fn is_cpp_feature(feature: &str) -> bool {
    matches!(feature.rsplit('/').next(), Some("kafka" | "rocksdb" | "default"))
}

/// Returns the arguments that optimize these workspace packages. The C++ packages keep their profile.
pub(crate) fn optimized(packages: &[&str]) -> Vec<String> {
    let each =
        |name| ["opt-level=3", "codegen-units=16"].map(|setting| format!("profile.dev.package.{name}.{setting}"));
    let settings = packages.iter().flat_map(each);
    settings.flat_map(|setting| ["--config".to_owned(), setting]).collect()
}

/// Quotes a word for the shell.
pub(crate) fn quoted(word: &str) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "-_./=:,@+".contains(c);
    if !word.is_empty() && word.chars().all(plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

/// Returns the cargo that started xtask, so that `cargo +toolchain xtask` stays on its toolchain.
pub(crate) fn program() -> OsString {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}

/// Returns the workspace root. It is found at run time, because checkouts that share a target directory also share the
/// compiled xtask, so a compile-time path may belong to another checkout.
pub(crate) fn root() -> &'static Path {
    static ROOT: OnceLock<PathBuf> = OnceLock::new();
    ROOT.get_or_init(|| {
        // Cargo sets this variable. Without cargo, the current directory must be in the checkout.
        let told = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
        let here = std::env::current_dir().ok();
        let found = [told, here]
            .into_iter()
            .flatten()
            .find_map(|start| checkout_around(&start));
        found.unwrap_or_else(|| PathBuf::from("."))
    })
}

/// Returns the nearest ancestor of `start` that is a checkout of this project.
fn checkout_around(start: &Path) -> Option<PathBuf> {
    let is_checkout = |folder: &&Path| {
        ["Cargo.toml", "xtask/Cargo.toml", "streams-dsl/Cargo.toml"]
            .iter()
            .all(|file| folder.join(file).is_file())
    };
    start.ancestors().find(is_checkout).map(Path::to_owned)
}

/// Returns the directory of xtask's tools and the prebuilt RocksDB.
pub(crate) fn cache_dir() -> PathBuf {
    let given = std::env::var_os("XDG_CACHE_HOME")
        .filter(|path| !path.is_empty())
        .map(PathBuf::from);
    let home = || PathBuf::from(std::env::var_os("HOME").unwrap_or_else(|| "/tmp".into())).join(".cache");
    given.unwrap_or_else(home).join("kafka-streams-rust")
}

/// Runs a call and returns its standard output.
pub(crate) fn output(call: &Invocation) -> Result<String> {
    let done = call
        .process()
        .output()
        .with_context(|| format!("cannot start `{}`", call.shown()))?;
    if !done.status.success() {
        anyhow::bail!(
            "`{}` failed: {}",
            call.shown(),
            String::from_utf8_lossy(&done.stderr).trim()
        );
    }
    String::from_utf8(done.stdout).with_context(|| format!("`{}` printed no UTF-8", call.shown()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selection_without_default_features_needs_no_cpp() {
        let core = Invocation::new(["test", "-p", "streams-core", "--no-default-features"]);
        assert!(!core.needs_cpp());
        assert!(
            core.clone()
                .args(["--features", "test-hooks,streams-state/rocksdb"])
                .needs_cpp()
        );
        assert!(Invocation::new(["test", "-p", "streams-core"]).needs_cpp());
        assert!(Invocation::new(["doc", "--workspace"]).needs_cpp());
        assert!(!Invocation::new(["fmt", "--check"]).needs_cpp());
    }

    #[test]
    fn arguments_after_the_double_dash_are_not_cargos() {
        let call = Invocation::new(["clippy", "-p", "xtask", "--", "-p", "other", "--release"]);
        assert_eq!(call.packages(), ["xtask"]);
        assert!(!call.has("--release"));
    }

    #[test]
    fn a_shown_call_can_be_pasted_into_a_shell() {
        let call = Invocation::new(["doc", "--no-deps"]).env("RUSTDOCFLAGS", "-D warnings");
        assert_eq!(call.shown(), "RUSTDOCFLAGS='-D warnings' cargo doc --no-deps");
    }

    #[test]
    fn checkout_is_located_at_run_time() -> Result<()> {
        let told = std::env::var("CARGO_MANIFEST_DIR")?;
        assert_eq!(Some(root()), Path::new(&told).parent());
        let other = std::env::temp_dir().join(format!("xtask-checkout-{}", std::process::id()));
        let inside = other.join("streams-dsl/src/kstream");
        std::fs::create_dir_all(&inside)?;
        std::fs::create_dir_all(other.join("xtask"))?;
        for file in ["Cargo.toml", "xtask/Cargo.toml", "streams-dsl/Cargo.toml"] {
            assert_eq!(checkout_around(&inside), None, "without {file}");
            std::fs::write(other.join(file), "")?;
        }
        assert_eq!(checkout_around(&inside), Some(other.clone()));
        std::fs::remove_dir_all(other)?;
        Ok(())
    }
}
