//! A real Schema Registry, Apicurio's Confluent-compatible API, with Confluent's Python client on the other side.
//!
//! Needs Java 25, Maven and Python with `venv`. The first run installs the registry and the client in the cache directory.

use std::fs::File;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use streams_dsl::Serde;
use streams_serdes::{Avro, BigDecimal};
use streams_tests::programs::{installed, python_with, run};
use streams_tests::project_file;

use super::{bad, framed, from_hex, record, unavailable, without_retries};

const APICURIO: &str = "3.3.3";
const CLIENT: &str = "2.16.2";

struct Apicurio {
    process: Child,
    url: String,
    python: PathBuf,
}

impl Apicurio {
    fn start() -> Self {
        let server = installed(&format!("apicurio-{APICURIO}"), |directory| {
            let artifact = format!("-Dartifact=io.apicurio:apicurio-registry-app:{APICURIO}:tar.gz:all");
            let copy = ["-q", "-B", "dependency:copy", &artifact, "-DoutputDirectory=."];
            run(Command::new("mvn").args(copy).current_dir(directory));
            let archive = directory.join(format!("apicurio-registry-app-{APICURIO}-all.tar.gz"));
            run(Command::new("tar").arg("xzf").arg(&archive).current_dir(directory));
            std::fs::remove_file(archive).unwrap();
        });
        let python = python_with(
            &format!("confluent-kafka-python-{CLIENT}"),
            &format!("confluent-kafka[avro]=={CLIENT}"),
        );
        let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
        let [port, management] = listeners.map(|listener| listener.local_addr().unwrap().port());
        let (java, log) = (java(), server.join("server.log"));
        let process = Command::new(java)
            .args([
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-Dquarkus.otel.sdk.disabled=true",
            ])
            .args(["-Dquarkus.http.host=127.0.0.1", "-Dquarkus.management.host=127.0.0.1"])
            .args([
                format!("-Dquarkus.http.port={port}"),
                format!("-Dquarkus.management.port={management}"),
            ])
            .args([
                "-Dapicurio.rules.global.compatibility=BACKWARD",
                "-jar",
                "quarkus-run.jar",
            ])
            .current_dir(&server)
            .stdout(File::create(&log).unwrap())
            .spawn();
        let mut registry = Apicurio {
            process: process.unwrap(),
            url: format!("http://127.0.0.1:{port}/apis/ccompat/v7"),
            python,
        };
        streams_testkit::wait_until("the registry", Duration::from_secs(300), || {
            assert!(registry.process.try_wait().unwrap().is_none(), "see {}", log.display());
            Ok(without_retries(&registry.url).schema(1).is_ok())
        })
        .unwrap();
        registry
    }

    fn python(&self, arguments: &[&str]) -> String {
        let script = project_file("tests/tests/offline/serdes/apicurio.py");
        run(Command::new(&self.python).arg(script).arg(&self.url).args(arguments))
    }

    fn python_writes(&self, topic: &str, schema: &str, value: &str) -> Vec<u8> {
        from_hex(&self.python(&["write", topic, schema, value]))
    }

    fn python_reads<T>(&self, topic: &str, serde: &impl Serde<T>, value: &T) -> String {
        let mut bytes = Vec::new();
        serde.serialize(topic, value, &mut bytes).unwrap();
        let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        self.python(&["read", topic, &hex])
    }
}

/// Returns a Java that is new enough for the registry, from `JAVA_HOME` or `/usr/lib/jvm`.
fn java() -> PathBuf {
    let version = |home: &Path| {
        let release = std::fs::read_to_string(home.join("release")).ok()?;
        let (_, version) = release.split_once("JAVA_VERSION=\"")?;
        version.split(['.', '"', '-']).next()?.parse::<u32>().ok()
    };
    let installed = std::fs::read_dir("/usr/lib/jvm").into_iter().flatten().flatten();
    let chosen = std::env::var_os("JAVA_HOME").map(PathBuf::from);
    let mut homes = chosen.into_iter().chain(installed.map(|entry| entry.path()));
    let home = homes.find(|home| version(home) >= Some(25));
    home.expect("Apicurio needs Java 25 or later; set JAVA_HOME")
        .join("bin/java")
}

impl Drop for Apicurio {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Event {
    Charge { amount: BigDecimal },
    Refund { amount: BigDecimal },
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Payment {
    id: uuid::Uuid,
    at: i64,
    event: Option<Event>,
}

/// Returns the schema of a [`Payment`] with the records of its union in this order.
fn payment(branches: [&str; 2], unit: &str) -> String {
    let amount = r#"{"name":"amount","type":{"type":"bytes","logicalType":"decimal","precision":12,"scale":2}}"#;
    let [first, second] = branches.map(|name| record(name, amount));
    let fields = format!(
        r#"{{"name":"id","type":{{"type":"string","logicalType":"uuid"}}}},
        {{"name":"at","type":{{"type":"long","logicalType":"timestamp-{unit}"}}}},
        {{"name":"event","type":["null",{first},{second}]}}"#
    );
    record("shop.Payment", &fields)
}

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_records_interoperate_with_confluent_client_through_a_real_registry() {
    const ID: &str = "123e4567-e89b-12d3-a456-426614174000";
    let server = Apicurio::start();
    let registry = without_retries(&server.url);
    let ours = registry.avro(Avro::<Payment>::schema(&payment(["Charge", "Refund"], "micros")).unwrap());
    let amount = "-1234.50".parse().unwrap();
    let refund = Payment {
        id: ID.parse().unwrap(),
        at: 5_000,
        event: Some(Event::Refund { amount }),
    };

    let value = format!("{{'id': UUID('{ID}'), 'at': 5, 'event': ('shop.Refund', {{'amount': Decimal('-1234.50')}})}}");
    let theirs = server.python_writes("in", &payment(["Refund", "Charge"], "millis"), &value);
    assert_eq!(ours.deserialize("in", Some(&theirs)).unwrap(), refund);
    let as_written = registry
        .avro_as_written::<Payment>()
        .deserialize("in", Some(&theirs))
        .unwrap();
    assert_eq!((as_written.at, &as_written.event), (5, &refund.event));
    let read = server.python_reads("out", &ours, &refund);
    for part in [
        ID,
        "1970, 1, 1, 0, 0, 0, 5000",
        "('shop.Refund', {'amount': Decimal('-1234.50')})",
    ] {
        assert!(read.contains(part), "{read}");
    }

    let bytes = registry.avro(Avro::<Vec<u8>>::schema(r#""bytes""#).unwrap());
    let theirs = server.python_writes("raw", r#""bytes""#, r"b'\x08abcd'");
    assert_eq!(bytes.deserialize("raw", Some(&theirs)).unwrap(), b"\x08abcd");
    assert_eq!(server.python_reads("raw", &bytes, &b"hello".to_vec()), "b'hello'");

    let fields =
        r#"{"name":"größe","type":"long"},{"name":"id","type":{"type":"string","logicalType":"uuid"},"default":""}"#;
    let theirs = server.python_writes(
        "odd",
        &record("Odd", fields),
        &format!("{{'größe': 2, 'id': UUID('{ID}')}}"),
    );
    let read = registry
        .avro_as_written::<serde_json::Value>()
        .deserialize("odd", Some(&theirs));
    assert_eq!(read.unwrap(), serde_json::json!({ "größe": 2, "id": ID }));

    let unknown = framed(9_999, &[0]);
    assert_eq!(
        bad(ours.deserialize("in", Some(&unknown))),
        "the registry has no schema 9999"
    );
    assert!(unavailable(ours.deserialize("elsewhere", Some(&unknown))).contains("`elsewhere-value`"));
    assert!(unavailable(bytes.id_for("out")).contains("not compatible"));
}
