//! The first difference of two results, in words.

use std::collections::BTreeMap;

/// How many of a key's records are shown before the first difference, and from it onwards.
const BEFORE: usize = 2;
const FROM: usize = 4;

/// Returns the first difference between the values of keys.
pub(super) fn first_difference(
    found: &BTreeMap<String, String>,
    expected: &BTreeMap<String, String>,
) -> Option<String> {
    for (key, value) in expected {
        match found.get(key) {
            None => return Some(format!("{key} is missing; expected: {value}")),
            Some(found) if found != value => return Some(format!("{key} has: {found}\n  expected: {value}")),
            Some(_) => {}
        }
    }
    let more = found.iter().find(|(key, _)| !expected.contains_key(*key));
    more.map(|(key, value)| format!("{key} has: {value}\n  but should be absent"))
}

/// Returns the first difference between the records of keys, with their counts and the surrounding records.
pub(super) fn first_in_lists(
    found: &BTreeMap<String, Vec<String>>,
    expected: &BTreeMap<String, Vec<String>>,
) -> Option<String> {
    let key = expected
        .keys()
        .chain(found.keys())
        .find(|key| found.get(*key) != expected.get(*key))?;
    let [found, expected] = [found, expected].map(|all| all.get(key).map_or(&[][..], Vec::as_slice));
    let at = found
        .iter()
        .zip(expected)
        .take_while(|(one, other)| one == other)
        .count();
    Some(format!(
        "{key} differs starting at its record {}\n  found {}\n  expected {}",
        at + 1,
        around(found, at),
        around(expected, at)
    ))
}

fn around(records: &[String], at: usize) -> String {
    let first = at.saturating_sub(BEFORE);
    let mut shown: Vec<&str> = records.iter().take(at + FROM).skip(first).map(String::as_str).collect();
    if first > 0 {
        shown.insert(0, "…");
    }
    if records.len() > at + FROM {
        shown.push("…");
    }
    match records.len() {
        0 => "none".to_owned(),
        count => format!("{count}: {}", shown.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of_a(records: impl Iterator<Item = u32>) -> BTreeMap<String, Vec<String>> {
        BTreeMap::from([("a".to_owned(), records.map(|record| record.to_string()).collect())])
    }

    #[test]
    fn a_long_list_is_shown_around_its_first_difference() {
        let (expected, doubled) = (of_a(1..=100), of_a((1..=50).chain(50..=100)));
        assert_eq!(first_in_lists(&expected, &expected), None);
        assert_eq!(
            first_in_lists(&doubled, &expected).as_deref(),
            Some(
                "a differs starting at its record 51\n  found 101: …, 49, 50, 50, 51, 52, 53, …\n  expected 100: …, 49, 50, 51, 52, 53, 54, …"
            )
        );
    }

    #[test]
    fn records_and_keys_that_are_missing_or_too_many_are_differences() {
        let (none, two, three) = (BTreeMap::new(), of_a(1..=2), of_a(1..=3));
        for (found, expected, words) in [
            (&two, &three, "record 3\n  found 2: 1, 2\n"),
            (&three, &two, "record 3\n  found 3: 1, 2, 3\n"),
            (&none, &two, "found none"),
            (&two, &none, "expected none"),
        ] {
            let text = first_in_lists(found, expected).unwrap_or_default();
            assert!(text.contains(words), "{text}");
        }
    }
}
