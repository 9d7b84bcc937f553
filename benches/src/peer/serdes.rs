//! `peer serdes`: times writing and reading one struct in each format, without a broker.

use std::hint::black_box;
use std::time::Instant;

use streams_dsl::{Json, Serde};
use streams_serdes::{Avro, MessagePack, Postcard};

use super::operators::Usage;

const SCHEMA: &str = r#"{"type": "record", "name": "Usage", "fields": [
    {"name": "id", "type": "string"}, {"name": "customer", "type": "string"}, {"name": "user", "type": "string"},
    {"name": "project", "type": "string"}, {"name": "amount", "type": "long"}, {"name": "time", "type": "long"}]}"#;

/// Prints a table of nanoseconds.
pub(super) fn measure() -> anyhow::Result<()> {
    let uuid = |last: u8| format!("8f14e45f-ceea-467f-a0e6-0c1d2b3a4f{last:02x}");
    let usage = Usage {
        id: uuid(1),
        customer: uuid(2),
        user: uuid(3),
        project: uuid(4),
        amount: 42,
        time: 1_735_689_600_000,
    };
    let formats: [(&str, &dyn Serde<Usage>); 4] = [
        ("Json", &Json::<Usage>::default()),
        ("Avro", &Avro::<Usage>::schema(SCHEMA)?),
        ("MessagePack", &MessagePack::<Usage>::new()),
        ("Postcard", &Postcard::<Usage>::new()),
    ];
    println!("| Serde | Write, ns | Read, ns |\n|---|--:|--:|");
    for (name, serde) in formats {
        let mut bytes = Vec::new();
        let write = fastest_ns(&mut || {
            bytes.clear();
            serde.serialize("usage", black_box(&usage), &mut bytes)?;
            Ok(())
        })?;
        let read = fastest_ns(&mut || {
            black_box(serde.deserialize("usage", Some(black_box(bytes.as_slice())))?);
            Ok(())
        })?;
        println!("| {name} | {write:.0} | {read:.0} |");
    }
    Ok(())
}

/// Returns the time per call in the fastest of 20 rounds, which is the one that the host disturbed least.
#[allow(clippy::disallowed_methods, reason = "a benchmark measures time")]
fn fastest_ns(call: &mut dyn FnMut() -> anyhow::Result<()>) -> anyhow::Result<f64> {
    const CALLS: u32 = 10_000;
    let mut fastest = f64::INFINITY;
    for _ in 0..20 {
        let started = Instant::now();
        for _ in 0..CALLS {
            call()?;
        }
        fastest = fastest.min(started.elapsed().as_secs_f64() * 1e9 / f64::from(CALLS));
    }
    Ok(fastest)
}
