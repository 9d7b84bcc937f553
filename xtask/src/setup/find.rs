//! Finds tools by their files, because starting a JVM or a compiler would be slow.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The directories where distributions install libclang, in addition to those of `LIBCLANG_PATH` and `llvm-config`.
const LIBRARY_DIRS: [&str; 8] = [
    "/usr/lib64",
    "/usr/lib",
    "/usr/local/lib",
    "/usr/lib/x86_64-linux-gnu",
    "/usr/lib/aarch64-linux-gnu",
    "/opt/homebrew/opt/llvm/lib",
    "/usr/local/opt/llvm/lib",
    "/Library/Developer/CommandLineTools/usr/lib",
];

/// Finds a program on the PATH.
pub(crate) fn program(name: &str) -> Option<String> {
    on_path(name).map(|path| path.display().to_string())
}

/// Finds a program next to cargo, for a toolchain outside the PATH.
pub(crate) fn next_to_cargo(name: &str) -> Option<String> {
    let cargo = PathBuf::from(crate::cargo::program());
    let path = cargo.parent()?.join(name);
    is_program(&path).then(|| path.display().to_string())
}

/// Finds `CXX` and `CC` if they are set, and otherwise `c++` and `cc`.
pub(crate) fn compiler() -> Option<String> {
    let chosen = |variable: &str, fallback: &str| {
        let name = std::env::var(variable)
            .ok()
            .filter(|name| !name.is_empty())
            .unwrap_or_else(|| fallback.to_owned());
        // The variable may hold arguments, or a wrapper before the compiler.
        program(name.split_whitespace().next()?)
    };
    let (cc, cxx) = (chosen("CC", "cc")?, chosen("CXX", "c++")?);
    Some(format!("{cc}, {cxx}"))
}

/// Finds libclang and its own headers. The bindings cannot be generated without `stddef.h`.
pub(crate) fn libclang() -> Option<String> {
    let library = libclang_dirs().iter().find_map(|folder| libclang_in(folder))?;
    let real = library.canonicalize().ok()?;
    has_builtin_headers(&real).then(|| library.display().to_string())
}

/// Finds OpenSSL's headers through its variables, in the usual directories or with pkg-config.
pub(crate) fn openssl() -> Option<String> {
    let told = std::env::var_os("OPENSSL_INCLUDE_DIR").map(PathBuf::from);
    let told = told.or_else(|| std::env::var_os("OPENSSL_DIR").map(|folder| Path::new(&folder).join("include")));
    let header = |folder: PathBuf| Some(folder.join("openssl/ssl.h")).filter(|path| path.is_file());
    let usual = [
        "/usr/include",
        "/opt/homebrew/opt/openssl@3/include",
        "/usr/local/opt/openssl@3/include",
    ];
    let found = told
        .and_then(header)
        .or_else(|| usual.iter().find_map(|folder| header(PathBuf::from(folder))));
    found.map(|path| path.display().to_string()).or_else(|| {
        let known = Command::new("pkg-config")
            .args(["--modversion", "openssl"])
            .stderr(Stdio::null())
            .output()
            .ok()?;
        known
            .status
            .success()
            .then(|| format!("pkg-config: {}", String::from_utf8_lossy(&known.stdout).trim()))
    })
}

/// Finds Maven 3.10 or later.
pub(crate) fn maven() -> Option<String> {
    let path = program("mvn")?;
    let mut mvn = Command::new(&path);
    mvn.arg("--version").envs(jdk_home().map(|home| ("JAVA_HOME", home)));
    let output = String::from_utf8(mvn.output().ok()?.stdout).ok()?;
    is_supported_maven(&output)?.then_some(path)
}

fn is_supported_maven(version_output: &str) -> Option<bool> {
    let (_, version) = version_output.split_once("Apache Maven ")?;
    let mut numbers = version.split('.').map(str::parse::<u32>);
    Some([numbers.next()?.ok()?, numbers.next()?.ok()?] >= [3, 10])
}

/// Describes the JDK that [`jdk_home`] finds.
pub(crate) fn jdk() -> Option<String> {
    let home = jdk_home()?;
    Some(format!("{} (version {})", home.display(), jdk_version(&home)?))
}

/// Finds JDK 25 or later in `JAVA_HOME`, on the PATH, through macOS's `java_home` or in the usual directories.
pub(crate) fn jdk_home() -> Option<PathBuf> {
    let mut homes = Vec::from_iter(std::env::var_os("JAVA_HOME").map(PathBuf::from));
    if let Some(javac) = on_path("javac").and_then(|path| path.canonicalize().ok()) {
        homes.extend(javac.ancestors().nth(2).map(Path::to_owned));
    }
    if let Ok(registered) = Command::new("/usr/libexec/java_home").output() {
        homes.push(String::from_utf8_lossy(&registered.stdout).trim().into());
    }
    for parent in ["/usr/lib/jvm", "/opt/homebrew/opt", "/usr/local/opt"] {
        homes.extend(subdirectories(parent));
    }
    first_jdk(homes)
}

fn first_jdk(directories: Vec<PathBuf>) -> Option<PathBuf> {
    for directory in directories {
        // Homebrew keeps the JDK there, and links only its programs to the top.
        let of_homebrew = directory.join("libexec/openjdk.jdk/Contents/Home");
        for home in [directory, of_homebrew] {
            if jdk_version(&home) >= Some(25) {
                return Some(home);
            }
        }
    }
    None
}

/// Returns the major version of the JDK in a directory, from a line such as `JAVA_VERSION="17.0.15"` in `release`.
fn jdk_version(home: &Path) -> Option<u32> {
    if !is_program(&home.join("bin/javac")) {
        return None;
    }
    let release = std::fs::read_to_string(home.join("release")).ok()?;
    major_version(release.lines().find_map(|line| line.strip_prefix("JAVA_VERSION="))?)
}

fn major_version(text: &str) -> Option<u32> {
    let mut numbers = text.trim_matches('"').split(['.', '-', '+', '_']);
    match numbers.next()?.parse().ok()? {
        // Java 8 called itself 1.8.
        1 => numbers.next()?.parse().ok(),
        major => Some(major),
    }
}

/// Returns the first program with this name on the `PATH`.
pub(crate) fn on_path(name: &str) -> Option<PathBuf> {
    if name.contains('/') {
        return Some(PathBuf::from(name)).filter(|path| is_program(path));
    }
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path)
        .map(|folder| folder.join(name))
        .find(|path| is_program(path))
}

/// Returns whether a path is an executable file.
fn is_program(path: &Path) -> bool {
    path.is_file()
}

fn libclang_dirs() -> Vec<PathBuf> {
    let mut folders: Vec<PathBuf> = std::env::var_os("LIBCLANG_PATH")
        .map(PathBuf::from)
        .into_iter()
        .collect();
    for llvm in subdirectories("/usr/lib")
        .into_iter()
        .filter(|path| file_name(path).starts_with("llvm"))
    {
        folders.push(llvm.join("lib"));
        folders.extend(subdirectories(llvm).into_iter().map(|version| version.join("lib")));
    }
    folders.extend(LIBRARY_DIRS.map(PathBuf::from));
    folders
}

fn libclang_in(folder: &Path) -> Option<PathBuf> {
    if folder.is_file() {
        return Some(folder.to_owned());
    }
    let is_library = |path: &PathBuf| {
        let name = file_name(path);
        let versioned = name.starts_with("libclang-") && !name.starts_with("libclang-cpp");
        (name.starts_with("libclang.so") || name == "libclang.dylib" || versioned) && !name.ends_with(".a")
    };
    let mut found: Vec<PathBuf> = entries(folder).into_iter().filter(is_library).collect();
    found.sort();
    found.into_iter().next()
}

/// clang's headers are in `lib/clang/VERSION/include`, next to the library or in a parent directory.
fn has_builtin_headers(library: &Path) -> bool {
    library.ancestors().skip(1).take(4).any(|folder| {
        let versions = subdirectories(folder.join("clang"))
            .into_iter()
            .chain(subdirectories(folder.join("lib/clang")));
        versions
            .into_iter()
            .any(|version| version.join("include/stddef.h").is_file())
    })
}

fn subdirectories(folder: impl AsRef<Path>) -> Vec<PathBuf> {
    let mut folders: Vec<PathBuf> = entries(folder.as_ref())
        .into_iter()
        .filter(|path| path.is_dir())
        .collect();
    folders.sort();
    folders
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    std::fs::read_dir(folder)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .collect()
}

fn file_name(path: &Path) -> String {
    path.file_name()
        .map(|name| name.to_string_lossy().into_owned())
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn java_versions_have_one_number() {
        assert_eq!(major_version("\"17.0.15\""), Some(17));
        assert_eq!(major_version("\"25\""), Some(25));
        assert_eq!(major_version("\"1.8.0_402\""), Some(8));
        assert_eq!(major_version("\"21-ea\""), Some(21));
        assert_eq!(major_version("\"\""), None);
    }

    #[test]
    fn mavens_version_is_compared_by_number() {
        assert_eq!(is_supported_maven("Apache Maven 3.10.3 (4234abdc)"), Some(true));
        assert_eq!(is_supported_maven("Apache Maven 4.0.0-rc-4"), Some(true));
        assert_eq!(is_supported_maven("Apache Maven 3.9.9"), Some(false));
        assert_eq!(is_supported_maven("JAVA_HOME is not defined"), None);
    }

    #[test]
    fn a_folder_without_a_compiler_is_no_jdk() {
        assert_eq!(jdk_version(Path::new("/usr")), None);
    }

    #[test]
    fn homebrews_jdk_is_found() -> std::io::Result<()> {
        let keg = std::env::temp_dir().join(format!("xtask-openjdk@25-{}", std::process::id()));
        let home = keg.join("libexec/openjdk.jdk/Contents/Home");
        for directory in [&keg, &home] {
            std::fs::create_dir_all(directory.join("bin"))?;
            std::fs::write(directory.join("bin/javac"), "")?;
        }
        std::fs::write(home.join("release"), "JAVA_VERSION=\"25.0.3\"\n")?;
        assert_eq!(first_jdk(vec!["/usr".into(), keg.clone()]), Some(home));
        std::fs::remove_dir_all(keg)
    }

    #[test]
    fn the_shell_is_on_the_path_and_nonsense_is_not() {
        assert!(program("sh").is_some());
        assert_eq!(program("no-such-program-anywhere"), None);
    }
}
