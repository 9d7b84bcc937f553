//! Checks that a topology was built with the settings that it runs with.

use super::{Editor, Topology, TopologyError};
use crate::config::{StreamsConfig, TopologyConfig};

impl Editor<'_> {
    /// Records the options that the topology was built with.
    pub fn built_with(&mut self, config: TopologyConfig) -> &mut Self {
        self.0.config = Some(config);
        self
    }
}

/// Checks that the topology was built with the options that `config` requests, so that an ignored setting is
/// detected before the application starts.
///
/// # Errors
/// Lists the settings that had no effect. Default values and manually built topologies are not checked.
pub fn check_config(topology: &Topology, config: &StreamsConfig) -> Result<(), TopologyError> {
    let (Some(built), asked, usual) = (topology.config, TopologyConfig::of(config), TopologyConfig::default()) else {
        return Ok(());
    };
    let ignored: [(&str, bool); 4] = [
        (
            "topology.optimization",
            asked.optimization != usual.optimization && asked.optimization != built.optimization,
        ),
        (
            "ensure.explicit.internal.resource.naming",
            asked.explicit_names && !built.explicit_names,
        ),
        (
            "dsl.store.suppliers.class",
            asked.store != usual.store && asked.store != built.store,
        ),
        (
            "dsl.store.format",
            asked.store_format != usual.store_format && asked.store_format != built.store_format,
        ),
    ];
    let ignored: Vec<&str> = ignored.iter().filter(|(_, is)| *is).map(|(key, _)| *key).collect();
    if ignored.is_empty() {
        return Ok(());
    }
    Err(TopologyError::Invalid(format!(
        "the topology was built without {}, which the configuration sets; build it with \
         `build_with(&TopologyConfig::of(&config))`, or remove the setting",
        ignored.join(", ")
    )))
}
