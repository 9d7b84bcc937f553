//! A processor's access to global tables and stores.

use streams_state::StateReader;

use super::ProcessorContext;
use crate::error::TopologyError;
use crate::serde::{DefaultSerde, SharedSerde, short_type_name};
use crate::stores::{GlobalStore, StoreSerdes};

impl<KOut, VOut> ProcessorContext<'_, KOut, VOut> {
    /// Returns a global table or store by the name of its store, with the serdes that it was defined with. It need not be
    /// connected to the processor.
    ///
    /// # Errors
    /// Fails if there is no global store with this name, or if it has other types.
    pub fn global_table<K: 'static, V: 'static>(&self, name: &str) -> Result<GlobalStore<K, V>, TopologyError> {
        let reader = self.global_reader(name)?;
        match self.cx.globals().serdes(name).and_then(StoreSerdes::typed) {
            Some((key, value)) => Ok(GlobalStore::new(name.into(), reader, key, value)),
            None => Err(self.wrong_types::<K, V>(name)),
        }
    }

    /// Like [`global_table`](Self::global_table), but `K` or `V` may differ from the store's type, such as a struct with
    /// fewer fields. Such a type is read with its default serde.
    ///
    /// # Errors
    /// Fails if there is no global store with this name, or if such a default serde would misread its numbers.
    pub fn global_store<K: DefaultSerde, V: DefaultSerde>(
        &self,
        name: &str,
    ) -> Result<GlobalStore<K, V>, TopologyError> {
        let reader = self.global_reader(name)?;
        let serdes = match self.cx.globals().serdes(name) {
            Some(stored) => stored.typed().or_else(|| with_defaults(stored)),
            None => Some((K::shared(), V::shared())),
        };
        let (key, value) = serdes.ok_or_else(|| self.wrong_types::<K, V>(name))?;
        Ok(GlobalStore::new(name.into(), reader, key, value))
    }

    fn global_reader(&self, name: &str) -> Result<StateReader, TopologyError> {
        let reader = self.cx.globals().reader(name).cloned();
        reader.ok_or_else(|| TopologyError::Unknown {
            node: self.node.name.to_string(),
            what: "global store",
            name: name.to_owned(),
        })
    }

    fn wrong_types<K, V>(&self, name: &str) -> TopologyError {
        let remedy = match self.cx.globals().serdes(name).map(StoreSerdes::formats) {
            Some([key, value]) => format!("use the store's types, <{}, {}>", key.type_name, value.type_name),
            None => "it has no serdes, so use `global_store`".to_owned(),
        };
        let (node, key, value) = (&self.node.name, short_type_name::<K>(), short_type_name::<V>());
        TopologyError::Invalid(format!(
            "`{node}` cannot read the global store `{name}` as <{key}, {value}>; {remedy}"
        ))
    }
}

/// Returns the store's serde for the type that matches, and otherwise the default serde unless it would misread the rows.
fn with_defaults<K: DefaultSerde, V: DefaultSerde>(stored: &StoreSerdes) -> Option<(SharedSerde<K>, SharedSerde<V>)> {
    let key = stored.key().unwrap_or_else(K::shared);
    let value = stored.value().unwrap_or_else(V::shared);
    let [stored_key, stored_value] = stored.formats();
    let misreads = conflict(&key.format(), &stored_key.format) || conflict(&value.format(), &stored_value.format);
    (!misreads).then_some((key, value))
}

/// Returns whether one format is a binary number, and the other is known to be something else. Any bytes of the right
/// length are a valid number, so no serde would notice. A custom format may be the same under another name.
fn conflict(one: &str, other: &str) -> bool {
    const NUMBERS: [&str; 11] = [
        "short", "integer", "long", "float", "double", "int8", "int128", "uint16", "uint32", "uint64", "uint128",
    ];
    const OTHERS: [&str; 9] = [
        "string",
        "json",
        "decimal",
        "avro",
        "protobuf",
        "cbor",
        "messagepack",
        "postcard",
        "registry",
    ];
    let is_known = |format: &str| NUMBERS.contains(&format) || OTHERS.iter().any(|name| format.starts_with(name));
    one != other && is_known(one) && is_known(other) && (NUMBERS.contains(&one) || NUMBERS.contains(&other))
}
