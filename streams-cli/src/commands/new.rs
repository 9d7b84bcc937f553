//! `streams new`: creates a service from the files in `templates`.

use std::io;
use std::path::{Path, PathBuf};

use serde_json::json;

use crate::report::{Failure, Report};

/// Creates a service with a topology, tests, a Dockerfile, a Compose file and Kubernetes manifests
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  streams new billing && cd billing && cargo test")]
pub(crate) struct Args {
    /// The name of the package, the binary, the application and its Kubernetes objects
    name: String,
    /// The directory to create [default: NAME]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Depend on this checkout of the library [default: the one that this command was built from]
    #[arg(long, value_name = "DIR", conflicts_with = "git")]
    library: Option<PathBuf>,
    /// Depend on the library in this git repository
    #[arg(long, value_name = "URL")]
    git: Option<String>,
}

/// The version of `librocksdb-sys`, and the version of RocksDB that it contains.
const ROCKSDB_SYS: &str = "0.19.0";
const ROCKSDB: &str = "11.8.1";
/// Kubernetes appends 11 characters to a StatefulSet's name in a label of at most 63.
const MAX_NAME_LENGTH: usize = 52;
/// Cargo's own directories, Rust's built-in crates, and the service's other targets and dependencies.
const RESERVED: &str = "build deps examples incremental alloc core std test proc-macro service serde tempfile \
                        librocksdb-sys archives";

macro_rules! templates {
    ($($path:literal: $template:literal,)*) => {
        &[$(($path, include_str!(concat!("../../templates/", $template, ".in")))),*]
    };
}

const FILES: &[(&str, &str)] = templates! {
    "Cargo.toml": "Cargo.toml",
    "README.md": "README.md",
    "src/lib.rs": "lib.rs",
    "src/main.rs": "main.rs",
    "tests/topology.rs": "topology-test.rs",
    "tests/crash.rs": "crash-test.rs",
    "topology.lock": "topology.lock",
    "service.properties": "service.properties",
    "usage.jsonl": "usage.jsonl",
    "build-static.sh": "build-static.sh",
    "Dockerfile": "Dockerfile",
    "compose.yaml": "compose.yaml",
    "kubernetes.yaml": "kubernetes.yaml",
    ".gitignore": "gitignore",
    ".dockerignore": "dockerignore",
};

pub(crate) fn run(args: &Args) -> Result<Report, Failure> {
    check_name(&args.name)?;
    let mut values = match &args.git {
        Some(url) => from_git(url)?,
        None => from_checkout(args.library.as_deref())?,
    };
    values.extend([("NAME", args.name.clone()), ("ROCKSDB_SYS", ROCKSDB_SYS.to_owned())]);
    let fill = |template: &str| {
        let replace = |text: String, (key, value): &(&str, String)| text.replace(&format!("@{key}@"), value);
        values.iter().fold(template.to_owned(), replace)
    };
    let mut files: Vec<(&str, String)> = FILES.iter().map(|(path, template)| (*path, fill(template))).collect();
    let (rocksdb, config) = prebuilt_rocksdb().unzip();
    files.extend(config.map(|config| (".cargo/config.toml", config)));

    let directory = args.dir.clone().unwrap_or_else(|| PathBuf::from(&args.name));
    let shown = directory.display();
    create(&directory, &files).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => Failure::of(format!("{shown} already exists; choose another name or --dir")),
        _ => Failure::of(format!("cannot create {shown}: {error}")),
    })?;
    let note = match &rocksdb {
        Some(directory) => format!("It links the RocksDB in {directory}."),
        None => "Its first build compiles RocksDB, which takes up to 25 CPU-minutes. To avoid that, run `cargo xtask \
                 rocksdb PROJECT` in the library's checkout."
            .to_owned(),
    };
    let paths: Vec<&str> = files.iter().map(|(path, _)| *path).collect();
    Ok(Report {
        text: format!("Created {shown}. {note}\nNext: cd {shown} && cargo test"),
        json: json!({ "directory": shown.to_string(), "files": paths, "rocksdb": rocksdb }),
        is_fine: true,
    })
}

fn check_name(name: &str) -> Result<(), Failure> {
    let is_valid = name.len() <= MAX_NAME_LENGTH
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && !name.ends_with('-')
        && name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-'));
    if !is_valid {
        return Err(Failure::of(format!(
            "invalid name {name:?}: use at most {MAX_NAME_LENGTH} lowercase letters, digits and hyphens, starting with \
             a letter and not ending with a hyphen; --dir sets the directory"
        )));
    }
    if name.starts_with("streams-") || RESERVED.split(' ').any(|reserved| reserved == name) {
        return Err(Failure::of(format!(
            "the name {name:?} is reserved by Cargo or a dependency; choose another one"
        )));
    }
    Ok(())
}

/// The values of the placeholders in the templates.
type Values = Vec<(&'static str, String)>;

fn from_git(url: &str) -> Result<Values, Failure> {
    if !url.contains("://") {
        return Err(Failure::of(format!(
            "invalid git URL {url:?}: Cargo needs a scheme, such as https://, ssh:// or file://"
        )));
    }
    let source = format!("git = {}", quoted(url));
    Ok(vec![
        ("APP", source.clone()),
        ("TESTKIT", source),
        ("COPY_LIBRARY", String::new()),
        ("LIBRARY_CONTEXT", String::new()),
    ])
}

fn from_checkout(given: Option<&Path>) -> Result<Values, Failure> {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
    let root = given.or(own).and_then(|root| root.canonicalize().ok());
    let root = root.filter(|root| root.join("streams-app/Cargo.toml").is_file());
    let Some(root) = root.as_deref().and_then(Path::to_str) else {
        let place = given.map_or_else(String::new, |given| format!(" in {}", given.display()));
        return Err(Failure::of(format!(
            "found no checkout of the library{place}; pass --library DIR or --git URL"
        )));
    };
    let path = |package: &str| format!("path = {}", quoted(&format!("{root}/{package}")));
    let copy = format!(
        "# Cargo.toml refers to a checkout of the library, which compose.yaml passes as the build context `library`.\n\
         # hadolint ignore=DL3022\nCOPY --from=library [\".\", {}]\n",
        quoted(&format!("{root}/"))
    );
    let context = format!("\n      additional_contexts:\n        library: {}", quoted(root));
    Ok(vec![
        ("APP", path("streams-app")),
        ("TESTKIT", path("streams-testkit")),
        ("COPY_LIBRARY", copy),
        ("LIBRARY_CONTEXT", context),
    ])
}

/// Quotes a string as JSON, which TOML, YAML and Dockerfiles also accept.
fn quoted(text: &str) -> String {
    json!(text).to_string()
}

/// Returns the directory in which `cargo xtask` has left a RocksDB, and the Cargo settings that link it.
fn prebuilt_rocksdb() -> Option<(String, String)> {
    let variable = |name| std::env::var(name).ok().filter(|path| Path::new(path).is_absolute());
    let cache = variable("XDG_CACHE_HOME").or_else(|| Some(variable("HOME")? + "/.cache"))?;
    let directory = format!("{cache}/kafka-streams-rust/rocksdb-{ROCKSDB}");
    let config = std::fs::read_to_string(format!("{directory}/config.toml")).ok()?;
    Some((directory, config))
}

/// Creates the directory with all files, or leaves nothing behind.
fn create(directory: &Path, files: &[(&str, String)]) -> io::Result<()> {
    std::fs::create_dir(directory)?;
    let written = files.iter().try_for_each(|(path, text)| {
        let path = directory.join(path);
        path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        std::fs::write(path, text)
    });
    written.inspect_err(|_| drop(std::fs::remove_dir_all(directory)))
}
