//! Finds generated names for `ensure.explicit.internal.resource.naming` (KIP-1111).

use std::sync::Arc;

use streams_core::topology::{Topology, TopologyError, repartition_topic_names, store_names};

/// Returns an error for each store and repartition topic with a generated name. Such a name includes a count of the
/// preceding steps, so editing the topology can orphan its state or in-flight records.
///
/// Java: `InternalTopologyBuilder.checkUnprovidedNames`.
pub(super) fn unnamed(topology: &Topology) -> impl Iterator<Item = TopologyError> {
    let generated = |name: &&Arc<str>| is_generated(name);
    let stores = store_names(topology).filter(generated).map(|store| {
        format!("store `{store}` and its changelog have generated names; name the store with `Materialized::named`, `StreamJoined::store_named`, `TableJoined::named`, `Joined::named` or `Suppressed::with_name`")
    });
    let topics = repartition_topic_names(topology).filter(generated).map(|topic| {
        format!("repartition topic `{topic}` has a generated name; name it with `Grouped::named`, `Joined::named`, `StreamJoined::named`, `TableJoined::named` or `Repartitioned::named`")
    });
    let all: Vec<String> = stores.chain(topics).collect();
    all.into_iter()
        .map(|what| TopologyError::Invalid(format!("{what} (ensure.explicit.internal.resource.naming)")))
}

/// Returns whether a name has a generated prefix, followed somewhere by ten digits.
fn is_generated(name: &str) -> bool {
    let begins = ["KSTREAM-", "KTABLE-", "COGROUPKSTREAM-"];
    begins.iter().any(|prefix| name.starts_with(prefix))
        && name
            .split('-')
            .any(|part| part.len() == 10 && part.bytes().all(|byte| byte.is_ascii_digit()))
}

#[cfg(test)]
mod tests {
    use super::is_generated;

    #[test]
    fn generated_names_are_known_by_prefix_and_number() {
        for name in [
            "KSTREAM-AGGREGATE-STATE-STORE-0000000003",
            "KSTREAM-JOINTHIS-0000000016-store",
            "KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000004-topic",
            "COGROUPKSTREAM-AGGREGATE-STATE-STORE-0000000002",
        ] {
            assert!(is_generated(name), "{name}");
        }
        for name in ["counts", "KSTREAM-of-mine", "bills-0000000001", "KTABLE-000000001"] {
            assert!(!is_generated(name), "{name}");
        }
    }
}
