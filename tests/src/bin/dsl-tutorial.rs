//! Runs the service.

fn main() -> std::process::ExitCode {
    invoices::app().run()
}
