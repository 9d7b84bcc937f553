//! RocksDB as a unity build: its 342 sources in ten units.
//!
//! Nearly every source reads the same headers and instantiates the same templates, and that is where most of the compiler's time
//! goes. RocksDB supports being compiled as one unit (`make unity.a`), but its crate has no switch for it. So `xtask/unity/c++`
//! wraps the compiler. It is on the `PATH`, not in `CXX`, because cargo does not watch the `PATH`: cargo and xtask then share
//! the result, whichever compiled it.
//!
//! `XTASK_UNITY_BUILD=off` compiles each source separately, and so does setting `CXX`.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::setup::on_path;

/// The variable that passes the real compiler to the script.
const REAL_COMPILER: &str = "XTASK_REAL_CXX";

/// Makes `command` find the script before the real compiler.
pub(super) fn apply(command: &mut Command) {
    let is_off = env::var_os("XTASK_UNITY_BUILD").is_some_and(|value| value == "off");
    // In a nested xtask the script is already on the `PATH`, and would be mistaken for the compiler.
    if is_off || env::var_os(REAL_COMPILER).is_some() {
        return;
    }
    if let Some(compiler) = on_path("c++") {
        in_front_of(&compiler, command);
    }
}

fn in_front_of(compiler: &Path, command: &mut Command) {
    let before = env::var_os("PATH").unwrap_or_default();
    if let Ok(path) = env::join_paths([folder()].into_iter().chain(env::split_paths(&before))) {
        command.env("PATH", path).env(REAL_COMPILER, compiler);
    }
}

fn folder() -> PathBuf {
    super::root().join("xtask/unity")
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::process::{Output, Stdio};

    use anyhow::Result;

    use super::*;

    /// A package with a list of sources, whose compiler is the shell: it prints its arguments, then its standard input.
    struct Sources(PathBuf, Vec<String>);

    impl Sources {
        fn new(test: &str) -> Result<Self> {
            let folder = env::temp_dir().join(format!("xtask-unity-{test}-{}", std::process::id()));
            fs::create_dir_all(&folder)?;
            let names: Vec<String> = (0..80).map(|number| format!("db/{number}.cc")).collect();
            let list = format!("util/build_version.cc\n{}\n\n", names.join("\n"));
            fs::write(folder.join("rocksdb_lib_sources.txt"), list)?;
            fs::write(folder.join("compiles"), "printf '[%s]' \"$@\"; echo; cat")?;
            fs::write(folder.join("fails"), "exit 1")?;
            Ok(Sources(folder, names))
        }

        fn call(&self, package: &str, compiler: &str, source: &str) -> Result<Output> {
            let mut command = Command::new("c++");
            in_front_of(Path::new("/bin/sh"), &mut command);
            command.current_dir(&self.0).env("CARGO_PKG_NAME", package);
            command.args([compiler, "-O3", "-o", "a b.o", "-c", source]);
            Ok(command.stdin(Stdio::null()).output()?)
        }

        fn compiled(&self, package: &str, source: &str) -> Result<String> {
            Ok(String::from_utf8(self.call(package, "compiles", source)?.stdout)?)
        }
    }

    impl Drop for Sources {
        fn drop(&mut self) {
            let _ = fs::remove_dir_all(&self.0);
        }
    }

    #[test]
    fn every_source_is_in_one_unit_in_its_order_with_its_flags() -> Result<()> {
        let sources = Sources::new("all")?;
        let (mut included, mut units) = (Vec::new(), 0);
        for name in &sources.1 {
            let seen = sources.compiled("librocksdb-sys", &format!("rocksdb/{name}"))?;
            let mut lines = seen.trim_end().lines();
            assert_eq!(lines.next(), Some("[-O3][-o][a b.o][-c][-x][c++][-]"));
            units += usize::from(lines.clone().next().is_some());
            included.extend(lines.map(str::to_owned));
        }
        let all = sources.1.iter().map(|name| format!("#include \"rocksdb/{name}\""));
        assert_eq!(included, all.collect::<Vec<_>>());
        assert_eq!(units, 3);
        Ok(())
    }

    #[test]
    fn other_sources_and_packages_are_compiled_as_asked() -> Result<()> {
        let sources = Sources::new("others")?;
        for (package, source) in [("librocksdb-sys", "build_version.cc"), ("other-sys", "rocksdb/db/1.cc")] {
            let expected = format!("[-O3][-o][a b.o][-c][{source}]\n");
            assert_eq!(sources.compiled(package, source)?, expected);
        }
        Ok(())
    }

    #[test]
    fn a_unit_that_fails_says_how_to_do_without() -> Result<()> {
        let failed = Sources::new("fails")?.call("librocksdb-sys", "fails", "rocksdb/db/0.cc")?;
        assert!(!failed.status.success());
        assert!(String::from_utf8(failed.stderr)?.contains("XTASK_UNITY_BUILD=off"));
        Ok(())
    }
}
