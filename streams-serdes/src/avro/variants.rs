//! Matches the branches of a union with the variants of a Rust enum.
//!
//! Names decide: first the variant's, then that of the struct it contains. A branch that nothing is named after takes
//! the variant at its position, unless that could confuse two branches.

use super::Name;
use super::probe::Content;
use super::schema::{Field, Kind, Logical, Type};

/// The rules by which branches are matched.
#[derive(Clone, Copy, PartialEq, Hash)]
pub(super) enum Rules {
    /// For a writer's schema, whose branches may be added and reordered at any time.
    Writer,
    /// For the application's schema, where the order of branches is its own choice.
    Own,
    /// For stored data, where a variant that fits the branch at its position has that branch, whatever the names.
    Legacy,
}

/// A union and an enum.
pub(super) struct Pairing<'p> {
    pub(super) branches: &'p [&'p Type],
    pub(super) variants: &'p [Name],
    pub(super) contents: &'p [Content],
}

/// Returns the variant that is named after a type.
pub(super) fn named_variant(of: &Type, variants: &[Name]) -> Option<Name> {
    let matching = variants
        .iter()
        .filter_map(|name| Some((of.name_distance(name)?, *name)));
    matching.min_by_key(|(distance, _)| *distance).map(|(_, name)| name)
}

impl Pairing<'_> {
    /// Returns the variant of each branch.
    pub(super) fn assign(&self, rules: Rules) -> Vec<Option<Name>> {
        let named = |of: &Type| named_variant(of, self.variants);
        let names_a_type = |name| self.branches.iter().any(|of| of.is_named() && named(of) == Some(name));
        let mut records = self.positions().filter(|(of, _)| !fields_of(of).is_empty());
        let structs_are_in_order = records.all(|(of, at)| at.is_some_and(|(_, content)| holds(content, of)));

        let mut assigned = vec![None; self.branches.len()];
        let mut step = |choose: &dyn Fn(&Type, Option<(Name, Content)>) -> Option<Name>| {
            for (index, (of, at)) in self.positions().enumerate() {
                let free = choose(of, at).filter(|name| !assigned.contains(&Some(*name)));
                if let Some(slot @ None) = assigned.get_mut(index) {
                    *slot = free;
                }
            }
        };
        step(&|of, at| {
            let (name, content) = at.filter(|(_, content)| self.fits(*content, of))?;
            // In `enum Number { Int(i64), Long(i32) }` over `["long", "int"]`, the names are a coincidence.
            let is_exact_type = !of.is_named() && content != Content::Any && !names_a_type(name);
            let is_its_struct = structs_are_in_order && !fields_of(of).is_empty();
            (rules == Rules::Legacy || is_exact_type || is_its_struct).then_some(name)
        });
        step(&|of, at| named(of).filter(|name| at.is_some_and(|at| at.0 == *name)));
        step(&|of, _| named(of).filter(|_| of.is_named()));
        step(&|of, _| named(of));
        step(&|of, at| {
            let mut holders = self.pairs().filter(|(_, content)| holds(*content, of));
            let only = holders.next().filter(|_| holders.next().is_none());
            Some(at.filter(|(_, content)| holds(*content, of)).or(only)?.0)
        });
        step(&|of, at| {
            let (name, content) = at?;
            let mut others = self.branches.iter().filter(|other| !std::ptr::eq(**other, of));
            let is_guess = rules == Rules::Writer
                && of.is_named()
                && others.any(|other| other.is_named() && (named(other).is_some() || are_ambiguous(of, other)));
            let is_symbol = content == Content::Unit && matches!(of.kind, Kind::Enum { .. });
            (!is_guess && !is_symbol).then_some(name)
        });
        if rules == Rules::Writer {
            // Records of the same name in different namespaces share a variant.
            for (slot, of) in assigned.iter_mut().zip(self.branches) {
                *slot = slot.or_else(|| named(of).filter(|_| of.is_named()));
            }
        }
        assigned
    }

    fn pairs(&self) -> impl Iterator<Item = (Name, Content)> {
        self.variants.iter().copied().zip(self.contents.iter().copied())
    }

    /// Returns each branch with the variant at its position.
    fn positions(&self) -> impl Iterator<Item = (&Type, Option<(Name, Content)>)> {
        let variants = self.pairs().map(Some).chain(std::iter::repeat(None));
        self.branches.iter().copied().zip(variants)
    }

    /// Returns whether the content can be written as this type without a conversion.
    fn fits(&self, content: Content, of: &Type) -> bool {
        match (content, &of.kind) {
            (Content::Struct(_, names), Kind::Record(own)) => {
                let has = |fields: &[Field], name: Name| fields.iter().any(|field| field.is_called(name));
                let is_set = |field: &Field| field.default.is_some() || names.iter().any(|name| field.is_called(name));
                // A name that no branch has may be a serde alias.
                let is_foreign =
                    |name: &Name| !has(own, name) && self.branches.iter().any(|of| has(fields_of(of), name));
                own.iter().all(is_set) && !names.iter().any(is_foreign)
            }
            (Content::Bytes, Kind::String) => of.logical == Logical::Uuid,
            (Content::Any, _)
            | (Content::Unit, Kind::Null)
            | (Content::Boolean, Kind::Boolean)
            | (Content::Int, Kind::Int)
            | (Content::Long, Kind::Long)
            | (Content::Float, Kind::Float)
            | (Content::Double, Kind::Double)
            | (Content::Bytes, Kind::Bytes | Kind::Fixed(_))
            | (Content::Text, Kind::String)
            | (Content::Sequence, Kind::Array(_))
            | (Content::Map, Kind::Map(_) | Kind::Record(_))
            | (Content::Enum(_), Kind::Enum { .. }) => true,
            _ => false,
        }
    }
}

/// Returns whether the content is a struct or an enum that is named after this type.
fn holds(content: Content, of: &Type) -> bool {
    matches!(content, Content::Struct(name, _) | Content::Enum(name) if of.is_named() && of.name_distance(name).is_some())
}

pub(super) fn fields_of(of: &Type) -> &[Field] {
    match &of.kind {
        Kind::Record(fields) => fields,
        _ => &[],
    }
}

/// Returns whether one record could be read as the other.
fn are_ambiguous(one: &Type, other: &Type) -> bool {
    let includes =
        |long: &[Field], short: &[Field]| short.iter().all(|field| long.iter().any(|f| f.name == field.name));
    match (&one.kind, &other.kind) {
        (Kind::Record(one), Kind::Record(other)) => includes(one, other) || includes(other, one),
        _ => false,
    }
}
