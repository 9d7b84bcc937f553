//! Counts the tests in the output of `cargo test`.

use std::fmt;

#[derive(Clone, Copy, Default)]
pub(super) struct Totals {
    passed: u64,
    failed: u64,
    ignored: u64,
}

impl Totals {
    /// Adds the tests of one call, from both of its outputs.
    pub(super) fn add_output(&mut self, output: &str) {
        // A test can print the result of a child process, so only a binary's last result counts. Doctests can have several.
        let (mut last, mut is_doctest) = ("", false);
        for line in output.lines() {
            if line.starts_with("     Running ") || line.starts_with("   Doc-tests ") {
                self.add_result(std::mem::take(&mut last));
                is_doctest = line.contains("Doc-tests");
            } else if line.starts_with("test result: ") {
                if is_doctest {
                    self.add_result(line);
                } else {
                    last = line;
                }
            }
        }
        self.add_result(last);
    }

    fn add_result(&mut self, line: &str) {
        let count = |label: &str| line.split_once(label)?.0.rsplit(' ').next()?.parse::<u64>().ok();
        self.passed += count(" passed;").unwrap_or(0);
        self.failed += count(" failed;").unwrap_or(0);
        self.ignored += count(" ignored;").unwrap_or(0);
    }
}

impl fmt::Display for Totals {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} tests passed, {} failed, {} ignored",
            self.passed, self.failed, self.ignored
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_of_child_processes_do_not_count() {
        let mut totals = Totals::default();
        totals.add_output(
            "     Running tests/a.rs
test result: ok. 500 passed; 0 failed; 0 ignored; 0 measured
test result: FAILED. 10 passed; 1 failed; 2 ignored; 0 measured
   Doc-tests a
test result: ok. 3 passed; 0 failed; 1 ignored; 0 measured
test result: ok. 4 passed; 0 failed; 0 ignored; 0 measured",
        );
        totals.add_output("     Running tests/b.rs\ntest result: ok. 100 passed; 0 failed; 0 ignored;");
        assert_eq!(totals.to_string(), "117 tests passed, 1 failed, 3 ignored");
    }
}
