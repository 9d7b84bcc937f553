//! Savepoints on a server that speaks S3. The commands run in child processes, because credentials come from the environment.

use streams_testkit::Exit;
use streams_tests::broker;
use streams_tests::s3::{BUCKET, S3, SECRET};

use super::site::{Site, Version};
use crate::application::LIMIT;

#[test]
#[ignore = "run by cargo xtask nightly s3"]
fn totals_are_restored_from_a_bucket() {
    let (server, mut site) = (S3::start().unwrap(), Site::new(broker(), Version::Good));
    let command = |secret: &str, arguments: &str, expected: &str| {
        let line = format!("savepoint {arguments} --location s3://{BUCKET}/backups");
        let mut program = site.program("job").env("JOB", line);
        for (name, value) in server.environment(secret) {
            program = program.env(&name, value);
        }
        let mut process = program.start().unwrap();
        let (exit, text) = (process.wait(LIMIT).unwrap(), process.lines().join("\n"));
        assert_eq!(exit, Exit::Code(if secret == SECRET { 0 } else { 2 }), "{text}");
        assert!(text.contains(expected) && !text.contains(secret), "{text}");
    };
    site.send();
    site.run("a");
    command("wrong-secret", "create", "403");
    command(SECRET, "create", "Saved");
    site.send();
    site.run("a");
    command(SECRET, "create --keep 1", "Removed");
    let id = format!("{}.restored", site.spec.id);
    command(SECRET, &format!("restore --as {id} --apply"), "Done");
    site.spec.id = id;
    site.send();
    site.run("b");
}
