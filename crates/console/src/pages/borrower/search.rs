//! One search box for identifiers, customer references and loan numbers.
//!
//! Any text is a valid device identifier, and an unknown one has no restriction. So a search goes
//! straight to an answer only if the text has exactly one certain reading, and otherwise asks. It
//! offers only identity documents then: a device has to be chosen in the form.

use std::collections::BTreeSet;
use std::sync::Mutex;

use askama::Template;
use axum::Form;
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Response};
use interlock_client::{Borrower, Error, IdType, identifier, v1};
use interlock_i18n::{Language, Message, msg};
use interlock_record::{Normalised, normalise, normalise_in};
use interlock_tables::{clean, mask, mask_identifiers};
use interlock_types::identifiers::refused_identifier;
use serde::Deserialize;

use super::case::Case;
use super::readings::Readings;
use super::subject::{Subject, masked};
use crate::filters;
use crate::layout::{Section, see};
use crate::problem::Page;
use crate::session::lock;
use crate::staff::Staff;

/// The longest customer reference, loan number and consent reference.
const MAX_REFERENCE_BYTES: usize = 128;

#[derive(Clone, Default, Deserialize)]
pub(super) struct Query {
    q: String,
    purpose: String,
    #[serde(default)]
    consent: String,
    /// The name of one of [`SearchForm::TYPES`], or empty to recognise the text.
    #[serde(default)]
    id_type: String,
    /// The country that issued a passport.
    #[serde(default)]
    country: String,
}

/// The purpose of the session's last search, which the next one offers.
#[derive(Default)]
struct LastPurpose(Mutex<String>);

/// The search form.
#[derive(Template)]
#[template(path = "borrower/search_form.html")]
pub(crate) struct SearchForm<'a> {
    staff: &'a Staff,
    /// What was typed, until it leads to an answer.
    typed: Query,
    asks_type: bool,
    asks_country: bool,
    pub autofocus: bool,
}

#[derive(Template)]
#[template(path = "borrower/search.html")]
struct SearchPage<'a> {
    form: SearchForm<'a>,
    problem: Option<Message>,
    /// The readings to choose from, with their paths.
    readings: Vec<(Message, String)>,
}

impl<'a> SearchForm<'a> {
    const PURPOSES: [&'static str; 4] = ["ENQUIRY", "APPLICATION", "COMPLAINT", "COMPLIANCE"];
    /// The types that a text may be without looking like one.
    pub(crate) const TYPES: [IdType; 3] = [IdType::Phone, IdType::BankCard, IdType::Device];

    pub(crate) fn new(staff: &'a Staff) -> Self {
        let purpose = lock(&staff.session.state::<LastPurpose>().0).clone();
        let typed = Query {
            purpose,
            ..Query::default()
        };
        Self {
            staff,
            typed,
            asks_type: false,
            asks_country: false,
            autofocus: true,
        }
    }

    fn page(self, problem: Option<Message>, readings: Vec<(Message, String)>) -> Response {
        self.staff.section_page(
            Section::Borrower,
            &SearchPage {
                form: self,
                problem,
                readings,
            },
        )
    }
}

/// A logged purpose in the reader's language, if it is one of the console's own.
pub(crate) fn translated_purpose(logged: String, language: Language) -> String {
    own_purpose(&logged).map_or(logged, |it| it.text(language))
}

/// The console's purpose that has this text in some language.
pub(crate) fn own_purpose(text: &str) -> Option<Message> {
    own_purposes().find(|it| {
        Language::ALL
            .iter()
            .any(|language| it.text(*language) == text)
    })
}

/// The purposes that the console writes to the look-up log.
pub(crate) fn own_purposes() -> impl Iterator<Item = Message> {
    let chosen = SearchForm::PURPOSES.map(|purpose| msg!(ui_purpose, purpose));
    let of_queues = [
        msg!(ui_purpose_review),
        msg!(ui_purpose_dispute),
        msg!(ui_purpose_approval),
        msg!(ui_purpose_remedy),
        msg!(ui_purpose_told),
        msg!(ui_purpose_list),
        msg!(ui_purpose_exposure),
    ];
    chosen.into_iter().chain(of_queues)
}

pub(super) async fn form(staff: Staff) -> Page {
    staff.require(Section::Borrower.roles())?;
    let form = SearchForm {
        asks_type: true,
        ..SearchForm::new(&staff)
    };
    Ok(form.page(None, Vec::new()))
}

pub(super) async fn submit(staff: Staff, Form(query): Form<Query>) -> Page {
    staff.require(Section::Borrower.roles())?;
    let text = query.q.trim();
    let consent = query.consent.trim();
    let chosen = SearchForm::TYPES
        .into_iter()
        .find(|it| it.name() == query.id_type);
    let asks_country = chosen.is_none() && lacks_country(text);

    let ask = |status, problem, readings| {
        let form = SearchForm {
            typed: query.clone(),
            asks_type: true,
            asks_country,
            ..SearchForm::new(&staff)
        };
        Ok((status, form.page(Some(problem), readings)).into_response())
    };

    if let Some(problem) = check(&staff, text, &query.purpose, consent) {
        return ask(StatusCode::UNPROCESSABLE_ENTITY, problem, Vec::new());
    }
    lock(&staff.session.state::<LastPurpose>().0).clone_from(&query.purpose);

    let purpose = msg!(ui_purpose, purpose = query.purpose).text(staff.locale.language);
    let link = |(label, borrower): (Message, v1::Borrower)| {
        (
            label.clone(),
            Subject {
                borrower,
                label,
                purpose: purpose.clone(),
                consent: consent.to_owned(),
                loan: String::new(),
            }
            .remember(&staff),
        )
    };
    let by_identifier = |id: &Normalised| named(id.id_type(), text);

    let country = Some(query.country.trim()).filter(|it| asks_country && !it.is_empty());
    let passport = country.map(|country| (IdType::Passport, format!("{country} {text}")));
    if let Some((id_type, value)) = passport.or_else(|| Some((chosen?, text.to_owned()))) {
        if normalise_in(staff.country, id_type, &value, u32::MAX).is_ok() {
            return Ok(see(&link(named(id_type, &value)).1));
        }
        return ask(
            StatusCode::UNPROCESSABLE_ENTITY,
            msg!(ui_search_not_of_type, id_type),
            Vec::new(),
        );
    }

    let identifiers = Readings::of(text, staff.country);
    let found = find(&staff, text).await?;
    let records: Vec<_> = found
        .records
        .iter()
        .map(|it| link(by_record(&staff, it)))
        .collect();
    let own = by_reference(found, text);
    let is_unchecked = identifiers.is_unchecked_id && own.is_empty();
    let certain: Vec<_> = own
        .into_iter()
        .chain(identifiers.certain.iter().map(by_identifier))
        .map(link)
        .collect();

    match &certain[..] {
        // A mistyped customer number may happen to be the reference of somebody else's record.
        _ if !records.is_empty() => ask(
            StatusCode::OK,
            msg!(ui_search_record),
            [certain, records].concat(),
        ),
        [_] if is_unchecked => ask(StatusCode::OK, msg!(ui_search_unchecked), certain),
        [(_, path)] => Ok(see(path)),
        [] => {
            let problem = if identifiers.is_mistyped_id {
                msg!(ui_search_mistyped, value = mask(text))
            } else if is_unchecked {
                msg!(ui_search_unchecked)
            } else if asks_country {
                msg!(ui_search_needs_country)
            } else {
                msg!(ui_search_no_match, value = mask_identifiers(text))
            };
            let mut readings: Vec<_> = identifiers.possible.iter().map(by_identifier).collect();
            readings.extend(other_spellings(&staff, text).await?);
            ask(
                StatusCode::OK,
                problem,
                readings.into_iter().map(link).collect(),
            )
        }
        _ => ask(StatusCode::OK, msg!(ui_search_ambiguous), certain),
    }
}

/// The borrower whom a text names, if it has exactly one certain reading.
pub(crate) async fn only_reading(
    staff: &Staff,
    text: &str,
) -> Result<Option<(Message, v1::Borrower)>, Error> {
    let mut readings = by_reference(find(staff, text).await?, text);
    readings.extend(
        Readings::of(text, staff.country)
            .certain
            .iter()
            .map(|it| named(it.id_type(), text)),
    );
    Ok(if readings.len() == 1 {
        readings.pop()
    } else {
        None
    })
}

/// References are case-sensitive, so another spelling is only a suggestion.
async fn other_spellings(staff: &Staff, text: &str) -> Result<Vec<(Message, v1::Borrower)>, Error> {
    let mut readings = Vec::new();
    let plain = clean(text);
    let spellings = BTreeSet::from([
        plain.to_ascii_uppercase(),
        plain.to_ascii_lowercase(),
        plain.into_owned(),
    ]);
    for spelling in spellings.iter().filter(|it| *it != text && !it.is_empty()) {
        readings.extend(by_reference(find(staff, spelling).await?, spelling));
    }
    Ok(readings)
}

async fn find(staff: &Staff, text: &str) -> Result<v1::FindBorrowerResponse, Error> {
    staff
        .client
        .call(&v1::FindBorrowerRequest {
            reference: text.to_owned(),
        })
        .await
}

fn named(id_type: IdType, value: &str) -> (Message, v1::Borrower) {
    let name = msg!(report_id_type, id_type);
    let label = msg!(ui_subject_identifier, id_type = name, value = mask(value));
    (label, Borrower::from(identifier(id_type, value)).into())
}

fn by_record(staff: &Staff, record: &v1::FoundRecord) -> (Message, v1::Borrower) {
    let subject = Subject::of_tag(
        staff,
        &record.subject,
        &record.customers,
        &msg!(ui_purpose_dispute),
    );
    let case = (!record.case_ref.is_empty()).then(|| masked(&record.case_ref));
    (
        msg!(ui_subject_of_record, subject = subject.label, case),
        subject.borrower,
    )
}

/// The customer and the borrower of the loan with this reference, each with a label.
fn by_reference(own: v1::FindBorrowerResponse, text: &str) -> Vec<(Message, v1::Borrower)> {
    let reference = masked(text);
    let customer = own
        .customer
        .map(|borrower| (msg!(ui_subject_customer, reference), borrower));
    let loan = own
        .loan
        .map(|borrower| (msg!(ui_subject_loan, reference), borrower));
    customer.into_iter().chain(loan).collect()
}

/// Whether a text would be a passport if it had a country.
fn lacks_country(text: &str) -> bool {
    let is_passport = |text: &str| normalise(IdType::Passport, text, u32::MAX).is_ok();
    !is_passport(text) && is_passport(&format!("CHN {text}"))
}

/// Offers the customers behind a phone, card or device, whose own answer would miss their other identifiers.
pub(super) fn choose_customer(
    staff: &Staff,
    subject: &Subject,
    case: &Case,
    path: &str,
) -> Response {
    let customers = case.account.decision.customers.iter().map(|it| {
        let whole = subject.customer(&it.reference);
        let measure = msg!(ui_measure, measure = it.result.unwrap_or(it.apply));
        (
            msg!(ui_search_customer, customer = whole.label, measure),
            whole.remember(staff),
        )
    });
    let alone = (
        msg!(ui_search_only, identifier = subject.label),
        format!("{path}?alone"),
    );
    let problem = msg!(ui_search_registered, identifier = subject.label);
    SearchForm::new(staff).page(Some(problem), customers.chain([alone]).collect())
}

fn check(staff: &Staff, text: &str, purpose: &str, consent: &str) -> Option<Message> {
    if text.is_empty() || text.len() > MAX_REFERENCE_BYTES {
        Some(msg!(ui_search_invalid))
    } else if !SearchForm::PURPOSES.contains(&purpose) {
        Some(msg!(ui_search_needs_purpose))
    } else if (staff.consent_required && consent.is_empty())
        || consent.len() > MAX_REFERENCE_BYTES
        || refused_identifier(staff.country, consent).is_some()
    {
        Some(msg!(ui_search_needs_consent))
    } else {
        None
    }
}
