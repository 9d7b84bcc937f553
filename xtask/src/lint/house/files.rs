//! Reads the text files of the project.

use std::path::Path;

use anyhow::{Context, Result};

/// Directories that contain no project files.
const SKIPPED: [&str; 2] = ["target", "state"];

/// Hidden directories that contain project files.
const HIDDEN: [&str; 3] = [".ci", ".cargo", ".github"];

/// Extensions of hand-written files. The text rules do not apply to data and golden files.
const TEXT_ENDINGS: [&str; 7] = ["rs", "toml", "md", "sh", "yml", "yaml", "run"];

/// One text file.
#[derive(Clone, Debug)]
pub(crate) struct Text {
    /// The path relative to the root, separated by `/`.
    pub(crate) path: String,
    /// The file's contents.
    pub(crate) text: String,
}

/// Reads the text files below `root`, in order of their paths.
pub(crate) fn read(root: &Path) -> Result<Vec<Text>> {
    let mut texts = Vec::new();
    walk(root, root, &mut texts)?;
    texts.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(texts)
}

fn walk(root: &Path, folder: &Path, texts: &mut Vec<Text>) -> Result<()> {
    for entry in std::fs::read_dir(folder).with_context(|| format!("cannot list {}", folder.display()))? {
        let path = entry?.path();
        let name = path
            .file_name()
            .map(|name| name.to_string_lossy().into_owned())
            .unwrap_or_default();
        if path.is_dir() {
            let skipped = SKIPPED.contains(&name.as_str()) && folder == root;
            if !skipped && (!name.starts_with('.') || HIDDEN.contains(&name.as_str())) {
                walk(root, &path, texts)?;
            }
        } else if is_text(&path) {
            let text = std::fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
            let relative = path
                .strip_prefix(root)
                .unwrap_or(&path)
                .to_string_lossy()
                .replace('\\', "/");
            texts.push(Text { path: relative, text });
        }
    }
    Ok(())
}

fn is_text(path: &Path) -> bool {
    let ending = path
        .extension()
        .or(path.file_name())
        .map(|ending| ending.to_string_lossy().into_owned());
    ending.is_some_and(|ending| TEXT_ENDINGS.contains(&ending.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn this_file_is_found() -> Result<()> {
        let texts = read(crate::cargo::root())?;
        for path in ["xtask/src/lint/house/files.rs", "Cargo.toml"] {
            assert!(texts.iter().any(|text| text.path == path), "{path}");
        }
        Ok(())
    }
}
