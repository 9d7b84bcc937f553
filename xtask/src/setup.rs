//! `cargo xtask setup`: checks the build's prerequisites, and installs them or prints the command that does.

mod find;
mod platform;

use std::process::{Command, ExitCode};

use anyhow::{Context, Result, bail};

pub(crate) use self::find::on_path;
use self::platform::{Platform, advice, install, run};

/// The prerequisites that a command needs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Needs {
    /// Only Rust's own tools: the core without C++, lint without C++.
    Rust,
    /// The tools that compile RocksDB and librdkafka.
    Cpp,
    /// Also the tools that start Kafka, unless the environment specifies a Kafka.
    Broker,
    /// Also the JDK and Maven in any case, because tests run Kafka's Java programs.
    Everything,
}

/// A prerequisite of the build or the tests.
struct Tool {
    name: &'static str,
    why: &'static str,
    find: fn() -> Option<String>,
    /// Environment variables that specify a Kafka and so make this tool unnecessary for a broker. Empty for build tools.
    unless: &'static [&'static str],
    /// Package names: Debian, Fedora, Arch, Homebrew. An empty name means that there is nothing to install.
    packages: [&'static str; 4],
}

impl Tool {
    fn is_needed(&self, needs: Needs) -> bool {
        let is_told = |variable: &&str| std::env::var_os(variable).is_some_and(|value| !value.is_empty());
        match needs {
            Needs::Rust => false,
            Needs::Cpp => self.unless.is_empty(),
            Needs::Broker => !self.unless.iter().any(is_told),
            Needs::Everything => true,
        }
    }
}

const TOOLS: [Tool; 7] = [
    Tool {
        name: "C and C++ compiler",
        why: "compiles RocksDB and librdkafka",
        find: find::compiler,
        unless: &[],
        packages: ["g++", "gcc-c++", "gcc", ""],
    },
    Tool {
        name: "make",
        why: "builds librdkafka",
        find: || find::program("make"),
        unless: &[],
        packages: ["make", "make", "make", ""],
    },
    Tool {
        name: "pkg-config",
        why: "finds OpenSSL",
        find: || find::program("pkg-config"),
        unless: &[],
        packages: ["pkg-config", "pkgconf-pkg-config", "pkgconf", "pkgconf"],
    },
    Tool {
        name: "libclang",
        why: "generates RocksDB's bindings",
        find: find::libclang,
        unless: &[],
        packages: ["libclang-dev", "clang-devel", "clang", "llvm"],
    },
    Tool {
        name: "OpenSSL headers",
        why: "librdkafka's TLS",
        find: find::openssl,
        unless: &[],
        packages: ["libssl-dev", "openssl-devel", "openssl", "openssl@3"],
    },
    Tool {
        name: "JDK 25 or newer",
        why: "runs Kafka for the tests and the demo; JAVA_HOME can name one",
        find: find::jdk,
        unless: &["KAFKA_BOOTSTRAP"],
        packages: [
            "openjdk-25-jdk-headless",
            "java-25-openjdk-devel",
            "jdk25-openjdk",
            "openjdk@25",
        ],
    },
    Tool {
        name: "Maven 3.10 or newer",
        why: "fetches Kafka's jars once",
        find: find::maven,
        unless: &["KAFKA_BOOTSTRAP", "KAFKA_HOME"],
        packages: ["maven", "maven", "maven", "maven"],
    },
];

/// `cargo xtask setup`.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    if !args.is_empty() {
        bail!("`cargo xtask setup` takes no arguments");
    }
    ensure(Needs::Everything)?;
    for tool in &TOOLS {
        if let Some(found) = (tool.find)() {
            eprintln!("  found    {:19}  {found}", tool.name);
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Installs the missing tools if this host allows it, and otherwise fails with the command that installs them. Then
/// chooses the RocksDB that builds link.
pub(crate) fn ensure(needs: Needs) -> Result<()> {
    rust_components()?;
    let tools: Vec<&Tool> = TOOLS.iter().filter(|tool| tool.is_needed(needs)).collect();
    ensure_tools(&tools)?;
    if let Some(home) = find::jdk_home() {
        crate::cargo::JAVA_HOME.get_or_init(|| home);
    }
    match needs {
        Needs::Rust => Ok(()),
        _ => crate::prebuilt::link_if_present(),
    }
}

/// Finds or installs valgrind, which only tests need.
pub(crate) fn ensure_valgrind() -> Result<()> {
    const VALGRIND: Tool = Tool {
        name: "valgrind",
        why: "counts instructions and finds invalid memory access",
        find: || find::program("valgrind"),
        unless: &[],
        packages: ["valgrind", "valgrind", "valgrind", ""],
    };
    ensure_tools(&[&VALGRIND])
}

/// Finds or installs a Python that can create virtual environments, which only the stage `slow` needs.
pub(crate) fn ensure_python() -> Result<()> {
    const PYTHON: Tool = Tool {
        name: "Python with venv",
        why: "runs the Python clients that tests compare with",
        find: || {
            let output = Command::new("python3").args(["-c", "import ensurepip, venv"]).output();
            output.ok()?.status.success().then(|| "python3".to_owned())
        },
        unless: &[],
        packages: ["python3-venv", "python3", "python", "python"],
    };
    ensure_tools(&[&PYTHON])
}

fn ensure_tools(tools: &[&'static Tool]) -> Result<()> {
    let missing = report(tools);
    if missing.is_empty() {
        return Ok(());
    }
    let platform = Platform::here();
    let Some(installer) = platform.installer() else {
        bail!("{}", advice(&missing, platform))
    };
    install(&installer, &missing).with_context(|| advice(&missing, platform))?;
    let still = report(&missing);
    if !still.is_empty() {
        bail!("still missing after the installation\n{}", advice(&still, platform));
    }
    Ok(())
}

/// Prints and returns the tools that are missing.
fn report(tools: &[&'static Tool]) -> Vec<&'static Tool> {
    let missing: Vec<_> = tools.iter().copied().filter(|tool| (tool.find)().is_none()).collect();
    for tool in &missing {
        eprintln!("  missing  {:19}  ({})", tool.name, tool.why);
    }
    missing
}

/// rustfmt and clippy come with the toolchain, except with rustup's minimal profile.
fn rust_components() -> Result<()> {
    let missing: Vec<&str> = [("cargo-fmt", "rustfmt"), ("cargo-clippy", "clippy")]
        .into_iter()
        .filter(|(program, _)| find::program(program).is_none() && find::next_to_cargo(program).is_none())
        .map(|(_, component)| component)
        .collect();
    if missing.is_empty() {
        return Ok(());
    }
    let mut add = Command::new("rustup");
    add.args(["component", "add"]).args(&missing);
    run(&mut add).with_context(|| format!("{} missing: install them for this toolchain", missing.join(" and ")))
}
