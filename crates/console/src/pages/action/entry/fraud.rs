//! Raises a flag for suspected fraud.

use axum::Form;
use axum::extract::Path;
use interlock_client::term::wire;
use interlock_client::v1::identifier::By;
use interlock_client::v1::preview_action_request::Action;
use interlock_client::view::Term;
use interlock_client::{IdType, Measure, Reason, Severity, v1};
use interlock_i18n::msg;

use super::fields::{Field, Input, TEXT, Values};
use super::{EntryForm, Person, Plan, Refusal, Request};
use crate::problem::Page;
use crate::staff::Staff;
use crate::words;

pub(super) const TASK: &str = "FRAUD";

pub(super) async fn show(staff: Staff, Path(handle): Path<String>) -> Page {
    Ok(form(&staff, &Person::open(&staff, &handle).await?).open(Values::default()))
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
    let mut fields = vec![
        Field::required("severity", Input::terms(Severity::ALL, words::severity))
            .hint(msg!(ui_fraud_severity_hint)),
        Field::required("confidence", Input::Typed("number")).hint(msg!(ui_fraud_confidence_hint)),
        Field::required(
            "applied_measure",
            Input::terms(Measure::ALL, words::measure),
        ),
        Field::required("case_ref", TEXT).hint(msg!(ui_fraud_case_hint)),
    ];
    fields.extend(Field::notice(&person.case));
    EntryForm {
        staff,
        task: TASK,
        fields,
        person: Some(person),
    }
}

async fn plan(staff: &Staff, person: &Person, values: &Values) -> Result<Plan, Refusal> {
    if person
        .case
        .has_request("FLAG_RAISED", values.get("case_ref"))
    {
        return Err(Refusal::awaits_approval());
    }

    // A raw identifier is better than its tag, because it has one under every pepper.
    let typed = person
        .subject
        .borrower
        .identifiers
        .iter()
        .find(|it| matches!(it.by, Some(By::Value(_))));
    let v1::Identifier { id_type, by } = typed
        .or(person.case.preferred_identifier.as_ref())
        .cloned()
        .unwrap_or_default();
    let by = match by.ok_or_else(|| msg!(ui_entry_needs_identifier))? {
        By::Value(value) => v1::subject::By::Identifier(v1::RawIdentifier { id_type, value }),
        By::Tag(tag) => v1::subject::By::Tag(tag),
    };

    let flag = v1::FlagDraft {
        subject: Some(v1::Subject { by: Some(by) }),
        id_type,
        reason: wire(Reason::FraudSuspected),
        severity: wire(values.parse::<Severity>("severity")?),
        confidence: values.parse("confidence")?,
        applied_measure: Some(wire(values.parse::<Measure>("applied_measure")?)),
        case_ref: values.parse("case_ref")?,
        notice_ref: values.get("notice_ref").to_owned(),
        ..Default::default()
    };
    let action = Box::new(Action::RaiseFlags(v1::RaiseFlagsRequest {
        flags: vec![flag],
        idempotency_key: values.get("key").to_owned(),
        ..Default::default()
    }));

    let mut effect = Request::Action(action.clone())
        .preview(staff, &person.subject)
        .await?;
    let id_type = msg!(report_id_type, id_type = Term::<IdType>::from_wire(id_type));
    effect.notes.push(msg!(ui_fraud_filed_under, id_type));
    Ok(Plan {
        request: Request::Action(action),
        effect,
        size: 1,
    })
}
