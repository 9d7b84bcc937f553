//! Reads the input files: uncompressed, gzip or zip.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use examples_input::{Row, csv_rows};
use serde::Deserialize;

use crate::model::{MILES, MISSING, RawDeparture};
use crate::time::format_utc;

/// Returns the directory of the bundled January sample: `flights.csv`, `planes.csv`, `airlines.csv`.
///
/// Under Cargo, the package directory is known at run time; otherwise the search goes upwards from the working
/// directory. A path recorded at compile time could belong to another checkout that shares the target directory.
pub fn sample_dir() -> PathBuf {
    let told = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let starts = [told, std::env::current_dir().ok()];
    let found = starts.iter().flatten().find_map(|start| sample_above(start));
    found.unwrap_or_else(|| PathBuf::from(SAMPLE))
}

/// The sample's directory, relative to the project root.
const SAMPLE: &str = "tests/usage-billing/data";

fn sample_above(start: &Path) -> Option<PathBuf> {
    start
        .ancestors()
        .map(|folder| folder.join(SAMPLE))
        .find(|folder| folder.is_dir())
}

/// A row of `planes.csv`; the columns that are used.
#[derive(Clone, Debug, Deserialize)]
pub struct PlaneRow {
    /// The airline's code, which is the key.
    pub tailnum: String,
    /// The aircraft's number of seats.
    pub seats: String,
    /// The aircraft's model.
    pub model: String,
}

/// A row of `airlines.csv`.
#[derive(Clone, Debug, Deserialize)]
pub struct AirlineRow {
    /// The airline's code, which is the key.
    pub carrier: String,
    /// The airline's name.
    pub name: String,
}

/// A directory of input files.
#[derive(Clone, Debug)]
pub struct DataDir(PathBuf);

impl DataDir {
    /// Uses a directory with `flights.csv`, `planes.csv` and `airlines.csv`. Each may also be `….csv.gz` or
    /// `….csv.zip`.
    pub fn new(folder: impl Into<PathBuf>) -> Self {
        DataDir(folder.into())
    }

    /// Returns the departures, in file order.
    ///
    /// # Errors
    /// Fails if the file is missing or empty. An invalid row yields an error that states the file and the line.
    pub fn flights(&self) -> Result<impl Iterator<Item = Result<RawDeparture>> + use<>> {
        let required = [
            "year",
            "month",
            "day",
            "dep_time",
            "dep_delay",
            "carrier",
            "flight",
            "tailnum",
            "origin",
            "dest",
            "distance",
            "minute",
            "time_hour",
        ];
        csv_rows(&self.file("flights")?, &required, departure)
    }

    /// Returns the aircraft.
    ///
    /// # Errors
    /// As [`flights`](Self::flights).
    pub fn planes(&self) -> Result<impl Iterator<Item = Result<PlaneRow>> + use<>> {
        let mut seen = HashMap::new();
        csv_rows(&self.file("planes")?, &["tailnum", "seats", "model"], move |row| {
            let (tailnum, seats) = (row.code("tailnum")?, row.integer("seats", 0..=2_000)?.to_string());
            check_repetition(&mut seen, &tailnum, &seats)?;
            let model = row.optional("model").unwrap_or(MISSING).to_owned();
            Ok(PlaneRow { tailnum, seats, model })
        })
    }

    /// Returns the airlines.
    ///
    /// # Errors
    /// As [`flights`](Self::flights).
    pub fn airlines(&self) -> Result<impl Iterator<Item = Result<AirlineRow>> + use<>> {
        let mut seen = HashMap::new();
        csv_rows(&self.file("airlines")?, &["carrier", "name"], move |row| {
            let (carrier, name) = (row.code("carrier")?, row.text("name")?);
            check_repetition(&mut seen, &carrier, &name)?;
            Ok(AirlineRow { carrier, name })
        })
    }

    /// Returns the first form of the file that exists.
    fn file(&self, name: &str) -> Result<PathBuf> {
        let forms = ["csv", "csv.gz", "csv.zip"].map(|form| self.0.join(format!("{name}.{form}")));
        forms.into_iter().find(|path| path.is_file()).with_context(|| {
            let directory = self.0.display();
            format!(
                "cannot find {name}.csv (or .csv.gz, .csv.zip) in {directory}; see data/README.md for where to get the \
                 files"
            )
        })
    }
}

/// Converts a row to the spelling of the sample. Columns that billing does not use are passed on unchecked.
fn departure(row: &Row<'_>) -> Result<RawDeparture> {
    const HOUR_MS: i64 = 3_600_000;
    let integer = |column, range| row.integer(column, range).map(|number| number.to_string());
    let or_missing = |column, value: Result<String>| row.optional(column).map_or(Ok(MISSING.to_owned()), |_| value);
    let unused = |column| row.optional(column).unwrap_or(MISSING).to_owned();
    if row.optional("dep_time").is_none() && row.optional("dep_delay").is_some() {
        return Err(row.invalid("dep_delay", "contradicts the missing `dep_time` of a cancelled flight"));
    }
    let hour_ms = row.time_ms("time_hour")?;
    if hour_ms % HOUR_MS != 0 {
        return Err(row.invalid("time_hour", "is not a full hour"));
    }
    Ok(RawDeparture {
        year: integer("year", 1970..=9999)?,
        month: integer("month", 1..=12)?,
        day: integer("day", 1..=31)?,
        dep_time: or_missing("dep_time", integer("dep_time", 0..=2_400))?,
        sched_dep_time: unused("sched_dep_time"),
        dep_delay: or_missing("dep_delay", integer("dep_delay", -1_440..=14_400))?,
        arr_time: unused("arr_time"),
        sched_arr_time: unused("sched_arr_time"),
        arr_delay: unused("arr_delay"),
        carrier: row.code("carrier")?,
        flight: integer("flight", 0..=99_999)?,
        tailnum: or_missing("tailnum", row.code("tailnum"))?,
        origin: row.code("origin")?,
        dest: row.code("dest")?,
        air_time: unused("air_time"),
        distance: integer("distance", MILES)?,
        hour: unused("hour"),
        minute: integer("minute", 0..=59)?,
        time_hour: format_utc(hour_ms),
    })
}

fn check_repetition(seen: &mut HashMap<String, String>, key: &str, value: &str) -> Result<()> {
    let earlier = seen.entry(key.to_owned()).or_insert_with(|| value.to_owned());
    ensure!(
        earlier == value,
        "{key} has `{value}`, but `{earlier}` in an earlier line"
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::disallowed_methods)]
    use std::fs::File;
    use std::io::Write as _;

    use super::*;

    const CSV: &str = "carrier,name\nUA,United Air Lines Inc.\n";

    fn names(folder: &Path) -> Vec<String> {
        let rows = DataDir::new(folder).airlines().unwrap();
        rows.map(|row| row.unwrap().name).collect()
    }

    #[test]
    fn the_sample_is_january() {
        let data = DataDir::new(sample_dir());
        assert_eq!(data.flights().unwrap().count(), 27_004);
        assert_eq!(
            (data.planes().unwrap().count(), data.airlines().unwrap().count()),
            (3_322, 16)
        );
    }

    #[test]
    fn packed_files_read_as_plain_ones() {
        let expected = ["United Air Lines Inc."];
        let plain = tempfile::tempdir().unwrap();
        std::fs::write(plain.path().join("airlines.csv"), CSV).unwrap();
        assert_eq!(names(plain.path()), expected);

        let gz = tempfile::tempdir().unwrap();
        let mut encoder = flate2::write::GzEncoder::new(
            File::create(gz.path().join("airlines.csv.gz")).unwrap(),
            flate2::Compression::fast(),
        );
        encoder.write_all(CSV.as_bytes()).unwrap();
        encoder.finish().unwrap();
        assert_eq!(names(gz.path()), expected);

        let zip = tempfile::tempdir().unwrap();
        let mut writer = zip::ZipWriter::new(File::create(zip.path().join("airlines.csv.zip")).unwrap());
        writer
            .start_file("folder/airlines.csv", zip::write::SimpleFileOptions::default())
            .unwrap();
        writer.write_all(CSV.as_bytes()).unwrap();
        writer.finish().unwrap();
        assert_eq!(names(zip.path()), expected);
    }

    #[test]
    fn a_missing_file_is_named() {
        let folder = tempfile::tempdir().unwrap();
        let error = DataDir::new(folder.path()).planes().err().unwrap();
        assert!(error.to_string().contains("cannot find planes.csv"), "{error}");
    }

    #[test]
    fn the_sample_is_that_of_the_running_checkout() {
        let told = std::env::var("CARGO_MANIFEST_DIR").unwrap();
        assert_eq!(sample_dir(), Path::new(&told).join("data"));
        assert_eq!(sample_above(Path::new("/")), None);
    }
}
