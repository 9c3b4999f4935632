//! Converts enums between the API and `interlock_record`, which use the same numbers.

use interlock_record as record;

use crate::v1;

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
    ($($wire:ident),+) => {$(
        impl Vocabulary for record::$wire {
            const ALL: &'static [Self] = record::$wire::ALL;
            fn name(self) -> &'static str {
                record::$wire::name(self)
            }
            fn number(self) -> u8 {
                record::$wire::number(self)
            }
        }

        impl From<record::$wire> for v1::$wire {
            fn from(term: record::$wire) -> Self {
                Self::try_from(i32::from(term.number())).expect("the numbers are the same, see the test")
            }
        }

        impl TryFrom<v1::$wire> for record::$wire {
            type Error = Unspecified;

            fn try_from(term: v1::$wire) -> Result<Self, Unspecified> {
                u32::try_from(term as i32).ok().and_then(Self::from_number).ok_or(Unspecified)
            }
        }
    )+
        #[test]
        fn every_term_has_the_same_number_and_name() {$(
            for term in record::$wire::ALL {
                let wire = v1::$wire::from(*term);
                assert!(wire.as_str_name().ends_with(term.name()), "{wire:?} {term}");
                assert_eq!(record::$wire::try_from(wire), Ok(*term));
            }
        )+}
    };
}

terms!(
    Measure,
    Reason,
    Severity,
    IdType,
    WithdrawCause,
    CureKind,
    DisputeGround,
    Outcome,
    EraseGround,
    ActivityKind
);

/// The term was not given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("required, but not given")]
pub struct Unspecified;
