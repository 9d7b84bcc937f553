//! The parts of an Avro schema that determine how data is encoded and resolved.
//!
//! Names and defaults are not validated, because Confluent's clients do not validate those of registered schemas.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value as Json;

/// The index of a type in its [`Schema`].
pub(super) type TypeId = usize;

/// A schema as a list of types that refer to each other by index.
#[derive(Default)]
pub(crate) struct Schema {
    types: Vec<Type>,
    root: TypeId,
}

pub(super) struct Type {
    pub(super) kind: Kind,
    pub(super) logical: Logical,
    /// The full name of a record, enum or fixed type; otherwise empty.
    pub(super) name: String,
    pub(super) aliases: Vec<String>,
}

pub(super) enum Kind {
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
    Fixed(usize),
    Enum {
        symbols: Vec<String>,
        #[cfg_attr(
            not(feature = "registry"),
            allow(dead_code, reason = "only schema resolution uses it")
        )]
        default: Option<String>,
    },
    Array(TypeId),
    Map(TypeId),
    Union(Vec<TypeId>),
    Record(Vec<Field>),
}

pub(super) struct Field {
    pub(super) name: String,
    pub(super) aliases: Vec<String>,
    pub(super) of: TypeId,
    pub(super) default: Option<Json>,
}

impl Field {
    pub(super) fn is_called(&self, name: &str) -> bool {
        self.name == name || self.aliases.iter().any(|alias| alias == name)
    }
}

/// A logical type. One that is unknown or invalid counts as `None`, as the specification requires.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Logical {
    None,
    Decimal {
        precision: u64,
        scale: i64,
    },
    BigDecimal,
    /// Debezium's record of a scale and an unscaled value, for a numeric column without a declared scale.
    VariableScale,
    /// The record that `apache_avro`'s derive macro wraps around the content of a newtype variant.
    VariantWrapper,
    Uuid,
    Date,
    Time {
        per_second: i64,
    },
    Timestamp {
        per_second: i64,
    },
}

pub(super) static NULL: Type = Type::unnamed(Kind::Null);
pub(super) static INT: Type = Type::unnamed(Kind::Int);
pub(super) static STRING: Type = Type::unnamed(Kind::String);

impl Schema {
    /// Parses a schema, and the schemas that define the types it refers to, in any order.
    pub(crate) fn parse<'t>(text: &'t str, referenced: impl IntoIterator<Item = &'t str>) -> Result<Self, String> {
        let mut parser = Parser::default();
        for text in referenced.into_iter().chain([text]) {
            let json = serde_json::from_str(text).map_err(|error| format!("it is not JSON: {error}"))?;
            parser.schema.root = parser.parse(&json, "")?;
        }
        match parser.undefined.first() {
            Some(name) => Err(format!("the type `{name}` is not defined")),
            None => Ok(parser.schema),
        }
    }

    pub(super) fn root(&self) -> &Type {
        self.get(self.root)
    }

    pub(super) fn get(&self, id: TypeId) -> &Type {
        self.types.get(id).unwrap_or(&NULL)
    }

    /// Returns the branches of a union, or nothing for another type.
    pub(super) fn branches<'s>(&'s self, of: &'s Type) -> impl Iterator<Item = &'s Type> + Clone {
        let ids = match &of.kind {
            Kind::Union(ids) => ids.as_slice(),
            _ => &[],
        };
        ids.iter().map(|id| self.get(*id))
    }

    /// Returns whether a named type has another position in a union than it has in `other`.
    #[cfg(feature = "registry")]
    pub(super) fn moves_branches_of(&self, other: &Schema) -> bool {
        fn places(schema: &Schema) -> BTreeSet<(&str, usize)> {
            let branches = schema.types.iter().flat_map(|of| schema.branches(of).enumerate());
            let named = branches.filter(|(_, of)| of.is_named());
            named.map(|(index, of)| (of.label(), index)).collect()
        }
        let (own, other) = (places(self), places(other));
        let mut missing = other.difference(&own);
        missing.any(|(label, _)| own.iter().any(|(known, _)| known == label))
    }
}

impl Type {
    const fn unnamed(kind: Kind) -> Self {
        Type {
            kind,
            logical: Logical::None,
            name: String::new(),
            aliases: Vec::new(),
        }
    }

    pub(super) fn is_named(&self) -> bool {
        !self.name.is_empty()
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(self.kind, Kind::Null)
    }

    /// Returns the symbols of an enum, or nothing for another type.
    pub(super) fn symbols(&self) -> &[String] {
        match &self.kind {
            Kind::Enum { symbols, .. } => symbols,
            _ => &[],
        }
    }

    /// Returns the type of the only field, if this record just wraps the content of `variant`.
    pub(super) fn wrapped(&self, variant: &str) -> Option<TypeId> {
        match (&self.kind, self.logical) {
            (Kind::Record(fields), Logical::VariantWrapper) if fields.len() == 1 && self.label() == variant => {
                fields.first().map(|field| field.of)
            }
            _ => None,
        }
    }

    /// Returns the name without its namespace, or the keyword of an unnamed type.
    pub(super) fn label(&self) -> &str {
        match self.kind {
            Kind::Null => "null",
            Kind::Boolean => "boolean",
            Kind::Int => "int",
            Kind::Long => "long",
            Kind::Float => "float",
            Kind::Double => "double",
            Kind::Bytes => "bytes",
            Kind::String => "string",
            Kind::Array(_) => "array",
            Kind::Map(_) => "map",
            Kind::Union(_) => "union",
            Kind::Fixed(_) | Kind::Enum { .. } | Kind::Record(_) => unqualified(&self.name),
        }
    }

    /// Returns how closely the name of a Rust type or variant matches this type's (lower is better), if at all.
    pub(super) fn name_distance(&self, name: &str) -> Option<u8> {
        if name == self.name {
            Some(0)
        } else if name == self.label() {
            Some(1)
        } else if is_spelled_like(name, self.label()) || self.is_null() && name == "None" {
            Some(2)
        } else {
            self.aliases.iter().any(|alias| unqualified(alias) == name).then_some(3)
        }
    }
}

/// Returns whether two names differ at most in case and underscores.
pub(super) fn is_spelled_like(one: &str, other: &str) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = char> {
        name.chars().filter(|c| *c != '_').map(|c| c.to_ascii_lowercase())
    }
    letters(one).eq(letters(other))
}

pub(super) fn unqualified(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

#[derive(Default)]
struct Parser {
    schema: Schema,
    names: BTreeMap<String, TypeId>,
    /// Names that have been used but not defined yet.
    undefined: BTreeSet<String>,
}

impl Parser {
    fn parse(&mut self, json: &Json, namespace: &str) -> Result<TypeId, String> {
        let keyword = match (json, json.get("type")) {
            (Json::String(keyword), _) | (_, Some(Json::String(keyword))) => keyword,
            (_, Some(inner)) => return self.parse(inner, namespace),
            (Json::Array(branches), _) => return self.union(branches, namespace),
            _ => return Err("a type must be a name, a list or an object with a `type`".to_owned()),
        };
        let kind = match keyword.as_str() {
            "null" => Kind::Null,
            "boolean" => Kind::Boolean,
            "int" => Kind::Int,
            "long" => Kind::Long,
            "float" => Kind::Float,
            "double" => Kind::Double,
            "bytes" => Kind::Bytes,
            "string" => Kind::String,
            "array" if json.is_object() => Kind::Array(self.parse(required(json, "items", Some)?, namespace)?),
            "map" if json.is_object() => Kind::Map(self.parse(required(json, "values", Some)?, namespace)?),
            "record" | "error" | "enum" | "fixed" if json.is_object() => return self.define(keyword, json, namespace),
            name if self.names.contains_key(name) && !self.names.contains_key(&qualified(name, namespace)) => {
                return Ok(self.id_of(name));
            }
            name => return Ok(self.id_of(&qualified(name, namespace))),
        };
        let logical = logical(json, &kind);
        Ok(self.add(Type {
            logical,
            ..Type::unnamed(kind)
        }))
    }

    fn union(&mut self, branches: &[Json], namespace: &str) -> Result<TypeId, String> {
        let mut ids = Vec::new();
        for branch in branches {
            let id = self.parse(branch, namespace)?;
            if matches!(self.schema.get(id).kind, Kind::Union(_)) {
                return Err("a union contains a union".to_owned());
            }
            ids.push(id);
        }
        Ok(self.add(Type::unnamed(Kind::Union(ids))))
    }

    fn define(&mut self, keyword: &str, json: &Json, namespace: &str) -> Result<TypeId, String> {
        let namespace = json.get("namespace").and_then(Json::as_str).unwrap_or(namespace);
        let name = qualified(required(json, "name", Json::as_str)?, namespace);
        let id = self.id_of(&name);
        self.undefined.remove(&name);
        let kind = match keyword {
            "fixed" => Kind::Fixed(required(json, "size", |size| size.as_u64()?.try_into().ok())?),
            "enum" => Kind::Enum {
                symbols: required(json, "symbols", strings)?,
                default: json.get("default").and_then(Json::as_str).map(str::to_owned),
            },
            _ => {
                let namespace = name.rsplit_once('.').map_or("", |(namespace, _)| namespace);
                let fields = required(json, "fields", Json::as_array)?.iter().map(|field| {
                    Ok(Field {
                        name: required(field, "name", Json::as_str)?.to_owned(),
                        aliases: aliases(field),
                        of: self.parse(required(field, "type", Some)?, namespace)?,
                        default: field.get("default").cloned(),
                    })
                });
                Kind::Record(fields.collect::<Result<_, String>>()?)
            }
        };
        if let Some(slot) = self.schema.types.get_mut(id) {
            *slot = Type {
                logical: match &*name {
                    crate::decimal::VARIABLE_SCALE => Logical::VariableScale,
                    _ if json.get("org.apache.avro.rust.union_of_records") == Some(&Json::Bool(true)) => {
                        Logical::VariantWrapper
                    }
                    _ => logical(json, &kind),
                },
                kind,
                name,
                aliases: aliases(json),
            };
        }
        Ok(id)
    }

    /// Returns the index of a named type, and reserves one on first use.
    fn id_of(&mut self, name: &str) -> TypeId {
        if let Some(id) = self.names.get(name) {
            return *id;
        }
        let id = self.add(Type::unnamed(Kind::Null));
        self.names.insert(name.to_owned(), id);
        self.undefined.insert(name.to_owned());
        id
    }

    fn add(&mut self, new: Type) -> TypeId {
        self.schema.types.push(new);
        self.schema.types.len() - 1
    }
}

fn required<'j, T>(json: &'j Json, key: &str, read: impl Fn(&'j Json) -> Option<T>) -> Result<T, String> {
    let value = json.get(key).and_then(read);
    value.ok_or_else(|| format!("the attribute `{key}` is missing or invalid"))
}

fn strings(json: &Json) -> Option<Vec<String>> {
    let items = json.as_array()?.iter();
    items.map(|item| item.as_str().map(str::to_owned)).collect()
}

fn aliases(json: &Json) -> Vec<String> {
    json.get("aliases").and_then(strings).unwrap_or_default()
}

fn qualified(name: &str, namespace: &str) -> String {
    match name.contains('.') || namespace.is_empty() {
        true => name.trim_start_matches('.').to_owned(),
        false => format!("{namespace}.{name}"),
    }
}

fn logical(json: &Json, kind: &Kind) -> Logical {
    let name = json.get("logicalType").and_then(Json::as_str).unwrap_or_default();
    let timestamp = |per_second| Logical::Timestamp { per_second };
    match (name, kind) {
        ("decimal", Kind::Bytes | Kind::Fixed(_)) => {
            let precision = json.get("precision").and_then(Json::as_u64);
            match (precision, json.get("scale").map_or(Some(0), Json::as_i64)) {
                (Some(precision @ 1..), Some(scale)) => Logical::Decimal { precision, scale },
                _ => Logical::None,
            }
        }
        ("big-decimal", Kind::Bytes) => Logical::BigDecimal,
        ("uuid", Kind::String | Kind::Bytes | Kind::Fixed(16)) => Logical::Uuid,
        ("date", Kind::Int) => Logical::Date,
        ("time-millis", Kind::Int) => Logical::Time { per_second: 1_000 },
        ("time-micros", Kind::Long) => Logical::Time { per_second: 1_000_000 },
        ("timestamp-millis" | "local-timestamp-millis", Kind::Long) => timestamp(1_000),
        ("timestamp-micros" | "local-timestamp-micros", Kind::Long) => timestamp(1_000_000),
        ("timestamp-nanos" | "local-timestamp-nanos", Kind::Long) => timestamp(1_000_000_000),
        _ => Logical::None,
    }
}
