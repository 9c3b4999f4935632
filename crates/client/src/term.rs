//! Measures, reasons and the other terms of the protocol, and their numbers in API messages.

use interlock_record::{
    ActivityKind, CureKind, EraseGround, IdType, Measure, Outcome, Reason, Severity, WithdrawCause,
};

/// A closed vocabulary.
pub trait Vocabulary: Copy + Send + Sync + 'static {
    /// Every term.
    const ALL: &'static [Self];
    /// The term's one spelling.
    fn name(self) -> &'static str;
    /// The term's number on the wire.
    fn number(self) -> u8;
}

macro_rules! terms {
    ($($name:ident),+) => {$(
        impl Vocabulary for $name {
            const ALL: &'static [Self] = $name::ALL;
            fn name(self) -> &'static str {
                $name::name(self)
            }
            fn number(self) -> u8 {
                $name::number(self)
            }
        }
    )+};
}

terms!(
    Measure,
    Reason,
    Severity,
    IdType,
    WithdrawCause,
    CureKind,
    Outcome,
    EraseGround,
    ActivityKind
);

/// The number on the wire.
pub fn wire(term: impl Vocabulary) -> i32 {
    i32::from(term.number())
}

/// The term of a number from the wire; a node newer than this program may know more.
pub fn from_wire<T: Vocabulary>(number: i32) -> Option<T> {
    T::ALL.iter().copied().find(|term| wire(*term) == number)
}

/// The name of a number from the wire.
pub fn name<T: Vocabulary>(number: i32) -> String {
    from_wire::<T>(number)
        .map_or_else(|| format!("UNKNOWN_{number}"), |term| term.name().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terms_of_a_newer_node_still_have_a_name() {
        assert_eq!(name::<Measure>(6), "LOCK");
        assert_eq!(name::<Measure>(99), "UNKNOWN_99");
        assert_eq!(name::<Reason>(0), "UNKNOWN_0");
    }
}
