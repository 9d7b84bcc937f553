//! Rejects new hidden items outside `__private`, because a release would have to keep them (docs/compatibility.md).

use super::Finding;
use super::files::Text;

/// The hidden items that were released: the crate's directory and the item's name. Do not add to this list.
const RELEASED: &str = include_str!("hidden.txt");
const PRIVATE: &str = "__private";
const KEYWORDS: [&str; 12] = [
    "pub",
    "async",
    "unsafe",
    "const",
    "static",
    "fn",
    "mod",
    "struct",
    "enum",
    "trait",
    "type",
    "macro_rules",
];

pub(super) fn check(texts: &[Text]) -> Vec<Finding> {
    check_against(RELEASED, texts)
}

fn check_against(released: &str, texts: &[Text]) -> Vec<Finding> {
    let (mut released, mut findings) = (Vec::from_iter(released.lines()), Vec::new());
    for text in texts {
        let Some((directory, file)) = text.path.split_once("/src/") else {
            continue;
        };
        if !directory.starts_with("streams-") || !file.ends_with(".rs") || file.contains(PRIVATE) {
            continue;
        }
        for Item { line, name } in hidden_items(&text.text) {
            let entry = format!("{directory} {name}");
            if let Some(index) = released.iter().position(|known| *known == entry) {
                released.swap_remove(index);
            } else {
                let message =
                    format!("the crate has a new hidden item `{name}`; document it, or move it into `{PRIVATE}`");
                findings.push(Finding::new(&text.path, line, message));
            }
        }
    }
    findings
}

struct Item {
    line: usize,
    name: String,
}

/// Returns the hidden items outside `__private`. It relies on rustfmt's layout.
fn hidden_items(source: &str) -> Vec<Item> {
    let (mut items, mut is_hidden) = (Vec::new(), false);
    let mut lines = (1..).zip(source.lines());
    while let Some((line, text)) = lines.next() {
        let mut code = text.trim().to_owned();
        if code.starts_with("//") {
            continue;
        }
        let is_attribute = code.starts_with('#');
        if is_attribute || code.starts_with("pub use ") {
            while !code.contains(if is_attribute { ']' } else { ';' }) {
                let Some((_, more)) = lines.next() else { break };
                code.push_str(more);
            }
        }
        if is_attribute {
            is_hidden |= code.contains("doc(hidden)");
            continue;
        }
        if std::mem::take(&mut is_hidden) {
            for name in names(&code).into_iter().filter(|name| *name != PRIVATE) {
                items.push(Item {
                    line,
                    name: name.to_owned(),
                });
            }
        }
        if code.ends_with(&format!("mod {PRIVATE} {{")) {
            let end = text.replace(&code, "}");
            lines.find(|(_, text)| *text == end);
        }
    }
    items
}

/// Returns the names that a declaration introduces.
fn names(code: &str) -> Vec<&str> {
    if code.starts_with("pub use ") {
        return code.split(',').filter_map(|path| words(path).next_back()).collect();
    }
    Vec::from_iter(words(code).find(|word| !KEYWORDS.contains(word)))
}

fn words(code: &str) -> impl DoubleEndedIterator<Item = &str> {
    code.split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the lines of the findings. `@` stands for the attribute.
    fn rejected(path: &str, source: &str) -> Vec<usize> {
        let text = Text {
            path: path.to_owned(),
            text: source.replace('@', "#[doc(hidden)]\n"),
        };
        check_against("streams-a old", &[text])
            .iter()
            .map(|finding| finding.line)
            .collect()
    }

    #[test]
    fn only_released_items_may_be_hidden() {
        for (source, lines) in [
            ("@pub const fn old() {}\npub fn visible() {}", &[][..]),
            ("@pub fn new() {}", &[2]),
            ("@pub fn old() {}\n@pub old: u8,", &[4]),
            ("@#[derive(\nClone\n)]\n/// Text.\npub struct New;", &[6]),
            ("@pub use a::{\nold,\nb as new,\n};", &[2]),
            ("#[cfg_attr(unix, doc(hidden))]\nVariant,", &[2]),
        ] {
            assert_eq!(rejected("streams-a/src/lib.rs", source), lines, "{source}");
        }
        assert_eq!(rejected("streams-b/src/lib.rs", "@pub fn old() {}"), [2]);
    }

    #[test]
    fn private_modules_are_exempt() {
        assert!(rejected("streams-a/src/__private.rs", "@pub fn new() {}").is_empty());
        let source = "@pub mod __private {\n@    pub fn inside() {\n    }\n}\n@pub fn after() {}";
        assert_eq!(rejected("streams-a/src/lib.rs", source), [8]);
    }
}
