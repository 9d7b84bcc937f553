//! Line-based rules for source and text files. Rules that need to parse Rust belong in clippy.

use super::Finding;
use super::files::Text;

/// A Rust file with more lines gets a warning.
const LONG: usize = 400;

/// A Rust file with more lines is an error.
const TOO_LONG: usize = 700;

/// A file with tests must contain one of these.
const ASSERTIONS: [&str; 8] = [
    "assert",
    "CrashTest::new",
    "panic!",
    ".gives",
    "expect!",
    "conformance::",
    "compile_fail",
    "should_panic",
];

/// Applies all rules to one file.
pub(crate) fn check(text: &Text) -> Vec<Finding> {
    let mut findings = foreign_paths(text);
    if is_handwritten_rust(text) {
        findings.extend(too_long(text));
        findings.extend(ignored_tests(text));
        findings.extend(tests_without_assertion(text));
    }
    findings
}

/// Returns a warning for a Rust file that is long but within the limit.
pub(crate) fn length_warning(text: &Text) -> Option<Finding> {
    let lines = text.text.lines().count();
    (is_handwritten_rust(text) && (LONG + 1..=TOO_LONG).contains(&lines))
        .then(|| Finding::new(&text.path, 0, format!("{lines} lines; consider splitting the file")))
}

fn is_handwritten_rust(text: &Text) -> bool {
    text.path.ends_with(".rs") && !text.text.starts_with("// @generated")
}

fn too_long(text: &Text) -> Option<Finding> {
    let lines = text.text.lines().count();
    let message = format!("{lines} lines exceed the limit of {TOO_LONG}; split the file");
    (lines > TOO_LONG).then(|| Finding::new(&text.path, 0, message))
}

/// Finds host-specific paths and paths outside the repository. The patterns are assembled so that this file passes.
fn foreign_paths(text: &Text) -> Vec<Finding> {
    let absolute = ["home", "root", "work", "Users"].map(|directory| format!("/{directory}/"));
    let outside = format!("../{}", "shared");
    let message = "path outside the repository; use a relative path or an argument, or copy the file in";
    (1..)
        .zip(text.text.lines())
        .filter(|(_, line)| line.contains(&outside) || absolute.iter().any(|prefix| starts_a_path(line, prefix)))
        .map(|(number, _)| Finding::new(&text.path, number, message))
        .collect()
}

/// Returns whether `prefix` occurs in `line` other than inside a longer path or a URL.
fn starts_a_path(line: &str, prefix: &str) -> bool {
    line.match_indices(prefix).any(|(at, _)| {
        let before = line.get(..at).and_then(|head| head.chars().next_back());
        before.is_none_or(|c| !c.is_alphanumeric() && !"_-./}~".contains(c))
    })
}

/// Finds ignored tests that nothing runs. The reason must be `run by NAME`, where `NAME` is a test in the same file
/// or a command such as `cargo xtask nightly soak`.
fn ignored_tests(text: &Text) -> Vec<Finding> {
    const COMMANDS: &str = concat!(include_str!("../../main.rs"), include_str!("../../nightly.rs"));
    let exists = |runner: &str| match runner.strip_prefix("cargo xtask ") {
        Some(command) => command.split(' ').all(|word| COMMANDS.contains(&format!("\"{word}\""))),
        None => text.text.contains(&format!("fn {runner}(")),
    };
    let is_run = |line: &str| {
        let reason = line.split('"').nth(1).unwrap_or_default();
        reason.strip_prefix("run by ").is_some_and(exists)
    };
    let message = "nothing runs this ignored test; fix it, delete it or add it to a nightly stage";
    code_lines(text)
        .filter(|(_, line)| line.starts_with("#[ignore") && !is_run(line))
        .map(|(number, _)| Finding::new(&text.path, number, message))
        .collect()
}

fn tests_without_assertion(text: &Text) -> Option<Finding> {
    let is_test = |line: &str| matches!(line, "#[test]" | "#[tokio::test]");
    let (number, _) = code_lines(text).find(|(_, line)| is_test(line))?;
    let asserts = code_lines(text).any(|(_, line)| ASSERTIONS.iter().any(|word| line.contains(word)));
    (!asserts).then(|| Finding::new(&text.path, number, "the tests in this file assert nothing"))
}

/// Returns the trimmed lines that are not comments, with their numbers.
fn code_lines(text: &Text) -> impl Iterator<Item = (usize, &str)> {
    let lines = (1..).zip(text.text.lines().map(str::trim));
    lines.filter(|(_, line)| !line.starts_with("//"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(text: &str) -> Text {
        Text {
            path: "a.rs".to_owned(),
            text: text.to_owned(),
        }
    }

    fn count(text: &str) -> usize {
        check(&file(text)).len()
    }

    #[test]
    fn an_ignored_test_needs_a_runner_that_exists() {
        let ignored = |reason: &str| count(&format!("#[ignore = \"{reason}\"]\nfn child() {{}}\nfn parent() {{}}"));
        assert_eq!(count("#[ignore]"), 1);
        assert_eq!(ignored("slow"), 1);
        assert_eq!(ignored("run by parent"), 0);
        assert_eq!(ignored("run by missing"), 1);
        assert_eq!(ignored("run by cargo xtask nightly java-moves"), 0);
        assert_eq!(ignored("run by cargo xtask nightly no-such-stage"), 1);
    }

    #[test]
    fn a_file_with_tests_needs_an_assertion() {
        assert_eq!(count("#[test]\n// assert\nfn f() { g(); }"), 1);
        assert_eq!(count("#[test]\nfn f() { assert_eq!(g(), 1); }"), 0);
        assert_eq!(count("fn f() { g(); }"), 0);
    }

    #[test]
    fn long_files_get_a_warning_and_then_an_error() {
        let lines = |count: usize| "x\n".repeat(count);
        let warned = [400, 401, 700, 701].map(|count| length_warning(&file(&lines(count))).is_some());
        assert_eq!(warned, [false, true, true, false]);
        assert_eq!(count(&lines(700)), 0);
        assert_eq!(count(&lines(701)), 1);
        assert_eq!(count(&format!("// @generated\n{}", lines(701))), 0);
    }

    #[test]
    fn paths_outside_the_repository_are_rejected() {
        for directory in ["home", "root", "work"] {
            assert_eq!(count(&format!("see `/{directory}/me/x`")), 1);
            assert_eq!(
                count(&format!("https://example.org/{directory}/x target/{directory}/x")),
                0
            );
        }
        assert_eq!(count(&format!("../{}/cases", "shared")), 1);
    }
}
