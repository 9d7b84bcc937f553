//! Compiles and runs the guide's recipe for MSK IAM tokens. It is built as a separate package, so that the workspace does
//! not depend on AWS's crates. The credentials are fixed, and signing needs no network.

use std::process::Command;

use streams_tests::{cache_folder, project_file};

const MAIN: &str = r#"
fn main() {
    let credentials = Credentials::new("TESTKEY", "test/secret", Some("test+session/token=".into()), None, "test");
    let now = UNIX_EPOCH + Duration::from_secs(1_767_225_600);
    let (token, expires_ms) = msk_token("eu-west-1", credentials, now).unwrap();
    let url = String::from_utf8(BASE64_URL_SAFE_NO_PAD.decode(token).unwrap()).unwrap();
    println!("{}\n{expires_ms}", url.replace(['?', '&'], "\n"));
}
"#;

/// What `aws-msk-iam-sasl-signer-python` 1.0.2 returns for the same input, apart from the user agent.
const EXPECTED: [&str; 11] = [
    "1767226500000",
    "Action=kafka-cluster%3AConnect",
    "User-Agent=kafka-streams-rust",
    "X-Amz-Algorithm=AWS4-HMAC-SHA256",
    "X-Amz-Credential=TESTKEY%2F20260101%2Feu-west-1%2Fkafka-cluster%2Faws4_request",
    "X-Amz-Date=20260101T000000Z",
    "X-Amz-Expires=900",
    "X-Amz-Security-Token=test%2Bsession%2Ftoken%3D",
    "X-Amz-Signature=14eb70c72d4b89fc700e092d268a93e0eff206953a3fb77dd94e531af5f0075e",
    "X-Amz-SignedHeaders=host",
    "https://kafka.eu-west-1.amazonaws.com/",
];

#[test]
#[ignore = "run by cargo xtask nightly slow"]
fn slow_the_recipe_signs_like_the_signer_of_aws() {
    let page = std::fs::read_to_string(project_file("docs/amazon-msk.md")).unwrap();
    let mut blocks = page
        .split("```text\n")
        .skip(1)
        .map(|rest| rest.split("```").next().unwrap());
    let (dependencies, recipe) = (blocks.next().unwrap(), blocks.next().unwrap());
    let package = cache_folder().join("msk-iam");
    std::fs::create_dir_all(package.join("src")).unwrap();
    let header =
        "[package]\nname = \"msk-iam\"\nedition = \"2024\"\n[profile.dev]\ndebug = 0\n[workspace]\n[dependencies]\n";
    std::fs::write(package.join("Cargo.toml"), [header, dependencies].concat()).unwrap();
    std::fs::write(package.join("src/main.rs"), [recipe, MAIN].concat()).unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo
        .args(["run", "-q", "--manifest-path"])
        .arg(package.join("Cargo.toml"));
    let output = cargo.arg("--target-dir").arg(package.join("target")).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let printed = String::from_utf8(output.stdout).unwrap();
    let mut lines: Vec<&str> = printed.lines().collect();
    lines.sort_unstable();
    assert_eq!(lines, EXPECTED);
}
