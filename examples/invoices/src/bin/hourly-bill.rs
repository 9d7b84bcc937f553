//! Bills usage per project and hour.

use serde::{Deserialize, Serialize};
use streams_app::prelude::*;

#[derive(Clone, Serialize, Deserialize, DefaultSerde)]
struct Usage {
    project: String,
    bytes: u64,
}

#[derive(Clone, Default, Serialize, Deserialize, DefaultSerde)]
struct Bill {
    requests: u64,
    bytes: u64,
}

fn topology() -> Result<Topology, TopologyError> {
    let add = |_project: &String, usage: &Usage, bill: Bill| Bill {
        requests: bill.requests + 1,
        bytes: bill.bytes + usage.bytes,
    };
    let builder = StreamsBuilder::new();
    builder
        .stream::<String, Usage>("usage")
        .filter(|_tenant, usage| usage.bytes > 0)
        .group_by(|_tenant, usage| usage.project.clone())
        .windowed_by(TimeWindows::of(HOUR).grace(5 * MINUTE))
        .aggregate(Bill::default, add, "hourly-bill")
        .to_stream()
        .to("invoices");
    builder.build()
}

fn main() -> ExitCode {
    App::new("billing", topology()).run()
}
