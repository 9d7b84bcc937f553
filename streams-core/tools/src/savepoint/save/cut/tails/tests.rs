//! Few simulated cuts fall among interleaved transactions, so these are generated here.

use proptest::prelude::*;

use super::*;

/// The transactions of the producers below this id are below the cut.
const FIRST_LATER_PRODUCER: i64 = 2;

proptest! {
    #[test]
    fn only_the_records_below_the_cut_are_taken(sends in prop::collection::vec((0..4_i64, 1..4_i64), 1..20)) {
        let at = TopicPartition::new("app-a-repartition", 0);
        let (mut batches, mut outputs, mut expected) = (Vec::new(), BTreeMap::new(), Vec::new());
        for (producer_id, records) in sends {
            let first_offset = expected.len() as i64;
            let last_offset = first_offset + records - 1;
            batches.push(BatchHead {
                first_offset,
                last_offset,
                timestamp_ms: 0,
                producer_id,
                producer_epoch: 0,
                kind: BatchKind::Transactional,
            });
            expected.resize(last_offset as usize + 1, producer_id < FIRST_LATER_PRODUCER);
            if producer_id < FIRST_LATER_PRODUCER {
                let new = OutputRange { first: first_offset, ..OutputRange::new(at.clone()) };
                let output = outputs.entry(producer_id).or_insert(new);
                output.last = last_offset;
                output.records += records;
            }
        }
        let read_batches = |range: Range<i64>| {
            batches.retain(|batch| range.contains(&batch.first_offset));
            Ok(batches)
        };
        let mut owed = offsets_of(&at, &Vec::from_iter(outputs.values()), read_batches).unwrap();
        owed.sort_by_key(|range| range.start);
        let mut tail = Tail { role: &Role::Repartition, owed: owed.into(), processed_to: 0 };
        for (offset, is_below) in (0..).zip(expected) {
            prop_assert_eq!(tail.take(&at, offset).unwrap(), is_below);
        }
        prop_assert!(tail.owed.is_empty());
    }
}
