//! `verify`: recomputes the statements from the input topics, and compares them with those that were issued.

mod compare;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::Write;
use std::sync::PoisonError;

use streams_core::text::Printable;
use streams_dsl::BoxError;
use streams_metering::inspect::{LEDGER_STORE, migration, split_id};
use streams_metering::{Statement, StatementKind, Time};

pub(crate) use self::compare::ALL_TIME;
use self::compare::{Doubts, Verdict};
use crate::replay::{Replay, Watermarks};
use crate::service::Service;

/// The most periods whose statements are in memory at once.
const BATCH: usize = 50_000;

/// Passes the final statements and corrections in a topic to `visit`, with the times at which they became due, which the
/// replay has in its keys. Returns the records that are no statements.
fn scan(service: &Service<'_>, topic: &str, mut visit: impl FnMut(Statement, Time)) -> Result<Vec<String>, BoxError> {
    let mut unreadable = Vec::new();
    let read = |partition, record: streams_dsl::inspect::ReadRecord| match serde_json::from_slice::<Statement>(
        &record.value.unwrap_or_default(),
    ) {
        Ok(it) if matches!(it.kind, StatementKind::Draft | StatementKind::Preview) => {}
        Ok(statement) => {
            let key = record.key.filter(|_| topic != service.statements).unwrap_or_default();
            let due_ms = String::from_utf8_lossy(&key)
                .split(' ')
                .next()
                .and_then(|time| time.parse().ok());
            visit(statement, Time(due_ms.unwrap_or(record.timestamp_ms)));
        }
        Err(error) => unreadable.push(format!(
            "{topic}-{partition}@{} is no statement: {error}",
            record.offset
        )),
    };
    service.inspector.scan(topic, |_, all| all, read)?;
    Ok(unreadable)
}

fn digest(statement: &Statement) -> u64 {
    let mut hasher = DefaultHasher::new();
    serde_json::to_vec(statement).unwrap_or_default().hash(&mut hasher);
    hasher.finish()
}

/// The result of comparing statements by their ids and digests.
#[derive(Default)]
struct Screening {
    periods: BTreeSet<String>,
    /// The periods in which some statement differs.
    suspects: BTreeSet<String>,
    /// The statements that only one side has, because they are beyond the watermark.
    later: BTreeSet<String>,
    issued_later: usize,
    unreadable: Vec<String>,
}

fn screen(service: &Service<'_>, replay: &Replay, watermarks: &Watermarks) -> Result<Screening, BoxError> {
    let (mut recomputed, mut found) = (BTreeMap::new(), Screening::default());
    scan(service, &replay.topic, |statement, due| {
        // The service may have stopped between two statements that are due at its watermark.
        let is_required = due < watermarks.of(&statement.customer);
        recomputed.insert(statement.id.clone(), (digest(&statement), is_required, false));
    })?;
    found.unreadable = scan(service, &service.statements, |statement, due| {
        let is_equal = match recomputed.get_mut(&statement.id) {
            Some((expected, _, is_issued)) => {
                *is_issued = true;
                *expected == digest(&statement)
            }
            None if due > watermarks.of(&statement.customer) => {
                found.issued_later += usize::from(found.later.insert(statement.id));
                return;
            }
            None => false,
        };
        found.periods.insert(split_id(&statement.id).0.to_owned());
        found
            .suspects
            .extend((!is_equal).then(|| split_id(&statement.id).0.to_owned()));
    })?;
    for (id, (_, is_required, _)) in recomputed.into_iter().filter(|(_, (.., is_issued))| !is_issued) {
        if is_required {
            found.periods.insert(split_id(&id).0.to_owned());
            found.suspects.insert(split_id(&id).0.to_owned());
        } else {
            found.later.insert(id);
        }
    }
    Ok(found)
}

/// Returns whether there is no difference.
pub(crate) fn run(service: &Service<'_>, out: &mut dyn Write) -> Result<bool, BoxError> {
    let watermarks = Watermarks::read(service)?;
    let replay = Replay::new(service, watermarks.highest())?;
    replay.run(|| report(service, &replay, &watermarks, out))
}

fn report(
    service: &Service<'_>,
    replay: &Replay,
    watermarks: &Watermarks,
    out: &mut dyn Write,
) -> Result<bool, BoxError> {
    let (found, cutover) = (screen(service, replay, watermarks)?, replay.cutover);
    let mut doubts = Doubts {
        pipeline: service.pipeline,
        cutover,
        lost_until: replay.lost.iter().map(|(_, until)| *until).max(),
        migrations: BTreeMap::new(),
    };
    if !found.suspects.is_empty() {
        service.inspector.scan(
            &service.topic(&format!("{LEDGER_STORE}-changelog")),
            |_, all| all,
            |_, row| {
                doubts
                    .migrations
                    .extend(row.key.zip(row.value).and_then(|(key, value)| migration(&key, &value)));
            },
        )?;
    }
    let mut write = |text: String| writeln!(out, "{}", Printable(text));
    let (mut different, mut unknown, mut by_sum) = (found.unreadable.len(), 0, 0);
    found
        .unreadable
        .iter()
        .try_for_each(|text| write(format!("DIFFERENT {text}")))?;
    for batch in Vec::from_iter(&found.suspects).chunks(BATCH) {
        let mut periods: BTreeMap<&str, [Vec<Statement>; 2]> =
            batch.iter().map(|id| (&***id, Default::default())).collect();
        for (side, topic) in [&service.statements, &replay.topic].into_iter().enumerate() {
            scan(service, topic, |statement, _| {
                let own = periods
                    .get_mut(split_id(&statement.id).0)
                    .and_then(|sides| sides.get_mut(side));
                if let Some(own) = own.filter(|own| !found.later.contains(&statement.id) && !own.contains(&statement)) {
                    own.push(statement);
                }
            })?;
        }
        for (period, [issued, recomputed]) in &periods {
            match doubts.compare(issued, recomputed) {
                Verdict::EqualInSum => by_sum += 1,
                Verdict::Unknown(reason) => {
                    unknown += 1;
                    write(format!("NOT VERIFIED {period}: {reason}"))?;
                }
                Verdict::Different(lines) => {
                    different += 1;
                    write(format!("DIFFERENT {period}"))?;
                    lines.iter().try_for_each(|line| write(format!("  {line}")))?;
                }
            }
        }
    }
    replay
        .lost
        .iter()
        .try_for_each(|(warning, _)| write(format!("Expired input: {warning}.")))?;
    if by_sum > 0 {
        let when = cutover.map_or("without log-time order".to_owned(), |time| {
            format!("before the cut-over at {time}")
        });
        write(format!(
            "{by_sum} period(s) are equal only in the sum of their statements: {when}, a replay can divide a bill differently."
        ))?;
    }
    if !found.later.is_empty() {
        let (issued, expected) = (found.issued_later, found.later.len() - found.issued_later);
        write(format!(
            "Not compared, because they are at or after the watermark of their task: {issued} issued statement(s), and {expected} \
             that the service has yet to issue."
        ))?;
    }
    let too_old = replay.too_old.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(first) = &too_old.first {
        let count = too_old.records.len();
        write(format!(
            "NOT BILLED: {count} record(s) arrived more than a horizon late, such as {first}"
        ))?;
    }
    // Without log-time order, they can also be from a late sender, whose rejects are ordinary.
    let is_unsorted = too_old.first.is_some() && cutover.is_some();
    let (periods, watermark) = (found.periods.len(), watermarks.highest());
    let equal = periods - found.suspects.len() + by_sum;
    write(format!(
        "Compared {periods} period(s) up to {watermark}: {equal} equal, {different} different, {unknown} not verified."
    ))?;
    Ok(different == 0 && !is_unsorted && (equal > 0 || unknown == 0))
}
