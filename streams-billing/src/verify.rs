//! `verify`: recomputes the statements from the input topics, and compares them with those that were issued.

mod changes;
mod compare;
mod progress;

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::io::Write;
use std::sync::PoisonError;

use streams_core::text::Printable;
use streams_dsl::BoxError;
use streams_metering::inspect::{LEDGER_STORE, Setting, migration, number_of, split_id};
use streams_metering::{Statement, Time};

pub(crate) use self::compare::ALL_TIME;
use self::compare::{Doubts, Verdict, differences};
use self::progress::Progress;
use crate::accounts::Accounts;
use crate::committed::Committed;
use crate::issued::{approvals, scan_statements};
use crate::replay::{Replay, StartArgs, Watermarks, cutover};
use crate::service::Service;

/// The most periods whose statements are in memory at once.
const BATCH: usize = 50_000;

#[derive(Clone, clap::Args)]
#[group(id = "billing-verify")]
pub(crate) struct Args {
    /// Start from the newest savepoint before this time, such as the start of the last period [default: as early as possible]
    #[arg(long, value_name = "TIME", requires = "location")]
    since: Option<Time>,
    #[command(flatten)]
    start: StartArgs,
}

/// Removes the offsets, which differ in a copy of the input.
fn without_offsets(mut statement: Statement) -> Statement {
    for line in &mut statement.lines {
        line.offsets.clear();
    }
    statement
}

fn digest(statement: Statement) -> u64 {
    let mut hasher = DefaultHasher::new();
    serde_json::to_vec(&without_offsets(statement))
        .unwrap_or_default()
        .hash(&mut hasher);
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
    /// The issued statements that the replay does not give, because they precede its savepoint.
    earlier: BTreeSet<String>,
    issued_later: usize,
    unreadable: Vec<String>,
}

fn screen(
    service: &Service<'_>,
    replay: &Replay,
    start: &Watermarks,
    progress: &Progress,
) -> Result<Screening, BoxError> {
    let (mut recomputed, mut found) = (BTreeMap::new(), Screening::default());
    scan_statements(service, &replay.topic, |raw| {
        let is_required = raw.time < progress.next_statements.of(&raw.customer);
        recomputed.insert(raw.id.clone(), (digest(raw.parse()?), is_required, false));
        Ok(())
    })?;
    found.unreadable = scan_statements(service, &service.statements, |raw| {
        let is_equal = match recomputed.get_mut(&raw.id) {
            Some((expected, _, is_issued)) => {
                *is_issued = true;
                *expected == digest(raw.parse()?)
            }
            None if raw.time < start.of(&raw.customer) || found.earlier.contains(&raw.id) => {
                found.earlier.insert(raw.id);
                return Ok(());
            }
            None if raw.time > progress.watermarks.of(&raw.customer) => {
                found.issued_later += usize::from(found.later.insert(raw.parse()?.id));
                return Ok(());
            }
            None => raw.parse().map(|_| false)?,
        };
        let period = split_id(&raw.id).0;
        found.periods.insert(period.to_owned());
        found.suspects.extend((!is_equal).then(|| period.to_owned()));
        Ok(())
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

/// The issued and the recomputed statements of periods, by their ids.
type Periods<'a> = BTreeMap<&'a str, [Vec<Statement>; 2]>;

fn read_periods<'a>(
    service: &Service<'_>,
    replay: &Replay,
    found: &Screening,
    ids: &[&'a String],
) -> Result<Periods<'a>, BoxError> {
    let mut periods: Periods<'_> = ids.iter().map(|id| (id.as_str(), Default::default())).collect();
    for (side, topic) in [&service.statements, &replay.topic].into_iter().enumerate() {
        scan_statements(service, topic, |raw| {
            let sides = periods.get_mut(split_id(&raw.id).0);
            if let Some(own) = sides.and_then(|sides| sides.get_mut(side)) {
                let statement = without_offsets(raw.parse()?);
                if !found.later.contains(&raw.id) && !own.contains(&statement) {
                    own.push(statement);
                }
            }
            Ok(())
        })?;
    }
    if replay.savepoint.is_some() {
        add_saved(service, replay, found, &mut periods)?;
    }
    for statements in periods.values_mut().flatten() {
        statements.sort_by_key(|statement| number_of(&statement.id));
    }
    Ok(periods)
}

/// Adds the statements from before the savepoint to the recomputed ones.
fn add_saved(
    service: &Service<'_>,
    replay: &Replay,
    found: &Screening,
    periods: &mut Periods<'_>,
) -> Result<(), BoxError> {
    let customers = BTreeSet::from_iter(periods.values().flatten().flatten().map(|it| it.customer.clone()));
    let mut accounts = Accounts::read(service, &replay.config.application_id, |name| customers.contains(name))?;
    for [issued, recomputed] in periods.values_mut() {
        let Some(first) = issued.first() else { continue };
        let Some(account) = accounts.remembered(&first.customer)? else {
            continue;
        };
        for statement @ Statement { id, .. } in &*issued {
            if recomputed.iter().any(|other| other.id == *id) {
                continue;
            }
            if let Some(saved) = account.statements.get(id) {
                recomputed.push(without_offsets(saved.clone()));
            } else if found.earlier.contains(id) && account.has_forgotten(id, statement.start..statement.end) {
                recomputed.push(statement.clone());
            }
        }
    }
    Ok(())
}

/// Returns whether it has compared the bills, and found no difference.
pub(crate) fn run(args: &Args, service: &Service<'_>, out: &mut dyn Write) -> Result<bool, BoxError> {
    let cutover = cutover(service)?;
    let mut progress = Progress::read(service, cutover)?;
    let end = Time(progress.next_statements.highest().0 - 1).max(progress.watermarks.highest());
    let mut replay = Replay::up_to(service, cutover, end)?;
    args.start.choose(service, &mut replay, args.since)?;
    replay.run(|start| {
        // If this clock is ahead of the brokers', the replay can include input that arrived after the first reading.
        progress.limit_to(&Progress::read(service, cutover)?.next_statements);
        let found = screen(service, &replay, start, &progress)?;
        report(service, &replay, &found, end, out)
    })
}

fn report(
    service: &Service<'_>,
    replay: &Replay,
    found: &Screening,
    end: Time,
    out: &mut dyn Write,
) -> Result<bool, BoxError> {
    let (committed, cutover) = (Committed::read(service.config)?, replay.cutover);
    let saved = replay.savepoint.as_ref().map(|info| Time(info.time_ms));
    let changed = |setting| committed.last_change(setting).filter(|time| Some(*time) > saved);
    let mut doubts = Doubts {
        pipeline: service.pipeline,
        cutover,
        lost_until: replay.lost.iter().map(|(_, until)| *until).max(),
        migrations: BTreeMap::new(),
        reconciled: BTreeSet::new(),
        horizon_changed: changed(Setting::Horizon),
        grace_changed: changed(Setting::Grace),
        rule_changed: changed(Setting::Rule),
        plan_changes: BTreeMap::new(),
    };
    if !found.suspects.is_empty() {
        if doubts.rule_changed.is_some() {
            doubts.plan_changes = changes::read(service)?;
        }
        doubts
            .reconciled
            .extend(approvals(&service.inspector, service.pipeline)?.into_keys());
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
    let mut explained = 0;
    found
        .unreadable
        .iter()
        .try_for_each(|text| write(format!("DIFFERENT {text}")))?;
    for batch in Vec::from_iter(&found.suspects).chunks(BATCH) {
        for (period, [issued, recomputed]) in &read_periods(service, replay, found, batch)? {
            match doubts.compare(issued, recomputed) {
                Verdict::Equal => explained += 1,
                Verdict::EqualInSum => by_sum += 1,
                Verdict::Unknown(reason) => {
                    unknown += 1;
                    write(format!("NOT VERIFIED {period}: {reason}"))?;
                    if doubts.horizon_changed.is_some() {
                        differences(issued, recomputed)
                            .iter()
                            .try_for_each(|line| write(format!("  {line}")))?;
                    }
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
    if let Some(info) = &replay.savepoint {
        let (name, earlier) = (&info.name, found.earlier.len());
        write(format!(
            "Started from the savepoint {name}. The {earlier} statement(s) before it are not compared."
        ))?;
    } else if unknown > 0 {
        write("A replay from a savepoint needs no earlier input or settings; pass --location and --since.".to_owned())?;
    }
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
    let periods = found.periods.len();
    let equal = periods - found.suspects.len() + by_sum + explained;
    if periods == 0 {
        write(
            "NOTHING WAS COMPARED: no final statement or correction was issued or recomputed in that time.".to_owned(),
        )?;
        if let Some(first) = replay.first_reject.get() {
            write(format!("NOT BILLED: the replay has rejected records, such as {first}"))?;
        }
    }
    write(format!(
        "Compared {periods} period(s) up to {end}: {equal} equal, {different} different, {unknown} not verified."
    ))?;
    // An unverified period does not match its replay. Its excuse could hide a wrong bill.
    Ok(equal > 0 && different == 0 && unknown == 0 && !is_unsorted)
}
