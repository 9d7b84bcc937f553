//! `streams new`: creates a service from the files in `templates`.
//!
//! xtask includes this file as `cargo xtask new`, which needs no C++. So it must use nothing else of this crate.

use std::io;
#[cfg(unix)]
use std::os::unix::fs::{PermissionsExt, symlink};
#[cfg(windows)]
use std::os::windows::fs::symlink_dir as symlink;
use std::path::{Path, PathBuf};

use serde_json::json;

/// Creates a service with a topology, tests, a Dockerfile, a Compose file and Kubernetes manifests
#[derive(Debug, clap::Args)]
#[command(after_help = "Example:\n  streams new billing --metering && cd billing && cargo test")]
pub(crate) struct Args {
    /// The name of the package, the binary, the application and its Kubernetes objects
    name: String,
    /// The directory to create [default: NAME]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Generate a billing service, as in the tutorial, instead of one that keeps running and hourly totals
    #[arg(long)]
    metering: bool,
    /// Depend on this checkout of the library [default: a link to the one that this command was built from]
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

/// The link to the library's checkout, and the file with the token. Git ignores both.
const LINK: &str = "library";
const SECRETS: &str = ".env";

/// Paths with their text.
type Templates = &'static [(&'static str, &'static str)];

macro_rules! templates {
    ($($path:literal: $template:literal,)*) => {
        &[$(($path, include_str!(concat!("../../templates/", $template, ".in")))),*]
    };
}

const FILES: Templates = templates! {
    "Cargo.toml": "Cargo.toml",
    "README.md": "README.md",
    "src/main.rs": "main.rs",
    "service.properties": "service.properties",
    "build-static.sh": "build-static.sh",
    "Dockerfile": "Dockerfile",
    "compose.yaml": "compose.yaml",
    "kubernetes.yaml": "kubernetes.yaml",
    ".gitignore": "gitignore",
    ".dockerignore": "dockerignore",
};

/// What a generated service does.
struct Kind {
    files: Templates,
    libraries: &'static [&'static str],
    values: [(&'static str, &'static str); 5],
}

const TOTALS: Kind = Kind {
    files: templates! {
        "src/lib.rs": "lib.rs",
        "tests/topology.rs": "topology-test.rs",
        "tests/crash.rs": "crash-test.rs",
        "topology.lock": "topology.lock",
        "usage.jsonl": "usage.jsonl",
    },
    libraries: &["streams-app"],
    values: [
        (
            "ABOUT",
            "Sums the events in the topic `usage` by customer, exactly once, and writes `totals`, hourly `invoices` and `corrections`.",
        ),
        ("EVENTS", "--events usage=usage.jsonl --key-field customer"),
        ("PAGES", "the status page (`/status`) and queries"),
        ("SENDING", ""),
        (
            "TOPICS",
            "create --topic usage --config retention.ms=-1 --config message.timestamp.type=LogAppendTime;\n        for topic in totals invoices corrections; do create --topic $$topic; done",
        ),
    ],
};

const METERING: Kind = Kind {
    files: templates! {
        "src/lib.rs": "metering/lib.rs",
        "tests/topology.rs": "metering/topology-test.rs",
        "tests/crash.rs": "metering/crash-test.rs",
        "topology.lock": "metering/topology.lock",
        "accounts.jsonl": "metering/accounts.jsonl",
        "usage.jsonl": "metering/usage.jsonl",
    },
    libraries: &["streams-app", "streams-billing", "streams-metering"],
    values: [
        (
            "ABOUT",
            "Bills the events in the topic `usage` by the subscriptions in `accounts`, and writes `statements`.",
        ),
        (
            "EVENTS",
            "--events accounts=accounts.jsonl --events usage=usage.jsonl --close",
        ),
        (
            "PAGES",
            "the status page (`/status`), the customer page (`/billing`) and the API",
        ),
        ("SENDING", include_str!("../../templates/metering/sending.md.in")),
        (
            "TOPICS",
            "for topic in usage accounts; do\n        create --topic $$topic --config retention.ms=-1 --config \
             message.timestamp.type=LogAppendTime; done;\n        for topic in statements alerts rejects conflicts; do create \
             --topic $$topic --config retention.ms=-1; done",
        ),
    ],
};

/// Returns the report as text and as JSON.
pub(crate) fn run(args: &Args) -> Result<(String, serde_json::Value), String> {
    check_name(&args.name)?;
    let kind = if args.metering { METERING } else { TOTALS };
    let (mut values, link) = match &args.git {
        Some(url) => (from_git(url, &kind)?, None),
        None => from_checkout(args.library.as_deref(), &kind)?,
    };
    values.extend([("NAME", args.name.clone()), ("ROCKSDB_SYS", ROCKSDB_SYS.to_owned())]);
    values.extend(kind.values.map(|(key, value)| (key, value.to_owned())));
    let fill = |template: &str| {
        let replace = |text: String, (key, value): &(&str, String)| text.replace(&format!("@{key}@"), value);
        values.iter().fold(template.to_owned(), replace)
    };
    let templates = FILES.iter().chain(kind.files);
    let mut files: Vec<(&str, String)> = templates.map(|(path, template)| (*path, fill(template))).collect();
    files.push((SECRETS, format!("INSTANCE_TOKEN={}\n", uuid::Uuid::new_v4().simple())));
    let (rocksdb, config) = prebuilt_rocksdb().unzip();
    files.extend(config.map(|config| (".cargo/config.toml", config)));

    let directory = args.dir.clone().unwrap_or_else(|| PathBuf::from(&args.name));
    let shown = directory.display();
    create(&directory, &files, link).map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => format!("{shown} already exists; choose another name or --dir"),
        _ => format!("cannot create {shown}: {error}"),
    })?;
    let note = match &rocksdb {
        Some(directory) => format!("It links the RocksDB in {directory}."),
        None => "Its first build compiles RocksDB, which takes up to 25 CPU-minutes. To avoid that, run `cargo xtask \
                 rocksdb PROJECT` in the library's checkout."
            .to_owned(),
    };
    let paths: Vec<&str> = files.iter().map(|(path, _)| *path).collect();
    Ok((
        format!("Created {shown}. {note}\nNext: cd {shown} && cargo test"),
        json!({ "directory": shown.to_string(), "files": paths, "rocksdb": rocksdb }),
    ))
}

fn check_name(name: &str) -> Result<(), String> {
    let is_valid = name.len() <= MAX_NAME_LENGTH
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && !name.ends_with('-')
        && name.chars().all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-'));
    if !is_valid {
        return Err(format!(
            "invalid name {name:?}: use at most {MAX_NAME_LENGTH} lowercase letters, digits and hyphens, starting with \
             a letter and not ending with a hyphen; --dir sets the directory"
        ));
    }
    if name.starts_with("streams-") || RESERVED.split(' ').any(|reserved| reserved == name) {
        return Err(format!(
            "the name {name:?} is reserved by Cargo or a dependency; choose another one"
        ));
    }
    Ok(())
}

/// The values of the placeholders in the templates.
type Values = Vec<(&'static str, String)>;

/// Returns the lines of Cargo.toml, given where each package is.
fn dependencies(kind: &Kind, source: impl Fn(&str) -> String) -> Values {
    let line = |package: &&str| format!("{package} = {{ {} }}\n", source(package));
    let testkit = source("streams-testkit");
    vec![
        ("LIBRARIES", kind.libraries.iter().map(line).collect()),
        (
            "TESTKIT",
            format!("streams-testkit = {{ {testkit}, features = [\"simulate\"] }}\n"),
        ),
    ]
}

fn from_git(url: &str, kind: &Kind) -> Result<Values, String> {
    if !url.contains("://") {
        return Err(format!(
            "invalid git URL {url:?}: Cargo needs a scheme, such as https://, ssh:// or file://"
        ));
    }
    let mut values = dependencies(kind, |_| format!("git = {}", quoted(url)));
    values.extend(["COPY_LIBRARY", "LIBRARY_CONTEXT", "LINK"].map(|key| (key, String::new())));
    Ok(values)
}

/// Unless a checkout is `given`, the files refer to it by a link, whose target is also returned.
fn from_checkout(given: Option<&Path>, kind: &Kind) -> Result<(Values, Option<PathBuf>), String> {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).parent();
    let checkout = given.or(own).and_then(|root| root.canonicalize().ok());
    let checkout = checkout.filter(|root| root.join("streams-app/Cargo.toml").is_file());
    let Some(root) = checkout.as_deref().and_then(Path::to_str) else {
        let place = given.map_or_else(String::new, |given| format!(" in {}", given.display()));
        return Err(format!(
            "found no checkout of the library{place}; pass --library DIR or --git URL"
        ));
    };
    let (root, note) = match given {
        Some(_) => (root, ""),
        None => (
            LINK,
            "\nIt also ignores `library`, a link to a checkout of the library. In a clone, run `ln -s CHECKOUT library`.",
        ),
    };
    let mut values = dependencies(kind, |package| {
        format!("path = {}", quoted(&format!("{root}/{package}")))
    });
    let copy = format!(
        "# Cargo.toml refers to a checkout of the library, which compose.yaml passes as the build context `library`.\n\
         # hadolint ignore=DL3022\nCOPY --from=library [\".\", {}]\n",
        quoted(&format!("{root}/"))
    );
    let context = Path::new(".").join(root).display().to_string();
    let context = format!("\n      additional_contexts:\n        library: {}", quoted(&context));
    values.extend([
        ("COPY_LIBRARY", copy),
        ("LIBRARY_CONTEXT", context),
        ("LINK", note.to_owned()),
    ]);
    Ok((values, checkout.filter(|_| given.is_none())))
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
fn create(directory: &Path, files: &[(&str, String)], link: Option<PathBuf>) -> io::Result<()> {
    std::fs::create_dir(directory)?;
    let written = files.iter().try_for_each(|(path, text)| {
        let path = directory.join(path);
        path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        std::fs::write(path, text)
    });
    #[cfg(unix)]
    let written =
        written.and_then(|()| std::fs::set_permissions(directory.join(SECRETS), PermissionsExt::from_mode(0o600)));
    let written = written.and_then(|()| link.map_or(Ok(()), |checkout| symlink(checkout, directory.join(LINK))));
    written.inspect_err(|_| drop(std::fs::remove_dir_all(directory)))
}
