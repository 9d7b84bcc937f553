//! Records that tools read: dead-letter records, redrive notes, event ids, drain requests, end offsets and lockfiles.

use super::{Target, law, read_back, valid};
use crate::Headers;
use crate::codec::drain_request::Request;
use crate::codec::end_offset;
use crate::dead_letters::{
    DELIVERY_HEADER, DETAIL_HEADERS, DropDetails, FailedRecord, GENERATION_HEADER, REDRIVEN_HEADER, RedriveNotes,
    Redriven, SCOPE_HEADER, place_in_generation, reencoded_route,
};
use crate::inspect::IdField;
use crate::membership::classic::ShareClaim;
use crate::processor::{DEAD_LETTER_HEADERS, EVENT_ID_HEADER};
use crate::topology::TopologyLock;

pub(super) const TARGETS: &[Target] = &[
    Target {
        name: "dead_letter",
        check: dead_letter,
        seeds: || valid(&[LETTER], |seed| letter(seed).is_some()),
    },
    Target {
        name: "dead_letter_generation",
        check: generation,
        seeds: || valid(&GENERATIONS, |seed| letter_in_generation(seed).is_some()),
    },
    Target {
        name: "drop_details",
        check: drop_details,
        seeds: || valid(&DETAILS, |seed| details(seed).is_some_and(|it| it.reason.is_some())),
    },
    Target {
        name: "redriven_notes",
        check: redriven_notes,
        seeds: || valid(&[NOTES], |seed| !redriven(seed).is_empty()),
    },
    Target {
        name: "redrive_route",
        check: |bytes| read_back(reencoded_route(bytes), |encoded| reencoded_route(encoded)),
        seeds: || valid(&[ROUTE], |seed| reencoded_route(seed).is_some()),
    },
    Target {
        name: "id_field",
        check: |bytes| {
            let _ = ids(bytes);
            Ok(())
        },
        seeds: || valid(&IDS, |seed| ids(seed).is_some_and(|ids| !ids.is_empty())),
    },
    Target {
        name: "drain_request",
        check: |bytes| read_back(request(bytes), |read| Request::decode(&read.encode())),
        seeds: || valid(&REQUESTS, |seed| request(seed).is_some()),
    },
    Target {
        name: "share_claim",
        check: |bytes| read_back(claim(bytes), |read| ShareClaim::decode(&read.encode())),
        seeds: || valid(&CLAIMS, |seed| claim(seed).is_some()),
    },
    Target {
        name: "end_offset",
        check: |bytes| {
            read_back(Some(end(bytes)), |(range, end_ms)| {
                Some(end(end_offset::encode(range.clone(), *end_ms).as_bytes()))
            })
        },
        seeds: || valid(&[END], |seed| end(seed).1.is_some()),
    },
    Target {
        name: "topology_lock",
        check: |bytes| read_back(lock(bytes), |read| lock(read.to_text().as_bytes())),
        seeds: || valid(&[LOCK], |seed| lock(seed).is_some()),
    },
];

const LETTER: &str = "ProcessingException\nno such account\n\norders\n3\n17\ne-1\n7f";
const GENERATIONS: [&str; 3] = ["0", "1800000000000", "-1"];
const NOTES: &str = "orders-3@17-19,25\na-b-0@0\norders-3@18-24,30";
const IDS: [&str; 4] = [
    "key\nann",
    "value\n7",
    "header:id\ne-1",
    "items.id\n{\"items\":[{\"id\":7},[{\"id\":\"b\"}],null]}",
];

const REQUESTS: [&str; 2] = ["1 hold 0 a", "1 stop 1800000000000 app-a-repartition app-b-repartition"];
const CLAIMS: [&str; 2] = ["1 7 cold 2  a", "1 3735928559 2 3 1_0,2_11 billing-5"];
const END: &str = "from the oldest until now; log time 1800000000000";
const LOCK: &str = "version = 1\n[sub-topology 0]\nreads = usage\n[store a]\ndefinition.b = c\n[repartition d]\nkey =";

fn lock(bytes: &[u8]) -> Option<TopologyLock> {
    TopologyLock::parse(&String::from_utf8_lossy(bytes)).ok()
}

fn request(bytes: &[u8]) -> Option<Request> {
    Request::decode(&String::from_utf8_lossy(bytes))
}

fn claim(bytes: &[u8]) -> Option<ShareClaim> {
    ShareClaim::decode(&String::from_utf8_lossy(bytes))
}

fn end(bytes: &[u8]) -> (String, Option<i64>) {
    let metadata = String::from_utf8_lossy(bytes);
    let (range, end_ms) = end_offset::decode(&metadata);
    (range.to_owned(), end_ms)
}

fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split(|byte| *byte == b'\n')
}

/// Each line is a header value, and an empty line is a null. The names are fixed, so that mutations affect the values.
fn letter(bytes: &[u8]) -> Option<FailedRecord> {
    let names = DEAD_LETTER_HEADERS.into_iter().chain([EVENT_ID_HEADER, "own"]).cycle();
    let values = lines(bytes).map(|line| (!line.is_empty()).then_some(line));
    let headers: Headers = names.zip(values).collect();
    FailedRecord::of(None, None, 0, &headers)
}

fn dead_letter(bytes: &[u8]) -> Result<(), String> {
    let Some(letter) = letter(bytes) else { return Ok(()) };
    let _ = letter.origin().to_string();
    let mut sent = Redriven::default();
    sent.insert(&letter.place, letter.offset);
    law(sent.holds_letter(&letter), "a letter that was sent back is known")?;
    law(
        letter.headers.iter().all(|header| &*header.key == "own"),
        "the record keeps its own headers alone",
    )
}

fn letter_in_generation(header: &[u8]) -> Option<FailedRecord> {
    let mut letter = letter(LETTER.as_bytes())?;
    letter.headers.add(GENERATION_HEADER, Some(header));
    Some(letter)
}

/// The bytes are the header with the generation.
fn generation(bytes: &[u8]) -> Result<(), String> {
    let (Some(first), Some(later)) = (letter(LETTER.as_bytes()), letter_in_generation(bytes)) else {
        return Err("a dead-letter record is readable with any generation header".to_owned());
    };
    let mut sent = Redriven::default();
    sent.insert(&place_in_generation(&later), later.offset);
    let notes: Vec<String> = sent.notes().collect();
    let noted = redriven(notes.join("\n").as_bytes());
    law(noted.holds_letter(&later), "a note identifies its record")?;
    law(
        noted.holds_letter(&first) == (first.origin() == later.origin()),
        "a note does not cover the same offset in another generation",
    )
}

const DETAILS: [&str; 2] = ["sums\nlate\n0..3600000", "price\nfailed\n0..3600000\nsums"];

/// Each line is the value of a header.
fn details(bytes: &[u8]) -> Option<DropDetails> {
    let mut letter = letter(LETTER.as_bytes())?;
    for (name, value) in DETAIL_HEADERS.into_iter().zip(lines(bytes)) {
        letter.headers.add(name, Some(value));
    }
    letter.details()
}

fn drop_details(bytes: &[u8]) -> Result<(), String> {
    let has_reason = lines(bytes).nth(1).is_some();
    law(
        details(bytes).is_some() == has_reason,
        "a damaged header hides no other",
    )
}

const ROUTE: &str = r#"{"application":"app","pass":7,"number":0,"offset":2,"route":{"ends":[{"at":{"label":"store sums","nth":0,"of":1},"via":5,"path":0}],"shape":9,"resume":{"after":{"label":"lines","nth":0,"of":1},"types":3,"rows":[{"key":"YQ==","value":null,"timestamp_ms":1}]},"windows":[[0,10],[5,15]],"late":"sums"}}"#;

/// Each line is a note.
fn redriven(bytes: &[u8]) -> Redriven {
    let headers: Headers = lines(bytes).map(|note| (REDRIVEN_HEADER, Some(note))).collect();
    let mut sent = Redriven::default();
    sent.read(&headers);
    sent
}

/// A malformed note is remembered but never written again, so only the records are compared.
fn redriven_notes(bytes: &[u8]) -> Result<(), String> {
    let names = [REDRIVEN_HEADER, SCOPE_HEADER, DELIVERY_HEADER];
    RedriveNotes::default().read(&Headers::from_iter(names.map(|name| (name, Some(bytes)))));
    let notes_of = |bytes: &[u8]| Vec::from_iter(redriven(bytes).notes());
    read_back(Some(notes_of(bytes)), |notes| {
        Some(notes_of(notes.join("\n").as_bytes()))
    })
}

/// The first line specifies the field. The rest serves as the record's key, value and header.
fn ids(bytes: &[u8]) -> Option<Vec<String>> {
    let name = lines(bytes).next()?;
    let field: IdField = String::from_utf8_lossy(name).parse().ok()?;
    let rest = bytes.get(name.len() + 1..);
    Some(field.ids_in(rest, rest, [("id", rest)]))
}
