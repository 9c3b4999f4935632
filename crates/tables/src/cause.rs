//! Why a file or a row is not accepted, or gets a warning: an English sentence and its type.

mod kind;

use std::borrow::Cow;
use std::ops::Deref;
use std::sync::Arc;

use interlock_record::IdentifierError;

pub use self::kind::CauseKind;

/// Builds a [`Cause`] from a variant of [`CauseKind`] and the arguments of `format!`.
#[macro_export]
macro_rules! cause {
    ($kind:ident, $($sentence:tt)+) => {
        $crate::Cause::formatted($crate::CauseKind::$kind, format_args!($($sentence)+))
    };
}

/// A refusal or a warning. It prints and dereferences as its sentence.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{sentence}")]
pub struct Cause {
    /// The English text of the command line and of JSON.
    pub sentence: Cow<'static, str>,
    /// What programs decide by, and translate.
    pub class: CauseClass,
}

/// A cause without the values of one row.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CauseClass {
    /// What is wrong.
    pub kind: CauseKind,
    /// Where it is wrong.
    pub place: Place,
    /// If the sentence quotes a node, its `DiagnosticCode`; 0 if it sent none.
    pub node_code: Option<i32>,
    /// Whether the row also waits for the quota.
    pub is_waiting: bool,
}

/// The part of a file that a cause is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Place {
    /// The whole row or file.
    Whole,
    /// A field, by its standard name.
    Field(Cow<'static, str>),
    /// A column, by its title, which may be the standard name of a field.
    Column(Arc<str>),
    /// A title or caption that is always shown as it is written.
    Quoted(Arc<str>),
    /// The titles of two cells that disagree.
    Pair(Arc<str>, Arc<str>),
    /// Rows, such as `lines 2, 3`.
    Lines(Arc<str>),
}

impl Cause {
    /// The cause of a row about which there is nothing to say.
    pub const NONE: Self = Self::fixed(CauseKind::Other, "");

    const fn build(kind: CauseKind, place: Place, sentence: Cow<'static, str>) -> Self {
        Self {
            sentence,
            class: CauseClass {
                kind,
                place,
                node_code: None,
                is_waiting: false,
            },
        }
    }

    /// A cause about a whole row or file.
    pub const fn new(kind: CauseKind, sentence: String) -> Self {
        Self::build(kind, Place::Whole, Cow::Owned(sentence))
    }

    /// A constant cause about a whole row or file.
    pub const fn fixed(kind: CauseKind, sentence: &'static str) -> Self {
        Self::build(kind, Place::Whole, Cow::Borrowed(sentence))
    }

    /// A constant cause about a field.
    pub const fn of_field(kind: CauseKind, name: &'static str, sentence: &'static str) -> Self {
        Self::build(
            kind,
            Place::Field(Cow::Borrowed(name)),
            Cow::Borrowed(sentence),
        )
    }

    /// A node's sentence and its code.
    pub fn of_node(sentence: String, code: i32) -> Self {
        let mut cause = Self::new(CauseKind::Node, sentence);
        cause.class.node_code = Some(code);
        cause
    }

    /// Allocates only if the sentence has arguments.
    pub fn formatted(kind: CauseKind, sentence: std::fmt::Arguments<'_>) -> Self {
        match sentence.as_str() {
            Some(fixed) => Self::fixed(kind, fixed),
            None => Self::new(kind, std::fmt::format(sentence)),
        }
    }

    /// What is wrong.
    pub const fn kind(&self) -> CauseKind {
        self.class.kind
    }

    /// Sets the place. The sentence stays.
    #[must_use]
    pub fn at(mut self, place: Place) -> Self {
        self.class.place = place;
        self
    }

    /// Sets a [`Place::Field`].
    #[must_use]
    pub fn in_field(self, name: impl Into<Cow<'static, str>>) -> Self {
        self.at(Place::Field(name.into()))
    }

    /// Sets a [`Place::Column`].
    #[must_use]
    pub fn in_column(self, title: impl Into<Arc<str>>) -> Self {
        self.at(Place::Column(title.into()))
    }

    /// Sets a [`Place::Quoted`].
    #[must_use]
    pub fn quoting(self, text: impl Into<Arc<str>>) -> Self {
        self.at(Place::Quoted(text.into()))
    }

    /// Sets a [`Place::Column`], and puts its title before the sentence.
    #[must_use]
    pub fn under(self, title: impl Into<Arc<str>>) -> Self {
        let title: Arc<str> = title.into();
        self.reworded([&*title, &*self].join(": ")).in_column(title)
    }

    /// Sets a [`Place::Field`], and puts its name before the sentence.
    #[must_use]
    pub fn under_field(self, name: &'static str) -> Self {
        self.reworded(format!("{name}: {self}")).in_field(name)
    }

    /// The same class with another sentence.
    #[must_use]
    pub fn reworded(&self, sentence: String) -> Self {
        Self {
            sentence: sentence.into(),
            class: self.class.clone(),
        }
    }

    /// Extends the sentence.
    pub fn append(&mut self, advice: &str) {
        self.sentence.to_mut().push_str(advice);
    }
}

impl Deref for Cause {
    type Target = str;

    fn deref(&self) -> &str {
        &self.sentence
    }
}

impl From<Cause> for String {
    fn from(cause: Cause) -> Self {
        cause.sentence.into_owned()
    }
}

impl From<IdentifierError> for Cause {
    fn from(error: IdentifierError) -> Self {
        Self::new(CauseKind::of_identifier(&error), error.to_string())
            .in_field(error.id_type().name())
    }
}
