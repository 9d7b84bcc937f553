//! The stores of joins and `suppress`, whose row formats are private to their operators.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use streams_core::codec::TimestampedSideKey;
use streams_core::serde::{Format, SharedSerde};
use streams_core::stores::{
    JoinWindowOptions, JoinWindowStore, ManagedStore, StoreBuilder, StoreFactory, StoreFormats, SuppressBuffer,
    UnmatchedStore,
};
use streams_core::topology::{ChangelogDefinition, Holds, Placement, StoreDefinition, StoreRole};
use streams_state::StoreSpec;

/// The changelog's topic configs (`None`: no changelog), and whether the store is in memory (`None`: the topology's
/// default).
pub(crate) type Kept = (Option<BTreeMap<String, String>>, Option<bool>);

/// Creates stores whose values have no timestamp prefix.
struct PlainFactory<F> {
    make: F,
    formats: StoreFormats,
    suppresses: bool,
}

impl<F: Fn(StoreBuilder) -> Rc<dyn ManagedStore> + Send + Sync> StoreFactory for PlainFactory<F> {
    fn build(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        (self.make)(builder)
    }

    /// These stores never forward from a cache.
    fn build_forwarding_immediately(&self, builder: StoreBuilder) -> Rc<dyn ManagedStore> {
        self.build(builder)
    }

    fn is_timestamped(&self) -> bool {
        false
    }

    fn formats(&self) -> Option<StoreFormats> {
        Some(self.formats.clone())
    }

    fn is_suppress_buffer(&self) -> bool {
        self.suppresses
    }
}

fn plain_store(
    spec: StoreSpec,
    (logging, in_memory): &Kept,
    formats: StoreFormats,
    placement: Placement,
    make: impl Fn(StoreBuilder) -> Rc<dyn ManagedStore> + Send + Sync + 'static,
) -> StoreDefinition {
    let spec = if *in_memory == Some(true) {
        spec.in_memory()
    } else {
        spec
    };
    let changelog = logging
        .clone()
        .map(|configs| ChangelogDefinition::of(&spec).with_configs(configs));
    StoreDefinition {
        spec,
        changelog,
        factory: Arc::new(PlainFactory {
            make,
            formats,
            suppresses: false,
        }),
        global: false,
        headers_of_deletes: false,
        place_is_open: in_memory.is_none(),
        placement,
        role: StoreRole::Rows,
    }
}

/// Defines the store for one side of a stream-stream join.
pub(crate) fn join_window_store<K: 'static, V: 'static>(
    name: &str,
    key: &SharedSerde<K>,
    value: &SharedSerde<V>,
    retention_ms: i64,
    kept: &Kept,
) -> StoreDefinition {
    let (key, value) = (Arc::clone(key), Arc::clone(value));
    let formats = StoreFormats::of(&*key, &*value);
    plain_store(
        StoreSpec::window(name, retention_ms, true),
        kept,
        formats,
        Placement::by_key(&key),
        move |builder| {
            let (key, value) = (Arc::clone(&key), Arc::clone(&value));
            let options = JoinWindowOptions {
                retention_ms,
                exact: !builder.persistent,
            };
            Rc::new(JoinWindowStore::new(builder, key, value, options))
        },
    )
}

/// Defines the store for the unmatched records of both sides of a stream-stream join.
pub(crate) fn unmatched_store<K: 'static>(name: &str, key: &SharedSerde<K>, kept: &Kept) -> StoreDefinition {
    let key = Arc::clone(key);
    // Each value is serialized by its own side's serde.
    let either: Format = Format {
        format: "either side's".to_owned(),
        older: Vec::new(),
        fields: Vec::new(),
        type_name: "either side's".to_owned(),
    };
    let formats = StoreFormats {
        key: Format::of(&*key),
        value: either,
        window_size_ms: None,
    };
    let part = Placement::key_part(&key, |row| Some(TimestampedSideKey::decode(row).ok()?.key));
    let definition = plain_store(
        StoreSpec::key_value(name),
        kept,
        formats,
        Placement::Key(part),
        move |builder| Rc::new(UnmatchedStore::new(builder, Arc::clone(&key))),
    );
    StoreDefinition {
        role: StoreRole::Buffer(Holds::UnmatchedRecords),
        ..definition
    }
}

/// Defines the buffer of a suppressed table.
pub(crate) fn suppress_buffer<K: 'static, V: 'static>(
    name: &str,
    key: &SharedSerde<K>,
    value: &SharedSerde<V>,
    logging: Option<BTreeMap<String, String>>,
) -> StoreDefinition {
    let (key, value) = (Arc::clone(key), Arc::clone(value));
    let formats = StoreFormats::of(&*key, &*value);
    let placement = Placement::by_key(&key);
    let make = move |builder| -> Rc<dyn ManagedStore> {
        Rc::new(SuppressBuffer::new(builder, Arc::clone(&key), Arc::clone(&value)))
    };
    let definition = plain_store(
        StoreSpec::key_value(name),
        &(logging, Some(false)),
        formats.clone(),
        placement,
        make.clone(),
    );
    StoreDefinition {
        factory: Arc::new(PlainFactory {
            make,
            formats,
            suppresses: true,
        }),
        ..definition
    }
}
