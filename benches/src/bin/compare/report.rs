//! Writes a suite's results as a Markdown table and an SVG plot.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use plotters::prelude::*;

use crate::rounds::{EntryResult, RowResult};
use crate::run::Measurement;

/// The median and the range of a figure over the rounds.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Spread {
    median: f64,
    min: f64,
    max: f64,
}

impl Spread {
    fn of(values: impl Iterator<Item = f64>) -> Self {
        let mut values: Vec<f64> = values.collect();
        values.sort_by(f64::total_cmp);
        let at = |index: usize| values.get(index).copied().unwrap_or(f64::NAN);
        let last = values.len().saturating_sub(1);
        Spread {
            median: f64::midpoint(at(last / 2), at(last.div_ceil(2))),
            min: at(0),
            max: at(last),
        }
    }

    fn ratio(first: &EntryResult, other: &EntryResult, figure: Figure) -> Self {
        Self::of(ratios(first, other, figure).into_iter())
    }

    fn cell(self, decimals: usize) -> String {
        let Spread { median, min, max } = self;
        if median.is_nan() {
            return "–".to_owned();
        }
        format!("{median:.decimals$} ({min:.decimals$}–{max:.decimals$})")
    }
}

pub(crate) fn median_cpu_us(entry: &EntryResult) -> f64 {
    Spread::of(entry.rounds.iter().map(|it| it.cpu_us)).median
}

type Figure = fn(&Measurement) -> Option<f64>;

/// Divides the figure of `first` by that of `other`, for each round that has one.
fn ratios(first: &EntryResult, other: &EntryResult, figure: Figure) -> Vec<f64> {
    let rounds = first.rounds.iter().zip(&other.rounds);
    Vec::from_iter(rounds.filter_map(|(first, other)| Some(figure(first)? / figure(other)?)))
}

fn rate(measurement: &Measurement) -> Option<f64> {
    measurement.records_per_s
}

fn records_per_cpu(measurement: &Measurement) -> Option<f64> {
    Some(1.0 / measurement.cpu_us)
}

/// Prints the table, and writes it and the plot to `path` with the extensions `md` and `svg`.
pub(crate) fn write(path: &Path, rows: &[RowResult]) -> Result<()> {
    let (markdown, svg) = (path.with_extension("md"), path.with_extension("svg"));
    let table = table(rows)? + &means(rows)?;
    fs::write(&markdown, &table)?;
    plot(&svg, rows)?;
    println!("\n{table}\nWrote {} and {}", markdown.display(), svg.display());
    Ok(())
}

fn entries(row: Option<&RowResult>) -> Result<(&EntryResult, &[EntryResult])> {
    row.and_then(|row| row.entries.split_first()).context("no results")
}

/// Returns a row with the most entries. Only some rows of the suite `flink` have a baseline.
fn widest(rows: &[RowResult]) -> Option<&RowResult> {
    rows.iter().rev().max_by_key(|row| row.entries.len())
}

fn table(rows: &[RowResult]) -> Result<String> {
    let (first, others) = entries(widest(rows))?;
    let mut table = format!(
        "| Workload | {}: 1,000 records/s | CPU µs per record | Peak MiB |",
        first.name
    );
    for other in others {
        write!(
            table,
            " Against {}: rate | Records per CPU-second | Memory |",
            other.name
        )?;
    }
    writeln!(table, "\n{}|", "|---".repeat(4 + 3 * others.len()))?;
    for row in rows {
        let (first, others) = entries(Some(row))?;
        let thousands = Spread::of(first.rounds.iter().filter_map(rate).map(|rate| rate / 1e3)).cell(0);
        let cpu = median_cpu_us(first);
        write!(
            table,
            "| {} | {thousands} | {cpu:.1} | {:.0} |",
            row.name, first.peak_mib
        )?;
        for other in others {
            let [rate, cpu] = [rate, records_per_cpu].map(|figure| {
                let ratio = Spread::ratio(first, other, figure);
                ratio.cell(if ratio.median < 2.0 { 2 } else { 1 })
            });
            write!(table, " {rate} | {cpu} | {:.2} |", first.peak_mib / other.peak_mib)?;
        }
        table.push('\n');
    }
    Ok(table)
}

/// Returns the geometric mean of the ratios, and the bounds of its 95 % confidence interval by the normal approximation.
fn geometric_mean(ratios: impl Iterator<Item = f64>) -> [f64; 3] {
    let logs = Vec::from_iter(ratios.map(f64::ln));
    let count = logs.len() as f64;
    let mean = logs.iter().sum::<f64>() / count;
    let variance = logs.iter().map(|log| (log - mean).powi(2)).sum::<f64>() / (count - 1.0);
    let margin = 1.96 * (variance / count).sqrt();
    [mean, mean - margin, mean + margin].map(f64::exp)
}

/// Lists the geometric means of the rows with enough rounds, which show differences of a few percent.
fn means(rows: &[RowResult]) -> Result<String> {
    let mut lines = String::new();
    for row in rows {
        let (first, others) = entries(Some(row))?;
        for other in others.iter().filter(|other| other.rounds.len() >= 16) {
            let [rate, cpu] = [rate, records_per_cpu].map(|figure| {
                let ratios = ratios(first, other, figure);
                if ratios.is_empty() {
                    return "–".to_owned();
                }
                let [mean, low, high] = geometric_mean(ratios.into_iter());
                format!("{mean:.3} ({low:.3}–{high:.3})")
            });
            let (row, other) = (&row.name, other.name);
            writeln!(
                lines,
                "\n{row} against {other}, geometric means with 95 % confidence: rate {rate}, per CPU-second {cpu}"
            )?;
        }
    }
    Ok(lines)
}

/// Draws a bar for each row and competitor, with a line for the range.
fn plot(path: &Path, rows: &[RowResult]) -> Result<()> {
    const COLORS: [RGBColor; 3] = [RGBColor(0, 114, 178), RGBColor(230, 159, 0), RGBColor(0, 158, 115)];
    let (first, others) = entries(widest(rows))?;
    let ratio = |row: &RowResult, other: usize| {
        let (first, others) = row.entries.split_first()?;
        Some(Spread::ratio(first, others.get(other)?, records_per_cpu))
    };
    let all = rows
        .iter()
        .flat_map(|row| (0..others.len()).filter_map(|other| ratio(row, other)));
    let longest = all.map(|ratio| ratio.max).fold(1.0, f64::max);
    let area = SVGBackend::new(path, (760, 100 + 36 * u32::try_from(rows.len())?)).into_drawing_area();
    area.fill(&WHITE)?;
    // Rows run from top to bottom, each centred on an integer.
    let mut chart = ChartBuilder::on(&area)
        .margin(12)
        .x_label_area_size(44)
        .y_label_area_size(130)
        .build_cartesian_2d(0.0..longest * 1.25, rows.len() as f64 - 0.5..-0.5)?;
    let label = |y: &f64| {
        let row = rows.iter().zip(0..).find(|(_, n)| (f64::from(*n) - y).abs() < 0.01);
        row.map(|(row, _)| row.name.clone()).unwrap_or_default()
    };
    chart
        .configure_mesh()
        .disable_y_mesh()
        .max_light_lines(0)
        .y_labels(rows.len() + 1)
        .y_label_formatter(&label)
        .x_desc(format!(
            "Records per CPU-second: {} as a multiple of each competitor",
            first.name
        ))
        .draw()?;
    let height = 0.8 / others.len() as f64;
    for (index, (other, color)) in others.iter().zip(COLORS).enumerate() {
        let bars = rows.iter().enumerate().filter_map(|(n, row)| {
            let top = n as f64 - 0.4 + index as f64 * height;
            Some((top, ratio(row, index)?))
        });
        let bar =
            |(top, ratio): (f64, Spread)| Rectangle::new([(0.0, top), (ratio.median, top + height)], color.filled());
        chart
            .draw_series(bars.clone().map(bar))?
            .label(other.name)
            .legend(move |(x, y)| Rectangle::new([(x, y - 5), (x + 12, y + 5)], color.filled()));
        chart.draw_series(bars.map(|(top, ratio)| {
            let y = top + height / 2.0;
            PathElement::new([(ratio.min, y), (ratio.max, y)], BLACK)
        }))?;
    }
    chart
        .configure_series_labels()
        .position(SeriesLabelPosition::LowerRight)
        .draw()?;
    Ok(area.present()?)
}

#[cfg(test)]
mod tests {
    use super::{Spread, geometric_mean};

    #[test]
    fn opposite_ratios_have_a_geometric_mean_of_one() {
        let bounds = geometric_mean([0.5, 2.0].into_iter()).map(|bound| format!("{bound:.2}"));
        assert_eq!(bounds, ["1.00", "0.26", "3.89"]);
    }

    #[test]
    fn a_cell_shows_the_median_and_the_range() {
        assert_eq!(Spread::of([9.0, 1.0, 2.0].into_iter()).cell(0), "2 (1–9)");
        assert_eq!(Spread::of([9.0, 1.0, 2.0, 3.0].into_iter()).cell(1), "2.5 (1.0–9.0)");
    }
}
