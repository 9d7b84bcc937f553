//! The state of one conversion between a datum and a Rust value, and the cache of matched unions.

use std::cell::{Cell, RefCell};
use std::sync::{Arc, PoisonError, RwLock};

use super::Name;
use super::datum::Result;
use super::probe::{Content, Probe};
use super::schema::{Field, Schema, Type, is_spelled_like};
use super::variants::{Pairing, Rules};

/// How the bytes of one conversion are laid out.
#[derive(Clone, Copy, PartialEq, Hash)]
pub(super) enum Layout {
    Known(Rules),
    /// Either [`Rules::Own`] or [`Rules::Legacy`], so a branch on which they disagree cannot be read.
    Unknown,
}

/// The unions of one schema that have been matched with the enums of one Rust type.
#[derive(Default)]
pub(super) struct Matches {
    all: RwLock<Vec<Arc<Match>>>,
}

struct Match {
    /// The address of the union, and whether an `Option` stands for its null branch.
    union: (usize, bool),
    name: Name,
    variants: &'static [Name],
    /// The variant for each position.
    by_name: Vec<Option<Name>>,
    legacy: Vec<Option<Name>>,
}

impl Matches {
    pub(super) fn len(&self) -> usize {
        self.all.read().unwrap_or_else(PoisonError::into_inner).len()
    }

    fn find(&self, union: Union<'_>, name: Name, is_enum: impl Fn(&[Name]) -> bool) -> Option<Arc<Match>> {
        let all = self.all.read().unwrap_or_else(PoisonError::into_inner);
        let is_wanted =
            |known: &&Arc<Match>| known.union == union.key() && known.name == name && is_enum(known.variants);
        all.iter().find(is_wanted).cloned()
    }
}

/// A union as an enum sees it.
#[derive(Clone, Copy)]
pub(super) struct Union<'a> {
    pub(super) of: &'a Type,
    /// Whether an `Option` stands for the null branch, which then has no variant.
    pub(super) in_option: bool,
}

impl<'a> Union<'a> {
    fn key(self) -> (usize, bool) {
        (std::ptr::from_ref(self.of).addr(), self.in_option)
    }

    /// Returns whether variants stand for branches. `Option<T>` over null and one type reads that type as `T`.
    pub(super) fn is_choice(self, schema: &'a Schema) -> bool {
        !self.in_option || self.positions(schema).count() > 1
    }

    /// Returns the branches that variants stand for, with their indexes.
    pub(super) fn positions(self, schema: &'a Schema) -> impl Iterator<Item = (usize, &'a Type)> {
        let branches = schema.branches(self.of).enumerate();
        branches.filter(move |(_, branch)| !(self.in_option && branch.is_null()))
    }
}

/// The place that a variant was written to (the union, the branch and the enum's name), and the variant.
pub(super) type Written = ((*const Type, *const Type, Name), Name);

#[derive(Clone, Copy)]
pub(super) struct Mapping<'a> {
    pub(super) schema: &'a Schema,
    pub(super) matches: &'a Matches,
    pub(super) layout: Layout,
    /// The variants that the value was written with, while it is being read back.
    pub(super) written: Option<&'a RefCell<Vec<Written>>>,
    /// Deserializes the entire value again. serde offers no other way to a second variant of an enum.
    pub(super) replay: &'a dyn Fn(&Mapping<'_>),
    /// The probe that takes the place of a union during a replay.
    pub(super) probe: Option<(Union<'a>, Probe<'a>)>,
    /// The fields at which their records start, so that a survey needs no values for the earlier ones.
    pub(super) first_fields: &'a [&'a Field],
}

impl<'a> Mapping<'a> {
    pub(super) fn new(schema: &'a Schema, matches: &'a Matches, layout: Layout) -> Self {
        Mapping {
            schema,
            matches,
            layout,
            written: None,
            replay: &|_| {},
            probe: None,
            first_fields: &[],
        }
    }

    pub(super) fn is_own_schema(&self) -> bool {
        self.layout != Layout::Known(Rules::Writer)
    }

    /// Returns the probe, if this replay is for that union.
    pub(super) fn probe_of(&self, union: Union<'_>, variants: &[Name]) -> Option<Probe<'a>> {
        let (wanted, probe) = self.probe?;
        (wanted.key() == union.key() && variants.contains(&probe.variant)).then_some(probe)
    }

    /// Returns the variant to read for the branch `of`, if it has one.
    pub(super) fn variant(
        &self,
        union: Union<'a>,
        of: &Type,
        name: Name,
        variants: &'static [Name],
    ) -> Result<Option<Name>> {
        let known = self.matches.find(union, name, |known| known == variants);
        let known = known.unwrap_or_else(|| self.match_union(union, name, variants));
        let position = union
            .positions(self.schema)
            .position(|(_, branch)| std::ptr::eq(branch, of));
        let at = |variants: &[Option<Name>]| *variants.get(position?)?;
        let variant = at(self.assigned(&known));
        if self.layout == Layout::Unknown && at(&known.legacy).is_some_and(|legacy| variant != Some(legacy)) {
            return Err(format!(
                "the union branch `{}` is ambiguous, because the variants of `{name}` are in another order than the \
                 branches. Call `Avro::legacy_layout(false)` for new data, `Avro::legacy_internal_layout()` for the data of \
                 versions 0.1.1 to 0.1.5, or `Avro::legacy_layout(true)` for that of 0.1.0",
                of.label().escape_debug()
            )
            .into());
        }
        let written = self.written.map(RefCell::borrow);
        let mut written = written.iter().flat_map(|written| written.iter());
        let place = (std::ptr::from_ref(union.of), std::ptr::from_ref(of), name);
        let is_lost = |(at, other): &&Written| {
            *at == place && variant.is_some_and(|variant| variant != *other) && variants.contains(other)
        };
        match written.find(is_lost) {
            Some((_, lost)) => Err(no_branch(lost).into()),
            None => Ok(variant),
        }
    }

    /// Returns the branch to write for a variant, or `None` if the enum has not been read yet.
    pub(super) fn branch(&self, union: Union<'a>, name: Name, variant: Name) -> Option<Result<(usize, &'a Type)>> {
        let known = self.matches.find(union, name, |known| known.contains(&variant))?;
        let mut branches = union.positions(self.schema).zip(self.assigned(&known));
        let found = branches.find(|(_, assigned)| **assigned == Some(variant));
        Some(found.map(|(branch, _)| branch).ok_or_else(|| no_branch(variant).into()))
    }

    /// Returns whether a variant of the enum that has `variant` is known to stand for the branch `of`.
    pub(super) fn is_taken(&self, union: Union<'a>, name: Name, variant: Name, of: &Type) -> bool {
        let known = self.matches.find(union, name, |known| known.contains(&variant));
        known.is_some_and(|known| {
            let mut branches = union.positions(self.schema).zip(self.assigned(&known));
            branches.any(|((_, branch), assigned)| std::ptr::eq(branch, of) && assigned.is_some())
        })
    }

    /// Returns each branch of `of` with its variant, by the enum that was last matched with that union.
    pub(super) fn matched_variants(&self, of: &'a Type) -> Vec<(&'a Type, Name)> {
        let all = self.matches.all.read().unwrap_or_else(PoisonError::into_inner);
        let Some(known) = all.iter().rfind(|known| known.union.0 == std::ptr::from_ref(of).addr()) else {
            return Vec::new();
        };
        let in_option = known.union.1;
        let branches = Union { of, in_option }.positions(self.schema).zip(self.assigned(known));
        branches
            .filter_map(|((_, branch), variant)| Some((branch, (*variant)?)))
            .collect()
    }

    /// Returns the variant to read for a symbol of the Avro enum `of`: the one of that name, or the only one that is
    /// spelled like it. If there is none, the symbol is left to serde, which may have a variant for all others.
    pub(super) fn variant_of_symbol<'s>(
        &self,
        of: &Type,
        symbol: &'s str,
        name: Name,
        variants: &[Name],
    ) -> Result<&'s str> {
        let mut variant = symbol;
        if !variants.contains(&symbol) {
            let is_free = |variant: &str| !of.symbols().iter().any(|other| other == variant);
            let mut alike = variants
                .iter()
                .filter(|variant| is_spelled_like(variant, symbol) && is_free(variant));
            if let (Some(only), None) = (alike.next(), alike.next()) {
                variant = only;
            }
        }
        let place = (std::ptr::from_ref(of), std::ptr::from_ref(of), name);
        let written = self.written.map(RefCell::borrow);
        for (at, other) in written.iter().flat_map(|written| written.iter()) {
            if *at == place && *other != variant && is_spelled_like(other, symbol) {
                return Err(no_symbol(of, other).into());
            }
        }
        Ok(variant)
    }

    fn assigned<'m>(&self, known: &'m Match) -> &'m [Option<Name>] {
        match self.layout {
            Layout::Known(Rules::Legacy) => &known.legacy,
            _ => &known.by_name,
        }
    }

    #[cold]
    fn match_union(&self, union: Union<'a>, name: Name, variants: &'static [Name]) -> Arc<Match> {
        let content = |variant: &Name| {
            let found = &Cell::new(Content::Other);
            if self.probe.is_none() {
                let probe = Some((union, Probe { variant, found }));
                (self.replay)(&Mapping { probe, ..*self });
            }
            found.get()
        };
        let pairing = Pairing {
            branches: &union.positions(self.schema).map(|(_, of)| of).collect::<Vec<_>>(),
            variants,
            contents: &variants.iter().map(content).collect::<Vec<_>>(),
        };
        let by_name = pairing.assign(if self.is_own_schema() {
            Rules::Own
        } else {
            Rules::Writer
        });
        // No stored data has an `Option` of an enum in one union.
        let legacy = match self.is_own_schema() && !union.in_option {
            true => pairing.assign(Rules::Legacy),
            false => by_name.clone(),
        };
        let known = Arc::new(Match {
            union: union.key(),
            name,
            variants,
            by_name,
            legacy,
        });
        if self.probe.is_none() {
            let mut all = self.matches.all.write().unwrap_or_else(PoisonError::into_inner);
            all.push(Arc::clone(&known));
        }
        known
    }

    /// Notes that a variant is written as the branch `of`.
    pub(super) fn note_written(&self, union: Union<'_>, name: Name, variant: Name, of: &Type) {
        let note = ((std::ptr::from_ref(union.of), std::ptr::from_ref(of), name), variant);
        if let Some(mut written) = self.written.map(RefCell::borrow_mut)
            && !written.contains(&note)
        {
            written.push(note);
        }
    }
}

pub(super) fn no_branch(variant: &str) -> String {
    format!(
        "the union has no branch for the variant `{variant}`; name each variant after its branch, and list them in the \
         same order"
    )
}

pub(super) fn no_symbol(of: &Type, variant: &str) -> String {
    format!(
        "the Avro enum `{}` has no symbol of its own for the variant `{variant}`; add one, or use `#[serde(rename)]`",
        of.label().escape_debug()
    )
}
