//! A schema registry for tests: the part of the public REST API that serdes use, on a port of the loopback, with outages.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)] // a harness fails its test

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::sync::{Arc, Mutex, MutexGuard};

use openssl::pkey::PKey;
use openssl::ssl::{SslAcceptor, SslMethod};
use openssl::x509::X509;
use serde_json::{Value, json};

use crate::certificates::Identity;

/// A fault to inject instead of the normal response.
#[derive(Clone, Copy, Debug)]
pub enum Fault {
    /// The connection is closed.
    HangUp,
    /// This status and body.
    Answer(u16, &'static str),
}

/// A registry's schemas and the requests that it has received.
#[derive(Default)]
pub struct Contents {
    /// For every request.
    pub fault: Option<Fault>,
    /// For the next requests, one each.
    pub faults: VecDeque<Fault>,
    /// The header `Authorization` that it demands.
    pub login: Option<&'static str>,
    /// Method and path of each request.
    pub requests: Vec<String>,
    /// The header lines of the latest request.
    pub headers: Vec<String>,
    /// Ids count from 1.
    schemas: Vec<Value>,
    subjects: BTreeMap<String, Vec<usize>>,
}

/// It serves until the test binary ends.
pub struct TestRegistry {
    /// Where.
    pub url: String,
    contents: Arc<Mutex<Contents>>,
}

impl TestRegistry {
    /// An empty one; with TLS if it is given a certificate for `localhost`.
    #[must_use]
    pub fn start(identity: Option<&Identity>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let (tls, contents) = (identity.map(acceptor), Arc::<Mutex<Contents>>::default());
        let host = if tls.is_some() {
            "https://localhost"
        } else {
            "http://127.0.0.1"
        };
        let url = format!("{host}:{}", listener.local_addr().unwrap().port());
        let served = Arc::clone(&contents);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                match &tls {
                    Some(tls) => drop(tls.accept(stream).map(|stream| serve(stream, &served))),
                    None => drop(serve(stream, &served)),
                }
            }
        });
        TestRegistry { url, contents }
    }

    /// Returns the contents, for reading or changing.
    pub fn contents(&self) -> MutexGuard<'_, Contents> {
        self.contents.lock().unwrap()
    }
}

fn acceptor(identity: &Identity) -> SslAcceptor {
    let mut tls = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls_server()).unwrap();
    tls.set_certificate(&X509::from_pem(identity.certificate.as_bytes()).unwrap())
        .unwrap();
    tls.set_private_key(&PKey::private_key_from_pem(identity.key.as_bytes()).unwrap())
        .unwrap();
    tls.build()
}

fn serve(stream: impl Read + Write, contents: &Mutex<Contents>) -> io::Result<()> {
    let mut stream = BufReader::new(stream);
    let head: Vec<String> = stream
        .by_ref()
        .lines()
        .map_while(Result::ok)
        .take_while(|line| !line.is_empty())
        .collect();
    let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name));
    let mut body = vec![0; header("content-length: ").map_or(0, |length| length.parse().unwrap())];
    stream.read_exact(&mut body)?;
    let request = head.first().map_or("", |line| line.trim_end_matches(" HTTP/1.1"));
    let mut contents = contents.lock().unwrap();
    contents.requests.push(request.to_owned());
    contents.headers.clone_from(&head);
    let (status, body) = match contents.faults.pop_front().or(contents.fault) {
        Some(Fault::HangUp) => return Ok(()),
        Some(Fault::Answer(status, body)) => (status, body.to_owned()),
        None if contents.login != header("authorization: ") => (401, String::new()),
        None => match contents.respond(request, serde_json::from_slice(&body).unwrap_or_default()) {
            Ok(answer) => (200, answer.to_string()),
            Err((code, message)) => {
                let status = if code > 999 { code / 100 } else { code };
                (status, json!({ "error_code": code, "message": message }).to_string())
            }
        },
    };
    let answer = format!(
        "HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.get_mut().write_all(answer.as_bytes())
}

impl Contents {
    fn respond(&mut self, request: &str, mut schema: Value) -> Result<Value, (u16, String)> {
        // Responses omit the default type.
        if schema["schemaType"] == "AVRO" {
            schema.as_object_mut().unwrap().remove("schemaType");
        }
        let missing = |code| (code, "not found".to_owned());
        let index = |number: &str| number.parse::<usize>().unwrap().wrapping_sub(1);
        let versions = |subject: &str| self.subjects.get(subject).ok_or(missing(40401));
        match request.split('?').next().unwrap().split('/').collect::<Vec<_>>()[..] {
            ["GET ", "subjects"] => Ok(self.subjects.keys().map(|name| name.replace("%2F", "/")).collect()),
            ["GET ", "config", _] => Ok(json!({ "compatibilityLevel": "BACKWARD" })),
            ["GET ", "schemas", "ids", id] if id.parse::<i32>().is_ok() => {
                self.schemas.get(index(id)).cloned().ok_or(missing(40403))
            }
            ["GET ", "subjects", subject, "versions", version] => {
                let at = match version {
                    "latest" => versions(subject)?.last(),
                    number => versions(subject)?.get(index(number)),
                };
                Ok(self.schemas[*at.ok_or(missing(40402))?].clone())
            }
            ["POST ", "subjects", subject] => {
                let at = versions(subject)?
                    .iter()
                    .find(|at| self.schemas[**at] == schema)
                    .ok_or(missing(40403))?;
                Ok(json!({ "subject": subject, "id": at + 1 }))
            }
            ["POST ", "subjects", subject, "versions"] => self.register(subject, schema),
            _ => Err(missing(404)),
        }
    }

    /// Of the rules of `BACKWARD` it knows one: a new field needs a default.
    fn register(&mut self, subject: &str, schema: Value) -> Result<Value, (u16, String)> {
        let fields = |schema: &Value| {
            let parsed: Value = serde_json::from_str(schema["schema"].as_str().unwrap()).unwrap_or_default();
            parsed["fields"].as_array().cloned().unwrap_or_default()
        };
        let versions = self.subjects.entry(subject.to_owned()).or_default();
        if let Some(old) = versions.last().map(|at| fields(&self.schemas[*at])) {
            let breaks = |new: &Value| new.get("default").is_none() && old.iter().all(|old| old["name"] != new["name"]);
            if let Some(field) = fields(&schema).into_iter().find(breaks) {
                return Err((409, format!("READER_FIELD_MISSING_DEFAULT_VALUE {}", field["name"])));
            }
        }
        let at = self
            .schemas
            .iter()
            .position(|known| *known == schema)
            .unwrap_or_else(|| {
                self.schemas.push(schema);
                self.schemas.len() - 1
            });
        versions.push(at);
        Ok(json!({ "id": at + 1 }))
    }
}
