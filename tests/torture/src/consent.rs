//! The purpose, consent and notice that a node requires by default.

use interlock_wire::v1;

/// The purpose of every look-up and check.
pub const PURPOSE: &str = "loan application";
/// The reference of every borrower's consent.
pub const CONSENT: &str = "K-1";
/// The reference of every notice to a borrower.
pub const NOTICE: &str = "N-1";

/// A look-up of these subjects.
pub fn lookup_request(subjects: Vec<v1::Subject>) -> v1::LookupRequest {
    v1::LookupRequest {
        subjects,
        purpose: PURPOSE.to_owned(),
        consent: CONSENT.to_owned(),
        ..Default::default()
    }
}

/// A check of the application `case_ref`.
pub fn check_request(
    identifiers: Vec<v1::Subject>,
    case_ref: String,
) -> v1::CheckApplicationRequest {
    v1::CheckApplicationRequest {
        applicant: Some(v1::Applicant {
            identifiers,
            ..Default::default()
        }),
        case_ref,
        purpose: PURPOSE.to_owned(),
        consent: CONSENT.to_owned(),
        ..Default::default()
    }
}
