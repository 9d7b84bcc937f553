//! Bills the tokens of an LLM API.

fn main() -> std::process::ExitCode {
    saas_billing::cli::main()
}
