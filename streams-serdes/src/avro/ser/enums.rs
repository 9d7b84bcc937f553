//! Writes an enum variant as a symbol or a union branch.

use super::{Target, Writer};
use crate::avro::Name;
use crate::avro::datum::{Datum, Result, Value};
use crate::avro::mapping::{Union, no_branch, no_symbol};
use crate::avro::schema::{Kind, is_spelled_like};

impl<'a> Writer<'_, 'a> {
    fn union(self) -> Union<'a> {
        Union {
            of: self.of,
            in_option: self.in_option,
        }
    }

    /// Calls `write` with the target of a variant.
    ///
    /// Only a read reveals all variants of an enum. Until the first one, this takes a likely branch; reading the value
    /// back then matches the union, and a wrong choice is written again.
    pub(super) fn variant<R>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        write: impl Fn(Target<'a>) -> Result<R>,
    ) -> Result<R> {
        let union = self.union();
        let write =
            |target: Target<'a>| write(target).inspect(|_| self.mapping.note_written(union, name, variant, target.of));
        if let Some(branch) = self.mapping.branch(union, name, variant) {
            return write(self.branch(branch?));
        }
        let branches = || {
            let positions = union
                .positions(self.mapping.schema)
                .filter(|_| union.is_choice(self.mapping.schema));
            positions.map(|branch| self.branch(branch))
        };
        let likely = self.named(variant).or_else(|| branches().nth(index as usize));
        let first = match likely {
            Some(target) => write(target),
            None if matches!(self.of.kind, Kind::Union(_)) => Err(no_branch(variant).into()),
            None => Err(format!(
                "the variant `{variant}` does not fit the Avro type `{}`",
                self.of.label()
            )
            .into()),
        };
        first.or_else(|error| branches().find_map(|target| write(target).ok()).ok_or(error))
    }

    pub(super) fn unit_variant(self, name: Name, index: u32, variant: Name) -> Result<Datum<'a>> {
        let has_symbol = |target: &Target<'_>| target.of.symbols().iter().any(|symbol| symbol == variant);
        let mut choices = self.targets().filter(|target| !(self.in_option && target.of.is_null()));
        let only = choices.next().filter(|_| choices.next().is_none());
        if let Some(target) = only.filter(|target| has_symbol(target) || matches!(target.of.kind, Kind::String)) {
            return Ok(target.datum(Value::Text(variant.into())));
        }
        // The union may contain the enum itself, or an enum of the same name that another variant holds.
        let symbol = self.named(name).filter(has_symbol);
        if let Some(target) = symbol.filter(|target| !self.mapping.is_taken(self.union(), name, variant, target.of)) {
            self.mapping.note_written(self.union(), name, variant, target.of);
            return Ok(target.datum(Value::Text(variant.into())));
        }
        let empty = self.variant(name, index, variant, |target| match &target.of.kind {
            Kind::Null => Ok(target.datum(Value::Null)),
            Kind::Record(fields) if fields.is_empty() => Ok(target.datum(Value::Record(Vec::new()))),
            _ => Err(format!("the schema has no symbol or empty branch for the variant `{variant}`").into()),
        });
        // This comes last, so that it changes the bytes of no other value.
        match only.or_else(|| self.named(name)) {
            Some(target) if empty.is_err() && matches!(target.of.kind, Kind::Enum { .. }) => {
                self.similar_symbol(target, name, variant)
            }
            _ => empty,
        }
    }

    /// Writes the only symbol that is spelled like the variant.
    fn similar_symbol(self, target: Target<'a>, name: Name, variant: Name) -> Result<Datum<'a>> {
        let mut alike = target
            .of
            .symbols()
            .iter()
            .filter(|symbol| is_spelled_like(symbol, variant));
        let (Some(symbol), None) = (alike.next(), alike.next()) else {
            return Err(no_symbol(target.of, variant).into());
        };
        // Reading back fails if the symbol belongs to another variant.
        let itself = Union {
            of: target.of,
            in_option: false,
        };
        self.mapping.note_written(itself, name, variant, target.of);
        Ok(target.datum(Value::Text(symbol.into())))
    }
}
