//! Decoders of events, commands and internal records, for the fuzz targets in `fuzz/` and the test that runs them without a
//! fuzzer. Requires the `fuzzing` feature and is not public API.

use streams_core::fuzzing::{Target, law, read_back, serde_is_stable, valid};
use streams_dsl::{DefaultSerde, Headers, Serde};

use crate::binary::{self, append, encode, transcode};
use crate::event::Decoded;
use crate::import::ImportMarker;
use crate::issued::{Approval, figures};
use crate::ledger::page::{PageWriter, expand};
use crate::ledger::{AccountRow, AccountRowSerde, outcomes};
use crate::meter::Reading;
use crate::pipeline::wire::{Entry, Received};
use crate::pipeline::{key_of, measured};
use crate::rating::Fact;
use crate::rules::Rules;
use crate::{AccountCommand, CloudEvent, Message, Meter, Metering, Origin, Statement, Time, UsageEvent};

/// The decoders of this crate.
pub const TARGETS: &[Target] = &[
    Target {
        name: "metering_event",
        check: event,
        seeds: || valid(&EVENTS, |seed| decode(seed, Headers::empty()).is_some()),
    },
    Target {
        name: "metering_command",
        check: |bytes| {
            read_back(ImportMarker::parse(bytes), |read| {
                ImportMarker::parse(&serde_json::to_vec(read).ok()?)
            })?;
            read_back(command(bytes), |read| command(&serde_json::to_vec(read).ok()?))
        },
        seeds: || {
            valid(&COMMANDS, |seed| {
                command(seed).is_some() || ImportMarker::parse(seed).is_some()
            })
        },
    },
    Target {
        name: "metering_record",
        check: |bytes| {
            serde_is_stable(
                &Received::shared(),
                decode(EVENTS[0].as_bytes(), Headers::empty()).map(received),
                bytes,
            )?;
            serde_is_stable(&Entry::shared(), [Entry::Duplicate(Time(0))], bytes)?;
            serde_is_stable(&AccountRowSerde, [AccountRow::Head(Box::default())], bytes)
        },
        seeds: record_seeds,
    },
    Target {
        name: "metering_page",
        check: page,
        seeds: || Vec::from_iter(page_seed()),
    },
    Target {
        name: "metering_statement",
        check: issued,
        seeds: || valid(&ISSUED, |seed| statement(seed).is_some() || approval(seed).is_some()),
    },
    Target {
        name: "metering_outcomes",
        check: outcome_row,
        seeds: || valid(&OUTCOMES, |seed| outcomes::decode(seed).is_ok()),
    },
];

const EVENTS: [&str; 3] = [
    r#"{"specversion":"1.0","type":"call","source":"a","id":"1","subject":"acme","time":"2026-03-01T09:00:00.123456+01:00",
"data":{"tokens":1.5e3,"model":"large","user":{"id":7}}}"#,
    r#"{"specversion":"1.0","type":"call","source":"a","id":"2","subject":"acme","data_base64":"eyJ0b2tlbnMiOiIyIn0="}"#,
    r#"{"specversion":"1.0","type":"metering.amend","source":"a","id":"3","time":"2026-03-02T00:00:00Z","data":{
"original":{"specversion":"1.0","type":"call","source":"a","id":"1","subject":"acme","data":{"tokens":1}},
"replacement":{"specversion":"1.0","type":"call","source":"a","id":"1","subject":"acme","time":"2026-03-01T00:00:00Z",
"data":{"tokens":2}}}}"#,
];

const COMMANDS: [&str; 4] = [
    r#"{"customer":"acme","action":"subscribe","at":"2026-01-01T00:00:00Z",
"schedule":{"anchor":"2026-01-01","zone":"UTC","unit":"month"},"plan":{"name":"pro","version":1,"currency":"USD",
"charges":[{"meter":"tokens","when":{"model":"large"},"price":{"graduated":[{"up_to":100,"unit":"0.02"},{"unit":"0.01"}]}}],
"thresholds":[{"name":"quota","meter":"tokens","at":{"levels":[1000]}}]}}"#,
    r#"{"customer":"acme","action":"grant","id":"trial","amount":"100","priority":1,"starts":"2026-01-01T00:00:00Z"}"#,
    r#"{"customer":"acme","action":"cancel","at":"2026-12-31T23:00:00Z"}"#,
    r#"{"metering_import":"finished/1","last_written":"2026-03-01T12:00:00.250Z","cutover":"2026-03-01T12:00:01.000Z"}"#,
];

const ISSUED: [&str; 2] = [
    r#"{"id":"acme/2026-03-01/final","kind":"final","customer":"acme","subscription":"main","start":"2026-03-01T00:00:00Z",
"end":"2026-04-01T00:00:00Z","currency":"USD","detail_pages":1,"total":"30.00","credits":"1.00","due":"29.00",
"lines":[{"kind":"usage","meter":"tokens","group":{"model":"large"},"quantity":"1500","amount":"30.00","plan":"pro",
"plan_version":1,"charge":0,"offsets":[{"partition":1,"first":7,"last":9}]}]}"#,
    r#"{"customer":"acme","period":"acme/2026-03-01","subscription":"main","start":"2026-03-01T00:00:00Z",
"until":"2026-04-02T00:00:00Z","statements":2,"total":"30.00","credits":"1.00"}"#,
];

/// A rejected command, one with the generation 7, and a preview that stands for several records.
const OUTCOMES: [&[u8]; 3] = [
    b"\x01\x03\x01\x07no plan\x02\x02\x04",
    b"\x01\x01\x00\x02\x02\x04\x01\x0e",
    b"\x01\x01\x00\x02\x02\x04\x01\x00\x01\x01\x01\x02\x01a digest\x02id\x03USD\x042.00\x043.50\x041.50\x010\x041.50",
];

fn metering() -> Metering {
    let tokens = Meter::sum("tokens", "tokens").group_by(["model"]);
    Metering::new().meter(tokens).meter(Meter::count("calls"))
}

fn origin() -> Origin {
    Origin {
        topic: "usage".to_owned(),
        partition: 1,
        offset: 7,
    }
}

fn decode(bytes: &[u8], headers: &Headers) -> Option<Decoded> {
    let decoded = CloudEvent(bytes.to_vec())
        .decode(headers, Time(1_000), Rules::Current)
        .ok()?;
    decoded.check(&metering().meters, Rules::Current).ok().map(|()| decoded)
}

fn received(
    Decoded {
        mut message, details, ..
    }: Decoded,
) -> Received {
    let measured = measured(
        &metering(),
        key_of(message.event()),
        &mut message,
        &origin(),
        &details,
        Rules::Current,
        None,
    );
    measured.map_or_else(
        || Received::Detailed(Box::new(message), origin(), details),
        Received::Measured,
    )
}

/// The bytes are a structured event, and also the data of one in binary mode.
fn event(bytes: &[u8]) -> Result<(), String> {
    let names = ["ce_specversion", "ce_id", "ce_source", "ce_type", "ce_subject"];
    let binary: Headers = names.map(|name| (name, Some(&b"1.0"[..]))).into_iter().collect();
    for decoded in [Headers::empty(), &binary]
        .into_iter()
        .filter_map(|it| decode(bytes, it))
    {
        let message = decoded.message.clone();
        let (passed, is_readable) = match transcode(&received(decoded)) {
            Ok(Received::Measured(it)) => (
                postcard::from_bytes::<Message>(&it.message).ok(),
                postcard::from_bytes::<Fact>(&it.fact.bytes).is_ok(),
            ),
            Ok(Received::Detailed(passed, ..)) => (Some(*passed), true),
            _ => (None, false),
        };
        law(passed == Some(message), "an accepted event passes the repartition")?;
        law(is_readable, "the ledger can read an accepted event's fact")?;
    }
    Ok(())
}

fn command(bytes: &[u8]) -> Option<AccountCommand> {
    let command = AccountCommand::parse_by(bytes, Rules::Current).ok()?;
    command.check(&metering().meters).ok().map(|()| command)
}

/// Skips times after [`Time::MAX`], which the ledger never writes.
fn statement(bytes: &[u8]) -> Option<Statement> {
    let read: Statement = serde_json::from_slice(bytes).ok()?;
    (read.start.max(read.end) <= Time::MAX).then_some(read)
}

fn approval(bytes: &[u8]) -> Option<Approval> {
    let read: Approval = serde_json::from_slice(bytes).ok()?;
    (read.start.max(read.until) <= Time::MAX).then_some(read)
}

fn issued(bytes: &[u8]) -> Result<(), String> {
    read_back(approval(bytes), |read| approval(&serde_json::to_vec(read).ok()?))?;
    let with_figures = |read: Statement| (figures(&read), read);
    read_back(statement(bytes).map(with_figures), |(_, read)| {
        statement(&serde_json::to_vec(read).ok()?).map(with_figures)
    })
}

fn outcome_row(bytes: &[u8]) -> Result<(), String> {
    let Ok(records) = outcomes::decode(bytes) else {
        return Ok(());
    };
    let again = outcomes::encode(&records).and_then(|row| outcomes::decode(&row));
    law(
        again.is_ok_and(|again| format!("{again:?}") == format!("{records:?}")),
        "a row keeps its outcomes, generations and previews",
    )
}

fn page(bytes: &[u8]) -> Result<(), String> {
    let (expanded, resumed) = (expand(bytes), PageWriter::resume(bytes.to_vec()));
    law(
        expanded.is_ok() == resumed.is_ok(),
        "exactly the readable pages can be continued",
    )?;
    let (Ok(plain), Ok(writer)) = (expanded, resumed) else {
        return Ok(());
    };
    law(
        repeats_facts(writer, &plain).unwrap_or(false),
        "a page keeps its facts, and those that are added",
    )
}

/// Adds a page's own facts to it, and returns whether it then has them twice.
fn repeats_facts(mut writer: PageWriter, mut plain: &[u8]) -> binary::Result<bool> {
    let mut expected = plain.to_vec();
    while let Ok(((statements, fact), rest)) = postcard::take_from_bytes::<(u32, Fact<Reading<&str, &str>>)>(plain) {
        writer.push(statements, &encode(&fact)?)?;
        append(&(statements, fact), &mut expected)?;
        plain = rest;
    }
    let page = writer.finish();
    let actual = expand(&page)?;
    Ok(actual == expected)
}

fn page_seed() -> Option<Vec<u8>> {
    let mut facts = Vec::new();
    for json in EVENTS {
        if let Received::Measured(usage) = received(decode(json.as_bytes(), Headers::empty())?) {
            facts.push(usage.fact.bytes);
        }
    }
    let mut plain = Vec::new();
    for fact in &facts {
        append(&1_u32, &mut plain).ok()?;
        plain.extend_from_slice(fact);
    }
    let mut writer = PageWriter::resume(plain).ok()?;
    for fact in facts.iter().chain(&facts) {
        writer.push(1, fact).ok()?;
    }
    Some(writer.finish())
}

fn record_seeds() -> Vec<Vec<u8>> {
    fn bytes<T: 'static>(serde: &dyn Serde<T>, value: &T) -> Vec<u8> {
        let mut out = Vec::new();
        serde.serialize("", value, &mut out).map_or(Vec::new(), |_| out)
    }
    let events = EVENTS
        .iter()
        .filter_map(|json| decode(json.as_bytes(), Headers::empty()));
    let mut seeds = vec![bytes(&AccountRowSerde, &AccountRow::Head(Box::default()))];
    for record in events.map(received) {
        seeds.push(bytes(&*Received::shared(), &record));
        if let Received::Measured(measured) = record {
            let facts = postcard::from_bytes(&measured.fact.bytes).into_iter().collect();
            seeds.push(bytes(&*Entry::shared(), &Entry::Facts(facts)));
        }
    }
    seeds
}
