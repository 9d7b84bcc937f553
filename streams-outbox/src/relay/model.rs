//! Runs several relays against a model of both systems with seeded faults: steps fail before or after taking effect,
//! relays die, and slots are taken from live owners. The log is then compared with the appended events.

use std::collections::{BTreeMap, HashMap};

use proptest::prelude::*;

use super::choose::{Candidate, Refusal, Retry, choose};
use super::steps::{Effect, Outcome, Receipt, RelayCore, Slot};

const SLOTS: usize = 3;
const RELAYS: usize = 3;
const LEASE_MS: i64 = 400;
const RETRY: Retry = Retry {
    attempts: 1_000,
    first_ms: 10,
    longest_ms: 100,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Status {
    Free { not_before_ms: i64 },
    Claimed { slot: i32, batch: i64 },
    Sent,
}

#[derive(Debug)]
struct Row {
    aggregate: u8,
    status: Status,
    /// How many more times Kafka will reject it, and how many times it has.
    refusals: u8,
    attempts: i32,
}

#[derive(Debug, Default)]
struct SlotRow {
    epoch: i64,
    /// The end of the lease, or 0 if the owner is gone.
    lease_until_ms: i64,
    owner: u32,
    batch: i64,
    receipt: Option<Receipt>,
}

/// The database, and Kafka's log, receipts, and producer epoch and open transaction per transactional id.
#[derive(Debug, Default)]
struct World {
    now_ms: i64,
    rows: Vec<Row>,
    slots: Vec<SlotRow>,
    log: Vec<i64>,
    receipts: BTreeMap<i32, Vec<i64>>,
    producers: BTreeMap<i32, i64>,
    open: BTreeMap<i32, (i64, Vec<i64>)>,
}

struct Relay {
    id: u32,
    core: RelayCore,
    /// Its producer's epoch.
    producer: i64,
    claimed: Vec<i64>,
}

impl Relay {
    fn new(id: u32) -> Self {
        Relay {
            id,
            core: RelayCore::new(4, 50),
            producer: 0,
            claimed: Vec::new(),
        }
    }
}

impl World {
    fn new(rows: &[(u8, u8)]) -> Self {
        let row = |(aggregate, refusals): &(u8, u8)| Row {
            aggregate: *aggregate,
            status: Status::Free { not_before_ms: 0 },
            refusals: *refusals,
            attempts: 0,
        };
        World {
            rows: rows.iter().map(row).collect(),
            slots: (0..SLOTS).map(|_| SlotRow::default()).collect(),
            ..World::default()
        }
    }

    fn owned(&mut self, slot: &Slot) -> Option<&mut SlotRow> {
        let row = &mut self.slots[slot.number as usize];
        (row.epoch == slot.epoch).then_some(row)
    }

    fn has_claims(&self, slot: usize) -> bool {
        let is_its = |row: &Row| matches!(row.status, Status::Claimed { slot: of, .. } if of as usize == slot);
        self.rows.iter().any(is_its)
    }

    fn is_free(&self, slot: usize) -> bool {
        self.slots[slot].lease_until_ms < self.now_ms
    }

    /// Takes an unowned slot, or any slot if `robs` is set.
    fn take(&mut self, relay: u32, robs: bool) -> Option<Slot> {
        let mut free: Vec<usize> = (0..SLOTS).filter(|slot| robs || self.is_free(*slot)).collect();
        free.sort_by_key(|slot| !self.has_claims(*slot));
        let number = *free.first()?;
        let row = &mut self.slots[number];
        row.epoch += 1;
        row.owner = relay;
        row.lease_until_ms = self.now_ms + LEASE_MS;
        Some(Slot {
            number: number as i32,
            epoch: row.epoch,
            receipt: row.receipt,
        })
    }

    fn claim(&mut self, slot: &Slot, most: usize) -> Option<(i64, Vec<i64>)> {
        let is_free = |row: &Row| matches!(row.status, Status::Free { not_before_ms } if not_before_ms <= self.now_ms);
        let due: Vec<i64> = (0..)
            .zip(&self.rows)
            .filter(|(_, row)| is_free(row))
            .map(|(seq, _)| seq)
            .take(most)
            .collect();
        let mut first_unsent = HashMap::new();
        for (seq, row) in (0_i64..).zip(&self.rows) {
            if row.status != Status::Sent && !due.contains(&seq) {
                first_unsent.entry(row.aggregate.to_string()).or_insert(seq);
            }
        }
        let candidate = |seq: &i64| Candidate {
            seq: *seq,
            aggregate: Some(self.rows[*seq as usize].aggregate.to_string()),
            bytes: 1,
        };
        let candidates: Vec<Candidate> = due.iter().map(candidate).collect();
        let chosen = choose(&candidates, &first_unsent, 100);
        if chosen.is_empty() {
            return None;
        }
        let batch = self.slots[slot.number as usize].batch + 1;
        self.slots[slot.number as usize].batch = batch;
        for seq in &chosen {
            let slot = slot.number;
            self.rows[*seq as usize].status = Status::Claimed { slot, batch };
        }
        Some((batch, chosen))
    }

    /// Sets the status of a slot's claimed rows to the result of `of` for their batch.
    fn settle(&mut self, number: i32, of: impl Fn(i64) -> Status) {
        for row in &mut self.rows {
            if let Status::Claimed { slot, batch } = row.status {
                if slot == number {
                    row.status = of(batch);
                }
            }
        }
    }

    fn execute(&mut self, relay: &mut Relay, effect: &Effect, robs: bool) -> Outcome {
        const FREE: Status = Status::Free { not_before_ms: 0 };
        match effect {
            Effect::TakeSlot => return Outcome::Slot(self.take(relay.id, robs)),
            Effect::OpenProducer(slot) => {
                let epoch = self.producers.entry(slot.number).or_default();
                *epoch += 1;
                relay.producer = *epoch;
                self.open.remove(&slot.number);
            }
            Effect::ReadReceipt(slot) => {
                let receipts = self.receipts.entry(slot.number).or_default();
                let last = receipts.last().map(|batch| Receipt {
                    batch: *batch,
                    offset: receipts.len() as i64 - 1,
                });
                return Outcome::Receipt(last);
            }
            Effect::Settle(slot, receipt) => {
                let now_ms = self.now_ms;
                let Some(row) = self.owned(slot) else {
                    return Outcome::Lost;
                };
                row.receipt = receipt.or(row.receipt);
                row.lease_until_ms = now_ms + LEASE_MS;
                let committed = receipt.map(|receipt| receipt.batch);
                self.settle(
                    slot.number,
                    |batch| if committed == Some(batch) { Status::Sent } else { FREE },
                );
            }
            Effect::Claim(slot, most) => {
                if self.owned(slot).is_none() {
                    return Outcome::Lost;
                }
                let claimed = self.claim(slot, *most);
                relay.claimed = claimed.as_ref().map(|(_, rows)| rows.clone()).unwrap_or_default();
                return Outcome::Claimed(claimed.map(|(batch, rows)| (batch, rows.len())));
            }
            Effect::Send(slot, _) => {
                if self.producers.get(&slot.number) != Some(&relay.producer) {
                    return Outcome::Failed;
                }
                let refused: Vec<i64> = relay
                    .claimed
                    .iter()
                    .copied()
                    .filter(|seq| self.rows[*seq as usize].refusals > 0)
                    .collect();
                // One rejected row fails others too.
                let refusal = |seq: &i64| Refusal {
                    seq: *seq,
                    reason: String::new(),
                    is_exact: false,
                };
                if !refused.is_empty() {
                    return Outcome::Refused(relay.claimed.iter().map(refusal).collect());
                }
                self.open.insert(slot.number, (relay.producer, relay.claimed.clone()));
            }
            Effect::Commit(slot, batch) => {
                if self.producers.get(&slot.number) != Some(&relay.producer) {
                    return Outcome::Failed;
                }
                let (_, rows) = self.open.remove(&slot.number).expect("a transaction is open");
                self.log.extend(rows);
                let receipts = self.receipts.entry(slot.number).or_default();
                receipts.push(*batch);
                return Outcome::Committed(Some(receipts.len() as i64 - 1));
            }
            Effect::MarkSent(slot, receipt) => {
                let Some(row) = self.owned(slot) else {
                    return Outcome::Lost;
                };
                row.receipt = Some(*receipt);
                let slot = slot.number;
                self.settle(slot, |batch| {
                    if receipt.batch == batch {
                        Status::Sent
                    } else {
                        Status::Claimed { slot, batch }
                    }
                });
            }
            Effect::Release(slot, _, refusals) => {
                if self.owned(slot).is_none() {
                    return Outcome::Lost;
                }
                self.settle(slot.number, |_| FREE);
                for refusal in refusals {
                    let row = &mut self.rows[refusal.seq as usize];
                    row.attempts += 1;
                    row.refusals = row.refusals.saturating_sub(1);
                    let pause_ms = RETRY.pause_ms(row.attempts).expect("no row gets stuck here");
                    row.status = Status::Free {
                        not_before_ms: self.now_ms + pause_ms,
                    };
                }
            }
            Effect::KeepHouse(slot) => {
                let now_ms = self.now_ms;
                let Some(row) = self.owned(slot) else {
                    return Outcome::Lost;
                };
                row.lease_until_ms = now_ms + LEASE_MS;
                let orphans = (0..SLOTS).any(|slot| self.is_free(slot) && self.has_claims(slot));
                return Outcome::Kept { orphans, more: false };
            }
            Effect::Leave(slot) => {
                if let Some(row) = self.owned(slot) {
                    row.lease_until_ms = 0;
                }
            }
            Effect::Wait(_) | Effect::Stopped => {}
        }
        Outcome::Done
    }
}

#[derive(Clone, Copy, Debug)]
enum Fault {
    None,
    /// The step fails before taking effect.
    Before,
    /// The step takes effect, but the response is lost.
    After,
    /// The relay dies before the step, and another is started.
    Dies,
    /// The relay dies after the step.
    DiesAfter,
    /// If the step takes a slot, it takes one from a live owner.
    Robs,
}

fn step(world: &mut World, relay: &mut Relay, next_id: &mut u32, fault: Fault) {
    world.now_ms += 1;
    let effect = relay.core.next(world.now_ms);
    let dies = matches!(fault, Fault::Dies | Fault::DiesAfter);
    let outcome = match fault {
        Fault::Before => Outcome::Failed,
        Fault::Dies => Outcome::Failed,
        _ => world.execute(relay, &effect, matches!(fault, Fault::Robs)),
    };
    if dies {
        for slot in world.slots.iter_mut().filter(|slot| slot.owner == relay.id) {
            slot.lease_until_ms = 0; // the database sees that the connection has gone
        }
        *next_id += 1;
        *relay = Relay::new(*next_id);
        return;
    }
    let outcome = if matches!(fault, Fault::After) {
        Outcome::Failed
    } else {
        outcome
    };
    relay.core.on(world.now_ms, outcome);
}

fn fault() -> impl Strategy<Value = Fault> {
    prop_oneof![
        12 => Just(Fault::None),
        1 => Just(Fault::Before),
        2 => Just(Fault::After),
        1 => Just(Fault::Dies),
        2 => Just(Fault::DiesAfter),
        2 => Just(Fault::Robs),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, ..ProptestConfig::default() })]

    #[test]
    fn every_event_is_published_once_in_aggregate_order(
        rows in proptest::collection::vec((0_u8..4, prop_oneof![9 => Just(0_u8), 1 => 1_u8..3]), 1..25),
        schedule in proptest::collection::vec((0..RELAYS, fault()), 0..250),
    ) {
        let mut world = World::new(&rows);
        let mut next_id = RELAYS as u32;
        let mut relays: Vec<Relay> = (0..RELAYS as u32).map(Relay::new).collect();
        for (relay, fault) in schedule {
            step(&mut world, &mut relays[relay], &mut next_id, fault);
        }
        for round in 0.. {
            if world.rows.iter().all(|row| row.status == Status::Sent) {
                break;
            }
            prop_assert!(round < 20_000, "it stands still: {world:?}");
            step(&mut world, &mut relays[round % RELAYS], &mut next_id, Fault::None);
        }
        let mut once = world.log.clone();
        once.sort_unstable();
        prop_assert_eq!(once, (0..rows.len() as i64).collect::<Vec<_>>(), "each once: {:?}", world.log);
        for aggregate in 0..4 {
            let order: Vec<i64> = world.log.iter().copied().filter(|seq| rows[*seq as usize].0 == aggregate).collect();
            prop_assert!(order.is_sorted(), "aggregate {aggregate}: {order:?}");
        }
    }
}

/// One relay, killed once, before and after each of its steps.
#[test]
fn a_kill_at_any_step_neither_loses_nor_repeats() {
    let rows = [(0, 0), (1, 0), (0, 1), (2, 0), (0, 0), (1, 0)];
    for cut in 0..60 {
        for fault in [Fault::Dies, Fault::DiesAfter, Fault::After, Fault::Before] {
            let mut world = World::new(&rows);
            let (mut relay, mut next_id) = (Relay::new(0), 0);
            for at in 0..2_000 {
                step(
                    &mut world,
                    &mut relay,
                    &mut next_id,
                    if at == cut { fault } else { Fault::None },
                );
            }
            let mut log = world.log.clone();
            log.sort_unstable();
            assert_eq!(log, [0, 1, 2, 3, 4, 5], "{fault:?} at step {cut}");
        }
    }
}
