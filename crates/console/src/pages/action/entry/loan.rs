//! Reports the state of one loan, or corrects an earlier report.

use std::collections::BTreeSet;

use axum::Form;
use axum::extract::{Path, Query};
use interlock_client::term::wire;
use interlock_client::v1::DiagnosticCode;
use interlock_client::view::{
    DerivedKind, DiagnosticView, LoanOutcomeView, LoanResult, LoanStatus, LoanView,
};
use interlock_client::{Measure, PreviewLoans, Remark, Time, timestamp, v1};
use interlock_i18n::{Message, msg};
use jiff::civil::Date;
use serde::Deserialize;

use super::super::caveat::Caveat;
use super::fields::{Field, Input, TEXT, Values, invalid};
use super::{Effect, EntryForm, Person, Plan, Refusal, Request, fingerprint};
use crate::pages::reports::{instant, today};
use crate::problem::Page;
use crate::staff::Staff;
use crate::words;

pub(super) const TASK: &str = "LOAN";
/// The choices of the field `sharing`.
const SHARE: &str = "SHARE";
const KEEP_PRIVATE: &str = "KEEP_PRIVATE";
/// How many of a loan's report dates an error lists.
const DATES_LISTED: usize = 6;

#[derive(Deserialize)]
pub(super) struct Start {
    /// The fingerprint of a loan number, which itself does not belong in a URL.
    item: Option<String>,
    correct: Option<String>,
}

/// The links in a loan's row on the Borrower page.
pub(crate) fn links(loan: &LoanView, page: &str) -> [(Message, String); 2] {
    let path = format!("{page}/loan?item={}", fingerprint(&loan.loan));
    [
        (msg!(ui_loan_update), path.clone()),
        (msg!(ui_loan_correct), format!("{path}&correct")),
    ]
}

pub(super) async fn show(
    staff: Staff,
    Path(handle): Path<String>,
    Query(start): Query<Start>,
) -> Page {
    let person = Person::open(&staff, &handle).await?;
    let mut values = Values::default();
    values.set("as_of", today(&staff).to_string());

    let loan = person
        .case
        .loans
        .iter()
        .find(|it| start.item == Some(fingerprint(&it.loan)));
    values.set("loan", loan.map_or("", |it| &it.loan));

    if start.correct.is_some()
        && let Some(loan) = loan
    {
        let state = loan.history.iter().find(|it| it.as_of == loan.as_of);
        let notice = person
            .case
            .flags
            .iter()
            .filter(|it| it.flag.case_ref == loan.loan)
            .filter(|it| !it.notice_ref.is_empty())
            .max_by_key(|it| it.flag.time);
        for (name, value) in [
            ("correction", Some("on".to_owned())),
            ("notice_ref", notice.map(|it| it.notice_ref.clone())),
            (
                "as_of",
                loan.as_of
                    .and_then(|at| day_of(&staff, at))
                    .map(|day| day.to_string()),
            ),
            ("status", Some(loan.status.to_string())),
            (
                "days_overdue",
                (loan.days_overdue > 0).then(|| loan.days_overdue.to_string()),
            ),
            ("applied_measure", Some(loan.applied_measure.to_string())),
            ("balance", state.and_then(|it| it.balance.clone())),
            (
                "overdue_amount",
                state.and_then(|it| it.overdue_amount.clone()),
            ),
            (
                "buyer",
                state
                    .and_then(|it| it.buyer.as_ref())
                    .map(|it| staff.member_name(it).to_owned()),
            ),
        ] {
            values.set(name, value.unwrap_or_default());
        }
    }
    Ok(form(&staff, &person).open(values))
}

pub(super) async fn submit(
    staff: Staff,
    Path(handle): Path<String>,
    Form(values): Form<Values>,
) -> Page {
    let person = Person::open(&staff, &handle).await?;
    let plan = plan(&staff, &person, &values).await;
    Ok(form(&staff, &person).submit(&values, plan).await)
}

fn form<'a>(staff: &'a Staff, person: &'a Person) -> EntryForm<'a> {
    let statuses = LoanStatus::ALL
        .iter()
        .filter(|it| **it != LoanStatus::Unspecified)
        .map(|status| (status.name(), msg!(report_loan_status, status)));
    let mut fields = vec![
        Field::required("loan", TEXT),
        Field::required("as_of", Input::Typed("date")),
        Field::required("status", Input::Select(statuses.collect())),
        Field::optional("days_overdue", Input::Typed("number")),
        Field::optional(
            "applied_measure",
            Input::terms(Measure::ALL, words::measure),
        )
        .hint(msg!(ui_loan_measure_hint)),
        Field::optional("buyer", TEXT).hint(msg!(ui_loan_buyer_hint)),
        Field::optional("overdue_amount", TEXT),
        Field::optional("balance", TEXT),
    ];
    if staff.uses_counter {
        let choices = [SHARE, KEEP_PRIVATE].map(|choice| (choice, msg!(ui_loan_sharing, choice)));
        fields.extend([
            Field::optional("sharing", Input::Select(choices.into()))
                .hint(msg!(ui_loan_sharing_hint)),
            Field::optional("granted_at", Input::Typed("date")).hint(msg!(ui_loan_granted_hint)),
        ]);
    }
    fields.extend(Field::notice(&person.case));
    fields.push(Field::optional("correction", Input::Checkbox));
    fields.push(Field::optional("new_facts", Input::Checkbox));
    EntryForm {
        staff,
        task: TASK,
        fields,
        person: Some(person),
    }
}

async fn plan(staff: &Staff, person: &Person, values: &Values) -> Result<Plan, Refusal> {
    let loan: String = values.parse("loan")?;
    if values.has("new_facts") && person.case.has_request("LOAN_REINSTATED", &loan) {
        return Err(Refusal::awaits_approval());
    }

    let stored = staff.client.loans(vec![loan.clone()]).await?.pop();
    let status = v1::LoanStatus::from_str_name(&format!("LOAN_STATUS_{}", values.get("status")));
    let status = status.ok_or_else(|| invalid("status"))?;
    let as_of = as_of(staff, values, stored.as_ref())?;
    let values = &without_prefilled(values, status, stored.as_ref(), as_of);
    let granted_at = shared_since(staff, values, stored.as_ref(), as_of)?;

    let report = v1::LoanReport {
        borrower: Some(borrower(staff, person, stored.as_ref()).await?),
        loan,
        as_of: Some(timestamp(as_of)),
        status: status.into(),
        days_overdue: values.optional("days_overdue")?.unwrap_or(0),
        applied_measure: values.optional::<Measure>("applied_measure")?.map(wire),
        record_activity: granted_at.is_some(),
        granted_at: granted_at.map(timestamp),
        keep_private: values.get("sharing") == KEEP_PRIVATE,
        correction: values.has("correction"),
        new_facts: values.has("new_facts"),
        notice_ref: values.get("notice_ref").to_owned(),
        buyer: staff.member_id(values.get("buyer")).to_owned(),
        balance: values.amount("balance")?,
        overdue_amount: values.amount("overdue_amount")?,
        ..Default::default()
    };
    let request = v1::ReportLoansRequest {
        loans: vec![report],
        ..Default::default()
    };

    let mut preview = staff.client.call(&PreviewLoans(request.clone())).await?;
    let needs_approval = preview.needs_approval();
    let summary = preview.effect.take();
    let outcome = LoanOutcomeView::all(preview)
        .pop()
        .ok_or_else(|| invalid("loan"))?;
    if outcome.borrower_corrected {
        return Err(msg!(ui_loan_of_another).into());
    }
    let zone = &staff.locale.zone;
    let caveat = Caveat::of_loan(&outcome, zone);
    if outcome.result == LoanResult::Refused {
        if let Some(error) = outcome.why_diagnostic.as_ref().and_then(form_error) {
            return Err(error.into());
        }

        let cause = outcome.why_diagnostic.as_ref().map(Remark::from);
        let name = cause.and_then(Remark::field_in_item);
        let field = form(staff, person)
            .fields
            .into_iter()
            .find(|it| name == Some(it.name));
        let error = field
            .map(|it| invalid(it.name))
            .or(caveat.map(|it| it.text));
        return Err(error.unwrap_or_else(|| invalid("loan")).into());
    }

    let mut effect = Effect {
        needs_approval,
        ..effect(&outcome)
    }
    .summarised(summary, caveat, zone);
    // A trustee's node has the loan's flags, but none of its reports.
    let has_withdrawal = outcome
        .statements
        .iter()
        .any(|it| it.kind == DerivedKind::Withdrawal);
    effect
        .notes
        .extend((stored.is_none() && !has_withdrawal).then(|| msg!(ui_loan_new)));
    Ok(Plan {
        request: Request::Loan(request),
        effect,
        size: 1,
    })
}

/// The entries of a correction, without the prefilled figures that its new status rules out.
fn without_prefilled(
    values: &Values,
    status: v1::LoanStatus,
    stored: Option<&LoanView>,
    as_of: Time,
) -> Values {
    use v1::LoanStatus::{Current, ReportedInError, Settled, Sold};
    let mut values = values.clone();
    let corrected = stored
        .iter()
        .flat_map(|it| &it.history)
        .find(|it| it.as_of == Some(as_of) && values.has("correction"));
    let Some(state) = corrected.filter(|it| it.status != LoanStatus::from(status)) else {
        return values;
    };

    let has_ended = matches!(status, Settled | ReportedInError);
    let has_no_arrears = has_ended || status == Current;
    for (name, prefilled, is_ruled_out) in [
        (
            "days_overdue",
            Some(state.days_overdue.to_string()),
            has_no_arrears,
        ),
        (
            "overdue_amount",
            state.overdue_amount.clone(),
            has_no_arrears,
        ),
        ("balance", state.balance.clone(), has_ended),
        (
            "buyer",
            Some(values.get("buyer").to_owned()),
            state.buyer.is_some() && status != Sold,
        ),
    ] {
        if is_ruled_out && prefilled.as_deref() == Some(values.get(name)) {
            values.set(name, "");
        }
    }
    values
}

/// The form's wording of a refusal whose own advice is for backends.
fn form_error(refusal: &DiagnosticView) -> Option<Message> {
    match (refusal.code, refusal.arg("change")) {
        (DiagnosticCode::LoanNotShared, _) => Some(invalid("sharing")),
        (DiagnosticCode::LoanNeedsConfirmation, Some("BORROWER")) => Some(msg!(ui_loan_of_another)),
        _ => None,
    }
}

/// A known loan keeps its own identifiers: a correction that omitted a document would withdraw its flags.
async fn borrower(
    staff: &Staff,
    person: &Person,
    stored: Option<&LoanView>,
) -> Result<v1::Borrower, Refusal> {
    if let Some(loan) = stored.filter(|it| it.subject.is_some()) {
        if person.case.loans.iter().any(|it| it.loan == loan.loan) {
            let request = v1::FindBorrowerRequest {
                reference: loan.loan.clone(),
            };
            return Ok(staff
                .client
                .call(&request)
                .await?
                .loan
                .ok_or_else(|| invalid("loan"))?);
        }
        // The case lists all such loans of this person.
        if loan.flag.is_some() || loan.running {
            return Err(msg!(ui_loan_of_another).into());
        }
    }
    let mut borrower = person.subject.borrower.clone();
    if borrower.identifiers.iter().any(|it| it.id_type == 0) {
        let typed = person.case.preferred_identifier.clone();
        borrower.identifiers = vec![typed.ok_or_else(|| msg!(ui_entry_needs_identifier))?];
    }
    Ok(borrower)
}

/// The grant date, if the report shares the loan.
fn shared_since(
    staff: &Staff,
    values: &Values,
    stored: Option<&LoanView>,
    as_of: Time,
) -> Result<Option<Time>, Message> {
    let known = stored.and_then(|it| it.granted_at);
    match values.get("sharing") {
        SHARE if known.is_some() && !values.has("granted_at") => Ok(known),
        SHARE => {
            let day: Date = values.parse("granted_at")?;
            instant(staff, day.into())
                .map(Some)
                .ok_or_else(|| invalid("granted_at"))
        }
        KEEP_PRIVATE => Ok(None),
        // A correction replaces the whole report, so it must repeat that the loan is shared.
        _ => Ok(known.filter(|at| values.has("correction") && *at <= as_of)),
    }
}

/// The time of the corrected report, the present for today's state, and otherwise the start of the day.
fn as_of(staff: &Staff, values: &Values, stored: Option<&LoanView>) -> Result<Time, Message> {
    let day: Date = values.parse("as_of")?;
    let is_that_day = |at: &Time| day_of(staff, *at) == Some(day);
    if !values.has("correction") {
        return values
            .opened()
            .filter(is_that_day)
            .or_else(|| instant(staff, day.into()))
            .ok_or_else(|| invalid("as_of"));
    }
    let times: BTreeSet<_> = stored
        .iter()
        .flat_map(|it| it.history.iter().map(|it| it.as_of).chain([it.as_of]))
        .flatten()
        .collect();
    times.iter().copied().rfind(is_that_day).ok_or_else(|| {
        let dates = times
            .iter()
            .rev()
            .take(DATES_LISTED)
            .map(|at| Message::verbatim(staff.locale.date(*at)));
        msg!(ui_loan_nothing_to_correct, dates = words::items(dates))
    })
}

fn day_of(staff: &Staff, at: Time) -> Option<Date> {
    staff.locale.zoned(at).map(|at| at.date())
}

fn effect(outcome: &LoanOutcomeView) -> Effect {
    let mut notes: Vec<_> = outcome
        .statements
        .iter()
        .map(|it| {
            msg!(
                ui_loan_statement,
                kind = if it.history {
                    "HISTORY"
                } else {
                    it.kind.name()
                }
            )
        })
        .collect();
    // A loan has one statement under each identity document.
    notes.dedup();
    Effect {
        everywhere: outcome.before.zip(outcome.after),
        notes,
        ..Effect::default()
    }
}
