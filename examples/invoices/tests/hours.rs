//! Tests that need no broker.

use streams_app::prelude::*;

/// Sends prices and then calls of one customer, and returns the invoices.
fn invoices(prices: &[(&str, u32)], calls: &[(&str, u32)]) -> Result<Vec<String>, BoxError> {
    let mut driver = invoices::app().test_driver()?;
    for (time, cents) in prices {
        let price = format!(r#"{{"from": "2025-01-06T{time}Z", "cents": {cents}}}"#);
        TestInput::<String, String>::of("prices").pipe(&mut driver, "acme", price, 0)?;
    }
    for (time, units) in calls {
        let call = format!(r#"{{"at": "2025-01-06T{time}Z", "status": 200, "units": {units}}}"#);
        TestInput::<String, String>::of("calls").pipe(&mut driver, "acme", call, 0)?;
    }
    Ok(TestOutput::<Windowed<String>, String>::of("invoices").read_values_to_list(&mut driver)?)
}

#[test]
fn delayed_calls_get_the_price_of_their_hour() -> Result<(), BoxError> {
    let prices = [("00:00", 3), ("12:00", 5)];
    let calls = [("10:10", 2), ("10:40", 5), ("11:05", 1)];
    assert_eq!(invoices(&prices, &calls)?, [r#"{"units":7,"cents":21}"#]);
    Ok(())
}

#[test]
fn an_hour_before_the_first_price_has_no_amount() -> Result<(), BoxError> {
    let found = invoices(&[("12:00", 5)], &[("10:10", 7), ("11:05", 1)])?;
    assert_eq!(found, [r#"{"units":7,"cents":null}"#]);
    Ok(())
}

#[test]
fn the_sample_prints_what_the_readme_shows() -> Result<(), BoxError> {
    for flags in [&[][..], &["--crash"], &["--events", "events.jsonl", "--leave-open"]] {
        let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_invoices"));
        let output = program.args(flags).env_clear().output()?;
        assert!(output.status.success(), "{output:?}");
        assert_eq!(output.stderr.is_empty(), flags != ["--crash"], "{output:?}");
        let shown = format!("$ cargo run -p invoices\n{}```", String::from_utf8(output.stdout)?);
        assert!(include_str!("../../../README.md").contains(&shown), "{shown}");
    }
    Ok(())
}

#[cfg(unix)]
#[test]
fn late_usage_gives_the_correction_that_the_readme_shows() -> Result<(), BoxError> {
    let readme = include_str!("../../../README.md");
    let (_, block) = readme.split_once("$ echo ").ok_or("no command")?;
    let (command, rest) = block.split_once("\n…\n").ok_or("no output")?;
    let (shown, _) = rest.split_once("```").ok_or("no end of the block")?;
    let script = format!("echo {}", command.replace("cargo run -p invoices --", r#""$0""#));
    let mut shell = std::process::Command::new("sh");
    shell.args(["-c", &script, env!("CARGO_BIN_EXE_invoices")]);
    let output = shell.current_dir("../..").output()?;
    assert!(output.status.success(), "{output:?}");
    let printed = String::from_utf8(output.stdout)?;
    assert!(shown.contains("(corrected)") && printed.ends_with(shown), "{printed}");
    Ok(())
}

#[test]
fn the_readme_shows_the_crash_test() {
    let call = include_str!("crashes.rs")
        .lines()
        .find(|line| line.contains("CrashTest::new"));
    assert!(call.is_some_and(|call| include_str!("../../../README.md").contains(call.trim())));
}

#[test]
fn the_end_of_a_file_closes_the_last_hour() -> Result<(), BoxError> {
    let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_invoices"));
    let output = program.args(["--events", "events.jsonl"]).env_clear().output()?;
    let printed = String::from_utf8(output.stdout)?;
    assert!(printed.ends_with("12:00  acme   6 units  30 cents\n"), "{printed}");
    Ok(())
}

#[test]
fn an_unsorted_file_gives_corrections_unless_it_is_sorted_first() -> Result<(), BoxError> {
    use std::io::Write as _;
    use std::process::Stdio;

    let run = |lines: &[&str], flags: &[&str]| -> Result<std::process::Output, BoxError> {
        let mut program = std::process::Command::new(env!("CARGO_BIN_EXE_invoices"));
        program.args(["--events", "-"]).args(flags).env_clear();
        let piped = Stdio::piped;
        let mut child = program.stdin(piped()).stdout(piped()).stderr(piped()).spawn()?;
        child
            .stdin
            .take()
            .ok_or("no input")?
            .write_all(lines.join("\n").as_bytes())?;
        Ok(child.wait_with_output()?)
    };
    let sorted = Vec::from_iter(include_str!("../events.jsonl").lines());
    let (mut by_customer, mut newest_first) = (sorted.clone(), sorted.clone());
    by_customer.sort_by_key(|line| line.contains("zeta"));
    newest_first.reverse();
    by_customer.sort_by_key(|line| line.contains("calls"));
    let printed = String::from_utf8(run(&by_customer, &[])?.stdout)?;
    assert!(
        printed.ends_with("10:00  zeta  10 units  40 cents  (corrected)\n"),
        "{printed}"
    );
    for lines in [by_customer, newest_first] {
        assert_eq!(run(&lines, &["--sort"])?, run(&sorted, &[])?);
    }
    Ok(())
}
