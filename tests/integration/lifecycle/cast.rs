//! The lenders, people and loans of every history, and how requests name them.

use interlock_wire::v1::{self, IdType};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Lender {
    Acme,
    Bolt,
    Coil,
}

pub(super) const LENDERS: [Lender; 3] = [Lender::Acme, Lender::Bolt, Lender::Coil];

impl Lender {
    pub(super) fn name(self) -> &'static str {
        ["acme", "bolt", "coil"][self as usize]
    }

    /// The member that buys this one's loans.
    pub(super) fn buyer(self) -> Self {
        LENDERS[(self as usize + 1) % LENDERS.len()]
    }
}

/// Two strangers who use the same phone. Each has an ID number and a second document.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Person {
    Ann,
    Bob,
}

pub(super) const PEOPLE: [Person; 2] = [Person::Ann, Person::Bob];
pub(super) const PHONE: Identifier = Identifier(IdType::Phone, "13912345678");

impl Person {
    pub(super) fn other(self) -> Self {
        PEOPLE[1 - self as usize]
    }

    /// The customer reference. Bob's looks like someone else's ID number.
    pub(super) fn reference(self) -> &'static str {
        ["C-1", "999999199001010067"][self as usize]
    }

    /// The ID number, then the second document.
    pub(super) fn documents(self, spelling: Spelling) -> [Identifier; 2] {
        let (id_number, second) = match (self, spelling) {
            (Self::Ann, Spelling::Informal) => ("110105 19491231 002x", "h7654321001"),
            (Self::Ann, _) => ("11010519491231002X", "H76543210"),
            (Self::Bob, Spelling::Informal) => ("999999900101001", "usa 910239248"),
            (Self::Bob, _) => ("999999199001010016", "USA 910239248"),
        };
        let second_type = [IdType::TravelPermit, IdType::Passport][self as usize];
        [
            Identifier(IdType::IdNumber, id_number),
            Identifier(second_type, second),
        ]
    }

    /// A passport that only some loan reports name. Bob's renews his second document.
    pub(super) fn new_passport(self) -> Identifier {
        Identifier(
            IdType::Passport,
            ["FRA 12AB34567", "USA 530112947"][self as usize],
        )
    }

    /// All identifiers, each of them valid.
    pub(super) fn identifiers(self, spelling: Spelling) -> [Identifier; 3] {
        let [id_number, second] = self.documents(spelling);
        match spelling {
            Spelling::Reversed => [PHONE, second, id_number],
            Spelling::Informal => [
                id_number,
                Identifier(IdType::Phone, "+86 139-1234-5678"),
                second,
            ],
            _ => [id_number, second, PHONE],
        }
    }

    pub(super) fn applicant(self, spelling: Spelling) -> v1::Applicant {
        let mistyped =
            (spelling == Spelling::Mistyped).then_some(Identifier(IdType::Phone, "139123"));
        let identifiers = mistyped.into_iter().chain(self.identifiers(spelling));
        v1::Applicant {
            identifiers: identifiers.map(Identifier::subject).collect(),
            ..Default::default()
        }
    }
}

/// How a lender writes a person's identifiers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Spelling {
    #[default]
    Canonical,
    /// The ID number comes last. Where one document names a customer, it is the second one.
    Reversed,
    /// With spaces, lower case and older forms.
    Informal,
    /// Applications also have an invalid phone number.
    Mistyped,
    /// Customers are named by their reference.
    Reference,
}

impl Spelling {
    pub(super) const ALL: [Self; 5] = [
        Self::Canonical,
        Self::Reversed,
        Self::Informal,
        Self::Mistyped,
        Self::Reference,
    ];
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Identifier(pub(super) IdType, pub(super) &'static str);

impl Identifier {
    pub(super) fn subject(self) -> v1::Subject {
        let raw = v1::RawIdentifier {
            id_type: self.0.into(),
            value: self.1.to_owned(),
        };
        v1::Subject {
            by: Some(v1::subject::By::Identifier(raw)),
        }
    }

    pub(super) fn message(self) -> v1::Identifier {
        let by = Some(v1::identifier::By::Value(self.1.to_owned()));
        v1::Identifier {
            id_type: self.0.into(),
            by,
        }
    }
}

/// A customer group. `Good` is capped at OBSERVE.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Group {
    Ordinary,
    Good,
}

/// A loan: its lender, its original borrower, and which of their three loans it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Loan(pub(super) Lender, pub(super) Person, pub(super) u8);

impl Loan {
    /// All lenders use the same numbers. A third loan's looks like someone else's ID number.
    pub(super) fn number(self) -> String {
        match self {
            Self(_, Person::Ann, 3) => "999999199001010075".to_owned(),
            Self(_, Person::Bob, 3) => "999999199001010091".to_owned(),
            Self(_, person, number) => format!("L-{person:?}-{number}"),
        }
    }

    /// Whether its lender lets other members count it.
    pub(super) fn is_shared(self) -> bool {
        self.2 != 2
    }
}
