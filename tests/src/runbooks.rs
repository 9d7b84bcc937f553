//! The commands and log lines in the guide's pages for operators.

use crate::project_file;

/// The pages with them.
pub const PAGES: [&str; 5] = [
    "production.md",
    "runbooks.md",
    "upgrades.md",
    "changes.md",
    "reprocess.md",
];

/// A block of commands.
#[derive(Clone, Debug)]
pub struct Block {
    /// The block's location.
    pub place: String,
    /// The heading above it.
    pub section: String,
    /// The expected output, or `None` if the block is not run, for a reason that the page states.
    pub shows: Option<String>,
    /// The commands.
    pub commands: String,
}

/// A page of the guide.
///
/// # Panics
/// When it is not there.
pub fn page(name: &str) -> String {
    let path = project_file(&format!("docs/guide/src/{name}"));
    std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// The blocks of a page, each below a comment `<!-- shows: TEXT -->` or `<!-- not run: REASON -->`.
///
/// # Panics
/// If a block has none, because it would then go untested.
pub fn blocks(name: &str) -> Vec<Block> {
    let text = page(name);
    let lines: Vec<&str> = text.lines().collect();
    let mut found = Vec::new();
    for (at, line) in lines.iter().enumerate().filter(|(_, line)| line.trim() == "```sh") {
        let indent = line.len() - line.trim_start().len();
        let above = at
            .checked_sub(1)
            .and_then(|above| lines.get(above))
            .unwrap_or(&"")
            .trim();
        let said = |begin: &str| Some(above.strip_prefix(begin)?.strip_suffix("-->")?.trim().to_owned());
        let place = format!("{name}:{}", at + 1);
        let headings = lines.iter().take(at).rev();
        let section = headings
            .copied()
            .find_map(|line| line.strip_prefix("## "))
            .unwrap_or_default();
        let shows = match (said("<!-- shows:"), said("<!-- not run:")) {
            (Some(text), _) => Some(text),
            (None, Some(reason)) if !reason.is_empty() => None,
            _ => panic!("{place}: say above the block what it shows, or why it is not run"),
        };
        let commands = lines.iter().skip(at + 1).take_while(|line| line.trim() != "```");
        let commands: Vec<&str> = commands.map(|line| line.get(indent..).unwrap_or_default()).collect();
        found.push(Block {
            place,
            section: section.to_owned(),
            shows,
            commands: commands.join("\n"),
        });
    }
    found
}

/// Returns the log lines that a page quotes after `Log:`, with `…` for variable parts.
pub fn log_lines(name: &str) -> Vec<String> {
    let text = page(name);
    let quoting = text.lines().filter_map(|line| line.trim().strip_prefix("Log: "));
    let quotes = quoting.flat_map(|line| line.split('`').skip(1).step_by(2));
    quotes.map(str::to_owned).collect()
}
