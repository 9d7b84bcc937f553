//! An S3 server that checks signatures and is backed by a directory: `rclone serve s3`, from rclone 1.65 or later.

use std::path::PathBuf;
use std::time::Duration;

use streams_testkit::{ChildApp, RunningApp};
use tempfile::TempDir;

/// The only bucket.
pub const BUCKET: &str = "bucket";
/// The secret key that is accepted.
pub const SECRET: &str = "right-secret";

/// A running server, on loopback.
pub struct S3 {
    endpoint: String,
    _process: RunningApp,
    folder: TempDir,
}

impl S3 {
    /// Starts the `rclone` of the PATH.
    ///
    /// # Errors
    /// There is none, or it is too old.
    pub fn start() -> anyhow::Result<Self> {
        let folder = TempDir::new()?;
        std::fs::create_dir(folder.path().join(BUCKET))?;
        let mut process = ChildApp::new("rclone")
            .args([
                "serve",
                "s3",
                "--addr",
                "127.0.0.1:0",
                "--auth-key",
                &format!("tests,{SECRET}"),
            ])
            .arg(folder.path())
            .start()?;
        let line = process.wait_for_line(Duration::from_secs(60), |line| line.contains("http://127.0.0.1:"))?;
        let port = line.rsplit(':').next().unwrap_or_default();
        Ok(S3 {
            endpoint: format!(
                "http://127.0.0.1:{}",
                port.trim_end_matches(|c: char| !c.is_ascii_digit())
            ),
            _process: process,
            folder,
        })
    }

    /// The directory with the bucket's objects.
    #[must_use]
    pub fn objects(&self) -> PathBuf {
        self.folder.path().join(BUCKET)
    }

    /// The environment of a client with this secret key.
    #[must_use]
    pub fn environment(&self, secret: &str) -> Vec<(String, String)> {
        let variables = [
            ("AWS_ENDPOINT", &*self.endpoint),
            ("AWS_ALLOW_HTTP", "true"),
            ("AWS_ACCESS_KEY_ID", "tests"),
            ("AWS_SECRET_ACCESS_KEY", secret),
        ];
        variables
            .map(|(name, value)| (name.to_owned(), value.to_owned()))
            .into()
    }
}
