use fastrand::Rng;

use super::{PageWriter, decode, expand};
use crate::Time;
use crate::binary::encode;
use crate::meter::{Aggregation, Reading};
use crate::rating::{Fact, FactKind};

type TextReading = Reading<&'static str, &'static str>;

fn reading(meter: &'static str, aggregation: Aggregation, value: &'static str) -> TextReading {
    Reading {
        meter,
        group: std::collections::BTreeMap::new(),
        aggregation,
        value,
        member: "",
    }
}

fn usage(time_ms: i64, partition: i32, offset: i64, value: &'static str) -> Fact<TextReading> {
    Fact {
        kind: FactKind::Added,
        key: *b"twelve bytes",
        time: Time(time_ms),
        nanos: 0,
        partition,
        offset,
        id: None,
        readings: vec![
            reading("s", Aggregation::Sum, value),
            reading("n", Aggregation::Count, "1"),
        ],
        statements: 2,
    }
}

fn push(writer: &mut PageWriter, fact: &Fact<TextReading>) {
    writer.push(fact.statements, &encode(fact).unwrap()).unwrap();
}

fn random_fact(random: &mut Rng) -> Fact<TextReading> {
    const TEXTS: [&str; 12] = [
        "",
        "0",
        "00",
        "07",
        "+7",
        "-7",
        "10",
        "127",
        "1.50",
        "é",
        "9999999999999999999",
        "18446744073709551615",
    ];
    let [time_ms, offset] = [(); 2].map(|()| random.i64(..) >> random.choice([0_u32, 20, 60]).unwrap());
    let partition = random
        .choice([0, 1, 30, 31, 32, 33, 256, -1, i32::MAX, i32::MIN])
        .unwrap();
    let [value, group, member] = [(); 3].map(|()| random.choice(TEXTS).unwrap());
    let mut fact = usage(time_ms, partition, offset, value);
    random.fill(&mut fact.key);
    for _ in 0..random.usize(..3) {
        match random.u8(..9) {
            0 => fact.kind = FactKind::Voided,
            1 => fact.kind = FactKind::Unbilled,
            2 => {
                fact.kind = FactKind::Opening {
                    events: random.i64(..),
                    fees: Some("0.30".parse().unwrap()),
                    offsets: Vec::new(),
                };
            }
            3 => fact.nanos = random.u32(..1_000_000),
            4 => fact.statements = random.choice([0, 127, 128, u32::MAX]).unwrap(),
            5 => fact.id = Some(Box::new((group.to_owned(), member.repeat(9)))),
            6 => fact.readings.reverse(),
            7 => fact.readings.clear(),
            _ => {
                let aggregation = random.choice([Aggregation::Distinct, Aggregation::Level]).unwrap();
                fact.readings.push(Reading {
                    group: [("model", group), ("region", member)].into(),
                    member,
                    ..reading("other", aggregation, value)
                });
            }
        }
    }
    fact
}

#[test]
fn any_page_expands_to_its_facts() {
    for seed in 0..200 {
        let random = &mut Rng::with_seed(seed);
        // Earlier releases wrote plain pages.
        let mut plain = Vec::new();
        for _ in 0..random.choice([0, 0, 1, 20]).unwrap() {
            let fact = random_fact(random);
            plain.extend(encode(&(fact.statements, &fact)).unwrap());
        }
        assert_eq!(expand(&plain).unwrap(), plain, "seed {seed}");
        let mut writer = PageWriter::resume(plain.clone()).unwrap();
        for _ in 0..random.usize(1..40) {
            let fact = random_fact(random);
            plain.extend(encode(&(fact.statements, &fact)).unwrap());
            if random.bool() {
                writer = PageWriter::resume(writer.finish()).unwrap();
            }
            push(&mut writer, &fact);
        }
        let page = writer.finish();
        assert_eq!(expand(&page).unwrap(), plain, "seed {seed}");
    }
}

const FIXTURE: &[u8] = b"\x00\x7f\
    \xe1\x22\x02\x00twelve bytes\x02\x00\x00\x02\x00\x02\x01s\x00\x01\x015\x00\x01n\x00\x00\x011\x00\
    \xe0\x13\x02\x00\x00\x06\x00\x02\x01s\x00\x01\x08\x00\x01n\x00\x00\x011\x00\
    \x03twelve bytes\xd0\x0f\xc8\x01\xad\x02\
    \x1f\x50twelve bytes\x01\x14\x00\x04-1.5\
    \xe0\x13\x02\x01\x01\x06\x00\x02\x01s\x00\x01\x08\x00\x01n\x00\x00\x011\x00\
    \x23twelve bytes\x02\x02\x09\x01";

#[test]
fn compact_pages_keep_their_format() {
    let void = Fact {
        kind: FactKind::Voided,
        nanos: 9,
        ..usage(1_000, 3, 101, "0")
    };
    let facts = [
        usage(1, 0, 1, "5"),
        usage(1_000, 3, 100, "300"),
        usage(999, 40, 110, "-1.5"),
        void,
    ];
    let plain = encode(&(facts[0].statements, &facts[0])).unwrap();
    let mut writer = PageWriter::resume(plain).unwrap();
    for fact in &facts[1..] {
        push(&mut writer, fact);
    }
    assert_eq!(writer.finish(), FIXTURE);

    let decoded: Vec<Fact> = decode(&expand(FIXTURE).unwrap()).unwrap();
    assert_eq!(encode(&decoded).unwrap(), encode(&facts.as_slice()).unwrap());
    assert!(decoded.iter().all(|fact| fact.statements == 2));
}

/// Releases up to 0.1.3 read a page with this call.
#[test]
fn the_plain_decoder_rejects_a_compact_page() {
    assert!(postcard::take_from_bytes::<(u32, Fact)>(FIXTURE).is_err());
}

#[test]
fn damaged_pages_are_errors() {
    assert!(expand(&FIXTURE[..FIXTURE.len() - 1]).is_err());
    // The first has a layout, the second has none, and the third is no kind of entry.
    for (tag, is_valid) in [(0x00_u8, true), (0x40, false), (0xe2, false)] {
        let mut page = FIXTURE.to_vec();
        page.push(tag);
        page.extend_from_slice(b"twelve bytes\x00\x00\x01");
        assert_eq!(expand(&page).is_ok(), is_valid, "{tag}");
    }
}

#[test]
fn many_meters_leave_room_for_facts() {
    let mut fact = usage(1, 0, 1, "5");
    fact.readings = vec![reading("a_long_meter_name", Aggregation::Sum, "5"); 20];
    let mut writer = PageWriter::default();
    push(&mut writer, &fact);
    assert!(writer.size() < 128, "{}", writer.size());
}
