//! The constructs that may not survive a round trip, and their positions in a value.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use rustc_hash::FxHasher;

use super::{Encoding, shapes};

/// A construct that some formats or types write but do not read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Hazard {
    /// Nesting near the limit of the readers.
    Deep,
    /// NaN or an infinity, in JSON.
    NonFinite,
    /// `Some(None)`, `Some(())` and the like.
    SomeNull,
    /// An `i128` or `u128`.
    WideInteger,
    /// A map key that is a number or a boolean, in JSON.
    NonStringKey,
    /// A field that `skip_serializing_if` leaves out.
    Omitted,
    /// A key of a flattened map that equals a field name.
    DuplicateKey,
}

impl Hazard {
    /// Returns whether the outcome depends only on the type and the position, so that one check is enough.
    fn is_checked_once(self) -> bool {
        matches!(self, Hazard::WideInteger | Hazard::NonStringKey | Hazard::Omitted)
    }
}

/// One step from a value to a part of it.
#[derive(Clone, Copy)]
pub(super) enum PathSegment<'a> {
    Root,
    Field(&'a str),
    /// A position in a tuple.
    Index(usize),
    /// An element of a sequence or a value of a map. Keys are data and never appear in errors.
    Element,
    /// A key of a map. A struct with a flattened field is written as a map; its field names go into the buffer.
    Key(Option<&'a RefCell<String>>),
}

/// The position of a part of the value that is being written: a linked list on the stack.
#[derive(Clone, Copy)]
pub(super) struct Position<'a> {
    pub(super) observer: &'a Observer,
    pub(super) parent: Option<&'a Position<'a>>,
    pub(super) step: PathSegment<'a>,
    /// The enum variant whose fields are the children of this position; empty if there is none.
    pub(super) variant: &'static str,
    /// The nesting depth as JSON counts it.
    pub(super) depth: u16,
    /// The number of enclosing `Some`s and newtype structs, which are no levels in JSON but take room on the stack.
    pub(super) wrappers: u16,
    pub(super) in_some: bool,
    /// A hash of the reader and the path.
    pub(super) shape: u64,
}

impl Position<'_> {
    /// Notes the form of the part at this position, which must be distinct from the other forms that it can have.
    #[inline]
    pub(super) fn note_form(&self, form: u64) {
        let site = shapes::mix(self.shape, form);
        match self.observer.check.get() {
            Check::Known if !shapes::is_known(site) => self.observer.check.set(Check::New),
            Check::Survey => shapes::note(|survey| survey.sites.extend([site])),
            _ => {}
        }
    }

    /// Reports a hazard at this position.
    pub(super) fn report(&self, hazard: Hazard) {
        let observer = self.observer;
        if observer.is_output && matches!(hazard, Hazard::Omitted | Hazard::SomeNull) {
            return;
        }
        if let Some(findings) = &observer.findings {
            let (path, site) = (self.path(), self.site(hazard));
            *findings.borrow_mut().entry(Finding { hazard, path, site }).or_default() += 1;
            return;
        }
        let needs_check = match observer.encoding {
            Encoding::Positional(_) if hazard == Hazard::Omitted => return observer.require_read_back(),
            Encoding::Named(_) if hazard == Hazard::Omitted => return self.note_form(shapes::name_id("omitted")),
            // Any other loss shows as a failure of the read.
            Encoding::Named(_) | Encoding::Positional(_) => hazard == Hazard::SomeNull,
            Encoding::Json if hazard.is_checked_once() && !observer.saw_hazard.get() => {
                !shapes::is_known(self.site(hazard))
            }
            Encoding::Json => true,
        };
        if needs_check {
            observer.saw_hazard.set(true);
        }
    }

    fn ancestors(&self) -> impl Iterator<Item = &Position<'_>> {
        std::iter::successors(Some(self), |position| position.parent)
    }

    fn site(&self, hazard: Hazard) -> u64 {
        let mut hasher = FxHasher::default();
        (
            self.observer.type_name,
            self.observer.encoding == Encoding::Json,
            hazard,
        )
            .hash(&mut hasher);
        for position in self.ancestors() {
            position.variant.hash(&mut hasher);
            match position.step {
                PathSegment::Field(name) => name.hash(&mut hasher),
                PathSegment::Index(index) => index.hash(&mut hasher),
                PathSegment::Root | PathSegment::Element | PathSegment::Key(_) => position.depth.hash(&mut hasher),
            }
        }
        hasher.finish()
    }

    /// Returns a path such as `lines[].amount`.
    fn path(&self) -> String {
        let mut path = String::new();
        for position in self.ancestors().collect::<Vec<_>>().into_iter().rev() {
            match position.step {
                PathSegment::Field(name) => path.extend([".", name]),
                PathSegment::Index(index) => path.extend([".", &index.to_string()]),
                PathSegment::Element => path.push_str("[]"),
                PathSegment::Root | PathSegment::Key(_) => {}
            }
            if !position.variant.is_empty() {
                path.extend([".", position.variant]);
            }
        }
        path.strip_prefix('.').unwrap_or(&path).to_owned()
    }
}

/// A hazard at a position.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Finding {
    hazard: Hazard,
    path: String,
    site: u64,
}

/// How often each hazard occurs at each position.
pub(super) type Findings = BTreeMap<Finding, usize>;

impl Finding {
    pub(super) fn remember_as_safe(&self) {
        if self.hazard.is_checked_once() {
            shapes::remember(self.site);
        }
    }

    /// Returns whether the value that was read `back` has fewer than the `count` that was written.
    pub(super) fn is_lost(&self, count: usize, back: &Findings) -> bool {
        !matches!(self.hazard, Hazard::Deep | Hazard::Omitted) && back.get(self).is_none_or(|kept| *kept < count)
    }

    /// Returns whether this hazard can be the reason for the reader's `error`.
    pub(super) fn may_cause(&self, error: &str, encoding: Encoding) -> bool {
        let (is_too_deep, missing) = (error.contains("nested deeper"), error.strip_prefix("missing field `"));
        match (self.hazard, missing) {
            (hazard, _) if is_too_deep => hazard == Hazard::Deep,
            (Hazard::Omitted, Some(missing)) => missing.split('`').next() == self.path.rsplit('.').next(),
            // An untagged enum does not report why its variants did not match.
            (Hazard::Omitted, None) => encoding != Encoding::Json || error.contains("another shape"),
            (Hazard::Deep | Hazard::SomeNull, _) | (_, Some(_)) => false,
            (Hazard::NonFinite | Hazard::WideInteger | Hazard::NonStringKey | Hazard::DuplicateKey, None) => true,
        }
    }

    /// Returns the cause and the remedy.
    pub(super) fn explain(&self, encoding: Encoding) -> String {
        const BUFFERED: &str = "which serde cannot read in a flattened struct or an untagged or internally tagged enum: move it out of those";
        let field = match self.path.char_indices().nth(80) {
            Some((end, _)) => format!("the field `{}…`", self.path.get(..end).unwrap_or_default()),
            None if self.path.is_empty() => "the value".to_owned(),
            None => format!("the field `{}`", self.path),
        };
        match (self.hazard, encoding) {
            (Hazard::Deep, _) => format!("{field} is nested too deeply"),
            (Hazard::NonFinite, _) => format!("{field} is NaN or infinite, {BUFFERED}"),
            (Hazard::WideInteger, _) => format!("{field} is a 128-bit integer, {BUFFERED}"),
            (Hazard::NonStringKey, _) => format!("{field} has a key that is not a string, {BUFFERED}"),
            (Hazard::DuplicateKey, _) => format!(
                "{field} has a key twice, as when a flattened map has a key that is also a field name: remove `flatten`"
            ),
            (Hazard::SomeNull, _) => {
                format!("{field} is `Some` of a null and would become `None`: use an enum in place of the inner value")
            }
            (Hazard::Omitted, Encoding::Json) => {
                format!("{field} is omitted by `skip_serializing_if`: add `#[serde(default)]` to it")
            }
            (Hazard::Omitted, _) => format!("{field} is omitted: remove its `skip_serializing_if`"),
        }
    }
}

/// Whether a value has to be read back for its shape.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Check {
    /// JSON is read back only for a hazard.
    Never,
    /// All its parts up to here have been checked before.
    Known,
    /// It has a part that has not been checked yet.
    New,
    /// This is the second write of such a value, which collects its parts.
    Survey,
    /// Its shape does not determine the outcome.
    Always,
}

/// Collects the hazards of one write.
pub(in crate::serde) struct Observer {
    /// Others read the value, so the type need not read an omitted field or a nested null.
    is_output: bool,
    type_name: &'static str,
    pub(super) encoding: Encoding,
    pub(super) check: Cell<Check>,
    /// The value has to be read back and compared.
    pub(super) saw_hazard: Cell<bool>,
    /// The write was stopped for its depth. Some formats drop the text of a custom error.
    pub(super) too_deep: Cell<bool>,
    /// Present only in the slow pass that explains or compares hazards.
    findings: Option<RefCell<Findings>>,
}

impl Observer {
    #[inline]
    pub(in crate::serde) fn new<T>(encoding: Encoding) -> Self {
        let check = match encoding {
            Encoding::Json => Check::Never,
            Encoding::Named(reader) | Encoding::Positional(reader) if shapes::converts(reader) => Check::Always,
            Encoding::Named(_) | Encoding::Positional(_) => Check::Known,
        };
        Observer {
            check: Cell::new(check),
            is_output: false,
            type_name: std::any::type_name::<T>(),
            encoding,
            saw_hazard: Cell::new(false),
            too_deep: Cell::new(false),
            findings: None,
        }
    }

    pub(in crate::serde) fn for_output(mut self) -> Self {
        self.is_output = true;
        self
    }

    #[inline]
    pub(super) fn reader(&self) -> u64 {
        match self.encoding {
            Encoding::Json => 0,
            Encoding::Named(reader) | Encoding::Positional(reader) => reader,
        }
    }

    #[inline]
    pub(super) fn require_read_back(&self) {
        if self.encoding != Encoding::Json {
            self.check.set(Check::Always);
        }
    }

    #[inline]
    pub(super) fn needs_read_back(&self) -> bool {
        self.saw_hazard.get() || !matches!(self.check.get(), Check::Never | Check::Known)
    }

    pub(super) fn recording(mut self) -> Self {
        self.findings = Some(RefCell::default());
        self
    }

    pub(super) fn into_findings(self) -> Findings {
        self.findings.unwrap_or_default().into_inner()
    }
}
