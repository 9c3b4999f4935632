//! Converts applications and loans of a request to statements.

use interlock_engine::replica::OBSERVED_WHEN_SIGNED;
use interlock_node::sentences::AddCoded as _;
use interlock_record::{
    Activity, ActivityKind, IdType, Statement, StatementError, Time, has_id_number,
};
use interlock_rules::limits::activity_kept;
use interlock_wire::{Violations, v1};

use crate::borrower::{Resolver, Usage, wipe_borrowers, wipe_identifiers};
use crate::diagnostics::{ContainsIdentifier, InvalidItem};
use crate::requests::{Draft, Validated, event_time, non_empty};

/// The most applications and loans of one request.
pub(super) const MAX_ACTIVITIES: usize = 1_000;

/// The valid statements of a request, and the index and error of each malformed item.
type Drafted = (Vec<Draft>, Vec<(usize, InvalidItem)>);

/// Validates a `RecordActivity` request. A malformed item fails the whole request, unless that is `partial`
/// and has a valid item.
pub(super) fn statements(
    resolver: &Resolver,
    request: &mut v1::RecordActivityRequest,
    latest: Time,
) -> Validated<Drafted> {
    let mut violations = Violations::default();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let count = request.activities.len();
    if count == 0 || count > MAX_ACTIVITIES {
        let message = format!("expected 1 to {MAX_ACTIVITIES} applications or loans, got {count}");
        violations.add("activities", message);
        for draft in &mut request.activities {
            wipe_identifiers(&mut draft.subject);
            wipe_borrowers(&mut draft.borrower);
        }
        return violations.finish(None);
    }

    let mut statements = Vec::with_capacity(count);
    let mut malformed = Vec::new();

    for (index, draft) in request.activities.iter_mut().enumerate() {
        let mut of_draft = Violations::default();
        let read = activity(resolver, index, draft, latest, &mut of_draft);
        match of_draft.finish(read) {
            Ok(activity) => statements.push(activity),
            Err(status) => malformed.push((index, InvalidItem(status))),
        }
    }

    match malformed.first() {
        Some((_, InvalidItem(status))) if !request.partial || statements.is_empty() => {
            wipe_identifiers(
                request
                    .activities
                    .iter_mut()
                    .filter_map(|it| it.subject.as_mut()),
            );
            Err(status.clone())
        }
        _ => violations.finish(Some((statements, malformed))),
    }
}

/// Validates the application or loan at `index` of a request.
pub(super) fn activity(
    resolver: &Resolver,
    index: usize,
    draft: &mut v1::ActivityDraft,
    latest: Time,
    violations: &mut Violations,
) -> Option<Draft> {
    let at = |name: &str| format!("activities[{index}].{name}");
    let fields = (draft.subject.as_mut(), draft.borrower.as_mut());
    let borrower = resolver.either(&at(""), fields, Usage::Record, violations);
    let id_type = borrower.as_ref().and_then(|borrower| {
        let known = borrower.preferred().id_type;
        known.or_else(|| violations.check(at("id_type"), draft.id_type().try_into()))
    });

    let kind = violations.check(at("kind"), draft.kind().try_into());
    let given = observed_at(
        at("observed_at"),
        draft.observed_at.as_ref(),
        latest,
        violations,
    );
    if let (Some(kind), Some(given)) = (kind, given)
        && given != OBSERVED_WHEN_SIGNED
        && given.plus(activity_kept(kind)) < latest
    {
        violations.add(
            at("observed_at"),
            "expected a later time: so old, it counts for nothing any more",
        );
    }

    resolver.check_reference(
        at("case_ref"),
        &draft.case_ref,
        borrower.as_ref(),
        violations,
    );
    let case_ref = non_empty(&draft.case_ref);
    let journey = journey(at("journey"), &draft.journey, violations);
    resolver.check_foreign(at("journey"), &draft.journey, borrower.as_ref(), violations);

    let mut identifiers = borrower?.identifiers;
    identifiers[0].id_type = id_type;
    let activity = Activity {
        subject: identifiers[0].current,
        id_type: id_type?,
        kind: kind?,
        observed_at: given?,
        case_ref,
        journey,
    };
    check_encoding(at, &activity, violations)?;
    Some(Draft::new(
        index,
        Statement::Activity(activity),
        identifiers,
    ))
}

/// Validates a journey id. It is shared with other members, so it must not contain an ID number.
pub(super) fn journey(field: String, text: &str, violations: &mut Violations) -> Option<String> {
    if has_id_number(text) {
        violations.add_coded(field, &ContainsIdentifier(IdType::IdNumber));
    }
    non_empty(text)
}

/// Checks the limits that only encoding an activity reveals. `at` gives a field's path in the request.
pub(super) fn check_encoding(
    at: impl Fn(&str) -> String,
    activity: &Activity,
    violations: &mut Violations,
) -> Option<()> {
    let (field, expected) = match Statement::Activity(activity.clone()).encode() {
        Ok(_) => return Some(()),
        Err(StatementError::OutOfRange { field, expected }) => (field, expected.to_owned()),
        // Only texts make a statement long.
        Err(error @ StatementError::TooLong { .. }) => ("case_ref", error.to_string()),
    };
    violations.add(at(field), format!("expected {expected}"));
    None
}

/// Validates the time of an activity. Without one, it is the time at which the statement is signed.
pub(super) fn observed_at(
    field: String,
    given: Option<&prost_types::Timestamp>,
    latest: Time,
    violations: &mut Violations,
) -> Option<Time> {
    let time = event_time(field.clone(), given, violations)?;
    if time.is_some_and(|time| time > latest) {
        violations.add(field, "expected a time that is not in the future");
    }
    Some(time.unwrap_or(OBSERVED_WHEN_SIGNED))
}

/// Validates an optional kind. `Some(None)` means both kinds.
#[expect(
    clippy::option_option,
    reason = "the outer is none for a wrong value, the inner for a missing one"
)]
pub(super) fn optional_kind(
    field: &str,
    kind: i32,
    violations: &mut Violations,
) -> Option<Option<ActivityKind>> {
    match v1::ActivityKind::try_from(kind) {
        Ok(v1::ActivityKind::Unspecified) => Some(None),
        Ok(kind) => violations.check(field, kind.try_into()).map(Some),
        Err(_) => violations.check(field, Err("expected a kind of activity")),
    }
}
