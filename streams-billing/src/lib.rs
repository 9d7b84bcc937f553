//! Turns an application with a metering pipeline into a billing service.
//!
//! ```no_run
//! use streams_app::prelude::*;
//! use streams_billing::Billing;
//! use streams_metering::{CloudEvent, Meter, Metering};
//!
//! fn topology() -> Result<Topology, BoxError> {
//!     let builder = StreamsBuilder::new();
//!     let metering = Metering::new().meter(Meter::sum("tokens", "tokens"));
//!     metering.attach::<CloudEvent>(&builder, "usage", "accounts")?.statements.to("statements");
//!     Ok(builder.build()?)
//! }
//!
//! fn main() -> ExitCode {
//!     App::new("billing", topology()).extend::<Billing>().run()
//! }
//! ```
//!
//! | It adds | Feature |
//! |---|---|
//! | the sorting of `--events`, and their summary, with `--close` | none |
//! | the customer page at `/billing`, and the HTTP API below it | `kafka` |
//! | `--accept-writes`, with which that API takes events and commands | `kafka` |
//! | the commands `explain`, `import`, `reconcile` and `verify` | `kafka` |
//! | the comparison of a replay with the issued statements | `kafka` |
//! | `--database`, which copies statements to PostgreSQL | `kafka` |
//!
//! The guide's chapter "Metering" describes them.
#![forbid(unsafe_code)]
#![cfg_attr(docsrs, feature(doc_cfg))]

#[cfg(feature = "kafka")]
mod accounts;
#[cfg(feature = "kafka")]
mod api;
#[cfg(feature = "kafka")]
mod committed;
#[cfg(feature = "kafka")]
mod dispatch;
#[cfg(feature = "kafka")]
mod explain;
#[cfg(feature = "kafka")]
mod export;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
#[cfg(feature = "kafka")]
mod import;
#[cfg(any(feature = "kafka", feature = "fuzzing"))]
mod invoiced;
#[cfg(feature = "kafka")]
mod issued;
#[cfg(feature = "kafka")]
mod new_meters;
mod order;
#[cfg(feature = "kafka")]
mod reconcile;
#[cfg(feature = "kafka")]
mod replay;
#[cfg(any(feature = "kafka", feature = "fuzzing"))]
mod rows;
#[cfg(feature = "kafka")]
mod rules_date;
#[cfg(feature = "kafka")]
mod service;
#[cfg(feature = "kafka")]
mod spool;
#[cfg(feature = "kafka")]
mod startup;
mod summary;
#[cfg(feature = "kafka")]
mod verify;

#[cfg(feature = "kafka")]
pub use export::export_statements;
use streams_app::{App, AppError, Exit, Extension};
use streams_metering::inspect::Pipeline;

/// The flags and commands of a billing service. Pass it to [`App::extend`].
#[derive(Clone, Default, clap::Args)]
#[command(about = None, long_about = None)]
pub struct Billing {
    /// With --events: close the periods that have usage when the input ends
    #[arg(long, conflicts_with = "bootstrap")]
    close: bool,
    /// Has no effect: --events always exits with 1 if a record is not billed
    #[arg(long, conflicts_with = "bootstrap")]
    strict: bool,
    #[cfg(feature = "kafka")]
    #[command(flatten)]
    service: dispatch::Args,
}

impl Billing {
    /// Sets `--close`.
    #[must_use]
    pub fn closing(mut self) -> Self {
        self.close = true;
        self
    }
}

impl Extension for Billing {
    fn apply(self, app: App) -> App {
        let Some(pipeline) = app.topology().and_then(Pipeline::of) else {
            let message =
                "the topology has no metering pipeline, which `Billing` needs; add one with `Metering::attach`";
            return app.run_instead(move |_, _| Err(AppError::new(Exit::Invalid, message)));
        };
        #[cfg(feature = "kafka")]
        let app = self.service.apply(app, &pipeline);
        summary::add(app, pipeline, self.close)
    }
}

#[cfg(test)]
mod tests {
    use streams_app::AppArgs;

    use super::*;

    #[test]
    fn topology_without_metering_is_rejected() {
        let builder = streams_dsl::StreamsBuilder::new();
        builder.stream::<String, i64>("usage").to("copy");
        let app = App::new("copy", builder.build()).args(AppArgs::default());
        let error = app.extend::<Billing>().try_run().unwrap_err();
        assert!(
            error.exit() == Exit::Invalid && error.to_string().contains("Metering::attach"),
            "{error}"
        );
    }
}
