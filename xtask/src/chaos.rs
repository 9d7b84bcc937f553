//! `cargo xtask chaos`: runs the crash tests' seeded faults and verifies the results.

use std::process::ExitCode;

use anyhow::{Context, Result, bail};

use crate::cargo::Invocation;
use crate::{setup, test};

const USAGE: &str = "cargo xtask chaos --minutes N [--seed S] [--brokers 1|3] [--test metering|eos|smoke]";

/// Runs the chaos test. Without `--brokers` and `--test`, the rounds alternate between their values;
/// every other round is `metering`, which has `App`'s defaults.
pub(crate) fn command(args: &[String]) -> Result<ExitCode> {
    let call = call(args)?;
    setup::ensure(setup::Needs::Everything)?;
    let status = call.status()?;
    Ok(if status.success() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

/// Returns the call of the chaos test.
pub(crate) fn call(args: &[String]) -> Result<Invocation> {
    let mut call = test::test_binary_call("crash").args([
        "--",
        "--exact",
        "chaos::results_stay_exact_in_chaos_rounds",
        "--ignored",
        "--nocapture",
    ]);
    let mut seconds = None;
    for pair in args.chunks(2) {
        let [option, value] = pair else { bail!("{USAGE}") };
        let number = || {
            value
                .parse::<u64>()
                .with_context(|| format!("{option} {value}: {USAGE}"))
        };
        match (option.as_str(), value.as_str()) {
            ("--minutes", _) => seconds = Some(number()?.saturating_mul(60)),
            // A failed round prints these arguments, which reproduce it.
            ("--seconds", _) => seconds = Some(number()?),
            ("--seed", _) => call = call.env("STREAMS_TEST_SEED", &number()?.to_string()),
            ("--brokers", "1" | "3") => call = call.env("CHAOS_BROKERS", value),
            ("--test", "metering" | "eos" | "smoke") => call = call.env("CHAOS_TEST", value),
            _ => bail!("{option} {value}: {USAGE}"),
        }
    }
    let seconds = seconds.filter(|seconds| *seconds > 0).context(USAGE)?;
    Ok(call.env("CHAOS_SECONDS", &seconds.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> Result<String> {
        let args: Vec<String> = text.split(' ').map(str::to_owned).collect();
        call(&args).map(|call| call.shown())
    }

    #[test]
    fn options_are_passed_on_and_invalid_ones_rejected() -> Result<()> {
        let text = shown("--minutes 2 --seed 7 --brokers 3")?;
        for order in ["CHAOS_SECONDS=120", "STREAMS_TEST_SEED=7", "CHAOS_BROKERS=3"] {
            assert!(text.contains(order), "{text}");
        }
        for wrong in [
            "--minutes",
            "--minutes x",
            "--seed 7",
            "--minutes 1 --brokers 2",
            "--minutes 0",
        ] {
            assert!(shown(wrong).is_err(), "{wrong}");
        }
        Ok(())
    }
}
