//! The rows that use only the DSL.
#![allow(clippy::ptr_arg, reason = "operators pass their keys as `&String`")]

use std::time::Duration;

use anyhow::bail;
use streams_dsl::{
    AsOf, AsyncCalls, Attempt, BoxError, Calendar, CalendarWindows, Consumed, DAY, DuplicatesWithin, EmitStrategy,
    JoinWindows, Joined, KGroupedStream, KGroupedTable, KStream, KTable, Lookups, MINUTE, Materialized, Retries,
    SECOND, SessionWindows, SlidingWindows, StreamsBuilder, Suppressed, TimeWindowedKStream, TimeWindows, Top,
    WindowValues, Windowed, Zone, Zoned, ZonedWindows,
};

use super::{Plan, Total, Usage, Users, WINDOW, WINDOW_MS, stores};

pub(super) struct Topics<'a> {
    pub(super) builder: &'a StreamsBuilder,
    pub(super) input: &'a str,
    pub(super) plans: &'a str,
    pub(super) output: &'a str,
}

impl Topics<'_> {
    /// Adds the steps of a row.
    pub(super) fn add(&self, row: &str) -> anyhow::Result<()> {
        if let Some(windows) = self.windows(row) {
            // Sessions that merge are deleted, so the tombstones are part of the result.
            windows.to_stream().select_key(window_name).to(self.output);
            return Ok(());
        }
        let groups = [
            Self::records,
            Self::aggregates,
            Self::sets,
            Self::closed_windows,
            Self::tables,
            Self::joins,
        ];
        for group in groups {
            if let Some(totals) = group(self, row) {
                totals.to(self.output);
                return Ok(());
            }
        }
        let Some(totals) = stores::processed(self, row) else {
            bail!("the suite `operators` has no row {row}");
        };
        totals.to(self.output);
        Ok(())
    }

    pub(super) fn usage(&self) -> KStream<String, Usage> {
        self.builder.stream(self.input)
    }

    fn grouped(&self) -> KGroupedStream<String, Usage> {
        self.usage().group_by_key()
    }

    fn sums(&self, stored: Materialized<String, Total>) -> KTable<String, Total> {
        self.grouped().aggregate(Total::default, add, stored)
    }

    fn plan_table(&self) -> KTable<String, Plan> {
        self.builder.table(self.plans)
    }

    fn records(&self, row: &str) -> Option<KStream<String, Total>> {
        Some(match row {
            "stateless" => {
                let branches = self.usage().filter(|_, usage| usage.amount > 10).split();
                let even = branches.branch("even", is_even).map_values(amount);
                let odd = branches.default_branch("odd");
                even.merge(&odd.flat_map(|_, usage| [(usage.project.clone(), Total::of(usage.amount))]))
            }
            "repartition" => self.usage().select_key(project).repartition().map_values(amount),
            "async" => {
                let call =
                    |_: String, usage: Usage, _: Attempt| async move { Ok::<_, BoxError>(Total::of(usage.amount)) };
                self.usage().map_async(AsyncCalls::named("call"), call)
            }
            "lookup-join" => {
                let fetch = |_: String| async { Ok::<_, BoxError>(Some(3_i64)) };
                let lookups = Lookups::from("prices").cache(10_000, MINUTE);
                self.usage()
                    .lookup_join(lookups, project, fetch, |_, usage, price: &i64| {
                        Total::of(usage.amount * price)
                    })
            }
            "retries" => {
                let call = |key: &String, usage: &Usage, _: &Attempt| Ok::<_, BoxError>(amount(key, usage));
                self.usage()
                    .map_values_with_retries(Retries::named("call", [SECOND]), call)
            }
            "drop-duplicates" => {
                let within = DuplicatesWithin::of(WINDOW).per_key();
                let firsts = self
                    .usage()
                    .drop_duplicates_by(within, |_, usage| usage.id.clone(), "s");
                firsts.map_values(amount)
            }
            _ => return None,
        })
    }

    fn aggregates(&self, row: &str) -> Option<KStream<String, Total>> {
        let stored = Materialized::<String, Total>::named("s");
        Some(match row {
            "sum" => self.sums(stored).values(),
            "sum-in-memory" => self.sums(stored.in_memory()).values(),
            "sum-ttl" => self.sums(stored.ttl(WINDOW)).values(),
            "suppress-time" => self
                .sums(stored)
                .suppress(Suppressed::until_time_limit(WINDOW))
                .values(),
            "count" => {
                let counts = self.usage().group_by(project).count("s").values();
                counts.map_values(|_, count| Total::of(*count))
            }
            "reduce" => {
                let larger =
                    |_: &String, new: &Usage, old: Usage| if new.amount > old.amount { new.clone() } else { old };
                self.grouped().reduce(larger, "s").values().map_values(amount)
            }
            "cogroup" => {
                let all = self.usage();
                let (even, odd) = (
                    all.filter(is_even).group_by_key(),
                    all.filter_not(is_even).group_by_key(),
                );
                even.cogroup(add)
                    .cogroup(&odd, add)
                    .aggregate(Total::default, stored)
                    .values()
            }
            "spread" => self
                .grouped()
                .spread_over(8)
                .aggregate(Total::default, add, merge, stored)
                .values(),
            "count-windows" => self.grouped().count_windowed(10).aggregate(Total::default, add, stored),
            "count-distinct" => {
                let counts = self
                    .grouped()
                    .count_distinct(|_, usage| usage.user.clone(), "s")
                    .values();
                counts.map_values(|_, count| Total::of(*count))
            }
            "top" => self
                .grouped()
                .top_n(10, |usage| usage.amount, "s")
                .values()
                .map_values(top_amounts),
            _ => return None,
        })
    }

    fn sets(&self, row: &str) -> Option<KStream<String, Total>> {
        let sizes = || {
            let insert = |_: &String, usage: &Usage, mut seen: Users| {
                seen.users.insert(usage.user.clone());
                seen.sum += usage.amount;
                seen
            };
            let sets = self.grouped().aggregate(Users::default, insert, "s").values();
            sets.map_values(|_, seen| Total {
                sum: seen.sum,
                count: seen.users.len() as i64,
            })
        };
        Some(match row {
            "set" | "set-no-dead-letters" => sizes(),
            "set-repartition" => sizes().repartition(),
            // Java's cache skips updates, so only a key's last value is the same in all programs.
            "set-window" => {
                let windows = sizes()
                    .group_by_key()
                    .windowed_by(TimeWindows::of(WINDOW).grace(MINUTE));
                let lasts = windows.reduce(|_, new, _| *new, "lasts").values();
                lasts.select_key(|window, _| window.key.clone())
            }
            "set-join" => sizes().join_table(&self.plan_table(), |_, size, plan: &Plan| {
                size.plus(Total::of(plan.price))
            }),
            _ => return None,
        })
    }

    fn windows(&self, row: &str) -> Option<KTable<Windowed<String>, Total>> {
        let emit = match row.ends_with("-final") {
            true => EmitStrategy::OnWindowClose,
            false => EmitStrategy::OnWindowUpdate,
        };
        Some(match row {
            "tumbling" | "tumbling-final" => totals(self.grouped().windowed_by(tumbling()), emit),
            "hopping" | "hopping-final" => totals(self.grouped().windowed_by(hopping()), emit),
            "sliding" | "sliding-dense" => totals(
                self.grouped()
                    .windowed_by(SlidingWindows::of(WINDOW).grace(Duration::ZERO)),
                emit,
            ),
            "calendar" => {
                let days = CalendarWindows::of(Calendar::days("Europe/Berlin")).grace(Duration::ZERO);
                totals(self.grouped().windowed_by(days), emit)
            }
            "session" | "session-final" => {
                let sessions = self.grouped().windowed_by(sessions()).emit_strategy(emit);
                sessions.aggregate(Total::default, add, merge, "s")
            }
            "suppress" => {
                totals(self.grouped().windowed_by(tumbling()), emit).suppress(Suppressed::until_window_closes())
            }
            _ => return None,
        })
    }

    /// The windowed rows whose result is a stream.
    fn closed_windows(&self, row: &str) -> Option<KStream<String, Total>> {
        let results = match row {
            "collect" => self.grouped().windowed_by(tumbling()).collect(collected, "s"),
            "collect-hopping" => self.grouped().windowed_by(hopping()).collect(collected, "s"),
            "collect-session" => self.grouped().windowed_by(sessions()).collect(collected, "s"),
            // A tenth of the records are a window behind.
            "revisions" => {
                let usage = self.usage().update_meta(|record, meta| {
                    if record.value.amount % 10 == 0 {
                        meta.timestamp_ms -= WINDOW_MS;
                    }
                });
                let sums = totals(
                    usage.group_by_key().windowed_by(tumbling()),
                    EmitStrategy::OnWindowClose,
                );
                let revisions = sums.revisions(MINUTE);
                sums.values()
                    .merge(&revisions.flat_map_values(|_, revision| revision.new.as_ref().map(|new| new.value)))
            }
            "zoned" => {
                let zone: Zone = "Asia/Kolkata".parse().ok()?;
                let zoned = self
                    .usage()
                    .group_by(move |customer, _| Zoned::new(customer.clone(), zone.clone()));
                let days = zoned.windowed_by(ZonedWindows::days().grace(Duration::ZERO));
                let sums = days.aggregate(
                    Total::default,
                    |_, usage, total| total.plus(Total::of(usage.amount)),
                    "s",
                );
                return Some(
                    sums.values()
                        .select_key(|day, _| format!("{}@{}", day.key.key, day.window.start_ms)),
                );
            }
            _ => return None,
        };
        Some(results.select_key(window_name))
    }

    fn tables(&self, row: &str) -> Option<KStream<String, Total>> {
        let table = || self.builder.table::<String, Usage>(self.input);
        let by_project = |letters: usize| -> KGroupedTable<String, Usage> {
            table().group_by(move |_, usage| {
                (
                    usage.project.get(..letters).unwrap_or(&usage.project).to_owned(),
                    usage.clone(),
                )
            })
        };
        let totals = match row {
            "table" => {
                let rows = self.usage().map_values(|_, usage| Some(usage.clone()));
                let rows = rows.to_table(Materialized::<String, Usage>::named("s"));
                rows.filter(|_, usage| usage.amount > 0).map_values(amount)
            }
            "grouped-table" => {
                let subtract = |_: &String, usage: &Usage, total: Total| {
                    total.plus(Total {
                        sum: -usage.amount,
                        count: -1,
                    })
                };
                by_project(36).aggregate(Total::default, add, subtract, "s")
            }
            // The first letter of a UUID gives 16 large groups.
            "table-top" => {
                let tops = by_project(1).top_n(10, |usage| (usage.amount, usage.customer.clone()), "s");
                return Some(tops.values().map_values(top_amounts));
            }
            "table-table-join" => table().join(&self.plan_table(), priced),
            "foreign-key-join" => {
                table().join_foreign_key(&self.plan_table(), |key, usage| Some(project(key, usage)), priced)
            }
            _ => return None,
        };
        Some(totals.values())
    }

    fn joins(&self, row: &str) -> Option<KStream<String, Total>> {
        let history = || Materialized::<String, Plan>::named("plans").versioned(DAY);
        let versioned = || {
            self.builder
                .table_with::<String, Plan>(self.plans, Consumed::default(), history())
        };
        let sides = || {
            let all = self.usage();
            (all.filter(is_even), all.filter_not(is_even))
        };
        let within = JoinWindows::of(WINDOW).grace(Duration::ZERO);
        Some(match row {
            "stream-table-join" => self.usage().join_table(&self.plan_table(), priced),
            "versioned-join" => self.usage().join_table(&versioned(), priced),
            "grace-join" => self
                .usage()
                .join_table_with(&versioned(), priced, Joined::named("j").grace(WINDOW)),
            "scheduled-join" => {
                let from = Consumed::<String, Plan>::default().timestamps_by(|_, _, times| times.record_ms);
                self.usage()
                    .join_table(&self.builder.scheduled_table(self.plans, from, history()), priced)
            }
            "global-join" => {
                self.usage()
                    .join_global(&self.builder.global_table::<String, Plan>(self.plans), project, priced)
            }
            "as-of-join" => {
                let (even, odd) = sides();
                even.join_as_of(&odd, both, AsOf::stored_in("s", WINDOW))
            }
            "inner-join" => {
                let (even, odd) = sides();
                even.join(&odd, both, within)
            }
            "left-join" => {
                let (even, odd) = sides();
                even.left_join(&odd, |key, even, odd| either(key, Some(even), odd), within)
            }
            "outer-join" => {
                let (even, odd) = sides();
                even.outer_join(&odd, either, within)
            }
            _ => return None,
        })
    }
}

fn tumbling() -> TimeWindows {
    TimeWindows::of(WINDOW).grace(Duration::ZERO)
}

/// Returns windows of which 12 contain each record.
fn hopping() -> TimeWindows {
    TimeWindows::of(12 * SECOND).advance_by(SECOND).grace(Duration::ZERO)
}

fn sessions() -> SessionWindows {
    SessionWindows::of(WINDOW).grace(Duration::ZERO)
}

fn totals(windows: TimeWindowedKStream<String, Usage>, emit: EmitStrategy) -> KTable<Windowed<String>, Total> {
    windows.emit_strategy(emit).aggregate(Total::default, add, "s")
}

fn window_name<V>(windowed: &Windowed<String>, _: &V) -> String {
    format!(
        "{}@{}/{}",
        windowed.key, windowed.window.start_ms, windowed.window.end_ms
    )
}

fn amount(_: &String, usage: &Usage) -> Total {
    Total::of(usage.amount)
}

fn project(_: &String, usage: &Usage) -> String {
    usage.project.clone()
}

fn is_even(_: &String, usage: &Usage) -> bool {
    usage.amount % 2 == 0
}

fn add(_: &String, usage: &Usage, total: Total) -> Total {
    total.plus(Total::of(usage.amount))
}

fn merge(_: &String, left: Total, right: Total) -> Total {
    left.plus(right)
}

fn priced(_: &String, usage: &Usage, plan: &Plan) -> Total {
    Total::of(usage.amount * plan.price)
}

fn both(key: &String, left: &Usage, right: &Usage) -> Total {
    either(key, Some(left), Some(right))
}

fn either(_: &String, left: Option<&Usage>, right: Option<&Usage>) -> Total {
    let total = |usage: Option<&Usage>| usage.map_or_else(Total::default, |usage| Total::of(usage.amount));
    total(left).plus(total(right))
}

fn collected(_: &Windowed<String>, values: WindowValues<'_, Usage>) -> Total {
    values.fold(Total::default(), |total, usage| total.plus(Total::of(usage.amount)))
}

fn top_amounts(key: &String, top: &Top<Usage>) -> Total {
    top.iter().fold(Total::default(), |total, usage| add(key, usage, total))
}
