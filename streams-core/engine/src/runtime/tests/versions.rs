//! Tests as-of lookups of versioned values under at-least-once.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;

use streams_state::{MemoryDisk, StoreSpec};

use super::World;
use super::nodes::{base, sink};
use crate::config::ProcessingGuarantee;
use crate::error::ProcessResult;
use crate::processor::{AnyNode, Children, Downstream, NodeBuilder, TaskContext};
use crate::serde::DefaultSerde;
use crate::stores::{ManagedStore, StoreBuilder, StoreFactory, VersionedStore, new_versioned_store};
use crate::topology::{ChangelogDefinition, Editor, SinkTopic, SourceTopic, StoreDefinition, Topology, TopologyError};
use crate::{Record, TopicPartition};

type Bytes = Vec<u8>;

const HISTORY_MS: i64 = 60_000;

struct Versions;

impl StoreFactory for Versions {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        Rc::new(new_versioned_store(builder, Bytes::shared(), Bytes::shared()))
    }
}

/// Emits the value that each record's key had 30 s earlier, then stores the record.
struct Before {
    versions: Rc<VersionedStore<Bytes, Bytes>>,
    children: Children<Bytes, Bytes>,
}

impl Downstream<Bytes, Bytes> for Before {
    fn process(&self, cx: &mut TaskContext, record: Record<'_, Bytes, Bytes>) -> ProcessResult {
        let found = self
            .versions
            .get_as_of(cx, record.key, record.timestamp_ms - HISTORY_MS / 2)?;
        self.versions
            .put_at(cx, record.key, Some(record.value), record.timestamp_ms)?;
        let found = found.map_or_else(|| b"nothing".to_vec(), |version| version.value);
        self.children
            .forward(cx, record.with_key(record.value).with_value(&found))
    }
}

fn before(builder: &mut NodeBuilder<'_>) -> Result<AnyNode, TopologyError> {
    let versions = builder.store("counts")?;
    let children = builder.children()?;
    Ok(AnyNode::new::<Bytes, Bytes>(Rc::new(Before { versions, children })))
}

fn topology() -> Topology {
    let mut topology = base();
    Editor::of(&mut topology).add_processor("before", &["source"], Arc::new(before));
    let spec = StoreSpec::versioned("counts", HISTORY_MS);
    Editor::of(&mut topology).add_store(StoreDefinition {
        changelog: Some(ChangelogDefinition::of(&spec)),
        spec,
        factory: Arc::new(Versions),
        global: false,
        headers_of_deletes: false,
        place_is_open: false,
        role: Default::default(),
        placement: Default::default(),
    });
    Editor::of(&mut topology).connect_store("before", "counts");
    let out = SinkTopic::Static(SourceTopic::external("out"));
    Editor::of(&mut topology).add_sink("sink", &["before"], out, Arc::new(sink));
    topology
}

fn emitted(world: &World) -> BTreeSet<(String, String)> {
    let text = |bytes: Option<Vec<u8>>| String::from_utf8(bytes.unwrap()).unwrap();
    let records = world.all("out").into_iter();
    records.map(|(_, _, key, value)| (text(key), text(value))).collect()
}

/// The changelog is written before the offsets are committed, so a record may be reprocessed when much later versions
/// are stored. It must find the same version and emit the same output as the first time, even after a full restore.
#[test]
fn rule_2_7_versions_expire_only_after_offset_commit() {
    for keeps_its_disk in [true, false] {
        let world = || {
            let mut world = World::new(topology(), 0);
            world.settings.guarantee = ProcessingGuarantee::AtLeastOnce;
            world.disk = Some(MemoryDisk::default());
            // A record every 20 s, and ten minutes without any at times.
            world.feed((0..30).map(|at| ("b", at * 20_000 + at / 5 * 600_000)));
            world.start();
            world
        };
        let mut whole = world();
        whole.run_to_end();
        let expected = emitted(&whole);
        assert_eq!(expected.len(), 30);
        assert!(expected.iter().filter(|(_, found)| found != "nothing").count() > 10);
        for cut in 0..whole.effects {
            let mut world = world();
            assert!(world.run(|effects, _| effects == cut).unwrap());
            world.kill();
            if !keeps_its_disk {
                world.disk = Some(MemoryDisk::default());
            }
            world.start();
            world.run_to_end();
            assert_eq!(
                emitted(&world),
                expected,
                "killed before effect {cut}, disk kept: {keeps_its_disk}"
            );
        }
        let end = whole
            .broker
            .log(&TopicPartition::new("in", 0))
            .unwrap()
            .high_watermark();
        assert_eq!(end, 30, "all in one partition");
    }
}
