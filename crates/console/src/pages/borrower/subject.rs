//! The people whom a session has opened. URLs name them by random handles, never by identifiers.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use interlock_client::term::from_wire;
use interlock_client::v1::{self, identifier::By};
use interlock_client::{Borrower, IdType};
use interlock_i18n::{Message, msg};
use interlock_record::hex;
use interlock_tables::{has_foreign_number, mask};
use interlock_types::identifiers::identifier_in_reference;

use crate::problem::Problem;
use crate::session::{lock, secret};
use crate::staff::Staff;
use crate::words;

/// A session forgets its least recently listed subjects beyond this number, which is twice the longest list.
const MAX_SUBJECTS: usize = 2_000;
/// What the look-up log has as consent when staff open an item of the work list.
const INTERNAL_CONSENT: &str = "none: internal review";

/// A person, and why they are looked up. It has no `Debug`, since it may hold a raw identifier.
#[derive(Clone, PartialEq)]
pub(crate) struct Subject {
    pub borrower: v1::Borrower,
    /// The person's name on screen, with identifiers masked.
    pub label: Message,
    pub purpose: String,
    pub consent: String,
    /// The number of the loan that led to the person, if one did.
    pub loan: String,
}

#[derive(Default)]
struct Subjects(Mutex<VecDeque<(String, Arc<Subject>)>>);

impl Subject {
    /// The person behind an item of a work list.
    pub(crate) fn listed(
        staff: &Staff,
        borrower: v1::Borrower,
        customers: &[String],
        purpose: &Message,
    ) -> Self {
        let tag = borrower
            .identifiers
            .iter()
            .find_map(|identifier| match &identifier.by {
                Some(By::Tag(tag)) => tag.get(..3).map(hex),
                _ => None,
            });
        let references = customers.iter().map(|it| Message::verbatim(masked(it)));
        let label = match words::items(references) {
            Some(reference) if !borrower.customer.is_empty() => {
                msg!(ui_subject_customer, reference)
            }
            // An action on one identifier may not cover the whole customer.
            Some(reference) => {
                let id_type = borrower
                    .identifiers
                    .first()
                    .and_then(|it| from_wire::<IdType>(it.id_type));
                let id_type = id_type.map(|id_type| msg!(report_id_type, id_type));
                msg!(ui_subject_of_customer, id_type, reference)
            }
            None => msg!(
                ui_subject_unknown,
                code = tag.unwrap_or_default().to_uppercase()
            ),
        };

        let consent = if staff.consent_required {
            INTERNAL_CONSENT
        } else {
            ""
        }
        .to_owned();
        Self {
            borrower,
            label,
            purpose: purpose.text(staff.locale.language),
            consent,
            loan: String::new(),
        }
    }

    /// The same for an item that is about a tag. A single customer stands for all of their identifiers.
    pub(crate) fn of_tag(
        staff: &Staff,
        tag: &[u8],
        customers: &[String],
        purpose: &Message,
    ) -> Self {
        let borrower = match customers {
            [customer] => Borrower::customer(customer).into(),
            _ => by_tag(tag),
        };
        Self::listed(staff, borrower, customers, purpose)
    }

    /// A customer, looked up for the same purpose.
    pub(crate) fn customer(&self, reference: &str) -> Self {
        Self {
            borrower: Borrower::customer(reference).into(),
            label: msg!(ui_subject_customer, reference = masked(reference)),
            purpose: self.purpose.clone(),
            consent: self.consent.clone(),
            loan: String::new(),
        }
    }

    /// The first identifier's type, if all are phones, cards or devices, which do not identify a person.
    pub(crate) fn shared_type(&self) -> Option<IdType> {
        let types = self
            .borrower
            .identifiers
            .iter()
            .map(|it| from_wire::<IdType>(it.id_type));
        types
            .map(|id_type| id_type.filter(|it| !it.is_document()))
            .collect::<Option<Vec<_>>>()?
            .first()
            .copied()
    }

    /// Keeps the subject in the session, and returns the path of its page.
    pub(crate) fn remember(self, staff: &Staff) -> String {
        let subjects = staff.session.resumable_state::<Subjects>();
        let mut subjects = lock(&subjects.0);
        let known = subjects.iter().position(|(_, subject)| **subject == self);
        let entry = known
            .and_then(|at| subjects.remove(at))
            .unwrap_or_else(|| (secret(), Arc::new(self)));
        let path = path(&entry.0);
        subjects.push_front(entry);
        subjects.truncate(MAX_SUBJECTS);
        path
    }

    /// The subject with a handle from this session.
    pub(crate) fn find(staff: &Staff, handle: &str) -> Result<Arc<Self>, Problem> {
        let subjects = staff.session.resumable_state::<Subjects>();
        let subjects = lock(&subjects.0);
        subjects
            .iter()
            .find(|(known, _)| known == handle)
            .map(|(_, subject)| subject.clone())
            .ok_or(Problem::NotFound)
    }
}

pub(crate) fn by_tag(tag: &[u8]) -> v1::Borrower {
    let by = Some(v1::subject::By::Tag(tag.to_vec()));
    Borrower::from(v1::Subject { by }).into()
}

/// The path of the Borrower page for a handle.
pub(crate) fn path(handle: &str) -> String {
    format!("/borrower/{handle}")
}

/// A customer reference or loan number for the screen. The node refuses only the borrower's own identifiers as references.
pub(crate) fn masked(reference: &str) -> String {
    if identifier_in_reference(reference).is_some() || has_foreign_number(reference) {
        mask(reference)
    } else {
        reference.to_owned()
    }
}

/// Several references for the screen, separated by commas.
pub(crate) fn masked_list(references: &[String]) -> Message {
    let references: Vec<_> = references.iter().map(|it| masked(it)).collect();
    Message::verbatim(references.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_serial_number_is_shown_unless_it_has_room_for_an_identifier() {
        for number in ["20261228101500000001", "JJ2026122810150000", "L-7"] {
            assert_eq!(masked(number), number);
        }
        for number in [
            "11010519491231002X",
            "2026122811010519491231002X",
            "2026-13912345678",
        ] {
            assert_ne!(masked(number), number);
        }
    }
}
