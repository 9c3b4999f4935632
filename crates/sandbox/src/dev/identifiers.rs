//! The sandbox's identifiers, each of which always brings the same outcome. All are valid, and nobody can have
//! them: there is no region 999999, no country code 999, and no Utopia, which is the country of specimens of passports.

use interlock_record::{Country, IdType, Measure, normalise_in};
use interlock_wire::v1::{ActivityKind, Reason, Severity};
use serde::Serialize;

/// An outcome, and the identifiers that bring it.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Identifiers {
    /// A device id, which also names the outcome.
    pub device: &'static str,
    /// An identity number of the nodes' country.
    pub id_number: &'static str,
    /// A phone number.
    pub phone: &'static str,
    /// A passport number, for some outcomes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passport: Option<&'static str>,
    /// What happens, for people.
    pub outcome: &'static str,

    #[serde(skip)]
    pub(super) cause: Cause,
}

/// What brings an outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// These flags of simulated lenders, and the measure that they trigger.
    Flags(Measure, &'static [StandingFlag]),
    /// These, and one that a simulated lender withdraws and raises again.
    Alternating(Measure, &'static [StandingFlag]),
    /// So many simulated lenders have been asked for credit, or have given it.
    Activities(ActivityKind, usize),
    /// So many other people have applied with the device and the phone, and some have defaulted.
    Shared { people: usize, defaulted: usize },
    /// A simulated lender has a loan, which is overdue whenever the developer's is.
    SecondDefault,
    /// The counter is unavailable for its checks.
    Uncounted,
    /// The node refuses to look it up.
    Unavailable,
    /// The node takes long to look it up.
    Slow,
    /// The node takes it for a value that many people have.
    Placeholder,
}

/// A flag that a simulated lender keeps up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct StandingFlag {
    /// Which lender, from 0.
    pub lender: usize,
    pub reason: Reason,
    pub severity: Severity,
}

const fn flag(lender: usize, reason: Reason, severity: Severity) -> StandingFlag {
    StandingFlag {
        lender,
        reason,
        severity,
    }
}

/// The flag that comes and goes.
pub(super) const ALTERNATING: StandingFlag = flag(1, Reason::Overdue, Severity::Critical);

/// All of them, in the order in which they are shown.
const IDENTIFIERS: [Identifiers; 13] = [
    Identifiers {
        device: "dev-locked",
        id_number: "999999199001010016",
        phone: "+99900000001",
        passport: Some("UTO 100000001"),
        outcome: "LOCK",
        cause: Cause::Flags(
            Measure::Lock,
            &[
                flag(0, Reason::Overdue, Severity::Critical),
                flag(1, Reason::FraudSuspected, Severity::High),
            ],
        ),
    },
    Identifiers {
        device: "dev-review",
        id_number: "999999199001010024",
        phone: "+99900000002",
        passport: Some("UTO 100000002"),
        outcome: "REVIEW; LOCK if you report a default",
        cause: Cause::Flags(Measure::Review, &[flag(0, Reason::Overdue, Severity::High)]),
    },
    Identifiers {
        device: "dev-opens",
        id_number: "999999199001010032",
        phone: "+99900000003",
        passport: Some("UTO 100000003"),
        outcome: "LOCK, after 10 s REVIEW, and so on",
        cause: Cause::Alternating(
            Measure::Lock,
            &[flag(0, Reason::FraudSuspected, Severity::High)],
        ),
    },
    Identifiers {
        device: "dev-reduced",
        id_number: "999999199001010040",
        phone: "+99900000004",
        passport: Some("UTO 100000004"),
        outcome: "REDUCE_LIMIT",
        cause: Cause::Flags(
            Measure::ReduceLimit,
            &[
                flag(0, Reason::Overdue, Severity::High),
                flag(1, Reason::FraudSuspected, Severity::Medium),
            ],
        ),
    },
    Identifiers {
        device: "dev-nobody",
        id_number: "999999199001010059",
        phone: "+99900000005",
        passport: Some("UTO 100000005"),
        outcome: "NONE: a placeholder, nobody",
        cause: Cause::Placeholder,
    },
    Identifiers {
        device: "dev-error",
        id_number: "999999199001010067",
        phone: "+99900000006",
        passport: Some("UTO 100000006"),
        outcome: "an error: UNAVAILABLE",
        cause: Cause::Unavailable,
    },
    Identifiers {
        device: "dev-slow",
        id_number: "999999199001010075",
        phone: "+99900000007",
        passport: Some("UTO 100000007"),
        outcome: "NONE, after 5 s",
        cause: Cause::Slow,
    },
    Identifiers {
        device: "dev-asks",
        id_number: "999999199001010083",
        phone: "+99900000008",
        passport: Some("UTO 100000008"),
        outcome: "NONE; REVIEW if it applies",
        cause: Cause::Activities(ActivityKind::Applied, 4),
    },
    Identifiers {
        device: "dev-owes",
        id_number: "999999199001010091",
        phone: "+99900000009",
        passport: Some("UTO 100000009"),
        outcome: "NONE; REVIEW if it applies",
        cause: Cause::Activities(ActivityKind::Granted, 3),
    },
    Identifiers {
        device: "dev-ring",
        id_number: "999999199001010104",
        phone: "+99900000010",
        passport: Some("UTO 100000010"),
        outcome: "NONE; REVIEW if it applies",
        cause: Cause::Shared {
            people: 29,
            defaulted: 8,
        },
    },
    Identifiers {
        device: "dev-family",
        id_number: "999999199001010112",
        phone: "+99900000011",
        passport: Some("UTO 100000011"),
        outcome: "NONE, even if it applies",
        cause: Cause::Shared {
            people: 3,
            defaulted: 0,
        },
    },
    Identifiers {
        device: "dev-outage",
        id_number: "999999199001010120",
        phone: "+99900000012",
        passport: Some("UTO 100000012"),
        outcome: "NONE; a check finds no counter",
        cause: Cause::Uncounted,
    },
    Identifiers {
        device: "dev-defaults",
        id_number: "999999199001010139",
        phone: "+99900000013",
        passport: None,
        outcome: "NONE; LOCK if you report a default",
        cause: Cause::SecondDefault,
    },
];

impl Identifiers {
    /// All rows, with identity numbers in a country's format. Not every format has numbers that nobody can have.
    pub(super) fn all(country: Country) -> Vec<Self> {
        if country == Country::CHINA {
            return IDENTIFIERS.to_vec();
        }
        let candidates = (1..10_000).map(|serial: u32| match country {
            Country::INDONESIA => format!("999999010190{serial:04}"),
            Country::INDIA => format!("99990000{serial:04}"),
            Country::KENYA => format!("99900{serial:04}"),
            Country::MEXICO => format!("XEXX9001{:02}HNEXXX0{}", serial / 10, serial % 10),
            _ => format!("9999900{serial:04}"),
        });
        let valid = candidates.filter(|it| normalise_in(country, IdType::IdNumber, it, 1).is_ok());
        // A few dozen are made at the start, and used until the process ends.
        let numbered = |(row, number): (Self, String)| Self {
            id_number: number.leak(),
            ..row
        };
        IDENTIFIERS.into_iter().zip(valid).map(numbered).collect()
    }

    /// Each with its kind.
    pub(super) fn each(&self) -> impl Iterator<Item = (IdType, &'static str)> + use<> {
        let always = [
            (IdType::Device, self.device),
            (IdType::IdNumber, self.id_number),
            (IdType::Phone, self.phone),
        ];
        always
            .into_iter()
            .chain(self.passport.map(|passport| (IdType::Passport, passport)))
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{Placeholders, normalise};

    use super::*;

    #[test]
    fn every_country_has_a_number_for_the_last_row() {
        for country in Country::with_schemes().chain("PH".parse().ok()) {
            let last = Identifiers::all(country)[IDENTIFIERS.len() - 1];
            let id = normalise_in(country, IdType::IdNumber, last.id_number, 1);
            assert!(
                id.is_ok_and(|id| !Placeholders::default().contains(&id)),
                "{country}"
            );
        }
    }

    #[test]
    fn all_are_valid_and_different() {
        let known = Placeholders::default();
        let all = IDENTIFIERS.iter().flat_map(Identifiers::each);
        let mut seen = std::collections::BTreeSet::new();
        for (id_type, text) in all {
            let id = normalise(id_type, text, id_type.since_rules())
                .unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(
                id.reveal(),
                text,
                "it is written as the node understands it"
            );
            assert!(!known.contains(&id), "{text}");
            assert!(seen.insert(text), "{text} is there twice");
        }
    }
}
