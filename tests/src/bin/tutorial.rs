//! Bills the tokens that customers use.

use streams_app::prelude::*;
use streams_billing::Billing;
use streams_metering::{CloudEvent, Meter, Metering, Time};

fn topology() -> Result<Topology, BoxError> {
    let builder = StreamsBuilder::new();
    let metered = Metering::new()
        .meter(Meter::sum("tokens", "tokens"))
        .grace(6 * HOUR)
        .spread_closing(10 * MINUTE, Time(0))
        .horizon(70 * DAY)
        .attach::<CloudEvent>(&builder, "usage", "accounts")?;
    metered.statements.to("statements");
    metered.rejects.to("rejects");
    metered.conflicts.to("conflicts");
    Ok(builder.build()?)
}

fn app() -> App {
    App::new("billing", topology()).extend::<Billing>()
}

fn main() -> ExitCode {
    app().run()
}
