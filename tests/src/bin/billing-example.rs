//! The example `saas-billing`, as a program that the tests of this package can find.

fn main() -> std::process::ExitCode {
    saas_billing::cli::main()
}
