//! Measures, reasons and the other terms of the protocol, and their numbers in API messages.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;

pub use interlock_wire::Vocabulary;
use serde::{Serialize, Serializer};

/// The number on the wire.
pub fn wire(term: impl Vocabulary) -> i32 {
    i32::from(term.number())
}

/// The term of a number from the wire; a node newer than this program may know more.
pub fn from_wire<T: Vocabulary>(number: i32) -> Option<T> {
    T::ALL.iter().copied().find(|term| wire(*term) == number)
}

/// A term in a response. A newer node may send one that this library does not know.
///
/// Unknown terms sort last, so an unknown measure counts as more severe than any known one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Term<T> {
    /// A term that this library knows.
    Known(T),
    /// The number of any other term. It is written as `UNKNOWN_<number>`.
    Unknown(i32),
}

impl<T: Vocabulary> Term<T> {
    /// The term with this number.
    pub fn from_wire(number: i32) -> Self {
        from_wire(number).map_or(Self::Unknown(number), Self::Known)
    }

    /// The term in a field where 0 means that there is none.
    pub fn optional(number: i32) -> Option<Self> {
        (number != 0).then(|| Self::from_wire(number))
    }

    /// The terms with these numbers.
    pub fn all(numbers: &[i32]) -> Vec<Self> {
        numbers.iter().copied().map(Self::from_wire).collect()
    }

    /// The term, if this library knows it.
    pub fn known(self) -> Option<T> {
        match self {
            Self::Known(term) => Some(term),
            Self::Unknown(_) => None,
        }
    }

    /// Its name in JSON.
    pub fn name(self) -> Cow<'static, str> {
        match self {
            Self::Known(term) => term.name().into(),
            Self::Unknown(number) => format!("UNKNOWN_{number}").into(),
        }
    }
}

impl<T: Vocabulary> From<T> for Term<T> {
    fn from(term: T) -> Self {
        Self::Known(term)
    }
}

impl<T: Vocabulary + PartialEq> PartialEq<T> for Term<T> {
    fn eq(&self, other: &T) -> bool {
        self.known() == Some(*other)
    }
}

impl<T: Vocabulary + PartialOrd> PartialOrd<T> for Term<T> {
    fn partial_cmp(&self, other: &T) -> Option<Ordering> {
        self.partial_cmp(&Self::Known(*other))
    }
}

impl<T: Vocabulary> fmt::Display for Term<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.name())
    }
}

impl<T: Vocabulary> Serialize for Term<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{Measure, Reason};

    use super::*;

    #[test]
    fn terms_of_a_newer_node_still_have_a_name() {
        assert_eq!(Term::<Measure>::from_wire(6).name(), "LOCK");
        assert_eq!(Term::<Measure>::from_wire(99).name(), "UNKNOWN_99");
        assert_eq!(Term::<Reason>::from_wire(0).name(), "UNKNOWN_0");
    }

    #[test]
    fn an_unknown_measure_is_never_taken_for_a_mild_one() {
        assert!(Term::<Measure>::from_wire(99) > Measure::Close);
        assert!(Term::Known(Measure::Review) < Measure::Lock);
    }
}
