//! A headless Chromium, driven through ChromeDriver by the few WebDriver calls that the tests need.

mod proxy;

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use streams_testkit::{ChildApp, RunningApp, wait_until};

pub use self::proxy::{Fault, InjectedFault, ReverseProxy};
use crate::local::LIMIT;

/// Headless, and with no traffic but that of the page.
const FLAGS: [&str; 9] = [
    "--headless",
    "--disable-gpu",
    "--disable-quic",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

/// A browser with one tab, closed when this is dropped. Every method fails with ChromeDriver's words.
pub struct Browser {
    port: u16,
    session: String,
    _driver: RunningApp,
    _profile: tempfile::TempDir,
}

impl Browser {
    /// Starts the `chromedriver` of the PATH. The browser accepts any certificate.
    pub fn start() -> Result<Self> {
        let driver = ChildApp::new("chromedriver").arg("--port=0").start();
        let mut driver = driver.context("install Chromium and its driver (Debian: chromium, chromium-driver)")?;
        let line = driver.wait_for_line(LIMIT, |line| line.contains("started successfully on port"))?;
        let profile = tempfile::tempdir()?;
        let mut flags = FLAGS.map(str::to_owned).to_vec();
        flags.push(format!("--user-data-dir={}", profile.path().display()));
        if profile.path().metadata()?.uid() == 0 {
            // As root Chromium does not start with its sandbox.
            flags.push("--no-sandbox".to_owned());
        }
        let mut browser = Browser {
            port: line.trim_matches(|c: char| !c.is_ascii_digit()).parse()?,
            session: String::new(),
            _driver: driver,
            _profile: profile,
        };
        let wanted = json!({ "acceptInsecureCerts": true, "goog:chromeOptions": { "args": flags } });
        let session = browser.post("", json!({ "capabilities": { "alwaysMatch": wanted } }))?;
        browser.session = format!("/{}", text(&session, "sessionId")?);
        Ok(browser)
    }

    /// Goes to a page.
    pub fn open(&self, url: &str) -> Result<()> {
        self.post("/url", json!({ "url": url })).map(drop)
    }

    /// Loads the current page again.
    pub fn reload(&self) -> Result<()> {
        self.post("/refresh", json!({})).map(drop)
    }

    /// Goes to a link's address in this tab, even if a click would open another.
    pub fn follow(&self, selector: &str) -> Result<()> {
        let address = self.evaluate(&format!("document.querySelector({selector:?}).href"))?;
        self.open(address.as_str().context("that is no link")?)
    }

    /// The value of a JavaScript expression in the page.
    pub fn evaluate(&self, expression: &str) -> Result<Value> {
        self.post(
            "/execute/sync",
            json!({ "script": format!("return {expression}"), "args": [] }),
        )
    }

    /// Whether a visible element that fits the selector has text that fits the regular expression.
    pub fn shows(&self, selector: &str, pattern: &str) -> Result<bool> {
        Ok(self.evaluate(&shows(selector, pattern))? == true)
    }

    /// Waits until it [shows](Self::shows) that.
    pub fn wait_for(&self, selector: &str, pattern: &str) -> Result<()> {
        self.wait_until(&shows(selector, pattern))
    }

    /// Waits until a JavaScript expression is `true`.
    pub fn wait_until(&self, expression: &str) -> Result<()> {
        let shown = wait_until(expression, LIMIT, || {
            Ok(self.evaluate(expression).is_ok_and(|value| value == true))
        });
        shown.with_context(|| {
            format!(
                "{:?}\n{:?}",
                self.evaluate("document.body.innerText"),
                self.complaints()
            )
        })
    }

    /// Clicks as a mouse does.
    pub fn click(&self, selector: &str) -> Result<()> {
        self.post(&format!("{}/click", self.element(selector)?), json!({}))
            .map(drop)
    }

    /// Types into a field.
    pub fn type_into(&self, selector: &str, text: &str) -> Result<()> {
        self.post(&format!("{}/value", self.element(selector)?), json!({ "text": text }))
            .map(drop)
    }

    /// Warnings and errors on the console since the last call, but for failed requests.
    pub fn complaints(&self) -> Result<Vec<Value>> {
        let mut entries: Vec<Value> = serde_json::from_value(self.post("/se/log", json!({ "type": "browser" }))?)?;
        entries.retain(|entry| entry["source"] != "network");
        Ok(entries)
    }

    /// Gives the window this width (pixels), the page's height and a colour scheme (`light`, `dark`), and saves it as PNG.
    pub fn screenshot(&self, width: u32, scheme: &str, file: &Path) -> Result<()> {
        let devtools =
            |command: &str, params| self.post("/goog/cdp/execute", json!({ "cmd": command, "params": params }));
        let resize = |height: Value| {
            let size = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
            devtools("Emulation.setDeviceMetricsOverride", size)
        };
        let media = json!({ "features": [{ "name": "prefers-color-scheme", "value": scheme }] });
        devtools("Emulation.setEmulatedMedia", media)?;
        resize(json!(600))?;
        resize(self.evaluate("document.documentElement.scrollHeight + 1")?)?;
        let picture = devtools("Page.captureScreenshot", json!({}))?;
        Ok(std::fs::write(
            file,
            openssl::base64::decode_block(text(&picture, "data")?)?,
        )?)
    }

    fn element(&self, selector: &str) -> Result<String> {
        /// The WebDriver standard's key for an element id.
        const ID: &str = "element-6066-11e4-a52e-4f735466cecf";
        let found = self.post("/element", json!({ "using": "css selector", "value": selector }))?;
        Ok(format!("/element/{}", text(&found, ID)?))
    }

    fn post(&self, path: &str, body: Value) -> Result<Value> {
        self.call("POST", path, &body.to_string())
    }

    fn call(&self, method: &str, path: &str, body: &str) -> Result<Value> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.port))?;
        stream.set_read_timeout(Some(LIMIT))?;
        let head = format!("{method} /session{}{path} HTTP/1.1\r\nHost: localhost", self.session);
        stream.write_all(format!("{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).as_bytes())?;
        // ChromeDriver keeps the connection open, so the response ends where its JSON ends.
        let mut reader = BufReader::new(stream);
        let lines = reader.by_ref().lines().map_while(Result::ok);
        let head: String = lines.take_while(|line| !line.is_empty()).collect();
        let mut values = serde_json::Deserializer::from_reader(reader).into_iter();
        let answer: Value = values.next().context("ChromeDriver does not answer")??;
        ensure!(head.starts_with("HTTP/1.1 200"), "{path} {body}: {answer}");
        Ok(answer.get("value").cloned().unwrap_or_default())
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.call("DELETE", "", "");
    }
}

fn shows(selector: &str, pattern: &str) -> String {
    let fits = format!("(it) => it.checkVisibility() && /{pattern}/s.test(it.innerText)");
    format!("[...document.querySelectorAll({selector:?})].some({fits})")
}

fn text<'a>(value: &'a Value, field: &str) -> Result<&'a str> {
    value[field].as_str().with_context(|| format!("no {field} in {value}"))
}
