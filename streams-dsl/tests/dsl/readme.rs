//! Compares the code in the READMEs with code that other tests build.

use std::path::Path;

fn project_file(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().unwrap();
    std::fs::read_to_string(root.join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Returns the contents of the only code block in a language.
fn block(text: &str, language: &str) -> String {
    let fence = format!("```{language}\n");
    let mut blocks = text.split(&fence).skip(1);
    let block = blocks.next().and_then(|rest| rest.split("```").next());
    assert!(blocks.next().is_none(), "two blocks of {language}");
    block.unwrap_or_else(|| panic!("no block of {language}")).to_owned()
}

/// Returns the names of a manifest's dependencies.
fn dependencies(manifest: &str) -> Vec<String> {
    let section = manifest.split("[dependencies]\n").nth(1).unwrap();
    let lines = section.lines().take_while(|line| !line.starts_with('['));
    let names = lines
        .filter_map(|line| line.split(['.', ' ']).next())
        .filter(|name| !name.is_empty());
    let mut names: Vec<String> = names.map(str::to_owned).collect();
    names.sort();
    names
}

#[test]
fn the_readme_shows_the_examples_topology() {
    let shown = block(&project_file("README.md"), "rust");
    assert!(project_file("examples/invoices/src/lib.rs").contains(&format!("\n\n{shown}\n")));
}

#[test]
fn the_shown_manifest_has_the_crates_that_the_program_imports() {
    let shown = block(&project_file("examples/invoices/README.md"), "toml");
    let mut imported = Vec::new();
    for line in project_file("examples/invoices/src/bin/hourly-bill.rs").lines() {
        if let Some(path) = line.strip_prefix("use ") {
            imported.push(path.split("::").next().unwrap().replace('_', "-"));
        }
    }
    assert_eq!(dependencies(&shown), imported);
    assert!(shown.contains("edition = \"2024\"") && project_file("Cargo.toml").contains("edition = \"2024\""));
}
