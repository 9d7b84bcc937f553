//! CI builds a copy of exactly the submitted files, and compiles only after a change.
#![allow(clippy::unwrap_used, missing_docs)]

use std::path::Path;
use std::process::Command;

/// `ci` runs the project as `.ci/run` would, and prints how many crates that has compiled.
const PRELUDE: &str = r#"
export CARGO_TARGET_DIR=$PWD/target CARGO_TERM_COLOR=never
mkdir -p checkout/src && cd checkout
copy=../target-ci/source
program() { echo "fn main() { print!(\"$1 \") }" >src/main.rs; }
ci() {
    bash "$SYNC" "$CARGO_TARGET_DIR" >&2
    diff -r -x .git . $copy >&2
    (cd $copy && "$CARGO" run) 2>../log
    touch ../target-ci/built
    grep -c Compiling ../log || true
}
"#;

#[test]
fn only_changed_sources_are_compiled() {
    let directory = std::env::temp_dir().join(format!("xtask-sync-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    let sync = Path::new(&std::env::var_os("CARGO_MANIFEST_DIR").unwrap()).join("../.ci/sync");
    let create =
        r#"git init -q; printf '[package]\nname="tiny"\n[workspace]' >Cargo.toml; program a; touch old; git add ."#;
    for (change, expected) in [
        (create, "a 1"),
        ("touch src/main.rs Cargo.toml", "a 0"),
        ("rm old; touch untracked $copy/stray", "a 0"),
        ("program b; touch -t 200001010000 src/main.rs", "b 1"),
        ("echo damaged >$copy/src/main.rs", "b 1"),
        (r#"program other; "$CARGO" build; program b"#, "b 1"),
        (":", "b 0"),
    ] {
        let mut bash = Command::new("bash");
        bash.args(["-ec", &format!("{PRELUDE}{change}\nci")]);
        let output = bash.current_dir(&directory).env("SYNC", &sync).output().unwrap();
        assert!(output.status.success(), "{change}: {output:?}");
        assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), expected, "{change}");
    }
    std::fs::remove_dir_all(directory).unwrap();
}
