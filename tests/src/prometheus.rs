//! A real Prometheus for the alerts and dashboard in `ops/`, found on the PATH or in `PROMETHEUS_HOME`, or unpacked
//! from Debian's package into the user's cache directory. Unpacking needs no root and, unlike installing, starts no
//! service.
#![allow(clippy::indexing_slicing, reason = "what a JSON value does not have is null")]

use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::Duration;

use serde_json::{Value, json};
use streams_testkit::{ChildApp, RunningApp};

const START_LIMIT: Duration = Duration::from_secs(60);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// The file from which Prometheus discovers further targets.
const DISCOVERED: &str = "targets.json";

/// Runs `promtool` in the `ops` directory.
///
/// # Panics
/// If it is not available; the message states what to install.
pub fn promtool(args: &[&str]) -> Output {
    let output = Command::new(programs().join("promtool"))
        .current_dir(crate::project_file("ops"))
        .args(args)
        .output();
    output.unwrap_or_else(|error| panic!("promtool: {error}"))
}

/// A running Prometheus with the rules of `ops/rules.yml`.
pub struct Prometheus {
    address: String,
    _process: RunningApp,
    folder: tempfile::TempDir,
}

impl Prometheus {
    /// Starts one that scrapes `targets` (`host:port`) every second as the job `billing`.
    ///
    /// # Panics
    /// When it does not start.
    pub fn start(targets: &[&str]) -> Self {
        let folder = tempfile::tempdir().unwrap_or_else(|error| panic!("{error}"));
        let config = format!(
            "global: {{ scrape_interval: 1s, evaluation_interval: 1s }}\nrule_files: ['{}']\nscrape_configs:\n  - job_name: billing\n    static_configs: [{{ targets: {targets:?} }}]\n    file_sd_configs: [{{ files: [{DISCOVERED}] }}]\n",
            crate::project_file("ops/rules.yml").display()
        );
        let file = folder.path().join("prometheus.yml");
        std::fs::write(&file, config).unwrap_or_else(|error| panic!("{error}"));
        let mut process = ChildApp::new(programs().join("prometheus"))
            .arg(format!("--config.file={}", file.display()))
            .arg(format!("--storage.tsdb.path={}", folder.path().join("data").display()))
            .arg("--web.listen-address=127.0.0.1:0")
            .start()
            .unwrap_or_else(|error| panic!("{error}"));
        let mut line = |part: &'static str| {
            let found = process.wait_for_line(START_LIMIT, |line| line.contains(part));
            found.unwrap_or_else(|error| panic!("{error}"))
        };
        let listening = line("Listening on");
        line("Server is ready to receive web requests");
        let address = listening.split("address=").nth(1).unwrap_or_default().trim().to_owned();
        Prometheus {
            address,
            _process: process,
            folder,
        }
    }

    /// Replaces the targets of service discovery, each given as its job and its `host:port`.
    ///
    /// # Panics
    /// If their file cannot be written.
    pub fn discover(&self, targets: &[(&str, String)]) {
        let group = |(job, address): &(&str, String)| json!({"targets": [address], "labels": {"job": job}});
        let groups = Value::from_iter(targets.iter().map(group));
        std::fs::write(self.folder.path().join(DISCOVERED), groups.to_string())
            .unwrap_or_else(|error| panic!("{error}"));
    }

    /// Returns every alert from `/api/v1/rules`.
    ///
    /// # Panics
    /// If the response is invalid.
    pub fn alerts(&self) -> Vec<Value> {
        let data = self
            .request("/api/v1/rules?type=alert")
            .unwrap_or_else(|error| panic!("{error}"));
        let groups = data["groups"].as_array().cloned().unwrap_or_default();
        let rules = groups.iter().filter_map(|group| group["rules"].as_array());
        rules.flatten().cloned().collect()
    }

    /// Evaluates an expression, returning one element per series.
    ///
    /// # Errors
    /// Returns Prometheus's message if it rejects the expression.
    pub fn query(&self, expression: &str) -> Result<Vec<Value>, String> {
        let data = self.request(&format!("/api/v1/query?query={}", encoded(expression)))?;
        Ok(data["result"].as_array().cloned().unwrap_or_default())
    }

    fn request(&self, target: &str) -> Result<Value, String> {
        let (_, body) = get(&self.address, target);
        let answer: Value = serde_json::from_str(&body).map_err(|error| format!("{error}: {body}"))?;
        match answer["status"].as_str() {
            Some("success") => Ok(answer["data"].clone()),
            _ => Err(answer["error"].to_string()),
        }
    }
}

/// Head and body of a page over plain HTTP.
///
/// # Panics
/// If there is no response.
pub fn get(address: &str, target: &str) -> (String, String) {
    request(address, &format!("GET {target}"), "", "").unwrap_or_else(|error| panic!("{address}{target}: {error}"))
}

/// Like [`get`], with a method before the target, further header lines and a body.
///
/// # Errors
/// Fails if there is no response.
pub fn request(address: &str, method_and_target: &str, headers: &str, body: &str) -> std::io::Result<(String, String)> {
    let (mut stream, length) = (TcpStream::connect(address)?, body.len());
    stream.set_read_timeout(Some(RESPONSE_TIMEOUT))?;
    // With HTTP/1.0 the body is not chunked and ends when the connection closes.
    let head = format!("{method_and_target} HTTP/1.0\r\nHost: localhost\r\n{headers}Content-Length: {length}\r\n\r\n");
    // A server can answer and close the connection before it has read the body.
    let (written, mut answer) = (stream.write_all((head + body).as_bytes()), Vec::new());
    let read = stream.read_to_end(&mut answer);
    match String::from_utf8_lossy(&answer).split_once("\r\n\r\n") {
        Some((head, body)) => Ok((head.to_owned(), body.to_owned())),
        None => written.and(read).and(Err(std::io::ErrorKind::UnexpectedEof.into())),
    }
}

fn encoded(text: &str) -> String {
    let byte = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'_' | b'.' | b'-' => char::from(byte).to_string(),
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(byte).collect()
}

/// Returns the directory with `prometheus` and `promtool`.
fn programs() -> PathBuf {
    let has_both = |folder: &PathBuf| {
        ["prometheus", "promtool"]
            .iter()
            .all(|name| folder.join(name).is_file())
    };
    let told = std::env::var_os("PROMETHEUS_HOME").map(PathBuf::from);
    let path = std::env::var_os("PATH").unwrap_or_default();
    let installed = told.into_iter().chain(std::env::split_paths(&path)).find(has_both);
    installed.unwrap_or_else(|| {
        let root = crate::cache_folder().join("prometheus");
        let folder = root.join("usr/bin");
        if !has_both(&folder) {
            if let Err(error) = crate::debian::unpack("prometheus", false, &root) {
                panic!(
                    "{error}\nthe tests of ops/ need Prometheus with promtool: install it (Fedora: golang-github-prometheus; \
                     Arch, Homebrew: prometheus), or unpack a release of prometheus.io and name its folder in PROMETHEUS_HOME"
                );
            }
        }
        folder
    })
}
