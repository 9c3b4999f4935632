//! Why a file or a row is not accepted, or gets a warning: a kind with arguments.
//!
//! The sentences are in the catalogue (`causes.en.ftl`), and are made only when somebody reads them.

mod foreign;
mod store;
mod wording;

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_i18n::{CauseKind, Message};

pub use self::store::Causes;
pub use self::wording::CauseClass;

/// Builds a [`Cause`] from a [`CauseKind`] and the arguments of its entry, which are written as in `msg!`.
#[macro_export]
macro_rules! cause {
    ($kind:ident $($arguments:tt)*) => {
        $crate::Cause::new($crate::CauseKind::$kind, $crate::msg!($kind $($arguments)*))
    };
}

/// A refusal or a warning. It prints in English and UTC; [`Cause::text`] words it for a reader.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Cause {
    /// What many rows may have in common. `None` only in [`Self::NONE`].
    clauses: Option<Arc<[Clause]>>,
    /// What the command line adds, from the inside out.
    details: Vec<Detail>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Clause {
    kind: CauseKind,
    content: Content,
    place: Place,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum Content {
    Entry(Message),
    /// A node's code and arguments. They become a message when the reader's time zone is known.
    Diagnostic(i32, BTreeMap<String, String>),
}

/// The part of a file that a cause is about.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Place {
    /// The whole row or file.
    Whole,
    /// A column, by its title or by the standard name of its field.
    Column(Arc<str>),
    /// An identifier, by the name of its type. The description of its fault names the type too.
    Identifier(Arc<str>),
    /// A cell, by its column's title. A [`Detail::Cell`] names it on the command line.
    Cell(Arc<str>),
    /// Two cells that disagree, by their titles. A [`Detail::Cells`] names them on the command line.
    Pair(Arc<str>, Arc<str>),
    /// Some rows.
    Lines(Box<Message>),
}

/// What the command line shows around a cause. Pages omit it, because it quotes the file or names options.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Detail {
    /// A cell's title and quoted value.
    Cell(Box<str>),
    /// The same for two cells that contradict each other.
    Cells(Box<str>, Box<str>),
    /// A customer's reference.
    Customer(Box<str>),
    /// A sheet's quoted name.
    Sheet(Box<str>),
    /// What was found instead of the expected value.
    Value(Box<str>),
    /// A remedy that depends on the command or on the row.
    Advice(Box<Message>),
}

impl Cause {
    /// The cause of a row about which there is nothing to say.
    pub const NONE: Self = Self {
        clauses: None,
        details: Vec::new(),
    };

    /// For [`cause!`], which makes sure that the entry is the kind's.
    #[doc(hidden)]
    pub fn new(kind: CauseKind, entry: Message) -> Self {
        Self::of(kind, Content::Entry(entry))
    }

    /// A node's diagnostic. It is shown only if [`interlock_i18n::diagnostic()`] can word it, so the
    /// caller must use the node's sentence otherwise.
    pub fn of_diagnostic(code: i32, args: BTreeMap<String, String>) -> Self {
        Self::of(CauseKind::Node, Content::Diagnostic(code, args))
    }

    fn of(kind: CauseKind, content: Content) -> Self {
        let clause = Clause {
            kind,
            content,
            place: Place::Whole,
        };
        Self {
            clauses: Some(Arc::new([clause])),
            details: Vec::new(),
        }
    }

    /// Whether it is [`Self::NONE`].
    pub const fn is_none(&self) -> bool {
        self.clauses.is_none()
    }

    /// What is wrong; if causes were joined with [`Self::and`], the first one's kind.
    pub fn kind(&self) -> CauseKind {
        self.clauses()
            .first()
            .map_or(CauseKind::Other, |it| it.kind)
    }

    /// Whether it has this kind, or is joined with a cause that has.
    pub fn is(&self, kind: CauseKind) -> bool {
        self.clauses().iter().any(|it| it.kind == kind)
    }

    /// The same cause without its details.
    #[must_use]
    pub fn general(&self) -> Self {
        Self {
            clauses: self.clauses.clone(),
            details: Vec::new(),
        }
    }

    /// This cause, followed by another.
    #[must_use]
    pub fn and(mut self, other: &Self) -> Self {
        if !other.is_none() {
            self.clauses = Some([self.clauses(), other.clauses()].concat().into());
            self.details.extend_from_slice(&other.details);
        }
        self
    }

    /// Sets the place.
    #[must_use]
    pub fn at(mut self, place: Place) -> Self {
        if let Some(clauses) = &mut self.clauses {
            Arc::make_mut(clauses)[0].place = place;
        }
        self
    }

    /// Sets a [`Place::Column`].
    #[must_use]
    pub fn under(self, title: impl Into<Arc<str>>) -> Self {
        self.at(Place::Column(title.into()))
    }

    /// Adds a detail.
    #[must_use]
    pub fn with(mut self, detail: Detail) -> Self {
        self.details.push(detail);
        self
    }

    /// Adds a [`Detail::Value`].
    #[must_use]
    pub fn got(self, value: impl Into<Box<str>>) -> Self {
        self.with(Detail::Value(value.into()))
    }

    /// Adds a [`Detail::Advice`].
    #[must_use]
    pub fn advise(self, remedy: Message) -> Self {
        self.with(Detail::Advice(Box::new(remedy)))
    }

    fn clauses(&self) -> &[Clause] {
        self.clauses.as_deref().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
