//! Pins the compiler errors for the most common mistakes, which are part of the interface.
//!
//! The expected output is that of one rustc release, because each words its messages slightly differently. With another
//! release, the test is reported as ignored. To update it, change the version here, in `.ci/run` and in
//! `.github/workflows`, run the test with `TRYBUILD=overwrite` and review the changes. The test compiles a separate
//! project with the features of its package. This package has none, so that needs no C++.
#![allow(missing_docs)]

#[rustversion::attr(not(stable(1.100)), ignore = "the expected errors are those of rustc 1.100")]
#[test]
fn errors_point_at_the_users_code() {
    trybuild::TestCases::new().compile_fail("tests/compile_errors/*.rs");
}
