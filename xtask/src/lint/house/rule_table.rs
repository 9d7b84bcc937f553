//! Checks the rule tables in `tests/RULES.md` (exactly-once) and `tests/SEMANTICS.md` (operators): every rule lists a
//! test, and every listed test exists.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::Finding;
use super::files::Text;

/// The table of exactly-once rules.
const TABLE: &str = "tests/RULES.md";

/// The table of operator rules.
const SEMANTICS: &str = "tests/SEMANTICS.md";

/// The number of rules in each section; 0 means that the section is a single rule.
const SECTIONS: [(u32, u32); 11] = [
    (1, 15),
    (2, 11),
    (3, 10),
    (4, 6),
    (5, 6),
    (6, 5),
    (7, 0),
    (8, 0),
    (9, 0),
    (10, 0),
    (11, 0),
];

/// The marker that replaces the tests of an unimplemented rule. A description of the missing part follows it.
const NOT_BUILT: &str = "not built:";

/// The number of sections in the table of operator rules. Each section numbers its rules from 1.
const SEMANTICS_SECTIONS: u32 = 22;

/// Checks the tables, if they exist. `cases` are the names of the cases in `tests/cases`.
pub(crate) fn check(texts: &[Text], cases: &BTreeSet<String>) -> Vec<Finding> {
    let (mut findings, rows) = check_table(texts, TABLE, cases);
    if let Some(rows) = rows {
        for number in numbers().filter(|number| !rows.contains_key(number.as_str())) {
            findings.push(Finding::new(TABLE, 0, format!("rule {number} has no row")));
        }
    }
    let (more, rows) = check_table(texts, SEMANTICS, cases);
    findings.extend(more);
    if let Some(rows) = rows {
        for section in 1..=SEMANTICS_SECTIONS {
            let count = rows
                .keys()
                .filter(|rule| rule.starts_with(&format!("{section}.")))
                .count();
            let gap = (1..=count.max(1))
                .map(|rule| format!("{section}.{rule}"))
                .find(|rule| !rows.contains_key(rule));
            findings.extend(gap.map(|rule| Finding::new(SEMANTICS, 0, format!("rule {rule} has no row"))));
        }
    }
    findings
}

/// Returns the names of the cases in `root/tests/cases`.
pub(crate) fn cases(root: &Path) -> BTreeSet<String> {
    let files = std::fs::read_dir(root.join("tests/cases"))
        .into_iter()
        .flatten()
        .flatten();
    let texts = files.filter_map(|file| std::fs::read_to_string(file.path()).ok());
    let ids = |text: String| {
        let ids = text.lines().filter_map(|line| line.trim().strip_prefix("\"id\": \""));
        ids.filter_map(|rest| rest.split('"').next().map(str::to_owned))
            .collect::<Vec<_>>()
    };
    texts.flat_map(ids).collect()
}

/// Returns the findings and the rule numbers of one table, or `None` if the table does not exist.
fn check_table(
    texts: &[Text],
    path: &'static str,
    cases: &BTreeSet<String>,
) -> (Vec<Finding>, Option<BTreeMap<String, usize>>) {
    let Some(table) = texts.iter().find(|text| text.path == path) else {
        return (Vec::new(), None);
    };
    let mut findings = Vec::new();
    let mut rows: BTreeMap<String, usize> = BTreeMap::new();
    for (line, cells) in rows_of(&table.text) {
        let [number, .., tests] = cells.as_slice() else {
            continue;
        };
        if rows.insert((*number).to_owned(), line).is_some() {
            findings.push(Finding::new(path, line, format!("{number} has two rows")));
        }
        let named: Vec<&str> = tests.split('`').skip(1).step_by(2).collect();
        let not_built = tests
            .split_once(NOT_BUILT)
            .is_some_and(|(_, why)| !why.trim().is_empty());
        if named.is_empty() && !not_built {
            let message = format!("{number} lists no test; add one, or write `{NOT_BUILT} …`");
            findings.push(Finding::new(path, line, message));
        }
        let wrong = named.iter().filter_map(|test| missing(texts, cases, test));
        findings.extend(wrong.map(|message| Finding::new(path, line, message)));
    }
    (findings, Some(rows))
}

/// Returns the rows of all tables with their line numbers, without headers and separators.
fn rows_of(text: &str) -> impl Iterator<Item = (usize, Vec<&str>)> {
    let lines = text.lines().enumerate().filter(|(_, line)| line.starts_with('|'));
    lines
        .map(|(at, line)| (at + 1, line.trim_matches('|').split('|').map(str::trim).collect()))
        .filter(|(_, cells): &(usize, Vec<&str>)| {
            let first = cells.first().copied().unwrap_or_default();
            !first.is_empty() && !first.starts_with("---") && !matches!(first, "rule" | "error")
        })
}

fn numbers() -> impl Iterator<Item = String> {
    SECTIONS.into_iter().flat_map(|(section, rules)| match rules {
        0 => vec![section.to_string()],
        rules => (1..=rules).map(|rule| format!("{section}.{rule}")).collect(),
    })
}

/// Returns the problem with a test reference, if any. The forms are `end/of/a/path.rs::name_of_a_test`, where the name may
/// end with `*`; `doc end/of/a/path.rs::name` for an item's doctest; and `case NAME` for a case in `tests/cases`.
fn missing(texts: &[Text], cases: &BTreeSet<String>, test: &str) -> Option<String> {
    if let Some(case) = test.strip_prefix("case ") {
        return (!cases.contains(case)).then(|| format!("there is no case {case} in tests/cases"));
    }
    let (is_doc, test) = match test.strip_prefix("doc ") {
        Some(test) => (true, test),
        None => (false, test),
    };
    let Some((path, name)) = test.split_once("::") else {
        return Some(format!("`{test}` is not written as path::test"));
    };
    let ends = format!("/{path}");
    let files: Vec<&Text> = texts
        .iter()
        .filter(|text| text.path == path || text.path.ends_with(&ends))
        .collect();
    let [file] = files.as_slice() else {
        return Some(format!("{} files end with {path}, it must be one", files.len()));
    };
    if is_doc {
        return (!has_example(&file.text, name)).then(|| format!("there is no example at {name} in {}", file.path));
    }
    let function = match name.strip_suffix('*') {
        Some(begin) => format!("fn {begin}"),
        None => format!("fn {name}("),
    };
    (!file.text.contains(&function)).then(|| format!("there is no test {name} in {}", file.path))
}

/// Returns whether the item with the given name has an example in its documentation.
fn has_example(text: &str, name: &str) -> bool {
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let defines = |line: &str| {
        ["pub fn ", "pub struct ", "pub enum ", "pub trait "]
            .iter()
            .any(|keyword| {
                let rest = line.strip_prefix(keyword).and_then(|rest| rest.strip_prefix(name));
                rest.is_some_and(|rest| !rest.starts_with(|next: char| next.is_alphanumeric() || next == '_'))
            })
    };
    lines
        .iter()
        .enumerate()
        .filter(|(_, line)| defines(line))
        .any(|(at, _)| {
            let above = lines.iter().take(at).rev();
            let mut docs = above.take_while(|line| line.starts_with("///") || line.starts_with("#["));
            docs.any(|line| line.starts_with("/// ```"))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(rows: &str) -> Vec<String> {
        let mut table = String::from("| rule | what | tests |\n|---|---|---|\n");
        for number in numbers().filter(|number| number != "1.1") {
            table += &format!("| {number} | x | `core.rs::rule_any_*` |\n");
        }
        table += rows;
        let text = |path: &str, text: &str| Text {
            path: path.to_owned(),
            text: text.to_owned(),
        };
        let texts = [
            text(TABLE, &table),
            text(
                "streams-core/src/core.rs",
                "#[test]\nfn rule_any_thing() {}\nfn rule_1_1_holds() {}\n",
            ),
            text(
                "streams-dsl/src/doc.rs",
                "/// Does it.\n/// ```\n/// shown();\n/// ```\n#[must_use]\npub fn shown<K>() {}\n/// Not.\npub fn told() {}\n",
            ),
            text("a/twice.rs", "fn t() {}"),
            text("b/twice.rs", "fn t() {}"),
        ];
        let cases = BTreeSet::from(["ss-left".to_owned()]);
        check(&texts, &cases)
            .into_iter()
            .map(|finding| finding.message)
            .collect()
    }

    #[test]
    fn a_table_whose_tests_exist_is_fine() {
        assert_eq!(
            found("| 1.1 | x | `core.rs::rule_1_1_holds`, `src/core.rs::rule_any_*` |\n"),
            [""; 0]
        );
        assert_eq!(found("| 1.1 | x | not built: queries |\n"), [""; 0]);
        assert_eq!(found("| 1.1 | x | `doc doc.rs::shown`, `case ss-left` |\n"), [""; 0]);
    }

    #[test]
    fn a_rule_without_row_test_or_reason_is_found() {
        assert_eq!(found(""), ["rule 1.1 has no row"]);
        for row in [
            "| 1.1 | x | |\n",
            "| 1.1 | x | see above |\n",
            "| 1.1 | x | not built: |\n",
        ] {
            let found = found(row);
            assert!(
                found.len() == 1 && found[0].contains("lists no test"),
                "{row}: {found:?}"
            );
        }
    }

    #[test]
    fn the_rules_of_operators_are_numbered_within_their_sections() {
        let mut table = String::from("| rule | what | tests |\n|---|---|---|\n");
        for section in 1..=SEMANTICS_SECTIONS {
            table += &format!("| {section}.1 | x | `case ss-left` |\n");
        }
        let messages = |table: &str| {
            let texts = [Text {
                path: SEMANTICS.to_owned(),
                text: table.to_owned(),
            }];
            let found = check(&texts, &BTreeSet::from(["ss-left".to_owned()]));
            found.into_iter().map(|finding| finding.message).collect::<Vec<_>>()
        };
        assert_eq!(messages(&table), [""; 0]);
        assert_eq!(
            messages(&(table.clone() + "| 3.3 | x | `case ss-left` |\n")),
            ["rule 3.2 has no row"]
        );
        assert_eq!(
            messages(&(table.clone() + "| 3.1 | x | `case ss-left` |\n")),
            ["3.1 has two rows"]
        );
        assert_eq!(messages(&table.replace("| 7.1 |", "| 23.1 |")), ["rule 7.1 has no row"]);
    }

    #[test]
    fn a_test_that_was_renamed_or_never_was_is_found() {
        for (test, message) in [
            ("core.rs::rule_1_1_hold", "no test"),
            ("core.rs::rule_2_*", "no test"),
            ("gone.rs::rule_1_1_holds", "0 files"),
            ("twice.rs::t", "2 files"),
            ("rule_1_1_holds", "path::test"),
            ("doc doc.rs::told", "no example"),
            ("doc doc.rs::show", "no example"),
            ("case ss-right", "no case"),
        ] {
            let found = found(&format!("| 1.1 | x | `{test}` |\n"));
            assert!(found.len() == 1 && found[0].contains(message), "{test}: {found:?}");
        }
    }
}
