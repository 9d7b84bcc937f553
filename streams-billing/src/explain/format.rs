//! Writes an explanation as a table, JSON Lines or CSV.

use std::io::{self, Write};

use serde_json::json;
use streams_core::text::Printable;
use streams_metering::inspect::{ExplainedEvent, ExplainedUsage};
use streams_metering::{Decimal, Line, LineKind, Statement};

#[derive(Clone, Copy, Default, clap::ValueEnum)]
pub(super) enum Format {
    /// For reading
    #[default]
    Table,
    /// One JSON object for each line and each event
    Jsonl,
    /// For a spreadsheet; text that could be a formula starts with an apostrophe
    Csv,
}

fn group(line: &Line) -> String {
    Vec::from_iter(line.group.iter().map(|(name, value)| format!("{name}={value}"))).join(", ")
}

pub(super) fn name(line: &Line) -> String {
    let name = match line.kind {
        LineKind::Fee => "fee".to_owned(),
        LineKind::Minimum => "shortfall below the minimum".to_owned(),
        _ if line.group.is_empty() => line.meter.clone(),
        _ => format!("{} ({})", line.meter, group(line)),
    };
    Printable(name).to_string()
}

/// Returns how a line's quantity makes its amount.
fn calculation(line: &Line) -> String {
    let terms = Vec::from_iter(
        line.items
            .iter()
            .map(|it| format!("{} × {}", it.quantity, it.unit_price)),
    );
    let products = Vec::from_iter(line.items.iter().map(|it| &it.quantity * &it.unit_price));
    let sum = products.iter().sum::<Decimal>().normalized();
    match line.kind {
        LineKind::Unpriced => "no charge prices it".to_owned(),
        _ if terms.is_empty() => String::new(),
        _ if sum == line.amount => terms.join(" + "),
        _ => format!(
            "{} = {sum}, before adjustments, pooling and rounding",
            terms.join(" + ")
        ),
    }
}

/// Returns text that a spreadsheet does not evaluate.
fn cell(text: &str) -> String {
    let text = Printable(text).to_string();
    let is_formula = text
        .trim_start()
        .starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
    // Where a semicolon separates the cells, one can start within the text.
    let text = if text.contains(';') {
        Vec::from_iter(text.split(';').map(cell)).join(";")
    } else {
        text
    };
    if is_formula && !text.starts_with('\'') {
        format!("'{text}")
    } else {
        text
    }
}

impl Format {
    pub(super) fn write(
        self,
        out: &mut dyn Write,
        statement: &Statement,
        fixed: &[&Line],
        usage: &[ExplainedUsage],
    ) -> io::Result<()> {
        let fixed = Vec::from_iter(fixed.iter().map(|line| ExplainedUsage {
            lines: vec![Line::clone(line)],
            ..ExplainedUsage::default()
        }));
        let sections = fixed.iter().chain(usage);
        match self {
            Format::Table => table(out, statement, sections),
            Format::Jsonl => json_lines(out, statement, sections),
            Format::Csv => csv(out, sections),
        }
    }
}

fn table<'a>(
    out: &mut dyn Write,
    statement: &Statement,
    sections: impl Iterator<Item = &'a ExplainedUsage>,
) -> io::Result<()> {
    let (id, currency) = (Printable(&statement.id), Printable(&statement.currency));
    writeln!(out, "{id}\n{} to {}, in {currency}", statement.start, statement.end)?;
    for ExplainedUsage {
        lines,
        aggregation,
        levels,
        events,
        ..
    } in sections
    {
        writeln!(out)?;
        for line in lines {
            let (plan, version) = (Printable(&line.plan), line.plan_version);
            writeln!(out, "{}: {} (plan {plan}, version {version})", name(line), line.amount)?;
            let how = Some(calculation(line)).filter(|it| !it.is_empty());
            if !aggregation.is_empty() {
                let how = how.map(|how| format!(": {how}")).unwrap_or_default();
                writeln!(out, "  quantity {}{how}", line.quantity)?;
            }
        }
        match *aggregation {
            "" => {}
            "level" => {
                writeln!(out, "  time-weighted mean of a level with {} change(s)", events.len())?;
                for (time, level) in levels {
                    writeln!(out, "  the level was {level} before {time}")?;
                }
            }
            _ => writeln!(out, "  {aggregation} of {} event(s)", events.len())?,
        }
        let row = |event: &ExplainedEvent| {
            let (source, id) = event.id.clone().unwrap_or_default();
            let value = format!("{}{}", event.value, if event.is_reversal { " (reversed)" } else { "" });
            let record = format!("{}@{}", event.partition, event.offset);
            [event.time.to_string(), source, id, value, record].map(|text| Printable(text).to_string())
        };
        let header = (!events.is_empty()).then(|| ["TIME", "SOURCE", "ID", "VALUE", "RECORD"].map(str::to_owned));
        let rows = || header.clone().into_iter().chain(events.iter().map(row));
        let mut widths = [0; 5];
        for (column, text) in rows().flat_map(|row| row.into_iter().enumerate()) {
            widths
                .get_mut(column)
                .into_iter()
                .for_each(|width| *width = text.chars().count().clamp(*width, 64));
        }
        for row in rows() {
            let cells = row.iter().zip(widths).map(|(text, width)| format!("  {text:<width$}"));
            writeln!(out, "{}", String::from_iter(cells).trim_end())?;
        }
    }
    writeln!(
        out,
        "\ntotal {}, credits {}, due {}",
        statement.total, statement.credits, statement.due
    )
}

fn json_lines<'a>(
    out: &mut dyn Write,
    statement: &Statement,
    sections: impl Iterator<Item = &'a ExplainedUsage>,
) -> io::Result<()> {
    // JSON allows some characters inside strings that terminals interpret.
    let mut write = |value: serde_json::Value| writeln!(out, "{}", Printable(value.to_string()));
    for ExplainedUsage {
        lines,
        aggregation,
        levels,
        events,
        ..
    } in sections
    {
        for line in lines {
            write(json!({
                "record": "line", "statement": statement.id, "kind": line.kind, "meter": line.meter, "group": line.group,
                "aggregation": aggregation, "quantity": line.quantity, "items": line.items, "amount": line.amount,
                "currency": statement.currency, "plan": line.plan, "plan_version": line.plan_version,
            }))?;
        }
        let Some(line) = lines.first() else { continue };
        for (time, level) in levels {
            write(json!({"record": "level", "meter": line.meter, "group": line.group, "time": time, "value": level}))?;
        }
        for event in events {
            let (source, id) = event.id.clone().unzip();
            write(json!({
                "record": if event.is_reversal { "reversal" } else { "event" }, "meter": line.meter, "group": line.group,
                "time": event.time, "source": source, "id": id, "value": event.value,
                "partition": event.partition, "offset": event.offset,
            }))?;
        }
    }
    Ok(())
}

fn csv<'a>(out: &mut dyn Write, sections: impl Iterator<Item = &'a ExplainedUsage>) -> io::Result<()> {
    let mut csv = csv::Writer::from_writer(out);
    let mut write = |cells: [&str; 12]| {
        csv.write_record(cells).map_err(|error| match error.into_kind() {
            csv::ErrorKind::Io(error) => error,
            other => io::Error::other(format!("{other:?}")),
        })
    };
    write([
        "record",
        "meter",
        "group",
        "time",
        "source",
        "id",
        "value",
        "partition",
        "offset",
        "quantity",
        "amount",
        "calculation",
    ])?;
    for ExplainedUsage {
        lines,
        aggregation,
        levels,
        events,
        ..
    } in sections
    {
        let Some(first) = lines.first() else { continue };
        let meter = cell(
            &Some(first.meter.clone())
                .filter(|it| !it.is_empty())
                .unwrap_or_else(|| name(first)),
        );
        let group = cell(&group(first));
        for line in lines {
            let [quantity, amount] = [&line.quantity, &line.amount].map(ToString::to_string);
            write([
                "line",
                &meter,
                &group,
                "",
                "",
                "",
                "",
                "",
                "",
                &quantity,
                &amount,
                &cell(&calculation(line)),
            ])?;
        }
        for (time, level) in levels {
            let [time, level] = [time.to_string(), level.to_string()];
            write(["level", &meter, &group, &time, "", "", &level, "", "", "", "", ""])?;
        }
        for event in events {
            let (source, id) = event
                .id
                .as_ref()
                .map(|(source, id)| (cell(source), cell(id)))
                .unwrap_or_default();
            let value = if *aggregation == "distinct" {
                cell(&event.value)
            } else {
                event.value.clone()
            };
            let record = if event.is_reversal { "reversal" } else { "event" };
            let [time, partition, offset] = [
                event.time.to_string(),
                event.partition.to_string(),
                event.offset.to_string(),
            ];
            write([
                record, &meter, &group, &time, &source, &id, &value, &partition, &offset, "", "", "",
            ])?;
        }
    }
    csv.flush()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula() {
        let cells = ["=1+1", " @x", "a;=b", "=a;b", "-2", "a-b"].map(cell);
        assert_eq!(cells, ["'=1+1", "' @x", "a;'=b", "'=a;b", "'-2", "a-b"]);
        assert!(!cell("\t=1").starts_with('\t'));
    }
}
