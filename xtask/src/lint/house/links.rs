//! Checks that links between the project's pages point to existing files and headings. Web links are not checked, because
//! they can break without a change to this repository.

use std::path::{Component, Path, PathBuf};

use super::Finding;
use super::files::Text;

/// Checks the links of all pages.
pub(crate) fn check(root: &Path, texts: &[Text]) -> Vec<Finding> {
    let mut findings = missing_titles(texts);
    for page in texts.iter().filter(|text| text.path.ends_with(".md")) {
        for (line, target) in links(&page.text) {
            findings.extend(broken(root, texts, page, target).map(|why| Finding::new(&page.path, line, why)));
        }
    }
    findings
}

/// What precedes a title of the guide in the library's messages.
const BEFORE_TITLE: &str = "(docs/guide, ";

/// Finds the messages that name a title which the guide does not have.
fn missing_titles(texts: &[Text]) -> Vec<Finding> {
    let guide = texts.iter().filter(|text| text.path.starts_with("docs/guide/src/"));
    let headings = guide
        .flat_map(|page| page.text.lines())
        .filter(|line| line.starts_with('#'));
    let known = Vec::from_iter(headings.map(slug));
    let mut findings = Vec::new();
    for source in texts {
        if !source.path.starts_with("streams-") || !source.path.ends_with(".rs") {
            continue;
        }
        for (at, _) in source.text.match_indices(BEFORE_TITLE) {
            let (before, message) = source.text.split_at(at);
            let title = message.split("\\\"").nth(1).unwrap_or_default();
            if !known.contains(&slug(title)) {
                let why = format!("the guide has no heading \"{title}\"");
                findings.push(Finding::new(&source.path, before.lines().count(), why));
            }
        }
    }
    findings
}

/// Returns the targets of a page's links with their line numbers, ignoring code.
fn links(text: &str) -> Vec<(usize, &str)> {
    let (mut found, mut in_block) = (Vec::new(), false);
    for (at, line) in text.lines().enumerate() {
        if line.trim_start().starts_with("```") {
            in_block = !in_block;
        }
        if in_block {
            continue;
        }
        // Text between backticks is code.
        for part in line.split('`').step_by(2) {
            let targets = part.split("](").skip(1).filter_map(|rest| rest.split_once(')'));
            found.extend(targets.map(|(target, _)| (at + 1, target)));
        }
    }
    found
}

fn broken(root: &Path, texts: &[Text], page: &Text, target: &str) -> Option<String> {
    if ["http://", "https://", "mailto:"]
        .iter()
        .any(|scheme| target.starts_with(scheme))
    {
        return None;
    }
    let (file, anchor) = target
        .split_once('#')
        .map_or((target, None), |(file, anchor)| (file, Some(anchor)));
    let path = if file.is_empty() {
        page.path.clone()
    } else {
        below(&page.path, file)?
    };
    let is_page = texts.iter().any(|text| text.path == path);
    if !is_page && !root.join(&path).exists() {
        return Some(format!("the link `{target}` points to {path}, which does not exist"));
    }
    let anchor = anchor?;
    let linked = texts.iter().find(|text| text.path == path)?;
    let heads = linked.text.lines().filter(|line| line.starts_with('#')).map(slug);
    let missing = !heads.into_iter().any(|head| head == anchor);
    missing.then(|| format!("the link `{target}` points to a heading that {path} does not have"))
}

/// Resolves a link's path relative to the root. A path outside the project is left unchanged, so it is reported as missing.
fn below(page: &str, file: &str) -> Option<String> {
    let mut path = PathBuf::from(page);
    path.pop();
    for part in Path::new(file).components() {
        match part {
            Component::ParentDir if path.components().next().is_some() => drop(path.pop()),
            Component::CurDir => {}
            part => path.push(part),
        }
    }
    Some(path.to_str()?.replace('\\', "/"))
}

/// Returns the anchor that GitHub and mdBook generate for a heading.
fn slug(heading: &str) -> String {
    let text = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = text.chars().filter(|c| c.is_alphanumeric() || "-_ ".contains(*c));
    kept.map(|c| if c == ' ' { '-' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(path: &str, text: &str) -> Text {
        Text {
            path: path.to_owned(),
            text: text.to_owned(),
        }
    }

    /// What is found in a page beside the real files of the project.
    fn found(text: &str) -> Vec<String> {
        let texts = [
            page("docs/guide/src/x.md", text),
            page("README.md", "# Kafka Streams for Rust\n## Two commands\n"),
        ];
        check(crate::cargo::root(), &texts).iter().map(Finding::shown).collect()
    }

    #[test]
    fn broken_link_is_reported_with_its_line() {
        assert_eq!(
            found("text\n[a](../../../README.md) and [b](nowhere.md)\n"),
            ["docs/guide/src/x.md:2: the link `nowhere.md` points to docs/guide/src/nowhere.md, which does not exist"]
        );
        assert_eq!(found("[a](../../../../../etc)").len(), 1);
    }

    #[test]
    fn link_to_a_missing_heading_is_reported() {
        assert_eq!(found("[a](../../../README.md#two-commands)\n"), Vec::<String>::new());
        assert_eq!(found("[a](../../../README.md#three-commands)\n").len(), 1);
        assert_eq!(found("# One, and two\n[a](#one-and-two)\n"), Vec::<String>::new());
        assert_eq!(found("# One\n[a](#two)\n").len(), 1);
    }

    #[test]
    fn message_that_names_a_missing_heading_is_reported() {
        let source = r#"const A: &str = "see (docs/guide, \"Deploys\")";
const B: &str = "see (docs/guide, \
    \"Naming\")";"#;
        let texts = [
            page("docs/guide/src/x.md", "# Deploys\n"),
            page("streams-dsl/src/x.rs", source),
        ];
        let found = Vec::from_iter(missing_titles(&texts).iter().map(Finding::shown));
        assert_eq!(found, ["streams-dsl/src/x.rs:2: the guide has no heading \"Naming\""]);
    }

    #[test]
    fn web_links_and_code_are_ignored() {
        let text = "[a](https://example.org/x)\n```text\n[b](nowhere)\n```\n`[c](nowhere)`\n";
        assert_eq!(found(text), Vec::<String>::new());
    }
}
