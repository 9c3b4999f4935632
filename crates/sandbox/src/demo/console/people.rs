//! The synthetic borrowers. Their identifiers are valid, but region 999999 and calling code 999 do
//! not exist.

use interlock_client::{Borrower, identifier};
use interlock_i18n::{Language, msg};
use interlock_record::{IdType, Span, normalise};
use interlock_trials::dice::Dice;
use interlock_wire::v1;

use super::cohorts::{COHORTS, Cohort, Omission, Party};
use crate::demo::consortium::{LENDERS, REFERENCE};

/// A customer of the first lender.
pub(super) struct Person {
    /// Unique, and below 1,000.
    number: usize,
    pub cohort: &'static Cohort,
    /// Whether this is the first of the cohort.
    pub is_first: bool,
    /// How much earlier than the cohort's steps everything happens.
    pub shift_days: u16,
    pub id_number: String,
}

/// Everybody, in the order of [`COHORTS`].
pub(super) fn generate(dice: &mut Dice) -> Vec<Person> {
    let places = COHORTS
        .iter()
        .flat_map(|cohort| (0..cohort.people).map(move |place| (cohort, place)));
    let person = |(number, (cohort, place)): (usize, (&'static Cohort, usize))| {
        let year = 70 + dice.below(30);
        let month = 1 + dice.below(12);
        let day = 1 + dice.below(28);
        // Normalising the old form adds the check digit.
        let digits = format!("999999{year}{month:02}{day:02}{number:03}");
        let id = normalise(IdType::IdNumber, &digits, 1).expect("each part is in its range");
        let shift = dice.below(u64::from(cohort.spread_days) + 1);
        let is_first = place == 0;
        let shift_days = if is_first {
            0
        } else {
            shift.try_into().expect("at most the spread")
        };
        Person {
            number,
            cohort,
            is_first,
            shift_days,
            id_number: id.reveal().to_owned(),
        }
    };
    places.enumerate().map(person).collect()
}

impl Person {
    /// The lender that plays this part in the person's story.
    pub(super) const fn lender(&self, party: Party) -> usize {
        let others = LENDERS.len() - 1;
        match party {
            Party::Own => 0,
            Party::A => 1 + self.number % others,
            Party::B => 1 + (self.number + 1) % others,
            Party::C => 1 + (self.number + 2) % others,
            Party::Last => others,
        }
    }

    pub(super) fn reference(&self) -> String {
        format!("C{}", 200_000 + self.scrambled())
    }

    /// The number of the person's loan at a lender.
    pub(super) fn loan(&self, lender: usize) -> String {
        format!("LN{}-{:06}", 21 + lender, 7 * self.scrambled())
    }

    /// How long before today that loan was granted.
    pub(super) fn loan_age(&self, lender: usize) -> Span {
        if lender == self.lender(Party::Own)
            && let Some(loan) = self.cohort.loan
        {
            return Span::from_days(loan.granted);
        }
        // Older than any arrears that are reported on it.
        let least = if self.cohort.loan.is_some() { 260 } else { 150 };
        let days = least + (self.scrambled() + 37 * lender) % 180;
        Span::from_days(days.try_into().expect("less than two years"))
    }

    /// That loan's balance, as reported.
    pub(super) fn balance(&self, status: v1::LoanStatus) -> Option<usize> {
        if self.cohort.omission == Some(Omission::Balance) {
            None
        } else if status == v1::LoanStatus::Settled {
            Some(0)
        } else {
            Some(2_000 + 100 * (self.scrambled() % 180))
        }
    }

    pub(super) fn subject(&self) -> v1::Subject {
        identifier(IdType::IdNumber, &self.id_number)
    }

    /// What their loans name them by.
    pub(super) fn identifier(&self) -> v1::Subject {
        if self.cohort.omission == Some(Omission::Document) {
            self.phone()
        } else {
            self.subject()
        }
    }

    pub(super) fn borrower(&self) -> v1::Borrower {
        Borrower::from(self.identifier()).into()
    }

    pub(super) fn customer(&self) -> v1::Customer {
        let identifiers = vec![self.subject(), self.phone()];
        v1::Customer {
            reference: self.reference(),
            identifiers,
            group: String::new(),
        }
    }

    pub(super) fn application(
        &self,
        lender: usize,
        device: Option<&str>,
    ) -> v1::CheckApplicationRequest {
        let mut identifiers = vec![self.subject(), self.phone()];
        identifiers.extend(device.map(|it| identifier(IdType::Device, it)));
        v1::CheckApplicationRequest {
            applicant: Some(v1::Applicant {
                identifiers,
                ..Default::default()
            }),
            case_ref: self.loan(lender).replace("LN", "AP"),
            purpose: msg!(ui_purpose, purpose = "APPLICATION").text(Language::English),
            consent: REFERENCE.to_owned(),
            ..Default::default()
        }
    }

    fn phone(&self) -> v1::Subject {
        identifier(
            IdType::Phone,
            format!("+999{}", 13_800_000 + self.scrambled()),
        )
    }

    /// The number, permuted so that references do not reveal the cohorts.
    const fn scrambled(&self) -> usize {
        (self.number + 1) * 48_271 % 99_991
    }
}
