//! A file gives the same rows however it was saved, or an error with the file, the line and the cause.

use std::io::Write as _;

use usage_billing::data::DataDir;
use usage_billing::model::RawDeparture;

const HEADER: &str = "year,month,day,dep_time,dep_delay,carrier,flight,tailnum,origin,dest,distance,minute,time_hour\n";
const FLOWN: &str = "2013,1,1,517,-2,UA,1545,N14228,EWR,IAH,1400,15,2013-01-01T10:00:00Z\n";
const CANCELLED: &str = "2013,1,1,NA,NA,AA,791,NA,LGA,DFW,1389,35,2013-01-02T00:00:00Z\n";

fn flights(bytes: impl AsRef<[u8]>) -> Result<Vec<RawDeparture>, String> {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("flights.csv"), bytes).unwrap();
    let rows = DataDir::new(directory.path()).flights().and_then(Iterator::collect);
    rows.map_err(|error| format!("{error:#}"))
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(bytes).unwrap();
    encoder.finish().unwrap()
}

#[test]
fn other_spellings_give_the_same_departures() {
    let clean = [HEADER, FLOWN, CANCELLED].concat();
    let expected = flights(&clean);
    assert_eq!(expected.as_ref().map(Vec::len), Ok(2));
    let replacements = [
        (",", ";"),
        (",", "\t"),
        (",", " , "),
        ("\n", "\r\n"),
        ("\n", "\r"),
        ("\n", ",\n,,\n\n"),
        ("year,", "\u{feff}Departures, 2013\nsep=,\n\nYEAR,"),
        ("dep_time", "Dep Time"),
        ("NA", ""),
        ("NA", "null"),
        ("UA", " ua"),
        ("1400", "\"1,400\""),
        ("1400", "1 400.00"),
        ("1400", "1.4E+3"),
        ("-2,", "\u{2212}2,"),
        (":00Z", ":00.000+00:00"),
        ("T10:00:00Z", " 05:00-05:00"),
        ("Z\n", " UTC\n"),
    ];
    for (from, to) in replacements {
        assert_eq!(flights(clean.replace(from, to)), expected, "{to:?}");
    }
    let utf16: Vec<u8> = format!("\u{feff}{clean}")
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    assert_eq!(flights(utf16), expected);
    let members = [FLOWN, CANCELLED].map(|row| gzip([HEADER, row].concat().as_bytes()));
    assert_eq!(flights(members.concat()), expected);
}

#[test]
fn invalid_row_error_has_file_line_and_cause() {
    for (from, to, cause) in [
        ("517", "", "contradicts"),
        ("1400", "1.400", "ambiguous"),
        ("1400", "9223372036854775807", "from 0 to 25000"),
        ("1400", "", "`distance` has no value"),
        ("1400", "1,400", "14 fields instead of 13"),
        ("2013-01-01T10:00:00Z", "01/02/2013 10:00", "offset"),
        ("00Z", "00", "offset"),
        ("UA", "U\u{1b}[2J", "not a code"),
        ("2013-01", "\"2013-01", "quote is not closed"),
        ("UA", "\0", "not UTF-8"),
    ] {
        let error = flights(["Title\n", HEADER, "\n", &FLOWN.replace(from, to), CANCELLED].concat()).unwrap_err();
        assert!(
            error.contains("flights.csv: line 4") && error.contains(cause),
            "{error}"
        );
        assert!(!error.contains(char::is_control), "{error}");
    }
    let stray_quote = FLOWN.replace("UA", "\"UA");
    let error = flights([HEADER, &stray_quote, &stray_quote].concat()).unwrap_err();
    assert!(error.contains("quote is not closed"), "{error}");
    assert!(flights(HEADER).unwrap_err().contains("no rows"));
    assert!(
        flights(HEADER.replace("distance", "km"))
            .unwrap_err()
            .contains("line 1: the header lacks the columns `distance`")
    );
    let mut truncated = gzip([HEADER, FLOWN].concat().as_bytes());
    truncated.pop();
    assert!(flights(truncated).is_err());
}

#[test]
fn an_oversized_file_is_rejected_before_it_is_read() {
    let directory = tempfile::tempdir().unwrap();
    let file = std::fs::File::create(directory.path().join("planes.csv")).unwrap();
    file.set_len(1 << 36).unwrap();
    let error = DataDir::new(directory.path()).planes().err().unwrap();
    assert!(format!("{error:#}").contains("more than 128 MiB"), "{error:#}");
}
