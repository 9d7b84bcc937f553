//! Fetches Debian packages with apt and unpacks them into a directory. This needs no root and starts no service.

use std::path::Path;
use std::process::Command;

/// Unpacks a package under `root` atomically. With `libraries`, also unpacks the dependencies that this system lacks.
pub(crate) fn unpack(package: &str, libraries: bool, root: &Path) -> Result<(), String> {
    let parent = root.parent().unwrap_or(root);
    let text = |error: std::io::Error| error.to_string();
    std::fs::create_dir_all(parent).map_err(text)?;
    let work = tempfile::tempdir_in(parent).map_err(text)?;
    let run = |program: &str, args: &[&str]| {
        let output = Command::new(program).args(args).current_dir(work.path()).output();
        let output = output.map_err(|error| format!("{program}: {error}"))?;
        let told = String::from_utf8_lossy(&output.stderr).into_owned();
        match output.status.success() {
            true => Ok(String::from_utf8_lossy(&output.stdout).into_owned()),
            false => Err(format!("{program} {}: {told}", args.join(" "))),
        }
    };
    let download = |options: &[&str]| {
        let mut packages = vec![package.to_owned()];
        if libraries {
            let simulated = run(
                "apt-get",
                &[options, &["-s", "--no-install-recommends", "install", package]].concat(),
            )?;
            packages.extend(simulated.lines().filter_map(|line| needed(line, package)));
        }
        let packages: Vec<&str> = packages.iter().map(String::as_str).collect();
        run("apt-get", &[options, &["download"], &packages].concat())
    };
    if download(&[]).is_err() {
        // Without lists of packages, or with old ones: a private copy of them.
        std::fs::create_dir_all(work.path().join("lists/partial")).map_err(text)?;
        std::fs::create_dir_all(work.path().join("cache/archives/partial")).map_err(text)?;
        let lists = format!("Dir::State::Lists={}", work.path().join("lists").display());
        let cache = format!("Dir::Cache={}", work.path().join("cache").display());
        let private = ["-o", &*lists, "-o", &*cache];
        run("apt-get", &[&private[..], &["update"]].concat())?;
        download(&private)?;
    }
    let unpack = "for package in *.deb; do dpkg-deb -x \"$package\" unpacked || exit 1; done";
    run("sh", &["-c", unpack])?;
    match std::fs::rename(work.path().join("unpacked"), root) {
        // Another test was faster.
        Err(_) if root.is_dir() => Ok(()),
        renamed => renamed.map_err(text),
    }
}

/// Returns the package in a line like `Inst libpq5 (15.18 …)` if it is a library or the package that `package` resolves
/// to (`postgresql-15` for `postgresql`). LLVM and Perl are skipped because no test needs them, as are packages
/// `[installed]` in another version.
fn needed(line: &str, package: &str) -> Option<String> {
    let (name, version) = line.strip_prefix("Inst ")?.split_once(' ')?;
    if version.starts_with('[') {
        return None;
    }
    let version = name.strip_prefix(package).and_then(|rest| rest.strip_prefix('-'));
    let is_it = version.is_some_and(|version| version.starts_with(|c: char| c.is_ascii_digit()));
    let is_library = name.starts_with("lib") && !name.starts_with("libllvm") && !name.ends_with("-perl");
    (is_it || is_library).then(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::needed;

    #[test]
    fn a_server_comes_with_its_libraries_alone() {
        let lines = [
            "Inst libpq5 (15)",
            "Inst postgresql-15 (15)",
            "Inst postgresql-common (248)",
            "Inst libllvm14 (1)",
            "Inst libc6 [2.36-9] (2.36-10)",
            "Conf libpq5 (15)",
        ];
        let found: Vec<String> = lines.iter().filter_map(|line| needed(line, "postgresql")).collect();
        assert_eq!(found, ["libpq5", "postgresql-15"]);
    }
}
