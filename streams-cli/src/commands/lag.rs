//! `streams lag`: shows an application's lag.

use streams_core::kafka::inspect::PartitionLag;

use crate::application::{Application, Target};
use crate::report::{Failure, Report};
use crate::table::{or_dash, table};
use crate::time::moment;

/// Shows the application's lag for each partition that it reads
///
/// LAG is the number of offsets between the committed offset and the log end offset, including transaction markers.
/// HELD BACK is the part of the lag that cannot be read yet because an earlier transaction is still open;
/// `streams txn list --topic TOPIC` shows its producer. OLDEST is the timestamp of the first unprocessed record.
#[derive(Debug, clap::Args)]
#[command(after_help = "Examples:
  streams lag --bootstrap localhost:9092 --application-id billing
  streams lag --bootstrap localhost:9092 --application-id billing --max 10000 || echo late")]
pub(crate) struct Args {
    /// Exit with 1 if the total lag over all partitions exceeds this
    #[arg(long, value_name = "OFFSETS")]
    max: Option<i64>,
}

pub(crate) fn run(args: &Args, target: &Target, application: Option<&Application>) -> Result<Report, Failure> {
    let report = target.inspector(application)?.lag().map_err(Failure::of)?;
    let row = |of: &PartitionLag| {
        [
            of.topic.clone(),
            of.partition.to_string(),
            or_dash(of.committed),
            of.ends.high_watermark.to_string(),
            of.lag.to_string(),
            of.held_back.to_string(),
            or_dash(of.oldest_waiting_ms.map(moment)),
        ]
    };
    let rows: Vec<_> = report.partitions.iter().map(row).collect();
    let headings = ["TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "HELD BACK", "OLDEST"];
    let text = format!(
        "{}\n\n{} has a total lag of {}",
        table(headings, &rows),
        report.application_id,
        report.lag
    );
    let is_fine = args.max.is_none_or(|max| report.lag <= max);
    Report::of(&report, text, is_fine)
}
